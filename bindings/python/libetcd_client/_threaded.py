"""Makes the library's functions that have no asynchronous form interruptible, by running them in a thread."""

from __future__ import annotations

import asyncio
import contextvars
import time
from collections import deque
from contextlib import suppress
from typing import Any, Callable, Generic, Optional, TypeVar

from . import _scheduler
from ._arguments import Seconds
from ._doorbell import SLICE, Doorbell
from ._handle import Handle
from .context import Context

T = TypeVar("T")
Job = Callable[[], None]

# In a thread of this module: the function that passes a job to the caller, and the call's context.
_helper: contextvars.ContextVar[Optional[tuple[Callable[[Job], None], Context]]] = contextvars.ContextVar("helper", default=None)


def on_caller(job: Job, *, wait: bool) -> None:
    """Runs a job on the thread or event loop that has made the current call. The wait for it ends with that call's context."""
    helper = _helper.get()
    if helper is None:
        job()
        return
    post, context = helper
    running = _scheduler.new_lock()
    running.acquire()

    def run() -> None:
        try:
            job()
        finally:
            running.release()

    post(run)
    while wait and not running.acquire(timeout=SLICE) and context.error is None:
        pass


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
        self._outcome: list[tuple[Any, Optional[BaseException]]] = []  # whoever pops it owns it
        self._has_ended = self._is_abandoned = False

    def result(self) -> T:
        if _scheduler.may_block():
            return self._function(self._context._handle)
        doorbell = Doorbell()
        jobs: deque[Job] = deque()

        def post(job: Job) -> None:
            jobs.append(job)
            doorbell.ring()

        def serve(seconds: float) -> None:
            """Runs the jobs of the call until it has ended, or the time is over."""
            end = time.monotonic() + seconds
            while (not self._has_ended or jobs) and time.monotonic() < end:
                if jobs:
                    jobs.popleft()()
                else:
                    doorbell.wait()

        doorbell.poll(0)  # inside a hook this raises, before the call has begun
        try:
            self._start(post, doorbell.ring)
            serve(float("inf"))
            return self._take()
        except BaseException:
            self._abandon()
            # After Ctrl-C the process may exit next, and the call may have a temporary file or a lock's key to remove.
            serve(1)
            raise

    async def result_async(self) -> T:
        loop, variables, ended = asyncio.get_running_loop(), contextvars.copy_context(), asyncio.Event()

        def post(job: Job) -> None:
            with suppress(RuntimeError):  # the loop is closed
                loop.call_soon_threadsafe(job, context=variables)

        try:
            self._start(post, lambda: post(ended.set))
            await ended.wait()
            return self._take()
        except BaseException:
            self._abandon()
            raise

    def _start(self, post: Callable[[Job], None], on_end: Job) -> None:
        def run() -> None:
            _helper.set((post, self._context))
            try:
                self._outcome.append((self._function(self._context._handle), None))
            except BaseException as error:
                self._outcome.append((None, error))
            if self._is_abandoned:
                self._discard()
            self._has_ended = True
            on_end()

        # Not asyncio's executor: a few long waits would occupy all of its threads.
        _scheduler.start_thread(run, ())

    def _take(self) -> T:
        result: T
        result, error = self._outcome.pop()
        if error is None:
            return result
        try:
            raise error
        finally:
            del error  # or its traceback would be a cycle, which keeps the call's arguments alive

    def _abandon(self) -> None:
        self._context.cancel()
        self._is_abandoned = True
        self._discard()

    def _discard(self) -> None:
        """Releases a lock that was acquired too late. A traceback could keep it from the garbage collector."""
        with suppress(IndexError):
            if isinstance(result := self._outcome.pop()[0], Handle):
                result.free()
