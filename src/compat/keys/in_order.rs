//! Creates whose names rise in the order in which they were made.

use std::time::Duration;

use bytes::Bytes;

use super::call::{Change, KeysCall};
use super::lease::{Lease, Reason};
use super::lifetimes::Lifetimes;
use super::lookup::Found;
use super::refused::StoreError;
use super::set::{make_directories, marker, no_directory, no_files_above};
use super::tree_key::TreeKey;
use super::{lease, lookup};
use crate::rt::clock;
use crate::types::keys::CreateInOrderOptions;
use crate::types::value::Value;
use crate::v3;
use crate::v3::endpoint_session::Result;
use crate::v3::messages::{KeyValue, PutRequest, RangeRequest, RangeResponse, ResponseHeader, TxnRequest};
use crate::v3::txn::{Answers, is_missing, put, was_changed_at};

/// So often others may have been faster before they are let ahead.
const QUICK_TRIES: u32 = 3;
const LONGEST_PAUSE_MS: u64 = 20;

/// The directory as it was seen last: whoever creates in it changes its marker, so that only one of those who saw the same can.
#[derive(Clone, Copy)]
struct Seen {
    revision: i64,
    marker_changed_at: i64,
}

pub async fn create(call: KeysCall<'_>, value: &Bytes, options: &CreateInOrderOptions) -> Result<Value> {
    let lease = match options.ttl {
        Some(ttl) => Some(lease::grant(call.session, &call.state.spare_leases, ttl, Reason::Value).await?),
        None => None,
    };
    let created = create_with(call, value, lease).await;
    if let (Err(stop), Some(lease)) = (&created, lease)
        && stop.excludes_the_write()
    {
        lease::give_back_unused(call.session, &call.state.spare_leases, lease);
    }
    let (header, node) = created?;
    let change = Change { action: "create", node: Some(node), was_removed: false, previous: None };
    call.report(&header, change, lease.map(Lifetimes::of_new).unwrap_or_default()).await
}

async fn create_with(call: KeysCall<'_>, value: &Bytes, lease: Option<Lease>) -> Result<(ResponseHeader, KeyValue)> {
    call.refuse_too_deep().await?;
    let mut seen = look(call).await?;
    for tries in 1_u32.. {
        // Above all that was ever created there, since each creation made the revision rise.
        let child = call.place.child(&format!("{:020}", seen.revision.saturating_add(1)));
        let node = PutRequest {
            key: child.file(),
            value: value.clone(),
            lease: lease.map_or(0, |lease| lease.id),
            ..Default::default()
        };
        let (header, answer) = call.send_txn(&creation(call.place, &child, node.clone(), seen)).await?;
        if answer.succeeded {
            let PutRequest { key, value, lease, .. } = node;
            let (create_revision, mod_revision) = (header.revision, header.revision);
            return Ok((header, KeyValue { key, value, lease, create_revision, mod_revision, version: 1 }));
        }
        let marker_changed_at = match lookup::found(call.place, &mut Answers::of(answer))? {
            Found::Directory(inside) => changed_at(call.place, &inside),
            Found::File(_) => return Err(call.refuse(StoreError::not_a_directory(call.place), &header)),
            Found::Nothing(refused) if refused.is_not_found() => 0,
            Found::Nothing(refused) => return Err(call.refuse(refused, &header)),
        };
        seen = Seen { revision: header.revision, marker_changed_at };
        if tries > QUICK_TRIES {
            clock::sleep(Duration::from_millis(fastrand::u64(..LONGEST_PAUSE_MS))).await;
        }
    }
    Err(call.refuse(StoreError::exists(call.place), &ResponseHeader::default()))
}

async fn look(call: KeysCall<'_>) -> Result<Seen> {
    let request = RangeRequest { key: call.place.directory(), keys_only: true, ..Default::default() };
    let answer: RangeResponse = call.session.send_auxiliary(v3::method::RANGE, &request).await?;
    let marker_changed_at = changed_at(call.place, &answer);
    Ok(Seen { revision: answer.header.unwrap_or_default().revision, marker_changed_at })
}

/// 0 where the directory has no marker, or is not there.
fn changed_at(place: &TreeKey, inside: &RangeResponse) -> i64 {
    inside.kvs.first().filter(|first| first.key == place.directory()).map_or(0, |marker| marker.mod_revision)
}

fn creation(directory: &TreeKey, child: &TreeKey, node: PutRequest, seen: Seen) -> TxnRequest {
    let mut compare = no_files_above(child);
    compare.push(was_changed_at(directory.directory(), seen.marker_changed_at));
    compare.push(is_missing(child.file()));
    compare.extend(no_directory(child));
    let ignore_lease = seen.marker_changed_at != 0;
    let mut success = vec![put(node), put(PutRequest { ignore_lease, ..marker(directory) })];
    success.extend(make_directories(directory.ancestors().collect()));
    TxnRequest { compare, success, failure: lookup::requests_of_existence(directory) }
}
