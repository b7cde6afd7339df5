//! Options for the keys calls. Setters copy their arguments, and NULL options mean the defaults.

use std::ffi::{c_char, c_int};

use crate::api::keys::{CreateInOrderOptions, DeleteOptions, GetOptions, PrevExist, SetOptions};
use crate::api::raw::Error;
use crate::capi::border::guard;
use crate::capi::status::etcd_status;
use crate::ffi::handle::Handle;
use crate::ffi::{handle, strings};

/// Whether a key must exist before it is set: ETCD_PREV_IGNORE, ETCD_PREV_EXIST or ETCD_PREV_NO_EXIST.
pub type etcd_prev_exist = i32;

/// Sets the key whether or not it exists.
pub const ETCD_PREV_IGNORE: etcd_prev_exist = 0;
/// Sets the key only if it exists; otherwise fails with ETCD_API_KEY_NOT_FOUND.
pub const ETCD_PREV_EXIST: etcd_prev_exist = 1;
/// Sets the key only if it does not exist; otherwise fails with ETCD_API_NODE_EXIST.
pub const ETCD_PREV_NO_EXIST: etcd_prev_exist = 2;

/// Options for etcd_keys_get. While one thread modifies them, no other may use them.
pub struct etcd_get_options {
    _opaque: [u8; 0],
}

/// Options for etcd_keys_set. While one thread modifies them, no other may use them.
pub struct etcd_set_options {
    _opaque: [u8; 0],
}

/// Options for etcd_keys_delete. While one thread modifies them, no other may use them.
pub struct etcd_delete_options {
    _opaque: [u8; 0],
}

/// Options for etcd_keys_create_in_order. While one thread modifies them, no other may use them.
pub struct etcd_create_in_order_options {
    _opaque: [u8; 0],
}

impl Handle for etcd_get_options {
    type Value = GetOptions;
    type Storage = handle::Boxed;
    const TAG: u64 = 0x6567_6574_6f70_7473;
}

impl Handle for etcd_set_options {
    type Value = SetOptions;
    type Storage = handle::Boxed;
    const TAG: u64 = 0x6573_6574_6f70_7473;
}

impl Handle for etcd_delete_options {
    type Value = DeleteOptions;
    type Storage = handle::Boxed;
    const TAG: u64 = 0x6564_656c_6f70_7473;
}

impl Handle for etcd_create_in_order_options {
    type Value = CreateInOrderOptions;
    type Storage = handle::Boxed;
    const TAG: u64 = 0x6569_6e6f_6f70_7473;
}

/// Creates options with default values. The caller frees them with etcd_get_options_free. Returns NULL only when out of
/// memory.
#[unsafe(no_mangle)]
pub extern "C" fn etcd_get_options_new() -> *mut etcd_get_options {
    guard::infallible(std::ptr::null_mut(), || handle::give(GetOptions::default()))
}

/// Frees options. NULL is ignored.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_get_options_free(options: *mut etcd_get_options) {
    guard::free(options)
}

/// If `on` is non-zero, the get returns the whole tree below a directory, not only its children. Default: 0.
///
/// ETCD_ERR_INVALID_ARGUMENT: options is NULL.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_get_options_set_recursive(options: *mut etcd_get_options, on: c_int) -> etcd_status {
    guard::set(options, |options| options.raw.recursive = on != 0)
}

/// If `on` is non-zero, the children of every directory are sorted by key. Default: 0.
///
/// ETCD_ERR_INVALID_ARGUMENT: options is NULL.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_get_options_set_sort(options: *mut etcd_get_options, on: c_int) -> etcd_status {
    guard::set(options, |options| options.raw.sort = on != 0)
}

/// If `on` is non-zero, the get is a quorum read, which sees every previously acknowledged write. Otherwise the member
/// serves its own copy, which can lack a write that has just succeeded. Default: the value of
/// etcd_config_set_quorum_reads, which defaults to 1.
///
/// ETCD_ERR_INVALID_ARGUMENT: options is NULL.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_get_options_set_quorum(options: *mut etcd_get_options, on: c_int) -> etcd_status {
    guard::set(options, |options| options.raw.quorum = Some(on != 0))
}

/// If `on` is non-zero, the get does not ask for TTLs, which over v3 takes a request for each key that has one. Such a
/// node then shows no TTL, and etcd_node_ttl_is_guessed is true for it. Over v2 the TTLs come with the keys, and this
/// changes nothing. Default: 0.
///
/// ETCD_ERR_INVALID_ARGUMENT: options is NULL.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_get_options_set_no_ttls(options: *mut etcd_get_options, on: c_int) -> etcd_status {
    guard::set(options, |options| options.raw.no_ttls = on != 0)
}

/// Creates options with default values. The caller frees them with etcd_set_options_free. Returns NULL only when out of
/// memory.
#[unsafe(no_mangle)]
pub extern "C" fn etcd_set_options_new() -> *mut etcd_set_options {
    guard::infallible(std::ptr::null_mut(), || handle::give(SetOptions::default()))
}

/// Frees options. NULL is ignored.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_set_options_free(options: *mut etcd_set_options) {
    guard::free(options)
}

/// Sets the key only if it has this value (compare-and-swap). `len` may be ETCD_STRLEN.
///
/// ETCD_ERR_INVALID_ARGUMENT: options is NULL, or the value is empty; etcd cannot compare with an empty value.
/// ETCD_ERR_NO_MEMORY: the value could not be copied.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_set_options_set_prev_value(
    options: *mut etcd_set_options,
    value: *const c_char,
    len: usize,
) -> etcd_status {
    guard::change(options, |options| options.set_prev_value(strings::bytes("value", value, len)?))
}

/// Sets the key only if it was last modified at this index (compare-and-swap). 0, the default, means no comparison.
///
/// ETCD_ERR_INVALID_ARGUMENT: options is NULL.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_set_options_set_prev_index(options: *mut etcd_set_options, index: u64) -> etcd_status {
    guard::set(options, |options| options.raw.prev_index = index)
}

/// Sets whether the key must exist. Default: ETCD_PREV_IGNORE.
///
/// ETCD_ERR_INVALID_ARGUMENT: options is NULL, or the constant is unknown.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_set_options_set_prev_exist(
    options: *mut etcd_set_options,
    prev_exist: etcd_prev_exist,
) -> etcd_status {
    let body = |options: &mut SetOptions| {
        options.raw.prev_exist = match prev_exist {
            ETCD_PREV_IGNORE => PrevExist::Ignore,
            ETCD_PREV_EXIST => PrevExist::Exist,
            ETCD_PREV_NO_EXIST => PrevExist::NoExist,
            unknown => {
                return Err(Error::invalid_argument(
                    "prev_exist",
                    format_args!("{unknown} is not one of the constants"),
                ));
            }
        };
        Ok(())
    };
    guard::change(options, body)
}

/// Sets the time to live in milliseconds. It is rounded up, because etcd counts whole seconds. By default the key does
/// not expire, and an existing TTL is removed.
///
/// ETCD_ERR_INVALID_ARGUMENT: options is NULL, or ms is 0, negative, or more than 200 years (etcd's arithmetic would
/// overflow).
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_set_options_set_ttl_ms(options: *mut etcd_set_options, ms: i64) -> etcd_status {
    guard::change(options, |options| options.set_ttl_ms(ms))
}

/// If `on` is non-zero, an unconditional set that gets no answer is sent again, although it may then be applied twice, and
/// over a newer value. If zero, it is applied at most once. Default: the
/// value of etcd_config_set_resend_sets, which defaults to 0. Has no effect on sets with prev_value, prev_index,
/// prev_exist, dir or refresh, which are never applied twice.
///
/// ETCD_ERR_INVALID_ARGUMENT: options is NULL.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_set_options_set_resend(options: *mut etcd_set_options, on: c_int) -> etcd_status {
    guard::set(options, |options| options.raw.resend = Some(on != 0))
}

/// If `on` is non-zero, the set renews the TTL of an existing key, keeps its value and does not notify watchers. The
/// set must have an empty value and a TTL. etcd before 2.3 does not support refresh: there the set writes nothing and
/// fails with ETCD_ERR_UNSUPPORTED. Default: 0.
///
/// ETCD_ERR_INVALID_ARGUMENT: options is NULL.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_set_options_set_refresh(options: *mut etcd_set_options, on: c_int) -> etcd_status {
    guard::set(options, |options| options.raw.refresh = on != 0)
}

/// If `on` is non-zero, the set creates a directory, and value and prev_value are not sent. Default: 0.
///
/// ETCD_ERR_INVALID_ARGUMENT: options is NULL.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_set_options_set_dir(options: *mut etcd_set_options, on: c_int) -> etcd_status {
    guard::set(options, |options| options.raw.dir = on != 0)
}

/// If `on` is non-zero, a successful response omits the node and the previous node, which saves bandwidth. Default: 0.
///
/// ETCD_ERR_INVALID_ARGUMENT: options is NULL.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_set_options_set_no_value_on_success(
    options: *mut etcd_set_options,
    on: c_int,
) -> etcd_status {
    guard::set(options, |options| options.raw.no_value_on_success = on != 0)
}

/// Creates options with default values. The caller frees them with etcd_delete_options_free. Returns NULL only when out
/// of memory.
#[unsafe(no_mangle)]
pub extern "C" fn etcd_delete_options_new() -> *mut etcd_delete_options {
    guard::infallible(std::ptr::null_mut(), || handle::give(DeleteOptions::default()))
}

/// Frees options. NULL is ignored.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_delete_options_free(options: *mut etcd_delete_options) {
    guard::free(options)
}

/// Deletes the key only if it has this value (compare-and-delete). `len` may be ETCD_STRLEN. etcd accepts the value
/// only in the URL, so over plain HTTP the key and value together must fit in about 4000 encoded bytes, or the delete
/// is rejected.
///
/// ETCD_ERR_INVALID_ARGUMENT: options is NULL, or the value is empty.
/// ETCD_ERR_NO_MEMORY: the value could not be copied.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_delete_options_set_prev_value(
    options: *mut etcd_delete_options,
    value: *const c_char,
    len: usize,
) -> etcd_status {
    guard::change(options, |options| options.set_prev_value(strings::bytes("value", value, len)?))
}

/// Deletes the key only if it was last modified at this index (compare-and-delete). 0, the default, means no
/// comparison.
///
/// ETCD_ERR_INVALID_ARGUMENT: options is NULL.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_delete_options_set_prev_index(
    options: *mut etcd_delete_options,
    index: u64,
) -> etcd_status {
    guard::set(options, |options| options.raw.prev_index = index)
}

/// If `on` is non-zero, deletes a directory and everything below it. Default: 0.
///
/// ETCD_ERR_INVALID_ARGUMENT: options is NULL.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_delete_options_set_recursive(
    options: *mut etcd_delete_options,
    on: c_int,
) -> etcd_status {
    guard::set(options, |options| options.raw.recursive = on != 0)
}

/// If `on` is non-zero, deletes an empty directory. Default: 0.
///
/// ETCD_ERR_INVALID_ARGUMENT: options is NULL.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_delete_options_set_dir(options: *mut etcd_delete_options, on: c_int) -> etcd_status {
    guard::set(options, |options| options.raw.dir = on != 0)
}

/// Creates options with default values. The caller frees them with etcd_create_in_order_options_free. Returns NULL only
/// when out of memory.
#[unsafe(no_mangle)]
pub extern "C" fn etcd_create_in_order_options_new() -> *mut etcd_create_in_order_options {
    guard::infallible(std::ptr::null_mut(), || handle::give(CreateInOrderOptions::default()))
}

/// Frees options. NULL is ignored.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_create_in_order_options_free(options: *mut etcd_create_in_order_options) {
    guard::free(options)
}

/// Sets the time to live in milliseconds, rounded up to whole seconds. By default the key does not expire.
///
/// ETCD_ERR_INVALID_ARGUMENT: options is NULL, or ms is 0, negative, or more than 200 years (etcd's arithmetic would
/// overflow).
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_create_in_order_options_set_ttl_ms(
    options: *mut etcd_create_in_order_options,
    ms: i64,
) -> etcd_status {
    guard::change(options, |options| options.set_ttl_ms(ms))
}
