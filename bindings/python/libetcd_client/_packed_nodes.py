"""Reads the packed block of a response of the keys API, which the header describes at etcd_response_packed."""

import struct
from collections.abc import Callable
from datetime import UTC, datetime
from typing import Any

from ._handle import Handle
from ._library import quick_lib
from ._packed import Memory

#: Makes a node from the fields of a Node, in their order. A value that is not UTF-8 comes as bytes.
type MakeNode[N] = Callable[[str, str | bytes, bool, int, int, int, datetime | None, tuple[N, ...], bool], N]

_HEADER = struct.Struct("=2qQ5q")
_ROW = struct.Struct("=2q2Q6q")
_ABSENT = -1
_IS_DIR = 1
_HAS_EXPIRATION = 2
_IS_TTL_GUESSED = 4


def unpack[N](response: Handle, make: MakeNode[N]) -> dict[str, Any]:
    """The fields of a Response, with the nodes that `make` returns. Children come first, so no depth needs recursion."""
    if not (address := quick_lib.etcd_response_packed(response, None)):
        raise MemoryError("no memory to copy a response")
    block = Memory.from_address(address)
    action_size, id_size, index, more_follow, was_resent, count, node_at, prev_node_at = _HEADER.unpack_from(block)
    action_at = _HEADER.size + count * _ROW.size
    id_at = action_at + action_size
    end = id_end = id_at + id_size
    nodes: list[N] = []
    rows = _ROW.iter_unpack(block[_HEADER.size : action_at])
    for key_size, value_size, created, modified, flags, ttl, seconds, nanoseconds, first_child, child_count in rows:
        middle = end + key_size
        key = block[end:middle].decode("utf-8", "surrogateescape")
        end = middle + value_size
        value = block[middle:end]
        try:  # contextlib.suppress would cost as much as the whole node
            value = value.decode()
        except UnicodeDecodeError:
            pass
        if not (flags or child_count):
            nodes.append(make(key, value, False, created, modified, ttl, None, (), False))
            continue
        expiration = _time_of(seconds, nanoseconds) if flags & _HAS_EXPIRATION else None
        children = tuple(nodes[first_child : first_child + child_count])
        nodes.append(make(key, value, flags & _IS_DIR != 0, created, modified, ttl, expiration, children, flags & _IS_TTL_GUESSED != 0))
    return {
        "action": block[action_at:id_at].decode("utf-8", "replace"),
        "index": index,
        "cluster_id": block[id_at:id_end].decode("utf-8", "replace"),
        "node": None if node_at == _ABSENT else nodes[node_at],
        "prev_node": None if prev_node_at == _ABSENT else nodes[prev_node_at],
        "more_follow": more_follow != 0,
        "was_resent": was_resent != 0,
    }


def _time_of(seconds: int, nanoseconds: int) -> datetime:
    """It makes no timedelta, because that imports a module, which fails in a __del__ at exit."""
    return datetime.fromtimestamp(seconds, UTC).replace(microsecond=nanoseconds // 1000)
