"""A lease."""

from typing import Any

from .etcdrpc import LeaseKeepAliveResponse


class Lease:
    """Ends `ttl` seconds after it was granted or refreshed, and takes its keys with it. Each property asks etcd."""

    def __init__(self, lease_id: int, ttl: int, etcd_client: Any = None) -> None:
        self.id = lease_id
        self.ttl = ttl
        self.etcd_client = etcd_client

    def refresh(self) -> list[LeaseKeepAliveResponse]:
        """Starts its time anew. The one response has the `TTL` 0 if the lease has ended."""
        return list(self.etcd_client.refresh_lease(self.id))

    def revoke(self) -> None:
        """Ends it now. Raises RpcError if it has ended."""
        self.etcd_client.revoke_lease(self.id)

    @property
    def remaining_ttl(self) -> int:
        """In seconds; -1 if it has ended."""
        return int(self.etcd_client.get_lease_info(self.id).TTL)

    @property
    def granted_ttl(self) -> int:
        """In seconds; 0 if it has ended."""
        return int(self.etcd_client.get_lease_info(self.id).grantedTTL)

    @property
    def keys(self) -> list[bytes]:
        """Those that end with it."""
        return list(self.etcd_client.get_lease_info(self.id).keys)
