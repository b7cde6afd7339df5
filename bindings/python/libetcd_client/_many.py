"""The calls of `client.kv` that take a list of keys."""

from array import array
from collections.abc import Iterable, Mapping
from contextlib import suppress
from ctypes import c_char_p, c_void_p, sizeof
from functools import partial
from itertools import accumulate
from typing import Any

from ._arguments import AnyLease, Seconds, Value, sized
from ._calls import Call, ClientPart
from ._guards import OMITTED
from ._handle import Handle
from ._invoke import obtain
from ._kv_options import GetOptions, PutOptions, get_options, put_options
from ._library import lib, quick_lib
from ._packed import columns, copy_block, named_tuples
from .context import Context
from .errors import Error, Outcome
from .key_values import KeyValue, KVResponse
from .locks import LockBase

_WORD = "Q" if sizeof(c_void_p) == 8 else "I"
_SINGLE = str, bytes, bytearray, memoryview


class _Words:
    """An array of pointers or lengths as an argument. It keeps alive what the pointers refer to."""

    def __init__(self, numbers: Iterable[int], target: bytes = b"") -> None:
        self._numbers, self._target = array(_WORD, numbers), target
        self._as_parameter_ = c_void_p(self._numbers.buffer_info()[0])


def _encoded(name: str, items: list[Any]) -> list[bytes]:
    """Lists of one type need no loop in Python."""
    kinds = set(map(type, items))
    if kinds <= {bytes}:
        return items
    if kinds == {str}:
        with suppress(UnicodeEncodeError):
            return list(map(str.encode, items))
    return [sized(f"{name}[{index}]", item)[0] for index, item in enumerate(items)]


def _pointers_and_lengths(name: str, items: list[Value]) -> tuple[_Words, _Words]:
    encoded = _encoded(name, items)
    joined, lengths = b"".join(encoded), list(map(len, encoded))
    # `ctypes.cast` would make a cycle, which keeps the buffer until a garbage collection.
    address = c_void_p.from_buffer(c_char_p(joined)).value
    return _Words(accumulate(lengths, initial=address), joined), _Words(lengths)


def get_many(
    self: ClientPart,
    keys: Iterable[Value],
    *,
    revision: int | None = None,
    serializable: bool = False,
    keys_only: bool = False,
    context: Context | None = None,
    timeout: Seconds | None = None,
) -> Call[list[KeyValue | None]]:
    """Reads any number of keys at one revision. The list has a KeyValue for each key in order, or None if it is missing.

    `timeout` limits the whole call. Without it, each request has the client's request timeout.
    """
    if isinstance(keys, _SINGLE):
        raise TypeError(f"keys: has to be an iterable of keys, not {type(keys).__name__}; for one key, call get")
    listed = list(keys)
    options: GetOptions = {"revision": revision, "serializable": serializable, "keys_only": keys_only}
    arguments = *_pointers_and_lengths("keys", listed), len(listed), get_options(options)
    return self._request(lib.etcd_kv_get_many_async, partial(_take_found, self._core.decode), context, timeout, *arguments)


def _take_found(decode: bool, future: Handle) -> list[KeyValue | None]:
    with obtain(lib.etcd_future_take_kv_response, future, free=lib.etcd_kv_response_free) as response:
        if not (count := quick_lib.etcd_kv_response_len(response)):
            return []
        block = copy_block(quick_lib.etcd_kv_response_packed, response, count)
    return [kv if kv.key else None for kv in named_tuples(KeyValue, *columns(block, count, 6, decode))]


# The key type of a Mapping is invariant, so Mapping[Value, Value] would refuse a dict[str, str].
def _split[Key: Value](mapping: Mapping[Key, Value] | Iterable[tuple[Value, Value]]) -> tuple[list[Value], list[Value]]:
    if isinstance(mapping, _SINGLE):
        raise TypeError(f"mapping: has to be a mapping or an iterable of pairs, not {type(mapping).__name__}")
    keys: list[Value] = []
    values: list[Value] = []
    pairs: Iterable[Any] = mapping.items() if isinstance(mapping, Mapping) else mapping
    for pair in pairs:
        try:
            if isinstance(pair, _SINGLE):  # a text of two characters would pass for a pair
                raise TypeError
            key, value = pair
        except (TypeError, ValueError):
            raise TypeError(f"mapping: the item at index {len(keys)} is not a pair of a key and a value") from None
        keys.append(key)
        values.append(value)
    return keys, values


def _given(lease: AnyLease, lock: LockBase) -> PutOptions:
    given: PutOptions = {} if lease is OMITTED else {"lease": lease}
    if lock is not OMITTED:
        given["lock"] = lock
    return given


def _put_call(
    kv: ClientPart, keys: list[Value], values: list[Value], given: PutOptions, context: Context | None, timeout: Seconds | None
) -> Call[KVResponse]:
    options = put_options(given)
    arguments = *_pointers_and_lengths("keys", keys), *_pointers_and_lengths("values", values), len(keys), options
    return kv._request(lib.etcd_kv_put_many_async, kv._core.take_response, context, timeout, *arguments)


def _divide(keys: list[Value], error: Exception) -> None:
    """Gives the error its three lists. A TypeError comes before anything is sent."""
    written, maybe = error._written_counts if isinstance(error, Error) else (0, 0)
    if isinstance(error, Error) and error.outcome != Outcome.NOT_APPLIED and not written and not maybe:
        maybe = len(keys)
    vars(error).update(written=keys[:written], maybe_written=keys[written : written + maybe], not_written=keys[written + maybe :])


def put_many[Key: Value](
    self: ClientPart,
    mapping: Mapping[Key, Value] | Iterable[tuple[Value, Value]],
    *,
    lease: AnyLease = OMITTED,
    lock: LockBase = OMITTED,
    context: Context | None = None,
    timeout: Seconds | None = None,
) -> KVResponse:
    """Writes any number of keys in their order. The response has the revision of the last.

    It is not atomic: an error has the keys in its lists `written`, `maybe_written` and `not_written`.
    A KeyboardInterrupt has none, and any of the keys may then have been written.
    Once `lock` is no longer held, it writes no further key, and raises LeaseLost.
    `timeout` limits the whole call. Without it, each request has the client's request timeout.
    """
    keys: list[Value] = []
    try:
        keys, values = _split(mapping)
        return self._core.wait(_put_call(self, keys, values, _given(lease, lock), context, timeout))
    except (Error, TypeError) as error:
        _divide(keys, error)
        raise


async def put_many_async[Key: Value](
    self: ClientPart,
    mapping: Mapping[Key, Value] | Iterable[tuple[Value, Value]],
    *,
    lease: AnyLease = OMITTED,
    lock: LockBase = OMITTED,
    context: Context | None = None,
    timeout: Seconds | None = None,
) -> KVResponse:
    """As KV.put_many. After a cancellation of the task, any of the keys may have been written."""
    keys: list[Value] = []
    try:
        keys, values = _split(mapping)
        return await self._core.wait_async(_put_call(self, keys, values, _given(lease, lock), context, timeout))
    except (Error, TypeError) as error:
        _divide(keys, error)
        raise
