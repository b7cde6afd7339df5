//! The options of a native get.

use std::ffi::{c_char, c_int};

use super::arguments;
use super::arguments::etcd_kv_field;
use crate::api::kv::GetOptions;
use crate::capi::border::builder::Builder;
use crate::capi::border::{builder, guard};
use crate::capi::status::etcd_status;
use crate::ffi::handle::Handle;
use crate::ffi::{handle, strings};

/// Options for etcd_kv_get and etcd_kv_txn_get. Setters copy their arguments. Many threads may share the options while
/// none modifies them.
///
/// The options remember the first setter that failed. Every later call with them sends nothing, returns that status and
/// names the setter, so a program need not check each one.
pub struct etcd_kv_get_options {
    _opaque: [u8; 0],
}

impl Handle for etcd_kv_get_options {
    type Value = Builder<GetOptions>;
    type Storage = handle::Boxed;
    const TAG: u64 = 0x656b_7667_6574_6f70;
}

/// Creates options with default values. The caller frees them with etcd_kv_get_options_free. Never returns NULL:
/// without memory, it returns options with which every setter and call fails with ETCD_ERR_NO_MEMORY.
#[unsafe(no_mangle)]
pub extern "C" fn etcd_kv_get_options_new() -> *mut etcd_kv_get_options {
    builder::new()
}

/// Frees the options. NULL is ignored. Calls and transactions that were given them are not affected.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_kv_get_options_free(options: *mut etcd_kv_get_options) {
    guard::free(options)
}

/// If `on` is nonzero, reads all keys that begin with the key. An empty key then means all keys. A call refuses options
/// in which etcd_kv_get_options_set_prefix, etcd_kv_get_options_set_from_key and etcd_kv_get_options_set_range_end
/// contradict each other.
///
/// ETCD_ERR_INVALID_ARGUMENT: options is NULL.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_kv_get_options_set_prefix(options: *mut etcd_kv_get_options, on: c_int) -> etcd_status {
    builder::set(options, |options| options.raw.range.prefix = on != 0)
}

/// If `on` is nonzero, reads the key and all greater keys, in byte order. An empty key then means all keys.
///
/// ETCD_ERR_INVALID_ARGUMENT: options is NULL.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_kv_get_options_set_from_key(options: *mut etcd_kv_get_options, on: c_int) -> etcd_status {
    builder::set(options, |options| options.raw.range.from_key = on != 0)
}

/// Reads the keys from the key up to but excluding `range_end`, in byte order. NULL with length 0, the default, means
/// only the key. NULL with length ETCD_PREFIX is like etcd_kv_get_options_set_prefix. One zero byte with length 1 is
/// like etcd_kv_get_options_set_from_key.
///
/// ETCD_ERR_INVALID_ARGUMENT: options is NULL, or range_end does not fit its length.
/// ETCD_ERR_NO_MEMORY: out of memory for the copy.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_kv_get_options_set_range_end(
    options: *mut etcd_kv_get_options,
    range_end: *const c_char,
    range_end_len: usize,
) -> etcd_status {
    builder::change(options, "«etcd_kv_get_options_set_range_end»", |options| {
        options.set_range_end(arguments::range_end(range_end, range_end_len)?)
    })
}

/// Reads only the keys of the range that are greater than `key` in byte order, whatever etcd_kv_get_options_set_sort
/// says. Pass the last key of a response to continue it. The count then covers only these keys. An empty key, the
/// default, excludes nothing. A call without a range refuses this option.
///
/// ETCD_ERR_INVALID_ARGUMENT: options is NULL, or key is NULL with a nonzero length.
/// ETCD_ERR_NO_MEMORY: out of memory for the copy.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_kv_get_options_set_after_key(
    options: *mut etcd_kv_get_options,
    key: *const c_char,
    key_len: usize,
) -> etcd_status {
    builder::change(options, "«etcd_kv_get_options_set_after_key»", |options| {
        options.set_after_key(strings::bytes("key", key, key_len)?)
    })
}

/// Returns at most `limit` keys; etcd_kv_response_more says whether there are more. 0, the default, means no limit.
///
/// ETCD_ERR_INVALID_ARGUMENT: options is NULL, or limit is negative.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_kv_get_options_set_limit(options: *mut etcd_kv_get_options, limit: i64) -> etcd_status {
    builder::change(options, "«etcd_kv_get_options_set_limit»", |options| options.set_limit(limit))
}

/// Reads the store as it was at `revision`. 0, the default, means the newest revision.
///
/// ETCD_ERR_INVALID_ARGUMENT: options is NULL, or revision is negative.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_kv_get_options_set_revision(
    options: *mut etcd_kv_get_options,
    revision: i64,
) -> etcd_status {
    builder::change(options, "«etcd_kv_get_options_set_revision»", |options| options.set_revision(revision))
}

/// Sorts the keys by `field` before the limit applies, in descending order if `descending` is nonzero. By default, keys
/// ascend. For any other order, etcd reads the whole range.
///
/// ETCD_ERR_INVALID_ARGUMENT: options is NULL, or field is unknown or ETCD_KV_LEASE.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_kv_get_options_set_sort(
    options: *mut etcd_kv_get_options,
    field: etcd_kv_field,
    descending: c_int,
) -> etcd_status {
    builder::change(options, "«etcd_kv_get_options_set_sort»", |options| {
        options.set_sort(arguments::sort_field(field)?, descending != 0);
        Ok(())
    })
}

/// If `on` is nonzero, one member answers without asking the others. That is faster and needs no quorum, but the result
/// may be old. A transaction is answered in this way only if all its operations are such reads.
///
/// ETCD_ERR_INVALID_ARGUMENT: options is NULL.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_kv_get_options_set_serializable(
    options: *mut etcd_kv_get_options,
    on: c_int,
) -> etcd_status {
    builder::set(options, |options| options.raw.query.serializable = on != 0)
}

/// If `on` is nonzero, returns the keys with empty values. etcd 3.7 then also reports their leases as 0.
///
/// ETCD_ERR_INVALID_ARGUMENT: options is NULL.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_kv_get_options_set_keys_only(
    options: *mut etcd_kv_get_options,
    on: c_int,
) -> etcd_status {
    builder::set(options, |options| options.raw.query.keys_only = on != 0)
}

/// If `on` is nonzero, returns no keys, only their number: see etcd_kv_response_count.
///
/// ETCD_ERR_INVALID_ARGUMENT: options is NULL.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_kv_get_options_set_count_only(
    options: *mut etcd_kv_get_options,
    on: c_int,
) -> etcd_status {
    builder::set(options, |options| options.raw.query.count_only = on != 0)
}

/// Returns only keys whose mod revision is from `min` to `max`, both included. 0 leaves a side open. The count ignores
/// this filter.
///
/// ETCD_ERR_INVALID_ARGUMENT: options is NULL, or min or max is negative.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_kv_get_options_set_mod_revisions(
    options: *mut etcd_kv_get_options,
    min: i64,
    max: i64,
) -> etcd_status {
    builder::change(options, "«etcd_kv_get_options_set_mod_revisions»", |options| options.set_mod_revisions(min, max))
}

/// Returns only keys whose create revision is from `min` to `max`, both included. 0 leaves a side open. The count
/// ignores this filter.
///
/// ETCD_ERR_INVALID_ARGUMENT: options is NULL, or min or max is negative.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_kv_get_options_set_create_revisions(
    options: *mut etcd_kv_get_options,
    min: i64,
    max: i64,
) -> etcd_status {
    builder::change(options, "«etcd_kv_get_options_set_create_revisions»", |options| {
        options.set_create_revisions(min, max)
    })
}
