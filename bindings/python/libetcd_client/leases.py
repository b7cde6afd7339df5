"""Leases: `client.leases`."""

from ctypes import byref, c_int64
from dataclasses import dataclass
from typing import Any, Optional

from ._arguments import AnyLease, Seconds, flag, integer, lease_id, milliseconds
from ._calls import Call, ClientPart, awaitable, blocking
from ._handle import Handle, bytes_of
from ._invoke import invoke, obtain
from ._library import lib
from ._packed import decoded
from ._request import take_nothing
from .context import Context


@dataclass(frozen=True)
class Lease:
    id: int
    ttl: float  #: the seconds that were left when etcd answered

    @property
    def _lease_id(self) -> int:
        return self.id


@dataclass(frozen=True)
class LeaseInfo(Lease):
    granted_ttl: float
    keys: tuple[bytes, ...]  #: empty unless asked for


def _grant(
    self: ClientPart, ttl: Seconds, *, id: int = 0, context: Optional[Context] = None, timeout: Optional[Seconds] = None
) -> Call[Lease]:
    """Creates a lease of at least `ttl` seconds. Without `id`, one is chosen."""
    return self._request(lib.etcd_lease_grant_async, _take_lease, context, timeout, milliseconds("ttl", ttl), integer("id", id))


def _revoke(self: ClientPart, lease: AnyLease, *, context: Optional[Context] = None, timeout: Optional[Seconds] = None) -> Call[None]:
    """Ends a lease, and deletes its keys."""
    return self._request(lib.etcd_lease_revoke_async, take_nothing, context, timeout, lease_id("lease", lease))


def _keep_alive(self: ClientPart, lease: AnyLease, *, context: Optional[Context] = None, timeout: Optional[Seconds] = None) -> Call[Lease]:
    """Renews a lease once. A session does so continually."""
    return self._request(lib.etcd_lease_keep_alive_async, _take_lease, context, timeout, lease_id("lease", lease))


def _get(
    self: ClientPart, lease: AnyLease, *, keys: bool = False, context: Optional[Context] = None, timeout: Optional[Seconds] = None
) -> Call[LeaseInfo]:
    """Reads the TTLs of a lease, and with `keys` its keys."""
    number, keys = lease_id("lease", lease), flag("keys", keys)

    def take(future: Handle) -> LeaseInfo:
        with obtain(lib.etcd_future_take_lease_info, future, free=lib.etcd_lease_info_free) as info:
            names = (bytes_of(lib.etcd_lease_info_key, info, index) for index in range(lib.etcd_lease_info_key_count(info)))
            found: Any = tuple(map(decoded, names) if self._core.decode else names)
            return LeaseInfo(number, lib.etcd_lease_info_ttl_ms(info) / 1000, lib.etcd_lease_info_granted_ttl_ms(info) / 1000, found)

    return self._request(lib.etcd_lease_get_async, take, context, timeout, number, keys)


def _list(self: ClientPart, *, context: Optional[Context] = None, timeout: Optional[Seconds] = None) -> Call[list[int]]:
    """The IDs of the leases that one member knows."""

    def take(future: Handle) -> list[int]:
        with obtain(lib.etcd_future_take_leases, future, free=lib.etcd_leases_free) as leases:
            return [lib.etcd_leases_get(leases, index) for index in range(lib.etcd_leases_len(leases))]

    return self._request(lib.etcd_lease_list_async, take, context, timeout)


def _take_lease(future: Handle) -> Lease:
    lease, ttl = c_int64(), c_int64()
    invoke(lib.etcd_future_take_lease, future, byref(lease), byref(ttl))
    return Lease(lease.value, ttl.value / 1000)


class Leases(ClientPart):
    """Calls about a lease that has ended raise LeaseNotFound."""

    grant = blocking(_grant)
    revoke = blocking(_revoke)
    keep_alive = blocking(_keep_alive)
    get = blocking(_get)
    list = blocking(_list)


class AsyncLeases(ClientPart):
    """Leases for asyncio."""

    grant = awaitable(_grant)
    revoke = awaitable(_revoke)
    keep_alive = awaitable(_keep_alive)
    get = awaitable(_get)
    list = awaitable(_list)
