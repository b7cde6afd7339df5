"""Makes snapshots, lookups in DNS and the close of a client interruptible, by running them in a thread. They have no future."""

import asyncio
import time
from contextlib import suppress
from typing import Any, Callable, Generic, Optional, TypeVar

from . import _scheduler
from ._arguments import Seconds
from ._doorbell import Doorbell
from ._handle import Handle
from .context import Context

T = TypeVar("T")


def beside_greenlets(function: Callable[[], None]) -> None:
    """Calls a function that blocks and takes no context: in a thread, if this one has greenlets to run."""
    if _scheduler.current() is None:
        function()
    else:
        Threaded(lambda _: function(), None, None).result()


class Threaded(Generic[T]):
    """`function` receives the handle of a context that is cancelled when the caller stops waiting."""

    def __init__(self, function: Callable[[Handle], T], context: Optional[Context], timeout: Optional[Seconds]) -> None:
        self._function = function
        self._context = Context(context, timeout=timeout)
        self._outcome: list[tuple[Any, Optional[BaseException]]] = []

    def result(self) -> T:
        if _scheduler.may_block():
            return self._function(self._context._handle)
        doorbell = Doorbell()
        job = self._job(doorbell.ring)
        try:
            _scheduler.start_thread(job, ())
            while not self._outcome:
                doorbell.wait()
        except BaseException:
            self._context.cancel()
            # After Ctrl-C the process may exit next, and the call may have a temporary file to remove.
            end = time.monotonic() + 1
            while not self._outcome and time.monotonic() < end:
                doorbell.wait()
            raise
        return self._take()

    async def result_async(self, _queue: object = None) -> T:
        loop, ended = asyncio.get_running_loop(), asyncio.Event()

        def on_end() -> None:
            with suppress(RuntimeError):  # the loop is closed
                loop.call_soon_threadsafe(ended.set)

        try:
            # Not asyncio's executor: a few long calls would occupy all of its threads.
            _scheduler.start_thread(self._job(on_end), ())
            await ended.wait()
        except BaseException:
            self._context.cancel()
            raise
        return self._take()

    def _job(self, on_end: Callable[[], None]) -> Callable[[], None]:
        def run() -> None:
            try:
                self._outcome.append((self._function(self._context._handle), None))
            except BaseException as error:
                self._outcome.append((None, error))
            on_end()

        return run

    def _take(self) -> T:
        result: T
        result, error = self._outcome.pop()
        if error is None:
            return result
        try:
            raise error
        finally:
            del error  # or its traceback would be a cycle, which keeps the call's arguments alive
