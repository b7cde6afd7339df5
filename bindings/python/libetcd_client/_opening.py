"""Methods that wait for a lock or a session, and return it as an object."""

import functools
from ctypes import byref
from types import GenericAlias
from typing import Any, AsyncContextManager, Callable, Concatenate, Coroutine, Generator, NamedTuple, Optional, TypeVar

from ._arguments import Seconds
from ._calls import Call, ClientPart, Core, P, S, T
from ._handle import Function, Handle
from ._help import spelled_out
from ._invoke import invoke
from .context import Context

M = TypeVar("M", bound=AsyncContextManager[Any])


class Acquisition(NamedTuple):
    """A call, and the place for what it brings. That is freed after an exception, whose traceback would keep a lock held."""

    call: Call[None]
    handle: Handle


def acquisition(
    part: ClientPart,
    begin: Function,
    take: Function,
    handle: Handle,
    context: Optional[Context],
    timeout: Optional[Seconds],
    *arguments: object,
) -> Acquisition:
    return Acquisition(part._request(begin, lambda future: invoke(take, future, byref(handle)), context, timeout, *arguments), handle)


class Opening(Coroutine[Any, Any, M]):
    """A coroutine that `async with` accepts too, and then enters its result."""

    def __init__(self, coroutine: Coroutine[Any, Any, M]) -> None:
        self._coroutine = coroutine

    def send(self, value: Any) -> Any:
        return self._coroutine.send(value)

    def throw(self, *exception: Any) -> Any:
        return self._coroutine.throw(*exception)

    def close(self) -> None:
        self._coroutine.close()

    def __await__(self) -> Generator[Any, None, M]:
        return self._coroutine.__await__()

    async def __aenter__(self) -> M:
        opened: Any = None
        try:
            self._opened = opened = await self._coroutine
            await self._opened.__aenter__()
        except BaseException:
            if opened is not None:
                opened._give_up()
            raise
        return self._opened

    async def __aexit__(self, *exception: Any) -> None:
        try:
            await self._opened.__aexit__(*exception)
        except BaseException:
            opened: Any = self._opened
            opened._give_up()
            raise


def opens(kind: Callable[[Core, Handle], T], operation: Callable[Concatenate[S, P], Acquisition]) -> Callable[Concatenate[S, P], T]:
    @functools.wraps(operation)
    def method(self: S, /, *arguments: P.args, **options: P.kwargs) -> T:
        call, handle = operation(self, *arguments, **options)
        try:
            self._core.wait(call)
            opened = kind(self._core, handle)
        except BaseException:
            handle.free()
            raise
        return opened

    return spelled_out(method, kind)


def opens_async(
    kind: Callable[[Core, Handle], M], operation: Callable[Concatenate[S, P], Acquisition]
) -> Callable[Concatenate[S, P], Opening[M]]:
    @functools.wraps(operation)
    def method(self: S, /, *arguments: P.args, **options: P.kwargs) -> Opening[M]:
        async def result() -> M:
            call, handle = operation(self, *arguments, **options)
            try:
                await self._core.wait_async(call)
                opened = kind(self._core, handle)
            except BaseException:
                handle.free()
                raise
            return opened

        return Opening(result())

    return spelled_out(method, GenericAlias(Opening, kind))
