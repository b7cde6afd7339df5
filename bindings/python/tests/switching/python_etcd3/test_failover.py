"""Several members, which only the layer can name."""

import queue
from ipaddress import ip_address
from urllib.parse import urlsplit

import pytest
from libetcd_client.compat import etcd3

from .servers import PATIENCE, cluster, port_of_our_own


def endpoints(*urls):
    return [etcd3.Endpoint(address.hostname, address.port, secure=False) for address in map(urlsplit, urls)]


def test_calls_watches_and_locks_outlive_their_member():
    with cluster(3) as servers, etcd3.client([server.url for server in servers], timeout=PATIENCE) as client:
        # The cluster's own election is not the subject, so a follower dies.
        while (doomed := client.get_response("k").header.member_id) == client.status().leader.id:
            survivor = next(member for member in client.members if member.id != doomed)
            client.native.maintenance.move_leader(f"{survivor.id:x}", timeout=PATIENCE)
        in_use = client.endpoint_in_use.url
        assert [member.client_urls for member in client.members if member.id == doomed] == [[in_use]]
        arguments = queue.Queue()
        client.add_watch_callback("k", arguments.put)
        events, _ = client.watch("k")
        with client.lock("job", 600) as lock:
            next(server for server in servers if server.url == in_use).stop()
            assert client.get_response("k").header.member_id != doomed
            client.put("k", "after")
            assert next(events).value == arguments.get(timeout=PATIENCE).events[0].value == b"after"
            assert (lock.is_acquired(), lock.refresh()[0].TTL) == (True, 600)
        assert client.endpoint_in_use.url != in_use
        assert client.defragment() is None


@pytest.mark.parametrize(("failover", "kind"), [(True, "NoServerAvailableError"), (False, "ConnectionFailedError")])
def test_a_call_fails_only_when_every_endpoint_has(etcd_server, etcd_url, failover, kind):
    with port_of_our_own(listens=False) as dead, etcd3.MultiEndpointEtcd3Client(endpoints(dead, etcd_url), failover=failover) as client:
        client.put("a", "1")
        assert client.endpoint_in_use is client.endpoints[urlsplit(etcd_url).netloc]
        etcd_server.stop()
        with pytest.raises(getattr(etcd3.exceptions, kind)):
            client.get("a")
        etcd_server.start()
        assert client.get("a")[0] == b"1"


@pytest.mark.parametrize(
    ("host", "urls"),
    [
        ("a", ["http://a:7"]),
        (ip_address("127.0.0.1"), ["http://127.0.0.1:7"]),
        ([ip_address("::1")], ["http://[::1]:7"]),
        ("a,b:8", ["http://a:7", "http://b:8"]),
        (("https://a:8/", "https://b"), ["https://a:8", "https://b:7"]),
        ("::1,[::2],[::3]:8", ["http://[::1]:7", "http://[::2]:7", "http://[::3]:8"]),
        ("ipv4:127.0.0.1:8,127.0.0.2", ["http://127.0.0.1:8", "http://127.0.0.2:7"]),
        ("dns:///a", ["http://a:7"]),
        ("dns:8", ["http://dns:8"]),
        ("unix:///folder/socket", ["unix:///folder/socket:7"]),
    ],
)
def test_the_forms_of_host(host, urls):
    with etcd3.client(host, "7") as client:  # which does not connect
        assert [endpoint.url for endpoint in client.endpoints.values()] == urls


@pytest.mark.parametrize("host", ["", "a,", "a, b", [], "http://user:secret@a", "a/v3", "http://a,https://b"])
def test_a_wrong_host(host):
    with pytest.raises(ValueError, match="address|no endpoint|differ") as refusal:
        etcd3.client(host)
    assert "secret" not in str(refusal.value)
