"""Watches that return one event, and loops of them."""

import os
from concurrent.futures import wait
from itertools import islice

import pytest
from libetcd_client import Client, ClusterError, Txn, Watcher
from libetcd_client.compat.etcd import _new_keys

from .support import PATIENCE, in_background


def follow(client, key, index, length):
    values = []
    for _ in range(length):
        event = client.watch(key, index=index, recursive=True)
        values.append(event.value)
        index = event.modifiedIndex + 1
    return values


def test_the_index_is_inclusive_in_any_order(side):
    indexes = [side.client.write(side.key, number).modifiedIndex for number in range(4)]
    for number in 0, 0, 3, 1:
        event = side.client.watch(side.key, index=indexes[number])
        assert (event.value, event.modifiedIndex, event.newKey) == (str(number), indexes[number], False)
        assert event.etcd_index >= event.modifiedIndex


def test_without_an_index_the_past_is_skipped(side):
    side.client.watch(side.key, index=side.client.write(side.key, "old").modifiedIndex)
    side.client.write(side.key, "old")
    waiting = in_background(side.client.read, side.key, wait=True, timeout=0)
    while not waiting.done():
        side.client.write(side.key, "new")
    assert waiting.result().value == "new"


def test_a_timeout_loses_nothing_and_0_is_no_limit(side):
    client = side.connect(read_timeout=0.3)
    index = side.client.write(side.key, "old").modifiedIndex + 1
    unlimited = in_background(client.read, side.key, wait=True, waitIndex=index, timeout=0)
    for timeout in None, 0.2:
        with pytest.raises(side.etcd.EtcdWatchTimedOut):
            client.watch(side.key, index=index, timeout=timeout)
    side.client.write(side.key, "new")
    assert client.watch(side.key, index=index, timeout=PATIENCE).value == unlimited.result(PATIENCE).value == "new"


def test_a_watch_waits_for_a_future_index(side):
    index = side.client.write(side.key, 0).modifiedIndex
    waiting = in_background(side.client.watch, side.key, index=index + 3)
    while (last := side.client.write(side.key, "later").modifiedIndex) < index + 3:
        pass
    assert waiting.result(PATIENCE).modifiedIndex == last  # a new v2 store uses an index for its version


def test_over_v3_an_event_does_not_name_the_condition(side):
    index = side.client.write(side.key, "a").modifiedIndex
    side.client.test_and_set(side.key, "b", "a")
    side.client.delete(side.key, prevValue="b")
    events = list(islice(side.client.eternal_watch(side.root, index=index, recursive=True), 3))
    assert [one.action for one in events] == (["create", "set", "delete"] if side.is_v3 else ["set", "compareAndSwap", "compareAndDelete"])
    assert [one.value for one in events] == ["a", "b", None]
    assert events[2]._prev_node.value == "b"


def test_threads_that_share_a_client_each_get_every_event(side):
    index = side.client.write(side.key, "before").modifiedIndex + 1
    followers = [in_background(follow, side.client, side.root, index, 30) for _ in range(4)]
    for number in range(30):
        side.client.write(f"{side.root}/{number % 3}", number)
    assert [one.result(PATIENCE) for one in followers] == [[str(number) for number in range(30)]] * 4


def test_an_outage_that_is_over_is_not_reported(layer_side, monkeypatch):
    def report_outage(*_, **__):
        monkeypatch.undo()
        raise ClusterError("no endpoint has answered")

    index = layer_side.client.write(layer_side.key, "a").modifiedIndex
    monkeypatch.setattr(Watcher, "next", report_outage)
    assert layer_side.client.watch(layer_side.key, index=index).value == "a"


def test_a_loop_gets_all_events_of_a_transaction(v3_side):
    client, root = v3_side.client, v3_side.root
    with Client(v3_side.server.url) as native:
        index = native.kv.commit(Txn().put(f"{root}/a", "a").put(f"{root}/b", "b").put(f"{root}/c", "c")).revision
    client.write(v3_side.key, "d")
    assert follow(client, root, index, 1) == ["a"]
    assert in_background(follow, client, root, index + 1, 1).result(PATIENCE) == ["d"]
    assert follow(client, root, index + 1, 3) == ["b", "c", "d"]


def test_a_loop_that_begins_without_an_index_gets_the_rest_of_its_first_transaction(v3_side):
    client, root = v3_side.client, v3_side.root

    def loop():
        first = client.watch(root, recursive=True)
        return [first.value, *follow(client, root, first.modifiedIndex + 1, 2)]

    following = in_background(loop)
    with Client(v3_side.server.url) as native:
        while not wait([following], timeout=0.01).done:
            native.kv.commit(Txn().put(f"{root}/a", "a").put(f"{root}/b", "b"))
    assert following.result() == ["a", "b", "a"]


def test_index_1_is_the_beginning_until_the_history_is_lost(v3_side):
    first, _, last = (v3_side.client.write(v3_side.key, number).modifiedIndex for number in range(3))
    assert v3_side.client.watch(v3_side.key, index=1).modifiedIndex == first
    with Client(v3_side.server.url) as native:
        native.kv.compact(last)
    with pytest.raises(v3_side.etcd.EtcdEventIndexCleared):
        v3_side.client.watch(v3_side.key, index=first)


def test_the_rest_of_a_transaction_outlasts_another_reader_and_a_compaction(v3_side):
    client, root = v3_side.client, v3_side.root
    with Client(v3_side.server.url) as native:
        index = native.kv.commit(Txn().put(f"{root}/a", "a").put(f"{root}/b", "b")).revision
        client.write(v3_side.key, "c")
        assert follow(client, root, index, 1) == ["a"]
        assert in_background(follow, client, root, index + 1, 1).result(PATIENCE) == ["c"]
        native.kv.compact(native.kv.put("elsewhere", "d").revision)
    assert follow(client, root, index + 1, 1) == ["b"]


@pytest.mark.filterwarnings("ignore:.*multi-threaded")
def test_a_forked_child_and_its_parent_both_go_on(layer_side):
    client, key = layer_side.client, layer_side.key
    first, second = (client.write(key, value).modifiedIndex for value in "ab")
    client.watch(key, index=first)
    child = os.fork()
    if child == 0:
        status = 1
        try:
            status = int(in_background(client.watch, key, index=second).result(PATIENCE).value != "b")
        finally:
            os._exit(status)
    assert os.waitpid(child, 0)[1] == 0
    assert client.watch(key, index=second).value == "b"


@pytest.mark.parametrize(("chosen", "action", "warnings"), [("", "create", 1), ("false", "create", 0), ("True", "set", 0)])
def test_a_variable_decides_the_action_of_a_new_key_over_v3(v3_side, monkeypatch, caplog, chosen, action, warnings):
    monkeypatch.setenv("ETCD_NEW_KEYS_AS_SET", chosen)
    monkeypatch.setattr(_new_keys.NewKeys, "_has_warned", False)
    client = v3_side.connect()

    def action_of(written):
        return client.watch(v3_side.root, index=written.modifiedIndex, recursive=True).action

    assert action_of(client.write(v3_side.root, "x", append=True)) == "create"
    assert "ETCD_NEW_KEYS_AS_SET" not in caplog.text
    assert [action_of(client.write(f"{v3_side.root}/{name}", "x")) for name in "ab"] == [action, action]
    assert caplog.text.count("ETCD_NEW_KEYS_AS_SET") == warnings
