"""Which exception each failure raises."""

import pickle

import grpc
import pytest
from libetcd_client import Outcome

from .outcomes import outcome
from .packages import layer
from .servers import port_of_our_own


def test_a_refusal_is_an_error_of_grpc_with_etcds_text(client, etcd3):
    revision = client.put("a", "1").header.revision
    client.compact(revision, True)
    with pytest.raises(grpc.RpcError) as refusal:
        client.compact(revision)
    assert refusal.value.code() is grpc.StatusCode.OUT_OF_RANGE
    assert refusal.value.details() == "etcdserver: mvcc: required revision has been compacted"
    assert refusal.value.details() in str(refusal.value)
    assert not isinstance(refusal.value, etcd3.Etcd3Exception)


def test_an_empty_key_is_an_invalid_argument(client):
    for call in lambda: client.get(""), lambda: client.put("", "1"), lambda: client.delete(""):
        with pytest.raises(grpc.RpcError) as refusal:
            call()
        assert refusal.value.code() is grpc.StatusCode.INVALID_ARGUMENT


def test_without_a_server(connect):
    with port_of_our_own(listens=False) as url:
        client = connect(url)
        calls = client.status, client.defragment, client.lock("a").acquire, lambda: client.put("a", "1"), lambda: client.watch("a")
        assert [outcome(call) for call in calls] == ["ConnectionFailedError"] * len(calls)
        with pytest.raises(grpc.RpcError) as failure:
            list(client.members)
        assert failure.value.code() is grpc.StatusCode.UNAVAILABLE


def test_with_a_silent_server(connect):
    with port_of_our_own(listens=True) as url:
        client = connect(url, timeout=0.05)
        assert outcome(lambda: client.get("a")) == outcome(lambda: client.put("a", "1")) == "ConnectionTimeoutError"
        assert outcome(lambda: client.watch("a")) == "WatchTimedOut"


def test_the_timeout_can_be_changed(connect):
    with port_of_our_own(listens=True) as url:
        client = connect(url, timeout=None)
        client.timeout = 0.05
        assert outcome(lambda: client.get("a")) == "ConnectionTimeoutError"


def test_a_closed_client(client):
    client.close()
    with pytest.raises(ValueError, match="closed"):
        client.get("a")


def test_difference_a_failed_connection_says_why(connect, etcd3, either):
    with port_of_our_own(listens=False) as url, pytest.raises(etcd3.exceptions.ConnectionFailedError) as failure:
        connect(url).get("a")
    assert str(failure.value).startswith("etcd connection failed")
    assert (url in str(failure.value)) is either(original=False, layer=True)


def test_difference_a_response_may_have_more_than_4_mib(client, connect, either):
    for key in "12345":
        client.put(key, bytes(1_000_000))
    assert outcome(lambda: client.get_all_response().count) == either(original="RpcError", layer=5)
    assert connect(grpc_options=[("grpc.max_receive_message_length", -1)]).get_all_response().count == 5
    with pytest.raises(grpc.RpcError) as refusal:
        connect(grpc_options={"grpc.max_receive_message_length": 100_000}.items()).get("1")
    assert refusal.value.code() is grpc.StatusCode.RESOURCE_EXHAUSTED


def test_an_error_has_its_cause_and_can_be_pickled(layer_client):
    with pytest.raises(layer.exceptions.RpcError) as refusal:
        layer_client.put("a", "1", lease=45)
    assert refusal.value.__cause__.outcome is Outcome.NOT_APPLIED
    copy = pickle.loads(pickle.dumps(refusal.value))
    assert (type(copy), copy.code(), str(copy)) == (type(refusal.value), grpc.StatusCode.NOT_FOUND, str(refusal.value))
    assert pickle.loads(pickle.dumps(layer.exceptions.RevisionCompactedError(7))).compacted_revision == 7
