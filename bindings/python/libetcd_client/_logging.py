"""Passes the library's log to the logging module."""

from __future__ import annotations

import atexit
import logging

from . import _constants
from ._handle import Handle
from ._library import lib
from ._signatures import LogFn

_LEVELS = {
    _constants.LOG_ERROR: logging.ERROR,
    _constants.LOG_WARN: logging.WARNING,
    _constants.LOG_INFO: logging.INFO,
    _constants.LOG_DEBUG: logging.DEBUG,
}
# Never emptied: the logging module keeps its loggers for ever too.
_loggers: dict[int, logging.Logger] = {}
_log = LogFn(lambda logger, level, message: _loggers[logger].log(_LEVELS[level], "%s", message.decode(errors="replace")))

#: The open clients that have a logger or a hook, by the id of their handle
clients: dict[int, Handle] = {}


def as_logger(name: str, logger: logging.Logger) -> tuple[object, ...]:
    if not isinstance(logger, logging.Logger):
        raise TypeError(f"{name}: has to be a logging.Logger, not {type(logger).__name__}")
    _loggers[id(logger)] = logger
    level = max((number for number, level in _LEVELS.items() if logger.isEnabledFor(level)), default=_constants.LOG_ERROR)
    return level, _log, id(logger), None


@atexit.register
def _close_clients() -> None:
    """A thread of the library that logs during the interpreter's shutdown would crash the process."""
    for handle in list(clients.values()):
        lib.etcd_client_close(handle, 5000, None)
