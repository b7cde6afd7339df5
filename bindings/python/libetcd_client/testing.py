"""A private etcd for the tests of your own code. For pytest, put this line into the top `conftest.py`:

    pytest_plugins = ["libetcd_client.testing"]

The fixtures are `etcd`, `etcd_settings`, `etcd_url` and `etcd_server`. Without pytest, use `with EtcdServer() as server:`.

PYTEST_DONT_REWRITE, or pytest would warn when a conftest.py also imports this module.
"""

# pytest is optional, also where the types are checked.
# mypy: disable-error-code="import-not-found, untyped-decorator"

import importlib.util
import os
import secrets
import shutil
import socket
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path
from typing import Self, TypedDict

from .client import Client
from .errors import LeaseNotFound

__all__ = ["EtcdServer", "EtcdSettings"]

_HOW_TO_GET_ETCD = (
    "install it with `apt install etcd-server`, `brew install etcd` or `conda install -c conda-forge etcd`,"
    " or unpack a release from https://github.com/etcd-io/etcd/releases into a folder in PATH"
)
_PATIENCE = 60  # seconds, for a machine that is busy with other tests
_PORT_ATTEMPTS = 10

# Its input ends when the tests have died without closing the server. Each line is the ID of the running etcd, or 0.
_JANITOR = """
import contextlib, os, shutil, sys, time
pid = int(["0", *sys.stdin][-1])
if pid:
    with contextlib.suppress(OSError):
        os.kill(pid, 9)
for _ in range(50):  # etcd may still be making a file
    shutil.rmtree(sys.argv[1], ignore_errors=True)
    if not os.path.exists(sys.argv[1]):
        break
    time.sleep(0.1)
"""


class EtcdSettings(TypedDict):
    """The arguments of a `Client` or an `AsyncClient` that sees only the keys of one test."""

    endpoints: str
    namespace: str
    v3_root: str


class _PortTaken(RuntimeError):
    pass


class EtcdServer:
    """An etcd of one member on free ports of 127.0.0.1, which runs once this object is made. `program` is a name in PATH, or a path.

    `close`, or the end of `with`, removes the process and its data. So does the death of this process.
    """

    url: str  #: stays the same after `stop` and `start`

    def __init__(self, program: str | os.PathLike[str] = "etcd") -> None:
        found = shutil.which(os.fspath(program))
        if found is None:
            raise FileNotFoundError(f"there is no program {os.fspath(program)!r} to run the tests with; {_HOW_TO_GET_ETCD}")
        self._program = os.path.abspath(found)
        self._owner = os.getpid()
        self._process: subprocess.Popen[bytes] | None = None
        self._janitor: subprocess.Popen[bytes] | None = None
        self._folder = Path(tempfile.mkdtemp(prefix="etcd-test-"))
        try:
            janitor = [sys.executable, "-I", "-S", "-c", _JANITOR, str(self._folder)]
            # Without a copy of the environment, the start fails with EFAULT if another thread deletes a variable meanwhile.
            self._janitor = subprocess.Popen(janitor, bufsize=0, env=_environment(), stdin=subprocess.PIPE, start_new_session=True)
            self._start_on_free_ports()
        except BaseException:
            self.close()
            raise

    def start(self) -> None:
        """Starts it again with its data and its ports, and waits until it serves. Does nothing if it is running."""
        self._check_usable()
        if self._process is not None and self._process.poll() is None:
            return
        log = self._folder / "log"
        try:
            with log.open("wb") as output:
                # In a session of its own, Ctrl-C does not end it before the fixtures that still need it.
                self._process = subprocess.Popen(
                    self._command(), env=_environment(), stdin=subprocess.DEVNULL, stdout=output, stderr=output, start_new_session=True
                )
            self._tell_janitor(self._process.pid)
            _wait_until_serving(self._process, log)
        except BaseException:
            self.stop()
            raise

    def stop(self) -> None:
        """Kills it, as a crash would. What it has confirmed is kept. Does nothing if it is stopped."""
        self._check_usable()
        if self._process is not None:
            self._process.kill()
            self._process.wait()
            self._process = None
            self._tell_janitor(0)

    def clear(self) -> None:
        """Deletes all keys and leases. Users, roles and the history stay."""
        with Client(self.url, request_timeout=_PATIENCE) as client:
            for lease in client.leases.list():
                with suppress(LeaseNotFound):
                    client.leases.revoke(lease)
            client.kv.delete("", from_key=True)

    def close(self) -> None:
        """Stops it and deletes its data. Closing twice is fine, and in a forked child it does nothing."""
        if os.getpid() != self._owner:
            return
        if self._janitor is not None:
            self.stop()
            # A forked child may keep its input open.
            with self._janitor as janitor:
                janitor.kill()
            self._janitor = None
        shutil.rmtree(self._folder, ignore_errors=True)

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def __repr__(self) -> str:
        return f"<EtcdServer {getattr(self, 'url', 'without a URL')}>"

    def _start_on_free_ports(self) -> None:
        """Another program may take a port between our look and etcd's bind."""
        for attempt in range(1, _PORT_ATTEMPTS + 1):
            self.url, self._peer_url = (f"http://127.0.0.1:{_free_port()}" for _ in range(2))
            try:
                return self.start()
            except _PortTaken:
                if attempt == _PORT_ATTEMPTS:
                    raise

    def _command(self) -> list[str]:
        return [
            self._program,
            "--name=test",
            f"--data-dir={self._folder / 'data'}",
            f"--listen-client-urls={self.url}",
            f"--advertise-client-urls={self.url}",
            f"--listen-peer-urls={self._peer_url}",
            f"--initial-advertise-peer-urls={self._peer_url}",
            f"--initial-cluster=test={self._peer_url}",
            # Each start waits for an election, which a single member cannot lose.
            "--heartbeat-interval=10",
            "--election-timeout=50",
        ]

    def _check_usable(self) -> None:
        if os.getpid() != self._owner:
            raise RuntimeError("this etcd belongs to the parent process; stop and start it there")
        if self._janitor is None:
            raise RuntimeError("this etcd is closed and its data is deleted; use stop() for a pause, or make a new EtcdServer")

    def _tell_janitor(self, pid: int) -> None:
        if self._janitor is not None and self._janitor.stdin is not None:
            with suppress(BrokenPipeError):  # `close` works without it
                self._janitor.stdin.write(b"%d\n" % pid)


def _free_port() -> int:
    """One below the range from which systems take the ports of connections, so that it stays free while etcd is stopped."""
    for _ in range(1000):
        port = 10000 + secrets.randbelow(20000)  # parallel tests may have given `random` the same seed
        with socket.socket() as probe, suppress(OSError):
            probe.bind(("127.0.0.1", port))
            return port
    raise OSError("found no port of 127.0.0.1 between 10000 and 30000 for etcd; allow the tests to listen there")


def _environment() -> dict[str, str]:
    """etcd takes ETCD_* variables for flags. The one that stays is no flag: an old etcd needs it on ARM."""
    names = [name for name in os.environ if not name.startswith("ETCD_") or name == "ETCD_UNSUPPORTED_ARCH"]
    # Another thread may delete a variable meanwhile, as pytest does between tests.
    kept = {name: value for name in names if (value := os.environ.get(name)) is not None}
    # Before 3.4 the keys API would use the v2 store, which has no namespaces. From 3.6 on, the flag would be an error.
    return {**kept, "ETCD_ENABLE_V2": "false"}


def _wait_until_serving(process: subprocess.Popen[bytes], log: Path) -> None:
    """Reads the log, because after a lost race for the port an answer would come from somebody else's etcd."""
    deadline = time.monotonic() + _PATIENCE
    while True:
        status = process.poll()
        said = log.read_text(errors="replace")
        if status is not None and "bind: " in said:
            raise _PortTaken(f"another program has taken a port of etcd; end it, or make a new EtcdServer. The log:\n{said}")
        if status is not None:
            raise RuntimeError(f"etcd ended at its start, with status {status}. The log:\n{said}")
        if "ready to serve client requests" in said:
            return
        if time.monotonic() > deadline:
            raise TimeoutError(f"etcd did not start within {_PATIENCE} s. The log:\n{said}")
        time.sleep(0.01)


if importlib.util.find_spec("pytest") is not None:
    import pytest

    @pytest.fixture(scope="session")
    def etcd_server() -> Iterator[EtcdServer]:
        """The etcd that all tests share, with `url`, `stop()` and `start()`. A test may leave it stopped.

        A test that changes users, members or alarms needs an `EtcdServer()` of its own.
        """
        try:
            server = EtcdServer()
        except FileNotFoundError as error:
            raise pytest.fail.Exception(str(error), pytrace=False) from None
        with server:
            yield server

    @pytest.fixture(autouse=True)
    def _etcd_restarted(request: pytest.FixtureRequest) -> Iterator[None]:
        """Also after the test, because the next to use the server may be a fixture of a wider scope."""
        if "etcd_server" not in request.fixturenames:
            yield
            return
        server: EtcdServer = request.getfixturevalue("etcd_server")
        server.start()
        yield
        server.start()

    @pytest.fixture
    def etcd_url(etcd_server: EtcdServer, monkeypatch: pytest.MonkeyPatch) -> str:
        """For code that makes its own client without a namespace: the URL of the server, after deleting all its keys and leases.

        `from_env()` and etcdctl find it too. In a test with this fixture, `etcd` and `etcd_settings` see the whole server.
        """
        etcd_server.clear()
        for name in [name for name in os.environ if name.startswith("ETCDCTL_")]:
            monkeypatch.delenv(name)
        for name in ("ETCDCTL_ENDPOINTS", "ETCD_ENDPOINTS"):
            monkeypatch.setenv(name, etcd_server.url)
        return etcd_server.url

    @pytest.fixture
    def etcd_settings(etcd_server: EtcdServer, request: pytest.FixtureRequest) -> Iterator[EtcdSettings]:
        """For `Client(**etcd_settings)` and `AsyncClient(**etcd_settings)`: an empty namespace, whose keys are deleted afterwards."""
        if "etcd_url" in request.fixturenames:
            yield EtcdSettings(endpoints=request.getfixturevalue("etcd_url"), namespace="", v3_root="")
            etcd_server.start()
            etcd_server.clear()
            return
        # With one prefix for both, `kv` and the keys API see each other's keys as they do without any.
        prefix = f"/test-{secrets.token_hex(8)}"
        yield EtcdSettings(endpoints=etcd_server.url, namespace=prefix, v3_root=prefix)
        etcd_server.start()
        with Client(etcd_server.url, request_timeout=_PATIENCE) as client:
            client.kv.delete(prefix, prefix=True)

    @pytest.fixture
    def etcd(etcd_server: EtcdServer, etcd_settings: EtcdSettings) -> Iterator[Client]:
        """A client in an empty namespace, which is closed after the test."""
        with Client(**etcd_settings) as client:
            yield client
            etcd_server.start()  # or closing would wait in vain to release its locks
