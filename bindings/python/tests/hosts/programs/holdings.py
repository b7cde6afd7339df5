"""All that a parent can hold when it forks."""

import json
import os
from collections.abc import Callable

from libetcd_client import Client, Forked

SETTINGS = json.loads(os.environ["SETTINGS"])
#: Longer than a test waits, so a key that disappears was released.
TTL = 600


class Holdings:
    """Its keys in etcd begin with "parent/"."""

    def __init__(self, client: Client) -> None:
        self.client = client
        self.lock = client.lock("parent/lock", ttl=TTL)
        self.session = client.session(TTL)
        self.session_lock = self.session.lock("parent/session-lock")
        client.kv.put("parent/leased", "v", lease=self.session.lease)
        self.registration = client.register("parent/registered", "v", ttl=TTL).__enter__()
        self.mirror = client.mirror("news/").__enter__()
        self.watcher = client.kv.watch("news/", prefix=True).__enter__()
        self.keys_watcher = client.watch("/news", after_index=client.set("/news", "old").index)

    def not_refused(self) -> list[str]:
        """In a child: the uses that do not raise Forked."""
        uses: dict[str, Callable[[], object]] = {
            "lock.check": self.lock.check,
            "with lock": self.lock.__enter__,
            "lock.set_value": lambda: self.lock.set_value("child"),
            "put with the lock": lambda: self.client.kv.put("parent/fenced", "child", lock=self.lock),
            "lock.release": self.lock.release,
            "release of a session's lock": self.session_lock.release,
            "session.lock": lambda: self.session.lock("child"),
            "session.detach": self.session.detach,
            "session.close": self.session.close,
            "registration.set_value": lambda: self.registration.set_value("child"),
            "registration.wait": self.registration.wait,
            "mirror.get": lambda: self.mirror.get("news/k"),
            "mirror.copy": self.mirror.copy,
            "len of a mirror": lambda: len(self.mirror),
            "mirror.wait": self.mirror.wait,
            "mirror.changes": lambda: next(self.mirror.changes()),
            "watcher.next": self.watcher.next,
            "watcher.changes": lambda: next(self.watcher.changes()),
            "next of a keys watcher": self.keys_watcher.next,
        }
        wrong = [f"{name}: {outcome!r}" for name, use in uses.items() if not isinstance(outcome := _outcome(use), Forked)]
        claims = {"lock.is_held": self.lock.is_held, "session.is_alive": self.session.is_alive}
        return wrong + [name for name, claim in claims.items() if claim]

    def check(self) -> None:
        """In the parent: everything still works."""
        revision = self.client.kv.put("news/k", "new", lock=self.lock).revision
        self.session_lock.check()
        assert self.client.leases.get(self.session.lease, keys=True).keys
        self.registration.wait()
        self.mirror.wait(revision)
        assert self.mirror["news/k"] == b"new"
        assert [event.kv.value for event in self.watcher.next()] == [b"new"]
        self.client.set("/news", "new")
        assert self.keys_watcher.next().node.value == "new"


def _outcome(use: Callable[[], object]) -> object:
    try:
        return use()
    except Exception as error:  # noqa: BLE001
        return error
