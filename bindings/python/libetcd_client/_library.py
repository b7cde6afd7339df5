"""Tells ctypes the functions of the shared library."""
from ._loader import load
from ._signatures import SIGNATURES

# ctypes.CDLL, not PyDLL: the interpreter's lock is released during every call.
lib = load()
for _name, (_result, *_arguments) in SIGNATURES.items():
    if not hasattr(lib, _name):
        raise ImportError(f"{lib._name} has no {_name}; install a libetcd_client that is at least as new as this package")
    getattr(lib, _name).restype, getattr(lib, _name).argtypes = _result, _arguments
