"""ETCD_CLIENT_SETTINGS, which overrides the defaults of a layer, and not the arguments of the program."""

import os
from typing import Any

from .._config import select_overrides


class DefaultText(str):
    """A parameter's default, which equals the original's, but can be told from an argument of the same value."""

    __slots__ = ()


class DefaultNumber(int):
    """Like DefaultText."""


class DefaultFlag(DefaultNumber):
    """Stands for a bool, which can have no subclass."""

    def __repr__(self) -> str:
        return repr(bool(self))


def any_given(*arguments: object) -> bool:
    return not all(isinstance(argument, (DefaultText, DefaultNumber)) for argument in arguments)


def read_overrides(**is_own: bool) -> dict[str, Any]:
    """The settings to apply, as text. `is_own` says which the program has set. Raises InvalidArgument for a bad pair."""
    text = os.environ.get("ETCD_CLIENT_SETTINGS")
    return select_overrides(os.fsencode(text), [name for name, is_set in is_own.items() if is_set]) if text else {}


def seconds_of(duration: str) -> float:
    """The library spells a duration as 0, 500ms or 60s."""
    return int(duration.rstrip("ms")) / (1000 if duration.endswith("ms") else 1)
