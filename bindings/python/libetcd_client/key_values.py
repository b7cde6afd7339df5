"""What the v3 API returns: key-values, responses and events. All are immutable copies."""

from __future__ import annotations

import struct
from dataclasses import dataclass
from typing import Iterator, Literal, NamedTuple, Optional

from ._constants import EVENT_PUT
from ._handle import Function, Handle, bytes_of
from ._library import lib


class KeyValue(NamedTuple):
    key: bytes
    value: bytes
    version: int  #: the number of puts since the key was created
    create_revision: int
    mod_revision: int  #: what prev_revision compares with
    lease: int  #: 0: none


@dataclass(frozen=True)
class KVResponse:
    """Iterating gives its key-values."""

    revision: int  #: of the store when it answered
    kvs: tuple[KeyValue, ...]  #: those found; for a write with prev_kv, the previous ones
    count: int  #: get: all keys in the range, whatever the limit; delete: the number deleted
    more: bool  #: the limit has left keys out
    succeeded: bool  #: transaction: all comparisons held
    parts: tuple[KVResponse, ...]  #: transaction: the responses of the operations that ran

    # No field, so that equality, repr and astuple do not depend on who has answered.
    _responder = (0, 0, 0)

    @property
    def cluster_id(self) -> str:
        """Of the cluster that has answered, in hexadecimal. Empty for a response from a mirror."""
        return f"{self._responder[0]:x}" if self._responder[0] else ""

    @property
    def member_id(self) -> str:
        """Of the member that has answered, as in `Member.id`. Empty for a response from a mirror."""
        return f"{self._responder[1]:x}" if self._responder[1] else ""

    @property
    def raft_term(self) -> int:
        """Of that member; it rises with each election. 0 for a response from a mirror."""
        return self._responder[2]

    @property
    def kv(self) -> Optional[KeyValue]:
        """The first key-value, if there is one."""
        return self.kvs[0] if self.kvs else None

    @property
    def value(self) -> Optional[bytes]:
        """The first value, if there is one."""
        return self.kvs[0].value if self.kvs else None

    def __iter__(self) -> Iterator[KeyValue]:
        return iter(self.kvs)


class Event(NamedTuple):
    type: Literal["put", "delete"]
    kv: KeyValue  #: for a delete, only the key and the mod revision
    prev_kv: Optional[KeyValue]  #: with the option prev_kv


@dataclass(frozen=True)
class Batch:
    """All changes of one or more revisions. Iterating gives its events."""

    events: tuple[Event, ...]
    revision: int  #: the after_revision with which another watch continues
    is_state: bool  #: the events are all keys of the range, and replace what was known

    def __iter__(self) -> Iterator[Event]:
        return iter(self.events)


def copy_kv(kv: Optional[int]) -> Optional[KeyValue]:
    if not kv:
        return None
    return KeyValue(
        bytes_of(lib.etcd_kv_key, kv),
        bytes_of(lib.etcd_kv_value, kv),
        lib.etcd_kv_version(kv),
        lib.etcd_kv_create_revision(kv),
        lib.etcd_kv_mod_revision(kv),
        lib.etcd_kv_lease(kv),
    )


def responder_of(response: object) -> tuple[int, int, int]:
    return lib.etcd_kv_response_cluster_id(response), lib.etcd_kv_response_member_id(response), lib.etcd_kv_response_raft_term(response)


def copy_response(response: object, responder: Optional[tuple[int, int, int]] = None) -> KVResponse:
    parts = (lib.etcd_kv_response_part(response, index) for index in range(lib.etcd_kv_response_part_count(response)))
    copy = KVResponse(
        revision=lib.etcd_kv_response_revision(response),
        kvs=tuple(kv for _, kv in _unpack(lib.etcd_kv_response_packed, response, lib.etcd_kv_response_len(response), "=6q")),
        count=lib.etcd_kv_response_count(response),
        more=lib.etcd_kv_response_more(response),
        succeeded=lib.etcd_kv_response_succeeded(response),
        parts=tuple(copy_response(part, responder) for part in parts),
    )
    if responder is not None:
        object.__setattr__(copy, "_responder", responder)
    return copy


def copy_batch(batch: Handle, prev_kv: bool) -> Batch:
    events = tuple(
        Event("put" if kind == EVENT_PUT else "delete", kv, copy_kv(lib.etcd_kv_events_prev_kv(batch, index)) if prev_kv else None)
        for index, (kind, kv) in enumerate(_unpack(lib.etcd_kv_events_packed, batch, lib.etcd_kv_events_len(batch), "=7q"))
    )
    return Batch(events, lib.etcd_kv_events_revision(batch), lib.etcd_kv_events_is_state(batch))


def _unpack(packed: Function, handle: object, count: int, row_format: str) -> Iterator[tuple[int, KeyValue]]:
    """Yields the first number of each row, and its key-value. The block has a row for each, and then all keys and values."""
    if count == 0:
        return
    block = bytes_of(packed, handle)
    if not block:
        raise MemoryError(f"no memory to copy {count} key-values")
    start = count * struct.calcsize(row_format)
    for row in struct.iter_unpack(row_format, block[:start]):
        middle = start + row[-6]
        end = middle + row[-5]
        yield row[0], KeyValue(block[start:middle], block[middle:end], *row[-4:])
        start = end
