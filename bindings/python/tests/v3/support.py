"""A client with a namespace of its own, and a private etcd for tests that change a whole cluster."""

import os
import subprocess
import sys
import time
import unittest
import uuid
from contextlib import closing, contextmanager
from pathlib import Path
from typing import Any, Callable, Iterator
from urllib.parse import urlsplit

from libetcd_client import Client

from tests.cluster import endpoints
from tests.relay import Relay

WAIT = 60  #: seconds, for what must happen


def until(condition: Callable[[], object]) -> None:
    deadline = time.monotonic() + WAIT
    while not condition():
        assert time.monotonic() < deadline, "the condition did not come true"
        time.sleep(0.01)


def resources() -> set[str]:
    """The threads and the descriptors of this process."""
    if not os.path.exists("/proc/self/task"):
        raise unittest.SkipTest("there is no /proc here")
    descriptors = [entry for entry in os.listdir("/proc/self/fd") if os.path.exists(f"/proc/self/fd/{entry}")]
    return {*(f"thread {entry}" for entry in os.listdir("/proc/self/task")), *(f"descriptor {entry}" for entry in descriptors)}


class V3Test(unittest.TestCase):
    def setUp(self) -> None:
        self.namespace = f"python-test-{uuid.uuid4()}/"
        self.client = self.new_client()
        self.kv = self.client.kv

    def new_client(self, url: str = "", **settings: Any) -> Client:
        client = Client(url or endpoints(), **{"namespace": self.namespace, "request_timeout": WAIT, **settings})
        self.addCleanup(client.close)
        return client

    def until_queued(self, count: int) -> None:
        """Waits until the lock "job" has so many holders and waiters."""
        until(lambda: self.kv.get("job/", prefix=True).count == count)


def relay_to_etcd() -> "closing[Relay]":
    url = urlsplit(endpoints().split(",")[0])
    return closing(Relay((url.hostname, url.port)))


@contextmanager
def private_etcd() -> Iterator[str]:
    if sys.platform == "win32":
        raise unittest.SkipTest("scripts/with-etcd does not run on Windows")
    command = [Path(__file__).resolve().parents[4] / "scripts/with-etcd", "sh", "-c", 'echo "$ETCD_ENDPOINTS"; cat']
    environment = {**os.environ, "ETCD_ENDPOINTS": ""}
    with subprocess.Popen(command, env=environment, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as server:
        url = server.stdout.readline().strip()
        assert url, "etcd did not start"
        yield url


@contextmanager
def program(source: str) -> "Iterator[subprocess.Popen[str]]":
    """Runs Python code, which is killed after WAIT seconds or at the end of the block."""
    if sys.platform == "win32":
        raise unittest.SkipTest("Windows cannot send Ctrl-C to one process")
    # A program that was started in the background may ignore Ctrl-C from the start.
    signals = f"import signal; signal.signal(signal.SIGINT, signal.default_int_handler); signal.alarm({WAIT})\n"
    with subprocess.Popen(
        [sys.executable, "-u", "-c", signals + source], stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True
    ) as child:
        try:
            yield child
        finally:
            child.kill()
