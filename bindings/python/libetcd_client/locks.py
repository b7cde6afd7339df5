"""Locks and leaders. A leader is a lock holder that publishes a value."""

from __future__ import annotations

from typing import Optional

from ._arguments import Value, integer, milliseconds, sized
from ._calls import Call, ClientPart, awaitable, blocking
from ._handle import Handle, bytes_of
from ._held import unless_failed
from ._invoke import obtain
from ._library import lib
from ._request import take_kv_response, take_nothing
from ._threaded import Threaded
from .context import Context, derived
from .errors import Closed, check
from .key_values import KeyValue


class LockBase(ClientPart):
    _released = False

    @property
    def key(self) -> bytes:
        return bytes_of(lib.etcd_lock_key, self._handle)

    @property
    def revision(self) -> int:
        """Rises from holder to holder: a fencing token for other systems."""
        return int(lib.etcd_lock_revision(self._handle))

    @property
    def is_held(self) -> bool:
        """Sends nothing. It turns false before the lease can expire."""
        return not lib.etcd_lock_status(self._handle)

    def check(self) -> None:
        """Raises LeaseLost if the lock was lost or released."""
        check(lib.etcd_lock_status(self._handle), about=f"lock {self.key!r}")

    def context(self, parent: Optional[Context] = None) -> Context:
        """A context that ends with LeaseLost when the lock is lost, and with Canceled when it is released."""
        return derived(lib.etcd_lock_context, self._handle, parent)

    def _needs_release(self) -> bool:
        detached = lib.etcd_lock_status(self._handle) == Closed.status
        return not (self._released or detached)


def _release(self: LockBase, *, context: Optional[Context] = None, timeout: Optional[float] = None) -> Call[None]:
    """Gives the lock up, even if etcd cannot be reached. Raises LeaseLost if it was lost or released before."""
    call = self._request(lib.etcd_lock_release_async, take_nothing, context, timeout)
    self._released = True
    return call


def _set_value(self: LockBase, value: Value, *, context: Optional[Context] = None, timeout: Optional[float] = None) -> Call[None]:
    """Publishes another value."""
    return self._request(lib.etcd_lock_set_value_async, take_nothing, context, timeout, *sized("value", value))


class Lock(LockBase):
    """An acquired lock. The end of `with` releases it, and raises LeaseLost if it was lost. Garbage collection releases it too."""

    release = blocking(_release)
    set_value = blocking(_set_value)

    def wait_lost(self, timeout: Optional[float] = None) -> bool:
        """Returns True once the lock is no longer held, or False after `timeout` seconds."""
        return self.context().wait(timeout)

    def __enter__(self) -> Lock:
        self.check()
        return self

    def __exit__(self, exception: object, *_: object) -> None:
        if self._needs_release():
            with unless_failed(exception):
                self.release()


class AsyncLock(LockBase):
    """Lock for asyncio."""

    release = awaitable(_release)
    set_value = awaitable(_set_value)

    async def wait_lost(self, timeout: Optional[float] = None) -> bool:
        """As Lock.wait_lost."""
        return await self.context().wait_async(timeout)

    async def __aenter__(self) -> AsyncLock:
        self.check()
        return self

    async def __aexit__(self, exception: object, *_: object) -> None:
        if self._needs_release():
            with unless_failed(exception):
                await self.release()


def lock(
    self: ClientPart,
    name: Value,
    value: Value = b"",
    *,
    ttl: float = 60,
    context: Optional[Context] = None,
    timeout: Optional[float] = None,
) -> Call[Handle]:
    """Waits for a lock, by default without a limit. It renews itself, and is free `ttl` seconds after the process dies."""
    arguments = *sized("name", name), *sized("value", value), milliseconds("ttl", ttl)
    return Threaded(lambda limit: obtain(lib.etcd_client_lock, self._handle, limit, *arguments, free=lib.etcd_lock_free), context, timeout)


def try_lock(
    self: ClientPart,
    name: Value,
    value: Value = b"",
    *,
    ttl: float = 60,
    context: Optional[Context] = None,
    timeout: Optional[float] = None,
) -> Call[Handle]:
    """As `lock`, but raises Locked if somebody holds it."""
    arguments = *sized("name", name), *sized("value", value), milliseconds("ttl", ttl)
    return self._threaded(
        lambda limit: obtain(lib.etcd_client_try_lock, self._handle, limit, *arguments, free=lib.etcd_lock_free), context, timeout
    )


def lock_holder(
    self: ClientPart, name: Value, *, context: Optional[Context] = None, timeout: Optional[float] = None
) -> Call[Optional[KeyValue]]:
    """The key-value of the holder, or None."""
    return self._request(lib.etcd_lock_holder_async, _take_holder, context, timeout, *sized("name", name))


def observe_lock(
    self: ClientPart, name: Value, known: Optional[KeyValue] = None, *, context: Optional[Context] = None, timeout: Optional[float] = None
) -> Call[Optional[KeyValue]]:
    """Waits until the holder or its value differs from `known`, the previous result. By default there is no limit."""
    revision = 0 if known is None else integer("known", known.mod_revision)
    return self._request(lib.etcd_lock_observe_async, _take_holder, context, timeout, *sized("name", name), revision)


def _take_holder(future: int) -> Optional[KeyValue]:
    return take_kv_response(future).kv
