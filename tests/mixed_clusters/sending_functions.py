"""The functions of the header that can send a request, and which of them have been called."""

import re
from pathlib import Path

from libetcd_client._library import lib

HEADER = Path(__file__).resolve().parents[2] / "include/etcd_client.h"
# A function that waits for etcd takes a context, and one that starts work in the background takes a client or one of these.
TAKES_A_SENDER = r"etcd_context \*|etcd_client \*|(?<!const )etcd_(kv_watcher|watcher|registration) \*\w"
SENDS_NOTHING = [
    r"context_\w+|(session|lock)_context",
    r"client_(new|from_env|free|close|endpoints|set_\w+|request_timeout_ms|protocol|metrics|describe_settings|stop_auto_sync)",
    r"(kv_)?watcher_(stop|free|revision)|registration_free",
    # These send only what the forms with flags, and etcd_watcher_next, send.
    r"(lock_acquire|lock_try|client_lock|client_try_lock)(_async)?|watcher_try_next",
    # These ask a name server.
    r"discover_srv(_at)?",
]


def find_sending_functions():
    declarations = re.sub(r"/\*.*?\*/", "", HEADER.read_text(), flags=re.DOTALL)
    functions = re.findall(r"\b(etcd_\w+)\(([^;]*)\);", declarations)
    silent = re.compile(f"etcd_({'|'.join(SENDS_NOTHING)})")
    return {name for name, parameters in functions if re.search(TAKES_A_SENDER, parameters) and not silent.fullmatch(name)}


SENDING_FUNCTIONS = find_sending_functions()
# The blocking and the asynchronous form of a call send the same, so both are recorded under the name of the first.
called = set()


def record_calls():
    def record(result, function, arguments):
        called.add(function.__name__.removesuffix("_async"))
        return result

    for name in SENDING_FUNCTIONS:
        # ctypes calls this after each call, also through the references that the package already holds.
        getattr(lib, name).errcheck = record
