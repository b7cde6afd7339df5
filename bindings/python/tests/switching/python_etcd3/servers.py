"""Servers with flags of their own, and clusters."""

import socket
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, contextmanager

from libetcd_client.testing import EtcdServer, _free_port

PATIENCE = 60  # seconds


class ServerWith(EtcdServer):
    def __init__(self, *flags, scheme="http", program="etcd"):
        self._flags, self._scheme = flags, scheme
        super().__init__(program)

    def _command(self):
        self.url = self.url.replace("http:", f"{self._scheme}:")
        return [*super()._command(), *self._flags]


class _Member(ServerWith):
    def _start_on_free_ports(self):
        """It would wait for the others, so `cluster` starts them together."""


@contextmanager
def cluster(size, program="etcd"):
    ports = set()
    while len(ports) < 2 * size:
        ports.add(_free_port())
    urls = [f"http://127.0.0.1:{port}" for port in ports]
    peers = ",".join(f"member-{index}={urls[size + index]}" for index in range(size))
    # With the short times of a single server, a busy machine would hold elections all the time.
    flags = f"--initial-cluster={peers}", "--heartbeat-interval=100", "--election-timeout=3000"
    with ExitStack() as stack:
        members = [stack.enter_context(_Member(f"--name=member-{index}", *flags, program=program)) for index in range(size)]
        for member, url, peer_url in zip(members, urls, urls[size:]):
            member.url, member._peer_url = url, peer_url
        with ThreadPoolExecutor(size) as pool:
            list(pool.map(_Member.start, members))
        yield members


@contextmanager
def port_of_our_own(listens):
    """The URL of a port that refuses connections, or with `listens` takes them and never answers."""
    with socket.socket() as port:
        port.bind(("127.0.0.1", 0))
        if listens:
            port.listen()
        yield f"http://127.0.0.1:{port.getsockname()[1]}"
