"""Users and roles."""

from contextlib import suppress

import etcd.auth
import pytest
from libetcd_client.compat import etcd as layer

from .support import wait_until


def wait_for_auth(side):
    """etcd 2.3 refuses these calls for a moment after its start."""

    def answers():
        with suppress(side.etcd.EtcdException):
            return side.etcd.auth.Auth(side.client).active is False

    wait_until(answers)
    return side


@pytest.fixture
def side(side):
    return wait_for_auth(side)


def test_a_role_is_written_as_a_difference(side):
    role, stored = (side.etcd.auth.EtcdRole(side.client, side.root[1:]) for _ in range(2))
    role.acls = {"/a/*": "RW", "/b": "r"}
    role.write()
    role.revoke("/a/*", "W")
    role.grant("/b", "W")
    role.grant("/c", "W")
    role.write()
    stored.read()
    assert stored.acls == role.acls == {"/a/*": "R", "/b": "RW", "/c": "W"}
    role.delete()
    for call in stored.read, stored.delete:
        with pytest.raises(side.etcd.EtcdKeyNotFound):
            call()


def test_only_the_layer_understands_the_lists_of_etcd_2_3_and_newer(side):
    name = side.root[1:]
    role, user = side.etcd.auth.EtcdRole(side.client, name), side.etcd.auth.EtcdUser(side.client, name)
    role.write()
    user.password, user.roles = "secret", [name]
    user.write()
    assert (name in user.names, name in role.names) == (not side.is_original,) * 2
    if side.is_original:
        with pytest.raises(TypeError, match="unhashable"):
            user.read()
    else:
        user.roles = []
        user.read()
        assert user.roles == {name}
        user.roles = []
        user.write()
        user.read()
        assert user.roles == set()
    user.delete()
    role.delete()


@pytest.mark.parametrize("package", [pytest.param(etcd, marks=pytest.mark.long), layer])
def test_only_the_original_prints_a_password(package):
    user = package.auth.EtcdUser(package.Client(), "bob")  # it sends nothing
    user.password = "secret"
    assert user.password is None
    assert ("secret" in str(user)) == (package is etcd)


def test_a_new_user_needs_a_password(side):
    with pytest.raises(side.etcd.EtcdException, match="Could not write user"):
        side.etcd.auth.EtcdUser(side.client, side.root[1:]).write()


def test_with_authentication_a_client_needs_its_login(private_side, monkeypatch):
    side, auth = wait_for_auth(private_side), private_side.etcd.auth
    root = auth.EtcdUser(side.client, "root")
    root.password = "secret"
    root.write()
    assert not auth.Auth(side.client).active
    if not side.is_v3:  # the server has two stores, of which this protects one
        monkeypatch.setenv("ETCD_CLIENT_SETTINGS", "protocol=v2")
    auth.Auth(side.connect()).active = True
    with pytest.raises(side.etcd.EtcdInsufficientPermissions):
        auth.EtcdRole(side.client, "reader").write()

    client = side.connect(username="root", password="wrong")
    with pytest.raises(side.etcd.EtcdInsufficientPermissions):
        client.write(side.key, "a")
    client.password = "secret"
    assert client.write(side.key, "a").value == "a"
    if side.is_v3:
        with pytest.raises(side.etcd.EtcdInsufficientPermissions):
            side.client.read(side.key)
    else:  # as the role guest
        assert side.client.read(side.key).value == "a"
    auth.Auth(client).active = False
    assert not auth.Auth(side.client).active
