//! What is done to a cluster from outside. Faults can overlap, so each `kill` needs its own `start_again`.

use std::rc::Rc;
use std::time::Duration;

use super::cluster::{Cluster, Proposal};
use super::consensus::Consensus;
use super::messages::{Permission, permission};
use super::{Command, Etcd, KeyRange, TENANT};
use crate::machine::Process;
use crate::network::{self, Host};

impl Etcd {
    pub fn process(&self, member: usize) -> Process {
        self.member(member).process
    }

    pub fn kill(&self, member: usize) {
        network::stop_listening(Host::Member(member));
        self.process(member).kill();
        self.change(|consensus| {
            let state = &mut consensus.members[member];
            (state.leader, state.silent_ticks, state.is_draining) = (None, 0, false);
            state.is_ready = false;
            state.kills += 1;
            state.expiries.clear();
            // Simple tokens are kept in memory alone: `auth/simple_token.go`.
            state.forgotten_tokens = state.forgotten_tokens.max(state.applied);
        });
    }

    pub fn start_again(self: &Rc<Self>, member: usize) {
        self.change(|consensus| consensus.members[member].kills -= 1);
        if self.member(member).kills == 0 {
            self.listen(member);
        }
    }

    /// A planned stop: the leadership is moved, and then SIGTERM sends GOAWAY (`stopServers` in `embed/etcd.go`).
    /// SIGTERM alone would move it only after the connections have ended. A `kill` must follow.
    pub fn drain(&self, member: usize) {
        self.hand_over(member, None);
        network::stop_listening(Host::Member(member));
        self.change(|consensus| consensus.members[member].is_draining = true);
        self.draining.notify();
    }

    /// Returns whether the member was the leader, and has reached a successor: `MoveLeader` in `etcdserver/server.go`.
    pub(super) fn hand_over(&self, member: usize, wanted: Option<usize>) -> bool {
        self.change(|consensus| {
            let is_leader = consensus.working_leader(consensus.members[member].cluster) == Some(member);
            let mut others = (0..consensus.members.len()).filter(|other| wanted.is_none_or(|wanted| wanted == *other));
            let successor =
                others.find(|other| is_leader && *other != member && consensus.are_connected(member, *other));
            successor.inspect(|successor| consensus.elect(*successor)).is_some()
        })
    }

    pub fn change_flush_time(&self, change: impl FnOnce(Duration) -> Duration) {
        self.change(|consensus| consensus.flush_time = change(consensus.flush_time));
    }

    pub fn change_lag(&self, member: usize, change: impl FnOnce(Duration) -> Duration) {
        self.change(|consensus| consensus.members[member].lag = change(consensus.members[member].lag));
    }

    /// Other clients begin or cease to wait for so much history that a watch rarely gets its turn.
    pub fn load_history(&self, begins: bool) {
        self.change(|consensus| {
            for member in &mut consensus.members {
                member.history_loads = if begins { member.history_loads + 1 } else { member.history_loads - 1 };
            }
        });
    }

    /// A member begins or ceases to have more than `maxGapBetweenApplyAndCommitIndex` entries to apply.
    pub fn overload(&self, member: usize, begins: bool) {
        self.change(|consensus| {
            let overloads = &mut consensus.members[member].overloads;
            *overloads = if begins { *overloads + 1 } else { *overloads - 1 };
        });
    }

    /// As after five minutes without use: `simpleTokenTTLKeeper` in `auth/simple_token.go`.
    pub fn expire_tokens(&self) {
        self.token_expiries.set(self.token_expiries.get() + 1);
        self.change(|consensus| {
            for member in &mut consensus.members {
                member.forgotten_tokens = consensus.clusters[member.cluster].log.len();
            }
        });
    }

    /// Adds the user `TENANT`, who may read and write only the keys with this prefix, unless that user exists.
    pub fn add_tenant(&self, prefix: &str) {
        if self.cluster().state.users.users.contains_key(TENANT) {
            return;
        }
        let KeyRange { key, end: range_end } = KeyRange::prefix(prefix);
        let permission = Permission { perm_type: permission::Type::Readwrite.into(), key, range_end };
        self.change(|consensus| consensus.clusters[consensus.current].add_tenant(permission));
    }

    /// Commits a command as soon as the current cluster can. `command` sees the cluster as it is then.
    pub async fn commit(&self, command: impl FnOnce(&Cluster) -> Command) {
        self.changed.wait_until(|| self.consensus.borrow().working_leader(self.current()).is_some()).await;
        let command = command(&self.cluster());
        self.change(|consensus| {
            consensus.clusters[consensus.current].proposals.push(Proposal { command, committed: Rc::default() });
            consensus.commit(consensus.current);
            (0..consensus.members.len()).for_each(|member| consensus.replicate(member));
        });
    }

    /// Gives all members, which must be killed, the data that they had at an earlier time.
    pub fn restore(&self, copied_at: Duration, then: impl Iterator<Item = Command>) {
        let copy = self.cluster().copy_at(copied_at);
        self.replace(copy, then);
    }

    /// Gives all members, which must be killed, an empty store with the same users.
    pub fn rebuild(&self, keeps_id: bool, then: impl Iterator<Item = Command>) {
        let id = if keeps_id { self.cluster().id } else { self.new_cluster_id() };
        let empty = self.cluster().empty_like(id, self.member_count());
        self.replace(empty, then);
    }

    fn replace(&self, mut cluster: Cluster, then: impl Iterator<Item = Command>) {
        then.for_each(|command| drop(cluster.append(command)));
        self.change(|consensus| {
            consensus.current = consensus.clusters.len();
            consensus.clusters.push(cluster);
            (0..consensus.members.len()).for_each(|member| consensus.move_to(member, consensus.current));
        });
    }

    /// A killed member loses its data, and is configured as a cluster of one.
    pub fn make_stray(&self, member: usize) {
        let cluster = Cluster::new(self.new_cluster_id(), 1, false);
        self.change(|consensus| {
            consensus.clusters.push(Cluster { is_stray: true, leader: member, ..cluster });
            consensus.move_to(member, consensus.clusters.len() - 1);
        });
    }

    /// A killed member is added to the current cluster again.
    pub fn rejoin(&self, member: usize) {
        self.change(|consensus| consensus.move_to(member, consensus.current));
    }

    fn new_cluster_id(&self) -> u64 {
        self.clusters().len() as u64 + 1
    }
}

impl Consensus {
    fn move_to(&mut self, member: usize, cluster: usize) {
        let (state, applied) = (&mut self.members[member], self.clusters[cluster].log.len());
        (state.cluster, state.term) = (cluster, self.clusters[cluster].term);
        (state.applied, state.forgotten_tokens) = (applied, applied);
    }
}
