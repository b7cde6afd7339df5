"""An outage of the shared etcd for one client alone."""

import socket
import threading
from contextlib import suppress
from urllib.parse import urlsplit

from tests.cluster import endpoints


class Relay:
    """Passes connections on to etcd, or hangs up on them while it is cut."""

    def __init__(self):
        self._listener = socket.create_server(("127.0.0.1", 0))
        self._mutex, self._sockets, self._is_cut = threading.Lock(), [], False
        self.url = f"http://127.0.0.1:{self._listener.getsockname()[1]}"
        threading.Thread(target=self._accept, daemon=True).start()

    def cut(self):
        with self._mutex:
            self._is_cut = True
            for one in self._sockets:
                _hang_up(one)

    def mend(self):
        self._is_cut = False

    def close(self):
        self.cut()
        _hang_up(self._listener)

    def _accept(self):
        etcd = urlsplit(endpoints().split(",")[0])
        with suppress(OSError):
            while near := self._listener.accept()[0]:
                with self._mutex:
                    if self._is_cut:
                        near.close()
                        continue
                    far = socket.create_connection((etcd.hostname, etcd.port))
                    self._sockets += near, far
                for ends in (near, far), (far, near):
                    threading.Thread(target=_copy, args=ends, daemon=True).start()


def _copy(source, sink):
    with suppress(OSError):
        while data := source.recv(65536):
            sink.sendall(data)


def _hang_up(one):
    with one, suppress(OSError):
        one.shutdown(socket.SHUT_RDWR)
