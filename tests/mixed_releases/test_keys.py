"""While a fleet is upgraded, clients of two releases share the keys, queues and watchers of the keys API over v3."""

import threading
import time
from concurrent.futures import ThreadPoolExecutor

from libetcd_client import Code

HOUR = 3600
SHORT_TTL = 3


def assert_ttl(node, ttl, started):
    """The node got that TTL after `started`."""
    elapsed = time.monotonic() - started
    assert ttl - elapsed <= node.ttl <= ttl


def test_conditions_hold_for_what_the_other_has_written(one, other, refusal_code, expect_events):
    created = one.keys.create("/app/key", "1").node
    assert refusal_code(other.keys.create, "/app/key", "2") == Code.NODE_EXIST
    swapped = other.keys.set("/app/key", "2", prev_index=created.modified_index)
    assert swapped.prev_node.value == "1"
    assert swapped.node.created_index == created.created_index
    assert refusal_code(one.keys.set, "/app/key", "3", prev_value="1") == Code.COMPARE_FAILED
    one.keys.delete("/app/key", prev_value="2")
    assert refusal_code(other.keys.update, "/app/key", "3") == Code.KEY_NOT_FOUND
    expect_events(("create", "/app/key", "1"), ("set", "/app/key", "2"), ("delete", "/app/key", ""))


def test_a_ttl_is_read_replaced_and_removed_by_the_other(one, other):
    started = time.monotonic()
    one.keys.set("/key", "1", ttl=HOUR)
    assert_ttl(other.keys.get("/key").node, HOUR, started)
    replaced = other.keys.set("/key", "2", ttl=2 * HOUR)
    assert_ttl(replaced.prev_node, HOUR, started)
    assert_ttl(one.keys.get("/key").node, 2 * HOUR, started)
    one.keys.set("/key", "3")
    assert other.keys.get("/key").node.ttl == 0


def test_refreshes_keep_the_value_and_are_hidden_from_both_watchers(one, other, expect_events):
    index = one.keys.set("/key", "value", ttl=HOUR).node.modified_index
    for ttl in (HOUR, 2 * HOUR):
        # The third refresh in a row can reuse the lease of the first.
        for writer, reader in [(other, one)] * 3 + [(one, other)] * 3:
            started = time.monotonic()
            refreshed = writer.keys.set("/key", ttl=ttl, refresh=True, prev_index=index).node
            assert refreshed.modified_index > index
            index = refreshed.modified_index
            node = reader.keys.get("/key").node
            assert node.value == "value"
            assert_ttl(node, ttl, started)
    expect_events(("create", "/key", "value"))


def test_a_set_of_the_same_value_is_not_taken_for_a_refresh(one, other, expect_events):
    one.keys.set("/key", "same", ttl=HOUR)
    expect_events(("create", "/key", "same"))
    for refresher, setter in [(one, other), (one, one), (other, one)] * 2:
        refresher.keys.set("/key", ttl=HOUR, refresh=True)
        setter.keys.set("/key", "same", ttl=HOUR)
        setter.keys.set("/key", "same", ttl=HOUR)
        expect_events(("set", "/key", "same"), ("set", "/key", "same"))


def test_a_refreshed_key_outlives_its_first_ttl(one, other, expect_events):
    one.keys.set("/key", "value", ttl=SHORT_TTL)
    other.keys.set("/key", ttl=HOUR, refresh=True)
    one.keys.set("/timer", "", ttl=SHORT_TTL + 1)
    expect_events(("create", "/key", "value"), ("create", "/timer", ""), ("expire", "/timer", ""))
    assert one.keys.get("/key").node.value == "value"


def test_both_watchers_tell_a_delete_from_an_expiry(one, other, expect_events):
    for deleter in (one, other):
        one.keys.set("/plain", "", ttl=HOUR)
        deleter.keys.delete("/plain")
        expect_events(("create", "/plain", ""), ("delete", "/plain", ""))
        one.keys.set("/refreshed", "", ttl=HOUR)
        other.keys.set("/refreshed", ttl=HOUR, refresh=True)
        deleter.keys.delete("/refreshed")
        expect_events(("create", "/refreshed", ""), ("delete", "/refreshed", ""))
    one.keys.set("/expiring", "", ttl=HOUR)
    other.keys.set("/expiring", ttl=SHORT_TTL, refresh=True)
    expect_events(("create", "/expiring", ""), ("expire", "/expiring", ""))


def test_a_lease_that_the_other_has_granted_is_not_reused(one, other, lease_of):
    one.keys.set("/job", "", ttl=HOUR)
    lease = lease_of("/job")
    other.keys.delete("/job")
    other.keys.set("/next", "", ttl=HOUR)
    # Only its granter could know the term of the grant.
    assert lease_of("/next") != lease


def test_a_reused_lease_shows_the_other_its_new_end(one, other, lease_of, expect_events):
    one.keys.set("/first", "", ttl=HOUR)
    lease = lease_of("/first")
    # The other client now remembers an end, which the timer lets come closer.
    other.keys.get("/first")
    one.keys.set("/timer", "", ttl=SHORT_TTL)
    expect_events(("create", "/first", ""), ("create", "/timer", ""), ("expire", "/timer", ""))
    one.keys.delete("/first")
    started = time.monotonic()
    one.keys.set("/second", "", ttl=HOUR)
    assert lease_of("/second") == lease
    assert_ttl(other.keys.get("/second").node, HOUR, started)
    expect_events(("delete", "/first", ""), ("create", "/second", ""))


def run_together(work, *clients):
    """Returns the result of each client."""
    barrier = threading.Barrier(len(clients))

    def run(client):
        barrier.wait()
        return work(client)

    with ThreadPoolExecutor(len(clients)) as threads:
        return list(threads.map(run, clients))


def test_concurrent_heartbeats_never_lose_their_key(released, today, expect_events):
    rounds = 100

    def beat(client):
        for _ in range(rounds):
            client.keys.set("/key", "alive", ttl=HOUR)
            client.keys.set("/key", ttl=HOUR, refresh=True)

    today.keys.set("/key", "alive", ttl=HOUR)
    run_together(beat, released, today)
    sets = [("set", "/key", "alive")] * (2 * rounds)
    expect_events(("create", "/key", "alive"), *sets)


def test_the_names_of_a_shared_queue_rise_in_the_order_of_their_commits(released, today, expect_events):
    def produce(client):
        return [client.keys.create_in_order("/app/jobs", str(number), ttl=ttl).node for number, ttl in enumerate([None, HOUR] * 100)]

    of_release, of_today = run_together(produce, released, today)
    entries = sorted(of_release + of_today, key=lambda node: node.modified_index)
    committed = [(node.key, node.value) for node in entries]
    for client in (released, today):
        listed = client.keys.get("/app/jobs", sort=True).node.nodes
        assert [(node.key, node.value) for node in listed] == committed
    expect_events(*[("create", key, value) for key, value in committed])


def test_the_name_of_a_consumed_entry_does_not_return(one, other):
    last = ""
    for producer, consumer in [(one, other), (other, one)] * 5:
        name = producer.keys.create_in_order("/jobs", "job", ttl=HOUR).node.key
        assert name > last
        consumer.keys.delete(name)
        last = name


def test_both_store_a_tree_as_the_same_flat_keys(one, other, root):
    one.keys.set("/a/b/file", "")
    other.keys.set("/a/b/c/d/file", "")
    one.keys.set("/a/e/empty", directory=True)
    flat = [entry.key.decode().removeprefix(root) for entry in other.kv.get(root, prefix=True).kvs]
    assert flat == ["/a/", "/a/b/", "/a/b/c/", "/a/b/c/d/", "/a/b/c/d/file", "/a/b/file", "/a/e/", "/a/e/empty/"]


def test_the_tree_of_the_other_is_respected_and_deleted_in_one_event(one, other, refusal_code, expect_events):
    one.keys.set("/a/b/file", "value", ttl=HOUR)
    one.keys.set("/a/empty", directory=True)
    expect_events(("create", "/a/b/file", "value"), ("create", "/a/empty", ""))
    assert refusal_code(other.keys.set, "/a/b", "") == Code.NOT_FILE
    assert refusal_code(other.keys.set, "/a/b/file/c/d", "") == Code.NOT_DIR
    assert refusal_code(other.keys.create_in_order, "/a/b/file", "") == Code.NOT_DIR
    assert refusal_code(other.keys.delete, "/a/b", directory=True) == Code.DIR_NOT_EMPTY
    other.keys.delete("/a/empty", directory=True)
    other.keys.delete("/a", recursive=True)
    assert refusal_code(one.keys.get, "/a") == Code.KEY_NOT_FOUND
    expect_events(("delete", "/a/empty", ""), ("delete", "/a", ""))
