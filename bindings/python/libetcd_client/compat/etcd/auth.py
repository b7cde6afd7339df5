"""Users, roles, and the switch for authentication. An object changes in memory, and its `write` makes etcd agree with it.

They are those of the store that the client uses: v2 and v3 each have their own.
"""

import json
from collections.abc import Iterable, Mapping
from typing import Any, Literal, Self

from ... import RoleNotFound
from . import _parameters
from ._errors import EtcdException, EtcdInsufficientPermissions, EtcdKeyNotFound
from .client import Client

_ACCESSES: dict[str, Literal["read", "write"]] = {"R": "read", "W": "write"}


class EtcdAuthBase:
    """What users and roles have in common. Once authentication is on, the calls need the role root."""

    entity = "example"

    def __init__(self, client: Client, name: str) -> None:
        self.client = client
        self.name = name
        self.uri = f"{client.version_prefix}/auth/{self.entity}s/{name}"
        self._auth, self._call = client._native.auth, client._connection.call

    @classmethod
    def new(cls, client: Client, data: Mapping[str, Any]) -> Self:
        """From a dict in the form of etcd v2's JSON. Nothing is sent."""
        made = cls(client, data[cls.entity])
        made._adopt(data)
        return made

    @property
    def names(self) -> list[str]:
        """Of all users, or of all roles."""
        return list(self._call(self._list))

    def read(self) -> None:
        """Takes the state from etcd. Raises EtcdKeyNotFound if there is none of this name."""
        self._adopt(self._call(self._fetch))

    def write(self) -> None:
        """Creates it, or grants and revokes the difference. That may take several requests, of which the first stay after an error."""
        try:
            self._store(self._as_stored())
        except EtcdInsufficientPermissions:
            raise
        except (EtcdException, TypeError) as error:
            raise EtcdException(f"Could not write {self.entity} {self.name!r}: {error}") from error

    def delete(self) -> None:
        """Raises EtcdKeyNotFound if there is none of this name."""
        self._call(self._remove)

    def _as_stored(self) -> Self | None:
        try:
            return self.new(self.client, self._call(self._fetch))
        except EtcdKeyNotFound:
            return None

    def _list(self) -> Iterable[str]:
        raise NotImplementedError(_ABSTRACT)

    def _fetch(self) -> dict[str, Any]:
        raise NotImplementedError(_ABSTRACT)

    def _adopt(self, data: Mapping[str, Any]) -> None:
        raise NotImplementedError(_ABSTRACT)

    def _store(self, stored: Self | None) -> None:
        raise NotImplementedError(_ABSTRACT)

    def _remove(self) -> None:
        raise NotImplementedError(_ABSTRACT)


_ABSTRACT = "EtcdAuthBase is only a base class; use EtcdUser or EtcdRole"


class EtcdUser(EtcdAuthBase):
    """A user with its `roles`. A new one needs a `password`."""

    entity = "user"

    def __init__(self, client: Client, name: str) -> None:
        super().__init__(client, name)
        self._roles: set[str] = set()
        self._password: str | None = None

    @property
    def roles(self) -> set[str]:
        return self._roles

    @roles.setter
    def roles(self, val: Iterable[str]) -> None:
        self._roles = set(val)

    @property
    def password(self) -> str | None:
        """Always None. One that is set is kept until the next `write`."""
        return None

    @password.setter
    def password(self, new_password: str | None) -> None:
        self._password = new_password

    def __str__(self) -> str:
        return json.dumps({"user": self.name, "password": None, "roles": sorted(self._roles)})

    def _list(self) -> Iterable[str]:
        return self._auth.users()

    def _fetch(self) -> dict[str, Any]:
        try:
            return {"user": self.name, "roles": self._auth.user_roles(self.name)}
        except RoleNotFound as error:  # over v2; EtcdKeyNotFound would say that the user is missing
            raise EtcdException(f"the user {self.name} has a role that does not exist; write that role first: {error}") from error

    def _adopt(self, data: Mapping[str, Any]) -> None:
        self._roles = {role["role"] if isinstance(role, Mapping) else role for role in data.get("roles") or ()}

    def _store(self, stored: Self | None) -> None:
        password, self._password = self._password, None
        if stored is not None:
            had = stored.roles
        elif password:
            self._call(lambda: self._auth.add_user(self.name, password))
            had = set(self._call(self._fetch)["roles"])  # root gets its role by itself
            self._roles |= had
        else:
            raise EtcdException("a new user needs a password")
        if granted := sorted(self._roles - had):
            self._call(lambda: self._auth.grant_roles(self.name, granted))
        if revoked := sorted(had - self._roles):
            self._call(lambda: self._auth.revoke_roles(self.name, revoked))
        # Last, because it may be the password of this client.
        if stored is not None and password:
            self._call(lambda: self._auth.change_password(self.name, password))

    def _remove(self) -> None:
        self._auth.remove_user(self.name)


class EtcdRole(EtcdAuthBase):
    """A role with its `acls`. A path is one key, or a prefix if it ends in "*". A permission is "R", "W" or "RW"."""

    entity = "role"

    def __init__(self, client: Client, name: str) -> None:
        super().__init__(client, name)
        self._paths: dict[str, set[str]] = {letter: set() for letter in _ACCESSES}

    def grant(self, path: str, permission: str) -> None:
        for letter in self._paths.keys() & set(permission.upper()):
            self._paths[letter].add(path)

    def revoke(self, path: str, permission: str) -> None:
        for letter in self._paths.keys() & set(permission.upper()):
            self._paths[letter].discard(path)

    @property
    def acls(self) -> dict[str, str]:
        """A copy of the permission for each path."""
        every_path = sorted(self._paths["R"] | self._paths["W"])
        return {path: "".join(letter for letter, paths in self._paths.items() if path in paths) for path in every_path}

    @acls.setter
    def acls(self, acls: Mapping[str, str]) -> None:
        self._paths = {letter: {path for path, permission in acls.items() if letter in permission.upper()} for letter in _ACCESSES}

    def __str__(self) -> str:
        return json.dumps({"role": self.name, "acls": self.acls})

    def _list(self) -> Iterable[str]:
        return self._auth.roles()

    def _fetch(self) -> dict[str, Any]:
        return {"role": self.name, "permissions": {"kv": self._auth.role_paths(self.name)._asdict()}}

    def _adopt(self, data: Mapping[str, Any]) -> None:
        listed = (data.get("permissions") or {}).get("kv") or {}
        self._paths = {letter: set(listed.get(access) or ()) for letter, access in _ACCESSES.items()}

    def _store(self, stored: Self | None) -> None:
        if stored is None:
            self._call(lambda: self._auth.add_role(self.name))
        for letter in _ACCESSES:
            self._store_access(letter, set() if stored is None else stored._paths[letter])

    def _store_access(self, letter: str, had: set[str]) -> None:
        if revoked := sorted(had - self._paths[letter]):
            self._call(lambda: self._auth.revoke_paths(self.name, revoked, _ACCESSES[letter]))
        if granted := sorted(self._paths[letter] - had):
            self._call(lambda: self._auth.grant_paths(self.name, granted, _ACCESSES[letter]))

    def _remove(self) -> None:
        self._auth.remove_role(self.name)


class Auth:
    """`Auth(client).active = True` turns authentication on. The user root must exist."""

    def __init__(self, client: Client) -> None:
        self.client = client
        self.uri = f"{client.version_prefix}/auth/enable"

    @property
    def active(self) -> bool:
        return self.client._connection.call(self.client._native.auth.is_enabled)

    @active.setter
    def active(self, value: bool) -> None:
        auth = self.client._native.auth
        if (value := _parameters.switch("active", value)) != self.active:
            self.client._connection.call(auth.enable if value else auth.disable)
