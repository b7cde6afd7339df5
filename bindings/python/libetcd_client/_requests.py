"""The calls of the keys API and about the cluster: what the blocking client and that of asyncio have in common."""
from typing import Optional

from . import _options
from ._arguments import Seconds, Value, text
from ._arguments import value as content
from ._calls import Call, ClientPart
from ._library import lib
from ._request import take_bool, take_leader, take_members, take_nothing, take_response, take_version
from .context import Context
from .members import Member, ServerVersion
from .response import Response


class Requests:
    """Of one client. Each takes the call's context and timeout last."""

    def __init__(self, client: ClientPart) -> None:
        self._request = client._request

    def get(
        self,
        key: str,
        recursive: bool,
        sort: bool,
        quorum: Optional[bool],
        no_ttls: bool,
        context: Optional[Context],
        timeout: Optional[Seconds],
    ) -> Call[Response]:
        options = _options.get_options(recursive, sort, quorum, no_ttls)
        return self._request(lib.etcd_keys_get_async, take_response, context, timeout, text("key", key), options)

    def set(
        self,
        key: str,
        value: Value,
        prev_value: Value,
        prev_index: int,
        prev_exist: Optional[bool],
        ttl: Optional[Seconds],
        refresh: bool,
        directory: bool,
        no_value_on_success: bool,
        resend: Optional[bool],
        context: Optional[Context],
        timeout: Optional[Seconds],
    ) -> Call[Response]:
        bytes_ = content("value", value)
        options = _options.set_options(prev_value, prev_index, prev_exist, ttl, refresh, directory, no_value_on_success, resend)
        return self._request(lib.etcd_keys_set_async, take_response, context, timeout, text("key", key), bytes_, len(bytes_), options)

    def create(self, key: str, value: Value, context: Optional[Context], timeout: Optional[Seconds]) -> Call[Response]:
        bytes_ = content("value", value)
        return self._request(lib.etcd_keys_create_async, take_response, context, timeout, text("key", key), bytes_, len(bytes_))

    def update(self, key: str, value: Value, context: Optional[Context], timeout: Optional[Seconds]) -> Call[Response]:
        bytes_ = content("value", value)
        return self._request(lib.etcd_keys_update_async, take_response, context, timeout, text("key", key), bytes_, len(bytes_))

    def create_in_order(
        self, directory: str, value: Value, ttl: Optional[Seconds], context: Optional[Context], timeout: Optional[Seconds]
    ) -> Call[Response]:
        bytes_ = content("value", value)
        arguments = text("directory", directory), bytes_, len(bytes_), _options.create_in_order_options(ttl)
        return self._request(lib.etcd_keys_create_in_order_async, take_response, context, timeout, *arguments)

    def delete(
        self,
        key: str,
        prev_value: Value,
        prev_index: int,
        recursive: bool,
        directory: bool,
        context: Optional[Context],
        timeout: Optional[Seconds],
    ) -> Call[Response]:
        options = _options.delete_options(prev_value, prev_index, recursive, directory)
        return self._request(lib.etcd_keys_delete_async, take_response, context, timeout, text("key", key), options)

    def members(self, context: Optional[Context], timeout: Optional[Seconds]) -> Call[list[Member]]:
        return self._request(lib.etcd_members_list_async, take_members, context, timeout)

    def leader(self, context: Optional[Context], timeout: Optional[Seconds]) -> Call[Member]:
        return self._request(lib.etcd_members_leader_async, take_leader, context, timeout)

    def server_version(self, context: Optional[Context], timeout: Optional[Seconds]) -> Call[ServerVersion]:
        return self._request(lib.etcd_client_version_async, take_version, context, timeout)

    def is_healthy(self, endpoint: Optional[str], context: Optional[Context], timeout: Optional[Seconds]) -> Call[bool]:
        url = None if endpoint is None else text("endpoint", endpoint)
        return self._request(lib.etcd_client_health_async, take_bool, context, timeout, url)

    def sync(self, context: Optional[Context], timeout: Optional[Seconds]) -> Call[None]:
        return self._request(lib.etcd_client_sync_async, take_nothing, context, timeout)
