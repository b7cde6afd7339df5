"""The blocking client, for any number of threads."""

from __future__ import annotations

from typing import TYPE_CHECKING, Optional

from . import _client_base, _cluster, _reachability, locks, sessions
from ._arguments import Value
from ._calls import blocking
from ._config import Endpoints, Settings
from ._opening import opens
from ._options import watcher_options
from .auth import Auth
from .context import Context
from .kv import KV
from .leases import Leases
from .maintenance import Maintenance
from .members import Member, ServerVersion
from .mirror import Mirror
from .registration import Registration
from .response import Response
from .watcher import Watcher

if TYPE_CHECKING:
    from typing_extensions import Unpack

DEFAULT_ENDPOINT = "http://127.0.0.1:2379"


class Client(_client_base.ClientBase):
    """`with Client("http://127.0.0.1:2379") as client:`. Making one does not connect: that is for the first call.

    Endpoints are URLs: one, several with commas between, or a list that is not empty; without the argument, the local one.
    Every call ends after `timeout` seconds, or when its `context` is cancelled; with neither, after `request_timeout` (5 s).
    Other threads run while it waits, and Ctrl-C ends it.

    `kv` is the v3 API. The client's own `get`, `set`, `delete` and `watch` are the keys API, which has directories.
    """

    def __init__(self, endpoints: Endpoints = DEFAULT_ENDPOINT, **settings: Unpack[Settings]) -> None:
        super().__init__(endpoints, settings)
        self.kv = KV(self._core)
        self.leases = Leases(self._core)
        self.auth = Auth(self._core)
        self.maintenance = Maintenance(self._core)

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
    keep_alive = blocking(_client_base.keep_alive)
    reachability = _reachability.reachability

    def mirror(self, prefix: Value) -> Mirror:
        """Starts a local copy of the keys with a prefix."""
        return Mirror(self._core, prefix)

    def register(self, key: Value, value: Value, *, ttl: float = 60) -> Registration:
        """Starts to keep a key in etcd, and writes it again after a loss. It disappears `ttl` seconds after the process dies."""
        return Registration(self._core, key, value, ttl)

    def close(self, timeout: Optional[float] = None) -> None:
        """Ends the calls in flight and the watches, which raise Closed, as later ones do. Closing twice is fine.

        It releases locks, sessions and registrations. If that takes over `timeout` seconds (5), they are left to expire.
        Without a `timeout`, it then waits until the library's threads have exited.
        """
        self._closing(timeout)()

    def __enter__(self) -> Client:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def get(
        self,
        key: str,
        *,
        recursive: bool = False,
        sort: bool = False,
        quorum: bool = False,
        context: Optional[Context] = None,
        timeout: Optional[float] = None,
    ) -> Response:
        """Reads a key or lists a directory."""
        return self._requests.get(key, recursive, sort, quorum, context, timeout).result()

    def set(
        self,
        key: str,
        value: Value = "",
        *,
        prev_value: Optional[Value] = None,
        prev_index: int = 0,
        prev_exist: Optional[bool] = None,
        ttl: Optional[float] = None,
        refresh: bool = False,
        directory: bool = False,
        no_value_on_success: bool = False,
        resend: Optional[bool] = None,
        context: Optional[Context] = None,
        timeout: Optional[float] = None,
    ) -> Response:
        """Sets a key to a value, or makes a directory, under conditions. `ttl` in seconds, rounded up to whole ones; with
        `refresh` it is renewed alone."""
        conditions = prev_value, prev_index, prev_exist, ttl, refresh, directory, no_value_on_success, resend
        return self._requests.set(key, value, *conditions, context, timeout).result()

    def create(self, key: str, value: Value, *, context: Optional[Context] = None, timeout: Optional[float] = None) -> Response:
        """Sets a key that must not exist."""
        return self._requests.create(key, value, context, timeout).result()

    def update(self, key: str, value: Value, *, context: Optional[Context] = None, timeout: Optional[float] = None) -> Response:
        """Sets a key that has to exist."""
        return self._requests.update(key, value, context, timeout).result()

    def create_in_order(
        self,
        directory: str,
        value: Value,
        *,
        ttl: Optional[float] = None,
        context: Optional[Context] = None,
        timeout: Optional[float] = None,
    ) -> Response:
        """Creates a key below a directory, whose name is greater than that of every one before."""
        return self._requests.create_in_order(directory, value, ttl, context, timeout).result()

    def delete(
        self,
        key: str,
        *,
        prev_value: Optional[Value] = None,
        prev_index: int = 0,
        recursive: bool = False,
        directory: bool = False,
        context: Optional[Context] = None,
        timeout: Optional[float] = None,
    ) -> Response:
        """Deletes a key, an empty directory (`directory`), or one with all that is below it (`recursive`)."""
        return self._requests.delete(key, prev_value, prev_index, recursive, directory, context, timeout).result()

    def watch(
        self,
        key: str,
        *,
        after_index: int = 0,
        recursive: bool = False,
        resync: bool = False,
        stream: Optional[bool] = None,
        idle_timeout: Optional[float] = None,
    ) -> Watcher:
        """The events of a key after an index: that of a response, to miss nothing. 0: from the first `next` on."""
        return Watcher(self._handle, key, watcher_options(after_index, recursive, resync, stream, idle_timeout))

    def members(self, *, context: Optional[Context] = None, timeout: Optional[float] = None) -> list[Member]:
        return self._requests.members(context, timeout).result()

    def leader(self, *, context: Optional[Context] = None, timeout: Optional[float] = None) -> Member:
        return self._requests.leader(context, timeout).result()

    def server_version(self, *, context: Optional[Context] = None, timeout: Optional[float] = None) -> ServerVersion:
        return self._requests.server_version(context, timeout).result()

    def is_healthy(
        self,
        endpoint: Optional[str] = None,
        *,
        context: Optional[Context] = None,
        timeout: Optional[float] = None,
    ) -> bool:
        """Whether the member at an endpoint has a leader and can commit; None asks the first that answers."""
        return self._requests.is_healthy(endpoint, context, timeout).result()

    def sync(self, *, context: Optional[Context] = None, timeout: Optional[float] = None) -> None:
        """Takes the endpoints that the cluster advertises."""
        return self._requests.sync(context, timeout).result()
