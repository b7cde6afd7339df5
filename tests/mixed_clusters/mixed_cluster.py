"""A cluster in the middle of an upgrade, with users, and the comparison of its members."""

import itertools
import subprocess
import tempfile
import time
from pathlib import Path
from subprocess import PIPE

import libetcd_client as etcd
import pytest

HERE = Path(__file__).resolve().parent
PASSWORD = "secret"
TIMEOUT = 30
# What the user "narrow" may do below each of these directories.
AREAS = {"/own": "readwrite", "/read": "read", "/write": "write", "/none": None}
RECEIPTS = "/receipts/"


def require_etcd(version):
    found = subprocess.run([HERE / "../../scripts/etcd-version", version], capture_output=True, text=True, check=False)
    if found.returncode == 3:
        pytest.skip(found.stderr.strip())
    assert found.returncode == 0, found.stderr


class Members:
    """Three members of one release, which the script of that name runs."""

    def __init__(self, directory, version, *flags):
        require_etcd(version)
        directory = tempfile.mkdtemp(dir=directory)
        self._script = subprocess.Popen([HERE / "members", directory, version, *flags], stdin=PIPE, stdout=PIPE, text=True)
        self.urls = self._script.stdout.readline().strip().split(",")

    def restart(self, member, version):
        print(member, version, file=self._script.stdin, flush=True)
        assert self._script.stdout.readline() == "healthy\n"

    def restart_with_v2(self, member, version, *flags):
        self.restart_with(member, version, "--enable-v2=true", *flags)

    def restart_with(self, member, version, *flags):
        """Waits with a read over v3, because /health at a member with v2 would crash one on 3.6."""
        print(member, version, *flags, file=self._script.stdin, flush=True)
        assert self._script.stdout.readline() == "started\n"
        deadline = time.monotonic() + TIMEOUT
        with etcd.Client(self.urls[member], protocol="v3") as client:
            while True:
                try:
                    return client.kv.get("/any")
                except etcd.Error:
                    assert time.monotonic() < deadline, "the member has no quorum"
                    time.sleep(0.05)

    def close(self):
        self._script.communicate()

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.close()


class MixedCluster:
    """Its first member still runs the old release, and the other two have been upgraded."""

    def __init__(self, directory, old, new):
        require_etcd(new)
        self.versions = [old, new, new]
        self._numbers = itertools.count()
        self._clients = {}
        self.serves_v2 = new == "3.5"
        self._members = Members(directory, old, *(["--enable-v2=true"] if self.serves_v2 else []))
        self.urls = self._members.urls
        self.old, self.new = self.urls[:2]
        try:
            self._add_users()
            self.restart(1)
            self.restart(2)
        except BaseException:
            self.close()
            raise

    def _add_users(self):
        auth = self.client(None, self.old).auth
        auth.add_role("narrow")
        for area, permission in AREAS.items():
            if permission:
                auth.grant_range("narrow", area + "/", permission, prefix=True)
        # etcdc migrate looks for a file in the place of each directory.
        auth.grant_range("narrow", "/own", "read")
        for prefix in RECEIPTS, "etcdc-migrate/":
            auth.grant_range("narrow", prefix, "readwrite", prefix=True)
        auth.add_user("narrow", PASSWORD)
        auth.grant_roles("narrow", ["narrow"])
        auth.add_user("root", PASSWORD)
        auth.enable()

    def close(self):
        while self._clients:
            self._clients.popitem()[1].close()
        self._members.close()

    def restart(self, member):
        self._members.restart(member, self.versions[member])

    def client(self, user, endpoints, **settings):
        """Clients are kept, because a login takes longer than most calls."""
        name = user, endpoints, *settings.items()
        if name not in self._clients:
            login = {"username": user, "password": PASSWORD} if user else {}
            self._clients[name] = etcd.Client(endpoints, **{"protocol": "v3", "request_timeout": TIMEOUT, **login, **settings})
        return self._clients[name]

    def client_of_all(self, user, first, **settings):
        """Has all members as its endpoints, and begins at this one."""
        client = etcd.Client(first, protocol="v3", request_timeout=TIMEOUT, username=user, password=PASSWORD, **settings)
        client.kv.get("/own/")
        client.set_endpoints(self.urls)
        return client

    @property
    def root(self):
        return self.client("root", self.old)

    def new_name(self):
        return f"n{next(self._numbers)}"

    def new_directory(self, area):
        """Has the keys "a" and "b", which both APIs can use."""
        directory = f"{area}/{self.new_name()}"
        self.root.kv.put_many({f"{area}/": "", f"{directory}/": "", f"{directory}/a": "old", f"{directory}/b": "old"})
        return directory

    def state_of(self, url):
        """A linearizable read waits until its member has applied the log, and then reads that member's own store."""
        client = self.client("root", url)
        keys = client.kv.get("", from_key=True)
        return {
            "revision": keys.revision,
            "keys": keys.kvs,
            "leases": sorted(client.leases.list()),
            "users": {user: client.auth.user_roles(user) for user in client.auth.users()},
            "roles": {role: client.auth.role_ranges(role) for role in client.auth.roles() if role != "root"},
        }

    def require_agreement(self):
        """Leases expire and clients clean up while the members are read, but a member that has diverged stays different."""
        deadline = time.monotonic() + 5
        while True:
            states = [self.state_of(url) for url in self.urls]
            differing = [part for part in states[0] if any(state[part] != states[0][part] for state in states)]
            if not differing:
                return
            revisions = [state["revision"] for state in states]
            assert time.monotonic() < deadline, f"the members differ in {differing}, at the revisions {revisions}"
