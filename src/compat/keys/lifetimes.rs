//! The remaining time of leases, which v2 shows as the `ttl` and `expiration` of a node. Only the leader knows it, so a
//! lookup never fails a call: what cannot be had soon is the last known remainder, or else one second.

use std::collections::{HashMap, HashSet};
use std::pin::pin;
use std::time::{Duration, UNIX_EPOCH};

use super::call::KeysCall;
use super::known_leases::{Known, KnownLeases};
use super::lease::{Lease, release};
use crate::common::mutex::Mutex;
use crate::common::{error, memory};
use crate::net::deadline::{Budget, MAX_SHARE, MIN_RETRY_TIME};
use crate::rt::future::BoxFuture;
use crate::rt::{clock, future};
use crate::types::response::{Builder, Expiration, Lifetime};
use crate::v3::endpoint_attempt::{EndpointAttempt, Result};
use crate::v3::watch::commits::Moment;
use crate::v3::wire::messages::{KeyValue, LeaseTimeToLiveRequest, LeaseTimeToLiveResponse, ResponseHeader};
use crate::v3::wire::method;

/// etcd reports one lease per request. This many requests run concurrently, which the usual limits on streams allow.
const MAX_CONCURRENT: usize = 96;

/// How long a write that has been applied waits for the lookup of its previous node.
const PATIENCE_AFTER_WRITE: Duration = Duration::from_millis(500);

const LEASES: &str = "the leases of an answer";

/// The lifetimes of leases, sorted by lease id.
#[derive(Debug, Default)]
pub struct Lifetimes(Vec<LeaseLifetime>);

#[derive(Debug, Clone, Copy)]
struct LeaseLifetime {
    lease: i64,
    /// Only etcd says so, and never an estimate.
    is_gone: bool,
    ttl: i64,
    expiration: Expiration,
}

impl Lifetimes {
    /// The lifetime of a lease that was just granted.
    pub fn from_granted(lease: Lease) -> Lifetimes {
        Lifetimes(vec![LeaseLifetime::new(lease.id, lease.ttl)])
    }

    pub fn from_known(lease: i64, known: &Known) -> Lifetimes {
        Lifetimes(vec![LeaseLifetime::from_known(lease, known)])
    }

    pub fn contains(&self, lease: i64) -> bool {
        self.find(lease).is_some()
    }

    /// Whether the lease has expired or no longer exists.
    pub fn has_expired(&self, lease: i64) -> bool {
        self.find(lease).is_some_and(|known| known.is_gone)
    }

    /// Fetches those lifetimes of these keys that are not known, for as long as answers keep coming. Fails only without memory.
    pub async fn fetch(
        call: KeysCall<'_>,
        header: &ResponseHeader,
        keys: impl Iterator<Item = &KeyValue>,
    ) -> Result<Lifetimes> {
        let known = &call.state.known_leases;
        let leased = keys.filter(|key| key.lease != 0).map(|key| (key.lease, known.current(key, header)));
        let leased = memory::collect(leased, LEASES)?;
        let query = LeaseQuery::new(leased.iter().filter(|(_, known)| known.is_none()).map(|(lease, _)| *lease))?;
        if !query.is_complete() {
            Box::pin(query.ask_while_answered(call.attempt)).await;
        }
        let unchanged = leased.into_iter().filter_map(|(lease, known)| Some(LeaseLifetime::from_known(lease, &known?)));
        Ok(query.finish(known, header).merge(Lifetimes(memory::collect(unchanged, LEASES)?)))
    }

    /// Fetches the lifetime of the lease that a key had until just now, and releases that lease.
    pub async fn fetch_and_release(call: KeysCall<'_>, lease: i64, was_deleted: bool) -> Lifetimes {
        let request = LeaseTimeToLiveRequest { id: lease, keys: true };
        let asking = call.attempt.send_auxiliary(method::LEASE_TIME_TO_LIVE, &request);
        let Ok(Ok(response)) = clock::timeout(PATIENCE_AFTER_WRITE.min(half_of_time_left(call.attempt)), asking).await
        else {
            return Lifetimes::default().with_estimates(&call.state.known_leases, std::iter::once(lease));
        };
        release(call.attempt, &call.state.spare_leases, &response, was_deleted);
        Lifetimes(vec![LeaseLifetime::from_response(lease, &response)])
    }

    /// Adds the last known remainder of those leases that it lacks.
    pub fn with_estimates(self, known: &KnownLeases, leases: impl Iterator<Item = i64>) -> Lifetimes {
        let estimates =
            leases.filter(|lease| !self.contains(*lease)).filter_map(|lease| LeaseLifetime::estimate(known, lease));
        let estimates = memory::collect(estimates, LEASES).unwrap_or_default();
        self.merge(Lifetimes(estimates))
    }

    pub fn merge(mut self, other: Lifetimes) -> Lifetimes {
        if memory::reserve(&mut self.0, other.0.len(), LEASES).is_ok() {
            self.0.extend(other.0);
            self.0.sort_unstable_by_key(|known| known.lease);
        }
        self
    }

    /// Adds a lease's lifetime to a response. A TTL of 0 means none, so only a key without a lease gets that.
    pub fn add(&self, builder: &mut Builder, lease: i64) -> error::Result<Lifetime> {
        if lease == 0 {
            return Ok(Lifetime::default());
        }
        let known = self.find(lease).copied().unwrap_or_else(|| LeaseLifetime::new(lease, 1));
        builder.add_lifetime(known.ttl.max(1), Some(known.expiration))
    }

    /// For the previous node of an expiry, which in v2 has only its expiration.
    pub fn add_expired(builder: &mut Builder, lease: i64) -> error::Result<Lifetime> {
        builder.add_lifetime(0, Some(LeaseLifetime::new(lease, 0).expiration))
    }

    fn find(&self, lease: i64) -> Option<&LeaseLifetime> {
        let position = self.0.binary_search_by_key(&lease, |known| known.lease).ok()?;
        self.0.get(position)
    }
}

impl LeaseLifetime {
    /// etcd rounds the TTL down and v2 rounds it up. An expired lease, whose keys are about to be removed, has -1.
    fn from_response(lease: i64, response: &LeaseTimeToLiveResponse) -> LeaseLifetime {
        let ttl = if response.ttl < 0 { 0 } else { response.ttl.saturating_add(1).min(response.granted_ttl) };
        LeaseLifetime::new(lease, ttl)
    }

    fn estimate(known: &KnownLeases, lease: i64) -> Option<LeaseLifetime> {
        known.last(lease).map(|known| LeaseLifetime::from_known(lease, &known))
    }

    fn from_known(lease: i64, known: &Known) -> LeaseLifetime {
        match known.remainder() {
            Duration::ZERO => LeaseLifetime::new(lease, 1),
            remainder => LeaseLifetime::ending_in(lease, remainder),
        }
    }

    fn new(lease: i64, ttl: i64) -> LeaseLifetime {
        LeaseLifetime::ending_in(lease, Duration::from_secs(u64::try_from(ttl).unwrap_or(0)))
    }

    fn ending_in(lease: i64, remainder: Duration) -> LeaseLifetime {
        let end = clock::wall_time().duration_since(UNIX_EPOCH).unwrap_or_default().saturating_add(remainder);
        let seconds = |time: Duration| i64::try_from(time.as_secs()).unwrap_or(i64::MAX);
        let ttl = seconds(remainder).saturating_add(i64::from(remainder.subsec_nanos() > 0));
        let (unix_seconds, nanoseconds) = (seconds(end), i32::try_from(end.subsec_nanos()).unwrap_or(0));
        LeaseLifetime { lease, is_gone: ttl == 0, ttl, expiration: Expiration { unix_seconds, nanoseconds } }
    }
}

/// The questions for some leases. It keeps the answers that it has when it fails or is cancelled.
pub struct LeaseQuery {
    /// In the order in which they are asked for.
    leases: Vec<i64>,
    /// Each with the time of its arrival.
    answers: Mutex<HashMap<i64, (LeaseLifetime, Moment)>>,
}

impl LeaseQuery {
    pub fn new(leases: impl Iterator<Item = i64>) -> error::Result<LeaseQuery> {
        let mut leases = memory::collect(leases.filter(|lease| *lease != 0), LEASES)?;
        let (mut seen, mut answers) = (HashSet::new(), HashMap::new());
        let has_room = seen.try_reserve(leases.len()).and_then(|()| answers.try_reserve(leases.len())).is_ok();
        leases.retain(|lease| has_room && seen.insert(*lease));
        Ok(LeaseQuery { leases, answers: Mutex::new(answers) })
    }

    pub fn is_complete(&self) -> bool {
        self.answers.lock().len() == self.leases.len()
    }

    /// Asks for the leases that have no answer yet.
    #[inline(never)]
    pub fn ask<'a>(&'a self, attempt: EndpointAttempt<'a>) -> BoxFuture<'a, Result<()>> {
        Box::pin(async move {
            let open = (0..self.leases.len()).map(|position| self.ask_for(attempt, position));
            future::join_bounded(open, MAX_CONCURRENT, Vec::new()).await.map(drop)
        })
    }

    async fn ask_for(&self, attempt: EndpointAttempt<'_>, position: usize) -> Result<()> {
        let Some(&id) = self.leases.get(position).filter(|id| !self.answers.lock().contains_key(id)) else {
            return Ok(());
        };
        let response =
            attempt.send_auxiliary(method::LEASE_TIME_TO_LIVE, &LeaseTimeToLiveRequest { id, keys: false }).await?;
        self.answers.lock().insert(id, (LeaseLifetime::from_response(id, &response), Moment::now()));
        Ok(())
    }

    async fn ask_while_answered(&self, attempt: EndpointAttempt<'_>) {
        let budget = Budget { needs_leader: true, ..*attempt.budget };
        let mut asking = pin!(self.ask(EndpointAttempt { budget: &budget, ..attempt }));
        // A little of the time is left for the response.
        let shortest = (half_of_time_left(attempt) / 10).min(MIN_RETRY_TIME);
        loop {
            let (answered, wait) = (self.answers.lock().len(), half_of_time_left(attempt).min(MAX_SHARE));
            if wait <= shortest {
                return;
            }
            // The call has its data, so a second copy of it at another member would gain nothing.
            attempt.progress.set_due_at(clock::read() + 2 * wait);
            if clock::timeout(wait, asking.as_mut()).await.is_ok() || self.answers.lock().len() == answered {
                return;
            }
        }
    }

    /// Returns the answers, and estimates for the rest. `header` is from before the questions.
    pub fn finish(self, known: &KnownLeases, header: &ResponseHeader) -> Lifetimes {
        // The key had its lease when it was read, though a later write may have revoked that.
        let as_it_was = |answer: LeaseLifetime| match answer.is_gone {
            true => LeaseLifetime { is_gone: true, ..LeaseLifetime::estimate(known, answer.lease).unwrap_or(answer) },
            false => answer,
        };
        let answers = self.answers.into_inner();
        let answers = self.leases.iter().filter_map(|lease| answers.get(lease).copied());
        let answers = answers.map(|(answer, heard_at)| {
            let answer = as_it_was(answer);
            known.remember(answer.lease, Known::new(answer.ttl, heard_at, header));
            answer
        });
        let mut answers = memory::collect(answers, LEASES).unwrap_or_default();
        answers.sort_unstable_by_key(|answer| answer.lease);
        Lifetimes(answers).with_estimates(known, self.leases.into_iter())
    }
}

pub fn half_of_time_left(attempt: EndpointAttempt<'_>) -> Duration {
    attempt.budget.deadline.map_or(Duration::MAX, |deadline| deadline.saturating_duration_since(clock::read()) / 2)
}
