import asyncio
import gc
import os
import unittest

import libetcd_client
from libetcd_client import AsyncClient
from tests.cluster import ClusterTest, endpoints

COUNT = 20
KIB = 300
# What is never freed makes every round grow; Python's own heap, some of them.
ROUNDS = 4


def resident():
    """In KiB."""
    with open("/proc/self/statm") as statm:
        return int(statm.read().split()[1]) * os.sysconf("SC_PAGE_SIZE") // 1024


@unittest.skipUnless(os.name == "posix" and os.path.exists("/proc/self/statm"), "no /proc here")
class Memory(ClusterTest):
    def check_that_nothing_stays(self, work):
        grown = []
        for _ in range(ROUNDS):
            before = resident()
            work(COUNT)
            gc.collect()
            grown.append(resident() - before)
            if grown[-1] < COUNT * KIB // 2:
                break
        self.assertLess(min(grown), COUNT * KIB // 2, f"KiB in each round: {grown}")

    def test_responses_and_errors_are_freed(self):
        client = self.client()
        client.set(self.key, "x" * KIB * 1024)

        def work(count):
            for _ in range(count):
                client.get(self.key)
                # The cause has the whole value.
                with self.assertRaises(libetcd_client.CompareFailed):
                    client.set(self.key, "", prev_value="other")

        self.check_that_nothing_stays(work)

    def test_those_of_asyncio_too(self):
        self.client().set(self.key, "x" * KIB * 1024)

        async def get(count):
            async with AsyncClient(endpoints()) as client:
                for _ in range(count):
                    await client.get(self.key)

        self.check_that_nothing_stays(lambda count: asyncio.run(get(count)))

    def test_events_are_freed(self):
        client = self.client()
        begin = client.set(self.key, "x" * KIB * 1024)

        def work(count):
            for _ in range(count):
                client.watch(self.key, after_index=begin.index).next(timeout=30)

        client.set(self.key, "y" * KIB * 1024)
        self.check_that_nothing_stays(work)


if __name__ == "__main__":
    unittest.main()
