"""The events of a watch."""

from __future__ import annotations

from typing import Any

from .etcdrpc import kv_pb2


class Event:
    """Has `key`, `value`, `version`, `create_revision`, `mod_revision` and `lease`.

    With `prev_` in front, they are those before the change. These are empty or 0 unless the watch has `prev_kv=True`.
    """

    def __init__(self, event: kv_pb2.Event) -> None:
        self._event = event
        self.key = event.kv.key

    def __getattr__(self, name: str) -> Any:
        if name.startswith("_"):  # copy and pickle ask before there is an `_event`
            raise AttributeError(f"{type(self).__name__!r} object has no attribute {name!r}")
        field = name.removeprefix("prev_")
        return getattr(self._event.kv if field == name else self._event.prev_kv, field)

    def __str__(self) -> str:
        return f"{type(self)} key={self.key!r} value={self.value!r}"


class PutEvent(Event):
    """A key was written."""


class DeleteEvent(Event):
    """A key was deleted, or its lease has ended."""


def new_event(event: kv_pb2.Event) -> Event:
    """A PutEvent or a DeleteEvent, by the message's `type`."""
    return DeleteEvent(event) if event.type == kv_pb2.Event.DELETE else PutEvent(event)
