"""How to reach a cluster, as a configuration of the library."""

import math
import numbers
from ctypes import string_at
from typing import Any, Iterable, Mapping, NamedTuple, Optional, Union

from . import _arguments, _constants
from ._arguments import flag_if_given, integer, milliseconds, path, text
from ._handle import Handle
from ._invoke import invoke, obtain, obtain_strings
from ._library import lib
from ._logging import Log
from ._settings import KINDS, OPTIONAL
from ._settings import Settings as Settings
from ._threaded import beside_greenlets
from .errors import InvalidArgument, check

#: URLs: one, several with commas between, or a list
Endpoints = Union[str, Iterable[str]]

# The keywords that are no settings of the library.
_OWN_KEYWORDS = "decode", "hook", "logger"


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
    check(lib.etcd_config_set_log_language(config, _constants.LANGUAGE_PYTHON))
    if settings.get("hook") is not None:
        check(lib.etcd_config_set_lazy_futures(config, True))
    if log is not None:
        log.attach(config)
    if not isinstance(endpoints, Environment):
        _set(config, "endpoints", endpoints)
    elif endpoints.endpoints is not None:
        _set(config, "endpoints", endpoints.endpoints)
    for keyword, value in settings.items():
        if keyword in _OWN_KEYWORDS:
            continue
        _refuse_unknown(config, keyword)
        if value is not None:
            _set(config, keyword, value)
    if isinstance(endpoints, Environment):
        beside_greenlets(lambda: invoke(lib.etcd_config_fill_from_env, config, None))  # it may ask DNS
    return config


def _spelled(keyword: str) -> str:
    """As the table of kinds spells it."""
    return keyword.lower().replace("-", "_")


def _refuse_unknown(config: Handle, keyword: str) -> None:
    """Python raises TypeError for an unknown keyword, whatever its value. The library's message names the nearest setting."""
    if _spelled(keyword).partition(".")[0] in KINDS:
        return
    try:
        _pass(config, keyword, b"")
    except InvalidArgument as error:
        raise TypeError(str(error)) from None


def _set(config: Handle, keyword: str, value: object) -> None:
    name = _spelled(keyword)
    if KINDS.get(name) == "headers" and isinstance(value, Mapping):
        for header, content in value.items():
            _set(config, f"{name}.{header}", content)
    else:
        _pass(config, keyword, _as_text(name, value))


def _pass(config: Handle, keyword: str, content: bytes) -> None:
    invoke(lib.etcd_config_set, config, text("name", keyword), content, len(content))


def _as_text(name: str, value: Any) -> bytes:
    """Converts Python's other types. A str stays as it is, because only the library reads text."""
    if isinstance(value, str):
        return _arguments.value(name, value)
    kind = KINDS.get(name, "text")
    if kind == "flag":
        return {True: b"true", False: b"false", None: b""}[flag_if_given(name, value)]
    if kind == "duration":
        return b"%dms" % milliseconds(name, value)
    if kind == "integer":
        return b"%d" % integer(name, value)
    if kind == "choice":
        return _choice(name, value)
    if kind == "list":
        return b",".join(_arguments.entries(name, value))
    if isinstance(value, (int, float)):
        return _scalar(name, kind, value)
    if kind == "path":
        return path(name, value)
    if kind in ("bytes", "pem"):
        return _arguments.value(name, value)
    return text(name, value)


def _choice(name: str, chosen: Any) -> bytes:
    """A number counts by its value, so 3.0 and a member of an IntEnum are the protocol 3."""
    if isinstance(chosen, numbers.Real) and chosen % 1 == 0:
        return b"%d" % math.floor(chosen)
    return text(name, str(chosen))


def _scalar(name: str, kind: str, value: float) -> bytes:
    """The text of what YAML or JSON has made a boolean or a number, where that is certain."""
    if value is False and name in OPTIONAL:
        return b"false"
    # YAML has already changed a secret such as 0123, and a number is no path.
    if isinstance(value, int) and not isinstance(value, bool) and kind not in ("secret", "path", "pem"):
        return b"%d" % value
    if value is True and name in OPTIONAL:
        cure = f"give {OPTIONAL[name]}"
    elif isinstance(value, bool) and kind in ("path", "pem"):
        cure = "leave it out, or give an empty cert_file to decline the certificate of the environment"
    else:
        cure = "put it in quotes"
    raise TypeError(f"{name}: has to be a str, not {type(value).__name__}; {cure}")
