"""What `Client.http` is. In python-etcd it is urllib3's PoolManager, whose settings programs change to work around its retries."""

from collections import UserDict
from typing import Any, NoReturn

NO_HTTP = "this client makes no HTTP requests for its caller, because etcd may speak only gRPC; use its methods, or libetcd_client.Client"

_OF_TLS = "assert_", "ca_cert", "cert_", "key_", "server_hostname", "ssl_"
_ALWAYS_MET = "cert_reqs", "ssl_version"  # the library verifies every server, and uses no outdated version of TLS


class _Settings(UserDict[str, Any]):
    def __setitem__(self, name: str, value: Any) -> None:
        # The program would otherwise believe that it has chosen whom to trust.
        if value and name.startswith(_OF_TLS) and name not in _ALWAYS_MET:
            raise NotImplementedError(f"the pool's setting {name} would have no effect; pass ca_cert and cert to etcd.Client")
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
