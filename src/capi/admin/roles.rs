//! Roles, and their permissions on paths. While authentication is enabled, these calls require the role root.

use std::ffi::c_char;
use std::ptr;

use crate::api::admin::{Permission, RolePrefixes};
use crate::api::raw::{Error, Kind, Result};
use crate::api::{Call, Client};
use crate::capi::border::context::etcd_context;
use crate::capi::border::error::etcd_error;
use crate::capi::border::future::etcd_future;
use crate::capi::border::strings::etcd_strings;
use crate::capi::border::{call, future, guard, strings as string_list};
use crate::capi::client::etcd_client;
use crate::capi::status::etcd_status;
use crate::ffi::{handle, out, strings};

/// The permission to grant or revoke: ETCD_READ, ETCD_WRITE or ETCD_READ_WRITE.
pub type etcd_permission = i32;

/// Permission to read and watch keys.
pub const ETCD_READ: etcd_permission = 0;
/// Permission to set, create and delete keys.
pub const ETCD_WRITE: etcd_permission = 1;
/// Both read and write permission.
pub const ETCD_READ_WRITE: etcd_permission = 2;

pub(super) fn to_permission(number: etcd_permission) -> Result<Permission> {
    match number {
        ETCD_READ => Ok(Permission::Read),
        ETCD_WRITE => Ok(Permission::Write),
        ETCD_READ_WRITE => Ok(Permission::ReadWrite),
        unknown => Err(Error::invalid_argument("permission", format_args!("{unknown} is not one of the constants"))),
    }
}

/// Adds a role without permissions. Role names follow the same rules as user names.
///
/// Statuses as for etcd_auth_enable.
/// ETCD_ERR_INVALID_ARGUMENT: client or role is NULL, or the name is empty, contains "/", or is "." or "..".
/// ETCD_ERR_AUTH: the role exists (HTTP 409), it is the built-in role root (HTTP 403), or "Insufficient credentials"
/// (HTTP 401).
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_auth_role_add(
    client: *mut etcd_client,
    context: *const etcd_context,
    role: *const c_char,
    error: *mut *mut etcd_error,
) -> etcd_status {
    call::blocking(
        client,
        context,
        error,
        |client| Ok(client.roles().add(strings::text("role", role)?)),
        call::no_value,
    )
}

/// Starts etcd_auth_role_add asynchronously; see etcd_keys_get_async. Take the result with etcd_future_take.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_auth_role_add_async(
    client: *mut etcd_client,
    context: *const etcd_context,
    role: *const c_char,
) -> *mut etcd_future {
    call::future(client, context, |client| Ok(client.roles().add(strings::text("role", role)?)))
}

/// Removes a role. Over v2, users who have the role keep its name, and etcd_auth_user_get fails for them until it is
/// revoked. Over v3 they lose the role.
///
/// Statuses as for etcd_auth_role_add.
/// ETCD_ERR_AUTH: the role does not exist (etcd_error_is_role_not_found, HTTP 404), it is the built-in role root
/// (HTTP 403), or "Insufficient credentials" (HTTP 401).
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_auth_role_remove(
    client: *mut etcd_client,
    context: *const etcd_context,
    role: *const c_char,
    error: *mut *mut etcd_error,
) -> etcd_status {
    call::blocking(
        client,
        context,
        error,
        |client| Ok(client.roles().remove(strings::text("role", role)?)),
        call::no_value,
    )
}

/// Starts etcd_auth_role_remove asynchronously; see etcd_keys_get_async. Take the result with etcd_future_take.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_auth_role_remove_async(
    client: *mut etcd_client,
    context: *const etcd_context,
    role: *const c_char,
) -> *mut etcd_future {
    call::future(client, context, |client| Ok(client.roles().remove(strings::text("role", role)?)))
}

unsafe fn put_prefixes(prefixes: &RolePrefixes, outputs: [*mut *mut etcd_strings; 2]) -> Result<()> {
    // Both first, so that a failure hands over neither.
    let lists = [string_list::c_strings(&prefixes.read)?, string_list::c_strings(&prefixes.write)?];
    outputs.into_iter().zip(lists).try_for_each(|(output, list)| out::put_with(output, || Ok(handle::give(list))))
}

/// Lists the keys that a role may read and write. Each entry is a key, or a prefix that ends in "*". A v3 range that is
/// neither, or that lies outside the client's root, is shown as "[first, end)", "[key]" or "[first, ...)". Pass NULL
/// for a list that you do not need. The caller frees the lists with etcd_strings_free.
///
/// Statuses as for etcd_auth_status.
/// ETCD_ERR_INVALID_ARGUMENT: client or role is NULL, or the name is invalid (see etcd_auth_role_add).
/// ETCD_ERR_AUTH: the role does not exist (etcd_error_is_role_not_found, HTTP 404), or "Insufficient credentials"
/// (HTTP 401).
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_auth_role_get(
    client: *mut etcd_client,
    context: *const etcd_context,
    role: *const c_char,
    read_prefixes: *mut *mut etcd_strings,
    write_prefixes: *mut *mut etcd_strings,
    error: *mut *mut etcd_error,
) -> etcd_status {
    out::put(read_prefixes, ptr::null_mut());
    out::put(write_prefixes, ptr::null_mut());
    let prepare = |client: &Client| Ok(client.roles().paths(strings::text("role", role)?));
    call::blocking(client, context, error, prepare, |prefixes, _| {
        put_prefixes(&prefixes, [read_prefixes, write_prefixes])
    })
}

/// Starts etcd_auth_role_get asynchronously; see etcd_keys_get_async. Take the result with etcd_future_take_prefixes.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_auth_role_get_async(
    client: *mut etcd_client,
    context: *const etcd_context,
    role: *const c_char,
) -> *mut etcd_future {
    call::future(client, context, |client| Ok(client.roles().paths(strings::text("role", role)?)))
}

/// Lists the names of all roles, including the built-in role root. The caller frees the list with etcd_strings_free.
///
/// Statuses as for etcd_auth_status.
/// ETCD_ERR_INVALID_ARGUMENT: client or roles is NULL.
/// ETCD_ERR_AUTH: "Insufficient credentials" (HTTP 401).
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_auth_role_list(
    client: *mut etcd_client,
    context: *const etcd_context,
    roles: *mut *mut etcd_strings,
    error: *mut *mut etcd_error,
) -> etcd_status {
    out::put(roles, ptr::null_mut());
    let prepare = |client: &Client| {
        guard::present("roles", roles)?;
        Ok(client.roles().list())
    };
    call::blocking(client, context, error, prepare, |names, _| string_list::put(roles, &names))
}

/// Starts etcd_auth_role_list asynchronously; see etcd_keys_get_async. Take the result with etcd_future_take_strings.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_auth_role_list_async(
    client: *mut etcd_client,
    context: *const etcd_context,
) -> *mut etcd_future {
    call::future(client, context, |client| Ok(client.roles().list()))
}

unsafe fn grant(
    client: &Client,
    role: *const c_char,
    prefixes: *const etcd_strings,
    permission: etcd_permission,
) -> Result<Call<()>> {
    let role = strings::text("role", role)?;
    Ok(client.roles().grant_paths(role, string_list::owned("prefixes", prefixes)?, to_permission(permission)?))
}

/// Grants a role permission to read or write keys. "/a" matches that key only, "/a*" matches every key with that
/// prefix, and "/a/" followed by "*" matches everything below the directory. Recursive calls require a prefix that ends
/// in "*".
///
/// Either all prefixes are granted or, on failure, none. Over v3, however, a call that is interrupted between two
/// prefixes may have granted the earlier ones; its outcome is then ETCD_MAYBE_APPLIED.
///
/// Over v3, a user must be able to read what it writes. It needs no permission above its directory, which need not
/// exist. A write can check only the names that its user may read, so it is not refused if a name above that directory
/// is a file. With a single key, a get is denied while the key is missing, and a write can cost etcd a denied request
/// first. That user can also put a file beside a directory of the same name, which hides the directory until the file
/// is deleted.
///
/// Statuses as for etcd_auth_role_remove.
/// ETCD_ERR_INVALID_ARGUMENT: also if the permission is unknown, if prefixes is NULL or empty (etcd would treat that as
/// a new role), or if it contains an empty string (etcd would crash in every request that it checks against it).
/// ETCD_ERR_AUTH: also if one of the prefixes is already granted (HTTP 409).
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_auth_role_grant_kv(
    client: *mut etcd_client,
    context: *const etcd_context,
    role: *const c_char,
    prefixes: *const etcd_strings,
    permission: etcd_permission,
    error: *mut *mut etcd_error,
) -> etcd_status {
    call::blocking(client, context, error, |client| grant(client, role, prefixes, permission), call::no_value)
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
    call::future(client, context, |client| grant(client, role, prefixes, permission))
}

unsafe fn revoke(
    client: &Client,
    role: *const c_char,
    prefixes: *const etcd_strings,
    permission: etcd_permission,
) -> Result<Call<()>> {
    let role = strings::text("role", role)?;
    Ok(client.roles().revoke_paths(role, string_list::owned("prefixes", prefixes)?, to_permission(permission)?))
}

/// Revokes permissions from a role. Permissions that the role does not have are ignored, provided that it has at least
/// one of those listed.
///
/// Statuses as for etcd_auth_role_remove.
/// ETCD_ERR_INVALID_ARGUMENT: also if prefixes is NULL or empty, or the permission is unknown.
/// ETCD_ERR_AUTH: also if the role has none of the permissions (HTTP 400).
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_auth_role_revoke_kv(
    client: *mut etcd_client,
    context: *const etcd_context,
    role: *const c_char,
    prefixes: *const etcd_strings,
    permission: etcd_permission,
    error: *mut *mut etcd_error,
) -> etcd_status {
    call::blocking(client, context, error, |client| revoke(client, role, prefixes, permission), call::no_value)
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
    call::future(client, context, |client| revoke(client, role, prefixes, permission))
}

/// Like etcd_future_take_response, for etcd_auth_role_get_async. Either output may be NULL. The caller frees both lists
/// with etcd_strings_free.
///
/// Returns the status of the call, or ETCD_ERR_NOT_READY, ETCD_ERR_ALREADY_TAKEN, ETCD_ERR_INVALID_ARGUMENT,
/// ETCD_ERR_FORKED or ETCD_ERR_PANIC.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_future_take_prefixes(
    future: *mut etcd_future,
    read_prefixes: *mut *mut etcd_strings,
    write_prefixes: *mut *mut etcd_strings,
    error: *mut *mut etcd_error,
) -> etcd_status {
    out::put(read_prefixes, ptr::null_mut());
    out::put(write_prefixes, ptr::null_mut());
    future::take(future, Some(Kind::Prefixes), error, |value, _| {
        put_prefixes(&value.try_into()?, [read_prefixes, write_prefixes])
    })
}
