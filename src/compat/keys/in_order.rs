//! In-order create: creates keys whose names increase in the order of creation.
//!
//! Every create changes the directory's marker, and no name is above the revision of its create. So the number after a
//! revision that the store has reached is a valid name, unless the marker has changed since. For a moment after a create,
//! the revision of the client's last write serves, and saves a read.

use std::time::Duration;

use bytes::Bytes;

use super::call::{Change, KeysCall};
use super::conditions::{no_directory, no_files_above};
use super::lease::{Lease, Reason};
use super::lookup::Found;
use super::refused::StoreError;
use super::set::{make_directories, marker};
use super::tree_key::TreeKey;
use super::{lease, lookup};
use crate::common::random;
use crate::compat::txn::{Responses, exists, is_missing, put, was_changed_after, was_changed_at, was_changed_before};
use crate::net::grpc::status::Code;
use crate::rt::clock;
use crate::types::keys::CreateInOrderOptions;
use crate::types::value::Value;
use crate::v3::endpoint_attempt::{AttemptError, Result};
use crate::v3::wire::messages::{
    KeyValue, PutRequest, RangeRequest, RangeResponse, RequestOp, ResponseHeader, TxnRequest,
};
use crate::v3::wire::method;

pub const NAME_DIGITS: usize = 20;

/// How many conflicts with other clients are retried without a pause.
const QUICK_TRIES: u32 = 3;
const MAX_PAUSE_MS: u64 = 20;

/// An older revision is not used, so that a name stays close to the store's index, as in v2.
const MAX_SNAPSHOT_AGE: Duration = Duration::from_secs(1);

/// What a create assumes, and its transaction checks.
#[derive(Clone)]
pub struct Snapshot {
    revision: i64,
    has_marker: bool,
    /// If the revision is from an earlier call, the marker and revision of the last create. Another cluster lacks them.
    witness: Option<(Bytes, i64)>,
}

impl Snapshot {
    /// Follows the client's other writes, so that the names of a sole writer are its indexes, as in v2.
    pub fn advance(&mut self, revision: i64) {
        self.revision = self.revision.max(revision);
    }
}

pub async fn create(call: KeysCall<'_>, value: &Bytes, options: &CreateInOrderOptions) -> Result<Value> {
    let lease = match options.ttl {
        Some(ttl) => Some(lease::grant(call, ttl, Reason::Value).await?),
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
    call.report(&header, change, lease).await
}

async fn create_with_lease(
    call: KeysCall<'_>,
    value: &Bytes,
    lease: Option<Lease>,
) -> Result<(ResponseHeader, KeyValue)> {
    let last = call.state.last_in_order.lock().clone();
    let mut snapshot = match last {
        Some((last, taken_at)) if clock::since(taken_at) < MAX_SNAPSHOT_AGE => last,
        _ => fetch_snapshot(call).await?,
    };
    for tries in 1_u32.. {
        let child = call.tree_key.child(&format!("{:0NAME_DIGITS$}", snapshot.revision.saturating_add(1)));
        let node = PutRequest {
            key: child.file(),
            value: value.clone(),
            lease: lease.map_or(0, |lease| lease.id),
            ..Default::default()
        };
        let otherwise = lookup::for_write(call).await?;
        let request = create_txn(call.tree_key, &child, node.clone(), &snapshot, otherwise);
        let (header, response) = match call.send_txn(&request).await {
            // The user may have lost the right to read the other directory.
            Err(AttemptError::Refused(refusal))
                if refusal.code == Code::PERMISSION_DENIED && snapshot.witness.is_some() =>
            {
                snapshot = fetch_snapshot(call).await?;
                continue;
            }
            result => result?,
        };
        if response.succeeded {
            let witness = Some((call.tree_key.directory(), header.revision));
            *call.state.last_in_order.lock() =
                Some((Snapshot { revision: header.revision, has_marker: true, witness }, clock::now()));
            let PutRequest { key, value, lease, .. } = node;
            let (create_revision, mod_revision) = (header.revision, header.revision);
            return Ok((header, KeyValue { key, value, lease, create_revision, mod_revision, version: 1 }));
        }
        let has_marker = match lookup::found(call, &mut Responses::new(response))? {
            Found::Directory(inside) => begins_with_marker(call.tree_key, &inside),
            Found::File(_) => return Err(call.refuse(StoreError::not_a_directory(call.tree_key), &header)),
            Found::Nothing(store_error) if store_error.is_not_found() => false,
            Found::Nothing(store_error) => return Err(call.refuse(store_error, &header)),
        };
        snapshot = Snapshot { revision: header.revision, has_marker, witness: None };
        if tries > QUICK_TRIES {
            clock::sleep(Duration::from_millis(random::generator().u64(..MAX_PAUSE_MS))).await;
        }
    }
    Err(call.refuse(StoreError::exists(call.tree_key), &ResponseHeader::default()))
}

async fn fetch_snapshot(call: KeysCall<'_>) -> Result<Snapshot> {
    let request = RangeRequest { key: call.tree_key.directory(), keys_only: true, ..Default::default() };
    let response: RangeResponse = call.attempt.send_auxiliary(method::RANGE, &request).await?;
    let has_marker = begins_with_marker(call.tree_key, &response);
    Ok(Snapshot { revision: response.header.unwrap_or_default().revision, has_marker, witness: None })
}

fn begins_with_marker(tree_key: &TreeKey, inside: &RangeResponse) -> bool {
    inside.kvs.first().is_some_and(|first| first.key == tree_key.directory())
}

fn create_txn(
    directory: &TreeKey,
    child: &TreeKey,
    node: PutRequest,
    snapshot: &Snapshot,
    failure: Vec<RequestOp>,
) -> TxnRequest {
    let mut compare = no_files_above(child);
    // This is the usual case, and etcd reads the marker again for each comparison.
    if snapshot.witness == Some((directory.directory(), snapshot.revision)) {
        compare.push(was_changed_at(directory.directory(), snapshot.revision));
    } else {
        compare.push(if snapshot.has_marker { exists } else { is_missing }(directory.directory()));
        compare.push(was_changed_before(directory.directory(), snapshot.revision.saturating_add(1)));
        compare
            .extend(snapshot.witness.clone().map(|(key, revision)| was_changed_after(key, revision.saturating_sub(1))));
    }
    compare.push(is_missing(child.file()));
    compare.extend(no_directory(child));
    let ignore_lease = snapshot.has_marker;
    let mut success = vec![put(node), put(PutRequest { ignore_lease, ..marker(directory) })];
    success.extend(make_directories(directory.ancestors().collect()));
    TxnRequest { compare, success, failure }
}
