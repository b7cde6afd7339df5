import asyncio
import unittest

import libetcd_client
from libetcd_client import AsyncClient
from tests.cluster import ClusterTest, endpoints


class Asyncio(unittest.IsolatedAsyncioTestCase, ClusterTest):
    async def asyncSetUp(self):
        self.cluster = AsyncClient(endpoints())
        self.addAsyncCleanup(self.cluster.close)

    async def silent_client(self):
        """A client of a server that stays silent, and a queue of the connections that it makes."""
        connections, writers = asyncio.Queue(), []

        def connection(reader, writer):
            writers.append(writer)
            connections.put_nowait(reader)

        server = await asyncio.start_server(connection, "127.0.0.1")
        client = AsyncClient("http://127.0.0.1:%d" % server.sockets[0].getsockname()[1], request_timeout=30)

        async def stop():
            await client.close()
            server.close()
            for writer in writers:
                writer.close()

        self.addAsyncCleanup(stop)
        return client, connections

    async def test_many_calls_at_once(self):
        keys = [f"{self.key}/{number}" for number in range(100)]
        await asyncio.gather(*(self.cluster.set(key, key) for key in keys))
        got = await asyncio.gather(*(self.cluster.get(key) for key in keys))
        self.assertEqual(keys, [response.node.value for response in got])

    async def test_members_and_the_server(self):
        members, leader = await asyncio.gather(self.cluster.members(), self.cluster.leader())
        self.assertIn(leader, members)
        await self.cluster.sync()
        self.assertTrue(await self.cluster.is_healthy())
        self.assertRegex((await self.cluster.server_version()).server, r"^\d+\.\d+\.\d+")

    async def test_cancelling_the_task_cancels_the_call(self):
        client, connections = await self.silent_client()
        call = asyncio.create_task(client.get("/a"))
        connection = await connections.get()
        await connection.readline()  # a connection without a request would be kept for the next call
        call.cancel()
        with self.assertRaises(asyncio.CancelledError):
            await call
        await asyncio.wait_for(connection.read(), 10)  # the library has hung up: no call waits for the answer any more

    async def test_timeouts_of_both_kinds(self):
        client, _ = await self.silent_client()
        with self.assertRaises(libetcd_client.DeadlineExceeded):
            await client.get("/a", timeout=0.05)
        with self.assertRaises(asyncio.TimeoutError):
            await asyncio.wait_for(client.get("/a"), 0.05)

    async def test_closing_ends_the_calls_in_flight(self):
        client, connections = await self.silent_client()
        call = asyncio.create_task(client.get("/a"))
        await connections.get()
        await client.close()
        for ended in call, client.get("/a"):
            with self.assertRaises(libetcd_client.Closed):
                await ended

    async def test_a_watch_misses_nothing(self):
        begin = await self.cluster.set(self.key + "/begin", "")
        seen = []
        async with self.cluster.watch(self.key, after_index=begin.index, recursive=True) as watcher:
            writing = asyncio.create_task(self._write(100))
            async for event in watcher:
                seen.append(event.node.value)
                if len(seen) == 100:
                    break
        await writing
        self.assertEqual([str(number) for number in range(100)], seen)

    async def _write(self, count):
        for number in range(count):
            await self.cluster.set(f"{self.key}/{number}", str(number))

    async def test_a_cancelled_wait_loses_no_event(self):
        begin = await self.cluster.set(self.key, "begin")
        async with self.cluster.watch(self.key, after_index=begin.index) as watcher:
            with self.assertRaises(asyncio.TimeoutError):
                await asyncio.wait_for(watcher.next(), 0.05)
            await self.cluster.set(self.key, "1")
            self.assertEqual("1", (await asyncio.wait_for(watcher.next(), 30)).node.value)
        with self.assertRaises(libetcd_client.Closed):
            await watcher.next()

    async def test_a_watcher_that_is_ready_misses_no_write_of_another_client(self):
        watcher = self.cluster.keys.watch(self.key)
        await watcher.ready(timeout=30)
        self.client().keys.set(self.key, "1")
        self.assertEqual("1", (await asyncio.wait_for(watcher.__anext__(), 30)).node.value)

    async def test_closing_the_client_ends_the_watch(self):
        watcher = self.cluster.watch(self.key)
        waiting = [asyncio.create_task(watcher.next()) for _ in range(3)]
        await asyncio.sleep(0)
        await self.cluster.close()
        for task in waiting:
            with self.assertRaises(libetcd_client.Closed):
                await asyncio.wait_for(task, 10)

    async def test_several_tasks_may_wait_for_one_watch_and_each_event_goes_to_one(self):
        begin = await self.cluster.set(self.key, "begin")
        async with self.cluster.watch(self.key, after_index=begin.index) as watcher:
            done, waiting = set(), {asyncio.create_task(watcher.next()) for _ in range(3)}
            await asyncio.sleep(0)
            for value in "12":
                await self.cluster.set(self.key, value)
            while len(done) < 2:
                woken, waiting = await asyncio.wait(waiting, timeout=10, return_when=asyncio.FIRST_COMPLETED)
                self.assertTrue(woken, "a task that waits is not woken")
                done |= woken
            self.assertEqual(["1", "2"], sorted(task.result().node.value for task in done))
        with self.assertRaises(libetcd_client.Closed):
            await asyncio.wait_for(waiting.pop(), 10)


if __name__ == "__main__":
    unittest.main()
