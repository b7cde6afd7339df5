# Takes a lock, and makes a write that etcd refuses if the lock has been lost.
from libetcd_client import Client

with Client.from_env() as client, client.lock("nightly", ttl=10) as lock:
    client.kv.put("report", "done", lock=lock)
    print("the report is stored")
