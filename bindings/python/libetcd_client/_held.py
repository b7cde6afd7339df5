"""The `with` block around something that is held in etcd: a lock, a session or a registration."""

from ._arguments import Seconds
from ._calls import Call, Owned
from ._handle import Function
from ._request import take_nothing
from .context import Context
from .errors import Error


class Held(Owned):
    """The end of a block raises only a loss, and only if the block has no exception, so that it never replaces Ctrl-C or a cancellation.

    After a failed request the library finishes the release in the background, and what a child has inherited stays with the parent.
    """

    _losses: tuple[type[Error], ...]
    _ending: Function  #: the asynchronous function of the library that ends it, whatever its call returns
    _has_ended = False

    def _needs_end(self) -> bool:
        return not (self._has_ended or self._is_inherited)

    def _mark_ended(self) -> None:
        self._has_ended = True

    def _end(self, context: Context | None, timeout: Seconds | None) -> Call[None]:
        def begin(*arguments: object) -> object:
            try:
                future = self._ending(*arguments)
                self._mark_ended()  # only now, or an interrupt could leave it held with nobody to end it
                return future
            except BaseException:
                future = None  # the traceback would keep it, and a lazy one would not start
                raise

        return self._request(begin, take_nothing, context, timeout)

    def _give_up(self) -> None:
        """Ends it in the background, after a signal has interrupted the beginning or the end of a block."""
        if self._needs_end():
            self._ending(self._own, None)
            self._mark_ended()


class HeldByThread(Held):
    def __exit__(self, exception: object, *_: object) -> None:
        try:
            if self._needs_end():
                self._core.wait(self._end(None, None))
        except Error as error:
            if exception is None and isinstance(error, self._losses):
                raise
        except BaseException:
            self._give_up()
            raise


class HeldByTask(Held):
    async def __aexit__(self, exception: object, *_: object) -> None:
        try:
            if self._needs_end():
                await self._core.wait_async(self._end(None, None))
        except Error as error:
            if exception is None and isinstance(error, self._losses):
                raise
        except BaseException:
            self._give_up()
            raise
