"""Interrupts each kind of call at its first step, then at its second, and so on; and then twice in a row.

By default the steps are a sample of the places where Python handles signals. With ETCD_TEST_INTERRUPTS=all they are all instructions,
and each of those places with each of the next twelve. A scenario is a coroutine, which with the blocking client never suspends.
"""

import asyncio
import gc
import inspect
import itertools
import logging
import os
import sys
import tempfile
import time
import warnings
from contextlib import suppress

from libetcd_client import AsyncClient, Client, Closed, ConditionFailed, Context, InvalidArgument, LeaseLost, Txn
from libetcd_client._handle import Handle

from tests.cluster import endpoints
from tests.tracer import Interrupt, Tracer
from tests.v3.support import WAIT, V3Test, resources, until

IS_WHOLE = os.environ.get("ETCD_TEST_INTERRUPTS") == "all"
TTL = 600  #: longer than a test waits, so what disappears was released
LIBRARY_CLIENTS = []


async def done(result):
    return await result if inspect.isawaitable(result) else result


def live_handles():
    return sum(1 for one in gc.get_objects() if isinstance(one, Handle) and one)


def numbers_in(exception):
    return [] if exception is None else numbers_in(exception.__context__) + list(exception.args if isinstance(exception, Interrupt) else ())


def leases():
    with Client(endpoints(), request_timeout=WAIT) as client:
        return set(client.leases.list())


def setUpModule():
    global BEFORE
    gc.collect()
    BEFORE = leases(), resources()


def tearDownModule():
    """The subjects were dropped without a close, so whatever has leaked keeps its lease, threads or descriptors.

    This is checked once, because a revocation can overtake a grant that was cancelled. The library then tries again after 8 s,
    provided that its client still exists.
    """
    until(lambda: leases() <= BEFORE[0])
    LIBRARY_CLIENTS.clear()
    gc.collect()
    until(lambda: resources() <= BEFORE[1])


class Scenarios:
    """`self.subject` is the client that is interrupted. `self.client` prepares and inspects."""

    def setUp(self):
        super().setUp()
        self.key, self.arrived, self.unraisable = "/" + self.namespace + "key", [], []
        self.client.keys.set(self.key, "0"), self.kv.put("a", "0")
        self.leases = set(self.client.leases.list())

    def new_subject(self, **settings):
        return self.kind(endpoints(), namespace=self.namespace, request_timeout=WAIT, **settings)

    def run_scenario(self, scenario, **settings):
        self.subject = self.new_subject(**settings)
        hook, sys.unraisablehook = sys.unraisablehook, lambda one: self.unraisable.append(repr(one.exc_value))
        gc.collect()
        gc.freeze()  # a collection after each interrupt would take too long otherwise
        try:
            with warnings.catch_warnings():
                warnings.simplefilter("ignore")  # of coroutines that were never awaited, and of what was not closed
                self.drive(scenario())
                LIBRARY_CLIENTS.append(self.subject._core.handle_if_open)
                del self.subject
                gc.collect()
        finally:
            sys.unraisablehook = hook
            gc.unfreeze()
        self.assertEqual([], self.unraisable)

    async def until(self, condition, message):
        deadline = time.monotonic() + WAIT
        while not condition():
            self.assertLess(time.monotonic(), deadline, message)
            await self.pause()

    async def interrupt_everywhere(self, act, check=None, prepare=None, *, every=3):
        """`check` runs while the exception still exists, if the package had a chance to clean up. `every` is for the sample."""

        async def run(first, second, signals_only):
            if prepare is not None:
                await done(prepare())
            tracer, caught = Tracer(first, second, signals_only=signals_only), None
            self.arrived.clear()
            self.restart_watchdog(tracer)
            try:
                with tracer:
                    await act()
            except Interrupt as interrupt:
                self.arrived += numbers_in(interrupt)
                caught = interrupt if tracer.is_within_handlers else None
            try:
                self.assertEqual(tracer.raised, sorted(set(self.arrived)), "an interrupt has not arrived")
                self.assertFalse(tracer.in_hand_over, "a signal could be handled during the hand-over")
                self.exception_exists = caught is not None
                if caught is None:
                    gc.collect()
                if check is not None:
                    await done(check())
                await self.let_generators_end()
                del caught
                if handles is not None:
                    await self.until(lambda: gc.collect() is None or live_handles() <= handles, "a handle has leaked")
            except Exception as failure:
                raise AssertionError(f"after interrupts at {tracer.places}") from failure
            return len(tracer.raised)

        handles = None
        await run(sys.maxsize, None, True)
        await self.pause()
        gc.collect()
        handles = live_handles()
        for first in itertools.count(0, 1 if IS_WHOLE else every):
            if not await run(first, None, not IS_WHOLE):
                break
        self.assertGreater(first, 5, "nothing was traced")
        twice = 0
        for first in itertools.count(0, 1 if IS_WHOLE else 2 * every + 1):
            for second in range(12) if IS_WHOLE else [first % 3]:
                twice += (count := await run(first, second, True)) == 2
                if count < 2:
                    break
            if count == 0:
                break
        self.interrupted_twice = twice

    async def works(self):
        self.assertEqual(b"0", (await done(self.subject.kv.get("a"))).value)

    async def nothing_is_held(self, *leases):
        await self.until(lambda: self.kv.get("held", prefix=True).count == 0, "a key has stayed")
        if IS_WHOLE and self.exception_exists:  # the module's end checks the other cases
            await self.until(lambda: set(self.client.leases.list()) <= {*self.leases, *leases}, "a lease has stayed")
        elif IS_WHOLE:
            self.leases.update(self.client.leases.list())

    def calls(self, call, **settings):
        self.run_scenario(lambda: self.interrupt_everywhere(lambda: done(call(self.subject)), self.works, every=5), **settings)

    def test_a_get(self):
        self.calls(lambda client: client.kv.get("a", prefix=True, timeout=WAIT))

    def test_a_write_that_fails(self):
        async def put(client):
            with suppress(ConditionFailed):
                await done(client.kv.put("a", "1", prev_revision=0))

        self.calls(put)

    def test_a_get_of_many_keys(self):
        self.calls(lambda client: client.kv.get_many(["a", "missing"], timeout=WAIT))

    def test_a_put_of_many_keys(self):
        self.calls(lambda client: client.kv.put_many({"b": "1", "c": b"2"}, timeout=WAIT))

    def test_a_put_of_many_keys_that_fails(self):
        async def put(client):
            with suppress(InvalidArgument):
                await done(client.kv.put_many({"b": "1", "": "2"}))

        self.calls(put)

    def test_a_transaction(self):
        self.calls(lambda client: client.kv.commit(Txn().if_value("a", "==", "0").txn(Txn().get("a"))))

    def test_an_update(self):
        self.calls(lambda client: client.kv.update("b", lambda _: "1"))

    def test_a_call_of_the_keys_api(self):
        self.calls(lambda client: client.keys.get(self.key, timeout=WAIT))

    def test_a_call_with_a_hook(self):
        self.calls(lambda client: client.kv.get("a"), hook=lambda call: lambda call: None)

    def test_a_snapshot(self):
        with tempfile.TemporaryDirectory() as folder:
            url = self.client.endpoints[0]
            self.calls(lambda client: client.maintenance.snapshot(url, f"{folder}/snapshot", progress=lambda *_: None))

    def test_a_wait_for_a_context(self):
        self.calls(lambda _: self.wait_for(Context(timeout=0.001)))

    def test_reachability(self):
        async def follow(client):
            with Context() as context:
                context.cancel()
                await self.all_of(client.reachability(context=context))

        self.calls(follow)

    def holds(self, opening):
        self.run_scenario(lambda: self.interrupt_everywhere(lambda: self.block(opening), self.nothing_is_held))
        self.assertGreater(self.interrupted_twice, 0)

    def test_a_lock_of_the_client(self):
        self.holds(lambda: self.subject.lock("held", ttl=TTL))

    def test_a_registration(self):
        self.holds(lambda: self.subject.register("held", "1", ttl=TTL))

    def test_a_session(self):
        self.run_scenario(
            lambda: self.interrupt_everywhere(
                lambda: self.block(lambda: self.subject.session(TTL), lambda session: self.kv.put("held", "", lease=session.lease)),
                self.nothing_is_held,
            )
        )

    def test_a_lock_of_a_session(self):
        async def scenario():
            session = await done(self.subject.session(TTL))
            await self.interrupt_everywhere(
                lambda: self.block(lambda: session.lock("held")), lambda: self.nothing_is_held(session.lease), every=1
            )
            await done(session.close())

        self.run_scenario(scenario)

    def test_a_close_with_a_hook(self):
        """Its future is lazy, so the lease stays for as long as anything keeps that future without starting it."""

        async def prepare():
            sessions[:] = [await done(self.subject.session(TTL))]
            self.kv.put("held", "", lease=sessions[0].lease)

        async def check():
            with suppress(LeaseLost):
                await done(sessions.pop().close())
            await self.nothing_is_held()

        sessions = []
        self.run_scenario(
            lambda: self.interrupt_everywhere(lambda: done(sessions[0].close()), check, prepare, every=1), hook=lambda _: None
        )

    def test_a_release(self):
        """The lock is held or says that it is not, and then a second release does what the first has left."""

        async def prepare():
            locks[:] = [await done(self.subject.try_lock("held", ttl=TTL))]

        async def check():
            if locks[0].is_held:
                await done(locks[0].release())
            self.assertRaises(LeaseLost, locks.pop().check)
            await self.nothing_is_held()

        locks = []
        self.run_scenario(lambda: self.interrupt_everywhere(lambda: done(locks[0].release()), check, prepare))

    def delivers(self, new_source, write, read, value_of, position=None):
        """Each value that `write` returns has to come once, from the interrupted call or from the next."""

        async def scenario():
            async def act():
                got.append(await done(read(source, kept)))

            async def check():
                if not got:
                    if position is not None:
                        position(source)
                    await asyncio.wait_for(act(), WAIT) if self.kind is AsyncClient else await act()
                self.assertEqual(written, [value_of(one) for one in got])
                written.clear(), got.clear(), kept.clear()

            source, written, got, kept = await done(new_source()), [], [], []
            await self.interrupt_everywhere(act, check, lambda: written.append(write()), every=2)

        self.run_scenario(scenario)

    def watches(self, read):
        def write():
            revisions.append(self.kv.put("w", "").revision)
            return revisions[-1]

        def position(watcher):
            self.assertLess(watcher.revision, revisions[-1])

        revisions = [self.kv.get("w").revision]
        self.delivers(lambda: self.subject.kv.watch("w", after_revision=revisions[0]), write, read, lambda batch: batch.revision, position)

    def test_the_next_batch(self):
        self.watches(lambda watcher, _: watcher.next(timeout=WAIT))

    def test_a_loop_over_batches(self):
        self.watches(lambda watcher, kept: self.first_of(watcher.changes(), kept))

    def test_a_loop_over_events_of_the_keys_api(self):
        self.delivers(
            lambda: self.subject.keys.watch(self.key, after_index=self.client.keys.set(self.key, "0").node.modified_index),
            lambda: self.client.keys.set(self.key, "").node.modified_index,
            self.first_of,
            lambda event: event.node.modified_index,
        )

    def test_the_pages_of_a_scan(self):
        keys = [b"page/%05d" % number for number in range(10_000 if IS_WHOLE else 200)]
        for start in range(0, len(keys), 100):
            txn = Txn()
            for key in keys[start : start + 100]:
                txn.put(key, "")
            self.kv.commit(txn)
        self.delivers(
            lambda: self.subject.kv.scan("page/", prefix=True, page_size=1), iter(keys).__next__, self.first_of, lambda page: page.kv.key
        )

    def test_the_block_of_a_watcher(self):
        self.calls(lambda client: self.block(lambda: client.kv.watch("w")))

    def test_a_mirror(self):
        async def scenario():
            async def act():
                await done(self.first_of(mirror.changes(keep_going=True), kept))
                mirror.get("a"), mirror.close()

            async def prepare():
                nonlocal mirror
                mirror = self.subject.mirror("a")

            async def check():
                kept.clear()
                with suppress(Closed):
                    await done(mirror.wait(0, timeout=WAIT))
                    self.assertEqual(b"0", mirror["a"])
                mirror.close()

            mirror, kept = None, []
            await self.interrupt_everywhere(act, check, prepare, every=5)

        self.run_scenario(scenario)

    def test_a_new_client_with_a_logger(self):
        self.calls(lambda _: self.block(lambda: self.new_subject(logger=logging.getLogger("interrupts"))))

    def test_a_second_close_does_what_the_first_has_left(self):
        async def prepare():
            client = self.new_subject()
            held[:] = client, await done(client.lock("held", ttl=TTL))

        async def check():
            await done(held[0].close())
            self.assertEqual(0, self.kv.get("held", prefix=True).count)
            held.clear()

        held = []
        self.run_scenario(lambda: self.interrupt_everywhere(lambda: done(held[0].close()), check, prepare))


class Blocking(Scenarios, V3Test):
    kind = Client

    def drive(self, coroutine):
        self.assertRaises(StopIteration, coroutine.send, None)

    def restart_watchdog(self, tracer):
        pass

    async def let_generators_end(self):
        pass

    async def pause(self):
        time.sleep(0.001)  # noqa: ASYNC251 (there is no loop)

    async def block(self, opening, body=lambda _: None):
        with opening() as opened:
            body(opened)

    def first_of(self, iterable, kept):
        """Keeps the iterator, whose end would be a part of the hand-over."""
        kept.append(iter(iterable))
        return next(kept[-1])

    async def all_of(self, iterable):
        return list(iterable)

    def wait_for(self, context):
        return context.wait()


class Asyncio(Scenarios, V3Test):
    kind = AsyncClient

    def drive(self, coroutine):
        """An interrupt in the loop's reader ends `run_until_complete`. When the loop runs again, the task has to go on."""
        self.loop, self.watchdog = asyncio.new_event_loop(), None
        self.loop.set_debug(False)
        self.task = self.loop.create_task(coroutine)
        while not self.task.done():
            try:
                self.loop.run_until_complete(self.task)
            except Interrupt as interrupt:
                self.arrived += numbers_in(interrupt)
        self.loop.run_until_complete(self.let_generators_end())
        self.loop.close()
        self.task.result()

    def restart_watchdog(self, tracer):
        if self.watchdog is not None:
            self.watchdog.cancel()
        self.watchdog = self.loop.call_later(2 * WAIT, lambda: self.task.cancel(f"a wake-up was lost at {tracer.places}"))

    async def let_generators_end(self):
        """The loop closes a dropped one in a task of its own, which the next interrupt is not meant for."""
        await asyncio.sleep(0)
        await asyncio.sleep(0)

    async def pause(self):
        await asyncio.sleep(0.001)

    async def block(self, opening, body=lambda _: None):
        async with opening() as opened:
            body(opened)

    def first_of(self, iterable, kept):
        kept.append(iterable.__aiter__())
        return kept[-1].__anext__()

    async def all_of(self, iterable):
        return [one async for one in iterable]

    def wait_for(self, context):
        return context.wait_async()
