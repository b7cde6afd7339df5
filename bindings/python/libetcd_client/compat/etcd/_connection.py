"""The library's client behind a `Client`: which members it uses, when a call is tried again, and which cluster has answered."""

from __future__ import annotations

import os
import posixpath
import time
from collections.abc import Callable
from contextlib import suppress
from typing import TypeVar

from ... import ApiError, Client, ClusterError, Code, DeadlineExceeded, EndpointError, Error, Response, Settings
from . import _hosts
from ._errors import EtcdClusterIdChanged, may_have_happened, raise_translated

T = TypeVar("T")

# All times are seconds.
_LEARNING_INTERVAL = 60
_LEARNING_TIMEOUT = 2
_PATIENCE_WITHOUT_TIMEOUT = 60
_PAUSE = 0.1

_MAX_COPIES = 4  # of one write, which may itself be the reason why connections break
_MAX_SHUFFLES = 1000
_GRPC_UNAVAILABLE = 14
_KEYS_PATH = "/v2/keys"


class Connection:
    """Any number of threads can share it, and it works on in a forked child."""

    def __init__(self, urls: list[str], settings: Settings, *, timeout: float | None, reconnects: bool, cluster_id: str | None) -> None:
        try:
            self.native = Client(urls[0], **settings)
            self._first = self.native.endpoints[0]
            self._use(urls)
        except Error as error:
            raise_translated(error)
        self.expect(cluster_id)
        self.seen_index = 0  #: one that the store has reached, so every write from now on gets a higher one
        self.flat_root = _canonical(str(settings.get("v3_root") or ""))
        self._directory = str(settings.get("keys_prefix") or "").removeprefix(_KEYS_PATH)
        self._given = urls
        self._patience = timeout or _PATIENCE_WITHOUT_TIMEOUT
        self._reconnects = reconnects
        self._learn_at = float("inf")

    def expect(self, cluster_id: str | None) -> None:
        self.cluster_id = cluster_id
        self._is_cluster_confirmed = not cluster_id

    def flat_key(self, key: str) -> str:
        """The name of a key in the v3 API, without a final slash."""
        return self.flat_root + _canonical(f"{self._directory}/{key}")

    def call(self, operation: Callable[[], T], timeout: float | None = None) -> T:
        """Makes a call of the library, and raises python-etcd's exceptions. A write that may have happened is not sent again."""
        try:
            return self.persist(operation, timeout=timeout)
        except Error as error:
            raise_translated(error)

    def persist(self, operation: Callable[[], T], unanswered: list[Error] | None = None, *, timeout: float | None = None) -> T:
        """Raises the library's errors. If the client may reconnect, it tries again while the cluster has no leader, for `timeout` at most.

        With `unanswered`, it also repeats a write whose outcome is unknown, and appends the error of each such copy.
        """
        if self._reconnects:
            self._maintain_endpoints()
        deadline = None
        while True:
            try:
                return operation()
            except Error as error:
                self.seen_index = error.api_index or self.seen_index
                if isinstance(error, ConnectionError):
                    self._is_cluster_confirmed = False
                may_repeat = _is_election(error) and not may_have_happened(error) and not isinstance(error, DeadlineExceeded)
                if unanswered is not None and may_have_happened(error):
                    unanswered.append(error)
                    may_repeat = (isinstance(error, (EndpointError, ClusterError)) or _is_election(error)) and len(unanswered) < _MAX_COPIES
                deadline = deadline or time.monotonic() + (timeout or self._patience)
                if not (self._reconnects and may_repeat and time.monotonic() < deadline):
                    raise
            time.sleep(_PAUSE)

    def accept(self, response: Response) -> Response:
        """Raises EtcdClusterIdChanged for the first response of another cluster."""
        self.seen_index = response.index
        self._is_cluster_confirmed = True
        expected = self.cluster_id
        if response.cluster_id not in (expected, "", "0"):  # a proxy may leave the ID out
            self.cluster_id = response.cluster_id
            if expected:
                raise EtcdClusterIdChanged(
                    f"cluster {response.cluster_id} has answered in place of {expected}; read the keys again, and forget the old indexes"
                )
        return response

    def confirm_cluster(self, timeout: float | None = None, *, always: bool = False) -> None:
        """Asks whether a cluster answers and which, if that may have changed. A watch tells only with an event, which may never come."""
        if always or not self._is_cluster_confirmed:
            with suppress(ApiError):  # the user may not read the root
                self.accept(self.persist(lambda: self.native.keys.get("/", timeout=timeout), timeout=timeout))
            self._is_cluster_confirmed = True

    def client_urls(self, timeout: float | None = None) -> list[str]:
        return sorted(url for member in self.native.members(timeout=timeout) for url in member.client_urls)

    def follow_members(self) -> None:
        """Adds the URLs of the members to the given ones, now and before a call in each later minute."""
        self.call(self._learn_members)

    def _maintain_endpoints(self) -> None:
        if self._process != os.getpid():  # the child has shuffled them
            self._use(self._urls)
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
        """Reads need no quorum, so programs see each other's writes at once only if all stay with the host that they name.

        The library begins at a random endpoint, also after a sync. So this shuffles until that host is the first.
        """
        self._urls, self._process = urls, os.getpid()
        for _ in range(_MAX_SHUFFLES):
            self.native.set_endpoints(urls)
            if self.native.endpoints[0] == self._first:
                return


def _canonical(path: str) -> str:
    return posixpath.normpath(f"/{path.lstrip('/')}").rstrip("/")


def _is_election(error: Error) -> bool:
    """Whether a member is there, but cannot serve at the moment."""
    return any(
        one.status_name in ("ETCD_ERR_NO_LEADER", "ETCD_ERR_TIMEOUT")
        or one.code in (Code.RAFT_INTERNAL, Code.LEADER_ELECT)
        or one.grpc_code == _GRPC_UNAVAILABLE
        for one in error.endpoints or (error,)
    )
