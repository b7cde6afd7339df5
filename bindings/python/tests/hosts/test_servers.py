"""A service with a client at module level, a mirror and a lock, in two workers of real servers."""

import json
import os
import signal
import socket
from collections.abc import Iterator
from contextlib import ExitStack, closing, contextmanager
from http.client import HTTPConnection

import pytest
from libetcd_client import Client
from libetcd_client.testing import EtcdSettings

from tests.hosts.support import PATIENCE, Program, python, state_of, until

# Workers are paused, and must not be taken for dead. At this level of the log, a clean run prints nothing.
GUNICORN = "-m gunicorn --preload --workers=2 --bind=fd://{fd} --timeout=600 --log-level=warning --no-control-socket"
UVICORN = "-m uvicorn --workers=2 --fd={fd} --timeout-worker-healthcheck=600 --log-level=warning --lifespan=on"


class Service:
    def __init__(self, etcd: Client, program: Program, port: int, cleanup: ExitStack) -> None:
        self._etcd, self._program, self._port, self._cleanup = etcd, program, port, cleanup

    def workers(self, colour: str) -> list[int]:
        """Waits for two workers whose mirrors have this colour."""

        def both() -> list[int]:
            assert self._program.process.poll() is None and not self._program.output
            found = [int(kv.key.split(b"/")[1]) for kv in self._etcd.kv.get("workers/", prefix=True) if kv.value == colour.encode()]
            return found if len(found) == 2 else []

        return until(both)

    def send(self, path: str) -> HTTPConnection:
        connection = self._cleanup.enter_context(closing(HTTPConnection("127.0.0.1", self._port, timeout=PATIENCE)))
        connection.request("GET", path, headers={"Connection": "close"})
        return connection

    def end(self) -> str:
        self._program.process.terminate()
        return self._program.finish()


@contextmanager
def serving(etcd: Client, settings: EtcdSettings, command: str) -> Iterator[Service]:
    etcd.kv.put("config/colour", "red")
    with ExitStack() as cleanup:
        listener = cleanup.enter_context(socket.create_server(("127.0.0.1", 0)))
        arguments = command.format(fd=listener.fileno()).split()
        program = cleanup.enter_context(python(*arguments, settings=settings, pass_fds=[listener.fileno()]))
        yield Service(etcd, program, listener.getsockname()[1], cleanup)


def answer(connection: HTTPConnection) -> object:
    with connection.getresponse() as response:
        assert response.status == 200
        return json.load(response)


@contextmanager
def only(worker: int, workers: list[int]) -> Iterator[None]:
    """Pauses the other worker, so that this one gets the requests."""
    (other,) = set(workers) - {worker}
    os.kill(other, signal.SIGSTOP)
    try:
        until(lambda: state_of(other) == "T")
        yield
    finally:
        os.kill(other, signal.SIGCONT)


def check_mirrors(etcd: Client, service: Service) -> None:
    workers = service.workers("red")
    etcd.kv.put("config/colour", "green")
    assert service.workers("green") == workers
    for worker in workers:
        with only(worker, workers):
            assert answer(service.send("/colour")) == "green"


def check_lock(etcd: Client, service: Service, at_once: int) -> None:
    """Queues `at_once` jobs in each worker, so a worker has to take a request while another waits."""
    workers, jobs = service.workers("green"), []
    with etcd.lock("job"):
        for worker in workers:
            with only(worker, workers):
                for _ in range(at_once):
                    jobs.append(service.send("/job"))
                    until(lambda: etcd.kv.get("job/", prefix=True).count == 1 + len(jobs))
        assert {int(kv.value) for kv in etcd.kv.get("job/", prefix=True) if kv.value} == set(workers)
        assert etcd.kv.get("jobs").value is None
    assert [answer(job) for job in jobs] == list(range(1, len(jobs) + 1))


def check_replacement(service: Service) -> None:
    """The old worker's registration has to go, and its successor's to come."""
    old = service.workers("green")[0]
    os.kill(old, signal.SIGTERM)
    until(lambda: old not in service.workers("green"))


def check_nothing_is_held(etcd: Client) -> None:
    assert [kv.key for kv in etcd.kv.get("", from_key=True) if kv.lease] == []


@pytest.mark.parametrize(
    ("worker_class", "at_once", "patch_first"),
    [("sync", 1, ""), ("gthread --threads=3", 3, ""), ("gevent", 3, ""), ("gevent", 3, "yes")],
    ids=["sync", "threads", "gevent", "gevent-patched-first"],
)
def test_gunicorn(
    etcd: Client, etcd_settings: EtcdSettings, monkeypatch: pytest.MonkeyPatch, worker_class: str, at_once: int, patch_first: str
) -> None:
    monkeypatch.setenv("PATCH_FIRST", patch_first)
    command = f"{GUNICORN} --config=gunicorn_hooks.py --worker-class={worker_class} wsgi_service:application"
    with serving(etcd, etcd_settings, command) as service:
        service.workers("red")
        held = etcd.kv.get("parent/", prefix=True).kvs
        assert len(held) == 4
        check_mirrors(etcd, service)
        check_lock(etcd, service, at_once)
        assert answer(service.send("/inherited")) == []
        check_replacement(service)
        assert etcd.kv.get("parent/", prefix=True).kvs == held
        assert service.end() == "the parent has all that it held\n"
    check_nothing_is_held(etcd)


@pytest.mark.parametrize("server", [UVICORN, f"{GUNICORN} --worker-class=uvicorn_worker.UvicornWorker"], ids=["spawned", "forked"])
def test_uvicorn(etcd: Client, etcd_settings: EtcdSettings, server: str) -> None:
    with serving(etcd, etcd_settings, f"{server} asgi_service:application") as service:
        check_mirrors(etcd, service)
        check_lock(etcd, service, at_once=3)
        assert service.end() == ""
    check_nothing_is_held(etcd)
