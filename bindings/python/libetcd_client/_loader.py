"""Finds the shared library: in ETCD_CLIENT_LIBRARY, then beside this file, then in the system."""
import ctypes
import ctypes.util
import os
import sys

_NAME = {"win32": "etcd_client.dll", "darwin": "libetcd_client.0.dylib"}.get(sys.platform, "libetcd_client.so.0")


def load() -> ctypes.CDLL:
    """A named or bundled library that does not load is an error: the next one might be another version."""
    named = os.environ.get("ETCD_CLIENT_LIBRARY")
    if named:
        try:
            return ctypes.CDLL(named)
        except OSError as error:
            raise OSError(f"cannot load ETCD_CLIENT_LIBRARY: {error}; set it to the path of {_NAME}, or unset it") from error

    bundled = os.path.join(os.path.dirname(os.path.abspath(__file__)), _NAME)
    if os.path.exists(bundled):
        return _open(bundled, "reinstall libetcd-client from the wheel for this system")
    return _open(_system_library(), "this package has no library inside, so install a wheel that has one, install libetcd_client")


def _system_library() -> str:
    if sys.platform == "win32":
        return ctypes.util.find_library(_NAME) or _NAME  # CDLL does not search PATH
    return _NAME


def _open(path: str, advice: str) -> ctypes.CDLL:
    try:
        return ctypes.CDLL(path)
    except OSError as error:
        raise ImportError(f"{error}; {advice}, or set ETCD_CLIENT_LIBRARY to the path of {_NAME}") from error
