"""An etcd client for Python, built on libetcd_client: keys, watches and members.

`Client` blocks and may be used from many threads; `AsyncClient` is for asyncio. What goes wrong is raised as an `Error`, or one of
the classes below it.
"""
from ._library import lib as _lib
from ._aio_watcher import AsyncWatcher
from .aio import AsyncClient
from .client import Client
from .context import Context
from .errors import (
    ApiError,
    Canceled,
    Closed,
    ClusterError,
    CompareFailed,
    ConnectError,
    DeadlineExceeded,
    DirectoryNotEmpty,
    EndpointError,
    Error,
    EventIndexCleared,
    InvalidArgument,
    InvalidResponse,
    KeyNotFound,
    MembersError,
    NodeExists,
    NotDirectory,
    NotFile,
    Outcome,
    Unauthorized,
    status_name,
)
from .members import Member, ServerVersion
from .response import Node, Response
from .watcher import Watcher

__all__ = [
    "ApiError",
    "AsyncClient",
    "AsyncWatcher",
    "Canceled",
    "Client",
    "Closed",
    "ClusterError",
    "CompareFailed",
    "ConnectError",
    "Context",
    "DeadlineExceeded",
    "DirectoryNotEmpty",
    "EndpointError",
    "Error",
    "EventIndexCleared",
    "InvalidArgument",
    "InvalidResponse",
    "KeyNotFound",
    "Member",
    "MembersError",
    "Node",
    "NodeExists",
    "NotDirectory",
    "NotFile",
    "Outcome",
    "Response",
    "ServerVersion",
    "Unauthorized",
    "Watcher",
    "library_version",
    "library_version_number",
    "status_name",
]


def library_version() -> str:
    """Of the loaded library, such as "0.1.0"."""
    version: bytes = _lib.etcd_version()
    return version.decode()


def library_version_number() -> int:
    """The same as major * 65536 + minor * 256 + patch."""
    number: int = _lib.etcd_version_number()
    return number
