import unittest

import libetcd_client
from libetcd_client import Client, Outcome
from tests.cluster import ClusterTest


class Errors(ClusterTest):
    def test_a_missing_key_has_a_class_of_its_own(self):
        with self.assertRaises(libetcd_client.KeyNotFound) as raised:
            self.client().get(self.key)
        error = raised.exception
        self.assertIsInstance(error, libetcd_client.ApiError)
        self.assertIsInstance(error, libetcd_client.Error)
        self.assertEqual((100, "Key not found", 404), (error.code, error.api_message, error.http_status))
        self.assertEqual("ETCD_ERR_API", error.status_name)
        self.assertTrue(error.api_cause and error.api_index and error.endpoint)
        self.assertIn("Key not found", str(error))

    def test_every_other_code_too(self):
        client = self.client()
        client.set(self.key, "one")
        with self.assertRaises(libetcd_client.CompareFailed):
            client.set(self.key, "two", prev_value="other")
        with self.assertRaises(libetcd_client.NodeExists):
            client.create(self.key, "two")
        with self.assertRaises(libetcd_client.NotDirectory):
            client.get(self.key + "/below")
        with self.assertRaises(libetcd_client.NotFile):
            client.delete(self.key.rpartition("/")[0])
        with self.assertRaises(libetcd_client.DirectoryNotEmpty):
            client.delete(self.key.rpartition("/")[0], directory=True)

    def test_a_cluster_error_tells_every_endpoint(self):
        client = Client(["http://127.0.0.1:1", "http://127.0.0.1:2"])
        with self.assertRaises(libetcd_client.ClusterError) as raised:
            client.create("/a", "1")
        self.assertEqual(Outcome.NOT_APPLIED, raised.exception.outcome)
        self.assertEqual(2, len(raised.exception.endpoints))
        for endpoint in raised.exception.endpoints:
            self.assertIsInstance(endpoint, libetcd_client.ConnectError)
            self.assertTrue(endpoint.endpoint and str(endpoint))

    def test_an_invalid_argument_is_a_value_error(self):
        client = self.client()
        for call in (
            lambda: client.get("/a\0b"),
            lambda: client.get("/../members"),
            lambda: client.set("/a", b"\xC3\x28"),
            lambda: client.set("/a", "1", ttl=0),
            lambda: Client("localhost"),
        ):
            with self.assertRaises(libetcd_client.InvalidArgument) as raised:
                call()
            self.assertIsInstance(raised.exception, ValueError)
            self.assertTrue(str(raised.exception))


if __name__ == "__main__":
    unittest.main()
