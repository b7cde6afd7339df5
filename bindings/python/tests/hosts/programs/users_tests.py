"""A user's tests, which test_fixtures.py runs in this order. Some check what the one before has left."""

import asyncio
import os
from collections.abc import Iterator
from typing import Any

import pytest
from libetcd_client import AsyncClient, Client, Closed, ClusterError
from libetcd_client.testing import EtcdServer, EtcdSettings

left: dict[str, Any] = {}


def keys(client: Client) -> list[bytes]:
    return [kv.key for kv in client.kv.get("", from_key=True)]


@pytest.fixture(scope="module")
def whole(etcd_server: EtcdServer) -> Iterator[Client]:
    with Client(etcd_server.url) as client:
        client.kv.put("outside", "of every namespace")
        yield client


def test_needs_no_etcd() -> None:
    pass


def test_leaves_the_server_stopped(etcd_server: EtcdServer) -> None:
    etcd_server.stop()


def test_a_wider_fixture_finds_it_running(whole: Client) -> None:
    assert keys(whole) == [b"outside"]


def test_leaves_keys_a_lock_and_a_stopped_server(etcd: Client, etcd_server: EtcdServer) -> None:
    assert keys(etcd) == []
    etcd.kv.put("k", "v")
    etcd.kv.put(b"\xff", "v")
    etcd.set("/directory/k", "v")
    assert etcd.kv.get("/directory/k").value == b"v"
    left.update(client=etcd, lock=etcd.lock("job"))
    etcd_server.stop()
    with pytest.raises(ClusterError):
        etcd.kv.get("k")


def test_all_that_is_gone(etcd: Client, whole: Client) -> None:
    assert keys(whole) == [b"outside"]
    assert whole.leases.list() == []
    assert not etcd.get("/").node.nodes
    with pytest.raises(Closed):
        left["client"].kv.get("k")


def test_other_clients_share_the_namespace(etcd: Client, etcd_settings: EtcdSettings) -> None:
    async def write() -> None:
        async with AsyncClient(**etcd_settings) as client:
            await client.kv.put("k", "v")
            await client.set("/k", "v")

    asyncio.run(write())
    assert keys(etcd) == [b"/k", b"k"]
    left["open"] = Client(**etcd_settings)


def test_a_client_of_an_earlier_test_writes_elsewhere(etcd: Client, whole: Client) -> None:
    with left["open"] as earlier:
        earlier.kv.put("late", "v")
    assert keys(etcd) == []
    whole.leases.grant(600)


@pytest.fixture
def seeded(etcd: Client) -> None:
    etcd.kv.put("seed", "v")


def test_code_with_its_own_client_sees_the_same_keys(seeded: None, etcd: Client, etcd_url: str) -> None:
    with Client(etcd_url) as from_url, Client.from_env() as from_env:
        assert from_url.leases.list() == []
        from_url.kv.put("url", "v")
        from_env.kv.put("env", "v")
        assert keys(etcd) == keys(from_url) == [b"env", b"seed", b"url"]


def test_its_keys_and_variables_are_gone(whole: Client) -> None:
    assert keys(whole) == []
    assert os.environ["ETCDCTL_CACERT"].endswith("missing.pem")


def test_closes_the_client_itself(etcd: Client) -> None:
    etcd.close()


def test_is_the_last_and_stops_the_server(etcd: Client, etcd_url: str, etcd_server: EtcdServer) -> None:
    etcd_server.stop()
