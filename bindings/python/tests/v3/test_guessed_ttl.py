"""A guessed TTL is marked, also where the node shows no TTL."""

import copy
import dataclasses
import pickle

from libetcd_client import Node

from tests.v3.support import WAIT, V3Test


class GuessedTTL(V3Test):
    def setUp(self) -> None:
        super().setUp()
        self.key = f"/{self.namespace}key"
        self.writer = self.new_client(namespace=None, protocol=3)

    def node_of_revoked_lease(self) -> Node:
        before = self.writer.keys.set(self.key, "lasting").index
        lease = self.writer.leases.grant(3600)
        self.writer.kv.put(self.key, "leased", lease=lease.id)
        self.writer.leases.revoke(lease.id)
        reader = self.new_client(namespace=None, protocol=3)
        with reader.keys.watch(self.key, after_index=before) as watcher:
            return watcher.next(timeout=WAIT).node

    def test_a_known_ttl_is_no_guess(self) -> None:
        self.assertFalse(self.writer.keys.set(self.key, "lasting").node.ttl_is_guessed)
        self.assertFalse(self.writer.keys.set(self.key, "leased", ttl=3600).node.ttl_is_guessed)

    def test_a_get_without_ttls_marks_the_key(self) -> None:
        self.writer.keys.set(self.key, "leased", ttl=3600)
        node = self.new_client(namespace=None, protocol=3).keys.get(self.key, no_ttls=True).node
        self.assertEqual((0, True), (node.ttl, node.ttl_is_guessed))

    def test_a_guess_and_its_copies_are_marked(self) -> None:
        node = self.node_of_revoked_lease()
        self.assertEqual((0, None), (node.ttl, node.expiration))
        self.assertTrue(node.ttl_is_guessed)
        self.assertTrue(copy.deepcopy(node).ttl_is_guessed)
        self.assertTrue(dataclasses.replace(node, value="other").ttl_is_guessed)
        directory = Node("/", "", True, 0, 0, 0, None, (node,))
        restored = pickle.loads(pickle.dumps(directory))
        self.assertTrue(restored.nodes[0].ttl_is_guessed)
