"""A key that stays in etcd while the process lives."""

import warnings
from ctypes import byref
from functools import partial
from operator import attrgetter
from os import getpid
from typing import Callable, Optional

from ._arguments import Seconds, Value, milliseconds, sized
from ._calls import Call, Core, awaitable, blocking
from ._held import Held, HeldByTask, HeldByThread
from ._invoke import invoke
from ._library import freed_by, lib
from ._request import take_nothing
from .context import Context
from .errors import ConditionFailed, check


class _RegistrationBase(Held):
    _noun = "registration"
    _losses = (ConditionFailed,)
    _ending = lib.etcd_registration_close_async

    def __init__(self, core: Core, key: Value, value: Value, ttl: Seconds) -> None:
        arguments = *sized("key", key), *sized("value", value), milliseconds("ttl", ttl)
        super().__init__(core, freed_by(lib.etcd_registration_free)())
        try:
            invoke(lib.etcd_registration_new, core.handle, *arguments, byref(self._own))
            self._when_dropped = partial(_warn, core, self._process, key)
        except BaseException:
            self._own.free()  # a traceback would keep the key in etcd
            raise

    # A closed registration runs no Python code when it is dropped, because that would discard Ctrl-C.
    _when_dropped: Callable[[], object] = tuple
    __del__ = property(attrgetter("_when_dropped"))

    def _mark_ended(self) -> None:
        super()._mark_ended()
        self._when_dropped = tuple

    def set_value(self, value: Value) -> None:
        """Writes another value in the background."""
        check(lib.etcd_registration_set_value(self._handle, *sized("value", value)), about="registration")


def _warn(core: Core, process: int, key: Value) -> None:
    if not (core.closed or core.has_exited) and process == getpid():
        advice = "keep the result of register(), and end it with close() or `with`"
        warnings.warn(f"the registration of {key!r} was dropped, which deletes its key; {advice}", ResourceWarning)


def _wait(self: _RegistrationBase, *, context: Optional[Context] = None, timeout: Optional[Seconds] = None) -> Call[None]:
    """Waits until etcd has the key with the latest value."""
    return self._request(lib.etcd_registration_wait_async, take_nothing, context, timeout)


def _close(self: _RegistrationBase, *, context: Optional[Context] = None, timeout: Optional[Seconds] = None) -> Call[None]:
    """Deletes the key."""
    return self._end(context, timeout)


class Registration(_RegistrationBase, HeldByThread):
    """`with` waits for the key, and deletes it at the end. Garbage collection deletes it too.

    After another program has overwritten the key, it is left alone, and every method raises ConditionFailed.
    """

    wait = blocking(_wait)
    close = blocking(_close)

    def __enter__(self) -> Registration:
        try:
            self.wait()
        except BaseException as exception:
            self.__exit__(exception)
            raise
        return self


class AsyncRegistration(_RegistrationBase, HeldByTask):
    """Registration for asyncio."""

    wait = awaitable(_wait)
    close = awaitable(_close)

    async def __aenter__(self) -> AsyncRegistration:
        try:
            await self.wait()
        except BaseException as exception:
            await self.__aexit__(exception)
            raise
        return self
