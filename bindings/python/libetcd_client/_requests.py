"""Begins calls: what the blocking client and that of asyncio have in common."""
from __future__ import annotations

from ctypes import c_void_p
from typing import Optional

from . import _options
from ._arguments import Seconds, Value, text
from ._arguments import value as content
from ._library import lib
from ._request import Request, take_bool, take_leader, take_members, take_nothing, take_response, take_version
from .context import Context, limited
from .members import Member, ServerVersion
from .response import Response


class Requests:
    """Of one client. Each takes the call's context and timeout last, and copies all arguments before it returns."""

    def __init__(self, client: c_void_p) -> None:
        self._client = client

    def get(
        self, key: str, recursive: bool, sort: bool, quorum: bool, context: Optional[Context], timeout: Optional[Seconds]
    ) -> Request[Response]:
        with limited(context, timeout) as limit, _options.get_options(recursive, sort, quorum) as options:
            future = lib.etcd_keys_get_async(self._client, limit, text("key", key), options)
        return Request(future, take_response)

    def set(
        self,
        key: str,
        value: Value,
        prev_value: Optional[Value],
        prev_index: int,
        prev_exist: Optional[bool],
        ttl: Optional[Seconds],
        refresh: bool,
        directory: bool,
        no_value_on_success: bool,
        resend: Optional[bool],
        context: Optional[Context],
        timeout: Optional[Seconds],
    ) -> Request[Response]:
        wanted = _options.set_options(prev_value, prev_index, prev_exist, ttl, refresh, directory, no_value_on_success, resend)
        bytes_ = content("value", value)
        with limited(context, timeout) as limit, wanted as options:
            future = lib.etcd_keys_set_async(self._client, limit, text("key", key), bytes_, len(bytes_), options)
        return Request(future, take_response)

    def create(self, key: str, value: Value, context: Optional[Context], timeout: Optional[Seconds]) -> Request[Response]:
        bytes_ = content("value", value)
        with limited(context, timeout) as limit:
            future = lib.etcd_keys_create_async(self._client, limit, text("key", key), bytes_, len(bytes_))
        return Request(future, take_response)

    def update(self, key: str, value: Value, context: Optional[Context], timeout: Optional[Seconds]) -> Request[Response]:
        bytes_ = content("value", value)
        with limited(context, timeout) as limit:
            future = lib.etcd_keys_update_async(self._client, limit, text("key", key), bytes_, len(bytes_))
        return Request(future, take_response)

    def create_in_order(
        self, directory: str, value: Value, ttl: Optional[Seconds], context: Optional[Context], timeout: Optional[Seconds]
    ) -> Request[Response]:
        bytes_, begin = content("value", value), lib.etcd_keys_create_in_order_async
        with limited(context, timeout) as limit, _options.create_in_order_options(ttl) as options:
            future = begin(self._client, limit, text("directory", directory), bytes_, len(bytes_), options)
        return Request(future, take_response)

    def delete(
        self,
        key: str,
        prev_value: Optional[Value],
        prev_index: int,
        recursive: bool,
        directory: bool,
        context: Optional[Context],
        timeout: Optional[Seconds],
    ) -> Request[Response]:
        wanted = _options.delete_options(prev_value, prev_index, recursive, directory)
        with limited(context, timeout) as limit, wanted as options:
            future = lib.etcd_keys_delete_async(self._client, limit, text("key", key), options)
        return Request(future, take_response)

    def members(self, context: Optional[Context], timeout: Optional[Seconds]) -> Request[list[Member]]:
        with limited(context, timeout) as limit:
            return Request(lib.etcd_members_list_async(self._client, limit), take_members)

    def leader(self, context: Optional[Context], timeout: Optional[Seconds]) -> Request[Member]:
        with limited(context, timeout) as limit:
            return Request(lib.etcd_members_leader_async(self._client, limit), take_leader)

    def server_version(self, context: Optional[Context], timeout: Optional[Seconds]) -> Request[ServerVersion]:
        with limited(context, timeout) as limit:
            return Request(lib.etcd_client_version_async(self._client, limit), take_version)

    def is_healthy(self, endpoint: Optional[str], context: Optional[Context], timeout: Optional[Seconds]) -> Request[bool]:
        url = None if endpoint is None else text("endpoint", endpoint)
        with limited(context, timeout) as limit:
            return Request(lib.etcd_client_health_async(self._client, limit, url), take_bool)

    def sync(self, context: Optional[Context], timeout: Optional[Seconds]) -> Request[None]:
        with limited(context, timeout) as limit:
            return Request(lib.etcd_client_sync_async(self._client, limit), take_nothing)
