"""Delivers the results of requests to an asyncio loop. Callbacks run inside etcd_queue_poll, on the loop's thread."""

from __future__ import annotations

import asyncio
import itertools
from contextlib import suppress
from typing import Any, TypeVar, Union

from . import _interrupts
from ._library import lib
from ._readiness import add_reader, remove_reader
from ._request import Request
from ._signatures import FutureFn
from ._threaded import Threaded
from .errors import Closed, Error, Outcome, check, decode_kv_of, of_status

T = TypeVar("T")


class LoopQueue:
    def __init__(self, loop: asyncio.AbstractEventLoop, decode: bool) -> None:
        self.loop = loop
        self._decode = decode
        self._numbers = itertools.count(1)
        self._waiting: dict[int, asyncio.Future[None]] = {}
        # C has only its address: without this reference Python would free it.
        self._on_ready = FutureFn(self._ready)
        self._queue = lib.etcd_queue_new()
        add_reader(self.loop, self._queue, self._poll)

    def close(self) -> None:
        """From any loop."""
        if self.loop is not asyncio.get_running_loop():
            with suppress(RuntimeError):  # it is closed, so none of its tasks can run again
                self.loop.call_soon_threadsafe(self.close)
                return
            self._waiting.clear()
        while self._poll() > 0:
            pass
        remove_reader(self.loop, self._queue)
        lib.etcd_queue_free(self._queue)
        self._queue = None
        for waiter in self._waiting.values():
            if not waiter.done():  # the call has outlasted the client's close
                error = of_status(Closed.status)
                error.outcome = Outcome.MAYBE_APPLIED
                waiter.set_exception(error)

    async def result(self, call: Union[Request[T], Threaded[T]]) -> T:
        try:
            return await (call.result_async() if isinstance(call, Threaded) else self._result(call))
        except Error as error:
            decode_kv_of(error, self._decode)
            raise

    async def _result(self, request: Request[T]) -> T:
        number = next(self._numbers)  # a number, because an object's address in C would not keep it alive
        waiter = self._waiting[number] = self.loop.create_future()
        try:
            if _interrupts.pending:
                _interrupts.raise_pending()
            if self._queue is None:
                raise of_status(Closed.status)
            check(lib.etcd_future_on_ready(request.future, self._queue, self._on_ready, number, None))
            await waiter
            return request.take()
        except BaseException:
            request.cancel()  # for a task that was cancelled
            raise
        finally:
            request.free()
            self._waiting.pop(number, None)
            if _interrupts.pending:
                _interrupts.raise_pending()

    def _poll(self) -> int:
        count = int(lib.etcd_queue_poll(self._queue, 0, 0))
        if _interrupts.pending:  # from the hook of a cancelled call
            _interrupts.raise_pending()
        return count

    def _ready(self, number: int, _future: Any) -> None:
        waiter = self._waiting.get(number)
        if waiter is not None and not waiter.done():  # not cancelled
            waiter.set_result(None)
