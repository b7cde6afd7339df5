"""The public names, the settings, and what a client tells about its cluster."""

import inspect
import ssl
import subprocess
from types import SimpleNamespace

import dns.name
import dns.resolver
import etcd as original
import etcd.auth
import pytest
from libetcd_client.compat import etcd as layer
from libetcd_client.compat.etcd import _hosts


def classes_of(module):
    return {name: one for name, one in vars(module).items() if inspect.isclass(one) and one.__module__.partition(".")[0] == "etcd"}


def parameters(function):
    return [(one.name, one.kind, one.default) for one in inspect.signature(function).parameters.values()]


@pytest.mark.parametrize("path", ["", "client", "lock", "auth"])
def test_the_layer_has_every_public_name_with_its_bases_and_parameters(path):
    old_module, new_module = (getattr(package, path) if path else package for package in (etcd, layer))
    assert classes_of(old_module)
    for name, old in classes_of(old_module).items():
        new = getattr(new_module, name)
        assert [base.__name__ for base in new.__mro__] == [base.__name__ for base in old.__mro__]
        for member, value in vars(old).items():
            if member == "__init__" or not member.startswith("_"):
                assert hasattr(new, member), member
                assert not inspect.isfunction(value) or parameters(getattr(new, member)) == parameters(value)


def test_the_codes_have_the_same_exceptions():
    old, new = ({code: kind.__name__ for code, kind in one.EtcdError.error_exceptions.items()} for one in (original, layer))
    assert old == new


@pytest.mark.parametrize("package", [pytest.param(original, marks=pytest.mark.long), layer])
def test_the_defaults(package):
    client = package.Client()  # it sends nothing
    assert (client.base_uri, client.host, client.port, client.protocol) == ("http://127.0.0.1:4001", "127.0.0.1", 4001, "http")
    assert (client.read_timeout, client.allow_redirect, client.lock_prefix, client.key_endpoint) == (60, True, "/_locks", "/v2/keys")
    with pytest.raises(NotImplementedError):
        client.get_lock()


@pytest.mark.parametrize(
    ("arguments", "words"),
    [
        ({"username": "alone"}, "pass both"),
        ({"password": "alone"}, "pass both"),
        ({"protocol": "https", "ca_cert": ""}, "empty"),
        ({"allow_redirect": "disabled"}, "True or False"),
    ],
)
def test_the_layer_refuses_a_doubtful_argument(arguments, words):
    with pytest.raises(layer.EtcdValueError, match=words):
        layer.Client(**arguments)


def test_the_layer_deletes_no_tree_for_a_doubtful_flag(v3_side):
    v3_side.client.write(v3_side.key, "a")
    with pytest.raises(layer.EtcdValueError, match="recursive"):
        v3_side.client.delete(v3_side.root, recursive="disabled")
    assert v3_side.key in v3_side.client


def test_the_members_and_versions(side):
    client = side.client
    assert client.machines == [side.server.url]
    assert client.members == {client.leader["id"]: client.leader}
    assert sorted(client.leader) == ["clientURLs", "id", "name", "peerURLs"]
    assert (client.leader["name"], client.leader["clientURLs"]) == ("test", [side.server.url])
    assert client.version.count(".") == 2
    assert client.cluster_version[0] in "23n"  # "not_decided" just after the start


def test_statistics_need_v2(side):
    for name, field in ("stats", "leaderInfo"), ("leader_stats", "followers"), ("store_stats", "getsSuccess"):
        if side.is_v3:
            with pytest.raises(side.etcd.EtcdException, match="v2"):
                getattr(side.client, name)
        else:
            assert field in getattr(side.client, name)


def test_only_the_original_makes_http_requests_for_its_caller(side):
    if side.is_original:
        assert side.client.api_execute("/version", "GET").status == 200
    else:
        with pytest.raises(NotImplementedError, match="no HTTP requests"):
            side.client.api_execute("/version", "GET")


def test_the_pool_takes_settings_but_only_that_of_the_original_requests(side):
    pool = side.client.http
    pool.connection_pool_kw["retries"] = 0
    assert (pool.connection_pool_kw.pop("ssl_version", None), pool.connection_pool_kw["retries"], pool.clear()) == (None, 0, None)
    assert side.client.write(side.key, "a").value == "a"
    if not side.is_original:
        with pytest.raises(NotImplementedError, match="no HTTP requests"):
            pool.request("GET", f"{side.client.base_uri}/version")
        pool.connection_pool_kw.update(cert_reqs="CERT_REQUIRED", assert_hostname=False)
        with pytest.raises(NotImplementedError, match="ca_certs"):
            pool.connection_pool_kw.update(ca_certs="authority.pem")


@pytest.mark.parametrize("call", ["read", "watch"])
def test_another_cluster_is_reported_once(side, call):
    side.client.write(side.key, "a")
    client = side.connect(expected_cluster_id="abc")
    with pytest.raises(side.etcd.EtcdClusterIdChanged):
        getattr(client, call)(side.key)
    assert client.read(side.key).value == "a"
    assert client.expected_cluster_id == side.client.expected_cluster_id != "abc"


def test_only_the_original_sees_the_cluster_in_a_refusal(side):
    with pytest.raises(side.etcd.EtcdClusterIdChanged if side.is_original else side.etcd.EtcdKeyNotFound):
        side.connect(expected_cluster_id="abc").read(side.key)


def test_only_the_original_applies_the_version_prefix_to_members(side):
    client = side.connect(version_prefix="/other")
    if side.is_original:
        with pytest.raises(side.etcd.EtcdException):
            client.members  # noqa: B018
    else:
        assert client.members == side.client.members


def test_the_proxy_of_the_environment_is_not_used(side, relay_to, monkeypatch):
    proxy = relay_to(side)
    for name in "http_proxy", "HTTP_PROXY":
        monkeypatch.setenv(name, f"http://127.0.0.1:{proxy.port}")
    for name in "no_proxy", "NO_PROXY":
        monkeypatch.delenv(name, raising=False)
    side.connect("0.0.0.0").write(side.key, "a")  # this machine, by an address that is not exempt as 127.0.0.1 is
    assert not proxy.requests


def test_the_hosts_come_from_the_srv_record(side, monkeypatch):
    def look_up(name, kind, **_):
        assert (name, kind) == ("_etcd._tcp.cluster.test", "SRV")
        return [SimpleNamespace(target=dns.name.from_text("127.0.0.1."), port=side.address[1])]

    for name in "query", "resolve":
        monkeypatch.setattr(dns.resolver, name, look_up)
    monkeypatch.setattr(_hosts, "discover_srv", None)
    assert side.connect("127.0.0.1", srv_domain="cluster.test", allow_reconnect=True, use_proxies=True).write(side.key, "a").value == "a"
    with pytest.raises(side.etcd.EtcdException, match=r"reconnect"):
        side.connect(srv_domain="cluster.test")


def test_the_layer_also_knows_the_srv_records_of_etcd(monkeypatch):
    def find_nothing(*_, **__):
        raise dns.resolver.NXDOMAIN

    monkeypatch.setattr(dns.resolver, "resolve", find_nothing)
    monkeypatch.setattr(_hosts, "discover_srv", lambda domain: (f"https://a.{domain}:1", f"http://b.{domain}:1"))
    assert _hosts.discover("https", "cluster.test") == ["https://a.cluster.test:1"]


def test_without_srv_records_the_layer_uses_only_a_host_that_was_given(monkeypatch):
    monkeypatch.setattr(_hosts, "discover", lambda *_: [])
    assert layer.Client("127.0.0.2", srv_domain="cluster.test").host == "127.0.0.2"  # it sends nothing
    with pytest.raises(layer.EtcdException, match="SRV records of cluster.test"):
        layer.Client(srv_domain="cluster.test")


@pytest.fixture(scope="module")
def certificates(tmp_path_factory):
    """An authority, and a certificate of it for both ends."""
    folder = tmp_path_factory.mktemp("certificates")
    new = "openssl req -x509 -nodes -days 2 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1"
    extensions = "-addext subjectAltName=IP:127.0.0.1 -addext basicConstraints=CA:FALSE"
    for options in (
        "-subj /CN=authority -keyout ca.key -out ca.pem -addext keyUsage=keyCertSign",
        f"-subj /CN=end -keyout end.key -out end.pem -CA ca.pem -CAkey ca.key {extensions}",
    ):
        subprocess.run(f"{new} {options}".split(), cwd=folder, check=True, capture_output=True)
    (folder / "both.pem").write_text((folder / "end.key").read_text() + (folder / "end.pem").read_text())
    return {name: str(folder / name) for name in ("ca.pem", "end.pem", "end.key", "both.pem")}


def test_both_ends_of_tls_are_verified(side, relay_to, certificates):
    authority, pair = certificates["ca.pem"], (certificates["end.pem"], certificates["end.key"])
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(*pair)
    context.load_verify_locations(authority)
    context.verify_mode = ssl.CERT_REQUIRED
    context.set_alpn_protocols(["http/1.1", "h2"])
    port = relay_to(side, context).port
    for cert in pair, certificates["both.pem"]:
        assert side.connect(port=port, protocol="https", ca_cert=authority, cert=cert).write(side.key, "a").value == "a"
    # The original leaves the first to urllib3, which has verified by default since 1.25.
    for settings in {"cert": pair}, {"ca_cert": authority}:
        with pytest.raises(side.etcd.EtcdConnectionFailed):
            side.connect(port=port, protocol="https", **settings).read(side.key)


def test_no_wait_outlasts_a_wrong_certificate(layer_side, relay_to, certificates):
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(certificates["both.pem"])
    client = layer_side.connect(port=relay_to(layer_side, context).port, protocol="https")
    lock = layer.Lock(client, "job")
    for wait in lambda: next(client.eternal_watch(layer_side.key)), lambda: lock._wait(None, 0, None):
        with pytest.raises(layer.EtcdConnectionFailed, match="certificate"):
            wait()
