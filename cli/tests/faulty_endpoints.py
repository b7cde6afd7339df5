"""Endpoints on loopback ports that fail in a chosen way. Each function returns a URL, which lasts until the program ends."""

import contextlib
import os
import socket
import threading
from urllib.parse import urlsplit

open_sockets: list[socket.socket] = []


def url_of(bound: socket.socket) -> str:
    open_sockets.append(bound)
    return f"http://127.0.0.1:{bound.getsockname()[1]}"


def refusing() -> str:
    # The port stays bound, so that no other program gets it.
    bound = socket.socket()
    bound.bind(("127.0.0.1", 0))
    return url_of(bound)


def silent() -> str:
    return url_of(socket.create_server(("127.0.0.1", 0)))


def without_tls() -> str:
    """An https URL at which plain HTTP answers."""
    listener = socket.create_server(("127.0.0.1", 0))

    def serve() -> None:
        while True:
            client = listener.accept()[0]
            open_sockets.append(client)
            with contextlib.suppress(OSError):
                client.sendall(b"HTTP/1.1 400 Bad Request\r\n\r\n")

    threading.Thread(target=serve, daemon=True).start()
    return url_of(listener).replace("http", "https")


def losing(url: str, text: str | bytes, silent_until: str = "") -> str:
    """Relays to `url`, but hangs up on each request that has `text`. With `silent_until` it drops them instead, until one has that."""
    has_healed = threading.Event()
    listener = socket.create_server(("127.0.0.1", 0))

    def forward(source: socket.socket, destination: socket.socket, is_request: bool) -> None:
        seen = b""
        with contextlib.suppress(OSError):
            while data := source.recv(65536):
                seen = seen[-len(text) :] + data
                if is_request and silent_until and silent_until.encode() in seen:
                    has_healed.set()
                if not is_request or os.fsencode(text) not in seen or has_healed.is_set():
                    destination.sendall(data)
                elif not silent_until:
                    source.shutdown(socket.SHUT_RDWR)

    def serve() -> None:
        while True:
            client = listener.accept()[0]
            server = socket.create_connection((urlsplit(url).hostname, urlsplit(url).port))
            for arguments in (client, server, True), (server, client, False):
                threading.Thread(target=forward, args=arguments, daemon=True).start()

    threading.Thread(target=serve, daemon=True).start()
    return url_of(listener)
