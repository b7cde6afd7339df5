"""Watches with iterators and with callbacks."""

import copy
import gc
import queue
import threading
from concurrent.futures import ThreadPoolExecutor

import grpc
import pytest

from .outcomes import outcome
from .packages import layer
from .servers import PATIENCE


def compacted(client):
    """Returns a revision that is lost, and the oldest that is not."""
    revisions = [client.put("k", str(number)).header.revision for number in range(3)]
    client.compact(revisions[-1])
    return revisions[0], revisions[-1]


def test_no_change_after_the_call_is_missed(client, etcd3):
    client.put("k", "before")
    events, cancel = client.watch("k", prev_kv=True)
    revision = client.put("k", "after").header.revision
    client.put("k2", "another key")
    client.delete("k")
    put, delete = next(events), next(events)
    assert (type(put), type(delete)) == (etcd3.events.PutEvent, etcd3.events.DeleteEvent)
    assert (put.key, put.value, put.version, put.mod_revision, put.lease) == (b"k", b"after", 2, revision, 0)
    assert (put.prev_key, put.prev_value, put.prev_version) == (b"k", b"before", 1)
    assert (delete.key, delete.value, delete.mod_revision, delete.prev_value) == (b"k", b"", revision + 2, b"after")
    assert [(one._event.type, one._event.kv.mod_revision) for one in (put, delete)] == [(0, revision), (1, revision + 2)]
    cancel()
    client.put("k", "too late")
    assert list(events) == []


def test_a_response_has_the_events_of_a_transaction(client):
    responses, _ = client.watch_prefix_response("p/", start_revision=0)
    _, results = client.transaction([], [client.transactions.put(key, "v") for key in ("p/1", "p0", "p/2")], [])
    response = next(responses)
    assert [(event.key, event.prev_value) for event in response.events] == [(b"p/1", b""), (b"p/2", b"")]
    assert response.header.revision == results[0].response_put.header.revision


def test_the_start_revision_is_inclusive_and_may_be_in_the_future(client):
    revision = client.put("k", "0").header.revision
    events, _ = client.watch_prefix("k", start_revision=revision + 2)
    client.put("k", "1")
    client.put("k", "2")
    assert next(events).value == b"2"
    assert client.watch_once("k", PATIENCE, start_revision=revision).value == b"0"
    assert client.watch_prefix_once("k", PATIENCE, start_revision=revision + 1).value == b"1"
    assert len(client.watch_prefix_once_response("k", start_revision=revision).events) == 3


def test_another_thread_can_cancel(client):
    events, cancel = client.watch("k")
    with ThreadPoolExecutor() as pool:
        waiting = pool.submit(list, events)
        client.get("k")
        cancel()
        cancel()
        assert waiting.result(PATIENCE) == []


def test_garbage_collection_can_cancel(client):
    cancelled = []

    def follow(events, cancel):
        try:
            yield from events
        finally:
            cancelled.append(outcome(cancel))

    cycle = [follow(*client.watch("k"))]
    cycle.append(cycle)
    client.put("k", "1")
    next(cycle[0])
    del cycle
    gc.collect()
    assert cancelled == [None]


@pytest.mark.parametrize("timeout", [0, 0.05])
def test_watch_once_times_out(client, etcd3, timeout):
    with pytest.raises(etcd3.exceptions.WatchTimedOut):
        client.watch_once("k", timeout)


def test_a_compaction_ends_an_iterator_and_reaches_a_callback(client, etcd3):
    lost, oldest = compacted(client)
    events, _ = client.watch("k", start_revision=lost)
    with pytest.raises(etcd3.exceptions.RevisionCompactedError) as ending:
        next(events)
    arguments = queue.Queue()
    client.add_watch_callback("k", arguments.put, start_revision=1)
    assert ending.value.compacted_revision == arguments.get(timeout=PATIENCE).compacted_revision == oldest
    assert client.watch_once("k", start_revision=oldest).value == b"2"


def test_a_callback_outlives_its_exception_but_not_cancel_watch(client, caplog):
    values, witness = queue.Queue(), queue.Queue()

    def callback(response):
        values.put(response.events[0].value)
        raise KeyError("a fault of the program")

    watch_id = client.add_watch_prefix_callback("k", callback)
    for value in b"1", b"2":
        client.put("k1", value)
        assert values.get(timeout=PATIENCE) == value
    assert "a fault of the program" in caplog.text
    client.cancel_watch(watch_id)
    client.cancel_watch(watch_id)
    client.add_watch_callback("k1", witness.put)
    client.put("k1", "3")
    witness.get(timeout=PATIENCE)
    assert values.empty()


def test_callbacks_run_one_at_a_time_and_may_cancel_each_other(client):
    calls, ids, done = [], [], threading.Event()

    def callback(_):
        calls.append(client.get("k")[0])  # meanwhile the other watch has its event
        for watch_id in ids:
            client.cancel_watch(watch_id)
        done.set()

    before = set(threading.enumerate())
    ids += [client.add_watch_callback("k", callback) for _ in range(5)]
    threads = [thread for thread in threading.enumerate() if thread not in before and thread.name.startswith("etcd3_watch")]
    client.put("k", "1")
    assert done.wait(PATIENCE)
    if isinstance(client, layer.Etcd3Client):
        for thread in threads:
            thread.join(PATIENCE)
        assert [thread.is_alive() for thread in threads] == [False] * 5
    assert calls == [b"1"]


def test_difference_a_watch_goes_on_after_a_restart(client, etcd, etcd_server, either):
    arguments = queue.Queue()
    client.add_watch_callback("k", arguments.put)
    events, _ = client.watch("k")
    etcd_server.stop()
    etcd_server.start()
    etcd.kv.put("k", "after")
    argument = arguments.get(timeout=PATIENCE)
    result = argument.code() if isinstance(argument, grpc.RpcError) else argument.events[0].value
    assert result == either(original=grpc.StatusCode.UNAVAILABLE, layer=b"after")
    assert outcome(lambda: next(events).value) == either(original="ConnectionFailedError", layer=b"after")


def test_difference_close_ends_a_watch_quietly(client, either):
    events, _ = client.watch("k")
    client.close()
    assert outcome(lambda: list(events)) == either(original="RpcError", layer=[])


def test_difference_watch_once_raises_a_compaction(client, either):
    lost, _ = compacted(client)
    assert outcome(lambda: client.watch_once("k", start_revision=lost)) == either(original="AttributeError", layer="RevisionCompactedError")


@pytest.mark.parametrize(("name", "kind"), [("NOPUT", "DeleteEvent"), ("NODELETE", "PutEvent")])
def test_difference_filters_work(client, etcd3, either, name, kind):
    revision = client.put("k", "1").header.revision
    client.delete("k")
    options = {"start_revision": revision, "filters": [etcd3.etcdrpc.WatchCreateRequest.FilterType.Value(name)]}
    result = outcome(lambda: [type(event).__name__ for event in client.watch_once_response("k", **options).events])
    assert result == either(original="AttributeError", layer=[kind])


def test_difference_the_header_of_a_watch_has_only_the_revision(client, either):
    put = client.put("k", "1").header
    header = client.watch_once_response("k", start_revision=put.revision).header
    assert (header.revision, header.member_id) == (put.revision, either(original=put.member_id, layer=0))


def test_progress_comes_as_a_response_without_events(layer_client, monkeypatch):
    monkeypatch.setattr(layer._subscription, "PROGRESS_SECONDS", 0.01)
    revision = layer_client.put("other", "").header.revision
    response = layer_client.watch_once_response("k", PATIENCE, progress_notify=True)
    assert (response.events, response.header.revision) == ([], revision)
    with pytest.raises(layer.exceptions.WatchTimedOut):
        layer_client.watch_once("k", 0.05, progress_notify=True)


def test_a_callback_may_watch_and_close(layer_client):
    results = queue.Queue()

    def callback(response):
        event = layer_client.watch_once("k", start_revision=response.header.revision)
        layer_client.close()
        results.put(copy.deepcopy(event).value)

    layer_client.add_watch_callback("k", callback)
    with layer.client(layer_client.endpoint_in_use.url) as writer:
        writer.put("k", "1")
    assert results.get(timeout=PATIENCE) == b"1"
