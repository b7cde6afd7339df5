"""The lock, also against one of the other implementation."""

from concurrent.futures import wait

import pytest

from .support import PATIENCE, in_background, wait_until


def lock_of(side):
    return side.etcd.Lock(side.connect(), "job")


def queue(side):
    return [one.value for one in side.client.read(f"{side.client.lock_prefix}/job", sorted=True).leaves if not one.dir]


def test_a_lock_is_taken_renewed_and_released(side):
    lock = lock_of(side)
    assert not lock.is_acquired
    with pytest.raises(ValueError):
        lock.release()
    assert lock.acquire(lock_ttl=600) and lock.is_acquired
    key = lock.lock_key
    assert lock.acquire(lock_ttl=6000)
    assert (lock.lock_key, queue(side)) == (key, [lock.uuid])
    assert side.client.read(key).ttl > 5000
    lock.release()
    lock.release()
    assert (lock.is_acquired, queue(side)) == (False, [])
    with lock as entered:
        assert entered.is_acquired and side.client.read(lock.lock_key).ttl is None
    assert queue(side) == []


def test_a_failed_try_keeps_its_place(side):
    holder, second, third = (lock_of(side) for _ in range(3))
    assert [one.acquire(blocking=False) for one in (holder, second, third)] == [True, False, False]
    holder.release()
    assert [one.acquire(blocking=False) for one in (third, second)] == [False, True]


@pytest.mark.filterwarnings("ignore:The .warn. method")
def test_another_lock_takes_over_by_the_uuid(side):
    first, second = lock_of(side), lock_of(side)
    first.acquire()
    with pytest.raises(ValueError):
        second.uuid = "unknown"
    second.uuid = first.uuid
    assert second.acquire(blocking=False)
    second.release()
    assert not first.is_acquired


def test_old_and_new_exclude_each_other(old_and_new):
    first, second = old_and_new
    holder, waiter = lock_of(first), lock_of(second)
    with holder:
        assert not waiter.acquire(blocking=False)
        waiter.release()
        waiting = in_background(waiter.acquire)
        wait_until(lambda: len(queue(first)) == 2)
        assert not waiting.done()
    assert waiting.result(PATIENCE)
    assert not holder.acquire(blocking=False)


def test_old_and_new_count_without_a_loss(old_and_new):
    def count(side):
        for _ in range(5):
            with lock_of(side):
                side.client.write(side.key, int(side.client.read(side.key).value) + 1)

    old_and_new[0].client.write(old_and_new[0].key, 0)
    for counter in [in_background(count, side) for side in old_and_new * 2]:
        counter.result(PATIENCE)
    assert old_and_new[0].client.read(old_and_new[0].key).value == "20"


def test_a_block_is_not_entered_when_the_key_has_gone_in_the_wait(side):
    def enter():
        with lock_of(side):
            return "entered"

    with lock_of(side) as holder:
        waiting = in_background(enter)
        wait_until(lambda: len(queue(side)) == 2)
        side.client.delete(max(one.key for one in side.client.read(holder.path).leaves))
    assert type(waiting.exception(PATIENCE)) is side.etcd.EtcdLockExpired


def test_only_the_layer_gives_up_after_the_timeout(side):
    with lock_of(side) as holder:
        waiting = in_background(lock_of(side).acquire, timeout=0.05)
        if side.is_original:
            wait_until(lambda: len(queue(side)) == 2)
            assert not wait([waiting], timeout=0.3).done
        else:
            assert type(waiting.exception(PATIENCE)) is side.etcd.EtcdWatchTimedOut
            assert queue(side) == [holder.uuid]
    assert not side.is_original or waiting.result(PATIENCE)


def test_only_the_original_revives_a_key_that_expires_during_a_renewal(side):
    late, successor = lock_of(side), lock_of(side)
    late.acquire()
    write = late.client.write

    def write_after_expiry(*arguments, **options):
        late.client.write = write
        side.client.delete(late.lock_key)
        assert successor.acquire(blocking=False)
        return write(*arguments, **options)

    late.client.write = write_after_expiry
    assert late.acquire(blocking=False) is side.is_original
    assert successor.is_acquired


def test_a_lock_finds_its_key_when_the_answer_is_lost(layer_side, relay_to):
    relay = relay_to(layer_side)
    lock = layer_side.etcd.Lock(layer_side.connect(port=relay.port), "job")
    lock.client.read("/")
    relay.break_at(lock.uuid, delivers=True, meanwhile=lambda: wait_until(lambda: lock.path in layer_side.client))
    with lock:
        assert queue(layer_side) == [lock.uuid]
    assert queue(layer_side) == []


def test_a_release_that_has_not_arrived_leaves_no_key(layer_side, relay_to):
    relay = relay_to(layer_side)
    lost = []
    with layer_side.etcd.Lock(layer_side.connect(port=relay.port), "job") as lock:
        relay.break_at(layer_side.delete_marker(lock.lock_key), delivers=False, meanwhile=lambda: lost.append(True))
    assert lost and queue(layer_side) == []


@pytest.mark.parametrize("step", ["append", "wait"])
def test_ctrl_c_leaves_no_key_in_the_queue(layer_side, monkeypatch, step):
    def interrupt(*arguments, **options):
        if step == "append":
            write(*arguments, **options)
        raise KeyboardInterrupt

    lock = lock_of(layer_side)
    write = lock.client.write
    monkeypatch.setattr(*((lock.client, "write") if step == "append" else (lock.client._watches, "one")), interrupt)
    with lock_of(layer_side) as holder:
        with pytest.raises(KeyboardInterrupt):
            lock.acquire()
        assert queue(layer_side) == [holder.uuid]
