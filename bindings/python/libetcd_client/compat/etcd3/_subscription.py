"""One watch of libetcd_client, with the options, responses and errors of python-etcd3."""

from collections.abc import Iterable, Iterator
from contextlib import suppress
from functools import partial

from ... import Batch, Client, Closed, Compacted, Context, DeadlineExceeded, Error, FutureRevision, InvalidArgument
from .._stalls import is_stall, through_stalls
from ._commit import end_of
from ._errors import as_watch_lost
from ._outages import Outages
from .etcdrpc import ResponseHeader, WatchCreateRequest
from .events import Event, event_of
from .exceptions import RevisionCompactedError, WatchTimedOut
from .utils import to_bytes

PROGRESS_SECONDS = 600.0  # etcd's default for its own notifications, which libetcd_client does not pass on
_FIRST_CHANGE = 2  # an empty store has revision 1, so no watcher stays before that


class WatchResponse:
    """The events of one or more revisions. All changes up to `header.revision` have been delivered with it."""

    def __init__(self, header: ResponseHeader, events: list[Event]) -> None:
        self.header = header
        self.events = events


class Subscription:
    """Exists once it can miss no later change. Errors other than a timeout, a compaction and WatchLost are those of libetcd_client."""

    def __init__(
        self,
        client: Client,
        outages: Outages,
        timeout: float | None,
        key: str | bytes,
        range_end: str | bytes | None = None,
        start_revision: int | None = None,
        progress_notify: bool = False,
        filters: Iterable[int] | None = None,
        prev_kv: bool = False,
        *,
        for_callback: bool = False,
    ) -> None:
        skipped = {WatchCreateRequest.FilterType.Name(number) for number in filters or ()}
        self._outages, self._progress_notify, self._for_callback = outages, progress_notify, for_callback
        self._start_revision = start_revision
        self._reason_to_end: Error | None = None
        self._is_cancelled = False
        self.has_seen_outage = False
        watch = partial(
            client.kv.watch,
            to_bytes(key),
            range_end=end_of(range_end),
            skip_puts="NOPUT" in skipped,
            skip_deletes="NODELETE" in skipped,
            prev_kv=prev_kv,
        )
        limit = Context(timeout=timeout)
        self._watcher = watch(start_revision=start_revision or None)
        try:
            if not self._is_accepted(limit) and not start_revision:
                # It would begin only after the election, and miss the first changes. A member tells its revision without a leader.
                self._watcher.stop()
                read = partial(client.kv.get, to_bytes(key) or b"\0", serializable=True, keys_only=True, context=limit)
                self._watcher = watch(after_revision=through_stalls(read).revision)
            outages.add(self)
        except BaseException as error:
            self.cancel()
            if isinstance(error, DeadlineExceeded):
                raise WatchTimedOut(f"etcd has not accepted the watch of {key!r}: {error}") from error
            raise

    def _is_accepted(self, limit: Context) -> bool:
        """False during a stall."""
        try:
            with suppress(Compacted):  # programs expect it in place of the first response, where it comes again
                self._watcher.ready(context=limit)
        except Error as error:
            if not is_stall(error):
                raise
            return False
        return True

    def next(self, timeout: float | None = None) -> WatchResponse | None:
        """Waits through outages. Returns None once it is cancelled or the client closed. Raises WatchTimedOut after `timeout` seconds."""
        is_progress_due = self._progress_notify and (timeout is None or timeout > PROGRESS_SECONDS)
        limit = PROGRESS_SECONDS if is_progress_due else timeout
        try:
            return _response_of(self._next_batch(None if limit is None else Context(timeout=limit)))
        except Closed:
            if self._reason_to_end is not None:
                raise as_watch_lost(self._reason_to_end, for_callback=self._for_callback) from self._reason_to_end
            return None
        except (Compacted, FutureRevision) as error:
            if isinstance(error, Compacted) and self._is_at_given_start():
                raise RevisionCompactedError(error.api_index + 1) from error
            raise as_watch_lost(error, for_callback=self._for_callback) from error
        except DeadlineExceeded as error:
            if is_progress_due:
                return WatchResponse(ResponseHeader(revision=self._watcher.revision), [])
            raise WatchTimedOut(f"no event has come within {timeout} s") from error

    def _next_batch(self, limit: Context | None) -> Batch:
        """It does not spin: the library pauses before it tries again."""
        while True:
            try:
                return self._watcher.next(context=limit)
            except Error as error:
                if not error.is_transient:
                    raise
                self._outages.note_outage()

    def _is_at_given_start(self) -> bool:
        """Then the program has asked for lost history itself. Told of an outage, it would ask for the same again and again."""
        if self.has_seen_outage or not self._start_revision:
            return False
        return self._watcher.revision < max(self._start_revision, _FIRST_CHANGE)

    def __iter__(self) -> Iterator[WatchResponse]:
        try:
            yield from iter(self.next, None)
        finally:
            self.cancel()

    def end(self, reason: Error) -> None:
        """Makes `next` raise WatchLost, from any thread, unless the program has cancelled the watch."""
        if not self._is_cancelled:
            self._reason_to_end = reason
            self.cancel()

    def cancel(self) -> None:
        """From any thread. In a forked child it does nothing."""
        self._is_cancelled = True
        # A generator's `finally` may call it during the garbage collection that has already freed the watcher.
        with suppress(InvalidArgument):
            self._watcher.stop()


def _response_of(batch: Batch) -> WatchResponse:
    return WatchResponse(ResponseHeader(revision=batch.revision), list(map(event_of, batch)))
