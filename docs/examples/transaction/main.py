# Swaps two keys atomically if one has the expected value. The second try finds another value.
from libetcd_client import Client, Txn

with Client.from_env(decode=True) as client:
    client.kv.put("active", "blue")

    txn = Txn().if_value("active", "==", "blue").put("active", "green").put("standby", "blue").else_().get("active")

    for _ in range(2):
        result = client.kv.commit(txn)
        if result.succeeded:
            print("switched")
        else:
            print("not switched:", result.parts[0].value, "is active")
