//! A client's receipts, what their values mean, and their leases.
//!
//! No lease is renewed, so receipts need no thread. A busy client takes a new lease at intervals, and each write moves
//! its receipt there. The receipts that a burst has left idle expire with their old lease.

use std::pin::pin;
use std::time::{Duration, Instant};

use bytes::Bytes;
use tokio::sync::Notify;

use crate::common::mutex::Mutex;
use crate::rt::clock;
use crate::rt::future::first;
use crate::v3::wire::messages::KeyValue;

pub const LEASE_TTL: Duration = Duration::from_secs(60);

/// Writes get a new lease after this time.
const LEASE_USE: Duration = Duration::from_secs(10);

/// A receipt on an older lease is not used again. So each write has at least 40 s to learn its outcome.
const MAX_LEASE_AGE: Duration = Duration::from_secs(20);

/// How long writes wait for the grant of another, which may have no deadline and hang at a silent member. Then one of
/// them asks too.
const MAX_GRANT_WAIT: Duration = Duration::from_secs(1);

/// In place of the branches: the write with this number has not run, and no longer can.
pub const NO_BRANCH: &str = "-";

#[derive(Default)]
pub struct Receipts {
    state: Mutex<State>,
    grant_ended: Notify,
}

#[derive(Default)]
struct State {
    /// Those that may still exist, the newest last.
    leases: Vec<Lease>,
    /// A stack, so that surplus ones stay unused.
    idle: Vec<Receipt>,
    /// Of the newest grant, while that is in progress.
    grant_overdue_at: Option<Instant>,
}

/// Lets concurrent writes share one lease.
pub(super) enum SharedLease<'a> {
    Granted(i64),
    /// The caller asks for it, and the others wait until this is dropped.
    ToGrant(GrantGuard<'a>),
}

pub(super) struct GrantGuard<'a> {
    pool: &'a Receipts,
    overdue_at: Instant,
}

impl Drop for GrantGuard<'_> {
    fn drop(&mut self) {
        self.pool.state.lock().grant_overdue_at.take_if(|newest| *newest == self.overdue_at);
        self.pool.grant_ended.notify_waiters();
    }
}

struct Lease {
    id: i64,
    /// The uptime before its grant was sent.
    asked_at: Duration,
}

impl Lease {
    fn is_younger_than(&self, age: Duration) -> bool {
        clock::uptime() < self.asked_at + age
    }
}

/// A receipt as the client saw it last.
#[derive(Clone)]
pub struct Receipt {
    /// With the namespace.
    pub key: Bytes,
    pub create_revision: i64,
    pub mod_revision: i64,
    pub lease: i64,
    /// The number of the write that has it now.
    pub number: u64,
}

/// What a receipt in the store says about the write that has it.
#[derive(Debug, PartialEq, Eq)]
pub enum Reading {
    /// It ran at this revision, and took these branches: `t` for then and `e` for else, the outermost first.
    Ran { revision: i64, branches: Bytes },
    /// It has not run, and no copy that was sent so far can.
    Blocked,
    /// The receipt has expired or was deleted, or the cluster was restored.
    Lost,
}

impl Receipt {
    pub fn value(&self, branches: &str) -> Bytes {
        format!("{} {branches}", self.number).into()
    }

    /// Interprets a receipt that has not met the expectation, and expects that one from now on.
    pub fn read(&mut self, found: Option<&KeyValue>) -> Reading {
        let is_later =
            |found: &&KeyValue| found.create_revision == self.create_revision && found.mod_revision > self.mod_revision;
        let Some(found) = found.filter(is_later) else { return Reading::Lost };
        let Some((number, branches)) = parse(&found.value).filter(|(number, _)| *number <= self.number) else {
            return Reading::Lost;
        };
        (self.mod_revision, self.lease) = (found.mod_revision, found.lease);
        // A lower number is that of a late write, whose call has given up.
        if number < self.number || branches == NO_BRANCH {
            return Reading::Blocked;
        }
        Reading::Ran { revision: found.mod_revision, branches: found.value.slice_ref(branches.as_bytes()) }
    }
}

fn parse(value: &[u8]) -> Option<(u64, &str)> {
    let (number, branches) = str::from_utf8(value).ok()?.split_once(' ')?;
    Some((number.parse().ok()?, branches))
}

impl State {
    fn current_lease(&self) -> Option<i64> {
        self.leases.last().filter(|lease| lease.is_younger_than(LEASE_USE)).map(|lease| lease.id)
    }
}

impl Receipts {
    /// The lease for the next write, unless a new one is due.
    pub(super) fn current_lease(&self) -> Option<i64> {
        self.state.lock().current_lease()
    }

    /// Waits while another write asks for the lease that is due.
    pub(super) async fn shared_lease(&self) -> SharedLease<'_> {
        loop {
            let grant_ended = pin!(self.grant_ended.notified());
            let overdue_at = {
                let (mut state, now) = (self.state.lock(), clock::now());
                match (state.current_lease(), state.grant_overdue_at) {
                    (Some(lease), _) => return SharedLease::Granted(lease),
                    (None, Some(overdue_at)) if now < overdue_at => overdue_at,
                    (None, _) => {
                        let overdue_at = *state.grant_overdue_at.insert(now + MAX_GRANT_WAIT);
                        return SharedLease::ToGrant(GrantGuard { pool: self, overdue_at });
                    }
                }
            };
            first(grant_ended, pin!(clock::sleep_until(overdue_at))).await;
        }
    }

    /// Waits until another write has got the lease that is due.
    pub(super) async fn lease_of_another(&self) -> i64 {
        loop {
            let grant_ended = self.grant_ended.notified();
            if let Some(lease) = self.current_lease() {
                return lease;
            }
            grant_ended.await;
        }
    }

    pub(super) fn add_lease(&self, id: i64, asked_at: Duration) {
        let State { leases, idle, .. } = &mut *self.state.lock();
        leases.retain(|lease| lease.is_younger_than(LEASE_TTL));
        // A grant that was overdue can end after a later one.
        let place = leases.iter().rposition(|lease| lease.asked_at <= asked_at).map_or(0, |earlier| earlier + 1);
        leases.insert(place, Lease { id, asked_at });
        idle.retain(|receipt| is_usable(receipt, leases));
        idle.shrink_to_fit();
    }

    /// Call this when etcd may no longer have the lease. It is still revoked at the end.
    pub(super) fn retire_lease(&self, id: i64) {
        for lease in self.state.lock().leases.iter_mut().filter(|lease| lease.id == id) {
            lease.asked_at = lease.asked_at.min(clock::uptime().saturating_sub(MAX_LEASE_AGE));
        }
    }

    /// Takes the leases, for a client that closes.
    pub fn take_leases(&self) -> Vec<i64> {
        let leases = std::mem::take(&mut *self.state.lock()).leases;
        leases.iter().filter(|lease| lease.is_younger_than(LEASE_TTL)).map(|lease| lease.id).collect()
    }

    pub(super) fn take_idle(&self) -> Option<Receipt> {
        let State { leases, idle, .. } = &mut *self.state.lock();
        std::iter::from_fn(|| idle.pop()).find(|receipt| is_usable(receipt, leases))
    }

    /// How many requests a write would have to make before its own, for a lease and for a receipt.
    pub fn requests_before_write(&self) -> u32 {
        let state = self.state.lock();
        let has_receipt = state.idle.iter().any(|receipt| is_usable(receipt, &state.leases));
        u32::from(state.current_lease().is_none()) + u32::from(!has_receipt)
    }

    /// Also takes a receipt whose write may still arrive: the next write either blocks that one or notices it.
    pub(super) fn put_back(&self, receipt: Receipt) {
        self.state.lock().idle.push(receipt);
    }

    /// Whatever took one receipt has probably taken the others.
    pub(super) fn forget_idle(&self) {
        self.state.lock().idle.clear();
    }
}

fn is_usable(receipt: &Receipt, leases: &[Lease]) -> bool {
    leases.iter().any(|lease| lease.id == receipt.lease && lease.is_younger_than(MAX_LEASE_AGE))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_later_state_of_the_same_key_says_anything_about_a_write() {
        let read = |create_revision, mod_revision, value: &'static str| {
            let mut receipt = Receipt { key: "r".into(), create_revision: 5, mod_revision: 9, lease: 1, number: 3 };
            receipt.read(Some(&KeyValue { create_revision, mod_revision, value: value.into(), ..KeyValue::default() }))
        };
        assert_eq!(read(5, 12, "3 te"), Reading::Ran { revision: 12, branches: "te".into() });
        assert_eq!([read(5, 12, "3 -"), read(5, 12, "2 t")], [Reading::Blocked, Reading::Blocked]);
        for lost in [read(5, 7, "1 t"), read(11, 11, "0 -"), read(5, 12, "4 t"), read(5, 12, "other")] {
            assert_eq!(lost, Reading::Lost);
        }
    }
}
