"""The TTL of a directory. Where v3 cannot keep a TTL, the write raises and changes nothing."""

from collections.abc import Callable
from typing import Any

import pytest
from libetcd_client import Unsupported

from tests.switching.python_etcd.conftest import Side
from tests.switching.python_etcd.support import PATIENCE

HOUR = 3600
DAY = 24 * HOUR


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


def assert_refused_over_v3(side: Side, call: Callable[[], Any], ttl: int) -> None:
    def tree() -> list[tuple[str, int, bool]]:
        return [(one.key, one.modifiedIndex, bool(one.ttl)) for one in side.client.read(side.root, recursive=True).get_subtree()]

    if not side.is_v3:
        assert_ttl(call(), ttl)
        return
    before = tree()
    with pytest.raises(side.etcd.EtcdException) as caught:
        call()
    assert isinstance(caught.value.__cause__, Unsupported)
    assert tree() == before


each_change = pytest.mark.parametrize("change", [update, refresh])
Change = Callable[[Any, str, int], Any]


def test_a_ttl_is_given_refreshed_changed_and_removed(side: Side) -> None:
    client, root = side.client, side.root
    made = client.write(root, None, dir=True, prevExist=False, ttl=HOUR)
    client.write(side.key, "a")
    results = [made, refresh(client, root, HOUR), update(client, root, DAY), client.read(root), update(client, root, None)]
    assert [one.action for one in results] == ["create", "update", "update", "get", "update"]
    for result, ttl in zip(results, [HOUR, HOUR, DAY, DAY, None]):
        assert result.dir
        assert_ttl(result, ttl)
    assert_ttl(client.read(side.key), None)


def test_a_directory_expires_with_its_keys_in_one_event(side: Side) -> None:
    make_directory(side, HOUR)
    side.client.write(side.key, "a")
    index = update(side.client, side.root, 1).modifiedIndex
    event = side.client.watch(side.root, index=index + 1, recursive=True, timeout=PATIENCE)
    assert (event.action, event.key) == ("expire", side.root)
    assert side.root not in side.client


def test_a_key_with_a_longer_ttl_than_its_directory(side: Side) -> None:
    client, key = side.client, side.key
    make_directory(side, HOUR)
    assert_refused_over_v3(side, lambda: client.write(key, "a", ttl=DAY), DAY)
    assert_refused_over_v3(side, lambda: client.write(f"{side.root}/queue", "a", ttl=DAY, append=True), DAY)
    client.write(key, "a", ttl=HOUR // 2)
    assert_refused_over_v3(side, lambda: client.refresh(key, DAY), DAY)


def test_a_directory_with_a_ttl_inside_another(side: Side) -> None:
    make_directory(side, DAY)
    assert_refused_over_v3(side, lambda: side.client.write(side.key, None, dir=True, ttl=HOUR), HOUR)


@each_change
@pytest.mark.parametrize("old_ttl", [None, 2 * DAY])
def test_a_directory_with_a_shorter_ttl_than_a_key_in_it(side: Side, change: Change, old_ttl: int | None) -> None:
    make_directory(side, old_ttl)
    side.client.write(side.key, "a", ttl=DAY)
    assert_refused_over_v3(side, lambda: change(side.client, side.root, HOUR), HOUR)
