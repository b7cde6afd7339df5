"""Watches that return one event each.

Each call has its own watcher. The library passes the watch on to the call that goes on from there, so a loop of them neither waits for
etcd's history nor loses what a quiet watch knows of the store's progress.

The events of a v3 transaction share one index. The thread that got the first gets the others when it asks for the next index. That is
noted as the last step of a call, so an interrupt skips none.
"""

import threading
import time
from collections import OrderedDict
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from typing import NamedTuple, NoReturn

from ... import Context, DeadlineExceeded, Error, InvalidResponse, KeyNotFound, NotDirectory, Response, Watcher
from ..._library import lib
from ..._options import watcher_options
from ...errors import check
from .._stalls import is_stall
from ._connection import Connection
from ._errors import EtcdConnectionFailed, EtcdWatchTimedOut, raise_translated
from ._new_keys import NewKeys
from ._result import EtcdResult, result_of

# How long a watch stays open after its call. A caller without an index may never ask for the next one.
_LINGER_MS = 60_000
_LINGER_MS_WITHOUT_INDEX = 1000
_MAX_UNFINISHED = 1024


class _Subject(NamedTuple):
    key: str
    recursive: bool


class _Place(NamedTuple):
    """Where an event is. The index 0 is the present."""

    at: int
    number: int = 0  #: of the events before it that have the same index

    def past(self, event: Response) -> _Place:
        index = event.index if event.node is None else event.node.modified_index
        if not event.more_follow:
            return _Place(index + 1)
        return _Place(index, self.number + 1 if index == self.at else 1)


class Watches:
    """An index is that of the first event that is wanted; 0 means the next to happen."""

    def __init__(self, connection: Connection, new_keys: NewKeys) -> None:
        self._connection = connection
        self._new_keys = new_keys
        # For a thread and a subject, the next event of the transaction of which it has had a part.
        self._unfinished: OrderedDict[tuple[int, _Subject], _Place] = OrderedDict()

    def one(self, key: str, recursive: bool, index: int, timeout: float | None, *, keep: bool = True) -> EtcdResult:
        """Waits for an event. Without `keep`, no further call for this key is expected."""
        subject = _Subject(key, recursive)
        reader = threading.get_ident(), subject
        wanted = self._wanted(reader, index)
        deadline = None if timeout is None else time.monotonic() + timeout
        try:
            with self._watcher(subject, wanted, deadline, keep=keep) as watcher:
                event = self._next(watcher, deadline)
                result = result_of(event)
        except DeadlineExceeded as error:
            raise EtcdWatchTimedOut(f"Watch timed out: no event of {key} has come within {timeout} s", cause=error) from None
        except Error as error:
            _raise_for_watch(error)
        self._note_delivery(reader, wanted.past(event))
        return result

    def all(self, key: str, recursive: bool, index: int) -> Iterator[EtcdResult]:
        """Holds its watcher between the events."""
        subject = _Subject(key, recursive)
        reader = threading.get_ident(), subject
        place = self._wanted(reader, index)
        try:
            with self._watcher(subject, place, None, keep=True) as watcher:
                while True:
                    event = self._next(watcher, None)
                    result = result_of(event)
                    place = place.past(event)
                    self._note_delivery(reader, place)
                    yield result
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

    @contextmanager
    def _watcher(self, subject: _Subject, wanted: _Place, deadline: float | None, *, keep: bool) -> Iterator[Watcher]:
        self._connection.confirm_cluster(_time_left(deadline))
        watcher = self._open(subject, wanted, _LINGER_MS if keep else 0) if wanted.at else self._from_now(subject, deadline)
        try:
            yield watcher
        finally:
            watcher.stop()

    def _open(self, subject: _Subject, wanted: _Place, linger_ms: int) -> Watcher:
        # To the library "after 0" is the present, and no key is ever written at index 1.
        after_index = max(wanted.at - 1, 1) if wanted.at else 0
        options = watcher_options(after_index, subject.recursive, resync=False, stream=None, idle_timeout=None)
        check(lib.etcd_watcher_options_set_skip(options, wanted.number))
        check(lib.etcd_watcher_options_set_linger_ms(options, linger_ms))
        return Watcher(self._connection.native.keys._core, subject.key, options, is_from_now=not after_index)

    def _from_now(self, subject: _Subject, deadline: float | None) -> Watcher:
        """A watch that cannot begin without a leader would miss the first writes after the election. So it gets its member's index."""
        watcher = self._open(subject, _Place(0), _LINGER_MS_WITHOUT_INDEX)
        limit = Context(timeout=_time_left(deadline))
        try:
            watcher.ready(context=limit)
            return watcher
        except BaseException as error:
            watcher.stop()
            if not (isinstance(error, Error) and is_stall(error)):
                raise
        try:
            reached = self._connection.wait(lambda: self._connection.native.keys.get(subject.key, quorum=False, context=limit)).index
        except (KeyNotFound, NotDirectory) as missing:
            reached = missing.api_index
        return self._open(subject, _Place(reached + 1), _LINGER_MS_WITHOUT_INDEX)

    def _next(self, watcher: Watcher, deadline: float | None) -> Response:
        def read() -> Response:
            return watcher.next(timeout=_time_left(deadline))

        try:
            try:
                event = self._connection.wait(read)
            except ConnectionError:
                # A watch that was open before this call may tell of an outage that is over.
                self._connection.confirm_cluster(_time_left(deadline))
                event = self._connection.wait(read)
        except InvalidResponse as error:
            if _is_store_replaced(error):
                with suppress(Error):
                    self._connection.confirm_cluster(_time_left(deadline), always=True)
            raise
        return self._new_keys.notice(self._connection.native, self._connection.accept(event))


def _time_left(deadline: float | None) -> float | None:
    return None if deadline is None else max(deadline - time.monotonic(), 0.001)


def _is_store_replaced(error: BaseException) -> bool:
    """That is how a watcher reports another cluster, a store whose index has gone back, or a proxy that answers in etcd's place."""
    return isinstance(error, InvalidResponse) and error.status_name == "ETCD_ERR_INVALID_RESPONSE"


def _raise_for_watch(error: Error) -> NoReturn:
    if _is_store_replaced(error):  # python-etcd would have reported the outage in which that happened
        raise EtcdConnectionFailed(str(error), cause=error) from error
    raise_translated(error)
