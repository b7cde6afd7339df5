//! Keeps requests away from the servers of other clusters. One check covers the life of a connection.
//!
//! An address that came from a member or a redirect may lead elsewhere from this host, so it must have the id of the
//! cluster that named it. An endpoint of the application must have the id that the client saw first, because a member
//! that has lost its data can come back as a cluster of its own. The client follows a new id only when none of its
//! endpoints answers with the old one, which `cluster_survey.rs` finds out.

use std::sync::Arc;
use std::time::{Duration, Instant};

use super::cluster_id::{ClusterId, SharedClusterId};
use super::cluster_survey::{Survey, Surveys, follow};
use super::deadline::Budget;
use super::exchange::{Session, within};
use super::grpc::channel::{Channel, Sharing};
use super::http_errors::timeout;
use super::message::{Failure, Target};
use super::progress::Progress;
use crate::common::error::{Error, Result};
use crate::common::log::Log;
use crate::common::simulation::{Branch, reach};
use crate::common::status::Status;
use crate::rt::clock;
use crate::rt::future::BoxFuture;

/// How long a server that has responded over HTTP may take to respond over gRPC too.
const GRPC_QUERY_TIMEOUT: Duration = Duration::from_secs(1);

/// The cluster that a client is for.
pub trait OwnCluster: Sync {
    /// Unknown until a server has reported it.
    fn id(&self) -> &SharedClusterId;

    fn surveys(&self) -> &Surveys;

    /// Runs it as a task beside the current call.
    fn start_survey(&self, survey: Survey);

    fn endpoint_count(&self) -> usize;

    /// One for each endpoint.
    fn targets(&self) -> Vec<Target>;

    fn log(&self) -> &Log;
}

/// How servers are asked for their id.
#[derive(Clone, Copy)]
pub enum Asking {
    OverHttp,
    OverGrpc,
}

impl Session<'_> {
    /// The cluster that the server must belong to, if any.
    pub fn expected_cluster(&self, target: &Target) -> Option<ClusterId> {
        target.cluster.or_else(|| self.own_cluster.id().get().filter(|_| target.is_for_own_cluster))
    }

    /// Whether a server must be asked for its id before it gets a request. A client with one server has no choice.
    pub fn needs_cluster_check(&self, target: &Target) -> bool {
        target.cluster.is_some() || (self.expected_cluster(target).is_some() && self.has_other_servers(target))
    }

    fn has_other_servers(&self, target: &Target) -> bool {
        self.own_cluster.endpoint_count() > 1 || target.address_count() > 1
    }

    /// Takes the id in a response. Returns false if it is another cluster's, or says nothing about the client's own.
    pub fn learn_cluster_id(&self, target: &Target, reported: ClusterId) -> bool {
        if target.cluster.is_some() || !target.is_for_own_cluster {
            return false;
        }
        let own = self.own_cluster.id().get_or_set(reported);
        let is_replaced = own != reported && !self.has_other_servers(target);
        if is_replaced {
            follow(self.own_cluster, &target.origin, own, reported);
        }
        own == reported || is_replaced
    }

    /// Marks a channel with the id in its first response, which saves a check.
    pub fn learn_from_response(&self, channel: &Channel, target: &Target, message: &[u8]) {
        if channel.cluster.get().is_none()
            && let Some(reported) = self.connector.cluster_id_query.in_response(message)
            && self.learn_cluster_id(target, reported)
        {
            channel.cluster.set(reported);
        }
    }

    /// Fails if a server that reports this id must get no requests. One that reports none is a proxy, or not etcd.
    pub async fn admit(&self, target: &Target, reported: Option<ClusterId>, asking: Asking) -> Result<()> {
        if let Some(cluster) = target.cluster {
            return cluster.verify(reported, &target.origin);
        }
        let other = reported.filter(|reported| !self.learn_cluster_id(target, *reported));
        let Some(other) = other.filter(|_| target.is_for_own_cluster) else { return Ok(()) };
        let Some(own) = Box::pin(self.survey(&target.origin, other, asking)).await else { return Ok(()) };
        reach(Branch::OtherClusterIsLeftAlone);
        let origin = target.origin.to_string();
        let text = format!(
            "{origin} belongs to another cluster ({other}, not {own}) and is left alone while an endpoint answers with \
             the id {own}; a member that has lost its data must be added to its cluster again"
        );
        Err(Error::new(Status::InvalidResponse, text).at(&origin))
    }

    /// Fetches the cluster id over HTTP/1.1, and fails if it is another cluster's.
    pub fn check_cluster_id<'a>(&'a self, target: &'a Target, budget: &'a Budget) -> BoxFuture<'a, Result<()>> {
        Box::pin(async move {
            let mut reported = self.fetch_cluster_id(target, budget).await?;
            if reported.is_none() && target.cluster.is_some() {
                // A server without the v2 API still serves `/version` and `/health`, but reports its id only over gRPC.
                reported =
                    clock::timeout(GRPC_QUERY_TIMEOUT, self.fetch_cluster_id_by_grpc(target)).await.ok().flatten();
            }
            self.admit(target, reported, Asking::OverHttp).await
        })
    }

    pub(super) fn fetch_cluster_id<'a>(
        &'a self,
        target: &'a Target,
        budget: &'a Budget,
    ) -> BoxFuture<'a, Result<Option<ClusterId>>> {
        Box::pin(async move {
            let request = self.connector.cluster_id_query.http_request();
            let target = Target { path_and_query: request.path.clone(), ..anonymous(target) };
            let session = Session { long_lived_body: false, ..*self };
            match session.send(&request, &target, budget, &Progress::default()).await {
                Ok(response) => Ok(ClusterId::from_headers(&response.headers)),
                Err(Failure::NotSent(error) | Failure::Unknown(error)) => Err(error),
            }
        })
    }

    /// Uses a new connection.
    pub(super) async fn fetch_cluster_id_by_grpc(&self, target: &Target) -> Option<ClusterId> {
        let channel = self.connect_grpc(target, Sharing::OneTask).await.ok()?;
        self.connector.cluster_id_query.send_grpc(channel).await.ok()?
    }

    /// Like `check_cluster_id`, but over gRPC on `channel`, which remembers the result.
    pub async fn check_cluster_id_by_grpc(
        &self,
        channel: &Arc<Channel>,
        target: &Target,
        budget: &Budget,
        started: Instant,
    ) -> Result<()> {
        let result =
            within(budget.header_limit(started), self.connector.cluster_id_query.send_grpc(channel.clone())).await;
        let result = result.map_err(|limit| timeout(target, limit, started, "waiting for the id of its cluster"))?;
        let reported = result.map_err(|error| self.explain_grpc_error(error, target, "before the answer"))?;
        self.admit(target, reported, Asking::OverGrpc).await?;
        reported.or(self.expected_cluster(target)).into_iter().for_each(|cluster| channel.cluster.set(cluster));
        Ok(())
    }
}

/// Whichever cluster is there may answer, and must not see the credentials.
pub(super) fn anonymous(target: &Target) -> Target {
    Target { credentials: None, cluster: None, ..target.for_any_cluster() }
}
