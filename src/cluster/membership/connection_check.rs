//! Decides whether the server of a new connection belongs to the client's cluster. One with another id starts a survey. So
//! does any that tells an id while the cluster is known only through proxies, which tell theirs only in a response.
//!
//! An address that came from a member or a redirect may lead elsewhere from this host, so it must have the id of the
//! cluster that named it.

use std::sync::Arc;

use super::state::Need;
use crate::cluster::Cluster;
use crate::cluster::caller::Caller;
use crate::cluster::config::Protocol;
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
        if target.is_for_own_cluster { self.membership.id().or(target.cluster) } else { target.cluster }
    }

    fn needs_check(&self, target: &Target) -> bool {
        let is_in_question = self.expected_id(target).is_some() || self.awaits_id(target);
        target.cluster.is_some() || (is_in_question && !self.follows_its_server(target))
    }

    fn learn(&self, target: &Target, reported: ClusterId) -> bool {
        let membership = &self.membership;
        if target.cluster.is_some() || !target.is_for_own_cluster || !membership.has(Need::Cluster) {
            return false;
        }
        let own = membership.id.get_or_set(reported);
        let is_replaced = own != reported && self.follows_its_server(target) && self.has_endpoint(&target.origin);
        if is_replaced && membership.id.replace(own, reported) {
            membership.changed.notify_waiters();
            self.log_replacement(&target.origin.to_string(), own, reported);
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
            let is_own = || self.learn(target, reported) || self.expected_id(target).is_none_or(|own| own == reported);
            if !self.awaits_id(target) && is_own() {
                return Ok(());
            }
            if !self.is_named() && self.has_endpoint(&target.origin) {
                let need = if asking == Asking::OverHttp { Need::Protocol } else { Need::Cluster };
                Caller::new(self.clone(), Pool::separate(), None).next_round(need).await;
            }
            self.require_known_id(target)?;
            self.require_own_id(&target.origin, reported)?;
            // The client has moved, and the call's verdict was about the former cluster.
            if asking == Asking::OverHttp { self.require_v2_is_safe() } else { Ok(()) }
        })
    }

    fn is_named(&self) -> bool {
        self.membership.is_named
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
    /// A client that has only ever had one server has no choice.
    fn follows_its_server(&self, target: &Target) -> bool {
        let membership = &self.membership;
        let has_one_server = self.ring.has_one_endpoint() && target.address_count() <= 1;
        has_one_server && !membership.is_named && !membership.state.lock().facts.has_several_members
    }

    /// Whether the cluster was chosen without an id, so that a server which tells one when asked is none of the chosen.
    fn awaits_id(self: &Arc<Self>, target: &Target) -> bool {
        let membership = &self.membership;
        if membership.id().is_some() || !target.is_for_own_cluster || !membership.has(Need::Cluster) {
            return false;
        }
        let is_checkable = !membership.state.lock().facts.uncheckable.contains(&target.origin);
        is_checkable && self.has_endpoint(&target.origin) && !self.follows_its_server(target)
    }

    fn require_known_id(self: &Arc<Self>, target: &Target) -> Result<()> {
        if !self.awaits_id(target) {
            return Ok(());
        }
        let origin = target.origin.to_string();
        let text = format!(
            "{origin} is left alone: the client's other servers tell no cluster id, so nothing shows that it belongs to \
             their cluster; name the right id with «etcd_config_set_cluster_id»"
        );
        Err(Error::new(Status::InvalidResponse, text).at(&origin))
    }

    fn require_own_id(&self, origin: &Origin, reported: ClusterId) -> Result<()> {
        let Some(own) = self.membership.id().filter(|own| *own != reported) else { return Ok(()) };
        reach(Branch::OtherClusterIsLeftAlone);
        let origin = origin.to_string();
        let advice = match self.membership.is_named {
            true => "the client was given that id",
            false => "after a restore, start most members or make a new client",
        };
        let text = format!(
            "{origin} belongs to another cluster ({reported}, not {own}) and is left alone; a member that has lost its data \
             must be added to its cluster again; {advice}"
        );
        Err(Error::new(Status::InvalidResponse, text).at(&origin))
    }

    /// Fails if the client keeps to v2, and its cluster has a member that this would crash.
    pub(super) fn require_v2_is_safe(&self) -> Result<()> {
        let too_new = self.membership.facts().too_new.filter(|_| self.membership.protocol() == Protocol::V2);
        let Some(member) = too_new else { return Ok(()) };
        let text = format!(
            "the v2 API is not used, because a write or a quorum read there would crash {member}, which is etcd 3.6 or \
             newer; let the client speak v3 («etcd_config_set_protocol»), and start every member without --enable-v2"
        );
        Err(Error::new(Status::ApiNotServed, text).at(&member))
    }

    pub(super) fn log_replacement(&self, url: &str, old: ClusterId, new: ClusterId) {
        reach(Branch::OtherClusterIsFollowed);
        let text = format!(
            "the cluster was replaced: {url} has the id {new}, and no endpoint answers with the former id {old}"
        );
        self.config.log.write(Level::Warn, &text);
    }
}
