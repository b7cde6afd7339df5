"""Ownership of the library's objects."""

from __future__ import annotations

from ctypes import addressof, byref, c_size_t, c_void_p, string_at
from functools import partial
from itertools import chain
from operator import attrgetter
from typing import Any, Callable, NoReturn, Optional

#: A function of the library
Function = Callable[..., Any]


class Handle(c_void_p):
    """A pointer that is freed with its last reference. The arguments of a call are references, so no thread frees what another uses.

    `free` and `with` are for handles that no other thread can be using.
    """

    def __init__(self, free: Function, address: Optional[int] = None) -> None:
        self.value = address
        pointer = c_void_p.from_address(addressof(self))  # the same memory, without a reference cycle
        # `free(pointer); pointer.value = None`, at most once. It is made of built-ins, because Python discards a KeyboardInterrupt
        # that arrives while a finalizer runs Python code.
        steps = chain(map(free, [pointer]), map(setattr, [pointer], ["value"], [None]))
        self._finalize = partial(list, steps)

    # The default is for a handle whose __init__ was interrupted.
    _finalize: Callable[[], object] = list
    __del__ = property(attrgetter("_finalize"))

    def free(self) -> None:
        self._finalize()

    def __reduce__(self) -> NoReturn:
        raise TypeError("a client and what it makes cannot be pickled; pass the settings, and make a client in the other process")

    def __enter__(self) -> Handle:
        return self

    def __exit__(self, *_: object) -> None:
        self.free()


def allocated(address: Optional[int]) -> int:
    """For contexts and queues, where the library would accept NULL with another meaning."""
    if not address:
        raise MemoryError("libetcd_client is out of memory or file descriptors")
    return address


def bytes_of(accessor: Function, *arguments: object) -> bytes:
    """Copies what an accessor gives as a pointer and a length."""
    length = c_size_t()
    address = accessor(*arguments, byref(length))
    return string_at(address, length.value) if address else b""
