"""python-etcd3's lock: one key, whose value names the holder. Any other form would not exclude processes that use the original."""

from __future__ import annotations

import time
import uuid
from contextlib import suppress
from typing import TYPE_CHECKING, Any

from ... import Error, LeaseNotFound
from .etcdrpc import LeaseKeepAliveResponse, WatchCreateRequest
from .exceptions import RevisionCompactedError, WatchTimedOut
from .leases import Lease
from .transactions import Create, Delete, Get, Put, Value

if TYPE_CHECKING:
    from typing_extensions import Self

_REVOKE_SECONDS = 5  # for a client without a timeout, in which a frozen member would hold up Ctrl-C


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
        while (held_at := self._try_once()) is not None:
            left = None if timeout is None else timeout - (time.monotonic() - began)
            if left is not None and left <= 0:
                return False
            self._wait_for_release(held_at, left)
        return True

    def release(self) -> bool:
        """Returns False if this object did not hold the lock, which then stays as it is."""
        was_held, _ = self.etcd_client.transaction([Value(self.key) == self.uuid], [Delete(self.key)], [])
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

    def _try_once(self) -> int | None:
        """Returns None with the lock, and otherwise the store's revision at which it was found taken."""
        self._revoke_spare_leases()
        lease = self.etcd_client.lease(self.ttl)
        try:
            is_mine, (result,) = self.etcd_client.transaction([Create(self.key) == 0], [Put(self.key, self.uuid, lease)], [Get(self.key)])
        except BaseException:
            self._revoke_spare_leases(lease.id)  # the key may have been written, and would keep everybody out for its TTL
            raise
        if is_mine:
            self.lease, self.revision = lease, result.response_put.header.revision
            return None
        self._revoke_spare_leases(lease.id)
        ((value, holder),) = result
        if value != self.uuid:
            self.lease = None  # or `refresh` would succeed with that of an earlier turn
        self.revision = holder.mod_revision
        return int(holder.response_header.revision)

    def _wait_for_release(self, held_at: int, timeout: float | None) -> None:
        """Starts right after the failed attempt, so that a release in between is not missed."""
        with suppress(WatchTimedOut, RevisionCompactedError):
            self.etcd_client.watch_once(self.key, timeout, start_revision=held_at + 1, filters=[WatchCreateRequest.NOPUT])

    def _revoke_spare_leases(self, *more: int) -> None:
        """What an outage leaves over goes before the next attempt, or expires."""
        self._spare_leases.update(more)
        with suppress(Error):
            for lease_id in list(self._spare_leases):
                with suppress(LeaseNotFound):
                    self.etcd_client.native.leases.revoke(lease_id, timeout=self.etcd_client.timeout or _REVOKE_SECONDS)
                self._spare_leases.discard(lease_id)
