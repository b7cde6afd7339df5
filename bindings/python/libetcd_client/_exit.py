"""Closes every client when the interpreter exits, so that locks and registrations do not stay for their TTL."""

import atexit
import time
import weakref
from typing import Protocol

from ._scheduler import thread_id

_ALL_MS = 5000
_EACH_AT_LEAST_MS = 200


class _Closable(Protocol):
    def close_at_exit(self, milliseconds: int) -> None: ...


_clients: set[weakref.ref[_Closable]] = set()
_exiting_thread: int | None = None


def register(client: _Closable) -> None:
    _clients.add(weakref.ref(client, _clients.discard))


def has_begun() -> bool:
    return _exiting_thread is not None


def end_daemon_thread() -> None:
    """Ends it quietly, in place of an error: a thread that prints a traceback during the shutdown can abort the process."""
    if _exiting_thread is not None and _exiting_thread != thread_id():
        raise SystemExit


class _AfterAllHandlers:
    """atexit drops its handlers when all have run. So the application's can use a client, whenever they were registered."""

    _is_armed = False  # multiprocessing drops them in a child without running them

    def arm(self) -> None:
        self._is_armed = True

    def __del__(self) -> None:
        global _exiting_thread
        if not self._is_armed:
            return
        _exiting_thread, began = thread_id(), time.monotonic()
        for reference in list(_clients):
            if (client := reference()) is not None:
                client.close_at_exit(max(_EACH_AT_LEAST_MS, _ALL_MS - int((time.monotonic() - began) * 1000)))


atexit.register(_AfterAllHandlers().arm)
