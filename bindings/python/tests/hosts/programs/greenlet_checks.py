"""Waits under a scheduler that has one thread. A wait that blocks the thread hangs, so each name is printed before its check."""

import logging
import os
import signal
import socket
import tempfile
from collections.abc import Callable, Iterator
from contextlib import closing, contextmanager, suppress
from functools import partial
from types import ModuleType
from urllib.parse import urlsplit

from greenlet import getcurrent
from holdings import SETTINGS, TTL
from libetcd_client import Canceled, Client, Context, Forked, Txn

Action = Callable[[], object]


class Relay:
    """Passes connections on to etcd in greenlets. So a call is answered only if other greenlets run while it waits."""

    def __init__(self, spawn: Callable[..., object], sockets: ModuleType, events: ModuleType) -> None:
        self._spawn, self._sockets = spawn, sockets
        self._flowing = events.Event()
        self._flowing.set()
        self._listener = sockets.socket()
        self._listener.bind(("127.0.0.1", 0))
        self._listener.listen(50)
        self.url = f"http://127.0.0.1:{self._listener.getsockname()[1]}"
        spawn(self._accept)

    @contextmanager
    def stalled(self) -> Iterator[None]:
        self._flowing.clear()
        yield
        self._flowing.set()

    def _accept(self) -> None:
        while True:
            near, _ = self._listener.accept()
            far = self._sockets.create_connection(("127.0.0.1", urlsplit(SETTINGS["endpoints"]).port))
            self._spawn(self._copy, near, far)
            self._spawn(self._copy, far, near)

    def _copy(self, source: socket.socket, sink: socket.socket) -> None:
        with suppress(OSError):
            sink.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            while data := source.recv(65536):
                self._flowing.wait()
                sink.sendall(data)
            sink.shutdown(socket.SHUT_WR)


def calls(client: Client, folder: str) -> Iterator[tuple[str, Action]]:
    """What waits for an answer of etcd."""
    url = client.endpoints[0]
    yield "get", lambda: client.kv.get("k")
    yield "put", lambda: client.kv.put("k", "v")
    yield "delete", lambda: client.kv.delete("other")
    yield "commit", lambda: client.kv.commit(Txn().put("k", "v"))
    yield "update", lambda: client.kv.update("updated", lambda _: "v")
    yield "transact", lambda: client.kv.transact(lambda stm: stm.put("copy", stm.get("k")))
    yield "scan", lambda: list(client.kv.scan("k", prefix=True))
    yield "set of the keys API", lambda: client.set("/k", "v")
    yield "members", client.members
    yield "leases.list", client.leases.list
    yield "auth.users", client.auth.users
    yield "status", client.maintenance.status
    yield "snapshot", lambda: client.maintenance.snapshot(url, f"{folder}/snapshot", progress=lambda *_: None)
    yield "session", lambda: client.session(TTL)
    yield "session.close", client.session(TTL).close
    yield "try_lock", lambda: client.try_lock(os.urandom(8).hex())
    yield "lock.release", client.lock(os.urandom(8).hex()).release
    yield "registration.wait", lambda: client.register(os.urandom(8).hex(), "v").wait()
    yield "registration.close", client.register(os.urandom(8).hex(), "v").__enter__().close
    yield "watcher.ready", lambda: client.kv.watch("k").ready()
    yield "mirror.wait", lambda: client.mirror("k").wait()


def waits(client: Client) -> Iterator[tuple[str, Action, Action]]:
    """What waits for somebody else, and what that one does to end the wait. Each has keys of its own."""

    def key() -> str:
        return f"/{os.urandom(8).hex()}"

    def until_canceled(wait: Callable[..., object]) -> tuple[Action, Action]:
        def run() -> None:
            with suppress(Canceled):
                wait(context=context)

        context = Context()
        return run, context.cancel

    yield "lock", partial(client.lock, name := key(), ttl=TTL), client.lock(name).release
    yield "session.lock", partial(client.session(TTL).lock, name := key()), client.lock(name).release
    lock = client.lock(name := key())
    yield "observe_lock", partial(client.observe_lock, name, client.lock_holder(name)), lock.release
    yield "wait_lost", (lock := client.lock(key())).wait_lost, lock.release
    yield "context.wait", (context := Context()).wait, context.cancel
    yield "watcher.next", client.kv.watch(name := key()).__enter__().next, partial(client.kv.put, name, "v")
    yield "watcher.changes", partial(next, client.kv.watch(name := key()).__enter__().changes()), partial(client.kv.put, name, "v")
    index = client.set(name := key(), "v").index
    yield "next of a keys watcher", client.watch(name, after_index=index).next, partial(client.set, name, "w")
    mirror = client.mirror(name := key()).__enter__()
    yield "mirror.changed", partial(mirror.changed, mirror.revision), partial(client.kv.put, name, "v")
    mirror = client.mirror(key()).__enter__()
    next(changes := mirror.changes())
    yield "mirror.changes", partial(next, changes, None), mirror.close
    client.set(name := key(), "v", ttl=TTL)
    yield "keep_alive", *until_canceled(partial(client.keep_alive, name, TTL))
    yield "reachability", *until_canceled(lambda context: list(client.reachability(TTL, context=context)))


class Checks:
    def __init__(self, scheduler: ModuleType, relay: Relay) -> None:
        self.scheduler, self.relay = scheduler, relay
        self.client = self.new_client()

    def new_client(self, **settings: object) -> Client:
        return Client(**{**SETTINGS, "endpoints": self.relay.url}, request_timeout=TTL, **settings)

    def spawn(self, action: Action) -> Action:
        """Returns what waits for the greenlet's result."""
        greenlet = self.scheduler.spawn(action)
        return greenlet.get if hasattr(greenlet, "get") else greenlet.wait

    def times_out(self, action: Action) -> None:
        timeout = self.scheduler.Timeout(0.01)
        try:
            with timeout:
                action()
        except self.scheduler.Timeout as raised:
            assert raised is timeout
        else:
            raise AssertionError("it has returned")

    def until_queued(self, prefix: str, count: int) -> None:
        while self.client.kv.get(prefix, prefix=True).count != count:
            self.scheduler.sleep(0.01)

    def jobs_take_turns(self) -> None:
        def job() -> None:
            with self.client.lock("job", ttl=TTL):
                steps.append("in")
                self.scheduler.sleep(0.02)
                steps.append("out")

        steps: list[str] = []
        for result in [self.spawn(job) for _ in range(3)]:
            result()
        assert steps == ["in", "out"] * 3, steps

    def many_waiters_leave_room_for_the_holder(self) -> None:
        """They are more than the threads in the pools of both schedulers."""
        with self.client.lock("crowd", ttl=TTL):
            results = [self.spawn(lambda: self.client.lock("crowd", ttl=TTL).release()) for _ in range(25)]
            self.until_queued("crowd/", 26)
            self.client.leases.list()
        for result in results:
            result()

    def others_run_during_calls(self) -> None:
        with tempfile.TemporaryDirectory() as folder:
            for name, call in calls(self.client, folder):
                print(" ", name)
                self.spawn(call)()

    def a_timeout_ends_calls(self) -> None:
        with tempfile.TemporaryDirectory() as folder:
            for name, call in calls(self.client, folder):
                print(" ", name)
                with self.relay.stalled():
                    self.times_out(call)

    def others_run_during_waits(self) -> None:
        waiting = [(name, self.spawn(wait), end) for name, wait, end in waits(self.client)]
        # If the waits gave way only ten times a second, the test would be out of patience before this has ended.
        for _ in range(100):
            self.scheduler.sleep(0.001)
        for name, result, end in waiting:
            print(" ", name)
            end()
            result()

    def a_timeout_ends_waits(self) -> None:
        for name, wait, _end in waits(self.client):
            print(" ", name)
            self.times_out(wait)

    def a_killed_waiter_leaves_the_queue(self) -> None:
        with self.client.lock("killed", ttl=TTL), self.client.session(TTL) as session:
            for lock in partial(self.client.lock, ttl=TTL), session.lock:
                waiter = self.scheduler.spawn(lock, "killed")
                self.until_queued("killed/", 2)
                waiter.kill()
                self.until_queued("killed/", 1)

    def a_timeout_loses_no_event(self) -> None:
        index = self.client.set("/event", "old").index
        with self.client.kv.watch("/event") as watcher, self.client.watch("/event", after_index=index) as keys_watcher:
            self.times_out(watcher.next)
            self.times_out(keys_watcher.next)
            self.client.set("/event", "new")
            assert [event.kv.value for event in watcher.next()] == [b"new"]
            assert keys_watcher.next().node.value == "new"

    def ctrl_c_ends_a_wait(self) -> None:
        def interrupt() -> None:
            self.until_queued("interrupted/", 2)
            os.kill(os.getpid(), signal.SIGINT)

        signal.signal(signal.SIGINT, signal.default_int_handler)  # a shell's background job ignores it
        with self.client.lock("interrupted", ttl=TTL):
            self.spawn(interrupt)
            with suppress(KeyboardInterrupt):
                self.client.lock("interrupted", ttl=TTL)
                raise AssertionError("it has returned")
            self.until_queued("interrupted/", 1)
        print("interrupted")

    def functions_run_in_the_calling_greenlet(self) -> None:
        def note(*_: object) -> str:
            seen.add(getcurrent())
            return "v"

        seen: set[object] = set()
        with self.new_client(hook=lambda _: note() and note) as client:
            client.kv.update("noted", note)
            client.kv.transact(note)
            client.leases.list()
        assert seen == {getcurrent()}

    def the_log_arrives_in_a_greenlet(self) -> None:
        """The library's own threads would use a handler's patched lock from the wrong thread."""
        hubs: list[object] = []
        logger = logging.getLogger("greenlets")
        logger.setLevel(logging.DEBUG)
        logger.addFilter(lambda _: hubs.append(getcurrent().parent))
        with self.new_client(logger=logger) as client, closing(client.mirror("logged/")):
            while not hubs:
                self.scheduler.sleep(0.01)
        assert all(hub is not None for hub in hubs), hubs

    def others_run_while_a_client_closes(self) -> None:
        with self.new_client() as client:
            lock = client.lock("closed", ttl=TTL)
        assert not lock.is_held
        assert self.client.lock_holder("closed") is None


def inherited_waits_end_in_a_child(checks: Checks) -> None:
    """A child inherits the greenlets too. Its copy of a relay would take the parent's bytes, so this client has none."""

    def outcome(wait: Action) -> object:
        try:
            wait()
        except Forked:
            return "Forked"
        return "returned"

    with Client(**SETTINGS) as client:
        waiting = [(name, checks.spawn(partial(outcome, wait)), end) for name, wait, end in waits(client)]
        checks.scheduler.sleep(0)
        if (pid := os.fork()) == 0:
            wrong = [name for name, result, _end in waiting if result() != "Forked"]
            print("not Forked:", wrong, flush=True)
            os._exit(len(wrong))
        assert os.waitpid(pid, 0)[1] == 0
        for name, result, end in waiting:
            end()
            assert result() == "returned", name


def run(scheduler: ModuleType, relay: Relay) -> None:
    checks = Checks(scheduler, relay)
    with checks.client:
        for check in (
            checks.jobs_take_turns,
            checks.many_waiters_leave_room_for_the_holder,
            checks.others_run_during_calls,
            checks.a_timeout_ends_calls,
            checks.others_run_during_waits,
            checks.a_timeout_ends_waits,
            checks.a_killed_waiter_leaves_the_queue,
            checks.a_timeout_loses_no_event,
            checks.ctrl_c_ends_a_wait,
            checks.functions_run_in_the_calling_greenlet,
            checks.the_log_arrives_in_a_greenlet,
            checks.others_run_while_a_client_closes,
        ):
            print(check.__name__)
            check()
    print(inherited_waits_end_in_a_child.__name__)
    inherited_waits_end_in_a_child(checks)
    print("done")
