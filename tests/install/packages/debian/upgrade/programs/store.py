"""store.c in Python."""
import os
import sys

from etcd_client import Client

with Client(os.environ["ETCD_ENDPOINTS"]) as client:
    if len(sys.argv) > 2:
        client.set(sys.argv[1], sys.argv[2])
    print(client.get(sys.argv[1]).node.value)
