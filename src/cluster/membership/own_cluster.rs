//! Decides whether a server belongs to the client's cluster, and when the endpoints vote on which cluster that is.
//!
//! An address that came from a member or a redirect may lead elsewhere from this host, so it must have the id of the
//! cluster that named it. An endpoint of the application must have the id in `identity.rs`.

use std::pin::pin;
use std::sync::Arc;

use super::identity::ServerId;
use super::protocol_choice::would_crash;
use super::vote::Vote;
use crate::cluster::Cluster;
use crate::cluster::caller::Caller;
use crate::common::error::{Error, Result};
use crate::common::log::Level;
use crate::common::simulation::{Branch, reach};
use crate::common::status::Status;
use crate::net::cluster_check::{Asking, ClusterIdQuery, OwnCluster, Work};
use crate::net::cluster_id::ClusterId;
use crate::net::message::Target;
use crate::net::pool::Pool;
use crate::net::url::Origin;
use crate::rt;
use crate::rt::future::BoxFuture;

impl OwnCluster for Arc<Cluster> {
    fn expected_id(&self, target: &Target) -> Option<ClusterId> {
        if target.is_for_own_cluster { self.identity.id().or(target.cluster) } else { target.cluster }
    }

    fn needs_check(&self, target: &Target) -> bool {
        target.cluster.is_some() || (self.expected_id(target).is_some() && !self.knows_no_other_server(target))
    }

    fn learn(&self, target: &Target, reported: ClusterId) -> bool {
        if target.cluster.is_some() || !target.is_for_own_cluster {
            return false;
        }
        self.identity.on_id_at(&target.origin, reported);
        let own = self.identity.id_or(reported);
        let is_replaced = own != reported && self.knows_no_other_server(target) && self.has_endpoint(&target.origin);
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
            if target.cluster.is_some()
                && let Some(expected) = self.expected_id(target)
            {
                return expected.verify(reported, &target.origin);
            }
            let Some(reported) = reported else { return Ok(()) };
            if !target.is_for_own_cluster || self.learn(target, reported) {
                return Ok(());
            }
            if !self.identity.is_named() && self.has_endpoint(&target.origin) {
                if asking == Asking::OverHttp {
                    self.identity.on_v2_served(target, reported);
                }
                self.vote(Some((target.origin.clone(), reported)), asking).await;
            }
            self.require_own_id(&target.origin, reported)
        })
    }

    fn require_v2_is_safe(&self, server: &Origin) -> Result<()> {
        let Some(member) = self.identity.too_new_for_v2() else { return Ok(()) };
        Err(would_crash(&server.to_string(), &member))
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

    fn spawn(&self, pool: Arc<Pool>, work: Work) {
        let caller = Caller::new(self.clone(), pool, None);
        rt::spawn(self.poison.guard(async move { work(caller.sender()).await }));
    }
}

impl Cluster {
    /// Such a client has no choice, and follows that server. Its endpoint may still be a name with several addresses.
    pub(super) fn knows_no_other_server(&self, target: &Target) -> bool {
        let endpoints = self.ring.current();
        let has_one_endpoint =
            endpoints.list().windows(2).all(|pair| matches!(pair, [one, other] if one.is_same_endpoint(other)));
        has_one_endpoint && target.address_count() <= 1 && !self.identity.is_named()
    }

    /// Like `knows_no_other_server`, once the name has been looked up or the server has answered.
    pub(super) fn has_surely_one_server(self: &Arc<Self>, target: &Target) -> bool {
        // A name has no address before its first lookup, and never if a proxy resolves it.
        self.knows_no_other_server(target)
            && (target.address_count() == 1 || self.identity.has_heard_id())
            && self.has_endpoint(&target.origin)
    }

    pub(super) fn require_own_id(&self, origin: &Origin, reported: ClusterId) -> Result<()> {
        let Some(own) = self.identity.id() else { return Ok(()) };
        if own == reported {
            return Ok(());
        }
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

    /// Starts another vote if the choice is unsettled and one is due. Returns whether it has.
    pub fn start_review(self: &Arc<Self>, target: &Target, asking: Asking) -> bool {
        if self.identity.is_settled() || !target.is_for_own_cluster {
            return false;
        }
        self.identity.settle_if(|| self.has_surely_one_server(target));
        self.identity.is_vote_due() && !self.knows_no_other_server(target) && self.start_vote(None, asking)
    }

    /// Returns false if a vote is running.
    pub(super) fn start_vote(self: &Arc<Self>, foreign_server: Option<ServerId>, asking: Asking) -> bool {
        let Some(known) = self.identity.claim_vote(foreign_server.is_some()) else { return false };
        rt::spawn(self.poison.guard(Vote::new(self.clone(), known, foreign_server, asking).run()));
        true
    }

    /// Waits until a vote has ended, and starts one unless one is running.
    pub(super) async fn vote(self: &Arc<Self>, foreign_server: Option<ServerId>, asking: Asking) {
        let concluded = self.identity.votes_concluded();
        loop {
            let changed = pin!(self.identity.changed.notified());
            if self.identity.votes_concluded() != concluded {
                return;
            }
            self.start_vote(foreign_server.clone(), asking);
            changed.await;
        }
    }
}
