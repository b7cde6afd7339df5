# Writes two keys, and reads all keys with their prefix.
from libetcd_client import Client

with Client.from_env(wait_for_ready=True, decode=True) as client:
    client.kv.put("hello/en", "Hello")
    client.kv.put("hello/de", "Hallo")

    for key, value in client.kv.get("hello/", prefix=True).to_dict().items():
        print(key, "=", value)
