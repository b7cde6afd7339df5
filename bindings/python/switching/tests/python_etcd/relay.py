"""A way to the test's etcd that can fail."""

import select
import socket
import threading
from contextlib import suppress

from .support import in_background


class Relay:
    """Passes connections on. With `tls`, a context of the module ssl, it is the TLS end of the server."""

    def __init__(self, target, tls=None):
        self._target, self._tls = target, tls
        self._listener = socket.create_server(("127.0.0.1", 0))
        self._sockets, self._trap = [], None
        self.port = self._listener.getsockname()[1]
        self.requests = bytearray()
        threading.Thread(target=self._accept, daemon=True).start()

    def break_at(self, marker, *, delivers, meanwhile):
        """The next request that contains `marker` gets no answer: its connection ends after a call of `meanwhile`."""
        self._trap = marker.encode(), delivers, meanwhile

    def close(self):
        for one in [self._listener, *self._sockets]:
            with suppress(OSError):
                one.shutdown(socket.SHUT_RDWR)
        self._listener.close()

    def _accept(self):
        with suppress(OSError):
            while True:
                near = self._listener.accept()[0]
                self._sockets.append(near)
                threading.Thread(target=self._serve, args=(near,), daemon=True).start()

    def _serve(self, plain):
        plain.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        with suppress(OSError), plain, socket.create_connection(self._target) as far:
            far.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            with plain if self._tls is None else self._tls.wrap_socket(plain, server_side=True) as near:
                self._copy(near, far)

    def _copy(self, near, far):
        while True:
            source = select.select([near, far], [], [])[0][0]
            data = source.recv(65536)
            if not data:
                return None
            if source is far:
                near.sendall(data)
                continue
            self.requests += data
            if self._trap is not None and self._trap[0] in data:
                (_, delivers, meanwhile), self._trap = self._trap, None
                if delivers:
                    far.sendall(data)
                running = in_background(meanwhile)
                while not running.done():
                    if select.select([near], [], [], 0.01)[0] and (rest := near.recv(65536)) and delivers:
                        far.sendall(rest)  # the body may come after the head
                return running.result()
            far.sendall(data)
