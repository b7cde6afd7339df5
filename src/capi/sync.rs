//! Sync: replaces the endpoints with those that the cluster advertises.

use std::ptr;

use super::call;
use super::client::etcd_client;
use super::context::etcd_context;
use super::error::etcd_error;
use super::future::etcd_future;
use super::status::etcd_status;
use crate::client::call::Call;
use crate::client::dispatcher::Dispatcher;

/// Replaces the endpoints with the client URLs that the members advertise. Configured endpoints (or those of the last
/// etcd_client_set_endpoints) that are not advertised are kept after them as a last resort, in case the advertised URLs
/// are unreachable. URLs that this client cannot or must not use are skipped with a logged warning; a client with only
/// https endpoints never adopts a plain-text one. A concurrent etcd_client_set_endpoints takes precedence. On failure
/// the endpoints are unchanged. This call blocks.
///
/// An advertised address such as http://localhost:2379 may reach a different etcd from this host. Each connection to an
/// address known only from the members therefore first checks the cluster id. If it differs, no call is sent there: the
/// endpoint fails with ETCD_ERR_INVALID_RESPONSE and the next one is tried.
///
/// With ETCD_SELECT_RANDOM, nothing changes if the advertised endpoints are the same as before. Otherwise they are
/// shuffled, and the first at which a cluster member responds is pinned. With ETCD_SELECT_LEADER, calls try the leader
/// first, until it fails or until the next sync.
///
/// ETCD_ERR_NO_ENDPOINTS: no usable client URL is advertised.
/// ETCD_ERR_NO_LEADER_ENDPOINT: with ETCD_SELECT_LEADER, no leader was found; the error's list gives the reason.
/// ETCD_ERR_INVALID_ARGUMENT: client is NULL.
/// ETCD_ERR_CANCELED, ETCD_ERR_DEADLINE_EXCEEDED, ETCD_ERR_CLUSTER, ETCD_ERR_API_NOT_SERVED, ETCD_ERR_MEMBERS,
/// ETCD_ERR_API, ETCD_ERR_EMPTY_BODY, ETCD_ERR_INVALID_RESPONSE, ETCD_ERR_TOO_LARGE, ETCD_ERR_CLOSED, ETCD_ERR_FORKED,
/// ETCD_ERR_WOULD_DEADLOCK, ETCD_ERR_PANIC, ETCD_ERR_NO_MEMORY, ETCD_ERR_INTERNAL.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_client_sync(
    client: *mut etcd_client,
    context: *const etcd_context,
    error: *mut *mut etcd_error,
) -> etcd_status {
    call::run(client, context, error, |_| Ok(Call::read(Dispatcher::sync)), call::no_value)
}

/// Starts etcd_client_sync asynchronously; see etcd_keys_get_async. Take the result with etcd_future_take.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_client_sync_async(
    client: *mut etcd_client,
    context: *const etcd_context,
) -> *mut etcd_future {
    call::start(client, context, |_| Ok(Call::read(Dispatcher::sync)))
}

/// Syncs immediately and then every `interval_ms` milliseconds on the calling thread, like the Go client's AutoSync. It
/// returns only with an error: that of the first failed sync, ETCD_ERR_CANCELED or ETCD_ERR_DEADLINE_EXCEEDED when the
/// context ends, or ETCD_ERR_CLOSED. Each sync is limited by the client's request timeout; a NULL context sets no
/// overall limit. Between syncs, other calls can use its connections. To keep syncing after failures, use
/// etcd_client_start_auto_sync.
///
/// ETCD_ERR_INVALID_ARGUMENT: client is NULL, or interval_ms is not positive. All others as for etcd_client_sync:
/// ETCD_ERR_NO_ENDPOINTS, ETCD_ERR_NO_LEADER_ENDPOINT, ETCD_ERR_CLUSTER, ETCD_ERR_API_NOT_SERVED, ETCD_ERR_MEMBERS,
/// ETCD_ERR_API, ETCD_ERR_EMPTY_BODY, ETCD_ERR_INVALID_RESPONSE, ETCD_ERR_TOO_LARGE, ETCD_ERR_FORKED,
/// ETCD_ERR_WOULD_DEADLOCK, ETCD_ERR_PANIC, ETCD_ERR_NO_MEMORY, ETCD_ERR_INTERNAL.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_client_auto_sync(
    client: *mut etcd_client,
    context: *const etcd_context,
    interval_ms: i64,
    error: *mut *mut etcd_error,
) -> etcd_status {
    call::with(client, context, error, |owner, context| owner.client.auto_sync(context, interval_ms))
}

/// Syncs immediately and then every `interval_ms` milliseconds on the background thread, until
/// etcd_client_stop_auto_sync, etcd_client_close or etcd_client_free. Starts that thread if necessary, and does not
/// block. A failed sync is logged as a warning and retried sooner than the interval, with increasing delays. Calling
/// this again replaces the interval and syncs immediately. Ten seconds to a minute is a good interval.
///
/// ETCD_ERR_INVALID_ARGUMENT: client is NULL, or interval_ms is not positive.
/// ETCD_ERR_INTERNAL: no thread could be started.
/// ETCD_ERR_CLOSED, ETCD_ERR_FORKED, ETCD_ERR_PANIC, ETCD_ERR_NO_MEMORY.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_client_start_auto_sync(
    client: *mut etcd_client,
    interval_ms: i64,
    error: *mut *mut etcd_error,
) -> etcd_status {
    call::with(client, ptr::null(), error, |owner, _| owner.client.start_auto_sync(interval_ms))
}

/// Stops the background auto-sync, if one is running. A sync in progress is abandoned, and none starts after this call
/// returns. The endpoints are unchanged. Does not block.
///
/// ETCD_ERR_INVALID_ARGUMENT: client is NULL.
/// ETCD_ERR_FORKED, ETCD_ERR_PANIC.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_client_stop_auto_sync(client: *mut etcd_client) -> etcd_status {
    call::with(client, ptr::null(), ptr::null_mut(), |owner, _| {
        owner.client.stop_auto_sync();
        Ok(())
    })
}
