"""What a call can raise: a class for each kind, below Error."""
import enum
from typing import Any, Optional, Union

from . import _constants, _exit
from ._handle import Handle
from ._library import lib
from .codes import Code
from .key_values import KeyValue, copy_kv, decoded_kv


class Outcome(enum.IntEnum):
    """Whether a failed write happened. NOT_APPLIED for a failed read."""

    NOT_APPLIED = _constants.NOT_APPLIED
    MAYBE_APPLIED = _constants.MAYBE_APPLIED
    APPLIED = _constants.APPLIED


class Error(Exception):
    """What went wrong. `str(error)` says what happened, where, and what to do next, on one line."""

    status = _constants.OK  #: the status of the C API
    outcome = Outcome.NOT_APPLIED
    is_transient = False  #: waiting can cure this error of a watcher; whether a write may be repeated is told by `outcome`
    endpoint: Optional[str] = None  #: the URL without credentials, where it concerns a single one
    endpoints: tuple[Error, ...] = ()  #: what happened at each endpoint that was tried, in that order
    http_status = 0  #: 0: there was no answer
    code = 0  #: etcd's own error code, one of Code; 0: etcd did not refuse
    api_message = ""  #: etcd's own, such as "Key not found"
    api_cause = ""  #: etcd's own, such as the key
    api_index = 0  #: of etcd's store when it refused: a watch can start after it
    grpc_code = 0  #: 0: there was none
    kv: Optional[KeyValue] = None  #: of ConditionFailed and Locked; None: the key is missing
    written: list[Any]  #: only of put_many: the keys that were written, as the caller gave them
    maybe_written: list[Any]  #: only of put_many: the keys after those, which may have been written
    not_written: list[Any]  #: only of put_many: the other keys
    _written_counts = (0, 0)

    @property
    def status_name(self) -> str:
        """The status as it is called in C, such as ETCD_ERR_CLUSTER."""
        return status_name(self.status)


class InvalidArgument(Error, ValueError):
    status = _constants.ERR_INVALID_ARGUMENT


class Closed(Error):
    """The client or the watcher was closed."""

    status = _constants.ERR_CLOSED


class Forked(Error):
    """A child has used a lock, session, watcher, mirror, registration or context of its parent. Only clients open again."""

    status = _constants.ERR_FORKED


class Canceled(Error):
    """The context was cancelled."""

    status = _constants.ERR_CANCELED


class DeadlineExceeded(Error, TimeoutError):
    """The timeout, the context's deadline or the client's request timeout passed."""

    status = _constants.ERR_DEADLINE_EXCEEDED


class ClusterError(Error, ConnectionError):
    """No endpoint gave a usable answer; `endpoints` says why."""


class EndpointError(Error, ConnectionError):
    """What happened at one endpoint: an entry of `endpoints`, or a write that must not be sent twice."""


class ConnectError(EndpointError):
    """Nothing was sent."""


class ApiError(Error):
    """etcd refused; `code` says why."""


class KeyNotFound(ApiError):
    pass


class CompareFailed(ApiError):
    pass


class NotFile(ApiError):
    pass


class NotDirectory(ApiError):
    pass


class NodeExists(ApiError):
    pass


class DirectoryNotEmpty(ApiError):
    pass


class Unauthorized(ApiError):
    pass


class EventIndexCleared(ApiError):
    """etcd has forgotten the events that come next: get the state, and watch again after its index."""


class MembersError(Error):
    pass


class InvalidResponse(Error):
    """The answer is not etcd's, or too large."""


class Busy(Error):
    """Another call is waiting for this watcher, or another `with` block has this lock."""

    status = _constants.ERR_BUSY


class NotReady(Error):
    """The mirror has no state yet."""

    status = _constants.ERR_NOT_READY


class Unsupported(Error):
    """This version of etcd cannot do that."""

    status = _constants.ERR_UNSUPPORTED


class AuthError(Error):
    """etcd refused a call about users or roles."""

    status = _constants.ERR_AUTH


class UserNotFound(AuthError):
    pass


class RoleNotFound(AuthError):
    pass


class ConditionFailed(Error):
    """A guarded write found another state, which `kv` has."""

    status = _constants.ERR_CONDITION


class Locked(Error):
    """Somebody else holds the lock; `kv` is the holder."""

    status = _constants.ERR_LOCKED


class LeaseLost(Error):
    """The session has ended, or the lock is no longer held."""

    status = _constants.ERR_LEASE_LOST


class Compacted(ApiError):
    """etcd no longer has that revision."""


class FutureRevision(ApiError):
    """etcd has not reached that revision."""


class LeaseNotFound(ApiError):
    """The lease has expired or was revoked."""


class PermissionDenied(ApiError):
    """No role of the user permits that."""


_BY_CODE: dict[int, type[Error]] = {
    Code.KEY_NOT_FOUND: KeyNotFound,
    Code.COMPARE_FAILED: CompareFailed,
    Code.NOT_FILE: NotFile,
    Code.NOT_DIR: NotDirectory,
    Code.NODE_EXIST: NodeExists,
    Code.DIR_NOT_EMPTY: DirectoryNotEmpty,
    Code.UNAUTHORIZED: Unauthorized,
    Code.EVENT_INDEX_CLEARED: EventIndexCleared,
    Code.COMPACTED: Compacted,
    Code.FUTURE_REVISION: FutureRevision,
    Code.LEASE_NOT_FOUND: LeaseNotFound,
    Code.PERMISSION_DENIED: PermissionDenied,
}
_BY_STATUS: dict[int, type[Error]] = {
    _constants.ERR_INVALID_ARGUMENT: InvalidArgument,
    _constants.ERR_CLOSED: Closed,
    _constants.ERR_FORKED: Forked,
    _constants.ERR_BUSY: Busy,
    _constants.ERR_NOT_READY: NotReady,
    _constants.ERR_UNSUPPORTED: Unsupported,
    _constants.ERR_CANCELED: Canceled,
    _constants.ERR_DEADLINE_EXCEEDED: DeadlineExceeded,
    _constants.ERR_CONNECT: ConnectError,
    _constants.ERR_DNS: ConnectError,
    _constants.ERR_API: ApiError,
    _constants.ERR_AUTH: AuthError,
    _constants.ERR_MEMBERS: MembersError,
    _constants.ERR_INVALID_RESPONSE: InvalidResponse,
    _constants.ERR_EMPTY_BODY: InvalidResponse,
    _constants.ERR_TOO_LARGE: InvalidResponse,
    _constants.ERR_CONDITION: ConditionFailed,
    _constants.ERR_LOCKED: Locked,
    _constants.ERR_LEASE_LOST: LeaseLost,
}
_BY_HUNDRED: dict[int, type[Error]] = {_constants.ERR_CLUSTER // 100: ClusterError, _constants.ERR_CONNECT // 100: EndpointError}


def status_name(status: int) -> str:
    if not -(2**31) <= status < 2**31:  # ctypes would cut it, and the rest is the name of something else
        raise InvalidArgument(f"status: has to fit into 32 bits, as {status} does not")
    name: bytes = lib.etcd_status_name(status)
    return name.decode()


def _class_of(status: int, code: int) -> type[Error]:
    if status == _constants.ERR_API:
        return _BY_CODE.get(code, ApiError)
    return _BY_STATUS.get(status, _BY_HUNDRED.get(status // 100, Error))


def of_status(status: int, about: str = "") -> Error:
    """Where the library has told no more than a status."""
    text = lib.etcd_status_text(status).decode()
    error = _class_of(status, 0)(f"{about}: {text}" if about else text)
    error.status = status
    return error


def copy_of(handle: Union[int, Handle]) -> Error:
    """A copy of an etcd_error, which stays the caller's."""
    code = lib.etcd_error_api_code(handle)
    status = lib.etcd_error_status(handle)
    kind = _class_of(status, code)
    # Over v2 these two have no code.
    if kind is AuthError and lib.etcd_error_is_user_not_found(handle):
        kind = UserNotFound
    elif kind is AuthError and lib.etcd_error_is_role_not_found(handle):
        kind = RoleNotFound
    error = kind(_text(lib.etcd_error_message_in(handle, _constants.LANGUAGE_PYTHON)))
    error.status = status
    error.outcome = Outcome(lib.etcd_error_outcome(handle))
    error.is_transient = lib.etcd_error_is_transient(handle)
    error.endpoint = _text(lib.etcd_error_endpoint(handle)) or None
    error.http_status = lib.etcd_error_http_status(handle)
    error.code = code
    error.api_message = _text(lib.etcd_error_api_message(handle))
    error.api_cause = _text(lib.etcd_error_api_cause(handle))
    error.api_index = lib.etcd_error_api_index(handle)
    error.grpc_code = lib.etcd_error_grpc_code(handle)
    error.kv = copy_kv(lib.etcd_error_kv(handle))
    error._written_counts = lib.etcd_error_written_count(handle), lib.etcd_error_maybe_written_count(handle)
    count = lib.etcd_error_list_len(handle)
    error.endpoints = tuple(copy_of(lib.etcd_error_list_get(handle, index)) for index in range(count))
    return error


def decode_kv_of(error: Error, decode: bool) -> None:
    if decode and error.kv is not None:
        error.kv = decoded_kv(error.kv)


def _text(text: Optional[bytes]) -> str:
    return "" if text is None else text.decode()


def check(status: int, handle: Optional[Handle] = None, about: str = "") -> None:
    """Raises what a function has told by its status and its error object, which is freed."""
    if status == _constants.OK:
        return
    _exit.end_daemon_thread()
    if not handle:
        raise of_status(status, about)
    with handle:
        raise copy_of(handle)
