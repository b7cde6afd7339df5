//! Asynchronous calls for authentication and users.

use std::ffi::c_char;

use super::client::etcd_client;
use super::context::etcd_context;
use super::future::etcd_future;
use super::strings::etcd_strings;
use super::{future, strings as string_list};
use crate::client::dispatcher::Dispatcher;
use crate::ffi::strings;

/// Starts etcd_auth_enable asynchronously; see etcd_keys_get_async. Take the result with etcd_future_take.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_auth_enable_async(
    client: *mut etcd_client,
    context: *const etcd_context,
) -> *mut etcd_future {
    future::write(client, context, || Ok(Dispatcher::auth_enable))
}

/// Starts etcd_auth_disable asynchronously; see etcd_keys_get_async. Take the result with etcd_future_take.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_auth_disable_async(
    client: *mut etcd_client,
    context: *const etcd_context,
) -> *mut etcd_future {
    future::write(client, context, || Ok(Dispatcher::auth_disable))
}

/// Starts etcd_auth_status asynchronously; see etcd_keys_get_async. Take the result with etcd_future_take_bool.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_auth_status_async(
    client: *mut etcd_client,
    context: *const etcd_context,
) -> *mut etcd_future {
    future::read(client, context, || Ok(Dispatcher::auth_status))
}

/// Starts etcd_auth_user_add asynchronously; see etcd_keys_get_async. Take the result with etcd_future_take.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_auth_user_add_async(
    client: *mut etcd_client,
    context: *const etcd_context,
    user: *const c_char,
    password: *const c_char,
) -> *mut etcd_future {
    future::write(client, context, || {
        let user = strings::owned_text("user", user)?;
        let password = strings::owned_text("password", password)?;
        Ok(|dispatcher: Dispatcher| dispatcher.auth_user_add(user, password))
    })
}

/// Starts etcd_auth_user_change_password asynchronously; see etcd_keys_get_async. Take the result with
/// etcd_future_take.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_auth_user_change_password_async(
    client: *mut etcd_client,
    context: *const etcd_context,
    user: *const c_char,
    password: *const c_char,
) -> *mut etcd_future {
    future::write(client, context, || {
        let user = strings::owned_text("user", user)?;
        let password = strings::owned_text("password", password)?;
        Ok(|dispatcher: Dispatcher| dispatcher.auth_user_change_password(user, password))
    })
}

/// Starts etcd_auth_user_remove asynchronously; see etcd_keys_get_async. Take the result with etcd_future_take.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_auth_user_remove_async(
    client: *mut etcd_client,
    context: *const etcd_context,
    user: *const c_char,
) -> *mut etcd_future {
    future::write(client, context, || {
        let user = strings::owned_text("user", user)?;
        Ok(|dispatcher: Dispatcher| dispatcher.auth_user_remove(user))
    })
}

/// Starts etcd_auth_user_get asynchronously; see etcd_keys_get_async. Take the result with etcd_future_take_strings.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_auth_user_get_async(
    client: *mut etcd_client,
    context: *const etcd_context,
    user: *const c_char,
) -> *mut etcd_future {
    future::read(client, context, || {
        let user = strings::owned_text("user", user)?;
        Ok(|dispatcher: Dispatcher| dispatcher.auth_user_get(user))
    })
}

/// Starts etcd_auth_user_list asynchronously; see etcd_keys_get_async. Take the result with etcd_future_take_strings.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_auth_user_list_async(
    client: *mut etcd_client,
    context: *const etcd_context,
) -> *mut etcd_future {
    future::read(client, context, || Ok(Dispatcher::auth_user_list))
}

/// Starts etcd_auth_user_grant asynchronously; see etcd_keys_get_async. Take the result with etcd_future_take.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_auth_user_grant_async(
    client: *mut etcd_client,
    context: *const etcd_context,
    user: *const c_char,
    roles: *const etcd_strings,
) -> *mut etcd_future {
    future::write(client, context, || {
        let user = strings::owned_text("user", user)?;
        let roles = string_list::owned("roles", roles)?;
        Ok(|dispatcher: Dispatcher| dispatcher.auth_user_grant(user, roles))
    })
}

/// Starts etcd_auth_user_revoke asynchronously; see etcd_keys_get_async. Take the result with etcd_future_take.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_auth_user_revoke_async(
    client: *mut etcd_client,
    context: *const etcd_context,
    user: *const c_char,
    roles: *const etcd_strings,
) -> *mut etcd_future {
    future::write(client, context, || {
        let user = strings::owned_text("user", user)?;
        let roles = string_list::owned("roles", roles)?;
        Ok(|dispatcher: Dispatcher| dispatcher.auth_user_revoke(user, roles))
    })
}
