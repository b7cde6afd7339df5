"""The blocking client, for any number of threads."""
from __future__ import annotations

import weakref
from ctypes import byref, c_void_p
from typing import Optional

from ._config import Endpoints, new_client
from ._library import lib
from ._requests import Requests, Value
from .context import Context
from .errors import check
from .members import Member, ServerVersion, strings
from .response import Response
from .watcher import Watcher

DEFAULT_ENDPOINT = "http://127.0.0.1:2379"


class Client:
    """`with Client("http://127.0.0.1:2379") as client:`. Making one does not connect: that is for the first call.

    Endpoints are URLs: one, several with commas between, or a list that is not empty; without the argument, the local one.
    Every call ends after `timeout` seconds, or when its `context` is cancelled; with neither, after `request_timeout` (5 s).
    Other threads run while it waits, and Ctrl-C ends it.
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
        weakref.finalize(self, lib.etcd_client_free, self._handle)

    def close(self) -> None:
        """Ends the calls in flight and the watches, which raise Closed, as later ones do. Closing twice is fine."""
        error = c_void_p()
        check(lib.etcd_client_close(self._handle, 0, byref(error)), error)

    def __enter__(self) -> Client:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def get(
        self,
        key: str,
        *,
        recursive: bool = False,
        sort: bool = False,
        quorum: bool = False,
        context: Optional[Context] = None,
        timeout: Optional[float] = None,
    ) -> Response:
        """Reads a key or lists a directory."""
        return self._requests.get(key, recursive, sort, quorum, context, timeout).result()

    def set(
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
        context: Optional[Context] = None,
        timeout: Optional[float] = None,
    ) -> Response:
        """Sets a key to a value, or makes a directory, under conditions. `ttl` in seconds, rounded up to whole ones; with
        `refresh` it is renewed alone."""
        conditions = prev_value, prev_index, prev_exist, ttl, refresh, directory, no_value_on_success
        return self._requests.set(key, value, *conditions, context, timeout).result()

    def create(
        self, key: str, value: Value, *, context: Optional[Context] = None, timeout: Optional[float] = None
    ) -> Response:
        """Sets a key that must not exist."""
        return self._requests.create(key, value, context, timeout).result()

    def update(
        self, key: str, value: Value, *, context: Optional[Context] = None, timeout: Optional[float] = None
    ) -> Response:
        """Sets a key that has to exist."""
        return self._requests.update(key, value, context, timeout).result()

    def create_in_order(
        self,
        directory: str,
        value: Value,
        *,
        ttl: Optional[float] = None,
        context: Optional[Context] = None,
        timeout: Optional[float] = None,
    ) -> Response:
        """Creates a key below a directory, whose name is greater than that of every one before."""
        return self._requests.create_in_order(directory, value, ttl, context, timeout).result()

    def delete(
        self,
        key: str,
        *,
        prev_value: Optional[Value] = None,
        prev_index: int = 0,
        recursive: bool = False,
        directory: bool = False,
        context: Optional[Context] = None,
        timeout: Optional[float] = None,
    ) -> Response:
        """Deletes a key, an empty directory (`directory`), or one with all that is below it (`recursive`)."""
        return self._requests.delete(key, prev_value, prev_index, recursive, directory, context, timeout).result()

    def watch(self, key: str, *, after_index: int = 0, recursive: bool = False, resync: bool = False) -> Watcher:
        """The events of a key after an index: that of a response, to miss nothing. 0: from the first `next` on."""
        return Watcher(self._handle, key, after_index, recursive, resync)

    def members(self, *, context: Optional[Context] = None, timeout: Optional[float] = None) -> list[Member]:
        return self._requests.members(context, timeout).result()

    def leader(self, *, context: Optional[Context] = None, timeout: Optional[float] = None) -> Member:
        return self._requests.leader(context, timeout).result()

    def server_version(
        self, *, context: Optional[Context] = None, timeout: Optional[float] = None
    ) -> ServerVersion:
        return self._requests.server_version(context, timeout).result()

    def is_healthy(
        self,
        endpoint: Optional[str] = None,
        *,
        context: Optional[Context] = None,
        timeout: Optional[float] = None,
    ) -> bool:
        """Whether the member at an endpoint has a leader and can commit; None asks the first that answers."""
        return self._requests.is_healthy(endpoint, context, timeout).result()

    def sync(self, *, context: Optional[Context] = None, timeout: Optional[float] = None) -> None:
        """Takes the endpoints that the cluster advertises."""
        return self._requests.sync(context, timeout).result()

    @property
    def protocol(self) -> int:
        """The API of etcd that the client speaks: 2 or 3, and 0 as long as no call has found out."""
        return int(lib.etcd_client_protocol(self._handle))

    @property
    def endpoints(self) -> tuple[str, ...]:
        """In the order in which they are tried."""
        handle, error = c_void_p(), c_void_p()
        check(lib.etcd_client_endpoints(self._handle, byref(handle), byref(error)), error)
        try:
            return strings(handle)
        finally:
            lib.etcd_strings_free(handle)
