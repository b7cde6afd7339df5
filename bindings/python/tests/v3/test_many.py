"""get_many and put_many, blocking and with asyncio."""

import asyncio
import pickle
import time
from collections.abc import Callable
from typing import Any
from unittest import mock

from libetcd_client import AsyncClient, Closed, DeadlineExceeded, Error, InvalidArgument, KeyValue, LeaseLost, LeaseNotFound, Outcome
from libetcd_client._library import lib

from tests.cluster import SilentServer, endpoints
from tests.v3.support import WAIT, V3Test

KEYS = [f"key/{number:03}" for number in range(300)]
TOO_LARGE = bytes(3 << 20)


def lists_of(error: Any) -> tuple[list[object], list[object], list[object]]:
    return error.written, error.maybe_written, error.not_written


class Many(V3Test):
    def failure(self, kind: type[Exception], call: Callable[..., object], *arguments: object, **options: object) -> Any:
        with self.assertRaises(kind) as raised:
            call(*arguments, **options)
        return raised.exception

    def test_each_key_has_its_place(self) -> None:
        revision = self.kv.put_many({key: key.upper() for key in KEYS}).revision
        stored = self.kv.get("key/", prefix=True).kvs
        self.assertEqual(revision, stored[-1].mod_revision)
        self.assertEqual([key.upper().encode() for key in KEYS], [kv.value for kv in stored])
        self.assertEqual([None, *reversed(stored), None, stored[0]], self.kv.get_many(iter(["no", *reversed(KEYS), "no", KEYS[0]])))
        self.assertIsInstance(self.kv.get_many(KEYS[:1])[0], KeyValue)
        self.assertEqual([None], self.kv.get_many({"no"}))

    def test_any_bytes_come_back_and_the_later_value_stays(self) -> None:
        self.kv.put_many(iter([("é", "first"), (b"\0\xff", bytearray(b"\0")), (memoryview(b"empty"), ""), ("é", "東京")]))
        self.assertEqual(["東京".encode(), b"\0", b""], [kv.value for kv in self.kv.get_many(["é", "\0\udcff", "empty"])])
        found, missing = self.new_client(decode=True).kv.get_many([b"\0\xff", b"no"])
        self.assertEqual((("\0\udcff", "\0"), None), (found[:2], missing))

    def test_empty_lists_are_no_error(self) -> None:
        self.assertEqual(([], 0), (self.kv.get_many([]), self.kv.put_many({}).revision))

    def test_options(self) -> None:
        lease = self.client.leases.grant(600)
        self.addCleanup(self.client.leases.revoke, lease.id)
        first = self.kv.put_many({"a": "1"}, lease=lease, timeout=WAIT).revision
        self.kv.put_many({"a": "2", "b": "2"})
        old, missing = self.kv.get_many(["a", "b"], revision=first, serializable=True, timeout=WAIT)
        self.assertEqual((b"1", lease.id, None), (old.value, old.lease, missing))
        self.assertEqual([(b"a", b""), (b"b", b"")], [kv[:2] for kv in self.kv.get_many(["a", "b"], keys_only=True)])

    def test_a_lock_fences_the_writes(self) -> None:
        async def put_async(lock: Any) -> None:
            async with AsyncClient(endpoints(), namespace=self.namespace, request_timeout=WAIT) as client:
                await client.kv.put_many({"a": "3"}, lock=lock)

        with self.assertRaises(LeaseLost), self.client.lock("job") as lock:
            self.kv.put_many({"a": "1"}, lock=lock)
            self.kv.delete(lock.key)
            self.assertEqual(([], [], ["a"]), lists_of(self.failure(LeaseLost, self.kv.put_many, {"a": "2"}, lock=lock)))
            self.failure(LeaseLost, asyncio.run, put_async(lock))
        self.assertEqual(b"1", self.kv.get("a").value)

    def test_wrong_arguments_send_nothing(self) -> None:
        for keys in "ab", b"ab", bytearray(b"ab"), None, ["a", 1]:
            self.assertRaises(TypeError, self.kv.get_many, keys)
        self.assertRaises(TypeError, self.kv.get_many, ["a"], prefix=True)
        for guard in "lease", "lock":
            self.assertRaisesRegex(TypeError, f"^{guard}: is None", self.kv.put_many, {"a": "1"}, **{guard: None})
        self.assertRaisesRegex(InvalidArgument, "index 1", self.kv.get_many, ["a", ""])
        for mapping in "", "ab", ["ab"], [("a", "1", "2")], [1], None:
            self.assertRaises(TypeError, self.kv.put_many, mapping)
        for kind, mapping in (TypeError, {"a": "1", "b": None}), (InvalidArgument, {"a": "\ud800"}), (InvalidArgument, {"a": "1", "": "2"}):
            self.assertEqual(([], [], list(mapping)), lists_of(self.failure(kind, self.kv.put_many, mapping)))
        self.assertEqual(0, self.kv.get("", prefix=True).count)

    def test_an_error_divides_the_keys_also_after_pickling(self) -> None:
        error = self.failure(Error, self.kv.put_many, {**dict.fromkeys(KEYS, ""), b"large": TOO_LARGE, "last": ""})
        for one in error, pickle.loads(pickle.dumps(error)):
            self.assertEqual((KEYS, [], [b"large", "last"]), lists_of(one))
        self.assertEqual(len(KEYS), self.kv.get("", prefix=True).count)
        self.assertEqual(([], [], ["a"]), lists_of(self.failure(LeaseNotFound, self.kv.put_many, {"a": ""}, lease=1)))

    def test_keys_that_may_have_been_written(self) -> None:
        """The last case is that of a panic, after which the library knows only the outcome."""
        for written, maybe, expected in (1, 1, (["a"], ["b"], ["c"])), (0, 0, ([], ["a", "b", "c"], [])):
            with mock.patch.multiple(
                lib,
                etcd_error_outcome=mock.Mock(return_value=Outcome.MAYBE_APPLIED),
                etcd_error_written_count=mock.Mock(return_value=written),
                etcd_error_maybe_written_count=mock.Mock(return_value=maybe),
            ):
                self.assertEqual(expected, lists_of(self.failure(Error, self.kv.put_many, dict.fromkeys("abc", ""), lease=1)))

    def test_a_timeout_replaces_the_request_timeout(self) -> None:
        with SilentServer() as server:
            kv = self.new_client(server.url, request_timeout=0.02).kv
            for call, argument in (kv.get_many, ["a"]), (kv.put_many, {"a": ""}):
                self.assertRaises(DeadlineExceeded, call, argument)
                began = time.monotonic()
                self.assertRaises(DeadlineExceeded, call, argument, timeout=0.2)
                self.assertGreater(time.monotonic() - began, 0.15)

    def test_asyncio(self) -> None:
        async def scenario() -> AsyncClient:
            async with AsyncClient(endpoints(), namespace=self.namespace, request_timeout=WAIT) as client:
                revision = (await client.kv.put_many({"a": "1", "b": "2"})).revision
                missing, found = await client.kv.get_many(["no", "b"])
                self.assertEqual((None, b"2", revision), (missing, found.value, found.mod_revision))
                with self.assertRaises(Error) as raised:
                    await client.kv.put_many({"a": "", "large": TOO_LARGE})
                self.assertEqual((["a"], [], ["large"]), lists_of(raised.exception))
            return client

        client = asyncio.run(scenario())
        self.assertEqual(([], [], ["a"]), lists_of(self.failure(Closed, asyncio.run, client.kv.put_many({"a": ""}))))

    def test_the_hook_sees_one_call(self) -> None:
        operations: list[str] = []
        kv = self.new_client(hook=lambda call: operations.append(call.operation)).kv
        kv.put_many(dict.fromkeys(KEYS, ""))
        kv.get_many(KEYS)
        self.assertEqual(["kv_put_many", "kv_get_many"], operations)
