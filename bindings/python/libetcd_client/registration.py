"""A key that stays in etcd while the process lives."""

from __future__ import annotations

from contextlib import suppress
from typing import Optional

from ._arguments import Value, milliseconds, sized
from ._calls import Call, ClientPart, Core, awaitable, blocking
from ._held import unless_failed
from ._invoke import obtain
from ._library import lib
from .context import Context
from .errors import Closed, check


class _RegistrationBase(ClientPart):
    def __init__(self, core: Core, key: Value, value: Value, ttl: float) -> None:
        arguments = *sized("key", key), *sized("value", value), milliseconds("ttl", ttl)
        super().__init__(core, obtain(lib.etcd_registration_new, core.handle, *arguments, free=lib.etcd_registration_free))

    def set_value(self, value: Value) -> None:
        """Writes another value in the background."""
        check(lib.etcd_registration_set_value(self._handle, *sized("value", value)), about="registration")


def _wait(self: _RegistrationBase, *, context: Optional[Context] = None, timeout: Optional[float] = None) -> Call[None]:
    """Waits until etcd has the key with the latest value."""
    return self._command(lib.etcd_registration_wait, context, timeout)


def _close(self: _RegistrationBase, *, context: Optional[Context] = None, timeout: Optional[float] = None) -> Call[None]:
    """Deletes the key."""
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
        with unless_failed(exception), suppress(Closed):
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
        with unless_failed(exception), suppress(Closed):
            await self.close()
