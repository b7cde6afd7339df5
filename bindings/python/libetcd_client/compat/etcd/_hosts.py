"""The URLs of a client: from its arguments, from DNS, and from the cluster's members."""

import importlib
import ipaddress
import logging
from collections.abc import Iterable
from urllib.parse import urlsplit

from ... import Error, discover_srv

_log = logging.getLogger("etcd.client")


def url_of(protocol: str, host: str, port: int) -> str:
    is_bare_ipv6 = host.count(":") > 1 and not host.startswith("[")
    return f"{protocol}://[{host}]:{port}" if is_bare_ipv6 else f"{protocol}://{host}:{port}"


def discover(protocol: str, domain: str) -> list[str]:
    """The URLs in python-etcd's own SRV record, or else in those of etcd's tools. Empty if there are none."""
    try:
        return [url_of(protocol, host, port) for host, port in _look_up(f"_etcd._tcp.{domain}")]
    except LookupError as error:
        reason = error
    try:
        urls = [url for url in discover_srv(domain) if url.startswith(f"{protocol}://")]
    except Error as error:
        _log.error("found no etcd in the SRV records of %s: %s; %s", domain, reason, error)
        return []
    if not urls:
        _log.error("found no etcd for %s in the SRV records of %s: %s", protocol, domain, reason)
    return urls


def _look_up(name: str) -> list[tuple[str, int]]:
    """The library asks only for the names of etcd's tools. python-etcd depends on dnspython, so its users have that."""
    try:
        resolver, exceptions = importlib.import_module("dns.resolver"), importlib.import_module("dns.exception")
    except ImportError:
        raise LookupError(f"install dnspython to look up {name}") from None
    try:
        records = resolver.resolve(name, "SRV", search=True) if hasattr(resolver, "resolve") else resolver.query(name, "SRV")
    except exceptions.DNSException as error:
        raise LookupError(f"{name}: {error}") from error
    return [(record.target.to_text(omit_final_dot=True), record.port) for record in records]


def usable(advertised: Iterable[str], given: str) -> list[str]:
    """A client with TLS must not go on without it, and the "localhost" of a member on another machine is not that member."""
    schemes = ("https://",) if given.startswith("https://") else ("http://", "https://")
    return [url for url in advertised if url.startswith(schemes) and (_is_local(given) or not _is_local(url))]


def _is_local(url: str) -> bool:
    host = urlsplit(url).hostname or ""
    try:
        address = ipaddress.ip_address(host)
    except ValueError:
        return host == "localhost"
    return address.is_loopback or address.is_unspecified
