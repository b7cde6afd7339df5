"""The TTL of a directory. Where v3 refuses a write, nothing may expire sooner than over v2."""

from __future__ import annotations

import warnings
from collections.abc import Callable, Iterator
from typing import Any

import pytest
from libetcd_client import Client, EndpointError, Unsupported
from libetcd_client.compat.etcd import _directory_ttls
from typing_extensions import Self

from tests.switching.python_etcd.conftest import Side
from tests.switching.python_etcd.support import PATIENCE, wait_until

HOUR = 3600
DAY = 24 * HOUR
TOO_MANY_TO_MOVE = 1001

Heard = list[warnings.WarningMessage]


@pytest.fixture(autouse=True)
def heard() -> Iterator[Heard]:
    _directory_ttls._warned.clear()
    with warnings.catch_warnings(record=True) as caught:
        warnings.simplefilter("ignore")
        warnings.filterwarnings("always", "the (key|directory) ", RuntimeWarning)
        yield caught


@pytest.fixture
def native(v3_side: Side) -> Iterator[Client]:
    with Client(v3_side.server.url, request_timeout=PATIENCE) as client:
        yield client


def assert_warned(side: Side, heard: Heard, text: str) -> None:
    """Only over v3, only once, and at the program's line."""
    assert [(text in str(one.message), one.filename) for one in heard] == [(True, __file__)] * side.is_v3


def assert_ttl(result: Any, ttl: int | None) -> None:
    if ttl is None:
        assert result.ttl is None
    else:
        assert ttl - PATIENCE < result.ttl <= ttl + 1


def make_directory(side: Side, ttl: int | None) -> Any:
    return side.client.write(side.root, None, dir=True, ttl=ttl)


def update(client: Any, directory: str, ttl: int | None) -> Any:
    return client.write(directory, None, dir=True, prevExist=True, ttl=ttl)


def refresh(client: Any, directory: str, ttl: int) -> Any:
    return client.refresh(directory, ttl)


def lease_of(native: Client, flat_key: str) -> int:
    return native.kv.get(flat_key).kvs[0].lease


def fill(native: Client, directory: str) -> None:
    """Adds plain keys as the keys API would, but in few requests."""
    lease = lease_of(native, f"{directory}/")
    keys = {f"{directory}/{number}": "" for number in range(TOO_MANY_TO_MOVE)}
    native.kv.put_many(keys, **({"lease": lease} if lease else {}))


def add_foreign_key(native: Client, directory: str) -> None:
    native.kv.put(f"{directory}/foreign", "", lease=native.leases.grant(DAY))


each_change = pytest.mark.parametrize("change", [update, refresh])
each_obstacle = pytest.mark.parametrize("obstruct", [fill, add_foreign_key])
Change = Callable[[Any, str, int], Any]
Obstruct = Callable[[Client, str], None]


def test_a_ttl_is_given_refreshed_changed_and_removed(side: Side, heard: Heard) -> None:
    client, root = side.client, side.root
    made = client.write(root, None, dir=True, prevExist=False, ttl=HOUR)
    client.write(side.key, "a")
    results = [made, refresh(client, root, HOUR), update(client, root, DAY), client.read(root), update(client, root, None)]
    assert [one.action for one in results] == ["create", "update", "update", "get", "update"]
    for result, ttl in zip(results, [HOUR, HOUR, DAY, DAY, None]):
        assert result.dir
        assert_ttl(result, ttl)
    assert_ttl(client.read(side.key), None)
    assert heard == []


def test_a_directory_expires_with_its_keys_in_one_event(side: Side) -> None:
    make_directory(side, HOUR)
    side.client.write(side.key, "a")
    side.client.write(f"{side.root}/longer", "b", ttl=DAY)
    index = update(side.client, side.root, 1).modifiedIndex
    event = side.client.watch(side.root, index=index + 1, recursive=True, timeout=PATIENCE)
    assert (event.action, event.key) == ("expire", side.root)
    assert side.root not in side.client


@pytest.mark.parametrize("value", ["a", ""])
def test_a_key_with_too_long_a_ttl_is_a_plain_child(side: Side, heard: Heard, value: str) -> None:
    client, key = side.client, f"{side.root}/new/key"
    make_directory(side, HOUR)
    results = [
        client.write(key, value, ttl=DAY, prevExist=False),
        client.write(key, value, ttl=DAY),
        client.write(key, value, ttl=DAY, prevExist=True),
        client.write(key, value, ttl=DAY, prevIndex=client.read(key).modifiedIndex),
        client.write(f"{side.root}/queue", value, ttl=DAY, append=True),
    ]
    assert [one.action for one in results] == ["create", "set", "update", "compareAndSwap", "create"]
    for result in results:
        stored = client.read(result.key)
        assert stored.value == value
        assert_ttl(stored, None if side.is_v3 else DAY)
        assert_ttl(result, None if side.is_v3 else DAY)
    assert_warned(side, heard, f"the key '{key}' gets no TTL")


def test_a_refresh_with_too_long_a_ttl_takes_the_shorter_one_away(side: Side, heard: Heard) -> None:
    client, key = side.client, side.key
    make_directory(side, HOUR)
    refreshes = {
        "update": lambda _: client.refresh(key, DAY),
        "compareAndSwap": lambda written: client.refresh(key, DAY, prevValue="a", prevIndex=written.modifiedIndex),
        "set": lambda _: client.write(key, None, ttl=DAY, refresh=True),
    }
    for action, call in refreshes.items():
        refreshed = call(client.write(key, "a", ttl=HOUR // 2))
        assert (refreshed.action, refreshed.value) == (action, "a")
        assert client.read(key).value == "a"
        assert_ttl(client.read(key), None if side.is_v3 else DAY)
    assert_warned(side, heard, "expires with its directory")


def test_watchers_do_not_hear_the_refresh_of_a_plain_child(side: Side) -> None:
    make_directory(side, HOUR)
    index = side.client.write(side.key, "a", ttl=DAY).modifiedIndex
    assert side.client.refresh(side.key, DAY).value == "a"
    side.client.write(side.key, "b")
    assert side.client.watch(side.key, index=index + 1, timeout=PATIENCE).value == "b"


def test_conditions_hold_for_a_write_with_too_long_a_ttl(side: Side) -> None:
    client, etcd, key = side.client, side.etcd, side.key
    make_directory(side, HOUR)
    index = client.write(key, "a").modifiedIndex
    client.write(f"{side.root}/inner", None, dir=True)
    for error, call in [
        (etcd.EtcdAlreadyExist, lambda: client.write(key, "b", ttl=DAY, prevExist=False)),
        (etcd.EtcdCompareFailed, lambda: client.write(key, "b", ttl=DAY, prevValue="other")),
        (etcd.EtcdCompareFailed, lambda: client.refresh(key, DAY, prevValue="other")),
        (etcd.EtcdCompareFailed, lambda: client.refresh(key, DAY, prevIndex=index - 1)),
        (etcd.EtcdKeyNotFound, lambda: client.refresh(f"{side.root}/missing", DAY)),
        (etcd.EtcdKeyNotFound, lambda: update(client, f"{side.root}/missing", DAY)),
        (etcd.EtcdNotFile, lambda: client.write(f"{side.root}/inner", None, ttl=DAY, refresh=True)),
        (etcd.EtcdAlreadyExist, lambda: client.write(f"{side.root}/inner", None, dir=True, ttl=DAY, prevExist=False)),
    ]:
        with pytest.raises(error):
            call()
    assert client.read(key).modifiedIndex == index


def at_the_warning(monkeypatch: pytest.MonkeyPatch, rival: Callable[[], object]) -> None:
    """The warning comes between the layer's read and its write."""
    monkeypatch.setattr(warnings, "showwarning", lambda *_: rival())


@pytest.mark.parametrize("append", [False, True])
def test_a_key_keeps_its_ttl_if_its_directory_goes_meanwhile(v3_side: Side, monkeypatch: pytest.MonkeyPatch, append: bool) -> None:
    client = v3_side.client
    make_directory(v3_side, HOUR)
    at_the_warning(monkeypatch, lambda: client.delete(v3_side.root, recursive=True))
    written = client.write(v3_side.key, "a", ttl=DAY, append=append)
    stored = client.read(written.key)
    assert_ttl(stored, DAY)
    assert written.modifiedIndex == stored.modifiedIndex


def test_a_refresh_does_not_overwrite_a_newer_value(v3_side: Side, monkeypatch: pytest.MonkeyPatch) -> None:
    client, key = v3_side.client, v3_side.key
    make_directory(v3_side, HOUR)
    client.write(key, "old", ttl=HOUR)
    at_the_warning(monkeypatch, lambda: client.write(key, "new", ttl=HOUR))
    client.refresh(key, DAY)
    stored = client.read(key)
    assert (stored.value, stored.ttl) == ("new", None)


@pytest.mark.parametrize("ttl", [HOUR // 2, DAY])
def test_a_directory_inside_an_expiring_one_gets_no_ttl(side: Side, heard: Heard, ttl: int) -> None:
    client, inner = side.client, f"{side.root}/inner"
    make_directory(side, HOUR)
    results = [client.write(inner, None, dir=True, ttl=ttl), update(client, inner, ttl), refresh(client, inner, ttl), client.read(inner)]
    assert [one.action for one in results] == ["set", "update", "update", "get"]
    for result in results:
        assert result.dir
        assert_ttl(result, None if side.is_v3 else ttl)
    assert_ttl(client.read(side.root), HOUR)
    assert_warned(side, heard, f"the directory '{inner}' gets no TTL")


@each_change
@pytest.mark.parametrize("is_directory", [False, True])
def test_a_directory_gets_no_ttl_around_a_longer_one(side: Side, heard: Heard, change: Change, is_directory: bool) -> None:
    side.client.write(side.key, None, dir=is_directory, ttl=DAY)
    changed = change(side.client, side.root, HOUR)
    assert (changed.action, changed.dir) == ("update", True)
    assert_ttl(side.client.read(side.root), None if side.is_v3 else HOUR)
    assert_ttl(side.client.read(side.key), DAY)
    assert_warned(side, heard, "stays with its keys")


@each_change
def test_a_ttl_is_not_shortened_below_that_of_a_key(side: Side, heard: Heard, change: Change) -> None:
    make_directory(side, DAY)
    side.client.write(side.key, "a", ttl=DAY // 2)
    assert_ttl(change(side.client, side.root, HOUR), DAY if side.is_v3 else HOUR)
    assert_warned(side, heard, "keeps its longer TTL")


@each_change
def test_a_ttl_that_is_not_shortened_starts_again(v3_side: Side, native: Client, change: Change) -> None:
    make_directory(v3_side, DAY)
    add_foreign_key(native, v3_side.root)
    lease = lease_of(native, f"{v3_side.root}/")
    wait_until(lambda: native.leases.get(lease).ttl < DAY - 2)
    left = native.leases.get(lease).ttl
    change(v3_side.client, v3_side.root, DAY - 1)
    assert native.leases.get(lease).ttl > left
    assert lease_of(native, f"{v3_side.root}/") == lease


@each_obstacle
def test_a_tree_that_cannot_move_gets_no_ttl(v3_side: Side, native: Client, heard: Heard, obstruct: Obstruct) -> None:
    make_directory(v3_side, None)
    obstruct(native, v3_side.root)
    for change in update, refresh:
        assert_ttl(change(v3_side.client, v3_side.root, HOUR), None)
    assert lease_of(native, f"{v3_side.root}/") == 0
    assert_warned(v3_side, heard, "stays with its keys")


@each_obstacle
def test_a_tree_that_cannot_move_goes_on_only_with_a_shorter_ttl(v3_side: Side, native: Client, heard: Heard, obstruct: Obstruct) -> None:
    client, root = v3_side.client, v3_side.root
    make_directory(v3_side, HOUR)
    obstruct(native, root)
    for change in update, refresh:
        with pytest.raises(v3_side.etcd.EtcdException) as caught:
            change(client, root, HOUR + 1)
        assert isinstance(caught.value.__cause__, Unsupported)
    assert heard == []
    for change in update, refresh:
        assert_ttl(change(client, root, HOUR // 2), HOUR)
    assert_warned(v3_side, heard, "keeps its longer TTL")


def test_a_tree_that_is_too_large_does_not_lose_its_ttl_silently(v3_side: Side, native: Client) -> None:
    make_directory(v3_side, HOUR)
    fill(native, v3_side.root)
    with pytest.raises(v3_side.etcd.EtcdException) as caught:
        update(v3_side.client, v3_side.root, None)
    assert isinstance(caught.value.__cause__, Unsupported)


class RivalOfEachRequest(bytearray):
    """Takes the place of a relay's record of requests, to write before each is passed on."""

    def __init__(self, write: Callable[[], object]) -> None:
        self._write = write

    def __iadd__(self, data: Any) -> Self:
        self._write()
        return self


@pytest.mark.parametrize(("old", "new"), [(None, HOUR), (DAY, HOUR), (HOUR, DAY)])
def test_a_change_that_loses_to_writers_follows_the_same_rule(v3_side: Side, relay_to: Any, old: int | None, new: int) -> None:
    make_directory(v3_side, old)
    relay = relay_to(v3_side)
    relay.requests = RivalOfEachRequest(lambda: v3_side.client.write(v3_side.key, "busy"))
    client = v3_side.connect(port=relay.port)
    if old is not None and new > old:
        with pytest.raises(v3_side.etcd.EtcdConnectionFailed) as caught:
            update(client, v3_side.root, new)
        assert isinstance(caught.value.cause, EndpointError)
    else:
        assert_ttl(update(client, v3_side.root, new), old)


def test_the_directory_is_found_below_a_root(v3_side: Side, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("ETCD_CLIENT_SETTINGS", f"v3_root={v3_side.root}/;keys_prefix=/v2/keys/app;namespace=other")
    client = v3_side.connect()
    client.write("/service", None, dir=True, ttl=DAY)
    client.write("service//./port", "80", ttl=DAY)
    assert_ttl(client.write("service//./host", "a", ttl=2 * DAY), None)
    assert_ttl(update(client, "/service/", HOUR), DAY)
    assert v3_side.client.read(f"{v3_side.root}/app/service/host").value == "a"
