"""Passes the progress of a snapshot to the application's function, which a courier runs outside of the library's callback."""

from collections import deque
from collections.abc import Callable, Iterator
from contextlib import contextmanager

from ._callbacks import Receiver, callback, to_receiver
from ._core import Core
from ._courier import Courier
from ._handle import Handle
from ._library import lib
from ._signatures import SnapshotFn

_ON_CHUNK = callback(SnapshotFn, to_receiver)
_CHECK_SECONDS = 0.1


@contextmanager
def reporting(progress: Callable[[int, int], object] | None, context: Handle, core: Core) -> Iterator[tuple[object, int | None]]:
    """Gives the callback and its user data, for a call that is not on the main thread. If `progress` raises, so does the block."""
    if progress is None:
        yield SnapshotFn(), None
        return
    reports: deque[tuple[int, int]] = deque()
    failures: list[BaseException] = []

    def deliver() -> None:
        try:
            while reports and not failures:
                progress(*reports.popleft())
        except BaseException as failure:  # noqa: BLE001
            failures.append(failure)
            lib.etcd_context_cancel(context)

    def note(received: int, remaining: int) -> None:
        reports.append((received, remaining))
        if remaining:
            lib.etcd_queue_wakeup(courier.queue)
        else:
            # A failure can still keep the file from being written. But `progress` may be closing the client, which waits for this call.
            courier.flush(_CHECK_SECONDS, lambda: not core.closed)

    courier, receiver = Courier(deliver), Receiver(note)
    try:
        yield _ON_CHUNK, receiver.number
    finally:
        courier.flush()
        if failures:
            raise failures.pop() from None
