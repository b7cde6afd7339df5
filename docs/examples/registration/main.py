# Keeps a key in etcd while the program runs. After a crash, the key expires within 10 seconds.
from libetcd_client import Client

with Client.from_env(decode=True) as client, client.register("services/web/1", "10.0.0.7:80", ttl=10):
    # etcd has the key now. The end of the block deletes it.
    print("serving at", client.kv.get("services/web/1").value)
