"""A watch whose events are waited for."""
from __future__ import annotations

import threading
import time
import weakref
from ctypes import byref, c_void_p
from typing import ContextManager, Iterator, Optional

from . import response
from ._arguments import text
from ._library import lib
from .context import SLICE, Context, limited
from .errors import Canceled, Closed, DeadlineExceeded, Error, LeaseLost, check


class Watcher:
    """`with client.watch("/dir", recursive=True) as watcher: for event in watcher:`.

    An error is raised and does not end the watch: `next`, or a new loop, goes on from where it was. Closed alone is for ever, and
    ends a loop.
    """

    def __init__(self, client: c_void_p, key: str, wanted: ContextManager[int]) -> None:
        self._handle, error = c_void_p(), c_void_p()
        self._key = key
        with wanted as options:
            status = lib.etcd_watcher_new(client, text("key", key), options, byref(self._handle), byref(error))
        check(status, error)
        weakref.finalize(self, lib.etcd_watcher_free, self._handle)

    def next(self, *, context: Optional[Context] = None, timeout: Optional[float] = None) -> response.Response:
        """Waits for the next event. After DeadlineExceeded or Canceled no event is lost: the next call gets it."""
        if threading.current_thread() is not threading.main_thread():
            return self._next(context, timeout)
        began = time.perf_counter()  # monotonic() has steps of 16 ms on Windows
        whole = Context(context, timeout=timeout)
        while True:
            try:
                return self._next(whole, SLICE)
            except (Canceled, DeadlineExceeded):
                ended = whole.error
                if isinstance(ended, LeaseLost):
                    raise ended from None
                if ended is not None:
                    raise self._after(ended, time.perf_counter() - began) from None

    def _next(self, context: Optional[Context], timeout: Optional[float]) -> response.Response:
        handle, error = c_void_p(), c_void_p()
        with limited(context, timeout) as limit:
            check(lib.etcd_watcher_next(self._handle, limit, byref(handle), byref(error)), error)
        try:
            return response.copy_of(handle)
        finally:
            lib.etcd_response_free(handle)

    def _after(self, ended: Error, seconds: float) -> Error:
        """As the library says it, which has seen the last slice of the wait and not the whole."""
        what = "the context was cancelled" if isinstance(ended, Canceled) else "the deadline passed"
        return type(ended)(f"{what} after {int(seconds * 1000)} ms of waiting for an event of {self._key}")

    def stop(self) -> None:
        """Ends the watch: a `next` that waits in another thread raises Closed, and so does every later one."""
        check(lib.etcd_watcher_stop(self._handle, 0))

    def __enter__(self) -> Watcher:
        return self

    def __exit__(self, *_: object) -> None:
        self.stop()

    def __iter__(self) -> Iterator[response.Response]:
        while True:
            try:
                event = self.next()
            except Closed:
                return
            yield event
