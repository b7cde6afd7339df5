//! The life of a key's lease: where a write gets it, and what becomes of it when its key is overwritten or deleted.
//!
//! Every write with a TTL takes an empty lease. Once it is on a key it is nobody's, and the client whose write detaches it
//! is the only one that may revoke or reuse it. A detached lease waits in a list, until it is reused or is past both
//! `KEPT_COUNT` and `KEPT_TIME`. Later writes then revoke it. It is revoked at once unless one of these holds:
//!
//! - Its key was deleted. A watcher tells that from an expiry by the lease being alive.
//! - Its key was refreshed. Whoever has just read the key asks this lease for the TTL.
//! - It was a directory's. Watchers ask it about the deletes in that directory. It is never reused.
//! - This client will probably want one like it. A heartbeat then costs etcd one proposal and not three.
//!
//! Closing spares the signs of deletes, which include every former lease of a directory. It revokes the others in the list.
//!
//! A lease is reused only in the term of its grant. A former leader that wakes up revokes the leases that it knows and
//! takes for expired, however often its successor has renewed them.

use std::collections::VecDeque;
use std::pin::pin;
use std::time::{Duration, Instant};

use super::call::{Change, KeysCall};
use super::format::{self, Reason, is_ours};
use super::known_leases::Known;
use super::lease::{self, Grant, Lease};
use super::lifetimes::Lifetimes;
use crate::common::error::{Effect, Error};
use crate::common::mutex::Mutex;
use crate::common::status::Status;
use crate::compat::txn::{Responses, put, read_key, was_changed_at};
use crate::net::deadline::{Budget, MAX_SHARE};
use crate::rt::clock;
use crate::rt::future::{First, first};
use crate::types::keys::Ttl;
use crate::v3::endpoint_attempt::{AttemptError, EndpointAttempt, Result};
use crate::v3::lease::is_proven;
use crate::v3::watch::commits::Moment;
use crate::v3::wire::messages::{KeyValue, PutRequest, TxnRequest};

/// A watcher that is behind by more than both of these takes a delete for an expiry.
pub const KEPT_COUNT: usize = 1024;
const KEPT_TIME: Duration = Duration::from_secs(60);

/// Each write revokes more surplus leases than it can add. Of concurrent writes, one also works off a backlog.
const REVOKES_PER_WRITE: usize = 2;
const REVOKES_OF_BACKLOG: usize = 32;

/// A grpc-proxy passes renewals on only twice a second, or not at all. If one of the two requests for a used lease takes
/// this much longer than the other, new leases are granted for `PAUSE`.
const MAX_LAG: Duration = Duration::from_millis(100);
const PAUSE: Duration = Duration::from_secs(60);

/// How long a write that has been applied waits to hear about the lease that it has detached.
const PATIENCE_AFTER_WRITE: Duration = Duration::from_millis(500);

#[derive(Default)]
pub struct LeasePool(Mutex<List>);

#[derive(Default)]
struct List {
    /// Oldest first.
    detached: VecDeque<Detached>,
    /// Those of a deleted tree that are too many to keep.
    excess: Vec<i64>,
    reuse_paused_until: Option<Instant>,
    backlog_swept_at: Option<Instant>,
}

struct Detached {
    id: i64,
    /// None if it must not be reused.
    grant: Option<Grant>,
    /// Whether a key may have been deleted from it.
    shows_delete: bool,
    since: Instant,
    /// What it had left at that time, or `Duration::MAX` if that is unknown.
    remainder: Duration,
}

impl Detached {
    fn new(id: i64, grant: Option<Grant>, remainder: Duration) -> Detached {
        let shows_delete = grant.is_some_and(|grant| grant.shows_delete);
        Detached { id, grant: grant.filter(|_| format::is_of_file(id)), shows_delete, since: clock::now(), remainder }
    }

    fn not_for_reuse(id: i64, grant: Grant) -> Detached {
        Detached { grant: None, ..Detached::new(id, Some(grant), Duration::MAX) }
    }

    fn is_alive(&self, now: Instant) -> bool {
        now.saturating_duration_since(self.since) < self.remainder
    }
}

impl List {
    fn add(&mut self, lease: Detached) {
        // Without memory, the lease is left to expire.
        if is_ours(lease.id) && self.detached.try_reserve(1).is_ok() {
            self.detached.push_back(lease);
        }
    }

    fn is_reuse_paused(&self) -> bool {
        self.reuse_paused_until.is_some_and(|until| clock::now() < until)
    }

    /// Takes the newest that fits, so that those of a past burst become surplus.
    fn take_reusable(&mut self, ttl: Ttl, reason: Reason) -> Option<(i64, Grant)> {
        if self.is_reuse_paused() {
            return None;
        }
        let now = clock::now();
        let fits = |lease: &Detached| {
            lease.grant.is_some_and(|grant| grant.ttl == ttl) && Reason::of(lease.id) == reason && lease.is_alive(now)
        };
        let newer = self.detached.iter().rev().take(KEPT_COUNT).position(fits)?;
        let lease = self.detached.remove(self.detached.len() - 1 - newer)?;
        Some((lease.id, lease.grant?))
    }

    fn take_surplus(&mut self) -> Option<i64> {
        let now = clock::now();
        while self.detached.len() > KEPT_COUNT && self.detached.front()?.since + KEPT_TIME <= now {
            let oldest = self.detached.pop_front()?;
            if oldest.is_alive(now) {
                return Some(oldest.id);
            }
        }
        None
    }

    fn end_term(&mut self, term: u64) {
        for lease in &mut self.detached {
            lease.grant.take_if(|grant| grant.term == term);
        }
    }
}

impl LeasePool {
    /// Returns a lease without keys whose TTL has just begun.
    pub async fn take(&self, call: KeysCall<'_>, ttl: Ttl, reason: Reason) -> Result<Lease> {
        let lease = match self.reuse(call.attempt, ttl, reason).await {
            Some(lease) => lease,
            None => lease::grant(call.attempt, ttl, reason).await?,
        };
        // Another thread can detach it before this write has its response.
        call.state.known_leases.remember(lease.id, lease.time_left.with_grant(lease.grant));
        Ok(lease)
    }

    async fn reuse(&self, attempt: EndpointAttempt<'_>, ttl: Ttl, reason: Reason) -> Option<Lease> {
        let (id, grant) = self.0.lock().take_reusable(ttl, reason)?;
        let asked_at = Moment::now();
        // Another program may have attached keys to it.
        let mut asking = pin!(lease::describe(attempt, id));
        // If the renewal were resent, its first copy could arrive later, and prolong the lease's next key.
        let budget = &Budget { caller_resends: true, ..*attempt.budget };
        let mut renewing = pin!(lease::renew(EndpointAttempt { budget, ..attempt }, id));
        let (renewed, answer) = match first(renewing.as_mut(), asking.as_mut()).await {
            First::Left(renewed) => (Ok(renewed), clock::timeout(MAX_LAG, asking).await),
            First::Right(answer) => (clock::timeout(MAX_LAG, renewing).await, Ok(answer)),
        };
        let mut list = self.0.lock();
        if is_unserved(renewed.as_ref().ok()) || is_unserved(answer.as_ref().ok()) {
            list.reuse_paused_until = Some(clock::now() + PAUSE);
        }
        let (Ok(Ok(renewed)), Ok(Ok(answer))) = (renewed, answer) else {
            list.add(Detached::not_for_reuse(id, grant));
            return None;
        };
        let header = renewed.header.unwrap_or_default();
        if header.raft_term != grant.term {
            list.end_term(grant.term);
            list.add(Detached::not_for_reuse(id, grant));
            return None;
        }
        let is_usable = renewed.ttl > 0 && answer.keys.is_empty();
        is_usable.then(|| Lease { id, time_left: Known::new(renewed.ttl, asked_at), header, grant, is_reused: true })
    }

    /// Takes back a lease that is certainly on no key, and that no request under way can attach.
    pub fn give_back(&self, attempt: EndpointAttempt<'_>, lease: Lease) {
        if lease.is_reused {
            self.0.lock().add(Detached::new(lease.id, Some(lease.grant), lease.time_left.remainder()));
        } else {
            lease::spawn_revoke(attempt, lease.id);
        }
    }

    /// Takes back the lease of a write that has succeeded without it. A heartbeat wants one like it again.
    pub fn on_unneeded(&self, attempt: EndpointAttempt<'_>, lease: Lease) {
        if Reason::of(lease.id) == Reason::Refresh && !self.0.lock().is_reuse_paused() {
            self.0.lock().add(Detached::new(lease.id, Some(lease.grant), lease.time_left.remainder()));
        } else {
            self.give_back(attempt, lease);
        }
    }

    /// Settles the leases of a write that was applied, and returns their lifetimes. `attached` is that of the new node.
    pub async fn on_written(
        &self,
        call: KeysCall<'_>,
        change: &mut Change,
        attached: Option<Lease>,
    ) -> Result<Lifetimes> {
        let mut lifetimes = Lifetimes::default();
        if let Some(mut lease) = attached {
            // A directory's lease is new, and stays with it through later terms anyway.
            if format::is_of_file(lease.id) && !is_proven(&lease.header, &change.header) {
                lease = Box::pin(self.on_leader_changed(call, change, lease)).await?;
            }
            call.state.known_leases.remember(lease.id, lease.time_left.as_of(&change.header));
            lifetimes = Lifetimes::from_known(lease.id, &lease.time_left);
        }
        if let Some(previous) = &change.previous
            && format::own_lease(&previous.key, previous.lease) != 0
            && previous.lease != change.node.lease
            && (is_ours(previous.lease) || call.wants_nodes())
        {
            let next_ttl = attached.map(|lease| lease.grant.ttl);
            lifetimes = lifetimes.merge(Box::pin(self.on_detached(call, change, previous, next_ttl)).await)?;
        }
        self.revoke_surplus(call);
        Ok(lifetimes)
    }

    /// For a key that was written in a later term than its lease began in. Returns the lease that it has in the end.
    async fn on_leader_changed(&self, call: KeysCall<'_>, change: &mut Change, lease: Lease) -> Result<Lease> {
        self.0.lock().end_term(lease.grant.term);
        match call.after_write(MAX_SHARE, self.move_to_new_lease(call, change, lease)).await {
            Some(Ok(Some(lease))) => Ok(lease),
            // No leader counts the TTL of a new lease from before its grant.
            _ if !lease.is_reused => Ok(lease),
            _ => {
                let url = call.attempt.endpoint.url();
                let text =
                    format!("the key was written at {url}, but the new leader has not confirmed its TTL; refresh it");
                Err(Error::new(Status::Timeout, text).at(url).into())
            }
        }
    }

    /// Refreshes the key, unless it has changed. Returns None if it may have expired too early.
    async fn move_to_new_lease(&self, call: KeysCall<'_>, change: &mut Change, old: Lease) -> Result<Option<Lease>> {
        let new = lease::grant(call.attempt, old.grant.ttl, Reason::Refresh).await?;
        let key = change.node.key.clone();
        let request = TxnRequest {
            compare: vec![was_changed_at(key.clone(), change.node.mod_revision)],
            success: vec![put(PutRequest {
                key: key.clone(),
                lease: new.id,
                ignore_value: true,
                ..Default::default()
            })],
            failure: vec![read_key(key)],
        };
        let (header, response) = KeysCall { effect: Effect::OneShotWrite, ..call }.send_txn(&request).await?;
        if !response.succeeded {
            self.give_back(call.attempt, new);
            let now = Responses::new(response).read_one()?;
            if now.is_some_and(|now| now.create_revision == change.node.create_revision) {
                return Ok(Some(old));
            }
            let was_deleted = lease::describe(call.attempt, old.id).await?.ttl >= 0;
            return Ok(was_deleted.then_some(old));
        }
        self.0.lock().add(Detached::not_for_reuse(old.id, old.grant));
        change.header = header;
        change.node.mod_revision = header.revision;
        change.node.lease = new.id;
        Ok(Some(new))
    }

    /// Keeps or revokes the lease of the previous node, and returns what it had left.
    async fn on_detached(
        &self,
        call: KeysCall<'_>,
        change: &Change,
        previous: &KeyValue,
        next_ttl: Option<Ttl>,
    ) -> Lifetimes {
        let id = previous.lease;
        let known_leases = &call.state.known_leases;
        let mut grant = known_leases.grant(id);
        if change.was_removed {
            grant = grant.map(Grant::after_delete);
        }
        // Any client may have deleted a key from a directory's lease.
        let shows_delete =
            change.was_removed || format::is_of_directory(id) || grant.is_some_and(|grant| grant.shows_delete);
        let is_wanted = grant.is_some_and(|grant| Some(grant.ttl) == next_ttl) && !self.0.lock().is_reuse_paused();
        let was_refreshed = format::is_refreshed(change.node.lease, Some(id));
        let is_kept = shows_delete || was_refreshed || is_wanted;
        let keep = |remainder| self.0.lock().add(Detached { shows_delete, ..Detached::new(id, grant, remainder) });
        if is_kept && let Some(known) = known_leases.current(previous, &change.header) {
            keep(known.remainder());
            return Lifetimes::from_known(id, &known);
        }
        let asked_at = Moment::now();
        let asking = lease::describe(call.attempt, id);
        let Some(Ok(answer)) = call.after_write(PATIENCE_AFTER_WRITE, asking).await else {
            keep(Duration::MAX);
            return Lifetimes::guessed(known_leases, id);
        };
        let known = known_leases.interpret(id, &answer, asked_at);
        if lease::is_unused(&answer) {
            if is_kept {
                keep(known.remainder());
            } else {
                lease::spawn_revoke(call.attempt, id);
            }
        }
        Lifetimes::from_known(id, &known)
    }

    /// `remainder` is what the lease has left, or `Duration::MAX` if that is unknown.
    pub fn keep_as_sign_of_delete(&self, id: i64, grant: Option<Grant>, remainder: Duration) {
        self.0.lock().add(Detached { shows_delete: true, ..Detached::new(id, grant, remainder) });
    }

    /// For a lease of a deleted tree that is not kept. Without memory, it is left to expire.
    pub fn add_excess(&self, id: i64) {
        let excess = &mut self.0.lock().excess;
        if excess.try_reserve(1).is_ok() {
            excess.push(id);
        }
    }

    /// Takes at most `count` leases that are in excess, or have been kept for long enough.
    pub fn take_surplus(&self, count: usize) -> Vec<i64> {
        let mut list = self.0.lock();
        std::iter::from_fn(|| list.excess.pop().or_else(|| list.take_surplus())).take(count).collect()
    }

    /// For a client that closes. Returns the leases that are not kept as the sign of a delete.
    pub fn take_unwanted(&self) -> Vec<i64> {
        let now = clock::now();
        let mut list = self.0.lock();
        let mut unwanted = std::mem::take(&mut list.excess);
        let detached = list.detached.drain(..).filter(|lease| !lease.shows_delete && lease.is_alive(now));
        unwanted.extend(detached.map(|lease| lease.id));
        unwanted
    }

    fn revoke_surplus(&self, call: KeysCall<'_>) {
        let mut list = self.0.lock();
        let mut count = REVOKES_PER_WRITE;
        if list.backlog_swept_at.is_none_or(|swept_at| swept_at <= call.notes.started) {
            list.backlog_swept_at = Some(clock::now());
            count = REVOKES_OF_BACKLOG;
        }
        drop(list);
        for id in self.take_surplus(count) {
            lease::spawn_revoke_if_empty(call.attempt, id);
        }
    }
}

/// Whether the endpoint holds such requests back or bars them, which lasts longer than an outage. None stands for a lag.
fn is_unserved<T>(response: Option<&Result<T>>) -> bool {
    response.is_none_or(|result| result.as_ref().is_err_and(AttemptError::is_method_barred))
}
