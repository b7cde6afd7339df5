//! Asynchronous calls for roles.

use std::ffi::c_char;

use super::auth_roles::etcd_permission;
use super::client::etcd_client;
use super::context::etcd_context;
use super::future::etcd_future;
use super::strings::etcd_strings;
use super::{auth_roles, future, strings as string_list};
use crate::client::dispatcher::Dispatcher;
use crate::ffi::strings;

/// Starts etcd_auth_role_add asynchronously; see etcd_keys_get_async. Take the result with etcd_future_take.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_auth_role_add_async(
    client: *mut etcd_client,
    context: *const etcd_context,
    role: *const c_char,
) -> *mut etcd_future {
    future::write(client, context, || {
        let role = strings::owned_text("role", role)?;
        Ok(|dispatcher: Dispatcher| dispatcher.auth_role_add(role))
    })
}

/// Starts etcd_auth_role_remove asynchronously; see etcd_keys_get_async. Take the result with etcd_future_take.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_auth_role_remove_async(
    client: *mut etcd_client,
    context: *const etcd_context,
    role: *const c_char,
) -> *mut etcd_future {
    future::write(client, context, || {
        let role = strings::owned_text("role", role)?;
        Ok(|dispatcher: Dispatcher| dispatcher.auth_role_remove(role))
    })
}

/// Starts etcd_auth_role_get asynchronously; see etcd_keys_get_async. Take the result with etcd_future_take_prefixes.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_auth_role_get_async(
    client: *mut etcd_client,
    context: *const etcd_context,
    role: *const c_char,
) -> *mut etcd_future {
    future::read(client, context, || {
        let role = strings::owned_text("role", role)?;
        Ok(|dispatcher: Dispatcher| dispatcher.auth_role_get(role))
    })
}

/// Starts etcd_auth_role_list asynchronously; see etcd_keys_get_async. Take the result with etcd_future_take_strings.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_auth_role_list_async(
    client: *mut etcd_client,
    context: *const etcd_context,
) -> *mut etcd_future {
    future::read(client, context, || Ok(Dispatcher::auth_role_list))
}

/// Starts etcd_auth_role_grant_kv asynchronously; see etcd_keys_get_async. Take the result with etcd_future_take.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_auth_role_grant_kv_async(
    client: *mut etcd_client,
    context: *const etcd_context,
    role: *const c_char,
    prefixes: *const etcd_strings,
    permission: etcd_permission,
) -> *mut etcd_future {
    future::write(client, context, || {
        let role = strings::owned_text("role", role)?;
        let prefixes = string_list::owned("prefixes", prefixes)?;
        let permission = auth_roles::permission(permission)?;
        Ok(move |dispatcher: Dispatcher| dispatcher.auth_role_grant(role, prefixes, permission))
    })
}

/// Starts etcd_auth_role_revoke_kv asynchronously; see etcd_keys_get_async. Take the result with etcd_future_take.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_auth_role_revoke_kv_async(
    client: *mut etcd_client,
    context: *const etcd_context,
    role: *const c_char,
    prefixes: *const etcd_strings,
    permission: etcd_permission,
) -> *mut etcd_future {
    future::write(client, context, || {
        let role = strings::owned_text("role", role)?;
        let prefixes = string_list::owned("prefixes", prefixes)?;
        let permission = auth_roles::permission(permission)?;
        Ok(move |dispatcher: Dispatcher| dispatcher.auth_role_revoke(role, prefixes, permission))
    })
}
