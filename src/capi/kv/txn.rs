//! Builds transactions.

use std::ffi::c_char;
use std::ptr;

use super::arguments;
use super::arguments::{etcd_compare, etcd_kv_field, operand, relation};
use super::get_options::etcd_kv_get_options;
use super::write_options::{etcd_kv_delete_options, etcd_kv_put_options};
use crate::api::kv::Txn;
use crate::api::kv::raw::{Operand, RangeEnd};
use crate::capi::border::builder::Builder;
use crate::capi::border::{builder, guard};
use crate::capi::status::etcd_status;
use crate::ffi::handle::Handle;
use crate::ffi::{handle, strings};

/// A transaction for etcd_kv_commit. Build it in the order in which it runs: comparisons, the operations to run if all
/// of them hold, etcd_kv_txn_else, the operations to run otherwise. Each part may be missing. All arguments are copied,
/// up to 256 MiB in total. One thread builds it; after that, many may commit it, any number of times.
///
/// A transaction remembers the first builder call that failed. etcd_kv_commit then sends nothing, returns that status
/// and names the call, so a program need not check each one.
pub struct etcd_kv_txn {
    _opaque: [u8; 0],
}

impl Handle for etcd_kv_txn {
    type Value = Builder<Txn>;
    type Storage = handle::Boxed;
    const TAG: u64 = 0x656b_7674_786e_3131;
}

/// Creates an empty transaction. The caller frees it with etcd_kv_txn_free. Never returns NULL: without memory, it
/// returns a transaction with which every call fails with ETCD_ERR_NO_MEMORY.
#[unsafe(no_mangle)]
pub extern "C" fn etcd_kv_txn_new() -> *mut etcd_kv_txn {
    builder::new()
}

/// Frees a transaction. NULL is ignored. Asynchronous commits of it are not affected.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_kv_txn_free(txn: *mut etcd_kv_txn) {
    guard::free(txn)
}

/// Adds a comparison of the key's `field` with `number`. The field is ETCD_KV_VERSION, ETCD_KV_CREATE_REVISION,
/// ETCD_KV_MOD_REVISION or ETCD_KV_LEASE. All four are 0 for a missing key, so a version greater than 0 means that the
/// key exists.
///
/// ETCD_ERR_INVALID_ARGUMENT: txn is NULL or too large, key is empty, field or compare is not allowed, or an operation
/// or else was added before.
/// ETCD_ERR_NO_MEMORY: the transaction could not grow.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_kv_txn_if(
    txn: *mut etcd_kv_txn,
    key: *const c_char,
    key_len: usize,
    field: etcd_kv_field,
    compare: etcd_compare,
    number: i64,
) -> etcd_status {
    builder::change(txn, "«etcd_kv_txn_if»", |txn| {
        let key = strings::bytes("key", key, key_len)?;
        txn.add_comparison(key, RangeEnd::Key(b""), relation(compare)?, operand(field, number)?, b"")
    })
}

/// Adds a comparison of the key's value with `value`, in byte order. For a missing key it never holds, not even with
/// ETCD_NOT_EQUAL. For "missing or different", compare with ETCD_EQUAL and use the else branch.
///
/// ETCD_ERR_INVALID_ARGUMENT: txn is NULL or too large, key is empty, value is NULL with a nonzero length, compare is
/// unknown, or an operation or else was added before.
/// ETCD_ERR_NO_MEMORY: the transaction could not grow.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_kv_txn_if_value(
    txn: *mut etcd_kv_txn,
    key: *const c_char,
    key_len: usize,
    compare: etcd_compare,
    value: *const c_char,
    value_len: usize,
) -> etcd_status {
    builder::change(txn, "«etcd_kv_txn_if_value»", |txn| {
        let key = strings::bytes("key", key, key_len)?;
        let value = strings::bytes("value", value, value_len)?;
        txn.add_comparison(key, RangeEnd::Key(b""), relation(compare)?, Operand::Value, value)
    })
}

/// Like etcd_kv_txn_if, but the comparison must hold for every key of a range. A range without keys compares like a
/// missing key. `range_end` is as in etcd_kv_get_options_set_range_end: NULL with length ETCD_PREFIX means all keys
/// that begin with `key`.
///
/// ETCD_ERR_INVALID_ARGUMENT: txn is NULL or too large, key and range_end are both empty, field or compare is not
/// allowed, or an operation or else was added before.
/// ETCD_ERR_NO_MEMORY: the transaction could not grow.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_kv_txn_if_range(
    txn: *mut etcd_kv_txn,
    key: *const c_char,
    key_len: usize,
    range_end: *const c_char,
    range_end_len: usize,
    field: etcd_kv_field,
    compare: etcd_compare,
    number: i64,
) -> etcd_status {
    builder::change(txn, "«etcd_kv_txn_if_range»", |txn| {
        let end = arguments::range_end(range_end, range_end_len)?;
        let key = strings::bytes("key", key, key_len)?;
        txn.add_comparison(key, end, relation(compare)?, operand(field, number)?, b"")
    })
}

/// Like etcd_kv_txn_if_value, but the comparison must hold for every key of a range. For a range without keys it never
/// holds. `range_end` is as in etcd_kv_txn_if_range.
///
/// ETCD_ERR_INVALID_ARGUMENT: txn is NULL or too large, key and range_end are both empty, value is NULL with a nonzero
/// length, compare is unknown, or an operation or else was added before.
/// ETCD_ERR_NO_MEMORY: the transaction could not grow.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_kv_txn_if_range_value(
    txn: *mut etcd_kv_txn,
    key: *const c_char,
    key_len: usize,
    range_end: *const c_char,
    range_end_len: usize,
    compare: etcd_compare,
    value: *const c_char,
    value_len: usize,
) -> etcd_status {
    builder::change(txn, "«etcd_kv_txn_if_range_value»", |txn| {
        let end = arguments::range_end(range_end, range_end_len)?;
        let key = strings::bytes("key", key, key_len)?;
        let value = strings::bytes("value", value, value_len)?;
        txn.add_comparison(key, end, relation(compare)?, Operand::Value, value)
    })
}

/// Adds a get to the current branch. `options` may be NULL. It sees the writes that precede it in the transaction.
///
/// ETCD_ERR_INVALID_ARGUMENT: txn is NULL or too large, or etcd_kv_get would refuse the arguments.
/// ETCD_ERR_NO_MEMORY: the transaction could not grow.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_kv_txn_get(
    txn: *mut etcd_kv_txn,
    key: *const c_char,
    key_len: usize,
    options: *const etcd_kv_get_options,
) -> etcd_status {
    builder::change(txn, "«etcd_kv_txn_get»", |txn| {
        let key = strings::bytes("key", key, key_len)?;
        builder::with_options(options, |options| txn.add_get(key, options))?
    })
}

/// Adds a put to the current branch. `options` may be NULL. With etcd_kv_put_options_set_ttl_ms, each commit takes a
/// new lease, and revokes it if this branch did not run.
///
/// ETCD_ERR_INVALID_ARGUMENT: txn is NULL or too large, the options have etcd_kv_put_options_set_prev_revision or
/// etcd_kv_put_options_set_lock, or etcd_kv_put would refuse the arguments.
/// ETCD_ERR_NO_MEMORY: the transaction could not grow.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_kv_txn_put(
    txn: *mut etcd_kv_txn,
    key: *const c_char,
    key_len: usize,
    value: *const c_char,
    value_len: usize,
    options: *const etcd_kv_put_options,
) -> etcd_status {
    builder::change(txn, "«etcd_kv_txn_put»", |txn| {
        let key = strings::bytes("key", key, key_len)?;
        let value = strings::bytes("value", value, value_len)?;
        builder::with_options(options, |options| txn.add_put(key, value, options))?
    })
}

/// Adds a delete to the current branch. `options` may be NULL.
///
/// ETCD_ERR_INVALID_ARGUMENT: txn is NULL or too large, the options have etcd_kv_delete_options_set_prev_revision or
/// etcd_kv_delete_options_set_lock, or etcd_kv_delete would refuse the arguments.
/// ETCD_ERR_NO_MEMORY: the transaction could not grow.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_kv_txn_delete(
    txn: *mut etcd_kv_txn,
    key: *const c_char,
    key_len: usize,
    options: *const etcd_kv_delete_options,
) -> etcd_status {
    builder::change(txn, "«etcd_kv_txn_delete»", |txn| {
        let key = strings::bytes("key", key, key_len)?;
        builder::with_options(options, |options| txn.add_delete(key, options))?
    })
}

/// Adds a copy of `nested` to the current branch. Its comparisons see the store as it was before the outermost
/// transaction. At most 128 levels can be nested in a transaction.
///
/// ETCD_ERR_INVALID_ARGUMENT: txn is NULL or too large, or nested is NULL, is too deep, has a lock or has a failed
/// builder call.
/// ETCD_ERR_NO_MEMORY: the transaction could not grow.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_kv_txn_txn(txn: *mut etcd_kv_txn, nested: *const etcd_kv_txn) -> etcd_status {
    let is_same = ptr::eq(txn, nested);
    builder::change(txn, "«etcd_kv_txn_txn»", |txn| {
        // A transaction that is nested in itself must not be borrowed a second time.
        if is_same { txn.add_own_copy() } else { txn.add_nested(builder::required("nested", nested)?) }
    })
}

/// Starts the else branch: the operations that follow run if a comparison does not hold.
///
/// ETCD_ERR_INVALID_ARGUMENT: txn is NULL or too large, or it has an else already.
/// ETCD_ERR_NO_MEMORY: the transaction could not grow.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_kv_txn_else(txn: *mut etcd_kv_txn) -> etcd_status {
    builder::change(txn, "«etcd_kv_txn_else»", Txn::start_else)
}
