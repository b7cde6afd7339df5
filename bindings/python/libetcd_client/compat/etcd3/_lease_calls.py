"""The client's calls for leases and locks."""

from collections.abc import Iterator

from ... import LeaseNotFound
from ._calls import Calls
from .etcdrpc import LeaseKeepAliveResponse, LeaseTimeToLiveResponse
from .leases import Lease
from .locks import Lock


class LeaseCalls(Calls):
    def lease(self, ttl: int, lease_id: int | None = None) -> Lease:
        """Grants a lease of `ttl` seconds, or of etcd's minimum. Without `lease_id`, etcd chooses one."""
        with self._errors:
            granted = self.native.leases.grant(max(ttl or 0, 1), id=lease_id or 0, timeout=self.timeout)
        return Lease(granted.id, int(granted.ttl), self)

    def revoke_lease(self, lease_id: int) -> None:
        """Ends a lease and deletes its keys. Raises RpcError if it has ended."""
        with self._errors:
            self._outages.note_kept_or_revoked(lease_id)
            self.native.leases.revoke(lease_id, timeout=self.timeout)

    def refresh_lease(self, lease_id: int) -> Iterator[LeaseKeepAliveResponse]:
        """Renews a lease when the iteration begins, and yields one response. Its `TTL` is 0 if the lease has ended."""
        with self._errors:
            try:
                ttl = int(self.native.leases.keep_alive(lease_id, timeout=self.timeout).ttl)
                self._outages.note_kept_or_revoked(lease_id)
            except LeaseNotFound:
                ttl = 0
                self._outages.note_lost(lease_id)
            except (ConnectionError, TimeoutError):
                self._outages.note_failed_renewal(lease_id)
                raise
        yield LeaseKeepAliveResponse(ID=lease_id, TTL=ttl)

    def get_lease_info(self, lease_id: int) -> LeaseTimeToLiveResponse:
        """The times and the keys of a lease. `TTL` is -1 if it has ended."""
        with self._errors:
            try:
                info = self.native.leases.get(lease_id, keys=True, timeout=self.timeout)
            except LeaseNotFound:
                return LeaseTimeToLiveResponse(ID=lease_id, TTL=-1)
        return LeaseTimeToLiveResponse(ID=lease_id, TTL=int(info.ttl), grantedTTL=int(info.granted_ttl), keys=list(info.keys))

    def lock(self, name: str | bytes, ttl: int = 60) -> Lock:
        """A lock that is not yet acquired. `ttl` is in seconds."""
        return Lock(name, ttl, self)
