"""Reads, writes, leases and health."""

import itertools
from concurrent.futures import ThreadPoolExecutor

import pytest
from libetcd_client import ClusterError, ConditionFailed, Context, DeadlineExceeded, Error, InvalidResponse, Outcome, Txn

# How kine words its refusals.
REFUSED = "not implemented by kine|not supported|unsupported operations"


def increment(value):
    return str(int(value or 0) + 1)


def test_a_working_kine_is_healthy(client):
    assert client.is_healthy()


def test_the_health_of_a_dead_kine_is_an_error(own_kine):
    with own_kine.client() as client:
        assert client.is_healthy()
        own_kine.kill()
        with pytest.raises(ClusterError):
            client.is_healthy()


def test_the_version_is_that_of_the_etcd_which_kine_emulates(kine, client):
    assert client.server_version().server == ("3.5.13" if kine.is_old else "3.6.11")


def test_a_client_detects_v3_although_kine_has_no_serializable_reads(client):
    assert [member.name for member in client.members()] == ["kine"]
    assert client.protocol == 3


def test_get(client, prefix):
    assert client.kv.get(prefix + "a").value is None
    first = client.kv.put(prefix + "a", "1", prev_revision=0).revision
    second = client.kv.put(prefix + "a", "2", prev_revision=first).revision
    kv = client.kv.get(prefix + "a").kv
    assert (kv.value, kv.create_revision, kv.mod_revision) == ("2", first, second)
    assert client.kv.get(prefix + "a", revision=first).value == "1"


def test_get_of_a_prefix(client, prefix, keys):
    assert list(client.kv.get(prefix, prefix=True).to_dict().items()) == list(keys.items())
    page = client.kv.get(prefix, prefix=True, limit=3, after_key=prefix + "09")
    assert ([kv.key for kv in page], page.more, page.count) == (list(keys)[10:13], True, 30)


def test_a_prefix_without_a_slash_needs_the_new_kine(kine, client, prefix, keys):
    assert list(client.kv.get(prefix + "1", prefix=True).to_dict()) == ([] if kine.is_old else list(keys)[10:20])


def test_count(client, prefix, keys):
    response = client.kv.get(prefix, prefix=True, count_only=True)
    assert (response.count, len(response)) == (len(keys), 0)


def test_keys_only_needs_the_new_kine(kine, client, prefix, keys):
    if kine.is_old:
        with pytest.raises(Error, match="keysOnly is not implemented by kine"):
            client.kv.get(prefix, prefix=True, keys_only=True)
    else:
        assert client.kv.get(prefix, prefix=True, keys_only=True).to_dict() == dict.fromkeys(keys, "")


def test_get_many(client, prefix, keys):
    found = client.kv.get_many([*keys, prefix + "missing"])
    assert [kv and kv.value for kv in found] == [*keys.values(), None]


def test_concurrent_gets_succeed_although_kine_refuses_batches(client, keys):
    with ThreadPoolExecutor(32) as pool:
        assert list(pool.map(lambda key: client.kv.get(key).value, list(keys) * 25)) == list(keys.values()) * 25


def test_a_plain_put_needs_the_new_kine(kine, client, prefix):
    if kine.is_old:
        with pytest.raises(Error, match="put is not implemented by kine"):
            client.kv.put(prefix + "a", "1")
        assert client.kv.get(prefix + "a").value is None
    else:
        client.kv.put(prefix + "a", "1")
        assert client.kv.put(prefix + "a", "2", prev_kv=True).value == "1"
        assert client.kv.get(prefix + "a").value == "2"


def test_put_many_needs_the_new_kine(kine, client, prefix):
    keys = {f"{prefix}{number}": "1" for number in range(10)}
    if kine.is_old:
        with pytest.raises(Error, match=REFUSED):
            client.kv.put_many(keys)
    else:
        client.kv.put_many(keys)
    assert client.kv.get(prefix, prefix=True).to_dict() == ({} if kine.is_old else keys)


def test_create_and_compare_and_swap(client, prefix):
    key = prefix + "a"
    first = client.kv.put(key, "1", prev_revision=0).revision
    client.kv.put(key, "2", prev_revision=first)
    for outdated in (0, first):
        with pytest.raises(ConditionFailed) as failure:
            client.kv.put(key, "3", prev_revision=outdated)
        assert failure.value.kv.value == "2"
    assert client.kv.get(key).value == "2"


def test_conditional_delete(client, prefix):
    key = prefix + "a"
    first = client.kv.put(key, "1", prev_revision=0).revision
    second = client.kv.put(key, "2", prev_revision=first).revision
    with pytest.raises(ConditionFailed):
        client.kv.delete(key, prev_revision=first)
    assert client.kv.get(key).value == "2"
    client.kv.delete(key, prev_revision=second)
    assert client.kv.get(key).value is None


def test_the_transactions_of_kubernetes(client, prefix):
    key = prefix + "a"
    create = Txn().if_(key, "mod_revision", "==", 0).put(key, "1")
    created = client.kv.commit(create)
    assert created.succeeded
    assert not client.kv.commit(create).succeeded
    swap = Txn().if_(key, "mod_revision", "==", created.revision).put(key, "2").else_().get(key)
    assert client.kv.commit(swap).succeeded
    refused = client.kv.commit(swap)
    assert (refused.succeeded, refused.parts[0].value) == (False, "2")


def test_an_unconditional_delete_in_the_form_of_kubernetes_needs_the_old_kine(kine, client, prefix):
    key = prefix + "a"
    client.kv.put(key, "1", prev_revision=0)
    delete = Txn().get(key).delete(key)
    if kine.is_old:
        assert client.kv.commit(delete).succeeded
    else:
        # It reports a failed comparison, although there is none. etcdctl gets the same answer.
        with pytest.raises(InvalidResponse, match="do not match the operations"):
            client.kv.commit(delete)
    assert client.kv.get(key).value == (None if kine.is_old else "1")


def test_update_of_a_new_key(client, prefix):
    assert client.kv.update(prefix + "a", increment) == "1"
    assert client.kv.get(prefix + "a").value == "1"


def test_update_of_an_existing_key(client, prefix):
    client.kv.put(prefix + "a", "41", prev_revision=0)
    assert client.kv.update(prefix + "a", increment) == "42"
    assert client.kv.get(prefix + "a").value == "42"


def test_update_keeps_the_lease(client, prefix):
    lease = client.leases.grant(600)
    client.kv.put(prefix + "a", "41", prev_revision=0, lease=lease)
    client.kv.update(prefix + "a", increment)
    kv = client.kv.get(prefix + "a").kv
    assert (kv.value, kv.lease) == ("42", lease.id)


def test_update_deletes(client, prefix):
    client.kv.put(prefix + "a", "1", prev_revision=0)
    assert client.kv.update(prefix + "a", lambda _: None) is None
    assert client.kv.get(prefix + "a").value is None


def test_update_runs_again_after_a_conflict(client, prefix):
    key, seen = prefix + "a", []
    revision = client.kv.put(key, "1", prev_revision=0).revision

    def disturbed(value):
        if not seen:
            client.kv.put(key, "10", prev_revision=revision)
        seen.append(value)
        return increment(value)

    assert (client.kv.update(key, disturbed), seen) == ("11", ["1", "10"])


def test_an_update_that_loses_to_an_oversized_value_is_not_in_doubt(kine, client, prefix):
    def disturbed(value):
        client.kv.put(prefix + "a", "v" * 16384, prev_revision=0)
        return increment(value)

    with kine.client(max_response_bytes=8192) as own, pytest.raises(Error, match="8192") as raised:
        own.kv.update(prefix + "a", disturbed)
    assert raised.value.outcome == Outcome.NOT_APPLIED


@pytest.mark.parametrize("settings", [{}, {"max_response_bytes": 2048}])
def test_contending_updates_lose_nothing(kine, client, prefix, settings):
    def count(_):
        with kine.client(**settings) as own:
            return [int(own.kv.update(prefix + "a", increment, timeout=60)) for _ in range(20)]

    with ThreadPoolExecutor(6) as pool:
        assert sorted(itertools.chain(*pool.map(count, range(6)))) == list(range(1, 121))
    assert client.kv.get(prefix + "a").value == "120"


@pytest.mark.parametrize("option", ["ttl", "lease"])
def test_a_key_expires(client, prefix, option):
    key = prefix + "a"
    expiry = {option: 2 if option == "ttl" else client.leases.grant(2)}
    revision = client.kv.put(key, "1", prev_revision=0, **expiry).revision
    assert client.kv.get(key, revision=revision).kv.lease == 2, "kine takes the id of a lease for its TTL"
    with client.kv.watch(key, start_revision=revision) as watcher:
        batches, events = watcher.changes(context=Context(timeout=30)), []
        while len(events) < 2:
            events += next(batches)
    assert [(event.type, event.kv.key) for event in events] == [("put", key), ("delete", key)]
    assert client.kv.get(key).value is None


def test_the_id_of_a_lease_is_its_ttl(client):
    lease = client.leases.grant(77)
    assert (lease.id, lease.ttl) == (77, 77)


IMPOSSIBLE = {
    "delete": lambda client, key: client.kv.delete(key, timeout=20),
    "serializable": lambda client, key: client.kv.get(key, serializable=True, timeout=20),
    "sort": lambda client, key: client.kv.get(key, prefix=True, sort="value", timeout=20),
    "filter": lambda client, key: client.kv.get(key, prefix=True, mod_revisions=(1, 2), timeout=20),
    "transaction": lambda client, key: client.kv.commit(Txn().put(key, "1").put(key + "b", "2"), timeout=20),
    "transact": lambda client, key: client.kv.transact(lambda stm: (stm.put(key, "1"), stm.put(key + "b", "2")), timeout=20),
    "keep_alive": lambda client, _: client.leases.keep_alive(client.leases.grant(60), timeout=20),
    "revoke": lambda client, _: client.leases.revoke(client.leases.grant(60), timeout=20),
    "time_to_live": lambda client, _: client.leases.get(client.leases.grant(60), timeout=20),
    "leases": lambda client, _: client.leases.list(timeout=20),
    "lock": lambda client, key: client.lock(key, timeout=20),
    "keys_api": lambda client, key: client.keys.set(key, "1", timeout=20),
}


@pytest.mark.parametrize("name", IMPOSSIBLE)
def test_what_kine_lacks_fails_with_its_reason(client, prefix, name):
    with pytest.raises(Error, match=REFUSED) as failure:
        IMPOSSIBLE[name](client, prefix + "a")
    assert not isinstance(failure.value, DeadlineExceeded)
    assert client.kv.get(prefix, prefix=True).to_dict() == {}
