//! The calls that read or write a list of keys.

use std::ffi::c_char;
use std::ptr;

use super::get_options::etcd_kv_get_options;
use super::response;
use super::response::etcd_kv_response;
use super::write_options::etcd_kv_put_options;
use crate::capi::border::context::etcd_context;
use crate::capi::border::error::etcd_error;
use crate::capi::border::future::etcd_future;
use crate::capi::border::{builder, call};
use crate::capi::client::etcd_client;
use crate::capi::status::etcd_status;
use crate::client::call::Call;
use crate::client::kv;
use crate::common::error::{Error, Result};
use crate::ffi::{out, strings};
use crate::types::kv::many::{KeyList, ManyGets, ManyPuts};
use crate::types::kv::response::KvResponse;

/// Far more than etcd holds. A larger count is a caller's mistake, and is rejected before any element is read.
const MAX_COUNT: usize = 1 << 26;

unsafe fn list(argument: &str, elements: *const *const c_char, lens: *const usize, count: usize) -> Result<KeyList> {
    let mut list = KeyList::default();
    if count == 0 {
        return Ok(list);
    }
    if count > MAX_COUNT {
        return Err(Error::invalid_argument("count", format_args!("is {count}, but at most {MAX_COUNT} are accepted")));
    }
    if elements.is_null() {
        return Err(Error::invalid_argument(argument, "is NULL, but the count is not 0"));
    }
    for number in 0..count {
        let len = if lens.is_null() { strings::STRLEN } else { lens.add(number).read() };
        let bytes = strings::bytes(argument, elements.add(number).read(), len);
        list.push(bytes.map_err(|error| error.with_message(format!("{error}, at index {number}")))?)?;
    }
    Ok(list)
}

unsafe fn gets(
    keys: *const *const c_char,
    key_lens: *const usize,
    count: usize,
    options: *const etcd_kv_get_options,
) -> Result<Call<Box<KvResponse>>> {
    ManyGets::new(list("keys", keys, key_lens, count)?, builder::optional("options", options)?).map(kv::get_many)
}

unsafe fn puts(
    (keys, key_lens): (*const *const c_char, *const usize),
    (values, value_lens): (*const *const c_char, *const usize),
    count: usize,
    options: *const etcd_kv_put_options,
) -> Result<Call<Box<KvResponse>>> {
    let (keys, values) = (list("keys", keys, key_lens, count)?, list("values", values, value_lens, count)?);
    ManyPuts::new(keys, values, builder::optional("options", options)?).map(kv::put_many)
}

/// Reads `count` keys at one revision, with up to 128 of them in each request. `key_lens` has the length of each key, or is
/// NULL if all are NUL-terminated. `options` and `response` may be NULL. The caller frees the response with
/// etcd_kv_response_free. Any number of threads may call it at once.
///
/// etcd_kv_response_get(response, i) is the key-value of keys[i], or NULL if that key is missing. etcd_kv_response_len is
/// `count`, etcd_kv_response_count the number of keys found, and etcd_kv_response_revision the revision that they show,
/// or 0 for an empty list.
///
/// Of the options it takes etcd_kv_get_options_set_revision, etcd_kv_get_options_set_serializable and
/// etcd_kv_get_options_set_keys_only. Without etcd_kv_get_options_set_revision it begins again if its revision is
/// compacted, up to nine times. If the context is NULL or has no deadline, each request gets the client's request
/// timeout. etcd_config_set_max_response_bytes also holds for each request.
///
/// Statuses as for etcd_kv_get, and:
/// ETCD_ERR_INVALID_ARGUMENT: keys is NULL, a key is NULL or empty, or another option is set. Nothing was sent.
/// ETCD_ERR_TOO_LARGE: the keys and their values have more than 4 GiB.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_kv_get_many(
    client: *mut etcd_client,
    context: *const etcd_context,
    keys: *const *const c_char,
    key_lens: *const usize,
    count: usize,
    options: *const etcd_kv_get_options,
    response: *mut *mut etcd_kv_response,
    error: *mut *mut etcd_error,
) -> etcd_status {
    out::put(response, ptr::null_mut());
    let prepare = |_| gets(keys, key_lens, count, options);
    call::run(c"kv_get_many", client, context, error, prepare, |found, _| response::put(response, *found, false))
}

/// Starts etcd_kv_get_many asynchronously; see etcd_kv_get_async.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_kv_get_many_async(
    client: *mut etcd_client,
    context: *const etcd_context,
    keys: *const *const c_char,
    key_lens: *const usize,
    count: usize,
    options: *const etcd_kv_get_options,
) -> *mut etcd_future {
    call::start(c"kv_get_many", client, context, |_| gets(keys, key_lens, count, options))
}

/// Sets `count` keys in their order, with up to 128 of them in each request. The keys of one request get one revision, and
/// the response has that of the last, or 0 for an empty list. If a key occurs twice, its later value stays. `value_lens` is
/// like `key_lens`. Lengths, context, response and threads are as for etcd_kv_get_many.
///
/// Of the options it takes etcd_kv_put_options_set_lease and etcd_kv_put_options_set_lock. A lock fences each request,
/// so after its loss no further key is written, and the call returns ETCD_ERR_LEASE_LOST.
///
/// It is not atomic, and stops at the first failure. Then the first etcd_error_written_count keys were written, the next
/// etcd_error_maybe_written_count may have been, and the others were not. The outcome is ETCD_NOT_APPLIED only if both
/// numbers are 0.
///
/// Statuses as for etcd_kv_put, except ETCD_ERR_CONDITION, and:
/// ETCD_ERR_INVALID_ARGUMENT: keys or values is NULL, a key is NULL or empty, or another option is set. Nothing was sent.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_kv_put_many(
    client: *mut etcd_client,
    context: *const etcd_context,
    keys: *const *const c_char,
    key_lens: *const usize,
    values: *const *const c_char,
    value_lens: *const usize,
    count: usize,
    options: *const etcd_kv_put_options,
    response: *mut *mut etcd_kv_response,
    error: *mut *mut etcd_error,
) -> etcd_status {
    out::put(response, ptr::null_mut());
    let prepare = |_| puts((keys, key_lens), (values, value_lens), count, options);
    call::run(c"kv_put_many", client, context, error, prepare, |last, _| response::put(response, *last, true))
}

/// Starts etcd_kv_put_many asynchronously; see etcd_kv_get_async.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_kv_put_many_async(
    client: *mut etcd_client,
    context: *const etcd_context,
    keys: *const *const c_char,
    key_lens: *const usize,
    values: *const *const c_char,
    value_lens: *const usize,
    count: usize,
    options: *const etcd_kv_put_options,
) -> *mut etcd_future {
    call::start(c"kv_put_many", client, context, |_| puts((keys, key_lens), (values, value_lens), count, options))
}
