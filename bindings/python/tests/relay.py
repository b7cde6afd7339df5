"""A way to the test's etcd that can fail. The tests in ../switching use it too."""

import os
import select
import socket
import threading
from contextlib import suppress


class Relay:
    """Passes connections on. With `tls`, a context of the module ssl, it is the TLS end of the server."""

    def __init__(self, target, tls=None):
        self._target, self._tls = target, tls
        self._listener = socket.create_server(("127.0.0.1", 0))
        self._mutex, self._sockets, self._is_cut, self._trap = threading.Lock(), [], False, None
        self.port = self._listener.getsockname()[1]
        self.url = f"{'https' if tls else 'http'}://127.0.0.1:{self.port}"
        self.requests = bytearray()
        threading.Thread(target=self._accept, daemon=True).start()

    def break_at(self, marker, *, delivers, meanwhile):
        """The next request that contains `marker` gets no answer: its connection ends after a call of `meanwhile`."""
        self._trap = os.fsencode(marker), delivers, meanwhile

    def cut(self):
        """Hangs up on every connection, also on new ones, until `mend`."""
        with self._mutex:
            self._is_cut = True
            for one in self._sockets:
                _hang_up(one)

    def mend(self):
        self._is_cut = False

    def close(self):
        _hang_up(self._listener)
        self._listener.close()
        self.cut()

    def _accept(self):
        with suppress(OSError):
            while True:
                near = self._listener.accept()[0]
                with self._mutex:
                    if self._is_cut:
                        near.close()
                        continue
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
                return
            if source is far:
                near.sendall(data)
                continue
            self.requests += data
            if self._trap is not None and self._trap[0] in data:
                (_, delivers, meanwhile), self._trap = self._trap, None
                if delivers:
                    far.sendall(data)
                running = threading.Thread(target=meanwhile, daemon=True)
                running.start()
                while running.is_alive():
                    if select.select([near], [], [], 0.01)[0] and (rest := near.recv(65536)) and delivers:
                        far.sendall(rest)  # the body may come after the head
                return
            far.sendall(data)


def _hang_up(one):
    with suppress(OSError):
        one.shutdown(socket.SHUT_RDWR)
