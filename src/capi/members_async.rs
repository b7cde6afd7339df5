//! Asynchronous calls for cluster membership.

use std::ffi::c_char;

use super::client::etcd_client;
use super::context::etcd_context;
use super::future::etcd_future;
use super::strings::etcd_strings;
use super::{future, strings as string_list};
use crate::client::dispatcher::Dispatcher;
use crate::ffi::strings;

/// Starts etcd_members_list asynchronously; see etcd_keys_get_async. Take the result with etcd_future_take_members.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_members_list_async(
    client: *mut etcd_client,
    context: *const etcd_context,
) -> *mut etcd_future {
    future::read(client, context, || Ok(Dispatcher::members_list))
}

/// Starts etcd_members_add asynchronously; see etcd_keys_get_async. Take the result with etcd_future_take_members.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_members_add_async(
    client: *mut etcd_client,
    context: *const etcd_context,
    peer_url: *const c_char,
) -> *mut etcd_future {
    future::write(client, context, || {
        let peer_url = strings::owned_text("peer_url", peer_url)?;
        Ok(|dispatcher: Dispatcher| dispatcher.members_add(peer_url))
    })
}

/// Starts etcd_members_remove asynchronously; see etcd_keys_get_async. Take the result with etcd_future_take.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_members_remove_async(
    client: *mut etcd_client,
    context: *const etcd_context,
    member_id: *const c_char,
) -> *mut etcd_future {
    future::write(client, context, || {
        let member_id = strings::owned_text("member_id", member_id)?;
        Ok(|dispatcher: Dispatcher| dispatcher.members_remove(member_id))
    })
}

/// Starts etcd_members_update asynchronously; see etcd_keys_get_async. Take the result with etcd_future_take.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_members_update_async(
    client: *mut etcd_client,
    context: *const etcd_context,
    member_id: *const c_char,
    peer_urls: *const etcd_strings,
) -> *mut etcd_future {
    future::write(client, context, || {
        let member_id = strings::owned_text("member_id", member_id)?;
        let peer_urls = string_list::owned("peer_urls", peer_urls)?;
        Ok(|dispatcher: Dispatcher| dispatcher.members_update(member_id, peer_urls))
    })
}

/// Starts etcd_members_leader asynchronously; see etcd_keys_get_async. Take the result with etcd_future_take_members.
#[unsafe(no_mangle)]
pub unsafe extern "C" fn etcd_members_leader_async(
    client: *mut etcd_client,
    context: *const etcd_context,
) -> *mut etcd_future {
    future::read(client, context, || Ok(Dispatcher::members_leader))
}
