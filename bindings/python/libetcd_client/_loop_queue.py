"""Tells an asyncio loop when futures and contexts of the library have ended."""

import asyncio
import itertools
from collections.abc import Callable
from contextlib import suppress
from functools import partial

from ._callbacks import Endings
from ._handle import Handle
from ._library import lib, quick_lib
from ._queues import new_queue, shared, wake_when_dropped
from ._readiness import add_reader, remove_reader
from .errors import Closed, Outcome, of_status


class LoopQueue:
    """It takes a descriptor, until it is closed or dropped."""

    def __init__(self, loop: asyncio.AbstractEventLoop) -> None:
        self.loop = loop
        self._numbers = itertools.count(1)
        self._reader = _Reader(self)

    def when_ready(self, future: Handle) -> asyncio.Future[None]:
        return self._when(self._reader.endings.of_future, future)

    def when_ended(self, context: Handle) -> asyncio.Future[None]:
        return self._when(self._reader.endings.of_context, context)

    def _when(self, register: Callable[[Handle, int], None], subject: Handle) -> asyncio.Future[None]:
        if not self._reader.queue:
            raise of_status(Closed.status)
        number, waiter = next(self._numbers), self.loop.create_future()
        register(subject, number)
        self._reader.waiting[number] = waiter  # in time, because only this loop polls
        return waiter

    def close(self) -> None:
        """From any loop."""
        if self.loop is not asyncio.get_running_loop():
            with suppress(RuntimeError):  # it is closed, so none of its tasks can run again
                self.loop.call_soon_threadsafe(self.close)
                return
            self._reader.waiting.clear()
        self._reader.close()


def queue_of(loop: asyncio.AbstractEventLoop) -> LoopQueue:
    """The queue that a loop has for the waits that belong to no client."""
    return shared(id(loop), partial(LoopQueue, loop))


class _Reader:
    """The part that the loop refers to, and so keeps alive."""

    def __init__(self, owner: LoopQueue) -> None:
        self.queue = new_queue()
        self.endings = Endings(self.queue)
        self.waiting: dict[int, asyncio.Future[None]] = {}
        self._loop = owner.loop
        self._owner = wake_when_dropped(owner, self.queue)
        add_reader(self._loop, self.queue, self._read)

    def _read(self) -> None:
        try:
            self._poll()
            if self._owner() is None:
                self.waiting.clear()  # whoever awaits one of them refers to the owner, and asyncio logs an error that nobody gets
                self.close()
        except BaseException:
            quick_lib.etcd_queue_wakeup(self.queue)  # so that the loop comes back for what a signal has left undone
            raise

    def _poll(self) -> int:
        count = int(lib.etcd_queue_poll(self.queue, 0, 0))
        for number in list(self.endings.numbers):
            waiter = self.waiting.get(number)
            if waiter is not None and not waiter.done():  # not cancelled
                waiter.set_result(None)
            self.waiting.pop(number, None)
            del self.endings.numbers[number]
        return count

    def close(self) -> None:
        while self._poll() > 0:
            pass
        for waiter in self.waiting.values():
            if not waiter.done():  # the call has outlasted the client's close
                error = of_status(Closed.status)
                error.outcome = Outcome.MAYBE_APPLIED
                waiter.set_exception(error)
        self.waiting.clear()
        remove_reader(self._loop, self.queue)
        self.queue.free()
