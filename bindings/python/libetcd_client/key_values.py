"""What the v3 API returns: key-values, responses and events. All are immutable copies."""

import struct
from dataclasses import dataclass
from itertools import repeat
from typing import Any, Iterator, Literal, NamedTuple, Optional, Union, overload

from ._constants import EVENT_DELETE, EVENT_PUT
from ._handle import bytes_of
from ._library import quick_lib
from ._packed import columns, copy_block, decoded, named_tuples

_EVENT_TYPES = {EVENT_PUT: "put", EVENT_DELETE: "delete"}
_KV_ROW, _EVENT_ROW = struct.Struct("=6q"), struct.Struct("=7q")


class KeyValue(NamedTuple):
    """With `decode=True`, key and value are str."""

    key: bytes
    value: bytes
    version: int  #: the number of puts since the key was created
    create_revision: int
    mod_revision: int  #: what prev_revision compares with
    lease: int  #: 0: none


@dataclass(frozen=True)
class KVResponse:
    """A sequence of its key-values. Test `succeeded`, `value` or `count`: `if response:` raises TypeError where True would mislead."""

    revision: int  #: of the store when it answered
    kvs: tuple[KeyValue, ...]  #: those found; for a write with prev_kv, the previous ones
    count: int  #: get: all keys in the range, whatever the limit; delete: the number deleted
    more: bool  #: the limit has left keys out
    succeeded: bool  #: transaction: all comparisons held
    parts: tuple[KVResponse, ...]  #: transaction: the responses of the operations that ran

    # No field, so that equality, repr and astuple do not depend on who has answered.
    _responder = (0, 0, 0)
    _is_search = False  # for keys, as a get or a delete is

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
        packed = vars(self).get("_packed")
        return iter(self.kvs) if packed is None else named_tuples(KeyValue, *columns(*packed))

    def __len__(self) -> int:
        packed = vars(self).get("_packed")
        return len(self.kvs) if packed is None else int(packed[1])

    @overload
    def __getitem__(self, index: int) -> KeyValue: ...

    @overload
    def __getitem__(self, index: slice) -> tuple[KeyValue, ...]: ...

    def __getitem__(self, index: Union[int, slice]) -> Union[KeyValue, tuple[KeyValue, ...]]:
        return self.kvs[index]

    def __bool__(self) -> bool:
        if not self.succeeded:
            raise TypeError("the response of a transaction whose comparison has failed is neither true nor false; test response.succeeded")
        if self._is_search and not self.count:
            raise TypeError("a response that has found no key is neither true nor false; test response.count or response.value")
        return True

    def to_dict(self) -> dict[Any, Any]:
        """The keys and their values. For a large range this is much faster than a loop."""
        packed = vars(self).get("_packed")
        return {kv.key: kv.value for kv in self.kvs} if packed is None else dict(zip(*columns(*packed)[:2]))


class _UnpackedOnUse:
    """Stands in for `kvs` in a response that has only `_packed`, the arguments of `columns`."""

    def __get__(self, response: Optional[KVResponse], _kind: type) -> Any:
        if response is None:
            return self
        kvs = vars(response)["kvs"] = tuple(response)
        vars(response).pop("_packed", None)
        return kvs


# Not in the class, where it would be the default of the field.
setattr(KVResponse, "kvs", _UnpackedOnUse())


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


def decoded_kv(kv: Any) -> KeyValue:
    fields: Any = decoded(kv.key), decoded(kv.value), *kv[2:]
    return KeyValue(*fields)


def copy_kv(kv: Optional[int], decode: bool = False) -> Optional[KeyValue]:
    if not kv:
        return None
    copy = KeyValue(
        bytes_of(quick_lib.etcd_kv_key, kv),
        bytes_of(quick_lib.etcd_kv_value, kv),
        quick_lib.etcd_kv_version(kv),
        quick_lib.etcd_kv_create_revision(kv),
        quick_lib.etcd_kv_mod_revision(kv),
        quick_lib.etcd_kv_lease(kv),
    )
    return decoded_kv(copy) if decode else copy


def responder_of(response: object) -> tuple[int, int, int]:
    return (
        quick_lib.etcd_kv_response_cluster_id(response),
        quick_lib.etcd_kv_response_member_id(response),
        quick_lib.etcd_kv_response_raft_term(response),
    )


def copy_response(response: object, decode: bool, is_search: bool, responder: tuple[int, int, int] = (0, 0, 0)) -> KVResponse:
    copy = object.__new__(KVResponse)  # its constructor would need the key-values
    fields = vars(copy)
    fields.update(
        revision=quick_lib.etcd_kv_response_revision(response),
        count=quick_lib.etcd_kv_response_count(response),
        more=quick_lib.etcd_kv_response_more(response),
        succeeded=is_search or quick_lib.etcd_kv_response_succeeded(response),
        parts=(),
        _responder=responder,
        _is_search=is_search,
    )
    if not is_search and (count := quick_lib.etcd_kv_response_part_count(response)):
        parts = map(quick_lib.etcd_kv_response_part, repeat(response), range(count))
        fields["parts"] = tuple(_copy_part(part, decode, responder) for part in parts)
    count = quick_lib.etcd_kv_response_len(response)
    if count == 0:
        fields["kvs"] = ()
    elif count == 1:
        fields["kvs"] = (_single(copy_block(quick_lib.etcd_kv_response_packed, response, 1), _KV_ROW, decode)[1],)
    else:
        fields["_packed"] = copy_block(quick_lib.etcd_kv_response_packed, response, count), count, 6, decode
    return copy


def _copy_part(part: object, decode: bool, responder: tuple[int, int, int]) -> KVResponse:
    """A part does not tell its operation, so any could be a search."""
    copy = copy_response(part, decode, False, responder)
    vars(copy)["_is_search"] = True
    return copy


def copy_batch(batch: object, prev_kv: bool, decode: bool) -> Batch:
    count = quick_lib.etcd_kv_events_len(batch)
    events: tuple[Event, ...] = ()
    if count == 1 and not prev_kv:
        kind, kv = _single(copy_block(quick_lib.etcd_kv_events_packed, batch, 1), _EVENT_ROW, decode)
        events = (tuple.__new__(Event, (_EVENT_TYPES[kind], kv, None)),)
    elif count:
        kinds, *fields = columns(copy_block(quick_lib.etcd_kv_events_packed, batch, count), count, 7, decode)
        previous = (copy_kv(quick_lib.etcd_kv_events_prev_kv(batch, index), decode) for index in range(count)) if prev_kv else repeat(None)
        events = tuple(named_tuples(Event, map(_EVENT_TYPES.get, kinds), named_tuples(KeyValue, *fields), previous))
    return Batch(events, quick_lib.etcd_kv_events_revision(batch), quick_lib.etcd_kv_events_is_state(batch))


def _single(block: bytes, row: struct.Struct, decode: bool) -> tuple[int, KeyValue]:
    """The first number and the key-value of a block that has only one, for which `columns` takes too long to set up."""
    numbers = row.unpack_from(block)
    middle = row.size + numbers[-6]
    kv = tuple.__new__(KeyValue, (block[row.size : middle], block[middle : middle + numbers[-5]], *numbers[-4:]))
    return numbers[0], decoded_kv(kv) if decode else kv
