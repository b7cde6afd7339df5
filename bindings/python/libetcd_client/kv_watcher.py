"""Watches of the v3 API."""

from __future__ import annotations

from ctypes import byref, c_void_p
from typing import AsyncIterator, Iterator, Optional

from . import _scheduler
from ._arguments import Seconds, Value, flag, sized
from ._calls import Call, Core, Owned, awaitable, blocking
from ._changes import advise, through_outages, through_outages_async
from ._doorbell import SLICE_MS
from ._handle import allocated
from ._invoke import obtain
from ._kv_options import WatchOptions, watch_options
from ._library import lib, quick_lib
from .context import Context
from .errors import Closed, DeadlineExceeded, Error, check
from .key_values import Batch, copy_batch


class _WatcherBase(Owned):
    _noun = "watcher"
    _is_stopped = False

    def __init__(self, core: Core, key: Value, options: WatchOptions) -> None:
        self._prev_kv = flag("prev_kv", options.get("prev_kv"))
        arguments = *sized("key", key), watch_options({**options, "prev_kv": self._prev_kv})
        super().__init__(core, obtain(lib.etcd_kv_watcher_new, core.handle, *arguments, free=lib.etcd_kv_watcher_free))
        self._kept: list[tuple[Batch, int]] = []  # a batch whose call was interrupted, and the revision before it

    @property
    def revision(self) -> int:
        """All changes up to it were delivered. Save it as the after_revision of a later watch."""
        delivered: int = lib.etcd_kv_watcher_revision(self._handle)
        return next((before for _, before in self._kept), delivered)

    def stop(self) -> None:
        """Ends the watch, from any thread: loops end, and `next` raises Closed."""
        if not self._is_inherited:
            self._is_stopped = True
            check(lib.etcd_kv_watcher_stop(self._handle, 0))

    def _take(self, future: int) -> Batch:
        batch, error = c_void_p(), c_void_p()
        try:
            check(lib.etcd_future_take_kv_events(future, byref(batch), byref(error)), error)
            return copy_batch(batch, self._prev_kv, self._core.decode)
        finally:
            quick_lib.etcd_kv_events_free(batch)


def _ready(self: _WatcherBase, *, context: Optional[Context] = None, timeout: Optional[Seconds] = None) -> Call[None]:
    """Waits until etcd has the watch, so that no later change is missed. `with` calls it."""
    return self._command(lib.etcd_kv_watcher_ready, context, timeout)


def _next(self: _WatcherBase, *, context: Optional[Context] = None, timeout: Optional[Seconds] = None) -> Call[Batch]:
    """Waits for the next batch, by default without a limit. A timeout or a cancellation loses none. A concurrent call raises Busy."""
    return self._request(lib.etcd_kv_watcher_next_async, self._take, context, timeout)


class KVWatcher(_WatcherBase, Iterator[Batch]):
    """`with client.kv.watch("jobs/", prefix=True) as watcher: for batch in watcher.changes():`.

    Closed, Compacted and FutureRevision end the watch. After other errors, `next` or a new loop continues where it was.
    `next`, and a loop over the watcher itself, raise the errors of an outage too.
    """

    ready = blocking(_ready)

    def changes(self, *, context: Optional[Context] = None) -> Iterator[Batch]:
        """Yields the batches until the watcher is stopped or its client closed. It waits through outages, and loses nothing."""
        return through_outages(lambda: self.next(context=context))

    def next(self, *, context: Optional[Context] = None, timeout: Optional[Seconds] = None) -> Batch:
        """Waits for the next batch, by default without a limit. A timeout or a cancellation loses none. A concurrent call raises Busy."""
        if self._kept and not self._is_stopped and not self._is_inherited:
            return self._kept.pop()[0]
        if timeout is None and _scheduler.current() is None and (batch := self._next_within_a_slice(context)) is not None:
            return batch
        return _next(self, context=context, timeout=timeout).result()

    def _next_within_a_slice(self, context: Optional[Context]) -> Optional[Batch]:
        """For a busy watch: a future would wake the library's thread once more for each batch."""
        watcher, batch, error = self._handle, c_void_p(), c_void_p()
        before = lib.etcd_kv_watcher_revision(watcher)
        limit = lib.etcd_context_with_timeout_ms(None if context is None else context._handle, SLICE_MS)
        try:
            status = lib.etcd_kv_watcher_next(watcher, allocated(limit), byref(batch), byref(error))
            if status == DeadlineExceeded.status:
                lib.etcd_error_free(error)
                return None
            check(status, error)
            return copy_batch(batch, self._prev_kv, self._core.decode)
        except BaseException:
            if batch:  # Ctrl-C came during the wait
                self._kept.append((copy_batch(batch, self._prev_kv, self._core.decode), before))
            raise
        finally:
            lib.etcd_context_free(limit)
            quick_lib.etcd_kv_events_free(batch)

    def __enter__(self) -> KVWatcher:
        try:
            self.ready()
        except BaseException:
            self.stop()
            raise
        return self

    def __exit__(self, *_: object) -> None:
        self.stop()

    def __next__(self) -> Batch:
        try:
            return self.next()
        except Closed:
            raise StopIteration from None
        except Error as error:
            advise(error)
            raise


class AsyncKVWatcher(_WatcherBase, AsyncIterator[Batch]):
    """KVWatcher for `async with` and `async for`."""

    ready = awaitable(_ready)
    next = awaitable(_next)

    def changes(self, *, context: Optional[Context] = None) -> AsyncIterator[Batch]:
        """As KVWatcher.changes."""
        return through_outages_async(lambda: self.next(context=context))

    async def __aenter__(self) -> AsyncKVWatcher:
        try:
            await self.ready()
        except BaseException:
            self.stop()
            raise
        return self

    async def __aexit__(self, *_: object) -> None:
        self.stop()

    async def __anext__(self) -> Batch:
        try:
            return await self.next()
        except Closed:
            raise StopAsyncIteration from None
        except Error as error:
            advise(error)
            raise
