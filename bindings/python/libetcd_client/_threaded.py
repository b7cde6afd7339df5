"""Makes the library's functions that have no asynchronous form interruptible, by running them in a thread."""

from __future__ import annotations

import asyncio
import contextvars
import threading
import time
from concurrent.futures import Future
from contextlib import suppress
from queue import Empty, SimpleQueue
from typing import Callable, Generic, Optional, TypeVar

from ._handle import Handle
from .context import SLICE, Context

T = TypeVar("T")
Job = Callable[[], None]

# In a thread of this module: `post`, which passes a job to the caller, and the call's `context`.
_helper = threading.local()


def on_caller(job: Job, *, wait: bool) -> None:
    """Runs a job on the thread or event loop that has made the current call. The wait for it ends with that call's context."""
    if not hasattr(_helper, "post"):
        job()
        return
    done = threading.Event()

    def run() -> None:
        try:
            job()
        finally:
            done.set()

    _helper.post(run)
    while wait and not done.wait(SLICE) and _helper.context.error is None:
        pass


class Threaded(Generic[T]):
    """`function` receives the handle of a context that is cancelled when the caller stops waiting."""

    def __init__(self, function: Callable[[Handle], T], context: Optional[Context], timeout: Optional[float]) -> None:
        self._function = function
        self._context = Context(context, timeout=timeout)

    def result(self) -> T:
        if threading.current_thread() is not threading.main_thread():
            return self._function(self._context._handle)
        future: Future[T] = Future()
        jobs: SimpleQueue[Job] = SimpleQueue()
        future.add_done_callback(lambda _: jobs.put(lambda: None))
        try:
            self._start(future, jobs.put)
            _serve(jobs, future, float("inf"))
            return future.result()
        except BaseException:
            self._abandon(future)
            # After Ctrl-C the process may exit next, and the call may have a temporary file or a lock's key to remove.
            _serve(jobs, future, 1)
            raise

    async def result_async(self) -> T:
        future: Future[T] = Future()
        loop, variables = asyncio.get_running_loop(), contextvars.copy_context()

        def post(job: Job) -> None:
            with suppress(RuntimeError):  # the loop is closed
                loop.call_soon_threadsafe(job, context=variables)

        try:
            self._start(future, post)
            return await asyncio.wrap_future(future)
        except BaseException:
            self._abandon(future)
            raise

    def _start(self, future: Future[T], post: Callable[[Job], None]) -> None:
        def run() -> None:
            _helper.post, _helper.context = post, self._context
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


def _serve(jobs: SimpleQueue[Job], future: Future[T], seconds: float) -> None:
    """Runs the jobs of a call until it has ended, or the time is over."""
    end = time.monotonic() + seconds
    while not (future.done() and jobs.empty()) and time.monotonic() < end:
        with suppress(Empty):
            jobs.get(timeout=SLICE)()


def _discard(future: Future[T]) -> None:
    """Releases a lock that was acquired too late. A traceback could keep it from the garbage collector."""
    if future.exception() is None and isinstance(result := future.result(), Handle):
        result.free()
