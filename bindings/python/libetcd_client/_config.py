"""How to reach a cluster, as a configuration of the library."""

from __future__ import annotations

import logging
import re
from typing import Any, Iterable, Literal, Optional, TypedDict, Union

from . import _arguments, _constants
from ._arguments import FilePath, Seconds, Value, choice, integer, path, sized, text
from ._environment import Environment
from ._handle import Handle
from ._invoke import obtain
from ._library import lib
from ._logging import as_logger
from ._setters import Setters, apply, as_flag, as_integer, as_milliseconds, as_path, as_text
from .errors import InvalidArgument, check
from .hook import Hook

#: URLs: one, several with commas between, or a list
Endpoints = Union[str, Iterable[str]]

_SELECTIONS = {"random": _constants.SELECT_RANDOM, "leader": _constants.SELECT_LEADER, "nearest": _constants.SELECT_NEAREST}
_PROTOCOLS = {0: _constants.PROTOCOL_AUTO, 2: _constants.PROTOCOL_V2, 3: _constants.PROTOCOL_V3}


class Settings(TypedDict, total=False):
    """The keyword arguments of a client. Times are seconds or a timedelta. None keeps the default, which is in brackets.

    username, password    the login
    token                 a token that was issued elsewhere, in place of the login
    namespace             a prefix for all keys of the v3 API
    decode                keys and values of the v3 API come out as str, not as bytes
    request_timeout       the limit of a call without a timeout or a context; 0: none (5)
    connect_timeout       the limit for making a connection; 0: none (30)
    header_timeout        the limit for an endpoint to begin its answer (none)
    wait_for_ready        a call that no endpoint has taken tries again until its deadline
    cluster_id            in hexadecimal, as in a response; servers of any other cluster then get no calls
    selection             the endpoint to use: "random", "leader" or "nearest" ("random")
    receipts              a prefix for a few keys, with which each write of `kv` is applied once or fails for certain
    max_mirror_age        from 5 to 3600; more costs etcd fewer requests (5)
    max_response_bytes    the limit of one response (256 MiB)
    max_redirects         for each endpoint (10)
    proxy                 an HTTP proxy; "": none (HTTP_PROXY, HTTPS_PROXY, ALL_PROXY and NO_PROXY)
    ca_file, ca_pem       the authorities to trust
    system_roots          trust the system's authorities (unless others are given)
    cert_file, key_file   the client's certificate and its key
    cert_pem, key_pem     the same from memory
    server_name           the name that the server's certificate must have (the endpoint's host)
    insecure_skip_verify  accept any certificate
    logger                a logging.Logger, whose level is read when the client is made
    hook                  runs before each call, and returns None or the function to run after it
    operation_label       the metrics of calls have the label "operation"
    protocol              2 or 3, for the keys API, members and users (0: find out)
    v3_root               where the keys API keeps its keys over v3
    keys_prefix           the URL path of the keys API over v2 ("/v2/keys")
    quorum_reads          gets of the keys API are quorum reads
    refuse_isolated       gets of the keys API skip a member that is cut off from the majority
    resend_sets           a plain set of the keys API is sent again when its endpoint does not answer (True)
    new_keys_as_set       over v3, a watcher of the keys API reports a new key as "set", and not as "create"
    """

    username: Optional[str]
    password: Optional[str]
    token: Optional[str]
    namespace: Optional[Value]
    decode: bool
    request_timeout: Optional[Seconds]
    connect_timeout: Optional[Seconds]
    header_timeout: Optional[Seconds]
    wait_for_ready: Optional[bool]
    cluster_id: Optional[str]
    selection: Literal["random", "leader", "nearest"]
    receipts: Optional[Value]
    max_mirror_age: Optional[Seconds]
    max_response_bytes: Optional[int]
    max_redirects: Optional[int]
    proxy: Optional[str]
    ca_file: Optional[FilePath]
    ca_pem: Optional[Value]
    system_roots: Optional[bool]
    cert_file: Optional[FilePath]
    key_file: Optional[FilePath]
    cert_pem: Optional[Value]
    key_pem: Optional[Value]
    server_name: Optional[str]
    insecure_skip_verify: bool
    logger: Optional[logging.Logger]
    hook: Optional[Hook]
    operation_label: Optional[bool]
    protocol: Literal[0, 2, 3]
    v3_root: str
    keys_prefix: Optional[str]
    quorum_reads: bool
    refuse_isolated: Optional[bool]
    resend_sets: Optional[bool]
    new_keys_as_set: Optional[bool]


def _as_cluster_id(name: str, cluster_id: str) -> tuple[int]:
    digits = text(name, cluster_id)
    if not re.fullmatch(rb"[0-9a-fA-F]{1,16}", digits):
        raise InvalidArgument(f"{name}: has to be up to 16 hexadecimal digits, as in a response")
    return (int(digits, 16),)


_SETTERS: Setters = {
    "cluster_id": (lib.etcd_config_set_cluster_id, _as_cluster_id),
    "token": (lib.etcd_config_set_token, as_text),
    "namespace": (lib.etcd_config_set_namespace, sized),
    "request_timeout": (lib.etcd_config_set_request_timeout_ms, as_milliseconds),
    "connect_timeout": (lib.etcd_config_set_connect_timeout_ms, as_milliseconds),
    "header_timeout": (lib.etcd_config_set_header_timeout_ms, as_milliseconds),
    "max_mirror_age": (lib.etcd_config_set_max_mirror_age_ms, as_milliseconds),
    "ca_file": (lib.etcd_config_add_ca_file, as_path),
    "ca_pem": (lib.etcd_config_add_ca_pem, sized),
    "system_roots": (lib.etcd_config_set_system_roots, as_flag),
    "server_name": (lib.etcd_config_set_server_name, as_text),
    "insecure_skip_verify": (lib.etcd_config_set_insecure_skip_verify, as_flag),
    "proxy": (lib.etcd_config_set_proxy, lambda name, url: (text(name, url) or None,)),
    "selection": (lib.etcd_config_set_selection_mode, lambda name, mode: (choice(name, mode, _SELECTIONS),)),
    "max_redirects": (lib.etcd_config_set_max_redirects, lambda name, count: (integer(name, count, 32),)),
    "max_response_bytes": (lib.etcd_config_set_max_response_bytes, as_integer),
    "logger": (lib.etcd_config_set_log, as_logger),
    "protocol": (lib.etcd_config_set_protocol, lambda name, number: (choice(name, number, _PROTOCOLS),)),
    "v3_root": (lib.etcd_config_set_v3_root, as_text),
    "keys_prefix": (lib.etcd_config_set_keys_prefix, as_text),
    "quorum_reads": (lib.etcd_config_set_quorum_reads, as_flag),
    "refuse_isolated": (lib.etcd_config_set_refuse_isolated, as_flag),
    "resend_sets": (lib.etcd_config_set_resend_sets, as_flag),
    "new_keys_as_set": (lib.etcd_config_set_new_keys_as_set, as_flag),
    "receipts": (lib.etcd_config_set_receipts, sized),
    "wait_for_ready": (lib.etcd_config_set_wait_for_ready, as_flag),
    "operation_label": (lib.etcd_config_set_operation_label, as_flag),
    "hook": (lib.etcd_config_set_hook, lambda _name, callbacks: (*callbacks, None, None)),
}
# For the setters whose refusal a new client does not repeat.
_RULES = {
    **dict.fromkeys(("request_timeout", "connect_timeout", "header_timeout"), "must not be negative; 0 means no limit"),
    "max_mirror_age": "has to be from 5 to 3600 seconds",
    "max_redirects": "must not be negative",
    "max_response_bytes": "has to be above 0",
}


def new_config(endpoints: Union[Endpoints, Environment], settings: Settings, hook_callbacks: object) -> Handle:
    remaining: dict[str, Any] = {**settings, "hook": hook_callbacks}
    remaining.pop("decode", None)
    if remaining.get("token") == "":  # as from an unset variable; the library would also drop the login
        del remaining["token"]
    config = Handle(lib.etcd_config_free, lib.etcd_config_new())
    check(lib.etcd_config_set_log_language(config, _constants.LANGUAGE_PYTHON))
    if isinstance(endpoints, Environment):
        endpoints.read(config, remaining)
    else:
        _check(config, lib.etcd_config_add_endpoint(config, b",".join(_arguments.endpoints(endpoints))), "endpoints")
    _set_pairs(config, remaining)
    for name, value in remaining.items():
        _check(config, apply(config, _SETTERS, name, value), name)
    return config


def _set_pairs(config: Handle, settings: dict[str, Any]) -> None:
    """Applies and removes the settings that share a setter."""
    user, password = settings.pop("username", None), settings.pop("password", None)
    if user is not None:
        login = text("username", user), text("password", "" if password is None else password)
        _check(config, lib.etcd_config_set_credentials(config, *login), "username")
    cert, key = settings.pop("cert_file", None), settings.pop("key_file", None)
    if cert is not None or key is not None:
        files = path("cert_file", cert or ""), None if key is None else path("key_file", key)
        _check(config, lib.etcd_config_set_client_cert_files(config, *files), "cert_file")
    cert, key = settings.pop("cert_pem", None), settings.pop("key_pem", None)
    if cert is not None or key is not None:
        texts = *sized("cert_pem", cert), *sized("key_pem", cert if key is None else key)
        _check(config, lib.etcd_config_set_client_cert_pem(config, *texts), "cert_pem")


def _check(config: Handle, status: int, about: str) -> None:
    """Raises what a setter has refused. It tells a status alone, and the library the reason where a client would be made."""
    if status != _constants.OK:
        obtain(lib.etcd_client_new, config, free=lib.etcd_client_free).free()
        if status == InvalidArgument.status and about in _RULES:
            raise InvalidArgument(f"{about}: {_RULES[about]}")
        check(status, about=about)
