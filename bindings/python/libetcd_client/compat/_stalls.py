"""A stall is a time in which a member is there, but is silent or has no leader.

The library reports it as it does any outage. The originals do not notice it, because their connections stay open, so their watches wait.
"""

import time
from collections.abc import Callable

from .. import Code, Error
from .._constants import ERR_NO_LEADER, ERR_TIMEOUT

PAUSE = 0.1  #: the seconds between two tries, since a member without a leader refuses at once
_GRPC_UNAVAILABLE = 14


def is_stall(error: Error) -> bool:
    return error.is_transient and any(
        one.status in (ERR_NO_LEADER, ERR_TIMEOUT)
        or one.code in (Code.RAFT_INTERNAL, Code.LEADER_ELECT)
        or one.grpc_code == _GRPC_UNAVAILABLE
        for one in error.endpoints or (error,)
    )


def through_stalls[T](read: Callable[[], T]) -> T:
    """Repeats `read` until it succeeds or fails for another reason, such as its deadline."""
    while True:
        try:
            return read()
        except Error as error:
            if not is_stall(error):
                raise
        time.sleep(PAUSE)
