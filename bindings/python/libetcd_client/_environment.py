"""Combines the arguments of `from_env` with etcdctl's variables, which the library reads."""

from __future__ import annotations

from collections.abc import Iterable
from ctypes import byref, string_at
from typing import Any

from . import _arguments
from ._handle import Handle
from ._invoke import invoke, new_strings
from ._library import lib
from ._threaded import beside_greenlets

# The library sets two settings at once from these, so an argument takes the place of its variable.
_REPLACED = {"cert_file": "cert", "key_file": "key"}
# These are applied afterwards. Their variables are hidden, because they may be invalid, and a CA would be added.
_HIDDEN = {
    "username": ("user",),
    "token": ("user",),
    "ca_file": ("cacert",),
    "ca_pem": ("cacert",),
    "cert_pem": ("cert", "key"),
    "insecure_skip_verify": ("insecure-skip-tls-verify",),
    "connect_timeout": ("dial-timeout",),
    "request_timeout": ("command-timeout",),
}


class Environment:
    """Takes the place of the endpoints in a client's constructor. `endpoints` are those that the caller has given."""

    def __init__(self, endpoints: str | Iterable[str] | None) -> None:
        self._endpoints = endpoints

    def read(self, config: Handle, settings: dict[str, Any]) -> None:
        """Applies the variables that no argument overrides, and leaves in `settings` what is still to be applied."""
        flags = {flag: _arguments.path(name, value) for name, flag in _REPLACED.items() if (value := settings.pop(name, None)) is not None}
        flags |= {flag: b"" for name, hidden in _HIDDEN.items() if settings.get(name) is not None for flag in hidden}
        if self._endpoints is not None:
            urls = b",".join(_arguments.endpoints(self._endpoints))
            # An empty flag would fall back to ETCD_ENDPOINTS; a list without a URL is refused.
            flags |= {"endpoints": urls or b",", "discovery-srv": b""}
        if settings.get("password") is not None:
            flags["password"] = _arguments.text("password", settings["password"])
        elif settings.get("username") is not None:
            settings["password"] = _variable("ETCDCTL_PASSWORD")
        texts = [f"--{flag}={value.decode(errors='surrogateescape')}" for flag, value in flags.items()]
        beside_greenlets(lambda: invoke(lib.etcd_config_read_env, config, new_strings("settings", texts)))  # it may ask DNS


def _variable(name: str) -> str:
    with Handle(lib.etcd_string_free) as value:
        invoke(lib.etcd_env_variable, name.encode(), byref(value))
        return string_at(value).decode() if value else ""
