"""plain.py URL FIRST: a program that speaks v2 itself. It counts on from FIRST until SIGTERM, and prints how far it is.

It also keeps a TTL alive and polls the counter. It fails if a write is lost or doubled, or if the polls miss a change.
"""

import http.client
import json
import queue
import signal
import sys
import threading
import time
import urllib.parse
from dataclasses import dataclass
from http import HTTPStatus

COUNTER = "/app/plain/counter"
ALIVE = "/app/plain/alive"
TTL = 30
COMPARE_FAILED = 101
CLUSTER_FAILED = 300


@dataclass
class Answer:
    error: int | None
    node: dict[str, str]
    index: int
    # Whether an earlier try of the request may have had an effect.
    follows_doubt: bool


def ask(host: str, method: str, key: str, **fields: object) -> Answer:
    """Repeats the request until the store itself answers."""
    path = f"/v2/keys{key}?{urllib.parse.urlencode(fields)}"
    follows_doubt = False
    while True:
        connection = http.client.HTTPConnection(host, timeout=60)
        try:
            connection.request(method, path)
            response = connection.getresponse()
            body = json.loads(response.read())
            error = body.get("errorCode")
            if error != CLUSTER_FAILED:
                return Answer(error, body.get("node", {}), int(response.headers["X-Etcd-Index"]), follows_doubt)
            follows_doubt |= response.status != HTTPStatus.INTERNAL_SERVER_ERROR
        except ConnectionRefusedError:
            pass
        except (ConnectionError, http.client.IncompleteRead):
            follows_doubt = True
        finally:
            connection.close()
        time.sleep(0.05)


def poll(host: str, index: int, events: queue.Queue[Answer]) -> None:
    while True:
        event = ask(host, "GET", COUNTER, wait="true", waitIndex=index + 1)
        events.put(event)
        index = int(event.node["modifiedIndex"])


def swap(host: str, number: int) -> None:
    answer = ask(host, "PUT", COUNTER, prevValue=number - 1, value=number)
    # Nobody else writes the counter, so only a try in doubt can have changed it.
    was_done_before = answer.error == COMPARE_FAILED and answer.follows_doubt
    assert answer.error is None or was_done_before, f"the swap to {number} got {answer}"


def count(host: str, number: int) -> None:
    signals: list[int] = []
    signal.signal(signal.SIGTERM, lambda received, _: signals.append(received))
    if number == 0:
        ask(host, "PUT", ALIVE, value="yes", ttl=TTL)
        ask(host, "PUT", COUNTER, value=0)
    start = ask(host, "GET", COUNTER, quorum="true")
    assert start.node.get("value") == str(number), f"the start at {number} got {start}"
    events: queue.Queue[Answer] = queue.Queue()
    threading.Thread(target=poll, args=(host, start.index, events), daemon=True).start()
    while not signals:
        # The writes run ahead of the polls, so that a poll which was cut has changes to catch up on.
        batch = range(number + 1, number + 6)
        for value in batch:
            swap(host, value)
            refresh = ask(host, "PUT", ALIVE, ttl=TTL, refresh="true", prevExist="true")
            assert refresh.node.get("value") == "yes", f"the refresh got {refresh}"
        for expected in batch:
            event = events.get(timeout=60)
            assert event.node.get("value") == str(expected), f"the poll for {expected} got {event}"
        number = batch[-1]
        print(number, flush=True)


if __name__ == "__main__":
    count(urllib.parse.urlsplit(sys.argv[1]).netloc, int(sys.argv[2]))
