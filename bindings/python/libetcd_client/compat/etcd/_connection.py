"""The library's client behind a `Client`: which members it uses, when a call is tried again, and which cluster has answered."""

import time
from collections.abc import Callable
from contextlib import suppress

from ... import ApiError, Client, Context, Error, Response, Settings
from .._stalls import PAUSE, is_stall, through_stalls
from . import _hosts
from ._errors import EtcdClusterIdChanged, may_have_happened, raise_translated

# All times are seconds.
_LEARNING_INTERVAL = 60
_LEARNING_TIMEOUT = 2
_PATIENCE_WITHOUT_TIMEOUT = 60


class Connection:
    """Any number of threads can share it, and it works on in a forked child."""

    def __init__(self, urls: list[str], settings: Settings, *, timeout: float | None, reconnects: bool, cluster_id: str | None) -> None:
        try:
            self.native = Client(urls[0], **settings)
            self._first = self.native.endpoints[0]  # in the spelling of the library
            self._use(urls)
        except Error as error:
            raise_translated(error)
        self.expect(cluster_id)
        self._given = urls
        self._patience = timeout or _PATIENCE_WITHOUT_TIMEOUT
        self._reconnects = reconnects
        self._learn_at = float("inf")

    def expect(self, cluster_id: str | None) -> None:
        self.cluster_id = cluster_id
        self._is_cluster_confirmed = not cluster_id

    def call[T](self, operation: Callable[[], T], timeout: float | None = None) -> T:
        """Makes a call of the library, and raises python-etcd's exceptions.

        If the client may reconnect, it tries again during a stall, for `timeout` at most. A write that may have happened is not sent again.
        """
        deadline = time.monotonic() + (timeout or self._patience)
        while True:
            try:
                return self._attempt(operation)
            except Error as error:
                may_repeat = self._reconnects and is_stall(error) and not may_have_happened(error)
                if not may_repeat or time.monotonic() >= deadline:
                    raise_translated(error)
            time.sleep(PAUSE)

    def wait[T](self, read: Callable[[], T]) -> T:
        """Takes a step of a watch, which outlasts every stall. Raises the library's errors."""
        return through_stalls(lambda: self._attempt(read))

    def _attempt[T](self, operation: Callable[[], T]) -> T:
        self._maintain_endpoints()
        try:
            return operation()
        except ConnectionError:
            self._is_cluster_confirmed = False
            raise

    def accept(self, response: Response) -> Response:
        self.accept_cluster(response.cluster_id)
        return response

    def accept_cluster(self, cluster_id: str) -> None:
        """Raises EtcdClusterIdChanged for the first response of another cluster."""
        self._is_cluster_confirmed = True
        expected = self.cluster_id
        if cluster_id not in (expected, "", "0"):  # a proxy may leave the ID out
            self.cluster_id = cluster_id
            if expected:
                raise EtcdClusterIdChanged(
                    f"cluster {cluster_id} has answered in place of {expected}; read the keys again, and forget the old indexes"
                )

    def confirm_cluster(self, timeout: float | None = None, *, always: bool = False) -> None:
        """Asks whether a cluster answers and which, if that may have changed. A watch tells only with an event, which may never come."""
        if always or not self._is_cluster_confirmed:
            limit = Context(timeout=timeout)
            with suppress(ApiError):  # the user may not read the root
                # A member knows its cluster without a quorum.
                self.accept(self.wait(lambda: self.native.keys.get("/", quorum=False, context=limit)))
            self._is_cluster_confirmed = True

    def client_urls(self, timeout: float | None = None) -> list[str]:
        return sorted(url for member in self.native.members(timeout=timeout) for url in member.client_urls)

    def follow_members(self) -> None:
        """Adds the URLs of the members to the given ones, now and before a call in each later minute."""
        self.call(self._learn_members)

    def _maintain_endpoints(self) -> None:
        if time.monotonic() >= self._learn_at:
            self._learn_at = time.monotonic() + _LEARNING_INTERVAL
            with suppress(Error):  # the call that follows reports an outage
                self._learn_members(_LEARNING_TIMEOUT)

    def _learn_members(self, timeout: float | None = None) -> None:
        urls = list(dict.fromkeys(self._given + _hosts.usable(self.client_urls(timeout), self._first)))
        if urls != self._urls:
            self._use(urls)
        self._learn_at = time.monotonic() + _LEARNING_INTERVAL

    def _use(self, urls: list[str]) -> None:
        self.native.set_endpoints(urls)
        self._urls = urls
