"""How to reach a cluster, as a configuration of the library."""

from __future__ import annotations

import math
import numbers
from ctypes import string_at
from typing import Any, Callable, Iterable, Mapping, NamedTuple, Optional, Union

from . import _arguments, _constants, _hook_notes
from ._arguments import flag, flag_if_given, integer, milliseconds, path, says_none, sized, text
from ._handle import Handle
from ._invoke import invoke, new_strings, obtain, obtain_strings
from ._library import lib
from ._logging import Log
from ._settings import KINDS, OPENINGS, OPTIONAL, RULES
from ._settings import Settings as Settings
from ._threaded import beside_greenlets
from .errors import InvalidArgument, InvalidNumber, check

#: URLs: one, several with commas between, or a list
Endpoints = Union[str, Iterable[str]]

_HIDING_FLAGS = {"cert_file": "--cert=", "key_file": "--key="}
# A description has these after a name.
_SUFFIXES = "encoded", "login"


class Environment(NamedTuple):
    """Takes the place of the endpoints in a client's constructor. `endpoints` are those that the caller has given."""

    endpoints: Optional[Endpoints]


def setting_names() -> tuple[str, ...]:
    """The names of the settings that take text. `help(Settings)` explains them."""
    return obtain_strings(lib.etcd_config_names)


def select_overrides(pairs: bytes, own: Iterable[str]) -> dict[str, str]:
    """The settings in a text of ETCD_CLIENT_SETTINGS that apply beside the program's `own`."""
    selected = obtain_strings(lib.etcd_config_overrides, pairs, ",".join(own).encode())
    return dict(zip(selected[::2], selected[1::2]))


def describe(config: Handle) -> str:
    with obtain(lib.etcd_config_describe, config, free=lib.etcd_string_free) as lines:
        return string_at(lines).decode()


def new_config(endpoints: Union[Endpoints, Environment], settings: Settings, log: Optional[Log]) -> Handle:
    config: Handle = lib.etcd_config_new()
    check(lib.etcd_config_set_log_language(config, _constants.LANGUAGE_PYTHON_0_6))
    if settings.get("hook") is not None:
        _hook_notes.install(config)
    if log is not None:
        log.attach(config)
    plain = {_known(config, name): value for name, value in settings.items() if name not in ("decode", "hook", "logger")}
    given = {name: value for name, value in plain.items() if value is not None}
    if isinstance(endpoints, Environment):
        if endpoints.endpoints is not None:
            _set(config, "endpoints", endpoints.endpoints)
        _fill_with_environment(config, given)
    else:
        _set(config, "endpoints", endpoints)
        _fill(config, given)
    return config


def _has(given: dict[str, Any], name: str) -> bool:
    return name in given or f"{name}.encoded" in given


def _fill(config: Handle, given: dict[str, Any]) -> None:
    if not says_none(given.get("key_pem", "")) and not _has(given, "cert_pem"):
        raise TypeError("cert_pem: has to be a str or bytes, not NoneType, because key_pem belongs to a certificate")
    # The login comes first, so that a token replaces it.
    if "username" in given:
        user, password = _typed_as_text("username", given["username"]), given.get("password", "")
        _set(config, "username", user)
        _set(config, "password", password)
        # The library has trimmed the name, which could make it that of another user.
        if user:
            check(lib.etcd_config_set_credentials(config, text("username", user), text("password", password)), about="username")
    if "username.encoded" in given:
        _set(config, "username.encoded", given["username.encoded"])
    for name, value in given.items():
        if name not in ("username", "username.encoded"):
            _set(config, name, value)


def _fill_with_environment(config: Handle, given: dict[str, Any]) -> None:
    if _has(given, "username") and given.get("username") != "" and not _has(given, "password"):
        given["password"] = _variable("ETCDCTL_PASSWORD")
    # A path that names no file hides its variable, and an empty one does nothing else.
    hidden = {name: hiding for name, hiding in _HIDING_FLAGS.items() if says_none(given.get(name))}
    _fill(config, {name: value for name, value in given.items() if name not in hidden or value not in ("", b"")})
    flags = new_strings("settings", list(hidden.values()))
    beside_greenlets(lambda: invoke(lib.etcd_config_fill_from_env, config, flags))  # it may ask DNS


def _variable(name: str) -> str:
    with obtain(lib.etcd_env_variable, name.encode(), free=lib.etcd_string_free) as value:
        return string_at(value).decode() if value else ""


def _known(config: Handle, keyword: str) -> str:
    """The setting's name as the table spells it."""
    group, dot, header = keyword.strip().partition(".")
    name = group.lower().replace("-", "_")
    if KINDS.get(name) == "headers" or (name in KINDS and (not dot or header in _SUFFIXES)):
        return name + dot + header
    advice = ""
    try:
        _pass(config, keyword, b"")
    except InvalidArgument as error:
        advice = "; " + str(error).rpartition("; ")[2]
    raise TypeError(f"unexpected keyword argument {keyword!r}{advice}")


def _choice(name: str, chosen: Any) -> bytes:
    """A number counts by its value, so 3.0 and a member of an IntEnum are the protocol 3."""
    if isinstance(chosen, numbers.Real) and chosen % 1 == 0:
        return b"%d" % math.floor(chosen)
    return text(name, chosen if isinstance(chosen, str) else str(chosen))


def _flag(name: str, on: object) -> bytes:
    """An empty text is false, but must not make reads stale."""
    if name == "quorum_reads" and flag_if_given(name, on) is None:
        return b""
    return b"true" if flag(name, on) else b"false"


_AS_TEXT: dict[str, Callable[[str, Any], bytes]] = {
    "flag": _flag,
    "duration": lambda name, time: text(name, time) if isinstance(time, str) else b"%dms" % milliseconds(name, time),
    "integer": lambda name, number: text(name, number) if isinstance(number, str) else b"%d" % integer(name, number),
    "choice": _choice,
    "list": lambda name, entries: b",".join(_arguments.entries(name, entries)),
    "path": path,
    "bytes": lambda name, content: sized(name, content)[0],
    "pem": lambda name, content: sized(name, content)[0],
}


def _typed_as_text(name: str, value: object) -> Any:
    """The text of what YAML or JSON has made a boolean or a number, where that is certain. Any other value stays."""
    kind = KINDS.get(name, "text")
    if kind in ("flag", "duration", "integer", "choice", "list") or not isinstance(value, (int, float)):
        return value
    if value is False and name in OPTIONAL:
        return "false"
    # YAML has already changed a secret such as 0123, and a number is no path.
    if isinstance(value, int) and not isinstance(value, bool) and kind in ("text", "prefix", "bytes", "headers"):
        return f"{value:d}"
    cure = f"give {OPTIONAL[name]}" if value is True and name in OPTIONAL else "put it in quotes"
    raise TypeError(f"{name}: has to be a str, not {type(value).__name__}; {cure}")


def _set(config: Handle, name: str, value: Any) -> None:
    kind = KINDS.get(name, "text")
    if kind == "headers" and isinstance(value, Mapping):
        for header, content in value.items():
            _pass(config, f"{name}.{header}", text(name, str(content) if type(content) is int else content))
        return
    content = _AS_TEXT.get(kind, text)(name, _typed_as_text(name, value))
    try:
        _pass(config, name, content)
    except InvalidArgument as error:
        if name in RULES and isinstance(value, str):
            raise InvalidNumber(str(error)) from None
        if name in RULES:
            raise InvalidArgument(f"{name}: {RULES[name]}, not {value}") from None
        if name in OPENINGS:
            raise InvalidArgument(str(error).replace(name, OPENINGS[name], 1)) from None
        raise


def _pass(config: Handle, name: str, content: bytes) -> None:
    invoke(lib.etcd_config_set, config, text("name", name), content, len(content))
