"""Reads and writes."""

import pickle

import grpc
import pytest

from .outcomes import outcome


def keys_of(pairs):
    return [metadata.key for _, metadata in pairs]


def test_get_gives_the_value_and_its_metadata(client):
    lease = client.lease(600)
    created = client.put("é", "old").header.revision
    client.put("é", b"\0\xff", lease)
    value, metadata = client.get("é".encode())
    assert value == b"\0\xff"
    assert (metadata.key, metadata.version, metadata.lease_id) == ("é".encode(), 2, lease.id)
    assert (metadata.create_revision, metadata.mod_revision, metadata.response_header.revision) == (created, created + 1, created + 1)


def test_a_missing_key_differs_from_an_empty_value(client):
    revision = client.put("empty", "").header.revision
    assert client.get("missing") == (None, None)
    assert client.get("empty", serializable=True)[0] == b""
    response = client.get_response("missing", True)
    assert (response.count, list(response.kvs), response.more, response.header.revision) == (0, [], False, revision)


def test_the_header_names_who_has_answered_by_numbers(client, etcd):
    status, header = etcd.maintenance.status(), client.put("a", "1").header
    assert (header.cluster_id, header.member_id) == (int(status.cluster_id, 16), int(status.member_id, 16))
    assert header.raft_term == status.raft_term


def test_an_absent_previous_value_reads_as_an_empty_one(client):
    first, second, third = client.put("a", "1", None, True), client.put("a", "2", 0, True), client.put("a", "3")
    assert [response.HasField("prev_kv") for response in (first, second, third)] == [False, True, False]
    assert [(response.prev_kv.value, response.prev_kv.version) for response in (first, second, third)] == [(b"", 0), (b"1", 1), (b"", 0)]


def test_delete(client):
    for key in "a", "b", "c/1", "c/2", "c0":
        client.put(key, key)
    assert [client.delete("a"), client.delete("a")] == [True, False]
    response = client.delete("b", True, True)
    assert (response.deleted, [kv.value for kv in response.prev_kvs]) == (1, [b"b"])
    assert client.delete_prefix("c/").deleted == 2
    assert keys_of(client.get_all()) == [b"c0"]


def test_conditional_writes(client):
    lease = client.lease(600)
    assert [client.put_if_not_exists("a", "1", lease), client.put_if_not_exists("a", "2")] == [True, False]
    assert client.get("a")[1].lease_id == lease.id
    assert [client.replace("a", "2", "3"), client.replace("a", "1", "4"), client.replace("missing", "", "5")] == [False, True, False]
    assert [(value, metadata.lease_id) for value, metadata in client.get_all()] == [(b"4", 0)]


def test_ranges(client):
    for key in "a", "b/1", "b/2", "b0", "c":
        client.put(key, key.upper())
    assert [value for value, _ in client.get_prefix("b/")] == [b"B/1", b"B/2"]
    assert keys_of(client.get_range("b/2", "c")) == [b"b/2", b"b0"]
    assert keys_of(client.get_range("b0", b"\0")) == [b"b0", b"c"]
    assert keys_of(client.get_range("c", "a")) == []
    assert [value for value, _ in client.get_all(keys_only=True)] == [b""] * 5
    assert client.get_prefix_response("b").count == 3


def test_sorting(client):
    for key, value in ("b", "0"), ("c", "0"), ("c", "0"), ("a", "0"), ("c", "1"), ("b", "3"), ("a", "2"), ("b", "3"), ("b", "3"):
        client.put(key, value)
    for target, keys in {"key": b"abc", "version": b"acb", "create": b"bca", "mod": b"cab", "value": b"cab"}.items():
        for order, expected in {None: keys, "ascend": keys, "descend": keys[::-1]}.items():
            assert b"".join(keys_of(client.get_all(sort_target=target, sort_order=order))) == expected, (target, order)


def test_only_get_prefix_reads_before_the_iteration(client):
    by_prefix, by_range, everything = client.get_prefix("a"), client.get_range("a", "b"), client.get_all()
    client.put("a", "1")
    assert [keys_of(by_prefix), keys_of(by_range), keys_of(everything)] == [[], [b"a"], [b"a"]]


@pytest.mark.parametrize(
    ("options", "kind"),
    [({"sort_order": "up"}, ValueError), ({"sort_target": "size"}, ValueError), ({"range_end": "z"}, TypeError), ({"top": 1}, TypeError)],
)
def test_wrong_options(client, options, kind):
    with pytest.raises(kind):
        client.get_prefix("a", **options)


def test_metadata_can_be_pickled(layer_client):
    revision = layer_client.put("a", "1").header.revision
    assert pickle.loads(pickle.dumps(layer_client.get("a")))[1].response_header.revision == revision


def test_difference_options_of_a_range_are_obeyed(client, either):
    first = client.put("k1", "").header.revision
    for key in "k2", "k3", "k1":
        client.put(key, "")

    def read(**options):
        return b"".join(key[1:] for key in keys_of(client.get_prefix("k", **options)))

    assert read(limit=2) == either(original=b"123", layer=b"12")
    assert read(revision=first) == either(original=b"123", layer=b"1")
    assert read(count_only=True) == either(original=b"123", layer=b"")
    assert read(min_mod_revision=first + 2) == either(original=b"123", layer=b"13")
    assert read(max_mod_revision=first + 2) == either(original=b"123", layer=b"23")
    assert read(min_create_revision=first + 2) == either(original=b"123", layer=b"3")
    assert read(max_create_revision=first + 1) == either(original=b"123", layer=b"12")
    response = client.get_prefix_response("k", limit=1)
    assert (response.count, response.more) == (3, either(original=False, layer=True))


@pytest.mark.parametrize(("prefix", "refusal", "keys"), [(b"a\xff", "ValueError", [b"a\xff1"]), (b"", "IndexError", [b"a\xff1", b"b"])])
def test_difference_every_prefix_can_be_read(client, either, prefix, refusal, keys):
    client.put(b"a\xff1", "")
    client.put(b"b", "")
    assert outcome(lambda: keys_of(client.get_prefix(prefix))) == either(original=refusal, layer=keys)


def test_an_empty_key_deletes_nothing(client, either):
    client.put("a", "1")
    with pytest.raises(either(original=IndexError, layer=grpc.RpcError)):
        client.delete_prefix("")
    with pytest.raises(grpc.RpcError) as refusal:
        client.transaction([], [client.transactions.delete("", b"\0")], [])
    assert refusal.value.code() == grpc.StatusCode.INVALID_ARGUMENT
    assert client.get("a")[0] == b"1"
