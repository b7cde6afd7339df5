//! Enables, disables and queries authentication.

use super::client::etcd_client;
use super::context::etcd_context;
use super::error::etcd_error;
use super::future::etcd_future;
use super::status::etcd_status;
use super::{call, guard};
use crate::client::call::Call;
use crate::client::dispatcher::Dispatcher;
use crate::ffi::out;

/// Enables authentication in the cluster. The user root must exist (etcd_auth_user_add). From then on the client needs
/// credentials: see etcd_config_set_credentials. Requests without a user have the role guest, which has full access to
/// keys until its permissions are revoked. Over v3 there is no guest role, and such requests have no access.
///
/// Like every write of the auth API, the request is retried on another endpoint only if the first endpoint cannot have
/// applied it.
///
/// ETCD_ERR_INVALID_ARGUMENT: client is NULL.
/// ETCD_ERR_AUTH: etcd refused the request. etcd_error_api_message returns the reason, such as "auth: No root user
/// available, please create one" or "auth: already enabled" (HTTP 409), or "Insufficient credentials" (HTTP 401).
/// The other statuses of etcd_auth_status also apply. A write that must not be retried returns the failure of its one
/// endpoint, with the outcome ETCD_MAYBE_APPLIED: ETCD_ERR_IO, ETCD_ERR_TIMEOUT, ETCD_ERR_HTTP_STATUS,
/// ETCD_ERR_NO_LEADER, ETCD_ERR_INVALID_RESPONSE.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_auth_enable(
    client: *mut etcd_client,
    context: *const etcd_context,
    error: *mut *mut etcd_error,
) -> etcd_status {
    call::run(client, context, error, |_| Ok(Call::write(Dispatcher::auth_enable)), call::no_value)
}

/// Starts etcd_auth_enable asynchronously; see etcd_keys_get_async. Take the result with etcd_future_take.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_auth_enable_async(
    client: *mut etcd_client,
    context: *const etcd_context,
) -> *mut etcd_future {
    call::start(client, context, |_| Ok(Call::write(Dispatcher::auth_enable)))
}

/// Disables authentication, so that all requests are permitted. Users and roles are kept. While authentication is
/// enabled, every call of the auth API except etcd_auth_status requires a user with the role root.
///
/// Statuses as for etcd_auth_enable.
/// ETCD_ERR_AUTH: "auth: already disabled" (HTTP 409), or "Insufficient credentials" (HTTP 401).
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_auth_disable(
    client: *mut etcd_client,
    context: *const etcd_context,
    error: *mut *mut etcd_error,
) -> etcd_status {
    call::run(client, context, error, |_| Ok(Call::write(Dispatcher::auth_disable)), call::no_value)
}

/// Starts etcd_auth_disable asynchronously; see etcd_keys_get_async. Take the result with etcd_future_take.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_auth_disable_async(
    client: *mut etcd_client,
    context: *const etcd_context,
) -> *mut etcd_future {
    call::start(client, context, |_| Ok(Call::write(Dispatcher::auth_disable)))
}

/// Reports whether authentication is enabled. Requires no user. `enabled` is set to false on failure. This is a read,
/// so it may be retried on each endpoint until one responds.
///
/// ETCD_ERR_INVALID_ARGUMENT: client or enabled is NULL.
/// ETCD_ERR_AUTH: etcd refused the request; etcd_error_api_message returns the reason.
/// ETCD_ERR_CANCELED, ETCD_ERR_DEADLINE_EXCEEDED: the context ended.
/// ETCD_ERR_CLUSTER: no endpoint returned a usable response.
/// ETCD_ERR_API_NOT_SERVED: the v2 API is disabled or was removed.
/// ETCD_ERR_INVALID_RESPONSE, ETCD_ERR_EMPTY_BODY, ETCD_ERR_TOO_LARGE: the response is unusable.
/// ETCD_ERR_API: etcd refused the request with an error code.
/// ETCD_ERR_CLOSED, ETCD_ERR_FORKED, ETCD_ERR_WOULD_DEADLOCK, ETCD_ERR_PANIC, ETCD_ERR_NO_MEMORY, ETCD_ERR_INTERNAL.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_auth_status(
    client: *mut etcd_client,
    context: *const etcd_context,
    enabled: *mut bool,
    error: *mut *mut etcd_error,
) -> etcd_status {
    out::put(enabled, false);
    let prepare = |_| guard::present("enabled", enabled).map(|()| Call::read(Dispatcher::auth_status));
    call::run(client, context, error, prepare, |flag, _| out::put_with(enabled, || Ok(flag)))
}

/// Starts etcd_auth_status asynchronously; see etcd_keys_get_async. Take the result with etcd_future_take_bool.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_auth_status_async(
    client: *mut etcd_client,
    context: *const etcd_context,
) -> *mut etcd_future {
    call::start(client, context, |_| Ok(Call::read(Dispatcher::auth_status)))
}

/// Gets the revision of the users and roles of v3, which rises with each change to them. `revision` may be NULL, and is
/// 0 after a failure. This call always speaks v3.
///
/// Statuses as for etcd_auth_status.
/// ETCD_ERR_UNSUPPORTED: etcd is older than 3.5.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_auth_revision(
    client: *mut etcd_client,
    context: *const etcd_context,
    revision: *mut u64,
    error: *mut *mut etcd_error,
) -> etcd_status {
    out::put(revision, 0);
    call::run(
        client,
        context,
        error,
        |_| Ok(Call::read(Dispatcher::auth_revision)),
        |number, _| out::put_with(revision, || Ok(number)),
    )
}
