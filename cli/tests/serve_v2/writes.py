"""What becomes of a write whose caller, member or gateway goes, and of one that v3 cannot take as v2 does."""

import os
import signal
import socket

from gateway import FORM, MIB, PATIENCE, PIDS, Case, etcd, is_frozen, wait_until


def refuses_connections(gateway):
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", gateway.port)) != 0


class Failures(Case):
    def freeze(self):
        os.kill(PIDS[0], signal.SIGSTOP)
        self.addCleanup(self.thaw)
        wait_until(lambda: is_frozen(PIDS[0]))

    def thaw(self):
        os.kill(PIDS[0], signal.SIGCONT)

    def test_a_caller_that_hangs_up_does_not_cancel_its_write(self):
        gateway = self.start()
        etcd.commit({f"/hang-up/old/{number}": "v" for number in range(10)})
        for number in range(10):
            self.connect(gateway).send("PUT", f"/v2/keys/hang-up/new/{number}", b"value=v", FORM).close()
            self.connect(gateway).send("POST", "/v2/keys/hang-up/queue", b"value=v", FORM).close()
            self.connect(gateway).send("DELETE", f"/v2/keys/hang-up/old/{number}").close()

        def sizes():
            return [len(gateway.get(f"/hang-up/{name}").json.get("node", {}).get("nodes", [])) for name in ("new", "queue", "old")]

        wait_until(lambda: sizes() == [10, 10, 0])

    def test_a_write_whose_body_is_cut_off_has_no_effect(self):
        gateway = self.start()
        caller = self.connect(gateway).send("PUT", "/v2/keys/cut-off", b"value=half", FORM | {"Content-Length": 20})
        caller.socket.shutdown(socket.SHUT_WR)
        self.assertEqual(caller.answer().error, (400, 210))
        self.assertIsNone(etcd.read("/cut-off"))

    def test_a_write_that_has_reached_a_frozen_member_is_not_to_be_repeated(self):
        relay = self.relay("the-value")
        gateway = self.start(endpoints=relay.url, timeout=2)
        wait_until(lambda: gateway.put("/frozen").status < 300)
        caller = self.connect(gateway).send("PUT", "/v2/keys/frozen", b"value=the-value", FORM)
        wait_until(lambda: relay.held)
        self.freeze()
        relay.release.set()
        self.assertEqual(caller.answer().error, (400, 300))

    def test_a_write_that_was_not_sent_may_be_repeated(self):
        self.freeze()
        gateway = self.start(timeout=0.3)
        self.assertEqual(gateway.put("/unsent").error, (500, 300))
        self.thaw()
        wait_until(lambda: gateway.put("/sent").status < 300)
        self.assertIsNone(etcd.read("/unsent"))


class Signals(Case):
    def test_sigterm_finishes_the_writes_and_cuts_the_polls(self):
        relay = self.relay("last-words")
        gateway = self.start(endpoints=relay.url)
        polls = [self.poll(gateway, "/quiet"), self.poll(gateway, "/quiet", stream="true")]
        caller = self.connect(gateway).send("PUT", "/v2/keys/stopping", b"value=last-words", FORM)
        wait_until(lambda: relay.held)
        gateway.process.terminate()
        for poll in polls:
            self.assert_is_cut(poll)
        wait_until(lambda: refuses_connections(gateway))
        relay.release.set()
        self.assertEqual(caller.answer().status, 201)
        self.assertEqual(gateway.process.wait(PATIENCE), 0)
        self.assertEqual(etcd.read("/stopping"), "last-words")

    def test_idle_and_unfinished_requests_do_not_keep_the_gateway(self):
        for number in signal.SIGTERM, signal.SIGINT:
            gateway = self.start()
            self.connect(gateway).socket.sendall(b"GET /ver")
            self.connect(gateway).send("PUT", "/v2/keys/unfinished", b"value=", FORM | {"Content-Length": 20})
            self.connect(gateway).send("GET", "/v2/keys/").answer()
            self.assertEqual(gateway.stop(number), 0)
        self.assertIsNone(etcd.read("/unfinished"))

    def test_a_poll_goes_on_at_a_restarted_gateway(self):
        first = self.start()
        poll = self.poll(first, "/restart")
        index = int(poll.head().headers["X-Etcd-Index"])
        self.assertEqual(first.stop(), 0)
        self.assert_is_cut(poll)
        etcd.commit({"/restart": "meanwhile"})
        second = self.start(port=first.port)
        self.assertEqual(self.poll(second, "/restart", waitIndex=index + 1).answer().node["value"], "meanwhile")


class Differences(Case):
    def test_a_value_that_is_too_large_for_etcd(self):
        gateway = self.start()
        self.assertEqual(len(gateway.put("/large", "x" * MIB).node["value"]), MIB)
        # etcd itself refuses the first size, and its gRPC server the second.
        for size in 1_700_000, 3 * MIB:
            for method in "PUT", "POST":
                self.assertEqual(gateway.request(method, "/v2/keys/too-large", b"value=" + b"x" * size, FORM).error, (400, 210))
        self.assertEqual(gateway.get("/too-large").error, (404, 100))

    def test_a_ttl_of_zero_is_the_shortest(self):
        gateway = self.start()
        events = self.poll(gateway, "/brief", stream="true")
        self.assertLessEqual(gateway.put("/brief", ttl=0).node["ttl"], 2)
        self.assertEqual(events.event()["action"], "set")
        self.assertEqual(events.event()["action"], "expire")

    def test_what_v3_cannot_do_is_an_invalid_field(self):
        gateway = self.start()
        self.assertEqual(gateway.put("/outer", "", dir="true", ttl=1000).status, 201)
        self.assertEqual(gateway.put("/outer/inner", "", dir="true", ttl=1000).error, (400, 209))
        self.assertEqual(gateway.put("/%ff").error, (400, 209))

    def test_a_key_that_is_too_deep(self):
        self.assertEqual(self.start().put("/deep" * 70).error, (400, 209))

    def test_a_bad_escape_in_the_key_and_a_semicolon(self):
        gateway = self.start()
        self.assertEqual(gateway.put("/%zz").error, (400, 210))
        self.assertEqual(gateway.request("PUT", "/v2/keys/semicolon", b"value=a;b", FORM).error, (400, 210))

    def test_a_path_is_cleaned_without_a_redirect(self):
        self.assertEqual(self.start().put("//clean/./a/../b").node["key"], "/clean/b")

    def test_no_key_leaves_the_root(self):
        gateway = self.start("--v3-root", "/tenant")
        for key in "/../inside", "/%2e%2e/inside":
            self.assertEqual(gateway.put(key).error, (400, 209))
        self.assertIsNone(etcd.read("/inside"))
        self.assertEqual(gateway.put("/inside").node["key"], "/inside")
        self.assertEqual(etcd.read("/tenant/inside"), "v")
