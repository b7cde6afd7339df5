"""Transactions."""

from typing import Literal, Optional, Unpack

from . import _constants
from ._arguments import Value, choice, end_of_range, flag, integer, sized
from ._handle import Function, Handle
from ._help import spelled_out
from ._kv_options import FIELDS, DeleteOptions, GetOptions, PutOptions, as_lock, delete_options, get_options, put_options
from ._library import lib
from .locks import LockBase

Operator = Literal["==", ">", "<", "!="]
_OPERATORS = {"==": _constants.EQUAL, ">": _constants.GREATER, "<": _constants.LESS, "!=": _constants.NOT_EQUAL}


class Txn:
    """A transaction, written in the order in which it runs: `Txn().if_value("a", "==", "1").put("a", "2").else_().get("a")`.

    `client.kv.commit` runs it, any number of times, and raises InvalidArgument for a step out of this order.
    """

    def __init__(self) -> None:
        # Each commit builds the library's transaction anew, because threads must not share one that can still change.
        self._steps: list[tuple[Function, tuple[object, ...]]] = []

    def if_(
        self,
        key: Value,
        field: Literal["version", "create_revision", "mod_revision", "lease"],
        operator: Operator,
        number: int,
        *,
        prefix: bool = False,
        range_end: Optional[Value] = None,
    ) -> Txn:
        """Compares a number of a key, or of every key in a range. The numbers of a missing key are 0."""
        comparison = choice("field", field, FIELDS), choice("operator", operator, _OPERATORS), integer("number", number)
        if (prefix := flag("prefix", prefix)) or range_end is not None:
            return self._add(lib.etcd_kv_txn_if_range, *sized("key", key), *end_of_range(prefix, range_end), *comparison)
        return self._add(lib.etcd_kv_txn_if, *sized("key", key), *comparison)

    def if_value(self, key: Value, operator: Operator, value: Value, *, prefix: bool = False, range_end: Optional[Value] = None) -> Txn:
        """Compares the value of a key, or of every key in a range. It never holds for a missing key or an empty range, even with "!="."""
        comparison = choice("operator", operator, _OPERATORS), *sized("value", value)
        if (prefix := flag("prefix", prefix)) or range_end is not None:
            return self._add(lib.etcd_kv_txn_if_range_value, *sized("key", key), *end_of_range(prefix, range_end), *comparison)
        return self._add(lib.etcd_kv_txn_if_value, *sized("key", key), *comparison)

    @spelled_out
    def get(self, key: Value, **options: Unpack[GetOptions]) -> Txn:
        return self._add(lib.etcd_kv_txn_get, *sized("key", key), get_options(options))

    @spelled_out
    def put(self, key: Value, value: Value, **options: Unpack[PutOptions]) -> Txn:
        """Takes the options of KV.put, except prev_revision and lock."""
        return self._add(lib.etcd_kv_txn_put, *sized("key", key), *sized("value", value), put_options(options))

    @spelled_out
    def delete(self, key: Value, **options: Unpack[DeleteOptions]) -> Txn:
        """Takes the options of KV.delete, except prev_revision and lock."""
        return self._add(lib.etcd_kv_txn_delete, *sized("key", key), delete_options(options))

    def txn(self, nested: Txn) -> Txn:
        """Adds a copy of another transaction as an operation."""
        return self._add(lib.etcd_kv_txn_txn, build(nested))

    def else_(self) -> Txn:
        """The operations that follow run if a comparison fails."""
        return self._add(lib.etcd_kv_txn_else)

    def _add(self, function: Function, *arguments: object) -> Txn:
        self._steps.append((function, arguments))
        return self


def build(txn: Txn, lock: Optional[LockBase] = None) -> Handle:
    """The result remembers a step that failed, and the commit reports it."""
    if not isinstance(txn, Txn):
        raise TypeError(f"txn: has to be a Txn, not {type(txn).__name__}")
    handle: Handle = lib.etcd_kv_txn_new()
    if lock is not None:
        lib.etcd_kv_txn_set_lock(handle, *as_lock("lock", lock))
    for function, arguments in txn._steps:
        function(handle, *arguments)
    return handle
