"""The library's calling conventions."""

from ctypes import byref, string_at
from typing import Iterable, Union

from ._arguments import text
from ._handle import Function, Handle
from ._library import freed_by, lib
from .errors import check
from .members import strings

#: One text, or several
Texts = Union[str, Iterable[str]]

ErrorHandle = freed_by(lib.etcd_error_free)


def invoke(function: Function, *arguments: object) -> None:
    """Calls a function whose last parameter receives an error, and raises that."""
    error = ErrorHandle()
    if status := function(*arguments, byref(error)):
        check(status, error)


def obtain(function: Function, *arguments: object, free: Function) -> Handle:
    """Calls a function whose last parameters receive an object and an error."""
    handle = freed_by(free)()
    invoke(function, *arguments, byref(handle))
    return handle


def obtain_strings(function: Function, *arguments: object) -> tuple[str, ...]:
    with obtain(function, *arguments, free=lib.etcd_strings_free) as handle:
        return strings(handle)


def obtain_text(function: Function, *arguments: object) -> str:
    with freed_by(lib.etcd_string_free)() as handle:
        invoke(function, *arguments, byref(handle), None)
        return string_at(handle).decode()


def new_strings(name: str, texts: Texts) -> Handle:
    handle: Handle = lib.etcd_strings_new()
    for entry in [texts] if isinstance(texts, str) else texts:
        check(lib.etcd_strings_add(handle, text(name, entry)), about=name)
    return handle
