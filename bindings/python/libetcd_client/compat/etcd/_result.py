"""What a call about keys returns."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

from ... import Node, Response

REMOVALS = frozenset({"delete", "compareAndDelete", "expire"})
_COMPARED = "key", "value", "expiration", "ttl", "modifiedIndex", "createdIndex", "newKey", "dir"


class EtcdResult:
    """A key or a directory, with the `action` that has led to it. What it does not have, such as a directory's `value`, is None.

    `node` and `prevNode` are dicts in the form of etcd v2's JSON.
    """

    etcd_index: int  #: the store's index at the time of the answer; the results of `leaves` have none
    raft_index: int | None  #: None, because the library does not report it
    _ttl_is_guessed: bool = False

    def __init__(
        self, action: str | None = None, node: Mapping[str, Any] | None = None, prevNode: Mapping[str, Any] | None = None, **kwdargs: Any
    ) -> None:
        node = node or {}
        self.action = action
        self.key: Any = node.get("key")
        self.value: Any = node.get("value")
        self.expiration: str | None = node.get("expiration")
        self.ttl: int | None = node.get("ttl")
        if node.get("ttlIsGuessed"):
            self._ttl_is_guessed = True
        self.modifiedIndex: Any = node.get("modifiedIndex")
        self.createdIndex: Any = node.get("createdIndex")
        self.newKey: bool = node.get("newKey", False)
        self.dir: bool = node.get("dir", False)
        # Programs read these two in spite of their names, and test `_prev_node` with hasattr.
        self._children: list[Mapping[str, Any]] = node.get("nodes", []) if self.dir else []
        if prevNode:
            self._prev_node = EtcdResult(node=prevNode)
            self.dir = self.dir or self._prev_node.dir

    def parse_headers(self, response: Any) -> None:
        """Takes the two indexes from an HTTP response of urllib3."""
        headers = response.getheaders()
        self.etcd_index, self.raft_index = (int(headers.get(f"x-{name}-index", 1)) for name in ("etcd", "raft"))

    def get_subtree(self, leaves_only: bool = False) -> Iterator[EtcdResult]:
        """Yields this result and all below it, each directory before its contents. `leaves_only` skips those that have children."""
        waiting = [self]
        while waiting:
            result = waiting.pop()
            if not (leaves_only and result._children):
                yield result
            waiting.extend(EtcdResult(node=child) for child in reversed(result._children))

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
    node, previous = response.node, response.prev_node
    result = EtcdResult(
        response.action,
        None if node is None else _tree(node, has_value=response.action not in REMOVALS),
        None if previous is None else _tree(previous),
    )
    result.etcd_index, result.raft_index = response.index, None
    return result


def _tree(top: Node, has_value: bool = True) -> dict[str, Any]:
    """Without recursion, because a key may have more levels than Python has frames."""
    tree = _document(top, has_value)
    waiting = [(top, tree)]
    while waiting:
        node, document = waiting.pop()
        if node.nodes:
            document["nodes"] = [_document(child) for child in node.nodes]
            waiting.extend(zip(node.nodes, document["nodes"]))
    return tree


def _document(node: Node, has_value: bool = True) -> dict[str, Any]:
    """As in etcd v2's JSON, what is absent is left out. The root has neither a key nor indexes."""
    document: dict[str, Any] = {}
    if node.key:
        document = {"key": node.key, "modifiedIndex": node.modified_index, "createdIndex": node.created_index}
    if node.is_dir:
        document["dir"] = True
    elif has_value:
        document["value"] = node.value
    if node.ttl:
        document["ttl"] = node.ttl
    if node.ttl_is_guessed:
        document["ttlIsGuessed"] = True
    if node.expiration is not None:
        # strftime imports a module, which fails in a __del__ at exit.
        document["expiration"] = node.expiration.isoformat(timespec="microseconds").replace("+00:00", "Z")
    return document
