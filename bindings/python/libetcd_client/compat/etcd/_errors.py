"""The exceptions of python-etcd, and which of them stands for an error of the library."""

from typing import Any, ClassVar, NoReturn

from ... import ApiError, AuthError, Code, Error, InvalidArgument, MembersError, Outcome


class EtcdException(Exception):
    """The base of all exceptions. If etcd has refused, `payload` has its `errorCode`, `message`, `cause`, `index` and HTTP `status`."""

    def __init__(self, message: object = None, payload: dict[str, Any] | None = None) -> None:
        super().__init__(message)
        self.payload = payload


class EtcdValueError(EtcdException, ValueError):
    """An argument is not valid."""


class EtcdCompareFailed(EtcdValueError):
    """The key has another value than `prevValue`, or another index than `prevIndex`."""


class EtcdDirNotEmpty(EtcdValueError):
    """A directory with keys in it can be deleted only with `recursive`."""


class EtcdKeyError(EtcdException):
    """The key is not what the call needs. This is no KeyError."""


class EtcdKeyNotFound(EtcdKeyError):
    """There is no such key, user or role."""


class EtcdNotFile(EtcdKeyError):
    """The key is a directory."""


class EtcdNotDir(EtcdKeyError):
    """A part of the path is a key with a value."""


class EtcdAlreadyExist(EtcdKeyError):
    """The key exists, in spite of `prevExist=False`."""


class EtcdRootReadOnly(EtcdKeyError):
    """The directory "/" cannot be written or deleted."""


class EtcdConnectionFailed(EtcdException):
    """No member has answered in time. `cause` is the library's error, whose `outcome` says whether a write may have happened."""

    def __init__(self, message: object = None, payload: dict[str, Any] | None = None, cause: BaseException | None = None) -> None:
        super().__init__(message, payload)
        self.cause = cause


class EtcdWatchTimedOut(EtcdConnectionFailed):
    """Nothing has changed within the timeout."""


class EtcdClusterIdChanged(EtcdException):
    """Another cluster has answered, in which the indexes of the earlier one mean nothing."""


class EtcdEventIndexCleared(EtcdException):
    """etcd has forgotten the events at that index. Read the keys, and watch from the result's `etcd_index + 1`."""


class EtcdWatcherCleared(EtcdException):
    """etcd has dropped the watch while it recovered."""


class EtcdInsufficientPermissions(EtcdException):
    """The login is wrong, or no role of the user permits the call."""


class EtcdLeaderElectionInProgress(EtcdException):
    """The cluster has no leader at the moment."""


class EtcdLockExpired(EtcdException):
    """The key of a lock has disappeared while it waited for its turn."""


_CODE_OF_STATUS: dict[object, int] = {401: Code.UNAUTHORIZED, 404: Code.KEY_NOT_FOUND}


class EtcdError:
    """Chooses the exception for a refusal of etcd."""

    error_exceptions: ClassVar[dict[int, type[Exception]]] = {
        Code.KEY_NOT_FOUND: EtcdKeyNotFound,
        Code.COMPARE_FAILED: EtcdCompareFailed,
        Code.NOT_FILE: EtcdNotFile,
        Code.NOT_DIR: EtcdNotDir,
        Code.NODE_EXIST: EtcdAlreadyExist,
        Code.ROOT_READ_ONLY: EtcdRootReadOnly,
        Code.DIR_NOT_EMPTY: EtcdDirNotEmpty,
        Code.UNAUTHORIZED: EtcdInsufficientPermissions,
        **dict.fromkeys(range(Code.VALUE_REQUIRED, Code.INVALID_FORM + 1), EtcdValueError),
        Code.LEADER_ELECT: EtcdLeaderElectionInProgress,
        Code.WATCHER_CLEARED: EtcdWatcherCleared,
        Code.EVENT_INDEX_CLEARED: EtcdEventIndexCleared,
    }

    @classmethod
    def handle(cls, payload: dict[str, Any]) -> NoReturn:
        """Raises the exception for etcd's error document. Refusals about users and roles have only a `status`."""
        code = _CODE_OF_STATUS.get(payload.get("status"), payload.get("errorCode", 0))
        kind = cls.error_exceptions.get(code, EtcdException)
        text = f"{payload.get('message')} : {payload.get('cause')}"
        raise kind(text, payload) if issubclass(kind, EtcdException) else kind(text)


def may_have_happened(error: BaseException | None) -> bool:
    return isinstance(error, Error) and error.outcome is not Outcome.NOT_APPLIED


def _payload_of(error: Error) -> dict[str, Any]:
    cause = {"cause": error.api_cause} if error.api_cause else {}
    return {"errorCode": error.code, "message": error.api_message, **cause, "index": error.api_index, "status": error.http_status}


def raise_translated(error: Error) -> NoReturn:
    """The library's error, with its advice and outcome, becomes the `__cause__`."""
    if isinstance(error, (ConnectionError, TimeoutError)):
        raise EtcdConnectionFailed(str(error), cause=error) from error
    if isinstance(error, InvalidArgument):
        raise EtcdValueError(str(error)) from error
    if isinstance(error, ApiError) and 0 < error.code < Code.EMPTY_KEY:
        _raise_refusal(error, _payload_of(error))
    if isinstance(error, (AuthError, MembersError)) and error.http_status:
        _raise_refusal(error, {"message": error.api_message or str(error), "status": error.http_status})
    raise EtcdException(str(error)) from error


def _raise_refusal(error: Error, payload: dict[str, Any]) -> NoReturn:
    """Programs match the text of everyday refusals, so the library's message follows only where the user must act on it."""
    try:
        EtcdError.handle(payload)
    except Exception as refusal:
        if isinstance(refusal, EtcdInsufficientPermissions) or may_have_happened(error):
            refusal.args = (f"{refusal} ({error})",)
        refusal.__cause__ = error
        raise
