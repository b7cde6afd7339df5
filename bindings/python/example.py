"""Sets a key, reads it back, asks for one that is not there, and sees its own writes in a watch. ETCD_ENDPOINTS says where the
cluster is."""
from libetcd_client import Client, KeyNotFound

DIRECTORY = "/example/python"


def main() -> None:
    with Client.from_env() as client:
        client.keys.set(f"{DIRECTORY}/foo", "bar")
        got = client.keys.get(f"{DIRECTORY}/foo", timeout=2)
        print(f"get: {got.node.key} is {got.node.value!r}")

        try:
            client.keys.get(f"{DIRECTORY}/not-there")
        except KeyNotFound as error:
            print("get:", error)

        client.keys.set(f"{DIRECTORY}/bar", "baz", ttl=60)
        with client.keys.watch(DIRECTORY, after_index=got.index, recursive=True) as watcher:
            event = watcher.next(timeout=10)
            print(f"watch: {event.action} of {event.node.key} to {event.node.value!r}")


main()
