"""What only the library's hook can do: to send a traceparent, and to tell a call's endpoint and attempts.

That hook runs on the calling thread, so it is made of built-ins. The application's hook runs before and after, in _hooked.py.
"""

from __future__ import annotations

import operator
from collections import deque
from collections.abc import Callable
from ctypes import CFUNCTYPE, c_void_p, cast
from operator import attrgetter
from typing import Any, TypeVar

from ._callbacks import callback
from ._handle import Handle
from ._library import lib, quick_lib, with_argument
from ._scheduler import ThreadLocal
from ._signatures import HookFn
from .errors import check

T = TypeVar("T")


class _Current(ThreadLocal):  # type: ignore[misc]
    """Of the call that this thread is making. As an argument of a C function, it stands for the traceparent."""

    _as_parameter_: bytes | None = None
    notes: deque[Any] = deque(maxlen=0)  # noqa: RUF012 (it stays empty)


_current = _Current()


class _Call(c_void_p):
    """An etcd_call. Iterating over it sets its traceparent, which fails after its end, and yields the four fields of a note."""

    _traceparent_status = property(with_argument(lib.etcd_call_set_traceparent, _current))
    _endpoint = property(quick_lib.etcd_call_endpoint)
    _attempts = property(quick_lib.etcd_call_attempts)
    _note = property(attrgetter("value", "_traceparent_status", "_endpoint", "_attempts"))
    __iter__ = property(attrgetter("_note.__iter__"))


class _UserData(c_void_p):
    """`user_data += call` adds the call's note to those of this thread."""

    _thread = _current
    __iadd__ = property(attrgetter("_thread.notes.extend"))


_TAKE_NOTE = cast(callback(CFUNCTYPE(None, _UserData, _Call), operator.iadd), HookFn)


def install(config: Handle) -> None:
    check(lib.etcd_config_set_hook(config, _TAKE_NOTE, _TAKE_NOTE, None, None), about="hook")


class Notes:
    """Of one call."""

    def __init__(self) -> None:
        self.traceparent: bytes | None = None
        self._fields: deque[Any] = deque()

    def around(self, function: Callable[..., T]) -> Callable[..., T]:
        """Wraps a function that begins the call, or takes its result, or both."""

        def noting(*arguments: object) -> T:
            outer = _current._as_parameter_, _current.notes  # a signal's handler may make a call in the middle of another
            try:
                _current._as_parameter_, _current.notes = self.traceparent, self._fields
                return function(*arguments)
            finally:
                _current._as_parameter_, _current.notes = outer

        return noting

    def summary(self) -> tuple[bool, str | None, int]:
        """Whether the library has refused the traceparent, the endpoint, and the number of attempts."""
        notes = list(zip(*[iter(list(self._fields))] * 4))
        if not notes:
            return False, None, 0
        # Garbage collection may have ended another call meanwhile.
        call, traceparent_status, _, _ = notes[0]
        _, _, endpoint, attempts = [note for note in notes if note[0] == call][-1]
        return self.traceparent is not None and traceparent_status != 0, None if endpoint is None else endpoint.decode(), attempts
