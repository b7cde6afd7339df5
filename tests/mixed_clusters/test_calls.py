"""Makes every call that sends a request at an old and at a new member. After each test, the fixture compares the members."""

import contextlib
import functools
import itertools
import json
import socket
import subprocess
import threading
import urllib.request
from concurrent.futures import ThreadPoolExecutor

import libetcd_client as etcd
import pytest
from key_calls import CALLS, TTL, if_exists, if_missing, in_threads
from libetcd_client import Txn
from libetcd_client._invoke import invoke
from libetcd_client._library import lib
from mixed_cluster import AREAS, PASSWORD, RECEIPTS, TIMEOUT, Members
from sending_functions import SENDING_FUNCTIONS, called

DENIALS = etcd.PermissionDenied, etcd.Unauthorized, etcd.AuthError


def is_denied(function, *arguments, **options):
    try:
        function(*arguments, **options)
    except etcd.Error as error:
        if isinstance(error, DENIALS) or error.code in (etcd.Code.USER_EMPTY, etcd.Code.PERMISSION_DENIED):
            return True
        raise
    return False


def both_members(cluster):
    return cluster.old, cluster.new


@pytest.mark.parametrize("name", CALLS)
def test_a_call_about_keys(cluster, name):
    function, all_settings = CALLS[name]
    callers = [("root", "/own"), (None, "/own"), *(("narrow", area) for area in AREAS)]
    for (user, area), settings in itertools.product(callers, all_settings):
        denials = []
        for url in both_members(cluster):
            client = cluster.client(user, url, **settings)
            denials.append(is_denied(function, client, cluster.new_directory(area), cluster.new_directory("/own")))
        case = f"{user} in {area} with {settings}"
        assert denials[0] == denials[1], case
        if area == "/own":
            assert denials[0] == (user is None), case


@pytest.mark.parametrize("settings", [{}, {"receipts": RECEIPTS}], ids=["plain", "receipts"])
def test_transactions_in_batches(cluster, settings):
    own, there = cluster.new_directory("/own"), cluster.new_directory("/read")

    def put(client, number):
        is_permitted = number % 5 != 4
        key = f"{own if is_permitted else there}/{cluster.new_name()}"
        assert is_denied(client.kv.put, key, "new", prev_revision=0) != is_permitted

    for url in both_members(cluster):
        with cluster.client_of_all("narrow", url, batch_transactions=True, **settings) as client:
            for _ in range(5):
                in_threads(functools.partial(put, client))


@pytest.mark.parametrize("settings", [{}, {"receipts": RECEIPTS}], ids=["plain", "receipts"])
def test_a_write_beside_a_get_at_a_revision(cluster, settings):
    for user, url in itertools.product(["root", "narrow"], both_members(cluster)):
        kv, own = cluster.client(user, url, **settings).kv, cluster.new_directory("/own")
        key = f"{own}/a"
        compacted, kept = kv.put(key, "compacted").revision, kv.put(key, "kept").revision
        cluster.client("root", url).kv.compact(kept)
        for revision, refusal in (compacted, etcd.Compacted), (kept + 1000, etcd.FutureRevision):
            with pytest.raises(refusal):
                kv.commit(Txn().put(key, "new").get(key, revision=kept).get(key, revision=revision))
            with pytest.raises(refusal):
                kv.commit(Txn().if_value(key, "==", "other").else_().get(key, revision=revision).delete(key))
            # The checks of its rights find no room beside these comparisons, but that of its revision does.
            crowded = Txn()
            for number in range(70):
                crowded.if_(f"{own}/compared-{number}", "version", "==", 0)
            for number in range(60):
                crowded.get(f"{own}/read-{number}")
            with pytest.raises(refusal):
                kv.commit(crowded.put(key, "new").get(key, revision=revision))
        # The writes below would hide a difference in this key.
        cluster.require_agreement()
        response = kv.commit(Txn().if_value(key, "==", "kept").put(key, "new").get(key, revision=kept).else_().get(key, revision=1))
        assert [[found.value for found in part.kvs] for part in response.parts] == [[], [b"kept"]]
        response = kv.commit(Txn().if_value(key, "==", "other").get(key, revision=1).else_().delete(key))
        assert [part.count for part in response.parts] == [1]


def with_puts(txn, key, count):
    for number in range(count):
        txn.put(f"{key}-{number}", "new")
    return txn


@pytest.mark.parametrize("operations", [126, 128])
def test_a_get_at_a_revision_in_a_transaction_without_room(cluster, operations):
    def filled(txn, key, revision):
        return with_puts(txn, key, operations - 1).get(key, revision=revision)

    for user, url in itertools.product(["root", "narrow"], both_members(cluster)):
        kv, key = cluster.client(user, url).kv, cluster.new_directory("/own") + "/a"
        compacted, kept = kv.put(key, "compacted").revision, kv.put(key, "kept").revision
        cluster.client("root", url).kv.compact(kept)
        for revision, refusal in (compacted, etcd.Compacted), (kept + 1000, etcd.FutureRevision):
            with pytest.raises(refusal):
                kv.commit(filled(Txn(), key, revision))
            with pytest.raises(refusal):
                kv.commit(filled(Txn().if_value(key, "==", "other").else_(), key, revision))
        # The write below would hide a difference in these keys.
        cluster.require_agreement()
        response = kv.commit(filled(Txn().if_value(key, "==", "kept"), key, kept).else_().get(key, revision=compacted))
        assert [len(response.parts), response.parts[-1].kvs[0].value] == [operations, b"kept"]


def test_the_parts_of_a_transaction_without_room(cluster):
    for user, settings in itertools.product(["root", "narrow"], [{}, {"receipts": RECEIPTS}]):
        kv, own = cluster.client(user, cluster.old, **settings).kv, cluster.new_directory("/own")
        key = f"{own}/a"
        first, second = kv.put(key, "first").revision, kv.put(key, "second").revision
        txn = Txn().get(key, revision=first).put(key, "third").get(key).get(f"{own}/", prefix=True, revision=second)
        response = kv.commit(with_puts(txn.get(f"{own}/none", revision=first), f"{own}-put", 122))
        values = [[found.value for found in part.kvs] for part in response.parts[:5]]
        assert values == [[b"first"], [], [b"third"], [b"", b"second", b"old"], []]
        assert [part.count for part in response.parts[3:5]] == [3, 0]
        assert [len(response.parts), response.parts[3].revision] == [127, response.revision]


@contextlib.contextmanager
def repeating(function):
    done = threading.Event()

    def repeat():
        while not done.is_set():
            function()

    with ThreadPoolExecutor(1) as thread:
        repeated = thread.submit(repeat)
        try:
            yield
        finally:
            done.set()
        repeated.result()


def test_a_neighbour_changes_the_branch_of_a_transaction_without_room(cluster):
    kv, neighbour, own = cluster.client("narrow", cluster.old).kv, cluster.client("root", cluster.new).kv, cluster.new_directory("/own")
    key, values = f"{own}/a", itertools.cycle(["good", "bad"])
    compacted = neighbour.put(key, "old").revision
    neighbour.compact(neighbour.put(key, "good").revision)
    with repeating(lambda: neighbour.put(key, next(values))):
        for number in range(20):
            txn = Txn().if_value(key, "==", "good").put(f"{own}/then-{number}", "new").else_()
            with contextlib.suppress(etcd.Compacted):
                assert kv.commit(with_puts(txn, f"{own}/else", 127).get(key, revision=compacted)).succeeded
    assert neighbour.get(f"{own}/else", prefix=True).count == 0


def test_a_neighbour_compacts_during_a_transaction_without_room(cluster):
    kv, neighbour, own = cluster.client("narrow", cluster.old).kv, cluster.client("root", cluster.new).kv, cluster.new_directory("/own")
    key = f"{own}/a"
    with repeating(lambda: neighbour.compact(neighbour.put(f"{own}/b", "new").revision)):
        for number in range(20):
            txn = with_puts(Txn(), f"{own}/put", 127)
            try:
                response = kv.commit(txn.get(key, revision=kv.put(key, str(number)).revision))
            except etcd.Compacted:
                continue
            assert response.parts[-1].kvs[0].value == str(number).encode()


def test_a_lease_with_a_foreign_key(cluster):
    lease = cluster.root.leases.grant(TTL)
    cluster.root.kv.put(cluster.new_directory("/none") + "/a", "new", lease=lease)
    for url in both_members(cluster):
        client, own = cluster.client("narrow", url), cluster.new_directory("/own")
        assert is_denied(client.kv.put, f"{own}/a", "new", lease=lease)
        assert is_denied(client.kv.put_many, {f"{own}/a": "new", f"{own}/b": "new"}, lease=lease)
        assert is_denied(client.leases.revoke, lease)
        for function in client.leases.keep_alive, client.leases.get:
            is_denied(function, lease)
        is_denied(client.leases.list)


def test_users_and_roles(cluster):
    for url, other in itertools.permutations(both_members(cluster)):
        name = cluster.new_name()
        steps = [
            ("add_role", name),
            ("grant_paths", name, ["/x/*"], "readwrite"),
            ("revoke_paths", name, ["/x/*"], "write"),
            ("role_paths", name),
            ("grant_range", name, "y", "read"),
            ("role_ranges", name),
            ("revoke_range", name, "y"),
            ("add_user", name, None),
            ("grant_roles", name, [name]),
            ("user_roles", name),
            ("revoke_roles", name, [name]),
            ("users",),
            ("roles",),
            ("remove_user", name),
            ("remove_role", name),
        ]
        for method, *arguments in steps:
            assert is_denied(getattr(cluster.client("narrow", url).auth, method), *arguments), method
            getattr(cluster.client("root", url).auth, method)(*arguments)
        auth = cluster.client("root", url).auth
        with pytest.raises(etcd.AuthError):
            auth.grant_range("narrow", "z", "read", range_end="a")
        assert is_denied(cluster.client("narrow", url).auth.disable)
        auth.disable()
        assert not cluster.client(None, other).auth.is_enabled()
        cluster.client(None, url).auth.enable()


def test_every_member_learns_a_password(cluster):
    for url in both_members(cluster):
        name = cluster.new_name()
        assert is_denied(cluster.client("narrow", url).auth.add_user, name, "first")
        for method, password in ("add_user", "first"), ("change_password", "second"):
            with cluster.client_of_all("root", url) as root:
                getattr(root.auth, method)(name, password)
            cluster.require_agreement()
            for member in cluster.urls:
                with etcd.Client(member, protocol="v3", username=name, password=password, request_timeout=TIMEOUT) as client:
                    assert not client.auth.user_roles(name)
        cluster.root.auth.remove_user(name)


def test_what_would_harm_a_member_on_3_4_is_not_sent(cluster, pair):
    root = cluster.client("root", cluster.new)
    if pair[0] != "3.4":
        assert root.auth.revision() == cluster.root.auth.revision()
        is_denied(cluster.client("narrow", cluster.new).auth.revision)
        return
    for client in root, cluster.root:
        with pytest.raises(etcd.Unsupported):
            client.auth.revision()
    assert is_denied(cluster.client("narrow", cluster.new).auth.revision)
    with pytest.raises(etcd.Unsupported):
        root.maintenance.downgrade("enable", "3.3")
    with pytest.raises(etcd.Error, match="empty password"):
        root.auth.change_password("narrow", "other")


def test_members_and_maintenance(cluster, tmp_path):
    for user, url in itertools.product(["narrow", "root"], both_members(cluster)):
        client = cluster.client(user, url)

        def make(function, *arguments, user=user, **options):
            assert not is_denied(function, *arguments, **options) or user == "narrow", function

        for function in client.members, client.leader, client.server_version, client.is_healthy, client.maintenance.alarms:
            make(function)
        for function in client.maintenance.status, client.maintenance.hash_kv, client.maintenance.defragment:
            make(function, url)
        make(client.maintenance.snapshot, url, tmp_path / "snapshot")
        make(client.maintenance.disarm)
        make(client.kv.compact, client.kv.put("/own/a", "new").revision, physical=True)
        with pytest.raises(etcd.Unsupported):
            client.stats("self")
        with contextlib.suppress(etcd.ApiError, etcd.Unsupported, etcd.ClusterError):
            client.maintenance.downgrade("validate", "3.5")
        with etcd.Context(timeout=0.1) as context:
            assert list(client.reachability(0.02, context=context)) == []


@pytest.fixture
def unused_url():
    """Returns a new URL at each call. Its port is reserved, and refuses connections."""
    with contextlib.ExitStack() as sockets:

        def reserve():
            reserved = sockets.enter_context(socket.socket())
            reserved.bind(("127.0.0.1", 0))
            return f"http://127.0.0.1:{reserved.getsockname()[1]}"

        yield reserve


def test_changes_of_members(cluster, unused_url):
    root = cluster.client("root", ",".join(cluster.urls))
    for url in both_members(cluster):
        # A follower takes seconds to refuse a promotion.
        root.maintenance.move_leader(root.maintenance.status(url).member_id)
        narrow, client = cluster.client("narrow", url), cluster.client("root", url)
        for peers, is_learner in (unused_url(), False), (unused_url(), True), ([unused_url()], True):
            assert is_denied(narrow.add_member, peers, learner=is_learner)
            member = client.add_member(peers, learner=is_learner)
            # etcd 3.4 and 3.5 can drop a change that directly follows another.
            cluster.require_agreement()
            assert is_denied(narrow.update_member, member.id, [unused_url()])
            assert is_denied(narrow.remove_member, member.id)
            with pytest.raises(etcd.Error):
                client.promote_member(member.id)
            client.update_member(member.id, [unused_url()])
            cluster.require_agreement()
            client.remove_member(member.id)
            cluster.require_agreement()


def test_syncs(cluster):
    for user, url in itertools.product(["narrow", "root"], both_members(cluster)):
        with etcd.Client(url, protocol="v3", username=user, password=PASSWORD, request_timeout=TIMEOUT) as client:
            client.sync()
            assert sorted(client.endpoints) == sorted(cluster.urls)
            client.start_auto_sync(0.01)
            with etcd.Context(timeout=0.05) as context, pytest.raises(etcd.DeadlineExceeded):
                invoke(lib.etcd_client_auto_sync, client.kv._handle, context._handle, 10)


def test_a_full_store(cluster):
    own = cluster.new_directory("/own")
    cluster.root.keys.create_in_order(own, "first")
    cluster.root.keys.set(f"{own}/expiring", "", directory=True, ttl=TTL)
    raise_alarm_of_space(cluster)
    try:
        for url in both_members(cluster):
            keys = cluster.client("root", url).keys
            for write in (
                functools.partial(keys.create_in_order, own, "new"),
                functools.partial(keys.set, f"{own}/expiring/a", "new"),
                functools.partial(keys.set, f"{own}/expiring", "", directory=True, prev_exist=True),
            ):
                with pytest.raises(etcd.Error, match="space exceeded"):
                    write()
    finally:
        cluster.root.maintenance.disarm()


def at_the_limit_of_operations(own):
    inner = Txn()
    for _ in range(127):
        inner.if_(f"{own}/a", "version", ">", 0)
    return if_exists(f"{own}/a").txn(inner.put(f"{own}/a", "new"))


# Each gets a directory with the keys "a" and "b", and has no put at its top level.
NESTED_PUTS = {
    "alone": lambda own: Txn().txn(Txn().put(f"{own}/a", "new")),
    "in_then": lambda own: if_exists(f"{own}/a").get(f"{own}/b").txn(Txn().put(f"{own}/a", "new")),
    "in_else": lambda own: if_missing(f"{own}/a").delete(f"{own}/", prefix=True).else_().txn(Txn().put(f"{own}/a", "new")),
    "like_migrate": lambda own: Txn().txn(Txn().put(f"{own}/a", "new")).else_().delete(f"{own}/", prefix=True, prev_kv=True),
}


@pytest.mark.parametrize("settings", [{}, {"receipts": RECEIPTS}], ids=["plain", "receipts"])
def test_nested_puts_in_a_full_store(cluster, settings):
    for user, url in itertools.product(["root", "narrow"], both_members(cluster)):
        client, own = cluster.client(user, url, **settings), cluster.new_directory("/own")
        results = [client.kv.commit(build(own)) for build in NESTED_PUTS.values()]
        assert [(result.succeeded, len(result.parts)) for result in results] == [(True, 1), (True, 2), (False, 1), (True, 1)]
        assert results[1].parts[0].kvs[0].value == b"old"
        assert results[-1].revision == client.kv.get(f"{own}/", prefix=True).kvs[1].mod_revision
        # A receipt has no room beside it.
        large = [] if settings else [at_the_limit_of_operations]
        for build in large:
            assert client.kv.commit(build(own)).succeeded
        with client.lock(f"{own}-lock", ttl=TTL) as lock:
            raise_alarm_of_space(cluster)
            try:
                for build in [*NESTED_PUTS.values(), *large]:
                    with pytest.raises(etcd.Error, match="space exceeded"):
                        client.kv.commit(build(own))
                with pytest.raises(etcd.Error, match="space exceeded"):
                    client.kv.commit(if_missing(f"{own}/a").else_().put(f"{own}/a", "new"), lock=lock)
                cluster.require_agreement()
                assert client.kv.commit(if_exists(f"{own}/a").txn(Txn().get(f"{own}/a"))).succeeded
                assert client.kv.commit(Txn().txn(Txn().delete(f"{own}/a"))).parts[0].parts[0].count == 1
                assert client.kv.commit(if_missing(f"{own}/b").else_().delete(f"{own}/b"), lock=lock).parts[0].count == 1
            finally:
                cluster.root.maintenance.disarm()


def raise_alarm_of_space(cluster):
    """The library has no call for this, so it goes through etcd's JSON gateway."""

    def post(path, headers, **fields):
        request = urllib.request.Request(f"{cluster.old}/v3/{path}", json.dumps(fields).encode(), headers)
        with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request, timeout=TIMEOUT) as response:
            return json.load(response)

    login = post("auth/authenticate", {}, name="root", password=PASSWORD)
    post("maintenance/alarm", {"Authorization": login["token"]}, action="ACTIVATE", alarm="NOSPACE", memberID=login["header"]["member_id"])


def v2_keys_at(cluster, url):
    def describe(node):
        return node.key, node.value, node.modified_index, node.expiration is not None, [describe(child) for child in node.nodes]

    return describe(cluster.client(None, url, protocol="v2").keys.get("/", recursive=True, sort=True, quorum=True).node)


def test_the_keys_api_over_v2(cluster):
    if not cluster.serves_v2:
        return
    for url in both_members(cluster):
        client = cluster.client(None, url, protocol="v2")
        # keys_with_ttls updates a directory, which etcd 3.5 cannot apply: see "etcd releases and their faults" in the guide.
        for name in {name for name in CALLS if name.startswith("keys_")} - {"keys_with_ttls"}:
            directory = f"/{cluster.new_name()}"
            client.keys.set(f"{directory}/a", "old")
            CALLS[name][0](client, directory, directory)
        client.stats("self")
    assert v2_keys_at(cluster, cluster.old) == v2_keys_at(cluster, cluster.new)


def test_migrate(cluster, tmp_path):
    with Members(tmp_path, "3.4") as source, etcd.Client(source.urls, protocol="v2", request_timeout=TIMEOUT) as v2:
        for url, user, area in itertools.product(both_members(cluster), ["root", "narrow"], AREAS):
            tree = f"{area}/{cluster.new_name()}"
            v2.keys.set(f"{tree}/expiring", "", directory=True, ttl=TTL)
            for key in "a", "directory/b", "expiring/c":
                v2.keys.set(f"{tree}/{key}", "new")
            v2.keys.set(f"{tree}/with-ttl", "new", ttl=TTL)
            v2.keys.create_in_order(f"{tree}/queue", "new")
            cluster.root.kv.put(f"{area}/", "")
            command = ["etcdc", "--endpoints", source.urls[0], "migrate", "--to", url, "--to-user", user]
            command += ["--directory-ttls", "--renumber", tree]
            # The second run deletes a copy, and changes the TTL of a directory.
            for _ in range(2):
                ended = subprocess.run(command, input=PASSWORD + "\n", capture_output=True, text=True, timeout=TIMEOUT, check=False)
                assert (ended.returncode == 0) == (user == "root" or area == "/own"), ended.stdout + ended.stderr
                v2.keys.set(f"{tree}/expiring", "", directory=True, prev_exist=True, ttl=2 * TTL)
                with contextlib.suppress(etcd.KeyNotFound):
                    v2.keys.delete(f"{tree}/a")


def test_members_restart(cluster):
    cluster.new_directory("/own")
    before = cluster.state_of(cluster.old)
    for member in range(len(cluster.urls)):
        cluster.restart(member)
    after = cluster.state_of(cluster.old)
    assert (after["users"], after["roles"]) == (before["users"], before["roles"])


def test_every_sending_function_was_called(pair):
    assert {name.removesuffix("_async") for name in SENDING_FUNCTIONS} - called == set()
