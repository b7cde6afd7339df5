//! The permissions of a role on ranges of keys of the v3 API.

use std::ffi::c_char;
use std::ops::Range;
use std::ptr;

use super::roles::{ETCD_READ, ETCD_READ_WRITE, ETCD_WRITE, etcd_permission, to_permission};
use crate::api::admin::Permission;
use crate::api::admin::raw::RangePermission;
use crate::api::raw::{Kind, Result, memory};
use crate::api::{Call, Client};
use crate::capi::border::context::etcd_context;
use crate::capi::border::error::etcd_error;
use crate::capi::border::future::etcd_future;
use crate::capi::border::{call, future, guard};
use crate::capi::client::etcd_client;
use crate::capi::kv::arguments;
use crate::capi::status::etcd_status;
use crate::ffi::handle::Handle;
use crate::ffi::{handle, out, strings};

/// The key ranges of a role, each with its permission. Immutable: any number of threads may read it. Every accessor
/// returns NULL or 0 for a NULL list, and for an index that is out of range.
pub struct etcd_ranges {
    _opaque: [u8; 0],
}

pub struct RangeList {
    /// All keys and range ends, each followed by a NUL.
    buffer: Vec<u8>,
    entries: Vec<RangeEntry>,
}

struct RangeEntry {
    key: Range<usize>,
    range_end: Range<usize>,
    permission: etcd_permission,
}

impl Handle for etcd_ranges {
    type Value = RangeList;
    type Storage = handle::Boxed;
    const TAG: u64 = 0x6572_616e_6765_7331;
}

fn give(ranges: &[RangePermission]) -> Result<*mut etcd_ranges> {
    let what = "the permissions of a role";
    let size = ranges.iter().map(|range| range.key.len() + range.range_end.len() + 2).sum();
    let mut buffer = memory::vec_with_capacity(size, what)?;
    let mut append = |bytes: &[u8]| {
        let start = buffer.len();
        buffer.extend_from_slice(bytes);
        buffer.push(0);
        start..start + bytes.len()
    };
    let entries = ranges.iter().map(|range| RangeEntry {
        key: append(&range.key),
        range_end: append(&range.range_end),
        permission: match range.permission {
            Permission::Read => ETCD_READ,
            Permission::Write => ETCD_WRITE,
            Permission::ReadWrite => ETCD_READ_WRITE,
        },
    });
    let entries = memory::collect(entries, what)?;
    Ok(handle::give(RangeList { buffer, entries }))
}

unsafe fn bound(
    ranges: *const etcd_ranges,
    index: usize,
    len: *mut usize,
    field: fn(&RangeEntry) -> &Range<usize>,
) -> *const c_char {
    let found = handle::borrow(ranges).and_then(|list| Some((&list.buffer, field(list.entries.get(index)?))));
    out::put(len, found.map_or(0, |(_, span)| span.len()));
    found.map_or(ptr::null(), |(buffer, span)| buffer.as_ptr().wrapping_add(span.start).cast())
}

unsafe fn grant(
    client: &Client,
    role: *const c_char,
    key: *const c_char,
    key_len: usize,
    range_end: *const c_char,
    range_end_len: usize,
    permission: etcd_permission,
) -> Result<Call<()>> {
    let role = strings::text("role", role)?;
    let key = strings::bytes("key", key, key_len)?;
    Ok(client.roles().grant_bounds(
        role,
        key,
        arguments::range_end(range_end, range_end_len)?,
        to_permission(permission)?,
    ))
}

/// Grants a role a permission on the keys from `key` up to but excluding `range_end`. NULL and 0 mean only `key`; NULL
/// and ETCD_PREFIX, all keys that begin with it; one zero byte, all keys from it on. These are whole keys: neither the
/// namespace nor the v3 root applies. To change the permission of a range, revoke it first.
///
/// This call always speaks v3. etcd 3.4 and 3.5 keep the roles of v2 apart, so add the role with a client that
/// has ETCD_PROTOCOL_V3.
///
/// Statuses as for etcd_auth_enable.
/// ETCD_ERR_INVALID_ARGUMENT: client or role is NULL, role or a single key is empty, or the permission is unknown.
/// ETCD_ERR_AUTH: ETCD_API_ROLE_NOT_FOUND, ETCD_API_PERMISSION_DENIED without the role root, or
/// ETCD_API_INVALID_AUTH_MANAGEMENT if the range does not end after its start.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_auth_role_grant_range(
    client: *mut etcd_client,
    context: *const etcd_context,
    role: *const c_char,
    key: *const c_char,
    key_len: usize,
    range_end: *const c_char,
    range_end_len: usize,
    permission: etcd_permission,
    error: *mut *mut etcd_error,
) -> etcd_status {
    call::blocking(
        client,
        context,
        error,
        |client| grant(client, role, key, key_len, range_end, range_end_len, permission),
        call::no_value,
    )
}

/// Starts etcd_auth_role_grant_range asynchronously; see etcd_keys_get_async. Take the status with etcd_future_take.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_auth_role_grant_range_async(
    client: *mut etcd_client,
    context: *const etcd_context,
    role: *const c_char,
    key: *const c_char,
    key_len: usize,
    range_end: *const c_char,
    range_end_len: usize,
    permission: etcd_permission,
) -> *mut etcd_future {
    call::future(client, context, |client| grant(client, role, key, key_len, range_end, range_end_len, permission))
}

unsafe fn revoke(
    client: &Client,
    role: *const c_char,
    key: *const c_char,
    key_len: usize,
    range_end: *const c_char,
    range_end_len: usize,
) -> Result<Call<()>> {
    let role = strings::text("role", role)?;
    let key = strings::bytes("key", key, key_len)?;
    Ok(client.roles().revoke_bounds(role, key, arguments::range_end(range_end, range_end_len)?))
}

/// Revokes a role's permission on exactly this range.
///
/// Statuses and arguments as for etcd_auth_role_grant_range.
/// ETCD_ERR_AUTH: also ETCD_API_PERMISSION_NOT_GRANTED.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_auth_role_revoke_range(
    client: *mut etcd_client,
    context: *const etcd_context,
    role: *const c_char,
    key: *const c_char,
    key_len: usize,
    range_end: *const c_char,
    range_end_len: usize,
    error: *mut *mut etcd_error,
) -> etcd_status {
    call::blocking(
        client,
        context,
        error,
        |client| revoke(client, role, key, key_len, range_end, range_end_len),
        call::no_value,
    )
}

/// Starts etcd_auth_role_revoke_range asynchronously; see etcd_keys_get_async. Take the status with etcd_future_take.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_auth_role_revoke_range_async(
    client: *mut etcd_client,
    context: *const etcd_context,
    role: *const c_char,
    key: *const c_char,
    key_len: usize,
    range_end: *const c_char,
    range_end_len: usize,
) -> *mut etcd_future {
    call::future(client, context, |client| revoke(client, role, key, key_len, range_end, range_end_len))
}

/// Lists the ranges of a role, ordered by key. If `ranges` is not NULL, the caller frees the list with etcd_ranges_free.
/// This call always speaks v3.
///
/// Statuses as for etcd_auth_status.
/// ETCD_ERR_INVALID_ARGUMENT: client or role is NULL, or role is empty.
/// ETCD_ERR_AUTH: ETCD_API_ROLE_NOT_FOUND, or ETCD_API_PERMISSION_DENIED if the user has neither this role nor root.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_auth_role_ranges(
    client: *mut etcd_client,
    context: *const etcd_context,
    role: *const c_char,
    ranges: *mut *mut etcd_ranges,
    error: *mut *mut etcd_error,
) -> etcd_status {
    out::put(ranges, ptr::null_mut());
    let prepare = |client: &Client| Ok(client.roles().ranges(strings::text("role", role)?));
    call::blocking(client, context, error, prepare, |granted, _| out::put_with(ranges, || give(&granted)))
}

/// Starts etcd_auth_role_ranges asynchronously; see etcd_keys_get_async. Take the result with etcd_future_take_ranges.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_auth_role_ranges_async(
    client: *mut etcd_client,
    context: *const etcd_context,
    role: *const c_char,
) -> *mut etcd_future {
    call::future(client, context, |client| Ok(client.roles().ranges(strings::text("role", role)?)))
}

/// Like etcd_future_take_response, for etcd_auth_role_ranges_async. `ranges` may be NULL; otherwise the caller frees it
/// with etcd_ranges_free.
///
/// Returns the status of the call, or ETCD_ERR_NOT_READY, ETCD_ERR_ALREADY_TAKEN, ETCD_ERR_INVALID_ARGUMENT,
/// ETCD_ERR_FORKED or ETCD_ERR_PANIC.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_future_take_ranges(
    future: *mut etcd_future,
    ranges: *mut *mut etcd_ranges,
    error: *mut *mut etcd_error,
) -> etcd_status {
    out::put(ranges, ptr::null_mut());
    future::take(future, Some(Kind::Ranges), error, |value, _| {
        out::put_with(ranges, || give(&value.into_object::<Vec<_>>()?))
    })
}

/// Returns the number of ranges.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_ranges_len(ranges: *const etcd_ranges) -> usize {
    handle::borrow(ranges).map_or(0, |list| list.entries.len())
}

/// Returns the first key of a range. It is borrowed, may contain any byte, and is followed by a NUL. `len` may be NULL,
/// and receives the length without that NUL.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_ranges_key(ranges: *const etcd_ranges, index: usize, len: *mut usize) -> *const c_char {
    bound(ranges, index, len, |entry| &entry.key)
}

/// Like etcd_ranges_key, for the key before which the range ends. It is "" for a single key, and one zero byte for a
/// range without an end.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_ranges_range_end(
    ranges: *const etcd_ranges,
    index: usize,
    len: *mut usize,
) -> *const c_char {
    bound(ranges, index, len, |entry| &entry.range_end)
}

/// Returns the permission on a range.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_ranges_permission(ranges: *const etcd_ranges, index: usize) -> etcd_permission {
    handle::borrow(ranges).and_then(|list| list.entries.get(index)).map_or(0, |entry| entry.permission)
}

/// Frees a list of ranges. NULL is ignored. May be called from any thread.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_ranges_free(ranges: *mut etcd_ranges) {
    guard::free(ranges)
}
