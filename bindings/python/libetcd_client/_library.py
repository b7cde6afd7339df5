"""Tells ctypes the functions of the shared library."""
import ctypes
import functools
from typing import Any

from ._handle import Function, Handle, handle_type
from ._loader import load
from ._signatures import SIGNATURES

# ctypes.CDLL, not PyDLL: the interpreter's lock is released during every call.
lib = load()
for _name in SIGNATURES:
    if not hasattr(lib, _name):
        raise ImportError(f"{lib._name} has no {_name}; install a libetcd_client that is at least as new as this package")


class _Quick(ctypes.PyDLL):
    def __getattr__(self, name: str) -> Any:
        function = self[name]
        _declare(function)
        setattr(self, name, function)  # last, or another thread could call it without its types
        return function


#: For functions that never wait. They keep the interpreter's lock, which a busy thread would not give back for 5 ms.
quick_lib = _Quick(lib._name)


def freed_by(free: Function) -> type[Handle]:
    """The Handle for the objects that a function frees."""
    return _handle_of(free.__name__)


def with_argument(function: Function, second: object) -> Function:
    """A quick function of two parameters as a built-in of the first. `functools.partial` can only fill in from the left."""
    declared = getattr(quick_lib, function.__name__)
    prototype = ctypes.PYFUNCTYPE(declared.restype, *declared.argtypes)
    return prototype((function.__name__, quick_lib), ((1, "first"), (1, "second", second)))


@functools.cache
def _handle_of(free: str) -> type[Handle]:
    if free == "etcd_future_free":  # the call would go on, and might take a lock or keep a watcher busy
        return handle_type(quick_lib.etcd_future_cancel, quick_lib.etcd_future_free)
    return handle_type(getattr(quick_lib, free))


def _result_of(name: str) -> Any:
    """A pointer that belongs to the caller comes as a Handle."""
    result = SIGNATURES[name][0]
    if result is not ctypes.c_void_p:
        return result
    if name.endswith("_async"):
        return _handle_of("etcd_future_free")
    if "_context" in name:
        return _handle_of("etcd_context_free")
    kind, _, verb = name.rpartition("_")
    return _handle_of(f"{kind}_free") if verb in ("new", "clone") else result


def _declare(function: Any) -> None:
    function.restype, function.argtypes = _result_of(function.__name__), SIGNATURES[function.__name__][1:]


for _name in SIGNATURES:
    _declare(getattr(lib, _name))
