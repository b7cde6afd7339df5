"""A test with the fixture `side` runs three times: on the original over v2, and on the layer over v2 and over v3."""

import secrets
from urllib.parse import urlsplit

import etcd as original
import pytest
from libetcd_client.compat import etcd as layer
from libetcd_client.testing import EtcdServer

from tests.relay import Relay

# The original's version is pinned, so no change of ours can break the tests that run on it alone.
SIDES = [pytest.param("original", marks=pytest.mark.long), "v2", "v3"]


class Side:
    """One implementation on one server, with a directory that no other test uses."""

    def __init__(self, name, server):
        self.is_original, self.is_v3 = name == "original", name == "v3"
        self.etcd = original if self.is_original else layer
        self.server = server
        self.address = "127.0.0.1", urlsplit(server.url).port
        self.root = f"/{secrets.token_hex(8)}"
        self.key = f"{self.root}/key"
        self.client = self.connect()

    def delete_marker(self, key):
        """Only the request that deletes the key contains it. Over v3 that is the key of a comparison, with its tag and length."""
        return f"\x1a{chr(len(key))}{key}" if self.is_v3 else "DELETE"

    def connect(self, host="127.0.0.1", port=None, **settings):
        return self.etcd.Client(host, port or self.address[1], lock_prefix=f"{self.root}/_locks", **settings)


@pytest.fixture(scope="session")
def v2_server():
    with EtcdServer("etcd-with-v2") as server:
        yield server


@pytest.fixture(scope="session")
def v3_server():
    """Not the plugin's, on which the leases of other tests expire and so use up indexes."""
    with EtcdServer() as server:
        yield server


def _side(request, name):
    return Side(name, request.getfixturevalue("v3_server" if name == "v3" else "v2_server"))


@pytest.fixture(params=SIDES)
def side(request):
    return _side(request, request.param)


@pytest.fixture(params=["v2", "v3"])
def layer_side(request):
    return _side(request, request.param)


@pytest.fixture
def v3_side(request):
    return _side(request, "v3")


@pytest.fixture(params=SIDES)
def private_side(request):
    """For a test that changes users."""
    with EtcdServer("etcd" if request.param == "v3" else "etcd-with-v2") as server:
        yield Side(request.param, server)


@pytest.fixture(params=["original first", "layer first"])
def old_and_new(request, v2_server):
    """Both implementations on one directory of one v2 store."""
    first, second = (Side(name, v2_server) for name in (("original", "v2") if request.param == "original first" else ("v2", "original")))
    second.root, second.key = first.root, first.key
    second.client = second.connect()
    return first, second


@pytest.fixture
def relay_to():
    relays = []

    def make(side, tls=None):
        relays.append(Relay(side.address, tls))
        return relays[-1]

    yield make
    for relay in relays:
        relay.close()
