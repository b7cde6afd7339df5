"""What a Python programmer expects of responses, arguments, mirrors and help."""

import asyncio
import copy
import dataclasses
import inspect
import pickle
import pydoc
import re
import socket
import typing
import warnings
from datetime import timedelta
from pathlib import Path
from unittest import mock

import libetcd_client
from libetcd_client import (
    AsyncClient,
    Busy,
    Client,
    Closed,
    CompareFailed,
    ConditionFailed,
    InvalidArgument,
    KeyNotFound,
    KVResponse,
    Lock,
    Locked,
    Settings,
    Txn,
)
from libetcd_client._constants import ERR_NOT_READY
from libetcd_client._library import lib, quick_lib

from tests.cluster import Call, endpoints
from tests.v3.support import WAIT, V3Test


class Guards(V3Test):
    def test_a_response_that_would_be_true_misleadingly_raises(self):
        self.assertRaisesRegex(TypeError, "succeeded", bool, self.kv.commit(Txn().if_value("a", "==", "1")))
        for response in self.kv.get("a"), self.kv.delete("a"), self.kv.commit(Txn().get("a")).parts[0]:
            self.assertRaisesRegex(TypeError, "response.count", bool, response)
        responses = self.kv.put("a", ""), self.kv.get("a"), self.kv.get("a", count_only=True), self.kv.commit(Txn()), self.kv.delete("a")
        self.assertTrue(all(responses))

    def test_none_in_place_of_a_guard_raises_and_writes_nothing(self):
        keys, key = self.client.keys, "/" + self.namespace + "a"
        keys.set(key, "old")
        self.kv.put("a", "old")
        for advice, call in [
            ("^prev_revision: .* missing key is 0", lambda: self.kv.put("a", "1", prev_revision=None)),
            ("^prev_revision: ", lambda: self.kv.delete("a", prev_revision=None)),
            ("^lease: ", lambda: self.kv.put("a", "1", lease=None)),
            ("^lease: ", lambda: self.kv.commit(Txn().put("a", "1", lease=None))),
            ("^lease: ", lambda: self.kv.transact(lambda stm: stm.put("a", "1", lease=None))),
            ("^lock: ", lambda: self.kv.put("a", "1", lock=None)),
            ("^lock: ", lambda: self.kv.delete("a", lock=None)),
            ("^lock: ", lambda: self.kv.commit(Txn().delete("a"), lock=None)),
            ("^lock: ", lambda: self.kv.update("a", lambda _: "1", lock=None)),
            ("^prev_value: .*prev_exist=False", lambda: keys.set(key, "1", prev_value=None)),
            ("^prev_value: ", lambda: keys.delete(key, prev_value=None)),
            ("^prev_value: ", lambda: keys.keep_alive(key, 600, prev_value=None, timeout=1)),
            ("^prev_index: ", lambda: keys.set(key, "1", prev_index=None)),
        ]:
            self.assertRaisesRegex(TypeError, advice, call)
        self.assertRaisesRegex(InvalidArgument, "^prev_value: is empty", keys.keep_alive, key, 600, prev_value="", timeout=1)
        node = keys.get(key).node
        self.assertEqual((b"old", "old", 0), (self.kv.get("a").value, node.value, node.ttl))

    def test_keep_alive_compares_the_value_only_on_request(self):
        keys, key = self.client.keys, "/" + self.namespace + "a"
        self.assertRaises(KeyNotFound, keys.keep_alive, key, 600)
        keys.set(key, "rival")
        self.assertRaises(CompareFailed, keys.keep_alive, key, 600, prev_value="mine")

    def test_one_lock_lets_one_block_in(self):
        with self.client.lock("job") as lock:
            self.assertRaises(Busy, Call(lock.__enter__).result)
            self.assertTrue(lock.is_held)

    def test_ctrl_c_at_the_end_of_a_wait_loses_no_event(self):
        def interrupted(name):
            """Python raises a signal that came during a call of C right after that call."""
            original = getattr(lib, name)

            def call(*arguments):
                self.assertEqual(0, original(arguments[0], None, *arguments[2:]))
                raise KeyboardInterrupt

            return mock.patch.object(lib, name, call)

        key = "/" + self.namespace + "a"
        with self.kv.watch("a") as watcher, self.client.keys.watch(key, after_index=self.client.keys.set(key, "0").index) as keys:
            revision = self.kv.put("a", "1").revision
            self.client.keys.set(key, "1")
            # An event that has already arrived would be taken without a wait.
            never_ready = mock.patch.object(quick_lib, "etcd_watcher_try_next", return_value=ERR_NOT_READY)
            with never_ready, interrupted("etcd_kv_watcher_next"), interrupted("etcd_watcher_next"):
                self.assertRaises(KeyboardInterrupt, watcher.next)
                self.assertRaises(KeyboardInterrupt, keys.next)
            self.assertLess(watcher.revision, revision)
            self.assertEqual((b"1", "1"), (watcher.next(timeout=WAIT).events[0].kv.value, keys.next(timeout=WAIT).node.value))
            self.assertGreaterEqual(watcher.revision, revision)

    def test_a_copy_shares_its_state(self):
        with self.client.lock("job") as lock, self.client.mirror("m") as mirror:
            copy.copy(lock).release()
            copy.copy(mirror).close()
            self.assertRaises(Closed, mirror.get, "m")

    def test_a_dropped_registration_warns(self):
        with self.assertWarnsRegex(ResourceWarning, "register"):
            self.client.register("a", "1")
        with warnings.catch_warnings(record=True) as warned:
            warnings.simplefilter("always")
            self.client.register("b", "1").close()
        self.assertEqual([], [one for one in warned if "register" in str(one.message)])

    def test_another_loop_is_refused_before_anything_is_sent(self):
        begun = []
        settings = {"namespace": self.namespace, "request_timeout": WAIT, "hook": lambda call: begun.append(call.operation)}
        client = AsyncClient(endpoints(), **settings)
        asyncio.run(client.kv.put("a", "1"))
        for call in client.kv.put("a", "2"), client.keys.set("/a", "2"), client.leases.list(), client.kv.update("a", self.fail):
            self.assertRaisesRegex(RuntimeError, "first call", asyncio.run, call)
        asyncio.run(client.close())
        self.assertRaises(Closed, asyncio.run, client.kv.get("a"))
        self.assertEqual(["kv_put"], begun)


class Values(V3Test):
    def test_a_range_is_a_sequence_and_a_dataclass(self):
        state = {b"a": b"", b"b\0": b"\xff" * 1000, b"c": b"3"}
        for key, value in state.items():
            self.kv.put(key, value, ttl=600)
        singles = tuple(self.kv.get(key).kv for key in state)
        for convert in (lambda one: one), copy.copy, dataclasses.replace, lambda one: pickle.loads(pickle.dumps(one)):
            response = convert(self.kv.get("", prefix=True))
            for _ in "before kvs is read", "and after":
                self.assertEqual((3, state, singles), (len(response), response.to_dict(), tuple(response)))
                self.assertEqual((singles, singles[-1], singles[:2]), (response.kvs, response[-1], response[:2]))

    def test_decode_gives_text_that_keeps_every_byte(self):
        client = self.new_client(decode=True)
        with client.kv.watch("é", prefix=True, prev_kv=True) as several, client.kv.watch("é1") as single:
            client.kv.commit(Txn().put("é1", "ü").put("é2", b"\xff"))
            self.assertEqual([("é1", "ü"), ("é2", "\udcff")], [event.kv[:2] for event in several.next()])
            self.assertEqual("ü", single.next().events[0].kv.value)
            self.assertEqual("\udcff!", client.kv.update("é2", lambda value: value + "!"))
            self.assertEqual("\udcff", several.next().events[0].prev_kv.value)
        self.assertEqual(b"\xff!", self.kv.get("é2").value)
        self.assertEqual({"é1": "ü", "é2": "\udcff!"}, client.kv.commit(Txn().get("é", prefix=True)).parts[0].to_dict())
        with self.assertRaises(ConditionFailed) as failed:
            client.kv.put("é1", "", prev_revision=0)
        with client.session() as session, session.lock("job", "me") as lock, self.assertRaises(Locked) as locked:
            self.assertEqual((client.lock_holder("job").key,), client.leases.get(session, keys=True).keys)
            self.assertIsInstance(lock.key, str)
            client.try_lock("job")
        self.assertEqual(("ü", "me"), (failed.exception.kv.value, locked.exception.kv.value))
        with self.client.mirror("é1", decode=True) as text, client.mirror("é1") as same, client.mirror("é1", decode=False) as raw:
            self.assertEqual({"é1": "ü", "b": ""}, {"é1": "default", "b": ""} | text.copy())
            self.assertEqual(("ü", ["é1"], "ü".encode()), (text["é1"], list(same), raw["é1"]))

    def test_a_lookup_takes_any_key_and_any_size_and_sees_every_change(self):
        with self.client.mirror("") as mirror:
            for key in "a", "k" * 300, "\udcff", bytearray(b"b"):
                self.assertEqual((False, "none"), (key in mirror, mirror.get(key, "none")))
                for size in 0, 256, 257, 5000, 1:
                    mirror.wait(self.kv.put(key, b"\0" * size).revision)
                    self.assertEqual([b"\0" * size] * 2, [mirror[key], mirror[key]])
            self.assertRaises(TypeError, mirror.get, 1)
        self.assertRaises(Closed, mirror.get, "a")
        with self.client.mirror("") as mirror:
            mirror["a"]
            self.client.close()
            self.assertRaises(Closed, mirror.get, "a")

    def test_the_usual_types_are_accepted(self):
        lease = self.client.leases.grant(timedelta(minutes=10))
        self.kv.put(bytearray(b"a"), memoryview(b"1"), lease=lease, timeout=timedelta(seconds=WAIT))
        self.assertEqual((600, (b"a",)), (lease.ttl, self.client.leases.get(lease, keys=True).keys))
        self.new_client(username="me", password=None)


class Introspection(V3Test):
    def test_methods_show_their_names_options_and_results(self):
        signature = inspect.signature(self.kv.put)
        self.assertEqual(("KV.put", KVResponse), (self.kv.put.__qualname__, signature.return_annotation))
        self.assertLessEqual({"key", "value", "timeout", "ttl", "lock"}, set(signature.parameters))
        self.assertEqual("<omitted>", repr(signature.parameters["lock"].default))
        for method, result in (self.kv.put, KVResponse), (self.client.lock, Lock), (Txn.put, Txn), (Client.__init__, type(None)):
            self.assertIs(result, typing.get_type_hints(method)["return"])

    def test_every_setting_is_explained(self):
        page = (Path(__file__).parents[4] / "docs/guide/settings.md").read_text(encoding="utf-8")
        cells = re.findall(r"Python(?:, \w+)*: (`[^<|]*)", page)
        self.assertCountEqual(["endpoints", *Settings.__annotations__], re.findall(r"\w+", " ".join(cells)))
        lines = re.findall(r"^[ |]*(\w+(?:, \w+)?)  ", pydoc.plain(pydoc.render_doc(Settings)), re.MULTILINE)
        self.assertEqual(list(Settings.__annotations__), re.findall(r"\w+", " ".join(lines)))

    def test_a_client_describes_itself(self):
        self.assertEqual("<Client http://127.0.0.1:1>", repr(self.new_client("http://me:secret@127.0.0.1:1")))
        with socket.socket() as refusing:
            refusing.bind(("127.0.0.1", 0))
            self.assertRaises(ConnectionError, self.new_client(f"http://127.0.0.1:{refusing.getsockname()[1]}").kv.get, "a")
        self.assertRaisesRegex(AttributeError, r"client\.kv\.put", getattr, self.client, "put")
        for one in self.client, self.kv, self.client.mirror("m"):
            self.assertRaisesRegex(TypeError, "pass the settings", pickle.dumps, one)
        self.assertEqual(libetcd_client.library_version(), libetcd_client.__version__)
