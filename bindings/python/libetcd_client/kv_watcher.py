"""Watches of the v3 API."""

from functools import partial
from typing import AsyncIterator, Iterator, Optional

from ._arguments import Seconds, Value, flag, sized
from ._calls import Call, Core, Owned, awaitable, blocking
from ._changes import step, step_async, through_outages, through_outages_async, within_a_moment
from ._handle import Function
from ._invoke import obtain
from ._kv_options import WatchOptions, watch_options
from ._library import freed_by, lib, quick_lib
from ._request import take_nothing
from ._undelivered import Undelivered
from .context import Context
from .errors import check
from .key_values import Batch, copy_batch


class _WatcherBase(Owned):
    _noun = "watcher"

    def __init__(self, core: Core, key: Value, options: WatchOptions) -> None:
        prev_kv = flag("prev_kv", options.get("prev_kv"))
        arguments = *sized("key", key), watch_options({**options, "prev_kv": prev_kv})
        super().__init__(core, obtain(lib.etcd_kv_watcher_new, core.handle, *arguments, free=lib.etcd_kv_watcher_free))
        self._batches = Undelivered(freed_by(lib.etcd_kv_events_free), partial(copy_batch, prev_kv=prev_kv, decode=core.decode))
        self._before_undelivered = 0

    @property
    def revision(self) -> int:
        """All changes up to it were delivered. Save it as the after_revision of a later watch."""
        received: int = lib.etcd_kv_watcher_revision(self._handle)
        return self._before_undelivered if self._batches else received

    def stop(self) -> None:
        """Ends the watch, from any thread: loops end, and `next` raises Closed."""
        if not self._is_inherited:
            check(lib.etcd_kv_watcher_stop(self._handle, 0))
            self._batches.is_withheld = True

    def _receive(self, function: Function, *arguments: object) -> bool:
        if not self._batches:
            self._before_undelivered = quick_lib.etcd_kv_watcher_revision(self._own)
        return self._batches.receive(function, *arguments)

    def _fetch(self, context: Optional[Context], timeout: Optional[Seconds]) -> Call[bool]:
        return self._request(lib.etcd_kv_watcher_next_async, partial(self._receive, lib.etcd_future_take_kv_events), context, timeout)


def _ready(self: _WatcherBase, *, context: Optional[Context] = None, timeout: Optional[Seconds] = None) -> Call[None]:
    """Waits until etcd has the watch, so that no later change of another client is missed. `with` calls it."""
    return self._request(lib.etcd_kv_watcher_ready_async, take_nothing, context, timeout)


class KVWatcher(_WatcherBase, Iterator[Batch]):
    """`with client.kv.watch("jobs/", prefix=True) as watcher: for batch in watcher.changes():`.

    Closed, Compacted and FutureRevision end the watch. After other errors, `next` or a new loop continues where it was.
    `next`, and a loop over the watcher itself, raise the errors of an outage too.
    """

    ready = blocking(_ready)

    def changes(self, *, context: Optional[Context] = None) -> Iterator[Batch]:
        """Yields the batches until the watcher is stopped or its client closed. It waits through transient errors, and loses nothing."""
        return through_outages(lambda: self.next(context=context))

    def next(self, *, context: Optional[Context] = None, timeout: Optional[Seconds] = None) -> Batch:
        """Waits for the next batch, by default without a limit. A timeout or a cancellation loses none. A concurrent call raises Busy."""
        watcher = self._handle

        def fetch() -> None:
            if timeout is not None or not within_a_moment(self._receive, lib.etcd_kv_watcher_next, watcher, context):
                self._fetch(context, timeout).result()

        return self._batches.deliver(fetch)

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
        return step(self.next)


class AsyncKVWatcher(_WatcherBase, AsyncIterator[Batch]):
    """KVWatcher for `async with` and `async for`."""

    ready = awaitable(_ready)

    async def next(self, *, context: Optional[Context] = None, timeout: Optional[Seconds] = None) -> Batch:
        """As KVWatcher.next."""
        self._check_process()
        return await self._batches.deliver_async(lambda: self._core.wait_async(self._fetch(context, timeout)))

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
        return await step_async(self.next)
