"""kv.update and kv.transact."""

import asyncio
import signal
import threading
import unittest

from libetcd_client import AsyncClient, Canceled, ConditionFailed, Context, DeadlineExceeded, InvalidArgument, LeaseLost

from tests.cluster import Call, SilentServer, endpoints
from tests.v3.support import WAIT, V3Test, program


def increment(value):
    return str(int(value or 0) + 1)


class Blocking(V3Test):
    def test_update_creates_changes_and_deletes(self):
        seen = []
        for result, stored in ("", b""), ("ü", "ü".encode()), (None, None), (None, None):
            self.assertEqual(stored, self.kv.update("a", lambda value, result=result: seen.append(value) or result))
            self.assertEqual(stored, self.kv.get("a").value)
        self.assertEqual([None, b"", "ü".encode(), None], seen)

    def test_threads_count_exactly_with_receipts(self):
        kv = self.new_client(receipts="receipts/").kv
        calls = [Call(lambda: [int(kv.update("n", increment)) for _ in range(5)]) for _ in range(4)]
        self.assertEqual(list(range(1, 21)), sorted(number for call in calls for number in call.result()))
        self.assertGreater(self.kv.get("receipts/", prefix=True).count, 0)

    def test_a_key_keeps_its_lease_or_gets_another(self):
        lease = self.client.leases.grant(600).id
        self.kv.transact(lambda stm: stm.put("a", "1", lease=lease))
        self.kv.update("a", increment)
        kv = self.kv.transact(lambda stm: stm.get_kv("a"))
        self.assertEqual((b"2", lease), (kv.value, kv.lease))

    def test_a_conflict_runs_the_function_again_on_this_thread(self):
        self.kv.put("a", "old")
        runs = []

        def move(stm):
            value = stm.get("a")
            runs.append((value, threading.current_thread()))
            if value == b"old":
                self.kv.put("a", "new")
            stm.delete("a")
            stm.put("b", value)
            return stm.get("a"), stm.get("b")

        self.assertEqual((None, b"new"), self.kv.transact(move))
        self.assertEqual([(b"old", threading.current_thread()), (b"new", threading.current_thread())], runs)
        self.assertEqual([(b"b", b"new")], [kv[:2] for kv in self.kv.get("", prefix=True)])

    def test_a_failed_function_writes_nothing_and_is_not_repeated(self):
        async def coroutine(_stm):
            pass

        steps = {
            ZeroDivisionError: lambda stm: 1 / 0,
            ConditionFailed: lambda stm: self.kv.put("other", "", prev_revision=1),
            InvalidArgument: lambda stm: stm.put("", "no key"),
            TypeError: coroutine,
        }
        for kind, step in steps.items():
            runs = []
            with self.assertRaises(kind):
                self.kv.transact(lambda stm, step=step, runs=runs: runs.append(stm) or stm.put("a", "1") or step(stm))
            self.assertEqual((1, None), (len(runs), self.kv.get("a").value))
            self.assertRaisesRegex(InvalidArgument, "has ended", runs[0].put, "a", "late")
        self.assertRaisesRegex(TypeError, "the function's result", self.kv.update, "a", lambda _: 1)

    def test_a_lost_lock_writes_nothing(self):
        lock = self.client.lock("job")
        self.kv.update("a", increment, lock=lock)
        with self.assertRaises(LeaseLost):
            self.kv.update("a", lambda _: self.kv.delete(lock.key) and "stale", lock=lock)
        self.assertEqual(b"1", self.kv.get("a").value)

    def test_one_deadline_covers_all_runs(self):
        def conflict(_value):
            self.kv.put("a", "other")
            return "mine"

        self.assertRaises(DeadlineExceeded, self.kv.update, "a", conflict, timeout=0.1)
        self.assertRaises(DeadlineExceeded, self.new_client(request_timeout=0.1).kv.update, "a", conflict)
        context = Context()
        self.assertRaises(Canceled, self.kv.update, "a", lambda _: context.cancel() or "mine", context=context, timeout=WAIT)
        self.assertNotEqual(b"mine", self.kv.get("a").value)

    def test_ctrl_c_ends_an_update(self):
        source = "from libetcd_client import Client; Client({!r}).kv.update('a', print, timeout=600)"
        with SilentServer() as server, program(source.format(server.url)) as child:
            server.accept()
            child.send_signal(signal.SIGINT)
            self.assertIn("KeyboardInterrupt", child.stdout.read())


class Asyncio(V3Test, unittest.IsolatedAsyncioTestCase):
    async def asyncSetUp(self):
        asyncio.get_running_loop().slow_callback_duration = WAIT
        self.aio = AsyncClient(endpoints(), namespace=self.namespace, request_timeout=WAIT)
        self.addAsyncCleanup(self.aio.close)

    async def test_tasks_count_exactly_with_both_kinds_of_function(self):
        async def slowly(value):
            await asyncio.sleep(0)
            return increment(value)

        stored = await asyncio.gather(*(self.aio.kv.update("n", function) for function in [increment, slowly] * 4))
        self.assertEqual(list(range(1, 9)), sorted(map(int, stored)))

    async def test_transact_runs_in_the_calling_task_and_is_fenced(self):
        async def swap(stm):
            a, b = await asyncio.gather(stm.get("a"), stm.get("b"))
            stm.put("a", b)
            stm.put("b", a)
            return asyncio.current_task()

        await self.aio.kv.transact(lambda stm: (stm.put("a", "1"), stm.put("b", "2")))
        async with self.aio.lock("job") as lock:
            self.assertIs(asyncio.current_task(), await self.aio.kv.transact(swap, lock=lock))
        with self.assertRaises(LeaseLost):
            await self.aio.kv.transact(swap, lock=lock)
        self.assertEqual([b"2", b"1"], [kv.value for kv in self.kv.get("a", range_end="c")])

    async def test_a_cancelled_task_writes_nothing(self):
        inside = asyncio.Event()

        async def stall(stm):
            stm.put("a", "1")
            inside.set()
            await asyncio.Event().wait()

        task = asyncio.create_task(self.aio.kv.transact(stall))
        await inside.wait()
        task.cancel()
        with self.assertRaises(asyncio.CancelledError):
            await task
        self.assertEqual(b"1", await self.aio.kv.update("a", increment))
