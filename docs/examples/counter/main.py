# Increments a counter that other programs may increment at the same time.
from libetcd_client import Client

with Client.from_env(decode=True) as client:
    for _ in range(3):
        visits = client.kv.update("visits", lambda count: str(int(count or 0) + 1))  # None: the key is missing
        print("visits:", visits)
    client.kv.delete("visits")
