"""TLS and users."""

import shutil
import subprocess

import grpc
import pytest
from libetcd_client import Client, InvalidArgument

from .outcomes import outcome
from .packages import layer
from .servers import PATIENCE, ServerWith

NAME = [("grpc.ssl_target_name_override", "server.test"), ("grpc.keepalive_time_ms", 60_000)]


@pytest.fixture(scope="module")
def pem(tmp_path_factory):
    folder = tmp_path_factory.mktemp("pem")

    def make(name, *options):
        key = "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-keyout", f"{name}.key"
        command = ["openssl", "req", "-x509", *key, "-subj", f"/CN={name}", "-out", f"{name}.crt", *options]
        subprocess.run(command, cwd=folder, check=True, capture_output=True)

    make("ca")
    make("stranger")
    for name in "server", "client":
        extensions = "-addext", "basicConstraints=CA:FALSE", "-addext", f"subjectAltName=DNS:{name}.test"
        make(name, "-CA", "ca.crt", "-CAkey", "ca.key", *extensions)
    return folder


@pytest.fixture(scope="module")
def tls_url(pem):
    files = f"--cert-file={pem}/server.crt", f"--key-file={pem}/server.key", f"--trusted-ca-file={pem}/ca.crt"
    with ServerWith(*files, "--client-cert-auth", scheme="https") as server:
        yield server.url


@pytest.fixture(scope="module")
def login_url(pem):
    """With TLS, without which today's gRPC does not let the original log in."""
    with ServerWith(f"--cert-file={pem}/server.crt", f"--key-file={pem}/server.key", "--bcrypt-cost=4", scheme="https") as server:
        with Client(server.url, ca_file=pem / "ca.crt", server_name="server.test", protocol=3, request_timeout=PATIENCE) as client:
            for user in "root", "guest":
                client.auth.add_user(user, f"secret of {user}")
            client.auth.enable()
        yield server.url


@pytest.fixture
def log_in(connect, login_url, pem):
    return lambda user, password: connect(login_url, ca_cert=pem / "ca.crt", grpc_options=NAME, user=user, password=password)


def test_the_files_are_read_when_the_client_is_made(connect, tls_url, pem, tmp_path):
    copy = shutil.copytree(pem, tmp_path / "pem")
    client = connect(tls_url, ca_cert=copy / "ca.crt", cert_cert=f"{copy}/client.crt", cert_key=f"{copy}/client.key", grpc_options=NAME)
    shutil.rmtree(copy)
    assert (client.uses_secure_channel, client.get("a")) == (True, (None, None))
    with pytest.raises(FileNotFoundError):
        connect(tls_url, ca_cert=copy / "ca.crt")


def test_the_server_is_verified(connect, tls_url, pem):
    mine = {"cert_cert": pem / "client.crt", "cert_key": pem / "client.key"}
    wrong_authority = connect(tls_url, ca_cert=pem / "stranger.crt", grpc_options=NAME, **mine)
    wrong_name = connect(tls_url, ca_cert=pem / "ca.crt", **mine)
    assert outcome(lambda: wrong_authority.get("a")) == outcome(lambda: wrong_name.get("a")) == "ConnectionFailedError"


def test_half_a_pair_is_refused(connect, pem):
    with pytest.raises(ValueError, match="cert_key"):
        connect(ca_cert=pem / "ca.crt", cert_cert=pem / "client.crt")
    with pytest.raises(Exception, match="user and password"):
        connect(user="root")


def test_difference_a_certificate_never_goes_with_plain_text(connect, pem, either):
    result = outcome(lambda: connect(cert_cert=pem / "client.crt", cert_key=pem / "client.key").uses_secure_channel)
    assert result == either(original=False, layer="ValueError")


def test_endpoints_with_tls(tls_url, pem, etcd_url):
    creds = layer.MultiEndpointEtcd3Client.get_secure_creds(pem / "ca.crt", pem / "client.key", pem / "client.crt")
    host, port = tls_url.removeprefix("https://").split(":")
    endpoint = layer.Endpoint(host, port, creds=creds, opts=NAME)
    with layer.MultiEndpointEtcd3Client([endpoint]) as client:
        assert client.get("a") == (None, None)
    with pytest.raises(ValueError, match="differ in TLS"):
        layer.MultiEndpointEtcd3Client([endpoint, layer.Endpoint(host, port, secure=False)])
    with pytest.raises(TypeError, match="get_secure_creds"):
        layer.Endpoint(host, port, creds=grpc.ssl_channel_credentials())
    with pytest.raises(ValueError, match="without TLS"):
        layer.client(etcd_url, ca_cert=pem / "ca.crt")


def test_a_key_in_one_file_with_its_certificate_is_not_shown(pem, tmp_path):
    both = tmp_path / "both.pem"
    both.write_bytes((pem / "client.crt").read_bytes() + (pem / "client.key").read_bytes())
    assert "PRIVATE" not in repr(layer.MultiEndpointEtcd3Client.get_secure_creds(both, both, both))


def test_an_empty_file_is_refused(tmp_path):
    (tmp_path / "ca.pem").touch()
    with pytest.raises(InvalidArgument, match="its file is empty"):
        layer.client("127.0.0.1", 1, ca_cert=tmp_path / "ca.pem")


def test_a_login_may_be_bytes(log_in):
    assert log_in(b"root", b"secret of root").get("missing") == (None, None)


def test_difference_a_login_is_not_needed(connect, either):
    result = outcome(lambda: connect(user="root", password="unused").get("a"))
    assert result == either(original="RpcError", layer=(None, None))


def test_a_wrong_password_shows_when_the_client_is_made(log_in):
    with pytest.raises(grpc.RpcError) as refusal:
        log_in("root", "a wrong secret")
    assert refusal.value.code() is grpc.StatusCode.INVALID_ARGUMENT
    assert "a wrong secret" not in str(refusal.value)


def test_permissions(log_in):
    root, guest = (log_in(user, f"secret of {user}") for user in ("root", "guest"))
    events, _ = root.watch("a")
    root.put("a", "1")
    assert next(events).value == b"1"
    with pytest.raises(grpc.RpcError) as refusal:
        guest.get("a")
    assert refusal.value.code() is grpc.StatusCode.PERMISSION_DENIED


def test_difference_a_refused_watch_raises(log_in, either):
    guest = log_in("guest", "secret of guest")
    assert outcome(lambda: guest.add_watch_callback("a", print)) == either(original=-1, layer="RpcError")


def test_the_variable_adds_a_certificate_but_no_trust(connect_with, tls_url, pem, monkeypatch):
    monkeypatch.setenv("ETCD_CLIENT_SETTINGS", f"ca_file={pem}/ca.crt;cert_file={pem}/client.crt;key_file={pem}/client.key")
    connect_with(layer, tls_url, ca_cert=pem / "ca.crt", grpc_options=NAME).get("a")
    with pytest.raises(layer.exceptions.ConnectionFailedError):
        connect_with(layer, tls_url, ca_cert=pem / "stranger.crt", grpc_options=NAME).get("a")
    monkeypatch.setenv("ETCD_CLIENT_SETTINGS", f"endpoints={tls_url.replace('https', 'http')}")
    with layer.client(ca_cert=pem / "ca.crt") as client:
        assert client.native.endpoints == ("https://localhost:2379",)
