"""Watches of the v3 API."""

from __future__ import annotations

from typing import AsyncIterator, Iterator, Optional

from ._arguments import Value, sized
from ._calls import Call, ClientPart, Core, awaitable, blocking
from ._invoke import obtain
from ._kv_options import WatchOptions, watch_options
from ._library import lib
from .context import Context
from .errors import Closed, check
from .key_values import Batch, copy_batch


class _WatcherBase(ClientPart):
    def __init__(self, core: Core, key: Value, options: WatchOptions) -> None:
        arguments = *sized("key", key), watch_options(options)
        super().__init__(core, obtain(lib.etcd_kv_watcher_new, core.handle, *arguments, free=lib.etcd_kv_watcher_free))
        self._prev_kv = bool(options.get("prev_kv"))

    @property
    def revision(self) -> int:
        """All changes up to it were delivered. Save it as the after_revision of a later watch."""
        return int(lib.etcd_kv_watcher_revision(self._handle))

    def stop(self) -> None:
        """Ends the watch, from any thread: loops end, and `next` raises Closed."""
        check(lib.etcd_kv_watcher_stop(self._handle, 0))

    def _take(self, future: int) -> Batch:
        with obtain(lib.etcd_future_take_kv_events, future, free=lib.etcd_kv_events_free) as batch:
            return copy_batch(batch, self._prev_kv)


def _ready(self: _WatcherBase, *, context: Optional[Context] = None, timeout: Optional[float] = None) -> Call[None]:
    """Waits until etcd has the watch, so that no later change is missed. `with` calls it."""
    return self._command(lib.etcd_kv_watcher_ready, context, timeout)


def _next(self: _WatcherBase, *, context: Optional[Context] = None, timeout: Optional[float] = None) -> Call[Batch]:
    """Waits for the next batch, by default without a limit. A timeout or a cancellation loses none. A concurrent call raises Busy."""
    return self._request(lib.etcd_kv_watcher_next_async, self._take, context, timeout)


class KVWatcher(_WatcherBase, Iterator[Batch]):
    """`with client.kv.watch("jobs/", prefix=True) as watcher: for batch in watcher:`.

    Closed, Compacted and FutureRevision end the watch. After other errors, `next` or a new loop continues where it was.
    """

    ready = blocking(_ready)
    next = blocking(_next)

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


class AsyncKVWatcher(_WatcherBase, AsyncIterator[Batch]):
    """KVWatcher for `async with` and `async for`."""

    ready = awaitable(_ready)
    next = awaitable(_next)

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
