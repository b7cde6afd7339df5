//! In-order create: creates keys whose names increase in the order of creation.
//!
//! Every create changes the directory's marker, and no name is above the revision of its create. So the number after a
//! revision that the store has reached is a valid name, unless the marker has changed since. For a moment after a create,
//! the revision of the client's last write serves, and saves a read.
//!
//! After a conflict a create pauses, reads the marker and tries again. But in a busy queue the marker never stays unchanged
//! for the round trip of a distant client. So later tries offer a name for each revision that the marker is likely to have
//! by then, and etcd chooses among them.

use std::ops::Range;
use std::sync::atomic::Ordering;
use std::time::Duration;

use bytes::Bytes;
use http::StatusCode;

use super::call::{Change, KeysCall, Written};
use super::directory;
use super::format::{self, Reason};
use super::held_lease::HeldLease;
use super::inheritance::Inheritance;
use super::reach::{Found, Reach, marker};
use super::tree_key::TreeKey;
use crate::cluster::attempt::Failed;
use crate::common::random;
use crate::compat::txn::{
    Responses, exists, is_empty, is_missing, nested, put, read_one, was_changed_after, was_changed_at,
    was_changed_before,
};
use crate::net::grpc::status::Code;
use crate::rt::clock;
use crate::types::keys::CreateInOrderOptions;
use crate::types::value::Value;
use crate::v3::endpoint_attempt::{AttemptError, Result};
use crate::v3::wire::messages::{
    Compare, KeyValue, PutRequest, RangeRequest, RangeResponse, ResponseHeader, TxnRequest,
};
use crate::v3::wire::method;

/// An older revision is not used, so that a name stays close to the store's index, as in v2.
const MAX_SNAPSHOT_AGE: Duration = Duration::from_secs(1);

/// If a set has taken the next name, only the store's next write brings another.
const PAUSE_FOR_TAKEN_NAME: Duration = Duration::from_millis(20);

/// How many tries offer only one name.
const SINGLE_OFFERS: u32 = 3;

/// The pause between those tries is random, and at most so many round trips and so long.
const PAUSE_ROUND_TRIPS: u32 = 4;
const MAX_PAUSE: Duration = Duration::from_millis(200);

/// The round trips that a call must have left for a pause. A distant producer needs its time for the later tries.
const NEEDED_FOR_PAUSE: u32 = 32;

/// Each offer repeats the value, and every member writes all of them to its log.
const MAX_OFFERS: usize = 64;
const MAX_OFFERED_BYTES: usize = 256 << 10;
/// How often an offer and its place in the tree name the directory.
const KEYS_PER_OFFER: usize = 7;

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
    call.refuse_too_deep_to_create(call.tree_key.depth() + 1).await?;
    let reason = if options.dir && options.ttl.is_some() {
        // Only the depth of the name counts.
        directory::reason(call, &call.tree_key.child("0"))?
    } else {
        Reason::Value
    };
    let value = if options.dir { None } else { Some(value) };
    let held = HeldLease::default();
    call.write(options.ttl, reason, &held, |call| Append::new(call, value).run(&held)).await
}

struct Append<'a> {
    call: KeysCall<'a>,
    /// None if the entry is a directory.
    value: Option<&'a Bytes>,
    /// Its source is the queue's marker.
    inheritance: Inheritance,
}

enum Try {
    /// The entry's name is the number after this revision.
    Created {
        header: ResponseHeader,
        after: i64,
        marker_lease: i64,
    },
    Missed {
        header: ResponseHeader,
        marker: Option<KeyValue>,
    },
}

impl<'a> Append<'a> {
    fn new(call: KeysCall<'a>, value: Option<&'a Bytes>) -> Append<'a> {
        Append { call, value, inheritance: Inheritance::new(call.tree_key.directory()) }
    }

    async fn run(mut self, held: &HeldLease) -> Result<Written> {
        let call = self.call;
        // This can take a round trip, which would make the snapshot older.
        call.require_current_server().await?;
        let last = call.state.last_in_order.lock().clone();
        let mut snapshot = match last {
            Some((last, taken_at)) if clock::since(taken_at) < MAX_SNAPSHOT_AGE => last,
            _ => self.fetch_snapshot().await?,
        };
        let mut forecast =
            Forecast::new(self.value.map_or(0, Bytes::len) + KEYS_PER_OFFER * self.child(0).file().len());
        loop {
            let likely = forecast.likely_revisions(snapshot.revision);
            let sent_at = clock::now();
            let result = if !snapshot.has_marker {
                Box::pin(self.create_with_directory(snapshot.revision, held)).await
            } else if likely.is_empty() {
                self.offer_one(&snapshot).await
            } else {
                Box::pin(self.offer_many(&snapshot, likely.clone())).await
            };
            match result {
                Ok(Try::Created { header, after, marker_lease }) => {
                    self.remember(header.revision, marker_lease);
                    return Ok(Written::Change(Change::created("create", header, self.entry(after, 0))));
                }
                Ok(Try::Missed { header, marker }) => {
                    let changed_at = marker.as_ref().map_or(0, |marker| marker.mod_revision);
                    let had_wrong_lease = self.inheritance.learn(marker.as_ref());
                    if changed_at > snapshot.revision {
                        let conflicts = call.notes.conflicts.fetch_add(1, Ordering::Relaxed) + 1;
                        if let Some(pause) = self.pause_after(conflicts, clock::since(sent_at)) {
                            clock::sleep(pause).await;
                            self.call = held.replace_if_aged(self.call).await?;
                            snapshot = self.fetch_snapshot().await?;
                            continue;
                        }
                        forecast.on_conflict(changed_at.saturating_sub(snapshot.revision));
                    } else if header.revision == snapshot.revision && snapshot.witness.is_none() && !had_wrong_lease {
                        call.notes.is_name_taken.store(true, Ordering::Relaxed);
                        clock::sleep(PAUSE_FOR_TAKEN_NAME).await;
                    }
                    snapshot = Snapshot { revision: header.revision, has_marker: marker.is_some(), witness: None };
                }
                // The user may have lost the right to read the other directory.
                Err(AttemptError::Refused(refusal))
                    if refusal.code == Code::PERMISSION_DENIED && snapshot.witness.is_some() =>
                {
                    snapshot = self.fetch_snapshot().await?;
                }
                Err(attempt_error) if !likely.is_empty() && may_take_fewer_offers(&attempt_error) => {
                    forecast.max_revisions = (likely.end - likely.start) / 2;
                }
                Err(attempt_error) => return Err(attempt_error),
            }
        }
    }

    /// Returns None if the next try should offer many names.
    fn pause_after(&self, conflicts: u32, round_trip: Duration) -> Option<Duration> {
        let has_time = self.call.time_left().is_none_or(|left| left > round_trip.saturating_mul(NEEDED_FOR_PAUSE));
        if conflicts >= SINGLE_OFFERS || !has_time {
            return None;
        }
        Some(round_trip.saturating_mul(PAUSE_ROUND_TRIPS).min(MAX_PAUSE).mul_f64(random::generator().f64()))
    }

    async fn fetch_snapshot(&mut self) -> Result<Snapshot> {
        let request = RangeRequest { key: self.marker_key(), ..Default::default() };
        let response: RangeResponse = self.call.attempt.send_auxiliary(method::RANGE, &request).await?;
        let revision = response.header.unwrap_or_default().revision;
        self.inheritance.learn(response.kvs.first());
        Ok(Snapshot { revision, has_marker: !response.kvs.is_empty(), witness: None })
    }

    /// The next create takes the marker to have no lease, unless it reads it.
    fn remember(&self, revision: i64, marker_lease: i64) {
        let snapshot = Snapshot { revision, has_marker: true, witness: Some((self.marker_key(), revision)) };
        *self.call.state.last_in_order.lock() = (marker_lease == 0).then(|| (snapshot, clock::now()));
    }

    async fn create_with_directory(&mut self, mut after: i64, held: &HeldLease) -> Result<Try> {
        let mut reach = Reach::above_parent(self.call, &self.child(after));
        loop {
            let call = self.call;
            reach.rename(self.child(after));
            let (header, response) = reach.send(call, |reach| self.txn_with_directory(after, reach)).await?;
            if response.succeeded {
                return Ok(Try::Created { header, after, marker_lease: reach.inherited_lease() });
            }
            let mut responses = Responses::new(response);
            let marker = responses.read_one()?;
            if marker.is_some() {
                return Ok(Try::Missed { header, marker });
            }
            match reach.examine(&mut responses)? {
                Some(Found::Nothing(store_error)) => return Err(call.refuse(store_error, &header)),
                Some(Found::File(_) | Found::Directory(_)) => return Ok(Try::Missed { header, marker }),
                None => after = header.revision,
            }
            self.call = held.replace_if_aged(call).await?;
        }
    }

    fn txn_with_directory(&self, after: i64, reach: &Reach) -> TxnRequest {
        let mut request = TxnRequest {
            compare: vec![is_missing(self.marker_key()), is_missing(self.child(after).file())],
            success: vec![put(self.entry(after, reach.inherited_lease()))],
            failure: vec![read_one(self.marker_key())],
        };
        request.compare.extend(reach.conditions());
        request.failure.extend(reach.lookup());
        let mut markers = reach.markers();
        // A queue needs its marker even where other keys do without, as in the root.
        if markers.is_empty() {
            markers.push(put(marker(self.call.tree_key, reach.inherited_lease())));
        }
        request.success.extend(markers);
        request
    }

    async fn offer_one(&mut self, snapshot: &Snapshot) -> Result<Try> {
        let request = TxnRequest { failure: vec![read_one(self.marker_key())], ..self.offer_if_unchanged(snapshot) };
        let (header, response) = self.inheritance.send(self.call, request).await?;
        if response.succeeded {
            return Ok(Try::Created {
                header,
                after: snapshot.revision,
                marker_lease: self.inheritance.source_lease(),
            });
        }
        Ok(Try::Missed { header, marker: Responses::new(response).read_one()? })
    }

    async fn offer_many(&mut self, snapshot: &Snapshot, likely: Range<i64>) -> Result<Try> {
        let if_changed = TxnRequest {
            compare: vec![self.inheritance.condition()],
            success: vec![nested(self.offer_tree(likely))],
            failure: Vec::new(),
        };
        let offers = TxnRequest { failure: vec![nested(if_changed)], ..self.offer_if_unchanged(snapshot) };
        let operations = vec![read_one(self.marker_key()), nested(offers)];
        let (header, response) = self.inheritance.send_nested(self.call, operations).await?;
        let mut responses = Responses::new(response);
        let marker = responses.read_one()?;
        if !responses.innermost()?.succeeded {
            return Ok(Try::Missed { header, marker });
        }
        let after = marker.map_or(0, |marker| marker.mod_revision).max(snapshot.revision);
        Ok(Try::Created { header, after, marker_lease: self.inheritance.source_lease() })
    }

    /// A binary search for the marker's revision, with an offer in each leaf.
    fn offer_tree(&self, Range { start, end }: Range<i64>) -> TxnRequest {
        if end - start <= 1 {
            return self.offer(start, vec![was_changed_at(self.marker_key(), start)]);
        }
        let middle = start + (end - start) / 2;
        TxnRequest {
            compare: vec![was_changed_before(self.marker_key(), middle)],
            success: vec![nested(self.offer_tree(start..middle))],
            failure: vec![nested(self.offer_tree(middle..end))],
        }
    }

    fn offer_if_unchanged(&self, snapshot: &Snapshot) -> TxnRequest {
        let revision = snapshot.revision;
        // This is the usual case, and etcd reads the marker again for each comparison.
        if snapshot.witness == Some((self.marker_key(), revision)) {
            return self.offer(revision, vec![was_changed_at(self.marker_key(), revision)]);
        }
        let mut compare = vec![
            was_changed_before(self.marker_key(), revision.saturating_add(1)),
            exists(self.marker_key()),
            self.inheritance.condition(),
        ];
        if let Some((key, changed_at)) = snapshot.witness.clone() {
            compare.push(was_changed_after(key, changed_at.saturating_sub(1)));
        }
        self.offer(revision, compare)
    }

    /// Creates the entry if the comparisons hold and its name is free.
    fn offer(&self, after: i64, mut compare: Vec<Compare>) -> TxnRequest {
        let child = self.child(after);
        compare.push(is_missing(child.file()));
        compare.push(is_empty(child.directory(), child.end()));
        let entry = self.entry(after, self.inheritance.lease());
        let marker = PutRequest { ignore_lease: true, ..marker(self.call.tree_key, 0) };
        TxnRequest { compare, success: vec![put(entry), put(marker)], failure: Vec::new() }
    }

    fn entry(&self, after: i64, inherited_lease: i64) -> PutRequest {
        let child = self.child(after);
        let lease = if self.call.lease != 0 { self.call.lease } else { inherited_lease };
        match self.value {
            Some(value) => PutRequest { key: child.file(), value: value.clone(), lease, ..Default::default() },
            None => marker(&child, lease),
        }
    }

    fn child(&self, after: i64) -> TreeKey {
        self.call.tree_key.child(&format::in_order_name(after.saturating_add(1).cast_unsigned()))
    }

    fn marker_key(&self) -> Bytes {
        self.call.tree_key.directory()
    }
}

/// That holds for a low --max-request-bytes or --max-txn-ops, and for a proxy that has stopped the request for its size.
fn may_take_fewer_offers(attempt_error: &AttemptError) -> bool {
    match attempt_error {
        // This is about the lease.
        AttemptError::Refused(refusal) => refusal.code != Code::NOT_FOUND,
        AttemptError::Failed(Failed::Unknown(error)) => error.http_status() == StatusCode::PAYLOAD_TOO_LARGE,
        _ => false,
    }
}

/// Where the marker will be when the next try arrives.
struct Forecast {
    /// How far the marker was beyond the revision of the last try that met a conflict.
    lead: i64,
    /// How many times the lead the offers cover. Each conflict doubles it, also the first.
    spread: i64,
    max_revisions: i64,
}

impl Forecast {
    fn new(offer_bytes: usize) -> Forecast {
        let offers = (MAX_OFFERED_BYTES / offer_bytes.max(1)).clamp(1, MAX_OFFERS);
        // One offer is for a marker that has not changed.
        let max_revisions = i64::try_from(offers.saturating_sub(1)).unwrap_or(0);
        Forecast { lead: 0, spread: 2, max_revisions }
    }

    fn on_conflict(&mut self, lead: i64) {
        self.lead = lead;
        self.spread = self.spread.saturating_mul(2);
    }

    /// These are all above `newest`. Before the first conflict there are none.
    fn likely_revisions(&self, newest: i64) -> Range<i64> {
        let count = self.lead.saturating_mul(self.spread).min(self.max_revisions);
        let start = newest.saturating_add((self.lead - count / 2).max(1));
        start..start.saturating_add(count)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_offers_surround_the_expected_revision_and_widen_up_to_their_limits() {
        let mut forecast = Forecast::new(200);
        assert!(forecast.likely_revisions(1000).is_empty());
        for (lead, expected) in [(2, 1001..1009), (2, 1001..1017), (100, 1069..1132)] {
            forecast.on_conflict(lead);
            assert_eq!(forecast.likely_revisions(1000), expected);
        }
        assert!(forecast.likely_revisions(i64::MAX).is_empty());
        for (bytes, expected) in [(10_000, 25), (100_000, 1), (1_000_000, 0)] {
            let mut forecast = Forecast::new(bytes);
            forecast.on_conflict(100);
            assert_eq!(forecast.likely_revisions(1000).count(), expected);
        }
    }
}
