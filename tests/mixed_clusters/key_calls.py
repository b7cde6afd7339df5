"""The calls about keys. Each gets a client, a directory in which it may lack rights, and one in which it has all."""

import threading
from concurrent.futures import ThreadPoolExecutor

import pytest
from libetcd_client import CompareFailed, Txn
from libetcd_client._invoke import invoke
from libetcd_client._library import lib
from libetcd_client._signatures import KvTransactFn, KvUpdateFn, KvWatchFn, WatchFn
from mixed_cluster import RECEIPTS, TIMEOUT

TTL = 600
PLAIN = [{}]
WITH_RECEIPTS = [{}, {"receipts": RECEIPTS}]
# The name of each call, its function, and the settings of the clients that make it.
CALLS = {}


def call(settings):
    def register(function):
        CALLS[function.__name__] = function, settings
        return function

    return register


def one_liners(settings, **functions):
    for name, function in functions.items():
        CALLS[name] = function, settings


def if_exists(key):
    return Txn().if_(key, "version", ">", 0)


def if_missing(key):
    return Txn().if_(key, "version", "==", 0)


def in_threads(function):
    with ThreadPoolExecutor(12) as threads:
        list(threads.map(function, range(24)))


one_liners(
    PLAIN,
    keys_get=lambda client, there, own: client.keys.get(there, recursive=True),
    keys_set=lambda client, there, own: client.keys.set(f"{there}/a", "new"),
    keys_set_below_new_directories=lambda client, there, own: client.keys.set(f"{there}/x/y/z", "new", ttl=TTL),
    keys_compare_and_swap=lambda client, there, own: client.keys.set(f"{there}/a", "new", prev_value="old"),
    keys_create=lambda client, there, own: client.keys.create(f"{there}/c", "new"),
    keys_update=lambda client, there, own: client.keys.update(f"{there}/a", "new"),
    keys_create_in_order=lambda client, there, own: [client.keys.create_in_order(there, "new") for _ in range(2)],
    keys_delete=lambda client, there, own: client.keys.delete(f"{there}/a"),
    keys_delete_tree=lambda client, there, own: client.keys.delete(there, recursive=True),
    get=lambda client, there, own: client.kv.get(f"{there}/a"),
    get_many=lambda client, there, own: client.kv.get_many([f"{own}/a", f"{there}/a"]),
    scan=lambda client, there, own: list(client.kv.scan(f"{there}/", prefix=True, page_size=2)),
    batched_gets=lambda client, there, own: in_threads(lambda number: client.kv.get(f"{(own, there)[number % 2]}/a")),
    lock_holder=lambda client, there, own: client.lock_holder(f"{there}/lock"),
)

one_liners(
    WITH_RECEIPTS,
    put=lambda client, there, own: client.kv.put(f"{there}/a", "new"),
    put_with_ttl=lambda client, there, own: client.kv.put(f"{there}/a", "new", ttl=TTL),
    put_with_previous_value=lambda client, there, own: client.kv.put(f"{there}/a", "new", prev_kv=True),
    put_if_absent=lambda client, there, own: client.kv.put(f"{there}/c", "new", prev_revision=0),
    put_many=lambda client, there, own: client.kv.put_many({f"{own}/a": "new", f"{own}/b": "new", f"{there}/a": "new"}),
    delete=lambda client, there, own: client.kv.delete(f"{there}/", prefix=True, prev_kv=True),
    update=lambda client, there, own: client.kv.update(f"{there}/a", lambda _: "new"),
    transact=lambda client, there, own: client.kv.transact(lambda stm: stm.put(f"{own}/a", stm.get(f"{there}/a"))),
    transact_blindly=lambda client, there, own: client.kv.transact(lambda stm: stm.put(f"{there}/a", "new")),
)

# Each writes where it may, and has one operation whose rights some members could overlook.
TRANSACTIONS = {
    "get": lambda there, own: Txn().put(f"{own}/a", "new").get(f"{there}/a"),
    "get_of_a_range": lambda there, own: Txn().put(f"{own}/a", "new").get(f"{there}/", prefix=True, limit=1),
    "sorted_get": lambda there, own: Txn().put(f"{own}/a", "new").get(f"{there}/", prefix=True, sort="value"),
    "get_in_the_other_branch": lambda there, own: if_exists(f"{own}/a").put(f"{own}/a", "new").else_().get(f"{there}/a"),
    "put_in_else": lambda there, own: if_missing(f"{own}/a").put(f"{own}/a", "new").else_().put(f"{there}/a", "new"),
    "previous_value": lambda there, own: Txn().put(f"{own}/a", "new").put(f"{there}/a", "new", prev_kv=True),
    "nested_put": lambda there, own: Txn().txn(Txn().put(f"{there}/a", "new")),
    "comparison_beside_a_nested_put": lambda there, own: if_exists(f"{there}/a").txn(Txn().put(f"{own}/a", "new")),
    "delete_beside_a_nested_put": lambda there, own: if_exists(f"{own}/a").txn(Txn().put(f"{own}/a", "new")).delete(f"{there}/b"),
    "delete_of_a_nested_put": lambda there, own: Txn().txn(Txn().put(f"{there}/a", "new")).else_().delete(f"{there}/a", prev_kv=True),
    "nested_delete": lambda there, own: Txn().put(f"{own}/a", "new").txn(Txn().txn(Txn().delete(f"{there}/", prefix=True, prev_kv=True))),
    "nested_get": lambda there, own: Txn().put(f"{own}/a", "new").txn(Txn().get(f"{there}/a")),
    "nested_comparison": lambda there, own: Txn().put(f"{own}/a", "new").txn(if_exists(f"{there}/a")),
}
for name, build in TRANSACTIONS.items():
    CALLS[f"commit_with_{name}"] = lambda client, there, own, build=build: client.kv.commit(build(there, own)), WITH_RECEIPTS


@call(PLAIN)
def commit_without_room_for_more_comparisons(client, there, own):
    txn = Txn()
    for _ in range(128):
        txn.if_(f"{own}/a", "version", ">", 0)
    client.kv.commit(txn.put(f"{own}/a", "new").get(f"{there}/a"))


@call(PLAIN)
def commit_with_many_nested_puts(client, there, own):
    txn = Txn().txn(Txn().put(f"{there}/a", "new"))
    for group in range(3):
        puts = Txn()
        for number in range(50):
            puts.put(f"{own}/{group}-{number}", "new")
        txn.txn(puts)
    client.kv.commit(txn)
    client.kv.delete(f"{own}/", prefix=True)


@call(WITH_RECEIPTS)
def writes_under_a_lock(client, there, own):
    with client.lock(f"{own}/lock", ttl=TTL) as lock:
        client.kv.commit(if_missing(f"{own}/a").put(f"{own}/a", "new").else_().put(f"{there}/a", "new"), lock=lock)
        client.kv.put(f"{there}/a", "newer", prev_kv=True, lock=lock)
        client.kv.put(f"{there}/c", "new", prev_revision=0, lock=lock)
        client.kv.put_many({f"{there}/a": "new", f"{there}/b": "new"}, lock=lock)
        client.kv.delete(f"{there}/a", lock=lock)


@call([{"batch_writes": True}, {"batch_writes": True, "receipts": RECEIPTS}])
def batched_writes(client, there, own):
    in_threads(lambda number: client.kv.put(f"{own if number % 5 else there}/{number}", "new"))
    in_threads(lambda number: client.kv.delete(f"{own if number % 5 else there}/{number}"))


@call([{"combine_updates": True}])
def combined_updates(client, there, own):
    in_threads(lambda _: client.kv.update(f"{there}/a", lambda _: "new"))


@call(PLAIN)
def update_and_transact_in_c(client, there, own):
    key = f"{there}/a".encode()
    change = KvUpdateFn(lambda _, current, change: lib.etcd_kv_change_put(change, b"new", 3))
    invoke(lib.etcd_kv_update, client.kv._handle, None, key, len(key), None, change, None, None)
    run = KvTransactFn(lambda _, stm, error: lib.etcd_kv_stm_put(stm, key, len(key), b"new", 3, None))
    invoke(lib.etcd_kv_transact, client.kv._handle, None, None, run, None, None)


@call(PLAIN)
def keys_with_ttls(client, there, own):
    client.keys.set(f"{there}/a", "new", ttl=TTL)
    client.keys.set(f"{there}/a", "", ttl=TTL, refresh=True)
    client.keys.set(there, "", directory=True, prev_exist=True, ttl=TTL)
    client.keys.set(f"{there}/c", "new")
    client.keys.create_in_order(there, "new")


@call(PLAIN)
def keys_keep_alive(client, there, own):
    # The first refresh ends the call, because it finds another value.
    with pytest.raises(CompareFailed):
        client.keys.keep_alive(f"{there}/a", 3, prev_value="other", timeout=TIMEOUT)


@call(PLAIN)
def watchers(client, there, own):
    before = client.kv.put(f"{own}/c", "new").revision - 1
    with client.kv.watch(f"{there}/", prefix=True, state=True) as watcher:
        watcher.ready(timeout=TIMEOUT)
        watcher.next(timeout=TIMEOUT)
    with client.keys.watch(own, recursive=True, after_index=before) as watcher:
        watcher.ready(timeout=TIMEOUT)
        watcher.next(timeout=TIMEOUT)


@call(PLAIN)
def watchers_with_callbacks(client, there, own):
    before = client.kv.put(f"{own}/c", "new").revision - 1
    starts = [
        (client.kv.watch(f"{there}/", prefix=True, state=True), lib.etcd_kv_watcher_start, KvWatchFn),
        (client.keys.watch(own, recursive=True, after_index=before), lib.etcd_watcher_start, WatchFn),
    ]
    for watcher, start, function_type in starts:
        with watcher:
            delivered = threading.Event()
            callback = function_type(lambda *_, delivered=delivered: delivered.set())
            CALLBACKS.append(callback)
            invoke(start, watcher._handle, None, callback, None, None)
            assert delivered.wait(TIMEOUT)


# The library may call one after its watcher has stopped.
CALLBACKS = []


@call(PLAIN)
def mirror(client, there, own):
    with client.mirror(f"{there}/") as mirror:
        mirror.wait(client.kv.put(f"{there}/c", "new").revision, timeout=TIMEOUT)
        mirror.changed(0, timeout=TIMEOUT)


@call(PLAIN)
def registration(client, there, own):
    with client.register(f"{there}/c", "first", ttl=TTL) as registration:
        registration.set_value("second")
        registration.wait(timeout=TIMEOUT)


@call(PLAIN)
def leases(client, there, own):
    lease = client.leases.grant(TTL)
    client.kv.put(f"{there}/a", "new", lease=lease)
    client.leases.keep_alive(lease)
    client.leases.get(lease)
    client.leases.revoke(lease)


@call(PLAIN)
def locks(client, there, own):
    for take in client.lock, client.try_lock:
        for is_shared in False, True:
            with take(f"{there}/lock", "first", ttl=TTL, shared=is_shared) as lock:
                lock.set_value("second")
    with client.lock(f"{there}/lock", ttl=TTL):
        client.observe_lock(f"{there}/lock")


@call(PLAIN)
def lock_of_a_lease(client, there, own):
    name = f"{there}/lock".encode()
    lease = client.leases.grant(TTL).id
    for value in b"first", b"again":
        invoke(lib.etcd_lock_acquire_for_lease, client.kv._handle, None, name, len(name), value, len(value), lease, None)
    client.leases.revoke(lease)


@call(PLAIN)
def locks_of_a_session(client, there, own):
    first = client.session(TTL)
    first.detach()
    with client.resume_session(first.lease) as session:
        for take in session.lock, session.try_lock:
            for is_shared in False, True:
                take(f"{there}/lock", shared=is_shared).release()
