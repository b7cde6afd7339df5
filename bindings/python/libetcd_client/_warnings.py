"""Warnings about calls that work, but probably not as they were meant. Released programs may make them, so they are no errors."""

from __future__ import annotations

import sys
import warnings
from typing import Any


class _Omitted:
    def __repr__(self) -> str:
        return "<omitted>"


#: The default of a guard, which tells it from a None that was passed
OMITTED: Any = _Omitted()

_UNGUARDED = {
    "lock": "lock=None writes without a fence; pass the lock, or leave the argument out",
    "lease": "lease=None attaches no lease; pass the lease, or leave the argument out",
    "prev_revision": "prev_revision=None writes without a comparison; the revision of a missing key is 0",
    "prev_value": "prev_value=None writes without a comparison; for a missing key, pass prev_exist=False",
}


def warn(message: str) -> None:
    """Points at the application's line."""
    frame, level = sys._getframe(), 1
    while frame.f_back is not None and frame.f_globals.get("__name__", "").partition(".")[0] in ("libetcd_client", "contextlib"):
        frame, level = frame.f_back, level + 1
    warnings.warn(message, RuntimeWarning, stacklevel=level)


def guard(name: str, value: Any) -> Any:
    """Returns the value of an option, or None if it was omitted. Warns if None takes the place of a guard."""
    if value is None and name in _UNGUARDED:
        warn(_UNGUARDED[name])
    return None if value is OMITTED else value
