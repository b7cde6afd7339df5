"""Turns the errors of libetcd_client into those of python-etcd3."""

import enum
import functools
import importlib
from collections.abc import Callable
from typing import Any, cast

from ... import (
    Closed,
    ClusterError,
    Compacted,
    DeadlineExceeded,
    EndpointError,
    Error,
    Forked,
    FutureRevision,
    InvalidArgument,
    InvalidResponse,
    Unsupported,
)
from . import exceptions

# In the order of gRPC's numbers.
_CODES = (
    "OK",
    "CANCELLED",
    "UNKNOWN",
    "INVALID_ARGUMENT",
    "DEADLINE_EXCEEDED",
    "NOT_FOUND",
    "ALREADY_EXISTS",
    "PERMISSION_DENIED",
    "RESOURCE_EXHAUSTED",
    "FAILED_PRECONDITION",
    "ABORTED",
    "OUT_OF_RANGE",
    "UNIMPLEMENTED",
    "INTERNAL",
    "UNAVAILABLE",
    "DATA_LOSS",
    "UNAUTHENTICATED",
)
_CODE_BY_STATUS = {"ETCD_ERR_TIMEOUT": "DEADLINE_EXCEEDED", "ETCD_ERR_TOO_LARGE": "RESOURCE_EXHAUSTED"}
_CODE_BY_CLASS = {
    DeadlineExceeded: "DEADLINE_EXCEEDED",
    ClusterError: "UNAVAILABLE",
    EndpointError: "UNAVAILABLE",
    InvalidArgument: "INVALID_ARGUMENT",
    InvalidResponse: "INTERNAL",
    Unsupported: "UNIMPLEMENTED",
}
_CLASS_BY_CODE = {
    "DEADLINE_EXCEEDED": exceptions.ConnectionTimeoutError,
    "FAILED_PRECONDITION": exceptions.PreconditionFailedError,
    "INTERNAL": exceptions.InternalServerError,
    "UNAVAILABLE": exceptions.ConnectionFailedError,
}


class Translating:
    """A context manager that raises `translate(error)` in place of an error of libetcd_client. Threads can share one."""

    def __init__(self, translate: Callable[[Error], Exception]) -> None:
        self._translate = translate

    def __enter__(self) -> None:
        pass

    def __exit__(self, _kind: object, error: BaseException | None, _traceback: object) -> None:
        if isinstance(error, Error):
            raise self._translate(error) from error


def as_etcd3_error(error: Error) -> Exception:
    """What most calls raise."""
    kind = _CLASS_BY_CODE.get(_code_of(error))
    return as_rpc_error(error) if kind is None else kind(str(error))


def as_failover_error(error: Error) -> Exception:
    """With `failover=True`, programs try again after ConnectionFailedError until they get NoServerAvailableError."""
    return exceptions.NoServerAvailableError(str(error)) if isinstance(error, ClusterError) else as_etcd3_error(error)


def as_rpc_error(error: Error) -> Exception:
    """For where the original passes gRPC's error on as it is."""
    if isinstance(error, Closed):
        return ValueError("the etcd client is closed; make a new one")
    if isinstance(error, Forked):
        return exceptions.Etcd3Exception(str(error))
    return _rpc_error(_code_of(error), error.api_message or str(error), str(error))


def as_watch_lost(error: Error, *, for_callback: bool) -> exceptions.WatchLost:
    """The outage as the original reports it, in a class that also says why the watch could not go on."""
    compacted_revision = error.api_index + 1 if isinstance(error, Compacted) else None
    return _watch_lost(str(error), not for_callback, for_callback or isinstance(error, FutureRevision), compacted_revision)


def _watch_lost(reason: str, is_failed_connection: bool, is_rpc_error: bool, compacted_revision: int | None) -> exceptions.WatchLost:
    lost: Any = _watch_lost_class(is_failed_connection, is_rpc_error, compacted_revision is not None)(reason)
    lost._parts = reason, is_failed_connection, is_rpc_error, compacted_revision
    if is_rpc_error:
        lost._code, lost._details = _grpc_types()[1]["UNAVAILABLE"], reason
    if compacted_revision is not None:
        lost.compacted_revision, lost.args = compacted_revision, (compacted_revision,)
    return cast(exceptions.WatchLost, lost)


@functools.cache
def _watch_lost_class(is_failed_connection: bool, is_rpc_error: bool, is_compacted: bool) -> type:
    bases: list[type] = [exceptions.WatchLost]
    bases += [exceptions.ConnectionFailedError] if is_failed_connection else []
    bases += [exceptions.RevisionCompactedError] if is_compacted else []
    bases += [_grpc_types()[0]] if is_rpc_error else []
    members = {
        "__module__": exceptions.__name__,
        "__init__": Exception.__init__,
        "__str__": lambda lost: f"etcd connection failed, and the watch has ended: {lost._parts[0]}",
        "__reduce__": lambda lost: (_watch_lost, lost._parts),
    }
    return type("WatchLost", tuple(bases), members)


def _code_of(error: Error) -> str:
    if 0 < error.grpc_code < len(_CODES):
        return _CODES[error.grpc_code]
    by_class = next((code for kind, code in _CODE_BY_CLASS.items() if isinstance(error, kind)), "UNKNOWN")
    return _CODE_BY_STATUS.get(error.status_name, by_class)


def _rpc_error(code: str, details: str, message: str) -> exceptions.RpcError:
    kind, codes = _grpc_types()
    return kind(codes[code], details, message)


@functools.cache
def _grpc_types() -> tuple[type[exceptions.RpcError], Any]:
    """Waits for the first error, because importing grpc takes longer than importing this whole package."""
    codes: Any
    try:
        grpc = importlib.import_module("grpc")
        bases, codes = (exceptions.RpcError, grpc.RpcError), grpc.StatusCode
    except (ImportError, AttributeError):  # the second for a program's own folder of that name
        values = {name: (number, name.lower().replace("_", " ")) for number, name in enumerate(_CODES)}
        new_enumeration: Any = enum.Enum
        return type("RpcError", (exceptions.RpcError,), _MEMBERS), new_enumeration("StatusCode", values)
    return type("RpcError", bases, _MEMBERS), codes


# pickle cannot find these classes by their names, and a pool of processes pickles its workers' exceptions.
_MEMBERS = {
    "__module__": exceptions.__name__,
    "__reduce__": lambda error: (_rpc_error, (error.code().name, error.details(), str(error))),
}
