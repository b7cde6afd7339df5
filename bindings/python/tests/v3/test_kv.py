import dataclasses

import libetcd_client
from libetcd_client import Code, InvalidArgument, KeyValue, Txn

from tests.cluster import Call
from tests.v3.support import WAIT, V3Test, relay_to_etcd


class KeyValues(V3Test):
    def test_packed_and_single_key_values_agree(self) -> None:
        key, lease = bytes(range(256)), self.client.leases.grant(600).id
        created = self.kv.put(key, "", lease=lease)
        self.assertEqual((b"", None), (self.kv.get(key).value, self.kv.get("missing").value))
        modified = self.kv.put(key, key[::-1], ignore_lease=True)
        expected = KeyValue(key, key[::-1], 2, created.revision, modified.revision, lease)
        with self.assertRaises(libetcd_client.ConditionFailed) as raised:
            self.kv.delete(key, prev_revision=created.revision)
        self.assertEqual((expected, expected), (self.kv.get(key).kv, raised.exception.kv))

    def test_options_select_and_order_keys(self) -> None:
        _, second, _ = (self.kv.put(key, "").revision for key in "abc")
        for expected, options in (
            (b"cba", {"descending": True}),
            (b"bc", {"after_key": "a"}),
            (b"ab", {"revision": second}),
            (b"bc", {"mod_revisions": (second, 0)}),
            (b"ab", {"create_revisions": (0, second)}),
            (b"abc", {"limit": None, "prefix": False}),
        ):
            self.assertEqual(expected, b"".join(kv.key for kv in self.kv.get("a", from_key=True, **options)), options)

    def test_a_wrong_argument_is_named_and_nothing_is_written(self) -> None:
        for error, name, value in (
            (TypeError, "prev_revison", None),
            (TypeError, "lock", "job"),
            (TypeError, "lease", 1.5),
            (TypeError, "value", None),
            (InvalidArgument, "value", "\ud800"),
            (InvalidArgument, "prev_revision", 2**64),
            (InvalidArgument, "prev_revision", -1),
            (InvalidArgument, "lease", 0),
            (InvalidArgument, "ttl", 0),
        ):
            with self.assertRaisesRegex(error, name):
                self.kv.put("a", **{"value": "1", name: value})
        with self.assertRaises(InvalidArgument):
            self.kv.commit(Txn().put("a", "1").if_("a", "version", "==", 0))
        with self.assertRaisesRegex(InvalidArgument, "after_revision.* 0 is not a revision"):
            self.kv.watch("a", after_revision=0)
        self.assertIsNone(self.kv.get("a").kv)

    def test_transactions_compare_ranges_and_nest(self) -> None:
        self.kv.put("a/1", "x")
        for operator, holds in ("==", False), (">", False), ("<", True), ("!=", True):
            self.assertEqual(holds, self.kv.commit(Txn().if_("a/1", "version", operator, 2)).succeeded)
        response = self.kv.commit(Txn().if_("a/", "version", "==", 1, prefix=True).txn(Txn().delete("a/1", prev_kv=True)))
        self.assertEqual(b"x", response.parts[0].parts[0].value)

    def test_a_lease_is_listed_renewed_and_revoked(self) -> None:
        leases = self.client.leases
        lease = leases.grant(600)
        self.assertEqual(lease, leases.keep_alive(lease.id))
        self.assertIn(lease.id, leases.list())
        leases.revoke(lease.id)
        with self.assertRaises(libetcd_client.LeaseNotFound) as raised:
            leases.revoke(lease.id)
        self.assertEqual((Code.LEASE_NOT_FOUND, 5), (raised.exception.code, raised.exception.grpc_code))

    def test_a_watch_starts_at_a_revision(self) -> None:
        revisions = [self.kv.put("a", value).revision for value in "12"]
        with self.kv.watch("a", start_revision=revisions[1]) as watcher:
            self.assertEqual([b"2"], [event.kv.value for event in watcher.next(timeout=WAIT)])

    def test_the_values_of_a_range_are_compared(self) -> None:
        self.kv.commit(Txn().put("a1", "x").put("a2", "x").put("b", "y"))
        ranges = {"prefix": True}, {"range_end": "b"}, {"range_end": "c"}
        self.assertEqual([True, True, False], [self.kv.commit(Txn().if_value("a", "==", "x", **keys)).succeeded for keys in ranges])

    def test_a_client_writes_only_to_the_cluster_that_it_names(self) -> None:
        self.new_client(cluster_id=self.kv.get("a").cluster_id).kv.put("a", "own")
        self.assertRaisesRegex(libetcd_client.ClusterError, "abc123", self.new_client(cluster_id="abc123").kv.put, "a", "other")
        self.assertEqual(b"own", self.kv.get("a").value)
        self.assertRaisesRegex(InvalidArgument, "^cluster_id: ", self.new_client, cluster_id="1" * 17)

    def test_a_response_says_who_has_answered(self) -> None:
        response = self.kv.commit(Txn().get("a"))
        statuses = [self.client.maintenance.status(url) for url in self.client.endpoints]
        for one in response, response.parts[0]:
            self.assertIn((one.cluster_id, one.member_id, one.raft_term), [(s.cluster_id, s.member_id, s.raft_term) for s in statuses])
        self.assertEqual(response, dataclasses.replace(response))


class Watches(V3Test):
    def test_a_change_after_entering_the_block_arrives(self) -> None:
        self.kv.put("a", "old")
        with self.kv.watch("a", prev_kv=True) as watcher:
            self.kv.delete("a")
            (event,) = watcher.next(timeout=WAIT)
            self.assertEqual(("delete", b"a", b"old"), (event.type, event.kv.key, event.prev_kv.value))
            loop = Call(list, watcher)
        self.assertEqual([], loop.result())

    def test_a_mirror_is_a_mapping(self) -> None:
        self.kv.put("m/a", "1")
        with self.client.mirror("m/") as mirror:
            changes = mirror.changes()
            self.assertEqual({b"m/a": b"1"}, next(changes))
            self.kv.put("m/b", "")
            self.assertEqual({b"m/a": b"1", b"m/b": b""}, next(changes))
            self.assertEqual((2, [b"m/a", b"m/b"], b"", None), (len(mirror), list(mirror), mirror["m/b"], mirror.get(b"m/c")))
            self.assertLess(mirror.age, WAIT)
            self.assertEqual(0, mirror.replacements)
        self.assertEqual([], list(changes))

    def test_a_current_read_of_a_mirror_waits_for_what_it_has_missed(self) -> None:
        with relay_to_etcd() as relay, self.new_client(relay.url).mirror("m/") as mirror:
            relay.cut()
            self.kv.put("m/a", "1")
            self.assertRaises(TimeoutError, mirror.current, timeout=0.05)
            relay.mend()
            self.assertEqual({b"m/a": b"1"}, mirror.current(timeout=WAIT))

    def test_the_snapshots_of_a_mirror_take_str_and_bytes_keys(self) -> None:
        self.kv.put("m/é", "1")
        with self.client.mirror("m/") as mirror:
            state = next(mirror.changes())
        for key in "m/é", "m/é".encode():
            self.assertEqual((True, b"1", b"1", b"1"), (key in state, state[key], state.get(key), state.copy().pop(key)))
        self.assertEqual((False, b"default"), ("m/b" in state, state.get("m/b", b"default")))
        state.update({"m/b": b"2"})
        state["m/c"] = state.setdefault("m/b", b"3")
        del state["m/é"]
        self.assertEqual({b"m/b": b"2", b"m/c": b"2"}, state)

    def test_closing_a_mirror_ends_the_calls_of_other_threads(self) -> None:
        def read() -> None:
            while True:
                mirror.copy()

        for _ in range(5):
            with self.client.mirror("m/") as mirror:
                calls = Call(mirror.wait, 2**62), Call(mirror.changed, mirror.revision), Call(read)
            for call in calls:
                self.assertRaises(libetcd_client.Closed, call.result)
