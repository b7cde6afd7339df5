"""Clients of two releases share locks."""

import time
from concurrent.futures import ThreadPoolExecutor

import libetcd_client
import pytest

PATIENCE = 30


@pytest.fixture
def locked(released_package):
    """Each package has its own class for this error."""
    return released_package.Locked, libetcd_client.Locked


def wait_for_entries(client, name, count):
    deadline = time.monotonic() + PATIENCE
    while client.kv.get(f"{name}/", prefix=True).count != count:
        assert time.monotonic() < deadline
        time.sleep(0.01)


def test_a_writer_excludes_the_other_which_sees_its_value(one, other, root, locked):
    with one.lock(root, "holder"):
        assert other.lock_holder(root).value == b"holder"
        for shared in (False, True):
            with pytest.raises(locked):
                other.try_lock(root, shared=shared)
    with other.try_lock(root) as lock:
        assert lock.is_held


def test_readers_of_both_hold_together_and_exclude_a_writer(one, other, root, locked):
    with one.lock(root, shared=True):
        with other.try_lock(root, shared=True) as reader:
            assert reader.is_held
        with pytest.raises(locked):
            other.try_lock(root)


def test_waiters_of_both_get_the_lock_in_the_order_in_which_they_asked(one, other, root):
    holders = []

    def hold(client, number):
        with client.lock(root, timeout=PATIENCE):
            holders.append(number)

    waiters = []
    with ThreadPoolExecutor(4) as threads, one.lock(root):
        for number, client in enumerate([other, one, other, one]):
            waiters.append(threads.submit(hold, client, number))
            wait_for_entries(one, root, 1 + len(waiters))
        assert holders == []
    for waiter in waiters:
        waiter.result()
    assert holders == [0, 1, 2, 3]
