//! Who leads, when a proposal is committed, and when each member has applied it. The times are those of Raft with
//! pre-vote and check-quorum (`raft.go` of etcd-io/raft), but no message is modelled: only who can reach whom.
//! etcd 3.4 has no pre-vote by default, so there a member that returns also causes an election, which it does not here.

use std::collections::BTreeMap;
use std::rc::Rc;
use std::time::Duration;

use super::cluster::{Cluster, Committed, Proposal};
use super::lessor::Countdown;
use super::messages::ResponseHeader;
use super::messages::response_op::Response;
use super::refusal::{Refusal, Result};
use super::state::Command;
use super::txn::View;
use super::{ELECTION_TICKS, Etcd, REQUEST_TIMEOUT, Version, member_id};
use crate::machine::{self, Process};
use crate::network::{self, Host};
use crate::trace::{self, Level};

/// `ConnReadTimeout` in `api/rafthttp/peer.go`: what was sent to a member is lost if it takes longer.
const PEER_TIMEOUT: Duration = Duration::from_secs(5);

pub(super) struct Consensus {
    pub(super) clusters: Vec<Cluster>,
    pub(super) current: usize,
    pub(super) members: Vec<Member>,
    pub(super) ticks: u64,
    pub(super) version: Version,
    /// What a slow disk adds to the `lag` of every member.
    pub(super) flush_time: Duration,
}

pub(super) struct Member {
    pub(super) process: Process,
    pub(super) cluster: usize,
    /// The number of faults that keep it killed.
    pub(super) kills: usize,
    /// Whether it is ending its connections, in order to stop.
    pub(super) is_draining: bool,
    /// After a start it accepts connections, but reads none until it has joined: `ReadyNotify` in `embed/serve.go`.
    pub(super) is_ready: bool,
    /// Whom it takes for the leader, rightly or not.
    pub(super) leader: Option<usize>,
    pub(super) term: u64,
    /// How often it has learned of a leader, be it the one that it had lost: `newLeader` in `etcdserver/raft.go`.
    leader_changes: u64,
    /// Its own ticks since it last heard of its leader or, as the leader, of a majority.
    pub(super) silent_ticks: u32,
    /// The silent ticks after which it knows no leader.
    patience: u32,
    pub(super) applied: usize,
    /// How long after its commit it applies an entry.
    pub(super) lag: Duration,
    /// The number of faults that keep it busy with the history of other clients' watches.
    pub(super) history_loads: usize,
    /// The number of faults that make it refuse proposals.
    pub(super) overloads: usize,
    /// It has forgotten the tokens up to this index.
    pub(super) forgotten_tokens: usize,
    /// While it leads: when each lease expires.
    pub(super) expiries: BTreeMap<i64, Countdown>,
}

impl Consensus {
    pub(super) fn new(version: Version, cluster: Cluster, members: usize) -> Consensus {
        let member = |_| Member {
            process: Process::start(),
            cluster: 0,
            kills: 0,
            is_draining: false,
            is_ready: true,
            leader: Some(cluster.leader),
            term: cluster.term,
            leader_changes: 0,
            silent_ticks: 0,
            patience: ELECTION_TICKS,
            applied: cluster.log.len(),
            lag: Duration::ZERO,
            history_loads: 0,
            overloads: 0,
            forgotten_tokens: 0,
            expiries: BTreeMap::new(),
        };
        Consensus {
            members: (0..members).map(member).collect(),
            clusters: vec![cluster],
            current: 0,
            ticks: 0,
            version,
            flush_time: Duration::ZERO,
        }
    }

    pub(super) fn is_running(&self, member: usize) -> bool {
        self.members[member].kills == 0 && !self.members[member].process.is_stopped()
    }

    /// Whether what one member sends now is read by the other.
    fn hears(&self, receiver: usize, sender: usize) -> bool {
        self.is_running(receiver)
            && self.is_running(sender)
            && self.members[receiver].cluster == self.members[sender].cluster
            && network::is_open(Host::Member(sender), Host::Member(receiver))
    }

    pub(super) fn are_connected(&self, one: usize, other: usize) -> bool {
        self.hears(one, other) && self.hears(other, one)
    }

    fn has_majority(&self, member: usize, votes: impl Fn(&Member) -> bool) -> bool {
        let voters = (0..self.members.len()).filter(|other| self.are_connected(member, *other));
        voters.filter(|other| votes(&self.members[*other])).count()
            > self.clusters[self.members[member].cluster].size / 2
    }

    /// The cluster's leader, unless it has stepped down or left.
    fn acting_leader(&self, cluster: usize) -> Option<usize> {
        let Cluster { leader, term, .. } = self.clusters[cluster];
        let member = &self.members[leader];
        (member.cluster == cluster && member.leader == Some(leader) && member.term == term).then_some(leader)
    }

    /// The cluster's leader, if it can commit now.
    pub(super) fn working_leader(&self, cluster: usize) -> Option<usize> {
        self.acting_leader(cluster).filter(|leader| self.has_majority(*leader, |_| true))
    }

    /// `tickElection` for a follower. For the leader `tickHeartbeat`, which makes it step down without a majority.
    fn tick(&mut self, member: usize) {
        let cluster = self.members[member].cluster;
        let heard = match self.acting_leader(cluster) {
            Some(leader) if leader == member => self.working_leader(cluster),
            leader => leader.filter(|leader| self.hears(member, *leader)),
        };
        if heard.is_some_and(|leader| leader != member) {
            self.revoke_as_deposed(member);
        }
        if heard.is_some() {
            return self.follow(member, heard);
        }
        let state = &mut self.members[member];
        state.silent_ticks += 1;
        if state.silent_ticks >= state.patience {
            state.leader = None;
            state.expiries.clear();
            // A member that still hears of a leader refuses its vote: `inLease` in `Step`.
            if self.has_majority(member, |voter| voter.leader.is_none() || voter.silent_ticks >= ELECTION_TICKS) {
                self.elect(member);
            }
        }
    }

    fn follow(&mut self, member: usize, leader: Option<usize>) {
        let term = self.clusters[self.members[member].cluster].term;
        let state = &mut self.members[member];
        if (state.leader, state.term) != (leader, term) {
            state.patience = state.process.random(|random| random.u32(ELECTION_TICKS..2 * ELECTION_TICKS));
            state.leader_changes += 1;
            state.expiries.clear();
        }
        (state.leader, state.term, state.silent_ticks, state.is_ready) = (leader, term, 0, true);
        self.replicate(member);
    }

    /// `becomeLeader`. What another leader has not committed is overwritten.
    pub(super) fn elect(&mut self, winner: usize) {
        trace::write(Level::Event, format_args!("member {winner} becomes the leader"));
        let number = self.members[winner].cluster;
        let cluster = &mut self.clusters[number];
        if cluster.leader != winner {
            cluster.proposals.clear();
        }
        cluster.proposals.push(Proposal { command: Command::Nothing, committed: Rc::default() });
        (cluster.leader, cluster.term, cluster.elected_at) = (winner, cluster.term + 1, machine::now());
        for member in 0..self.members.len() {
            if self.hears(member, winner) {
                self.follow(member, Some(winner));
            }
        }
        self.commit(number);
        self.promote_lessor(winner);
    }

    /// A proposal waits for as long as its leader has no majority, so it can be committed after its call has ended.
    pub(super) fn commit(&mut self, cluster: usize) {
        let Some(leader) = self.working_leader(cluster) else { return };
        for Proposal { command, committed } in std::mem::take(&mut self.clusters[cluster].proposals) {
            let (index, result) = self.clusters[cluster].append(command);
            if result.is_ok() {
                self.update_lessor(leader, index);
            }
            committed.replace(Some((index, result)));
        }
        self.replicate(leader);
    }

    pub(super) fn replicate(&mut self, member: usize) {
        let cluster = self.members[member].cluster;
        if self.acting_leader(cluster).is_some_and(|leader| self.hears(member, leader)) {
            let (state, log) = (&mut self.members[member], &self.clusters[cluster].log);
            let due = log[state.applied..]
                .iter()
                .take_while(|entry| entry.committed_at + state.lag + self.flush_time <= machine::now());
            state.applied += due.count();
        }
    }
}

impl Etcd {
    pub(super) fn tick(self: &Rc<Self>) {
        self.change(|consensus| {
            consensus.ticks += 1;
            (0..consensus.clusters.len()).for_each(|cluster| consensus.commit(cluster));
            for member in 0..consensus.members.len() {
                if consensus.is_running(member) {
                    consensus.tick(member);
                    consensus.revoke_expired(member);
                }
            }
        });
    }

    /// Whether a member of the current cluster can commit a write now, and apply it as fast as the others.
    pub fn can_serve(&self, member: usize) -> bool {
        let consensus = self.consensus.borrow();
        let state = &consensus.members[member];
        let follows = |leader| state.leader == Some(leader) && consensus.are_connected(member, leader);
        consensus.working_leader(consensus.current).is_some_and(follows)
            && !state.is_draining
            && state.overloads == 0
            && state.lag.is_zero()
    }

    /// The term of the current cluster, if its leader can commit now.
    pub fn working_term(&self) -> Option<u64> {
        self.consensus.borrow().working_leader(self.current()).map(|_| self.cluster().term)
    }

    /// Whether it refuses connections.
    pub fn is_down(&self, member: usize) -> bool {
        self.member(member).kills > 0 || self.member(member).is_draining
    }

    /// What a member has applied.
    pub(super) fn view(&self, member: usize) -> View {
        let cluster = self.cluster_of(member);
        let last = cluster.log[..self.member(member).applied].last();
        let (revision, compacted) = last.map_or((1, 0), |entry| (entry.revision, entry.compacted));
        View { revision, compacted, is_newer: self.version.has_newer_transactions() }
    }

    pub(super) fn header(&self, member: usize, revision: i64) -> Option<ResponseHeader> {
        let (cluster_id, raft_term) = (self.cluster_of(member).id, self.member(member).term);
        Some(ResponseHeader { cluster_id, member_id: member_id(member), revision, raft_term })
    }

    /// Returns when the member has applied the command, with its index. A proposal that gets lost is not repeated:
    /// `processInternalRaftRequestOnce` in `etcdserver/v3_server.go`.
    pub(super) async fn propose(self: &Rc<Self>, member: usize, command: Command) -> Result<(usize, Option<Response>)> {
        if self.member(member).overloads > 0 {
            return Err(Refusal::TOO_MANY_REQUESTS);
        }
        let proposing = async {
            // Raft takes no proposal while it knows no leader: `run` in `node.go`.
            let leader = self.changed.wait_for(|| self.member(member).leader).await;
            let committed = Rc::default();
            self.forward(member, leader, Proposal { command, committed: Rc::clone(&committed) });
            let is_applied = |(index, _): &mut Committed| *index <= self.member(member).applied;
            let (index, result) = self.changed.wait_for(|| committed.borrow_mut().take_if(is_applied)).await;
            Ok((index, result?))
        };
        machine::timeout(REQUEST_TIMEOUT, proposing).await.unwrap_or(Err(Refusal::TIMED_OUT))
    }

    /// Nobody is told of a proposal that misses the leader, and one that was held up can be committed after its call
    /// has ended. A former leader passes it on, unless it read it before it stepped down: `MsgProp` in `stepFollower`.
    fn forward(self: &Rc<Self>, member: usize, leader: usize, proposal: Proposal) {
        let (etcd, cluster) = (self.clone(), self.member(member).cluster);
        Process::WORLD.spawn(async move {
            machine::sleep(2 * etcd.latency).await;
            let arrival = etcd.changed.wait_until(|| network::is_open(Host::Member(member), Host::Member(leader)));
            if machine::timeout(PEER_TIMEOUT, arrival).await.is_none() {
                return;
            }
            etcd.changed.wait_until(|| !etcd.process(leader).is_stopped()).await;
            etcd.change(|consensus| {
                let receiver = &consensus.members[leader];
                if receiver.cluster == cluster
                    && receiver.leader.is_some_and(|next| Some(next) == consensus.acting_leader(cluster))
                {
                    consensus.clusters[cluster].proposals.push(proposal);
                    consensus.commit(cluster);
                }
            });
            machine::sleep(etcd.latency).await;
            etcd.change(|consensus| (0..consensus.members.len()).for_each(|member| consensus.replicate(member)));
        });
    }

    /// Returns when the member has all that was committed before: `LinearizableReadLoop` in `etcdserver/read`.
    pub(super) async fn confirm_read(&self, member: usize) -> Result<()> {
        let leader_changes = self.member(member).leader_changes;
        let commit_index = || {
            let consensus = self.consensus.borrow();
            let state = &consensus.members[member];
            if state.leader_changes != leader_changes {
                return Some(Err(Refusal::LEADER_CHANGED));
            }
            let leader = consensus.working_leader(state.cluster).filter(|leader| state.leader == Some(*leader))?;
            consensus.are_connected(member, leader).then(|| Ok(consensus.clusters[state.cluster].log.len()))
        };
        let index = machine::timeout(REQUEST_TIMEOUT, self.changed.wait_for(commit_index)).await;
        let index = index.unwrap_or(Err(Refusal::TIMED_OUT))?;
        machine::sleep(2 * self.latency).await;
        // Only the question to the leader has a time limit.
        self.changed.wait_until(|| self.member(member).applied >= index).await;
        Ok(())
    }

    /// Completes when the streams that need a leader are ended: `monitorLeader` in `api/v3rpc/interceptor.go`.
    pub(super) async fn leader_is_missed(&self, member: usize) {
        let is_missed =
            |state: &Member| state.leader.is_none() && state.silent_ticks >= state.patience + 3 * ELECTION_TICKS;
        self.changed.wait_until(|| is_missed(&self.member(member))).await;
    }
}
