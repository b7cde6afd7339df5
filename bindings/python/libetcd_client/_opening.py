"""Methods that wait for a lock or a session, and return it as an object."""

from __future__ import annotations

import functools
from types import GenericAlias
from typing import TYPE_CHECKING, Any, AsyncContextManager, Callable, Coroutine, Generator, TypeVar

from ._calls import Call, Core, S, T
from ._handle import Handle
from ._help import spelled_out

if TYPE_CHECKING:
    from typing_extensions import Concatenate

    from ._calls import P

M = TypeVar("M", bound=AsyncContextManager[Any])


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
        self._opened = await self._coroutine
        await self._opened.__aenter__()
        return self._opened

    async def __aexit__(self, *exception: Any) -> None:
        await self._opened.__aexit__(*exception)


def opens(kind: Callable[[Core, Handle], T], operation: Callable[Concatenate[S, P], Call[Handle]]) -> Callable[Concatenate[S, P], T]:
    @functools.wraps(operation)
    def method(self: S, /, *arguments: P.args, **options: P.kwargs) -> T:
        return kind(self._core, self._core.wait(operation(self, *arguments, **options)))

    return spelled_out(method, kind)


def opens_async(
    kind: Callable[[Core, Handle], M], operation: Callable[Concatenate[S, P], Call[Handle]]
) -> Callable[Concatenate[S, P], Opening[M]]:
    @functools.wraps(operation)
    def method(self: S, /, *arguments: P.args, **options: P.kwargs) -> Opening[M]:
        async def result() -> M:
            return kind(self._core, await self._core.queue().result(operation(self, *arguments, **options)))

        return Opening(result())

    return spelled_out(method, GenericAlias(Opening, kind))
