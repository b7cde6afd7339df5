"""Loads the shared library."""

import ctypes
import os

from ._location import LIBRARY


def load() -> ctypes.CDLL:
    """It tries one file, because a second one might be another version."""
    named = os.environ.get("ETCD_CLIENT_LIBRARY")
    try:
        return ctypes.CDLL(named or LIBRARY)
    except OSError as error:
        if named:
            raise ImportError(f"cannot load ETCD_CLIENT_LIBRARY: {error}; set it to the library's path, or unset it") from error
        advice = "install a wheel that has the library for this system, or set ETCD_CLIENT_LIBRARY to the library's path"
        raise ImportError(f"cannot load libetcd_client: {error}; {advice}") from error
