"""Watches with callbacks."""

import itertools
import logging
import os
import threading
from collections.abc import Callable, Iterable, Iterator
from typing import Any

from ... import Client
from ._errors import Translating, as_rpc_error
from ._outages import Outages
from ._subscription import Subscription, WatchResponse
from .exceptions import Etcd3Exception, RpcError

__all__ = ["Watch", "WatchResponse", "Watcher"]

#: Gets a WatchResponse, or the exception that has ended the watch
Callback = Callable[[Any], object]

_logger = logging.getLogger("etcd3.watch")  # the name that programs configure


class Watch:
    """Holds the ID of a watch together with its client."""

    def __init__(self, watch_id: int, iterator: Iterator[Any] | None = None, etcd_client: Any = None) -> None:
        self.watch_id = watch_id
        self.iterator = iterator
        self.etcd_client = etcd_client

    def cancel(self) -> None:
        self.etcd_client.cancel_watch(self.watch_id)


class Watcher:
    """What `client.watcher` is. Each callback has a daemon thread, but only one runs at a time, so they need no locks among them.

    Each watch has its events in order. There is no order between watches.
    """

    _callback_thread = None  # programs join the original's after `close`, if there is one

    def __init__(self, client: Client, errors: Translating, outages: Outages, timeout: float | None = None) -> None:
        self.timeout = timeout  #: the seconds within which etcd has to accept a watch
        self._client, self._errors, self._outages = client, errors, outages
        self._ids = itertools.count()
        self._subscriptions: dict[int, Subscription] = {}
        # By process ID, because a forked child may inherit a lock that is held.
        self._turns: dict[int, threading.Lock] = {}

    def add_callback(
        self,
        key: str | bytes,
        callback: Callback,
        range_end: str | bytes | None = None,
        start_revision: int | None = None,
        progress_notify: bool = False,
        filters: Iterable[int] | None = None,
        prev_kv: bool = False,
    ) -> int:
        """As the client's `add_watch_callback`."""
        options = range_end, start_revision, progress_notify, filters, prev_kv
        with self._errors:
            subscription = Subscription(self._client, self._outages, self.timeout, key, *options, for_callback=True)
        watch_id = next(self._ids)
        thread = threading.Thread(target=self._follow, args=(watch_id, subscription, callback), name=f"etcd3_watch_{watch_id}", daemon=True)
        try:
            self._subscriptions[watch_id] = subscription
            thread.start()
            return watch_id
        except BaseException:
            self.cancel(watch_id)
            raise

    def cancel(self, watch_id: int) -> None:
        """Ends a watch, also inside a callback. It does not wait for a callback that is running. An unknown ID is no error."""
        if (subscription := self._subscriptions.pop(watch_id, None)) is not None:
            subscription.cancel()

    def close(self) -> None:
        """Ends all watches that have a callback."""
        for watch_id in list(self._subscriptions):
            self.cancel(watch_id)

    def _follow(self, watch_id: int, subscription: Subscription, callback: Callback) -> None:
        try:
            with Translating(as_rpc_error):
                for response in subscription:
                    self._deliver(watch_id, callback, response)
        except (Etcd3Exception, RpcError) as error:
            self._deliver(watch_id, callback, error)
        finally:
            self.cancel(watch_id)

    def _deliver(self, watch_id: int, callback: Callback, argument: WatchResponse | Exception) -> None:
        with self._turns.setdefault(os.getpid(), threading.Lock()):
            if watch_id not in self._subscriptions:  # cancelled while it waited for its turn
                return
            try:
                callback(argument)
            except Exception:
                state = f"the watch has ended with {argument!r}" if isinstance(argument, Exception) else "the watch goes on"
                _logger.exception("the callback of watch %d has raised an exception; %s", watch_id, state)
