"""Carries Ctrl-C out of a callback. No exception can pass through C, and ctypes would print and discard it."""

from __future__ import annotations

import sys
import threading
from collections.abc import Callable

#: What has interrupted a callback on the main thread
pending: list[BaseException] = []


def keep(exception: BaseException | None) -> bool:
    """Keeps what a signal raises, such as KeyboardInterrupt and SystemExit. Returns False for any other exception."""
    if exception is None or isinstance(exception, Exception) or threading.current_thread() is not threading.main_thread():
        return False
    pending.append(exception)
    return True


def raise_pending() -> None:
    if pending and threading.current_thread() is threading.main_thread():
        exception = pending[0]
        pending.clear()
        raise exception


def guard(*callbacks: Callable[..., None]) -> None:
    """Python handles a signal that arrived in C as it enters the callback, where no `try` has begun. Only this hook sees that."""
    previous, codes = sys.unraisablehook, {callback.__code__ for callback in callbacks}

    def report(unraisable: sys.UnraisableHookArgs) -> None:
        traceback = unraisable.exc_traceback
        if not (traceback is not None and traceback.tb_frame.f_code in codes and keep(unraisable.exc_value)):
            previous(unraisable)

    sys.unraisablehook = report
