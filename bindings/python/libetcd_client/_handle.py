"""Ownership of the library's objects.

A signal's handler can raise between any two instructions, so every pointer goes from C straight into a Handle: as the `restype` of
its function, or as an out-parameter.
"""

from ctypes import byref, c_size_t, c_void_p, string_at
from functools import partial
from operator import attrgetter, methodcaller
from types import MethodType
from typing import Any, Callable, NoReturn, TypeVar

#: A function of the library
Function = Callable[..., Any]

H = TypeVar("H", bound="Handle")


class Handle(c_void_p):
    """A pointer that is freed with its last reference. The arguments of a call are references, so no thread frees what another uses.

    `free` and `with` free it at once, although a traceback still refers to it. They are for handles that no other thread can be using.
    """

    free: Callable[[], object]

    def __dir__(self) -> list[str]:
        """Hides the steps of `handle_type` from a debugger, which would run them by reading them."""
        return ["free", "value"]

    def __reduce__(self) -> NoReturn:
        raise TypeError("a client and what it makes cannot be pickled; pass the settings, and make a client in the other process")

    def __enter__(self: H) -> H:
        return self

    def __exit__(self, *_: object) -> None:
        self.free()


def handle_type(*functions: Function) -> type[Handle]:
    """A kind of Handle that is freed by passing it to these functions, which must ignore NULL. It is NULL afterwards.

    Its finalizer is made of built-ins, because Python discards an exception that a signal raises in a finalizer's Python code.
    Each step is a property, so that one `attrgetter` runs them all.
    """
    clear: Function = methodcaller("__setattr__", "value", None)
    steps = {f"_step_{number}": property(step) for number, step in enumerate((*functions, clear))}
    method = property(partial(MethodType, attrgetter(*steps)))
    return type("Handle", (Handle,), {**steps, "free": method, "__del__": method})


def allocated(handle: H) -> H:
    """For futures, contexts and queues, where the library would accept NULL with another meaning."""
    if not handle:
        raise MemoryError("libetcd_client is out of memory or file descriptors")
    return handle


def bytes_of(accessor: Function, *arguments: object) -> bytes:
    """Copies what an accessor gives as a pointer and a length."""
    length = c_size_t()
    address = accessor(*arguments, byref(length))
    return string_at(address, length.value) if address else b""
