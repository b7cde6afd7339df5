"""A host that fails, and writes whose answer is lost."""

from contextlib import nullcontext
from types import SimpleNamespace

import pytest
from libetcd_client import ClusterError, Code, DeadlineExceeded, EndpointError, Outcome
from libetcd_client.compat.etcd import _connection, _hosts

from .support import PATIENCE, in_background, wait_until


@pytest.fixture
def relay(side, relay_to):
    return relay_to(side)


@pytest.fixture
def client(side, relay):
    """It names the relay, and learns the address of the member itself."""
    client = side.connect(port=relay.port, allow_reconnect=True)
    client.write(side.key, "old")
    return client


@pytest.fixture
def clock(monkeypatch):
    """The time in which a client pauses and asks for the members. Only a pause or the test advances it."""
    clock = SimpleNamespace(now=1, monotonic=lambda: clock.now, sleep=lambda seconds: setattr(clock, "now", clock.now + seconds))
    monkeypatch.setattr(_connection, "time", clock)
    return clock


def without_leader(kind):
    error = kind("no endpoint has answered")
    error.endpoints = (EndpointError("no leader"),)
    error.endpoints[0].code = Code.LEADER_ELECT
    return error


def lose_answer(side, relay, marker, is_applied):
    relay.break_at(marker, delivers=True, meanwhile=lambda: wait_until(is_applied))


def is_in_doubt(side, error):
    return isinstance(error, side.etcd.EtcdConnectionFailed) and error.cause.outcome is Outcome.MAYBE_APPLIED


def test_a_client_stays_with_its_host_until_that_fails(side, relay):
    for number in range(8):
        client = side.connect(port=relay.port, allow_reconnect=True)
        index = client.write(side.key, f"number{number}").modifiedIndex
        assert f"number{number}".encode() in relay.requests
    waiting = in_background(side.connect(port=relay.port, allow_reconnect=True).watch, side.key, index=index + 1)
    relay.close()
    assert client.write(side.key, "new").value == waiting.result(PATIENCE).value == "new"
    assert client.port == (side.address[1] if side.is_original else relay.port)


@pytest.mark.parametrize("settings", [{}, {"allow_reconnect": True, "use_proxies": True}])
def test_other_members_are_used_only_on_request(side, relay, settings):
    client = side.connect(port=relay.port, **settings)
    client.write(side.key, "a")
    relay.close()
    for call in client.read, client.watch, client.delete:
        with pytest.raises(side.etcd.EtcdConnectionFailed) as caught:
            call(side.key)
        assert caught.type is side.etcd.EtcdConnectionFailed and caught.value.cause is not None


def test_several_hosts_need_allow_reconnect_and_one_that_answers(side, relay):
    relay.close()
    hosts = ("127.0.0.1", relay.port), side.address
    assert side.connect(hosts, allow_reconnect=True).write(side.key, "a").value == "a"
    with pytest.raises(side.etcd.EtcdException):
        side.connect(hosts)
    with pytest.raises(side.etcd.EtcdException):
        side.connect(port=relay.port, allow_reconnect=True)


def test_advertised_urls_must_keep_tls_and_name_the_right_machine():
    advertised = ["http://a:1", "https://a:1", "https://localhost:1", "https://[::1]:1", "http://0.0.0.0:1", "unix://a:1"]
    assert _hosts.usable(advertised, "https://b:1") == ["https://a:1"]
    assert _hosts.usable(advertised, "http://127.0.0.1:1") == advertised[:5]


@pytest.mark.parametrize("allow_reconnect", [False, True])
def test_a_call_waits_through_an_election_if_it_may_reconnect(v3_side, monkeypatch, allow_reconnect):
    v3_side.client.write(v3_side.key, "a")
    client = v3_side.connect(allow_reconnect=allow_reconnect)

    def fail_once(*_, **__):
        monkeypatch.undo()
        raise without_leader(ClusterError)

    monkeypatch.setattr(client._native.keys, "get", fail_once)
    with nullcontext() if allow_reconnect else pytest.raises(v3_side.etcd.EtcdConnectionFailed):
        assert client.read(v3_side.key).value == "a"


@pytest.mark.parametrize("call", ["read", "watch"])
@pytest.mark.parametrize(("kind", "seconds"), [(ClusterError, 2), (DeadlineExceeded, 0)])
def test_the_wait_for_a_leader_ends_with_the_timeout_of_the_call(v3_side, monkeypatch, clock, call, kind, seconds):
    def fail(*_, **__):
        raise without_leader(kind)

    client = v3_side.connect(allow_reconnect=True, expected_cluster_id="abc")  # for which a watch also begins with a get
    monkeypatch.setattr(client._native.keys, "get", fail)
    began = clock.now
    with pytest.raises(v3_side.etcd.EtcdConnectionFailed):
        getattr(client, call)(v3_side.key, timeout=2)
    assert clock.now - began == pytest.approx(seconds, abs=0.15)


def test_a_new_member_is_learned_after_a_minute(layer_side, relay_to, monkeypatch, clock):
    relay = relay_to(layer_side)
    with monkeypatch.context() as before_it_joins:
        before_it_joins.setattr(_connection.Connection, "client_urls", lambda *_: [])
        client = layer_side.connect(port=relay.port, allow_reconnect=True)
    for seconds, known in (59, [client.base_uri]), (2, [client.base_uri, layer_side.server.url]):
        clock.now += seconds
        client.read("/")
        assert list(client._native.endpoints) == known
    relay.close()
    clock.now += 61
    assert client.write(layer_side.key, "a").value == "a"


def test_a_write_that_has_not_arrived_is_sent_again(side, relay, client):
    relay.break_at("fresh", delivers=False, meanwhile=lambda: None)
    assert client.test_and_set(side.key, "fresh", "old").value == "fresh"


def test_a_refresh_without_an_answer_is_sent_again(side, relay, client):
    relay.break_at(side.key, delivers=False, meanwhile=lambda: None)
    assert client.refresh(side.key, 600).ttl > 500


def test_losing_to_a_rival_meanwhile_is_a_failed_comparison(side, relay, client):
    relay.break_at("fresh", delivers=False, meanwhile=lambda: side.client.write(side.key, "rival"))
    with pytest.raises(side.etcd.EtcdCompareFailed) as caught:
        client.test_and_set(side.key, "fresh", "old")
    assert not is_in_doubt(side, caught.value)


@pytest.mark.parametrize("is_overwritten", [False, True])
def test_only_the_layer_tells_that_its_own_swap_may_be_what_has_changed_the_key(side, relay, client, is_overwritten):
    def is_applied():
        return side.client.read(side.key).value == "fresh" and (not is_overwritten or side.client.write(side.key, "rival"))

    lose_answer(side, relay, "fresh", is_applied)
    with pytest.raises(side.etcd.EtcdCompareFailed) as caught:
        client.test_and_set(side.key, "fresh", "old")
    assert (is_in_doubt(side, caught.value), caught.value.payload["errorCode"]) == (not side.is_original, 101)


def test_only_the_layer_tells_that_its_own_create_or_delete_may_have_happened(side, relay, client):
    key = f"{side.root}/fresh"
    lose_answer(side, relay, key, lambda: key in side.client)
    with pytest.raises(side.etcd.EtcdAlreadyExist) as created:
        client.write(key, "a", prevExist=False)
    client = side.connect(port=relay.port, allow_reconnect=True)
    lose_answer(side, relay, key, lambda: key not in side.client)
    with pytest.raises(side.etcd.EtcdKeyNotFound) as deleted:
        client.delete(key)
    assert [is_in_doubt(side, caught.value) for caught in (created, deleted)] == [not side.is_original] * 2


def test_only_the_layer_tells_that_it_may_have_made_the_directory_itself(side, relay, client):
    key = f"{side.root}/fresh"
    lose_answer(side, relay, key, lambda: key in side.client)
    with pytest.raises(side.etcd.EtcdAlreadyExist) as caught:
        client.write(key, None, dir=True, prevExist=False)
    assert is_in_doubt(side, caught.value) is not side.is_original


def test_only_the_layer_tells_that_a_swap_may_have_happened_before_the_key_went(side, relay, client):
    lose_answer(side, relay, "fresh", lambda: side.client.read(side.key).value == "fresh" and side.client.delete(side.key))
    with pytest.raises(side.etcd.EtcdKeyNotFound) as caught:
        client.test_and_set(side.key, "fresh", "old")
    assert is_in_doubt(side, caught.value) is not side.is_original


def test_a_swap_happens_twice_if_a_rival_restores_the_value_meanwhile(side, relay, client):
    lose_answer(side, relay, "fresh", lambda: side.client.read(side.key).value == "fresh" and side.client.write(side.key, "old"))
    assert client.test_and_set(side.key, "fresh", "old").value == "fresh"


def test_only_the_original_appends_twice(side, relay, client):
    directory = f"{side.root}/queue"
    lose_answer(side, relay, "fresh", lambda: directory in side.client)
    if side.is_original:
        client.write(directory, "fresh", append=True)
    else:
        with pytest.raises(side.etcd.EtcdConnectionFailed):
            client.write(directory, "fresh", append=True)
    assert len(list(side.client.read(directory).leaves)) == (2 if side.is_original else 1)
