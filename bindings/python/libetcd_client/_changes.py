"""The loops over a watcher of either API."""

from collections.abc import AsyncIterator, Awaitable, Callable, Iterator

from . import _scheduler
from ._handle import Function, Handle, allocated
from ._library import quick_lib
from .context import Context
from .errors import Closed, DeadlineExceeded, Error

_MOMENT_MS = 10


def within_a_moment(receive: Callable[..., bool], blocking_next: Function, watcher: Handle, context: Context | None) -> bool:
    """Tries the blocking form first, for a busy watch: a future would wake the library's thread once more for each event."""
    if _scheduler.current() is not None:
        return False
    limit = allocated(quick_lib.etcd_context_with_timeout_ms(None if context is None else context._handle, _MOMENT_MS))
    try:
        return receive(blocking_next, watcher, limit)
    except DeadlineExceeded:
        return False


def step[T](next_one: Callable[[], T]) -> T:
    """One turn of the plain loop, which ends when the watcher is closed, and raises every other error."""
    try:
        return next_one()
    except Closed:
        raise StopIteration from None
    except Error as error:
        _advise(error)
        raise


async def step_async[T](next_one: Callable[[], Awaitable[T]]) -> T:
    try:
        return await next_one()
    except Closed:
        raise StopAsyncIteration from None
    except Error as error:
        _advise(error)
        raise


def _advise(error: Error) -> None:
    if error.is_transient:
        error.args = (f"{error}; a loop over watcher.changes() waits through outages",)


def through_outages[T](next_one: Callable[[], T]) -> Iterator[T]:
    """It does not spin: the library pauses before it tries again."""
    while True:
        try:
            one = next_one()
        except Closed:
            return
        except Error as error:
            if not error.is_transient:
                raise
        else:
            yield one


async def through_outages_async[T](next_one: Callable[[], Awaitable[T]]) -> AsyncIterator[T]:
    while True:
        try:
            one = await next_one()
        except Closed:
            return
        except Error as error:
            if not error.is_transient:
                raise
        else:
            yield one
