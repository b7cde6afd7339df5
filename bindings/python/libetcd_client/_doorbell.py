"""Lets the library or another thread wake a caller, which may be a thread or a greenlet."""

from . import _logging, _scheduler
from ._callbacks import Endings
from ._handle import Handle
from ._library import lib
from ._queues import new_queue
from .errors import check

# Python handles signals between two calls of C, so long waits are cut into slices: Ctrl-C takes a tenth of a second.
SLICE_MS = 100
SLICE = SLICE_MS / 1000

# A greenlet needs slices only to notice that it has been inherited by a forked child.
_GREEN_SLICE = 1
_PAUSE_WITHOUT_DESCRIPTOR = 0.005


class Doorbell:
    """A queue of the library, because patching turns Python's own locks and events into ones for a single thread."""

    def __init__(self) -> None:
        self._queue = new_queue()
        self._endings = Endings(self._queue)
        self._scheduler = _scheduler.current()
        if self._scheduler is not None:
            _logging.deliver_with(self._scheduler)

    def ring(self) -> None:
        lib.etcd_queue_wakeup(self._queue)

    def ring_when_ready(self, future: Handle) -> None:
        self._endings.of_future(future, 0)

    def ring_at_end(self, context: Handle) -> None:
        self._endings.of_context(context, 0)

    def wait(self) -> None:
        """Returns after a ring, or earlier: the caller checks its condition in a loop."""
        if self._scheduler is None:
            self._poll(SLICE_MS)
            return
        descriptor = lib.etcd_queue_fd(self._queue)
        if descriptor < 0:  # on Windows, or if the process has none left
            self._scheduler.sleep(_PAUSE_WITHOUT_DESCRIPTOR)
        else:
            self._scheduler.wait_readable(descriptor, _GREEN_SLICE)
        self._poll(0)

    def _poll(self, milliseconds: int) -> None:
        """Raises in a forked child."""
        count = lib.etcd_queue_poll(self._queue, milliseconds, 0)
        if count < 0:
            check(-count)

    def close(self) -> None:
        """Lets go of a future at once, and so of a lock that it brings. No other thread may still ring."""
        self._queue.free()
