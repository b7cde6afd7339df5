//! The blocking calls by their own names, each of which is made through a future instead where `ETCD_TEST_CALLS` is
//! `async`: what a test promises of a call, its asynchronous twin promises too.

use std::ffi::c_char;
use std::sync::OnceLock;

use ::etcd_client::capi::admin::auth::*;
use ::etcd_client::capi::admin::maintenance::*;
use ::etcd_client::capi::admin::member_status::etcd_member_status;
use ::etcd_client::capi::admin::members::*;
use ::etcd_client::capi::admin::ranges::*;
use ::etcd_client::capi::admin::roles::*;
use ::etcd_client::capi::admin::{auth, maintenance, members, ranges, roles};
use ::etcd_client::capi::border::context::etcd_context;
use ::etcd_client::capi::border::error::etcd_error;
use ::etcd_client::capi::border::future::*;
use ::etcd_client::capi::border::strings::etcd_strings;
use ::etcd_client::capi::client::etcd_client;
use ::etcd_client::capi::client::monitoring;
use ::etcd_client::capi::client::monitoring::*;
use ::etcd_client::capi::keys::options::*;
use ::etcd_client::capi::keys::response::etcd_response;
use ::etcd_client::capi::keys::*;
use ::etcd_client::capi::kv::etcd_future_take_kv_response;
use ::etcd_client::capi::kv::get_options::*;
use ::etcd_client::capi::kv::lease::{self, etcd_future_take_leases, etcd_leases};
use ::etcd_client::capi::kv::response::etcd_kv_response;
use ::etcd_client::capi::kv::txn::etcd_kv_txn;
use ::etcd_client::capi::kv::write_options::*;
use ::etcd_client::capi::{client, keys, kv};

pub(crate) fn is_asynchronous() -> bool {
    static ASYNCHRONOUS: OnceLock<bool> = OnceLock::new();
    *ASYNCHRONOUS.get_or_init(|| std::env::var("ETCD_TEST_CALLS").is_ok_and(|calls| calls == "async"))
}

/// For a test that makes sense only with blocking calls: returns whether they go through futures, and then reports a skip.
pub fn skips_with_futures(subject: &str) -> bool {
    if is_asynchronous() {
        etcd_test_support::report_skip(format_args!("with futures: {subject}"));
    }
    is_asynchronous()
}

/// Waits for the future, takes what it brings, and frees it.
unsafe fn finish(future: *mut etcd_future, take: impl FnOnce(*mut etcd_future) -> i32) -> i32 {
    assert!(!future.is_null(), "a future, whatever the arguments");
    // SAFETY: the future is ours until the free.
    unsafe {
        assert_eq!(etcd_future_wait(future, -1), 0);
        let status = take(future);
        etcd_future_free(future);
        status
    }
}

macro_rules! either {
    ($($module:ident::$name:ident or $async_name:ident
        ($($argument:ident: $type:ty),*) -> $take:ident($($output:ident: $output_type:ty),*);)*) => {
        $(
            #[allow(clippy::too_many_arguments)]
            pub(crate) unsafe fn $name(
                client: *mut etcd_client,
                context: *const etcd_context,
                $($argument: $type,)*
                $($output: $output_type,)*
                error: *mut *mut etcd_error,
            ) -> i32 {
                // SAFETY: the caller's promises are the same for both.
                unsafe {
                    if is_asynchronous() {
                        let future = $module::$async_name(client, context, $($argument),*);
                        finish(future, |future| $take(future, $($output,)* error))
                    } else {
                        $module::$name(client, context, $($argument,)* $($output,)* error)
                    }
                }
            }
        )*
    };
}

type Text = *const c_char;
type Strings = *const etcd_strings;

either! {
    keys::etcd_keys_get or etcd_keys_get_async
        (key: Text, options: *const etcd_get_options) -> etcd_future_take_response(response: *mut *mut etcd_response);
    keys::etcd_keys_set or etcd_keys_set_async
        (key: Text, value: Text, value_len: usize, options: *const etcd_set_options)
        -> etcd_future_take_response(response: *mut *mut etcd_response);
    keys::etcd_keys_create or etcd_keys_create_async
        (key: Text, value: Text, value_len: usize) -> etcd_future_take_response(response: *mut *mut etcd_response);
    keys::etcd_keys_update or etcd_keys_update_async
        (key: Text, value: Text, value_len: usize) -> etcd_future_take_response(response: *mut *mut etcd_response);
    keys::etcd_keys_create_in_order or etcd_keys_create_in_order_async
        (dir: Text, value: Text, value_len: usize, options: *const etcd_create_in_order_options)
        -> etcd_future_take_response(response: *mut *mut etcd_response);
    keys::etcd_keys_delete or etcd_keys_delete_async
        (key: Text, options: *const etcd_delete_options)
        -> etcd_future_take_response(response: *mut *mut etcd_response);

    kv::etcd_kv_get or etcd_kv_get_async
        (key: Text, key_len: usize, options: *const etcd_kv_get_options)
        -> etcd_future_take_kv_response(response: *mut *mut etcd_kv_response);
    kv::etcd_kv_put or etcd_kv_put_async
        (key: Text, key_len: usize, value: Text, value_len: usize, options: *const etcd_kv_put_options)
        -> etcd_future_take_kv_response(response: *mut *mut etcd_kv_response);
    kv::etcd_kv_delete or etcd_kv_delete_async
        (key: Text, key_len: usize, options: *const etcd_kv_delete_options)
        -> etcd_future_take_kv_response(response: *mut *mut etcd_kv_response);
    kv::etcd_kv_commit or etcd_kv_commit_async
        (txn: *const etcd_kv_txn)
        -> etcd_future_take_kv_response(response: *mut *mut etcd_kv_response);
    kv::etcd_kv_compact or etcd_kv_compact_async
        (revision: i64, physical: i32) -> etcd_future_take();
    lease::etcd_lease_list or etcd_lease_list_async
        () -> etcd_future_take_leases(leases: *mut *mut etcd_leases);

    members::etcd_members_list or etcd_members_list_async
        () -> etcd_future_take_members(list: *mut *mut etcd_members);
    members::etcd_members_leader or etcd_members_leader_async
        () -> etcd_future_take_members(list: *mut *mut etcd_members);
    members::etcd_members_add or etcd_members_add_async
        (peer_url: Text) -> etcd_future_take_members(added: *mut *mut etcd_members);
    members::etcd_members_add_learner or etcd_members_add_learner_async
        (peer_url: Text) -> etcd_future_take_members(added: *mut *mut etcd_members);
    members::etcd_members_promote or etcd_members_promote_async
        (member_id: Text) -> etcd_future_take();
    members::etcd_members_remove or etcd_members_remove_async
        (member_id: Text) -> etcd_future_take();
    members::etcd_members_update or etcd_members_update_async
        (member_id: Text, peer_urls: Strings) -> etcd_future_take();

    auth::etcd_auth_enable or etcd_auth_enable_async () -> etcd_future_take();
    auth::etcd_auth_disable or etcd_auth_disable_async () -> etcd_future_take();
    auth::etcd_auth_status or etcd_auth_status_async () -> etcd_future_take_bool(enabled: *mut bool);
    auth::etcd_auth_revision or etcd_auth_revision_async
        () -> etcd_future_take_auth_revision(revision: *mut u64);
    auth::etcd_auth_user_add or etcd_auth_user_add_async
        (user: Text, password: Text) -> etcd_future_take();
    auth::etcd_auth_user_add_without_password or etcd_auth_user_add_without_password_async
        (user: Text) -> etcd_future_take();
    auth::etcd_auth_user_change_password or etcd_auth_user_change_password_async
        (user: Text, password: Text) -> etcd_future_take();
    auth::etcd_auth_user_remove or etcd_auth_user_remove_async (user: Text) -> etcd_future_take();
    auth::etcd_auth_user_get or etcd_auth_user_get_async
        (user: Text) -> etcd_future_take_strings(list: *mut *mut etcd_strings);
    auth::etcd_auth_user_list or etcd_auth_user_list_async
        () -> etcd_future_take_strings(list: *mut *mut etcd_strings);
    auth::etcd_auth_user_grant or etcd_auth_user_grant_async
        (user: Text, roles: Strings) -> etcd_future_take();
    auth::etcd_auth_user_revoke or etcd_auth_user_revoke_async
        (user: Text, roles: Strings) -> etcd_future_take();
    roles::etcd_auth_role_add or etcd_auth_role_add_async (role: Text) -> etcd_future_take();
    roles::etcd_auth_role_remove or etcd_auth_role_remove_async
        (role: Text) -> etcd_future_take();
    roles::etcd_auth_role_get or etcd_auth_role_get_async
        (role: Text) -> etcd_future_take_prefixes(read: *mut *mut etcd_strings, write: *mut *mut etcd_strings);
    roles::etcd_auth_role_list or etcd_auth_role_list_async
        () -> etcd_future_take_strings(list: *mut *mut etcd_strings);
    roles::etcd_auth_role_grant_kv or etcd_auth_role_grant_kv_async
        (role: Text, prefixes: Strings, permission: etcd_permission) -> etcd_future_take();
    roles::etcd_auth_role_revoke_kv or etcd_auth_role_revoke_kv_async
        (role: Text, prefixes: Strings, permission: etcd_permission) -> etcd_future_take();
    ranges::etcd_auth_role_grant_range or etcd_auth_role_grant_range_async
        (role: Text, key: Text, key_len: usize, end: Text, end_len: usize, permission: i32) -> etcd_future_take();
    ranges::etcd_auth_role_revoke_range or etcd_auth_role_revoke_range_async
        (role: Text, key: Text, key_len: usize, end: Text, end_len: usize) -> etcd_future_take();
    ranges::etcd_auth_role_ranges or etcd_auth_role_ranges_async
        (role: Text) -> etcd_future_take_ranges(list: *mut *mut etcd_ranges);

    maintenance::etcd_maintenance_status or etcd_maintenance_status_async
        (endpoint: Text) -> etcd_future_take_member_status(status: *mut *mut etcd_member_status);
    maintenance::etcd_maintenance_defragment or etcd_maintenance_defragment_async
        (endpoint: Text) -> etcd_future_take();
    maintenance::etcd_maintenance_hash_kv or etcd_maintenance_hash_kv_async
        (endpoint: Text, revision: i64) -> etcd_future_take_hash(hash: *mut u32, hashed: *mut i64, compacted: *mut i64);
    maintenance::etcd_maintenance_move_leader or etcd_maintenance_move_leader_async
        (member_id: Text) -> etcd_future_take();
    maintenance::etcd_maintenance_alarms or etcd_maintenance_alarms_async
        () -> etcd_future_take_alarms(alarms: *mut *mut etcd_alarms);
    maintenance::etcd_maintenance_disarm or etcd_maintenance_disarm_async
        (member_id: Text, alarm: i32) -> etcd_future_take();

    monitoring::etcd_client_version or etcd_client_version_async
        () -> etcd_future_take_version(version: *mut *mut etcd_server_version);
    monitoring::etcd_client_health or etcd_client_health_async
        (endpoint: Text) -> etcd_future_take_bool(healthy: *mut bool);
    monitoring::etcd_client_stats or etcd_client_stats_async
        (kind: Text) -> etcd_future_take_string(json: *mut *mut c_char, len: *mut usize);
    client::etcd_client_sync or etcd_client_sync_async () -> etcd_future_take();
}
