"""Locks, and old and new processes side by side."""

import threading
from concurrent.futures import ThreadPoolExecutor
from unittest.mock import Mock

import pytest
from libetcd_client import ClusterError

from .outcomes import outcome
from .packages import layer, original
from .servers import PATIENCE

both_directions = pytest.mark.parametrize(("one", "other"), [(original, layer), (layer, original)], ids=["original first", "layer first"])


def test_a_lock_is_one_key_with_a_lease(client):
    lock = client.lock("job", 600)
    with pytest.raises(ValueError, match="acquire"):
        lock.refresh()
    with lock as entered:
        ((value, metadata),) = client.get_all()
        assert (entered, lock.key, lock.is_acquired()) == (lock, "/locks/job", True)
        assert (metadata.key, value, len(value), metadata.lease_id) == (b"/locks/job", lock.uuid, 16, lock.lease.id)
        assert lock.refresh()[0].TTL == 600
    assert (lock.is_acquired(), lock.release(), list(client.get_all())) == (False, False, [])


def test_a_lock_is_not_reentrant_and_does_not_renew_itself(client):
    lock = client.lock("job", ttl=600)
    assert [lock.acquire(0), lock.acquire(0), lock.release()] == [True, False, True]
    forgotten = client.lock("job", ttl=2)
    events, _ = client.watch(forgotten.key)
    assert forgotten.acquire()
    assert [next(events).value, next(events).value] == [forgotten.uuid, b""]
    assert lock.acquire(0)
    assert [forgotten.release(), lock.is_acquired()] == [False, True]


@both_directions
def test_both_see_the_same_keys_and_leases(connect_with, one, other):
    writer, reader = connect_with(one), connect_with(other)
    events, _ = reader.watch("é")
    lease = writer.lease(600)
    revision = writer.put("é", b"\xff", lease).header.revision
    value, metadata = reader.get("é")
    assert (value, next(events).value, metadata.mod_revision, metadata.lease_id) == (b"\xff", b"\xff", revision, lease.id)
    reader.revoke_lease(lease.id)
    assert writer.get("é") == (None, None)


@both_directions
def test_their_locks_exclude_each_other(connect_with, one, other):
    held, wanted = connect_with(one).lock("job", 600), connect_with(other).lock("job", 600)
    assert held.acquire(0)
    assert [wanted.acquire(0), wanted.acquire(0.05), wanted.release(), held.is_acquired()] == [False, False, False, True]
    assert held.release()
    assert [wanted.acquire(0), held.acquire(0)] == [True, False]


def test_a_counter_under_both_locks_loses_nothing(connect_with):
    def count(client):
        for _ in range(5):
            lock = client.lock("counter", 600)
            while not lock.acquire(0.1):  # the original can miss a release, and then waits until its timeout
                pass
            client.put("counter", str(int(client.get("counter")[0] or 0) + 1))
            assert lock.release()

    clients = [connect_with(package) for package in (original, layer, original, layer)]
    with ThreadPoolExecutor(len(clients)) as pool:
        list(pool.map(count, clients))
    assert clients[0].get("counter")[0] == b"20"


def test_difference_with_never_enters_without_the_lock(client, connect, etcd3, either, monkeypatch):
    holder, lock = connect().lock("job", 600), client.lock("job", 600)
    assert holder.acquire()
    assert etcd3.Lock.acquire.__defaults__ == (10,)
    monkeypatch.setattr(etcd3.Lock.acquire, "__defaults__", (0,))  # as if these 10 s had passed
    watch_once = client.watch_once

    def release_and_watch(key, timeout, **options):
        """The release comes between the failed attempt and the watch, which has to see it."""
        assert holder.release()
        assert outcome(lambda: watch_once(key, PATIENCE, **options).key) == b"/locks/job"

    monkeypatch.setattr(client, "watch_once", release_and_watch)
    with lock:
        assert lock.is_acquired() is either(original=False, layer=True)


def test_a_release_wakes_who_waits(layer_client, monkeypatch):
    holder, waiter = layer_client.lock(b"job", 600), layer_client.lock("job", 600)
    assert holder.acquire()
    waits, watch_once = threading.Semaphore(0), layer_client.watch_once
    monkeypatch.setattr(layer_client, "watch_once", lambda *arguments, **options: waits.release() or watch_once(*arguments, **options))
    with ThreadPoolExecutor() as pool:
        waiting = pool.submit(waiter.acquire, 2 * PATIENCE)
        assert waits.acquire(timeout=PATIENCE)
        holder.release()
        assert waiting.result(PATIENCE)
    assert not waits.acquire(blocking=False)
    assert waiter.revision == layer_client.get(waiter.key)[1].mod_revision


def test_failed_attempts_leave_no_lease(layer_client, etcd):
    lock = layer_client.lock("job", 600)
    assert [lock.acquire(), lock.acquire(0)] == [True, False]
    assert etcd.leases.list() == [lock.lease.id]


def test_a_lock_that_another_has_taken_cannot_be_refreshed(client):
    lock = client.lock("job", 600)
    assert [lock.acquire(0), lock.release(), client.lock("job", 600).acquire(0), lock.acquire(0)] == [True, True, True, False]
    with pytest.raises(ValueError, match="acquire"):
        lock.refresh()


def fail_after(call, error):
    def failing(*arguments, **options):
        call(*arguments, **options)
        raise error

    return failing


@pytest.mark.parametrize("error", [layer.exceptions.ConnectionFailedError, KeyboardInterrupt])
def test_an_attempt_whose_answer_is_lost_leaves_the_lock_free(layer_client, monkeypatch, error):
    monkeypatch.setattr(layer_client, "transaction", fail_after(layer_client.transaction, error))
    with pytest.raises(error), layer_client.lock("job", 600):
        pytest.fail("entered")
    assert layer_client.get("/locks/job") == (None, None)


def test_after_an_outage_a_lock_does_not_wait_for_its_own_lost_attempt(layer_client, monkeypatch):
    lock, error = layer_client.lock("job", 600), layer.exceptions.ConnectionFailedError
    with monkeypatch.context() as outage, pytest.raises(error):
        outage.setattr(layer_client, "transaction", fail_after(layer_client.transaction, error))
        outage.setattr(type(layer_client.native.leases), "revoke", Mock(side_effect=ClusterError))
        lock.acquire(0)
    assert layer_client.get(lock.key)[0] == lock.uuid
    assert lock.acquire(0)
