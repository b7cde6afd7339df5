"""Watchers and mirrors. kine chooses the ids of watches itself, and 0.13 ignores a request that has one."""

import time
from contextlib import ExitStack

import pytest
from libetcd_client import ClusterError, Compacted, DeadlineExceeded


def create(client, key, value="1"):
    return client.kv.put(key, value, prev_revision=0).revision


def take(watcher, count):
    """The next events, also after an outage."""
    events, deadline = [], time.monotonic() + 30
    while len(events) < count:
        try:
            events += watcher.next(timeout=max(deadline - time.monotonic(), 0.001))
        except ClusterError:
            if time.monotonic() > deadline:
                raise
    return [(event.type, event.kv.key, event.kv.mod_revision) for event in events]


def compact(client):
    """Returns a revision that is gone."""
    gone = revision = create(client, "/busy")
    # kine always keeps the last 1000 revisions.
    for _ in range(1100):
        revision = client.kv.put("/busy", "1", prev_revision=revision).revision
    client.kv.compact(gone + 50, timeout=30)
    return gone


def test_a_watch_from_now(client, prefix):
    key = prefix + "a"
    with client.kv.watch(prefix, prefix=True) as watcher:
        created = create(client, key)
        create(client, prefix[:-1] + "-outside")
        changed = client.kv.put(key, "2", prev_revision=created).revision
        client.kv.delete(key, prev_revision=changed)
        assert take(watcher, 3) == [("put", key, created), ("put", key, changed), ("delete", key, changed + 1)]


def test_only_the_old_kine_replays_its_history_to_a_watch_from_now(kine, client, prefix):
    """It does so to Go's clientv3 too."""
    history = [("put", prefix + "before", create(client, prefix + "before"))]
    with client.kv.watch(prefix, prefix=True) as watcher:
        events = [*(history if kine.is_old else []), ("put", prefix + "a", create(client, prefix + "a"))]
        assert take(watcher, len(events)) == events


def test_a_watch_of_one_key_with_previous_values(client, prefix):
    created = create(client, prefix + "a")
    with client.kv.watch(prefix + "a", after_revision=created, prev_kv=True) as watcher:
        create(client, prefix + "ab")
        client.kv.put(prefix + "a", "2", prev_revision=created)
        assert [(event.prev_kv.value, event.kv.value) for event in watcher.next(timeout=30)] == [("1", "2")]


def test_a_watch_from_a_revision(client, prefix):
    events = [("put", prefix + name, create(client, prefix + name)) for name in "abc"]
    with client.kv.watch(prefix, prefix=True, start_revision=events[1][2]) as watcher:
        events.append(("put", prefix + "d", create(client, prefix + "d")))
        assert take(watcher, 3) == events[1:]


def test_a_filter_holds_although_kine_ignores_it(client, prefix):
    revision = create(client, prefix + "a")
    deleted = client.kv.delete(prefix + "a", prev_revision=revision).revision
    with client.kv.watch(prefix, prefix=True, start_revision=revision, skip_puts=True) as watcher:
        assert take(watcher, 1) == [("delete", prefix + "a", deleted)]


def test_a_watch_with_its_state(client, prefix, keys):
    with client.kv.watch(prefix, prefix=True, state=True) as watcher:
        state = watcher.next(timeout=30)
        assert (state.is_state, {event.kv.key: event.kv.value for event in state}) == (True, keys)
        revision = create(client, prefix + "new")
        assert take(watcher, 1) == [("put", prefix + "new", revision)]


def test_several_watches_get_their_own_events(client, prefix):
    folders = [f"{prefix}{number}/" for number in range(20)]
    start = create(client, prefix + "before") + 1
    with ExitStack() as stack:
        watchers = [stack.enter_context(client.kv.watch(folder, prefix=True, start_revision=start)) for folder in folders]
        events = [[("put", folder + "a", create(client, folder + "a"))] for folder in folders]
        assert [take(watcher, 1) for watcher in watchers] == events


def test_cancelling_a_watch_leaves_the_others(client, prefix):
    with client.kv.watch(prefix, prefix=True) as staying:
        for name in "abc":
            with client.kv.watch(prefix + name) as leaving:
                events = [("put", prefix + name, create(client, prefix + name))]
                assert take(leaving, 1) == take(staying, 1) == events
        revision = create(client, prefix + "d")
        assert take(staying, 1) == [("put", prefix + "d", revision)]


def test_a_quiet_watcher_advances_without_an_error(client, prefix):
    with client.kv.watch(prefix, prefix=True) as watcher:
        revision, deadline = create(client, prefix[:-1] + "-outside"), time.monotonic() + 30
        while watcher.revision < revision:
            assert time.monotonic() < deadline
            with pytest.raises(DeadlineExceeded):
                watcher.next(timeout=0.2)


def test_a_quiet_mirror_advances(client, prefix, keys):
    with client.mirror(prefix, decode=True) as mirror:
        revision = create(client, prefix[:-1] + "-outside")
        mirror.wait(revision, timeout=30)
        assert (mirror.copy(), mirror.replacements) == (keys, 0)


@pytest.mark.parametrize("has_had_an_event", [True, False])
def test_a_watch_resumes_after_a_restart(own_kine, has_had_an_event):
    with own_kine.client() as client:
        create(client, "/before")
        with client.kv.watch("/app/", prefix=True) as watcher:
            if has_had_an_event:
                revision = create(client, "/app/a")
                assert take(watcher, 1) == [("put", "/app/a", revision)]
            own_kine.kill()
            # On another port, the watcher cannot be back before the write.
            with own_kine.on_another_port() as other, other.client() as writer:
                missed = create(writer, "/app/b")
            own_kine.start()
            assert take(watcher, 1) == [("put", "/app/b", missed)]
            revision = create(client, "/app/c")
            assert take(watcher, 1) == [("put", "/app/c", revision)]


def test_a_mirror_follows_across_a_restart(own_kine):
    with own_kine.client() as client:
        first = create(client, "/app/a")
        with client.mirror("/app/", decode=True) as mirror:
            assert mirror.copy() == {"/app/a": "1"}
            own_kine.kill()
            with own_kine.on_another_port() as other, other.client() as writer:
                writer.kv.delete("/app/a", prev_revision=first)
                revision = create(writer, "/app/b")
            own_kine.start()
            mirror.wait(revision, timeout=30)
            assert mirror.copy() == {"/app/b": "1"}


def test_a_compaction_ends_a_watch_unless_it_has_a_state(own_kine):
    with own_kine.client() as client:
        create(client, "/app/a")
        gone = compact(client)
        with pytest.raises(Compacted):
            client.kv.get("/app/", prefix=True, revision=gone)
        with pytest.raises(Compacted), client.kv.watch("/app/", prefix=True, start_revision=gone) as watcher:
            watcher.next(timeout=30)
        with client.kv.watch("/app/", prefix=True, after_revision=gone, state=True) as watcher:
            state = watcher.next(timeout=30)
            assert (state.is_state, [event.kv.key for event in state]) == (True, ["/app/a"])
