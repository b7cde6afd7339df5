"""Writes that the library refuses over v3 because of a directory's TTL.

Programs for python-etcd expect no such refusal. So a write goes on with a warning if nothing then expires sooner than in v2:

- A key with a longer TTL than its directory gets none, and expires with the directory.
- A directory that cannot get a TTL gets none.
- A directory whose TTL cannot be shortened is renewed with the one that it has.

The refusal stands if a directory's TTL cannot be lengthened or removed.
"""

from __future__ import annotations

import dataclasses
import posixpath
import sys
import warnings
from collections.abc import Callable
from contextlib import suppress
from types import FrameType
from typing import Any

from ... import CompareFailed, EndpointError, Error, LeaseNotFound, Node, Outcome, Response, Unsupported
from ._connection import Connection

_V3 = 3

_KEY_HAS_NONE = "the key {!r} gets no TTL of its own, and expires with its directory"
_DIRECTORY_HAS_NONE = "the directory {!r} gets no TTL, so it stays with its keys until it is deleted or a directory above it expires"
_DIRECTORY_KEEPS_LONGER = "the directory {!r} keeps its longer TTL, which starts again"
_warned: set[str] = set()


def set_key(connection: Connection, key: str, value: str, ttl: int | None, options: dict[str, Any]) -> Response:
    """`options` are those of the library's `set`. Raises the library's errors."""
    keys = connection.native.keys
    try:
        return keys.set(key, value, ttl=ttl, **options)
    except Error as refusal:
        if ttl is None or not _is_refusal(connection, refusal):
            raise
        return _RefusedWrite(connection, key, ttl, refusal).set(value, options)


def append(connection: Connection, directory: str, value: str, ttl: int | None) -> Response:
    """Raises the library's errors."""

    def send(seconds: int | None) -> Response:
        return connection.native.keys.create_in_order(directory, value, ttl=seconds)

    try:
        return send(ttl)
    except Unsupported as refusal:
        if ttl is None or not _is_refusal(connection, refusal):
            raise
        return _RefusedWrite(connection, posixpath.join(directory, "*"), ttl, refusal).write_file(send)


def _is_refusal(connection: Connection, error: Error) -> bool:
    # A change of a TTL that keeps losing to writers ends like this. An outage gives an error of the cluster, or a deadline.
    has_lost = isinstance(error, EndpointError) and error.status_name == "ETCD_ERR_TIMEOUT" and error.outcome is Outcome.NOT_APPLIED
    return (has_lost or isinstance(error, Unsupported)) and connection.native.protocol == _V3


class _RefusedWrite:
    """Finds the reason in the store, because the text of a refusal may change."""

    def __init__(self, connection: Connection, key: str, ttl: int, refusal: Error) -> None:
        self._connection, self._keys = connection, connection.native.keys
        self._key, self._ttl, self._refusal = key, ttl, refusal

    def set(self, value: str, options: dict[str, Any]) -> Response:
        is_create = options.get("prev_exist") is False
        is_refresh = bool(options.get("refresh")) and not is_create
        action = _action(options)
        without_refresh = {**options, "refresh": False}

        def send(ttl: int | None) -> Response:
            return self._keys.set(self._key, value, ttl=ttl, **(without_refresh if ttl is None else options))

        if is_refresh or (action == "update" and not value):
            found = self._keys.get(self._key, quorum=True)
            if _node_of(found).is_dir and action == "update":
                return self._update_directory(found, is_refresh, send)
            if is_refresh and self._outlasts_directory():
                return self._refresh_file(found, options)
        if not isinstance(self._refusal, Unsupported):  # only the update of a directory can lose to writers
            raise self._refusal
        if is_refresh:
            return send(self._ttl)
        if options.get("directory") and action in ("set", "create"):
            self._warn(_DIRECTORY_HAS_NONE)
            return send(None)
        return self.write_file(send)

    def write_file(self, send: Callable[[int | None], Response]) -> Response:
        if not self._outlasts_directory():
            # Either the directory has changed since, or the refusal has another reason and comes again.
            return send(self._ttl)
        self._warn(_KEY_HAS_NONE)
        response = send(None)
        written = _node_of(response)
        # The key of a response also has the directory of `version_prefix`.
        name = posixpath.join(posixpath.dirname(self._key.rstrip("/")), posixpath.basename(written.key))
        # If the directory has expired just before the write, the key would stay for ever. Otherwise this is refused again.
        with suppress(Error):
            refreshed = self._keys.set(name, ttl=self._ttl, refresh=True, prev_index=written.modified_index)
            return dataclasses.replace(response, node=refreshed.node, index=refreshed.index)
        return response

    def _refresh_file(self, found: Response, options: dict[str, Any]) -> Response:
        """Only a write of its value takes a key's own TTL away, and watchers hear of that."""
        self._warn(_KEY_HAS_NONE)
        prev_index = options.get("prev_index", 0)
        while True:
            node = _node_of(found)
            value = options.get("prev_value", node.value)
            if not node.is_dir and not node.ttl and value == node.value and prev_index in (0, node.modified_index):
                return _unchanged(found, _action(options))
            conditions = {name: options[name] for name in ("prev_value", "prev_index") if options.get(name)}
            try:
                response = self._keys.set(self._key, value, **(conditions or {"prev_index": node.modified_index}))
                return dataclasses.replace(response, action=_action(options))
            except CompareFailed:
                if conditions:
                    raise
            found = self._keys.get(self._key, quorum=True)

    def _update_directory(self, found: Response, is_refresh: bool, send: Callable[[int | None], Response]) -> Response:
        if not _node_of(found).ttl:
            self._warn(_DIRECTORY_HAS_NONE)
            return _unchanged(found, "update") if is_refresh else send(None)
        full_ttl = self._full_ttl(self._connection.flat_key(self._key))
        if self._ttl > full_ttl:
            raise self._refusal
        self._warn(_DIRECTORY_KEEPS_LONGER)
        # What is left of the old TTL can be less than the new one.
        return send(full_ttl)

    def _outlasts_directory(self) -> bool:
        parent = self._connection.flat_key(self._key).rpartition("/")[0]
        return 0 < self._full_ttl(parent) < self._ttl

    def _full_ttl(self, flat_key: str) -> int:
        """The TTL that applies in a directory, which need not exist yet, or 0. The keys API shows only what is left of it."""
        native = self._connection.native
        while flat_key and len(flat_key) >= len(self._connection.flat_root):
            for marker in native.kv.get(f"{flat_key}/").kvs:
                with suppress(LeaseNotFound):
                    return int(native.leases.get(marker.lease).granted_ttl) if marker.lease else 0
                return 0
            flat_key = flat_key.rpartition("/")[0]
        return 0

    def _warn(self, consequence: str) -> None:
        """Once in a process for each consequence, because programs repeat such writes as their heartbeat."""
        if consequence in _warned:
            return
        frame: FrameType | None = sys._getframe()
        level = 1
        while frame is not None and frame.f_globals.get("__package__") == __package__:
            frame, level = frame.f_back, level + 1
        warnings.warn(f"{consequence.format(self._key)}: {self._refusal}", RuntimeWarning, stacklevel=level)
        _warned.add(consequence)


def _action(options: dict[str, Any]) -> str:
    if options.get("prev_exist") is False:
        return "create"
    if options.get("prev_index") or "prev_value" in options:
        return "compareAndSwap"
    return "update" if options.get("prev_exist") else "set"


def _node_of(response: Response) -> Node:
    assert response.node is not None  # only an event can lack it
    return response.node


def _unchanged(found: Response, action: str) -> Response:
    node = dataclasses.replace(_node_of(found), nodes=())
    return dataclasses.replace(found, action=action, node=node, prev_node=node)
