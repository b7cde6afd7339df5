"""What the tests of `etcdc serve-v2` share: a gateway, HTTP without a client's corrections, and the etcd behind it."""

import base64
import contextlib
import http.client
import json
import os
import re
import resource
import signal
import socket
import subprocess
import tempfile
import threading
import time
import unittest
from dataclasses import dataclass
from pathlib import Path
from urllib.parse import urlencode, urlsplit

ETCDC = os.environ["ETCDC"]
SCRATCH = Path(os.environ["SCRATCH"])
ENDPOINTS = os.environ["ETCD_ENDPOINTS"]
PIDS = [int(pid) for pid in os.environ.get("ETCD_PIDS", "").split()]
FORM = {"Content-Type": "application/x-www-form-urlencoded"}
KIB = 1 << 10
MIB = 1 << 20
# The seconds after which a wait counts as failed.
PATIENCE = 60

MAX_OPEN_FILES = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
resource.setrlimit(resource.RLIMIT_NOFILE, (MAX_OPEN_FILES, MAX_OPEN_FILES))


def wait_until(condition):
    """Returns the first true result."""
    deadline = time.monotonic() + PATIENCE
    while not (result := condition()):
        assert time.monotonic() < deadline, "waited in vain"
        time.sleep(0.02)
    return result


def is_frozen(pid):
    return all("T (stopped)" in status.read_text() for status in Path(f"/proc/{pid}/task").glob("*/status"))


def encoded(text):
    return base64.b64encode(text.encode()).decode()


@dataclass
class Answer:
    status: int
    headers: http.client.HTTPMessage
    body: bytes

    @property
    def json(self):
        return json.loads(self.body)

    @property
    def node(self):
        assert self.status in (200, 201), self
        return self.json["node"]

    @property
    def index(self):
        return int(self.headers["X-Etcd-Index"])

    @property
    def error(self):
        """The status and v2's code, which is None after a success."""
        return self.status, self.json.get("errorCode")


class Connection(contextlib.AbstractContextManager):
    def __init__(self, port):
        self.socket = socket.create_connection(("127.0.0.1", port), PATIENCE)
        self.host = f"127.0.0.1:{port}"
        self.method = "GET"
        self.response = None

    def __exit__(self, *_):
        self.close()

    def close(self):
        if self.response:
            self.response.close()
        self.socket.close()

    def send(self, method, target, body=b"", headers=None, login=None):
        """A header whose value is None is left out."""
        headers = {"Host": self.host, "Content-Length": len(body), **(headers or {})}
        if login is not None:
            headers["Authorization"] = f"Basic {encoded(login)}"
        lines = "".join(f"{name}: {value}\r\n" for name, value in headers.items() if value is not None)
        self.method = method
        self.response = None
        self.socket.sendall(f"{method} {target} HTTP/1.1\r\n{lines}\r\n".encode() + body)
        return self

    def head(self):
        if not self.response:
            self.response = http.client.HTTPResponse(self.socket, method=self.method)
            self.response.begin()
        return self.response

    def answer(self):
        head = self.head()
        return Answer(head.status, head.headers, head.read())

    def event(self):
        """The next one of a stream."""
        return json.loads(self.head().readline())


class Server:
    def __init__(self, url):
        self.url = url
        self.port = urlsplit(url).port

    def request(self, *arguments, **options):
        with Connection(self.port) as connection:
            return connection.send(*arguments, **options).answer()

    def get(self, key, login=None, **fields):
        return self.request("GET", f"/v2/keys{key}?{urlencode(fields)}", login=login)

    def put(self, key, value="v", login=None, **fields):
        return self.request("PUT", f"/v2/keys{key}", urlencode({"value": value, **fields}).encode(), FORM, login)


class Etcd(Server):
    """Speaks the JSON form of v3, without TLS or a login."""

    def call(self, path, **fields):
        answer = self.request("POST", f"/v3/{path}", json.dumps(fields).encode())
        assert answer.status == 200, answer
        return answer.json

    def commit(self, values):
        """Puts all in one revision, and returns that."""
        puts = [{"request_put": {"key": encoded(key), "value": encoded(value)}} for key, value in values.items()]
        return int(self.call("kv/txn", success=puts)["header"]["revision"])

    def read(self, key):
        """The key's value, or None."""
        found = self.call("kv/range", key=encoded(key)).get("kvs")
        return base64.b64decode(found[0].get("value", "")).decode() if found else None

    def metric(self, pattern):
        lines = self.request("GET", "/metrics").body.decode().splitlines()
        return sum(float(line.split()[-1]) for line in lines if re.match(pattern, line))

    def watchers(self):
        return self.metric("etcd_debugging_mvcc_watcher_total")


etcd = Etcd(ENDPOINTS.split(",")[0])


def ctl(line, *options):
    command = [ETCDC, "ctl", "--endpoints", ENDPOINTS, "--command-timeout=30s", *options, *line.split()]
    subprocess.run(command, stdout=subprocess.DEVNULL, check=True)


def gateway_command(*options, endpoints=ENDPOINTS, port=0, timeout=30):
    return [ETCDC, "--endpoints", endpoints, "--timeout", str(timeout), "serve-v2", "--listen", f"127.0.0.1:{port}", *options]


class Gateway(Server, contextlib.AbstractContextManager):
    def __init__(self, *options, variables=None, wrapper=(), **settings):
        descriptor, path = tempfile.mkstemp(dir=SCRATCH)
        self.log = Path(path)
        command = [*wrapper, *gateway_command(*options, **settings)]
        environment = os.environ | (variables or {})
        self.process = subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=descriptor, stderr=descriptor, env=environment)
        os.close(descriptor)
        super().__init__(wait_until(self.announcement)[1])

    def announcement(self):
        assert self.process.poll() is None, self.log.read_text()
        return re.search(r"serving the v2 API at (http://[\d.:]+)\D", self.log.read_text())

    def stop(self, number=signal.SIGTERM):
        self.process.send_signal(number)
        return self.process.wait(PATIENCE)

    def __exit__(self, *_):
        self.process.kill()
        self.process.wait()
        assert "panicked" not in self.log.read_text(), self.log.read_text()


class Relay(contextlib.AbstractContextManager):
    """The way to etcd, which can be down, and which holds back requests with the text `held_text` until `release` is set."""

    def __init__(self, held_text=None, is_up=True):
        self.listener = socket.create_server(("127.0.0.1", 0))
        self.url = f"http://127.0.0.1:{self.listener.getsockname()[1]}"
        self.held_text = held_text
        self.held = []
        self.release = threading.Event()
        self.is_up = is_up
        self.sockets = []
        self.lock = threading.Lock()
        threading.Thread(target=self.accept, daemon=True).start()

    def __exit__(self, *_):
        self.go_down()
        self.release.set()
        self.listener.shutdown(socket.SHUT_RDWR)
        for each in self.listener, *self.sockets:
            each.close()

    def go_down(self):
        with self.lock:
            self.is_up = False
            for each in self.sockets:
                with contextlib.suppress(OSError):
                    each.shutdown(socket.SHUT_RDWR)

    def accept(self):
        with contextlib.suppress(OSError):
            while True:
                self.connect(self.listener.accept()[0])

    def connect(self, client):
        with self.lock:
            if not self.is_up:
                client.close()
                return
            server = socket.create_connection(("127.0.0.1", etcd.port))
            self.sockets += [client, server]
        for arguments in (client, server, self.held_text), (server, client, None):
            threading.Thread(target=self.forward, args=arguments, daemon=True).start()

    def forward(self, source, destination, held_text):
        seen = b""
        with contextlib.suppress(OSError):
            destination.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            while data := source.recv(64 * KIB):
                seen = seen[-100:] + data
                if held_text and held_text.encode() in seen:
                    self.held.append(source)
                    self.release.wait()
                destination.sendall(data)
            destination.shutdown(socket.SHUT_WR)


class Case(unittest.TestCase):
    """Whatever its methods start ends with the test."""

    def start(self, *options, **settings):
        return self.enterContext(Gateway(*options, **settings))

    def relay(self, *arguments, **options):
        return self.enterContext(Relay(*arguments, **options))

    def connect(self, server):
        return self.enterContext(Connection(server.port))

    def send_poll(self, gateway, key, login=None, **fields):
        return self.connect(gateway).send("GET", f"/v2/keys{key}?{urlencode({'wait': 'true', **fields})}", login=login)

    def poll(self, gateway, key, login=None, **fields):
        """Returns a poll that has got the head of a success."""
        connection = self.send_poll(gateway, key, login, **fields)
        if connection.head().status != 200:
            self.fail(connection.answer())
        return connection

    def assert_is_cut(self, poll):
        """Nothing may follow the head, not even the proper end of an empty body."""
        with self.assertRaises(http.client.IncompleteRead) as caught:
            poll.answer()
        self.assertEqual(caught.exception.partial, b"")
