//! When leases expire. Only the member that takes itself for the leader keeps the time: `lease/lessor.go`.

use std::rc::Rc;
use std::time::Duration;

use super::cluster::Proposal;
use super::consensus::Consensus;
use super::refusal::{Refusal, Result};
use super::state::{Cause, Command};
use super::{ELECTION_TICKS, Etcd, REQUEST_TIMEOUT, TICK};
use crate::machine;

/// `runLoop` looks for expired leases twice a second.
const EXPIRY_TICKS: u64 = 5;
/// One and a half election timeouts, rounded up: `NewServer` in `etcdserver/server.go`.
pub(super) const MIN_TTL_SECONDS: i64 = 2;
pub(super) const MAX_TTL_SECONDS: i64 = 9_000_000_000;

/// What a leader knows of a lease. A deposed one keeps it, whatever its successor does with the lease.
pub(super) struct Countdown {
    ttl_seconds: i64,
    expiry: Duration,
}

impl Countdown {
    fn start(ttl_seconds: i64, extension: Duration) -> Countdown {
        Countdown { ttl_seconds, expiry: machine::now() + Duration::from_secs(ttl_seconds.unsigned_abs()) + extension }
    }

    fn has_ended(&self) -> bool {
        self.expiry <= machine::now()
    }
}

impl Consensus {
    /// A new leader gives every lease its whole TTL, and an election timeout more: `Promote`.
    pub(super) fn promote_lessor(&mut self, leader: usize) {
        let leases = self.clusters[self.members[leader].cluster].state.leases.iter();
        let expiries = leases.map(|(id, ttl)| (*id, Countdown::start(*ttl, TICK * ELECTION_TICKS)));
        self.members[leader].expiries = expiries.collect();
    }

    pub(super) fn update_lessor(&mut self, leader: usize, index: usize) {
        let member = &mut self.members[leader];
        match self.clusters[member.cluster].log[index - 1].command {
            Command::Grant { id, ttl_seconds } => {
                _ = member.expiries.insert(id, Countdown::start(ttl_seconds, Duration::ZERO))
            }
            Command::Revoke(id, _) => _ = member.expiries.remove(&id),
            _ => {}
        }
    }

    /// A leader that wakes up deposed finds leases expired that its successor has renewed. Its revocations race with
    /// the news, and reach the successor if they lose: etcd's issue 15247.
    pub(super) fn revoke_as_deposed(&mut self, member: usize) {
        let state = &self.members[member];
        let expired = state.expiries.iter().filter(|(_, countdown)| countdown.has_ended());
        for (id, _) in
            expired.filter(|_| !self.version.ensures_leadership() && state.process.random(fastrand::Rng::bool))
        {
            let command = Command::Revoke(*id, Cause::DeposedLeader);
            self.clusters[state.cluster].proposals.push(Proposal { command, committed: Rc::default() });
        }
    }

    pub(super) fn revoke_expired(&mut self, member: usize) {
        let cluster = self.members[member].cluster;
        if self.ticks.is_multiple_of(EXPIRY_TICKS) && self.working_leader(cluster) == Some(member) {
            for (id, _) in self.members[member].expiries.iter().filter(|(_, countdown)| countdown.has_ended()) {
                let command = Command::Revoke(*id, Cause::Expiry);
                self.clusters[cluster].proposals.push(Proposal { command, committed: Rc::default() });
            }
            self.commit(cluster);
        }
    }
}

impl Etcd {
    /// Returns the TTL, or 0 for a lease that is gone. A renewal does not go through the log, so a leader that was
    /// deposed answers until it notices: `LeaseRenew` in `etcdserver/v3_server.go`.
    pub(super) async fn renew(&self, member: usize, id: i64) -> Result<i64> {
        self.ask_lessor(member, |consensus, leader| {
            match consensus.members[leader].expiries.get_mut(&id) {
                None => Some(0),
                // The renewal of an expired lease waits for its revocation: `Renew`.
                Some(countdown) if countdown.has_ended() => None,
                Some(countdown) => {
                    *countdown = Countdown::start(countdown.ttl_seconds, Duration::ZERO);
                    Some(countdown.ttl_seconds)
                }
            }
        })
        .await
    }

    /// The whole seconds that are left and those granted, or -1 and 0 for a lease that is gone: `leaseTimeToLive`.
    pub(super) async fn time_to_live(&self, member: usize, id: i64) -> Result<(i64, i64)> {
        let left =
            |lease: &Countdown| (lease.expiry.saturating_sub(machine::now()).as_secs() as i64, lease.ttl_seconds);
        self.ask_lessor(member, |consensus, leader| {
            Some(consensus.members[leader].expiries.get(&id).map_or((-1, 0), left))
        })
        .await
    }

    /// A follower asks the leader that it knows, again and again until the request times out: `waitLeader`.
    async fn ask_lessor<T>(&self, member: usize, ask: impl Fn(&mut Consensus, usize) -> Option<T>) -> Result<T> {
        let answer = || {
            let mut consensus = self.consensus.borrow_mut();
            let leader = consensus.members[member].leader?;
            let is_reached =
                consensus.are_connected(member, leader) && consensus.members[leader].leader == Some(leader);
            is_reached.then(|| ask(&mut consensus, leader))?
        };
        let answer = machine::timeout(REQUEST_TIMEOUT, self.changed.wait_for(answer)).await;
        answer.ok_or_else(|| if self.member(member).leader.is_some() { Refusal::TIMED_OUT } else { Refusal::NO_LEADER })
    }
}
