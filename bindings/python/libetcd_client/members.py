"""The members of a cluster."""
from ctypes import c_void_p
from dataclasses import dataclass
from typing import Union

from ._library import lib


@dataclass(frozen=True)
class Member:
    id: str
    name: str  #: empty until it has started for the first time
    peer_urls: tuple[str, ...]
    client_urls: tuple[str, ...]
    is_learner: bool = False  #: always false over v2


@dataclass(frozen=True)
class ServerVersion:
    server: str
    cluster: str


def strings(handle: Union[int, c_void_p, None]) -> tuple[str, ...]:
    return tuple(lib.etcd_strings_get(handle, index).decode() for index in range(lib.etcd_strings_len(handle)))


def copies_of(handle: c_void_p) -> list[Member]:
    return [_copy_of(lib.etcd_members_get(handle, index)) for index in range(lib.etcd_members_len(handle))]


def _copy_of(member: int) -> Member:
    return Member(
        id=lib.etcd_member_id(member).decode(),
        name=lib.etcd_member_name(member).decode(),
        peer_urls=strings(lib.etcd_member_peer_urls(member)),
        client_urls=strings(lib.etcd_member_client_urls(member)),
        is_learner=lib.etcd_member_is_learner(member),
    )
