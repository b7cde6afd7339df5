"""A release that knows no TTL of a directory can read, watch and delete in such a directory, and leaves its lease alone."""

import time

import pytest
from libetcd_client import Code

HOUR = 3600
PATIENCE = 30


@pytest.fixture(params=["at creation", "afterwards"])
def tree(request, today):
    """Makes /service with a TTL of an hour. It has a plain key, a deeper one, a hidden one and one with its own TTL."""
    if request.param == "at creation":
        today.keys.set("/service", directory=True, ttl=HOUR)
    for key in ("/service/host", "/service/ports/http", "/service/_hidden"):
        today.keys.set(key, "plain")
    today.keys.set("/service/busy", "own", ttl=HOUR // 2)
    if request.param == "afterwards":
        today.keys.set("/service", directory=True, prev_exist=True, ttl=HOUR)


def seconds_left(client, lease):
    return client.leases.get(lease).ttl


def wait_until_a_renewal_would_show(client, lease):
    """Returns the seconds that are left. A lease that was just renewed shows one less than its TTL."""
    deadline = time.monotonic() + PATIENCE
    while (left := seconds_left(client, lease)) >= HOUR - 1:
        assert time.monotonic() < deadline
        time.sleep(0.05)
    return left


@pytest.mark.usefixtures("tree")
def test_the_release_reads_the_tree_and_its_ttl(released):
    directory = released.keys.get("/service", recursive=True, sort=True).node
    assert HOUR - PATIENCE < directory.ttl <= HOUR
    busy, host, ports = directory.nodes
    assert [(node.key, node.value) for node in (busy, host, *ports.nodes)] == [
        ("/service/busy", "own"),
        ("/service/host", "plain"),
        ("/service/ports/http", "plain"),
    ]
    assert HOUR // 2 - PATIENCE < busy.ttl <= HOUR // 2
    assert released.keys.get("/service/_hidden").node.value == "plain"


def test_both_watchers_hear_each_set_and_no_refresh(today, expect_events):
    today.keys.set("/service", directory=True, ttl=HOUR)
    today.keys.set("/service/host", "same")
    today.keys.set("/service", prev_exist=True, refresh=True, ttl=HOUR)
    today.keys.set("/service/host", "same")
    expect_events(("create", "/service", ""), ("create", "/service/host", "same"), ("set", "/service/host", "same"))


@pytest.mark.usefixtures("tree")
def test_the_release_hears_one_expiry(released, today, refusal_code):
    today.keys.delete("/service/busy")
    index = today.keys.set("/service", directory=True, prev_exist=True, ttl=1).index
    with released.keys.watch("/", recursive=True, after_index=index) as watcher:
        event = watcher.next(timeout=PATIENCE)
        assert (event.action, event.node.key, event.node.is_dir) == ("expire", "/service", True)
        today.keys.set("/end", "")
        assert watcher.next(timeout=PATIENCE).node.key == "/end"
    with released.keys.watch("/service/host", after_index=index) as watcher:
        assert watcher.next(timeout=PATIENCE).action == "expire"
    assert refusal_code(released.keys.get, "/service") == Code.KEY_NOT_FOUND


@pytest.mark.usefixtures("tree")
def test_the_deletes_of_the_release_leave_the_lease_alone(released, today, lease_of):
    lease = lease_of("/service/")
    left = wait_until_a_renewal_would_show(today, lease)
    released.keys.get("/service", recursive=True)

    def write_elsewhere(key):
        # The release would reuse or renew a lease of its own that a delete has freed.
        released.keys.set(key, "", ttl=HOUR)
        released.keys.set(key, ttl=HOUR, refresh=True)
        assert lease_of(key) != lease

    released.keys.delete("/service/host", prev_value="plain")
    write_elsewhere("/first")
    released.keys.delete("/service/ports", recursive=True)
    write_elsewhere("/second")
    assert today.keys.get("/service/_hidden").node.value == "plain"
    released.keys.delete("/service", recursive=True)
    write_elsewhere("/third")
    # A close revokes the leases that a client still holds for reuse.
    released.close()
    assert 0 < seconds_left(today, lease) <= left


@pytest.mark.usefixtures("tree")
def test_both_watchers_hear_the_deletes_of_the_release(released, expect_events):
    released.keys.delete("/service/host")
    released.keys.delete("/service", recursive=True)
    expect_events(("delete", "/service/host", ""), ("delete", "/service", ""))
