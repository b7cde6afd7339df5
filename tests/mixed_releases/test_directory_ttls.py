"""Clients of two releases share a directory that has a TTL."""

import pytest
from libetcd_client import Code

HOUR = 3600
PATIENCE = 30


@pytest.fixture(params=["at creation", "afterwards"])
def tree(request, one):
    """`one` makes /service with a TTL of an hour. It has a plain key, a deeper one, a hidden one and one with its own TTL."""
    if request.param == "at creation":
        one.keys.set("/service", directory=True, ttl=HOUR)
    for key in ("/service/host", "/service/ports/http", "/service/_hidden"):
        one.keys.set(key, "plain")
    one.keys.set("/service/busy", "own", ttl=HOUR // 2)
    if request.param == "afterwards":
        one.keys.set("/service", directory=True, prev_exist=True, ttl=HOUR)


@pytest.mark.usefixtures("tree")
def test_the_other_reads_the_tree_and_its_ttls(other):
    directory = other.keys.get("/service", recursive=True, sort=True).node
    assert HOUR - PATIENCE < directory.ttl <= HOUR
    busy, host, ports = directory.nodes
    assert [(node.key, node.value) for node in (busy, host, *ports.nodes)] == [
        ("/service/busy", "own"),
        ("/service/host", "plain"),
        ("/service/ports/http", "plain"),
    ]
    assert HOUR // 2 - PATIENCE < busy.ttl <= HOUR // 2
    assert host.ttl == 0
    assert other.keys.get("/service/_hidden").node.value == "plain"


def test_both_watchers_hear_each_set_and_no_refresh(one, other, expect_events):
    one.keys.set("/service", directory=True, ttl=HOUR)
    one.keys.set("/service/host", "same")
    other.keys.set("/service", prev_exist=True, refresh=True, ttl=HOUR)
    other.keys.set("/service/host", "same")
    expect_events(("create", "/service", ""), ("create", "/service/host", "same"), ("set", "/service/host", "same"))


@pytest.mark.usefixtures("tree")
def test_what_both_have_written_expires_in_one_event(one, other, root, refusal_code):
    other.keys.delete("/service/busy")
    other.keys.set("/service/added/below", "plain")
    index = one.keys.set("/service", directory=True, prev_exist=True, ttl=1).index
    with other.keys.watch("/", recursive=True, after_index=index) as watcher:
        event = watcher.next(timeout=PATIENCE)
        assert (event.action, event.node.key, event.node.is_dir) == ("expire", "/service", True)
        one.keys.set("/end", "")
        assert watcher.next(timeout=PATIENCE).node.key == "/end"
    with other.keys.watch("/service/host", after_index=index) as watcher:
        assert watcher.next(timeout=PATIENCE).action == "expire"
    assert refusal_code(other.keys.get, "/service") == Code.KEY_NOT_FOUND
    assert other.kv.get(f"{root}/service", prefix=True).count == 0


@pytest.mark.usefixtures("tree")
def test_a_key_that_the_other_adds_gets_the_lease_of_the_directory(other, lease_of):
    other.keys.set("/service/added", "plain")
    assert lease_of("/service/added") == lease_of("/service/")


@pytest.mark.usefixtures("tree")
def test_the_deletes_of_the_other_leave_the_lease_to_the_directory(one, other, lease_of):
    lease = lease_of("/service/")
    other.keys.delete("/service/host", prev_value="plain")
    other.keys.delete("/service/ports", recursive=True)
    # A client reuses a lease of its own that a delete has freed.
    other.keys.set("/elsewhere", "", ttl=HOUR)
    assert lease_of("/elsewhere") != lease
    # A close revokes the leases that a client still holds for reuse.
    other.close()
    assert one.keys.get("/service/_hidden").node.value == "plain"


@pytest.mark.usefixtures("tree")
def test_both_watchers_hear_the_deletes_of_the_other(other, expect_events):
    other.keys.delete("/service/host")
    other.keys.delete("/service", recursive=True)
    expect_events(("delete", "/service/host", ""), ("delete", "/service", ""))
