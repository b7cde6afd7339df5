"""A thread that runs the callbacks of a queue, so that neither the main thread nor one of the library has to."""

import weakref
from _thread import LockType
from collections import deque
from collections.abc import Callable
from os import getpid

from . import _exit, _scheduler
from ._handle import Handle
from ._library import lib
from ._queues import new_queue, wake_when_dropped

Job = Callable[[], object]

_ALL = 2**31 - 1


class Courier:
    """Its thread ends when this object is dropped. After each poll it calls `deliver`, outside of any callback."""

    def __init__(self, deliver: Job = tuple) -> None:
        self.queue = new_queue()
        self._process = getpid()
        self._polling = _scheduler.new_lock()
        self._flushes: deque[Job] = deque()  # each is called after the next poll and its delivery
        self._thread: int | None = None
        _exit.register(self)
        arguments = wake_when_dropped(self, self.queue), self.queue, self._polling, self._flushes, deliver
        try:
            self._thread = _scheduler.start_thread(lambda: _serve(*arguments), ())
        except RuntimeError as error:
            if "shutdown" not in str(error):  # a handler of atexit can still use a client, if without its log
                raise

    def flush(self, seconds: float = -1, keeps_waiting: Callable[[], bool] = bool) -> None:
        """Waits until everything that has happened so far is delivered. On the courier's own thread it returns at once.

        After `seconds`, it waits as long again if `keeps_waiting` says so.
        """
        if self._thread not in (None, _scheduler.thread_id()) and not _exit.has_begun():
            delivered = _scheduler.new_lock()
            delivered.acquire()
            self._flushes.append(delivered.release)
            lib.etcd_queue_wakeup(self.queue)
            while not delivered.acquire(timeout=seconds) and keeps_waiting():
                pass

    def close_at_exit(self, milliseconds: int) -> None:
        """Python ends a thread that enters a callback during the shutdown, which would abort the process."""
        if self._process == getpid():
            lib.etcd_queue_wakeup(self.queue)
            self._polling.acquire(timeout=milliseconds / 1000)


def _serve(owner: weakref.ref[Courier], queue: Handle, polling: LockType, asked: deque[Job], deliver: Job) -> None:
    while True:
        is_last, flushes = owner() is None, [asked.popleft() for _ in range(len(asked))]
        with polling:
            # The poll fails in the child of a handler that has forked.
            if _exit.has_begun() or lib.etcd_queue_poll(queue, 0 if is_last or flushes else -1, _ALL) < 0:
                return
        deliver()
        for flush in flushes:
            flush()
        if is_last:
            return
