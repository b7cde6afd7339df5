"""asyncio's add_reader and remove_reader for a queue of the library."""
import sys

__all__ = ["add_reader", "remove_reader"]

if sys.platform == "win32":
    from ._readiness_windows import add_reader, remove_reader
else:
    from asyncio import AbstractEventLoop
    from collections.abc import Callable

    from ._handle import Handle
    from ._library import lib

    def add_reader(loop: AbstractEventLoop, queue: Handle, callback: Callable[[], object]) -> None:
        """Has the loop call `callback` again and again while the queue has something pending."""
        loop.add_reader(lib.etcd_queue_fd(queue), callback)

    def remove_reader(loop: AbstractEventLoop, queue: Handle) -> None:
        """Call this before the queue is freed. Does nothing if it has no reader."""
        descriptor = lib.etcd_queue_fd(queue)
        if descriptor >= 0:  # a child shares the epoll of an inherited loop with its parent, and must not change it
            loop.remove_reader(descriptor)
