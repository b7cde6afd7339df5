"""A call that goes on by itself: a future of the library, and how to take what it brings."""
from contextlib import closing
from ctypes import byref, c_bool
from typing import Callable, Generic, Protocol, TypeVar

from . import _constants, _scheduler, members, response
from ._doorbell import SLICE_MS, Doorbell
from ._handle import Function, Handle
from ._invoke import ErrorHandle, invoke, obtain, obtain_text
from ._library import freed_by, lib
from ._loop_queue import LoopQueue
from .errors import Error, Outcome, check, of_status
from .key_values import KVResponse, copy_response, responder_of

T = TypeVar("T")
Result = TypeVar("Result", covariant=True)

_KVResponseHandle = freed_by(lib.etcd_kv_response_free)


class Call(Protocol[Result]):
    """An operation with its arguments. It begins when one of these methods is called, and is cancelled if that raises."""

    def result(self) -> Result: ...

    async def result_async(self, queue: LoopQueue) -> Result: ...


class Request(Generic[T]):
    """Dropping the future cancels the call and discards its result. A traceback would keep it, and the arguments too."""

    def __init__(self, begin: Function, arguments: tuple[object, ...], take: Callable[[Handle], T]) -> None:
        self._begin, self._arguments, self._take = begin, arguments, take

    def result(self) -> T:
        """Waits for the end of the call, with the interpreter's lock released."""
        future = None
        try:
            if not (future := self._begin(*self._arguments)):
                raise of_status(_constants.ERR_NO_MEMORY)
            _wait(future)
            return self._take(future)
        except BaseException:
            if future is not None:
                future.free()
            self._arguments = ()
            raise

    async def result_async(self, queue: LoopQueue) -> T:
        future = None
        try:
            if not (future := self._begin(*self._arguments)):
                raise of_status(_constants.ERR_NO_MEMORY)
            await queue.when_ready(future)
            return self._take(future)
        except BaseException:
            if future is not None:
                future.free()
            self._arguments = ()
            raise


def _wait(future: Handle) -> None:
    try:
        if _scheduler.current() is not None:
            with closing(Doorbell()) as doorbell:
                doorbell.ring_when_ready(future)
                while not lib.etcd_future_is_ready(future):
                    doorbell.wait()
            return
        status = lib.etcd_future_wait(future, SLICE_MS)
        while status == _constants.ERR_NOT_READY:
            status = lib.etcd_future_wait(future, -1 if _scheduler.may_block() else SLICE_MS)
        if status:
            check(status)
    except Error as error:  # in a greenlet that a child has inherited: the call has begun
        error.outcome = Outcome.MAYBE_APPLIED
        raise


def take_response(future: Handle) -> response.Response:
    return response.copy_of(obtain(lib.etcd_future_take_response, future, free=lib.etcd_response_free))


def take_kv_response(future: Handle, decode: bool, is_search: bool = False) -> KVResponse:
    handle, error = _KVResponseHandle(), ErrorHandle()
    if status := lib.etcd_future_take_kv_response(future, byref(handle), byref(error)):
        check(status, error)
    return copy_response(handle, decode, is_search, responder_of(handle))


def take_members(future: Handle) -> list[members.Member]:
    return members.copies_of(obtain(lib.etcd_future_take_members, future, free=lib.etcd_members_free))


def take_leader(future: Handle) -> members.Member:
    return take_members(future)[0]


def take_version(future: Handle) -> members.ServerVersion:
    handle = obtain(lib.etcd_future_take_version, future, free=lib.etcd_server_version_free)
    return members.ServerVersion(lib.etcd_server_version_server(handle).decode(), lib.etcd_server_version_cluster(handle).decode())


def take_bool(future: Handle) -> bool:
    value = c_bool()
    invoke(lib.etcd_future_take_bool, future, byref(value))
    return value.value


def take_text(future: Handle) -> str:
    return obtain_text(lib.etcd_future_take_string, future)


def take_nothing(future: Handle) -> None:
    invoke(lib.etcd_future_take, future)
