"""The settings combine_updates and batch_transactions."""

import asyncio
import threading
import unittest
import uuid
import weakref
from collections.abc import Iterator
from contextlib import contextmanager

from libetcd_client import STM, AsyncClient, AsyncSTM, Canceled, Client, ConditionFailed, Context, KeyValue, KVResponse

from tests.cluster import Call, SilentServer, endpoints
from tests.v3.support import WAIT, V3Test


def increment(value: bytes | None) -> str:
    return str(int(value or 0) + 1)


class SharedCommits(V3Test):
    def setUp(self) -> None:
        super().setUp()
        self.limit, self.has_refused = Context(timeout=WAIT), False

    def assert_counted(self, results: list[bytes]) -> None:
        stored = self.kv.get("n").kv
        self.assertEqual((list(range(1, 81)), b"80"), (sorted(map(int, results)), stored.value))
        self.assertLess(stored.version, 80)

    def refuse_uncommitted(self, stm: STM | AsyncSTM, found: KeyValue | None, kind: type[BaseException]) -> None:
        """Gives up on each uncommitted value, and keeps the first one from being committed."""
        if found is None or found.mod_revision:
            stm.put("n", "0")
            return
        stm.put("n", "no number")
        if self.has_refused:
            raise kind("confirmed")
        self.has_refused = True
        self.kv.put("n", "0")
        raise kind("never committed")

    def check_swaps(self, prefix: str, results: list[KVResponse | BaseException]) -> bool:
        """The keys are new, so the odd ones have failed. Returns whether two have shared a revision, or perhaps cannot."""
        self.assertEqual({ConditionFailed}, set(map(type, results[1::2])))
        revisions = {f"{prefix}{i}".encode(): results[i].revision for i in range(0, len(results), 2)}
        self.assertEqual(revisions, {kv.key: kv.mod_revision for kv in self.kv.get(prefix, prefix=True, context=self.limit)})
        # Only the later patches of older releases let them share.
        return len(set(revisions.values())) < len(revisions) or self.client.server_version().server < "3.7"


class Blocking(SharedCommits):
    @contextmanager
    def contended(self) -> Iterator[Client]:
        client, over = self.new_client(combine_updates=True), threading.Event()

        def count() -> None:
            while not over.is_set():
                client.kv.update("n", increment)

        calls = [Call(count) for _ in range(4)]
        try:
            yield client
        finally:
            over.set()
            for call in calls:
                call.result()

    def assert_reported(self, kind: type[BaseException], reason: str) -> None:
        with self.contended() as client, self.assertRaisesRegex(kind, reason):
            while True:
                client.kv.transact(lambda stm: self.refuse_uncommitted(stm, stm.get_kv("n"), kind), context=self.limit)

    def test_combined_updates_count_exactly_in_fewer_revisions(self) -> None:
        kv = self.new_client(combine_updates=True).kv
        calls = [Call(lambda: [kv.update("n", increment) for _ in range(10)]) for _ in range(8)]
        self.assert_counted([number for call in calls for number in call.result()])

    def test_only_a_confirmed_refusal_reaches_the_caller(self) -> None:
        self.assert_reported(LookupError, "confirmed")

    def test_a_failed_confirmation_shows_the_refusal(self) -> None:
        def refuse(stm: STM) -> None:
            if (found := stm.get_kv("n")) and not found.mod_revision:
                self.limit.cancel()
                raise LookupError
            stm.put("n", "0")

        with self.contended() as client, self.assertRaises(Canceled) as caught:
            while True:
                client.kv.transact(refuse, context=self.limit)
        self.assertIsInstance(caught.exception.__context__, LookupError)

    def test_a_confirmed_condition_failed_is_no_conflict(self) -> None:
        self.assert_reported(ConditionFailed, "confirmed")

    def test_an_interrupt_waits_for_no_commit(self) -> None:
        self.assert_reported(KeyboardInterrupt, "never committed")

    def test_batched_swaps_keep_their_own_results(self) -> None:
        kv, start = self.new_client(batch_transactions=True).kv, threading.Barrier(64)

        def swap(key: str, revision: int) -> KVResponse | ConditionFailed:
            start.wait(WAIT)
            try:
                return kv.put(key, "new", prev_revision=revision)
            except ConditionFailed as error:
                return error

        while True:
            prefix = f"{uuid.uuid4()}/"
            calls = [Call(swap, f"{prefix}{i}", i % 2) for i in range(start.parties)]
            if self.check_swaps(prefix, [call.result() for call in calls]):
                break


class Asyncio(SharedCommits, unittest.IsolatedAsyncioTestCase):
    def async_client(self, url: str = "", **settings: bool) -> AsyncClient:
        asyncio.get_running_loop().slow_callback_duration = WAIT
        client = AsyncClient(url or endpoints(), namespace=self.namespace, request_timeout=WAIT, **settings)
        self.addAsyncCleanup(client.close)
        return client

    async def test_combined_updates_count_exactly_in_fewer_revisions(self) -> None:
        kv = self.async_client(combine_updates=True).kv
        self.assert_counted(await asyncio.gather(*(kv.update("n", increment) for _ in range(80))))

    async def test_only_a_confirmed_refusal_reaches_the_caller(self) -> None:
        kv = self.async_client(combine_updates=True).kv

        async def refuse(stm: AsyncSTM) -> None:
            self.refuse_uncommitted(stm, await stm.get_kv("n"), LookupError)

        # All tasks are alike, because they keep their order, and the first one never gets an uncommitted value.
        results: list[BaseException | None] = []
        while not any(results):
            results = await asyncio.gather(*(kv.transact(refuse, context=self.limit) for _ in range(5)), return_exceptions=True)
        self.assertEqual({"confirmed"}, {str(error) for error in results if error})
        self.assertEqual(b"0", self.kv.get("n").value)

    async def test_the_traceback_of_a_cancellation_does_not_keep_the_stm(self) -> None:
        handles = []

        async def read(stm: AsyncSTM) -> None:
            handles.append(weakref.ref(stm._loop()._handle))
            asyncio.current_task().cancel()
            await stm.get("n")

        with SilentServer() as server:
            try:
                await self.async_client(server.url, combine_updates=True).kv.transact(read)
            except asyncio.CancelledError:  # assertRaises would clear the frames
                self.assertIsNone(handles[0]())
            else:
                self.fail("the task was not cancelled")

    async def test_batched_swaps_keep_their_own_results(self) -> None:
        kv = self.async_client(batch_transactions=True).kv
        while True:
            prefix = f"{uuid.uuid4()}/"
            swaps = [kv.put(f"{prefix}{i}", "new", prev_revision=i % 2) for i in range(64)]
            if self.check_swaps(prefix, await asyncio.gather(*swaps, return_exceptions=True)):
                break
