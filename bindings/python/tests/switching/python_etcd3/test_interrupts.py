"""Ctrl-C at each step of the layer's locks and watches."""

import threading

from tests.switching.interrupts import at_each_step

from .servers import PATIENCE


def test_an_interrupted_acquire_leaves_no_key_and_no_lease(layer_client, etcd):
    for _ in at_each_step(layer_client.lock("job", 600).acquire):
        assert (layer_client.get("/locks/job"), etcd.leases.list()) == ((None, None), [])


def test_an_interrupted_wait_for_a_lock_leaves_no_lease(layer_client, etcd):
    holder = layer_client.lock("job", 600)
    assert holder.acquire()
    for _ in at_each_step(lambda: layer_client.lock("job", 600).acquire(0)):
        assert (holder.is_acquired(), etcd.leases.list()) == (True, [holder.lease.id])


def test_an_interrupted_release_frees_the_lock(layer_client):
    lock = layer_client.lock("job", 600)
    for _ in at_each_step(lock.release, before=lock.acquire):
        assert not lock.is_acquired()


def test_an_interrupted_add_watch_callback_leaves_no_watch(layer_client):
    def threads():
        return [thread for thread in threading.enumerate() if thread.name.startswith("etcd3_watch_") and thread not in earlier]

    earlier = threading.enumerate()
    for _ in at_each_step(lambda: layer_client.add_watch_callback("k", print)):
        for thread in threads():
            thread.join(PATIENCE)
        assert (threads(), layer_client.watcher._subscriptions) == ([], {})


def test_an_interrupted_iterator_ends_rather_than_skip(layer_client):
    watches = []

    def watch_two_changes():
        watches.append(layer_client.watch("k", start_revision=layer_client.put("k", "1").header.revision)[0])
        layer_client.put("k", "2")

    for _ in at_each_step(lambda: next(watches[-1]), before=watch_two_changes):
        assert next(watches[-1], None) is None
