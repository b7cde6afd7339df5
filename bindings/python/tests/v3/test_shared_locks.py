"""Locks that readers hold together."""

import asyncio
import unittest

from libetcd_client import AsyncClient, Locked

from tests.cluster import endpoints
from tests.v3.support import WAIT, V3Test


class Blocking(V3Test):
    def test_readers_hold_together_also_in_one_session(self) -> None:
        with self.client.session() as session:
            asks = self.client.lock, self.client.try_lock, session.lock, session.try_lock
            readers = [ask("job", str(number), shared=True, timeout=WAIT) for number, ask in enumerate(asks)]
            self.assertEqual([True] * 4, [reader.is_held for reader in readers])
            self.assertEqual(b"0", self.client.lock_holder("job").value)
            self.assertRaises(Locked, self.client.try_lock, "job")
            self.assertRaises(Locked, session.try_lock, "job", shared="false")

    def test_the_hook_and_the_metrics_name_readers_as_they_name_writers(self) -> None:
        for shared in False, True:
            seen: list[str] = []
            client = self.new_client(hook=lambda call, seen=seen: seen.append(call.operation), operation_label=True)
            with client.session() as session:
                for ask in client.lock, client.try_lock, session.lock, session.try_lock:
                    ask("job", shared=shared).release()
            self.assertEqual(["client_lock", "client_try_lock", "lock_acquire", "lock_try"], seen[1:-1:2])
            for operation in seen:
                self.assertIn(f'operation="{operation}"', client.metrics())


class Asyncio(V3Test, unittest.IsolatedAsyncioTestCase):
    async def test_readers_hold_together_and_take_turns_with_a_writer(self) -> None:
        asyncio.get_running_loop().slow_callback_duration = WAIT
        async with AsyncClient(endpoints(), namespace=self.namespace, request_timeout=WAIT) as client, client.session() as session:
            asks = client.lock, client.try_lock, session.lock, session.try_lock
            readers = [await ask("job", shared=True, timeout=WAIT) for ask in asks]
            await client.kv.put("a", "1", lock=readers[-1])
            writer = asyncio.ensure_future(client.lock("job", timeout=WAIT))
            await asyncio.to_thread(self.until_queued, 5)
            for owner in client, session:
                with self.assertRaises(Locked):
                    await owner.try_lock("job", shared=True)
            later = asyncio.ensure_future(session.lock("job", shared=True, timeout=WAIT))
            await asyncio.to_thread(self.until_queued, 6)
            for reader in readers:
                self.assertFalse(writer.done())
                await reader.release()
            async with await writer:
                self.assertFalse(later.done())
            async with await later as reader:
                self.assertTrue(reader.is_held)
