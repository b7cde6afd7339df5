"""The clients. Their calls are in _key_calls.py, _watch_calls.py, _lease_calls.py and _cluster_calls.py."""

from collections.abc import Callable, Iterable
from typing import TYPE_CHECKING, Self

from ... import Client, Txn
from .._names import warn_of_original
from .._overrides import DefaultNumber, DefaultText, any_given, read_overrides, seconds_of
from ._cluster_calls import Alarm, ClusterCalls, Status
from ._endpoints import Endpoint, File, GrpcOptions, common_settings, endpoint_at, parse_endpoints, read_credentials
from ._errors import Translating, as_etcd3_error, as_failover_error, as_rpc_error
from ._key_calls import KeyCalls
from ._lease_calls import LeaseCalls
from ._outages import Outages
from ._responses import KVMetadata
from ._watch_calls import WatchCalls
from .transactions import Transactions
from .watch import Watcher

__all__ = [
    "Alarm",
    "Endpoint",
    "Etcd3Client",
    "EtcdTokenCallCredentials",
    "KVMetadata",
    "MultiEndpointEtcd3Client",
    "Status",
    "Transactions",
    "client",
]

_HOST, _PORT = DefaultText("localhost"), DefaultNumber(2379)
_OF_GRPC = "channel", "metadata", "call_credentials", "auth_stub", "authstub", "kvstub", "clusterstub", "leasestub", "maintenancestub"


def _as_text(login: str | bytes | None) -> str | None:
    """A decoding error would carry the password with it."""
    return login.decode(errors="surrogateescape") if isinstance(login, bytes) else login


class MultiEndpointEtcd3Client(KeyCalls, WatchCalls, LeaseCalls, ClusterCalls):
    """A client for several members. Threads and forked children can share it. `timeout` is the limit of each call in seconds.

    A call goes to the next member when one fails, unless it is a write that may have happened. When all have failed, it raises
    ConnectionFailedError, or with `failover=True` NoServerAvailableError.

    With `user` and `password` it logs in at once, and raises RpcError if that fails. Otherwise the first call connects.
    The variable ETCD_CLIENT_SETTINGS can set what the arguments leave open.
    """

    get_secure_creds = staticmethod(read_credentials)

    def __init__(
        self,
        endpoints: Iterable[Endpoint] | None = None,
        timeout: float | None = None,
        user: str | bytes | None = None,
        password: str | bytes | None = None,
        failover: bool = False,
    ) -> None:
        warn_of_original("etcd3")
        if (user is None) != (password is None):
            raise ValueError("only one of user and password is given; pass both, or neither")
        listed = list(endpoints or ())
        settings = {**common_settings(listed), "protocol": 3, "username": _as_text(user), "password": _as_text(password)}
        is_own = {name: value is not None for name, value in settings.items()}
        settings.update(read_overrides(endpoints=True, request_timeout=timeout is not None, **is_own))
        if "request_timeout" in settings:
            timeout = seconds_of(settings.pop("request_timeout")) or None
        self.endpoints = {endpoint.netloc: endpoint for endpoint in listed}
        self.uses_secure_channel = listed[0].secure
        self.timeout = timeout
        self.failover = failover
        self.transactions = Transactions()
        urls = [endpoint.url for endpoint in self.endpoints.values()]
        self.native = Client(urls, request_timeout=0, **settings)
        self._errors = Translating(as_failover_error if failover else as_etcd3_error)
        self._outages = Outages(self.native)
        self.watcher = Watcher(self.native, self._errors, self._outages, timeout)
        if user is not None:
            self._log_in()

    def close(self) -> None:
        """Ends the watches and the calls in flight. Later calls raise ValueError. Leases and locks stay for their TTL."""
        self.watcher.close()
        self.native.close()

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    if not TYPE_CHECKING:  # which would accept any attribute

        def __getattr__(self, name):
            advice = "; libetcd_client does the gRPC and the login itself: see client.native" if name in _OF_GRPC else ""
            raise AttributeError(f"{type(self).__name__!r} object has no attribute {name!r}{advice}")

    def _log_in(self) -> None:
        try:
            with Translating(as_rpc_error):
                self.native.kv.commit(Txn(), timeout=self.timeout)  # an empty transaction needs no permission
        except BaseException:
            self.close()
            raise


class Etcd3Client(MultiEndpointEtcd3Client):
    """`host` names one member or several, with commas between or as a list. Each is HOST, HOST:PORT, or an http or https URL.

    `ca_cert` turns TLS on. It, `cert_key` and `cert_cert` are PEM files. Of `grpc_options`, these have an effect:
    grpc.ssl_target_name_override, grpc.default_authority, grpc.max_receive_message_length, grpc.http_proxy, grpc.enable_http_proxy.
    """

    def __init__(
        self,
        host: str | Iterable[str] = _HOST,
        port: int | str = _PORT,
        ca_cert: File | None = None,
        cert_key: File | None = None,
        cert_cert: File | None = None,
        timeout: float | None = None,
        user: str | bytes | None = None,
        password: str | bytes | None = None,
        grpc_options: GrpcOptions = None,
    ) -> None:
        credentials, options = read_credentials(ca_cert, cert_key, cert_cert), dict(grpc_options or ())
        overrides = read_overrides(endpoints=any_given(host, port), ca_pem=ca_cert is not None, cert_pem=cert_cert is not None)
        if "endpoints" in overrides:
            endpoints = [endpoint_at(url, options) for url in overrides["endpoints"].split(",")]
        else:
            endpoints = parse_endpoints(host, port, credentials, options)
        super().__init__(endpoints, timeout, user, password)


def client(
    host: str | Iterable[str] = _HOST,
    port: int | str = _PORT,
    ca_cert: File | None = None,
    cert_key: File | None = None,
    cert_cert: File | None = None,
    timeout: float | None = None,
    user: str | bytes | None = None,
    password: str | bytes | None = None,
    grpc_options: GrpcOptions = None,
) -> Etcd3Client:
    """Makes an Etcd3Client."""
    return Etcd3Client(host, port, ca_cert, cert_key, cert_cert, timeout, user, password, grpc_options)


class EtcdTokenCallCredentials:
    """For `grpc.metadata_call_credentials`: adds a token to the calls on a program's own gRPC channel."""

    def __init__(self, access_token: str) -> None:
        self._metadata = (("token", access_token),)

    def __call__(self, context: object, callback: Callable[[object, None], object]) -> None:
        callback(self._metadata, None)
