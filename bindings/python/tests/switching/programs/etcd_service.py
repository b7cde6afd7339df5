"""etcd_service.py PORT ROOT TTL: a service as people write it for python-etcd, which goes on at its index after an outage.

It stays registered, and follows a setting by a loop of watches and by eternal_watch. It prints a line for each thing that happens.
"""

import atexit
import os
import signal
import sys
import threading
import time
from contextlib import suppress

import etcd

PORT, ROOT, TTL = int(sys.argv[1]), sys.argv[2], int(sys.argv[3])
SETTING, REGISTERED = f"{ROOT}/setting", f"{ROOT}/registered"
PAUSE = 0.2
client = etcd.Client("127.0.0.1", PORT, read_timeout=10, lock_prefix=ROOT)
client.http.connection_pool_kw["retries"] = 0


def say(*words):
    os.write(1, f"{' '.join(words)}\n".encode())


def persist(step):
    while True:
        try:
            return step()
        except etcd.EtcdConnectionFailed:
            say("unreachable")
            time.sleep(PAUSE)


def read_setting():
    """Its value, and the store's index."""
    try:
        result = client.read(SETTING)
    except etcd.EtcdKeyNotFound as missing:
        return "", missing.payload["index"]
    return result.value, result.etcd_index


def loop_of_watches(key, index):
    while True:
        with suppress(etcd.EtcdWatchTimedOut):
            event = client.watch(key, index=index, timeout=1)
            index = event.modifiedIndex + 1
            yield event


def follow(name, watch):
    value, index = persist(read_setting)
    while True:
        say(name, value)
        try:
            for event in watch(SETTING, index + 1):
                value, index = event.value, event.modifiedIndex
                say(name, value)
        except etcd.EtcdConnectionFailed:
            if persist(read_setting)[1] >= index:
                continue
        except etcd.EtcdEventIndexCleared:
            pass
        say("recovering", name)
        value, index = persist(read_setting)


def stay_registered():
    while True:
        time.sleep(PAUSE)
        try:
            persist(lambda: client.refresh(REGISTERED, TTL))
        except etcd.EtcdKeyNotFound:
            persist(lambda: client.write(REGISTERED, "", ttl=TTL))


signal.signal(signal.SIGTERM, lambda *_: sys.exit())
atexit.register(client.delete, REGISTERED)
with etcd.Lock(client, "lock"):
    for follower in ("loop", loop_of_watches), ("eternal", client.eternal_watch):
        threading.Thread(target=follow, args=follower, daemon=True).start()
    stay_registered()
