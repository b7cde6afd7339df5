"""The hook around each call, for tracing: `Client(hook=function)`."""

from __future__ import annotations

import functools
import inspect
import itertools
import logging
from collections.abc import Callable
from dataclasses import dataclass
from typing import Optional

from . import _constants, _interrupts
from ._arguments import text
from ._library import lib
from ._signatures import HookFn
from ._threaded import on_caller
from .errors import Error, InvalidArgument, copy_of, status_name


@dataclass(eq=False)
class HookCall:
    """One call, as its hook sees it. It may be kept. All but `operation` and `traceparent` are filled in when the call ends."""

    operation: str  #: such as "kv_put"
    traceparent: str | None = None  #: set it before the call, to send that header of W3C Trace Context
    endpoint: str | None = None  #: the URL that answered, or else the last one that was tried
    attempts: int = 0
    status: int = _constants.ERR_NOT_READY  #: that of the C API; 0 for a success
    error: Error | None = None

    @property
    def status_name(self) -> str:
        """The status as it is called in C, such as ETCD_OK."""
        return status_name(self.status)


#: Runs before a call. It returns None, or a function that runs after the call. Both run on the caller's thread or event loop,
#: and must make no calls. Their exceptions go to the logger "etcd_client", and do not affect the call.
Hook = Callable[[HookCall], Optional[Callable[[HookCall], object]]]


class _Halves:
    def __init__(self, hook: Hook, operation: str) -> None:
        self.call = HookCall(operation)
        self._hook = hook
        self._after: Callable[[HookCall], object] | None = None

    def before(self) -> None:
        try:
            self._after = self._hook(self.call)
        except Exception as error:  # noqa: BLE001
            _report(error)

    def after(self) -> None:
        try:
            if self._after is not None:
                self._after(self.call)
        except Exception as error:  # noqa: BLE001
            _report(error)


_numbers = itertools.count(1)
# By number, because an object's address in C would not keep it alive.
_in_flight: dict[int, _Halves] = {}


def _report(exception: BaseException) -> None:
    if not _interrupts.keep(exception):
        logging.getLogger("etcd_client").error("the hook has failed, which does not affect its call", exc_info=exception)


def _before(hook: Hook, _user_data: None, handle: int) -> None:
    try:
        number, halves = next(_numbers), _Halves(hook, lib.etcd_call_operation(handle).decode())
        lib.etcd_call_set_data(handle, number)
        _in_flight[number] = halves
        on_caller(halves.before, wait=True)
        traceparent = halves.call.traceparent
        if traceparent is not None and lib.etcd_call_set_traceparent(handle, text("traceparent", traceparent)) != _constants.OK:
            raise InvalidArgument("traceparent: was not sent; it has to look like 00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01")
    except BaseException as exception:  # noqa: BLE001
        _report(exception)


def _after(_user_data: None, handle: int) -> None:
    try:
        halves = _in_flight.pop(lib.etcd_call_data(handle), None)
        if halves is None:  # Ctrl-C has prevented the first half
            return
        call, endpoint, error = halves.call, lib.etcd_call_endpoint(handle), lib.etcd_call_error(handle)
        call.endpoint = None if endpoint is None else endpoint.decode()
        call.attempts = lib.etcd_call_attempts(handle)
        call.status = lib.etcd_call_status(handle)
        call.error = copy_of(error) if error else None
        on_caller(halves.after, wait=False)
    except BaseException as exception:  # noqa: BLE001
        _report(exception)


@functools.cache
def _shared_after() -> object:
    """One for all clients, because a call can end after its client was collected."""
    _interrupts.guard(_before, _after)
    return HookFn(_after)


def callbacks(hook: Hook) -> tuple[object, object]:
    """The two functions for C, which the client has to keep alive."""
    if not callable(hook) or inspect.iscoroutinefunction(hook) or inspect.isgeneratorfunction(hook):
        raise TypeError("hook: has to be a plain function, which returns None or the function to run after the call")
    return HookFn(functools.partial(_before, hook)), _shared_after()
