"""The options of calls of the keys API."""
from typing import Optional

from . import _arguments
from ._arguments import Seconds, Value, flag, flag_if_given
from ._guards import guard
from ._handle import Handle
from ._library import lib
from .errors import InvalidArgument, check

# These setters tell only a status.
_REASONS = {
    "ttl": "has to be above 0 and at most 200 years; leave it out for a key that does not expire",
    "idle_timeout": "must not be negative; 0 turns the checks off",
}


def _check(status: int, name: str) -> None:
    if status == InvalidArgument.status:
        raise InvalidArgument(f"{name}: {_REASONS[name]}")
    check(status, about=name)


def compared_value(prev_value: Value) -> bytes:
    """Empty only if the argument was omitted."""
    if guard("prev_value", prev_value) is None:
        return b""
    value = _arguments.value("prev_value", prev_value)
    if not value:
        raise InvalidArgument("prev_value: is empty, and etcd cannot compare with an empty value; compare with prev_index")
    return value


def get_options(recursive: bool, sort: bool, quorum: bool | None, no_ttls: bool) -> Handle:
    options: Handle = lib.etcd_get_options_new()
    check(lib.etcd_get_options_set_recursive(options, flag("recursive", recursive)))
    check(lib.etcd_get_options_set_sort(options, flag("sort", sort)))
    check(lib.etcd_get_options_set_no_ttls(options, flag("no_ttls", no_ttls)))
    if (quorum := flag_if_given("quorum", quorum)) is not None:
        check(lib.etcd_get_options_set_quorum(options, quorum))
    return options


def set_options(
    prev_value: Value,
    prev_index: int,
    prev_exist: Optional[bool],
    ttl: Optional[Seconds],
    refresh: bool,
    directory: bool,
    no_value_on_success: bool,
    resend: Optional[bool],
) -> Handle:
    options: Handle = lib.etcd_set_options_new()
    if value := compared_value(prev_value):
        check(lib.etcd_set_options_set_prev_value(options, value, len(value)), about="prev_value")
    if ttl is not None:
        _check(lib.etcd_set_options_set_ttl_ms(options, _arguments.milliseconds("ttl", ttl)), "ttl")
    check(lib.etcd_set_options_set_prev_index(options, _arguments.index("prev_index", prev_index)))
    check(lib.etcd_set_options_set_prev_exist(options, _arguments.prev_exist(prev_exist)))
    check(lib.etcd_set_options_set_refresh(options, flag("refresh", refresh)))
    check(lib.etcd_set_options_set_dir(options, flag("directory", directory)))
    check(lib.etcd_set_options_set_no_value_on_success(options, flag("no_value_on_success", no_value_on_success)))
    if resend is not None:
        check(lib.etcd_set_options_set_resend(options, flag("resend", resend)))
    return options


def delete_options(prev_value: Value, prev_index: int, recursive: bool, directory: bool) -> Handle:
    options: Handle = lib.etcd_delete_options_new()
    if value := compared_value(prev_value):
        check(lib.etcd_delete_options_set_prev_value(options, value, len(value)), about="prev_value")
    check(lib.etcd_delete_options_set_prev_index(options, _arguments.index("prev_index", prev_index)))
    check(lib.etcd_delete_options_set_recursive(options, flag("recursive", recursive)))
    check(lib.etcd_delete_options_set_dir(options, flag("directory", directory)))
    return options


def create_in_order_options(ttl: Optional[Seconds]) -> Handle:
    options: Handle = lib.etcd_create_in_order_options_new()
    if ttl is not None:
        _check(lib.etcd_create_in_order_options_set_ttl_ms(options, _arguments.milliseconds("ttl", ttl)), "ttl")
    return options


def watcher_options(after_index: int, recursive: bool, resync: bool, stream: Optional[bool], idle_timeout: Optional[Seconds]) -> Handle:
    options: Handle = lib.etcd_watcher_options_new()
    check(lib.etcd_watcher_options_set_after_index(options, _arguments.index("after_index", after_index)))
    check(lib.etcd_watcher_options_set_recursive(options, flag("recursive", recursive)))
    check(lib.etcd_watcher_options_set_resync(options, flag("resync", resync)))
    if stream is not None:
        check(lib.etcd_watcher_options_set_stream(options, flag("stream", stream)))
    if idle_timeout is not None:
        ms = _arguments.milliseconds("idle_timeout", idle_timeout)
        _check(lib.etcd_watcher_options_set_idle_timeout_ms(options, ms), "idle_timeout")
    return options
