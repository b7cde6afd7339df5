"""Sets, gets and watches a key and creates one with a TTL, with both clients, and uses the layers. Prints "ok"."""

import asyncio
import os
import subprocess
import sys
import uuid
from importlib.metadata import version
from importlib.util import find_spec
from urllib.parse import urlsplit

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


def use_layers() -> None:
    """This file runs again under the launcher, where the old names exist."""
    if sys.argv[1:] != ["switched"]:
        assert not find_spec("etcd3") and not find_spec("etcd")
        subprocess.run([sys.executable, "-m", "libetcd_client.compat", __file__, "switched"], check=True)
        return
    import etcd
    import etcd3

    url = urlsplit(ENDPOINTS.split(",")[0])
    with etcd3.client(url.hostname, url.port) as client:
        client.put(f"{KEY}-3", "v3")
        assert client.get(f"{KEY}-3")[0] == b"v3"
    keys = etcd.Client(url.hostname, url.port)
    keys.write(KEY, "v2")
    assert keys.read(KEY).value == "v2"
    sys.exit()


use_layers()
assert library_version() == version("libetcd-client")
use_client()
asyncio.run(asyncio.wait_for(use_async_client(), 30))
print("ok")
