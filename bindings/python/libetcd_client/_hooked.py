"""Runs the application's hook around a call, outside of any callback of the library."""

from __future__ import annotations

import copy
import inspect
import logging
import sys
from collections.abc import Callable
from types import FrameType
from typing import Generic, TypeVar

from . import _constants
from ._arguments import text
from ._hook_notes import Notes
from ._loop_queue import LoopQueue
from ._request import Call
from .errors import Error, InvalidArgument, Outcome, of_status
from .hook import Hook, HookCall

T = TypeVar("T")

_WITHOUT_HOOK = "etcd_watcher_", "etcd_kv_watcher_", "etcd_mirror_", "etcd_registration_wait"
_BAD_TRACEPARENT = "traceparent: was not sent; it has to look like 00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01"


def checked(hook: Hook) -> Hook:
    if not callable(hook) or inspect.iscoroutinefunction(hook) or inspect.isgeneratorfunction(hook):
        raise TypeError("hook: has to be a plain function, which returns None or the function to run after the call")
    return hook


def applies_to(function: str) -> bool:
    """Asks the stack whether a hook is running, because a signal could leave a flag set."""
    frame: FrameType | None = sys._getframe()
    while frame is not None and frame.f_code is not _run.__code__:
        frame = frame.f_back
    return frame is None and not function.startswith(_WITHOUT_HOOK)


def _run(half: Callable[[HookCall], T], call: HookCall) -> T | None:
    try:
        return half(call)
    except Exception as error:  # noqa: BLE001
        _report(error)
        return None


def _report(error: Exception) -> None:
    logging.getLogger("etcd_client").error("the hook has failed, which does not affect its call", exc_info=error)


class Hooked(Generic[T]):
    """A call of the library's `function` between the two halves of a hook. It reports to `notes`."""

    def __init__(self, hook: Hook, function: str, notes: Notes, inner: Call[T]) -> None:
        self._hook, self._notes, self._inner = hook, notes, inner
        self._call = HookCall(function.removeprefix("etcd_").removesuffix("_async"))
        self._after: Callable[[HookCall], object] | None = None

    def result(self) -> T:
        try:
            self._begin()
            result = self._inner.result()
        except BaseException as exception:
            self._end(exception)
            raise
        self._end(None)
        return result

    async def result_async(self, queue: LoopQueue) -> T:
        try:
            self._begin()
            result = await self._inner.result_async(queue)
        except BaseException as exception:
            self._end(exception)
            raise
        self._end(None)
        return result

    def _begin(self) -> None:
        self._after = _run(self._hook, self._call)
        if (traceparent := self._call.traceparent) is not None:
            try:
                self._notes.traceparent = text("traceparent", traceparent)
            except (TypeError, InvalidArgument) as error:
                _report(error)

    def _end(self, exception: BaseException | None) -> None:
        call = self._call
        is_refused, call.endpoint, call.attempts = self._notes.summary()
        if is_refused:
            _report(InvalidArgument(_BAD_TRACEPARENT))
        if isinstance(exception, Error):
            call.error = copy.copy(exception)  # without the traceback, which would keep the caller's objects alive
        elif exception is not None:
            call.error = of_status(_constants.ERR_CANCELED)
            call.error.outcome = Outcome.MAYBE_APPLIED
        call.status = _constants.OK if call.error is None else call.error.status
        if self._after is not None:
            _run(self._after, call)
