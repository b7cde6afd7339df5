"""The answer to a call about keys, or an event of a watch."""
from dataclasses import dataclass, fields
from datetime import datetime
from typing import Any, Iterable, Iterator, Optional, Union

from ._handle import Handle
from ._packed import decoded
from ._packed_nodes import unpack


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
        binary: Optional[bytes] = vars(self).get("_binary")
        return self.value.encode("utf-8", "surrogateescape") if binary is None else binary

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


class _DecodedOnUse:
    """Stands in for `value` in a node that has only `_binary`. Decoding such bytes takes ten times as long as getting them."""

    def __get__(self, node: Optional[Node], _kind: type) -> Any:
        if node is None:
            return self
        value = vars(node)["value"] = decoded(vars(node)["_binary"])
        return value


# Not in the class, where it would be the default of the field.
setattr(Node, "value", _DecodedOnUse())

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
    """A copy of an etcd_response, which stays the caller's."""
    response = object.__new__(Response)
    response.__dict__.update(unpack(handle, _node))
    return response


def _node(
    key: str,
    value: Union[str, bytes],
    is_dir: bool,
    created_index: int,
    modified_index: int,
    ttl: int,
    expiration: Optional[datetime],
    nodes: tuple[Node, ...],
    ttl_is_guessed: bool,
) -> Node:
    """The constructor of a frozen dataclass takes three times as long."""
    node = object.__new__(Node)
    own = node.__dict__
    own["key"] = key
    own["value" if type(value) is str else "_binary"] = value
    own["is_dir"] = is_dir
    own["created_index"] = created_index
    own["modified_index"] = modified_index
    own["ttl"] = ttl
    own["expiration"] = expiration
    own["nodes"] = nodes
    own["ttl_is_guessed"] = ttl_is_guessed
    return node
