"""A host that fails, and writes whose answer is lost."""

from contextlib import contextmanager, nullcontext, suppress
from types import SimpleNamespace
from unittest.mock import DEFAULT, Mock

import pytest
from libetcd_client import ClusterError, Code, DeadlineExceeded, EndpointError, Outcome
from libetcd_client.compat.etcd import _connection, _hosts
from libetcd_client.compat.etcd._result import read_result

from .support import PATIENCE, in_background, wait_until

READ = "libetcd_client.compat.etcd.client.read_result"


@pytest.fixture
def relay(side, relay_to):
    return relay_to(side)


@pytest.fixture
def client(side, relay):
    """It knows the relay thrice, so that it has somewhere to send a write again. The original drops one repetition."""
    client = side.connect((("127.0.0.1", relay.port),) * 3, allow_reconnect=True, use_proxies=True)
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
    error.is_transient = kind is ClusterError
    return error


def lose_answer(side, relay, marker, is_applied):
    relay.break_at(marker, delivers=True, meanwhile=lambda: wait_until(is_applied))


def is_in_doubt(side, error):
    return type(error) is side.etcd.EtcdConnectionFailed and error.cause.outcome is Outcome.MAYBE_APPLIED


def test_a_client_goes_on_with_another_member_when_its_host_fails(side, relay):
    client = side.connect(port=relay.port, allow_reconnect=True)
    index = client.write(side.key, "old").modifiedIndex
    waiting = in_background(side.connect(port=relay.port, allow_reconnect=True).watch, side.key, index=index + 1)
    relay.close()
    assert client.read(side.key).value == "old"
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
    monkeypatch.setattr(READ, Mock(wraps=read_result, side_effect=[without_leader(ClusterError), DEFAULT]))
    with nullcontext() if allow_reconnect else pytest.raises(v3_side.etcd.EtcdConnectionFailed):
        assert client.read(v3_side.key).value == "a"


@pytest.mark.parametrize(("kind", "seconds"), [(ClusterError, 2), (DeadlineExceeded, 0)])
def test_the_wait_for_a_leader_ends_with_the_timeout_of_the_call(v3_side, monkeypatch, clock, kind, seconds):
    def fail(*_, **__):
        raise without_leader(kind)

    client = v3_side.connect(allow_reconnect=True)
    monkeypatch.setattr(READ, fail)
    began = clock.now
    with pytest.raises(v3_side.etcd.EtcdConnectionFailed):
        client.read(v3_side.key, timeout=2)
    assert clock.now - began == pytest.approx(seconds, abs=0.15)


def test_a_new_member_is_learned_after_a_minute(layer_side, relay_to, monkeypatch, clock):
    relay = relay_to(layer_side)
    with monkeypatch.context() as before_it_joins:
        before_it_joins.setattr(_connection.Connection, "client_urls", lambda *_: [])
        client = layer_side.connect(port=relay.port, allow_reconnect=True)
    for seconds, known in (59, [client.base_uri]), (2, [client.base_uri, layer_side.server.url]):
        clock.now += seconds
        client.read("/")
        assert sorted(client._native.endpoints) == sorted(known)
    relay.close()
    clock.now += 61
    assert client.read("/").dir


@contextmanager
def only_the_original_succeeds(side):
    if side.is_original:
        yield
        return
    with pytest.raises(side.etcd.EtcdConnectionFailed) as caught:
        yield
    assert is_in_doubt(side, caught.value)
    assert str(caught.value).count("may have been applied") == 1


def test_only_the_original_lets_a_counter_count_twice(side, relay, client):
    def increment():
        while True:
            old = client.read(side.key).value
            with suppress(side.etcd.EtcdCompareFailed):
                return client.test_and_set(side.key, f"{old}_plus", old)

    lose_answer(side, relay, "_plus", lambda: side.client.read(side.key).value == "old_plus")
    with only_the_original_succeeds(side):
        increment()
    assert side.client.read(side.key).value == ("old_plus_plus" if side.is_original else "old_plus")


def test_only_the_original_overwrites_a_rival_with_its_second_copy(side, relay, client):
    lose_answer(side, relay, "fresh", lambda: side.client.read(side.key).value == "fresh" and side.client.write(side.key, "rival"))
    with suppress(side.etcd.EtcdConnectionFailed):  # over v3, the key's history can show that the write has happened
        client.write(side.key, "fresh")
    assert side.client.read(side.key).value == ("fresh" if side.is_original else "rival")


def test_only_the_original_deletes_the_newer_key_of_a_rival(side, relay, client):
    marker = side.delete_marker(side.key)
    lose_answer(side, relay, marker, lambda: side.key not in side.client and side.client.write(side.key, "rival"))
    with only_the_original_succeeds(side):
        client.delete(side.key)
    assert (side.key in side.client) is not side.is_original


def test_only_the_original_appends_twice(side, relay, client):
    directory = f"{side.root}/queue"
    lose_answer(side, relay, "fresh", lambda: directory in side.client)
    with only_the_original_succeeds(side):
        client.write(directory, "fresh", append=True)
    assert len(list(side.client.read(directory).leaves)) == (2 if side.is_original else 1)
