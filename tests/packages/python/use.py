"""Sets, gets and watches a key and creates one with a TTL, with both clients. Prints "ok"."""

import asyncio
import os
import uuid
from importlib.metadata import version

from libetcd_client import AsyncClient, Client, library_version

ENDPOINTS = os.environ["ETCD_ENDPOINTS"]
KEY = f"/packages/python-{uuid.uuid4()}"


def use_client() -> None:
    with Client(ENDPOINTS) as client:
        first = client.set(KEY, "one")
        assert client.get(KEY).node.value == "one"
        with client.watch(KEY, after_index=first.index) as watcher:
            client.set(KEY, "two")
            assert watcher.next(timeout=30).node.value == "two"
        client.set(f"{KEY}-ttl", "", prev_exist=False, ttl=60)
        assert 0 < (client.get(f"{KEY}-ttl").node.ttl or 0) <= 60


async def use_async_client() -> None:
    async with AsyncClient(ENDPOINTS) as client:
        last = await client.get(KEY)
        async with client.watch(KEY, after_index=last.index) as watcher:
            event, _ = await asyncio.gather(watcher.next(), client.set(KEY, "three"))
            assert event.node.value == "three"


assert library_version() == version("libetcd-client")
use_client()
asyncio.run(asyncio.wait_for(use_async_client(), 30))
print("ok")
