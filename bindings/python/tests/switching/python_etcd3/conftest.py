"""A test that takes `etcd3`, `connect` or `client` runs twice: on python-etcd3 from PyPI, and on the layer."""

import os
from contextlib import ExitStack
from urllib.parse import urlsplit

import pytest

from .packages import layer, original
from .servers import PATIENCE


@pytest.fixture(autouse=True)
def _without_proxies(monkeypatch):
    """gRPC would send calls for the loopback address to them."""
    for name in [name for name in os.environ if name.lower().endswith("_proxy")]:
        monkeypatch.delenv(name)


def pytest_itemcollected(item):
    # The original's watch thread dies of a ValueError when its client is closed.
    item.add_marker(pytest.mark.filterwarnings("ignore:Exception in thread etcd3_watch_[0-9a-f]{8}"))
    item.add_marker(pytest.mark.filterwarnings("ignore:.*please update etcd3.locks:DeprecationWarning"))


@pytest.fixture(params=[pytest.param(original, marks=pytest.mark.long), layer], ids=["original", "layer"])
def etcd3(request):
    return request.param


@pytest.fixture
def either(etcd3):
    """States both results of a difference, and returns the one for this run."""
    return lambda **results: results["layer" if etcd3 is layer else "original"]


@pytest.fixture
def connect_with(etcd_url):
    """Makes clients of a package, by default for the emptied server, and closes them after the test."""
    with ExitStack() as clients:

        def connect(package, url=etcd_url, **options):
            address = urlsplit(url)
            return clients.enter_context(package.client(address.hostname, address.port, **{"timeout": PATIENCE, **options}))

        yield connect


@pytest.fixture
def connect(connect_with, etcd3):
    return lambda *url, **options: connect_with(etcd3, *url, **options)


@pytest.fixture
def client(connect):
    return connect()


@pytest.fixture
def layer_client(connect_with):
    return connect_with(layer)
