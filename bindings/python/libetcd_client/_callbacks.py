"""The one way in which C calls Python.

Python runs signal handlers in any Python code of the main thread, and ctypes discards what a callback raises. So the function of a
callback is a built-in, which runs no Python code, or else it is never called on the main thread. It only takes a note: the
application's code runs afterwards, where it may raise, block and call the library.
"""

import itertools
import weakref
from collections.abc import Callable
from ctypes import cast, py_object, pythonapi
from functools import partial
from typing import Any

from ._handle import Handle
from ._library import lib
from ._signatures import ContextFn, FutureFn
from .errors import check


def callback(prototype: Any, function: Callable[..., object]) -> Any:
    """For the top level of a module. The callback is never freed, because C may call it while Python tears its modules down."""
    made = prototype(function)
    pythonapi.Py_IncRef(py_object(made))
    return made


class Endings:
    """Notes in `numbers` which futures and contexts have ended, during a poll of their queue. Keep it for as long as that is polled."""

    def __init__(self, queue: Handle) -> None:
        self.numbers: dict[int, object] = {}
        self._queue = queue
        self._note = FutureFn(self.numbers.__setitem__)

    def of_future(self, future: Handle, number: int) -> None:
        if status := lib.etcd_future_on_ready(future, self._queue, self._note, number, None):
            check(status)

    def of_context(self, context: Handle, number: int) -> None:
        check(lib.etcd_context_on_end(context, self._queue, cast(self._note, ContextFn), number, None))


_numbers = itertools.count(1)
_receivers: dict[int, weakref.ref[Receiver]] = {}


class Receiver:
    """Gets the calls of a `callback(prototype, to_receiver)` whose user data is its `number`, until it is dropped."""

    def __init__(self, function: Callable[..., object]) -> None:
        self.function = function
        self.number = next(_numbers)
        _receivers[self.number] = weakref.ref(self, partial(_receivers.pop, self.number))


def to_receiver(number: int, *arguments: object) -> None:
    """This is Python code, so it is not for the main thread."""
    reference = _receivers.get(number)
    if reference is not None and (receiver := reference()) is not None:
        receiver.function(*arguments)
