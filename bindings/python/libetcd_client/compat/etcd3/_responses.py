"""Turns the responses of libetcd_client into those of python-etcd3."""

from collections.abc import Iterator
from itertools import starmap

from ... import KVResponse
from .etcdrpc import DeleteRangeResponse, PutResponse, RangeResponse, ResponseHeader
from .etcdrpc.kv_pb2 import KeyValue


class KVMetadata:
    """All of a key but its value. `lease_id` is 0 without a lease."""

    def __init__(self, keyvalue: KeyValue, header: ResponseHeader) -> None:
        self.key = keyvalue.key
        self.version = keyvalue.version
        self.create_revision = keyvalue.create_revision
        self.mod_revision = keyvalue.mod_revision
        self.lease_id = keyvalue.lease
        self.response_header = header


def id_of(hexadecimal: str) -> int:
    """Of a member or a cluster; 0 for none."""
    return int(hexadecimal or "0", 16)


def header_of(response: KVResponse) -> ResponseHeader:
    return ResponseHeader(id_of(response.cluster_id), id_of(response.member_id), response.revision, response.raft_term)


def range_response(response: KVResponse) -> RangeResponse:
    return RangeResponse(header_of(response), list(starmap(KeyValue, response)), response.more, response.count)


def put_response(response: KVResponse) -> PutResponse:
    return PutResponse(header_of(response), KeyValue(*response.kv or ()))


def delete_response(response: KVResponse) -> DeleteRangeResponse:
    return DeleteRangeResponse(header_of(response), response.count, list(starmap(KeyValue, response)))


def values_with_metadata(kvs: list[KeyValue], header: ResponseHeader) -> Iterator[tuple[bytes, KVMetadata]]:
    return ((kv.value, KVMetadata(kv, header)) for kv in kvs)
