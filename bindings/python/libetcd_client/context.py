"""Cancels calls and limits their time, from any thread."""
import asyncio
from contextlib import closing
from typing import Optional

from . import _constants, _scheduler, errors
from ._arguments import Seconds, milliseconds
from ._doorbell import SLICE_MS, Doorbell
from ._handle import Function, Handle, allocated
from ._library import lib, quick_lib
from ._loop_queue import queue_of


class Context:
    """`with Context(timeout=2) as context:` cancels at the end of the block what still goes on. A child ends with its parent."""

    def __init__(self, parent: Optional[Context] = None, *, timeout: Optional[Seconds] = None) -> None:
        above = None if parent is None else parent._handle
        self._handle: Handle = allocated(
            lib.etcd_context_new(above) if timeout is None else lib.etcd_context_with_timeout_ms(above, milliseconds("timeout", timeout))
        )

    def cancel(self) -> None:
        """Ends the calls with it, which raise Canceled. From any thread."""
        lib.etcd_context_cancel(self._handle)

    @property
    def error(self) -> Optional[errors.Error]:
        """Canceled, DeadlineExceeded or LeaseLost when it has ended; None while it goes on."""
        status = lib.etcd_context_status(self._handle)
        return None if status == _constants.OK else errors.of_status(status)

    def wait(self, timeout: Optional[Seconds] = None) -> bool:
        """Returns True once the context has ended, or False after `timeout` seconds."""
        child = Context(self, timeout=timeout)
        if _scheduler.current() is not None:
            with closing(Doorbell()) as doorbell:
                doorbell.ring_at_end(child._handle)
                while child.error is None:
                    doorbell.wait()
        while (status := lib.etcd_context_wait(child._handle, SLICE_MS)) == errors.NotReady.status:
            pass
        errors.check(status)
        return self.error is not None

    async def wait_async(self, timeout: Optional[Seconds] = None) -> bool:
        """`wait` for asyncio."""
        queue = queue_of(asyncio.get_running_loop())
        with Context(self, timeout=timeout) as child:
            await queue.when_ended(child._handle)
        return self.error is not None

    def __enter__(self) -> Context:
        return self

    def __exit__(self, *_: object) -> None:
        self.cancel()


def derived(new: Function, owner: Handle, parent: Optional[Context]) -> Context:
    """The context of a lock or a session."""
    context = Context.__new__(Context)
    context._handle = allocated(new(owner, None if parent is None else parent._handle))
    return context


def limit_of(context: Optional[Context], timeout: Optional[Seconds]) -> Optional[Handle]:
    """The context of one call; None where the library's default is to hold."""
    above = None if context is None else context._handle
    return above if timeout is None else allocated(quick_lib.etcd_context_with_timeout_ms(above, milliseconds("timeout", timeout)))
