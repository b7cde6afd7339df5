"""Helpers for keys, leases and watches."""

# `inspect.signature` would otherwise evaluate the names that cannot be imported here without a cycle.
from __future__ import annotations

from collections.abc import Iterable, Iterator
from typing import TYPE_CHECKING, Any

if TYPE_CHECKING:
    from .events import Event
    from .watch import WatchResponse


def to_bytes(maybe_bytestring: str | bytes) -> bytes:
    """A str as UTF-8, and bytes as they are."""
    return maybe_bytestring if isinstance(maybe_bytestring, bytes) else maybe_bytestring.encode()


def increment_last_byte(byte_string: bytes) -> bytes:
    """Raises IndexError if there is no last byte, and ValueError if it is 0xff. `prefix_range_end` takes every prefix."""
    return bytes([*byte_string[:-1], byte_string[-1] + 1])


def prefix_range_end(prefix: bytes) -> bytes:
    """The `range_end` for exactly the keys with this prefix. One zero byte means that the range has no end."""
    stem = prefix.rstrip(b"\xff")
    return increment_last_byte(stem) if stem else b"\0"


def lease_to_id(lease: Any) -> int:
    """The ID of a Lease, or the number itself. None gives 0, which means no lease."""
    return 0 if lease is None else int(getattr(lease, "id", lease))


def response_to_event_iterator(response_iterator: Iterable[WatchResponse]) -> Iterator[Event]:
    """The events of all responses, in their order."""
    return (event for response in response_iterator for event in response.events)
