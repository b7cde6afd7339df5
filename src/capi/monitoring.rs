//! Health and statistics.

use std::ffi::c_char;
use std::ptr;

use super::client::etcd_client;
use super::context::etcd_context;
use super::error::etcd_error;
use super::status::etcd_status;
use super::{client, guard};
use crate::client::Client;
use crate::ffi::{out, strings};
use crate::rt::context::Context;

/// Reports whether a member has a leader and can commit, according to its /health. `endpoint` is the URL of the member
/// to check, or NULL for the first endpoint that responds. The URL need not be one of the client's endpoints, but only
/// those receive the client's user name and password. This call blocks.
///
/// An unhealthy member is not an error: the call returns ETCD_OK and sets `healthy` to false. `healthy` is also false
/// after every failure.
///
/// ETCD_ERR_INVALID_ARGUMENT: client or healthy is NULL, or endpoint is not a URL.
/// ETCD_ERR_UNSUPPORTED: the server has no /health (before etcd 2.0).
/// ETCD_ERR_CONNECT, ETCD_ERR_DNS, ETCD_ERR_TLS, ETCD_ERR_IO, ETCD_ERR_TIMEOUT, ETCD_ERR_HTTP_STATUS,
/// ETCD_ERR_NO_LEADER, ETCD_ERR_TOO_MANY_REDIRECTS, ETCD_ERR_BAD_REDIRECT: the given endpoint failed.
/// ETCD_ERR_CLUSTER: no endpoint was given, and none responded.
/// ETCD_ERR_INVALID_RESPONSE, ETCD_ERR_TOO_LARGE, ETCD_ERR_CANCELED, ETCD_ERR_DEADLINE_EXCEEDED, ETCD_ERR_CLOSED,
/// ETCD_ERR_FORKED, ETCD_ERR_WOULD_DEADLOCK, ETCD_ERR_PANIC, ETCD_ERR_NO_MEMORY, ETCD_ERR_INTERNAL.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_client_health(
    client: *mut etcd_client,
    context: *const etcd_context,
    endpoint: *const c_char,
    healthy: *mut bool,
    error: *mut *mut etcd_error,
) -> etcd_status {
    out::put(healthy, false);
    let body = |client: &Client, context: Option<&Context>| {
        guard::present("healthy", healthy)?;
        let endpoint = strings::optional_text("endpoint", endpoint)?.map(str::to_owned);
        let answer = client.run(context, |dispatcher| dispatcher.health(endpoint))?;
        out::put(healthy, answer);
        Ok(())
    };
    client::call(client, context, error, body)
}

/// Gets the statistics of /v2/stats as the server's unmodified JSON. `kind` is "self" (the responding member), "store"
/// (its operations) or "leader" (the progress of the followers). For "leader", the call locates the leader among the
/// endpoints. The caller frees the text with etcd_string_free. If `len` is not NULL, it receives the length without the
/// NUL. This call blocks.
///
/// ETCD_ERR_UNSUPPORTED: the cluster serves only v3, which has no such statistics.
/// ETCD_ERR_INVALID_ARGUMENT: client, kind or json is NULL, or kind is unknown.
/// ETCD_ERR_NO_LEADER_ENDPOINT: for "leader", no leader was found or it is not among the endpoints; sync, or add it.
/// ETCD_ERR_CANCELED, ETCD_ERR_DEADLINE_EXCEEDED, ETCD_ERR_CLUSTER, ETCD_ERR_API_NOT_SERVED, ETCD_ERR_API,
/// ETCD_ERR_MEMBERS, ETCD_ERR_INVALID_RESPONSE, ETCD_ERR_EMPTY_BODY, ETCD_ERR_TOO_LARGE, ETCD_ERR_CLOSED,
/// ETCD_ERR_FORKED, ETCD_ERR_WOULD_DEADLOCK, ETCD_ERR_PANIC, ETCD_ERR_NO_MEMORY, ETCD_ERR_INTERNAL.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_client_stats(
    client: *mut etcd_client,
    context: *const etcd_context,
    kind: *const c_char,
    json: *mut *mut c_char,
    len: *mut usize,
    error: *mut *mut etcd_error,
) -> etcd_status {
    out::put(json, ptr::null_mut());
    out::put(len, 0);
    let body = |client: &Client, context: Option<&Context>| {
        guard::present("json", json)?;
        let kind = strings::owned_text("kind", kind)?;
        let text = client.run(context, |dispatcher| dispatcher.stats(kind))?;
        let text = strings::large_c_string(&text, "statistics")?;
        out::put(len, text.count_bytes());
        out::put(json, strings::give(text));
        Ok(())
    };
    client::call(client, context, error, body)
}
