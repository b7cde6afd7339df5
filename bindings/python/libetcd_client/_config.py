"""How to reach a cluster, as a configuration of the library."""

from __future__ import annotations

import logging
from typing import Any, Iterable, Literal, Optional, TypedDict, Union

from . import _arguments, _constants
from ._arguments import Value, choice, integer, optional_text, sized, text
from ._environment import Environment
from ._handle import Handle
from ._invoke import obtain
from ._library import lib
from ._logging import as_logger
from ._setters import Setters, apply, as_flag, as_integer, as_milliseconds, as_text
from .errors import check
from .hook import Hook

#: URLs: one, several with commas between, or a list
Endpoints = Union[str, Iterable[str]]

_SELECTIONS = {"random": _constants.SELECT_RANDOM, "leader": _constants.SELECT_LEADER, "nearest": _constants.SELECT_NEAREST}
_PROTOCOLS = {0: _constants.PROTOCOL_AUTO, 2: _constants.PROTOCOL_V2, 3: _constants.PROTOCOL_V3}


class Settings(TypedDict, total=False):
    """The keyword arguments of a client. Times are seconds. None keeps the library's default."""

    username: Optional[str]
    password: str
    namespace: Optional[Value]  #: a prefix for all keys of the v3 API
    request_timeout: Optional[float]
    connect_timeout: Optional[float]
    header_timeout: Optional[float]
    max_mirror_age: Optional[float]  #: default 5 s; more costs etcd fewer requests
    ca_file: Optional[str]
    ca_pem: Optional[Value]
    system_roots: Optional[bool]
    cert_file: Optional[str]
    key_file: Optional[str]
    cert_pem: Optional[Value]
    key_pem: Optional[Value]
    server_name: Optional[str]
    insecure_skip_verify: bool
    proxy: Optional[str]  #: "": none, whatever the environment says
    selection: Literal["random", "leader", "nearest"]
    max_redirects: Optional[int]
    max_response_bytes: Optional[int]
    logger: Optional[logging.Logger]  #: its level is read when the client is made
    protocol: Literal[0, 2, 3]  #: for the keys API, members and users; 0: find out
    v3_root: str  #: where the keys API keeps its keys over v3
    keys_prefix: Optional[str]
    quorum_reads: bool
    refuse_isolated: Optional[bool]
    resend_sets: Optional[bool]
    receipts: Optional[Value]  #: a prefix for a few keys, with which each write of `kv` is applied once or fails for certain
    wait_for_ready: Optional[bool]  #: a call that no endpoint has taken tries again until its deadline
    operation_label: Optional[bool]  #: the metrics of calls have the label "operation"
    hook: Optional[Hook]  #: runs before each call, and returns None or the function to run after it


_SETTERS: Setters = {
    "namespace": (lib.etcd_config_set_namespace, sized),
    "request_timeout": (lib.etcd_config_set_request_timeout_ms, as_milliseconds),
    "connect_timeout": (lib.etcd_config_set_connect_timeout_ms, as_milliseconds),
    "header_timeout": (lib.etcd_config_set_header_timeout_ms, as_milliseconds),
    "max_mirror_age": (lib.etcd_config_set_max_mirror_age_ms, as_milliseconds),
    "ca_file": (lib.etcd_config_add_ca_file, as_text),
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
    "receipts": (lib.etcd_config_set_receipts, sized),
    "wait_for_ready": (lib.etcd_config_set_wait_for_ready, as_flag),
    "operation_label": (lib.etcd_config_set_operation_label, as_flag),
    "hook": (lib.etcd_config_set_hook, lambda _name, callbacks: (*callbacks, None, None)),
}


def new_client(endpoints: Union[Endpoints, Environment], settings: Settings, hook_callbacks: object) -> Handle:
    remaining: dict[str, Any] = {**settings, "hook": hook_callbacks}
    with Handle(lib.etcd_config_free, lib.etcd_config_new()) as config:
        if isinstance(endpoints, Environment):
            endpoints.read(config, remaining)
        else:
            _check(config, lib.etcd_config_add_endpoint(config, b",".join(_arguments.endpoints(endpoints))), "endpoints")
        _set_pairs(config, remaining)
        for name, value in remaining.items():
            _check(config, apply(config, _SETTERS, name, value), name)
        return obtain(lib.etcd_client_new, config, free=lib.etcd_client_free)


def _set_pairs(config: Handle, settings: dict[str, Any]) -> None:
    """Applies and removes the settings that share a setter."""
    user, password = settings.pop("username", None), settings.pop("password", "")
    if user is not None:
        _check(config, lib.etcd_config_set_credentials(config, text("username", user), text("password", password)), "username")
    cert, key = settings.pop("cert_file", None), settings.pop("key_file", None)
    if cert is not None or key is not None:
        files = text("cert_file", cert or ""), optional_text("key_file", key)
        _check(config, lib.etcd_config_set_client_cert_files(config, *files), "cert_file")
    cert, key = settings.pop("cert_pem", None), settings.pop("key_pem", None)
    if cert is not None or key is not None:
        texts = *sized("cert_pem", cert), *sized("key_pem", cert if key is None else key)
        _check(config, lib.etcd_config_set_client_cert_pem(config, *texts), "cert_pem")


def _check(config: Handle, status: int, about: str) -> None:
    """Raises what a setter has refused. It tells a status alone, and the library the reason where a client would be made."""
    if status != _constants.OK:
        obtain(lib.etcd_client_new, config, free=lib.etcd_client_free).free()
        check(status, about=about)
