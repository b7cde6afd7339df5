"""What a client shares with the objects that it makes. It has a client of the library for each process that uses it."""

import asyncio
from collections.abc import Callable
from os import getpid
from typing import NoReturn

from . import _exit, _logging, _scheduler
from ._handle import Handle
from ._invoke import obtain
from ._library import lib
from ._loop_queue import LoopQueue
from ._request import Call, take_kv_response
from .errors import Closed, Error, check, decode_kv_of
from .hook import Hook
from .key_values import KVResponse

Change = Callable[[Handle], None]


class Core:
    """Its tables go by the process ID, not by os.register_at_fork, which servers that fork in C do not run.

    They need no lock, which a child could inherit while it is held.
    """

    def __init__(self, config: Handle, *, decode: bool, hook: Hook | None, log: _logging.Log | None) -> None:
        self.decode = decode
        self.closed = self.has_exited = False
        self.config = config
        self.hook, self.log = hook, log
        self._changes: dict[str, tuple[int, Change]] = {}
        self._handles: dict[int, Handle] = {}
        self._queues: dict[int, LoopQueue] = {}
        self.request_timeout: float | None = lib.etcd_client_request_timeout_ms(self.handle) / 1000 or None
        _exit.register(self)

    def __reduce__(self) -> NoReturn:
        self.config.__reduce__()

    @property
    def handle(self) -> Handle:
        try:
            return self._handles[getpid()]
        except KeyError:
            pass
        return self._handles.setdefault(getpid(), self._open())

    @property
    def handle_if_open(self) -> Handle | None:
        return self._handles.get(getpid())

    def _open(self) -> Handle:
        _exit.end_daemon_thread()
        if (scheduler := _scheduler.expected()) is not None:  # a mirror or a registration logs before the first wait
            _logging.deliver_with(scheduler)
        if self.log is not None:
            self.log.attach(self.config)
        handle = obtain(lib.etcd_client_new, self.config, free=lib.etcd_client_free)
        for _, change in sorted(self._changes.values(), key=lambda ranked: ranked[0]):
            change(handle)
        if self.closed:
            lib.etcd_client_close(handle, 0, None)
        return handle

    def change(self, setting: str, change: Change, rank: int = 0) -> None:
        """Applies a change now, and again in each child, from the lowest rank up. It replaces an earlier one of the same setting."""
        change(self.handle)
        self._changes[setting] = rank, change

    def wait[T](self, call: Call[T]) -> T:
        try:
            return call.result()
        except Error as error:
            decode_kv_of(error, self.decode)
            raise

    async def wait_async[T](self, call: Call[T]) -> T:
        try:
            return await call.result_async(self.queue())
        except Error as error:
            decode_kv_of(error, self.decode)
            raise

    def take_response(self, future: Handle) -> KVResponse:
        return take_kv_response(future, self.decode)

    def take_found(self, future: Handle) -> KVResponse:
        """For a get or a delete."""
        return take_kv_response(future, self.decode, is_search=True)

    def queue(self) -> LoopQueue:
        """That of the running loop. Refuses another loop than that of the first call."""
        loop = asyncio.get_running_loop()
        queue = self._queues.get(getpid())
        if queue is None:
            if self.closed:
                check(Closed.status)
            queue = self._queues.setdefault(getpid(), LoopQueue(loop))
        if queue.loop is not loop:
            if self.closed:
                check(Closed.status)
            raise RuntimeError("this AsyncClient belongs to the event loop of its first call, so nothing was sent; make one for each loop")
        return queue

    @property
    def queue_if_bound(self) -> LoopQueue | None:
        return self._queues.get(getpid())

    def close_at_exit(self, milliseconds: int) -> None:
        """A `__del__` that runs later may open it again."""
        self.has_exited = True
        if (handle := self._handles.pop(getpid(), None)) is not None:
            lib.etcd_client_close(handle, milliseconds, None)
