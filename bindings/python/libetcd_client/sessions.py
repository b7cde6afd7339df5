"""Sessions: leases that renew themselves."""

from typing import Optional

from . import _constants
from ._arguments import AnyLease, Seconds, Value, lease_id, milliseconds
from ._calls import Call, ClientPart, awaitable, blocking
from ._handle import handle_type
from ._held import Held, HeldByTask, HeldByThread
from ._library import freed_by, lib, quick_lib, with_argument
from ._opening import Acquisition, acquisition, opens, opens_async
from .context import Context, derived
from .errors import Closed, LeaseLost, check
from .locks import AsyncLock, Lock, acquire, refuse_no_time

# Freeing a session leaves its keys until the lease expires. But a new one that nobody has used has none, and one that is in a
# `with` block is meant to be closed, so their handles revoke the lease. An interrupt then leaves none behind.
_Expiring = freed_by(lib.etcd_session_free)
_Revoking = handle_type(with_argument(lib.etcd_session_close_async, None), quick_lib.etcd_session_free)


class _SessionBase(Held):
    _noun = "session"
    _losses = LeaseLost, Closed
    _ending = lib.etcd_session_close_async
    _is_in_block = False

    def _enter(self) -> None:
        self._is_in_block = True
        self._own.__class__ = _Revoking

    def _use(self) -> None:
        if not self._is_in_block:
            self._own.__class__ = _Expiring

    @property
    def _lease_id(self) -> int:
        self._check_process()
        return self.lease

    @property
    def lease(self) -> int:
        """Keys that are put with it disappear with the session."""
        self._use()
        return int(lib.etcd_session_lease(self._own))

    @property
    def is_alive(self) -> bool:
        """Sends nothing. It turns false before the lease can expire."""
        return not lib.etcd_session_status(self._own)

    @property
    def time_left(self) -> float:
        """The seconds that it lasts if no further renewal succeeds."""
        return int(lib.etcd_session_left_ms(self._own)) / 1000

    def context(self, parent: Optional[Context] = None) -> Context:
        """A context that ends with LeaseLost when the session is lost, and with Canceled when it is closed or detached."""
        return derived(lib.etcd_session_context, self._handle, parent)

    def detach(self) -> None:
        """Stops the renewal and releases nothing, so that another process can resume the session."""
        check(lib.etcd_session_detach(self._handle), about="session")
        self._mark_ended()


def _close(self: _SessionBase, *, context: Optional[Context] = None, timeout: Optional[Seconds] = None) -> Call[None]:
    """Revokes the lease, which deletes its keys and frees its locks. Raises LeaseLost if it was lost or closed before."""
    return self._end(context, timeout)


def _lock(
    self: _SessionBase,
    name: Value,
    value: Value = b"",
    *,
    shared: bool = False,
    context: Optional[Context] = None,
    timeout: Optional[Seconds] = None,
) -> Acquisition:
    """As the client's `lock`, with this session. Its threads and tasks exclude each other too, unless they ask with `shared`."""
    refuse_no_time(timeout)
    self._use()
    return acquire(self, lib.etcd_lock_acquire_with_flags_async, 0, name, value, shared, context, timeout)


def _try_lock(
    self: _SessionBase,
    name: Value,
    value: Value = b"",
    *,
    shared: bool = False,
    context: Optional[Context] = None,
    timeout: Optional[Seconds] = None,
) -> Acquisition:
    """As `lock`, but raises Locked instead of waiting. A reader gets that if a writer holds the lock or waits for it."""
    self._use()
    return acquire(self, lib.etcd_lock_acquire_with_flags_async, _constants.LOCK_NO_WAIT, name, value, shared, context, timeout)


class Session(_SessionBase, HeldByThread):
    """A lease that renews itself while this object lives. The end of `with` closes it, and raises LeaseLost if it was lost."""

    close = blocking(_close)
    lock = opens(Lock, _lock)
    try_lock = opens(Lock, _try_lock)

    def __enter__(self) -> Session:
        try:
            self._enter()
        except BaseException:
            self._give_up()
            raise
        return self


class AsyncSession(_SessionBase, HeldByTask):
    """Session for asyncio."""

    close = awaitable(_close)
    lock = opens_async(AsyncLock, _lock)
    try_lock = opens_async(AsyncLock, _try_lock)

    async def __aenter__(self) -> AsyncSession:
        try:
            self._enter()
        except BaseException:
            self._give_up()
            raise
        return self


def session(self: ClientPart, ttl: Seconds = 60, *, context: Optional[Context] = None, timeout: Optional[Seconds] = None) -> Acquisition:
    """Opens a session, which ends `ttl` seconds after the process dies."""
    begin, take = lib.etcd_session_new_async, lib.etcd_future_take_session
    return acquisition(self, begin, take, _Revoking(), context, timeout, milliseconds("ttl", ttl))


def resume_session(
    self: ClientPart, lease: AnyLease, *, context: Optional[Context] = None, timeout: Optional[Seconds] = None
) -> Acquisition:
    """Makes a session of an existing lease, or raises LeaseNotFound."""
    begin, take = lib.etcd_session_resume_async, lib.etcd_future_take_session
    return acquisition(self, begin, take, _Expiring(), context, timeout, lease_id("lease", lease))
