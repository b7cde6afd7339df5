//! The version, health and statistics of servers, and what a client knows about its own work: its counters, and whether
//! it reaches its cluster.

use std::ffi::{CString, c_char, c_void};
use std::ptr;

use super::etcd_client;
use crate::api::raw::{Error, Kind, Result, callback};
use crate::api::{self, Client, ServerVersion};
use crate::capi::border::context::etcd_context;
use crate::capi::border::error::{ErrorText, etcd_error};
use crate::capi::border::future::etcd_future;
use crate::capi::border::queue::{UserData, etcd_drop_fn, etcd_queue};
use crate::capi::border::{call, future, guard, queue};
use crate::capi::status::etcd_status;
use crate::ffi::handle::{Handle, Object};
use crate::ffi::{handle, out, strings};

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
    let prepare = |client: &Client| {
        guard::present("version", version)?;
        Ok(client.version())
    };
    call::blocking(client, context, error, prepare, |reported, _| put_version(version, &reported))
}

/// Starts etcd_client_version asynchronously; see etcd_keys_get_async. Take the result with etcd_future_take_version.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_client_version_async(
    client: *mut etcd_client,
    context: *const etcd_context,
) -> *mut etcd_future {
    call::future(client, context, |client| Ok(client.version()))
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

/// Reports whether a member has a leader and can commit, according to its /health. `endpoint` is the URL of the member
/// to check, or NULL for the first endpoint that responds. The URL need not be one of the client's endpoints, but only
/// those receive the client's user name and password. This call blocks.
///
/// An unhealthy member is not an error: the call returns ETCD_OK and sets `healthy` to false. `healthy` is also false
/// after every failure.
///
/// The /health of a member that serves v2 crashes members on etcd 3.6. So a client first asks all its endpoints for their
/// releases, and checks over v3 if it finds both kinds.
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
    let prepare = |client: &Client| {
        guard::present("healthy", healthy)?;
        Ok(client.health(strings::optional_text("endpoint", endpoint)?))
    };
    call::blocking(client, context, error, prepare, |flag, _| out::put_with(healthy, || Ok(flag)))
}

/// Starts etcd_client_health asynchronously; see etcd_keys_get_async. Take the result with etcd_future_take_bool.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_client_health_async(
    client: *mut etcd_client,
    context: *const etcd_context,
    endpoint: *const c_char,
) -> *mut etcd_future {
    call::future(client, context, |client| Ok(client.health(strings::optional_text("endpoint", endpoint)?)))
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

unsafe fn put_text(output: *mut *mut c_char, len: *mut usize, text: &str) -> Result<()> {
    out::put_with(output, || {
        let text = strings::large_c_string(text, "the text of a response")?;
        out::put(len, text.count_bytes());
        Ok(strings::give(text))
    })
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
    let prepare = |client: &Client| {
        guard::present("json", json)?;
        Ok(client.stats(strings::text("kind", kind)?))
    };
    call::blocking(client, context, error, prepare, |text, _| put_text(json, len, &text))
}

/// Starts etcd_client_stats asynchronously; see etcd_keys_get_async. Take the result with etcd_future_take_string.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_client_stats_async(
    client: *mut etcd_client,
    context: *const etcd_context,
    kind: *const c_char,
) -> *mut etcd_future {
    call::future(client, context, |client| Ok(client.stats(strings::text("kind", kind)?)))
}

/// Like etcd_future_take_response, for etcd_client_stats_async and etcd_maintenance_downgrade_async. The caller frees
/// `text` with etcd_string_free. `len` receives its length without the NUL. Either output may be NULL.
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
    future::take(future, Some(Kind::String), error, |value, _| put_text(text, len, &String::try_from(value)?))
}

/// Called when the cluster has become unreachable, or reachable again. `reason` is NULL if it is reachable. Otherwise
/// it says why not, and is borrowed for the duration of the callback.
///
/// The callback may start asynchronous calls, cancel, and free any object. Blocking calls return
/// ETCD_ERR_WOULD_DEADLOCK. The callback must not throw or longjmp.
pub type etcd_reachability_fn =
    Option<unsafe extern "C" fn(user_data: *mut c_void, reachable: bool, reason: *const etcd_error)>;

/// Gets the client's counters in the text format of Prometheus, to append to a service's own page: calls and their
/// duration, attempts, failovers, connections, reconnects and lag of watches, and lost leases. Every name begins with
/// `prefix` and an underscore; NULL means "etcd_client". Clients that share a page need different prefixes.
///
/// The caller frees the text with etcd_string_free. `len` receives its length without the NUL. Both may be NULL. Sends
/// nothing and does not block. May be called from any thread, inside callbacks, and after etcd_client_close.
///
/// ETCD_ERR_INVALID_ARGUMENT: client is NULL, or prefix is not 1 to 200 letters, digits and underscores, or begins with
/// a digit.
/// ETCD_ERR_FORKED, ETCD_ERR_PANIC.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_client_metrics(
    client: *mut etcd_client,
    prefix: *const c_char,
    text: *mut *mut c_char,
    len: *mut usize,
    error: *mut *mut etcd_error,
) -> etcd_status {
    out::put(text, ptr::null_mut());
    out::put(len, 0);
    call::direct(client, ptr::null(), error, |client, _| {
        let prefix = strings::optional_text("prefix", prefix)?.unwrap_or("etcd_client");
        let page = client.metrics(prefix).map_err(api::Error::into_raw)?;
        out::put(len, page.len());
        if !text.is_null() {
            out::put(text, strings::give(strings::c_string(&page)));
        }
        Ok(())
    })
}

/// Calls `fn` whenever the cluster becomes unreachable or reachable again, even while the program makes no calls. The
/// cluster counts as reachable at first, so the calls alternate and begin with false. Does not block. May be called
/// from any thread, and more than once.
///
/// The client sends a quorum read to one endpoint every `interval_ms` milliseconds; 0 means 1000. If that fails or takes
/// 3 seconds, the next read goes to all endpoints, and the cluster is unreachable if it succeeds at none. So a cluster
/// without a majority is unreachable, and one that refuses the client's user is not.
///
/// This goes on until the context ends, the client is closed or freed, or the queue is freed. A NULL context means no
/// limit. `fn` runs inside etcd_queue_poll on `queue`, or on the client's callback thread if queue is NULL. `drop` may be
/// NULL. It is called once with user_data: after the last call of `fn`, or at once if this call fails.
///
/// ETCD_ERR_INVALID_ARGUMENT: client or fn is NULL, interval_ms is negative, or queue is not a queue.
/// ETCD_ERR_INTERNAL: no thread could be started.
/// ETCD_ERR_CLOSED, ETCD_ERR_FORKED, ETCD_ERR_PANIC.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_client_on_reachability(
    client: *mut etcd_client,
    context: *const etcd_context,
    interval_ms: i64,
    queue: *mut etcd_queue,
    r#fn: etcd_reachability_fn,
    user_data: *mut c_void,
    drop: etcd_drop_fn,
    error: *mut *mut etcd_error,
) -> etcd_status {
    let user_data = UserData::new(user_data, drop);
    call::direct(client, context, error, |client, context| {
        let function = r#fn.ok_or_else(|| Error::invalid_argument("fn", "is NULL"))?;
        let queue = queue::optional(queue)?;
        let on_change = Box::new(move |failure: Option<Error>| {
            let failure = failure.map(|error| Object::borrowed::<etcd_error>(ErrorText::new(error)));
            let reason = failure.as_ref().map_or(ptr::null(), handle::inside::<etcd_error>);
            // SAFETY: the application registered the function with this user data, and the reason outlives the call.
            callback::call(|| unsafe { function(user_data.pointer(), reason.is_null(), reason) });
        });
        client.monitor_reachability(context, interval_ms, queue, on_change)
    })
}
