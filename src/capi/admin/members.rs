//! Cluster membership. Each call blocks until the response arrives, the context ends or the client closes.

use std::ffi::{CString, c_char, c_int};
use std::ptr;

use crate::api::admin::raw::Member;
use crate::api::raw::{Finished, Kind, Result, Value, memory};
use crate::api::{Call, Client, admin};
use crate::capi::border::context::etcd_context;
use crate::capi::border::error::etcd_error;
use crate::capi::border::future::etcd_future;
use crate::capi::border::strings::etcd_strings;
use crate::capi::border::{call, future, guard, strings as string_list};
use crate::capi::client::etcd_client;
use crate::capi::status::etcd_status;
use crate::ffi::handle::{Handle, Object};
use crate::ffi::{handle, out, strings};

/// A list of cluster members. Immutable: any number of threads may read it.
pub struct etcd_members {
    _opaque: [u8; 0],
}

/// A cluster member. It is borrowed from its list: do not free it. Every accessor accepts NULL.
pub struct etcd_member {
    _opaque: [u8; 0],
}

pub struct MemberText {
    id: CString,
    name: CString,
    peer_urls: Object<Vec<CString>>,
    client_urls: Object<Vec<CString>>,
    is_learner: bool,
}

impl Handle for etcd_members {
    type Value = Vec<Object<MemberText>>;
    type Storage = handle::Boxed;
    const TAG: u64 = 0x656d_656d_6265_7273;
}

impl Handle for etcd_member {
    type Value = MemberText;
    type Storage = handle::Embedded;
    const TAG: u64 = 0x656d_656d_6265_7231;
}

impl MemberText {
    fn new(member: &Member) -> Result<MemberText> {
        let list = |urls: &[String]| string_list::c_strings(urls).map(Object::borrowed::<etcd_strings>);
        Ok(MemberText {
            id: strings::large_c_string(&member.id, "the id of a member")?,
            name: strings::large_c_string(&member.name, "the name of a member")?,
            peer_urls: list(&member.peer_urls)?,
            client_urls: list(&member.client_urls)?,
            is_learner: member.is_learner,
        })
    }
}

unsafe fn put(output: *mut *mut etcd_members, members: &[Member], finished: Finished<'_>) -> Result<()> {
    let give = || {
        let mut texts = memory::vec_with_capacity(members.len(), "a list of members")?;
        for member in members {
            texts.push(Object::borrowed::<etcd_member>(MemberText::new(member)?));
        }
        Ok(handle::give(texts))
    };
    out::put_with(output, give).map_err(|error| finished.after_success(error))
}

/// Lists the members of the cluster. The caller frees the list with etcd_members_free. A NULL context means the client's
/// request timeout. Over v2 it requires no user; over v3 any user suffices. This is a read, so it may be retried on
/// each endpoint until one responds.
///
/// Over v3, etcd 3.5 and newer confirm the list with the quorum. Otherwise it is the responding member's own, which may
/// be old. So it is if the quorum does not answer within 1 s, or half of the time for that endpoint: the call also
/// works in a cluster that has lost its quorum.
///
/// ETCD_ERR_INVALID_ARGUMENT: client or members is NULL.
/// ETCD_ERR_MEMBERS: etcd refused the request; etcd_error_api_message returns the reason.
/// ETCD_ERR_CANCELED, ETCD_ERR_DEADLINE_EXCEEDED: the context ended.
/// ETCD_ERR_CLUSTER: no endpoint returned a usable response.
/// ETCD_ERR_API_NOT_SERVED: the v2 API is disabled or was removed.
/// ETCD_ERR_INVALID_RESPONSE, ETCD_ERR_EMPTY_BODY, ETCD_ERR_TOO_LARGE: the response is unusable.
/// ETCD_ERR_API: etcd refused the request with an error code.
/// ETCD_ERR_CLOSED, ETCD_ERR_FORKED, ETCD_ERR_WOULD_DEADLOCK, ETCD_ERR_PANIC, ETCD_ERR_NO_MEMORY, ETCD_ERR_INTERNAL.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_members_list(
    client: *mut etcd_client,
    context: *const etcd_context,
    members: *mut *mut etcd_members,
    error: *mut *mut etcd_error,
) -> etcd_status {
    out::put(members, ptr::null_mut());
    let prepare = |client: &Client| {
        guard::present("members", members)?;
        Ok(client.members().list())
    };
    call::blocking(client, context, error, prepare, |list, finished| put(members, &list, finished))
}

/// Starts etcd_members_list asynchronously; see etcd_keys_get_async. Take the result with etcd_future_take_members.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_members_list_async(
    client: *mut etcd_client,
    context: *const etcd_context,
) -> *mut etcd_future {
    call::future(client, context, |client| Ok(client.members().list()))
}

unsafe fn add(client: &Client, peer_url: *const c_char, is_learner: bool) -> Result<Call<admin::Member>> {
    let name = if is_learner { c"members_add_learner" } else { c"members_add" };
    Ok(client.members().add_named(name, "peer_url", vec![strings::owned_text("peer_url", peer_url)?], is_learner))
}

/// Adds a member with the given peer URL, such as "http://10.0.0.4:2380". If `added` is not NULL, it receives a list
/// that holds only the new member, with its assigned id; the caller frees it with etcd_members_free. The member counts
/// towards the quorum immediately, so start it promptly, with this URL and --initial-cluster-state existing. While
/// authentication is enabled, the client's user needs the role root.
///
/// Like every write of the members API, the request is retried on another endpoint only if the first endpoint cannot
/// have applied it.
/// etcd_error_outcome reports whether it was applied, and etcd_members_list shows the result.
///
/// ETCD_ERR_INVALID_ARGUMENT: client or peer_url is NULL, or the URL is not an http, https, unix or unixs URL that ends
/// with host:port. The messages match the Go client's.
/// ETCD_ERR_MEMBERS: etcd refused the request. etcd_error_api_message returns the reason, such as "membership: peerURL
/// exists" (HTTP 409) or "Insufficient credentials" (HTTP 401).
/// The other statuses of etcd_members_list also apply. A write that must not be retried returns the failure of its one
/// endpoint, with the outcome ETCD_MAYBE_APPLIED: ETCD_ERR_IO, ETCD_ERR_TLS (plain text was sent to a TLS port),
/// ETCD_ERR_TIMEOUT, ETCD_ERR_HTTP_STATUS, ETCD_ERR_NO_LEADER, ETCD_ERR_INVALID_RESPONSE.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_members_add(
    client: *mut etcd_client,
    context: *const etcd_context,
    peer_url: *const c_char,
    added: *mut *mut etcd_members,
    error: *mut *mut etcd_error,
) -> etcd_status {
    out::put(added, ptr::null_mut());
    let prepare = |client: &Client| add(client, peer_url, false);
    call::blocking(client, context, error, prepare, |member, finished| put(added, &[member], finished))
}

/// Starts etcd_members_add asynchronously; see etcd_keys_get_async. Take the result with etcd_future_take_members.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_members_add_async(
    client: *mut etcd_client,
    context: *const etcd_context,
    peer_url: *const c_char,
) -> *mut etcd_future {
    call::future(client, context, |client| add(client, peer_url, false))
}

/// Like etcd_members_add, but adds a learner: it receives the data, and does not count towards the quorum until
/// etcd_members_promote. This call always speaks v3.
///
/// Statuses as for etcd_members_add.
/// ETCD_ERR_MEMBERS: also ETCD_API_TOO_MANY_LEARNERS. In its first seconds a cluster refuses with
/// ETCD_API_UNHEALTHY_CLUSTER: try again.
/// ETCD_ERR_UNSUPPORTED: etcd is older than 3.4, and has added a voting member instead (ETCD_APPLIED).
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_members_add_learner(
    client: *mut etcd_client,
    context: *const etcd_context,
    peer_url: *const c_char,
    added: *mut *mut etcd_members,
    error: *mut *mut etcd_error,
) -> etcd_status {
    out::put(added, ptr::null_mut());
    let prepare = |client: &Client| add(client, peer_url, true);
    call::blocking(client, context, error, prepare, |member, finished| put(added, &[member], finished))
}

/// Starts etcd_members_add_learner asynchronously; see etcd_keys_get_async. Take the result with
/// etcd_future_take_members.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_members_add_learner_async(
    client: *mut etcd_client,
    context: *const etcd_context,
    peer_url: *const c_char,
) -> *mut etcd_future {
    call::future(client, context, |client| add(client, peer_url, true))
}

unsafe fn add_with_urls(
    client: &Client,
    peer_urls: *const etcd_strings,
    learner: c_int,
) -> Result<Call<admin::Member>> {
    let peer_urls = string_list::owned("peer_urls", peer_urls)?;
    Ok(client.members().add_named(c"members_add_with_urls", "peer_urls", peer_urls, learner != 0))
}

/// Like etcd_members_add, for a member with several peer URLs. If `learner` is nonzero, like etcd_members_add_learner.
///
/// Statuses as for etcd_members_add_learner.
/// ETCD_ERR_INVALID_ARGUMENT: also if peer_urls is NULL or empty.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_members_add_with_urls(
    client: *mut etcd_client,
    context: *const etcd_context,
    peer_urls: *const etcd_strings,
    learner: c_int,
    added: *mut *mut etcd_members,
    error: *mut *mut etcd_error,
) -> etcd_status {
    out::put(added, ptr::null_mut());
    let prepare = |client: &Client| add_with_urls(client, peer_urls, learner);
    call::blocking(client, context, error, prepare, |member, finished| put(added, &[member], finished))
}

/// Starts etcd_members_add_with_urls asynchronously; see etcd_keys_get_async. Take the result with
/// etcd_future_take_members.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_members_add_with_urls_async(
    client: *mut etcd_client,
    context: *const etcd_context,
    peer_urls: *const etcd_strings,
    learner: c_int,
) -> *mut etcd_future {
    call::future(client, context, |client| add_with_urls(client, peer_urls, learner))
}

/// Makes a learner a voting member. This call always speaks v3.
///
/// Statuses as for etcd_members_add.
/// ETCD_ERR_INVALID_ARGUMENT: client or member_id is NULL, or member_id is empty.
/// ETCD_ERR_MEMBERS: ETCD_API_LEARNER_NOT_READY until the learner has caught up; ETCD_API_MEMBER_NOT_LEARNER;
/// ETCD_API_MEMBER_NOT_FOUND.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_members_promote(
    client: *mut etcd_client,
    context: *const etcd_context,
    member_id: *const c_char,
    error: *mut *mut etcd_error,
) -> etcd_status {
    call::blocking(
        client,
        context,
        error,
        |client| Ok(client.members().promote_hex(strings::text("member_id", member_id)?)),
        call::no_value,
    )
}

/// Starts etcd_members_promote asynchronously; see etcd_keys_get_async. Take the status with etcd_future_take.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_members_promote_async(
    client: *mut etcd_client,
    context: *const etcd_context,
    member_id: *const c_char,
) -> *mut etcd_future {
    call::future(client, context, |client| Ok(client.members().promote_hex(strings::text("member_id", member_id)?)))
}

/// Removes a member permanently: its process exits and its id is never reused. Over v2, removing an already removed
/// member succeeds, as in the Go client. Over v3, etcd does not distinguish a removed member from an unknown one, so
/// that fails with HTTP 404.
///
/// Statuses as for etcd_members_add.
/// ETCD_ERR_INVALID_ARGUMENT: client or member_id is NULL, or member_id is empty, contains "/", or is "." or "..".
/// ETCD_ERR_MEMBERS: "No such member" (HTTP 404), or "Insufficient credentials" (HTTP 401).
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_members_remove(
    client: *mut etcd_client,
    context: *const etcd_context,
    member_id: *const c_char,
    error: *mut *mut etcd_error,
) -> etcd_status {
    call::blocking(
        client,
        context,
        error,
        |client| Ok(client.members().remove_hex(strings::text("member_id", member_id)?)),
        call::no_value,
    )
}

/// Starts etcd_members_remove asynchronously; see etcd_keys_get_async. Take the result with etcd_future_take.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_members_remove_async(
    client: *mut etcd_client,
    context: *const etcd_context,
    member_id: *const c_char,
) -> *mut etcd_future {
    call::future(client, context, |client| Ok(client.members().remove_hex(strings::text("member_id", member_id)?)))
}

/// Replaces the peer URLs of a member. The URLs are copied, trimmed and sorted.
///
/// Statuses as for etcd_members_add.
/// ETCD_ERR_INVALID_ARGUMENT: client, member_id or peer_urls is NULL, the id is invalid (see etcd_members_remove), the
/// list is empty, or a URL is invalid (see etcd_members_add).
/// ETCD_ERR_MEMBERS: "No such member" (HTTP 404), "membership: peerURL exists" (HTTP 409), or "Insufficient
/// credentials" (HTTP 401).
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_members_update(
    client: *mut etcd_client,
    context: *const etcd_context,
    member_id: *const c_char,
    peer_urls: *const etcd_strings,
    error: *mut *mut etcd_error,
) -> etcd_status {
    call::blocking(
        client,
        context,
        error,
        |client| {
            Ok(client
                .members()
                .update_hex(strings::text("member_id", member_id)?, string_list::owned("peer_urls", peer_urls)?))
        },
        call::no_value,
    )
}

/// Starts etcd_members_update asynchronously; see etcd_keys_get_async. Take the result with etcd_future_take.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_members_update_async(
    client: *mut etcd_client,
    context: *const etcd_context,
    member_id: *const c_char,
    peer_urls: *const etcd_strings,
) -> *mut etcd_future {
    call::future(client, context, |client| {
        Ok(client
            .members()
            .update_hex(strings::text("member_id", member_id)?, string_list::owned("peer_urls", peer_urls)?))
    })
}

/// Gets the cluster's leader, as a list with one member. The caller frees it with etcd_members_free.
///
/// Statuses as for etcd_members_list.
/// ETCD_ERR_INVALID_ARGUMENT: client or leader is NULL.
/// ETCD_ERR_CLUSTER: during an election every endpoint fails, and the error's list contains ETCD_ERR_NO_LEADER.
/// ETCD_ERR_MEMBERS: "Insufficient credentials" (HTTP 401). Over v3, some etcd patch releases since spring 2026 report
/// the leader only to users with the role root.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_members_leader(
    client: *mut etcd_client,
    context: *const etcd_context,
    leader: *mut *mut etcd_members,
    error: *mut *mut etcd_error,
) -> etcd_status {
    out::put(leader, ptr::null_mut());
    let prepare = |client: &Client| {
        guard::present("leader", leader)?;
        Ok(client.members().leader())
    };
    call::blocking(client, context, error, prepare, |member, finished| put(leader, &[member], finished))
}

/// Starts etcd_members_leader asynchronously; see etcd_keys_get_async. Take the result with etcd_future_take_members.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_members_leader_async(
    client: *mut etcd_client,
    context: *const etcd_context,
) -> *mut etcd_future {
    call::future(client, context, |client| Ok(client.members().leader()))
}

/// Like etcd_future_take_response, for the calls that list or add members, and for etcd_members_leader_async.
/// `members` may be NULL. The caller frees the list with etcd_members_free.
///
/// Returns the status of the call, or ETCD_ERR_NOT_READY, ETCD_ERR_ALREADY_TAKEN, ETCD_ERR_INVALID_ARGUMENT,
/// ETCD_ERR_FORKED or ETCD_ERR_PANIC.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_future_take_members(
    future: *mut etcd_future,
    members: *mut *mut etcd_members,
    error: *mut *mut etcd_error,
) -> etcd_status {
    out::put(members, ptr::null_mut());
    future::take(future, Some(Kind::Members), error, |value, finished| match value {
        Value::Member(member) => put(members, &[member], finished),
        list => put(members, &Vec::<Member>::try_from(list)?, finished),
    })
}

/// Returns the number of members, or 0 if members is NULL.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_members_len(members: *const etcd_members) -> usize {
    handle::borrow(members).map_or(0, Vec::len)
}

/// Returns a member, borrowed from the list, or NULL if index is out of range or members is NULL.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_members_get(members: *const etcd_members, index: usize) -> *const etcd_member {
    let list = handle::borrow(members);
    list.and_then(|list| handle::element(list, index)).unwrap_or(ptr::null())
}

/// Frees a list and its members. NULL is ignored. May be called from any thread.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_members_free(members: *mut etcd_members) {
    guard::free(members)
}

/// Returns the member's id in hexadecimal, or NULL if member is NULL. The string is borrowed.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_member_id(member: *const etcd_member) -> *const c_char {
    handle::borrow(member).map_or(ptr::null(), |member| member.id.as_ptr())
}

/// Returns the member's name, or NULL if member is NULL. The string is borrowed. It is "" for a member that was added
/// but has never started.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_member_name(member: *const etcd_member) -> *const c_char {
    handle::borrow(member).map_or(ptr::null(), |member| member.name.as_ptr())
}

/// Returns the URLs at which other members reach this member, or NULL if member is NULL. The list is borrowed: do not
/// modify or free it.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_member_peer_urls(member: *const etcd_member) -> *const etcd_strings {
    handle::borrow(member).map_or(ptr::null(), |member| handle::inside(&member.peer_urls))
}

/// Returns the URLs at which clients reach this member, or NULL if member is NULL. The list is borrowed: do not modify
/// or free it. It is empty for a member that was added but has never started.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_member_client_urls(member: *const etcd_member) -> *const etcd_strings {
    handle::borrow(member).map_or(ptr::null(), |member| handle::inside(&member.client_urls))
}

/// Returns whether the member is a learner. It is false if member is NULL, and in a list that came over v2.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_member_is_learner(member: *const etcd_member) -> bool {
    handle::borrow(member).is_some_and(|member| member.is_learner)
}
