"""Watches that return one event each.

Over v3, etcd takes up to 0.1 s to start a watch in the past, which is where a loop of them always is. And only a watcher knows how far
a quiet watch has come, which a compaction would otherwise end. So a watcher is kept after a call, and serves the next for the same key.

The events of a v3 transaction share one index. The thread that got the first gets the others when it asks for the next index. That is
noted apart from the watchers, as the last step of a call, so neither an interrupt nor the loss of a watcher skips one.
"""

from __future__ import annotations

import itertools
import os
import threading
import time
from collections import OrderedDict
from collections.abc import Iterator
from contextlib import suppress
from typing import NamedTuple, NoReturn

from ... import Context, DeadlineExceeded, Error, InvalidResponse, KeyNotFound, NotDirectory, Response
from .._stalls import is_stall
from ._connection import Connection
from ._errors import EtcdConnectionFailed, EtcdWatchTimedOut, raise_translated
from ._new_keys import NewKeys
from ._result import EtcdResult, result_of

# A kept watcher goes on collecting events, and over v2 it has a connection of its own.
MAX_KEPT = 32
_MAX_IDLE_SECONDS = 60
_MAX_UNFINISHED = 1024


class _Subject(NamedTuple):
    key: str
    recursive: bool


class _Place(NamedTuple):
    """Where an event is. The index 0 is the present."""

    at: int
    number: int = 0  #: of the events before it that have the same index


class _Cursor:
    """A watcher, and the place from which it still has all events."""

    def __init__(self, connection: Connection, subject: _Subject, index: int) -> None:
        # To the library "after 0" is the present, and no key is ever written at index 1.
        self.watcher = connection.native.keys.watch(subject.key, recursive=subject.recursive, after_index=max(index - 1, 1) if index else 0)
        self.subject = subject
        self.place = _Place(index)
        self.kept_at = 0.0

    def serves(self, wanted: _Place) -> bool:
        """The rest of a transaction stays for whoever has had its start, because etcd may have compacted it since."""
        return self.place == wanted if self.place.number else self.place <= wanted

    def next(self, wanted: _Place, deadline: float | None) -> Response:
        while True:
            event = self.watcher.next(timeout=_time_left(deadline))
            index = event.index if event.node is None else event.node.modified_index
            found = self.place if self.place.at == index else _Place(index)
            self.place = _Place(index, found.number + 1) if event.more_follow else _Place(index + 1)
            if found >= wanted:
                return event


class _Shelf:
    """The watchers of one process that no call is using, the oldest first."""

    def __init__(self) -> None:
        self._mutex = threading.Lock()
        self.cursors: list[_Cursor] = []

    def take(self, subject: _Subject, wanted: _Place) -> _Cursor | None:
        """Takes the nearest, which leaves the others to the threads that are further behind."""
        with self._mutex:
            fitting = [cursor for cursor in self.cursors if cursor.subject == subject and cursor.serves(wanted)]
            if not fitting:
                return None
            nearest = max(fitting, key=lambda cursor: cursor.place)
            self.cursors.remove(nearest)
            return nearest

    def put(self, cursor: _Cursor) -> None:
        cursor.kept_at = now = time.monotonic()
        with self._mutex:
            # Those with the rest of a transaction are the last to go.
            finished = [one for one in self.cursors if not one.place.number]
            dropped = [one for one in finished if now - one.kept_at > _MAX_IDLE_SECONDS]
            if not dropped and len(self.cursors) >= MAX_KEPT:
                dropped = (finished or self.cursors)[:1]
            self.cursors = [*(one for one in self.cursors if one not in dropped), cursor]
        for one in dropped:
            one.watcher.stop()


class Watches:
    """An index is that of the first event that is wanted; 0 means the next to happen."""

    def __init__(self, connection: Connection, new_keys: NewKeys) -> None:
        self._connection, self._new_keys = connection, new_keys
        self._shelves: dict[int, _Shelf] = {}  # by process, because watchers stay with the parent of a fork
        # For a thread and a subject, the next event of the transaction of which it has had a part.
        self._unfinished: OrderedDict[tuple[int, _Subject], _Place] = OrderedDict()

    def one(self, key: str, recursive: bool, index: int, timeout: float | None, *, keep: bool = True) -> EtcdResult:
        """Waits for an event. Without `keep`, no further call for this key is expected."""
        subject = _Subject(key, recursive)
        reader = threading.get_ident(), subject
        shelf = self._shelf() if keep else None
        try:
            cursor, result = self._first(subject, self._wanted(reader, index), timeout, shelf)
        except DeadlineExceeded as error:
            raise EtcdWatchTimedOut(f"Watch timed out: no event of {key} has come within {timeout} s", cause=error) from None
        except Error as error:
            _raise_for_watch(error)
        place = cursor.place
        # A caller without an index may never ask for the next one, so only the rest of a transaction is kept for it.
        _put_away(cursor, shelf if index or place.number else None)
        self._note_delivery(reader, place)
        return result

    def all(self, key: str, recursive: bool, index: int) -> Iterator[EtcdResult]:
        """Holds its watcher between the events."""
        subject = _Subject(key, recursive)
        reader = threading.get_ident(), subject
        try:
            cursor, result = self._first(subject, self._wanted(reader, index), None, self._shelf())
            while True:
                try:
                    self._note_delivery(reader, cursor.place)
                    yield result
                except BaseException:
                    cursor.watcher.stop()
                    raise
                result = self._next(cursor, cursor.place, None, self._shelf())
        except Error as error:
            _raise_for_watch(error)

    def _wanted(self, reader: tuple[int, _Subject], index: int) -> _Place:
        rest = self._unfinished.get(reader)
        return rest if rest is not None and rest.at + 1 == index else _Place(index)

    def _note_delivery(self, reader: tuple[int, _Subject], following: _Place) -> None:
        """No call follows the change, because Python raises an interrupt at calls."""
        if len(self._unfinished) > _MAX_UNFINISHED:
            self._unfinished.popitem(last=False)
        if following.number:
            self._unfinished[reader] = following
        elif reader in self._unfinished:
            del self._unfinished[reader]

    def _shelf(self) -> _Shelf:
        return self._shelves.setdefault(os.getpid(), _Shelf())

    def _first(self, subject: _Subject, wanted: _Place, timeout: float | None, shelf: _Shelf | None) -> tuple[_Cursor, EtcdResult]:
        """The first event of a call, from a kept watcher or a new one."""
        deadline = None if timeout is None else time.monotonic() + timeout
        for failures in itertools.count():
            kept = None if shelf is None else shelf.take(subject, wanted)
            try:
                self._connection.confirm_cluster(_time_left(deadline))
            except BaseException as error:
                if kept is not None:  # through an outage it stays for a later call, and does not count as idle
                    _put_away(kept, shelf if isinstance(error, Error) else None)
                raise
            if kept is None:
                break
            if failures > 1:  # the first may tell of an outage that is over, but this watcher fails while etcd answers
                kept.watcher.stop()
                break
            try:
                return kept, self._next(kept, wanted, deadline, shelf)
            except DeadlineExceeded:
                raise
            except ConnectionError:
                continue
            except Error as error:
                if _is_store_replaced(error) and kept.place == wanted:  # a new watcher would wait in silence for the old store's index
                    raise
                break  # it may have lost only history from before the index
        cursor = _Cursor(self._connection, subject, wanted.at) if wanted.at else self._from_now(subject, deadline)
        return cursor, self._next(cursor, wanted, deadline, shelf)

    def _from_now(self, subject: _Subject, deadline: float | None) -> _Cursor:
        """A watch that cannot begin without a leader would miss the first writes after the election. So it gets its member's index."""
        cursor = _Cursor(self._connection, subject, 0)
        limit = Context(timeout=_time_left(deadline))
        try:
            cursor.watcher.ready(context=limit)
            return cursor
        except BaseException as error:
            cursor.watcher.stop()
            if not (isinstance(error, Error) and is_stall(error)):
                raise
        try:
            reached = self._connection.wait(lambda: self._connection.native.keys.get(subject.key, quorum=False, context=limit)).index
        except (KeyNotFound, NotDirectory) as missing:
            reached = missing.api_index
        return _Cursor(self._connection, subject, reached + 1)

    def _next(self, cursor: _Cursor, wanted: _Place, deadline: float | None, shelf: _Shelf | None) -> EtcdResult:
        """If it raises, the watcher is on the shelf or stopped."""
        try:
            event = self._connection.accept(self._connection.wait(lambda: cursor.next(wanted, deadline)))
            return result_of(self._new_keys.notice(self._connection.native, event))
        except BaseException as error:
            # After an interrupt, the watcher may have passed an event that its place has not.
            is_intact = isinstance(error, Error) and isinstance(error, (DeadlineExceeded, ConnectionError))
            _put_away(cursor, shelf if is_intact else None)
            if _is_store_replaced(error):
                with suppress(Error):
                    self._connection.confirm_cluster(_time_left(deadline), always=True)
            raise


def _time_left(deadline: float | None) -> float | None:
    return None if deadline is None else max(deadline - time.monotonic(), 0.001)


def _put_away(cursor: _Cursor, shelf: _Shelf | None) -> None:
    if shelf is not None and cursor.place.at:
        shelf.put(cursor)
    else:
        cursor.watcher.stop()


def _is_store_replaced(error: BaseException) -> bool:
    """That is how a watcher reports another cluster, a store whose index has gone back, or a proxy that answers in etcd's place."""
    return isinstance(error, InvalidResponse) and error.status_name == "ETCD_ERR_INVALID_RESPONSE"


def _raise_for_watch(error: Error) -> NoReturn:
    if _is_store_replaced(error):  # python-etcd would have reported the outage in which that happened
        raise EtcdConnectionFailed(str(error), cause=error) from error
    raise_translated(error)
