import signal
import subprocess
import sys
import time
import unittest

import libetcd_client
from libetcd_client import Client, Context, Outcome
from tests.cluster import Call, ClusterTest
from tests.v3.support import relay_to_etcd


class Calls(ClusterTest):
    def test_values_come_back_as_they_were_set(self):
        client = self.client()
        for value in "", "a\0b", "Zürich, 東京, 🙂", 'say "\\o/"', "x" * 100_000:
            client.set(self.key, value)
            self.assertEqual(value, client.get(self.key).node.value)
        client.set(self.key, b"bytes")
        self.assertEqual("bytes", client.get(self.key).node.value)

    def test_the_first_call_finds_out_which_api_it_is(self):
        client = self.client()
        self.assertEqual(0, client.protocol)
        client.set(self.key, "1")
        self.assertIn(client.protocol, (2, 3))

    def test_a_node_has_its_expiration(self):
        client = self.client()
        client.set(self.key, "1", ttl=59.5)
        node = client.get(self.key).node
        self.assertAlmostEqual(time.time() + node.ttl, node.expiration.timestamp(), delta=5)
        self.assertEqual(60, node.ttl)

    def test_a_timeout_ends_a_call(self):
        client = Client(self.silent_server().url)
        began = time.monotonic()
        with self.assertRaises(libetcd_client.DeadlineExceeded) as raised:
            client.set("/a", "1", timeout=0.05)
        self.assertTrue(0.045 <= time.monotonic() - began < 5)
        self.assertIsInstance(raised.exception, TimeoutError)

    def test_a_write_whose_answer_is_lost_is_maybe_applied(self):
        with relay_to_etcd() as relay, Client(relay.url, request_timeout=60) as client:
            relay.break_at("unanswered", delivers=True, meanwhile=lambda: None)
            with self.assertRaises(libetcd_client.EndpointError) as raised:
                client.create(self.key, "unanswered")
        self.assertEqual(Outcome.MAYBE_APPLIED, raised.exception.outcome)
        self.assertEqual(1, str(raised.exception).count("the write may have been applied"))

    def test_other_threads_run_while_a_call_waits(self):
        """Were the interpreter's lock held, this thread would not even reach accept before the call has ended."""
        server = self.silent_server()
        context = Context()
        client = Client(server.url, request_timeout=30)
        call = Call(client.get, "/a", context=context)
        server.accept()
        self.assertTrue(call.is_alive())
        context.cancel()
        with self.assertRaises(libetcd_client.Canceled):
            call.result()

    def test_the_end_of_a_context_block_cancels_what_goes_on(self):
        server = self.silent_server()
        client = Client(server.url)
        with Context(timeout=30) as context:
            call = Call(client.get, "/a", context=context)
            server.accept()
            self.assertIsNone(context.error)
        with self.assertRaises(libetcd_client.Canceled):
            call.result()
        self.assertIsInstance(context.error, libetcd_client.Canceled)

    def test_many_threads_share_a_client(self):
        client = self.client()
        calls = [Call(client.set, f"{self.key}/{number}", str(number)) for number in range(50)]
        self.assertEqual([str(number) for number in range(50)], [call.result().node.value for call in calls])

    def test_closing_ends_the_calls_in_flight(self):
        server = self.silent_server()
        client = Client(server.url)
        call = Call(client.get, "/a")
        server.accept()
        client.close()
        client.close()
        with self.assertRaises(libetcd_client.Closed):
            call.result()
        with self.assertRaises(libetcd_client.Closed):
            client.get("/a")

    def test_ctrl_c_ends_a_call_in_the_main_thread(self):
        self._interrupted("client.get('/a')")

    def test_ctrl_c_ends_a_watch_in_the_main_thread(self):
        self._interrupted("client.watch('/a').next()")

    def _interrupted(self, call):
        if sys.platform == "win32":
            self.skipTest("Windows cannot send Ctrl-C to one process")
        server = self.silent_server()
        # A program that was started in the background may ignore Ctrl-C from the start.
        handled = "import signal; signal.signal(signal.SIGINT, signal.default_int_handler)"
        program = f"{handled}; from libetcd_client import Client; client = Client('{server.url}', request_timeout=30); {call}"
        child = subprocess.Popen([sys.executable, "-c", program], stderr=subprocess.PIPE)
        server.accept()
        child.send_signal(signal.SIGINT)
        _, errors = child.communicate(timeout=20)
        self.assertIn(b"KeyboardInterrupt", errors)


if __name__ == "__main__":
    unittest.main()
