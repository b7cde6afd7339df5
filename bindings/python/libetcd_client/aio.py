"""The client for asyncio."""

import warnings
from operator import attrgetter
from typing import Any, Callable, Literal, Optional, Unpack, overload

from . import _client_base, _cluster, _reachability, locks, sessions
from ._arguments import Seconds, Value
from ._calls import awaitable
from ._config import Endpoints, Settings
from ._help import spelled_out
from ._opening import opens_async
from ._requests import Requests
from ._threaded import Threaded
from .auth import AsyncAuth
from .client import DEFAULT_ENDPOINT
from .keys import AsyncKeys
from .kv import AsyncKV
from .leases import AsyncLeases
from .maintenance import AsyncMaintenance
from .members import Member, ServerVersion
from .mirror import AsyncMirror
from .registration import AsyncRegistration


class AsyncClient(_client_base.ClientBase, AsyncKeys):
    """`async with AsyncClient("http://127.0.0.1:2379") as client:`. It belongs to the event loop of its first call.

    Every call ends after `timeout` seconds, by default after `request_timeout` (5 s). Cancelling the task cancels the call.
    """

    @spelled_out
    def __init__(self, endpoints: Endpoints = DEFAULT_ENDPOINT, **settings: Unpack[Settings]) -> None:
        super().__init__(endpoints, settings)
        self.kv = AsyncKV(self._core)
        self.leases = AsyncLeases(self._core)
        self.auth = AsyncAuth(self._core)
        self.maintenance = AsyncMaintenance(self._core)
        self.keys = AsyncKeys(self._core)

    _has_closed = False

    session = opens_async(sessions.AsyncSession, sessions.session)
    resume_session = opens_async(sessions.AsyncSession, sessions.resume_session)
    lock = opens_async(locks.AsyncLock, locks.lock)
    try_lock = opens_async(locks.AsyncLock, locks.try_lock)
    lock_holder = awaitable(locks.lock_holder)
    observe_lock = awaitable(locks.observe_lock)
    add_member = awaitable(_cluster.add_member)
    promote_member = awaitable(_cluster.promote_member)
    update_member = awaitable(_cluster.update_member)
    remove_member = awaitable(_cluster.remove_member)
    stats = awaitable(_cluster.stats)
    reachability = _reachability.reachability_async

    @overload
    def mirror(self, prefix: Value, *, decode: Literal[True]) -> AsyncMirror[str]: ...

    @overload
    def mirror(self, prefix: Value, *, decode: Optional[Literal[False]] = None) -> AsyncMirror[bytes]: ...

    def mirror(self, prefix: Value, *, decode: Optional[bool] = None) -> AsyncMirror[Any]:
        """Starts a local copy of the keys with a prefix. With `decode`, by default the client's, keys and values are str."""
        return AsyncMirror(self._core, prefix, decode)

    def register(self, key: Value, value: Value, *, ttl: Seconds = 60) -> AsyncRegistration:
        """Starts to keep a key in etcd, and writes it again after a loss. It disappears `ttl` seconds after the process dies."""
        return AsyncRegistration(self._core, key, value, ttl)

    async def close(self, timeout: Optional[Seconds] = None) -> None:
        """As Client.close, from any loop."""
        if self._has_closed:  # it needs no thread then, which a handler of atexit could not start
            return
        close, self._when_dropped = self._closing(timeout), tuple
        try:
            await Threaded(lambda _: close(), None, None).result_async()
            self._has_closed = True
        finally:
            if (queue := self._core.queue_if_bound) is not None:
                queue.close()

    async def __aenter__(self) -> AsyncClient:
        return self

    async def __aexit__(self, *_: object) -> None:
        await self.close()

    def _warn(self) -> None:
        if hasattr(self, "_core") and not (self._core.closed or self._core.has_exited) and self._core.handle_if_open is not None:
            warnings.warn(f"{self!r} was not closed", ResourceWarning, source=self)

    # A closed client runs no Python code when it is dropped, because that would discard Ctrl-C.
    _when_dropped: Callable[..., object] = _warn
    __del__ = property(attrgetter("_when_dropped"))

    async def members(self, *, timeout: Optional[Seconds] = None) -> list[Member]:
        return await self._core.wait_async(Requests(self).members(None, timeout))

    async def leader(self, *, timeout: Optional[Seconds] = None) -> Member:
        return await self._core.wait_async(Requests(self).leader(None, timeout))

    async def server_version(self, *, timeout: Optional[Seconds] = None) -> ServerVersion:
        return await self._core.wait_async(Requests(self).server_version(None, timeout))

    async def is_healthy(self, endpoint: Optional[str] = None, *, timeout: Optional[Seconds] = None) -> bool:
        """As Client.is_healthy."""
        return await self._core.wait_async(Requests(self).is_healthy(endpoint, None, timeout))

    async def sync(self, *, timeout: Optional[Seconds] = None) -> None:
        """Takes the endpoints that the cluster advertises."""
        await self._core.wait_async(Requests(self).sync(None, timeout))
