"""Queues of the library that a thread or an event loop serves for as long as somebody uses them."""

import weakref
from collections.abc import Callable, Hashable
from functools import partial
from os import getpid
from typing import Any

from ._handle import Handle, allocated
from ._library import lib, quick_lib

_shared: dict[tuple[int, Hashable], weakref.ref[Any]] = {}


def new_queue() -> Handle:
    queue: Handle = allocated(lib.etcd_queue_new())
    return queue


def wake_when_dropped[T](owner: T, queue: Handle) -> weakref.ref[T]:
    """A weak reference for whoever serves the queue. As it dies, a built-in wakes the queue, so that the server can end too."""
    return weakref.ref(owner, partial(next, map(quick_lib.etcd_queue_wakeup, [queue])))


def shared[T](purpose: Hashable, new: Callable[[], T]) -> T:
    """The object that this process has for a purpose, while anybody refers to it. Threads that race may get one each."""
    found: T | None = existing(purpose)
    if found is None:
        key, found = (getpid(), purpose), new()
        _shared[key] = weakref.ref(found, partial(_shared.pop, key))
    return found


def existing(purpose: Hashable) -> Any:
    reference = _shared.get((getpid(), purpose))
    return None if reference is None else reference()
