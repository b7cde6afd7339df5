//! The version, health and statistics of servers.

use std::ffi::{CString, c_char};
use std::ptr;

use super::client::etcd_client;
use super::context::etcd_context;
use super::error::etcd_error;
use super::future::etcd_future;
use super::status::etcd_status;
use super::{call, future, guard};
use crate::client::call::Call;
use crate::client::dispatcher::Dispatcher;
use crate::common::error::Result;
use crate::ffi::handle::Handle;
use crate::ffi::{handle, out, strings};
use crate::types::value::Kind;
use crate::types::version::ServerVersion;

/// The versions of a server and its cluster. Immutable: any number of threads may read it.
pub struct etcd_server_version {
    _opaque: [u8; 0],
}

pub struct VersionText {
    server: CString,
    cluster: CString,
}

impl Handle for etcd_server_version {
    type Value = VersionText;
    type Storage = handle::Boxed;
    const TAG: u64 = 0x6576_6572_7369_6f6e;
}

unsafe fn put_version(output: *mut *mut etcd_server_version, version: &ServerVersion) -> Result<()> {
    let text = |text| strings::large_c_string(text, "a version");
    out::put_with(output, || {
        Ok(handle::give(VersionText { server: text(&version.server)?, cluster: text(&version.cluster)? }))
    })
}

/// Gets the versions of the responding server and its cluster. The caller frees the result with
/// etcd_server_version_free. This call blocks.
///
/// ETCD_ERR_INVALID_ARGUMENT: client or version is NULL.
/// ETCD_ERR_CANCELED, ETCD_ERR_DEADLINE_EXCEEDED, ETCD_ERR_CLUSTER, ETCD_ERR_INVALID_RESPONSE, ETCD_ERR_EMPTY_BODY,
/// ETCD_ERR_API, ETCD_ERR_TOO_LARGE, ETCD_ERR_CLOSED, ETCD_ERR_FORKED, ETCD_ERR_WOULD_DEADLOCK, ETCD_ERR_PANIC,
/// ETCD_ERR_NO_MEMORY, ETCD_ERR_INTERNAL.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_client_version(
    client: *mut etcd_client,
    context: *const etcd_context,
    version: *mut *mut etcd_server_version,
    error: *mut *mut etcd_error,
) -> etcd_status {
    out::put(version, ptr::null_mut());
    let prepare = |_| guard::present("version", version).map(|()| Call::read(Dispatcher::version));
    call::run(client, context, error, prepare, |reported, _| put_version(version, &reported))
}

/// Starts etcd_client_version asynchronously; see etcd_keys_get_async. Take the result with etcd_future_take_version.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_client_version_async(
    client: *mut etcd_client,
    context: *const etcd_context,
) -> *mut etcd_future {
    call::start(client, context, |_| Ok(Call::read(Dispatcher::version)))
}

/// Like etcd_future_take_response, for etcd_client_version_async. `version` may be NULL. The caller frees it with
/// etcd_server_version_free.
///
/// Returns the status of the call, or ETCD_ERR_NOT_READY, ETCD_ERR_ALREADY_TAKEN, ETCD_ERR_INVALID_ARGUMENT,
/// ETCD_ERR_FORKED or ETCD_ERR_PANIC.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_future_take_version(
    future: *mut etcd_future,
    version: *mut *mut etcd_server_version,
    error: *mut *mut etcd_error,
) -> etcd_status {
    out::put(version, ptr::null_mut());
    future::take(future, Some(Kind::Version), error, |value, _| put_version(version, &value.try_into()?))
}

/// Returns the server version, such as "3.4.23", or NULL if v is NULL. The string is borrowed.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_server_version_server(v: *const etcd_server_version) -> *const c_char {
    handle::borrow(v).map_or(ptr::null(), |version| version.server.as_ptr())
}

/// Returns the cluster version, such as "3.4.0", or "not_decided" while the cluster starts. The string is borrowed. It
/// is empty for an etcd before 3.6 whose client port serves only gRPC. Returns NULL if v is NULL.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_server_version_cluster(v: *const etcd_server_version) -> *const c_char {
    handle::borrow(v).map_or(ptr::null(), |version| version.cluster.as_ptr())
}

/// Frees a version. NULL is ignored. May be called from any thread.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_server_version_free(v: *mut etcd_server_version) {
    guard::free(v)
}

unsafe fn health(endpoint: *const c_char) -> Result<Call<bool>> {
    let endpoint = strings::optional_text("endpoint", endpoint)?.map(str::to_owned);
    Ok(Call::read(|dispatcher| dispatcher.health(endpoint)))
}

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
    let prepare = |_| guard::present("healthy", healthy).and_then(|()| health(endpoint));
    call::run(client, context, error, prepare, |flag, _| out::put_with(healthy, || Ok(flag)))
}

/// Starts etcd_client_health asynchronously; see etcd_keys_get_async. Take the result with etcd_future_take_bool.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_client_health_async(
    client: *mut etcd_client,
    context: *const etcd_context,
    endpoint: *const c_char,
) -> *mut etcd_future {
    call::start(client, context, |_| health(endpoint))
}

/// Like etcd_future_take_response, for etcd_auth_status_async and etcd_client_health_async. `value` may be NULL, and is
/// set to false on failure.
///
/// Returns the status of the call, or ETCD_ERR_NOT_READY, ETCD_ERR_ALREADY_TAKEN, ETCD_ERR_INVALID_ARGUMENT,
/// ETCD_ERR_FORKED or ETCD_ERR_PANIC.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_future_take_bool(
    future: *mut etcd_future,
    value: *mut bool,
    error: *mut *mut etcd_error,
) -> etcd_status {
    out::put(value, false);
    future::take(future, Some(Kind::Bool), error, |flag, _| out::put_with(value, || flag.try_into()))
}

unsafe fn put_stats(output: *mut *mut c_char, len: *mut usize, json: &str) -> Result<()> {
    out::put_with(output, || {
        let json = strings::large_c_string(json, "statistics")?;
        out::put(len, json.count_bytes());
        Ok(strings::give(json))
    })
}

unsafe fn stats(kind: *const c_char) -> Result<Call<String>> {
    let kind = strings::owned_text("kind", kind)?;
    Ok(Call::read(|dispatcher| dispatcher.stats(kind)))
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
    let prepare = |_| guard::present("json", json).and_then(|()| stats(kind));
    call::run(client, context, error, prepare, |text, _| put_stats(json, len, &text))
}

/// Starts etcd_client_stats asynchronously; see etcd_keys_get_async. Take the result with etcd_future_take_string.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_client_stats_async(
    client: *mut etcd_client,
    context: *const etcd_context,
    kind: *const c_char,
) -> *mut etcd_future {
    call::start(client, context, |_| stats(kind))
}

/// Like etcd_future_take_response, for etcd_client_stats_async. The caller frees `text` with etcd_string_free. `len`
/// receives its length without the NUL. Either output may be NULL.
///
/// Returns the status of the call, or ETCD_ERR_NOT_READY, ETCD_ERR_ALREADY_TAKEN, ETCD_ERR_INVALID_ARGUMENT,
/// ETCD_ERR_FORKED or ETCD_ERR_PANIC.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_future_take_string(
    future: *mut etcd_future,
    text: *mut *mut c_char,
    len: *mut usize,
    error: *mut *mut etcd_error,
) -> etcd_status {
    out::put(text, ptr::null_mut());
    out::put(len, 0);
    future::take(future, Some(Kind::String), error, |value, _| put_stats(text, len, &String::try_from(value)?))
}
