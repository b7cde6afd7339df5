"""Locks and leaders. A leader is a lock holder that publishes a value."""

from typing import Callable, Optional, cast

from . import _constants
from ._arguments import Seconds, Value, flag, integer, milliseconds, sized
from ._calls import Call, ClientPart, Core, awaitable, blocking
from ._handle import Function, Handle, bytes_of
from ._held import Held, HeldByTask, HeldByThread
from ._library import freed_by, lib
from ._opening import Acquisition, acquisition
from ._packed import decoded
from ._request import take_nothing
from .context import Context, derived
from .errors import Busy, Closed, DeadlineExceeded, LeaseLost, check
from .key_values import KeyValue


class LockBase(Held):
    _noun = "lock"
    _losses = LeaseLost, Closed
    _ending = lib.etcd_lock_release_async

    def __init__(self, core: Core, handle: Handle) -> None:
        super().__init__(core, handle)
        self._block: dict[str, object] = {}  # the first `with` puts its mark here

    @property
    def key(self) -> bytes:
        key = bytes_of(lib.etcd_lock_key, self._own)
        return cast(bytes, decoded(key)) if self._core.decode else key

    @property
    def revision(self) -> int:
        """Rises from writer to writer: a fencing token for other systems. A reader's is none, because others hold the lock too."""
        return int(lib.etcd_lock_revision(self._own))

    @property
    def is_held(self) -> bool:
        """Sends nothing. It turns false before the lease can expire."""
        return not lib.etcd_lock_status(self._own)

    def check(self) -> None:
        """Raises LeaseLost if the lock was lost or released."""
        check(lib.etcd_lock_status(self._handle), about=f"lock {self.key!r}")

    def context(self, parent: Optional[Context] = None) -> Context:
        """A context that ends with LeaseLost when the lock is lost, and with Canceled when it is released."""
        return derived(lib.etcd_lock_context, self._handle, parent)

    def _enter(self, mark: object) -> None:
        self.check()
        if self._block.setdefault("mark", mark) is not mark:
            raise Busy(f"lock {self.key!r}: another `with` block has this Lock already; each thread or task has to call lock() itself")

    def _fail_to_enter(self, mark: object) -> None:
        if self.is_held and self._block.setdefault("mark", mark) is mark:
            self._give_up()

    def _needs_end(self) -> bool:
        is_detached = lib.etcd_lock_status(self._own) == Closed.status
        return not is_detached and super()._needs_end()


def _release(self: LockBase, *, context: Optional[Context] = None, timeout: Optional[Seconds] = None) -> Call[None]:
    """Gives the lock up, even if etcd cannot be reached. Raises LeaseLost if it was lost or released before."""
    return self._end(context, timeout)


def _set_value(self: LockBase, value: Value, *, context: Optional[Context] = None, timeout: Optional[Seconds] = None) -> Call[None]:
    """Publishes another value."""
    return self._request(lib.etcd_lock_set_value_async, take_nothing, context, timeout, *sized("value", value))


class Lock(LockBase, HeldByThread):
    """An acquired lock. The end of `with` releases it, and raises LeaseLost if it was lost. Garbage collection releases it too."""

    release = blocking(_release)
    set_value = blocking(_set_value)

    def wait_lost(self, timeout: Optional[Seconds] = None) -> bool:
        """Returns True once the lock is no longer held, or False after `timeout` seconds."""
        return self.context().wait(timeout)

    def __enter__(self) -> Lock:
        mark: list[None] = []
        try:
            self._enter(mark)
        except BaseException:
            self._fail_to_enter(mark)
            raise
        return self


class AsyncLock(LockBase, HeldByTask):
    """Lock for asyncio."""

    release = awaitable(_release)
    set_value = awaitable(_set_value)

    async def wait_lost(self, timeout: Optional[Seconds] = None) -> bool:
        """As Lock.wait_lost."""
        return await self.context().wait_async(timeout)

    async def __aenter__(self) -> AsyncLock:
        mark: list[None] = []
        try:
            self._enter(mark)
        except BaseException:
            self._fail_to_enter(mark)
            raise
        return self


def lock(
    self: ClientPart,
    name: Value,
    value: Value = b"",
    *,
    ttl: Seconds = 60,
    shared: bool = False,
    context: Optional[Context] = None,
    timeout: Optional[Seconds] = None,
) -> Acquisition:
    """Waits for a lock, by default without a limit. It renews itself, and is free `ttl` seconds after the process dies.

    With `shared`, it asks as a reader. Readers hold the lock together, and wait only for the writers that asked before them.
    There is no upgrade: a reader that also asks as a writer waits for itself.
    """
    refuse_no_time(timeout)
    return acquire(self, lib.etcd_client_lock_with_flags_async, 0, name, value, shared, context, timeout, milliseconds("ttl", ttl))


def try_lock(
    self: ClientPart,
    name: Value,
    value: Value = b"",
    *,
    ttl: Seconds = 60,
    shared: bool = False,
    context: Optional[Context] = None,
    timeout: Optional[Seconds] = None,
) -> Acquisition:
    """As `lock`, but raises Locked instead of waiting. A reader gets that if a writer holds the lock or waits for it."""
    begin = lib.etcd_client_lock_with_flags_async
    return acquire(self, begin, _constants.LOCK_NO_WAIT, name, value, shared, context, timeout, milliseconds("ttl", ttl))


def acquire(
    part: ClientPart,
    begin: Function,
    flags: int,
    name: Value,
    value: Value,
    shared: bool,
    context: Optional[Context],
    timeout: Optional[Seconds],
    *more: object,
) -> Acquisition:
    if flag("shared", shared):
        flags |= _constants.LOCK_SHARED
    arguments = *sized("name", name), *sized("value", value), *more, flags
    return acquisition(part, begin, lib.etcd_future_take_lock, freed_by(lib.etcd_lock_free)(), context, timeout, *arguments)


def lock_holder(
    self: ClientPart, name: Value, *, context: Optional[Context] = None, timeout: Optional[Seconds] = None
) -> Call[Optional[KeyValue]]:
    """The key-value of the holder, or None. Of several readers, it is that of the oldest."""
    return self._request(lib.etcd_lock_holder_async, _holder_of(self._core), context, timeout, *sized("name", name))


def observe_lock(
    self: ClientPart, name: Value, known: Optional[KeyValue] = None, *, context: Optional[Context] = None, timeout: Optional[Seconds] = None
) -> Call[Optional[KeyValue]]:
    """Waits until the holder or its value differs from `known`, the previous result. By default there is no limit."""
    revision = 0 if known is None else integer("known", known.mod_revision)
    return self._request(lib.etcd_lock_observe_async, _holder_of(self._core), context, timeout, *sized("name", name), revision)


def _holder_of(core: Core) -> Callable[[Handle], Optional[KeyValue]]:
    return lambda future: core.take_response(future).kv


def refuse_no_time(timeout: Optional[Seconds]) -> None:
    if timeout is not None and milliseconds("timeout", timeout) <= 0:
        raise DeadlineExceeded("timeout: leaves no time to ask etcd; try_lock takes a free lock without waiting for a held one")
