"""The keys API, with the directories and texts of etcd v2: `client.keys`. The client itself has the same methods."""

from ._arguments import Seconds, Value, milliseconds, sized, text
from ._calls import Call, ClientPart, awaitable, blocking
from ._client_base import ClientBase
from ._guards import OMITTED
from ._library import lib
from ._options import compared_value, watcher_options
from ._request import take_nothing
from ._requests import Requests
from .context import Context
from .errors import Closed, InvalidArgument, check
from .response import Response
from .watcher import AsyncWatcher, Watcher


def _keep_alive(
    self: ClientPart, key: str, ttl: Seconds, *, prev_value: Value = OMITTED, context: Context | None = None, timeout: Seconds | None = None
) -> Call[None]:
    """Refreshes a key of the keys API until the context ends, the key is gone or its value is not `prev_value`. Then it raises why."""
    arguments = text("key", key), *sized("prev_value", compared_value(prev_value)), milliseconds("ttl", ttl)
    return self._request(lib.etcd_keys_keep_alive_async, take_nothing, context, timeout, *arguments)


def _refuse_doubtful_watch(part: ClientPart, key: object, *own_options: object) -> None:
    """A watcher of the wrong API would wait in silence. A leading slash, or an option of the keys API, shows that this API is meant."""
    if isinstance(part, ClientBase) and isinstance(key, str) and not key.startswith("/") and not any(own_options):
        raise InvalidArgument(
            "key: has no leading slash, and client.watch is the keys API, which would miss what client.kv writes to it; "
            "call client.kv.watch or client.keys.watch"
        )


class Keys(ClientPart):
    """Where etcd serves v2, these keys are in another store than those of `client.kv`."""

    keep_alive = blocking(_keep_alive)

    def get(
        self,
        key: str,
        *,
        recursive: bool = False,
        sort: bool = False,
        quorum: bool | None = None,
        no_ttls: bool = False,
        context: Context | None = None,
        timeout: Seconds | None = None,
    ) -> Response:
        """Reads a key or lists a directory. It sees every acknowledged write, unless `quorum` or the setting `quorum_reads` is false.

        `no_ttls` saves, over v3, a request for each key with a TTL. Such a node then has none, and `ttl_is_guessed`.
        """
        return Requests(self).get(key, recursive, sort, quorum, no_ttls, context, timeout).result()

    def set(
        self,
        key: str,
        value: Value = "",
        *,
        prev_value: Value = OMITTED,
        prev_index: int = 0,
        prev_exist: bool | None = None,
        ttl: Seconds | None = None,
        refresh: bool = False,
        directory: bool = False,
        no_value_on_success: bool = False,
        resend: bool | None = None,
        context: Context | None = None,
        timeout: Seconds | None = None,
    ) -> Response:
        """Sets a key to a value, or makes a directory, under conditions. `ttl` in seconds, rounded up to whole ones; with
        `refresh` it is renewed alone."""
        conditions = prev_value, prev_index, prev_exist, ttl, refresh, directory, no_value_on_success, resend
        return Requests(self).set(key, value, *conditions, context, timeout).result()

    def create(self, key: str, value: Value, *, context: Context | None = None, timeout: Seconds | None = None) -> Response:
        """Sets a key that must not exist."""
        return Requests(self).create(key, value, context, timeout).result()

    def update(self, key: str, value: Value, *, context: Context | None = None, timeout: Seconds | None = None) -> Response:
        """Sets a key that has to exist."""
        return Requests(self).update(key, value, context, timeout).result()

    def create_in_order(
        self,
        directory: str,
        value: Value,
        *,
        ttl: Seconds | None = None,
        context: Context | None = None,
        timeout: Seconds | None = None,
    ) -> Response:
        """Creates a key below a directory, whose name is greater than that of every one before."""
        return Requests(self).create_in_order(directory, value, ttl, context, timeout).result()

    def delete(
        self,
        key: str,
        *,
        prev_value: Value = OMITTED,
        prev_index: int = 0,
        recursive: bool = False,
        directory: bool = False,
        context: Context | None = None,
        timeout: Seconds | None = None,
    ) -> Response:
        """Deletes a key, an empty directory (`directory`), or one with all that is below it (`recursive`)."""
        return Requests(self).delete(key, prev_value, prev_index, recursive, directory, context, timeout).result()

    def watch(
        self,
        key: str,
        *,
        after_index: int = 0,
        recursive: bool = False,
        resync: bool = False,
        stream: bool | None = None,
        idle_timeout: Seconds | None = None,
    ) -> Watcher:
        """The events of a key after an index: that of a response, to miss nothing. 0: from now on."""
        _refuse_doubtful_watch(self, key, after_index, recursive, resync, stream)
        options = watcher_options(after_index, recursive, resync, stream, idle_timeout)
        return Watcher(self._core, key, options, is_from_now=not after_index)


class AsyncKeys(ClientPart):
    """Keys for asyncio."""

    keep_alive = awaitable(_keep_alive)

    async def get(
        self,
        key: str,
        *,
        recursive: bool = False,
        sort: bool = False,
        quorum: bool | None = None,
        no_ttls: bool = False,
        timeout: Seconds | None = None,
    ) -> Response:
        """Reads a key or lists a directory. It sees every acknowledged write, unless `quorum` or the setting `quorum_reads` is false.

        `no_ttls` saves, over v3, a request for each key with a TTL. Such a node then has none, and `ttl_is_guessed`.
        """
        return await self._core.wait_async(Requests(self).get(key, recursive, sort, quorum, no_ttls, None, timeout))

    async def set(
        self,
        key: str,
        value: Value = "",
        *,
        prev_value: Value = OMITTED,
        prev_index: int = 0,
        prev_exist: bool | None = None,
        ttl: Seconds | None = None,
        refresh: bool = False,
        directory: bool = False,
        no_value_on_success: bool = False,
        resend: bool | None = None,
        timeout: Seconds | None = None,
    ) -> Response:
        """As Keys.set."""
        conditions = prev_value, prev_index, prev_exist, ttl, refresh, directory, no_value_on_success, resend
        return await self._core.wait_async(Requests(self).set(key, value, *conditions, None, timeout))

    async def create(self, key: str, value: Value, *, timeout: Seconds | None = None) -> Response:
        """Sets a key that must not exist."""
        return await self._core.wait_async(Requests(self).create(key, value, None, timeout))

    async def update(self, key: str, value: Value, *, timeout: Seconds | None = None) -> Response:
        """Sets a key that has to exist."""
        return await self._core.wait_async(Requests(self).update(key, value, None, timeout))

    async def create_in_order(
        self, directory: str, value: Value, *, ttl: Seconds | None = None, timeout: Seconds | None = None
    ) -> Response:
        """Creates a key below a directory, whose name is greater than that of every one before."""
        return await self._core.wait_async(Requests(self).create_in_order(directory, value, ttl, None, timeout))

    async def delete(
        self,
        key: str,
        *,
        prev_value: Value = OMITTED,
        prev_index: int = 0,
        recursive: bool = False,
        directory: bool = False,
        timeout: Seconds | None = None,
    ) -> Response:
        """As Keys.delete."""
        conditions = prev_value, prev_index, recursive, directory
        return await self._core.wait_async(Requests(self).delete(key, *conditions, None, timeout))

    def watch(
        self,
        key: str,
        *,
        after_index: int = 0,
        recursive: bool = False,
        resync: bool = False,
        stream: bool | None = None,
        idle_timeout: Seconds | None = None,
    ) -> AsyncWatcher:
        """The events of a key after an index: that of a response, to miss nothing. 0: from now on."""
        if self._core.closed:
            check(Closed.status)
        _refuse_doubtful_watch(self, key, after_index, recursive, resync, stream)
        options = watcher_options(after_index, recursive, resync, stream, idle_timeout)
        return AsyncWatcher(self._core, key, options, is_from_now=not after_index)
