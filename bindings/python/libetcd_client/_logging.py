"""Passes the library's log to the logging module. A courier runs the handlers, so a slow one delays no call and no renewal."""

import atexit
import logging
import os
import traceback
from _thread import RLock
from collections import deque
from functools import partial
from typing import Optional

from . import _constants, _exit
from ._callbacks import callback
from ._courier import Courier
from ._handle import Handle
from ._library import lib
from ._queues import existing, shared
from ._scheduler import Scheduler, thread_id
from ._signatures import LogFn
from .errors import check

_LEVELS = {
    _constants.LOG_ERROR: logging.ERROR,
    _constants.LOG_WARN: logging.WARNING,
    _constants.LOG_INFO: logging.INFO,
    _constants.LOG_DEBUG: logging.DEBUG,
}
_SECONDS_AT_EXIT = 1

# Never emptied: the logging module keeps its loggers for ever too.
_loggers: dict[int, logging.Logger] = {}

# Each has its process, because a child inherits those that its parent has yet to deliver.
_messages: deque[tuple[int, int, int, bytes]] = deque(maxlen=10_000)

# Patched locks and sockets of handlers work only on their hub's thread, so under gevent and eventlet a greenlet passes messages on.
_process_with_greenlet: Optional[int] = None
_IMPORTING_THREAD = thread_id()


class Log:
    """The log of one client. Its tables go by the process ID, as those of Core do."""

    def __init__(self, logger: logging.Logger) -> None:
        if not isinstance(logger, logging.Logger):
            raise TypeError(f"logger: has to be a logging.Logger, not {type(logger).__name__}")
        _loggers[id(logger)] = self._logger = logger
        self._level = max((number for number, level in _LEVELS.items() if logger.isEnabledFor(level)), default=_constants.LOG_ERROR)
        self._couriers: dict[int, Courier | None] = {}
        self._attaching: dict[int, RLock] = {}

    def attach(self, config: Handle) -> None:
        """Makes the clients of a configuration log in this process."""
        process = os.getpid()
        with self._attaching.setdefault(process, RLock()):  # no thread may read the configuration meanwhile
            if process not in self._couriers and not _exit.has_begun():
                courier = shared("log", partial(Courier, _deliver_on_courier))
                check(lib.etcd_config_set_log_on_queue(config, self._level, courier.queue, _LOG, id(self._logger), None), about="logger")
                self._couriers[process] = courier

    def finish(self, seconds: float) -> None:
        """For a closed client: gives the handlers so much time for its last messages, and lets the courier go."""
        if (courier := self._couriers.get(os.getpid())) is not None:
            courier.flush(seconds)
        self._couriers[os.getpid()] = None


def deliver_with(scheduler: Scheduler) -> None:
    """Starts that greenlet, once in each process. The hub of another thread might end with its thread."""
    global _process_with_greenlet
    process = os.getpid()
    if not _loggers or _process_with_greenlet == process or thread_id() != _IMPORTING_THREAD:
        return

    def step() -> bool:
        _deliver()
        return process == os.getpid()

    _process_with_greenlet = process
    scheduler.repeat(step, 0.1)


def _deliver_on_courier() -> None:
    while _messages and _process_with_greenlet != os.getpid():
        try:
            _deliver()
        except BaseException:  # noqa: BLE001 (a filter has failed, and the other messages are still wanted)
            traceback.print_exc()


def _deliver() -> None:
    while True:
        try:
            process, logger, level, message = _messages.popleft()
        except IndexError:
            return
        if process == os.getpid() and not _exit.has_begun():  # by then, logging has closed its handlers
            _loggers[logger].log(_LEVELS[level], "%s", message.decode(errors="replace"))


@atexit.register
def _deliver_at_exit() -> None:
    if (courier := existing("log")) is not None:
        courier.flush(_SECONDS_AT_EXIT)
    if _process_with_greenlet == os.getpid():
        _deliver()


_LOG = callback(LogFn, lambda logger, level, message: _messages.append((os.getpid(), logger, level, message)))
