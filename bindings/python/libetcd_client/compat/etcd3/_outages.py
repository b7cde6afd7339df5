"""What a program learns of an outage that its watches wait through.

python-etcd3 ends every watch at an outage, and programs take that as the sign to take their leases and locks again. Where the watches
go on, such a program stays without them. So a variable makes the watches end, and until it is set, the first lost lease is logged.
"""

from __future__ import annotations

import logging
import threading
import time
import weakref
from contextlib import suppress

from ... import Client, Error, LeaseNotFound
from .._variables import choice

_VARIABLE = "ETCD_WATCHES_END_IN_OUTAGE"
_PAUSE = 1  # seconds between the questions about a lease
_TIMEOUT = 5  # seconds, of each


class Outages:
    """One for each client. Any thread may call it."""

    def __init__(self, client: Client) -> None:
        self._client = client
        chosen = choice(_VARIABLE, ValueError)
        self.end_watches = bool(chosen)
        self._may_warn = chosen is None
        self._was_hidden = False
        self._unrenewed: int | None = None  # a lease whose last renewal has failed
        self._asker: threading.Thread | None = None

    def note_hidden(self) -> None:
        """A watch waits through an outage."""
        self._was_hidden = True
        self._ask_if_needed()

    def note_failed_renewal(self, lease_id: int) -> None:
        self._unrenewed = lease_id
        self._ask_if_needed()

    def note_kept_or_revoked(self, lease_id: int) -> None:
        if self._unrenewed == lease_id:
            self._unrenewed = None

    def note_lost(self, lease_id: int) -> None:
        if self._may_warn and self._was_hidden:
            self._may_warn = False
            logging.getLogger("libetcd_client").warning(
                "the lease %d is lost after an outage, which python-etcd3 would have reported by ending this client's watches; "
                "set %s=true if the program takes its leases and locks again when a watch ends, or else to false",
                lease_id,
                _VARIABLE,
            )

    def _is_in_doubt(self) -> bool:
        return self._may_warn and self._was_hidden and self._unrenewed is not None

    def _ask_if_needed(self) -> None:
        """Programs often stop renewing at the first failure, and then no call of theirs shows that the lease is gone."""
        if self._is_in_doubt() and not (self._asker and self._asker.is_alive()):
            self._asker = threading.Thread(target=_keep_asking, args=(weakref.ref(self),), name="etcd3_lease_check", daemon=True)
            with suppress(RuntimeError):  # no thread starts while the interpreter exits
                self._asker.start()

    def _ask(self) -> float | None:
        """Returns the seconds until the next question, or None if there is none."""
        if not self._is_in_doubt() or (lease_id := self._unrenewed) is None:
            return None
        try:
            return max(self._client.leases.get(lease_id, timeout=_TIMEOUT).ttl, _PAUSE)
        except LeaseNotFound:
            self.note_lost(lease_id)
        except (ConnectionError, TimeoutError):
            return _PAUSE
        except Error:  # such as a closed client
            pass
        return None


def _keep_asking(reference: weakref.ref[Outages]) -> None:
    """Lets go between its questions, so that a client which the program has dropped is freed."""
    while (outages := reference()) is not None and (pause := outages._ask()) is not None:
        del outages
        time.sleep(pause)
