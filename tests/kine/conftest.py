"""Real kines on SQLite. Each test runs on both releases."""

import itertools
import socket
import sqlite3
import subprocess
import time
from contextlib import closing
from pathlib import Path

import pytest
from libetcd_client import Client

OLD, NEW = "kine-0.13", "kine-0.17"
ETCD_VERSION = Path(__file__).resolve().parents[2] / "scripts/etcd-version"
NUMBERS = itertools.count()


def pytest_collection_modifyitems(items):
    for item in items:
        item.add_marker(pytest.mark.long)


class Kine:
    def __init__(self, release, folder):
        found = subprocess.run([ETCD_VERSION, release], capture_output=True, text=True, check=False)
        if found.returncode == 3:
            pytest.skip(found.stderr.strip())
        assert found.returncode == 0, found.stderr
        self.program, self.folder, self.is_old = found.stdout.strip(), folder, release == OLD
        self.release = release
        with socket.socket() as free:
            free.bind(("127.0.0.1", 0))
            self.port = free.getsockname()[1]

    def on_another_port(self):
        """Another server for the same database."""
        return Kine(self.release, self.folder)

    def start(self):
        log = self.folder / "log"
        with log.open("a") as output:
            self.process = subprocess.Popen([self.program, f"127.0.0.1:{self.port}", self.folder / "state.db"], stderr=output)
        deadline = time.monotonic() + 30
        while not self.is_listening():
            if self.process.poll() is not None or time.monotonic() > deadline:
                self.kill()
                pytest.fail(f"kine has not started:\n{log.read_text()}")
            time.sleep(0.02)

    def is_listening(self):
        with socket.socket() as probe:
            return probe.connect_ex(("127.0.0.1", self.port)) == 0

    def kill(self):
        self.process.kill()
        self.process.wait()

    def fill(self, keys):
        """Creates keys in the database itself, because a request for each would take a minute."""
        self.kill()
        with closing(sqlite3.connect(self.folder / "state.db")) as database, database:
            database.executemany(
                "INSERT INTO kine (name, created, deleted, create_revision, prev_revision, lease, value) VALUES (?, 1, 0, 0, 0, 0, ?)",
                [(key, value.encode()) for key, value in keys.items()],
            )
        self.start()

    def client(self, **settings):
        return Client(f"http://127.0.0.1:{self.port}", decode=True, **settings)

    def __enter__(self):
        self.start()
        return self

    def __exit__(self, *_):
        self.kill()


@pytest.fixture(scope="session", params=[OLD, NEW])
def release(request):
    return request.param


@pytest.fixture(scope="session")
def kine(release, tmp_path_factory):
    with Kine(release, tmp_path_factory.mktemp("kine")) as server:
        yield server


@pytest.fixture
def own_kine(release, tmp_path):
    """For a test that restarts or compacts its server."""
    with Kine(release, tmp_path) as server:
        yield server


@pytest.fixture
def client(kine):
    with kine.client() as client:
        yield client


@pytest.fixture
def prefix():
    """It ends with a slash, because kine 0.13 knows no other prefixes."""
    return f"/test/{next(NUMBERS)}/"


@pytest.fixture
def keys(client, prefix):
    """Forty keys below the prefix, in their order, with their values."""
    keys = {f"{prefix}{number:02}": f"value {number}" for number in range(40)}
    for key, value in keys.items():
        client.kv.put(key, value, prev_revision=0)
    return keys
