//! Authentication and users. While authentication is enabled, the calls about users require the role root.

use std::ffi::c_char;
use std::ptr;

use crate::api::Client;
use crate::api::raw::Kind;
use crate::capi::border::context::etcd_context;
use crate::capi::border::error::etcd_error;
use crate::capi::border::future::etcd_future;
use crate::capi::border::strings::etcd_strings;
use crate::capi::border::{call, future, guard, strings as string_list};
use crate::capi::client::etcd_client;
use crate::capi::status::etcd_status;
use crate::ffi::{out, strings};

/// Enables authentication in the cluster. The user root must exist (etcd_auth_user_add). From then on the client needs
/// credentials: see etcd_config_set_credentials. Requests without a user have the role guest, which has full access to
/// keys until its permissions are revoked. Over v3 there is no guest role, and such requests have no access.
///
/// Like every write of the auth API, the request is retried on another endpoint only if the first endpoint cannot have
/// applied it.
///
/// ETCD_ERR_INVALID_ARGUMENT: client is NULL.
/// ETCD_ERR_UNSUPPORTED: etcd serves both v2 and v3, and the protocol is ETCD_PROTOCOL_AUTO. Each store has its own users,
/// and this call protects only one, so name that with etcd_config_set_protocol.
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
    call::blocking(client, context, error, |client| Ok(client.auth().enable()), call::no_value)
}

/// Starts etcd_auth_enable asynchronously; see etcd_keys_get_async. Take the result with etcd_future_take.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_auth_enable_async(
    client: *mut etcd_client,
    context: *const etcd_context,
) -> *mut etcd_future {
    call::future(client, context, |client| Ok(client.auth().enable()))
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
    call::blocking(client, context, error, |client| Ok(client.auth().disable()), call::no_value)
}

/// Starts etcd_auth_disable asynchronously; see etcd_keys_get_async. Take the result with etcd_future_take.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_auth_disable_async(
    client: *mut etcd_client,
    context: *const etcd_context,
) -> *mut etcd_future {
    call::future(client, context, |client| Ok(client.auth().disable()))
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
    let prepare = |client: &Client| {
        guard::present("enabled", enabled)?;
        Ok(client.auth().is_enabled())
    };
    call::blocking(client, context, error, prepare, |flag, _| out::put_with(enabled, || Ok(flag)))
}

/// Starts etcd_auth_status asynchronously; see etcd_keys_get_async. Take the result with etcd_future_take_bool.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_auth_status_async(
    client: *mut etcd_client,
    context: *const etcd_context,
) -> *mut etcd_future {
    call::future(client, context, |client| Ok(client.auth().is_enabled()))
}

/// Gets the revision of the users and roles of v3, which rises with each change to them. `revision` may be NULL, and is
/// 0 after a failure. This call always speaks v3.
///
/// Statuses as for etcd_auth_status.
/// ETCD_ERR_UNSUPPORTED: etcd is older than 3.5, or the version of its cluster is still 3.4.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_auth_revision(
    client: *mut etcd_client,
    context: *const etcd_context,
    revision: *mut u64,
    error: *mut *mut etcd_error,
) -> etcd_status {
    out::put(revision, 0);
    let prepare = |client: &Client| Ok(client.auth().revision());
    call::blocking(client, context, error, prepare, |number, _| out::put_with(revision, || Ok(number)))
}

/// Starts etcd_auth_revision asynchronously; see etcd_keys_get_async. Take the result with
/// etcd_future_take_auth_revision.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_auth_revision_async(
    client: *mut etcd_client,
    context: *const etcd_context,
) -> *mut etcd_future {
    call::future(client, context, |client| Ok(client.auth().revision()))
}

/// Like etcd_future_take_response, for etcd_auth_revision_async. `revision` may be NULL, and is 0 after a failure.
///
/// Returns the status of the call, or ETCD_ERR_NOT_READY, ETCD_ERR_ALREADY_TAKEN, ETCD_ERR_INVALID_ARGUMENT,
/// ETCD_ERR_FORKED or ETCD_ERR_PANIC.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_future_take_auth_revision(
    future: *mut etcd_future,
    revision: *mut u64,
    error: *mut *mut etcd_error,
) -> etcd_status {
    out::put(revision, 0);
    future::take(future, Some(Kind::AuthRevision), error, |value, _| out::put_with(revision, || value.into_object()))
}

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
/// Over v3, while a cluster is upgraded from 3.4 to 3.5, only a member on 3.4 is given a password. Through another, the
/// members on 3.4 would store an empty one. Without such an endpoint, the call fails and changes nothing.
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
    call::blocking(
        client,
        context,
        error,
        |client| Ok(client.users().add(strings::text("user", user)?, strings::text("password", password)?)),
        call::no_value,
    )
}

/// Starts etcd_auth_user_add asynchronously; see etcd_keys_get_async. Take the result with etcd_future_take.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_auth_user_add_async(
    client: *mut etcd_client,
    context: *const etcd_context,
    user: *const c_char,
    password: *const c_char,
) -> *mut etcd_future {
    call::future(client, context, |client| {
        Ok(client.users().add(strings::text("user", user)?, strings::text("password", password)?))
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
    call::blocking(
        client,
        context,
        error,
        |client| Ok(client.users().add_without_password(strings::text("user", user)?)),
        call::no_value,
    )
}

/// Starts etcd_auth_user_add_without_password asynchronously; see etcd_keys_get_async. Take the status with
/// etcd_future_take.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_auth_user_add_without_password_async(
    client: *mut etcd_client,
    context: *const etcd_context,
    user: *const c_char,
) -> *mut etcd_future {
    call::future(client, context, |client| Ok(client.users().add_without_password(strings::text("user", user)?)))
}

/// Changes the password of an existing user. It never creates a user. From then on etcd refuses clients that use the
/// old password, including this client if it changed its own. During an upgrade from 3.4, see etcd_auth_user_add.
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
    call::blocking(
        client,
        context,
        error,
        |client| Ok(client.users().change_password(strings::text("user", user)?, strings::text("password", password)?)),
        call::no_value,
    )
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
    call::future(client, context, |client| {
        Ok(client.users().change_password(strings::text("user", user)?, strings::text("password", password)?))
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
    call::blocking(
        client,
        context,
        error,
        |client| Ok(client.users().remove(strings::text("user", user)?)),
        call::no_value,
    )
}

/// Starts etcd_auth_user_remove asynchronously; see etcd_keys_get_async. Take the result with etcd_future_take.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_auth_user_remove_async(
    client: *mut etcd_client,
    context: *const etcd_context,
    user: *const c_char,
) -> *mut etcd_future {
    call::future(client, context, |client| Ok(client.users().remove(strings::text("user", user)?)))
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
    let prepare = |client: &Client| {
        guard::present("roles", roles)?;
        Ok(client.users().roles(strings::text("user", user)?))
    };
    call::blocking(client, context, error, prepare, |names, _| string_list::put(roles, &names))
}

/// Starts etcd_auth_user_get asynchronously; see etcd_keys_get_async. Take the result with etcd_future_take_strings.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_auth_user_get_async(
    client: *mut etcd_client,
    context: *const etcd_context,
    user: *const c_char,
) -> *mut etcd_future {
    call::future(client, context, |client| Ok(client.users().roles(strings::text("user", user)?)))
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
    let prepare = |client: &Client| {
        guard::present("users", users)?;
        Ok(client.users().list())
    };
    call::blocking(client, context, error, prepare, |names, _| string_list::put(users, &names))
}

/// Starts etcd_auth_user_list asynchronously; see etcd_keys_get_async. Take the result with etcd_future_take_strings.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_auth_user_list_async(
    client: *mut etcd_client,
    context: *const etcd_context,
) -> *mut etcd_future {
    call::future(client, context, |client| Ok(client.users().list()))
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
    call::blocking(
        client,
        context,
        error,
        |client| Ok(client.users().grant(strings::text("user", user)?, string_list::owned("roles", roles)?)),
        call::no_value,
    )
}

/// Starts etcd_auth_user_grant asynchronously; see etcd_keys_get_async. Take the result with etcd_future_take.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_auth_user_grant_async(
    client: *mut etcd_client,
    context: *const etcd_context,
    user: *const c_char,
    roles: *const etcd_strings,
) -> *mut etcd_future {
    call::future(client, context, |client| {
        Ok(client.users().grant(strings::text("user", user)?, string_list::owned("roles", roles)?))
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
    call::blocking(
        client,
        context,
        error,
        |client| Ok(client.users().revoke(strings::text("user", user)?, string_list::owned("roles", roles)?)),
        call::no_value,
    )
}

/// Starts etcd_auth_user_revoke asynchronously; see etcd_keys_get_async. Take the result with etcd_future_take.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_auth_user_revoke_async(
    client: *mut etcd_client,
    context: *const etcd_context,
    user: *const c_char,
    roles: *const etcd_strings,
) -> *mut etcd_future {
    call::future(client, context, |client| {
        Ok(client.users().revoke(strings::text("user", user)?, string_list::owned("roles", roles)?))
    })
}

/// Like etcd_future_take_response, for etcd_auth_user_get_async, etcd_auth_user_list_async and
/// etcd_auth_role_list_async. `strings` may be NULL. The caller frees the list with etcd_strings_free.
///
/// Returns the status of the call, or ETCD_ERR_NOT_READY, ETCD_ERR_ALREADY_TAKEN, ETCD_ERR_INVALID_ARGUMENT,
/// ETCD_ERR_FORKED or ETCD_ERR_PANIC.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_future_take_strings(
    future: *mut etcd_future,
    strings: *mut *mut etcd_strings,
    error: *mut *mut etcd_error,
) -> etcd_status {
    out::put(strings, ptr::null_mut());
    future::take(future, Some(Kind::Strings), error, |value, _| {
        string_list::put(strings, &Vec::<String>::try_from(value)?)
    })
}
