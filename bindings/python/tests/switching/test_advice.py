"""The exceptions of both layers keep the library's error, with its advice and outcome."""

import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.parse import urlsplit

import pytest
from libetcd_client import Client, Error, Outcome
from libetcd_client.compat import etcd, etcd3

from .python_etcd3.servers import PATIENCE, ServerWith, port_of_our_own


@pytest.fixture(params=["etcd", "etcd3"])
def cause_of_write(request):
    """Returns the library's error for a write that fails, whose whole message the exception must have."""

    def write(port, user, password):
        if request.param == "etcd":
            etcd.Client("127.0.0.1", port, username=user, password=password).write("/dir/key", "a")
        else:
            with etcd3.client("127.0.0.1", port, timeout=PATIENCE, user=user, password=password) as client:
                client.put("/dir/key", "a")

    def cause_of(url, user=None, password=None):
        with pytest.raises((etcd.EtcdException, etcd3.Etcd3Exception, etcd3.exceptions.RpcError)) as caught:
            write(urlsplit(url).port, user, password)
        cause = caught.value.__cause__
        assert isinstance(cause, Error)
        assert str(cause) in str(caught.value)
        return cause

    return cause_of


def test_a_full_store(cause_of_write):
    with ServerWith("--quota-backend-bytes=1") as server:
        cause = cause_of_write(server.url)
    assert "compact" in str(cause)
    assert cause.outcome is Outcome.MAYBE_APPLIED


def test_a_missing_permission(cause_of_write):
    with ServerWith("--bcrypt-cost=4") as server, Client(server.url, protocol=3, request_timeout=PATIENCE) as client:
        for user in "root", "ann":
            client.auth.add_user(user, "secret")
        client.auth.enable()
        assert cause_of_write(server.url, "ann", "secret").outcome is Outcome.NOT_APPLIED


def test_a_closed_port(cause_of_write):
    with port_of_our_own(listens=False) as url:
        cause = cause_of_write(url)
    assert isinstance(cause, ConnectionError)
    assert cause.outcome is Outcome.NOT_APPLIED


class Http1Proxy(BaseHTTPRequestHandler):
    """Answers as a proxy without gRPC does in front of an etcd without v2."""

    default_request_version = "HTTP/1.1"

    def do_GET(self):
        self.rfile.read(int(self.headers.get("Content-Length", 0)))
        is_version = self.path == "/version"
        self.send_response(200 if is_version else 404)
        self.send_header("Content-Type", "text/plain")
        self.end_headers()
        self.wfile.write(b'{"etcdserver":"3.7.0","etcdcluster":"3.7.0"}' if is_version else b"404 page not found\n")

    def do_PUT(self):
        self.do_GET()


def test_a_proxy_without_grpc(cause_of_write):
    with ThreadingHTTPServer(("127.0.0.1", 0), Http1Proxy) as proxy:
        threading.Thread(target=proxy.serve_forever, daemon=True).start()
        try:
            assert "gRPC" in str(cause_of_write(f"http://127.0.0.1:{proxy.server_port}"))
        finally:
            proxy.shutdown()
