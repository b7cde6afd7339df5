"""A service for `gunicorn --preload`, with the hooks of gunicorn_hooks.py."""

import json
import os
import threading
import time
from collections.abc import Callable
from typing import Any

from holdings import SETTINGS, TTL, Holdings
from libetcd_client import Client

client = Client(**SETTINGS)
holdings = Holdings(client)
worker: dict[str, Any] = {}


def start_worker() -> None:
    worker["config"] = client.mirror("config/").__enter__()
    worker["registration"] = client.register(f"workers/{os.getpid()}", "", ttl=TTL)
    threading.Thread(target=follow, daemon=True).start()


def follow() -> None:
    """It is still waiting when the worker ends."""
    for settings in worker["config"].changes():
        worker["registration"].set_value(settings["config/colour"])


def job() -> int:
    """Only the lock keeps two jobs from taking the same number."""
    with client.lock("job", str(os.getpid()), ttl=TTL):
        number = int(client.kv.get("jobs").value or 0) + 1
        time.sleep(0.02)
        client.kv.put("jobs", str(number))
    return number


def application(request: dict[str, Any], respond: Callable[..., object]) -> list[bytes]:
    pages = {"/job": job, "/colour": lambda: worker["config"]["config/colour"].decode(), "/inherited": holdings.not_refused}
    body = json.dumps(pages[request["PATH_INFO"]]()).encode()
    respond("200 OK", [("Content-Length", str(len(body)))])
    return [body]
