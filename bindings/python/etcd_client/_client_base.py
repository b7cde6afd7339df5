"""What is the same in both clients."""

from __future__ import annotations

from typing import Callable, Optional

from . import _logging
from ._arguments import Value, milliseconds, optional_text, sized, text
from ._calls import Call, ClientPart, Core
from ._config import Endpoints, Settings, new_client
from ._invoke import invoke, new_strings, obtain_strings, obtain_text
from ._library import lib
from ._request import take_nothing
from ._requests import Requests
from .context import Context
from .errors import DeadlineExceeded, check

_DEFAULT_REQUEST_TIMEOUT = 5
_DEFAULT_RELEASE_MS = 5000


class ClientBase(ClientPart):
    def __init__(self, endpoints: Endpoints, settings: Settings) -> None:
        timeout = settings.get("request_timeout")
        super().__init__(Core(new_client(endpoints, settings), _DEFAULT_REQUEST_TIMEOUT if timeout is None else timeout or None))
        self._requests = Requests(self._handle)
        if settings.get("logger") is not None:
            _logging.clients[id(self._handle)] = self._handle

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
