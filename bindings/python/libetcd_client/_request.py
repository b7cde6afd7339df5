"""A call that goes on by itself: a future of the library, and how to take what it brings."""
from __future__ import annotations

from contextlib import closing
from ctypes import byref, c_bool, c_void_p
from functools import partial
from operator import attrgetter, length_hint
from typing import Callable, Generic, Optional, TypeVar

from . import _constants, _interrupts, _scheduler, members, response
from ._doorbell import SLICE_MS, Doorbell
from ._library import lib, quick_lib
from .errors import Error, Outcome, check, of_status
from .key_values import KVResponse, copy_response, responder_of

T = TypeVar("T")


class Request(Generic[T]):
    # If Ctrl-C comes before the wait, garbage collection frees the future, and so releases a lock that it brings.
    # As in Handle, which costs more, this is made of built-ins and runs at most once.
    free: Callable[[], object] = list
    __del__ = property(attrgetter("free"))

    def __init__(self, future: Optional[int], take: Callable[[int], T]) -> None:
        if future is None:
            raise of_status(_constants.ERR_NO_MEMORY)
        self.future = future
        self._take = take
        self._unfreed = iter((future,))
        self.free = partial(next, map(lib.etcd_future_free, self._unfreed), None)

    def cancel(self) -> None:
        """What has ended stays as it is. Garbage collection may free the request of a dropped task before it closes the coroutine."""
        if length_hint(self._unfreed):
            lib.etcd_future_cancel(self.future)

    def result(self) -> T:
        """Waits for the end of the call, with the interpreter's lock released, and frees it."""
        try:
            if _interrupts.pending:
                _interrupts.raise_pending()
            try:
                self._wait()
            except Error as error:  # inside a hook, or in a greenlet that a child has inherited: the call has begun
                error.outcome = Outcome.MAYBE_APPLIED
                raise
            return self._take(self.future)
        except BaseException:
            self.cancel()  # for a KeyboardInterrupt
            raise
        finally:
            self.free()
            if _interrupts.pending:
                _interrupts.raise_pending()

    def _wait(self) -> None:
        if _scheduler.current() is not None:
            with closing(Doorbell()) as doorbell:
                doorbell.ring_when_ready(self.future)
                while not lib.etcd_future_is_ready(self.future):
                    doorbell.wait()
            return
        status = lib.etcd_future_wait(self.future, SLICE_MS)
        while status == _constants.ERR_NOT_READY:
            status = lib.etcd_future_wait(self.future, -1 if _scheduler.may_block() else SLICE_MS)
        if status:
            check(status)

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


def take_kv_response(future: int, decode: bool, is_read: bool = False) -> KVResponse:
    handle, error = c_void_p(), c_void_p()
    try:
        if status := lib.etcd_future_take_kv_response(future, byref(handle), byref(error)):
            check(status, error)
        return copy_response(handle, decode, is_read, responder_of(handle))
    finally:
        quick_lib.etcd_kv_response_free(handle)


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
