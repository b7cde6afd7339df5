"""Passes the library's log to the logging module."""

from __future__ import annotations

import atexit
import logging
import os
from collections import deque
from contextlib import suppress
from typing import Optional

from . import _constants, _exit
from ._scheduler import Scheduler, thread_id
from ._signatures import LogFn

_LEVELS = {
    _constants.LOG_ERROR: logging.ERROR,
    _constants.LOG_WARN: logging.WARNING,
    _constants.LOG_INFO: logging.INFO,
    _constants.LOG_DEBUG: logging.DEBUG,
}
# Never emptied: the logging module keeps its loggers for ever too.
_loggers: dict[int, logging.Logger] = {}

# Patched locks and sockets of handlers work only on their hub's thread, so under gevent and eventlet a greenlet passes messages on.
_waiting: deque[tuple[int, int, bytes]] = deque(maxlen=1000)
_process_with_greenlet: Optional[int] = None
_IMPORTING_THREAD = thread_id()


def as_logger(name: str, logger: logging.Logger) -> tuple[object, ...]:
    if not isinstance(logger, logging.Logger):
        raise TypeError(f"{name}: has to be a logging.Logger, not {type(logger).__name__}")
    _loggers[id(logger)] = logger
    level = max((number for number, level in _LEVELS.items() if logger.isEnabledFor(level)), default=_constants.LOG_ERROR)
    return level, _log, id(logger), None


def deliver_with(scheduler: Scheduler) -> None:
    """Starts that greenlet, once in each process. The hub of another thread might end with its thread."""
    global _process_with_greenlet
    process = os.getpid()
    if not _loggers or _process_with_greenlet == process or thread_id() != _IMPORTING_THREAD:
        return

    def step() -> bool:
        _deliver()
        return process == os.getpid()

    _waiting.clear()  # those of a parent
    _process_with_greenlet = process
    scheduler.repeat(step, 0.1)


@atexit.register
def _deliver() -> None:
    with suppress(IndexError):
        while _process_with_greenlet == os.getpid():
            _emit(*_waiting.popleft())


def _emit(logger: int, level: int, message: bytes) -> None:
    _loggers[logger].log(_LEVELS[level], "%s", message.decode(errors="replace"))


def _receive(logger: int, level: int, message: bytes) -> None:
    if _process_with_greenlet == os.getpid():
        _waiting.append((logger, level, message))
    elif not _exit.has_begun():  # by then, logging has closed its handlers
        _emit(logger, level, message)


_log = LogFn(_receive)
