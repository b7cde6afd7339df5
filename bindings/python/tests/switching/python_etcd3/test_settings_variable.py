"""ETCD_CLIENT_SETTINGS overrides the layer's defaults, and not the program's arguments."""

import pytest

from .packages import layer

VARIABLE = "ETCD_CLIENT_SETTINGS"


def test_the_settings_reach_etcd(layer_client, connect_with, monkeypatch):
    monkeypatch.setenv(VARIABLE, "namespace=app/;protocol=v2")
    client = connect_with(layer)
    client.put("a", "1")
    assert layer_client.get("app/a")[0] == b"1"
    assert client.native.protocol == 3


def test_an_argument_wins_even_if_it_equals_the_default(etcd_url, monkeypatch):
    monkeypatch.setenv(VARIABLE, f"endpoints={etcd_url};request_timeout=1m")
    with layer.client() as client:
        assert (client.native.endpoints, client.timeout) == ((etcd_url,), 60)
        client.put("a", "1")
    with layer.client("localhost", timeout=5) as client:
        assert (client.native.endpoints, client.timeout) == (("http://localhost:2379",), 5)


def test_a_bad_pair_makes_no_client(connect_with, monkeypatch):
    monkeypatch.setenv(VARIABLE, "batch_reads=perhaps")
    with pytest.raises(ValueError, match=f"{VARIABLE}: batch_reads: must be true or false"):
        connect_with(layer)
