"""A member of the cluster."""

from collections.abc import Iterable, Iterator
from typing import Any


class Member:
    """`name` and `client_urls` are empty until it has started for the first time."""

    def __init__(self, id: int, name: str, peer_urls: list[str], client_urls: list[str], etcd_client: Any = None) -> None:
        self.id = id
        self.name = name
        self.peer_urls = peer_urls
        self.client_urls = client_urls
        self._etcd_client = etcd_client

    def __str__(self) -> str:
        return f"Member {self.id}: peer urls: {self.peer_urls}, client urls: {self.client_urls}"

    def update(self, peer_urls: Iterable[str]) -> None:
        """Changes the URLs at which the other members reach it."""
        self._etcd_client.update_member(self.id, peer_urls)

    def remove(self) -> None:
        """Removes it from the cluster."""
        self._etcd_client.remove_member(self.id)

    @property
    def active_alarms(self) -> Iterator[Any]:
        """As the client's `list_alarms`: those of all members."""
        yield from self._etcd_client.list_alarms(member_id=self.id)
