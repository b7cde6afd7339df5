//! Keeps requests away from the servers of other clusters. One check covers the life of a connection.
//!
//! An address that came from a member or a redirect may lead elsewhere from this host, so it must have the id of the
//! cluster that named it. An endpoint of the application must have the id of the client's cluster, which
//! `identity.rs` keeps and `survey.rs` chooses.

use std::pin::pin;
use std::sync::Arc;
use std::time::{Duration, Instant};

use super::cluster_id::{ClusterId, Reported};
use super::deadline::Budget;
use super::exchange::{Sender, timeout, within};
use super::grpc::channel::{Channel, Sharing};
use super::grpc::error::ConnectionError;
use super::identity::{Identity, MAX_STANDSTILL};
use super::message::{Failure, HttpResponse, Request, Target};
use super::progress::Progress;
use super::survey::{Asking, Survey};
use super::url::Origin;
use crate::common::error::{Error, Result};
use crate::common::log::{Level, Log};
use crate::common::simulation::{Branch, reach};
use crate::common::status::Status;
use crate::rt::clock;
use crate::rt::future::{BoxFuture, first};

/// How long a server that is known to be there may take to tell its id over gRPC.
const GRPC_QUERY_TIMEOUT: Duration = Duration::from_secs(1);

/// The cluster that a client is for.
pub trait OwnCluster: Sync {
    fn identity(&self) -> &Identity;

    /// Runs it as a task beside the current call.
    fn start_survey(&self, survey: Survey);

    fn endpoint_count(&self) -> usize;

    /// A call that is running may still use an endpoint that has been removed.
    fn has_endpoint(&self, origin: &Origin) -> bool;

    /// One for each endpoint.
    fn targets(&self) -> Vec<Target>;

    fn log(&self) -> &Log;
}

impl Sender<'_> {
    /// The cluster that the server must belong to, if any.
    pub fn expected_cluster(&self, target: &Target) -> Option<ClusterId> {
        self.own_cluster.identity().id().filter(|_| target.is_for_own_cluster).or(target.cluster)
    }

    /// Whether a server must be asked for its id before it gets a request. A client with one server has no choice.
    pub fn needs_cluster_check(&self, target: &Target) -> bool {
        target.cluster.is_some() || (self.expected_cluster(target).is_some() && !self.must_follow(target))
    }

    fn must_follow(&self, target: &Target) -> bool {
        self.own_cluster.endpoint_count() == 1 && target.address_count() <= 1 && !self.own_cluster.identity().is_named()
    }

    /// Takes the id in a response. Returns false if it is another cluster's, or says nothing about the client's own.
    pub fn learn_cluster_id(&self, target: &Target, reported: ClusterId) -> bool {
        if target.cluster.is_some() || !target.is_for_own_cluster {
            return false;
        }
        let (cluster, identity) = (self.own_cluster, self.own_cluster.identity());
        let own = identity.id_or(reported);
        let is_replaced = own != reported && self.must_follow(target) && cluster.has_endpoint(&target.origin);
        if is_replaced && identity.replace(own, reported) {
            log_replacement(cluster, &target.origin, own, reported, false);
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
        if let Some(cluster) = target.cluster.and(self.expected_cluster(target)) {
            return cluster.verify(reported, &target.origin);
        }
        let other = reported.filter(|reported| !self.learn_cluster_id(target, *reported));
        let Some(other) = other.filter(|_| target.is_for_own_cluster) else { return Ok(()) };
        let identity = self.own_cluster.identity();
        if !identity.is_named() && self.own_cluster.has_endpoint(&target.origin) {
            Box::pin(self.survey(Some((target.origin.clone(), other)), asking)).await;
        }
        let Some(own) = identity.id().filter(|own| *own != other) else { return Ok(()) };
        reach(Branch::OtherClusterIsLeftAlone);
        let origin = target.origin.to_string();
        let why = match identity.is_named() {
            true => "because the client was given that id".to_owned(),
            false => format!("while an endpoint answers with the id {own}"),
        };
        let text = format!(
            "{origin} belongs to another cluster ({other}, not {own}) and is left alone {why}; a member that has lost \
             its data must be added to its cluster again"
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

    pub(super) async fn fetch_cluster_id(&self, target: &Target, budget: &Budget) -> Result<Option<ClusterId>> {
        let response = self.ask(self.connector.cluster_id_query.http_request(), target, budget).await?;
        Ok(ClusterId::from_headers(&response.headers))
    }

    pub(super) async fn is_healthy_over_http(&self, target: &Target) -> bool {
        let request = self.connector.cluster_id_query.health_request();
        self.ask(request, target, &Budget::default()).await.is_ok_and(|response| response.http_status == 200)
    }

    fn ask<'a>(
        &'a self,
        request: Request,
        target: &'a Target,
        budget: &'a Budget,
    ) -> BoxFuture<'a, Result<HttpResponse>> {
        Box::pin(async move {
            let target = Target { path_and_query: request.path.clone(), ..anonymous(target) };
            let sender = Sender { long_lived_body: false, ..*self };
            let sent = sender.send(&request, &target, budget, &Progress::default()).await;
            sent.map_err(|(Failure::NotSent(error) | Failure::Unknown(error))| error)
        })
    }

    /// Uses a new connection.
    async fn fetch_cluster_id_by_grpc(&self, target: &Target) -> Option<ClusterId> {
        let channel = self.connect_grpc(target, Sharing::OneTask).await.ok()?;
        self.connector.cluster_id_query.send_grpc(channel).await.ok()?.id()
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
        self.admit(target, reported.id(), Asking::OverGrpc).await?;
        // A server that cannot tell yet takes no write either. It is asked again before the next request.
        let cluster = reported.id().or(self.expected_cluster(target)).filter(|_| reported != Reported::NotYet);
        cluster.into_iter().for_each(|cluster| channel.cluster.set(cluster));
        Ok(())
    }
}

/// Whichever cluster is there may answer, and must not see the credentials.
pub(super) fn anonymous(target: &Target) -> Target {
    Target { credentials: None, cluster: None, ..target.for_any_cluster() }
}

impl Sender<'_> {
    /// Whether the endpoints have to be compared before a write, a lease or a stream.
    pub fn must_compare(&self, target: &Target) -> bool {
        target.is_for_own_cluster && !self.own_cluster.identity().is_compared()
    }

    /// Starts the first comparison, so that it runs while a connection is opened. `finish_comparison` must follow.
    pub fn begin_comparison(&self, target: &Target) {
        if self.must_compare(target) && !self.must_follow(target) && self.own_cluster.identity().is_review_due(true) {
            self.start_survey(None, Asking::OverGrpc);
        }
    }

    /// Call this when a connection to `target` is open, so that the addresses of its name are known.
    pub async fn finish_comparison(&self, target: &Target) {
        if self.must_compare(target) && !self.must_follow(target) {
            self.survey(None, Asking::OverGrpc).await;
            self.own_cluster.identity().skip_comparison();
        }
    }

    /// Compares the endpoints while it prepares a connection for calls, so that the first write takes one round trip more.
    pub async fn connect_and_compare(&self, target: &Target, budget: &Budget) -> Result<()> {
        if self.has_one_server(target) {
            return Ok(());
        }
        self.begin_comparison(target);
        let channel = self.channel(false, target, budget, clock::now()).await?;
        let learning = async {
            let _one_at_a_time = channel.asking_for_cluster.lock().await;
            if channel.cluster.get().is_none()
                && self.must_compare(target)
                && !self.must_follow(target)
                && let Ok(Reported::Id(id)) = self.connector.cluster_id_query.send_grpc(channel.clone()).await
                && self.learn_cluster_id(target, id)
            {
                channel.cluster.set(id);
            }
        };
        let half_until =
            |end: Option<Instant>| end.map_or(Duration::MAX, |end| end.saturating_duration_since(clock::now()) / 2);
        // The write does not overtake the question: if the connection breaks meanwhile, it is still unsent.
        let patience = GRPC_QUERY_TIMEOUT.min(half_until(budget.share_end)) + channel.round_trip();
        if clock::timeout(patience, learning).await.is_ok() {
            _ = clock::timeout(half_until(budget.deadline), self.finish_comparison(target)).await;
        }
        // The write needs neither further connections nor an answer to this question.
        self.own_cluster.identity().skip_comparison();
        Ok(())
    }

    fn has_one_server(&self, target: &Target) -> bool {
        // A name has no address before its first lookup, and never if a proxy resolves it.
        self.must_follow(target)
            && (target.address_count() == 1 || self.own_cluster.identity().id().is_some())
            && self.own_cluster.has_endpoint(&target.origin)
    }

    /// Starts another survey if the client is unsettled and one is due. Returns whether it has.
    pub fn start_review(&self, target: &Target, asking: Asking) -> bool {
        let identity = self.own_cluster.identity();
        if identity.is_settled() || !target.is_for_own_cluster {
            return false;
        }
        if self.has_one_server(target) {
            identity.settle();
        }
        identity.is_review_due(false) && !self.must_follow(target) && self.start_survey(None, asking)
    }

    /// Like `start_review`. A client that may be with a stray member also waits, for at most half of the attempt's share.
    pub async fn review_cluster(&self, target: &Target, budget: &Budget, asking: Asking) {
        if self.start_review(target, asking) && self.own_cluster.identity().has_former() {
            let left = budget.share_end.map_or(Duration::MAX, |end| end.saturating_duration_since(clock::now()));
            _ = clock::timeout(left / 2, self.survey(None, asking)).await;
        }
    }

    fn start_survey(&self, stranger: Option<(Arc<Origin>, ClusterId)>, asking: Asking) -> bool {
        let claimed = self.own_cluster.identity().claim_survey();
        claimed.inspect(|&known| self.own_cluster.start_survey(Survey { known, stranger, asking })).is_some()
    }

    /// Waits until a survey has ended, and starts one unless one is running.
    async fn survey(&self, stranger: Option<(Arc<Origin>, ClusterId)>, asking: Asking) {
        let identity = self.own_cluster.identity();
        let concluded = identity.surveys_concluded();
        loop {
            let changed = pin!(identity.changed.notified());
            if identity.surveys_concluded() != concluded {
                return;
            }
            self.start_survey(stranger.clone(), asking);
            first(changed, pin!(clock::sleep(MAX_STANDSTILL))).await;
        }
    }
}

pub(super) fn log_replacement(
    cluster: &dyn OwnCluster,
    origin: &Origin,
    old: ClusterId,
    new: ClusterId,
    old_answers: bool,
) {
    reach(Branch::OtherClusterIsFollowed);
    let text = match old_answers {
        true => {
            format!("the client moves to the cluster {new} at {origin}; the cluster {old} seems to be a stray member")
        }
        false => format!(
            "the cluster was replaced: {origin} has the id {new}, and no endpoint answers with the former id {old}"
        ),
    };
    cluster.log().write(Level::Warn, &text);
}

/// How to ask a server for the id of its cluster. The requests belong to etcd's APIs, so the client supplies them.
pub trait ClusterIdQuery: Sync {
    /// A request whose response has the id in a header.
    fn http_request(&self) -> Request;

    /// A request that is answered with 200 only by a member that has a quorum.
    fn health_request(&self) -> Request;

    /// The same question over gRPC.
    fn has_quorum(&self, channel: Arc<Channel>) -> BoxFuture<'static, bool>;

    /// The id in the header of any gRPC response.
    fn in_response(&self, message: &[u8]) -> Option<ClusterId>;

    fn send_grpc(&self, channel: Arc<Channel>) -> BoxFuture<'static, Result<Reported, ConnectionError>>;
}
