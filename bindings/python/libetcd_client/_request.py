"""A call that goes on by itself: a future of the library, and how to take what it brings."""
from __future__ import annotations

import threading
from ctypes import byref, c_bool, c_void_p
from typing import Callable, Generic, Optional, TypeVar

from . import _constants, _interrupts, members, response
from ._handle import Handle
from ._invoke import obtain
from ._library import lib
from .context import SLICE_MS
from .errors import Outcome, check, of_status
from .key_values import KVResponse, copy_response, responder_of

T = TypeVar("T")


class Request(Generic[T]):
    def __init__(self, future: Optional[int], take: Callable[[int], T]) -> None:
        if future is None:
            raise of_status(_constants.ERR_NO_MEMORY)
        self.future = future
        self._take = take
        # If Ctrl-C comes before the wait, garbage collection frees the future, and so releases a lock that it brings.
        self.handle = Handle(lib.etcd_future_free, future)

    def result(self) -> T:
        """Waits for the end of the call, with the interpreter's lock released, and frees it."""
        slice_ms = SLICE_MS if threading.current_thread() is threading.main_thread() else -1
        try:
            if _interrupts.pending:
                _interrupts.raise_pending()
            while (status := lib.etcd_future_wait(self.future, slice_ms)) == _constants.ERR_NOT_READY:
                pass
            if status == _constants.ERR_WOULD_DEADLOCK:  # inside a hook, and the call has begun
                error = of_status(status)
                error.outcome = Outcome.MAYBE_APPLIED
                raise error
            return self._take(self.future)
        except BaseException:
            lib.etcd_future_cancel(self.future)  # for a KeyboardInterrupt; what has ended stays as it is
            raise
        finally:
            self.handle.free()
            if _interrupts.pending:
                _interrupts.raise_pending()

    def take(self) -> T:
        """What a call that has ended has brought."""
        return self._take(self.future)


def take_response(future: int) -> response.Response:
    handle, error = c_void_p(), c_void_p()
    check(lib.etcd_future_take_response(future, byref(handle), byref(error)), error)
    try:
        return response.copy_of(handle)
    finally:
        lib.etcd_response_free(handle)


def take_kv_response(future: int) -> KVResponse:
    with obtain(lib.etcd_future_take_kv_response, future, free=lib.etcd_kv_response_free) as handle:
        return copy_response(handle, responder_of(handle))


def take_members(future: int) -> list[members.Member]:
    handle, error = c_void_p(), c_void_p()
    check(lib.etcd_future_take_members(future, byref(handle), byref(error)), error)
    try:
        return members.copies_of(handle)
    finally:
        lib.etcd_members_free(handle)


def take_leader(future: int) -> members.Member:
    return take_members(future)[0]


def take_version(future: int) -> members.ServerVersion:
    handle, error = c_void_p(), c_void_p()
    check(lib.etcd_future_take_version(future, byref(handle), byref(error)), error)
    try:
        server, cluster = lib.etcd_server_version_server(handle), lib.etcd_server_version_cluster(handle)
        return members.ServerVersion(server.decode(), cluster.decode())
    finally:
        lib.etcd_server_version_free(handle)


def take_bool(future: int) -> bool:
    value, error = c_bool(), c_void_p()
    check(lib.etcd_future_take_bool(future, byref(value), byref(error)), error)
    return value.value


def take_nothing(future: int) -> None:
    error = c_void_p()
    check(lib.etcd_future_take(future, byref(error)), error)
