"""Ctrl-C at each step of the layer's locks and watches."""

import pytest
from libetcd_client import Client, Txn

from tests.switching.interrupts import at_each_step


def queue(side):
    return [one.value for one in side.client.read(f"{side.client.lock_prefix}/job").leaves if not one.dir]


def test_an_interrupted_acquire_leaves_no_key(v3_side):
    v3_side.client.write(f"{v3_side.client.lock_prefix}/job", None, dir=True)
    for _ in at_each_step(lambda: v3_side.etcd.Lock(v3_side.client, "job").acquire(lock_ttl=None)):
        assert queue(v3_side) == []


def test_an_interrupted_release_leaves_no_key(v3_side):
    lock = v3_side.etcd.Lock(v3_side.client, "job")
    for _ in at_each_step(lock.release, before=lock.acquire):
        assert queue(v3_side) == []


@pytest.mark.parametrize("is_eternal", [False, True])
def test_an_interrupted_watch_skips_no_event_of_a_transaction(v3_side, is_eternal):
    client, root, indexes = v3_side.client, v3_side.root, []

    def watch(index):
        return client.watch(root, index=index, recursive=True).value

    def begin_transaction():
        indexes.append(native.kv.commit(Txn().put(f"{root}/a", "a").put(f"{root}/b", "b").put(f"{root}/c", "c")).revision)
        client.write(f"{root}/d", "what comes instead of a skipped event")
        assert watch(indexes[-1]) == "a"

    def ask_for_second():
        if is_eternal:
            generators.append(client.eternal_watch(root, index=indexes[-1] + 1, recursive=True))
        assert (next(generators[-1]).value if is_eternal else watch(indexes[-1] + 1)) == "b"

    generators = []  # closing one would be steps of another call
    with Client(v3_side.server.url) as native:
        for _ in at_each_step(ask_for_second, before=begin_transaction):
            assert [watch(indexes[-1] + 1), watch(indexes[-1] + 1)] == ["b", "c"]
