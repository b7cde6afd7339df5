"""The TTL of a directory of the keys API."""

from libetcd_client import KeyNotFound

from tests.v3.support import WAIT, V3Test

HOUR = 3600


class DirectoryTTL(V3Test):
    def test_a_directory_expires_with_its_keys(self) -> None:
        keys = self.new_client(namespace=None, protocol=3).keys
        directory = f"/{self.namespace}directory"
        self.assertAlmostEqual(keys.set(directory, directory=True, ttl=HOUR).node.ttl, HOUR, delta=WAIT)
        child = keys.set(f"{directory}/child", "plain").node
        self.assertEqual(child.ttl, 0)
        self.assertAlmostEqual(keys.set(directory, prev_exist=True, refresh=True, ttl=HOUR).node.ttl, HOUR, delta=WAIT)

        shortened = keys.set(directory, prev_exist=True, refresh=True, ttl=1)
        with keys.watch(directory, recursive=True, after_index=shortened.index) as watcher:
            event = watcher.next(timeout=WAIT)
        self.assertEqual((event.action, event.node.key), ("expire", directory))
        self.assertRaises(KeyNotFound, keys.get, child.key)
