"""The client for asyncio: everything runs on the loop's own thread.

The loop watches the library's queue, and callbacks run inside etcd_queue_poll, between the loop's tasks. No
thread of the library ever calls Python.
"""
from __future__ import annotations

import asyncio
import functools
import itertools
import warnings

from typing import Any, Optional, TypeVar

from ._aio_watcher import AsyncWatcher
from ._config import Endpoints, new_client
from ._library import FutureFn, lib
from ._readiness import add_reader, remove_reader
from ._request import Request
from ._requests import Requests, Value
from .client import DEFAULT_ENDPOINT
from .errors import check
from .members import Member, ServerVersion
from .response import Response

T = TypeVar("T")


class AsyncClient:
    """`async with AsyncClient("http://127.0.0.1:2379") as client:`, inside the loop that it is to belong to.

    Every call ends after `timeout` seconds, by default after `request_timeout` (5 s). Cancelling the task cancels the call.
    """

    def __init__(
        self,
        endpoints: Endpoints = DEFAULT_ENDPOINT,
        *,
        username: Optional[str] = None,
        password: str = "",
        request_timeout: Optional[float] = None,
        connect_timeout: Optional[float] = None,
        quorum_reads: bool = False,
        ca_file: Optional[str] = None,
        cert_file: Optional[str] = None,
        key_file: Optional[str] = None,
        server_name: Optional[str] = None,
        v3_root: str = "",
    ) -> None:
        self._closed = True  # until there is something to close
        self._loop = asyncio.get_running_loop()
        self._handle = new_client(
            endpoints,
            username=username,
            password=password,
            request_timeout=request_timeout,
            connect_timeout=connect_timeout,
            quorum_reads=quorum_reads,
            ca_file=ca_file,
            cert_file=cert_file,
            key_file=key_file,
            server_name=server_name,
            v3_root=v3_root,
        )
        self._requests = Requests(self._handle)
        self._numbers = itertools.count(1)
        self._waiting: dict[int, asyncio.Future[None]] = {}
        # C has only its address: without this reference Python would free it.
        self._on_ready = FutureFn(self._ready)
        self._queue = lib.etcd_queue_new()
        add_reader(self._loop, self._queue, functools.partial(lib.etcd_queue_poll, self._queue, 0, 0))
        self._closed = False

    async def close(self) -> None:
        """Ends the calls in flight and the watches, which raise Closed. Closing twice is fine."""
        if self._closed:
            return
        self._closed = True
        # It waits for the end of the library's threads, and the loop must not.
        await asyncio.to_thread(lib.etcd_client_close, self._handle, 0, None)
        while lib.etcd_queue_poll(self._queue, 0, 0) > 0:
            pass
        remove_reader(self._loop, self._queue)
        lib.etcd_queue_free(self._queue)
        lib.etcd_client_free(self._handle)

    async def __aenter__(self) -> AsyncClient:
        return self

    async def __aexit__(self, *_: object) -> None:
        await self.close()

    def __del__(self) -> None:
        if not self._closed:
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
        return await self._result(self._begin().get(key, recursive, sort, quorum, None, timeout))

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
        timeout: Optional[float] = None,
    ) -> Response:
        """As Client.set."""
        conditions = prev_value, prev_index, prev_exist, ttl, refresh, directory, no_value_on_success
        return await self._result(self._begin().set(key, value, *conditions, None, timeout))

    async def create(self, key: str, value: Value, *, timeout: Optional[float] = None) -> Response:
        """Sets a key that must not exist."""
        return await self._result(self._begin().create(key, value, None, timeout))

    async def update(self, key: str, value: Value, *, timeout: Optional[float] = None) -> Response:
        """Sets a key that has to exist."""
        return await self._result(self._begin().update(key, value, None, timeout))

    async def create_in_order(
        self, directory: str, value: Value, *, ttl: Optional[float] = None, timeout: Optional[float] = None
    ) -> Response:
        """Creates a key below a directory, whose name is greater than that of every one before."""
        return await self._result(self._begin().create_in_order(directory, value, ttl, None, timeout))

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
        return await self._result(self._begin().delete(key, *conditions, None, timeout))

    def watch(self, key: str, *, after_index: int = 0, recursive: bool = False, resync: bool = False) -> AsyncWatcher:
        """The events of a key after an index: that of a response, to miss nothing. 0: from now on."""
        self._begin()
        return AsyncWatcher(self._handle, key, after_index, recursive, resync)

    async def members(self, *, timeout: Optional[float] = None) -> list[Member]:
        return await self._result(self._begin().members(None, timeout))

    async def leader(self, *, timeout: Optional[float] = None) -> Member:
        return await self._result(self._begin().leader(None, timeout))

    async def server_version(self, *, timeout: Optional[float] = None) -> ServerVersion:
        return await self._result(self._begin().server_version(None, timeout))

    async def is_healthy(self, endpoint: Optional[str] = None, *, timeout: Optional[float] = None) -> bool:
        """As Client.is_healthy."""
        return await self._result(self._begin().is_healthy(endpoint, None, timeout))

    async def sync(self, *, timeout: Optional[float] = None) -> None:
        """Takes the endpoints that the cluster advertises."""
        await self._result(self._begin().sync(None, timeout))

    def _begin(self) -> Requests:
        """The handle is gone when the client is closed."""
        if self._closed:
            check(2)
        return self._requests

    async def _result(self, request: Request[T]) -> T:
        number = next(self._numbers)  # a number, because an object's address in C would not keep it alive
        waiter = self._waiting[number] = self._loop.create_future()
        try:
            check(lib.etcd_future_on_ready(request.future, self._queue, self._on_ready, number, None))
            await waiter
            return request.take()
        finally:
            # Of use where the task was cancelled; a call that has ended stays as it is.
            lib.etcd_future_cancel(request.future)
            lib.etcd_future_free(request.future)
            del self._waiting[number]

    def _ready(self, number: int, _future: Any) -> None:
        waiter = self._waiting.get(number)
        if waiter is not None and not waiter.done():  # not cancelled
            waiter.set_result(None)
