//! The options of a native put and delete.

use std::ffi::{c_char, c_int};

use super::arguments;
use crate::api::kv::{DeleteOptions, PutOptions};
use crate::capi::border::builder::Builder;
use crate::capi::border::{builder, guard};
use crate::capi::status::etcd_status;
use crate::ffi::handle;
use crate::ffi::handle::Handle;

/// Options for etcd_kv_put and etcd_kv_txn_put. Setters copy their arguments. Many threads may share the options while
/// none modifies them.
///
/// The options remember the first setter that failed. Every later call with them sends nothing, returns that status and
/// names the setter, so a program need not check each one.
pub struct etcd_kv_put_options {
    _opaque: [u8; 0],
}

impl Handle for etcd_kv_put_options {
    type Value = Builder<PutOptions>;
    type Storage = handle::Boxed;
    const TAG: u64 = 0x656b_7670_7574_6f70;
}

/// Creates options with default values. The caller frees them with etcd_kv_put_options_free. Never returns NULL:
/// without memory, it returns options with which every setter and call fails with ETCD_ERR_NO_MEMORY.
#[unsafe(no_mangle)]
pub extern "C" fn etcd_kv_put_options_new() -> *mut etcd_kv_put_options {
    builder::new()
}

/// Frees the options. NULL is ignored. Calls and transactions that were given them are not affected.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_kv_put_options_free(options: *mut etcd_kv_put_options) {
    guard::free(options)
}

/// Attaches the key to the lease with this id. etcd deletes the key when the lease ends. If there is no such lease, the
/// put fails with ETCD_API_LEASE_NOT_FOUND.
///
/// ETCD_ERR_INVALID_ARGUMENT: options is NULL, or lease is 0.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_kv_put_options_set_lease(options: *mut etcd_kv_put_options, lease: i64) -> etcd_status {
    builder::change(options, "«etcd_kv_put_options_set_lease»", |options| options.set_lease(lease))
}

/// Makes the key expire after `ttl_ms` milliseconds, rounded up to seconds and to etcd's minimum (2 s by default). Each
/// put or commit first takes a new lease for this key alone. It revokes the lease if the put certainly did not happen;
/// if etcd cannot be reached for that, the empty lease expires. A call whose context has ended waits at most 20 ms for
/// the revocation. A call refuses this option together with etcd_kv_put_options_set_lease or
/// etcd_kv_put_options_set_ignore_lease.
///
/// After the same client has put the key again, it revokes this lease once etcd shows it empty: during its next put with
/// a TTL, or when it is closed. So attach no other key to it, and grant a lease yourself for several keys. The client
/// remembers the leases of up to 100,000 keys. Those of other clients are left to expire, so a program that starts anew
/// for each put should use a short TTL.
///
/// ETCD_ERR_INVALID_ARGUMENT: options is NULL, or ttl_ms is 0 or negative.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_kv_put_options_set_ttl_ms(options: *mut etcd_kv_put_options, ttl_ms: i64) -> etcd_status {
    builder::change(options, "«etcd_kv_put_options_set_ttl_ms»", |options| options.set_ttl_ms(ttl_ms))
}

/// If `on` is nonzero, the response holds the key-value that the put replaced, if there was one.
///
/// ETCD_ERR_INVALID_ARGUMENT: options is NULL.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_kv_put_options_set_prev_kv(options: *mut etcd_kv_put_options, on: c_int) -> etcd_status {
    builder::set(options, |options| options.raw.options.prev_kv = on != 0)
}

/// If `on` is nonzero, the key keeps its value. etcd refuses the put if its value is not empty
/// (ETCD_API_VALUE_PROVIDED) or the key does not exist (ETCD_API_KEY_MISSING).
///
/// ETCD_ERR_INVALID_ARGUMENT: options is NULL.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_kv_put_options_set_ignore_value(
    options: *mut etcd_kv_put_options,
    on: c_int,
) -> etcd_status {
    builder::set(options, |options| options.raw.options.ignore_value = on != 0)
}

/// If `on` is nonzero, the key keeps its lease. etcd refuses the put if it also names a lease (ETCD_API_LEASE_PROVIDED)
/// or the key does not exist (ETCD_API_KEY_MISSING).
///
/// ETCD_ERR_INVALID_ARGUMENT: options is NULL.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_kv_put_options_set_ignore_lease(
    options: *mut etcd_kv_put_options,
    on: c_int,
) -> etcd_status {
    builder::set(options, |options| options.raw.options.ignore_lease = on != 0)
}

/// Makes the put conditional: it happens only if the key's mod revision is `revision`. 0 means that the key must not
/// exist. Otherwise the call returns ETCD_ERR_CONDITION, and etcd_error_kv has the key's current state. The user needs
/// permission to read the key. A transaction refuses this option.
///
/// ETCD_ERR_INVALID_ARGUMENT: options is NULL, or revision is negative.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_kv_put_options_set_prev_revision(
    options: *mut etcd_kv_put_options,
    revision: i64,
) -> etcd_status {
    builder::change(options, "«etcd_kv_put_options_set_prev_revision»", |options| options.set_prev_revision(revision))
}

/// Options for etcd_kv_delete and etcd_kv_txn_delete. Setters copy their arguments. Many threads may share the options
/// while none modifies them.
///
/// The options remember the first setter that failed. Every later call with them sends nothing, returns that status and
/// names the setter, so a program need not check each one.
pub struct etcd_kv_delete_options {
    _opaque: [u8; 0],
}

impl Handle for etcd_kv_delete_options {
    type Value = Builder<DeleteOptions>;
    type Storage = handle::Boxed;
    const TAG: u64 = 0x656b_7664_656c_6f70;
}

/// Creates options with default values. The caller frees them with etcd_kv_delete_options_free. Never returns NULL:
/// without memory, it returns options with which every setter and call fails with ETCD_ERR_NO_MEMORY.
#[unsafe(no_mangle)]
pub extern "C" fn etcd_kv_delete_options_new() -> *mut etcd_kv_delete_options {
    builder::new()
}

/// Frees the options. NULL is ignored. Calls and transactions that were given them are not affected.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_kv_delete_options_free(options: *mut etcd_kv_delete_options) {
    guard::free(options)
}

/// If `on` is nonzero, deletes all keys that begin with the key. An empty key is refused, because one unset variable
/// would empty the store. A call refuses options in which etcd_kv_delete_options_set_prefix,
/// etcd_kv_delete_options_set_from_key and etcd_kv_delete_options_set_range_end contradict each other.
///
/// ETCD_ERR_INVALID_ARGUMENT: options is NULL.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_kv_delete_options_set_prefix(
    options: *mut etcd_kv_delete_options,
    on: c_int,
) -> etcd_status {
    builder::set(options, |options| options.raw.options.range.prefix = on != 0)
}

/// If `on` is nonzero, deletes the key and all greater keys, in byte order. An empty key then means all keys.
///
/// ETCD_ERR_INVALID_ARGUMENT: options is NULL.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_kv_delete_options_set_from_key(
    options: *mut etcd_kv_delete_options,
    on: c_int,
) -> etcd_status {
    builder::set(options, |options| options.raw.options.range.from_key = on != 0)
}

/// Deletes the keys from the key up to but excluding `range_end`, in byte order. NULL with length 0, the default, means
/// only the key. NULL with length ETCD_PREFIX is like etcd_kv_delete_options_set_prefix. One zero byte with length 1 is
/// like etcd_kv_delete_options_set_from_key.
///
/// ETCD_ERR_INVALID_ARGUMENT: options is NULL, or range_end does not fit its length.
/// ETCD_ERR_NO_MEMORY: out of memory for the copy.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_kv_delete_options_set_range_end(
    options: *mut etcd_kv_delete_options,
    range_end: *const c_char,
    range_end_len: usize,
) -> etcd_status {
    builder::change(options, "«etcd_kv_delete_options_set_range_end»", |options| {
        options.set_range_end(arguments::range_end(range_end, range_end_len)?)
    })
}

/// If `on` is nonzero, the response holds the deleted key-values.
///
/// ETCD_ERR_INVALID_ARGUMENT: options is NULL.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_kv_delete_options_set_prev_kv(
    options: *mut etcd_kv_delete_options,
    on: c_int,
) -> etcd_status {
    builder::set(options, |options| options.raw.options.prev_kv = on != 0)
}

/// Makes the delete conditional: it happens only if the key's mod revision is `revision`. 0 means that the key must not
/// exist. Otherwise the call returns ETCD_ERR_CONDITION, and etcd_error_kv has the key's current state. The user needs
/// permission to read the key. A delete of a range and a transaction refuse this option.
///
/// ETCD_ERR_INVALID_ARGUMENT: options is NULL, or revision is negative.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_kv_delete_options_set_prev_revision(
    options: *mut etcd_kv_delete_options,
    revision: i64,
) -> etcd_status {
    builder::change(options, "«etcd_kv_delete_options_set_prev_revision»", |options| {
        options.set_prev_revision(revision)
    })
}
