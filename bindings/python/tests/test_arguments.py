import asyncio
import unittest
from decimal import Decimal
from fractions import Fraction

import libetcd_client
from libetcd_client import AsyncClient, Client, Context
from tests.cluster import ClusterTest, endpoints

NO_INDEX = 2**64, 2**64 + 3, -(2**64), -1, 2.0, 2.9, float("nan"), float("inf"), Decimal(2)
NO_SECONDS = 18446744073709552, 1e16, 3e16, -1e16, 10**400, float("inf"), float("-inf"), float("nan"), Decimal("inf")
NO_NUMBER = "2", None, [2], True


class Arguments(ClusterTest):
    def refused(self, kind, name, call):
        with self.assertRaises(kind) as raised:
            call()
        self.assertTrue(str(raised.exception).startswith(f"{name}: "), str(raised.exception))

    def test_an_index_that_does_not_fit_writes_nothing(self):
        client = self.client()
        client.set(self.key, "old")
        for index in NO_INDEX + NO_NUMBER:
            kind = TypeError if index in NO_NUMBER else libetcd_client.InvalidArgument
            with self.subTest(index=index):
                self.refused(kind, "prev_index", lambda: client.set(self.key, "new", prev_index=index))
                self.refused(kind, "prev_index", lambda: client.delete(self.key, prev_index=index))
                self.refused(kind, "after_index", lambda: client.watch(self.key, after_index=index))
        self.assertEqual("old", client.get(self.key).node.value)

    def test_nor_with_asyncio(self):
        async def check():
            async with AsyncClient(endpoints()) as client:
                for index in NO_INDEX:
                    with self.assertRaisesRegex(libetcd_client.InvalidArgument, "^prev_index: "):
                        await client.set(self.key, "new", prev_index=index)
                    with self.assertRaisesRegex(libetcd_client.InvalidArgument, "^prev_index: "):
                        await client.delete(self.key, prev_index=index)
                    with self.assertRaisesRegex(libetcd_client.InvalidArgument, "^after_index: "):
                        client.watch(self.key, after_index=index)

        self.client().set(self.key, "old")
        asyncio.run(check())
        self.assertEqual("old", self.client().get(self.key).node.value)

    def test_the_greatest_index_is_compared(self):
        client = self.client()
        client.set(self.key, "old")
        with self.assertRaises(libetcd_client.CompareFailed) as raised:
            client.set(self.key, "new", prev_index=2**64 - 1)
        self.assertIn("18446744073709551615", raised.exception.api_cause)

    def test_a_time_that_does_not_fit_is_named(self):
        client = self.client()
        for seconds in NO_SECONDS + tuple(no_number for no_number in NO_NUMBER if no_number is not None):
            kind = TypeError if seconds in NO_NUMBER else libetcd_client.InvalidArgument
            with self.subTest(seconds=seconds):
                self.refused(kind, "ttl", lambda: client.set(self.key, "1", ttl=seconds))
                self.refused(kind, "ttl", lambda: client.create_in_order(self.key, "1", ttl=seconds))
                self.refused(kind, "timeout", lambda: client.set(self.key, "1", timeout=seconds))
                self.refused(kind, "timeout", lambda: client.watch(self.key).next(timeout=seconds))
                self.refused(kind, "timeout", lambda: Context(timeout=seconds))
                if not isinstance(seconds, str):  # a setting takes text too
                    self.refused(kind, "request_timeout", lambda: Client(endpoints(), request_timeout=seconds))
        with self.assertRaises(libetcd_client.KeyNotFound):
            client.get(self.key)

    def test_any_kind_of_number_is_a_time(self):
        client = self.client()
        for seconds in 9223372036854775, 9e15, Decimal("1.5e3"), Fraction(9000, 7):
            client.set(self.key, "1", timeout=seconds)
        client.set(self.key, "1", ttl=Fraction(299, 5))
        self.assertEqual(60, client.get(self.key).node.ttl)

    def test_a_text_of_another_type_is_named(self):
        client = self.client()
        for other in None, 5, b"/x", {"a": 1}:
            with self.subTest(other=other):
                self.refused(TypeError, "key", lambda: client.get(other))
                self.refused(TypeError, "key", lambda: client.delete(other, recursive=True))
                self.refused(TypeError, "key", lambda: client.watch(other))
                self.refused(TypeError, "directory", lambda: client.create_in_order(other, "1"))
                self.refused(TypeError, "username", lambda: Client(endpoints(), username=0.5 if other in (None, 5) else other))
                if other is not None:
                    self.refused(TypeError, "endpoint", lambda: client.is_healthy(other))
                    self.refused(TypeError, "ca_file", lambda: Client(endpoints(), ca_file=other))
                if not isinstance(other, bytes):
                    for write in client.set, client.create, client.update, client.create_in_order:
                        self.refused(TypeError, "value", lambda: write(self.key, other))
                if not isinstance(other, (bytes, type(None))):
                    self.refused(TypeError, "prev_value", lambda: client.set(self.key, "1", prev_value=other))
                    self.refused(TypeError, "prev_value", lambda: client.delete(self.key, prev_value=other))
                    self.refused(TypeError, "prev_exist", lambda: client.set(self.key, "1", prev_exist=other))

    def test_a_lone_surrogate_is_named(self):
        client = self.client()
        self.refused(libetcd_client.InvalidArgument, "key", lambda: client.get("/\ud800"))
        self.refused(libetcd_client.InvalidArgument, "value", lambda: client.set(self.key, "\ud800"))

    def test_a_flag_is_no_other_number_than_0_or_1(self):
        client = self.client()
        client.set(self.key + "/below", "1")
        self.refused(libetcd_client.InvalidArgument, "recursive", lambda: client.delete(self.key, recursive=2**32))
        self.assertRaises(libetcd_client.NotFile, client.delete, self.key, recursive=0)
        self.assertEqual("delete", client.delete(self.key, recursive=1).action)

    def test_no_endpoints_are_not_the_local_ones(self):
        for nothing in [], (), iter(()):
            self.refused(libetcd_client.InvalidArgument, "endpoints", lambda: Client(nothing))
        for other in None, 5, b"http://127.0.0.1:1", [None], [b"http://127.0.0.1:1"]:
            self.refused(TypeError, "endpoints", lambda: Client(other))
        self.assertEqual(("http://127.0.0.1:2379",), Client().endpoints)

    def test_a_number_that_is_no_status_has_no_name(self):
        self.refused(libetcd_client.InvalidArgument, "status", lambda: libetcd_client.status_name(2**32 + 1))


if __name__ == "__main__":
    unittest.main()
