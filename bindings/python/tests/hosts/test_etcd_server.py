"""EtcdServer, without the fixtures."""

import os
import shutil
import signal
import socket
import tempfile
from collections.abc import Iterator
from pathlib import Path
from urllib.parse import urlsplit

import pytest
from libetcd_client import Client, ClusterError, testing
from libetcd_client.testing import EtcdServer

from tests.hosts.support import python, state_of, until


class Traces:
    """What servers leave on the machine. Both etcd and its janitor have the folder among their arguments."""

    def __init__(self, folder: Path) -> None:
        self.folder = folder

    def processes(self) -> list[int]:
        found = []
        for pid in map(int, filter(str.isdigit, os.listdir("/proc"))):
            try:
                if os.fsencode(self.folder) in Path(f"/proc/{pid}/cmdline").read_bytes() and state_of(pid) != "Z":
                    found.append(pid)
            except (FileNotFoundError, ProcessLookupError):
                pass
        return found

    def are_gone(self) -> bool:
        return not self.processes() and not any(self.folder.iterdir())


@pytest.fixture
def traces(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[Traces]:
    """Every test that takes it also shows that nothing is left."""
    traces = Traces(tmp_path / "servers")
    traces.folder.mkdir()
    make_folder = tempfile.mkdtemp
    monkeypatch.setattr(tempfile, "mkdtemp", lambda prefix: make_folder(prefix=prefix, dir=traces.folder))
    yield traces
    assert traces.are_gone()


def test_a_restart_keeps_the_data_and_the_url(traces: Traces) -> None:
    with EtcdServer() as server, Client(server.url) as client:
        url = server.url
        client.kv.put("k", "v")
        server.stop()
        server.stop()
        with pytest.raises(ClusterError):
            client.kv.get("k")
        server.start()
        server.start()
        assert server.url == url
        assert client.kv.get("k").value == b"v"
        assert len(traces.processes()) == 2
    server.close()
    with pytest.raises(RuntimeError, match="closed"):
        server.start()


def test_the_variables_of_the_environment_are_ignored(traces: Traces, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("ETCD_NAME", "conflicts-with-the-flag")
    monkeypatch.setenv("ETCD_MAX_REQUEST_BYTES", "1000")
    with EtcdServer() as server, Client(server.url) as client:
        client.kv.put("k", "v" * 2000)


def test_a_lost_race_for_either_port_is_repeated(traces: Traces, etcd_server: EtcdServer, monkeypatch: pytest.MonkeyPatch) -> None:
    # The winner is an etcd, so it would answer a question about its health.
    taken, free_port = urlsplit(etcd_server.url).port, testing._free_port
    ports = [taken, free_port(), free_port(), taken]
    monkeypatch.setattr(testing, "_free_port", lambda: ports.pop(0) if ports else free_port())
    with EtcdServer() as server, Client(server.url) as client:
        assert not ports
        assert server.url != etcd_server.url
        client.kv.put("k", "v")


def test_a_port_that_was_taken_during_a_stop_is_reported(traces: Traces) -> None:
    with EtcdServer() as server:
        server.stop()
        with socket.create_server(("127.0.0.1", urlsplit(server.url).port)), pytest.raises(RuntimeError, match="has taken a port"):
            server.start()
        server.start()


def test_a_failed_start_shows_the_log(traces: Traces, tmp_path: Path) -> None:
    program = tmp_path / "broken"
    program.write_text("#!/bin/sh\necho the disk is full >&2\nexit 7\n")
    program.chmod(0o755)
    with pytest.raises(RuntimeError, match="status 7. The log:\nthe disk is full"):
        EtcdServer(program)


def test_the_program_need_not_be_in_path(traces: Traces, monkeypatch: pytest.MonkeyPatch) -> None:
    program = shutil.which("etcd")
    monkeypatch.setenv("PATH", str(traces.folder))
    with pytest.raises(FileNotFoundError, match="apt install etcd-server"):
        EtcdServer()
    EtcdServer(program).close()


def test_nothing_is_left_of_tests_that_were_killed(traces: Traces) -> None:
    code = f"""if True:
        import signal, tempfile
        from libetcd_client.testing import EtcdServer
        tempfile.tempdir = bytes.fromhex({os.fsencode(traces.folder).hex()!r}).decode()
        server = EtcdServer()
        server.stop()
        server.start()
        print("running")
        signal.pause()
    """
    # -S hides pytest, which the module must not need.
    with python("-S", "-c", code) as program:
        until(lambda: "\n" in program.output)
        assert program.output == "running\n"
        assert len(traces.processes()) == 2
        os.killpg(program.process.pid, signal.SIGKILL)
        until(traces.are_gone)


def test_a_forked_child_leaves_the_server_alone() -> None:
    code = """if True:
        import os, sys
        from libetcd_client import Client
        from libetcd_client.testing import EtcdServer
        with EtcdServer() as server:
            with Client(server.url) as client:
                client.kv.put("k", "v")
            if os.fork() == 0:
                sys.exit()
            assert os.wait()[1] == 0
            server.stop()
            server.start()
            with Client(server.url) as client:
                print(client.kv.get("k").value)
    """
    with python("-S", "-c", code) as program:
        assert program.finish() == "b'v'\n"


def test_starts_while_another_thread_deletes_a_variable(monkeypatch: pytest.MonkeyPatch) -> None:
    names = [*os.environ, "JUST_DELETED"]
    with monkeypatch.context() as patch:
        patch.setattr(type(os.environ), "__iter__", lambda _: iter(names))
        with EtcdServer() as server, Client(server.url) as client:
            assert list(client.kv.get("k")) == []


def test_no_child_reads_the_environment_that_other_threads_change(traces: Traces) -> None:
    # putenv bypasses os.environ, so only a child that was given no copy has this variable.
    os.putenv("NOT_IN_A_COPY", "1")
    try:
        with EtcdServer():
            inherited = [b"NOT_IN_A_COPY=" in Path(f"/proc/{pid}/environ").read_bytes() for pid in traces.processes()]
    finally:
        os.unsetenv("NOT_IN_A_COPY")
    assert inherited == [False, False]
