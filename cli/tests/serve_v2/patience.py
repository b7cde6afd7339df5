"""The limits that take seconds or thousands of connections to reach."""

import contextlib
import time
from pathlib import Path

from gateway import FORM, MAX_OPEN_FILES, MIB, Case, etcd, wait_until


def count_descriptors(gateway):
    return len(list(Path(f"/proc/{gateway.process.pid}/fd").iterdir()))


class Patience(Case):
    def test_slow_callers_get_30_s_and_quiet_ones_longer(self):
        gateway = self.start()
        for number in range(16):
            etcd.commit({f"/unread/{number}": "x" * MIB})
        idle = self.connect(gateway)
        poll = self.poll(gateway, "/quiet")
        deaf = self.connect(gateway).send("GET", "/v2/keys/unread")
        length = int(deaf.head().headers["Content-Length"])
        descriptors = count_descriptors(gateway)

        began = time.monotonic()
        slow = self.connect(gateway).send("PUT", "/v2/keys/slow", b"value=", FORM | {"Content-Length": 100})
        # The time is for the whole body, so a trickle does not prolong it.
        for _ in range(4):
            time.sleep(5)
            slow.socket.sendall(b"x")
            self.assertEqual(idle.send("GET", "/version").answer().status, 200)
        self.assertEqual(count_descriptors(gateway), descriptors + 1)
        self.assertEqual(slow.answer().error, (400, 210))
        self.assertTrue(30 <= time.monotonic() - began < 45)
        self.assertIsNone(etcd.read("/slow"))
        slow.close()

        wait_until(lambda: count_descriptors(gateway) < descriptors)
        received = 0
        with contextlib.suppress(ConnectionResetError):
            while data := deaf.head().read1(MIB):
                received += len(data)
        self.assertLess(received, length)
        self.assertEqual(idle.send("PUT", "/v2/keys/quiet?value=news").answer().status, 201)
        self.assertEqual(poll.answer().node["value"], "news")

    def test_a_watcher_ends_10_s_after_its_last_poll(self):
        gateway = self.start()
        wait_until(lambda: etcd.watchers() == 0)
        poll = self.poll(gateway, "/lingering")
        began = time.monotonic()
        etcd.commit({"/lingering": "v"})
        poll.answer()
        wait_until(lambda: etcd.watchers() == 0)
        self.assertTrue(10 <= time.monotonic() - began < 20)

    def test_two_logins_run_at_a_time(self):
        relay = self.relay("slow-password")
        gateway = self.start(endpoints=relay.url)
        self.assertEqual(gateway.get("/", "known:password").status, 200)
        callers = [self.connect(gateway).send("GET", "/v2/keys/", login=f"{name}:slow-password") for name in "ab"]
        wait_until(lambda: len(relay.held) >= 2)
        self.assertEqual(gateway.get("/", "known:password").status, 200)
        began = time.monotonic()
        self.assertEqual(gateway.get("/", "third:password").error, (500, 300))
        self.assertGreaterEqual(time.monotonic() - began, 5)
        relay.release.set()
        self.assertEqual([caller.answer().status for caller in callers], [200, 200])

    def test_10_000_polls_need_less_than_300_mb(self):
        self.assertGreater(MAX_OPEN_FILES, 11_000, "raise the hard limit of open files")
        gateway = self.start()
        index = etcd.commit({"/crowded": "before"})
        polls = [self.poll(gateway, "/crowded", waitIndex=index + 1) for _ in range(10_000)]
        self.assertEqual(gateway.put("/crowded", "news").status, 200)
        self.assertEqual({poll.answer().node["value"] for poll in polls}, {"news"})
        status = Path(f"/proc/{gateway.process.pid}/status").read_text()
        kilobytes = int(status.split("VmHWM:")[1].split()[0])
        print(f"10,000 polls: {kilobytes // 1000} MB")
        self.assertLess(kilobytes, 300_000)
