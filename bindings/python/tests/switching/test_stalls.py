"""The watches of both originals wait while their member is frozen or has no leader, and miss nothing. So do those of the layers."""

import signal
from contextlib import contextmanager
from urllib.parse import urlsplit

import pytest
from libetcd_client import Client, ClusterError
from libetcd_client.testing import EtcdServer

from .python_etcd.conftest import SIDES, Side
from .python_etcd.support import PATIENCE, in_background
from .python_etcd3.packages import layer, original
from .python_etcd3.servers import cluster


class Frozen:
    def __init__(self, server):
        self.server = server

    def begin(self):
        self.server._process.send_signal(signal.SIGSTOP)

    def end(self):
        self.server._process.send_signal(signal.SIGCONT)


class WithoutLeader:
    def __init__(self, server, other):
        self.server = server
        self.begin = other.stop
        self.end = other.start


@contextmanager
def stall_of(kind, program):
    if kind is Frozen:
        with EtcdServer(program) as server:
            yield Frozen(server)
    else:
        with cluster(2, program) as members:
            yield WithoutLeader(*members)


def until_reported(witness):
    """A native watcher tells of the stall, as those inside a layer do."""
    with pytest.raises(ClusterError):
        witness.next(timeout=PATIENCE)


@pytest.mark.parametrize("kind", [Frozen, WithoutLeader])
@pytest.mark.parametrize("name", SIDES)
def test_the_watches_of_python_etcd_wait(name, kind):
    with stall_of(kind, "etcd" if name == "v3" else "etcd-with-v2") as stall, Client(stall.server.url) as native:
        side = Side(name, stall.server)
        client, key = side.connect(read_timeout=1), side.key
        index = side.client.write(key, "old").modifiedIndex + 1
        waits = [in_background(client.watch, key, index, timeout=0), in_background(next, client.eternal_watch(key, index))]
        with native.keys.watch(key) as witness:
            stall.begin()
            until_reported(witness)
            waits.append(in_background(side.connect(read_timeout=1).watch, key, index, timeout=0))
            waits.append(in_background(client.watch, key, index, timeout=0))
            if kind is WithoutLeader:  # a frozen member may take a new watch after the write
                waits.append(in_background(client.watch, key, timeout=0))
            limited = in_background(client.watch, key, index, timeout=5)
            until_reported(witness)
            # The original tells a timeout from a failure only after the headers of a response.
            is_without_headers = side.is_original and kind is Frozen
            expected = side.etcd.EtcdConnectionFailed if is_without_headers else side.etcd.EtcdWatchTimedOut
            assert type(limited.exception(PATIENCE)) is expected
        stall.end()
        native.keys.set(key, "new", timeout=PATIENCE)
        assert [one.result(PATIENCE).value for one in waits] == ["new"] * len(waits)


@pytest.mark.filterwarnings("ignore:Exception in thread etcd3_watch_[0-9a-f]{8}")
@pytest.mark.parametrize("etcd3", [pytest.param(original, marks=pytest.mark.long), layer], ids=["original", "layer"])
def test_the_watches_of_python_etcd3_begin_and_wait_without_a_leader(etcd3):
    with stall_of(WithoutLeader, "etcd") as stall, Client(stall.server.url) as native:
        port = urlsplit(stall.server.url).port
        with etcd3.client("127.0.0.1", port, timeout=PATIENCE, grpc_options=[("grpc.enable_http_proxy", 0)]) as client:
            start = client.put("k", "old").header.revision + 1
            watches = [client.watch("k")]
            with native.kv.watch("k") as witness:
                stall.begin()
                until_reported(witness)
            watches += [client.watch("k"), client.watch("k", start_revision=start)]
            with pytest.raises(etcd3.exceptions.WatchTimedOut):
                client.watch_once("k", timeout=0.1)
            stall.end()
            native.kv.get("k", timeout=PATIENCE)
            native.kv.put("k", "new", timeout=PATIENCE)
            assert [in_background(next, events).result(PATIENCE).value for events, _ in watches] == [b"new"] * 3
