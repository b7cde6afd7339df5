"""Conditions, operations and their results."""

import pytest


def test_conditions(client):
    created = client.put("a", "l").header.revision
    client.put("a", "m")
    t = client.transactions
    cases = (t.value, "l", "m", "n"), (t.version, 1, "2", 3), (t.create, -1, created, created + 1), (t.mod, created, created + 1, 2**62)
    for field, less, same, more in cases:
        holding = [field("a") == same, field("a") != less, field("a") > less, field("a") < more]
        failing = [field("a") == less, field("a") != same, field("a") > same, field("a") < same]
        assert client.transaction(holding, [], []) == (True, [])
        assert [client.transaction([condition], [], [])[0] for condition in failing] == [False] * 4


def test_conditions_on_a_range(client):
    t = client.transactions
    for key, value in ("a1", "x"), ("a2", "x"), ("a3", "y"), ("a3", "y"):
        client.put(key, value)
    conditions = t.value("a", "a3") == "x", t.value("a", "b") == "x", t.version("a", "a3") == 1, t.version("a", "b") == 1
    assert [client.transaction([condition], [], [])[0] for condition in conditions] == [True, False, True, False]


def test_results_follow_the_branch_that_ran(client):
    t = client.transactions
    for key in "a", "b1", "b2", "c":
        client.put(key, key.upper())
    operations = [t.put("a", "new", prev_kv=True), t.get("b", "c"), t.get("missing"), t.delete("b", "c", prev_kv=True), t.delete("c")]
    succeeded, (put, found, missing, deleted, quiet) = client.transaction([t.version("a") == 0], [t.get("a")], operations)
    revision = client.get("a")[1].mod_revision
    assert succeeded is False
    assert (put.WhichOneof("response"), put.response_put.prev_kv.value) == ("response_put", b"A")
    assert put.response_put.header.revision == revision
    assert (put.HasField("response_delete_range"), put.response_delete_range.deleted) == (False, 0)
    assert [(value, metadata.key) for value, metadata in found] == [(b"B1", b"b1"), (b"B2", b"b2")]
    assert found[0][1].response_header.revision == revision
    assert missing == []
    assert [kv.key for kv in deleted.response_delete_range.prev_kvs] == [b"b1", b"b2"]
    assert (quiet.response_delete_range.deleted, list(quiet.response_delete_range.prev_kvs)) == (1, [])


def test_nested(client):
    t = client.transactions
    inner = t.txn([t.value("a") == "other"], [t.delete("a")], [t.get("a"), t.put("b", "2"), t.txn([], [], [])])
    client.put("a", "1")
    _, (result,) = client.transaction([], iter([inner]), [])
    parts = result.response_txn.responses
    assert (result.WhichOneof("response"), result.response_txn.succeeded) == ("response_txn", False)
    assert [part.WhichOneof("response") for part in parts] == ["response_range", "response_put", "response_txn"]
    assert (parts[0].response_range.kvs[0].value, client.get("b")[0]) == (b"1", b"2")


def test_mistakes_write_nothing(client):
    t = client.transactions
    with pytest.raises(ValueError, match="!="):
        client.transaction([t.value("a")], [t.put("a", "1")], [])
    with pytest.raises(Exception, match="str"):
        client.transaction([], [t.put("a", "1"), "delete"], [])
    assert client.get("a") == (None, None)


def test_a_branch_may_be_left_out(layer_client):
    assert layer_client.transaction([], [layer_client.transactions.get("a")]) == (True, [[]])
