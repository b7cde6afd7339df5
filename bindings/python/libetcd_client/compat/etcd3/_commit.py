"""Writes a transaction in the form of libetcd_client, and reads its response."""

from collections.abc import Callable, Iterable
from typing import Any

from ... import InvalidArgument, KVResponse
from ... import Txn as NativeTxn
from ..._arguments import flag
from ._responses import delete_response, header_of, put_response, range_response
from .etcdrpc import Compare, ResponseOp, TxnResponse
from .transactions import SIGNS, BaseCompare, Delete, Get, Operation, Put, Txn
from .utils import lease_to_id, to_bytes

# Compare and libetcd_client have the same names for them.
_NUMBERS: Any = {Compare.VERSION: "version", Compare.CREATE: "create_revision", Compare.MOD: "mod_revision", Compare.LEASE: "lease"}


def put_options(lease: Any, prev_kv: bool) -> Any:
    """libetcd_client refuses the leases 0 and None, which both mean no lease here."""
    options: dict[str, Any] = {"prev_kv": True} if flag("prev_kv", prev_kv) else {}
    if lease_id := lease_to_id(lease):
        options["lease"] = lease_id
    return options


def end_of(range_end: str | bytes | None) -> bytes | None:
    return to_bytes(range_end) if range_end else None


class Commit:
    """Remembers the kind of each operation, which the parts of a response do not tell."""

    def __init__(self, compare: Iterable[BaseCompare], success: Iterable[Operation] | None, failure: Iterable[Operation] | None) -> None:
        self.native = NativeTxn()
        for condition in compare:
            self._add_condition(condition.build_message())
        self._success_readers = [self._add_operation(operation) for operation in success or ()]
        self.native.else_()
        self._failure_readers = [self._add_operation(operation) for operation in failure or ()]

    def read(self, response: KVResponse) -> TxnResponse:
        readers = self._success_readers if response.succeeded else self._failure_readers
        return TxnResponse(header_of(response), response.succeeded, [read(part) for read, part in zip(readers, response.parts)])

    def _add_condition(self, message: Compare) -> None:
        sign: Any = SIGNS[message.result]
        if message.target == Compare.VALUE:
            self.native.if_value(message.key, sign, message.value, range_end=end_of(message.range_end))
        else:
            number = _NUMBERS[message.target]
            self.native.if_(message.key, number, sign, getattr(message, number), range_end=end_of(message.range_end))

    def _add_operation(self, operation: Operation) -> Callable[[KVResponse], ResponseOp]:
        """Returns the function that reads its part of the response."""
        if isinstance(operation, Put):
            self.native.put(to_bytes(operation.key), to_bytes(operation.value), **put_options(operation.lease, operation.prev_kv))
            return lambda part: ResponseOp(response_put=put_response(part))
        if isinstance(operation, Get):
            self.native.get(to_bytes(operation.key), range_end=end_of(operation.range_end))
            return lambda part: ResponseOp(response_range=range_response(part))
        if isinstance(operation, Delete):
            if not operation.key:  # etcd refuses it, but libetcd_client would start the range at the first key
                raise InvalidArgument("the key of a delete is empty; to start at the first key, pass b'\\0'")
            self.native.delete(to_bytes(operation.key), range_end=end_of(operation.range_end), prev_kv=operation.prev_kv)
            return lambda part: ResponseOp(response_delete_range=delete_response(part))
        if isinstance(operation, Txn):
            nested = Commit(operation.compare, operation.success, operation.failure)
            self.native.txn(nested.native)
            return lambda part: ResponseOp(response_txn=nested.read(part))
        raise TypeError(f"a transaction cannot run a {type(operation).__name__}; use put, get, delete or txn of client.transactions")
