"""The client's calls for watches."""

from collections.abc import Callable, Iterator
from typing import Any

from ._calls import Calls
from ._subscription import Subscription, WatchResponse
from .events import Event
from .utils import prefix_range_end, response_to_event_iterator, to_bytes
from .watch import Callback, Watcher

Cancel = Callable[[], None]


def _for_prefix(key_prefix: str | bytes, options: dict[str, Any]) -> dict[str, Any]:
    return {**options, "range_end": prefix_range_end(to_bytes(key_prefix))}


class WatchCalls(Calls):
    """Every watch takes `range_end`, `start_revision` (inclusive), `prev_kv`, `filters` and `progress_notify`.

    No change is missed once the call has returned. If etcd has not answered within the client's `timeout`, the call raises WatchTimedOut.
    From then on the watch waits through outages. It ends with WatchLost if it cannot go on afterwards, or the client has lost a lease.
    If `start_revision` is already compacted, it ends with a plain RevisionCompactedError.
    """

    watcher: Watcher

    def watch_response(self, key: str | bytes, **kwargs: Any) -> tuple[Iterator[WatchResponse], Cancel]:
        """Returns an iterator of responses, and a function that ends it from any thread. Closing the client ends it too."""
        with self._errors:
            subscription = Subscription(self.native, self._outages, self.timeout, key, **kwargs)

        def responses() -> Iterator[WatchResponse]:
            with self._errors:
                yield from subscription

        return responses(), subscription.cancel

    def watch(self, key: str | bytes, **kwargs: Any) -> tuple[Iterator[Event], Cancel]:
        """As `watch_response`, with an iterator of events."""
        responses, cancel = self.watch_response(key, **kwargs)
        return response_to_event_iterator(responses), cancel

    def watch_prefix_response(self, key_prefix: str | bytes, **kwargs: Any) -> tuple[Iterator[WatchResponse], Cancel]:
        """As `watch_response`, for the keys with a prefix."""
        return self.watch_response(key_prefix, **_for_prefix(key_prefix, kwargs))

    def watch_prefix(self, key_prefix: str | bytes, **kwargs: Any) -> tuple[Iterator[Event], Cancel]:
        """As `watch`, for the keys with a prefix."""
        return self.watch(key_prefix, **_for_prefix(key_prefix, kwargs))

    def watch_once_response(self, key: str | bytes, timeout: float | None = None, **kwargs: Any) -> WatchResponse:
        """Waits for the first response. Raises WatchTimedOut after `timeout` seconds."""
        with self._errors:
            subscription = Subscription(self.native, self._outages, self.timeout, key, **kwargs)
            try:
                response = subscription.next(timeout)
            finally:
                subscription.cancel()
        if response is None:
            raise ValueError(f"the etcd client was closed during the watch of {key!r}")
        return response

    def watch_once(self, key: str | bytes, timeout: float | None = None, **kwargs: Any) -> Event:
        """Waits for the first event. Raises WatchTimedOut after `timeout` seconds."""
        return self.watch_once_response(key, timeout, **{**kwargs, "progress_notify": False}).events[0]

    def watch_prefix_once_response(self, key_prefix: str | bytes, timeout: float | None = None, **kwargs: Any) -> WatchResponse:
        """As `watch_once_response`, for the keys with a prefix."""
        return self.watch_once_response(key_prefix, timeout, **_for_prefix(key_prefix, kwargs))

    def watch_prefix_once(self, key_prefix: str | bytes, timeout: float | None = None, **kwargs: Any) -> Event:
        """As `watch_once`, for the keys with a prefix."""
        return self.watch_once(key_prefix, timeout, **_for_prefix(key_prefix, kwargs))

    def add_watch_callback(self, *args: Any, **kwargs: Any) -> int:
        """Takes a key, a callback and the options, and returns an ID for `cancel_watch`.

        The callback gets each WatchResponse on another thread. If the watch ends with an exception, it gets that as its argument.
        """
        return self.watcher.add_callback(*args, **kwargs)

    def add_watch_prefix_callback(self, key_prefix: str | bytes, callback: Callback, **kwargs: Any) -> int:
        """As `add_watch_callback`, for the keys with a prefix."""
        return self.add_watch_callback(key_prefix, callback, **_for_prefix(key_prefix, kwargs))

    def cancel_watch(self, watch_id: int) -> None:
        """Ends a watch that has a callback. An unknown ID is no error."""
        self.watcher.cancel(watch_id)
