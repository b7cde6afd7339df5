//! Users. While authentication is enabled, these calls require the role root.

use std::ffi::c_char;
use std::ptr;

use super::client::etcd_client;
use super::context::etcd_context;
use super::error::etcd_error;
use super::status::etcd_status;
use super::strings::etcd_strings;
use super::{client, guard, strings as string_list};
use crate::client::dispatcher::Dispatcher;
use crate::ffi::{out, strings};

/// Adds a user with a password. The user root gets the role root automatically.
///
/// If the user exists, the call fails and the password is kept. The server and the Go client would replace it, so this
/// call first checks for the user, within the same deadline. If another client adds the user between the check and the
/// write, or the member that is checked lags, the server still replaces the password. The call then returns
/// ETCD_ERR_AUTH with the outcome ETCD_APPLIED.
///
/// Names are case-sensitive and cannot contain "/". etcd does not list users whose name starts with "_". A user whose
/// name contains ":" cannot log in.
///
/// Statuses as for etcd_auth_enable.
/// ETCD_ERR_INVALID_ARGUMENT: client, user or password is NULL or empty, or the name contains "/" or is "." or "..".
/// ETCD_ERR_AUTH: "auth: User bob already exists." (HTTP 409), or "Insufficient credentials" (HTTP 401) if the client
/// has no user with the role root.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_auth_user_add(
    client: *mut etcd_client,
    context: *const etcd_context,
    user: *const c_char,
    password: *const c_char,
    error: *mut *mut etcd_error,
) -> etcd_status {
    client::write(client, context, error, |client, context| {
        let user = strings::owned_text("user", user)?;
        let password = strings::owned_text("password", password)?;
        client.run(context, |dispatcher| dispatcher.auth_user_add(user, password))
    })
}

/// Adds a user who has no password. A client acts as this user if it has no credentials, the common name of its
/// certificate is the user's name, and etcd runs with --client-cert-auth. This call always speaks v3: grant the user's
/// roles with a client that has ETCD_PROTOCOL_V3.
///
/// Statuses as for etcd_auth_user_add.
/// ETCD_ERR_UNSUPPORTED: etcd is older than 3.4.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_auth_user_add_without_password(
    client: *mut etcd_client,
    context: *const etcd_context,
    user: *const c_char,
    error: *mut *mut etcd_error,
) -> etcd_status {
    client::write(client, context, error, |client, context| {
        let user = strings::owned_text("user", user)?;
        client.run(context, |dispatcher| dispatcher.auth_user_add_without_password(user))
    })
}

/// Changes the password of an existing user. It never creates a user. From then on etcd refuses clients that use the
/// old password, including this client if it changed its own.
///
/// Statuses as for etcd_auth_user_add.
/// ETCD_ERR_AUTH: the user does not exist (etcd_error_is_user_not_found, HTTP 404), or "Insufficient credentials"
/// (HTTP 401).
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_auth_user_change_password(
    client: *mut etcd_client,
    context: *const etcd_context,
    user: *const c_char,
    password: *const c_char,
    error: *mut *mut etcd_error,
) -> etcd_status {
    client::write(client, context, error, |client, context| {
        let user = strings::owned_text("user", user)?;
        let password = strings::owned_text("password", password)?;
        client.run(context, |dispatcher| dispatcher.auth_user_change_password(user, password))
    })
}

/// Removes a user.
///
/// Statuses as for etcd_auth_user_change_password.
/// ETCD_ERR_AUTH: also if the user is root and authentication is enabled (HTTP 403).
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_auth_user_remove(
    client: *mut etcd_client,
    context: *const etcd_context,
    user: *const c_char,
    error: *mut *mut etcd_error,
) -> etcd_status {
    client::write(client, context, error, |client, context| {
        let user = strings::owned_text("user", user)?;
        client.run(context, |dispatcher| dispatcher.auth_user_remove(user))
    })
}

/// Lists the names of a user's roles, as known to the responding member. The caller frees the list with
/// etcd_strings_free.
///
/// Statuses as for etcd_auth_status.
/// ETCD_ERR_INVALID_ARGUMENT: client, user or roles is NULL, or the name is invalid (see etcd_auth_user_add).
/// ETCD_ERR_AUTH: the user does not exist (etcd_error_is_user_not_found, HTTP 404), one of its roles does not exist
/// (etcd_error_is_role_not_found, HTTP 404), or "Insufficient credentials" (HTTP 401).
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_auth_user_get(
    client: *mut etcd_client,
    context: *const etcd_context,
    user: *const c_char,
    roles: *mut *mut etcd_strings,
    error: *mut *mut etcd_error,
) -> etcd_status {
    out::put(roles, ptr::null_mut());
    client::call(client, context, error, |client, context| {
        guard::present("roles", roles)?;
        let user = strings::owned_text("user", user)?;
        let list = client.run(context, |dispatcher| dispatcher.auth_user_get(user))?;
        out::put(roles, string_list::give(&list)?);
        Ok(())
    })
}

/// Lists the names of all users. The caller frees the list with etcd_strings_free.
///
/// Statuses as for etcd_auth_status.
/// ETCD_ERR_INVALID_ARGUMENT: client or users is NULL.
/// ETCD_ERR_AUTH: "Insufficient credentials" (HTTP 401).
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_auth_user_list(
    client: *mut etcd_client,
    context: *const etcd_context,
    users: *mut *mut etcd_strings,
    error: *mut *mut etcd_error,
) -> etcd_status {
    out::put(users, ptr::null_mut());
    client::call(client, context, error, |client, context| {
        guard::present("users", users)?;
        out::put(users, string_list::give(&client.run(context, Dispatcher::auth_user_list)?)?);
        Ok(())
    })
}

/// Grants roles to a user. Over v2, etcd grants all of them or, on failure, none. It also accepts roles that do not
/// exist, and etcd_auth_user_get then fails for the user. Over v3, etcd refuses such roles (HTTP 404) and grants one
/// role at a time; a call that is interrupted between two roles has the outcome ETCD_MAYBE_APPLIED.
///
/// Statuses as for etcd_auth_user_change_password.
/// ETCD_ERR_INVALID_ARGUMENT: also if roles is NULL, is empty or contains an empty name.
/// ETCD_ERR_AUTH: also if the user already has one of the roles (HTTP 409).
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_auth_user_grant(
    client: *mut etcd_client,
    context: *const etcd_context,
    user: *const c_char,
    roles: *const etcd_strings,
    error: *mut *mut etcd_error,
) -> etcd_status {
    client::write(client, context, error, |client, context| {
        let roles = string_list::owned("roles", roles)?;
        let user = strings::owned_text("user", user)?;
        client.run(context, |dispatcher| dispatcher.auth_user_grant(user, roles))
    })
}

/// Revokes roles from a user: all of them or, on failure, none. Over v3 the call can be interrupted between two roles,
/// like etcd_auth_user_grant.
///
/// Statuses as for etcd_auth_user_change_password.
/// ETCD_ERR_INVALID_ARGUMENT: also if roles is NULL or empty.
/// ETCD_ERR_AUTH: also if the user lacks one of the roles (HTTP 409).
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_auth_user_revoke(
    client: *mut etcd_client,
    context: *const etcd_context,
    user: *const c_char,
    roles: *const etcd_strings,
    error: *mut *mut etcd_error,
) -> etcd_status {
    client::write(client, context, error, |client, context| {
        let roles = string_list::owned("roles", roles)?;
        let user = strings::owned_text("user", user)?;
        client.run(context, |dispatcher| dispatcher.auth_user_revoke(user, roles))
    })
}
