"""ETCD_CLIENT_SETTINGS overrides the layer's defaults, and not the program's arguments."""

import pytest
from libetcd_client.compat import etcd
from libetcd_client.compat.etcd._new_keys import NewKeys

VARIABLE = "ETCD_CLIENT_SETTINGS"


def test_the_settings_reach_etcd(v3_side, monkeypatch):
    monkeypatch.setenv(VARIABLE, f"v3_root={v3_side.root}\r\nnew_keys_as_set=yes\r\n")
    client = v3_side.connect()
    written = client.write("/key", "a")
    assert v3_side.client.read(v3_side.key).value == "a"
    assert client.watch("/key", index=written.modifiedIndex).action == "set"


def test_a_choice_about_new_keys_ends_the_warning(v3_side, monkeypatch, caplog):
    monkeypatch.setattr(NewKeys, "_has_warned", False)
    monkeypatch.setenv(VARIABLE, "new_keys_as_set=false")
    client = v3_side.connect()
    assert client.watch(v3_side.key, index=client.write(v3_side.key, "a").modifiedIndex).action == "create"
    assert "ETCD_NEW_KEYS_AS_SET" not in caplog.text


@pytest.mark.parametrize("layer_side", ["v2"], indirect=True)
def test_quorum_reads_apply_to_a_plain_read(layer_side, relay_to, monkeypatch):
    monkeypatch.setenv(VARIABLE, "quorum_reads=true;protocol=v2")
    relay = relay_to(layer_side)
    layer_side.connect(port=relay.port).read("/")
    assert b"quorum=true" in relay.requests


def test_an_argument_wins_even_if_it_equals_the_default(v3_side, monkeypatch):
    monkeypatch.setenv(VARIABLE, f"endpoints=['127.0.0.1:{v3_side.address[1]}'];request_timeout=1m30.5s")
    client = etcd.Client()
    assert (client.base_uri, client.read_timeout) == (v3_side.server.url, 90.5)
    assert client.write(v3_side.key, "a").value == "a"
    client = etcd.Client(port=4001, read_timeout=60)
    assert (client.base_uri, client.read_timeout) == ("http://127.0.0.1:4001", 60)
    assert etcd.Client(protocol="https").base_uri == "https://127.0.0.1:4001"


@pytest.mark.parametrize(
    ("arguments", "pair"), [({"allow_reconnect": False}, "resend_sets = true"), ({"allow_redirect": True}, "max_redirects = 0")]
)
def test_a_flag_wins_even_if_it_equals_the_default(v3_side, monkeypatch, arguments, pair):
    monkeypatch.setenv(VARIABLE, pair)
    assert pair in v3_side.connect()._native.describe_settings()
    assert pair not in v3_side.connect(**arguments)._native.describe_settings()


def test_a_login_is_never_mixed(v3_side, monkeypatch):
    monkeypatch.setenv(VARIABLE, "username=ann;password=hush")
    assert "username = ann" in v3_side.connect()._native.describe_settings()
    assert "username = bob" in v3_side.connect(username="bob", password="b")._native.describe_settings()
    assert "password" not in v3_side.connect(username="bob")._native.describe_settings()


@pytest.mark.parametrize("pair", ["protocol=hush", "v3_rot=/hush", "insecure_skip_verify=true"])
def test_a_bad_pair_makes_no_client(v3_side, monkeypatch, pair):
    monkeypatch.setenv(VARIABLE, pair)
    with pytest.raises(etcd.EtcdValueError, match=f"{VARIABLE}: .*{pair.partition('=')[0]}") as caught:
        v3_side.connect()
    assert "hush" not in str(caught.value)
