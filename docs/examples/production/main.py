# A client for a service in production. The endpoints, TLS and the user come from etcdctl's variables.
import logging
import os

from libetcd_client import Client

logging.basicConfig(level=logging.INFO)

with Client.from_env(
    wait_for_ready=True,
    request_timeout=10,
    selection="balanced",
    receipts="shop-receipts/",
    logger=logging.getLogger("etcd"),
    cluster_id=os.environ.get("SHOP_CLUSTER_ID", "0"),
) as client:  # the end of the block releases locks and registrations
    client.kv.put("shop/version", "1.4", timeout=60)  # the first call waits for etcd
    print("ready")  # the service runs here
