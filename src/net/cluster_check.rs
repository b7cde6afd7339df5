//! Keeps requests away from the servers of other clusters. One check covers the life of a connection.
//!
//! An address that came from a member or a redirect may lead elsewhere from this host, so it must have the id of the
//! cluster that named it. An endpoint of the application must have the id that the client saw first, because a member
//! that has lost its data can come back as a cluster of its own.
//!
//! The client follows a new id only when none of its endpoints answers with the old one. A `Survey` finds that out by
//! asking every address of every endpoint. It is a task of its own, because it can take longer than the calls that wait
//! for it.

use std::pin::pin;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::{Duration, Instant};

use tokio::sync::Notify;

use super::cluster_id::{ClusterId, SharedClusterId};
use super::connector::Connector;
use super::deadline::Budget;
use super::dns::addresses::Addresses;
use super::exchange::{Sender, timeout, within};
use super::grpc::channel::{Channel, Sharing};
use super::grpc::error::ConnectionError;
use super::message::{Failure, Request, Target};
use super::pool::Pool;
use super::progress::Progress;
use super::url::Origin;
use crate::common::error::{Error, Result};
use crate::common::log::{Level, Log};
use crate::common::mutex::Mutex;
use crate::common::simulation::{Branch, reach};
use crate::common::status::Status;
use crate::rt::clock;
use crate::rt::future::{BoxFuture, First, first, join_bounded};
use crate::rt::resources::Resources;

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

impl Sender<'_> {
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
            let sender = Sender { long_lived_body: false, ..*self };
            match sender.send(&request, &target, budget, &Progress::default()).await {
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
fn anonymous(target: &Target) -> Target {
    Target { credentials: None, cluster: None, ..target.for_any_cluster() }
}

/// The endpoints have so many ticks to answer. A task on a lane stands still between calls, and such a pause counts as
/// one tick, however long it is.
const TICKS: u32 = 15;
const TICK: Duration = Duration::from_millis(100);

/// A survey without a tick for this long is joined by another.
const MAX_STANDSTILL: Duration = Duration::from_millis(500);

/// A list of members is far smaller.
const MAX_RESPONSE: usize = 1 << 20;

/// What the calls of a client share.
#[derive(Default)]
pub struct Surveys {
    /// When a survey has last shown that it runs.
    ticked_at: Mutex<Option<Instant>>,
    /// How many have found the client's cluster.
    confirmations: AtomicU64,
    ended: Notify,
}

impl Surveys {
    /// Returns true if none is running. The caller must then start one.
    fn claim(&self) -> bool {
        let (now, mut ticked_at) = (clock::read(), self.ticked_at.lock());
        ticked_at.take_if(|at| now.saturating_duration_since(*at) >= MAX_STANDSTILL);
        let is_due = ticked_at.is_none();
        ticked_at.get_or_insert(now);
        is_due
    }
}

pub struct Survey {
    own: ClusterId,
    /// The id that the server at `origin` has reported.
    other: ClusterId,
    origin: Arc<Origin>,
    asking: Asking,
}

impl Sender<'_> {
    /// Waits until the client follows the cluster `other`, or else returns the id of its own, which still answers.
    pub(super) async fn survey(&self, origin: &Arc<Origin>, other: ClusterId, asking: Asking) -> Option<ClusterId> {
        let surveys = self.own_cluster.surveys();
        let confirmed_before = surveys.confirmations.load(Ordering::Relaxed);
        loop {
            let ended = pin!(surveys.ended.notified());
            let own = self.own_cluster.id().get().filter(|own| *own != other)?;
            if surveys.confirmations.load(Ordering::Relaxed) != confirmed_before {
                return Some(own);
            }
            if surveys.claim() {
                self.own_cluster.start_survey(Survey { own, other, origin: origin.clone(), asking });
            }
            first(ended, pin!(clock::sleep(MAX_STANDSTILL))).await;
        }
    }
}

impl Survey {
    pub async fn run(self, connector: &Connector, cluster: &dyn OwnCluster) {
        let surveys = cluster.surveys();
        let confirmed_before = surveys.confirmations.load(Ordering::Relaxed);
        let asking: Vec<_> =
            cluster.targets().into_iter().map(|target| self.ask_endpoint(connector, cluster, target)).collect();
        let asking = pin!(join_bounded(asking.into_iter(), usize::MAX, Vec::new()));
        if let First::Left(Err(Found)) = first(asking, pin!(run_out_ticks(surveys))).await {
            surveys.confirmations.fetch_add(1, Ordering::Relaxed);
        } else if surveys.confirmations.load(Ordering::Relaxed) == confirmed_before {
            follow(cluster, &self.origin, self.own, self.other);
        }
        *surveys.ticked_at.lock() = None;
        surveys.ended.notify_waiters();
    }

    async fn ask_endpoint(&self, connector: &Connector, cluster: &dyn OwnCluster, target: Target) -> Result<(), Found> {
        let target = anonymous(&target);
        let at = |address| Target { addresses: Some(Addresses::only(address)), ..target.clone() };
        let targets = match connector.addresses_of(&target.origin).await {
            Some(addresses) => addresses.into_iter().map(at).collect(),
            None => vec![target],
        };
        let asking: Vec<_> = targets.into_iter().map(|target| self.ask(connector, cluster, target)).collect();
        join_bounded(asking.into_iter(), usize::MAX, Vec::new()).await.map(drop)
    }

    /// Uses a new connection. An old one may be silent, and the calls that wait may hold all permits of their pool.
    async fn ask(&self, connector: &Connector, own_cluster: &dyn OwnCluster, target: Target) -> Result<(), Found> {
        let pool = &Pool::for_lane(Arc::default());
        let sender = Sender { connector, pool, own_cluster, max_body: MAX_RESPONSE, long_lived_body: false };
        loop {
            let began = clock::read();
            let reported = match self.asking {
                Asking::OverHttp => sender.fetch_cluster_id(&target, &Budget::default()).await.ok().flatten(),
                Asking::OverGrpc => sender.fetch_cluster_id_by_grpc(&target).await,
            };
            match reported {
                Some(id) if id == self.own => return Err(Found),
                // The server may have closed the connection only because this task stood still.
                None if clock::since(began) >= MAX_STANDSTILL => {}
                _ => return Ok(()),
            }
        }
    }
}

/// A server has the client's own id. It is an error, because that ends a join at once.
struct Found;

async fn run_out_ticks(surveys: &Surveys) {
    for _ in 0..TICKS {
        let began = clock::read();
        *surveys.ticked_at.lock() = Some(began);
        clock::sleep_until(began + TICK).await;
    }
}

/// Makes `new` the client's cluster, unless that is no longer `old`.
pub(super) fn follow(cluster: &dyn OwnCluster, origin: &Origin, old: ClusterId, new: ClusterId) {
    if cluster.id().replace(old, new) {
        reach(Branch::OtherClusterIsFollowed);
        let text = format!(
            "the cluster was replaced: {origin} has the id {new}, and no endpoint answers with the former id {old}"
        );
        cluster.log().write(Level::Warn, &text);
    }
}

/// How to ask a server for the id of its cluster. The requests belong to etcd's APIs, so the client supplies them.
pub trait ClusterIdQuery: Sync {
    /// A request whose response has the id in a header.
    fn http_request(&self) -> Request;

    /// The id in the header of any gRPC response.
    fn in_response(&self, message: &[u8]) -> Option<ClusterId>;

    /// Returns None if the server reports no id.
    fn send_grpc(&self, channel: Arc<Channel>) -> BoxFuture<'static, Result<Option<ClusterId>, ConnectionError>>;
}
