"""The loops over a watcher of either API."""

from __future__ import annotations

from collections.abc import AsyncIterator, Awaitable, Callable, Iterator
from typing import TypeVar

from . import _constants
from .errors import Closed, EndpointError, Error

T = TypeVar("T")


def _is_outage(error: Error) -> bool:
    return error.status == _constants.ERR_CLUSTER or isinstance(error, EndpointError)


def advise(error: Error) -> None:
    """For the plain loop, which ends with an outage."""
    if _is_outage(error):
        error.args = (f"{error}; a loop over watcher.changes() waits through outages",)


def through_outages(next_one: Callable[[], T]) -> Iterator[T]:
    """It does not spin: the library pauses before it tries again."""
    while True:
        try:
            one = next_one()
        except Closed:
            return
        except Error as error:
            if not _is_outage(error):
                raise
        else:
            yield one


async def through_outages_async(next_one: Callable[[], Awaitable[T]]) -> AsyncIterator[T]:
    while True:
        try:
            one = await next_one()
        except Closed:
            return
        except Error as error:
            if not _is_outage(error):
                raise
        else:
            yield one
