"""The conditions and operations of a transaction. `client.transactions` has them under short names."""

from collections.abc import Iterable
from dataclasses import dataclass
from typing import Any

from .etcdrpc import Compare
from .utils import to_bytes

SIGNS = {Compare.EQUAL: "==", Compare.NOT_EQUAL: "!=", Compare.LESS: "<", Compare.GREATER: ">"}


class BaseCompare:
    """A condition on a key, or on every key of a range. Complete it with ==, !=, < or >, as in `Version("a") > 0`."""

    def __init__(self, key: str | bytes, range_end: str | bytes | None = None) -> None:
        self.key = key
        self.range_end = range_end
        self.op: int | None = None
        self.value: Any = None

    def __eq__(self, other: object) -> Any:
        return self._completed(Compare.EQUAL, other)

    def __ne__(self, other: object) -> Any:
        return self._completed(Compare.NOT_EQUAL, other)

    def __lt__(self, other: object) -> BaseCompare:
        return self._completed(Compare.LESS, other)

    def __gt__(self, other: object) -> BaseCompare:
        return self._completed(Compare.GREATER, other)

    def __repr__(self) -> str:
        keys = repr(self.key) if self.range_end is None else f"{self.key!r}, {self.range_end!r}"
        return f"{type(self).__name__}({keys})" + ("" if self.op is None else f" {SIGNS[self.op]} {self.value!r}")

    def build_message(self) -> Compare:
        """Raises ValueError if the condition is not complete."""
        if self.op is None:
            raise ValueError(f"{self!r} is compared with nothing; complete it with ==, !=, < or >")
        message = Compare(result=self.op, key=to_bytes(self.key), range_end=to_bytes(self.range_end or b""))
        self.build_compare(message)
        return message

    def build_compare(self, compare: Compare) -> None:
        """A subclass sets the message's `target`, and the field for it."""
        raise NotImplementedError("BaseCompare compares nothing; use Value, Version, Create or Mod")

    def _completed(self, op: int, value: object) -> BaseCompare:
        self.op, self.value = op, value
        return self


class Value(BaseCompare):
    """Never holds for a missing key, even with !=."""

    def build_compare(self, compare: Compare) -> None:
        compare.target, compare.value = Compare.VALUE, to_bytes(self.value)


class Version(BaseCompare):
    """The number of puts since the key was created; 0 if it is missing."""

    def build_compare(self, compare: Compare) -> None:
        compare.target, compare.version = Compare.VERSION, int(self.value)


class Create(BaseCompare):
    """The revision that has created the key; 0 if it is missing."""

    def build_compare(self, compare: Compare) -> None:
        compare.target, compare.create_revision = Compare.CREATE, int(self.value)


class Mod(BaseCompare):
    """The revision of the key's last put; 0 if it is missing."""

    def build_compare(self, compare: Compare) -> None:
        compare.target, compare.mod_revision = Compare.MOD, int(self.value)


@dataclass(eq=False)
class Put:
    key: str | bytes
    value: str | bytes
    lease: Any = None  #: a Lease or its ID
    prev_kv: bool = False


@dataclass(eq=False)
class Get:
    key: str | bytes
    range_end: str | bytes | None = None


@dataclass(eq=False)
class Delete:
    key: str | bytes
    range_end: str | bytes | None = None
    prev_kv: bool = False


@dataclass(eq=False)
class Txn:
    """A transaction inside another."""

    compare: Iterable[BaseCompare]
    success: Iterable[Operation] | None = None
    failure: Iterable[Operation] | None = None


Operation = Put | Get | Delete | Txn


class Transactions:
    """What `client.transactions` is."""

    value = Value
    version = Version
    create = Create
    mod = Mod

    put = Put
    get = Get
    delete = Delete
    txn = Txn
