"""The client for asyncio."""

from __future__ import annotations

import warnings
from typing import TYPE_CHECKING, Optional

from . import _client_base, _cluster, _reachability, locks, sessions
from ._aio_watcher import AsyncWatcher
from ._arguments import Value
from ._calls import awaitable
from ._config import Endpoints, Settings
from ._loop_queue import LoopQueue
from ._opening import opens_async
from ._options import watcher_options
from ._requests import Requests
from ._threaded import Threaded
from .auth import AsyncAuth
from .client import DEFAULT_ENDPOINT
from .errors import Closed, check
from .kv import AsyncKV
from .leases import AsyncLeases
from .maintenance import AsyncMaintenance
from .members import Member, ServerVersion
from .mirror import AsyncMirror
from .registration import AsyncRegistration
from .response import Response

if TYPE_CHECKING:
    from typing_extensions import Unpack


class AsyncClient(_client_base.ClientBase):
    """`async with AsyncClient("http://127.0.0.1:2379") as client:`, inside the loop that it is to belong to.

    Every call ends after `timeout` seconds, by default after `request_timeout` (5 s). Cancelling the task cancels the call.
    """

    def __init__(self, endpoints: Endpoints = DEFAULT_ENDPOINT, **settings: Unpack[Settings]) -> None:
        super().__init__(endpoints, settings)
        self._queue = self._core.queue = LoopQueue()
        self.kv = AsyncKV(self._core)
        self.leases = AsyncLeases(self._core)
        self.auth = AsyncAuth(self._core)
        self.maintenance = AsyncMaintenance(self._core)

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
    keep_alive = awaitable(_client_base.keep_alive)
    reachability = _reachability.reachability_async

    def mirror(self, prefix: Value) -> AsyncMirror:
        """Starts a local copy of the keys with a prefix."""
        return AsyncMirror(self._core, prefix)

    def register(self, key: Value, value: Value, *, ttl: float = 60) -> AsyncRegistration:
        """Starts to keep a key in etcd, and writes it again after a loss. It disappears `ttl` seconds after the process dies."""
        return AsyncRegistration(self._core, key, value, ttl)

    async def close(self, timeout: Optional[float] = None) -> None:
        """As Client.close."""
        if self._core.closed:
            return
        close = self._closing(timeout)
        try:
            await Threaded(lambda _: close(), None, None).result_async()
        finally:
            self._queue.close()

    async def __aenter__(self) -> AsyncClient:
        return self

    async def __aexit__(self, *_: object) -> None:
        await self.close()

    def __del__(self) -> None:
        if hasattr(self, "_queue") and not self._core.closed:
            warnings.warn(f"{self!r} was not closed", ResourceWarning, source=self)

    async def get(
        self,
        key: str,
        *,
        recursive: bool = False,
        sort: bool = False,
        quorum: bool = False,
        timeout: Optional[float] = None,
    ) -> Response:
        """Reads a key or lists a directory."""
        return await self._queue.result(self._begin().get(key, recursive, sort, quorum, None, timeout))

    async def set(
        self,
        key: str,
        value: Value = "",
        *,
        prev_value: Optional[Value] = None,
        prev_index: int = 0,
        prev_exist: Optional[bool] = None,
        ttl: Optional[float] = None,
        refresh: bool = False,
        directory: bool = False,
        no_value_on_success: bool = False,
        resend: Optional[bool] = None,
        timeout: Optional[float] = None,
    ) -> Response:
        """As Client.set."""
        conditions = prev_value, prev_index, prev_exist, ttl, refresh, directory, no_value_on_success, resend
        return await self._queue.result(self._begin().set(key, value, *conditions, None, timeout))

    async def create(self, key: str, value: Value, *, timeout: Optional[float] = None) -> Response:
        """Sets a key that must not exist."""
        return await self._queue.result(self._begin().create(key, value, None, timeout))

    async def update(self, key: str, value: Value, *, timeout: Optional[float] = None) -> Response:
        """Sets a key that has to exist."""
        return await self._queue.result(self._begin().update(key, value, None, timeout))

    async def create_in_order(
        self, directory: str, value: Value, *, ttl: Optional[float] = None, timeout: Optional[float] = None
    ) -> Response:
        """Creates a key below a directory, whose name is greater than that of every one before."""
        return await self._queue.result(self._begin().create_in_order(directory, value, ttl, None, timeout))

    async def delete(
        self,
        key: str,
        *,
        prev_value: Optional[Value] = None,
        prev_index: int = 0,
        recursive: bool = False,
        directory: bool = False,
        timeout: Optional[float] = None,
    ) -> Response:
        """As Client.delete."""
        conditions = prev_value, prev_index, recursive, directory
        return await self._queue.result(self._begin().delete(key, *conditions, None, timeout))

    def watch(
        self,
        key: str,
        *,
        after_index: int = 0,
        recursive: bool = False,
        resync: bool = False,
        stream: Optional[bool] = None,
        idle_timeout: Optional[float] = None,
    ) -> AsyncWatcher:
        """The events of a key after an index: that of a response, to miss nothing. 0: from now on."""
        self._begin()
        return AsyncWatcher(self._handle, key, watcher_options(after_index, recursive, resync, stream, idle_timeout))

    async def members(self, *, timeout: Optional[float] = None) -> list[Member]:
        return await self._queue.result(self._begin().members(None, timeout))

    async def leader(self, *, timeout: Optional[float] = None) -> Member:
        return await self._queue.result(self._begin().leader(None, timeout))

    async def server_version(self, *, timeout: Optional[float] = None) -> ServerVersion:
        return await self._queue.result(self._begin().server_version(None, timeout))

    async def is_healthy(self, endpoint: Optional[str] = None, *, timeout: Optional[float] = None) -> bool:
        """As Client.is_healthy."""
        return await self._queue.result(self._begin().is_healthy(endpoint, None, timeout))

    async def sync(self, *, timeout: Optional[float] = None) -> None:
        """Takes the endpoints that the cluster advertises."""
        await self._queue.result(self._begin().sync(None, timeout))

    def _begin(self) -> Requests:
        if self._core.closed:
            check(Closed.status)
        return self._requests
