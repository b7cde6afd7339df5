"""count.py URL FILE: prints its own URL, relays to URL, and appends the first line of each GET to FILE."""

import contextlib
import re
import socket
import sys
import threading
from pathlib import Path


def forward(source: socket.socket, destination: socket.socket, log: Path) -> None:
    with contextlib.suppress(ConnectionError):
        while data := source.recv(65536):
            with log.open("ab") as lines:
                lines.writelines(re.findall(rb"^GET .*\n", data))
            destination.sendall(data)


def relay(url: str, log: Path) -> None:
    host, port = url.split("//")[1].split(":")
    with socket.create_server(("127.0.0.1", 0)) as listener:
        print(f"http://127.0.0.1:{listener.getsockname()[1]}", flush=True)
        while True:
            client = listener.accept()[0]
            server = socket.create_connection((host, int(port)))
            threading.Thread(target=forward, args=(client, server, log)).start()
            threading.Thread(target=forward, args=(server, client, log)).start()


if __name__ == "__main__":
    relay(sys.argv[1], Path(sys.argv[2]))
