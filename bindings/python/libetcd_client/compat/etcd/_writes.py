"""Sets and deletes, also when their answer is lost.

With `allow_reconnect`, a write without an answer is sent again. If etcd refuses the second copy, the first may have happened, unless the
key's history has no write like this one. If it has one, that may be a rival's, so the caller cannot be told "done". Nor can it be told
only "connection failed": rivals often write the same value, and programs such as PyTorch end at anything but a refusal. So the
exception is both the refusal, as in python-etcd, and an EtcdConnectionFailed, for callers that must not make a change twice.
"""

from __future__ import annotations

import logging
from collections.abc import Callable
from typing import Any

from ... import ApiError, CompareFailed, Error, KeyNotFound, NodeExists, Response
from . import _directory_ttls
from ._connection import Connection
from ._errors import DoubtfulAlreadyExist, DoubtfulCompareFailed, DoubtfulKeyNotFound, EtcdConnectionFailed, payload_of, raise_translated
from ._result import REMOVALS

_log = logging.getLogger("etcd.client")

_HISTORY_TIMEOUT = 5  # seconds, for an event that etcd already has
_DOUBTFUL: dict[type[Error], type[EtcdConnectionFailed]] = {
    CompareFailed: DoubtfulCompareFailed,
    NodeExists: DoubtfulAlreadyExist,
    KeyNotFound: DoubtfulKeyNotFound,
}


def set_key(connection: Connection, key: str, value: str, ttl: int | None, options: dict[str, Any]) -> Response:
    """`options` are those of the library's `set`."""
    return _write(connection, key, value, options, lambda: _directory_ttls.set_key(connection, key, value, ttl, options))


def append(connection: Connection, directory: str, value: str, ttl: int | None) -> Response:
    """It is never sent again after a lost answer, because each copy would make a key."""
    return connection.accept(connection.call(lambda: _directory_ttls.append(connection, directory, value, ttl)))


def delete_key(connection: Connection, key: str, options: dict[str, Any]) -> Response:
    """`options` are those of the library's `delete`."""
    return _write(connection, key, None, options, lambda: connection.native.keys.delete(key, **options))


def _write(connection: Connection, key: str, value: str | None, options: dict[str, Any], send: Callable[[], Response]) -> Response:
    """`value` is None for a delete."""
    since = max(connection.seen_index, options.get("prev_index", 0))
    unanswered: list[Error] = []
    try:
        return connection.accept(connection.persist(send, unanswered))
    except Error as error:
        if not unanswered or error is unanswered[-1]:
            raise_translated(error)
        is_traceable = not (options.get("refresh") or options.get("directory"))
        if isinstance(error, ApiError) and is_traceable and not _may_be_in_history(connection, key, since, value):
            raise_translated(error)
        text = f"the write of {key} may have happened, so read the key before you repeat it. It got no answer: {unanswered[0]}"
        _log.warning("%s", text)  # the caller may take the exception for an ordinary refusal
        kind, payload = _DOUBTFUL.get(type(error), EtcdConnectionFailed), payload_of(error) if isinstance(error, ApiError) else None
        raise kind(f"{text}. When it was sent again: {error}", payload, unanswered[0]) from error


def _may_be_in_history(connection: Connection, key: str, since: int, value: str | None) -> bool:
    """False only if it is certain that the key was not set to `value` after that index, or for None, not deleted."""
    keys = connection.native.keys
    try:
        now = connection.persist(lambda: keys.get(key, quorum=True)).node
        if now is None or now.is_dir:  # a directory's index does not tell where its history ends
            return True
        reached = max(since, 1)  # 0 would skip the history
        with keys.watch(key, after_index=reached) as watcher:
            while reached < now.modified_index:
                event = watcher.next(timeout=_HISTORY_TIMEOUT)
                if event.node is None or value == (None if event.action in REMOVALS else event.node.value):
                    return True
                reached = event.node.modified_index
    except Error:
        return True
    return False
