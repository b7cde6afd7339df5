"""The keyword arguments of v3 calls, and the options objects that are made of them."""

from typing import Any, Literal, Mapping, Optional, TypedDict

from . import _constants
from ._arguments import AnyLease, Seconds, Value, choice, flag, integer, sized
from ._guards import guard
from ._handle import Function, Handle
from ._library import lib
from ._setters import Setters, apply, as_flag, as_integer, as_lease, as_milliseconds
from .locks import LockBase

FIELDS = {
    "key": _constants.KV_KEY,
    "version": _constants.KV_VERSION,
    "create_revision": _constants.KV_CREATE_REVISION,
    "mod_revision": _constants.KV_MOD_REVISION,
    "value": _constants.KV_VALUE,
    "lease": _constants.KV_LEASE,
}


class RangeOptions(TypedDict, total=False):
    prefix: bool  #: all keys that begin with the key
    from_key: bool  #: all keys from the key on
    range_end: Optional[Value]  #: all keys from the key to this one, which is left out


class GetOptions(RangeOptions, total=False):
    after_key: Optional[Value]
    limit: Optional[int]
    revision: Optional[int]
    sort: Optional[Literal["key", "version", "create_revision", "mod_revision", "value"]]
    descending: bool
    serializable: bool
    keys_only: bool
    count_only: bool
    mod_revisions: Optional[tuple[int, int]]  #: the least and the greatest; 0: open
    create_revisions: Optional[tuple[int, int]]


class WriteOptions(TypedDict, total=False):
    prev_kv: bool
    prev_revision: int  #: write only if this is the key's mod revision; 0: if the key is missing
    lock: LockBase  #: write only if etcd still has this lock


class PutOptions(WriteOptions, total=False):
    lease: AnyLease  #: an ID, a Lease or a session
    ttl: Optional[Seconds]  #: a new lease for this key alone
    ignore_value: bool
    ignore_lease: bool


class DeleteOptions(RangeOptions, WriteOptions, total=False):
    pass


class WatchOptions(RangeOptions, total=False):
    after_revision: Optional[int]
    start_revision: Optional[int]  #: the first revision to deliver; 1: the whole history; a future one is waited for
    state: bool  #: all keys come first, and again after a lost history
    prev_kv: bool
    skip_puts: bool
    skip_deletes: bool
    idle_timeout: Optional[Seconds]


def as_lock(name: str, lock: LockBase) -> tuple[Handle]:
    if not isinstance(lock, LockBase):
        raise TypeError(f"{name}: has to be a Lock or an AsyncLock, not {type(lock).__name__}")
    return (lock._handle,)


def _as_bounds(name: str, bounds: tuple[int, int]) -> tuple[int, int]:
    if not isinstance(bounds, (tuple, list)) or len(bounds) != 2:
        raise TypeError(f"{name}: has to be a pair of the least and the greatest revision")
    return integer(name, bounds[0]), integer(name, bounds[1])


_GET: Setters = {
    "prefix": (lib.etcd_kv_get_options_set_prefix, as_flag),
    "from_key": (lib.etcd_kv_get_options_set_from_key, as_flag),
    "range_end": (lib.etcd_kv_get_options_set_range_end, sized),
    "after_key": (lib.etcd_kv_get_options_set_after_key, sized),
    "limit": (lib.etcd_kv_get_options_set_limit, as_integer),
    "revision": (lib.etcd_kv_get_options_set_revision, as_integer),
    "serializable": (lib.etcd_kv_get_options_set_serializable, as_flag),
    "keys_only": (lib.etcd_kv_get_options_set_keys_only, as_flag),
    "count_only": (lib.etcd_kv_get_options_set_count_only, as_flag),
    "mod_revisions": (lib.etcd_kv_get_options_set_mod_revisions, _as_bounds),
    "create_revisions": (lib.etcd_kv_get_options_set_create_revisions, _as_bounds),
}
_PUT: Setters = {
    "lease": (lib.etcd_kv_put_options_set_lease, as_lease),
    "ttl": (lib.etcd_kv_put_options_set_ttl_ms, as_milliseconds),
    "prev_kv": (lib.etcd_kv_put_options_set_prev_kv, as_flag),
    "ignore_value": (lib.etcd_kv_put_options_set_ignore_value, as_flag),
    "ignore_lease": (lib.etcd_kv_put_options_set_ignore_lease, as_flag),
    "prev_revision": (lib.etcd_kv_put_options_set_prev_revision, as_integer),
    "lock": (lib.etcd_kv_put_options_set_lock, as_lock),
}
_DELETE: Setters = {
    "prefix": (lib.etcd_kv_delete_options_set_prefix, as_flag),
    "from_key": (lib.etcd_kv_delete_options_set_from_key, as_flag),
    "range_end": (lib.etcd_kv_delete_options_set_range_end, sized),
    "prev_kv": (lib.etcd_kv_delete_options_set_prev_kv, as_flag),
    "prev_revision": (lib.etcd_kv_delete_options_set_prev_revision, as_integer),
    "lock": (lib.etcd_kv_delete_options_set_lock, as_lock),
}
_WATCHER: Setters = {
    "prefix": (lib.etcd_kv_watcher_options_set_prefix, as_flag),
    "from_key": (lib.etcd_kv_watcher_options_set_from_key, as_flag),
    "range_end": (lib.etcd_kv_watcher_options_set_range_end, sized),
    "after_revision": (lib.etcd_kv_watcher_options_set_after_revision, as_integer),
    "start_revision": (lib.etcd_kv_watcher_options_set_start_revision, as_integer),
    "state": (lib.etcd_kv_watcher_options_set_state, as_flag),
    "prev_kv": (lib.etcd_kv_watcher_options_set_prev_kv, as_flag),
    "skip_puts": (lib.etcd_kv_watcher_options_set_skip_puts, as_flag),
    "skip_deletes": (lib.etcd_kv_watcher_options_set_skip_deletes, as_flag),
    "idle_timeout": (lib.etcd_kv_watcher_options_set_idle_timeout_ms, as_milliseconds),
}


def get_options(options: GetOptions) -> Optional[Handle]:
    if not options:
        return None
    others: dict[str, Any] = dict(options)
    sort, descending = others.pop("sort", None), flag("descending", others.pop("descending", False))
    handle = _new(lib.etcd_kv_get_options_new, _GET, others)
    if sort is not None or descending:
        lib.etcd_kv_get_options_set_sort(handle, choice("sort", sort or "key", FIELDS), descending)
    return handle


def put_options(options: PutOptions) -> Optional[Handle]:
    return _new(lib.etcd_kv_put_options_new, _PUT, options) if options else None


def delete_options(options: DeleteOptions) -> Optional[Handle]:
    return _new(lib.etcd_kv_delete_options_new, _DELETE, options) if options else None


def watch_options(options: WatchOptions) -> Handle:
    return _new(lib.etcd_kv_watcher_options_new, _WATCHER, options)


def _new(new: Function, setters: Setters, options: Mapping[str, object]) -> Handle:
    handle: Handle = new()
    for name, value in options.items():
        # The object remembers a setter that failed, and the call reports it with the reason.
        apply(handle, setters, name, guard(name, value))
    return handle
