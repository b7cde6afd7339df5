"""What the client raises. A refusal of etcd that has no class here is an RpcError."""

from typing import Any


class Etcd3Exception(Exception):
    """The base of all but RpcError. `__cause__` is the error of libetcd_client, whose `outcome` says whether a write happened."""


class WatchTimedOut(Etcd3Exception):
    """etcd has not accepted a watch in time, or no event has come in time."""


class InternalServerError(Etcd3Exception):
    """etcd has failed, or its answer cannot be read."""


class ConnectionFailedError(Etcd3Exception):
    """No member could serve the call, or the connection broke during a write."""

    def __str__(self) -> str:
        return ": ".join(["etcd connection failed", *map(str, self.args)])


class ConnectionTimeoutError(Etcd3Exception):
    """There was no answer in time."""

    def __str__(self) -> str:
        return ": ".join(["etcd connection timeout", *map(str, self.args)])


class NoServerAvailableError(Etcd3Exception):
    """Every endpoint of a client with `failover=True` has failed. The next call tries them again."""


class PreconditionFailedError(Etcd3Exception):
    """etcd's state does not allow the call, as when a lease with that ID exists."""


class RevisionCompactedError(Etcd3Exception):
    """etcd no longer has the events that come next. A new watch can start at `compacted_revision`."""

    def __init__(self, compacted_revision: int) -> None:
        super().__init__(compacted_revision)
        self.compacted_revision = compacted_revision

    def __str__(self) -> str:
        return f"etcd has compacted the history before revision {self.compacted_revision}; read the keys again, and watch from there"


class WatchLost(Etcd3Exception):
    """A watch cannot go on after an outage or behind a slow reader, and may have missed events. Read the keys, and watch again.

    A watch also ends with it if its client has lost a lease after an outage, so that the program takes its leases and locks again.

    It is also what python-etcd3 reports for an outage: a ConnectionFailedError from an iterator, and an RpcError with the code
    UNAVAILABLE for a callback. If etcd has compacted the missed events, it is a RevisionCompactedError too.
    """


class RpcError(Exception):
    """Stands for grpc.RpcError. Where grpc is installed, what the client raises is also one of those."""

    def __init__(self, code: Any, details: str, message: str) -> None:
        super().__init__(message)
        self._code, self._details = code, details

    def code(self) -> Any:
        """A grpc.StatusCode. Without grpc, a member of an enumeration with the same names and values."""
        return self._code

    def details(self) -> str:
        """etcd's own text, if it has answered."""
        return self._details
