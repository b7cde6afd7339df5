//! What becomes of the leases of a tree that a recursive delete has removed. `KEPT_COUNT` of them are kept like those of
//! other deleted keys. The rest are revoked, because etcd ends only 1,000 leases a second, and would be late for live keys.
//!
//! The call waits for this, because a blocking client works only during its calls.

use std::time::Duration;

use super::call::KeysCall;
use super::format;
use super::lease::Grant;
use super::lease_pool::KEPT_COUNT;
use super::tree_pages::TreePages;
use crate::net::deadline::MAX_SHARE;
use crate::v3::lease::emptied::{REVOKES_AT_ONCE, revoke_all_at};

/// After so many keys in a row without a TTL, the rest of the tree is taken to have none.
const MAX_PLAIN_KEYS: usize = 16_000;

/// `revision` is that of the delete, and `count` the number of keys that it has removed.
pub async fn release_leases(call: KeysCall<'_>, revision: i64, count: i64) {
    let pool = &call.state.lease_pool;
    let mut due = collect(call, TreePages::at(call.tree_key.directory(), revision.saturating_sub(1), count)).await;
    // The kept leases may have pushed as many older ones out.
    while due > 0 {
        let ids = pool.take_surplus(due.min(REVOKES_AT_ONCE));
        if ids.is_empty() {
            return;
        }
        due -= ids.len();
        if !matches!(call.after_write(MAX_SHARE, revoke_all_at(call.attempt, &ids)).await, Some(Ok(()))) {
            for id in ids {
                pool.add_excess(id);
            }
            return;
        }
    }
}

/// Gives the leases to the pool, and returns their number. Those that it does not get to are left to expire.
async fn collect(call: KeysCall<'_>, mut pages: TreePages) -> usize {
    let known_leases = &call.state.known_leases;
    let marker = call.tree_key.directory();
    let mut count = 0;
    let mut plain_keys = 0;
    while plain_keys < MAX_PLAIN_KEYS
        && let Some(Ok(page)) = call.after_write(MAX_SHARE, pages.next(call.attempt)).await
    {
        for key in &page.keys {
            // The marker is the previous node of the delete, whose lease `on_written` settles.
            if key.key == marker || !format::is_ours(format::own_lease(&key.key, key.lease)) {
                plain_keys += 1;
                continue;
            }
            plain_keys = 0;
            count += 1;
            if count > KEPT_COUNT {
                call.state.lease_pool.add_excess(key.lease);
                continue;
            }
            let remainder = known_leases.current(key, &page.header).map_or(Duration::MAX, |known| known.remainder());
            let grant = known_leases.grant(key.lease).map(Grant::after_delete);
            call.state.lease_pool.keep_as_sign_of_delete(key.lease, grant, remainder);
        }
        if page.is_last {
            break;
        }
    }
    count
}
