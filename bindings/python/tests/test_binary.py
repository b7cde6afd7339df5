import dataclasses
import pickle
import unittest

import libetcd_client
from tests.cluster import ClusterTest

ANY_BYTES = bytes(range(256)) + "é".encode()


class BinaryValues(ClusterTest):
    def test_a_value_comes_back_as_the_same_bytes_or_is_refused(self):
        client = self.client()
        client.set(self.key, "text")
        if client.protocol == 2:
            with self.assertRaises(libetcd_client.InvalidArgument):
                client.set(self.key, ANY_BYTES)
            return
        client.set(self.key, ANY_BYTES)
        node = client.get(self.key).node
        self.assertEqual(ANY_BYTES, node.value_bytes)
        unread = pickle.loads(pickle.dumps(node))
        self.assertEqual(dataclasses.replace(node, value=ANY_BYTES.decode("utf-8", "surrogateescape")), unread)
        self.assertEqual(b"other", dataclasses.replace(node, value="other").value_bytes)
        # The text stands for the same bytes wherever a value is wanted.
        client.set(self.key, node.value, prev_value=node.value)
        self.assertEqual(ANY_BYTES, client.get(self.key).node.value_bytes)
        self.assertEqual(b"text", client.set(self.key, "text").node.value_bytes)


if __name__ == "__main__":
    unittest.main()
