# Prints all keys with a prefix and then their changes, until one is deleted.
from libetcd_client import Client

with Client.from_env(decode=True) as client:
    client.kv.put("jobs/1", "new")

    with client.kv.watch("jobs/", prefix=True, state=True) as watcher:
        # These writes stand for another program.
        client.kv.put("jobs/1", "done")
        client.kv.delete("jobs/1")

        for batch in watcher.changes():  # waits through outages
            if batch.is_state:
                print("all keys:")
            for event in batch:
                if event.type == "put":
                    print(event.kv.key, "=", event.kv.value)
                else:
                    print(event.kv.key, "is gone")
                    watcher.stop()
