"""The answer to a call about keys, or an event of a watch."""
from __future__ import annotations

import base64
import json
import re
from ctypes import c_void_p
from dataclasses import dataclass
from datetime import datetime, timezone
from typing import Any, Optional, Union

from ._handle import bytes_of
from ._library import lib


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

    @property
    def value_bytes(self) -> bytes:
        """The value as it is in etcd."""
        return self.value.encode("utf-8", "surrogateescape")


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


def copy_of(handle: Union[int, c_void_p, None]) -> Response:
    """A copy of an etcd_response, which stays the caller's. It comes as JSON, because calls of C are slow."""
    document: dict[str, Any] = json.loads(bytes_of(lib.etcd_response_json, handle))
    return Response(
        action=document["action"],
        index=document.get("index", 0),
        cluster_id=document.get("clusterID", ""),
        node=_node(document.get("node")),
        prev_node=_node(document.get("prevNode")),
        more_follow=document.get("moreFollow", False),
        was_resent=lib.etcd_response_was_resent(handle),
    )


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
    moment = datetime.strptime(seconds, "%Y-%m-%dT%H:%M:%S").replace(tzinfo=timezone.utc)
    return moment.replace(microsecond=int(fraction[:6].ljust(6, "0")))
