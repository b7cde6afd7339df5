"""Passes keyword arguments to the setters of an options object."""

from typing import Any, Callable, Mapping

from . import _constants
from ._arguments import AnyLease, Seconds, flag, integer, lease_id, milliseconds
from ._handle import Function, Handle

#: For each keyword: the setter, and a function that makes its arguments from the keyword and its value
Setters = Mapping[str, tuple[Function, Callable[[str, Any], tuple[object, ...]]]]


def apply(handle: Handle, setters: Setters, name: str, value: object) -> int:
    """Returns the setter's status. None keeps the default."""
    if name not in setters:
        raise TypeError(f"unexpected keyword argument {name!r}")
    setter, convert = setters[name]
    return _constants.OK if value is None else int(setter(handle, *convert(name, value)))


def as_flag(name: str, on: object) -> tuple[bool]:
    return (flag(name, on),)


def as_integer(name: str, number: int) -> tuple[int]:
    return (integer(name, number),)


def as_milliseconds(name: str, seconds: Seconds) -> tuple[int]:
    return (milliseconds(name, seconds),)


def as_lease(name: str, lease: AnyLease) -> tuple[int]:
    return (lease_id(name, lease),)
