"""Members and maintenance."""

import hashlib
import io

import grpc
import pytest
from libetcd_client import Client
from libetcd_client.testing import EtcdServer

from .outcomes import outcome
from .servers import ServerWith, port_of_our_own


def test_members_and_status(client, etcd, etcd_url):
    (member,), status, native = client.members, client.status(), etcd.maintenance.status()
    assert (member.id, member.name, list(member.client_urls)) == (int(native.member_id, 16), "test", [etcd_url])
    assert (status.leader.id, status.version, status.raft_term) == (member.id, native.version, native.raft_term)
    assert min(status.db_size, status.raft_index) > 0
    assert list(member.active_alarms) == []


def settled(client):
    """Old etcd can drop a member change that directly follows another, so a write comes between them."""
    client.put("settled", "")
    return client


def test_changes_of_members(connect):
    with EtcdServer() as server, port_of_our_own(listens=False) as moved, port_of_our_own(listens=False) as added:
        client = connect(server.url)
        next(client.members).update([moved])
        assert list(next(client.members).peer_urls) == [moved]
        with pytest.raises(grpc.RpcError) as refusal:
            settled(client).remove_member(0xABC)
        assert refusal.value.code() is grpc.StatusCode.NOT_FOUND
        member = settled(client).add_member([added])
        assert (member.id > 0, member.name, list(member.peer_urls), list(member.client_urls)) == (True, "", [added], [])


def test_a_snapshot_goes_to_any_file_object(client):
    client.put("a", "a value to find")
    assert client.defragment() is None
    file = io.BytesIO()
    client.snapshot(file)
    database, digest = file.getvalue()[:-32], file.getvalue()[-32:]
    assert b"a value to find" in database
    assert hashlib.sha256(database).digest() == digest


def test_difference_the_hash_covers_only_the_keys(client, etcd, either):
    assert (client.hash() == etcd.maintenance.hash_kv().hash) is either(original=False, layer=True)


def test_difference_alarms(connect, etcd3, either):
    with ServerWith("--quota-backend-bytes=500000") as server:
        client = connect(server.url)
        member = next(client.members)

        def fill():
            assert outcome(lambda: client.put("a", bytes(600_000))) == "RpcError"
            alarms = client.list_alarms(alarm_type="no space")
            assert [(alarm.member_id, alarm.alarm_type) for alarm in alarms] == [(member.id, etcd3.etcdrpc.NOSPACE)]

        fill()
        assert client.disarm_alarm(member.id ^ 1) == []
        assert [alarm.member_id for alarm in client.disarm_alarm(member.id)] == [member.id]
        fill()
        assert len(client.disarm_alarm()) == either(original=0, layer=1)
        with Client(server.url) as native:
            assert len(native.maintenance.alarms()) == either(original=1, layer=0)
        assert outcome(lambda: len(client.create_alarm())) == either(original=1, layer="NotImplementedError")
