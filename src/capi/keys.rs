//! The six blocking keys calls. Each returns when the response arrives, the context ends or the client closes.
//!
//! From here to the socket, a call goes through `Client::keys` in `client/mod.rs`, which takes a lane, and then:
//!
//! - over v2: `v2/call.rs`, `cluster/call.rs`, `v2/attempt.rs`, `net/exchange.rs`, `net/http1/connection.rs`;
//! - over v3: `client/keys.rs`, `compat/keys/mod.rs`, `v3/api.rs`, `cluster/call.rs`, `v3/endpoint_session.rs`,
//!   `net/grpc/exchange.rs`, `net/grpc/connection.rs`.

use std::cell::Cell;
use std::ffi::c_char;

use super::client::etcd_client;
use super::context::etcd_context;
use super::error::etcd_error;
use super::options::{etcd_create_in_order_options, etcd_delete_options, etcd_get_options, etcd_set_options};
use super::response::etcd_response;
use super::status::etcd_status;
use super::{client, operations, response};
use crate::client::Client;
use crate::common::error::{Outcome, Result};
use crate::ffi::{out, panics};
use crate::rt::context::Context;
use crate::types::keys::Operation;

unsafe fn call(
    client: *mut etcd_client,
    context: *const etcd_context,
    response: *mut *mut etcd_response,
    error: *mut *mut etcd_error,
    body: impl FnOnce(&dyn Fn(&Operation<'_>) -> Result<()>) -> Result<()>,
) -> etcd_status {
    out::put(response, std::ptr::null_mut());
    let run = |client: &Client, context: Option<&Context>| {
        let is_write = Cell::new(false);
        let run = || {
            body(&|operation| {
                is_write.set(operation.is_write());
                let answer = client.keys(operation, context)?;
                if !response.is_null() {
                    // The response reported success, so a write has been applied.
                    let outcome = if is_write.get() { Outcome::Applied } else { Outcome::NotApplied };
                    let given = response::give(answer).map_err(|error| error.with_outcome(outcome))?;
                    out::put(response, given);
                }
                Ok(())
            })
        };
        client::mark_write_after_panic(|| is_write.get(), panics::catch(run))
    };
    client::call(client, context, error, run)
}

/// Reads a key or lists a directory. `options` and `response` may be NULL. The caller frees the response with
/// etcd_response_free. A NULL context means the client's request timeout. Any number of threads may call it at once.
///
/// A read may be retried on each endpoint until one responds.
///
/// ETCD_ERR_INVALID_ARGUMENT: client or key is NULL, or the key is not UTF-8, exceeds 60000 bytes when encoded with its
/// prefix, or escapes the key space with "..".
/// ETCD_ERR_API: etcd refused the request; the code is ETCD_API_KEY_NOT_FOUND if the key does not exist.
/// ETCD_ERR_CANCELED, ETCD_ERR_DEADLINE_EXCEEDED: the context ended.
/// ETCD_ERR_CLUSTER: no endpoint returned a usable response.
/// ETCD_ERR_API_NOT_SERVED: the v2 API is disabled or was removed.
/// ETCD_ERR_INVALID_RESPONSE, ETCD_ERR_EMPTY_BODY, ETCD_ERR_TOO_LARGE: the response is unusable.
/// ETCD_ERR_NO_MEMORY: out of memory for the request (nothing was sent) or for the response.
/// ETCD_ERR_CLOSED, ETCD_ERR_FORKED, ETCD_ERR_WOULD_DEADLOCK, ETCD_ERR_PANIC, ETCD_ERR_INTERNAL.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_keys_get(
    client: *mut etcd_client,
    context: *const etcd_context,
    key: *const c_char,
    options: *const etcd_get_options,
    response: *mut *mut etcd_response,
    error: *mut *mut etcd_error,
) -> etcd_status {
    call(client, context, response, error, |run| operations::get(key, options, run))
}

/// Sets a key to a value, or creates a directory, under the conditions in `options`. `value_len` is the length in
/// bytes, or ETCD_STRLEN for a NUL-terminated value. `options` and `response` may be NULL. Over v3 the value may
/// contain any bytes. Over v2 it must be UTF-8, because etcd would silently replace invalid bytes; otherwise the call
/// writes nothing and fails with ETCD_ERR_INVALID_ARGUMENT.
///
/// An unconditional set is retried on each endpoint until one responds, unless etcd_config_set_resend_sets or
/// etcd_set_options_set_resend disables that. An endpoint that froze or disconnected after receiving the request may
/// have applied its copy, or may apply it later and overwrite newer values: see etcd_response_was_resent. A set with a
/// condition (prev_value, prev_index, prev_exist), dir or refresh is retried on another endpoint only if the first
/// endpoint cannot have applied it. After a failure, etcd_error_outcome reports whether the write was applied.
///
/// Statuses as for etcd_keys_get. A write that must not be retried returns the failure of its one endpoint, with the
/// outcome ETCD_MAYBE_APPLIED: ETCD_ERR_IO, ETCD_ERR_TLS (plain text was sent to a TLS port), ETCD_ERR_TIMEOUT,
/// ETCD_ERR_HTTP_STATUS, ETCD_ERR_NO_LEADER, ETCD_ERR_INVALID_RESPONSE.
/// ETCD_ERR_API: the codes include ETCD_API_COMPARE_FAILED, ETCD_API_NODE_EXIST, ETCD_API_KEY_NOT_FOUND,
/// ETCD_API_NOT_FILE, ETCD_API_NOT_DIR and ETCD_API_ROOT_READ_ONLY. The outcome is ETCD_NOT_APPLIED, unless an earlier
/// attempt may have been applied. etcd v3 can also report "database space exceeded" after applying the write, so that
/// error has ETCD_MAYBE_APPLIED.
/// ETCD_ERR_INVALID_ARGUMENT: over v2, also if the key has more than 4095 levels, because no listing could show it.
/// ETCD_ERR_UNSUPPORTED: over v3, etcd is older than 3.3 and lacks something that the write needs.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_keys_set(
    client: *mut etcd_client,
    context: *const etcd_context,
    key: *const c_char,
    value: *const c_char,
    value_len: usize,
    options: *const etcd_set_options,
    response: *mut *mut etcd_response,
    error: *mut *mut etcd_error,
) -> etcd_status {
    call(client, context, response, error, |run| operations::set(key, value, value_len, options, run))
}

/// Creates a key, or fails with ETCD_API_NODE_EXIST if it exists. Equivalent to etcd_keys_set with ETCD_PREV_NO_EXIST.
/// The request is retried on another endpoint only if the first endpoint cannot have applied it.
///
/// Statuses as for etcd_keys_set.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_keys_create(
    client: *mut etcd_client,
    context: *const etcd_context,
    key: *const c_char,
    value: *const c_char,
    value_len: usize,
    response: *mut *mut etcd_response,
    error: *mut *mut etcd_error,
) -> etcd_status {
    call(client, context, response, error, |run| operations::create(key, value, value_len, run))
}

/// Updates a key, or fails with ETCD_API_KEY_NOT_FOUND if it does not exist. Removes the key's TTL. Equivalent to
/// etcd_keys_set with ETCD_PREV_EXIST. The request is retried on another endpoint only if the first endpoint cannot
/// have applied it.
///
/// Statuses as for etcd_keys_set.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_keys_update(
    client: *mut etcd_client,
    context: *const etcd_context,
    key: *const c_char,
    value: *const c_char,
    value_len: usize,
    response: *mut *mut etcd_response,
    error: *mut *mut etcd_error,
) -> etcd_status {
    call(client, context, response, error, |run| operations::update(key, value, value_len, run))
}

/// Creates a key below `dir`, named after the server's index so that names sort in creation order. The response's node
/// holds the name. `options` may be NULL. The request is retried on another endpoint only if the first endpoint cannot
/// have applied it, so the library never creates a duplicate entry.
///
/// Statuses as for etcd_keys_set.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_keys_create_in_order(
    client: *mut etcd_client,
    context: *const etcd_context,
    dir: *const c_char,
    value: *const c_char,
    value_len: usize,
    options: *const etcd_create_in_order_options,
    response: *mut *mut etcd_response,
    error: *mut *mut etcd_error,
) -> etcd_status {
    call(client, context, response, error, |run| operations::create_in_order(dir, value, value_len, options, run))
}

/// Deletes a key, or a directory if `options` allow it. `options` may be NULL. The request is retried on another
/// endpoint only if the first endpoint cannot have applied it.
///
/// Statuses as for etcd_keys_set.
/// ETCD_ERR_API: the codes include ETCD_API_KEY_NOT_FOUND, ETCD_API_NOT_FILE (a directory, without dir or recursive),
/// ETCD_API_DIR_NOT_EMPTY and ETCD_API_COMPARE_FAILED.
/// ETCD_ERR_INVALID_ARGUMENT: also if prev_value does not fit in the request line (see
/// etcd_delete_options_set_prev_value).
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_keys_delete(
    client: *mut etcd_client,
    context: *const etcd_context,
    key: *const c_char,
    options: *const etcd_delete_options,
    response: *mut *mut etcd_response,
    error: *mut *mut etcd_error,
) -> etcd_status {
    call(client, context, response, error, |run| operations::delete(key, options, run))
}
