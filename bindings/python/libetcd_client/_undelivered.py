"""Results that the library gives only once: batches, events and pages. They stay here until a call returns them."""

import itertools
from collections.abc import Awaitable, Callable
from ctypes import byref

from ._handle import Function, Handle
from ._invoke import ErrorHandle
from .errors import check


class Undelivered[T]:
    """The library writes a result straight into a place of this object, so no exception can lose it on its way.

    It needs no lock, which a signal could leave held: of the threads that have copied a result, the one that deletes it delivers it.
    """

    def __init__(self, kind: type[Handle], copy: Callable[[Handle], T]) -> None:
        self.is_withheld = False  #: of a stopped watcher, which has to say so
        self._kind, self._copy = kind, copy
        self._places: dict[int, Handle] = {}
        self._keys = itertools.count()

    def __bool__(self) -> bool:
        return bool(self._places) and any(list(self._places.values()))

    def receive(self, function: Function, *arguments: object) -> bool:
        """Calls a function whose last parameters receive a result and an error. Returns whether there was a result."""
        key, place, error = next(self._keys), self._kind(), ErrorHandle()
        try:
            self._places[key] = place
            if status := function(*arguments, byref(place), byref(error)):
                check(status, error)
        finally:
            if not place:
                self._places.pop(key, None)
        return bool(place)

    def try_receive(self, function: Function, source: Handle, context: Handle | None) -> bool:
        """As `receive`, for a function that leaves its errors to the next call."""
        key = next(self._keys)
        place = self._kind()
        try:
            self._places[key] = place
            return not function(source, context, byref(place))
        finally:
            if not place:
                self._places.pop(key, None)

    def deliver(self, fetch: Callable[[], object]) -> T:
        """Returns the oldest result. `fetch` has to `receive` one, or to raise."""
        while True:
            if (oldest := self._oldest()) is None:
                fetch()
                oldest = self._oldest()
            if oldest is not None:
                key, result = oldest
                try:
                    del self._places[key]  # Python handles signals after a call, such as `pop`, but not after this
                except KeyError:
                    continue
                return result

    async def deliver_async(self, fetch: Callable[[], Awaitable[object]]) -> T:
        while (oldest := self._oldest()) is None:
            await fetch()
        key, result = oldest
        del self._places[key]
        return result

    def _oldest(self) -> tuple[int, T] | None:
        if self._places and not self.is_withheld:
            for key, place in list(self._places.items()):
                if place:
                    return key, self._copy(place)
        return None
