"""The client's operations on members, and discovery."""

from typing import Iterable, Literal, Optional

from ._arguments import Seconds, flag, optional_text, text
from ._calls import Call, ClientPart
from ._handle import Handle
from ._invoke import Texts, new_strings, obtain_strings
from ._library import lib
from ._request import take_members, take_nothing, take_text
from ._threaded import Threaded
from .context import Context
from .members import Member


def add_member(
    self: ClientPart, peer_url: Texts, *, learner: bool = False, context: Optional[Context] = None, timeout: Optional[Seconds] = None
) -> Call[Member]:
    """Announces a member, which is started afterwards. A learner does not vote until it is promoted. `peer_url` may be a list."""
    learner = flag("learner", learner)
    if not isinstance(peer_url, (str, bytes)) and isinstance(peer_url, Iterable):
        arguments = new_strings("peer_url", peer_url), learner
        return self._request(lib.etcd_members_add_with_urls_async, lambda future: take_members(future)[0], context, timeout, *arguments)
    begin = lib.etcd_members_add_learner_async if learner else lib.etcd_members_add_async
    return self._request(begin, lambda future: take_members(future)[0], context, timeout, text("peer_url", peer_url))


def promote_member(self: ClientPart, member_id: str, *, context: Optional[Context] = None, timeout: Optional[Seconds] = None) -> Call[None]:
    """Gives a vote to a learner that has caught up."""
    return self._request(lib.etcd_members_promote_async, take_nothing, context, timeout, text("member_id", member_id))


def update_member(
    self: ClientPart, member_id: str, peer_urls: Texts, *, context: Optional[Context] = None, timeout: Optional[Seconds] = None
) -> Call[None]:
    arguments = text("member_id", member_id), new_strings("peer_urls", peer_urls)
    return self._request(lib.etcd_members_update_async, take_nothing, context, timeout, *arguments)


def remove_member(self: ClientPart, member_id: str, *, context: Optional[Context] = None, timeout: Optional[Seconds] = None) -> Call[None]:
    return self._request(lib.etcd_members_remove_async, take_nothing, context, timeout, text("member_id", member_id))


def stats(
    self: ClientPart, kind: Literal["self", "store", "leader"], *, context: Optional[Context] = None, timeout: Optional[Seconds] = None
) -> Call[str]:
    """The statistics of the v2 API, as JSON. Raises Unsupported over v3."""
    return self._request(lib.etcd_client_stats_async, take_text, context, timeout, text("kind", kind))


def discover_srv(
    domain: str,
    service_name: Optional[str] = None,
    *,
    name_servers: Optional[Texts] = None,
    context: Optional[Context] = None,
    timeout: Optional[Seconds] = 30,
) -> tuple[str, ...]:
    """The endpoints in a domain's SRV records. It blocks; in asyncio, pass it to `asyncio.to_thread`."""
    names = text("domain", domain), optional_text("service_name", service_name)

    def run(limit: Handle) -> tuple[str, ...]:
        if name_servers is None:
            return obtain_strings(lib.etcd_discover_srv, limit, *names)
        return obtain_strings(lib.etcd_discover_srv_at, limit, new_strings("name_servers", name_servers), *names)

    return Threaded(run, context, timeout).result()
