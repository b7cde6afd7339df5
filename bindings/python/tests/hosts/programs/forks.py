"""forks.py CASE: children of a process with a client at module level. It prints nothing unless it fails."""

import asyncio
import gc
import logging
import multiprocessing
import os
import socket
import sys
import threading
import time
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager

from holdings import SETTINGS, TTL, Holdings
from libetcd_client import AsyncClient, Client, ClusterError, Forked, KVResponse, Locked

client = Client(**SETTINGS)
forking = multiprocessing.get_context("fork")
everybody = forking.Barrier(3)


def job(_: int) -> int:
    """The barrier gives each process of the pool one job."""
    with client.mirror("jobs") as mirror:
        everybody.wait()
        with client.lock("job", ttl=TTL):
            number = int(client.kv.get("jobs").value or 0) + 1
            time.sleep(0.02)
            client.kv.put("jobs", str(number))
        next(state for state in mirror.changes() if state.get("jobs") == b"%d" % everybody.parties)
    return number


def run_pool() -> None:
    with forking.Pool(3) as pool:
        assert sorted(pool.map(job, range(3), chunksize=1)) == [1, 2, 3]
        pool.close()
        pool.join()


def in_process(function: Callable[[], object]) -> None:
    process = forking.Process(target=function)
    process.start()
    process.join()
    assert process.exitcode == 0, process.exitcode


def in_fork(function: Callable[[], object]) -> None:
    """Unlike that of multiprocessing, this child unwinds its stack, and runs atexit and the finalizers."""
    pid = os.fork()
    if pid == 0:
        function()
        sys.exit()
    assert os.waitpid(pid, 0)[1] == 0


@contextmanager
def undisturbed(of: Client = client) -> Iterator[Holdings]:
    holdings = Holdings(of)
    before = of.kv.get("parent/", prefix=True).kvs
    yield holdings
    assert len(before) == 4
    assert of.kv.get("parent/", prefix=True).kvs == before
    holdings.check()


def pool_of_an_unused_client() -> None:
    run_pool()


def pool_of_a_used_client() -> None:
    with undisturbed():
        run_pool()


def read(key: str) -> KVResponse:
    return client.kv.get(key)


def take(name: str) -> None:
    client.try_lock(name)


def call_a_closed_port() -> None:
    with socket.socket() as reserved:
        reserved.bind(("127.0.0.1", 0))
        Client(f"http://127.0.0.1:{reserved.getsockname()[1]}").kv.get("k")


def results_and_errors_leave_a_pool() -> None:
    """They are pickled, and a pool hangs if it cannot read one."""
    with client.lock("job", "parent", ttl=TTL) as lock, forking.Pool(1) as pool:
        assert pool.apply(read, [lock.key]).value == b"parent"
        assert raised(Locked, lambda: pool.apply(take, ["job"])).kv.value == b"parent"
        assert raised(ClusterError, lambda: pool.apply(call_a_closed_port)).endpoints


def raised[E: Exception](kind: type[E], function: Callable[[], object]) -> E:
    try:
        function()
    except kind as error:
        return error
    raise AssertionError(f"no {kind.__name__}")


def async_client_that_the_parent_uses() -> None:
    async def child() -> None:
        raised(Forked, inherited[0].check)
        async with shared, shared.lock("child", ttl=TTL) as lock:
            await shared.kv.put("k", "child", lock=lock)

    async def parent() -> None:
        async with shared, shared.lock("parent", ttl=TTL) as lock, shared.kv.watch("k") as watcher:
            inherited.append(lock)
            waiting = asyncio.create_task(watcher.next())
            await shared.kv.get("k")
            in_process(lambda: asyncio.run(child()))
            assert [event.kv.value for event in await waiting] == [b"child"]
            await shared.kv.put("k", "parent", lock=lock)

    shared, inherited = AsyncClient(**SETTINGS), []
    asyncio.run(parent())


def inherited_things_are_refused() -> None:
    def child() -> None:
        assert holdings.not_refused() == [], holdings.not_refused()

    with undisturbed() as holdings:
        in_process(child)


def child_closes_and_drops_everything() -> None:
    def child() -> None:
        client.kv.put("child", "v")
        holdings.mirror.close()
        client.close()
        vars(holdings).clear()
        gc.collect()

    with undisturbed() as holdings:
        in_fork(child)


def child_leaves_with_blocks() -> None:
    with undisturbed() as holdings, ExitStack() as blocks:
        for thing in vars(holdings).values():
            blocks.push(thing)
        in_fork(blocks.close)  # as at the normal end of the blocks
        in_fork(lambda: None)  # by SystemExit
        blocks.pop_all()


def child_waits_for_the_lock_of_its_parent() -> None:
    def child() -> None:
        with client.lock("job", ttl=TTL):
            assert client.kv.get("state").value == b"finished"

    process = forking.Process(target=child)
    with client.lock("job", ttl=TTL) as lock:
        process.start()
        while client.kv.get("job/", prefix=True).count < 2:
            assert process.is_alive()
            time.sleep(0.01)
        client.kv.put("state", "finished", lock=lock)
    process.join()
    assert process.exitcode == 0


def grandchild() -> None:
    def child() -> None:
        with client.lock("child", ttl=TTL) as lock:
            in_fork(lambda: client.kv.put("grandchild", "v"))
            client.kv.put("child", "v", lock=lock)

    with undisturbed():
        in_fork(child)
        assert client.kv.get("grandchild").value == b"v"


def fork_while_threads_call() -> None:
    """The threads may hold any mutex of the package at the moment of a fork."""

    def call() -> None:
        while not done.is_set():
            busy.kv.put("busy/k", "v")
            mirror.get("busy/k")

    def child() -> None:
        with busy.lock("job", ttl=TTL), busy.mirror("busy/"):
            mirror.close()
        busy.close()

    logger = logging.Logger("quiet", logging.DEBUG)  # noqa: LOG001
    logger.addHandler(logging.NullHandler())
    done = threading.Event()
    with Client(**SETTINGS, logger=logger, hook=lambda _: None) as busy, undisturbed(busy), busy.mirror("busy/") as mirror:
        threads = [threading.Thread(target=call, daemon=True) for _ in range(2)]
        for thread in threads:
            thread.start()
        for _ in range(10):
            in_process(child)
        done.set()
        for thread in threads:
            thread.join()


if __name__ == "__main__":
    globals()[sys.argv[1]]()
