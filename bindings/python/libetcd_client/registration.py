"""A key that stays in etcd while the process lives."""

from __future__ import annotations

import warnings
from typing import Optional

from ._arguments import Seconds, Value, milliseconds, sized
from ._calls import Call, Core, Owned, awaitable, blocking
from ._held import leaving
from ._invoke import obtain
from ._library import lib
from .context import Context
from .errors import ConditionFailed, check


class _RegistrationBase(Owned):
    _noun = "registration"
    _unclosed_key: Optional[Value] = None

    def __init__(self, core: Core, key: Value, value: Value, ttl: Seconds) -> None:
        arguments = *sized("key", key), *sized("value", value), milliseconds("ttl", ttl)
        super().__init__(core, obtain(lib.etcd_registration_new, core.handle, *arguments, free=lib.etcd_registration_free))
        self._unclosed_key = key

    def __del__(self) -> None:
        if self._unclosed_key is not None and not (self._core.closed or self._core.has_exited or self._is_inherited):
            advice = "keep the result of register(), and end it with close() or `with`"
            warnings.warn(f"the registration of {self._unclosed_key!r} was dropped, which deletes its key; {advice}", ResourceWarning)

    def set_value(self, value: Value) -> None:
        """Writes another value in the background."""
        check(lib.etcd_registration_set_value(self._handle, *sized("value", value)), about="registration")


def _wait(self: _RegistrationBase, *, context: Optional[Context] = None, timeout: Optional[Seconds] = None) -> Call[None]:
    """Waits until etcd has the key with the latest value."""
    return self._command(lib.etcd_registration_wait, context, timeout)


def _close(self: _RegistrationBase, *, context: Optional[Context] = None, timeout: Optional[Seconds] = None) -> Call[None]:
    """Deletes the key."""
    self._unclosed_key = None
    return self._command(lib.etcd_registration_close, context, timeout)


class Registration(_RegistrationBase):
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

    def __exit__(self, exception: object, *_: object) -> None:
        with leaving(exception, ConditionFailed):
            self.close()


class AsyncRegistration(_RegistrationBase):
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

    async def __aexit__(self, exception: object, *_: object) -> None:
        with leaving(exception, ConditionFailed):
            await self.close()
