"""Shows methods to `help`, `inspect.signature` and `typing.get_type_hints` as a caller sees them."""

import functools
import inspect
import typing
from annotationlib import Format
from collections.abc import Callable
from types import NoneType
from typing import Any

from ._guards import GUARDS, OMITTED
from ._request import Call


def spelled_out[F: Callable[..., Any]](method: F, returns: object = None) -> F:
    """Replaces `**options: Unpack[Options]` by the single keywords, and the result `Call[T]` by `returns` or T."""
    # A method may name its own class, which does not exist yet.
    signature = inspect.signature(method, annotation_format=Format.FORWARDREF)
    parameters = list(signature.parameters.values())
    if parameters[-1].kind is inspect.Parameter.VAR_KEYWORD:
        (options,) = typing.get_args(parameters[-1].annotation)
        parameters[-1:] = _keywords(options)
    returns = returns or _result_of(signature.return_annotation)
    described: Any = method
    described.__signature__ = signature.replace(parameters=parameters, return_annotation=returns)
    described.__annotations__ = {one.name: one.annotation for one in parameters if one.annotation is not one.empty} | {"return": returns}
    return method


def name_methods(kind: type) -> None:
    """A method that was made of an operation has that function's name."""
    for name, method in vars(kind).items():
        if inspect.isfunction(method):
            method.__name__, method.__qualname__ = name, f"{kind.__qualname__}.{name}"


def _result_of(annotation: object) -> object:
    if typing.get_origin(annotation) is not Call:
        return annotation
    (result,) = typing.get_args(annotation)
    return None if result is NoneType else result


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
