"""The answer to a call about keys, or an event of a watch."""
from __future__ import annotations

import base64
import json
import re
from ctypes import byref, c_int32, c_int64
from dataclasses import dataclass, fields
from datetime import datetime, timezone
from typing import Any, Iterable, Iterator, Optional, Union

from ._handle import Handle, bytes_of
from ._library import lib
from ._packed import decoded


@dataclass(frozen=True)
class Node:
    """A key or a directory.

    Key and value are texts. Bytes that are not UTF-8, which etcd v3 can hold, are lone surrogates in them, as in the names of
    files that os.listdir gives: set and prev_value take such a text back as the same bytes, and value_bytes has them as bytes.
    """

    key: str
    value: str  #: any text, NUL too; empty for a directory and after a delete
    is_dir: bool
    created_index: int
    modified_index: int  #: what prev_index compares with
    ttl: int  #: the seconds that are left; 0: none
    expiration: Optional[datetime]  #: by the server's clock
    nodes: tuple[Node, ...]  #: the children of a directory
    #: etcd has not told what is left, as for a past event over v3. `ttl` is then the whole TTL, or 0 if that is unknown too.
    #: Do not write such a TTL back, or plan a renewal by it, but read the key again.
    ttl_is_guessed: bool = False

    @property
    def value_bytes(self) -> bytes:
        """The value as it is in etcd."""
        return self.value.encode("utf-8", "surrogateescape")

    # A tree may have 4,095 levels, which is too many for the recursive methods that a dataclass would get.

    def __eq__(self, other: object) -> bool:
        return list(_rows(self)) == list(_rows(other)) if isinstance(other, Node) and type(other) is type(self) else NotImplemented

    def __hash__(self) -> int:
        return hash(tuple(_rows(self)))

    def __repr__(self) -> str:
        pieces: list[str] = []
        pending: list[Union[Node, str]] = [self]
        while pending:
            if isinstance(one := pending.pop(), str):
                pieces.append(one)
                continue
            own = "".join(f"{field.name}={getattr(one, field.name)!r}, " for field in fields(Node) if field.name != "nodes")
            pieces.append(f"{type(one).__qualname__}({own}nodes=(")
            pending.append(",))" if len(one.nodes) == 1 else "))")
            pending += [piece for child in reversed(one.nodes) for piece in (", ", child)][1:]
        return "".join(pieces)

    def __reduce_ex__(self, protocol: Any) -> Any:
        return (_tree, (list(_rows(self)),)) if type(self) is Node and self.nodes else super().__reduce_ex__(protocol)


#: The fields of a node, with the number of its children in place of them
_Row = tuple[str, str, bool, int, int, int, Optional[datetime], int, bool]


def _rows(root: Node) -> Iterator[_Row]:
    """Each node comes before its children, and the last of these first."""
    pending = [root]
    while pending:
        node = pending.pop()
        yield (
            node.key,
            node.value,
            node.is_dir,
            node.created_index,
            node.modified_index,
            node.ttl,
            node.expiration,
            len(node.nodes),
            node.ttl_is_guessed,
        )
        pending += node.nodes


def _tree(rows: Iterable[_Row]) -> Node:
    """The inverse of `_rows`."""
    built: list[Node] = []
    for row in reversed(list(rows)):
        first_child = len(built) - row[-2]
        built[first_child:] = [Node(*row[:-2], tuple(built[first_child:]), row[-1])]
    return built[0]


@dataclass(frozen=True)
class Response:
    action: str  #: get, set, create, update, delete, compareAndSwap, compareAndDelete, expire, resync
    index: int  #: of etcd's store when it answered
    cluster_id: str
    node: Optional[Node]  #: None: absent, as with no_value_on_success
    prev_node: Optional[Node]  #: None: there was none
    #: Of an event: another one with the same modified_index follows, as after a transaction of etcd v3. Remember an index to go on
    #: after (after_index) where it is false.
    more_follow: bool = False
    was_resent: bool = False  #: the write was sent again, so prev_node may be its own first attempt


def copy_of(handle: Handle) -> Response:
    """A copy of an etcd_response, which stays the caller's. It comes as JSON, because calls of C are slow."""
    try:
        document: dict[str, Any] = json.loads(bytes_of(lib.etcd_response_json, handle))
        node, prev_node = _node(document.get("node")), _node(document.get("prevNode"))
    except RecursionError:
        return _deep_copy_of(handle)
    return Response(
        action=document["action"],
        index=document.get("index", 0),
        cluster_id=document.get("clusterID", ""),
        node=node,
        prev_node=prev_node,
        more_follow=document.get("moreFollow", False),
        was_resent=lib.etcd_response_was_resent(handle),
    )


def _deep_copy_of(handle: Handle) -> Response:
    """For a listing with more levels than Python's parser of JSON can read."""
    node, prev_node = lib.etcd_response_node(handle), lib.etcd_response_prev_node(handle)
    return Response(
        action=lib.etcd_response_action_name(handle).decode(),
        index=lib.etcd_response_index(handle),
        cluster_id=lib.etcd_response_cluster_id(handle).decode(),
        node=_tree(_rows_in_library(node)) if node else None,
        prev_node=_tree(_rows_in_library(prev_node)) if prev_node else None,
        more_follow=lib.etcd_response_more_follow(handle),
        was_resent=lib.etcd_response_was_resent(handle),
    )


def _rows_in_library(root: int) -> Iterator[_Row]:
    pending = [root]
    while pending:
        node, seconds, nanoseconds, expiration = pending.pop(), c_int64(), c_int32(), None
        if lib.etcd_node_expiration(node, byref(seconds), byref(nanoseconds)):
            expiration = datetime.fromtimestamp(seconds.value, timezone.utc).replace(microsecond=nanoseconds.value // 1000)
        count = lib.etcd_node_child_count(node)
        yield (
            decoded(bytes_of(lib.etcd_node_key, node)),
            decoded(bytes_of(lib.etcd_node_value, node)),
            lib.etcd_node_is_dir(node),
            lib.etcd_node_created_index(node),
            lib.etcd_node_modified_index(node),
            lib.etcd_node_ttl(node),
            expiration,
            count,
            lib.etcd_node_ttl_is_guessed(node),
        )
        pending += [lib.etcd_node_child(node, index) for index in range(count)]


def _node(document: Optional[dict[str, Any]]) -> Optional[Node]:
    return None if document is None else _present(document)


def _present(document: dict[str, Any]) -> Node:
    return Node(
        key=_text(document, "key"),
        value=_text(document, "value"),
        is_dir=document.get("dir", False),
        created_index=document.get("createdIndex", 0),
        modified_index=document.get("modifiedIndex", 0),
        ttl=document.get("ttl", 0),
        expiration=_time(document.get("expiration")),
        nodes=tuple(_present(child) for child in document.get("nodes") or ()),
        ttl_is_guessed=document.get("ttlIsGuessed", False),
    )


def _text(document: dict[str, Any], name: str) -> str:
    binary = document.get(f"{name}Base64")
    if binary is None:
        return str(document.get(name, ""))
    return base64.b64decode(binary).decode("utf-8", "surrogateescape")


def _time(text: Optional[str]) -> Optional[datetime]:
    """RFC 3339 in UTC, of whose nanoseconds datetime holds the first six digits."""
    if not text:
        return None
    seconds, fraction = re.fullmatch(r"([^.Z]+)(?:\.(\d+))?Z", text).groups("0")  # type: ignore[union-attr]
    moment = datetime.fromisoformat(seconds).replace(tzinfo=timezone.utc)  # strptime imports, which fails at exit
    return moment.replace(microsecond=int(fraction[:6].ljust(6, "0")))
