"""Whole programs through outages, on the originals and on the layers. The programs are in programs/.

Each row of the table has its own servers, so the rows run in parallel.
"""

import os
import shutil
import subprocess
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack
from pathlib import Path
from typing import NamedTuple
from urllib.parse import urlsplit

import pytest
from libetcd_client import Client
from libetcd_client.testing import EtcdServer

from tests.relay import Relay

PATIENCE = 60  # seconds
LAUNCHER = "-m", "libetcd_client.compat"
V2_HISTORY = 1000  # events


class Side(NamedTuple):
    package: str
    launcher: tuple
    is_v2: bool = False
    variables: tuple = ()


SIDES = {
    "etcd3 original": Side("etcd3", ()),
    "etcd3 layer": Side("etcd3", LAUNCHER),
    "etcd original": Side("etcd", (), is_v2=True),
    "etcd layer over v2": Side("etcd", LAUNCHER, is_v2=True),
    "etcd layer over v3": Side("etcd", LAUNCHER, variables=(("ETCD_NEW_KEYS_AS_SET", "true"),)),
}
FOLLOWERS = {"etcd3": ("callback", "iterator"), "etcd": ("loop", "eternal")}

# After the first two, the program is registered and has the new setting. It has needed its own recovery only after the second.
RESUMES, RECOVERS, LEAVES_NOTHING = "resumes", "recovers", "leaves nothing"
TABLE = {
    "short outage": (RECOVERS, RESUMES, RESUMES, RESUMES, RESUMES),
    "outage beyond the TTL": (RECOVERS, RECOVERS, RESUMES, RESUMES, RESUMES),
    "compaction": (RECOVERS,) * 5,
    "empty etcd": (RECOVERS,) * 5,
    "exit": (LEAVES_NOTHING,) * 5,
}
# Read once, because pytest changes the environment while the rows run in their threads.
ENVIRONMENT = {name: value for name, value in os.environ.items() if not name.lower().endswith("_proxy")}


class Store:
    """A server, the way to it that can be cut, and the test's own client."""

    def __init__(self, stack, is_v2):
        self.is_v2 = is_v2
        self.server = stack.enter_context(EtcdServer("etcd-with-v2" if is_v2 else "etcd"))
        self.relay = Relay(("127.0.0.1", urlsplit(self.server.url).port))
        stack.callback(self.relay.close)
        self.client = stack.enter_context(Client(self.server.url, request_timeout=PATIENCE))
        self.write_elsewhere(50)  # so that an empty store is far behind

    def write_elsewhere(self, count):
        with ThreadPoolExecutor(20) as pool:
            return max(pool.map(lambda _: self.client.keys.set("/elsewhere", "").index, range(count)))

    def forget_history(self):
        if self.is_v2:
            self.write_elsewhere(V2_HISTORY + 1)
        else:
            self.client.kv.compact(self.write_elsewhere(3))

    def forget_all(self):
        shutil.rmtree(self.server._folder / "data")


class Program:
    def __init__(self, stack, side, store, folder, ttl):
        self.store, self.followers, self._root = store, FOLLOWERS[side.package], f"/{folder.name}"
        self._output, self._errors = folder / "output", folder / "errors"
        self.change_setting("first")
        script = Path(__file__).with_name("programs") / f"{side.package}_service.py"
        command = [sys.executable, "-Wignore::DeprecationWarning", *side.launcher, script, str(store.relay.port), self._root, str(ttl)]
        variables = ENVIRONMENT | dict(side.variables)
        with self._output.open("w") as output, self._errors.open("w") as errors:
            self.process = stack.enter_context(subprocess.Popen(command, stdout=output, stderr=errors, env=variables))
        stack.callback(self.process.kill)

    def change_setting(self, value):
        self.store.client.keys.set(f"{self._root}/setting", value)

    def has_said(self, line):
        return line in self._output.read_text().splitlines()

    def has_setting(self, value):
        return all(self.has_said(f"{follower} {value}") for follower in self.followers)

    def keys(self):
        """Those that the program has written."""
        nodes = [self.store.client.keys.get(self._root, recursive=True).node]
        for node in nodes:
            nodes.extend(node.nodes)
        return [node.key for node in nodes if not node.is_dir and node.key != f"{self._root}/setting"]

    def is_registered(self):
        return f"{self._root}/registered" in self.keys()

    def wait_until(self, condition):
        deadline = time.monotonic() + PATIENCE
        while not condition(self):
            assert self.process.poll() is None and time.monotonic() < deadline, self._output.read_text() + self._errors.read_text()
            time.sleep(0.1)

    def result(self):
        self.wait_until(lambda _: self.has_setting("second") and self.is_registered())
        recovered = {self.has_said(f"recovering {follower}") for follower in self.followers}
        return RECOVERS if recovered == {True} else RESUMES if recovered == {False} else self._output.read_text()

    def result_of_exit(self):
        self.process.terminate()
        left = self.process.wait(PATIENCE), self.keys(), self._errors.read_text()
        return LEAVES_NOTHING if left == (0, [], "") else left


def disturb(row, stores, programs):
    """The setting changes while the programs cannot reach etcd."""
    for store in stores:
        store.relay.cut()
        if row in ("short outage", "empty etcd"):
            store.server.stop()
    for program in programs:
        program.wait_until(lambda one: one.has_said("unreachable"))
    for store in stores:
        if row == "empty etcd":
            store.forget_all()
        store.server.start()
    for program in programs:
        if row == "outage beyond the TTL":
            program.wait_until(lambda one: not one.is_registered())
        program.change_setting("second")
    for store in stores:
        if row == "compaction":
            store.forget_history()
        store.relay.mend()


def run_row(row, folder):
    """For each side, a future with its result."""
    with ExitStack() as stack:
        stores = {is_v2: Store(stack, is_v2) for is_v2 in (False, True)}
        programs = {}
        for number, (name, side) in enumerate(SIDES.items()):
            (own := folder / f"side{number}").mkdir()
            programs[name] = Program(stack, side, stores[side.is_v2], own, ttl=3 if row == "outage beyond the TTL" else 600)
        for program in programs.values():
            program.wait_until(lambda one: one.has_setting("first") and one.is_registered())
        if row != "exit":
            disturb(row, stores.values(), programs.values())
        with ThreadPoolExecutor(len(programs)) as pool:
            return {name: pool.submit(program.result_of_exit if row == "exit" else program.result) for name, program in programs.items()}


@pytest.fixture(scope="module")
def rows(request, tmp_path_factory):
    selected = {item.callspec.params["row"] for item in request.session.items if item.module is request.module}
    # A row starts seven processes, so more rows than processors would only slow each other down.
    with ThreadPoolExecutor(max(os.cpu_count(), 2)) as pool:
        yield {row: pool.submit(run_row, row, tmp_path_factory.mktemp("row")) for row in TABLE if row in selected}


@pytest.mark.parametrize("side", SIDES)
@pytest.mark.parametrize("row", TABLE)
def test_a_program(rows, row, side):
    assert rows[row].result()[side].result() == dict(zip(SIDES, TABLE[row]))[side]
