//! In-order create: creates keys whose names increase in the order of creation.

use std::time::Duration;

use bytes::Bytes;

use super::call::{Change, KeysCall};
use super::conditions::{Found, no_directory, no_files_above};
use super::lease::{Lease, Reason};
use super::lifetimes::Lifetimes;
use super::refused::StoreError;
use super::set::{make_directories, marker};
use super::tree_key::TreeKey;
use super::{conditions, lease};
use crate::common::random;
use crate::compat::txn::{Responses, is_missing, put, was_changed_at};
use crate::rt::clock;
use crate::types::keys::CreateInOrderOptions;
use crate::types::value::Value;
use crate::v3::endpoint_attempt::Result;
use crate::v3::wire::messages::{KeyValue, PutRequest, RangeRequest, RangeResponse, ResponseHeader, TxnRequest};
use crate::v3::wire::method;

pub const NAME_DIGITS: usize = 20;

/// How many conflicts with other clients are retried without a pause.
const QUICK_TRIES: u32 = 3;
const MAX_PAUSE_MS: u64 = 20;

/// The directory as last read. Every create modifies its marker, so only one create per snapshot can succeed.
#[derive(Clone, Copy)]
struct Snapshot {
    revision: i64,
    marker_changed_at: i64,
}

pub async fn create(call: KeysCall<'_>, value: &Bytes, options: &CreateInOrderOptions) -> Result<Value> {
    let lease = match options.ttl {
        Some(ttl) => Some(lease::grant(call.attempt, &call.state.spare_leases, ttl, Reason::Value).await?),
        None => None,
    };
    let created = create_with_lease(call, value, lease).await;
    if let (Err(attempt_error), Some(lease)) = (&created, lease)
        && attempt_error.is_not_applied()
    {
        lease::release_unused(call.attempt, &call.state.spare_leases, lease);
    }
    let (header, node) = created?;
    let change = Change { action: "create", node: Some(node), was_removed: false, previous: None };
    call.report(&header, change, lease.map(Lifetimes::from_granted).unwrap_or_default()).await
}

async fn create_with_lease(
    call: KeysCall<'_>,
    value: &Bytes,
    lease: Option<Lease>,
) -> Result<(ResponseHeader, KeyValue)> {
    call.refuse_too_deep().await?;
    let mut snapshot = fetch_snapshot(call).await?;
    for tries in 1_u32.. {
        // Greater than every name created there before, since each create raised the revision.
        let child = call.tree_key.child(&format!("{:0NAME_DIGITS$}", snapshot.revision.saturating_add(1)));
        let node = PutRequest {
            key: child.file(),
            value: value.clone(),
            lease: lease.map_or(0, |lease| lease.id),
            ..Default::default()
        };
        let (header, response) = call.send_txn(&create_txn(call.tree_key, &child, node.clone(), snapshot)).await?;
        if response.succeeded {
            let PutRequest { key, value, lease, .. } = node;
            let (create_revision, mod_revision) = (header.revision, header.revision);
            return Ok((header, KeyValue { key, value, lease, create_revision, mod_revision, version: 1 }));
        }
        let marker_changed_at = match conditions::found(call.tree_key, &mut Responses::new(response))? {
            Found::Directory(inside) => changed_at(call.tree_key, &inside),
            Found::File(_) => return Err(call.refuse(StoreError::not_a_directory(call.tree_key), &header)),
            Found::Nothing(store_error) if store_error.is_not_found() => 0,
            Found::Nothing(store_error) => return Err(call.refuse(store_error, &header)),
        };
        snapshot = Snapshot { revision: header.revision, marker_changed_at };
        if tries > QUICK_TRIES {
            clock::sleep(Duration::from_millis(random::generator().u64(..MAX_PAUSE_MS))).await;
        }
    }
    Err(call.refuse(StoreError::exists(call.tree_key), &ResponseHeader::default()))
}

async fn fetch_snapshot(call: KeysCall<'_>) -> Result<Snapshot> {
    let request = RangeRequest { key: call.tree_key.directory(), keys_only: true, ..Default::default() };
    let response: RangeResponse = call.attempt.send_auxiliary(method::RANGE, &request).await?;
    let marker_changed_at = changed_at(call.tree_key, &response);
    Ok(Snapshot { revision: response.header.unwrap_or_default().revision, marker_changed_at })
}

/// The revision of the marker's last change; 0 if there is no marker.
fn changed_at(tree_key: &TreeKey, inside: &RangeResponse) -> i64 {
    inside.kvs.first().filter(|first| first.key == tree_key.directory()).map_or(0, |marker| marker.mod_revision)
}

fn create_txn(directory: &TreeKey, child: &TreeKey, node: PutRequest, snapshot: Snapshot) -> TxnRequest {
    let mut compare = no_files_above(child);
    compare.push(was_changed_at(directory.directory(), snapshot.marker_changed_at));
    compare.push(is_missing(child.file()));
    compare.extend(no_directory(child));
    let ignore_lease = snapshot.marker_changed_at != 0;
    let mut success = vec![put(node), put(PutRequest { ignore_lease, ..marker(directory) })];
    success.extend(make_directories(directory.ancestors().collect()));
    TxnRequest { compare, success, failure: conditions::existence_requests(directory) }
}
