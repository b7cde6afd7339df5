"""The servers that are asked: the null server, etcds with their data in memory, and a cluster on a disk. All end with this process."""
import base64
import http.client
import json
import os
import random
import signal
import ssl
import subprocess
import tempfile
import time
import urllib.parse
from pathlib import Path
from typing import Any

from building import PROGRAMS, REPOSITORY, say

VALUE, LARGE, DIRECTORY_CHILDREN = "v" * 100, "v" * 10240, 1000
OWN_KEYS = 256
HISTORY_EVENTS = 900  # etcd keeps 1000


def free_port():
    """A loopback port with no listener, below the range from which the kernel takes its own."""
    import socket

    while True:
        port = random.randrange(10000, 30000)
        with socket.socket() as attempt:
            if attempt.connect_ex(("127.0.0.1", port)) != 0:
                return port


def die_with_parent():
    """In a child: the kernel ends it when this process ends, however that comes about."""
    import ctypes

    pr_set_pdeathsig = 1
    ctypes.CDLL(None).prctl(pr_set_pdeathsig, signal.SIGKILL)


def processor_seconds_of(pid: int) -> float:
    fields = Path(f"/proc/{pid}/stat").read_text().rsplit(")", 1)[1].split()
    return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")


class Server:
    def __init__(self, process, url, authority=None, is_null=False):
        self.process, self.url, self.authority, self.is_null = process, url, authority, is_null
        self.pid = process.pid

    def processor_seconds(self):
        return processor_seconds_of(self.pid)

    def pin(self, processors):
        for task in os.listdir(f"/proc/{self.pid}/task"):
            os.sched_setaffinity(int(task), processors)

    def connection(self) -> http.client.HTTPConnection:
        address = self.url.split("://")[1]
        if self.authority is None:
            return http.client.HTTPConnection(address, timeout=5)
        return http.client.HTTPSConnection(address, timeout=5, context=ssl.create_default_context(cafile=self.authority))

    def index(self):
        """That of the last change; of the null server, that of the last event of its key `emitted`."""
        connection = self.connection()
        connection.request("GET", "/emit/0" if self.is_null else "/v2/keys/")
        return int(connection.getresponse().headers["X-Etcd-Index"])

    def stop(self):
        self.process.kill()
        self.process.wait()


def start_null_server(program):
    for _ in range(5):
        port = free_port()
        process = subprocess.Popen([program, str(port)], preexec_fn=die_with_parent)
        server = Server(process, f"http://127.0.0.1:{port}", is_null=True)
        if is_up(server, "/v2/keys/bench/value"):
            return server
    raise SystemExit("the null server did not start")


def start_null_server_v3(program: str) -> Server:
    process = subprocess.Popen([program], stdout=subprocess.PIPE, text=True, preexec_fn=die_with_parent)
    url = process.stdout.readline().strip()
    if not url:
        raise SystemExit("the null server of v3 did not start")
    return Server(process, url, is_null=True)


def is_up(server, path):
    for _ in range(600):
        if server.process.poll() is not None:
            return False
        try:
            connection = server.connection()
            connection.request("GET", path)
            if connection.getresponse().status == 200:
                return True
        except OSError:
            pass
        time.sleep(0.05)
    server.stop()
    return False


class Etcd(Server):
    """A private etcd with its data in memory, so that no disk is waited for. 3.4 serves the v2 API too."""

    def __init__(self, version: str, tls: bool = False, more_flags: tuple[str, ...] = ()) -> None:
        environment = os.environ | {"ETCD_TEST_SERVER": version}
        if os.access("/dev/shm", os.W_OK):
            environment["TMPDIR"] = "/dev/shm"
        else:
            say("There is no /dev/shm: etcd's data is on a disk, and so are the figures of put.")
        # Without logs, snapshots and compaction in the middle of a measurement.
        flags = ["--logger=zap", "--log-level=error", "--snapshot-count=100000000", *more_flags]
        if version != "3.4":
            flags.append("--compaction-batch-limit=100000")
        options = [word for flag in flags for word in ("--flag", flag)] + (["--tls"] if tls else [])
        # cat keeps the server until its input is closed, at the latest by the end of this process.
        script = r'printf "%s\n" "$ETCD_PIDS" "$ETCD_ENDPOINTS" "$ETCDCTL_CACERT"; cat'
        command = [REPOSITORY / "scripts/with-etcd", *options, "sh", "-c", script]
        process = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True, env=environment)
        pid, url, authority = (process.stdout.readline().strip() for _ in range(3))
        if not pid:
            raise SystemExit(f"etcd {version} did not start")
        super().__init__(process, url, authority or None)
        self.pid = int(pid)

    def arguments(self) -> list[str]:
        """What a program of the benchmarks needs to connect."""
        return [self.url, *([f"ca={self.authority}"] if self.authority else [])]

    def stop(self) -> None:
        self.process.communicate()


class Cluster(Server):
    """Three members of etcd with client certificates, and with their data on the disk of the build."""

    def __init__(self, version: str) -> None:
        PROGRAMS.mkdir(parents=True, exist_ok=True)
        self.folder = tempfile.TemporaryDirectory(dir=PROGRAMS)
        self.files = {"ca": f"{self.folder.name}/client-ca.pem", "cert": f"{self.folder.name}/client.pem", "key": f"{self.folder.name}/client.key"}
        self.make_client_certificate()
        flags = ["--log-level=error", "--client-cert-auth", f"--trusted-ca-file={self.files['ca']}", "--quota-backend-bytes=8000000000"]
        script = r'printf "%s\n" "$ETCD_PIDS" "$ETCD_ENDPOINTS" "$ETCDCTL_CACERT"; cat'
        options = ["--members", "3", "--tls", *(word for flag in flags for word in ("--flag", flag))]
        environment = os.environ | {"ETCD_TEST_SERVER": version, "TMPDIR": self.folder.name}
        process = subprocess.Popen([REPOSITORY / "scripts/with-etcd", *options, "sh", "-c", script],
                                   stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True, env=environment)
        assert process.stdout is not None
        pids, urls, authority = (process.stdout.readline().strip() for _ in range(3))
        if not pids:
            raise SystemExit(f"the cluster of etcd {version} did not start")
        super().__init__(process, urls, authority)
        self.pids = list(map(int, pids.split()))
        self.files["ca"] = authority

    def make_client_certificate(self) -> None:
        new = ["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-days", "2"]
        signed = ["-CA", "client-ca.pem", "-CAkey", "client-ca.key", "-addext", "basicConstraints=CA:FALSE"]
        for command in ([*new, "-subj", "/CN=ca", "-keyout", "client-ca.key", "-out", "client-ca.pem"],
                        [*new, "-subj", "/CN=bench", "-keyout", "client.key", "-out", "client.pem", *signed]):
            subprocess.run(command, cwd=self.folder.name, check=True, capture_output=True)

    def connection(self) -> http.client.HTTPConnection:
        """Connects to the first member."""
        context = ssl.create_default_context(cafile=self.authority)
        context.load_cert_chain(self.files["cert"], self.files["key"])
        return http.client.HTTPSConnection(self.url.split(",")[0].removeprefix("https://"), timeout=5, context=context)

    def arguments(self) -> list[str]:
        """What a program of the benchmarks needs to connect."""
        return [self.url, *(f"{name}={path}" for name, path in self.files.items())]

    def processor_seconds(self) -> float:
        return sum(map(processor_seconds_of, self.pids))

    def stop(self) -> None:
        self.process.communicate()
        self.folder.cleanup()


def put(connection, key, value):
    body = urllib.parse.urlencode({"value": value})
    connection.request("PUT", f"/v2/keys{key}", body, {"Content-Type": "application/x-www-form-urlencoded"})
    answer = connection.getresponse()
    content = json.loads(answer.read())
    if answer.status not in (200, 201):
        raise SystemExit(f"PUT {key}: {content}")
    return content["node"]["modifiedIndex"]


def preload(server):
    """The keys of benches/programs/c/workload.h."""
    connection = server.connection()
    put(connection, "/bench/value", VALUE)
    put(connection, "/bench/large", LARGE)
    for child in range(DIRECTORY_CHILDREN):
        put(connection, f"/bench/directory/child-{child:06}", f"value-{child:06}-0123456789abcdef012345")


def post_v3(connection: http.client.HTTPConnection, call: str, request: dict[str, Any]) -> dict[str, Any]:
    """A key-value call through etcd's gateway for JSON."""
    connection.request("POST", f"/v3/kv/{call}", json.dumps(request))
    answer = connection.getresponse()
    content = answer.read()
    if answer.status != 200:
        raise SystemExit(f"{call}: {content!r}")
    return json.loads(content)


def undo_puts(server: Server, start: str, end: str) -> None:
    """Removes a range of keys and their history. Returns when etcd has finished."""
    connection = server.connection()
    deleted = post_v3(connection, "deleterange", {"key": encoded(start), "range_end": encoded(end)})
    post_v3(connection, "compaction", {"revision": deleted["header"]["revision"], "physical": True})
    connection.close()


def encoded(content: str | bytes) -> str:
    return base64.b64encode(content.encode() if isinstance(content, str) else content).decode()


def preload_v3(server):
    """The keys of benches/programs/c/workload.h, in etcd v3."""

    def put_v3(key, value):
        post_v3(connection, "put", {"key": encoded(key), "value": encoded(value)})

    connection = server.connection()
    put_v3("/bench/value", VALUE)
    put_v3("/bench/large", LARGE)
    for thread in range(OWN_KEYS):
        put_v3(f"/bench/own-{thread}", VALUE)
    for child in range(DIRECTORY_CHILDREN):
        put_v3(f"/bench/directory/child-{child:06}", f"value-{child:06}-0123456789abcdef012345")


def preload_history(server):
    """Events for the workload watch, on an etcd with no other writer; returns the index of the first one."""
    connection = server.connection()
    indexes = [put(connection, "/bench/watch", f"event-{event:020}") for event in range(HISTORY_EVENTS)]
    if indexes != list(range(indexes[0], indexes[0] + HISTORY_EVENTS)):
        raise SystemExit("the events of the history are not one behind the other")
    return indexes[0]
