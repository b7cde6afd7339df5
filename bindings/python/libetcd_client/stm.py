"""Read, change, write: the loops of `kv.update` and `kv.transact`. The library finds the conflicts, and pauses after them."""

import inspect
from collections.abc import Awaitable, Callable
from contextlib import closing
from typing import cast

from ._arguments import AnyLease, Seconds, Value, sized
from ._calls import Call, ClientPart, Owned
from ._guards import OMITTED, guard
from ._handle import Handle
from ._invoke import obtain
from ._kv_options import as_lock, put_options
from ._library import lib
from ._packed import decoded
from ._request import take_nothing
from .context import Context
from .errors import ConditionFailed, Error, InvalidArgument
from .key_values import KeyValue
from .locks import LockBase


class _Loop(Owned):
    """All runs of one function, with one deadline."""

    _noun = "transaction"

    def __init__(self, kv: ClientPart, lock: LockBase, context: Context | None, timeout: Seconds | None) -> None:
        fence = None if guard("lock", lock) is None else as_lock("lock", lock)[0]
        self.context = context if timeout is None else Context(context, timeout=timeout)
        self.refusal: Exception | None = None
        super().__init__(kv._core, obtain(lib.etcd_kv_stm_new, kv._handle, fence, free=lib.etcd_kv_stm_free))

    def commit(self) -> Call[None]:
        return self._request(lib.etcd_kv_stm_commit_async, take_nothing, self.context, None)

    def postpone(self, refusal: Exception) -> bool:
        """Keeps the function's exception, if a commit has to confirm what the run has read."""
        self.refusal = refusal if lib.etcd_kv_stm_discard(self._own) else None
        return self.refusal is not None

    def attach_refusal(self, failure: Error) -> None:
        """Shows the function's exception in the traceback of a commit that could not confirm it."""
        if self.refusal is not None:
            failure.__context__ = self.refusal

    def close(self) -> None:
        """Other updates may be waiting for this STM, so no traceback must keep it. A thread that still uses it frees it."""
        self._own, self.refusal = Handle(), None


class _Run:
    """Each run has its own object, so that a task or thread that is left over from one cannot write into the next."""

    def __init__(self, loop: _Loop) -> None:
        self._running: _Loop | None = loop
        self._core = loop._core
        self._conflicts: list[ConditionFailed] = []

    def put(self, key: Value, value: Value, *, lease: AnyLease = OMITTED, ttl: Seconds | None = None) -> None:
        """Sets a key at the commit. It keeps its lease, unless it gets `lease`, or a new one of `ttl` seconds. Sends nothing."""
        arguments = *sized("key", key), *sized("value", value), put_options({"lease": lease, "ttl": ttl})
        # The library remembers a step that failed, and the commit reports it with the reason.
        lib.etcd_kv_stm_put(self._loop()._handle, *arguments)

    def delete(self, key: Value) -> None:
        """Deletes a key at the commit. Sends nothing."""
        lib.etcd_kv_stm_delete(self._loop()._handle, *sized("key", key))

    def _loop(self) -> _Loop:
        loop = self._running
        if loop is None:
            raise InvalidArgument("stm: its run has ended; use it only inside the function that has received it")
        return loop

    def _read(self, key: Value) -> Call[KeyValue | None]:
        loop = self._loop()
        return loop._request(lib.etcd_kv_stm_get_async, self._take, loop.context, None, *sized("key", key))

    def _take(self, future: Handle) -> KeyValue | None:
        try:
            return self._core.take_response(future).kv
        except ConditionFailed as conflict:
            self._conflicts.append(conflict)
            raise

    def _is_conflict(self, error: BaseException | None) -> bool:
        """Whether a read of this run has raised it, also by way of `raise ... from` or the ExceptionGroup of a TaskGroup."""
        if error is None or not self._conflicts:
            return False
        if error in self._conflicts or error.__cause__ in self._conflicts:
            return True
        group = getattr(error, "exceptions", None)
        return isinstance(group, tuple) and bool(group) and all(map(self._is_conflict, group))

    def __enter__(self) -> None:
        pass

    def __exit__(self, _kind: object, error: BaseException | None, _traceback: object) -> bool:
        """Swallows what the commit decides on: the conflict of a read, and an exception that rests on an uncommitted value."""
        loop, self._running = self._loop(), None
        loop.refusal = None
        return isinstance(error, Exception) and (self._is_conflict(error) or loop.postpone(error))


class STM(_Run):
    """What the function of `KV.transact` reads and writes with. It is valid until that function returns."""

    def get(self, key: Value) -> bytes | None:
        """The value, or None for a missing key. All reads see one revision, and the writes of this run. Let their errors pass."""
        return _value_of(self.get_kv(key))

    def get_kv(self, key: Value) -> KeyValue | None:
        """As `get`, with revisions, version and lease. They are 0 for a key that this run has written.

        The uncommitted result of another update has its lease, and 0 for the rest.
        """
        return self._read(key).result()


class AsyncSTM(_Run):
    """STM for asyncio. Reads are awaited; `put` and `delete` are not."""

    async def get(self, key: Value) -> bytes | None:
        """As STM.get."""
        return _value_of(await self.get_kv(key))

    async def get_kv(self, key: Value) -> KeyValue | None:
        """As STM.get_kv."""
        return await self._core.wait_async(self._read(key))


def transact[T](
    self: ClientPart,
    function: Callable[[STM], T],
    *,
    lock: LockBase = OMITTED,
    context: Context | None = None,
    timeout: Seconds | None = None,
) -> T:
    """Calls `function` with an STM, applies its writes together if no key that it has read has changed, and returns its result.

    After a conflict the function runs again, on this thread, so it should have no other effect. If it raises, nothing is written.
    `timeout` is for all runs together. Raises LeaseLost if there are writes and `lock` is no longer held.

    With `combine_updates` the function may read the uncommitted result of another update. Then its Exception, too, waits for that
    commit. If that fails, the function runs again or the commit's error is raised, with that Exception as its `__context__`.
    Any other BaseException passes at once.
    """
    with closing(_Loop(self, lock, context, timeout)) as loop:
        while True:
            stm = STM(loop)
            with stm:
                result = _plain(function(stm))
            try:
                loop.commit().result()
            except ConditionFailed:
                continue
            except Error as failure:
                loop.attach_refusal(failure)
                raise
            if loop.refusal is not None:
                raise loop.refusal
            return result


async def transact_async[T](
    self: ClientPart,
    function: Callable[[AsyncSTM], Awaitable[T] | T],
    *,
    lock: LockBase = OMITTED,
    context: Context | None = None,
    timeout: Seconds | None = None,
) -> T:
    """As KV.transact, in the calling task. A function that reads has to be a coroutine function.

    Cancelling the task writes nothing, unless the commit is under way: then all writes are applied, or none.
    """
    self._core.queue()  # refuses another loop before the function runs
    with closing(_Loop(self, lock, context, timeout)) as loop:
        while True:
            stm = AsyncSTM(loop)
            with stm:
                result = await _awaited(function(stm))
            try:
                await self._core.wait_async(loop.commit())
            except ConditionFailed:
                continue
            except Error as failure:
                loop.attach_refusal(failure)
                raise
            if loop.refusal is not None:
                raise loop.refusal
            return result


def update(
    self: ClientPart,
    key: Value,
    function: Callable[[bytes | None], Value | None],
    *,
    lock: LockBase = OMITTED,
    context: Context | None = None,
    timeout: Seconds | None = None,
) -> bytes | None:
    """Passes the value of a key, or None, to `function`, and stores the result with the key's lease. None deletes the key.

    Returns what was stored. Conflicts, errors and the options are as for `transact`.
    """
    return transact(self, lambda stm: _store(stm, key, _plain(function(stm.get(key)))), lock=lock, context=context, timeout=timeout)


async def update_async(
    self: ClientPart,
    key: Value,
    function: Callable[[bytes | None], Awaitable[Value | None] | Value | None],
    *,
    lock: LockBase = OMITTED,
    context: Context | None = None,
    timeout: Seconds | None = None,
) -> bytes | None:
    """As KV.update, with a plain function or a coroutine function. Cancellation is as for `transact`."""

    async def run(stm: AsyncSTM) -> bytes | None:
        value: Value | None = await _awaited(function(await stm.get(key)))
        return _store(stm, key, value)

    return await transact_async(self, run, lock=lock, context=context, timeout=timeout)


def _value_of(kv: KeyValue | None) -> bytes | None:
    return None if kv is None else kv.value


def _store(stm: _Run, key: Value, value: Value | None) -> bytes | None:
    if value is None:
        stm.delete(key)
        return None
    stored, _ = sized("the function's result", value)
    stm.put(key, stored)
    return cast(bytes, decoded(stored)) if stm._core.decode else stored


def _plain[T](result: T) -> T:
    """Otherwise a coroutine function would seem to succeed without having run."""
    if inspect.iscoroutine(result):
        result.close()
        raise TypeError("function: is a coroutine function, which needs an AsyncClient")
    return result


async def _awaited[T](result: Awaitable[T] | T) -> T:
    return cast("T", await result) if inspect.isawaitable(result) else result
