"""Each operation is written once, as a function that returns a Call. `blocking` and `awaitable` make its two methods."""

import functools
from os import getpid
from typing import Any, Callable, Concatenate, Coroutine, Optional, ParamSpec, TypeVar

from . import _hooked
from ._arguments import Seconds
from ._core import Core as Core
from ._handle import Function, Handle
from ._help import name_methods, spelled_out
from ._request import Call as Call
from ._request import Request
from .context import Context, limit_of
from .errors import Forked

P = ParamSpec("P")
T = TypeVar("T")
S = TypeVar("S", bound="ClientPart")
One = TypeVar("One", bound="Owned")


class ClientPart:
    """An object that makes calls. `_handle` is their first argument: the client of this process."""

    def __init__(self, core: Core) -> None:
        self._core = core

    def __init_subclass__(cls, **options: Any) -> None:
        super().__init_subclass__(**options)
        if cls.__module__.startswith("libetcd_client."):
            name_methods(cls)

    @property
    def _handle(self) -> Handle:
        return self._core.handle

    def _request(
        self, begin: Function, take: Callable[[Handle], T], context: Optional[Context], timeout: Optional[Seconds], *arguments: object
    ) -> Call[T]:
        arguments = self._handle, None if context is None and timeout is None else limit_of(context, timeout), *arguments
        if (hook := self._core.hook) is None or _hooked.is_running():
            return Request(begin, arguments, take)
        return _hooked.Hooked(hook, begin, arguments, take)


class Owned(ClientPart):
    """A part with an object of its own in the library, which belongs to the process that has made it."""

    _noun = "object"

    def __init__(self, core: Core, handle: Handle) -> None:
        super().__init__(core)
        self._own = handle
        self._process = getpid()

    def __copy__(self: One) -> One:
        """A copy would share the library's object, but not what this one knows about it."""
        return self

    @property
    def _is_inherited(self) -> bool:
        return self._process != getpid()

    @property
    def _handle(self) -> Handle:
        self._check_process()
        return self._own

    def _check_process(self) -> None:
        if self._process != getpid():
            raise Forked(f"the {self._noun} was made before the fork and stays with the parent; make a new one in this process")


def blocking(operation: Callable[Concatenate[S, P], Call[T]]) -> Callable[Concatenate[S, P], T]:
    @functools.wraps(operation)
    def method(self: S, /, *arguments: P.args, **options: P.kwargs) -> T:
        return self._core.wait(operation(self, *arguments, **options))

    return spelled_out(method)


def awaitable(operation: Callable[Concatenate[S, P], Call[T]]) -> Callable[Concatenate[S, P], Coroutine[Any, Any, T]]:
    @functools.wraps(operation)
    async def method(self: S, /, *arguments: P.args, **options: P.kwargs) -> T:
        return await self._core.wait_async(operation(self, *arguments, **options))

    return spelled_out(method)
