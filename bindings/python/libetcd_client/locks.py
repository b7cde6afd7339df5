"""Locks and leaders. A leader is a lock holder that publishes a value."""

from __future__ import annotations

import itertools
from typing import Callable, Optional, cast

from ._arguments import Seconds, Value, integer, milliseconds, sized
from ._calls import Call, ClientPart, Core, Owned, awaitable, blocking
from ._handle import Handle, bytes_of
from ._held import leaving
from ._invoke import obtain
from ._library import lib
from ._packed import decoded
from ._request import take_nothing
from ._threaded import Threaded
from .context import Context, derived
from .errors import Busy, Closed, DeadlineExceeded, LeaseLost, check
from .key_values import KeyValue


class LockBase(Owned):
    _noun = "lock"
    _released = False

    def __init__(self, core: Core, handle: Handle) -> None:
        super().__init__(core, handle)
        self._entries = itertools.count()

    @property
    def key(self) -> bytes:
        key = bytes_of(lib.etcd_lock_key, self._own)
        return cast(bytes, decoded(key)) if self._core.decode else key

    @property
    def revision(self) -> int:
        """Rises from holder to holder: a fencing token for other systems."""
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

    def _enter(self) -> None:
        self.check()
        if next(self._entries):
            raise Busy(f"lock {self.key!r}: another `with` block has this Lock already; each thread or task has to call lock() itself")

    def _needs_release(self) -> bool:
        detached = lib.etcd_lock_status(self._own) == Closed.status
        return not (self._released or detached or self._is_inherited)


def _release(self: LockBase, *, context: Optional[Context] = None, timeout: Optional[Seconds] = None) -> Call[None]:
    """Gives the lock up, even if etcd cannot be reached. Raises LeaseLost if it was lost or released before."""
    call = self._request(lib.etcd_lock_release_async, take_nothing, context, timeout)
    self._released = True
    return call


def _set_value(self: LockBase, value: Value, *, context: Optional[Context] = None, timeout: Optional[Seconds] = None) -> Call[None]:
    """Publishes another value."""
    return self._request(lib.etcd_lock_set_value_async, take_nothing, context, timeout, *sized("value", value))


class Lock(LockBase):
    """An acquired lock. The end of `with` releases it, and raises LeaseLost if it was lost. Garbage collection releases it too."""

    release = blocking(_release)
    set_value = blocking(_set_value)

    def wait_lost(self, timeout: Optional[Seconds] = None) -> bool:
        """Returns True once the lock is no longer held, or False after `timeout` seconds."""
        return self.context().wait(timeout)

    def __enter__(self) -> Lock:
        self._enter()
        return self

    def __exit__(self, exception: object, *_: object) -> None:
        if self._needs_release():
            with leaving(exception, LeaseLost, Closed):
                self.release()


class AsyncLock(LockBase):
    """Lock for asyncio."""

    release = awaitable(_release)
    set_value = awaitable(_set_value)

    async def wait_lost(self, timeout: Optional[Seconds] = None) -> bool:
        """As Lock.wait_lost."""
        return await self.context().wait_async(timeout)

    async def __aenter__(self) -> AsyncLock:
        self._enter()
        return self

    async def __aexit__(self, exception: object, *_: object) -> None:
        if self._needs_release():
            with leaving(exception, LeaseLost, Closed):
                await self.release()


def lock(
    self: ClientPart,
    name: Value,
    value: Value = b"",
    *,
    ttl: Seconds = 60,
    context: Optional[Context] = None,
    timeout: Optional[Seconds] = None,
) -> Call[Handle]:
    """Waits for a lock, by default without a limit. It renews itself, and is free `ttl` seconds after the process dies."""
    refuse_no_time(timeout)
    arguments = *sized("name", name), *sized("value", value), milliseconds("ttl", ttl)
    return Threaded(lambda limit: obtain(lib.etcd_client_lock, self._handle, limit, *arguments, free=lib.etcd_lock_free), context, timeout)


def try_lock(
    self: ClientPart,
    name: Value,
    value: Value = b"",
    *,
    ttl: Seconds = 60,
    context: Optional[Context] = None,
    timeout: Optional[Seconds] = None,
) -> Call[Handle]:
    """As `lock`, but raises Locked if somebody holds it."""
    arguments = *sized("name", name), *sized("value", value), milliseconds("ttl", ttl)
    return self._threaded(
        lambda limit: obtain(lib.etcd_client_try_lock, self._handle, limit, *arguments, free=lib.etcd_lock_free), context, timeout
    )


def lock_holder(
    self: ClientPart, name: Value, *, context: Optional[Context] = None, timeout: Optional[Seconds] = None
) -> Call[Optional[KeyValue]]:
    """The key-value of the holder, or None."""
    return self._request(lib.etcd_lock_holder_async, _holder_of(self._core), context, timeout, *sized("name", name))


def observe_lock(
    self: ClientPart, name: Value, known: Optional[KeyValue] = None, *, context: Optional[Context] = None, timeout: Optional[Seconds] = None
) -> Call[Optional[KeyValue]]:
    """Waits until the holder or its value differs from `known`, the previous result. By default there is no limit."""
    revision = 0 if known is None else integer("known", known.mod_revision)
    return self._request(lib.etcd_lock_observe_async, _holder_of(self._core), context, timeout, *sized("name", name), revision)


def _holder_of(core: Core) -> Callable[[int], Optional[KeyValue]]:
    return lambda future: core.take_response(future).kv


def refuse_no_time(timeout: Optional[Seconds]) -> None:
    if timeout is not None and milliseconds("timeout", timeout) <= 0:
        raise DeadlineExceeded("timeout: leaves no time to ask etcd; try_lock takes a free lock without waiting for a held one")
