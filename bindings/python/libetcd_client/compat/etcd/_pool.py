"""What `Client.http` is. In python-etcd it is urllib3's PoolManager, whose settings programs change to work around its retries."""

from __future__ import annotations

from collections import UserDict
from typing import Any, NoReturn

from ..._warnings import warn

NO_HTTP = "this client makes no HTTP requests for its caller, because etcd may speak only gRPC; use its methods, or libetcd_client.Client"

_OF_TLS = "assert_", "ca_cert", "cert_", "key_", "server_hostname", "ssl_"


class _Settings(UserDict[str, Any]):
    def __setitem__(self, name: str, value: Any) -> None:
        if name.startswith(_OF_TLS):  # the program would otherwise believe that it has chosen whom to trust
            warn(f"the pool's setting {name} has no effect; pass ca_cert and cert to etcd.Client")
        super().__setitem__(name, value)


class Pool:
    """Keeps settings, which have no effect, and refuses requests."""

    def __init__(self) -> None:
        self.connection_pool_kw = _Settings()

    def clear(self) -> None:
        """Does nothing: the library replaces a connection that has failed."""

    def request(self, *args: object, **kwargs: object) -> NoReturn:
        raise NotImplementedError(NO_HTTP)

    request_encode_body = request_encode_url = urlopen = connection_from_host = connection_from_url = request
