"""Runs the application's hook around a call, outside of any callback of the library: its futures are lazy."""

import copy
import inspect
import logging
import sys
from collections.abc import Callable
from types import FrameType

from . import _constants
from ._arguments import text
from ._handle import Function, Handle
from ._library import quick_lib
from ._loop_queue import LoopQueue
from ._request import Request
from .errors import Error, InvalidArgument, Outcome, of_status
from .hook import Hook, HookCall

_BAD_TRACEPARENT = "traceparent: was not sent; it has to look like 00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01"


def checked(hook: Hook) -> Hook:
    if not callable(hook) or inspect.iscoroutinefunction(hook) or inspect.isgeneratorfunction(hook):
        raise TypeError("hook: has to be a plain function, which returns None or the function to run after the call")
    return hook


def is_running() -> bool:
    """Asks the stack whether a hook is running, because a signal could leave a flag set."""
    frame: FrameType | None = sys._getframe()
    while frame is not None and frame.f_code is not _run.__code__:
        frame = frame.f_back
    return frame is not None


def _run[T](half: Callable[[HookCall], T], call: HookCall) -> T | None:
    try:
        return half(call)
    except Exception as error:  # noqa: BLE001
        _report(error)
        return None


def _report(error: Exception) -> None:
    logging.getLogger("etcd_client").error("the hook has failed, which does not affect its call", exc_info=error)


def _send_traceparent(native: int, traceparent: str) -> None:
    try:
        if quick_lib.etcd_call_set_traceparent(native, text("traceparent", traceparent)):
            _report(InvalidArgument(_BAD_TRACEPARENT))
    except (TypeError, InvalidArgument) as error:
        _report(error)


class Hooked[T]:
    """A Request between the two halves of a hook, unless the library says that it has none."""

    def __init__(self, hook: Hook, begin: Function, arguments: tuple[object, ...], take: Callable[[Handle], T]) -> None:
        self._hook = hook
        self._make_future = begin
        self._arguments = arguments
        self._take = take
        self._future: Handle | None = None
        self._call: HookCall | None = None
        self._after: Callable[[HookCall], object] | None = None

    def result(self) -> T:
        try:
            result = self._begin().result()
        except BaseException as exception:
            self._end(exception)
            raise
        self._end(None)
        return result

    async def result_async(self, queue: LoopQueue) -> T:
        try:
            result = await self._begin().result_async(queue)
        except BaseException as exception:
            self._end(exception)
            raise
        self._end(None)
        return result

    def _begin(self) -> Request[T]:
        """Runs the first half. The call starts when the Request waits for it."""
        self._future = future = self._make_future(*self._arguments)
        if native := quick_lib.etcd_future_call(future):
            self._call = HookCall(quick_lib.etcd_call_operation(native).decode())
            self._after = _run(self._hook, self._call)
            if self._call.traceparent is not None:
                _send_traceparent(native, self._call.traceparent)
        return Request(lambda: future, (), self._note_and_take)

    def _note_and_take(self, future: Handle) -> T:
        if self._call is not None:
            native = quick_lib.etcd_future_call(future)
            endpoint = quick_lib.etcd_call_endpoint(native)
            self._call.endpoint = None if endpoint is None else endpoint.decode()
            self._call.attempts = quick_lib.etcd_call_attempts(native)
        return self._take(future)

    def _end(self, exception: BaseException | None) -> None:
        """Lets go of the future and the arguments, which a traceback would keep, and runs the second half."""
        if self._future is not None:
            self._future.free()
        self._arguments = ()
        if (call := self._call) is None:
            return
        if isinstance(exception, Error):
            call.error = copy.copy(exception)  # without the traceback, which would keep the caller's objects alive
        elif exception is not None:
            call.error = of_status(_constants.ERR_CANCELED)
            call.error.outcome = Outcome.MAYBE_APPLIED
        call.status = _constants.OK if call.error is None else call.error.status
        if self._after is not None:
            _run(self._after, call)
