//! The remaining time of leases, which v2 shows as the `ttl` and `expiration` of a node. What etcd has not confirmed is
//! marked as a guess: the last known remainder, or else one second.

use std::sync::atomic::Ordering;
use std::time::{Duration, UNIX_EPOCH};

use super::call::KeysCall;
use super::known_leases::{Known, KnownLeases};
use super::lease::{self, is_of_file};
use super::lease_query::{LEASES, LeaseQuery};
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
    has_left_key: bool,
    is_guessed: bool,
    ttl: i64,
    expiration: Expiration,
}

impl Lifetimes {
    pub fn from_known(lease: i64, known: &Known) -> Lifetimes {
        Lifetimes(vec![LeaseLifetime::from_known(lease, known)])
    }

    pub fn guessed(known_leases: &KnownLeases, lease: i64) -> Lifetimes {
        Lifetimes(vec![LeaseLifetime::guess(lease, known_leases.last(lease))])
    }

    /// Takes what holds for each lease, or None to guess.
    pub fn collect(
        known_leases: &KnownLeases,
        leases: impl Iterator<Item = (i64, Option<Known>)>,
    ) -> Result<Lifetimes> {
        let lifetimes = leases.map(|(lease, known)| match known {
            Some(known) => LeaseLifetime::from_known(lease, &known),
            None => LeaseLifetime::guess(lease, known_leases.last(lease)),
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
        Ok(self.merge(lacking))
    }

    /// The lifetimes of the keys of a get. Fails only without memory.
    pub async fn fetch(
        call: KeysCall<'_>,
        header: &ResponseHeader,
        keys: impl Iterator<Item = &KeyValue>,
    ) -> Result<Lifetimes> {
        let known_leases = &call.state.known_leases;
        let leased = keys
            .filter(|key| lease::own(&key.key, key.lease) != 0)
            .map(|key| (key.lease, known_leases.current(key, header)));
        let mut leased = memory::collect(leased, LEASES)?;
        let unknown = leased.iter().filter(|(_, known)| known.is_none()).map(|(lease, _)| *lease);
        let query = LeaseQuery::new(unknown, known_leases, *header)?;
        leased.retain(|(_, known)| known.is_some());
        let asked = Lifetimes::ask(call, query).await?;
        Ok(Lifetimes::collect(known_leases, leased.into_iter())?.merge(asked))
    }

    /// Like `fetch`, for a file that was read without a quorum. The cache of a grpc-proxy can have it from before any number
    /// of refreshes, so its lease counts only if it still has the file.
    pub async fn fetch_for_stale_file(
        call: KeysCall<'_>,
        header: &ResponseHeader,
        file: &KeyValue,
    ) -> Result<Lifetimes> {
        let known_leases = &call.state.known_leases;
        if !is_of_file(file.lease) || known_leases.current(file, header).is_some() {
            return Lifetimes::fetch(call, header, std::iter::once(file)).await;
        }
        let mut query = LeaseQuery::new(std::iter::once(file.lease), known_leases, *header)?;
        query.expect_key(file.key.clone());
        Lifetimes::ask(call, query).await
    }

    async fn ask(call: KeysCall<'_>, query: LeaseQuery<'_>) -> Result<Lifetimes> {
        if query.open_count() > 0 {
            Box::pin(query.ask_until_known(call)).await;
        }
        let lifetimes = Lifetimes::collect(&call.state.known_leases, query.into_answers())?;
        if lifetimes.0.iter().any(|lifetime| lifetime.has_left_key) {
            call.notes.has_outdated_key.store(true, Ordering::Relaxed);
        }
        Ok(lifetimes)
    }

    pub fn contains(&self, lease: i64) -> bool {
        self.find(lease).is_some()
    }

    /// Whether the lease has expired or no longer exists.
    pub fn has_expired(&self, lease: i64) -> bool {
        self.find(lease).is_some_and(|known| known.is_gone)
    }

    pub fn merge(mut self, other: Lifetimes) -> Lifetimes {
        if memory::reserve(&mut self.0, other.0.len(), LEASES).is_ok() {
            self.0.extend(other.0);
            self.0.sort_unstable_by_key(|known| known.lease);
        }
        self
    }

    /// Adds a lease's lifetime to a response. A TTL of 0 means none, so only a key without a lease gets that.
    pub fn add(&self, builder: &mut Builder, lease: i64) -> Result<Lifetime> {
        match self.find(lease) {
            Some(known) if !known.is_guessed => builder.add_lifetime(known.ttl.max(1), Some(known.expiration)),
            _ => self.add_as_guess(builder, lease),
        }
    }

    pub fn add_as_guess(&self, builder: &mut Builder, lease: i64) -> Result<Lifetime> {
        if lease == 0 {
            return Ok(Lifetime::default());
        }
        let guess = self.find(lease).copied().unwrap_or_else(|| LeaseLifetime::guess(lease, None));
        builder.add_guessed_lifetime(guess.ttl.max(1), Some(guess.expiration))
    }

    /// For the previous node of an expiry, which in v2 has only its expiration.
    pub fn add_expired(builder: &mut Builder, lease: i64) -> Result<Lifetime> {
        builder.add_lifetime(0, Some(LeaseLifetime::ending_in(lease, Duration::ZERO).expiration))
    }

    fn find(&self, lease: i64) -> Option<&LeaseLifetime> {
        let position = self.0.binary_search_by_key(&lease, |known| known.lease).ok()?;
        self.0.get(position)
    }
}

impl LeaseLifetime {
    fn from_known(lease: i64, known: &Known) -> LeaseLifetime {
        if known.is_gone || known.is_detached {
            let guess = LeaseLifetime::guess(lease, Some(*known));
            return LeaseLifetime { is_gone: known.is_gone, has_left_key: true, ..guess };
        }
        LeaseLifetime::ending_in(lease, known.remainder())
    }

    fn guess(lease: i64, last: Option<Known>) -> LeaseLifetime {
        let remainder = match last.map(|last| last.remainder()) {
            None | Some(Duration::ZERO) => Duration::from_secs(1),
            Some(remainder) => remainder,
        };
        LeaseLifetime { is_guessed: true, ..LeaseLifetime::ending_in(lease, remainder) }
    }

    fn ending_in(lease: i64, remainder: Duration) -> LeaseLifetime {
        let end = clock::wall_time().duration_since(UNIX_EPOCH).unwrap_or_default().saturating_add(remainder);
        let seconds = |time: Duration| i64::try_from(time.as_secs()).unwrap_or(i64::MAX);
        let ttl = seconds(remainder).saturating_add(i64::from(remainder.subsec_nanos() > 0));
        let nanoseconds = i32::try_from(end.subsec_nanos()).unwrap_or(0);
        let expiration = Expiration { unix_seconds: seconds(end), nanoseconds };
        LeaseLifetime { lease, is_gone: false, has_left_key: false, is_guessed: false, ttl, expiration }
    }
}
