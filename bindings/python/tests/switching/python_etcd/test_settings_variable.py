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
@pytest.mark.parametrize(
    ("pair", "options", "is_fresh"),
    [("", {}, True), ("", {"quorum": None}, True), ("", {"quorum": False}, False), ("quorum_reads=false", {}, False)],
)
def test_a_read_is_local_only_on_request(layer_side, relay_to, monkeypatch, pair, options, is_fresh):
    monkeypatch.setenv(VARIABLE, f"protocol=v2;{pair}")
    relay = relay_to(layer_side)
    layer_side.connect(port=relay.port).read("/", **options)
    assert (b"quorum=true" in relay.requests) is is_fresh


def test_only_the_variable_lets_a_set_be_sent_again(v3_side, monkeypatch):
    assert "resend_sets = false" in v3_side.connect(allow_reconnect=True)._native.describe_settings()
    monkeypatch.setenv(VARIABLE, "resend_sets=true")
    assert "resend_sets = true" in v3_side.connect(allow_reconnect=False)._native.describe_settings()


def test_an_argument_wins_even_if_it_equals_the_default(v3_side, monkeypatch):
    monkeypatch.setenv(VARIABLE, f"endpoints=127.0.0.1:{v3_side.address[1]};request_timeout=1m30.5s")
    client = etcd.Client()
    assert (client.base_uri, client.read_timeout) == (v3_side.server.url, 90.5)
    assert client.write(v3_side.key, "a").value == "a"
    client = etcd.Client(port=4001, read_timeout=60)
    assert (client.base_uri, client.read_timeout) == ("http://127.0.0.1:4001", 60)
    assert etcd.Client(protocol="https").base_uri == "https://127.0.0.1:4001"


def test_a_flag_wins_even_if_it_equals_the_default(v3_side, monkeypatch):
    pair = "max_redirects = 0"
    monkeypatch.setenv(VARIABLE, pair)
    assert pair in v3_side.connect()._native.describe_settings()
    assert pair not in v3_side.connect(allow_redirect=True)._native.describe_settings()


def test_a_login_is_never_mixed(v3_side, monkeypatch):
    monkeypatch.setenv(VARIABLE, "username=ann;password=hush")
    assert "username = ann" in v3_side.connect()._native.describe_settings()
    assert "username = bob" in v3_side.connect(username="bob", password="b")._native.describe_settings()
    with pytest.raises(etcd.EtcdValueError, match="pass both"):
        v3_side.connect(username="bob")


@pytest.mark.parametrize("pair", ["protocol=hush", "v3_rot=/hush", "insecure_skip_verify=true"])
def test_a_bad_pair_makes_no_client(v3_side, monkeypatch, pair):
    monkeypatch.setenv(VARIABLE, pair)
    with pytest.raises(etcd.EtcdValueError, match=f"{VARIABLE}: .*{pair.partition('=')[0]}") as caught:
        v3_side.connect()
    assert "hush" not in str(caught.value)
