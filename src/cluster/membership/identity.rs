//! Which cluster a client is for, and how sure it is. A member that has lost its data can come back as a cluster of its
//! own, so one response decides only for the moment. `vote.rs` asks all endpoints.
//!
//! Three things are tracked:
//!
//! - The `Stage` says which requests no longer wait for a first vote, whatever that has found.
//! - The choice is *settled* when most servers have had that id, or the application has named it. A settled client leaves
//!   its cluster only when no endpoint answers with its id. An unsettled one asks again from time to time.
//! - The first write is *guarded* until it has been sent, or the choice has settled on the cluster of the first read.
//!
//! All of it begins anew when the application replaces the endpoints. So does `v2_knowledge.rs`, which shares the lock.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Instant;

use tokio::sync::Notify;

use super::v2_knowledge::V2Knowledge;
use crate::common::backoff::{Backoff, pauses};
use crate::common::mutex::Mutex;
use crate::net::cluster_id::{ClusterId, SharedClusterId};
use crate::net::url::Origin;
use crate::rt::clock;

/// A server's endpoint, and the id that it has reported.
pub type ServerId = (Arc<Origin>, ClusterId);

pub struct Identity {
    /// Unknown until a server has reported it.
    id: SharedClusterId,
    is_named: bool,
    /// Whether a server has reported its id since the endpoints were set.
    has_heard_id: AtomicBool,
    /// Lets the usual request skip the lock.
    is_settled: AtomicBool,
    /// Until the first write at these endpoints, or until the choice settles on the cluster of the first read.
    is_first_write_guarded: AtomicBool,
    pub(super) state: Mutex<State>,
    /// Notified when a vote has ended, and when the cluster, the endpoints or the credentials have changed.
    pub changed: Notify,
}

/// Which requests have had their first vote since the endpoints were set. Once the choice is settled, none needs one.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Stage {
    New,
    Read,
    /// Writes, leases and streams. Members that were out of reach at the first read may be back by then.
    Bound,
}

pub(super) struct State {
    stage: Stage,
    /// The cluster that answered the first read of keys. A probe does not count.
    read_from: Option<ClusterId>,
    /// The cluster that the client has left for one that has no majority of the servers.
    former: Option<ClusterId>,
    pub v2: V2Knowledge,
    /// The first id that any server has reported.
    first_id: Option<ClusterId>,
    has_met_several_clusters: bool,
    /// Rises when a vote ends or the endpoints are replaced, which makes the running votes void.
    round: u64,
    /// Rises when a review gives way, which makes only the running reviews void. A review is a vote after the first that no
    /// server of another cluster has caused.
    review_round: u64,
    is_latest_vote_a_review: bool,
    concluded: u64,
    /// When the running vote has last shown that it runs.
    is_voting: bool,
    review_at: Option<Instant>,
    pauses: Backoff,
}

impl State {
    fn new() -> State {
        State {
            stage: Stage::New,
            read_from: None,
            former: None,
            v2: V2Knowledge::default(),
            first_id: None,
            has_met_several_clusters: false,
            round: 0,
            review_round: 0,
            is_latest_vote_a_review: false,
            concluded: 0,
            is_voting: false,
            review_at: None,
            pauses: pauses::RECHECK,
        }
    }

    pub fn is_void(&self, vote: &Knowledge) -> bool {
        vote.round != self.round || vote.review_round.is_some_and(|round| round != self.review_round)
    }
}

/// What the client knew when a vote began.
#[derive(Debug, Clone, Copy, Default)]
pub struct Knowledge {
    pub round: u64,
    /// None unless the vote is a review.
    pub review_round: Option<u64>,
    pub own: Option<ClusterId>,
    pub former: Option<ClusterId>,
    pub has_voted: bool,
    pub is_settled: bool,
}

/// What a vote has decided.
pub struct Decision {
    /// None leaves the choice as it is.
    pub id: Option<ClusterId>,
    pub is_settled: bool,
    pub has_answers: bool,
    /// The client's cluster, if none of its servers has answered.
    pub missing: Option<ClusterId>,
    /// A server of the chosen cluster that v2 would crash.
    pub too_new_for_v2: Option<Arc<Origin>>,
    /// The endpoints that need no question about v2 before a `/health`.
    pub without_v2: Vec<Arc<Origin>>,
    /// The endpoints with v2 that were asked over gRPC in vain.
    pub silent_over_grpc: Vec<Arc<Origin>>,
}

impl Identity {
    pub fn new(named: Option<ClusterId>) -> Identity {
        let id = SharedClusterId::default();
        if let Some(named) = named {
            id.set(named);
        }
        let is_named = named.is_some();
        Identity {
            id,
            is_named,
            has_heard_id: AtomicBool::new(false),
            is_settled: is_named.into(),
            is_first_write_guarded: (!is_named).into(),
            state: Mutex::new(State::new()),
            changed: Notify::new(),
        }
    }

    pub fn id(&self) -> Option<ClusterId> {
        self.id.get()
    }

    /// Takes the first id that a server reports. Returns the client's.
    pub(super) fn id_or(&self, reported: ClusterId) -> ClusterId {
        self.has_heard_id.store(true, Ordering::Relaxed);
        self.id.get_or_set(reported)
    }

    pub(super) fn has_heard_id(&self) -> bool {
        self.has_heard_id.load(Ordering::Relaxed)
    }

    pub(super) fn is_named(&self) -> bool {
        self.is_named
    }

    pub(super) fn is_settled(&self) -> bool {
        self.is_settled.load(Ordering::Relaxed)
    }

    pub(super) fn stage(&self) -> Stage {
        if self.is_settled() { Stage::Bound } else { self.state.lock().stage }
    }

    /// Whether the client may be with a stray member, and looks for the cluster that it had before.
    pub(super) fn has_former(&self) -> bool {
        !self.is_settled() && self.state.lock().former.is_some()
    }

    pub(super) fn votes_concluded(&self) -> u64 {
        self.state.lock().concluded
    }

    pub(super) fn has_met_several_clusters(&self) -> bool {
        self.state.lock().has_met_several_clusters
    }

    pub(super) fn on_id_at(&self, endpoint: &Arc<Origin>, id: ClusterId) {
        let mut state = self.state.lock();
        let first_id = *state.first_id.get_or_insert(id);
        if id != first_id || self.id().is_some_and(|own| own != id) {
            state.has_met_several_clusters = true;
        }
        state.v2.on_id_at(endpoint, id);
    }

    pub(super) fn on_read(&self, from: ClusterId) {
        self.state.lock().read_from.get_or_insert(from);
    }

    /// The cluster that the first write must go to, because the application may have derived it from a read.
    pub(super) fn cluster_of_first_write(&self) -> Option<ClusterId> {
        if self.is_first_write_guarded.load(Ordering::Relaxed) { self.state.lock().read_from } else { None }
    }

    /// Lets writes go to the client's cluster, wherever its first read came from.
    pub(super) fn end_guard(&self) {
        // Read first, so that the threads of a client do not all write to one cache line.
        if self.is_first_write_guarded.load(Ordering::Relaxed) {
            self.is_first_write_guarded.store(false, Ordering::Relaxed);
        }
    }

    /// A client with one server has nothing to compare. The lock keeps `decide_anew` from coming between question and answer.
    pub(super) fn settle_if(&self, has_one_server: impl FnOnce() -> bool) {
        let _state = self.state.lock();
        if has_one_server() {
            self.end_guard();
            self.is_settled.store(true, Ordering::Relaxed);
        }
    }

    /// Follows the only server. Returns false if the client's cluster is no longer `old`.
    pub(super) fn replace(&self, old: ClusterId, new: ClusterId) -> bool {
        let is_replaced = self.id.replace(old, new);
        self.changed.notify_waiters();
        is_replaced
    }

    /// Lets these requests go ahead, even if their vote has got no answer. A later one makes up for it.
    pub(super) fn reach(&self, stage: Stage) {
        let mut state = self.state.lock();
        state.stage = state.stage.max(stage);
    }

    /// For new endpoints. The id holds only until they have voted.
    pub fn decide_anew(&self) {
        let mut state = self.state.lock();
        *state = State { round: state.round + 1, concluded: state.concluded, ..State::new() };
        self.has_heard_id.store(false, Ordering::Relaxed);
        self.is_first_write_guarded.store(!self.is_named, Ordering::Relaxed);
        self.is_settled.store(self.is_named, Ordering::Relaxed);
    }

    /// Whether an unsettled client should ask its endpoints.
    pub(super) fn is_vote_due(&self) -> bool {
        !self.is_settled() && self.state.lock().review_at.is_none_or(|at| at <= clock::now())
    }

    /// Returns None if a vote is running. Otherwise the caller must start one.
    pub(super) fn claim_vote(&self, has_foreign_server: bool) -> Option<Knowledge> {
        let now = clock::now();
        let mut state = self.state.lock();
        if has_foreign_server && state.is_latest_vote_a_review {
            // A review gives way, because it does not follow a minority, and its answers may be older than the change.
            state.review_round += 1;
        } else if state.is_voting {
            return None;
        }
        let has_voted = state.stage > Stage::New;
        let is_review = has_voted && !has_foreign_server;
        state.is_latest_vote_a_review = is_review;
        state.is_voting = true;
        state.review_at = Some(now + state.pauses.next_pause());
        Some(Knowledge {
            round: state.round,
            review_round: is_review.then_some(state.review_round),
            own: self.id(),
            former: state.former,
            has_voted,
            is_settled: self.is_settled(),
        })
    }

    pub(super) fn is_void(&self, vote: &Knowledge) -> bool {
        self.state.lock().is_void(vote)
    }

    /// Ends a vote. Returns the cluster that the client has left, if any.
    pub(super) fn conclude(&self, vote: &Knowledge, decision: &Decision) -> Option<ClusterId> {
        let mut state = self.state.lock();
        if state.is_void(vote) {
            return None;
        }
        let mut left = None;
        if let Some(chosen) = decision.id {
            if self.id() != Some(chosen) {
                left = self.id();
            }
            self.id.set(chosen);
        }
        state.v2.on_decision(decision, left.is_some());
        let is_settled = decision.is_settled || (left.is_none() && self.is_settled());
        if left.is_some() || is_settled {
            let former = state.former.or(decision.missing);
            state.former = if is_settled || former == self.id() { None } else { former };
            state.pauses = if state.former.is_some() { pauses::BACKGROUND } else { pauses::RECHECK };
            state.review_at = Some(clock::now() + state.pauses.next_pause());
        }
        if is_settled && state.read_from.is_none_or(|read_from| Some(read_from) == self.id()) {
            self.end_guard();
        }
        self.is_settled.store(is_settled, Ordering::Relaxed);
        state.round += 1;
        state.is_voting = false;
        state.concluded += 1;
        if decision.has_answers {
            state.stage = state.stage.max(Stage::Read);
        }
        drop(state);
        self.changed.notify_waiters();
        left
    }
}
