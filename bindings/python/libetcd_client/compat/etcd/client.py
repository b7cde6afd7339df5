"""The client of python-etcd."""

import json
import logging
from collections.abc import Callable, Iterator, Sequence
from functools import partial
from typing import Any, Literal, NoReturn, cast
from urllib.parse import urlsplit

from ... import Context, Error, Member, Response, ServerVersion, Settings
from .._names import warn_of_original
from .._overrides import DefaultFlag, DefaultNumber, DefaultText, any_given, read_overrides, seconds_of
from . import _hosts, _parameters
from ._connection import Connection
from ._errors import EtcdConnectionFailed, EtcdException, EtcdKeyNotFound, EtcdValueError, raise_translated
from ._new_keys import NewKeys
from ._pool import NO_HTTP, Pool
from ._result import EtcdResult, read_result, result_of
from ._watches import Watches

logging.getLogger("etcd").addHandler(logging.NullHandler())

_HOST, _PROTOCOL, _VERSION_PREFIX = DefaultText("127.0.0.1"), DefaultText("http"), DefaultText("/v2")
_PORT, _READ_TIMEOUT = DefaultNumber(4001), DefaultNumber(60)
_ALLOW_REDIRECT, _ALLOW_RECONNECT = cast(bool, DefaultFlag(True)), cast(bool, DefaultFlag(False))


class Client:
    """A client for any number of threads, which works on in a forked child. Calls raise EtcdException, or a class below it.

    host, port           where etcd is; with `allow_reconnect`, `host` may be a tuple of (host, port)
    srv_domain           a domain whose SRV records name the hosts; needs `allow_reconnect`
    version_prefix       the URL path before "/keys", over v2
    read_timeout         the limit of a call in seconds, also of a watch; 0: none
    allow_redirect       follow HTTP redirects, over v2
    protocol             "http" or "https"
    cert                 a file with the client's certificate and key, or a tuple of two files
    ca_cert              a file with the authorities to trust, in place of the system's
    username, password   the login, which needs both
    allow_reconnect      ask for the other members at once, and use any of them that works
    use_proxies          use only the given hosts
    expected_cluster_id  the cluster's ID in hexadecimal, by default that of the first answer; another raises EtcdClusterIdChanged
    per_host_pool_size   has no effect: the library opens connections as they are needed
    lock_prefix          the directory of the locks

    The variable ETCD_CLIENT_SETTINGS can set what the arguments leave open.
    """

    def __init__(
        self,
        host: str | Sequence[tuple[str, int]] = _HOST,
        port: int = _PORT,
        srv_domain: str | None = None,
        version_prefix: str = _VERSION_PREFIX,
        read_timeout: float = _READ_TIMEOUT,
        allow_redirect: bool = _ALLOW_REDIRECT,
        protocol: str = _PROTOCOL,
        cert: str | tuple[str, str] | None = None,
        ca_cert: str | None = None,
        username: str | None = None,
        password: str | None = None,
        allow_reconnect: bool = _ALLOW_RECONNECT,
        use_proxies: bool = False,
        expected_cluster_id: str | None = None,
        per_host_pool_size: int = 10,
        lock_prefix: str = "/_locks",
    ) -> None:
        warn_of_original("etcd")
        overrides = _overrides_beside(
            endpoints=any_given(host, port, protocol) or srv_domain is not None,
            keys_prefix=any_given(version_prefix),
            request_timeout=any_given(read_timeout),
            max_redirects=any_given(allow_redirect),
            cert_file=bool(cert),
            ca_file=bool(ca_cert),
            username=bool(username or password),
            cluster_id=bool(expected_cluster_id),
        )
        # Programs may serialize the properties, so these get the plain types.
        allow_redirect = _parameters.switch("allow_redirect", allow_redirect)
        allow_reconnect = _parameters.switch("allow_reconnect", allow_reconnect)
        protocol, version_prefix = (one if any_given(one) else str(one) for one in (protocol, version_prefix))
        if not any_given(read_timeout):
            read_timeout = seconds_of(overrides["request_timeout"]) if "request_timeout" in overrides else int(read_timeout)
        discovered = [] if srv_domain is None else _hosts.discover(protocol, srv_domain)
        if srv_domain is not None and not discovered and not any_given(host):  # the default host may be another cluster
            raise EtcdException(f"found no etcd for {protocol} in the SRV records of {srv_domain}; check them, or pass host")
        if (discovered or not isinstance(host, str)) and not allow_reconnect:
            raise EtcdException("several hosts, and those of srv_domain, need allow_reconnect=True")
        urls = discovered or [_hosts.url_of(protocol, *pair) for pair in ([(host, port)] if isinstance(host, str) else host)]
        if "endpoints" in overrides:
            urls = overrides.pop("endpoints").split(",")
            protocol = urlsplit(urls[0]).scheme
        if not urls:
            raise EtcdException("host is empty; name at least one (host, port)")
        if bool(username) != bool(password):
            raise EtcdValueError("only one of username and password is given; pass both, or neither")

        self._base_uri, self._protocol, self._version_prefix = urls[0], protocol, version_prefix
        self._read_timeout, self._allow_redirect, self._lock_prefix = read_timeout, allow_redirect, lock_prefix
        self._username, self._password = username or None, password or None
        self._versions: ServerVersion | None = None
        self._pool = Pool()
        new_keys = NewKeys(overrides.pop("new_keys_as_set", None))
        settings = Settings(
            username=self._username,
            password=self._password,
            request_timeout=read_timeout or 0,
            keys_prefix=self.key_endpoint,
            max_redirects=None if allow_redirect else 0,
            new_keys_as_set=new_keys.as_set,
            proxy="",  # python-etcd does not look at HTTP_PROXY
        )
        if protocol == "https":
            settings["ca_file"] = ca_cert
            settings["cert_file"], settings["key_file"] = cert if isinstance(cert, tuple) else (cert or None, None)
        settings.update(cast(Settings, overrides))
        self._connection = Connection(urls, settings, timeout=read_timeout, reconnects=allow_reconnect, cluster_id=expected_cluster_id)
        self._native = self._connection.native
        self._watches = Watches(self._connection, new_keys)
        if allow_reconnect and not use_proxies:
            self._connection.follow_members()

    def _send(self, operation: Callable[[], Response]) -> Response:
        return self._connection.accept(self._connection.call(operation))

    # Reading

    def read(self, key: str, **kwdargs: Any) -> EtcdResult:
        """Reads a key or lists a directory, with the options `recursive`, `sorted`, `quorum` and `timeout` (seconds; 0: none).

        It sees every acknowledged write, unless `quorum` is False. With `wait=True` it is a `watch` from `waitIndex`.
        """
        key, timeout = _parameters.path(key), kwdargs.get("timeout")
        recursive, sort, wait = (
            kwdargs.get(name) is not None and _parameters.flag(name, kwdargs[name]) for name in ("recursive", "sorted", "wait")
        )
        quorum = None if kwdargs.get("quorum") is None else _parameters.flag("quorum", kwdargs["quorum"])
        if wait:
            limit = self._read_timeout if timeout is None else timeout
            return self._watches.one(key, recursive, _wait_index(kwdargs.get("waitIndex")), limit or None)
        unlimited = Context() if timeout == 0 else None
        get = partial(read_result, self._native.keys, key, recursive, sort, quorum, unlimited, timeout or None)
        result, cluster_id = self._connection.call(get, timeout)
        self._connection.accept_cluster(cluster_id)
        return result

    def get(self, key: str) -> EtcdResult:
        """`read` without options."""
        return self.read(key)

    def __contains__(self, key: str) -> bool:
        try:
            self.get(key)
        except EtcdKeyNotFound:
            return False
        return True

    def watch(self, key: str, index: int | None = None, timeout: float | None = None, recursive: bool | None = None) -> EtcdResult:
        """Returns the first change at `index` or later, by default the next to happen. Go on at its `modifiedIndex + 1`.

        Raises EtcdWatchTimedOut after `timeout` seconds (by default `read_timeout`; 0: never), and EtcdEventIndexCleared.
        """
        return self.read(key, wait=True, waitIndex=index or None, timeout=timeout, recursive=recursive)

    def eternal_watch(self, key: str, index: int | None = None, recursive: bool | None = None) -> Iterator[EtcdResult]:
        """Yields every change from `index` on, by default from the first `next` on."""
        is_recursive = recursive is not None and _parameters.flag("recursive", recursive)
        yield from self._watches.all(_parameters.path(key), is_recursive, _wait_index(index or None))

    # Writing

    def write(self, key: str, value: object, ttl: int | None = None, dir: bool = False, append: bool = False, **kwdargs: Any) -> EtcdResult:
        """Sets a key to `str(value)`, or to "" for None. `dir` makes a directory, and `append` a key with a rising name below `key`.

        `ttl` is in whole seconds. If v3 cannot keep it, this raises EtcdException and changes nothing. The conditions
        are `prevValue`, `prevIndex` (0: none) and `prevExist`. With `refresh`, only the TTL changes. After EtcdConnectionFailed, the
        write may have happened.
        """
        dir = _parameters.switch("dir", dir)
        append = _parameters.switch("append", append)
        if dir and value:
            raise EtcdException("Cannot create a directory with a value")
        if dir and append:
            raise NotImplementedError("append=True cannot make a directory; append a key, and name the directory after it")
        key, seconds = _parameters.path(key), _parameters.ttl(ttl)
        content = "" if value is None or dir else _parameters.text(value)
        if isinstance(kwdargs.get("prevValue"), bool):  # python-etcd does this for a write, and not for a delete
            kwdargs["prevValue"] = str(kwdargs["prevValue"]).lower()
        options = _comparisons(kwdargs)
        if "prevExist" in kwdargs:
            options["prev_exist"] = _parameters.flag("prevExist", kwdargs["prevExist"])
        if "refresh" in kwdargs:
            options["refresh"] = _parameters.flag("refresh", kwdargs["refresh"])
        # etcd ignores `dir` in a compare-and-swap, where the library would ignore the comparison.
        options["directory"] = dir and ("prev_value" not in options or options.get("prev_exist") is False)

        if append:
            response = self._send(lambda: self._native.keys.create_in_order(key, content, ttl=seconds))
        else:
            response = self._send(lambda: self._native.keys.set(key, content, ttl=seconds, **options))
        result = result_of(response)
        result.newKey = response.action == "create" or (response.action == "set" and response.prev_node is None)
        return result

    def set(self, key: str, value: object, ttl: int | None = None) -> EtcdResult:
        """`write` without conditions."""
        return self.write(key, value, ttl=ttl)

    def test_and_set(self, key: str, value: object, prev_value: object, ttl: int | None = None) -> EtcdResult:
        """Writes if the key has `prev_value`, and otherwise raises EtcdCompareFailed."""
        return self.write(key, value, ttl=ttl, prevValue=prev_value)

    def update(self, obj: EtcdResult) -> EtcdResult:
        """Writes the `value` and `ttl` of a result back. Raises EtcdCompareFailed if the key has changed since it was read.

        A TTL that the library had to guess is read again. If it is still unknown, this raises EtcdConnectionFailed and writes nothing.
        """
        # As in python-etcd, any object with the public attributes of a result will do.
        ttl = self._true_ttl(obj.key) if getattr(obj, "_ttl_is_guessed", False) else obj.ttl
        unchanged = {} if obj.dir else {"prevIndex": obj.modifiedIndex}
        return self.write(obj.key, obj.value, ttl=ttl, dir=obj.dir, prevExist=True, **unchanged)

    def _true_ttl(self, key: str) -> int | None:
        current = self.read(key, quorum=True)
        if current._ttl_is_guessed:
            raise EtcdConnectionFailed(f"etcd did not tell the TTL of {key!r}, so nothing was written; try again, or set the result's ttl")
        return current.ttl

    def refresh(self, key: str, ttl: int, **kwdargs: Any) -> EtcdResult:
        """Gives an existing key a new TTL, of which watches do not hear. It takes the conditions of `write`."""
        return self.write(key, None, ttl=ttl, **{**kwdargs, "refresh": True, "prevExist": True})

    def delete(self, key: str, recursive: bool | None = None, dir: bool | None = None, **kwdargs: Any) -> EtcdResult:
        """Deletes a key, an empty directory (`dir`) or any directory (`recursive`). The conditions are `prevValue` and `prevIndex`."""
        options = _comparisons(kwdargs)
        options["recursive"] = _parameters.switch("recursive", recursive)
        options["directory"] = _parameters.switch("dir", dir)
        return result_of(self._send(lambda: self._native.keys.delete(_parameters.path(key), **options)))

    def pop(self, key: str, recursive: bool | None = None, dir: bool | None = None, **kwdargs: Any) -> EtcdResult:
        """Deletes as `delete` does, and returns what the key was."""
        return self.delete(key, recursive=recursive, dir=dir, **kwdargs)._prev_node

    # The cluster. Each of these asks etcd, the versions only once.

    @property
    def machines(self) -> list[str]:
        """The client URLs of all members."""
        return self._connection.call(self._connection.client_urls)

    @property
    def members(self) -> dict[str, dict[str, Any]]:
        """For each member's ID, its `id`, `name`, `peerURLs` and `clientURLs`."""
        return {member.id: _described(member) for member in self._connection.call(self._native.members)}

    @property
    def leader(self) -> dict[str, Any]:
        """The leader's entry of `members`."""
        return _described(self._connection.call(self._native.leader))

    @property
    def version(self) -> str:
        """Of the member that has answered."""
        return self._server_version().server

    @property
    def cluster_version(self) -> str:
        return self._server_version().cluster

    @property
    def stats(self) -> Any:
        """The member's statistics. Like the two others, it raises EtcdException over v3."""
        return self._stats("self")

    @property
    def leader_stats(self) -> Any:
        return self._stats("leader")

    @property
    def store_stats(self) -> Any:
        return self._stats("store")

    def _server_version(self) -> ServerVersion:
        self._versions = self._versions or self._connection.call(self._native.server_version)
        return self._versions

    def _stats(self, what: Literal["self", "store", "leader"]) -> Any:
        return json.loads(self._connection.call(lambda: self._native.stats(what)))

    # The settings

    @property
    def base_uri(self) -> str:
        """The URL of the first host, also while another member serves the calls."""
        return self._base_uri

    @property
    def host(self) -> str | None:
        return urlsplit(self._base_uri).hostname

    @property
    def port(self) -> int | None:
        return urlsplit(self._base_uri).port

    @property
    def protocol(self) -> str:
        return self._protocol

    @property
    def read_timeout(self) -> float:
        return self._read_timeout

    @property
    def allow_redirect(self) -> bool:
        return self._allow_redirect

    @property
    def lock_prefix(self) -> str:
        return self._lock_prefix

    @property
    def version_prefix(self) -> str:
        return self._version_prefix

    @property
    def key_endpoint(self) -> str:
        return f"{self._version_prefix}/keys"

    @property
    def expected_cluster_id(self) -> str | None:
        return self._connection.cluster_id

    @expected_cluster_id.setter
    def expected_cluster_id(self, cluster_id: str | None) -> None:
        self._connection.expect(cluster_id)

    @property
    def username(self) -> str | None:
        """A new one applies from the next call on, as does a new `password`."""
        return self._username

    @username.setter
    def username(self, username: str | None) -> None:
        self._log_in(username, self._password)

    @property
    def password(self) -> str | None:
        return self._password

    @password.setter
    def password(self, password: str | None) -> None:
        self._log_in(self._username, password)

    def _log_in(self, username: str | None, password: str | None) -> None:
        login = (username, password or "") if username else ("", "")
        self._connection.call(lambda: self._native.set_credentials(*login))
        self._username, self._password = username, password

    @property
    def http(self) -> Pool:
        """Stands for urllib3's pool. Its `connection_pool_kw` has no effect and refuses settings of TLS. Requests raise too."""
        return self._pool

    # What is not offered

    def api_execute(self, path: str, method: str, params: object = None, timeout: float | None = None) -> NoReturn:
        raise NotImplementedError(NO_HTTP)

    def api_execute_json(self, path: str, method: str, params: object = None, timeout: float | None = None) -> NoReturn:
        raise NotImplementedError(NO_HTTP)

    def get_lock(self, *args: object, **kwargs: object) -> NoReturn:
        raise NotImplementedError("etcd has had no lock module since 2.0; use etcd.Lock(client, name)")

    @property
    def election(self) -> NoReturn:
        raise NotImplementedError("etcd has had no election module since 2.0; let the holder of an etcd.Lock be the leader")


def _overrides_beside(**is_own: bool) -> dict[str, Any]:
    try:
        return read_overrides(**is_own)
    except Error as error:
        raise_translated(error)


def _wait_index(index: object) -> int:
    return 0 if index is None else _parameters.index("waitIndex", index)


def _comparisons(kwdargs: dict[str, Any]) -> dict[str, Any]:
    """None is no way to leave one out: python-etcd sends it as "None"."""
    options: dict[str, Any] = {}
    if "prevIndex" in kwdargs:
        options["prev_index"] = _parameters.index("prevIndex", kwdargs["prevIndex"])
    if "prevValue" in kwdargs:
        options["prev_value"] = _parameters.previous_value(kwdargs["prevValue"])
    return options


def _described(member: Member) -> dict[str, Any]:
    return {"id": member.id, "name": member.name, "peerURLs": list(member.peer_urls), "clientURLs": list(member.client_urls)}
