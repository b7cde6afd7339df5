"""Leases, also after their end."""

import grpc
import pytest


def test_a_lease_counts_whole_seconds(client):
    lease = client.lease(600, 42)
    client.put("a", "1", lease=42)
    (renewal,) = lease.refresh()
    assert (lease.id, lease.ttl, lease.granted_ttl, list(lease.keys), renewal.ID, renewal.TTL) == (42, 600, 600, [b"a"], 42, 600)
    assert 0 < lease.remaining_ttl <= 600
    assert {type(number) for number in (lease.ttl, lease.granted_ttl, lease.remaining_ttl, renewal.TTL)} == {int}


def test_a_ttl_of_zero_gets_the_minimum(client):
    assert client.lease(0).ttl == client.lease(1).ttl > 0


def test_an_ended_lease_answers_without_an_error(client):
    lease = client.lease(600)
    client.put("a", "1", lease)
    assert lease.revoke() is None
    assert client.get("a") == (None, None)
    assert [response.TTL for response in lease.refresh()] == [0]
    assert (lease.remaining_ttl, lease.granted_ttl, list(lease.keys)) == (-1, 0, [])


def test_an_ended_lease_cannot_be_used_or_revoked(client):
    for call in lambda: client.put("a", "1", lease=43), lambda: client.revoke_lease(43):
        with pytest.raises(grpc.RpcError) as refusal:
            call()
        assert (refusal.value.code(), refusal.value.details()) == (grpc.StatusCode.NOT_FOUND, "etcdserver: requested lease not found")


def test_an_id_is_granted_once(client, etcd3):
    client.lease(600, lease_id=44)
    with pytest.raises(etcd3.exceptions.PreconditionFailedError):
        client.lease(600, lease_id=44)


def test_difference_the_header_of_a_lease_is_empty(client, either):
    lease, revision = client.lease(600), client.put("a", "1").header.revision
    assert lease.refresh()[0].header.revision == client.get_lease_info(lease.id).header.revision == either(original=revision, layer=0)
