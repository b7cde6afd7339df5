"""Warnings about calls that work, but probably not as they were meant."""

import sys
import warnings


def warn(message: str) -> None:
    """Points at the application's line."""
    frame, level = sys._getframe(), 1
    while frame.f_back is not None and frame.f_globals.get("__name__", "").partition(".")[0] in ("libetcd_client", "contextlib"):
        frame, level = frame.f_back, level + 1
    warnings.warn(message, RuntimeWarning, stacklevel=level)
