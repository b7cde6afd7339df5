"""python-etcd3's lock: one key, whose value names the holder. Any other form would not exclude processes that use the original."""

import secrets
import time
import uuid
from contextlib import suppress
from typing import Any, Self

from ... import Error, LeaseNotFound, Txn
from .etcdrpc import LeaseKeepAliveResponse, WatchCreateRequest
from .exceptions import Etcd3Exception, RevisionCompactedError, RpcError, WatchLost, WatchTimedOut
from .leases import Lease
from .transactions import Create, Delete, Get, Put, Value

_CLEANUP_SECONDS = 5  # for a client without a timeout, in which a frozen member would hold up Ctrl-C
_FAILURES = Etcd3Exception, RpcError  # anything else is an interrupt, because a signal handler can raise what it likes


class Lock:
    """Held until `release`, or until `ttl` seconds after `acquire` or the last `refresh`. It does not renew itself, and is not reentrant.

    `with lock:` waits as long as it takes.
    """

    lock_prefix = "/locks/"

    def __init__(self, name: str | bytes, ttl: int = 60, etcd_client: Any = None) -> None:
        self.name = name
        self.ttl = ttl
        if etcd_client is not None:  # a subclass may have it as an attribute of the class
            self.etcd_client = etcd_client
        self.key = self.lock_prefix.encode() + name if isinstance(name, bytes) else self.lock_prefix + name
        self.uuid = uuid.uuid4().bytes
        self.lease: Lease | None = None
        self.revision = 0  #: at which the holder that `acquire` has last seen took the lock
        self._spare_leases: set[int] = set()  # of failed attempts, until they are revoked

    def acquire(self, timeout: float | None = 10) -> bool:
        """Returns False if the lock is still taken after `timeout` seconds. 0 tries once, and None waits without a limit."""
        began = time.monotonic()
        while True:
            self._revoke_spare_leases()
            # With an ID of its own choice, it can revoke a lease whose grant was interrupted.
            lease_id, lease = secrets.randbits(62) + 1, None
            try:
                lease = self.etcd_client.lease(self.ttl, lease_id)
                if (held_at := self._try_once(lease)) is None:
                    return True
                self._revoke_spare_leases(lease_id)
            except BaseException as error:
                if lease is not None or not isinstance(error, _FAILURES):
                    self._revoke_spare_leases(lease_id)  # the key may have been written, and would keep everybody out for its TTL
                raise
            left = None if timeout is None else timeout - (time.monotonic() - began)
            if left is not None and left <= 0:
                return False
            self._wait_for_release(held_at, left)

    def release(self) -> bool:
        """Returns False if this object did not hold the lock, which then stays as it is."""
        try:
            was_held, _ = self.etcd_client.transaction([Value(self.key) == self.uuid], [Delete(self.key)], [])
        except _FAILURES:
            raise
        except BaseException:
            with suppress(Error):
                self.etcd_client.native.kv.commit(Txn().if_value(self.key, "==", self.uuid).delete(self.key), timeout=self._patience())
            raise
        return bool(was_held)

    def refresh(self) -> list[LeaseKeepAliveResponse]:
        """As `Lease.refresh`. Raises ValueError if the lock was never acquired, or `acquire` has last found another holder."""
        if self.lease is None:
            raise ValueError(f"the lock {self.name!r} has no lease to refresh; acquire it first")
        return self.lease.refresh()

    def is_acquired(self) -> bool:
        """Asks etcd whether this object holds the lock."""
        return bool(self.etcd_client.get(self.key)[0] == self.uuid)

    def __enter__(self) -> Self:
        self.acquire(timeout=None)
        return self

    def __exit__(self, *_: object) -> None:
        self.release()

    def _try_once(self, lease: Lease) -> int | None:
        """Returns None with the lock, and otherwise the store's revision at which it was found taken."""
        is_mine, (result,) = self.etcd_client.transaction([Create(self.key) == 0], [Put(self.key, self.uuid, lease)], [Get(self.key)])
        if is_mine:
            self.lease, self.revision = lease, result.response_put.header.revision
            return None
        ((value, holder),) = result
        if value != self.uuid:
            self.lease = None  # or `refresh` would succeed with that of an earlier turn
        self.revision = holder.mod_revision
        return int(holder.response_header.revision)

    def _wait_for_release(self, held_at: int, timeout: float | None) -> None:
        """Starts right after the failed attempt, so that a release in between is not missed."""
        with suppress(WatchTimedOut, RevisionCompactedError, WatchLost):
            self.etcd_client.watch_once(self.key, timeout, start_revision=held_at + 1, filters=[WatchCreateRequest.NOPUT])

    def _revoke_spare_leases(self, *more: int) -> None:
        """What an outage leaves over goes before the next attempt, or expires."""
        self._spare_leases.update(more)
        with suppress(Error):
            for lease_id in list(self._spare_leases):
                with suppress(LeaseNotFound):
                    self.etcd_client.native.leases.revoke(lease_id, timeout=self._patience())
                self._spare_leases.discard(lease_id)

    def _patience(self) -> float:
        """The seconds for a call that cleans up."""
        return float(self.etcd_client.timeout or _CLEANUP_SECONDS)
