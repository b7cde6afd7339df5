"""An etcd client for Python, built on libetcd_client: key-values, watches, leases, locks and cluster administration.

`Client` blocks and may be used from many threads; `AsyncClient` is for asyncio. What goes wrong is raised as an `Error`, or one of
the classes below it.
"""

from ._cluster import discover_srv
from ._config import Settings, setting_names
from ._constants import VERSION as _VERSION
from ._library import lib as _lib
from ._reachability import Reachability
from .aio import AsyncClient
from .auth import AsyncAuth, Auth, RangePermission, RolePaths
from .client import Client
from .codes import Code
from .context import Context
from .errors import (
    ApiError,
    AuthError,
    Busy,
    Canceled,
    Closed,
    ClusterError,
    Compacted,
    CompareFailed,
    ConditionFailed,
    ConnectError,
    DeadlineExceeded,
    DirectoryNotEmpty,
    EndpointError,
    Error,
    EventIndexCleared,
    Forked,
    FutureRevision,
    InvalidArgument,
    InvalidResponse,
    KeyNotFound,
    LeaseLost,
    LeaseNotFound,
    Locked,
    MembersError,
    NodeExists,
    NotDirectory,
    NotFile,
    NotReady,
    Outcome,
    PermissionDenied,
    RoleNotFound,
    Unauthorized,
    Unsupported,
    UserNotFound,
    status_name,
)
from .hook import Hook, HookCall
from .key_values import Batch, Event, KeyValue, KVResponse
from .keys import AsyncKeys, Keys
from .kv import KV, AsyncKV
from .kv_watcher import AsyncKVWatcher, KVWatcher
from .leases import AsyncLeases, Lease, LeaseInfo, Leases
from .locks import AsyncLock, Lock
from .maintenance import Alarm, AlarmType, AsyncMaintenance, KVHash, Maintenance, MemberStatus
from .members import Member, ServerVersion
from .mirror import AsyncMirror, Mirror
from .registration import AsyncRegistration, Registration
from .response import Node, Response
from .sessions import AsyncSession, Session
from .stm import STM, AsyncSTM
from .txn import Txn
from .watcher import AsyncWatcher, Watcher

__version__ = _VERSION

__all__ = [
    "Alarm",
    "AlarmType",
    "ApiError",
    "AsyncAuth",
    "AsyncClient",
    "AsyncKV",
    "AsyncKVWatcher",
    "AsyncKeys",
    "AsyncLeases",
    "AsyncLock",
    "AsyncMaintenance",
    "AsyncMirror",
    "AsyncRegistration",
    "AsyncSTM",
    "AsyncSession",
    "AsyncWatcher",
    "Auth",
    "AuthError",
    "Batch",
    "Busy",
    "Canceled",
    "Client",
    "Closed",
    "ClusterError",
    "Code",
    "Compacted",
    "CompareFailed",
    "ConditionFailed",
    "ConnectError",
    "Context",
    "DeadlineExceeded",
    "DirectoryNotEmpty",
    "EndpointError",
    "Error",
    "Event",
    "EventIndexCleared",
    "Forked",
    "FutureRevision",
    "Hook",
    "HookCall",
    "InvalidArgument",
    "InvalidResponse",
    "KV",
    "KVHash",
    "KVResponse",
    "KVWatcher",
    "KeyNotFound",
    "KeyValue",
    "Keys",
    "Lease",
    "LeaseInfo",
    "LeaseLost",
    "LeaseNotFound",
    "Leases",
    "Lock",
    "Locked",
    "Maintenance",
    "Member",
    "MemberStatus",
    "MembersError",
    "Mirror",
    "Node",
    "NodeExists",
    "NotDirectory",
    "NotFile",
    "NotReady",
    "Outcome",
    "PermissionDenied",
    "RangePermission",
    "Reachability",
    "Registration",
    "Response",
    "RoleNotFound",
    "RolePaths",
    "STM",
    "ServerVersion",
    "Session",
    "Settings",
    "Txn",
    "Unauthorized",
    "Unsupported",
    "UserNotFound",
    "Watcher",
    "build_info",
    "discover_srv",
    "library_version",
    "library_version_number",
    "setting_names",
    "status_name",
]


def build_info() -> str:
    """How the loaded library was built, for bug reports."""
    info: bytes = _lib.etcd_build_info()
    return info.decode()


def library_version() -> str:
    """Of the loaded library, such as "1.2.3"."""
    version: bytes = _lib.etcd_version()
    return version.decode()


def library_version_number() -> int:
    """The same as major * 65536 + minor * 256 + patch."""
    number: int = _lib.etcd_version_number()
    return number
