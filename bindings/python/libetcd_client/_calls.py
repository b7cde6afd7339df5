"""Each operation is written once, as a function that returns a Call. `blocking` and `awaitable` make its two methods."""

from __future__ import annotations

import functools
from dataclasses import dataclass
from typing import TYPE_CHECKING, Any, Callable, Coroutine, Optional, TypeVar, Union

from ._handle import Function, Handle
from ._invoke import invoke
from ._loop_queue import LoopQueue
from ._request import Request
from ._threaded import Threaded
from .context import Context, limited

if TYPE_CHECKING:
    from typing_extensions import Concatenate, ParamSpec

    P = ParamSpec("P")

T = TypeVar("T")
S = TypeVar("S", bound="ClientPart")
Call = Union[Request[T], Threaded[T]]


@dataclass
class Core:
    """What a client shares with the objects that it makes."""

    handle: Handle
    request_timeout: Optional[float]
    queue: Optional[LoopQueue] = None  #: only an AsyncClient has one
    closed: bool = False
    hook_callbacks: object = None  #: C has only their addresses

    async def result(self, call: Call[T]) -> T:
        if isinstance(call, Threaded):
            return await call.result_async()
        assert self.queue is not None
        return await self.queue.result(call)


class ClientPart:
    """An object that makes calls. `handle` is their first argument; by default, the client."""

    def __init__(self, core: Core, handle: Optional[Handle] = None) -> None:
        self._core = core
        self._handle = core.handle if handle is None else handle

    def _request(
        self, begin: Function, take: Callable[[int], T], context: Optional[Context], timeout: Optional[float], *arguments: object
    ) -> Call[T]:
        with limited(context, timeout) as limit:
            return Request(begin(self._handle, limit, *arguments), take)

    def _threaded(self, function: Callable[[Handle], T], context: Optional[Context], timeout: Optional[float]) -> Call[T]:
        """Applies the request timeout, which the library does only for calls without a context."""
        return Threaded(function, context, self._core.request_timeout if context is None and timeout is None else timeout)

    def _command(self, function: Function, context: Optional[Context], timeout: Optional[float], *arguments: object) -> Call[None]:
        """A threaded call without a result."""
        return self._threaded(lambda limit: invoke(function, self._handle, limit, *arguments), context, timeout)


def blocking(operation: Callable[Concatenate[S, P], Call[T]]) -> Callable[Concatenate[S, P], T]:
    @functools.wraps(operation)
    def method(self: S, /, *arguments: P.args, **options: P.kwargs) -> T:
        return operation(self, *arguments, **options).result()

    return method


def awaitable(operation: Callable[Concatenate[S, P], Call[T]]) -> Callable[Concatenate[S, P], Coroutine[Any, Any, T]]:
    @functools.wraps(operation)
    async def method(self: S, /, *arguments: P.args, **options: P.kwargs) -> T:
        return await self._core.result(operation(self, *arguments, **options))

    return method
