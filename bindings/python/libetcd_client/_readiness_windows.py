"""On Windows a queue has an event object, for which asyncio has no public API. The system's thread pool waits and wakes the loop."""
from __future__ import annotations

import atexit
import contextlib
import ctypes
import sys
from asyncio import AbstractEventLoop
from ctypes.wintypes import BOOLEAN, HANDLE, LPHANDLE, LPVOID, ULONG
from typing import Callable

from ._handle import Handle
from ._library import lib

assert sys.platform == "win32"

_INFINITE = 0xFFFFFFFF
_WT_EXECUTEONLYONCE = 8
_INVALID_HANDLE_VALUE = HANDLE(-1)

_WaitCallback = ctypes.WINFUNCTYPE(None, LPVOID, BOOLEAN)
_kernel32 = ctypes.WinDLL("kernel32", use_last_error=True)
_kernel32.RegisterWaitForSingleObject.argtypes = LPHANDLE, HANDLE, _WaitCallback, LPVOID, ULONG, ULONG
_kernel32.UnregisterWaitEx.argtypes = HANDLE, HANDLE


class _Reader:
    def __init__(self, loop: AbstractEventLoop, queue: Handle, callback: Callable[[], object]) -> None:
        self._loop, self._queue, self._callback = loop, queue, callback
        self._wait = HANDLE()

    def register(self) -> None:
        event = lib.etcd_queue_handle(self._queue)
        # Only once: the event stays set until the loop has polled the queue, and the pool would spin until then.
        if not _kernel32.RegisterWaitForSingleObject(self._wait, event, _on_signal, self._queue, _INFINITE, _WT_EXECUTEONLYONCE):
            raise ctypes.WinError(ctypes.get_last_error())

    def unregister(self) -> None:
        """Returns when the pool can no longer call wake_loop."""
        wait, self._wait = self._wait, HANDLE()
        if wait:
            _kernel32.UnregisterWaitEx(wait, _INVALID_HANDLE_VALUE)

    def wake_loop(self) -> None:
        """Runs on a thread of the pool."""
        with contextlib.suppress(RuntimeError):  # the loop is closed
            self._loop.call_soon_threadsafe(self._run)

    def _run(self) -> None:
        if not self._wait:  # removed meanwhile
            return
        try:
            self._callback()
        finally:
            if self._wait:
                self.unregister()
                self.register()


_readers: dict[int | None, _Reader] = {}
_on_signal = _WaitCallback(lambda queue, _timed_out: _readers[queue].wake_loop())


def add_reader(loop: AbstractEventLoop, queue: Handle, callback: Callable[[], object]) -> None:
    # A loop that was closed before it heard that its queue was dropped cannot remove its reader.
    for reader in list(_readers.values()):
        if reader._loop.is_closed():
            remove_reader(reader._loop, reader._queue)
    _readers[queue.value] = _Reader(loop, queue, callback)
    _readers[queue.value].register()


def remove_reader(loop: AbstractEventLoop, queue: Handle) -> None:
    if (reader := _readers.get(queue.value)) is not None:
        reader.unregister()
        _readers.pop(queue.value, None)


@atexit.register
def _unregister_all() -> None:
    """The pool must not call into an interpreter that has shut down."""
    for reader in list(_readers.values()):
        reader.unregister()
