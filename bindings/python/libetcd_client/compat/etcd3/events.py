"""The events of a watch."""

from typing import Any

from ... import Event as Change
from ... import KeyValue
from .etcdrpc import kv_pb2


class Event:
    """Has `key`, `value`, `version`, `create_revision`, `mod_revision` and `lease`.

    With `prev_` in front, they are those before the change. These are empty or 0 unless the watch has `prev_kv=True`.
    """

    value: bytes
    version: int
    create_revision: int
    mod_revision: int
    lease: int
    _previous: KeyValue | None

    def __init__(self, event: kv_pb2.Event) -> None:
        self._event = event
        self.key = event.kv.key

    def __getattr__(self, name: str) -> Any:
        if name == "_event" and "_previous" in vars(self):  # few programs read the message, so `event_of` leaves it out
            kind = kv_pb2.Event.DELETE if isinstance(self, DeleteEvent) else kv_pb2.Event.PUT
            kv = kv_pb2.KeyValue(*(getattr(self, field) for field in KeyValue._fields))
            self._event = kv_pb2.Event(kind, kv, kv_pb2.KeyValue(*self._previous or ()))
            return self._event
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


def event_of(change: Change) -> Event:
    """It is a single object, because the garbage collector would take most of the time of a long backlog."""
    event: Event = object.__new__(DeleteEvent if change.type == "delete" else PutEvent)
    event.key, event.value, event.version, event.create_revision, event.mod_revision, event.lease = change.kv
    event._previous = change.prev_kv
    return event
