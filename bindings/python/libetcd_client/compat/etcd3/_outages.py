"""Ends the watches of a client when it has lost a lease in an outage.

python-etcd3 ends every watch at an outage, and programs take that as the sign to take their leases and locks again. Here the watches
wait, so those that have seen an outage end as soon as a lease turns out to be lost.
"""

import threading
import time
import weakref
from contextlib import suppress
from typing import Protocol

from ... import Client, DeadlineExceeded, Error, LeaseLost, LeaseNotFound

_PAUSE = 1  # the least seconds between two questions about a lease
_TIMEOUT = 5  # seconds, of each


class _Watch(Protocol):
    has_seen_outage: bool

    def end(self, reason: Error) -> None: ...


class Outages:
    """One for each client. Any thread may call it. It needs no lock, which a forked child could inherit while it is held."""

    def __init__(self, client: Client) -> None:
        self._client = client
        self._watches: set[weakref.ref[_Watch]] = set()
        self._unrenewed: dict[int, float] = {}  # the leases whose last renewal has failed, and when to ask about each
        self._asker: threading.Thread | None = None

    def add(self, watch: _Watch) -> None:
        self._watches.add(weakref.ref(watch, self._watches.discard))

    def note_outage(self) -> None:
        for watch in self._all():
            watch.has_seen_outage = True

    def note_failed_renewal(self, lease_id: int) -> None:
        self.note_outage()
        if self._disturbed():
            self._unrenewed[lease_id] = time.monotonic()
            self._ask_if_needed()

    def note_kept_or_revoked(self, lease_id: int) -> None:
        self._unrenewed.pop(lease_id, None)

    def note_lost(self, lease_id: int) -> None:
        self._unrenewed.pop(lease_id, None)
        for watch in self._disturbed():
            watch.end(LeaseLost(f"the lease {lease_id} is lost after an outage; take your leases and locks again, and start a new watch"))

    def _all(self) -> list[_Watch]:
        return [watch for reference in list(self._watches) if (watch := reference()) is not None]

    def _disturbed(self) -> list[_Watch]:
        return [watch for watch in self._all() if watch.has_seen_outage]

    def _ask_if_needed(self) -> None:
        """Programs often stop renewing at the first failure, and then no call of theirs shows that the lease is gone."""
        asker = self._asker
        if self._unrenewed and not (asker and asker.is_alive()):
            self._asker = asker = threading.Thread(target=_keep_asking, args=(weakref.ref(self),), name="etcd3_lease_check", daemon=True)
            with suppress(RuntimeError):  # no thread starts while the interpreter exits
                asker.start()

    def _ask(self) -> bool:
        """Returns whether this thread has to ask again."""
        for lease_id, due in self._unrenewed.copy().items():
            if due <= time.monotonic() and not self._ask_about(lease_id):
                break
        if self._unrenewed:
            return True
        self._asker = None
        self._ask_if_needed()  # a renewal may have failed just now
        return False

    def _ask_about(self, lease_id: int) -> bool:
        """Returns False while the outage lasts."""
        try:
            ttl = self._client.leases.get(lease_id, timeout=_TIMEOUT).ttl
        except LeaseNotFound:
            if lease_id in self._unrenewed:  # otherwise the program has revoked it meanwhile
                self.note_lost(lease_id)
        except Error as error:
            if error.is_transient or isinstance(error, DeadlineExceeded):
                return False
            self._unrenewed.pop(lease_id, None)  # as after the client was closed
        else:
            if lease_id in self._unrenewed:
                self._unrenewed[lease_id] = time.monotonic() + ttl
        return True


def _keep_asking(reference: weakref.ref[Outages]) -> None:
    """Lets go between its questions, so that a client which the program has dropped is freed."""
    while (outages := reference()) is not None and outages._ask():
        del outages
        time.sleep(_PAUSE)
