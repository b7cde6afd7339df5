"""The v3 API: `client.kv`."""

from functools import partial
from typing import AsyncIterator, Iterator, Optional, Unpack

from . import _many, stm
from ._arguments import Seconds, Value, flag, integer, sized
from ._calls import Call, ClientPart, Owned, awaitable, blocking
from ._guards import OMITTED, guard
from ._handle import Handle
from ._help import spelled_out
from ._invoke import obtain
from ._kv_options import DeleteOptions, GetOptions, PutOptions, WatchOptions, delete_options, get_options, put_options
from ._library import freed_by, lib
from ._request import take_nothing
from ._undelivered import Undelivered
from .context import Context
from .key_values import KVResponse, copy_response, responder_of
from .kv_watcher import AsyncKVWatcher, KVWatcher
from .locks import LockBase
from .txn import Txn, build


def _get(
    self: ClientPart, key: Value, *, context: Optional[Context] = None, timeout: Optional[Seconds] = None, **options: Unpack[GetOptions]
) -> Call[KVResponse]:
    """Reads a key or a range. A missing key is no error: the response's `value` is None."""
    return self._request(lib.etcd_kv_get_async, self._core.take_found, context, timeout, *sized("key", key), get_options(options))


def _put(
    self: ClientPart,
    key: Value,
    value: Value,
    *,
    context: Optional[Context] = None,
    timeout: Optional[Seconds] = None,
    **options: Unpack[PutOptions],
) -> Call[KVResponse]:
    """Writes a key. Raises ConditionFailed if `prev_revision` differs, and LeaseLost if `lock` is no longer held."""
    arguments = *sized("key", key), *sized("value", value), put_options(options)
    return self._request(lib.etcd_kv_put_async, self._core.take_response, context, timeout, *arguments)


def _delete(
    self: ClientPart, key: Value, *, context: Optional[Context] = None, timeout: Optional[Seconds] = None, **options: Unpack[DeleteOptions]
) -> Call[KVResponse]:
    """Deletes a key or a range. The empty prefix is refused; `delete("", from_key=True)` deletes everything."""
    arguments = *sized("key", key), delete_options(options)
    return self._request(lib.etcd_kv_delete_async, self._core.take_found, context, timeout, *arguments)


def _commit(
    self: ClientPart, txn: Txn, *, lock: LockBase = OMITTED, context: Optional[Context] = None, timeout: Optional[Seconds] = None
) -> Call[KVResponse]:
    """Runs a transaction. If `lock` is no longer held, neither branch runs, and it raises LeaseLost."""
    return self._request(lib.etcd_kv_commit_async, self._core.take_response, context, timeout, build(txn, guard("lock", lock)))


def _compact(
    self: ClientPart, revision: int, *, physical: bool = False, context: Optional[Context] = None, timeout: Optional[Seconds] = None
) -> Call[None]:
    """Discards the history before a revision. With `physical`, waits until it is removed from the database."""
    arguments = integer("revision", revision), flag("physical", physical)
    return self._request(lib.etcd_kv_compact_async, take_nothing, context, timeout, *arguments)


def _copy_page(decode: bool, page: Handle) -> KVResponse:
    return copy_response(page, decode, False, responder_of(page))


class _ScanBase(Owned):
    _noun = "scan"

    def __init__(
        self, kv: ClientPart, key: Value, page_size: int, options: GetOptions, context: Optional[Context], timeout: Optional[Seconds]
    ) -> None:
        arguments = *sized("key", key), get_options(options), integer("page_size", page_size)
        super().__init__(kv._core, obtain(lib.etcd_kv_scan_new, kv._handle, *arguments, free=lib.etcd_kv_scan_free))
        self._limits = context, timeout
        self._pages = Undelivered(freed_by(lib.etcd_kv_response_free), partial(_copy_page, kv._core.decode))

    def _fetch(self) -> Call[bool]:
        """Its result is false after the last page."""
        return self._request(lib.etcd_kv_scan_next_async, partial(self._pages.receive, lib.etcd_future_take_kv_response), *self._limits)


class _Scan(_ScanBase, Iterator[KVResponse]):
    def __next__(self) -> KVResponse:
        return self._pages.deliver(self._fetch_page)

    def _fetch_page(self) -> None:
        if not self._fetch().result():
            raise StopIteration


class _AsyncScan(_ScanBase, AsyncIterator[KVResponse]):
    async def __anext__(self) -> KVResponse:
        return await self._pages.deliver_async(self._fetch_page)

    async def _fetch_page(self) -> None:
        if not await self._core.wait_async(self._fetch()):
            raise StopAsyncIteration


class KV(ClientPart):
    """Keys and values are bytes; a str is taken as UTF-8. With the client's `decode=True`, they come out as str."""

    get = blocking(_get)
    put = blocking(_put)
    get_many = blocking(_many.get_many)
    put_many = _many.put_many
    delete = blocking(_delete)
    commit = blocking(_commit)
    compact = blocking(_compact)
    update = stm.update
    transact = stm.transact

    @spelled_out
    def scan(
        self,
        key: Value,
        *,
        page_size: int = 0,
        context: Optional[Context] = None,
        timeout: Optional[Seconds] = None,
        **options: Unpack[GetOptions],
    ) -> Iterator[KVResponse]:
        """Reads a large range in pages of one revision. `timeout` is for each page. After an error the iterator can continue."""
        return _Scan(self, key, page_size, options, context, timeout)

    @spelled_out
    def watch(self, key: Value, **options: Unpack[WatchOptions]) -> KVWatcher:
        """Watches a key or a range."""
        return KVWatcher(self._core, key, options)


class AsyncKV(ClientPart):
    """KV for asyncio."""

    get = awaitable(_get)
    put = awaitable(_put)
    get_many = awaitable(_many.get_many)
    put_many = _many.put_many_async
    delete = awaitable(_delete)
    commit = awaitable(_commit)
    compact = awaitable(_compact)
    update = stm.update_async
    transact = stm.transact_async

    @spelled_out
    def scan(
        self,
        key: Value,
        *,
        page_size: int = 0,
        context: Optional[Context] = None,
        timeout: Optional[Seconds] = None,
        **options: Unpack[GetOptions],
    ) -> AsyncIterator[KVResponse]:
        """As KV.scan."""
        return _AsyncScan(self, key, page_size, options, context, timeout)

    @spelled_out
    def watch(self, key: Value, **options: Unpack[WatchOptions]) -> AsyncKVWatcher:
        """Watches a key or a range."""
        return AsyncKVWatcher(self._core, key, options)
