import asyncio
import unittest

from libetcd_client import AsyncClient, Closed, LeaseLost, Txn

from tests.cluster import endpoints
from tests.v3.support import WAIT, V3Test, relay_to_etcd


class Asyncio(V3Test, unittest.IsolatedAsyncioTestCase):
    async def asyncSetUp(self) -> None:
        asyncio.get_running_loop().slow_callback_duration = WAIT
        self.aio = AsyncClient(endpoints(), namespace=self.namespace, request_timeout=WAIT)
        self.addAsyncCleanup(self.aio.close)

    async def cancel(self, task: asyncio.Task[object]) -> None:
        task.cancel()
        with self.assertRaises(asyncio.CancelledError):
            await task

    async def test_scans_mirrors_and_registrations_work(self) -> None:
        await self.aio.kv.commit(Txn().put("a", "1").put("b", "2"))
        async with self.aio.register("c", "3"), self.aio.mirror("") as mirror:
            async for state in mirror.changes():
                mirror.close()
        self.assertEqual({b"a": b"1", b"b": b"2", b"c": b"3"}, state)
        self.assertEqual([b"1", b"2"], [page.value async for page in self.aio.kv.scan("", prefix=True, page_size=1)])

    async def test_a_current_read_of_a_mirror_waits_for_what_it_has_missed(self) -> None:
        with relay_to_etcd() as relay:
            async with AsyncClient(relay.url, namespace=self.namespace, request_timeout=WAIT) as client, client.mirror("m/") as mirror:
                relay.cut()
                self.kv.put("m/a", "1")
                with self.assertRaises(TimeoutError):
                    await mirror.current(timeout=0.05)
                relay.mend()
                self.assertEqual({b"m/a": b"1"}, await mirror.current(timeout=WAIT))

    async def test_a_cancelled_wait_loses_no_batch(self) -> None:
        async with self.aio.kv.watch("a") as watcher:
            for value in b"1", b"2", b"3":
                task = asyncio.create_task(watcher.next())
                await asyncio.sleep(0)
                self.kv.put("a", value)  # blocks the loop, so that the task cannot take the batch
                await self.cancel(task)
                self.assertEqual([value], [event.kv.value for event in await watcher.next(timeout=WAIT)])
        self.assertEqual([], [batch async for batch in watcher])

    async def test_a_cancelled_acquisition_holds_nothing(self) -> None:
        async with self.aio.session(600) as session:
            for owner in self.aio, session:
                with self.client.lock("job"):
                    task = asyncio.create_task(owner.lock("job"))
                    await asyncio.to_thread(self.until_queued, 2)
                    await self.cancel(task)
                    await asyncio.to_thread(self.until_queued, 1)
                with self.client.lock("job"):
                    task = asyncio.create_task(owner.lock("job"))
                    await asyncio.to_thread(self.until_queued, 2)
                self.until_queued(1)  # blocks the loop, so that the task cannot take the lock
                await self.cancel(task)
                await asyncio.to_thread(self.until_queued, 0)

    async def test_a_cancelled_release_still_releases(self) -> None:
        async with self.aio.session(600) as session:
            for _ in range(10):
                lock = await session.lock("job")
                task = asyncio.create_task(lock.release())
                await asyncio.sleep(0)
                await self.cancel(task)
                self.until_queued(0)

    async def test_a_loss_is_raised_at_the_end_of_the_block(self) -> None:
        with self.assertRaises(LeaseLost):
            async with self.aio.lock("job") as lock:
                self.assertFalse(await lock.wait_lost(0.01))
                lost, _ = await asyncio.gather(lock.wait_lost(WAIT), self.aio.kv.delete(lock.key))
                self.assertTrue(lost)

    async def test_closing_ends_every_wait_and_releases_locks(self) -> None:
        lock, watcher = await self.aio.lock("own", ttl=600), self.aio.kv.watch("a")
        with self.client.lock("job"):
            tasks = [asyncio.create_task(wait) for wait in (self.aio.lock("job"), watcher.next(), self.aio.mirror("m").wait(2**62))]
            await asyncio.to_thread(self.until_queued, 2)
            await self.aio.close(WAIT)
            for ended in *tasks, self.aio.kv.get("a"), self.aio.leases.list(), watcher.next():
                with self.assertRaises(Closed):
                    await ended
        self.assertFalse(lock.is_held)
        self.assertIsNone(self.client.lock_holder("own"))
