"""A local copy of a prefix, which the library keeps current."""

from __future__ import annotations

import threading
from contextlib import contextmanager, suppress
from ctypes import byref, c_int64
from typing import TYPE_CHECKING, Any, AsyncIterator, ItemsView, Iterator, Mapping, Optional, ValuesView

from ._arguments import Value, integer, sized
from ._calls import Call, ClientPart, Core, awaitable, blocking
from ._handle import Handle
from ._invoke import invoke, obtain
from ._kv_options import GetOptions, get_options
from ._library import lib
from ._threaded import Threaded
from .context import Context
from .errors import Canceled, Closed, of_status
from .key_values import KVResponse, copy_response

if TYPE_CHECKING:
    from typing_extensions import Unpack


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


class _MirrorBase(ClientPart, Mapping[bytes, bytes]):
    def __init__(self, core: Core, prefix: Value) -> None:
        super().__init__(core, obtain(lib.etcd_mirror_new, core.handle, *sized("prefix", prefix), free=lib.etcd_mirror_free))
        self._prefix = prefix
        self._mutex = threading.RLock()  # a signal handler may call close
        self._calls: list[Optional[Handle]] = []  # the context of each call in progress
        self._closed = False

    def read(self, key: Value, **options: Unpack[GetOptions]) -> KVResponse:
        """As KV.get, from memory. Raises NotReady before the first state, and InvalidArgument for a key outside the prefix."""
        with self._in_use():
            arguments = *sized("key", key), get_options(options)
            with obtain(lib.etcd_mirror_get, self._handle, *arguments, free=lib.etcd_kv_response_free) as response:
                return copy_response(response)

    def copy(self) -> dict[Any, bytes]:
        """All keys and values, at one revision. The keys are bytes, and a lookup also takes a str."""
        return _Snapshot((kv.key, kv.value) for kv in self.read(self._prefix, prefix=True))

    def items(self) -> ItemsView[bytes, bytes]:
        return self.copy().items()

    def values(self) -> ValuesView[bytes]:
        return self.copy().values()

    def __getitem__(self, key: Value) -> bytes:
        value = self.read(key).value
        if value is None:
            raise KeyError(key)
        return value

    def __iter__(self) -> Iterator[bytes]:
        return (kv.key for kv in self.read(self._prefix, prefix=True, keys_only=True))

    def __len__(self) -> int:
        return self.read(self._prefix, prefix=True, count_only=True).count

    @property
    def revision(self) -> int:
        """0 before the first state."""
        with self._in_use():
            return int(lib.etcd_mirror_revision(self._handle))

    @property
    def replacements(self) -> int:
        """Counts the states of a restored or replaced cluster, whose revisions cannot be compared with earlier ones."""
        with self._in_use():
            return int(lib.etcd_mirror_replacements(self._handle))

    @property
    def age(self) -> Optional[float]:
        """The seconds since it was last known to be current; None before the first state."""
        with self._in_use():
            age: int = lib.etcd_mirror_age_ms(self._handle)
        return None if age < 0 else age / 1000

    def close(self) -> None:
        """Frees the copy, from any thread: loops over `changes` end, and other calls raise Closed."""
        with self._mutex:
            self._closed = True
            for context in self._calls:
                lib.etcd_context_cancel(context)
            if not self._calls:
                self._handle.free()

    @contextmanager
    def _in_use(self, context: Optional[Handle] = None) -> Iterator[None]:
        """Only freeing ends a mirror, and that must not race with a call. So the last call after `close` frees it."""
        with self._mutex:
            self._calls.append(context)
        try:
            if self._closed:
                raise of_status(Closed.status, "mirror")
            yield
        except Canceled:
            if self._closed:
                raise of_status(Closed.status, "mirror") from None
            raise
        finally:
            with self._mutex:
                self._calls.remove(context)
                if self._closed and not self._calls:
                    self._handle.free()


def _wait(
    self: _MirrorBase, revision: Optional[int] = None, *, context: Optional[Context] = None, timeout: Optional[float] = None
) -> Call[None]:
    """Waits until the mirror has a revision, by default without a limit. None: etcd's current one; 0: any."""

    def run(limit: Handle) -> None:
        with self._in_use(limit):
            invoke(lib.etcd_mirror_wait, self._handle, limit, -1 if revision is None else integer("revision", revision))

    return Threaded(run, context, timeout)


def _changed(self: _MirrorBase, known_revision: int, *, context: Optional[Context] = None, timeout: Optional[float] = None) -> Call[int]:
    """Waits for a change after `known_revision`, by default without a limit. Returns the next call's `known_revision`."""

    def run(limit: Handle) -> int:
        revision = c_int64()
        with self._in_use(limit):
            invoke(lib.etcd_mirror_changed, self._handle, limit, integer("known_revision", known_revision), byref(revision))
        return revision.value

    return Threaded(run, context, timeout)


class Mirror(_MirrorBase):
    """A read-only mapping of whole keys to values. `with` waits for the first state, within the client's request timeout."""

    wait = blocking(_wait)
    changed = blocking(_changed)

    def changes(self, *, context: Optional[Context] = None) -> Iterator[dict[Any, bytes]]:
        """Yields a copy now and after changes, until the mirror or its client is closed. It waits through outages."""
        revision = 0
        with suppress(Closed):
            while True:
                revision = self.changed(revision, context=context)
                yield self.copy()

    def __enter__(self) -> Mirror:
        try:
            self.wait(0, timeout=self._core.request_timeout)
        except BaseException:
            self.close()
            raise
        return self

    def __exit__(self, *_: object) -> None:
        self.close()


class AsyncMirror(_MirrorBase):
    """Mirror for asyncio. Reads come from memory, and are not awaited."""

    wait = awaitable(_wait)
    changed = awaitable(_changed)

    async def changes(self, *, context: Optional[Context] = None) -> AsyncIterator[dict[Any, bytes]]:
        """As Mirror.changes."""
        revision = 0
        with suppress(Closed):
            while True:
                revision = await self.changed(revision, context=context)
                yield self.copy()

    async def __aenter__(self) -> AsyncMirror:
        try:
            await self.wait(0, timeout=self._core.request_timeout)
        except BaseException:
            self.close()
            raise
        return self

    async def __aexit__(self, *_: object) -> None:
        self.close()
