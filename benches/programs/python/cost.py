"""cost.py CLIENT URL: each Python client's fastest public way through the tasks of benches/drivers/languages."""

from __future__ import annotations

import asyncio
import sys
from collections.abc import Callable, Mapping, Sized
from contextlib import ExitStack
from importlib import import_module
from typing import Any, cast
from urllib.parse import urlsplit

from python_tasks import Asynchronous, Blocking, Ready, Table, serve, serve_asynchronously

NAME, URL = sys.argv[1:]
HOST, PORT = urlsplit(URL).hostname, urlsplit(URL).port


def ours() -> None:
    def follow(prefix: bytes, keys: int, ready: Ready) -> None:
        table: Table = {}
        with kv.watch(prefix, prefix=True) as watcher:
            ready()
            for batch in watcher.changes():
                for event in batch:
                    table[event.kv.key] = event.kv.value
                if len(table) == keys:
                    return

    def mirror(prefix: bytes) -> Mapping[bytes, bytes]:
        mirrors.close()
        opened = client.mirror(prefix)
        mirrors.callback(opened.close)
        opened.wait(0, timeout=120)
        return cast(Mapping[bytes, bytes], opened)

    with import_module("libetcd_client").Client(URL) as client, ExitStack() as mirrors:
        kv = client.kv
        serve(Blocking(lambda key: kv.get(key).value, kv.put, lambda prefix: kv.get(prefix, prefix=True).to_dict(), follow, mirror))


async def ours_asyncio() -> None:
    async def get(key: bytes) -> Any:
        return (await kv.get(key)).value

    async def read(prefix: bytes) -> Any:
        return (await kv.get(prefix, prefix=True)).to_dict()

    async def follow(prefix: bytes, keys: int, ready: Ready) -> None:
        table: Table = {}
        async with kv.watch(prefix, prefix=True) as watcher:
            ready()
            async for batch in watcher.changes():
                for event in batch:
                    table[event.kv.key] = event.kv.value
                if len(table) == keys:
                    return

    async with import_module("libetcd_client").AsyncClient(URL) as client:
        kv = client.kv
        await serve_asynchronously(Asynchronous(get, kv.put, read, follow))


async def etcd_client_py() -> None:
    async def read(prefix: bytes) -> Sized:
        return dict(await client.get_prefix(prefix))

    async def follow(prefix: bytes, keys: int, ready: Ready) -> None:
        table: Table = {}
        established = package.CondVar()
        announcement = asyncio.ensure_future(established.wait())
        announcement.add_done_callback(lambda _: ready())
        async for event in client.watch_prefix(prefix, ready_event=established):
            table[event.key] = event.value
            if len(table) == keys:
                return

    package = import_module("etcd_client")
    async with package.Client([URL]).connect() as client:
        await serve_asynchronously(Asynchronous(client.get, client.put, read, follow))


async def aetcd() -> None:
    async def get(key: bytes) -> Any:
        return (await client.get(key)).value

    async def read(prefix: bytes) -> Sized:
        return {kv.key: kv.value for kv in await client.get_prefix(prefix)}

    async def follow(prefix: bytes, keys: int, ready: Ready) -> None:
        table: Table = {}
        watch = await client.watch_prefix(prefix)
        ready()
        async for event in watch:
            table[event.kv.key] = event.kv.value
            if len(table) == keys:
                break
        await watch.cancel()

    async with import_module("aetcd").Client(HOST, PORT) as client:
        await serve_asynchronously(Asynchronous(get, client.put, read, follow))


def python_etcd3(package: str) -> None:
    def read(prefix: bytes) -> Sized:
        return {kv.key: kv.value for kv in client.get_prefix_response(prefix).kvs}

    def follow(prefix: bytes, keys: int, ready: Ready) -> None:
        table: Table = {}
        responses, cancel = client.watch_prefix_response(prefix)
        ready()
        for response in responses:
            for event in response.events:
                table[event.key] = event.value
            if len(table) == keys:
                break
        cancel()

    with import_module(package).client(HOST, PORT) as client:
        serve(Blocking(lambda key: client.get_response(key).kvs[0].value, client.put, read, follow))


def etcd3gw() -> None:
    def read(prefix: bytes) -> Sized:
        return {metadata["key"]: value for value, metadata in client.get_prefix(prefix)}

    client = import_module("etcd3gw.client").Etcd3Client(HOST, PORT, api_path="/v3/")
    serve(Blocking(lambda key: client.get(key)[0], client.put, read))


CLIENTS: dict[str, Callable[[], None]] = {
    "blocking": ours,
    "asyncio": lambda: asyncio.run(ours_asyncio()),
    "etcd-client-py": lambda: asyncio.run(etcd_client_py()),
    "aetcd": lambda: asyncio.run(aetcd()),
    "python-etcd3": lambda: python_etcd3("etcd3"),
    "etcd3-layer": lambda: python_etcd3("libetcd_client.compat.etcd3"),
    "etcd3gw": etcd3gw,
}
CLIENTS[NAME]()
