"""What is the same in both clients."""

from typing import TYPE_CHECKING, Any, Callable, Optional, TypeVar, Union, Unpack

from . import _hooked
from ._arguments import Seconds, flag, milliseconds, optional_text, text
from ._calls import ClientPart, Core
from ._config import Endpoints, Environment, Settings, describe, new_config
from ._help import spelled_out
from ._invoke import invoke, new_strings, obtain_strings, obtain_text
from ._library import lib
from ._logging import Log
from .errors import DeadlineExceeded, check

C = TypeVar("C", bound="ClientBase")

_DEFAULT_CLOSE_MS = 5000
_OF_KV = "put", "get_many", "put_many", "commit", "scan", "compact", "transact"


class ClientBase(ClientPart):
    def __init__(self, endpoints: Union[Endpoints, Environment], settings: Settings) -> None:
        hook = None if (function := settings.get("hook")) is None else _hooked.checked(function)
        log = None if (logger := settings.get("logger")) is None else Log(logger)
        config = new_config(endpoints, settings, log)
        super().__init__(Core(config, decode=flag("decode", settings.get("decode")), hook=hook, log=log))

    def __repr__(self) -> str:
        return f"<{type(self).__name__} {','.join(self.endpoints)}{' (closed)' if self._core.closed else ''}>"

    if not TYPE_CHECKING:  # which would accept any attribute

        def __getattr__(self, name):
            advice = f"; that is client.kv.{name}" if name in _OF_KV else ""
            raise AttributeError(f"{type(self).__name__!r} object has no attribute {name!r}{advice}")

    @classmethod
    @spelled_out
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
        listed = list(urls)
        self._core.change("endpoints", lambda client: invoke(lib.etcd_client_set_endpoints, client, new_strings("endpoints", listed)))

    def set_credentials(self, user: str, password: str) -> None:
        """Replaces the user name and password, from any thread. Sessions, locks and watchers go on.

        It sends nothing, so it is not awaited, and a wrong password shows in the next call.
        """
        login = text("user", user), text("password", password)
        self._core.change("credentials", lambda client: invoke(lib.etcd_client_set_credentials, client, *login))

    def set_token(self, token: str) -> None:
        """Replaces the token, or the user name and password, from any thread. Call it before the old token expires.

        Sessions, locks and watchers go on. It sends nothing, so it is not awaited. An empty token means no credentials.
        """
        content = text("token", token)
        self._core.change("credentials", lambda client: invoke(lib.etcd_client_set_token, client, content))

    def set_header(self, name: str, value: str) -> None:
        """Sets or replaces one of the `headers`, from any thread, such as an authorization that is about to expire.

        Sessions, locks and watchers go on. It sends nothing, so it is not awaited. An empty value removes the header.
        """
        header = text("name", name), text("value", value)
        # A login and an authorization exclude each other, so a child must remove the one before it sets the other.
        rank = 1 if value else -1
        self._core.change(f"headers.{name.lower()}", lambda client: invoke(lib.etcd_client_set_header, client, *header), rank)

    def describe_settings(self) -> str:
        """The settings with which the client was created, as lines of `name = value`, with defaults and without secrets."""
        return describe(self._core.config)

    def start_auto_sync(self, interval: Seconds) -> None:
        """Syncs now and every `interval` seconds, in the background."""
        pause = milliseconds("interval", interval)
        self._core.change("auto_sync", lambda client: invoke(lib.etcd_client_start_auto_sync, client, pause))

    def stop_auto_sync(self) -> None:
        self._core.change("auto_sync", lambda client: check(lib.etcd_client_stop_auto_sync(client)))

    def metrics(self, prefix: Optional[str] = None) -> str:
        """The client's counters as Prometheus text. Names begin with `prefix`, by default "etcd_client"."""
        return obtain_text(lib.etcd_client_metrics, self._handle, optional_text("prefix", prefix))

    def _closing(self, timeout: Optional[Seconds]) -> Callable[[], None]:
        """Marks the client as closed, and returns the part of closing that blocks. That waits for an earlier one too."""
        limit = _DEFAULT_CLOSE_MS if timeout is None else max(1, milliseconds("timeout", timeout))  # 0 would be no limit
        core = self._core
        core.closed = True
        handle = core.handle_if_open

        def close() -> None:
            if handle is None:  # a child that has not used it
                return
            try:
                invoke(lib.etcd_client_close, handle, limit)
            except DeadlineExceeded:
                return  # the client is closed anyway
            if core.log is not None:
                core.log.finish(limit / 1000)

        return close
