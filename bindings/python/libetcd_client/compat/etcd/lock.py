"""The lock of python-etcd: a directory in which each contender appends a key with its UUID. The first key holds the lock."""

import time
import uuid
from contextlib import suppress
from typing import Self

from ... import Context, DeadlineExceeded, Error
from . import _parameters
from ._errors import (
    EtcdConnectionFailed,
    EtcdEventIndexCleared,
    EtcdException,
    EtcdKeyNotFound,
    EtcdLockExpired,
    EtcdWatchTimedOut,
    may_have_happened,
)
from .client import Client

_CLEANUP_SECONDS = 5
_MAX_TRIES = 3  # to add or remove its key, if the answer is lost
_PAUSE_IN_OUTAGE = 0.5  # seconds


class Lock:
    """`with Lock(client, "name"):` waits for the lock, which then has no TTL. Each thread needs its own Lock.

    It does not renew itself: call `acquire` again before its TTL ends.
    """

    def __init__(self, client: Client, lock_name: str) -> None:
        self.client = client
        self.name = lock_name
        self.path = f"{client.lock_prefix}/{lock_name}"
        self.is_taken = False  #: as last seen; `is_acquired` asks etcd
        self._uuid = uuid.uuid4().hex
        self._sequence: str | None = None
        self._may_have_copies = False

    @property
    def uuid(self) -> str:
        """Setting it takes over the key of another Lock, as from an earlier process. Raises ValueError if there is none."""
        return self._uuid

    @uuid.setter
    def uuid(self, value: str) -> None:
        found = self._sequences_of(value)
        if not found:
            raise ValueError(f"no key in {self.path} has this UUID; it may have expired or been released")
        self.is_taken = self.is_taken and value == self._uuid
        self._uuid, self._sequence = value, found[0]

    @property
    def lock_key(self) -> str:
        """The key of this contender. Raises ValueError before the first `acquire`."""
        if self._sequence is None:
            raise ValueError(f"this Lock has no key in {self.path}; call acquire first")
        return f"{self.path}/{self._sequence}"

    @property
    def is_acquired(self) -> bool:
        """Whether the lock was taken, and its key is still there."""
        self.is_taken = self.is_taken and self._has_key()
        return self.is_taken

    def acquire(self, blocking: bool = True, lock_ttl: int | None = 3600, timeout: float | None = 0) -> bool:
        """Takes the lock or renews it, for `lock_ttl` seconds from now. With None, a new key has no TTL, and an old one keeps its own.

        Without `blocking`, it returns False if others are ahead, and keeps its place in the queue until `release`.
        Otherwise it returns True or raises: EtcdWatchTimedOut after `timeout` seconds (0: never), or EtcdLockExpired if the TTL
        has ended during the wait. Then it has left the queue.
        """
        deadline = time.monotonic() + timeout if timeout and timeout > 0 else None
        was_taken = self.is_taken
        try:
            if not self._renew(lock_ttl):
                self.is_taken = was_taken = False
                self._enqueue(lock_ttl)
            ahead: tuple[str | None, int] | None = self._look_ahead()
            while blocking and ahead is not None:
                ahead = self._wait(*ahead, deadline)
            return self.is_taken
        except BaseException:
            # A key that nobody will release would stop all who come later.
            if not (was_taken and self.is_taken):
                with suppress(EtcdException, ValueError):
                    self.release()
            raise

    def release(self) -> None:
        """Gives up the lock, or the place in the queue. Raises ValueError if it never had one."""
        try:
            self._leave()
        except (EtcdException, ValueError):
            raise
        except BaseException:
            # An interrupt must not leave the key, which may have no TTL.
            self._leave_briefly()
            raise

    def __enter__(self) -> Self:
        self.acquire(blocking=True, lock_ttl=None)
        return self

    def __exit__(self, type: object, value: object, traceback: object) -> None:
        self.release()

    def _leave(self) -> None:
        self.is_taken = False
        if self._sequence is None or self._may_have_copies:
            for sequence in self._sequences_of(self._uuid):
                self._sequence = sequence
                self._delete_key()
        self._delete_key()

    def _leave_briefly(self) -> None:
        """Has a short limit of its own, because a frozen member would otherwise hold up Ctrl-C."""
        self.is_taken = False
        keys, path, limit = self.client._native.keys, _parameters.path(self.path), Context(timeout=_CLEANUP_SECONDS)
        with suppress(Error):
            directory = keys.get(path, quorum=True, context=limit).node
            for entry in directory.nodes if directory else ():
                if entry.value == self._uuid:
                    keys.delete(entry.key, context=limit)

    def _renew(self, ttl: int | None) -> bool:
        """Whether its key is still there. Writing an expired key again would put it before the new holder's."""
        if self._sequence is None:
            return False
        if not ttl:
            return self._has_key()
        try:
            self.client.write(self.lock_key, self._uuid, ttl=ttl, prevExist=True)
        except EtcdKeyNotFound:
            return False
        return True

    def _enqueue(self, ttl: int | None) -> None:
        for attempt in range(1, _MAX_TRIES + 1):
            if self._may_have_copies and (found := self._sequences_of(self._uuid)):
                self._sequence = found[0]
                return
            # Until the answer is here, a key may exist whose name is unknown.
            had_copies, self._may_have_copies = self._may_have_copies, True
            try:
                self._sequence = _name(self.client.write(self.path, self._uuid, ttl=ttl, append=True).key)
                self._may_have_copies = had_copies
                return
            except EtcdConnectionFailed as error:
                if attempt == _MAX_TRIES or not may_have_happened(error.cause):
                    raise

    def _look_ahead(self) -> tuple[str, int] | None:
        """The key just before its own, and the store's index. None: it holds the lock."""
        queue, index = self._queue()
        place = next((place for place, (_, owner) in enumerate(queue) if owner == self._uuid), None)
        self.is_taken = place == 0
        if place is None:
            raise EtcdLockExpired(f"the key of this Lock in {self.path} has expired or was deleted; acquire it again, with a longer TTL")
        self._sequence = queue[place][0]
        return None if place == 0 else (f"{self.path}/{queue[place - 1][0]}", index)

    def _wait(self, key: str | None, index: int, deadline: float | None) -> tuple[str | None, int] | None:
        """Waits for a change of the key ahead, if it is known, and looks again. An outage does not cost the place in the queue."""
        left = None if deadline is None else deadline - time.monotonic()
        if left is not None and left <= 0:
            raise EtcdWatchTimedOut(f"the lock {self.path} was not free within the timeout; try again, or allow more time")
        try:
            if key is not None:
                with suppress(EtcdEventIndexCleared, EtcdWatchTimedOut):
                    self.client._watches.one(_parameters.path(key), False, index + 1, left, keep=False)
            return self._look_ahead()
        except EtcdConnectionFailed as error:
            # Only the read decides, because a watch also fails once for a store that was replaced.
            if key is None and not _may_pass(error.cause):
                raise
            time.sleep(_PAUSE_IN_OUTAGE)
            return None, 0  # etcd may come back without the queue, and then that key would never change

    def _queue(self) -> tuple[list[tuple[str, str]], int]:
        """The names of the keys with their UUIDs, in order. Without the quorum, a member might still show a key that has expired."""
        try:
            listing = self.client.read(self.path, quorum=True)
        except EtcdKeyNotFound:
            return [], 0
        return sorted((_name(entry.key), entry.value) for entry in listing.leaves if not entry.dir), listing.etcd_index

    def _sequences_of(self, owner: str) -> list[str]:
        return [sequence for sequence, value in self._queue()[0] if value == owner]

    def _has_key(self) -> bool:
        try:
            self.client.read(self.lock_key, quorum=True)
        except EtcdKeyNotFound:
            return False
        return True

    def _delete_key(self) -> None:
        """No later key gets its name, so a second delete can harm nobody. A key that stays would stop all who come later."""
        for attempt in range(1, _MAX_TRIES + 1):
            try:
                with suppress(EtcdKeyNotFound):
                    self.client.delete(self.lock_key)
                return
            except EtcdConnectionFailed as error:
                if attempt == _MAX_TRIES or not may_have_happened(error.cause):
                    raise


def _may_pass(error: BaseException | None) -> bool:
    """The deadline is that of one read, and not that of the wait."""
    return isinstance(error, DeadlineExceeded) or (isinstance(error, Error) and error.is_transient)


def _name(key: str) -> str:
    return key.rpartition("/")[2]
