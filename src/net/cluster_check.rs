//! Keeps requests away from the servers of other clusters. One check covers the life of a connection.
//!
//! An address that came from a member or a redirect may lead elsewhere from this host, so it must have the id of the
//! cluster that named it. An endpoint of the application must have the id that the client saw first, because a member
//! that has lost its data can come back as a cluster of its own. The client follows a new id only when none of its
//! endpoints answers with the old one.

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::{Duration, Instant};

use super::addresses::Route;
use super::cluster_id::{ClusterId, SharedClusterId};
use super::deadline::Budget;
use super::exchange::{Session, within};
use super::grpc::channel::{Channel, Sharing};
use super::http_errors::timeout;
use super::message::{Failure, Target};
use super::progress::Progress;
use crate::common::error::{Error, Result};
use crate::common::log::{Level, Log};
use crate::common::simulation::{Branch, reach};
use crate::common::status::Status;
use crate::rt::clock;
use crate::rt::future::{BoxFuture, join_bounded};

/// How long a server that has responded over HTTP may take to respond over gRPC too.
const GRPC_QUERY_TIMEOUT: Duration = Duration::from_secs(1);

/// How long the endpoints have to answer with the old id. It fits into one check of a member.
const SURVEY_TIMEOUT: Duration = Duration::from_millis(1500);

/// The cluster that a client is for.
pub trait OwnCluster: Sync {
    /// Unknown until a server has reported it.
    fn id(&self) -> &SharedClusterId;

    fn surveys(&self) -> &Surveys;

    fn endpoint_count(&self) -> usize;

    /// One for each endpoint.
    fn targets(&self) -> Vec<Target>;

    fn log(&self) -> &Log;
}

/// Lets the calls that meet another cluster together ask the endpoints once.
#[derive(Default)]
pub struct Surveys {
    turn: tokio::sync::Mutex<()>,
    /// How many have found the client's own cluster.
    confirmations: AtomicU64,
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
            self.follow_cluster(target, own, reported);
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
        let Some((own, other)) = self.expected_cluster(target).zip(other) else { return Ok(()) };
        let Surveys { turn, confirmations } = self.own_cluster.surveys();
        let confirmed_before = confirmations.load(Ordering::Relaxed);
        // The task that has the turn may stand still on a lane.
        let _turn = clock::timeout(2 * SURVEY_TIMEOUT, turn.lock()).await;
        if self.own_cluster.id().get() == Some(other) {
            return Ok(());
        }
        if confirmations.load(Ordering::Relaxed) == confirmed_before {
            if !self.is_answering(own, asking).await {
                self.follow_cluster(target, own, other);
                return Ok(());
            }
            confirmations.fetch_add(1, Ordering::Relaxed);
        }
        reach(Branch::OtherClusterIsLeftAlone);
        let origin = target.origin.to_string();
        let text = format!(
            "{origin} belongs to another cluster ({other}, not {own}) and gets no calls while an endpoint answers with \
             the id {own}; a member that has lost its data must be added to its cluster again"
        );
        Err(Error::new(Status::InvalidResponse, text).at(&origin))
    }

    fn follow_cluster(&self, target: &Target, old: ClusterId, new: ClusterId) {
        if self.own_cluster.id().replace(old, new) {
            reach(Branch::OtherClusterIsFollowed);
            let origin = &target.origin;
            let text = format!(
                "the cluster was replaced: {origin} has the id {new}, and no endpoint answers with the former id {old}"
            );
            self.own_cluster.log().write(Level::Warn, &text);
        }
    }

    /// Whether any address of any endpoint answers with this id.
    fn is_answering(&self, cluster: ClusterId, asking: Asking) -> BoxFuture<'_, bool> {
        let ask = move |target: Target| async move {
            let (target, budget) = (anonymous(&target), Budget::for_one_member(SURVEY_TIMEOUT));
            for asked in 1.. {
                let route = target.route();
                let reported = match asking {
                    Asking::OverHttp => self.fetch_cluster_id(&target, &budget).await.ok().flatten(),
                    Asking::OverGrpc => self.fetch_cluster_id_by_grpc(&target).await,
                };
                if reported == Some(cluster) {
                    // An error is what ends the join at once.
                    return Err(());
                }
                if asked >= target.address_count() {
                    break;
                }
                route.iter().for_each(Route::leave);
            }
            Ok(())
        };
        Box::pin(async move {
            let surveys: Vec<_> = self.own_cluster.targets().into_iter().map(ask).collect();
            let survey = join_bounded(surveys.into_iter(), usize::MAX, Vec::new());
            matches!(clock::timeout(SURVEY_TIMEOUT, survey).await, Ok(Err(())))
        })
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

    fn fetch_cluster_id<'a>(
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

    /// Uses a new connection, because the silence of an old one says nothing about the server.
    async fn fetch_cluster_id_by_grpc(&self, target: &Target) -> Option<ClusterId> {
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
fn anonymous(target: &Target) -> Target {
    Target { credentials: None, cluster: None, ..target.for_any_cluster() }
}
