"""A way to a member with a long round trip."""

import socket
import threading
import time
from contextlib import suppress
from queue import SimpleQueue
from urllib.parse import urlsplit


class LongLink:
    def __init__(self, url, round_trip):
        self._target = ("127.0.0.1", urlsplit(url).port)
        self._round_trip = round_trip
        self._listener = socket.create_server(("127.0.0.1", 0))
        self.url = f"http://127.0.0.1:{self._listener.getsockname()[1]}"
        _start(self._accept)

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self._listener.shutdown(socket.SHUT_RDWR)
        self._listener.close()

    def _accept(self):
        with suppress(OSError):
            while True:
                _start(self._serve, self._listener.accept()[0])

    def _serve(self, near):
        time.sleep(self._round_trip)  # TCP's handshake
        with suppress(OSError), near, socket.create_connection(self._target) as far:
            upload = _start(self._carry, near, far)
            self._carry(far, near)
            upload.join()

    def _carry(self, source, sink):
        on_the_way = SimpleQueue()
        delivery = _start(_deliver, on_the_way, sink)
        with suppress(OSError):
            while data := source.recv(65536):
                on_the_way.put((time.monotonic() + self._round_trip / 2, data))
        on_the_way.put(None)
        delivery.join()


def _deliver(on_the_way, sink):
    with suppress(OSError):
        for arrival, data in iter(on_the_way.get, None):
            time.sleep(max(0, arrival - time.monotonic()))
            sink.sendall(data)
        sink.shutdown(socket.SHUT_WR)


def _start(function, *arguments):
    thread = threading.Thread(target=function, args=arguments, daemon=True)
    thread.start()
    return thread
