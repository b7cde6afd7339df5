"""Reports when the cluster becomes unreachable or reachable. A queue keeps the library's threads out of Python."""

from __future__ import annotations

import asyncio
from contextlib import closing
from dataclasses import dataclass
from typing import AsyncIterator, Generator, Iterator, Optional

from . import _scheduler
from ._arguments import Seconds, milliseconds
from ._calls import ClientPart
from ._doorbell import SLICE
from ._handle import Handle, allocated
from ._invoke import invoke
from ._library import lib
from ._signatures import ReachabilityFn
from .context import Context
from .errors import Error, Forked, copy_of


@dataclass(frozen=True)
class Reachability:
    reachable: bool
    reason: Optional[Error]  #: why it is not


def reachability(self: ClientPart, interval: Seconds = 1, *, context: Optional[Context] = None) -> Iterator[Reachability]:
    """Probes every `interval` seconds and yields each change, until the context ends or the client is closed. The first is an outage."""
    with closing(_poll(self, interval, context)) as changes:
        for change in changes:
            if change is None:
                _scheduler.sleep(SLICE)
            else:
                yield change


async def reachability_async(self: ClientPart, interval: Seconds = 1, *, context: Optional[Context] = None) -> AsyncIterator[Reachability]:
    """As Client.reachability."""
    with closing(_poll(self, interval, context)) as changes:
        for change in changes:
            if change is None:
                await asyncio.sleep(SLICE)
            else:
                yield change


def _poll(client: ClientPart, interval: Seconds, parent: Optional[Context]) -> Generator[Optional[Reachability], None, None]:
    """Never blocks: yields None while there is no change."""
    changes: list[Reachability] = []
    collect = ReachabilityFn(lambda _, reachable, reason: changes.append(Reachability(reachable, copy_of(reason) if reason else None)))
    with Handle(lib.etcd_queue_free, allocated(lib.etcd_queue_new())) as queue, Context(parent) as context:
        arguments = milliseconds("interval", interval), queue, collect, None, None
        invoke(lib.etcd_client_on_reachability, client._handle, context._handle, *arguments)
        while not client._core.closed and context.error is None:
            lib.etcd_queue_poll(queue, 0, 1)
            yield changes.pop() if changes else None
        if isinstance(error := context.error, Forked):
            raise error
