"""gevent and eventlet run many greenlets on one thread, so a wait inside C would stop them all.

What counts is whether this thread has a hub at the moment of a wait, not what was patched or when.
"""

import _thread
import importlib
import sys
import threading
import time
from collections.abc import Callable
from contextlib import suppress
from types import BuiltinFunctionType
from typing import Any, Protocol


class Scheduler(Protocol):
    def wait_readable(self, descriptor: int, seconds: float) -> None: ...

    def sleep(self, seconds: float) -> None: ...

    def repeat(self, step: Callable[[], bool], seconds: float) -> None:
        """Calls `step` in a new greenlet, with pauses, until it returns False."""


class _TimeIsUp(Exception):
    """Not the scheduler's Timeout, which may be the application's."""


class _Gevent:
    def wait_readable(self, descriptor: int, seconds: float) -> None:
        with suppress(_TimeIsUp):
            importlib.import_module("gevent.socket").wait_read(descriptor, seconds, _TimeIsUp())

    def sleep(self, seconds: float) -> None:
        sys.modules["gevent"].sleep(seconds)

    def repeat(self, step: Callable[[], bool], seconds: float) -> None:
        def run() -> None:
            while step():
                sys.modules["gevent"].sleep(seconds, ref=False)  # gevent.wait() is not to wait for it

        sys.modules["gevent"].spawn(run)


class _Eventlet:
    def wait_readable(self, descriptor: int, seconds: float) -> None:
        with suppress(_TimeIsUp):
            sys.modules["eventlet.hubs"].trampoline(descriptor, read=True, timeout=seconds, timeout_exc=_TimeIsUp)

    def sleep(self, seconds: float) -> None:
        sys.modules["eventlet"].sleep(seconds)

    def repeat(self, step: Callable[[], bool], seconds: float) -> None:
        def run() -> None:
            while step():
                self.sleep(seconds)

        sys.modules["eventlet"].spawn_n(run)


def current() -> Scheduler | None:
    """None where a wait may block the thread: without a hub it has no other greenlets, and the hub itself cannot yield."""
    if "greenlet" not in sys.modules or sys.is_finalizing():
        return None
    # The public functions of both would create a hub.
    hub = getattr(sys.modules.get("gevent._hub_local"), "get_hub_if_exists", lambda: None)()
    if hub is not None:
        return None if sys.modules["greenlet"].getcurrent() is hub else _Gevent()
    hub = getattr(getattr(sys.modules.get("eventlet.hubs"), "_threadlocal", None), "hub", None)
    if hub is not None:
        return None if sys.modules["greenlet"].getcurrent() is hub.greenlet else _Eventlet()
    return None


def expected() -> Scheduler | None:
    """As `current`, but also before there is a hub, if the threading module is patched."""
    if (scheduler := current()) is not None or sys.is_finalizing():
        return scheduler
    if "gevent.monkey" in sys.modules and sys.modules["gevent.monkey"].is_module_patched("threading"):
        return _Gevent()
    if "eventlet.patcher" in sys.modules and sys.modules["eventlet.patcher"].is_monkey_patched("thread"):
        return _Eventlet()
    return None


def may_block() -> bool:
    """Whether this thread may stay in C without a limit: it has no signals to handle and no greenlets to run."""
    if sys.is_finalizing():  # no other thread runs any more
        return True
    if "gevent" in sys.modules or "eventlet" in sys.modules:  # their patches hide which thread is the main one
        return False
    return threading.current_thread() is not threading.main_thread()


def sleep(seconds: float) -> None:
    scheduler = current()
    if scheduler is None:
        time.sleep(seconds)
    else:
        scheduler.sleep(seconds)


def _unpatched(name: str) -> Any:
    function = getattr(_thread, name)
    if not isinstance(function, BuiltinFunctionType) and "gevent.monkey" in sys.modules:
        function = sys.modules["gevent.monkey"].get_original("_thread", name)
    if not isinstance(function, BuiltinFunctionType) and "eventlet.patcher" in sys.modules:
        function = getattr(sys.modules["eventlet.patcher"].original("_thread"), name)
    return function


# Those of the system's threads, whether patching comes before this import or after it.
start_thread: Callable[[Callable[[], None], tuple[()]], int] = _unpatched("start_new_thread")
thread_id: Callable[[], int] = _unpatched("get_ident")
new_lock: Callable[[], _thread.LockType] = _unpatched("allocate_lock")
