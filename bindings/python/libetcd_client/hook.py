"""The hook around each call, for tracing: `Client(hook=function)`."""

from collections.abc import Callable
from dataclasses import dataclass

from . import _constants
from .errors import Error, status_name


@dataclass(eq=False)
class HookCall:
    """One call, as its hook sees it. It may be kept. All but `operation` and `traceparent` are filled in when the call ends."""

    operation: str  #: such as "kv_put"
    traceparent: str | None = None  #: set it before the call, to send that header of W3C Trace Context
    endpoint: str | None = None  #: the URL that answered, or else the last one that was tried
    attempts: int = 0
    status: int = _constants.ERR_NOT_READY  #: that of the C API; 0 for a success
    error: Error | None = None

    @property
    def status_name(self) -> str:
        """The status as it is called in C, such as ETCD_OK."""
        return status_name(self.status)


#: Runs before a call. It returns None, or a function that runs after the call. Both run on the caller's thread or in its task.
#: Calls that they make have no hook. Their exceptions go to the logger "etcd_client", and do not affect the call.
Hook = Callable[[HookCall], Callable[[HookCall], object] | None]
