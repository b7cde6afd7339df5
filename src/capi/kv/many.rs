//! The calls that read or write a list of keys.

use std::ffi::c_char;

use super::get_options::etcd_kv_get_options;
use super::response::etcd_kv_response;
use super::run;
use super::write_options::etcd_kv_put_options;
use crate::api::kv::raw::KeyList;
use crate::api::kv::{GetManyResponse, Header};
use crate::api::raw::{Error, Result};
use crate::api::{Call, Client};
use crate::capi::border::context::etcd_context;
use crate::capi::border::error::etcd_error;
use crate::capi::border::future::etcd_future;
use crate::capi::border::{builder, call};
use crate::capi::client::etcd_client;
use crate::capi::status::etcd_status;
use crate::ffi::strings;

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
    client: &Client,
    keys: *const *const c_char,
    key_lens: *const usize,
    count: usize,
    options: *const etcd_kv_get_options,
) -> Result<Call<GetManyResponse>> {
    let keys = list("keys", keys, key_lens, count)?;
    builder::with_options(options, |options| client.kv().get_list(Ok(keys), options))
}

unsafe fn puts(
    client: &Client,
    (keys, key_lens): (*const *const c_char, *const usize),
    (values, value_lens): (*const *const c_char, *const usize),
    count: usize,
    options: *const etcd_kv_put_options,
) -> Result<Call<Header>> {
    let keys = list("keys", keys, key_lens, count)?;
    let values = list("values", values, value_lens, count)?;
    builder::with_options(options, |options| client.kv().put_lists(Ok((keys, values)), options))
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
    run(client, context, response, error, |client| gets(client, keys, key_lens, count, options))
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
    call::future(client, context, |client| gets(client, keys, key_lens, count, options))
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
    run(client, context, response, error, |client| puts(client, (keys, key_lens), (values, value_lens), count, options))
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
    call::future(client, context, |client| puts(client, (keys, key_lens), (values, value_lens), count, options))
}
