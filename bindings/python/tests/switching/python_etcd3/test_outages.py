"""What a program is told when a watch cannot hide an outage, or a lease is lost in one."""

import pickle
import queue
import shutil
import time
from urllib.parse import urlsplit

import grpc
import pytest
from libetcd_client.testing import EtcdServer

from tests.relay import Relay

from .packages import layer
from .servers import PATIENCE

errors = layer.exceptions


@pytest.fixture
def relay(etcd_url):
    relay = Relay(("127.0.0.1", urlsplit(etcd_url).port))
    yield relay
    relay.close()


def wait_until(condition):
    deadline = time.monotonic() + PATIENCE
    while not condition():
        assert time.monotonic() < deadline
        time.sleep(0.01)


def has_seen_outage(client):
    return bool(client._outages._disturbed())


def endings(client, disturb, **options):
    """What a callback gets and what an iterator raises."""
    arguments = queue.Queue()
    client.add_watch_callback("k", arguments.put, **options)
    events, _ = client.watch("k", **options)
    disturb()
    with pytest.raises(errors.WatchLost) as caught:
        next(events)
    return arguments.get(timeout=PATIENCE), caught.value


def compact(client):
    revision = [client.put("other", "").header.revision for _ in range(3)][-1]
    client.compact(revision)
    return revision


def test_a_compaction_in_an_outage_is_that_outage_and_a_compaction(connect_with, layer_client, relay):
    revisions = []
    found = endings(connect_with(layer, relay.url), lambda: (relay.cut(), revisions.append(compact(layer_client)), relay.mend()))
    for of_callback, of_iterator in found, pickle.loads(pickle.dumps(found)):
        assert isinstance(of_callback, grpc.RpcError) and of_callback.code() == grpc.StatusCode.UNAVAILABLE
        assert isinstance(of_iterator, errors.ConnectionFailedError) and not isinstance(of_iterator, grpc.RpcError)
        for error in of_callback, of_iterator:
            assert isinstance(error, errors.RevisionCompactedError) and [error.compacted_revision] == list(error.args) == revisions
            assert "compacted" in str(error)


def test_an_empty_etcd_is_an_outage_and_still_an_rpc_error(connect_with):
    def empty():
        server.stop()
        shutil.rmtree(server._folder / "data")
        server.start()

    with EtcdServer() as server:
        client = connect_with(layer, server.url)
        compact(client)
        of_callback, of_iterator = endings(client, empty)
    assert isinstance(of_iterator, errors.ConnectionFailedError)
    assert [error.code() for error in (of_callback, of_iterator) if isinstance(error, grpc.RpcError)] == [grpc.StatusCode.UNAVAILABLE] * 2


def test_a_given_start_is_an_outage_only_if_there_was_one(connect_with, layer_client, relay):
    """A program that watches again from the same revision must not be told of an outage for ever."""
    client, arguments = connect_with(layer, relay.url), queue.Queue()
    start = client.put("k", "").header.revision + 1
    client.add_watch_callback("k", arguments.put, start_revision=start)
    relay.cut()
    wait_until(lambda: has_seen_outage(client))
    compact(layer_client)
    relay.mend()
    assert arguments.get(timeout=PATIENCE).code() == grpc.StatusCode.UNAVAILABLE
    client.add_watch_callback("k", arguments.put, start_revision=start)
    assert type(arguments.get(timeout=PATIENCE)) is errors.RevisionCompactedError


def test_the_log_does_not_say_that_an_ended_watch_goes_on(layer_client, caplog):
    compact(layer_client)
    layer_client.add_watch_callback("k", lambda response: response.events, start_revision=1)
    wait_until(lambda: caplog.records)
    assert "the watch has ended with RevisionCompactedError" in caplog.text and "goes on" not in caplog.text


@pytest.mark.parametrize("renews", ["during the outage", "afterwards"])
def test_a_lease_that_is_lost_in_an_outage_ends_the_watches(connect_with, layer_client, relay, renews):
    def lose_lease():
        relay.cut()
        if renews == "during the outage":
            for lease in lost, kept:
                with pytest.raises(errors.ConnectionFailedError):
                    lease.refresh()
        else:
            wait_until(lambda: has_seen_outage(client))
        layer_client.revoke_lease(lost.id)
        relay.mend()
        if renews == "afterwards":
            assert lost.refresh()[0].TTL == 0

    client = connect_with(layer, relay.url)
    lost, kept = client.lease(600), client.lease(600)
    of_callback, of_iterator = endings(client, lose_lease)
    assert of_callback.code() == grpc.StatusCode.UNAVAILABLE
    assert isinstance(of_iterator, errors.ConnectionFailedError) and f"the lease {lost.id} " in str(of_iterator)
    events, _ = client.watch("k")
    assert lost.refresh()[0].TTL == 0
    client.put("k", "new")
    assert next(events).value == b"new"


def test_watches_outlast_an_outage_in_which_no_lease_is_lost(connect_with, relay):
    client = connect_with(layer, relay.url)
    renewed, revoked = client.lease(600), client.lease(600)
    events, _ = client.watch("k")
    relay.cut()
    for lease in renewed, revoked:
        with pytest.raises(errors.ConnectionFailedError):
            lease.refresh()
    relay.mend()
    renewed.refresh()
    revoked.revoke()
    wait_until(lambda: client._outages._asker is None)
    client.put("k", "new")
    assert next(events).value == b"new"


def test_a_lease_that_ends_without_an_outage_ends_no_watch(client):
    events, _ = client.watch("k")
    assert next(client.refresh_lease(46)).TTL == 0
    client.put("k", "new")
    assert next(events).value == b"new"


def test_a_program_may_join_the_thread_of_callbacks_after_close(client):
    client.close()
    assert client.watcher._callback_thread is None
