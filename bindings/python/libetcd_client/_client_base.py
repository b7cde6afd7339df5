"""What is the same in both clients."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any, Callable, Optional, TypeVar, Union

from . import _logging, hook
from ._arguments import Value, milliseconds, optional_text, sized, text
from ._calls import Call, ClientPart, Core
from ._config import Endpoints, Settings, new_client
from ._environment import Environment
from ._invoke import invoke, new_strings, obtain_strings, obtain_text
from ._library import lib
from ._request import take_nothing
from ._requests import Requests
from .context import Context
from .errors import DeadlineExceeded, check

if TYPE_CHECKING:
    from typing_extensions import Unpack

C = TypeVar("C", bound="ClientBase")

_DEFAULT_RELEASE_MS = 5000


class ClientBase(ClientPart):
    def __init__(self, endpoints: Union[Endpoints, Environment], settings: Settings) -> None:
        callbacks = None if (function := settings.get("hook")) is None else hook.callbacks(function)
        handle = new_client(endpoints, settings, callbacks)
        super().__init__(Core(handle, lib.etcd_client_request_timeout_ms(handle) / 1000 or None, hook_callbacks=callbacks))
        self._requests = Requests(self._handle)
        if settings.get("logger") is not None or callbacks is not None:
            _logging.clients[id(self._handle)] = self._handle

    @classmethod
    def from_env(cls: type[C], endpoints: Optional[Endpoints] = None, **settings: Unpack[Settings]) -> C:
        """A client from etcdctl's ETCDCTL_* variables and ETCD_ENDPOINTS. An argument wins over its variable.

        The error for a bad value names the variable. With ETCDCTL_DISCOVERY_SRV it blocks, to look up the endpoints in DNS.
        """
        constructor: Any = cls
        client: C = constructor(Environment(endpoints), **settings)
        return client

    @property
    def protocol(self) -> int:
        """What the keys API speaks: 2 or 3, and 0 as long as no call has found out."""
        return int(lib.etcd_client_protocol(self._handle))

    @property
    def endpoints(self) -> tuple[str, ...]:
        """In the order in which they are tried."""
        return obtain_strings(lib.etcd_client_endpoints, self._handle)

    def set_endpoints(self, endpoints: Endpoints) -> None:
        urls = endpoints.split(",") if isinstance(endpoints, str) else endpoints
        invoke(lib.etcd_client_set_endpoints, self._handle, new_strings("endpoints", urls))

    def set_credentials(self, user: str, password: str) -> None:
        """Replaces the user name and password, from any thread. Sessions, locks and watchers go on.

        It sends nothing, so it is not awaited, and a wrong password shows in the next call.
        """
        invoke(lib.etcd_client_set_credentials, self._handle, text("user", user), text("password", password))

    def start_auto_sync(self, interval: float) -> None:
        """Syncs now and every `interval` seconds, in the background."""
        invoke(lib.etcd_client_start_auto_sync, self._handle, milliseconds("interval", interval))

    def stop_auto_sync(self) -> None:
        check(lib.etcd_client_stop_auto_sync(self._handle))

    def metrics(self, prefix: Optional[str] = None) -> str:
        """The client's counters as Prometheus text. Names begin with `prefix`, by default "etcd_client"."""
        return obtain_text(lib.etcd_client_metrics, self._handle, optional_text("prefix", prefix))

    def _closing(self, timeout: Optional[float]) -> Callable[[], None]:
        """Marks the client as closed, and returns the part of closing that blocks."""
        limit = _DEFAULT_RELEASE_MS if timeout is None else max(1, milliseconds("timeout", timeout))  # 0 would be no limit
        self._core.closed = True

        def close() -> None:
            try:
                invoke(lib.etcd_client_close, self._handle, limit)
            except DeadlineExceeded:
                if timeout is not None:
                    return  # the client is closed anyway
                invoke(lib.etcd_client_close, self._handle, 0)
            _logging.clients.pop(id(self._handle), None)

        return close


def keep_alive(
    self: ClientPart, key: str, ttl: float, *, prev_value: Value = "", context: Optional[Context] = None, timeout: Optional[float] = None
) -> Call[None]:
    """Refreshes a key of the keys API until the context ends, the key is gone or its value is not `prev_value`. Then it raises why."""
    arguments = text("key", key), *sized("prev_value", prev_value), milliseconds("ttl", ttl)
    return self._request(lib.etcd_keys_keep_alive_async, take_nothing, context, timeout, *arguments)
