//! Gives a directory a TTL, another one or none: its markers and its plain files move to another lease.
//!
//! That is one transaction, because a crash between two would let half a tree expire. It holds only if nothing in the
//! tree is newer than what was read.

use std::collections::BTreeSet;
use std::sync::atomic::Ordering;

use bytes::Bytes;

use super::call::{Change, KeysCall};
use super::directory_refusals as refusals;
use super::format::{self, node_key};
use super::lease::{self, Lease};
use super::lease_query::{LEASES, WINDOW};
use super::reach::as_marker;
use super::tree_pages::TreePages;
use crate::common::memory;
use crate::compat::txn::{Responses, envelope, exists, nested, put, was_changed_before};
use crate::rt::clock;
use crate::rt::future::join_bounded;
use crate::types::value::Value;
use crate::v3::endpoint_attempt::{AttemptError, Result};
use crate::v3::refusal_code::RefusalCode;
use crate::v3::wire::messages::{Compare, KeyValue, PutRequest, RequestOp, TxnRequest};

/// How many keys can move, besides the directory's marker.
pub const MAX_MOVED_KEYS: usize = 1000;

/// etcd takes 128 operations along each path through nested transactions.
const OPERATIONS_PER_GROUP: usize = 64;

/// For a call that has no deadline, or a distant one.
const MAX_LOST_TRIES: u32 = 32;

/// Moves a key to another lease, or with 0 to none. etcd refuses that if the key is missing, which no comparison of a
/// range would see.
pub fn to_lease(key: Bytes, lease: i64) -> PutRequest {
    PutRequest { key, lease, ignore_value: true, ..Default::default() }
}

/// Holds if no key below the marker has been put since the revision.
pub fn is_unchanged(marker: Bytes, revision: i64) -> Compare {
    Compare { range_end: format::end_of(&marker), ..was_changed_before(marker, revision.saturating_add(1)) }
}

/// The transaction of a move, for an envelope. The operations may also concern other keys, which `compare` then guards.
pub fn transaction(marker: Bytes, revision: i64, mut compare: Vec<Compare>, operations: Vec<RequestOp>) -> TxnRequest {
    compare.push(is_unchanged(marker, revision));
    let groups = operations.chunks(OPERATIONS_PER_GROUP);
    let success = groups.map(|group| nested(TxnRequest { success: group.to_vec(), ..Default::default() })).collect();
    TxnRequest { compare, success, failure: Vec::new() }
}

/// `target` is a new lease, or None to remove the TTL. Returns None if the tree has changed, and the call has to begin again.
pub async fn run(call: KeysCall<'_>, target: Option<Lease>) -> Result<Option<Value>> {
    let result = match try_once(call, target.as_ref()).await {
        Ok(Some(change)) => return call.report(change, target).await.map(Some),
        // A key or the lease has gone, or the revision of the read.
        Err(AttemptError::Refused(refusal))
            if [RefusalCode::KeyMissing, RefusalCode::LeaseNotFound, RefusalCode::Compacted]
                .iter()
                .any(|code| code.is(&refusal)) =>
        {
            on_lost_try(call)
        }
        Ok(None) => on_lost_try(call),
        Err(attempt_error) => Err(attempt_error),
    };
    if let Some(lease) = target
        && result.as_ref().err().is_none_or(AttemptError::is_not_applied)
    {
        call.state.lease_pool.give_back(call.attempt, lease);
    }
    result.map(|()| None)
}

/// Gives up before the deadline, because a try that meets it would leave the outcome in doubt.
fn on_lost_try(call: KeysCall<'_>) -> Result<()> {
    let tries = call.notes.conflicts.fetch_add(1, Ordering::Relaxed) + 1;
    let time_of_try = clock::since(call.notes.started) / tries;
    // One write by another client does not make a directory busy, so the second try needs no time to spare.
    let needed = if tries == 1 { time_of_try } else { 2 * time_of_try };
    if tries >= MAX_LOST_TRIES || call.time_left().is_some_and(|left| left < needed) {
        return Err(refusals::keeps_changing(call, tries));
    }
    Ok(())
}

async fn try_once(call: KeysCall<'_>, target: Option<&Lease>) -> Result<Option<Change>> {
    let Some(plan) = Plan::read(call, target.map_or(0, |lease| lease.id)).await? else { return Ok(None) };
    if let Some(lease) = target {
        plan.require_shorter_ttls(lease.time_left.seconds()).await?;
    }
    plan.apply().await
}

struct Plan<'a> {
    call: KeysCall<'a>,
    target: i64,
    /// At which the tree was read.
    revision: i64,
    /// The directory's marker, or else its first key.
    first: KeyValue,
    puts: Vec<PutRequest>,
    /// The markers that exist or are among the puts.
    markers: BTreeSet<Bytes>,
    /// Those of the files with a TTL of their own.
    file_leases: Vec<i64>,
}

impl<'a> Plan<'a> {
    /// Returns None if the directory has gone.
    async fn read(call: KeysCall<'a>, target: i64) -> Result<Option<Plan<'a>>> {
        let mut pages = TreePages::new(call.tree_key.directory());
        let mut page = pages.next(call.attempt).await?;
        let Some(first) = page.keys.first().cloned() else { return Ok(None) };
        let mut plan = Plan {
            call,
            target,
            revision: pages.revision(),
            first,
            puts: Vec::new(),
            markers: BTreeSet::new(),
            file_leases: Vec::new(),
        };
        loop {
            for key in &page.keys {
                plan.add(key)?;
            }
            if page.is_last {
                return Ok(Some(plan));
            }
            page = pages.next(call.attempt).await?;
        }
    }

    fn add(&mut self, stored: &KeyValue) -> Result<()> {
        let directory = self.call.tree_key.directory();
        let expiring = format::directory_of(&stored.key, stored.lease);
        let is_inheriting = expiring == Some(&directory[..]);
        if self.target == 0 {
            return if is_inheriting || stored.key == directory { self.add_move(stored) } else { Ok(()) };
        }
        self.add_missing_markers(&stored.key)?;
        match expiring {
            _ if is_inheriting || stored.lease == 0 => self.add_move(stored),
            Some(other) if other.len() < directory.len() => Err(refusals::inside_another(self.call, other)),
            Some(other) => Err(refusals::around_another(self.call, other)),
            None if format::is_of_file(stored.lease) => {
                memory::reserve(&mut self.file_leases, 1, LEASES)?;
                self.file_leases.push(stored.lease);
                Ok(())
            }
            None => Err(refusals::foreign_lease(self.call, &stored.key)),
        }
    }

    fn add_move(&mut self, stored: &KeyValue) -> Result<()> {
        // A copy, because the key would keep its whole page in memory.
        let key = Bytes::copy_from_slice(&stored.key);
        if format::is_marker(&key) {
            self.markers.insert(key.clone());
        }
        self.add_put(to_lease(key, self.target))
    }

    /// A v3 program puts none, and later writes need them to find the lease.
    fn add_missing_markers(&mut self, key: &[u8]) -> Result<()> {
        let top = self.call.tree_key.directory().len();
        for length in top..key.len() {
            let above = key.get(..length).unwrap_or_default();
            if format::is_marker(above) && !self.markers.contains(above) && node_key(self.call.root, above).is_some() {
                let marker = Bytes::copy_from_slice(above);
                self.markers.insert(marker.clone());
                self.add_put(PutRequest { key: marker, lease: self.target, ..Default::default() })?;
            }
        }
        Ok(())
    }

    fn add_put(&mut self, request: PutRequest) -> Result<()> {
        if self.puts.len() > MAX_MOVED_KEYS {
            return Err(refusals::too_many_keys(self.call, MAX_MOVED_KEYS));
        }
        self.puts.push(request);
        Ok(())
    }

    /// A file must not outlast its directory, also when a new leader restarts all TTLs.
    async fn require_shorter_ttls(&self, seconds: i64) -> Result<()> {
        let checks = (0..self.file_leases.len()).map(|position| self.require_shorter_ttl(position, seconds));
        join_bounded(checks, WINDOW, Vec::new()).await.map(drop)
    }

    async fn require_shorter_ttl(&self, position: usize, seconds: i64) -> Result<()> {
        let Some(&id) = self.file_leases.get(position) else { return Ok(()) };
        if (1..=seconds).contains(&self.call.state.known_leases.granted_ttl(id)) {
            return Ok(());
        }
        let file = lease::describe(self.call.attempt, id).await?;
        // Without a key, the file has changed since, and the transaction will fail or find it deleted.
        match file.keys.first() {
            Some(key) if file.granted_ttl > seconds => {
                Err(refusals::directory_ends_first(self.call, key, file.granted_ttl))
            }
            _ => Ok(()),
        }
    }

    async fn apply(self) -> Result<Option<Change>> {
        let Plan { call, target, revision, first, puts, .. } = self;
        let tree = call.tree_key;
        if puts.is_empty() {
            return Ok(None);
        }
        let operations = puts.into_iter().map(put).collect();
        let guarded = transaction(tree.directory(), revision, vec![exists(first.key.clone())], operations);
        let request = envelope(vec![nested(guarded)], tree.directory(), tree.end());
        let (header, response) = call.send_txn(&request).await.map_err(|why| refusals::if_too_large(call, why))?;
        if !Responses::new(response).innermost()?.succeeded {
            return Ok(None);
        }
        let previous = as_marker(tree, first.clone());
        let mut node = KeyValue { mod_revision: header.revision, lease: target, ..previous.clone() };
        if first.key != node.key {
            node.create_revision = header.revision;
        }
        Ok(Some(Change { action: "update", header, node, was_removed: false, previous: Some(previous) }))
    }
}
