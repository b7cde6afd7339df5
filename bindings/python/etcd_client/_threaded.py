"""Makes the library's functions that have no asynchronous form interruptible, by running them in a thread."""

from __future__ import annotations

import asyncio
import threading
from concurrent.futures import Future, wait
from typing import Callable, Generic, Optional, TypeVar

from ._handle import Handle
from .context import SLICE, Context

T = TypeVar("T")


class Threaded(Generic[T]):
    """`function` receives the handle of a context that is cancelled when the caller stops waiting."""

    def __init__(self, function: Callable[[Handle], T], context: Optional[Context], timeout: Optional[float]) -> None:
        self._function = function
        self._context = Context(context, timeout=timeout)

    def result(self) -> T:
        if threading.current_thread() is not threading.main_thread():
            return self._function(self._context._handle)
        future: Future[T] = Future()
        try:
            self._start(future)
            while not future.done():
                wait([future], SLICE)
            return future.result()
        except BaseException:
            self._abandon(future)
            # After Ctrl-C the process may exit next, and the call may have a temporary file or a lock's key to remove.
            wait([future], 1)
            raise

    async def result_async(self) -> T:
        future: Future[T] = Future()
        try:
            self._start(future)
            return await asyncio.wrap_future(future)
        except BaseException:
            self._abandon(future)
            raise

    def _start(self, future: Future[T]) -> None:
        def run() -> None:
            try:
                future.set_result(self._function(self._context._handle))
            except BaseException as error:
                future.set_exception(error)

        future.set_running_or_notify_cancel()
        # Not asyncio's executor: a few long waits would occupy all of its threads.
        threading.Thread(target=run, name="etcd_client", daemon=True).start()

    def _abandon(self, future: Future[T]) -> None:
        self._context.cancel()
        future.add_done_callback(_discard)


def _discard(future: Future[T]) -> None:
    """Releases a lock that was acquired too late. A traceback could keep it from the garbage collector."""
    if future.exception() is None and isinstance(result := future.result(), Handle):
        result.free()
