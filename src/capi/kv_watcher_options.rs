//! The options of a native watcher.

use std::ffi::{c_char, c_int};

use super::builder::Builder;
use super::status::etcd_status;
use super::{builder, guard, kv_arguments};
use crate::cluster::config::timeout_from_ms;
use crate::ffi::handle;
use crate::ffi::handle::Handle;
use crate::types::kv::watch::WatcherOptions;

/// Options for etcd_kv_watcher_new. Many threads may share them while none modifies them. Like etcd_kv_get_options,
/// they remember the first setter that failed.
pub struct etcd_kv_watcher_options {
    _opaque: [u8; 0],
}

impl Handle for etcd_kv_watcher_options {
    type Value = Builder<WatcherOptions>;
    type Storage = handle::Boxed;
    const TAG: u64 = 0x656b_7677_6174_6f70;
}

/// Creates options with default values. The caller frees them with etcd_kv_watcher_options_free. Never returns NULL:
/// without memory, it returns options with which every setter and call fails with ETCD_ERR_NO_MEMORY.
#[unsafe(no_mangle)]
pub extern "C" fn etcd_kv_watcher_options_new() -> *mut etcd_kv_watcher_options {
    builder::new()
}

/// Frees the options. NULL is ignored. Watchers that were given them are not affected.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_kv_watcher_options_free(options: *mut etcd_kv_watcher_options) {
    guard::free(options)
}

/// If `on` is nonzero, watches all keys that begin with the key. An empty key then means all keys. A call refuses options
/// in which _set_prefix, _set_from_key and _set_range_end contradict each other.
///
/// ETCD_ERR_INVALID_ARGUMENT: options is NULL.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_kv_watcher_options_set_prefix(
    options: *mut etcd_kv_watcher_options,
    on: c_int,
) -> etcd_status {
    builder::change(options, "etcd_kv_watcher_options_set_prefix", &|options| {
        options.range.prefix = on != 0;
        Ok(())
    })
}

/// If `on` is nonzero, watches the key and all greater keys, in byte order. An empty key then means all keys.
///
/// ETCD_ERR_INVALID_ARGUMENT: options is NULL.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_kv_watcher_options_set_from_key(
    options: *mut etcd_kv_watcher_options,
    on: c_int,
) -> etcd_status {
    builder::change(options, "etcd_kv_watcher_options_set_from_key", &|options| {
        options.range.from_key = on != 0;
        Ok(())
    })
}

/// Watches the keys from the key up to but excluding `range_end`, in byte order. NULL with length 0, the default, means
/// only the key. NULL with length ETCD_PREFIX is like _set_prefix. One zero byte with length 1 is like _set_from_key.
///
/// ETCD_ERR_INVALID_ARGUMENT: options is NULL, or range_end does not fit its length.
/// ETCD_ERR_NO_MEMORY: out of memory for the copy.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_kv_watcher_options_set_range_end(
    options: *mut etcd_kv_watcher_options,
    range_end: *const c_char,
    range_end_len: usize,
) -> etcd_status {
    builder::change(options, "etcd_kv_watcher_options_set_range_end", &|options| {
        options.range.set_end(kv_arguments::range_end(range_end, range_end_len)?)
    })
}

/// Starts with the first change after `revision`, such as that of a response, a batch or an earlier watcher. By default
/// the watch begins when etcd accepts it. A revision that the cluster has not reached counts as lost history.
///
/// ETCD_ERR_INVALID_ARGUMENT: options is NULL, or revision is 0 (which a failed get gives) or negative.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_kv_watcher_options_set_after_revision(
    options: *mut etcd_kv_watcher_options,
    revision: i64,
) -> etcd_status {
    builder::change(options, "etcd_kv_watcher_options_set_after_revision", &|options| {
        options.settings.set_after_revision(revision)
    })
}

/// If `on` is nonzero, the first batch is the whole state (etcd_kv_events_is_state), and the changes follow without a
/// gap. The state comes again in place of an error if the history was compacted, the cluster was replaced, or one
/// revision is too large. With _set_after_revision it comes only then. It is read page by page, so only memory limits
/// its size. Default: 0.
///
/// ETCD_ERR_INVALID_ARGUMENT: options is NULL.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_kv_watcher_options_set_state(
    options: *mut etcd_kv_watcher_options,
    on: c_int,
) -> etcd_status {
    builder::change(options, "etcd_kv_watcher_options_set_state", &|options| {
        options.settings.state = on != 0;
        Ok(())
    })
}

/// If `on` is nonzero, each change has the key-value before it: see etcd_kv_events_prev_kv. Default: 0.
///
/// ETCD_ERR_INVALID_ARGUMENT: options is NULL.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_kv_watcher_options_set_prev_kv(
    options: *mut etcd_kv_watcher_options,
    on: c_int,
) -> etcd_status {
    builder::change(options, "etcd_kv_watcher_options_set_prev_kv", &|options| {
        options.settings.prev_kv = on != 0;
        Ok(())
    })
}

/// If `on` is nonzero, etcd omits the changes that are puts. A state is still whole. Default: 0.
///
/// ETCD_ERR_INVALID_ARGUMENT: options is NULL.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_kv_watcher_options_set_skip_puts(
    options: *mut etcd_kv_watcher_options,
    on: c_int,
) -> etcd_status {
    builder::change(options, "etcd_kv_watcher_options_set_skip_puts", &|options| {
        options.settings.skip_puts = on != 0;
        Ok(())
    })
}

/// If `on` is nonzero, etcd omits the changes that are deletes. Default: 0.
///
/// ETCD_ERR_INVALID_ARGUMENT: options is NULL.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_kv_watcher_options_set_skip_deletes(
    options: *mut etcd_kv_watcher_options,
    on: c_int,
) -> etcd_status {
    builder::change(options, "etcd_kv_watcher_options_set_skip_deletes", &|options| {
        options.settings.skip_deletes = on != 0;
        Ok(())
    })
}

/// Sets the time, in milliseconds, within which the watch leaves a member that is stopped, unreachable or cut off from
/// the majority, as etcd_watcher_options_set_idle_timeout_ms does. The shortest timeout of a client's watchers applies
/// to all. 0 disables the checks. Default: 10000.
///
/// ETCD_ERR_INVALID_ARGUMENT: options is NULL, or ms is negative.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_kv_watcher_options_set_idle_timeout_ms(
    options: *mut etcd_kv_watcher_options,
    ms: i64,
) -> etcd_status {
    builder::change(options, "etcd_kv_watcher_options_set_idle_timeout_ms", &|options| {
        options.settings.idle_timeout = timeout_from_ms("ms", ms)?;
        Ok(())
    })
}
