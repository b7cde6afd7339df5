import re
import threading
import time
import unittest

import libetcd_client
from tests.cluster import Call, ClusterTest


class Watches(ClusterTest):
    def test_nothing_is_missed(self):
        client = self.client()
        begin = client.set(self.key + "/begin", "")
        for number in range(100):
            client.set(f"{self.key}/{number}", str(number))
        seen = []
        with client.watch(self.key, after_index=begin.index, recursive=True) as watcher:
            for event in watcher:
                seen.append(event.node.value)
                self.assertFalse(event.more_follow)
                if len(seen) == 100:
                    break
        self.assertEqual([str(number) for number in range(100)], seen)

    def test_a_new_watcher_misses_no_write_of_its_client_nor_after_ready_of_another(self):
        client, other = self.client(), self.client()
        for number in range(20):
            watcher = client.keys.watch(self.key)
            client.keys.set(self.key, f"own {number}")
            self.assertEqual(f"own {number}", watcher.next(timeout=30).node.value)
            watcher = client.keys.watch(self.key)
            watcher.ready(timeout=30)
            other.keys.set(self.key, f"other {number}")
            self.assertEqual(f"other {number}", watcher.next(timeout=30).node.value)

    def test_a_timeout_loses_no_event(self):
        for in_thread in False, True:
            with self.subTest(in_thread=in_thread):
                client = self.client()
                begin = client.set(self.key, "begin")
                watcher = client.watch(self.key, after_index=begin.index)
                with self.assertRaises(libetcd_client.DeadlineExceeded):
                    next_ = Call(watcher.next, timeout=0.25).result if in_thread else lambda: watcher.next(timeout=0.25)
                    next_()
                client.set(self.key, "1")
                self.assertEqual("1", watcher.next(timeout=30).node.value)

    def test_a_context_ends_the_wait(self):
        context = libetcd_client.Context(timeout=0.25)
        with self.assertRaises(libetcd_client.DeadlineExceeded):
            self.client().watch(self.key).next(context=context)

    def test_the_error_tells_how_long_the_whole_wait_was(self):
        for in_thread in False, True:
            for how in "timeout", "deadline", "cancel":
                with self.subTest(in_thread=in_thread, how=how):
                    watcher, context = self.client().watch(self.key), libetcd_client.Context()
                    options = {"context": libetcd_client.Context(timeout=0.25)} if how == "deadline" else {"context": context}
                    if how == "timeout":
                        options["timeout"] = 0.25
                    elif how == "cancel":
                        threading.Timer(0.25, context.cancel).start()
                    began = time.perf_counter()
                    with self.assertRaises(libetcd_client.Canceled if how == "cancel" else libetcd_client.DeadlineExceeded) as raised:
                        Call(watcher.next, **options).result() if in_thread else watcher.next(**options)
                    told = re.search(r"after (\d+) ms of waiting for an event of " + self.key, str(raised.exception))
                    self.assertTrue(150 <= int(told[1]) <= (time.perf_counter() - began) * 1000, str(raised.exception))

    def test_stop_wakes_the_reader(self):
        watcher = self.client().watch(self.key)
        call = Call(list, watcher)
        watcher.stop()
        self.assertEqual([], call.result())
        with self.assertRaises(libetcd_client.Closed):
            watcher.next()

    def test_other_threads_run_while_it_waits(self):
        client = self.client()
        begin = client.set(self.key, "begin")
        watcher = client.watch(self.key, after_index=begin.index)
        threading.Timer(0.05, client.set, (self.key, "by another thread")).start()
        self.assertEqual("by another thread", watcher.next(timeout=30).node.value)


if __name__ == "__main__":
    unittest.main()
