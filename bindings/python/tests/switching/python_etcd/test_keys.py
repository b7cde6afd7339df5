"""Reads, writes, their results and their refusals."""

import pickle
import sys
from datetime import UTC, datetime, timedelta

import pytest
from libetcd_client import Client
from libetcd_client.compat.etcd import _parameters

from .support import wait_until


def facts(result):
    return result.action, result.key, result.value, result.dir, result.newKey


def test_the_results_in_the_life_of_a_key(side):
    client, key = side.client, side.key
    first = client.write(key, "a")
    assert facts(first) == ("set", key, "a", False, True)
    assert (first.ttl, first.expiration, hasattr(first, "_prev_node")) == (None, None, False)
    assert first.createdIndex == first.modifiedIndex == first.etcd_index
    second = client.set(key, "b")
    assert facts(second) == ("set", key, "b", False, False)
    assert facts(second._prev_node) == (None, key, "a", False, False)
    assert facts(client.get(key.lstrip("/"))) == ("get", key, "b", False, False)
    assert client.get(key) == second != first
    assert facts(client.write(key, "c", prevExist=True)) == ("update", key, "c", False, False)
    assert facts(client.test_and_set(key, "d", "c")) == ("compareAndSwap", key, "d", False, False)
    assert facts(client.delete(key, prevValue="d")) == ("compareAndDelete", key, None, False, False)
    assert key not in client
    assert facts(client.write(key, "e", prevExist=False)) == ("create", key, "e", False, True)
    assert key in client
    assert client.pop(key).value == "e"


def test_values_become_text(side):
    for value, text in [(0, "0"), (1.5, "1.5"), (None, ""), (True, "True"), (b"\xc3\xa4", "ä"), ("a&b=+ %", "a&b=+ %"), ([1], "[1]")]:
        assert side.client.write(side.key, value).value == side.client.read(side.key).value == text
    side.client.write(side.key, 4)
    side.client.test_and_set(side.key, "true", 4)
    assert side.client.test_and_set(side.key, "done", True).value == "done"


def test_a_key_is_a_part_of_a_url(side):
    for given, stored in [("a b", "a b"), ("c%20d", "c d"), ("100%", "100%"), ("ä+", "ä+"), ("e//f/", "e/f")]:
        assert side.client.write(f"{side.root}/{given}", "1").key == f"{side.root}/{stored}"


def test_only_the_original_cuts_a_key_at_a_question_mark_or_a_hash(side):
    for sign in "?#":
        assert side.client.write(f"{side.key}{sign}x", "1").key == (side.key if side.is_original else f"{side.key}{sign}x")


def test_children_are_all_leaves_and_an_empty_directory_yields_itself(side):
    client, root = side.client, side.root
    client.write(f"{root}/a/1", "x")
    client.write(f"{root}/b", "y")
    client.write(f"{root}/_hidden", "z")
    assert facts(client.write(f"{root}/c", None, dir=True)) == ("set", f"{root}/c", None, True, True)
    tree = client.read(root, recursive=True, sorted=True)
    assert [(one.key, one.value) for one in tree.children] == [(f"{root}/a/1", "x"), (f"{root}/b", "y"), (f"{root}/c", None)]
    assert [one.key.removeprefix(root) for one in tree.get_subtree()] == ["", "/a", "/a/1", "/b", "/c"]
    assert [one.dir for one in client.read(root, sorted=True).leaves] == [True, False, True]
    empty = client.read(f"{root}/c")
    assert [one is empty for one in empty.children] == [True]
    assert facts(client.update(empty))[::3] == ("update", True)
    assert facts(client.delete(f"{root}/c", dir=True)) == ("delete", f"{root}/c", None, True, False)
    assert client.delete(root, recursive=True).dir


def test_the_root_has_no_key(side):
    root = side.client.read("/")
    assert (root.key, root.value, root.dir, root.modifiedIndex) == (None, None, True, None)


def test_appended_keys_rise(side):
    results = [side.client.write(side.root, number, append=True) for number in range(3)]
    assert [(one.action, one.newKey) for one in results] == [("create", True)] * 3
    assert [one.value for one in side.client.read(side.root, sorted=True).leaves] == ["0", "1", "2"]


def test_only_the_original_appends_a_directory(side):
    if side.is_original:
        assert side.client.write(side.root, None, dir=True, append=True).dir
    else:
        with pytest.raises(NotImplementedError, match="cannot make a directory"):
            side.client.write(side.root, None, dir=True, append=True)


def test_update_writes_only_over_what_was_read(side):
    side.client.write(side.key, 1)
    read = side.client.read(side.key)
    read.value = 2
    assert side.client.update(read).value == "2"
    with pytest.raises(ValueError) as caught:
        side.client.update(read)
    assert caught.type is side.etcd.EtcdCompareFailed
    assert side.client.write(side.key, 3, prevIndex=0).value == "3"


def test_each_refusal_has_its_class_and_code(side):
    client, key, root = side.client, side.key, side.root
    client.write(key, "a")
    for name, code, call in [
        ("EtcdKeyNotFound", 100, lambda: client.read(f"{root}/missing")),
        ("EtcdKeyNotFound", 100, lambda: client.refresh(f"{root}/missing", 5)),
        ("EtcdCompareFailed", 101, lambda: client.write(key, "b", prevValue=None)),
        ("EtcdCompareFailed", 101, lambda: client.write(key, None, dir=True, prevValue="b")),
        ("EtcdCompareFailed", 101, lambda: client.delete(key, prevIndex=1)),
        ("EtcdNotFile", 102, lambda: client.write(root, "b")),
        ("EtcdNotFile", 102, lambda: client.write(root, "b", ttl=5, prevExist=True)),
        ("EtcdNotDir", 104, lambda: client.write(f"{key}/below", "b")),
        ("EtcdAlreadyExist", 105, lambda: client.write(key, "b", prevExist="false")),
        ("EtcdRootReadOnly", 107, lambda: client.delete("/", recursive=True)),
        ("EtcdDirNotEmpty", 108, lambda: client.delete(root, dir=True)),
        ("EtcdValueError", 201, lambda: client.write(key, "b", prevValue="")),
        ("EtcdValueError", 202, lambda: client.write(key, "b", ttl=1.5)),
        ("EtcdValueError", 202, lambda: client.write(key, "b", ttl=-1)),
        ("EtcdValueError", 203, lambda: client.write(key, "b", prevIndex=None)),
        ("EtcdValueError", 203, lambda: client.watch(key, index="soon")),
        ("EtcdValueError", 209, lambda: client.write(key, "b", prevExist=None)),
        ("EtcdException", 211, lambda: client.write(key, "b", ttl=5, refresh=True)),
    ]:
        with pytest.raises(side.etcd.EtcdException) as caught:
            call()
        assert (caught.type.__name__, caught.value.payload["errorCode"]) == (name, code)
    with pytest.raises(side.etcd.EtcdException, match="directory with a value"):
        client.write(key, "b", dir=True)
    assert client.read(key).value == "a"


def test_a_refusal_has_the_text_and_the_document_of_etcd(side):
    index = side.client.write(side.key, "a").modifiedIndex
    with pytest.raises(side.etcd.EtcdCompareFailed) as caught:
        side.client.test_and_set(side.key, "c", "b")
    error = pickle.loads(pickle.dumps(caught.value))
    assert str(error) == "Compare failed : [b != a]"
    assert error.payload == {"errorCode": 101, "message": "Compare failed", "cause": "[b != a]", "index": index, "status": 412}


def test_a_ttl_is_reported_and_refreshed(side):
    written = side.client.write(side.key, "a", ttl="600")
    expiration = datetime.fromisoformat(written.expiration[:19]).replace(tzinfo=UTC)
    assert 540 < written.ttl <= 601
    assert timedelta(seconds=540) < expiration - datetime.now(UTC) < timedelta(seconds=602)
    assert side.client.refresh(side.key, 6000, prevValue="a").ttl > 5000
    assert side.client.read(side.key).value == "a"


def test_a_ttl_of_0_is_a_second_in_the_layer(side):
    ttl = side.client.write(side.key, "a", ttl=0).ttl or 0  # what is left of it
    assert ttl <= (0 if side.is_original else 2)
    assert _parameters.ttl(0) == 1
    wait_until(lambda: side.key not in side.client)


def test_only_the_original_has_the_raft_index(side):
    index = side.client.read("/").raft_index
    assert index > 0 if side.is_original else index is None


def test_old_and_new_see_the_same_keys(old_and_new):
    writer, reader = old_and_new
    for name in "a b", "c%20d", "100%", "ä/ö":
        written = writer.client.write(f"{writer.root}/{name}", f"{name}\n&")
        read = reader.client.read(f"{writer.root}/{name}")
        assert (read.key, read.value) == (written.key, f"{name}\n&")
        assert reader.client.update(written)._prev_node.modifiedIndex == written.modifiedIndex
    trees = [one.client.read(writer.root, recursive=True, sorted=True) for one in old_and_new]
    assert trees[0]._children == trees[1]._children


def test_a_listing_may_have_more_levels_than_python_has_frames(v3_side):
    levels = sys.getrecursionlimit() + 100
    key = v3_side.root + "/d" * levels
    with Client(v3_side.server.url) as native:
        native.kv.put(key, "deep")
    listing = v3_side.client.read(v3_side.root, recursive=True)
    assert [(leaf.key, leaf.value) for leaf in listing.leaves] == [(key, "deep")]
    assert len(list(listing.get_subtree())) == levels + 1
    assert v3_side.root in repr(listing)
