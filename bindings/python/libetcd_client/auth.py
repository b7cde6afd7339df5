"""Users, roles and permissions: `client.auth`."""

from ctypes import byref, c_uint64
from dataclasses import dataclass
from typing import Literal, NamedTuple, Optional

from . import _constants
from ._arguments import Seconds, Value, choice, end_of_range, sized, text
from ._calls import Call, ClientPart, awaitable, blocking
from ._handle import Handle, bytes_of
from ._invoke import Texts, invoke, new_strings, obtain, obtain_strings
from ._library import freed_by, lib
from ._request import take_bool, take_nothing
from .context import Context
from .members import strings

Permission = Literal["read", "write", "readwrite"]
_PERMISSIONS: dict[Permission, int] = {"read": _constants.READ, "write": _constants.WRITE, "readwrite": _constants.READ_WRITE}


@dataclass(frozen=True)
class RangePermission:
    key: bytes
    range_end: bytes  #: empty: only the key
    permission: Permission


class RolePaths(NamedTuple):
    read: tuple[str, ...]
    write: tuple[str, ...]


def _enable(self: ClientPart, *, context: Optional[Context] = None, timeout: Optional[Seconds] = None) -> Call[None]:
    """Turns authentication on. The user root must exist."""
    return self._request(lib.etcd_auth_enable_async, take_nothing, context, timeout)


def _disable(self: ClientPart, *, context: Optional[Context] = None, timeout: Optional[Seconds] = None) -> Call[None]:
    return self._request(lib.etcd_auth_disable_async, take_nothing, context, timeout)


def _is_enabled(self: ClientPart, *, context: Optional[Context] = None, timeout: Optional[Seconds] = None) -> Call[bool]:
    return self._request(lib.etcd_auth_status_async, take_bool, context, timeout)


def _revision(self: ClientPart, *, context: Optional[Context] = None, timeout: Optional[Seconds] = None) -> Call[int]:
    """Rises with every change of users and roles. Needs etcd 3.5."""

    def take(future: Handle) -> int:
        revision = c_uint64()
        invoke(lib.etcd_future_take_auth_revision, future, byref(revision))
        return revision.value

    return self._request(lib.etcd_auth_revision_async, take, context, timeout)


def _add_user(
    self: ClientPart, user: str, password: Optional[str], *, context: Optional[Context] = None, timeout: Optional[Seconds] = None
) -> Call[None]:
    """With None as the password, the user can log in only with a certificate of that name."""
    if password is None:
        return self._request(lib.etcd_auth_user_add_without_password_async, take_nothing, context, timeout, text("user", user))
    return self._request(lib.etcd_auth_user_add_async, take_nothing, context, timeout, text("user", user), text("password", password))


def _change_password(
    self: ClientPart, user: str, password: str, *, context: Optional[Context] = None, timeout: Optional[Seconds] = None
) -> Call[None]:
    return self._request(
        lib.etcd_auth_user_change_password_async, take_nothing, context, timeout, text("user", user), text("password", password)
    )


def _remove_user(self: ClientPart, user: str, *, context: Optional[Context] = None, timeout: Optional[Seconds] = None) -> Call[None]:
    return self._request(lib.etcd_auth_user_remove_async, take_nothing, context, timeout, text("user", user))


def _users(self: ClientPart, *, context: Optional[Context] = None, timeout: Optional[Seconds] = None) -> Call[tuple[str, ...]]:
    return self._request(lib.etcd_auth_user_list_async, _take_strings, context, timeout)


def _user_roles(
    self: ClientPart, user: str, *, context: Optional[Context] = None, timeout: Optional[Seconds] = None
) -> Call[tuple[str, ...]]:
    return self._request(lib.etcd_auth_user_get_async, _take_strings, context, timeout, text("user", user))


def _grant_roles(
    self: ClientPart, user: str, roles: Texts, *, context: Optional[Context] = None, timeout: Optional[Seconds] = None
) -> Call[None]:
    return self._request(lib.etcd_auth_user_grant_async, take_nothing, context, timeout, text("user", user), new_strings("roles", roles))


def _revoke_roles(
    self: ClientPart, user: str, roles: Texts, *, context: Optional[Context] = None, timeout: Optional[Seconds] = None
) -> Call[None]:
    return self._request(lib.etcd_auth_user_revoke_async, take_nothing, context, timeout, text("user", user), new_strings("roles", roles))


def _add_role(self: ClientPart, role: str, *, context: Optional[Context] = None, timeout: Optional[Seconds] = None) -> Call[None]:
    return self._request(lib.etcd_auth_role_add_async, take_nothing, context, timeout, text("role", role))


def _remove_role(self: ClientPart, role: str, *, context: Optional[Context] = None, timeout: Optional[Seconds] = None) -> Call[None]:
    return self._request(lib.etcd_auth_role_remove_async, take_nothing, context, timeout, text("role", role))


def _roles(self: ClientPart, *, context: Optional[Context] = None, timeout: Optional[Seconds] = None) -> Call[tuple[str, ...]]:
    return self._request(lib.etcd_auth_role_list_async, _take_strings, context, timeout)


def _grant_range(
    self: ClientPart,
    role: str,
    key: Value,
    permission: Permission,
    *,
    prefix: bool = False,
    range_end: Optional[Value] = None,
    context: Optional[Context] = None,
    timeout: Optional[Seconds] = None,
) -> Call[None]:
    """Permits a key or a range of the v3 API. The client's namespace does not apply."""
    arguments = text("role", role), *sized("key", key), *end_of_range(prefix, range_end), choice("permission", permission, _PERMISSIONS)
    return self._request(lib.etcd_auth_role_grant_range_async, take_nothing, context, timeout, *arguments)


def _revoke_range(
    self: ClientPart,
    role: str,
    key: Value,
    *,
    prefix: bool = False,
    range_end: Optional[Value] = None,
    context: Optional[Context] = None,
    timeout: Optional[Seconds] = None,
) -> Call[None]:
    arguments = text("role", role), *sized("key", key), *end_of_range(prefix, range_end)
    return self._request(lib.etcd_auth_role_revoke_range_async, take_nothing, context, timeout, *arguments)


def _role_ranges(
    self: ClientPart, role: str, *, context: Optional[Context] = None, timeout: Optional[Seconds] = None
) -> Call[list[RangePermission]]:
    def take(future: Handle) -> list[RangePermission]:
        with obtain(lib.etcd_future_take_ranges, future, free=lib.etcd_ranges_free) as ranges:
            return [_copy_range(ranges, index) for index in range(lib.etcd_ranges_len(ranges))]

    return self._request(lib.etcd_auth_role_ranges_async, take, context, timeout, text("role", role))


def _grant_paths(
    self: ClientPart,
    role: str,
    paths: Texts,
    permission: Permission,
    *,
    context: Optional[Context] = None,
    timeout: Optional[Seconds] = None,
) -> Call[None]:
    """Permits paths of the keys API: "/a" is one key, and "/a/*" everything below it."""
    arguments = text("role", role), new_strings("paths", paths), choice("permission", permission, _PERMISSIONS)
    return self._request(lib.etcd_auth_role_grant_kv_async, take_nothing, context, timeout, *arguments)


def _revoke_paths(
    self: ClientPart,
    role: str,
    paths: Texts,
    permission: Permission,
    *,
    context: Optional[Context] = None,
    timeout: Optional[Seconds] = None,
) -> Call[None]:
    arguments = text("role", role), new_strings("paths", paths), choice("permission", permission, _PERMISSIONS)
    return self._request(lib.etcd_auth_role_revoke_kv_async, take_nothing, context, timeout, *arguments)


def _role_paths(self: ClientPart, role: str, *, context: Optional[Context] = None, timeout: Optional[Seconds] = None) -> Call[RolePaths]:
    return self._request(lib.etcd_auth_role_get_async, _take_paths, context, timeout, text("role", role))


def _copy_range(ranges: Handle, index: int) -> RangePermission:
    permission = list(_PERMISSIONS)[lib.etcd_ranges_permission(ranges, index)]
    return RangePermission(bytes_of(lib.etcd_ranges_key, ranges, index), bytes_of(lib.etcd_ranges_range_end, ranges, index), permission)


def _take_strings(future: Handle) -> tuple[str, ...]:
    return obtain_strings(lib.etcd_future_take_strings, future)


def _take_paths(future: Handle) -> RolePaths:
    with freed_by(lib.etcd_strings_free)() as read, freed_by(lib.etcd_strings_free)() as write:
        invoke(lib.etcd_future_take_prefixes, future, byref(read), byref(write))
        return RolePaths(strings(read), strings(write))


class Auth(ClientPart):
    """Refusals raise AuthError. An etcd that also serves v2 has separate users for it: choose with the client's `protocol`."""

    enable = blocking(_enable)
    disable = blocking(_disable)
    is_enabled = blocking(_is_enabled)
    revision = blocking(_revision)
    add_user = blocking(_add_user)
    change_password = blocking(_change_password)
    remove_user = blocking(_remove_user)
    users = blocking(_users)
    user_roles = blocking(_user_roles)
    grant_roles = blocking(_grant_roles)
    revoke_roles = blocking(_revoke_roles)
    add_role = blocking(_add_role)
    remove_role = blocking(_remove_role)
    roles = blocking(_roles)
    grant_range = blocking(_grant_range)
    revoke_range = blocking(_revoke_range)
    role_ranges = blocking(_role_ranges)
    grant_paths = blocking(_grant_paths)
    revoke_paths = blocking(_revoke_paths)
    role_paths = blocking(_role_paths)


class AsyncAuth(ClientPart):
    """Auth for asyncio."""

    enable = awaitable(_enable)
    disable = awaitable(_disable)
    is_enabled = awaitable(_is_enabled)
    revision = awaitable(_revision)
    add_user = awaitable(_add_user)
    change_password = awaitable(_change_password)
    remove_user = awaitable(_remove_user)
    users = awaitable(_users)
    user_roles = awaitable(_user_roles)
    grant_roles = awaitable(_grant_roles)
    revoke_roles = awaitable(_revoke_roles)
    add_role = awaitable(_add_role)
    remove_role = awaitable(_remove_role)
    roles = awaitable(_roles)
    grant_range = awaitable(_grant_range)
    revoke_range = awaitable(_revoke_range)
    role_ranges = awaitable(_role_ranges)
    grant_paths = awaitable(_grant_paths)
    revoke_paths = awaitable(_revoke_paths)
    role_paths = awaitable(_role_paths)
