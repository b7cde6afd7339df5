"""A watch for asyncio."""
from __future__ import annotations

import asyncio
import weakref
from collections import deque
from ctypes import byref, c_void_p
from typing import Any, AsyncIterator, ContextManager, Deque, Set, Union

from . import errors, response
from ._arguments import text
from ._calls import Core, Owned
from ._changes import advise, through_outages_async
from ._handle import Handle
from ._library import lib
from ._readiness import add_reader, remove_reader
from ._signatures import WatchFn

_Event = Union[response.Response, errors.Error]


class AsyncWatcher(Owned):
    """`async with client.keys.watch("/dir", recursive=True) as watcher: async for event in watcher.changes():`.

    Errors are as for Watcher. Events not yet awaited stay in the library, so that a slow reader does not fill the memory.
    """

    _noun = "watcher"

    def __init__(self, core: Core, key: str, wanted: ContextManager[int]) -> None:
        handle, error = Handle(lib.etcd_watcher_free), c_void_p()
        super().__init__(core, handle)
        with wanted as options:
            status = lib.etcd_watcher_new(core.handle, text("key", key), options, byref(handle), byref(error))
        errors.check(status, error)
        self._events: Deque[_Event] = deque()
        self._waiting: Set[asyncio.Future[None]] = set()
        # Without a reference to this object, which would never be garbage otherwise.
        on_event = WatchFn(_collector(self._events))
        self._queue = lib.etcd_queue_new()
        self._free = weakref.finalize(self, _free, handle, self._queue, on_event)
        errors.check(lib.etcd_watcher_start(handle, self._queue, on_event, None, None, byref(error)), error)

    async def next(self) -> response.Response:
        """Waits for the next event, for any number of tasks: each event goes to one. When the task is cancelled no event is lost:
        the next call gets it."""
        while self._free.alive:
            self._check_process()
            lib.etcd_queue_poll(self._queue, 0, 1)
            if self._events:
                event = self._events.popleft()
                if isinstance(event, errors.Closed):
                    self.stop()  # the client was closed: no other task will be told
                if isinstance(event, errors.Error):
                    raise event
                return event
            await self._readable()
        raise errors.of_status(errors.Closed.status)

    def changes(self) -> AsyncIterator[response.Response]:
        """As Watcher.changes."""
        return through_outages_async(self.next)

    async def _readable(self) -> None:
        loop = asyncio.get_running_loop()
        # A loop has one reader for a queue, which wakes all tasks.
        if not self._waiting:
            add_reader(loop, self._queue, self._wake)
        woken = loop.create_future()
        self._waiting.add(woken)
        try:
            await woken
        finally:
            self._waiting.discard(woken)
            if not self._waiting:
                self._stop_reading(loop)

    def _wake(self) -> None:
        for woken in self._waiting:
            if not woken.done():  # not cancelled
                woken.set_result(None)

    def _stop_reading(self, loop: asyncio.AbstractEventLoop) -> None:
        if self._free.alive:  # else it was done before the queue was freed
            remove_reader(loop, self._queue)

    def stop(self) -> None:
        """Ends the watch: every `next`, those of tasks that wait too, raises Closed."""
        if self._is_inherited:
            return
        for woken in self._waiting:
            self._stop_reading(woken.get_loop())
        self._free()
        self._wake()

    async def __aenter__(self) -> AsyncWatcher:
        return self

    async def __aexit__(self, *_: object) -> None:
        self.stop()

    async def __aiter__(self) -> AsyncIterator[response.Response]:
        while True:
            try:
                event = await self.next()
            except errors.Closed:
                return
            except errors.Error as error:
                advise(error)
                raise
            yield event


def _collector(events: Deque[_Event]) -> Any:
    def collect(_user_data: Any, event: int, error: int) -> None:
        events.append(errors.copy_of(error) if error else response.copy_of(event))

    return collect


def _free(watcher: Handle, queue: int, _on_event: Any) -> None:
    """In this order: no callback can begin when the queue goes. The callback is an argument so that it lives until then."""
    watcher.free()
    lib.etcd_queue_free(queue)
