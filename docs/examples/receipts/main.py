# Takes a job out of the store. With receipts, a lost response does not leave it in doubt who has got the job.
from libetcd_client import Client

with Client.from_env(receipts="receipts/") as client:
    client.kv.put("queue/7", "new")
    taken = client.kv.delete("queue/7", timeout=30)  # outlasts an election
    print("jobs taken:", taken.count)
