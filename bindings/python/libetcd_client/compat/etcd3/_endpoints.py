"""Where the members are and how to reach them, and the settings of libetcd_client for that."""

import ipaddress
import os
import re
from collections.abc import Iterable, Mapping
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path
from typing import Any
from urllib.parse import urlsplit

from ...errors import InvalidArgument

File = str | os.PathLike[str]
GrpcOptions = Mapping[str, Any] | Iterable[tuple[str, Any]] | None

_LARGEST_GRPC_MESSAGE = 2**31 - 1
_GRPC_RESOLVER = re.compile(r"^(dns:///|(dns|ipv4|ipv6):(?!\d+(,|$)))")
_ADDRESS = re.compile(r"(?:(?P<scheme>https?)://)?(?P<host>\[[^\]]+\]|[^:/@\s]+)(?::(?P<port>\d+))?/?")


@dataclass(frozen=True, repr=False)  # one file may have both the certificate and its key
class Credentials:
    """The contents of PEM files. Without `ca`, the system's authorities are trusted."""

    ca: bytes | None = None
    key: bytes | None = None
    certificate: bytes | None = None


def read_credentials(ca_cert: File | None, cert_key: File | None = None, cert_cert: File | None = None) -> Credentials:
    """Reads the files now, so they may be deleted afterwards. The result is for the `creds` of an Endpoint."""
    if (cert_key is None) != (cert_cert is None):
        raise ValueError("only one of cert_cert and cert_key is given; pass both, or neither")
    return Credentials(*(None if file is None else Path(file).read_bytes() for file in (ca_cert, cert_key, cert_cert)))


class Endpoint:
    """A member's address. With `secure`, `creds` is what `MultiEndpointEtcd3Client.get_secure_creds` returns.

    `time_retry` has no effect: a call tries every endpoint before it fails. `opts` is as the `grpc_options` of Etcd3Client.
    """

    def __init__(
        self,
        host: str,
        port: int | str,
        secure: bool = True,
        creds: Credentials | None = None,
        time_retry: float = 300.0,
        opts: GrpcOptions = None,
    ) -> None:
        if secure and creds is None:
            raise ValueError(f"{host}:{port} has no creds; pass MultiEndpointEtcd3Client.get_secure_creds(...), or secure=False")
        if secure and not isinstance(creds, Credentials):
            raise TypeError("the credentials of grpc cannot be read; make creds with MultiEndpointEtcd3Client.get_secure_creds(...)")
        self.host = host
        self.netloc = f"{host}:{port}"
        self.secure = secure
        self.protocol = "https" if secure else "http"
        self.credentials = creds
        self.time_retry = time_retry
        self._settings = _settings_of(creds if secure else None, dict(opts or ()))
        if host.startswith("unix:"):  # for gRPC, the port is a part of the socket's name
            self.url = f"{'unixs' if secure else 'unix'}://{self.netloc.removeprefix('unix:').removeprefix('//')}"
        else:
            self.url = f"{self.protocol}://{_bracketed(host)}:{port}"

    def __str__(self) -> str:
        return f"Endpoint({self.protocol}://{self.netloc})"


def parse_endpoints(hosts: str | Iterable[str], port: int | str, credentials: Credentials, options: GrpcOptions) -> list[Endpoint]:
    """The endpoints for the arguments of Etcd3Client."""
    is_list = isinstance(hosts, Iterable) and not isinstance(hosts, str)
    names = map(str, hosts) if is_list else _GRPC_RESOLVER.sub("", str(hosts)).split(",")  # an IPv4Address, for example
    grpc_options = dict(options or ())
    endpoints = []
    for name in names:
        scheme, host, own_port = _split(name)
        secure = scheme == "https" if scheme else credentials.ca is not None
        if not secure and credentials != Credentials():
            advice = "write https://" if scheme else "pass ca_cert too, or write https:// to trust the system's authorities"
            raise ValueError(f"certificates are given, but {host} would be reached without TLS; {advice}")
        endpoints.append(Endpoint(host, own_port or port, secure, credentials if secure else None, opts=grpc_options))
    return endpoints


def endpoint_at(url: str, options: GrpcOptions) -> Endpoint:
    """For a URL that the library has checked, which may have a path or lack a port."""
    parts = urlsplit(url)
    secure = parts.scheme in ("https", "unixs")
    endpoint = Endpoint(parts.hostname or parts.path, "", secure, Credentials() if secure else None, opts=options)
    endpoint.url, endpoint.netloc = url, parts.netloc + parts.path
    return endpoint


def common_settings(endpoints: list[Endpoint]) -> dict[str, Any]:
    """The keyword arguments of the one client that serves all endpoints."""
    if not endpoints:
        raise ValueError("there is no endpoint; name at least one member")
    for endpoint in endpoints:
        if (endpoint.secure, endpoint._settings) != (endpoints[0].secure, endpoints[0]._settings):
            raise ValueError(f"{endpoint} and {endpoints[0]} differ in TLS or options; give all endpoints the same")
    return endpoints[0]._settings


def _split(name: str) -> tuple[str | None, str, str | None]:
    """The scheme, the host and the port."""
    if name.startswith("unix:"):
        return None, name, None
    if (address := _ADDRESS.fullmatch(_bracketed(name))) is None:
        # Without the name, which may have a password in it.
        raise ValueError("host has an entry that is no address; write HOST, HOST:PORT or https://HOST:PORT, with commas between")
    return address["scheme"], address["host"], address["port"]


def _bracketed(host: str) -> str:
    with suppress(ValueError):
        return f"[{ipaddress.IPv6Address(host)}]".replace("%", "%25")
    return host


def _settings_of(credentials: Credentials | None, options: dict[str, Any]) -> dict[str, Any]:
    """gRPC's other options tune its own connections, and have no meaning here."""
    settings: dict[str, Any] = {}
    if credentials is not None:
        settings.update(ca_pem=credentials.ca, key_pem=credentials.key, cert_pem=credentials.certificate)
        # The library would take an empty text for a setting that was left out.
        if empty := [name for name, pem in settings.items() if pem == b""]:
            raise InvalidArgument(f"{empty[0]}: its file is empty; give a file with PEM text")
        settings["server_name"] = options.get("grpc.ssl_target_name_override") or options.get("grpc.default_authority")
    if (limit := options.get("grpc.max_receive_message_length")) is not None:
        settings["max_response_bytes"] = _LARGEST_GRPC_MESSAGE if int(limit) < 0 else int(limit)
    settings["proxy"] = options.get("grpc.http_proxy") if int(options.get("grpc.enable_http_proxy", 1)) else ""
    return settings
