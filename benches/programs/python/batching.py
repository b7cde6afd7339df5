"""The Python programs of benches/drivers/batching.

    batching.py own|put TASKS 0 URL [NAME=VALUE...] turns=1     calls from asyncio tasks, in the turns of benches/programs/c/turns.h
    batching.py many KEYS,... LOOP_KEYS URL [NAME=VALUE...]     the seconds of put_many and get_many, and of loops

ca, cert and key are files, and the other names are settings.
"""

import asyncio
import json
import random
import sys
import time
from collections.abc import Callable
from functools import partial
from typing import Any

from libetcd_client import KV, AsyncClient, AsyncKV, Client

VALUE = b"v" * 100


def settings_of(arguments: list[str]) -> dict[str, Any]:
    pairs = (argument.split("=", 1) for argument in arguments)
    return {f"{name}_file" if name in ("ca", "cert", "key") else name: text for name, text in pairs if name != "turns"}


async def call_until(kv: AsyncKV, workload: str, key: bytes, start: float, end: float) -> int:
    """Returns the number of calls that end between the two times."""
    calls = 0
    while True:
        if workload == "put":
            await kv.put(key, VALUE)
        else:
            assert (await kv.get(key)).value == VALUE
        if (now := time.monotonic()) > end:
            return calls
        calls += now > start


async def take_turns(workload: str, tasks: int, url: str, settings: dict[str, Any]) -> None:
    keys = [f"/bench/{workload}-{number}".encode() for number in range(tasks)]
    calls, elapsed = 0, 0.0
    async with AsyncClient(url, **settings) as client:
        for line in sys.stdin:  # no task runs between two turns, so this may block
            warm, seconds = map(float, line.split())
            start = time.monotonic() + warm
            calls += sum(await asyncio.gather(*(call_until(client.kv, workload, key, start, start + seconds) for key in keys)))
            elapsed += seconds
            print(json.dumps({"calls_per_second": calls / elapsed if elapsed else 0}), flush=True)


def put_in_loop(kv: KV, pairs: dict[bytes, bytes]) -> None:
    for key, value in pairs.items():
        kv.put(key, value)


def get_in_loop(kv: KV, pairs: dict[bytes, bytes]) -> None:
    for key, value in pairs.items():
        assert kv.get(key).value == value


def get_many(kv: KV, pairs: dict[bytes, bytes]) -> None:
    assert [found and found.value for found in kv.get_many(pairs)] == list(pairs.values())


def seconds_of(work: Callable[[], object]) -> float:
    start = time.perf_counter()
    work()
    return time.perf_counter() - start


def time_lists(kv: KV, counts: list[int], loop_count: int) -> dict[str, float]:
    """The loop and the first list take turns in random order. Longer lists come last, so that those two meet a small store."""

    def measure(name: str, count: int, put: Callable[[KV, dict[bytes, bytes]], object], get: Callable[..., None]) -> dict[str, float]:
        pairs = {f"/bench/{name}/{number:07}".encode(): VALUE for number in range(count)}
        return {f"put {name}": seconds_of(partial(put, kv, pairs)), f"get {name}": seconds_of(partial(get, kv, pairs))}

    kv.put("/bench/connected", VALUE)
    loop = partial(measure, "loop", loop_count, put_in_loop, get_in_loop)
    first, *longer = (partial(measure, str(count), count, KV.put_many, get_many) for count in counts)
    return {name: seconds for step in [*random.sample([loop, first], 2), *longer] for name, seconds in step().items()}


def main() -> None:
    workload, amount, loop_count, url, *arguments = sys.argv[1:]
    if workload == "many":
        with Client(url, **settings_of(arguments)) as client:
            print(json.dumps(time_lists(client.kv, list(map(int, amount.split(","))), int(loop_count))))
    else:
        asyncio.run(take_turns(workload, int(amount), url, settings_of(arguments)))


if __name__ == "__main__":
    main()
