"""Watches of the keys API."""
import asyncio
from functools import partial
from typing import AsyncIterator, Iterator, Optional

from . import response
from ._arguments import Seconds, text
from ._calls import Call, Core, Owned, awaitable, blocking
from ._changes import step, step_async, through_outages, through_outages_async, within_a_moment
from ._handle import Handle, allocated
from ._invoke import obtain
from ._library import freed_by, lib, quick_lib
from ._loop_queue import LoopQueue, queue_of
from ._request import take_nothing
from ._undelivered import Undelivered
from .context import Context
from .errors import check


class _WatcherBase(Owned):
    _noun = "watcher"

    def __init__(self, core: Core, key: str, options: Handle, *, is_from_now: bool) -> None:
        super().__init__(core, obtain(lib.etcd_watcher_new, core.handle, text("key", key), options, free=lib.etcd_watcher_free))
        self._events = Undelivered(freed_by(lib.etcd_response_free), response.copy_of)
        self._is_from_now = is_from_now

    def stop(self) -> None:
        """Ends the watch: a `next` that waits in another thread or task raises Closed, and so does every later one."""
        if not self._is_inherited:
            check(lib.etcd_watcher_stop(self._handle, 0))
            self._events.is_withheld = True


def _ready(self: _WatcherBase, *, context: Optional[Context] = None, timeout: Optional[Seconds] = None) -> Call[None]:
    """Waits until etcd has the watch, so that no later change of another client is missed. Without `after_index`, `with` calls it."""
    return self._request(lib.etcd_watcher_ready_async, take_nothing, context, timeout)


class Watcher(_WatcherBase, Iterator[response.Response]):
    """`with client.keys.watch("/dir", recursive=True) as watcher: for event in watcher.changes():`.

    `next`, and a loop over the watcher itself, raise the errors of an outage too. No error ends the watch: `next`, or a new loop,
    goes on from where it was. Closed alone is for ever, and ends a loop.
    """

    ready = blocking(_ready)

    def changes(self, *, context: Optional[Context] = None) -> Iterator[response.Response]:
        """Yields the events until the watcher is stopped or its client closed. It waits through transient errors, and loses nothing."""
        return through_outages(lambda: self.next(context=context))

    def next(self, *, context: Optional[Context] = None, timeout: Optional[Seconds] = None) -> response.Response:
        """Waits for the next event. After DeadlineExceeded or Canceled no event is lost: the next call gets it."""
        watcher, receive = self._handle, self._events.receive
        if timeout is not None:
            context = Context(context, timeout=timeout)

        def fetch() -> None:
            if self._events.try_receive(quick_lib.etcd_watcher_try_next, watcher, None if context is None else context._handle):
                return
            if not within_a_moment(receive, lib.etcd_watcher_next, watcher, context):
                self._request(lib.etcd_watcher_next_async, partial(receive, lib.etcd_future_take_response), context, None).result()

        return self._events.deliver(fetch)

    def __enter__(self) -> Watcher:
        try:
            if self._is_from_now:
                self.ready()
        except BaseException:
            self.stop()
            raise
        return self

    def __exit__(self, *_: object) -> None:
        self.stop()

    def __next__(self) -> response.Response:
        return step(self.next)


class _Wait:
    """The library allows one at a time, so all tasks share it."""

    future: Handle = freed_by(lib.etcd_future_free)()
    ready: Optional[asyncio.Future[None]] = None


class AsyncWatcher(_WatcherBase, AsyncIterator[response.Response]):
    """`async with client.keys.watch("/dir", recursive=True) as watcher: async for event in watcher.changes():`.

    Errors are as for Watcher. Events not yet awaited stay in the library, so that a slow reader does not fill the memory.
    """

    ready = awaitable(_ready)

    def __init__(self, core: Core, key: str, options: Handle, *, is_from_now: bool) -> None:
        super().__init__(core, key, options, is_from_now=is_from_now)
        self._queue: Optional[LoopQueue] = None  # keeps it open between two waits
        self._wait: Optional[_Wait] = None

    async def next(self) -> response.Response:
        """Waits for the next event, for any number of tasks: each event goes to one. When the task is cancelled no event is lost:
        the next call gets it."""
        self._check_process()
        return await self._events.deliver_async(self._fetch)

    async def _fetch(self) -> None:
        """Returns without an event if another task has taken it."""
        if self._wait is None and self._events.try_receive(quick_lib.etcd_watcher_try_next, self._own, None):
            return
        loop, wait = asyncio.get_running_loop(), self._wait
        if wait is None or wait.ready is None or wait.ready.get_loop() is not loop:
            self._queue = queue = queue_of(loop)
            wait = self._begin_wait()
            if not lib.etcd_future_is_ready(wait.future):
                wait.ready = queue.when_ready(wait.future)
        if wait.ready is not None:
            await asyncio.shield(wait.ready)
        if self._wait is not wait:
            return
        try:
            self._wait = None
            self._events.receive(lib.etcd_future_take_response, wait.future)
        except BaseException:
            self._wait = None
            wait.future.free()  # or it would keep its event from the next wait, for as long as a traceback refers to it
            raise

    def _begin_wait(self) -> _Wait:
        if self._wait is not None:
            self._wait.future.free()  # its event comes with the next wait
        wait = self._wait = _Wait()
        wait.future = lib.etcd_watcher_next_async(self._own, None)
        allocated(wait.future)
        return wait

    def changes(self) -> AsyncIterator[response.Response]:
        """As Watcher.changes."""
        return through_outages_async(self.next)

    async def __aenter__(self) -> AsyncWatcher:
        try:
            if self._is_from_now:
                await self.ready()
        except BaseException:
            self.stop()
            raise
        return self

    async def __aexit__(self, *_: object) -> None:
        self.stop()

    async def __anext__(self) -> response.Response:
        return await step_async(self.next)
