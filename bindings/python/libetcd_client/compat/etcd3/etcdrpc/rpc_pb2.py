"""The responses that the client returns, and the constants that its arguments take."""

from dataclasses import dataclass, field

from ._protobuf import Enumeration, Message
from .kv_pb2 import KeyValue

__all__ = [
    "CORRUPT",
    "NONE",
    "NOSPACE",
    "AlarmType",
    "Compare",
    "DeleteRangeResponse",
    "LeaseKeepAliveResponse",
    "LeaseTimeToLiveResponse",
    "PutResponse",
    "RangeRequest",
    "RangeResponse",
    "ResponseHeader",
    "ResponseOp",
    "TxnResponse",
    "WatchCreateRequest",
]

AlarmType = Enumeration("NONE", "NOSPACE", "CORRUPT")
NONE, NOSPACE, CORRUPT = AlarmType.values()


class RangeRequest:
    """Only its constants."""

    SortOrder = Enumeration("NONE", "ASCEND", "DESCEND")
    NONE, ASCEND, DESCEND = SortOrder.values()
    SortTarget = Enumeration("KEY", "VERSION", "CREATE", "MOD", "VALUE")
    KEY, VERSION, CREATE, MOD, VALUE = SortTarget.values()


class WatchCreateRequest:
    """Only its constants, for the `filters` of a watch."""

    FilterType = Enumeration("NOPUT", "NODELETE")
    NOPUT, NODELETE = FilterType.values()


@dataclass
class Compare(Message):
    """A condition of a transaction. `target` says which of the last five fields counts."""

    CompareResult = Enumeration("EQUAL", "GREATER", "LESS", "NOT_EQUAL")
    EQUAL, GREATER, LESS, NOT_EQUAL = CompareResult.values()
    CompareTarget = Enumeration("VERSION", "CREATE", "MOD", "VALUE", "LEASE")
    VERSION, CREATE, MOD, VALUE, LEASE = CompareTarget.values()

    result: int = EQUAL
    target: int = VERSION
    key: bytes = b""
    range_end: bytes = b""
    version: int = 0
    create_revision: int = 0
    mod_revision: int = 0
    value: bytes = b""
    lease: int = 0


@dataclass
class ResponseHeader(Message):
    """That of a watch has only the revision, and that of a lease is empty."""

    cluster_id: int = 0
    member_id: int = 0
    revision: int = 0
    raft_term: int = 0


@dataclass
class RangeResponse(Message):
    header: ResponseHeader = field(default_factory=ResponseHeader)
    kvs: list[KeyValue] = field(default_factory=list)
    more: bool = False
    count: int = 0


@dataclass
class PutResponse(Message):
    header: ResponseHeader = field(default_factory=ResponseHeader)
    prev_kv: KeyValue = field(default_factory=KeyValue)


@dataclass
class DeleteRangeResponse(Message):
    header: ResponseHeader = field(default_factory=ResponseHeader)
    deleted: int = 0
    prev_kvs: list[KeyValue] = field(default_factory=list)


@dataclass
class TxnResponse(Message):
    header: ResponseHeader = field(default_factory=ResponseHeader)
    succeeded: bool = False
    responses: list[ResponseOp] = field(default_factory=list)


@dataclass
class ResponseOp(Message):
    """The response of one operation of a transaction, in the field for its kind."""

    response_range: RangeResponse = field(default_factory=RangeResponse)
    response_put: PutResponse = field(default_factory=PutResponse)
    response_delete_range: DeleteRangeResponse = field(default_factory=DeleteRangeResponse)
    response_txn: TxnResponse = field(default_factory=TxnResponse)

    def WhichOneof(self, oneof_name: str) -> str | None:
        """For "response": the name of the field that is present."""
        if oneof_name != "response":
            raise ValueError(f"ResponseOp has no group {oneof_name!r}, only 'response'")
        return next(filter(self.HasField, vars(self)), None)


@dataclass
class LeaseKeepAliveResponse(Message):
    header: ResponseHeader = field(default_factory=ResponseHeader)
    ID: int = 0
    TTL: int = 0  #: seconds; 0: the lease has ended


@dataclass
class LeaseTimeToLiveResponse(Message):
    header: ResponseHeader = field(default_factory=ResponseHeader)
    ID: int = 0
    TTL: int = 0  #: the seconds that are left; -1: the lease has ended
    grantedTTL: int = 0
    keys: list[bytes] = field(default_factory=list)
