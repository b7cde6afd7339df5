"""Sessions: leases that renew themselves."""

from __future__ import annotations

from typing import Optional

from ._arguments import AnyLease, Seconds, Value, lease_id, milliseconds, sized
from ._calls import Call, ClientPart, Owned, awaitable, blocking
from ._handle import Handle
from ._held import leaving
from ._invoke import obtain
from ._library import lib
from ._opening import opens, opens_async
from ._request import take_nothing
from .context import Context, derived
from .errors import Closed, LeaseLost, check
from .locks import AsyncLock, Lock, refuse_no_time


class _SessionBase(Owned):
    _noun = "session"
    _ended = False

    @property
    def _lease_id(self) -> int:
        self._check_process()
        return self.lease

    @property
    def lease(self) -> int:
        """Keys that are put with it disappear with the session."""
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
        self._ended = True


def _close(self: _SessionBase, *, context: Optional[Context] = None, timeout: Optional[Seconds] = None) -> Call[None]:
    """Revokes the lease, which deletes its keys and frees its locks. Raises LeaseLost if it was lost or closed before."""
    call = self._request(lib.etcd_session_close_async, take_nothing, context, timeout)
    self._ended = True
    return call


def _lock(
    self: _SessionBase, name: Value, value: Value = b"", *, context: Optional[Context] = None, timeout: Optional[Seconds] = None
) -> Call[Handle]:
    """Waits for a lock, by default without a limit. Threads and tasks that share the session exclude each other too."""
    refuse_no_time(timeout)
    return self._request(lib.etcd_lock_acquire_async, _take_lock, context, timeout, *sized("name", name), *sized("value", value))


def _try_lock(
    self: _SessionBase, name: Value, value: Value = b"", *, context: Optional[Context] = None, timeout: Optional[Seconds] = None
) -> Call[Handle]:
    """As `lock`, but raises Locked if somebody holds it."""
    return self._request(lib.etcd_lock_try_async, _take_lock, context, timeout, *sized("name", name), *sized("value", value))


class Session(_SessionBase):
    """A lease that renews itself while this object lives. The end of `with` closes it, and raises LeaseLost if it was lost."""

    close = blocking(_close)
    lock = opens(Lock, _lock)
    try_lock = opens(Lock, _try_lock)

    def __enter__(self) -> Session:
        return self

    def __exit__(self, exception: object, *_: object) -> None:
        if not self._ended:
            with leaving(exception, LeaseLost, Closed):
                self.close()


class AsyncSession(_SessionBase):
    """Session for asyncio."""

    close = awaitable(_close)
    lock = opens_async(AsyncLock, _lock)
    try_lock = opens_async(AsyncLock, _try_lock)

    async def __aenter__(self) -> AsyncSession:
        return self

    async def __aexit__(self, exception: object, *_: object) -> None:
        if not self._ended:
            with leaving(exception, LeaseLost, Closed):
                await self.close()


def session(self: ClientPart, ttl: Seconds = 60, *, context: Optional[Context] = None, timeout: Optional[Seconds] = None) -> Call[Handle]:
    """Opens a session, which ends `ttl` seconds after the process dies."""
    return self._request(lib.etcd_session_new_async, _take_session, context, timeout, milliseconds("ttl", ttl))


def resume_session(
    self: ClientPart, lease: AnyLease, *, context: Optional[Context] = None, timeout: Optional[Seconds] = None
) -> Call[Handle]:
    """Makes a session of an existing lease, or raises LeaseNotFound."""
    return self._request(lib.etcd_session_resume_async, _take_session, context, timeout, lease_id("lease", lease))


def _take_session(future: int) -> Handle:
    return obtain(lib.etcd_future_take_session, future, free=lib.etcd_session_free)


def _take_lock(future: int) -> Handle:
    return obtain(lib.etcd_future_take_lock, future, free=lib.etcd_lock_free)
