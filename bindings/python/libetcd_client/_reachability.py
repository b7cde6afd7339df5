"""Reports when the cluster becomes unreachable or reachable. One courier copies the reports for the whole process."""

import asyncio
from collections import deque
from dataclasses import dataclass
from typing import AsyncIterator, Iterator, Optional

from . import _scheduler
from ._arguments import Seconds, milliseconds
from ._callbacks import Receiver, callback, to_receiver
from ._calls import ClientPart
from ._courier import Courier
from ._doorbell import SLICE
from ._invoke import invoke
from ._library import lib
from ._queues import shared
from ._signatures import ReachabilityFn
from .context import Context
from .errors import Error, Forked, copy_of

_ON_CHANGE = callback(ReachabilityFn, to_receiver)


@dataclass(frozen=True)
class Reachability:
    reachable: bool
    reason: Optional[Error]  #: why it is not


def reachability(self: ClientPart, interval: Seconds = 1, *, context: Optional[Context] = None) -> Iterator[Reachability]:
    """Probes every `interval` seconds and yields each change, until the context ends or the client is closed. The first is an outage."""
    with Context(context) as own:
        probes = _Probes(self, interval, own)
        while probes.go_on():
            if probes.changes:
                yield probes.changes.popleft()
            else:
                _scheduler.sleep(SLICE)


async def reachability_async(self: ClientPart, interval: Seconds = 1, *, context: Optional[Context] = None) -> AsyncIterator[Reachability]:
    """As Client.reachability."""
    with Context(context) as own:
        probes = _Probes(self, interval, own)
        while probes.go_on():
            if probes.changes:
                yield probes.changes.popleft()
            else:
                await asyncio.sleep(SLICE)


class _Probes:
    def __init__(self, client: ClientPart, interval: Seconds, context: Context) -> None:
        changes: deque[Reachability] = deque()
        self.changes, self._core, self._context = changes, client._core, context
        self._courier = shared("reachability", Courier)
        self._receiver = Receiver(lambda reachable, reason: changes.append(Reachability(reachable, copy_of(reason) if reason else None)))
        arguments = milliseconds("interval", interval), self._courier.queue, _ON_CHANGE, self._receiver.number, None
        invoke(lib.etcd_client_on_reachability, client._handle, context._handle, *arguments)

    def go_on(self) -> bool:
        if isinstance(error := self._context.error, Forked):
            raise error
        return error is None and not self._core.closed
