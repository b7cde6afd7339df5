# Reads a setting from memory, before and after it changes.
from libetcd_client import Client

with Client.from_env(decode=True) as client:
    client.kv.put("settings/host", "db1")

    with client.mirror("settings/") as settings:  # waits for the first state, within the request timeout
        print("host:", settings["settings/host"])

        written = client.kv.put("settings/host", "db2")
        settings.wait(written.revision, timeout=5)
        print("host:", settings["settings/host"])
