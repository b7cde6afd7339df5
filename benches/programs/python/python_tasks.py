"""The tasks of benches/drivers/languages for any Python client, blocking or asynchronous."""

from __future__ import annotations

import itertools
import sys
import time
from collections.abc import Awaitable, Callable, Iterator, Mapping, Sized
from typing import NamedTuple

VALUE, LOOKUPS = b"v" * 100, 1000

Table = dict[bytes, bytes]
Ready = Callable[[], None]


class Task(NamedTuple):
    name: str
    prefix: bytes
    keys: int
    seconds: float


class Blocking(NamedTuple):
    get: Callable[[bytes], Sized]
    put: Callable[[bytes, bytes], object]
    read: Callable[[bytes], Sized]
    #: Watches a prefix, says when the watch is established, and returns when a dict has that many keys.
    follow: Callable[[bytes, int, Ready], None] | None = None
    mirror: Callable[[bytes], Mapping[bytes, bytes]] | None = None


class Asynchronous(NamedTuple):
    get: Callable[[bytes], Awaitable[Sized]]
    put: Callable[[bytes, bytes], Awaitable[object]]
    read: Callable[[bytes], Awaitable[Sized]]
    follow: Callable[[bytes, int, Ready], Awaitable[None]]


class Stopwatch:
    started = 0.0

    def ready(self) -> None:
        print("ready", flush=True)
        self.started = time.process_time()

    def report(self, units: int) -> None:
        print((time.process_time() - self.started) * 1e6, units, flush=True)

    def steps(self, seconds: float, units_per_step: int = 1) -> Iterator[None]:
        """Yields at least once, until the time is over, and then reports."""
        end = time.monotonic() + seconds
        self.started = time.process_time()
        for count in itertools.count(1):
            yield
            if time.monotonic() >= end:
                self.report(count * units_per_step)
                return


def tasks() -> Iterator[Task]:
    for line in sys.stdin:
        name, prefix, keys, seconds = line.split()
        yield Task(name, prefix.encode(), int(keys), float(seconds))


def serve(client: Blocking) -> None:
    get, put, read, follow, open_mirror = client
    watch = Stopwatch()
    for name, prefix, keys, seconds in tasks():
        if name == "get":
            for _ in watch.steps(seconds):
                assert len(get(prefix)) == 100
        elif name == "put":
            for _ in watch.steps(seconds):
                put(prefix, VALUE)
        elif name == "range":
            for _ in watch.steps(seconds, keys):
                assert len(read(prefix)) == keys
        elif name == "watch" and follow:
            follow(prefix, keys, watch.ready)
            watch.report(keys)
        elif name == "mirror" and open_mirror:
            mirror = open_mirror(prefix)
            scattered = [b"%s%06d" % (prefix, number * 7919 % keys) for number in range(keys)]
            blocks = itertools.cycle([scattered[start : start + LOOKUPS] for start in range(0, keys, LOOKUPS)])
            watch.ready()
        elif name == "lookup":
            for _ in watch.steps(seconds, LOOKUPS):
                for key in next(blocks):
                    assert len(mirror[key]) == 100
        else:
            raise SystemExit(f"There is no task {name}.")


async def serve_asynchronously(client: Asynchronous) -> None:
    get, put, read, follow = client
    watch = Stopwatch()
    for name, prefix, keys, seconds in tasks():
        if name == "get":
            for _ in watch.steps(seconds):
                assert len(await get(prefix)) == 100
        elif name == "put":
            for _ in watch.steps(seconds):
                await put(prefix, VALUE)
        elif name == "range":
            for _ in watch.steps(seconds, keys):
                assert len(await read(prefix)) == keys
        elif name == "watch":
            await follow(prefix, keys, watch.ready)
            watch.report(keys)
        else:
            raise SystemExit(f"There is no task {name}.")
