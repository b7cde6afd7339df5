"""jobs.py CLIENT URL PROTOCOL: the jobs of benches/drivers/breadth in Python.

Each class has the operations of one API. An operation returns the length of the values that it has read, or None.
"""

import asyncio
import functools
import sys
import time
from collections.abc import Callable, Iterator
from importlib import import_module
from pathlib import Path
from typing import Any, NamedTuple
from urllib.parse import urlsplit

NAME, URL, PROTOCOL = sys.argv[1:]
HOST = urlsplit(URL).hostname
PORT = urlsplit(URL).port
GRPC_OPTIONS = {"grpc.max_receive_message_length": 1 << 28}


class Job(NamedTuple):
    key: str
    value: bytes
    text: str  #: the value, for the clients that take no bytes
    keys: int
    after: int

    def numbered_keys(self, step: int = 1) -> list[str]:
        return [f"{self.key}{number * step % self.keys:06}" for number in range(self.keys)]


def length_of_tree(node: Any) -> int:
    return len(node.value) + sum(map(length_of_tree, node.nodes))


def length_of_values(key_values: Any) -> int:
    return sum(len(one.value) for one in key_values)


def our_txn(job: Job) -> Any:
    txn = import_module("libetcd_client").Txn().if_(job.key, "version", "==", 0)
    for key in job.numbered_keys():
        txn.put(key, job.value)
    return txn


class Ours:
    def __init__(self) -> None:
        self.client = import_module("libetcd_client").Client(URL, protocol=int(PROTOCOL), request_timeout=60)
        self.keys = self.client.keys
        self.kv = self.client.kv
        self.lookups: dict[str, tuple[Any, list[str]]] = {}

    @functools.cached_property
    def session(self) -> Any:
        return self.client.session(60)

    def keys_get(self, job: Job) -> int:
        return length_of_tree(self.keys.get(job.key).node)

    def keys_list(self, job: Job) -> int:
        return length_of_tree(self.keys.get(job.key, recursive=True).node)

    def keys_set(self, job: Job) -> int:
        return length_of_tree(self.keys.set(job.key, job.value).node)

    def keys_queue(self, job: Job) -> int:
        return length_of_tree(self.keys.create_in_order(job.key, job.value).node)

    def keys_watch(self, job: Job) -> int:
        with self.keys.watch(job.key, recursive=True, after_index=job.after) as watcher:
            return sum(length_of_tree(watcher.next().node) for _ in range(job.keys))

    def get(self, job: Job) -> int:
        return len(self.kv.get(job.key).value)

    def range(self, job: Job) -> int:
        return length_of_values(self.kv.get(job.key, prefix=True))

    def scan(self, job: Job) -> int:
        return sum(map(length_of_values, self.kv.scan(job.key, prefix=True)))

    def put(self, job: Job) -> None:
        self.kv.put(job.key, job.value)

    def txn(self, job: Job) -> None:
        self.kv.commit(our_txn(job))

    def update(self, job: Job) -> int:
        return len(self.kv.update(job.key, lambda _: job.value))

    def watch(self, job: Job) -> int:
        lengths: list[int] = []
        with self.kv.watch(job.key, prefix=True, after_revision=job.after) as watcher:
            while len(lengths) < job.keys:
                lengths += [len(event.kv.value) for event in watcher.next()]
        return sum(lengths)

    def mirror(self, job: Job) -> int:
        with self.client.mirror(job.key) as mirror:
            return sum(map(len, mirror.copy().values()))

    def lookup(self, job: Job) -> int:
        if job.key not in self.lookups:
            mirror = self.client.mirror(job.key)
            mirror.wait(0, timeout=60)
            self.lookups[job.key] = (mirror, job.numbered_keys(step=7919))
        mirror, scattered = self.lookups[job.key]
        return sum(len(mirror[key]) for key in scattered)

    def lease(self, _: Job) -> None:
        lease = self.client.leases.grant(60)
        self.client.leases.keep_alive(lease)
        self.client.leases.revoke(lease)

    def lock(self, job: Job) -> None:
        with self.session.lock(job.key):
            pass


class OursAsync:
    def __init__(self) -> None:
        self.client = import_module("libetcd_client").AsyncClient(URL, request_timeout=60)
        self.kv = self.client.kv
        self.session: Any = None

    async def get(self, job: Job) -> int:
        return len((await self.kv.get(job.key)).value)

    async def range(self, job: Job) -> int:
        return length_of_values(await self.kv.get(job.key, prefix=True))

    async def put(self, job: Job) -> None:
        await self.kv.put(job.key, job.value)

    async def txn(self, job: Job) -> None:
        await self.kv.commit(our_txn(job))

    async def watch(self, job: Job) -> int:
        lengths: list[int] = []
        async with self.kv.watch(job.key, prefix=True, after_revision=job.after) as watcher:
            while len(lengths) < job.keys:
                lengths += [len(event.kv.value) for event in await watcher.next()]
        return sum(lengths)

    async def lease(self, _: Job) -> None:
        lease = await self.client.leases.grant(60)
        await self.client.leases.keep_alive(lease)
        await self.client.leases.revoke(lease)

    async def lock(self, job: Job) -> None:
        if self.session is None:
            self.session = await self.client.session(60)
        async with self.session.lock(job.key):
            pass


class PythonEtcd:
    """Its reads are fresh, as those of the other clients are."""

    def __init__(self, package: str) -> None:
        self.client = import_module(package).Client(HOST, PORT)

    def keys_get(self, job: Job) -> int:
        return len(self.client.read(job.key, quorum=True).value)

    def keys_list(self, job: Job) -> int:
        return length_of_values(self.client.read(job.key, recursive=True, quorum=True).leaves)

    def keys_set(self, job: Job) -> int:
        return len(self.client.write(job.key, job.text).value)

    def keys_queue(self, job: Job) -> int:
        return len(self.client.write(job.key, job.text, append=True).value)

    def keys_watch(self, job: Job) -> int:
        index = job.after
        length = 0
        for _ in range(job.keys):
            event = self.client.watch(job.key, index=index + 1, recursive=True)
            index = event.modifiedIndex
            length += len(event.value)
        return length


class PythonEtcd3:
    def __init__(self, package: str) -> None:
        self.client = import_module(package).client(HOST, PORT, grpc_options=list(GRPC_OPTIONS.items()))

    def get(self, job: Job) -> int:
        value, _ = self.client.get(job.key)
        return len(value)

    def range(self, job: Job) -> int:
        return sum(len(value) for value, _ in self.client.get_prefix(job.key))

    def put(self, job: Job) -> None:
        self.client.put(job.key, job.value)

    def txn(self, job: Job) -> None:
        parts = self.client.transactions
        self.client.transaction([parts.version(job.key) == 0], [parts.put(key, job.value) for key in job.numbered_keys()], [])

    def watch(self, job: Job) -> int:
        events, cancel = self.client.watch_prefix(job.key, start_revision=job.after + 1)
        length = sum(len(next(events).value) for _ in range(job.keys))
        cancel()
        return length

    def lease(self, _: Job) -> None:
        lease = self.client.lease(60)
        lease.refresh()
        lease.revoke()

    def lock(self, job: Job) -> None:
        with self.client.lock(job.key):
            pass


class Aetcd:
    def __init__(self) -> None:
        self.client = import_module("aetcd").Client(HOST, PORT, options=GRPC_OPTIONS)

    async def get(self, job: Job) -> int:
        return len((await self.client.get(job.key.encode())).value)

    async def range(self, job: Job) -> int:
        return length_of_values(await self.client.get_prefix(job.key.encode()))

    async def put(self, job: Job) -> None:
        await self.client.put(job.key.encode(), job.value)

    async def txn(self, job: Job) -> None:
        parts = self.client.transactions
        puts = [parts.put(key.encode(), job.value) for key in job.numbered_keys()]
        await self.client.transaction([parts.version(job.key.encode()) == 0], puts, [])

    async def watch(self, job: Job) -> int:
        lengths = []
        watch = await self.client.watch_prefix(job.key.encode(), start_revision=job.after + 1)
        async for event in watch:
            lengths.append(len(event.kv.value))
            if len(lengths) == job.keys:
                break
        await watch.cancel()
        return sum(lengths)

    async def lease(self, _: Job) -> None:
        lease = await self.client.lease(60)
        await lease.refresh()
        await lease.revoke()

    async def lock(self, job: Job) -> None:
        async with self.client.lock(job.key.encode()):
            pass


class EtcdClientPy:
    def __init__(self, package: Any, client: Any) -> None:
        self.package = package
        self.client = client

    async def get(self, job: Job) -> int:
        return len(await self.client.get(job.key.encode()))

    async def range(self, job: Job) -> int:
        return sum(len(value) for _, value in await self.client.get_prefix(job.key.encode()))

    async def put(self, job: Job) -> None:
        await self.client.put(job.key.encode(), job.value)

    async def txn(self, job: Job) -> None:
        is_absent = self.package.Compare.version(job.key.encode(), self.package.CompareOp.EQUAL, 0)
        puts = [self.package.TxnOp.put(key.encode(), job.value) for key in job.numbered_keys()]
        await self.client.txn(self.package.Txn().when([is_absent]).and_then(puts))


def jobs(operations: object) -> Iterator[tuple[Callable[[Job], Any], Job, int]]:
    """Gives each job with its operation and its number of repeats."""
    for line in sys.stdin.buffer:
        name, key, file, keys, after, repeats = line.decode().split()
        value = Path(file).read_bytes()
        job = Job(key, value, value.decode(errors="replace"), int(keys), int(after))
        yield getattr(operations, name.replace("-", "_")), job, int(repeats)


def report(start: float, lengths: list[int | None]) -> None:
    print((time.process_time() - start) * 1e6, sum(filter(None, lengths)), flush=True)


def serve(operations: object) -> None:
    for run, job, repeats in jobs(operations):
        start = time.process_time()
        report(start, [run(job) for _ in range(repeats)])


async def serve_asynchronously(make_operations: Callable[[], object]) -> None:
    for run, job, repeats in jobs(make_operations()):
        start = time.process_time()
        report(start, [await run(job) for _ in range(repeats)])


async def serve_etcd_client_py() -> None:
    package = import_module("etcd_client")
    async with package.Client([URL]).connect() as client:
        await serve_asynchronously(lambda: EtcdClientPy(package, client))


CLIENTS: dict[str, Callable[[], None]] = {
    "blocking": lambda: serve(Ours()),
    "asyncio": lambda: asyncio.run(serve_asynchronously(OursAsync)),
    "compat.etcd": lambda: serve(PythonEtcd("libetcd_client.compat.etcd")),
    "compat.etcd3": lambda: serve(PythonEtcd3("libetcd_client.compat.etcd3")),
    "python-etcd": lambda: serve(PythonEtcd("etcd")),
    "python-etcd3": lambda: serve(PythonEtcd3("etcd3")),
    "aetcd": lambda: asyncio.run(serve_asynchronously(Aetcd)),
    "etcd-client-py": lambda: asyncio.run(serve_etcd_client_py()),
}
CLIENTS[NAME]()
