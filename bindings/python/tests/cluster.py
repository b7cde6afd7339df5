"""What the tests need: the cluster of ETCD_ENDPOINTS, keys of their own, and a server that never answers."""
import os
import socket
import threading
import time
import unittest

from libetcd_client import Client


def endpoints():
    if "ETCD_ENDPOINTS" not in os.environ:
        raise RuntimeError(
            "ETCD_ENDPOINTS is not set: these tests need an etcd. From the top of the source tree, scripts/with-etcd starts one."
        )
    return os.environ["ETCD_ENDPOINTS"]


class SilentServer:
    """Takes connections and stays silent, because an etcd in good health answers at once."""

    def __enter__(self):
        self._listener = socket.create_server(("127.0.0.1", 0), backlog=200)
        self._listener.settimeout(30)
        self._connections = []
        self.url = "http://127.0.0.1:%d" % self._listener.getsockname()[1]
        return self

    def accept(self):
        """Waits until a client has connected: from then on a call waits here."""
        connection, _ = self._listener.accept()
        self._connections.append(connection)

    def __exit__(self, *_):
        for connection in self._connections:
            connection.close()
        self._listener.close()


class ClusterTest(unittest.TestCase):
    def setUp(self):
        self.key = f"/python-test-{time.time_ns()}/{self.id()}"

    def client(self):
        client = Client(endpoints())
        self.addCleanup(client.close)
        return client

    def silent_server(self):
        server = SilentServer()
        self.addCleanup(server.__exit__)
        return server.__enter__()


class Call(threading.Thread):
    """A call in a thread of its own, and how it ended."""

    def __init__(self, call, *arguments, **options):
        super().__init__(daemon=True)
        self._call = lambda: call(*arguments, **options)
        self.start()

    def run(self):
        try:
            self._result, self._error = self._call(), None
        except Exception as error:
            self._error = error

    def result(self):
        self.join(30)
        if self._error is not None:
            raise self._error
        return self._result
