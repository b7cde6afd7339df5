import gc
import signal

from libetcd_client import ConditionFailed, DeadlineExceeded, LeaseLost, Locked, Txn

from tests.cluster import Call, endpoints
from tests.v3.support import WAIT, V3Test, program


class Locks(V3Test):
    def test_threads_exclude_each_other(self) -> None:
        def append() -> None:
            with self.client.lock("job"):
                self.kv.put("log", (self.kv.get("log").value or b"") + b"x")

        for call in [Call(append) for _ in range(6)]:
            call.result()
        self.assertEqual(b"xxxxxx", self.kv.get("log").value)

    def test_a_loss_is_raised_at_the_end_of_the_block(self) -> None:
        with self.assertRaises(LeaseLost), self.client.lock("job") as lock:
            self.assertFalse(lock.wait_lost(0.01))
            self.kv.delete(lock.key)
            self.assertTrue(lock.wait_lost(WAIT))
            self.assertIsInstance(lock.context().error, LeaseLost)
            self.assertRaises(LeaseLost, self.kv.commit, Txn().put("a", "1"), lock=lock)

    def test_a_loss_does_not_replace_the_exception_of_the_block(self) -> None:
        with self.assertRaises(KeyError), self.client.lock("job") as lock:
            self.kv.delete(lock.key)
            raise KeyError

    def test_a_lock_can_be_released_early_but_not_entered_again(self) -> None:
        with self.client.lock("job") as lock:
            lock.release()
        with self.assertRaises(LeaseLost), lock:
            self.fail("the block ran without the lock")

    def test_garbage_collection_releases_a_lock(self) -> None:
        self.client.lock("job", ttl=600)
        gc.collect()
        self.until_queued(0)

    def test_a_timeout_and_ctrl_c_leave_the_queue(self) -> None:
        source = f"import libetcd_client; client = libetcd_client.Client({endpoints()!r}, namespace={self.namespace!r})\n"
        source += f"try: client.lock('job', ttl=600)\nexcept KeyboardInterrupt: print('ended'); libetcd_client.Context().wait({WAIT})"
        with self.client.lock("job"), program(source) as child:
            self.until_queued(2)
            child.send_signal(signal.SIGINT)
            self.assertEqual("ended\n", child.stdout.readline())
            self.assertRaises(DeadlineExceeded, self.client.lock, "job", timeout=0.05)
            self.until_queued(1)

    def test_an_observer_follows_the_leader(self) -> None:
        with self.client.lock("job", "one") as lock:
            first = self.client.observe_lock("job", timeout=WAIT)
            lock.set_value("two")
            second = self.client.observe_lock("job", first, timeout=WAIT)
        self.assertEqual((b"one", b"two", None), (first.value, second.value, self.client.observe_lock("job", second, timeout=WAIT)))

    def test_a_detached_session_is_resumed_with_its_lock(self) -> None:
        with self.new_client() as client, client.session(600) as session, session.lock("job") as lock:
            self.assertTrue(WAIT < session.time_left <= 600)
            session.detach()
        with self.assertRaises(Locked) as raised:
            self.client.try_lock("job")
        self.assertEqual(lock.key, raised.exception.kv.key)
        with self.client.resume_session(session.lease) as resumed, resumed.try_lock("job") as again:
            self.assertEqual(lock.revision, again.revision)
        self.assertTrue(resumed.context().wait(WAIT))

    def test_an_overwritten_registration_is_raised_at_the_end_of_the_block(self) -> None:
        with self.assertRaises(ConditionFailed), self.client.register("service", "one") as registration:
            registration.set_value("two")
            registration.wait()
            self.assertEqual(b"two", self.kv.put("service", "other", prev_kv=True).value)
        self.assertEqual(b"other", self.kv.get("service").value)
