"""relay.py URL TEXT COMMAND...: prints its own URL, and relays to URL. It runs COMMAND before it passes on the first request with TEXT.

If COMMAND exits with 75, it is run again for the next such request.
"""

import contextlib
import os
import socket
import subprocess
import sys
import threading


def relay(url: str, text: str, *command: str) -> None:
    host, port = url.split("//")[1].split(":")
    marker = os.fsencode(text)
    has_run = threading.Event()
    # A client that has waited long sends its request again on another connection, which must not overtake the command.
    turn = threading.Lock()

    def run_command() -> None:
        with turn:
            if has_run.is_set():
                return
            result = subprocess.run(command, check=False, stdout=subprocess.DEVNULL)
            if result.returncode != os.EX_TEMPFAIL:
                has_run.set()
                result.check_returncode()

    def forward(source: socket.socket, destination: socket.socket) -> None:
        seen = b""
        with contextlib.suppress(ConnectionError):
            while data := source.recv(65536):
                seen = seen[-len(marker) :] + data
                if marker in seen:
                    run_command()
                destination.sendall(data)

    with socket.create_server(("127.0.0.1", 0)) as listener:
        print(f"http://127.0.0.1:{listener.getsockname()[1]}", flush=True)
        while True:
            client, server = listener.accept()[0], socket.create_connection((host, int(port)))
            for ends in (client, server), (server, client):
                threading.Thread(target=forward, args=ends).start()


if __name__ == "__main__":
    relay(*sys.argv[1:])
