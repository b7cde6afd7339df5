"""etcd3_service.py PORT ROOT TTL: a service as people write it for python-etcd3, which takes the end of a watch for the sign of an outage.

It stays registered, and follows a setting by a callback and by an iterator. It prints a line for each thing that happens.
"""

import atexit
import os
import signal
import sys
import threading
import time

import etcd3
import grpc

PORT, ROOT, TTL = int(sys.argv[1]), sys.argv[2], int(sys.argv[3])
SETTING = f"{ROOT}/setting"
PAUSE = 0.2
client = etcd3.client("127.0.0.1", PORT, timeout=10)
has_ended = threading.Event()
lease = None


def say(*words):
    os.write(1, f"{' '.join(words)}\n".encode())


def persist(step):
    while True:
        try:
            return step()
        except (etcd3.exceptions.ConnectionFailedError, etcd3.exceptions.ConnectionTimeoutError, etcd3.exceptions.WatchTimedOut):
            time.sleep(PAUSE)


def show_setting(follower):
    say(follower, (persist(lambda: client.get(SETTING))[0] or b"").decode())


def renew():
    while True:
        time.sleep(PAUSE)
        try:
            if lease is not None:
                lease.refresh()
        except etcd3.exceptions.Etcd3Exception:
            say("unreachable")


def on_change(response):
    if not isinstance(response, grpc.RpcError):
        say("callback", response.events[-1].value.decode())
    elif response.code() == grpc.StatusCode.UNAVAILABLE:
        has_ended.set()


def register():
    global lease
    lease = client.lease(TTL)
    client.put(f"{ROOT}/registered", "", lease)


def iterate():
    while True:
        events, _ = persist(lambda: client.watch(SETTING))
        show_setting("iterator")
        try:
            for event in events:
                say("iterator", event.value.decode())
        except etcd3.exceptions.ConnectionFailedError:
            say("recovering iterator")


def serve():
    while True:
        persist(lambda: client.add_watch_callback(SETTING, on_change))
        persist(register)
        show_setting("callback")
        while not has_ended.wait(PAUSE):  # a signal that another thread gets would not end a wait without a limit
            pass
        has_ended.clear()
        say("recovering callback")


signal.signal(signal.SIGTERM, lambda *_: sys.exit())
atexit.register(lambda: lease.revoke())
for task in renew, iterate:
    threading.Thread(target=task, daemon=True).start()
lock = client.lock("job", 600)
lock.key = f"{ROOT}/lock"
with lock:
    serve()
