"""A key-value, and a change of one."""

from dataclasses import dataclass, field

from ._protobuf import Enumeration, Message


@dataclass
class KeyValue(Message):
    # In the order of libetcd_client.KeyValue, from which it is made.
    key: bytes = b""
    value: bytes = b""
    version: int = 0
    create_revision: int = 0
    mod_revision: int = 0
    lease: int = 0


@dataclass
class Event(Message):
    EventType = Enumeration("PUT", "DELETE")
    PUT, DELETE = EventType.values()

    type: int = PUT
    kv: KeyValue = field(default_factory=KeyValue)
    prev_kv: KeyValue = field(default_factory=KeyValue)
