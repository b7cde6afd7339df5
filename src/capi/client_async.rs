//! Asynchronous calls for sync and monitoring.

use std::ffi::c_char;

use super::client::etcd_client;
use super::context::etcd_context;
use super::future;
use super::future::etcd_future;
use crate::client::dispatcher::Dispatcher;
use crate::ffi::strings;

/// Starts etcd_client_sync asynchronously; see etcd_keys_get_async. Take the result with etcd_future_take.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_client_sync_async(
    client: *mut etcd_client,
    context: *const etcd_context,
) -> *mut etcd_future {
    future::read(client, context, || Ok(Dispatcher::sync))
}

/// Starts etcd_client_version asynchronously; see etcd_keys_get_async. Take the result with etcd_future_take_version.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_client_version_async(
    client: *mut etcd_client,
    context: *const etcd_context,
) -> *mut etcd_future {
    future::read(client, context, || Ok(Dispatcher::version))
}

/// Starts etcd_client_health asynchronously; see etcd_keys_get_async. Take the result with etcd_future_take_bool.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_client_health_async(
    client: *mut etcd_client,
    context: *const etcd_context,
    endpoint: *const c_char,
) -> *mut etcd_future {
    future::read(client, context, || {
        let endpoint = strings::optional_text("endpoint", endpoint)?.map(str::to_owned);
        Ok(|dispatcher: Dispatcher| dispatcher.health(endpoint))
    })
}

/// Starts etcd_client_stats asynchronously; see etcd_keys_get_async. Take the result with etcd_future_take_string.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_client_stats_async(
    client: *mut etcd_client,
    context: *const etcd_context,
    kind: *const c_char,
) -> *mut etcd_future {
    future::read(client, context, || {
        let kind = strings::owned_text("kind", kind)?;
        Ok(|dispatcher: Dispatcher| dispatcher.stats(kind))
    })
}
