"""Watches and locks of the layer, through an outage after which etcd has forgotten something."""

import shutil
from threading import Event

import pytest
from libetcd_client import Client
from libetcd_client.compat import etcd
from libetcd_client.testing import EtcdServer

from .conftest import Side
from .support import PATIENCE, in_background, wait_until


@pytest.fixture
def side():
    with EtcdServer() as server:
        yield Side("v3", server)


def write_elsewhere(side, count):
    return [side.client.write(f"{side.root}/elsewhere", "").modifiedIndex for _ in range(count)][-1]


def empty(server):
    server.stop()
    shutil.rmtree(server._folder / "data")
    server.start()


def test_a_loop_keeps_its_watch_and_so_outlasts_a_compaction(side):
    indexes = [side.client.write(side.key, number).modifiedIndex for number in range(20)]
    assert side.client.watch(side.key, indexes[0]).value == "0"
    with Client(side.server.url) as native:
        native.kv.compact(indexes[-1])
    assert [side.client.watch(side.key, index).value for index in indexes[1:]] == [str(number) for number in range(1, 20)]


def test_a_quiet_watch_keeps_its_progress_through_an_outage(side, relay_to):
    """etcd tells all watchers of a client at once how far they have come, so the witness shows when the kept one knows."""
    relay = relay_to(side)
    client, index = side.connect(port=relay.port), side.client.write(side.key, "old").modifiedIndex + 1
    with pytest.raises(etcd.EtcdWatchTimedOut):
        client.watch(side.key, index=index, timeout=0.1)
    with client._native.kv.watch("/quiet") as witness, Client(side.server.url) as native:
        reached = write_elsewhere(side, 4)
        native.kv.compact(reached)
        wait_until(lambda: witness.revision >= reached)
    relay.cut()
    for watch in client.watch, lambda *arguments: next(client.eternal_watch(*arguments)):
        with pytest.raises(etcd.EtcdConnectionFailed) as caught:
            watch(side.key, index)
        assert caught.type is etcd.EtcdConnectionFailed
    relay.mend()
    side.client.write(side.key, "new")
    assert client.watch(side.key, index=index).value == "new"


@pytest.mark.parametrize("is_eternal", [False, True])
def test_an_empty_etcd_that_no_call_has_waited_for_is_a_failed_connection(side, is_eternal):
    write_elsewhere(side, 10)
    index = side.client.write(side.key, "old").modifiedIndex
    events = side.client.eternal_watch(side.key, index)
    assert (next(events) if is_eternal else side.client.watch(side.key, index)).value == "old"
    empty(side.server)
    with pytest.raises(etcd.EtcdConnectionFailed, match="less than it had"):
        next(events) if is_eternal else side.client.watch(side.key, index + 1, timeout=10)


def test_the_wait_for_a_lock_ends_when_etcd_comes_back_empty(side):
    write_elsewhere(side, 10)
    etcd.Lock(side.client, "job").acquire()
    client = side.connect()
    watch, has_begun, has_ended = client._watches.one, Event(), Event()

    def observed_watch(*arguments, **options):
        has_begun.set()
        try:
            return watch(*arguments, **options)
        finally:
            has_ended.set()

    client._watches.one = observed_watch
    waiting = in_background(etcd.Lock(client, "job").acquire)
    assert has_begun.wait(PATIENCE)
    # etcd restarts so quickly that the watch could otherwise miss the whole outage, and take its index for one in the future.
    side.server.stop()
    assert has_ended.wait(PATIENCE)
    empty(side.server)
    assert type(waiting.exception(PATIENCE)) is etcd.EtcdLockExpired
