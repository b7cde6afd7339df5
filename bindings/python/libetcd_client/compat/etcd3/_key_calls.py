"""The client's reads, writes and transactions."""

from collections.abc import Iterable, Iterator
from typing import Any

from ._calls import Calls
from ._commit import Commit, end_of, put_options
from ._responses import KVMetadata, delete_response, put_response, range_response, values_with_metadata
from .etcdrpc import DeleteRangeResponse, PutResponse, RangeResponse
from .transactions import BaseCompare, Create, Operation, Put, Value
from .utils import prefix_range_end, to_bytes

_SORT_ORDERS = None, "ascend", "descend"
_SORT_TARGETS = {None: None, "key": None, "version": "version", "create": "create_revision", "mod": "mod_revision", "value": "value"}


def _get_options(
    *,
    range_end: str | bytes | None = None,
    limit: int | None = None,
    revision: int | None = None,
    sort_order: str | None = None,
    sort_target: str | None = "key",
    serializable: bool = False,
    keys_only: bool = False,
    count_only: bool | None = False,
    min_mod_revision: int | None = None,
    max_mod_revision: int | None = None,
    min_create_revision: int | None = None,
    max_create_revision: int | None = None,
) -> Any:
    if sort_order not in _SORT_ORDERS:
        raise ValueError(f"sort_order has to be 'ascend', 'descend' or None, not {sort_order!r}")
    if sort_target not in _SORT_TARGETS:
        raise ValueError(f"sort_target has to be 'key', 'version', 'create', 'mod' or 'value', not {sort_target!r}")
    options = {
        "range_end": end_of(range_end),
        "limit": max(limit or 0, 0),  # for etcd, a negative one is none
        "revision": max(revision or 0, 0),
        "sort": _SORT_TARGETS[sort_target],
        "descending": sort_order == "descend",
        "serializable": serializable,
        "keys_only": keys_only,
        "count_only": count_only,
        "mod_revisions": _bounds(min_mod_revision, max_mod_revision),
        "create_revisions": _bounds(min_create_revision, max_create_revision),
    }
    return {name: value for name, value in options.items() if value}


def _bounds(least: int | None, greatest: int | None) -> tuple[int, int] | None:
    return (least or 0, greatest or 0) if least or greatest else None


class KeyCalls(Calls):
    """Keys and values go in as bytes or str (UTF-8), and come out as bytes.

    Every read takes `serializable`, `revision`, `limit`, `keys_only`, `count_only`, `sort_order` ("ascend" or "descend"), `sort_target`
    ("key", "version", "create", "mod" or "value"), and the `min_` and `max_` of `mod_revision` and `create_revision`.
    """

    def get_response(self, key: str | bytes, serializable: bool = False, **kwargs: Any) -> RangeResponse:
        """Reads a key. If it is missing, `kvs` is empty."""
        options = _get_options(serializable=serializable, **kwargs) if serializable or kwargs else {}
        with self._errors:
            return range_response(self.native.kv.get(to_bytes(key), timeout=self.timeout, **options))

    def get(self, key: str | bytes, **kwargs: Any) -> tuple[bytes, KVMetadata] | tuple[None, None]:
        """The value and the metadata of a key, or (None, None)."""
        response = self.get_response(key, **kwargs)
        if not response.kvs:
            return None, None
        return response.kvs[-1].value, KVMetadata(response.kvs[-1], response.header)

    def get_prefix_response(self, key_prefix: str | bytes, **kwargs: Any) -> RangeResponse:
        """Reads the keys that begin with a prefix."""
        if "key" in kwargs or "range_end" in kwargs:
            # It begins as the original's does, for code that looks for those words.
            raise TypeError("Don't use 'key' or 'range_end' here: the prefix decides both; for other ranges, call get_range")
        return self.get_range_response(key_prefix, prefix_range_end(to_bytes(key_prefix)), **kwargs)

    def get_prefix(self, key_prefix: str | bytes, **kwargs: Any) -> Iterator[tuple[bytes, KVMetadata]]:
        """The value and the metadata of each key with a prefix. It reads them at once."""
        response = self.get_prefix_response(key_prefix, **kwargs)
        return values_with_metadata(response.kvs, response.header)

    def get_range_response(
        self, range_start: str | bytes, range_end: str | bytes, sort_order: str | None = None, sort_target: str = "key", **kwargs: Any
    ) -> RangeResponse:
        """Reads the keys from `range_start` up to but excluding `range_end`."""
        options = _get_options(range_end=range_end, sort_order=sort_order, sort_target=sort_target, **kwargs)
        with self._errors:
            return range_response(self.native.kv.get(to_bytes(range_start), timeout=self.timeout, **options))

    def get_range(self, range_start: str | bytes, range_end: str | bytes, **kwargs: Any) -> Iterator[tuple[bytes, KVMetadata]]:
        """The value and the metadata of each key of a range. It reads them when the iteration begins."""
        response = self.get_range_response(range_start, range_end, **kwargs)
        yield from values_with_metadata(response.kvs, response.header)

    def get_all_response(
        self, sort_order: str | None = None, sort_target: str = "key", keys_only: bool = False, **kwargs: Any
    ) -> RangeResponse:
        """Reads all keys."""
        return self.get_range_response(b"\0", b"\0", sort_order, sort_target, keys_only=keys_only, **kwargs)

    def get_all(self, **kwargs: Any) -> Iterator[tuple[bytes, KVMetadata]]:
        """The value and the metadata of every key. It reads them when the iteration begins."""
        response = self.get_all_response(**kwargs)
        yield from values_with_metadata(response.kvs, response.header)

    def put(self, key: str | bytes, value: str | bytes, lease: Any = None, prev_kv: bool = False) -> PutResponse:
        """Writes a key. `lease` is a Lease or its ID; None and 0 mean none."""
        with self._errors:
            return put_response(self.native.kv.put(to_bytes(key), to_bytes(value), timeout=self.timeout, **put_options(lease, prev_kv)))

    def put_if_not_exists(self, key: str | bytes, value: str | bytes, lease: Any = None) -> bool:
        """Writes a key only if it is missing, and returns whether it was."""
        return self.transaction([Create(key) == 0], [Put(key, value, lease)], [])[0]

    def replace(self, key: str | bytes, initial_value: str | bytes, new_value: str | bytes) -> bool:
        """Writes a key only if it has `initial_value`, and returns whether it had. The key loses its lease."""
        return self.transaction([Value(key) == initial_value], [Put(key, new_value)], [])[0]

    def delete(self, key: str | bytes, prev_kv: bool = False, return_response: bool = False) -> bool | DeleteRangeResponse:
        """Deletes a key. Returns whether it existed, or with `return_response` the response."""
        with self._errors:
            response = self.native.kv.delete(to_bytes(key), prev_kv=prev_kv, timeout=self.timeout)
        return delete_response(response) if return_response else response.count > 0

    def delete_prefix(self, prefix: str | bytes) -> DeleteRangeResponse:
        """Deletes the keys that begin with a prefix. The empty prefix is refused."""
        with self._errors:
            return delete_response(self.native.kv.delete(to_bytes(prefix), prefix=True, timeout=self.timeout))

    def transaction(
        self, compare: Iterable[BaseCompare], success: Iterable[Operation] | None = None, failure: Iterable[Operation] | None = None
    ) -> tuple[bool, list[Any]]:
        """Runs `success` if all conditions hold, and otherwise `failure`, atomically. Returns whether they held, and the results.

        The result of a get is a list of values with their metadata. That of another operation is an `etcdrpc.ResponseOp`.
        """
        with self._errors:
            commit = Commit(compare, success, failure)
            response = commit.read(self.native.kv.commit(commit.native, timeout=self.timeout))
        results = [
            list(values_with_metadata(part.response_range.kvs, response.header)) if part.HasField("response_range") else part
            for part in response.responses
        ]
        return response.succeeded, results

    def compact(self, revision: int, physical: bool = False) -> None:
        """Discards the history before a revision. With `physical`, waits until it is removed from the database."""
        with self._errors:
            self.native.kv.compact(revision, physical=physical, timeout=self.timeout)
