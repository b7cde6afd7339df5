import contextlib
import tempfile
from contextlib import ExitStack
from pathlib import Path

import libetcd_client
from libetcd_client import Code, RangePermission

from tests.cluster import SilentServer
from tests.v3.support import V3Test, private_etcd


class Administration(V3Test):
    @classmethod
    def setUpClass(cls) -> None:
        stack = ExitStack()
        cls.addClassCleanup(stack.close)
        cls.url = stack.enter_context(private_etcd())

    def setUp(self) -> None:
        self.namespace = ""
        self.client = self.new_client(self.url, protocol=3)

    def settled(self) -> libetcd_client.Client:
        """Old etcd can drop a member change that directly follows another, so a write comes between them."""
        self.client.kv.put("settled", "")
        return self.client

    def test_a_member_is_compacted_and_inspected(self) -> None:
        kv, maintenance = self.client.kv, self.client.maintenance
        first, second, third = (kv.put("a", value).revision for value in "123")
        kv.compact(second, physical=True)
        self.assertRaises(libetcd_client.Compacted, kv.get, "a", revision=first)
        maintenance.defragment(self.url)
        maintenance.disarm()
        status = maintenance.status(self.url)
        maintenance.move_leader(status.member_id)
        self.assertEqual((self.client.leader().id, third, ()), (status.leader_id, status.revision, status.errors))
        self.assertEqual(second, maintenance.hash_kv().compact_revision)
        if not status.version.startswith("3.4."):
            minor = int(status.version.split(".")[1])
            self.assertRegex(maintenance.downgrade("validate", f"3.{minor - 1}"), rf"^3\.{minor}")

    def test_a_compaction_between_two_reads_runs_the_function_again(self) -> None:
        kv, runs = self.client.kv, []

        def read(stm: libetcd_client.STM) -> object:
            runs.append(stm.get("first"))
            if len(runs) == 1:
                kv.compact(kv.put("second", "new").revision)
            return stm.get("second")

        self.assertEqual((b"new", 2), (kv.transact(read), len(runs)))

    def test_a_snapshot_reports_progress_and_raises_its_failure(self) -> None:
        with tempfile.TemporaryDirectory() as folder:
            path, reports = Path(folder, "snapshot"), []
            self.client.maintenance.snapshot(self.url, path, progress=lambda *report: reports.append(report))
            self.assertEqual((path.stat().st_size, 0), reports[-1])
            self.assertRaises(ZeroDivisionError, self.client.maintenance.snapshot, self.url, path, progress=lambda *_: 1 / 0)

    def test_the_progress_of_a_snapshot_may_close_the_client(self) -> None:
        client = self.new_client(self.url)
        with tempfile.TemporaryDirectory() as folder, contextlib.suppress(libetcd_client.Closed):
            client.maintenance.snapshot(self.url, Path(folder, "snapshot"), progress=lambda _, left: left or client.close(), timeout=60)
        self.assertRaises(libetcd_client.Closed, client.kv.get, "key")

    def test_a_learner_is_added_and_removed(self) -> None:
        with SilentServer() as peer:
            learner = self.settled().add_member(peer.url, learner=True)
            self.assertTrue(learner.is_learner)
            with self.assertRaises(libetcd_client.MembersError) as raised:
                self.settled().promote_member(learner.id)
            self.assertEqual(Code.LEARNER_NOT_READY, raised.exception.code)
            self.settled().remove_member(learner.id)
            self.assertEqual(1, len(self.client.members()))

    def test_a_member_may_have_several_peer_urls(self) -> None:
        with SilentServer() as first, SilentServer() as second:
            learner = self.settled().add_member([first.url, second.url], learner=True)
            self.settled().remove_member(learner.id)
            self.assertEqual((True, {first.url, second.url}), (learner.is_learner, set(learner.peer_urls)))

    def test_users_and_roles_are_managed(self) -> None:
        auth = self.client.auth
        auth.add_role("reader")
        auth.add_user("service", None)
        auth.grant_roles("service", "reader")
        self.assertEqual(("reader",), auth.user_roles("service"))
        self.assertTrue("service" in auth.users() and "reader" in auth.roles())
        auth.grant_range("reader", b"a\0", "write", prefix=True)
        self.assertEqual([RangePermission(b"a\0", b"a\1", "write")], auth.role_ranges("reader"))
        auth.revoke_range("reader", b"a\0", range_end=b"a\1")
        auth.grant_paths("reader", ["/a/*"], "read")
        self.assertEqual((("/a/*",), ()), auth.role_paths("reader"))
        auth.revoke_paths("reader", "/a/*", "read")
        auth.revoke_roles("service", ["reader"])
        self.assertEqual(([], ()), (auth.role_ranges("reader"), auth.user_roles("service")))
        auth.remove_user("service")
        auth.remove_role("reader")
        self.assertRaises(libetcd_client.UserNotFound, auth.user_roles, "service")
        self.assertRaises(libetcd_client.RoleNotFound, auth.role_ranges, "reader")

    def test_peer_urls_are_updated(self) -> None:
        with SilentServer() as peer:
            self.settled().update_member(self.client.leader().id, peer.url)
            self.assertEqual((peer.url,), self.client.leader().peer_urls)

    def test_authentication_is_turned_on_and_off(self) -> None:
        auth, root = self.client.auth, self.new_client(self.url, protocol=3, username="root", password="new").auth
        auth.add_user("root", "old")
        auth.change_password("root", "new")
        auth.enable()
        self.assertTrue(root.is_enabled())
        self.assertRaises(libetcd_client.Error, self.client.kv.get, "a")
        self.client.set_credentials("root", "new")
        self.assertIsNone(self.client.kv.get("missing").value)
        self.client.set_credentials("", "")
        root.disable()
        self.assertFalse(auth.is_enabled())
        if not self.client.server_version().server.startswith("3.4."):
            self.assertGreater(auth.revision(), 1)
