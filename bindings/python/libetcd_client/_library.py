"""Tells ctypes the functions of the shared library."""
import ctypes
from typing import Any

from ._loader import load
from ._signatures import SIGNATURES

# ctypes.CDLL, not PyDLL: the interpreter's lock is released during every call.
lib = load()
for _name, (_result, *_arguments) in SIGNATURES.items():
    if not hasattr(lib, _name):
        raise ImportError(f"{lib._name} has no {_name}; install a libetcd_client that is at least as new as this package")
    getattr(lib, _name).restype, getattr(lib, _name).argtypes = _result, _arguments


class _Quick(ctypes.PyDLL):
    def __getattr__(self, name: str) -> Any:
        function = self[name]
        function.restype, *arguments = SIGNATURES[name]
        function.argtypes = arguments
        setattr(self, name, function)  # last, or another thread could call it without its types
        return function


#: For functions that only read memory. They keep the interpreter's lock, which a busy thread would not give back for 5 ms.
quick_lib = _Quick(lib._name)
