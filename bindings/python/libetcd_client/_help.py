"""Shows methods to `help`, `inspect.signature` and `typing.get_type_hints` as a caller sees them."""

from __future__ import annotations

import functools
import inspect
import typing
from collections.abc import Callable
from typing import Any, TypeVar

from ._guards import GUARDS, OMITTED

F = TypeVar("F", bound=Callable[..., Any])


def spelled_out(method: F, returns: object = None) -> F:
    """Replaces `**options: Unpack[Options]` by the single keywords, and the result `Call[T]` by `returns` or T."""
    signature = inspect.signature(method)
    parameters = list(signature.parameters.values())
    if parameters[-1].kind is inspect.Parameter.VAR_KEYWORD:
        parameters[-1:] = _keywords(inspect.unwrap(method).__globals__[_inside("Unpack", parameters[-1].annotation)])
    returns = returns or _inside("Call", signature.return_annotation)
    described: Any = method
    described.__signature__ = signature.replace(parameters=parameters, return_annotation=returns)
    described.__annotations__ = {one.name: one.annotation for one in parameters if one.annotation is not one.empty} | {"return": returns}
    return method


def name_methods(kind: type) -> None:
    """A method that was made of an operation has that function's name."""
    for name, method in vars(kind).items():
        if inspect.isfunction(method):
            method.__name__, method.__qualname__ = name, f"{kind.__qualname__}.{name}"


def _inside(generic: str, annotation: str) -> str:
    return annotation[len(generic) + 1 : -1] if annotation.startswith(generic + "[") else annotation


@functools.cache
def _keywords(options: type) -> list[inspect.Parameter]:
    return [
        inspect.Parameter(name, inspect.Parameter.KEYWORD_ONLY, default=_default_of(name, hint), annotation=hint)
        for name, hint in typing.get_type_hints(options).items()
    ]


def _default_of(name: str, hint: object) -> object:
    if name in GUARDS:
        return OMITTED
    return False if hint is bool else None
