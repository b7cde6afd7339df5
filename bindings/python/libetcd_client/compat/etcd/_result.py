"""What a call about keys returns."""

from collections.abc import Iterator, Mapping
from datetime import datetime
from itertools import repeat
from typing import Any

from ... import Context, Keys, Node, Response
from ..._arguments import text
from ..._handle import Handle
from ..._invoke import obtain
from ..._library import lib
from ..._options import get_options
from ..._packed import decoded
from ..._packed_nodes import unpack

REMOVALS = frozenset({"delete", "compareAndDelete", "expire"})
_COMPARED = "key", "value", "expiration", "ttl", "modifiedIndex", "createdIndex", "newKey", "dir"


class EtcdResult:
    """A key or a directory, with the `action` that has led to it. What it does not have, such as a directory's `value`, is None.

    `node` and `prevNode` are dicts in the form of etcd v2's JSON.
    """

    action: str | None
    key: Any
    value: Any
    expiration: str | None
    ttl: int | None
    modifiedIndex: Any
    createdIndex: Any
    newKey: bool
    dir: bool
    etcd_index: int  #: the store's index at the time of the answer; the results of `leaves` have none
    raft_index: int | None  #: None, because the library does not report it
    _ttl_is_guessed: bool = False
    # Programs read these two in spite of their names, and test `_prev_node` with hasattr.
    _children: list[Mapping[str, Any]]
    _prev_node: EtcdResult

    def __init__(
        self, action: str | None = None, node: Mapping[str, Any] | None = None, prevNode: Mapping[str, Any] | None = None, **kwdargs: Any
    ) -> None:
        node = node or {}
        own = self.__dict__  # `__setattr__` would take most of the time of a listing
        own["action"] = action
        own["key"] = node.get("key")
        own["value"] = node.get("value")
        own["expiration"] = node.get("expiration")
        own["ttl"] = node.get("ttl")
        if node.get("ttlIsGuessed"):
            own["_ttl_is_guessed"] = True
        own["modifiedIndex"] = node.get("modifiedIndex")
        own["createdIndex"] = node.get("createdIndex")
        own["newKey"] = node.get("newKey", False)
        own["dir"] = node.get("dir", False)
        own["_children"] = node.get("nodes", []) if own["dir"] else []
        if prevNode:
            own["_prev_node"] = EtcdResult(node=prevNode)
            own["dir"] = self.dir or self._prev_node.dir

    def parse_headers(self, response: Any) -> None:
        """Takes the two indexes from an HTTP response of urllib3."""
        headers = response.getheaders()
        self.etcd_index, self.raft_index = (int(headers.get(f"x-{name}-index", 1)) for name in ("etcd", "raft"))

    def get_subtree(self, leaves_only: bool = False) -> Iterator[EtcdResult]:
        """Yields this result and all below it, each directory before its contents. `leaves_only` skips those that have children."""
        # Without recursion, because a key may have more levels than Python has frames.
        levels: list[Iterator[EtcdResult]] = [iter([self])]
        while levels:
            for result in levels[-1]:
                if not (leaves_only and result._children):
                    yield result
                if result._children:
                    levels.append(map(EtcdResult, repeat(None), result._children))
                    break
            else:
                levels.pop()

    @property
    def leaves(self) -> Iterator[EtcdResult]:
        """Everything without children, at any depth that was read. A key or an empty directory yields itself."""
        return self.get_subtree(leaves_only=True)

    @property
    def children(self) -> Iterator[EtcdResult]:
        """Another name for `leaves`."""
        return self.leaves

    def __setattr__(self, name: str, value: Any) -> None:
        # A TTL that the program has chosen is no guess, even if it is the same number.
        if name == "ttl" and self._ttl_is_guessed:
            del self._ttl_is_guessed
        super().__setattr__(name, value)

    def __eq__(self, other: object) -> bool:
        return type(other) is type(self) and all(getattr(self, name) == getattr(other, name) for name in _COMPARED)

    def __repr__(self) -> str:
        try:
            return f"{type(self)}({vars(self)!r})"
        except RecursionError:  # a listing can have more levels than Python can print
            return f"{type(self)}({vars(self) | {'_children': ...}!r})"


def result_of(response: Response) -> EtcdResult:
    """For a write or an event, whose nodes have no children."""
    node = _document_of(response.node)
    if node is not None and response.action in REMOVALS:
        node.pop("value", None)
    return _result(response.action, response.index, node, _document_of(response.prev_node))


def read_result(
    keys: Keys, key: str, recursive: bool, sort: bool, quorum: bool | None, context: Context | None, timeout: float | None
) -> tuple[EtcdResult, str]:
    """The result of a get, and the cluster's ID. Its dicts come straight from the library, because Nodes would double the time."""
    options = get_options(recursive, sort, quorum, no_ttls=False)
    return keys._request(lib.etcd_keys_get_async, _take_result, context, timeout, text("key", key), options).result()


def _take_result(future: Handle) -> tuple[EtcdResult, str]:
    fields = unpack(obtain(lib.etcd_future_take_response, future, free=lib.etcd_response_free), _document)
    return _result(fields["action"], fields["index"], fields["node"], fields["prev_node"]), fields["cluster_id"]


def _result(action: str, index: int, node: dict[str, Any] | None, previous: dict[str, Any] | None) -> EtcdResult:
    result = EtcdResult(action, node, previous)
    vars(result).update(etcd_index=index, raft_index=None)
    return result


def _document_of(node: Node | None) -> dict[str, Any] | None:
    if node is None:
        return None
    return _document(
        node.key, node.value, node.is_dir, node.created_index, node.modified_index, node.ttl, node.expiration, (), node.ttl_is_guessed
    )


def _document(
    key: str,
    value: str | bytes,
    is_dir: bool,
    created_index: int,
    modified_index: int,
    ttl: int,
    expiration: datetime | None,
    nodes: tuple[dict[str, Any], ...],
    ttl_is_guessed: bool,
) -> dict[str, Any]:
    """As in etcd v2's JSON, what is absent is left out. The root has neither a key nor indexes."""
    document: dict[str, Any] = {"key": key, "modifiedIndex": modified_index, "createdIndex": created_index} if key else {}
    if is_dir:
        document["dir"] = True
    else:
        document["value"] = value if isinstance(value, str) else decoded(value)
    if ttl:
        document["ttl"] = ttl
    if ttl_is_guessed:
        document["ttlIsGuessed"] = True
    if expiration is not None:
        # strftime imports a module, which fails in a __del__ at exit.
        document["expiration"] = expiration.isoformat(timespec="microseconds").replace("+00:00", "Z")
    if nodes:
        document["nodes"] = list(nodes)
    return document
