"""Watches that return one event each.

Over v3, etcd takes up to 0.1 s to start a watch in the past, which is where a loop of them always is. So a watcher is kept after its
event, and serves the next call for the same key.
"""

from __future__ import annotations

import os
import threading
import time
from collections.abc import Iterator
from contextlib import suppress

from ... import DeadlineExceeded, Error, InvalidResponse, Response
from ._connection import Connection
from ._errors import EtcdWatchTimedOut, raise_translated
from ._new_keys import NewKeys

# A kept watcher goes on collecting events, and over v2 it has a connection of its own.
MAX_KEPT = 32
_MAX_IDLE_SECONDS = 60


class _Cursor:
    """A watcher, and the index from which it still has all events. At 0, it begins at the present."""

    def __init__(self, connection: Connection, key: str, recursive: bool, index: int) -> None:
        # To the library "after 0" is the present, and no key is ever written at index 1.
        self.watcher = connection.native.keys.watch(key, recursive=recursive, after_index=max(index - 1, 1) if index else 0)
        self.subject = key, recursive
        self.position = index
        # A v3 transaction has several events with one index. The thread that got the first gets the others when it asks for the next index.
        self.unfinished_for: int | None = None
        self.kept_at = 0.0

    def serves(self, index: int) -> bool:
        return self.position <= index and self.unfinished_for in (None, threading.get_ident())

    def next(self, index: int, deadline: float | None) -> Response:
        while True:
            event = self.watcher.next(timeout=None if deadline is None else max(deadline - time.monotonic(), 0.001))
            is_owed = self.unfinished_for is not None and index == self.position
            changed_at = event.index if event.node is None else event.node.modified_index
            is_wanted = is_owed or changed_at >= index
            self.position = changed_at + 1
            self.unfinished_for = threading.get_ident() if is_wanted and event.more_follow else None
            if is_wanted:
                return event


class _Shelf:
    """The watchers of one process that no call is using, the oldest first."""

    def __init__(self) -> None:
        self._mutex = threading.Lock()
        self.cursors: list[_Cursor] = []

    def take(self, key: str, recursive: bool, index: int) -> _Cursor | None:
        """Takes the nearest, which leaves the others to the threads that are further behind."""
        with self._mutex:
            fitting = [cursor for cursor in self.cursors if cursor.subject == (key, recursive) and cursor.serves(index)]
            if not fitting:
                return None
            nearest = max(fitting, key=lambda cursor: (cursor.position, cursor.unfinished_for is not None))
            self.cursors.remove(nearest)
            return nearest

    def put(self, cursor: _Cursor) -> None:
        cursor.kept_at = now = time.monotonic()
        with self._mutex:
            self.cursors.append(cursor)
            # Those with events that only they can deliver are the last of the older ones to go.
            finished = [one for one in self.cursors[:-1] if one.unfinished_for is None]
            dropped = [one for one in finished if now - one.kept_at > _MAX_IDLE_SECONDS]
            if not dropped and len(self.cursors) > MAX_KEPT:
                dropped = (finished or self.cursors)[:1]
            for one in dropped:
                self.cursors.remove(one)
        for one in dropped:
            one.watcher.stop()


class Watches:
    """An index is that of the first event that is wanted; 0 means the next to happen."""

    def __init__(self, connection: Connection, new_keys: NewKeys) -> None:
        self._connection, self._new_keys = connection, new_keys
        self._shelves: dict[int, _Shelf] = {}  # by process, because watchers stay with the parent of a fork

    def one(self, key: str, recursive: bool, index: int, timeout: float | None, *, keep: bool = True) -> Response:
        """Waits for an event. Without `keep`, no further call for this key is expected."""
        deadline = None if timeout is None else time.monotonic() + timeout
        shelf = self._shelves.setdefault(os.getpid(), _Shelf()) if keep else None
        try:
            self._connection.confirm_cluster(timeout)
            if shelf is not None and index and (kept := shelf.take(key, recursive, index)) is not None:
                try:
                    return self._next(kept, index, deadline, shelf)
                except DeadlineExceeded:
                    raise
                except Error:
                    # It may tell of an outage that is over, or of lost history before the index. A new watcher knows better.
                    self._connection.confirm_cluster(timeout)
            return self._next(_Cursor(self._connection, key, recursive, index), index, deadline, shelf)
        except DeadlineExceeded as error:
            raise EtcdWatchTimedOut(f"Watch timed out: no event of {key} has come within {timeout} s", cause=error) from None
        except Error as error:
            raise_translated(error)

    def all(self, key: str, recursive: bool, index: int) -> Iterator[Response]:
        try:
            self._connection.confirm_cluster()
            cursor = _Cursor(self._connection, key, recursive, index)
            with cursor.watcher:
                while True:
                    yield self._receive(cursor, 0, None)
        except Error as error:
            raise_translated(error)

    def _next(self, cursor: _Cursor, index: int, deadline: float | None, shelf: _Shelf | None) -> Response:
        is_intact = False
        try:
            event = self._receive(cursor, index, deadline)
            is_intact = True
            return event
        except DeadlineExceeded:
            is_intact = True
            raise
        finally:
            # A caller without an index may never ask for the next one, so only the rest of a transaction is kept for it.
            if is_intact and shelf is not None and (index or cursor.unfinished_for is not None):
                shelf.put(cursor)
            else:
                cursor.watcher.stop()

    def _receive(self, cursor: _Cursor, index: int, deadline: float | None) -> Response:
        try:
            event = self._connection.accept(self._connection.persist(lambda: cursor.next(index, deadline)))
        except InvalidResponse:  # that is how a watcher reports another cluster
            with suppress(Error):
                self._connection.confirm_cluster(always=True)
            raise
        return self._new_keys.notice(self._connection.native, event)
