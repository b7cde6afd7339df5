//! The remaining time of leases, which v2 shows as the `ttl` and `expiration` of a node. What etcd has not confirmed is
//! marked as a guess. A program that writes a guess back must not shorten its key's life, so a guess is the whole TTL of
//! the lease, or none if the client has never heard that.

use std::sync::atomic::Ordering;
use std::time::{Duration, UNIX_EPOCH};

use super::call::KeysCall;
use super::format::{self, is_of_file};
use super::known_leases::{Known, KnownLeases};
use super::lease_query::{LEASES, LeaseQuery, Question};
use crate::common::error::Result;
use crate::common::memory;
use crate::rt::clock;
use crate::types::response::{Builder, Expiration, Lifetime};
use crate::v3::wire::messages::{KeyValue, ResponseHeader};

/// The lifetimes of leases, sorted by lease id.
#[derive(Debug, Default)]
pub struct Lifetimes(Vec<LeaseLifetime>);

#[derive(Debug, Clone, Copy)]
struct LeaseLifetime {
    lease: i64,
    /// Only etcd says so, and never an estimate.
    is_gone: bool,
    /// None unless etcd has confirmed it.
    remainder: Option<TimeLeft>,
    /// 0 if the client has never heard it.
    granted_ttl: i64,
}

#[derive(Debug, Clone, Copy)]
struct TimeLeft {
    ttl: i64,
    expiration: Expiration,
}

impl Lifetimes {
    pub fn from_known(lease: i64, known: &Known) -> Lifetimes {
        Lifetimes(vec![LeaseLifetime::from_known(lease, known)])
    }

    pub fn guessed(known_leases: &KnownLeases, lease: i64) -> Lifetimes {
        Lifetimes(vec![LeaseLifetime::guess(lease, known_leases.granted_ttl(lease))])
    }

    /// Takes what holds for each lease, or None to guess.
    pub fn collect(
        known_leases: &KnownLeases,
        leases: impl Iterator<Item = (i64, Option<Known>)>,
    ) -> Result<Lifetimes> {
        let lifetimes = leases.map(|(lease, known)| match known {
            Some(known) => LeaseLifetime::from_known(lease, &known),
            None => LeaseLifetime::guess(lease, known_leases.granted_ttl(lease)),
        });
        let mut lifetimes = memory::collect(lifetimes, LEASES)?;
        lifetimes.sort_unstable_by_key(|lifetime| lifetime.lease);
        Ok(Lifetimes(lifetimes))
    }

    /// Adds those of the leases that it lacks.
    pub fn or(
        self,
        known_leases: &KnownLeases,
        leases: impl Iterator<Item = (i64, Option<Known>)>,
    ) -> Result<Lifetimes> {
        let lacking = Lifetimes::collect(known_leases, leases.filter(|(lease, _)| !self.contains(*lease)))?;
        self.merge(lacking)
    }

    /// The lifetimes of the keys of a get. If the call `requires_ttls`, only those of leases that are gone are guesses.
    pub async fn fetch(
        call: KeysCall<'_>,
        header: &ResponseHeader,
        keys: impl Iterator<Item = &KeyValue>,
    ) -> Result<Lifetimes> {
        if !call.operation.wants_ttls() {
            return Ok(Lifetimes::default());
        }
        let known_leases = &call.state.known_leases;
        let leased = keys.filter(|key| format::own_lease(&key.key, key.lease) != 0);
        let mut leased = memory::collect(leased.map(|key| (key, known_leases.current(key, header))), LEASES)?;
        let questions = leased.iter().filter(|(_, known)| known.is_none()).map(|(key, _)| question_for(call, key));
        let query = LeaseQuery::new(questions, known_leases, *header)?;
        leased.retain(|(_, known)| known.is_some());
        if query.open_count() > 0 {
            Box::pin(query.ask_for_get(call)).await?;
        }
        let asked = Lifetimes::collect(known_leases, query.into_answers())?;
        if call.requires_ttls && asked.0.iter().any(|lifetime| lifetime.is_gone) {
            call.notes.has_outdated_key.store(true, Ordering::Relaxed);
        }
        Lifetimes::collect(known_leases, leased.into_iter().map(|(key, known)| (key.lease, known)))?.merge(asked)
    }

    pub fn contains(&self, lease: i64) -> bool {
        self.find(lease).is_some()
    }

    /// Whether the lease has expired or no longer exists.
    pub fn has_expired(&self, lease: i64) -> bool {
        self.find(lease).is_some_and(|known| known.is_gone)
    }

    pub fn merge(mut self, other: Lifetimes) -> Result<Lifetimes> {
        memory::reserve(&mut self.0, other.0.len(), LEASES)?;
        self.0.extend(other.0);
        self.0.sort_unstable_by_key(|known| known.lease);
        Ok(self)
    }

    /// Adds a lease's lifetime to a response. A TTL of 0 means none, so a true one is at least 1.
    pub fn add(&self, builder: &mut Builder, lease: i64) -> Result<Lifetime> {
        match self.find(lease).and_then(|known| known.remainder) {
            Some(left) => builder.add_lifetime(left.ttl.max(1), Some(left.expiration)),
            None => self.add_as_guess(builder, lease),
        }
    }

    pub fn add_as_guess(&self, builder: &mut Builder, lease: i64) -> Result<Lifetime> {
        if lease == 0 {
            return Ok(Lifetime::default());
        }
        let granted_ttl = self.find(lease).map_or(0, |known| known.granted_ttl);
        let Ok(seconds @ 1..) = u64::try_from(granted_ttl) else { return builder.add_guessed_lifetime(0, None) };
        let whole = TimeLeft::from_now(Duration::from_secs(seconds));
        builder.add_guessed_lifetime(whole.ttl, Some(whole.expiration))
    }

    /// For the previous node of an expiry, which in v2 has only its expiration.
    pub fn add_expired(builder: &mut Builder) -> Result<Lifetime> {
        builder.add_lifetime(0, Some(TimeLeft::from_now(Duration::ZERO).expiration))
    }

    fn find(&self, lease: i64) -> Option<&LeaseLifetime> {
        let position = self.0.binary_search_by_key(&lease, |known| known.lease).ok()?;
        self.0.get(position)
    }
}

/// A lagging member or the cache of a grpc-proxy can have a file from before any number of refreshes. Its lease may be on
/// another key by now, so it counts only if it still has the file.
fn question_for(call: KeysCall<'_>, key: &KeyValue) -> Question {
    if call.requires_ttls || !is_of_file(key.lease) {
        return Question::about(key.lease);
    }
    Question { lease: key.lease, expected_key: Some(key.key.clone()) }
}

impl LeaseLifetime {
    fn from_known(lease: i64, known: &Known) -> LeaseLifetime {
        let guess = LeaseLifetime::guess(lease, known.granted_ttl);
        if known.is_gone || known.is_detached {
            return LeaseLifetime { is_gone: known.is_gone, ..guess };
        }
        LeaseLifetime { remainder: Some(TimeLeft::from_now(known.remainder())), ..guess }
    }

    fn guess(lease: i64, granted_ttl: i64) -> LeaseLifetime {
        LeaseLifetime { lease, is_gone: false, remainder: None, granted_ttl }
    }
}

impl TimeLeft {
    fn from_now(remainder: Duration) -> TimeLeft {
        let end = clock::wall_time().duration_since(UNIX_EPOCH).unwrap_or_default().saturating_add(remainder);
        let seconds = |time: Duration| i64::try_from(time.as_secs()).unwrap_or(i64::MAX);
        let ttl = seconds(remainder).saturating_add(i64::from(remainder.subsec_nanos() > 0));
        let nanoseconds = i32::try_from(end.subsec_nanos()).unwrap_or(0);
        TimeLeft { ttl, expiration: Expiration { unix_seconds: seconds(end), nanoseconds } }
    }
}
