"""Cancels calls and limits their time, from any thread."""
from __future__ import annotations

import asyncio
from contextlib import closing, contextmanager
from typing import Iterator, Optional

from . import _constants, _scheduler, errors
from ._arguments import Seconds, milliseconds
from ._doorbell import IGNORE_CONTEXT, SLICE_MS, Doorbell
from ._handle import Function, Handle, allocated
from ._library import lib
from ._readiness import add_reader, remove_reader


class Context:
    """`with Context(timeout=2) as context:` cancels at the end of the block what still goes on. A child ends with its parent."""

    def __init__(self, parent: Optional[Context] = None, *, timeout: Optional[Seconds] = None) -> None:
        above = None if parent is None else parent._handle
        address = (
            lib.etcd_context_new(above)
            if timeout is None
            else lib.etcd_context_with_timeout_ms(above, milliseconds("timeout", timeout))
        )
        self._handle: Handle = Handle(lib.etcd_context_free, allocated(address))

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
        loop, ended = asyncio.get_running_loop(), asyncio.Event()
        child = Context(self, timeout=timeout)
        queue = allocated(lib.etcd_queue_new())
        try:
            errors.check(lib.etcd_context_on_end(child._handle, queue, IGNORE_CONTEXT, None, None))
            add_reader(loop, queue, ended.set)
            await ended.wait()
        finally:
            remove_reader(loop, queue)
            lib.etcd_queue_free(queue)
        return self.error is not None

    def __enter__(self) -> Context:
        return self

    def __exit__(self, *_: object) -> None:
        self.cancel()


def derived(new: Function, owner: Handle, parent: Optional[Context]) -> Context:
    """The context of a lock or a session."""
    context = Context.__new__(Context)
    context._handle = Handle(lib.etcd_context_free, allocated(new(owner, None if parent is None else parent._handle)))
    return context


@contextmanager
def limited(context: Optional[Context], timeout: Optional[Seconds]) -> Iterator[object]:
    """The context of one call; None where the client's request timeout is to hold. Calls that have begun keep it alive."""
    above = None if context is None else context._handle
    if timeout is None:
        yield above
        return
    handle = lib.etcd_context_with_timeout_ms(above, milliseconds("timeout", timeout))
    try:
        yield handle
    finally:
        lib.etcd_context_free(handle)
