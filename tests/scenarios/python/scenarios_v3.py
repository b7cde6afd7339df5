"""The scenarios of tests/scenarios/v3.md in Python."""

import os
import sys
from contextlib import contextmanager
from typing import Iterable, Iterator, Optional

from libetcd_client import Batch, Client, ConditionFailed, Error, KeyValue, KVResponse, LeaseLost, Txn

TTL = 600


def quoted(data: bytes) -> str:
    return '"' + "".join(chr(byte) if 0x20 <= byte <= 0x7E else f"\\x{byte:02x}" for byte in data) + '"'


def described(kv: Optional[KeyValue]) -> str:
    return "none" if kv is None else f"{quoted(kv.key)} = {quoted(kv.value)}, version {kv.version}"


def print_kvs(kvs: Iterable[KeyValue]) -> None:
    for kv in kvs:
        print(described(kv))


def print_response(response: KVResponse) -> None:
    print(f"count {response.count}{', more' if response.more else ''}")
    print_kvs(response)


def print_events(batch: Batch) -> None:
    for event in batch:
        print(event.type, described(event.kv) if event.type == "put" else quoted(event.kv.key))


def print_error(error: Error) -> None:
    code = f" {error.code}" if error.code else ""
    print(f"{error.status_name}{code}, {error.outcome.name.lower().replace('_', ' ')}")


@contextmanager
def printed_error() -> Iterator[None]:
    try:
        yield
    except Error as error:
        print_error(error)


def state(words: str, holds: bool) -> None:
    print(f"{words}: {'yes' if holds else 'no'}")


def key_values(client: Client) -> None:
    kv = client.kv
    print("== put and get")
    kv.put("a", "one")
    put = kv.put("a", "two", prev_kv=True)
    print_kvs(put)
    got = kv.get("a")
    print_response(got)
    state("the mod revision is that of the put", got.kvs[0].mod_revision == put.revision)
    print_response(kv.get("missing"))

    print("== bytes")
    kv.put(b"b\x00\xff", b"\x00\xc3\x28")
    print_response(kv.get(b"b\x00\xff"))

    print("== ranges")
    for key, value in ("r/1", "c"), ("r/2", "b"), ("r/3", "a"):
        kv.put(key, value)
    print_response(kv.get("r/", prefix=True, limit=2))
    print_response(kv.get("r/", prefix=True, sort="value"))
    print_response(kv.get("r/", prefix=True, count_only=True))
    print_response(kv.get("r/2", range_end="r/3", keys_only=True))

    print("== scan")
    for page in kv.scan("r/", prefix=True, page_size=2):
        print_kvs(page)

    print("== delete")
    for _ in range(2):
        print_response(kv.delete("r/", prefix=True))


def conditions(client: Client) -> None:
    kv = client.kv
    print("== compare and swap")
    kv.put("cas", "one", prev_revision=0)
    try:
        kv.put("cas", "two", prev_revision=0)
    except ConditionFailed as error:
        print_error(error)
        print(described(error.kv))
        kv.put("cas", "two", prev_revision=error.kv.mod_revision if error.kv else 0)
    print_response(kv.get("cas"))

    print("== transaction")
    txn = Txn().if_value("cas", "==", "two").put("cas", "three").else_().get("cas")
    for _ in range(2):
        response = kv.commit(txn)
        state("succeeded", response.succeeded)
    print_response(response.parts[0])

    print("== refusal")
    with printed_error():
        kv.get("a", revision=2**62)
    with printed_error():
        kv.put("", "x")


def watches(client: Client) -> None:
    kv = client.kv
    print("== watch")
    first = kv.put("w/0", "zero")
    kv.put("w/1", "one")
    kv.put("w/1", "two")
    last = kv.delete("w/1")
    with kv.watch("w/", prefix=True, after_revision=first.revision) as watcher:
        for batch in watcher.changes():
            print_events(batch)
            if batch.revision >= last.revision:
                break
        with printed_error():
            watcher.next(timeout=0.05)

    print("== watch with state")
    with kv.watch("w/", prefix=True, state=True) as watcher:
        initial = watcher.next()
        kv.put("w/2", "new")
        for batch in initial, watcher.next():
            state("it is the state", batch.is_state)
            print_events(batch)

    print("== mirror")
    with client.mirror("w/") as mirror:
        mirror.wait(kv.put("w/3", "last").revision)
        print_kvs(mirror.read("w/", prefix=True))


def leases(client: Client) -> None:
    print("== lease")
    lease = client.leases.grant(TTL).id
    client.kv.put("leased", "x", lease=lease)
    info = client.leases.get(lease, keys=True)
    print(f"granted {info.granted_ttl:g} s, key {quoted(info.keys[0])}")
    client.leases.revoke(lease)
    print_response(client.kv.get("leased"))
    with printed_error():
        client.leases.keep_alive(lease)

    print("== session")
    with client.session(TTL) as session:
        client.kv.put("owned", "x", lease=session.lease)
        state("the session is alive", session.is_alive)
    state("the session is alive", session.is_alive)
    print_response(client.kv.get("owned"))

    print("== registration")
    with client.register("service", "here", ttl=TTL):
        print_response(client.kv.get("service"))
    print_response(client.kv.get("service"))


def locks(client: Client) -> None:
    print("== lock")
    with client.lock("job", "first", ttl=TTL) as first:
        state("the lock is held", first.is_held)
        holder = client.lock_holder("job")
        print("holder", holder and quoted(holder.value))
        with printed_error():
            client.try_lock("job", ttl=TTL)
        client.kv.put("fenced", "one", lock=first)
    state("nobody holds it", client.lock_holder("job") is None)

    print("== lost lock")
    try:
        with client.lock("job", ttl=TTL) as lock:
            state("the revision has risen", lock.revision > first.revision)
            client.kv.delete(lock.key)
            lock.wait_lost()
            state("the lock is held", lock.is_held)
            with printed_error():
                client.kv.put("fenced", "two", lock=lock)
    except LeaseLost as error:
        print(error.status_name)
    print_response(client.kv.get("fenced"))


def maintenance(client: Client) -> None:
    print("== maintenance")
    state("the database has a size", client.maintenance.status().db_size > 0)
    state("there is no alarm", not client.maintenance.alarms())
    state("the metrics have a counter", " counter" in client.metrics())


def main() -> None:
    if len(sys.argv) != 2 or "ETCD_ENDPOINTS" not in os.environ:
        sys.exit(f"usage: ETCD_ENDPOINTS=URL[,URL...] {sys.argv[0]} PREFIX")
    with Client(os.environ["ETCD_ENDPOINTS"], namespace=sys.argv[1], request_timeout=60) as client:
        for scenarios in key_values, conditions, watches, leases, locks, maintenance:
            scenarios(client)
        client.kv.delete("", from_key=True)


if __name__ == "__main__":
    main()
