"""Maintenance of a cluster: `client.maintenance`."""

import enum
import os
from ctypes import byref, c_int64, c_uint32
from dataclasses import dataclass
from typing import Callable, Literal, Optional, Union

from . import _constants
from ._arguments import Seconds, choice, integer, optional_text, text
from ._calls import Call, ClientPart, awaitable, blocking
from ._handle import Handle
from ._invoke import invoke, obtain
from ._library import lib
from ._progress import reporting
from ._request import take_nothing, take_text
from ._threaded import Threaded
from .context import Context
from .members import strings

_DOWNGRADES = {"validate": _constants.DOWNGRADE_VALIDATE, "enable": _constants.DOWNGRADE_ENABLE, "cancel": _constants.DOWNGRADE_CANCEL}


@dataclass(frozen=True)
class MemberStatus:
    """Sizes are in bytes. What an older etcd does not report is 0 or empty."""

    member_id: str
    cluster_id: str
    leader_id: str
    version: str
    storage_version: str
    revision: int
    db_size: int
    db_size_in_use: int
    db_quota: int
    raft_index: int
    raft_term: int
    raft_applied_index: int
    is_learner: bool
    is_downgrading: bool
    downgrade_version: str
    errors: tuple[str, ...]


@dataclass(frozen=True)
class KVHash:
    hash: int
    revision: int
    compact_revision: int


class AlarmType(enum.IntEnum):
    NOSPACE = _constants.ALARM_NOSPACE
    CORRUPT = _constants.ALARM_CORRUPT


@dataclass(frozen=True)
class Alarm:
    member_id: str
    type: int  #: compare it with AlarmType


def _status(
    self: ClientPart, endpoint: Optional[str] = None, *, context: Optional[Context] = None, timeout: Optional[Seconds] = None
) -> Call[MemberStatus]:
    def take(future: Handle) -> MemberStatus:
        with obtain(lib.etcd_future_take_member_status, future, free=lib.etcd_member_status_free) as status:
            return MemberStatus(
                member_id=lib.etcd_member_status_member_id(status).decode(),
                cluster_id=lib.etcd_member_status_cluster_id(status).decode(),
                leader_id=lib.etcd_member_status_leader_id(status).decode(),
                version=lib.etcd_member_status_version(status).decode(),
                storage_version=lib.etcd_member_status_storage_version(status).decode(),
                revision=lib.etcd_member_status_revision(status),
                db_size=lib.etcd_member_status_db_size(status),
                db_size_in_use=lib.etcd_member_status_db_size_in_use(status),
                db_quota=lib.etcd_member_status_db_quota(status),
                raft_index=lib.etcd_member_status_raft_index(status),
                raft_term=lib.etcd_member_status_raft_term(status),
                raft_applied_index=lib.etcd_member_status_raft_applied_index(status),
                is_learner=lib.etcd_member_status_is_learner(status),
                is_downgrading=lib.etcd_member_status_is_downgrading(status),
                downgrade_version=lib.etcd_member_status_downgrade_version(status).decode(),
                errors=strings(lib.etcd_member_status_errors(status)),
            )

    return self._request(lib.etcd_maintenance_status_async, take, context, timeout, optional_text("endpoint", endpoint))


def _defragment(self: ClientPart, endpoint: str, *, context: Optional[Context] = None, timeout: Optional[Seconds] = None) -> Call[None]:
    """Returns a member's free space to its file system. By default there is no limit."""
    return self._request(lib.etcd_maintenance_defragment_async, take_nothing, context, timeout, text("endpoint", endpoint))


def _hash_kv(
    self: ClientPart,
    endpoint: Optional[str] = None,
    *,
    revision: int = 0,
    context: Optional[Context] = None,
    timeout: Optional[Seconds] = None,
) -> Call[KVHash]:
    """Hashes a member's history up to a revision; 0 is the newest."""
    arguments = optional_text("endpoint", endpoint), integer("revision", revision)

    def take(future: Handle) -> KVHash:
        digest, hashed, compacted = c_uint32(), c_int64(), c_int64()
        invoke(lib.etcd_future_take_hash, future, byref(digest), byref(hashed), byref(compacted))
        return KVHash(digest.value, hashed.value, compacted.value)

    return self._request(lib.etcd_maintenance_hash_kv_async, take, context, timeout, *arguments)


def _alarms(self: ClientPart, *, context: Optional[Context] = None, timeout: Optional[Seconds] = None) -> Call[list[Alarm]]:
    def take(future: Handle) -> list[Alarm]:
        with obtain(lib.etcd_future_take_alarms, future, free=lib.etcd_alarms_free) as alarms:
            indexes = range(lib.etcd_alarms_len(alarms))
            return [Alarm(lib.etcd_alarms_member_id(alarms, index).decode(), lib.etcd_alarms_type(alarms, index)) for index in indexes]

    return self._request(lib.etcd_maintenance_alarms_async, take, context, timeout)


def _disarm(
    self: ClientPart,
    member_id: Optional[str] = None,
    type: int = _constants.ALARM_NONE,
    *,
    context: Optional[Context] = None,
    timeout: Optional[Seconds] = None,
) -> Call[None]:
    """Clears an alarm; without arguments, all."""
    arguments = optional_text("member_id", member_id), integer("type", type, 32)
    return self._request(lib.etcd_maintenance_disarm_async, take_nothing, context, timeout, *arguments)


def _move_leader(self: ClientPart, member_id: str, *, context: Optional[Context] = None, timeout: Optional[Seconds] = None) -> Call[None]:
    return self._request(lib.etcd_maintenance_move_leader_async, take_nothing, context, timeout, text("member_id", member_id))


def _downgrade(
    self: ClientPart,
    action: Literal["validate", "enable", "cancel"],
    version: Optional[str] = None,
    *,
    context: Optional[Context] = None,
    timeout: Optional[Seconds] = None,
) -> Call[str]:
    """Checks, starts or cancels a downgrade to a version such as "3.6". Returns the cluster's version."""
    arguments = choice("action", action, _DOWNGRADES), optional_text("version", version)
    return self._request(lib.etcd_maintenance_downgrade_async, take_text, context, timeout, *arguments)


def _snapshot(
    self: ClientPart,
    endpoint: str,
    path: Union[str, os.PathLike[str]],
    *,
    progress: Optional[Callable[[int, int], object]] = None,
    context: Optional[Context] = None,
    timeout: Optional[Seconds] = None,
) -> Call[None]:
    """Saves a member's database. The file is complete or absent. By default there is no limit.

    `progress` gets the bytes received and remaining, on another thread. If it raises, the call is cancelled and raises the same.
    """
    arguments = text("endpoint", endpoint), text("path", os.fspath(path))

    def run(limit: Handle) -> None:
        with reporting(progress, limit, self._core) as callback:
            invoke(lib.etcd_maintenance_snapshot, self._handle, limit, *arguments, *callback)

    return Threaded(run, context, timeout)


class Maintenance(ClientPart):
    """`endpoint` is the URL of a member. None means the first of the client's that answers."""

    status = blocking(_status)
    defragment = blocking(_defragment)
    hash_kv = blocking(_hash_kv)
    alarms = blocking(_alarms)
    disarm = blocking(_disarm)
    move_leader = blocking(_move_leader)
    downgrade = blocking(_downgrade)
    snapshot = blocking(_snapshot)


class AsyncMaintenance(ClientPart):
    """Maintenance for asyncio."""

    status = awaitable(_status)
    defragment = awaitable(_defragment)
    hash_kv = awaitable(_hash_kv)
    alarms = awaitable(_alarms)
    disarm = awaitable(_disarm)
    move_leader = awaitable(_move_leader)
    downgrade = awaitable(_downgrade)
    snapshot = awaitable(_snapshot)
