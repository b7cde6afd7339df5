//! Decides whether a server belongs to the client's cluster, and when the endpoints vote on which cluster that is.
//!
//! An address that came from a member or a redirect may lead elsewhere from this host, so it must have the id of the
//! cluster that named it. An endpoint of the application must have the id in `identity.rs`.

use std::pin::pin;
use std::sync::Arc;
use std::time::{Duration, Instant};

use super::Cluster;
use super::caller::Caller;
use super::endpoint::Endpoint;
use super::identity::{MAX_STANDSTILL, Stage};
use super::tally::ServerId;
use super::vote::Vote;
use crate::common::error::{Error, Result};
use crate::common::log::Level;
use crate::common::simulation::{Branch, reach};
use crate::common::status::Status;
use crate::net::cluster_check::{Asking, ClusterIdQuery, GRPC_QUERY_TIMEOUT, OwnCluster};
use crate::net::cluster_id::ClusterId;
use crate::net::deadline::{Budget, MAX_SHARE};
use crate::net::message::Target;
use crate::net::progress::Progress;
use crate::net::url::Origin;
use crate::rt;
use crate::rt::clock;
use crate::rt::future::{BoxFuture, first};

impl OwnCluster for Arc<Cluster> {
    fn expected_id(&self, target: &Target) -> Option<ClusterId> {
        self.identity.id().filter(|_| target.is_for_own_cluster).or(target.cluster)
    }

    fn needs_check(&self, target: &Target) -> bool {
        target.cluster.is_some() || (self.expected_id(target).is_some() && !self.must_follow(target))
    }

    fn learn(&self, target: &Target, reported: ClusterId) -> bool {
        if target.cluster.is_some() || !target.is_for_own_cluster {
            return false;
        }
        let own = self.identity.id_or(reported);
        let is_replaced = own != reported && self.must_follow(target) && self.has_endpoint(&target.origin);
        if is_replaced && self.identity.replace(own, reported) {
            self.log_replacement(&target.origin, own, reported, false);
        }
        own == reported || is_replaced
    }

    fn admit<'a>(
        &'a self,
        target: &'a Target,
        reported: Option<ClusterId>,
        asking: Asking,
    ) -> BoxFuture<'a, Result<()>> {
        Box::pin(async move {
            if let Some(cluster) = target.cluster.and(self.expected_id(target)) {
                return cluster.verify(reported, &target.origin);
            }
            let other = reported.filter(|reported| !self.learn(target, *reported));
            let Some(other) = other.filter(|_| target.is_for_own_cluster) else { return Ok(()) };
            if !self.identity.is_named() && self.has_endpoint(&target.origin) {
                self.vote(Some((target.origin.clone(), other)), asking).await;
            }
            self.require_own_id(&target.origin, other)
        })
    }

    fn is_named(&self) -> bool {
        self.identity.is_named()
    }

    fn has_endpoint(&self, origin: &Origin) -> bool {
        self.ring.current().list().iter().any(|endpoint| **endpoint.origin() == *origin)
    }

    fn query(&self) -> &dyn ClusterIdQuery {
        self.probe.as_ref()
    }
}

impl Cluster {
    /// A client with one server has no choice.
    fn must_follow(&self, target: &Target) -> bool {
        self.ring.current().list().len() == 1 && target.address_count() <= 1 && !self.identity.is_named()
    }

    fn has_one_server(self: &Arc<Self>, target: &Target) -> bool {
        // A name has no address before its first lookup, and never if a proxy resolves it.
        self.must_follow(target)
            && (target.address_count() == 1 || self.identity.id().is_some())
            && self.has_endpoint(&target.origin)
    }

    fn require_own_id(&self, origin: &Origin, reported: ClusterId) -> Result<()> {
        let Some(own) = self.identity.id().filter(|own| *own != reported) else { return Ok(()) };
        reach(Branch::OtherClusterIsLeftAlone);
        let origin = origin.to_string();
        let why = match self.identity.is_named() {
            true => "because the client was given that id".to_owned(),
            false => format!("while an endpoint answers with the id {own}"),
        };
        let text = format!(
            "{origin} belongs to another cluster ({reported}, not {own}) and is left alone {why}; a member that has lost \
             its data must be added to its cluster again"
        );
        Err(Error::new(Status::InvalidResponse, text).at(&origin))
    }

    pub(super) fn log_replacement(&self, origin: &Origin, old: ClusterId, new: ClusterId, old_answers: bool) {
        reach(Branch::OtherClusterIsFollowed);
        let text = match old_answers {
            true => {
                format!(
                    "the client moves to the cluster {new} at {origin}; the cluster {old} seems to be a stray member"
                )
            }
            false => format!(
                "the cluster was replaced: {origin} has the id {new}, and no endpoint answers with the former id {old}"
            ),
        };
        self.config.log.write(Level::Warn, &text);
    }

    /// Whether the endpoints have yet to vote for the requests of this stage.
    pub fn needs_first_vote(&self, target: &Target, stage: Stage) -> bool {
        target.is_for_own_cluster && self.identity.stage() < stage
    }

    /// Starts that vote, so that it runs while a connection is opened.
    pub fn begin_first_vote(self: &Arc<Self>, target: &Target, stage: Stage) {
        if self.needs_first_vote(target, stage) && !self.must_follow(target) && self.identity.is_vote_due() {
            self.start_vote(None, Asking::OverGrpc);
        }
    }

    /// Call this when a connection to `target` is open, so that the addresses of its name are known.
    pub async fn finish_first_vote(self: &Arc<Self>, target: &Target, stage: Stage) {
        if self.needs_first_vote(target, stage) && !self.must_follow(target) {
            self.vote(None, Asking::OverGrpc).await;
            self.identity.reach(stage);
        }
    }

    /// The server has answered, so the wait for the others does not count against it.
    async fn await_first_vote(
        self: &Arc<Self>,
        target: &Target,
        stage: Stage,
        patience: Duration,
        progress: &Progress,
    ) {
        progress.set_due_at(clock::now() + patience.min(MAX_SHARE));
        _ = clock::timeout(patience, self.finish_first_vote(target, stage)).await;
        progress.set_due_at(clock::now());
    }

    /// Holds back the response to a first read until the vote has ended, and fails if it comes from another cluster.
    /// The application may write what it has derived from that response.
    pub async fn confirm_first_read(
        self: &Arc<Self>,
        target: &Target,
        budget: &Budget,
        progress: &Progress,
        reported: Option<ClusterId>,
    ) -> Result<()> {
        self.await_first_vote(target, Stage::Read, half_until(budget.deadline).min(MAX_SHARE), progress).await;
        reported.filter(|_| target.cluster.is_none()).map_or(Ok(()), |id| self.require_own_id(&target.origin, id))
    }

    /// Starts another vote if the choice is unsettled and one is due. Returns whether it has.
    pub fn start_review(self: &Arc<Self>, target: &Target, asking: Asking) -> bool {
        if self.identity.is_settled() || !target.is_for_own_cluster {
            return false;
        }
        if self.has_one_server(target) {
            self.identity.settle();
        }
        self.identity.is_vote_due() && !self.must_follow(target) && self.start_vote(None, asking)
    }

    /// Like `start_review`. A client that may be with a stray member also waits, for at most half of the attempt's
    /// share.
    pub async fn review(self: &Arc<Self>, target: &Target, budget: &Budget, asking: Asking) {
        if self.start_review(target, asking) && self.identity.has_former() {
            _ = clock::timeout(half_until(budget.share_end), self.vote(None, asking)).await;
        }
    }

    /// Returns false if a vote is running.
    fn start_vote(self: &Arc<Self>, foreign_server: Option<ServerId>, asking: Asking) -> bool {
        let Some(known) = self.identity.claim_vote() else { return false };
        rt::spawn(self.poison.guard(Vote::new(self.clone(), known, foreign_server, asking).run()));
        true
    }

    /// Waits until a vote has ended, and starts one unless one is running.
    async fn vote(self: &Arc<Self>, foreign_server: Option<ServerId>, asking: Asking) {
        let concluded = self.identity.votes_concluded();
        loop {
            let changed = pin!(self.identity.changed.notified());
            if self.identity.votes_concluded() != concluded {
                return;
            }
            self.start_vote(foreign_server.clone(), asking);
            first(changed, pin!(clock::sleep(MAX_STANDSTILL))).await;
        }
    }
}

impl Caller {
    /// Opens a gRPC connection and starts the vote beside the current call, which will probably need them. It sends no
    /// credentials.
    pub fn connect_ahead(&self, endpoint: &Endpoint, budget: &Budget) {
        let (caller, target, budget) = (self.unbounded(), endpoint.request_target(String::new()), *budget);
        self.cluster.begin_first_vote(&target, Stage::Read);
        rt::spawn(self.cluster.poison.guard(async move {
            drop(clock::timeout(MAX_SHARE, caller.sender().channel(false, &target, &budget, clock::now())).await);
        }));
    }

    /// Lets the endpoints vote while it prepares a connection, so that a first write takes one round trip more.
    pub async fn connect_and_vote(&self, target: &Target, budget: &Budget, progress: &Progress) -> Result<()> {
        let (cluster, sender) = (&self.cluster, self.sender());
        if cluster.has_one_server(target) {
            return Ok(());
        }
        cluster.begin_first_vote(target, Stage::Bound);
        let channel = sender.channel(false, target, budget, clock::now()).await?;
        // Only now may a name have turned out to have several addresses.
        cluster.begin_first_vote(target, Stage::Bound);
        let learning = sender.learn_from_query(&channel, target, || {
            cluster.needs_first_vote(target, Stage::Bound) && !cluster.must_follow(target)
        });
        // The write does not overtake the question: if the connection breaks meanwhile, it is still unsent.
        let patience = GRPC_QUERY_TIMEOUT.min(half_until(budget.share_end)) + channel.round_trip();
        progress.set_due_at(clock::now() + patience);
        if clock::timeout(patience, learning).await.is_ok() {
            cluster.await_first_vote(target, Stage::Bound, half_until(budget.deadline), progress).await;
        }
        // The write needs neither further connections nor an answer to this question.
        cluster.identity.reach(Stage::Bound);
        Ok(())
    }
}

fn half_until(end: Option<Instant>) -> Duration {
    end.map_or(Duration::MAX, |end| end.saturating_duration_since(clock::now()) / 2)
}
