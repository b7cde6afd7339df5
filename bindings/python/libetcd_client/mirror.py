"""A local copy of a prefix, which the library keeps current."""

import weakref
from collections.abc import Callable
from contextlib import suppress
from ctypes import byref, c_int64, c_size_t, create_string_buffer
from typing import Any, AsyncIterator, ItemsView, Iterator, KeysView, Mapping, Optional, TypeVar, Union, Unpack, ValuesView, overload

from ._arguments import Seconds, Value, flag, integer, sized
from ._calls import Call, Core, Owned, awaitable, blocking
from ._constants import ERR_API, ERR_API_NOT_SERVED, ERR_TOO_LARGE, ERR_UNSUPPORTED, MIRROR_MISSING
from ._handle import Function, Handle
from ._help import spelled_out
from ._invoke import invoke, obtain
from ._kv_options import GetOptions, get_options
from ._library import lib, quick_lib
from ._request import take_nothing
from .context import Context
from .errors import Canceled, Closed, Error, of_status
from .key_values import KVResponse, copy_response

Text = TypeVar("Text", bytes, str, default=bytes)
D = TypeVar("D")

# What `keep_going` waits through, although somebody has to act. The mirror keeps trying, with pauses.
_REFUSALS = ERR_API, ERR_API_NOT_SERVED, ERR_UNSUPPORTED, ERR_TOO_LARGE

# A copy without declared arguments, because converting them would take half the time of a lookup. Sizes are passed ready-made.
_copy_value = quick_lib[quick_lib.etcd_mirror_value.__name__]
_copy_value.restype = c_int64
_KEY_SIZES = [c_size_t.from_param(size) for size in range(256)]


def _new_room(size: int) -> tuple[Any, ...]:
    """A buffer, its size, and both as arguments."""
    buffer = create_string_buffer(size)
    return buffer, size, byref(buffer), c_size_t.from_param(size)


def _encoded(key: object) -> object:
    return sized("key", key)[0] if isinstance(key, str) else key


class _Snapshot(dict[Any, bytes]):
    """A dict with bytes keys, in which a str also finds its key."""

    def __getitem__(self, key: object) -> bytes:
        return super().__getitem__(_encoded(key))

    def __contains__(self, key: object) -> bool:
        return super().__contains__(_encoded(key))

    def __setitem__(self, key: object, value: bytes) -> None:
        super().__setitem__(_encoded(key), value)

    def __delitem__(self, key: object) -> None:
        super().__delitem__(_encoded(key))

    def get(self, key: object, default: Any = None) -> Any:
        return super().get(_encoded(key), default)

    def pop(self, key: object, *default: Any) -> Any:
        return super().pop(_encoded(key), *default)

    def setdefault(self, key: object, default: Any = None) -> Any:
        return super().setdefault(_encoded(key), default)

    def update(self, *other: Any, **named: bytes) -> None:
        super().update((_encoded(key), value) for key, value in dict(*other, **named).items())

    def copy(self) -> _Snapshot:
        return _Snapshot(self)


class _MirrorBase(Owned, Mapping[Any, Text]):
    _noun = "mirror"

    def __init__(self, core: Core, prefix: Value, decode: Optional[bool]) -> None:
        self._prefix, size = sized("prefix", prefix)
        super().__init__(core, obtain(lib.etcd_mirror_new, core.handle, self._prefix, size, free=lib.etcd_mirror_free))
        self._decode = core.decode if decode is None else flag("decode", decode)
        self._waits: set[weakref.ref[Context]] = set()  # the context of each one in progress
        self._rooms: list[tuple[Any, ...]] = []  # a lookup takes one out, so no thread or signal handler overwrites its value

    @overload
    def get(self, key: Value, default: None = None) -> Optional[Text]: ...

    @overload
    def get(self, key: Value, default: D) -> Union[Text, D]: ...

    def get(self, key: Any, default: Any = None) -> Any:
        """The value of a whole key, from memory. Raises as `read` does."""
        try:
            name = key if type(key) is bytes else key.encode()
            name_size = _KEY_SIZES[len(name)]
        except (AttributeError, IndexError, UnicodeEncodeError):  # an unusual key
            name, length = sized("key", key)
            name_size = c_size_t.from_param(length)
        try:
            room = self._rooms.pop()
        except IndexError:
            room = _new_room(256)
        buffer, capacity, address, capacity_size = room
        size = _copy_value(self._own, name, name_size, address, capacity_size)
        if 0 <= size <= capacity:
            value = buffer[:size]
            self._rooms.append(room)
            return value.decode("utf-8", "surrogateescape") if self._decode else value
        if size == MIRROR_MISSING:
            self._rooms.append(room)
            return default
        self._rooms[:] = [room if size < 0 else _new_room(2 * size)]
        found = self.read(name).value  # which has any size, and gives the reason for a failure
        return default if found is None else found

    def __getitem__(self, key: Value) -> Text:
        value = self.get(key)
        if value is None:
            raise KeyError(key)
        return value

    def __contains__(self, key: Any) -> bool:
        return self.get(key) is not None

    @spelled_out
    def read(self, key: Value, **options: Unpack[GetOptions]) -> KVResponse:
        """As KV.get, from memory. Raises NotReady before the first state, and InvalidArgument for a key outside the prefix."""
        arguments = *sized("key", key), get_options(options)
        with obtain(lib.etcd_mirror_get, self._handle, *arguments, free=lib.etcd_kv_response_free) as response:
            return copy_response(response, self._decode, is_search=True)

    def copy(self) -> dict[Any, Text]:
        """All keys and values, at one revision. Without `decode` the keys are bytes, and a lookup also takes a str."""
        state: dict[Any, Any] = self.read(self._prefix, prefix=True).to_dict()
        if not self._decode:
            state = _Snapshot(state)
        return state

    def keys(self) -> KeysView[Text]:
        return super().keys()

    def items(self) -> ItemsView[Text, Text]:
        return self.copy().items()

    def values(self) -> ValuesView[Text]:
        return self.copy().values()

    def __iter__(self) -> Iterator[Text]:
        return iter(self.read(self._prefix, prefix=True, keys_only=True).to_dict())

    def __len__(self) -> int:
        return self.read(self._prefix, prefix=True, count_only=True).count

    @property
    def revision(self) -> int:
        """0 before the first state."""
        return int(lib.etcd_mirror_revision(self._handle))

    @property
    def replacements(self) -> int:
        """Counts the states of a restored or replaced cluster, whose revisions cannot be compared with earlier ones."""
        return int(lib.etcd_mirror_replacements(self._handle))

    @property
    def age(self) -> Optional[float]:
        """The seconds since it was last known to be current; None before the first state."""
        age: int = lib.etcd_mirror_age_ms(self._handle)
        return None if age < 0 else age / 1000

    def close(self) -> None:
        """Frees the copy, from any thread: loops over `changes` end, and other calls raise Closed."""
        # Freeing must not race with a call. Each holds a reference to the handle, so the last one frees it.
        self._own = Handle()
        for reference in list(self._waits):
            if (context := reference()) is not None:
                context.cancel()

    @property
    def _handle(self) -> Handle:
        handle = super()._handle
        if not handle:
            raise of_status(Closed.status, "mirror")
        return handle

    def _waiting(
        self, begin: Function, take: Callable[[Handle], D], parent: Optional[Context], timeout: Optional[Seconds], revision: int
    ) -> Call[D]:
        context = Context(parent, timeout=timeout)
        self._waits.add(weakref.ref(context, self._waits.discard))  # first, so that `close` sees the wait, or the wait sees the close

        def take_unless_closed(future: Handle) -> D:
            try:
                return take(future)
            except Canceled:
                if not self._own:
                    raise of_status(Closed.status, "mirror") from None
                raise
            finally:
                context.cancel()  # this reference keeps it in `_waits` until now

        return self._request(begin, take_unless_closed, context, None, revision)


def _wait(
    self: _MirrorBase[Any], revision: Optional[int] = None, *, context: Optional[Context] = None, timeout: Optional[Seconds] = None
) -> Call[None]:
    """Waits until the mirror has a revision, by default without a limit. None: etcd's current one; 0: any."""
    wanted = -1 if revision is None else integer("revision", revision)
    return self._waiting(lib.etcd_mirror_wait_async, take_nothing, context, timeout, wanted)


def _changed(
    self: _MirrorBase[Any], known_revision: int, *, context: Optional[Context] = None, timeout: Optional[Seconds] = None
) -> Call[int]:
    """Waits for a change after `known_revision`, by default without a limit. Returns the next call's `known_revision`."""
    return self._waiting(lib.etcd_mirror_changed_async, _take_revision, context, timeout, integer("known_revision", known_revision))


def _take_revision(future: Handle) -> int:
    revision = c_int64()
    invoke(lib.etcd_future_take_revision, future, byref(revision))
    return revision.value


def _is_waited_through(error: Error, also_refusals: bool) -> bool:
    return error.is_transient or (also_refusals and error.status in _REFUSALS)


class Mirror(_MirrorBase[Text]):
    """A read-only mapping of whole keys to values. `with` waits for the first state, within the client's request timeout."""

    wait = blocking(_wait)
    changed = blocking(_changed)

    def current(self, *, context: Optional[Context] = None, timeout: Optional[Seconds] = None) -> dict[Any, Text]:
        """A linearizable read: waits for all that was committed before this call, by default without a limit, and returns a `copy`."""
        self.wait(context=context, timeout=timeout)
        return self.copy()

    def changes(self, *, context: Optional[Context] = None, keep_going: bool = False) -> Iterator[dict[Any, Text]]:
        """Yields a copy now and after changes, until the mirror or its client is closed. It waits through transient errors.

        It raises a refusal of etcd, as of a password that has changed. With `keep_going` it does so only before the first state,
        and later waits through refusals too, while `age` grows.
        """
        revision, keep_going = 0, flag("keep_going", keep_going)
        with suppress(Closed):
            while True:
                try:
                    revision = self.changed(revision, context=context)
                except Error as error:
                    if not _is_waited_through(error, keep_going and revision > 0):
                        raise
                else:
                    yield self.copy()

    def __enter__(self) -> Mirror[Text]:
        try:
            self.wait(0, timeout=self._core.request_timeout)
        except BaseException:
            self.close()
            raise
        return self

    def __exit__(self, *_: object) -> None:
        self.close()


class AsyncMirror(_MirrorBase[Text]):
    """Mirror for asyncio. Reads come from memory, and are not awaited."""

    wait = awaitable(_wait)
    changed = awaitable(_changed)

    async def current(self, *, context: Optional[Context] = None, timeout: Optional[Seconds] = None) -> dict[Any, Text]:
        """As Mirror.current."""
        await self.wait(context=context, timeout=timeout)
        return self.copy()

    async def changes(self, *, context: Optional[Context] = None, keep_going: bool = False) -> AsyncIterator[dict[Any, Text]]:
        """As Mirror.changes."""
        revision, keep_going = 0, flag("keep_going", keep_going)
        with suppress(Closed):
            while True:
                try:
                    revision = await self.changed(revision, context=context)
                except Error as error:
                    if not _is_waited_through(error, keep_going and revision > 0):
                        raise
                else:
                    yield self.copy()

    async def __aenter__(self) -> AsyncMirror[Text]:
        try:
            await self.wait(0, timeout=self._core.request_timeout)
        except BaseException:
            self.close()
            raise
        return self

    async def __aexit__(self, *_: object) -> None:
        self.close()
