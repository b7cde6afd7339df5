"""The blocking client, for any number of threads."""

from typing import Any, Literal, Optional, Unpack, overload

from . import _client_base, _cluster, _reachability, locks, sessions
from ._arguments import Seconds, Value
from ._calls import blocking
from ._config import Endpoints, Settings
from ._help import spelled_out
from ._opening import opens
from ._requests import Requests
from ._threaded import beside_greenlets
from .auth import Auth
from .context import Context
from .keys import Keys
from .kv import KV
from .leases import Leases
from .maintenance import Maintenance
from .members import Member, ServerVersion
from .mirror import Mirror
from .registration import Registration

DEFAULT_ENDPOINT = "http://127.0.0.1:2379"


class Client(_client_base.ClientBase, Keys):
    """`with Client("http://127.0.0.1:2379") as client:`. Making one does not connect: that is for the first call.

    Endpoints are URLs: one, several with commas between, or a list that is not empty; without the argument, the local one.
    Every call ends after `timeout` seconds, or when its `context` is cancelled; with neither, after `request_timeout` (5 s).
    Other threads run while it waits, and Ctrl-C ends it.

    `kv` is the v3 API. `keys` is the keys API, which has directories; so are the client's own `get`, `set`, `delete` and `watch`.
    In a forked child the client opens again by itself. `help(Settings)` explains the settings.
    """

    @spelled_out
    def __init__(self, endpoints: Endpoints = DEFAULT_ENDPOINT, **settings: Unpack[Settings]) -> None:
        super().__init__(endpoints, settings)
        self.kv = KV(self._core)
        self.leases = Leases(self._core)
        self.auth = Auth(self._core)
        self.maintenance = Maintenance(self._core)
        self.keys = Keys(self._core)

    session = opens(sessions.Session, sessions.session)
    resume_session = opens(sessions.Session, sessions.resume_session)
    lock = opens(locks.Lock, locks.lock)
    try_lock = opens(locks.Lock, locks.try_lock)
    lock_holder = blocking(locks.lock_holder)
    observe_lock = blocking(locks.observe_lock)
    add_member = blocking(_cluster.add_member)
    promote_member = blocking(_cluster.promote_member)
    update_member = blocking(_cluster.update_member)
    remove_member = blocking(_cluster.remove_member)
    stats = blocking(_cluster.stats)
    reachability = _reachability.reachability

    @overload
    def mirror(self, prefix: Value, *, decode: Literal[True]) -> Mirror[str]: ...

    @overload
    def mirror(self, prefix: Value, *, decode: Optional[Literal[False]] = None) -> Mirror[bytes]: ...

    def mirror(self, prefix: Value, *, decode: Optional[bool] = None) -> Mirror[Any]:
        """Starts a local copy of the keys with a prefix. With `decode`, by default the client's, keys and values are str."""
        return Mirror(self._core, prefix, decode)

    def register(self, key: Value, value: Value, *, ttl: Seconds = 60) -> Registration:
        """Starts to keep a key in etcd, and writes it again after a loss. It disappears `ttl` seconds after the process dies."""
        return Registration(self._core, key, value, ttl)

    def close(self, timeout: Optional[Seconds] = None) -> None:
        """Ends the calls in flight and the watches, which raise Closed, as later ones do. A second close waits for the first.

        It releases locks, sessions and registrations. If that takes over `timeout` seconds (5), they are left to expire.
        """
        beside_greenlets(self._closing(timeout))

    def __enter__(self) -> Client:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def members(self, *, context: Optional[Context] = None, timeout: Optional[Seconds] = None) -> list[Member]:
        return Requests(self).members(context, timeout).result()

    def leader(self, *, context: Optional[Context] = None, timeout: Optional[Seconds] = None) -> Member:
        return Requests(self).leader(context, timeout).result()

    def server_version(self, *, context: Optional[Context] = None, timeout: Optional[Seconds] = None) -> ServerVersion:
        return Requests(self).server_version(context, timeout).result()

    def is_healthy(
        self,
        endpoint: Optional[str] = None,
        *,
        context: Optional[Context] = None,
        timeout: Optional[Seconds] = None,
    ) -> bool:
        """Whether the member at an endpoint has a leader and can commit; None asks the first that answers."""
        return Requests(self).is_healthy(endpoint, context, timeout).result()

    def sync(self, *, context: Optional[Context] = None, timeout: Optional[Seconds] = None) -> None:
        """Takes the endpoints that the cluster advertises."""
        return Requests(self).sync(context, timeout).result()
