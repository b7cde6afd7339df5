"""On Windows a queue has an event object, for which asyncio has no public API. So a thread waits for it and wakes the loop.

Python handles signals only on the main thread, so no interrupt can keep this thread from waiting again.
"""
import ctypes
import sys
import threading
from asyncio import AbstractEventLoop
from collections.abc import Callable
from contextlib import suppress
from ctypes.wintypes import DWORD, HANDLE
from queue import Empty, SimpleQueue

from ._handle import Handle
from ._library import lib

assert sys.platform == "win32"

_INFINITE = 0xFFFFFFFF
#: The seconds after which a wake-up is repeated if the loop has not acted on it, because an interrupt may have discarded it.
_REPEAT_AFTER = 0.1

_kernel32 = ctypes.WinDLL("kernel32")
_kernel32.WaitForSingleObject.argtypes = HANDLE, DWORD


class _Reader:
    def __init__(self, loop: AbstractEventLoop, queue: Handle, callback: Callable[[], object]) -> None:
        self._loop = loop
        self._queue = queue
        self._callback = callback
        self._event = lib.etcd_queue_handle(queue)
        if not self._event:
            raise OSError("Windows has no event object left for the queue")
        self._using_event = threading.Lock()
        self._is_removed = False

    def remove(self) -> None:
        """Returns when the thread can no longer use the event, which is freed with the queue."""
        self._is_removed = True
        lib.etcd_queue_wakeup(self._queue)
        with self._using_event:
            pass

    def serve(self) -> None:
        with suppress(RuntimeError):  # the loop is closed
            while self._wait_for_event():
                self._wake_loop()
        # A closed loop cannot remove its reader.
        _readers.pop(id(self._queue), None)

    def _wait_for_event(self) -> bool:
        """Returns whether the reader is still wanted."""
        with self._using_event:
            if not self._is_removed:
                _kernel32.WaitForSingleObject(self._event, _INFINITE)
        return not self._is_removed

    def _wake_loop(self) -> None:
        """Waits for the loop, because the event stays set until that has polled the queue."""
        polled: SimpleQueue[None] = SimpleQueue()
        self._loop.call_soon_threadsafe(self._run, polled)
        while not self._is_removed:
            with suppress(Empty):
                polled.get(timeout=_REPEAT_AFTER)
                return
            # Wake-ups would pile up in a loop that is stopped.
            if self._loop.is_running() or self._loop.is_closed():
                return

    def _run(self, polled: SimpleQueue[None]) -> None:
        if not self._is_removed:
            self._callback()
        polled.put(None)


#: By the id of the queue's handle, which the reader keeps alive.
_readers: dict[int, _Reader] = {}


def add_reader(loop: AbstractEventLoop, queue: Handle, callback: Callable[[], object]) -> None:
    reader = _Reader(loop, queue, callback)
    _readers[id(queue)] = reader
    threading.Thread(target=reader.serve, name="etcd-readiness", daemon=True).start()


def remove_reader(loop: AbstractEventLoop, queue: Handle) -> None:
    if (reader := _readers.get(id(queue))) is not None:
        reader.remove()
        _readers.pop(id(queue), None)
