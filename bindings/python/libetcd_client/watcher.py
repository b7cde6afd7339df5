"""A watch whose events are waited for."""
from __future__ import annotations

import time
from collections import deque
from ctypes import byref, c_void_p
from typing import ContextManager, Iterator, Optional

from . import _scheduler, response
from ._arguments import Seconds, text
from ._calls import Core, Owned
from ._changes import advise, through_outages
from ._doorbell import SLICE
from ._handle import Handle
from ._invoke import obtain
from ._library import lib
from ._threaded import Threaded
from .context import Context, limited
from .errors import Busy, Canceled, Closed, DeadlineExceeded, Error, LeaseLost, check


class Watcher(Owned):
    """`with client.keys.watch("/dir", recursive=True) as watcher: for event in watcher.changes():`.

    `next`, and a loop over the watcher itself, raise the errors of an outage too. No error ends the watch: `next`, or a new loop,
    goes on from where it was. Closed alone is for ever, and ends a loop.
    """

    _noun = "watcher"

    def __init__(self, core: Core, key: str, wanted: ContextManager[int]) -> None:
        with wanted as options:
            super().__init__(core, obtain(lib.etcd_watcher_new, core.handle, text("key", key), options, free=lib.etcd_watcher_free))
        self._key = key
        self._fetched: deque[response.Response] = deque()  # for a call that was interrupted meanwhile
        self._fetching = _scheduler.new_lock()

    def changes(self, *, context: Optional[Context] = None) -> Iterator[response.Response]:
        """Yields the events until the watcher is stopped or its client closed. It waits through outages, and loses nothing."""
        return through_outages(lambda: self.next(context=context))

    def next(self, *, context: Optional[Context] = None, timeout: Optional[Seconds] = None) -> response.Response:
        """Waits for the next event. After DeadlineExceeded or Canceled no event is lost: the next call gets it."""
        self._check_process()
        if self._fetched or _scheduler.current() is not None:
            while not self._fetched:
                Threaded(self._fetch, context, timeout).result()
            return self._fetched.popleft()
        if _scheduler.may_block():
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

    def _fetch(self, limit: Handle) -> None:
        """One thread at a time, which keeps the events in order."""
        if not self._fetching.acquire(blocking=False):
            check(Busy.status, about="watcher")
        try:
            self._fetched.append(self._receive(limit))
        finally:
            self._fetching.release()

    def _next(self, context: Optional[Context], timeout: Optional[Seconds]) -> response.Response:
        with limited(context, timeout) as limit:
            return self._receive(limit)

    def _receive(self, limit: object) -> response.Response:
        handle, error = c_void_p(), c_void_p()
        try:
            check(lib.etcd_watcher_next(self._handle, limit, byref(handle), byref(error)), error)
            return response.copy_of(handle)
        except BaseException:
            if handle:  # Ctrl-C came during the wait
                self._fetched.append(response.copy_of(handle))
            raise
        finally:
            lib.etcd_response_free(handle)

    def _after(self, ended: Error, seconds: float) -> Error:
        """As the library says it, which has seen the last slice of the wait and not the whole."""
        what = "the context was cancelled" if isinstance(ended, Canceled) else "the deadline passed"
        return type(ended)(f"{what} after {int(seconds * 1000)} ms of waiting for an event of {self._key}")

    def stop(self) -> None:
        """Ends the watch: a `next` that waits in another thread raises Closed, and so does every later one."""
        if not self._is_inherited:
            check(lib.etcd_watcher_stop(self._handle, 0))
            self._fetched.clear()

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
            except Error as error:
                advise(error)
                raise
            yield event
