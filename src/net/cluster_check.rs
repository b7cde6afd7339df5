//! Asks the server of a connection for the id of its cluster. One check covers the life of the connection. What follows
//! from the id is decided in `cluster/membership/connection_check.rs`.

use std::sync::Arc;
use std::time::{Duration, Instant};

use super::cluster_id::{ClusterId, Reported};
use super::deadline::Budget;
use super::exchange::{Sender, timeout, within};
use super::grpc::channel::{Channel, Sharing};
use super::grpc::error::ConnectionError;
use super::http::connection::Connection;
use super::http::headers::Headers;
use super::message::{Failure, HttpResponse, Request, Target};
use super::pool::Pool;
use super::progress::Progress;
use super::url::Origin;
use crate::common::error::Result;
use crate::rt::clock;
use crate::rt::future::BoxFuture;

/// How long a server that is known to be there may take to tell its id.
const ID_QUERY_TIMEOUT: Duration = Duration::from_secs(1);

/// How servers are asked for their id.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Asking {
    OverHttp,
    OverGrpc,
}

/// The cluster that a client is for.
pub trait OwnCluster: Sync {
    /// The cluster that the server must belong to, if any.
    fn expected_id(&self, target: &Target) -> Option<ClusterId>;

    /// Whether a server must be asked for its id before it gets a request.
    fn needs_check(&self, target: &Target) -> bool;

    /// Takes the id in a response. Returns false if it is another cluster's, or says nothing about the client's own.
    fn learn(&self, target: &Target, reported: ClusterId) -> bool;

    /// Fails if a server that reports this id must get no requests. One that reports none is a proxy, or not etcd.
    fn admit<'a>(
        &'a self,
        target: &'a Target,
        reported: Option<ClusterId>,
        asking: Asking,
    ) -> BoxFuture<'a, Result<()>>;

    /// Whether the application has set the id.
    fn is_named(&self) -> bool;

    /// A call that is running may still use an endpoint that has been removed.
    fn has_endpoint(&self, origin: &Origin) -> bool;

    fn query(&self) -> &dyn ClusterIdQuery;

    /// Runs `work` as a task, which may outlast the current call.
    fn spawn(&self, pool: Arc<Pool>, work: Work);
}

pub type Work = Box<dyn for<'a> FnOnce(Sender<'a>) -> BoxFuture<'a, ()> + Send>;

impl Sender<'_> {
    /// Whether the server of an HTTP/1.1 connection must tell its id before it gets the request.
    pub(super) fn needs_cluster_check(&self, connection: &Connection, request: &Request, target: &Target) -> bool {
        // A quorum read passes through Raft's log, and can crash a member of a cluster that no survey has looked at.
        let is_harmless = is_read_at_endpoint(request, target) && !request.is_quorum_read();
        let is_exempt = match self.own_cluster.expected_id(target) {
            Some(expected) => is_harmless || connection.cluster == Some(expected),
            // The response to a read could not be told from that of the right cluster.
            None => connection.is_checked,
        };
        !is_exempt && self.own_cluster.needs_check(target)
    }

    fn is_proven(&self, connection: &Connection, target: &Target) -> bool {
        connection.cluster.is_some() && connection.cluster == self.own_cluster.expected_id(target)
    }

    /// Marks an HTTP/1.1 connection with the id in a response, which saves a check. Fails if a read that went unchecked
    /// was answered by another cluster.
    pub(super) async fn learn_from_head(
        &self,
        connection: &mut Connection,
        headers: &Headers,
        request: &Request,
        target: &Target,
    ) -> Result<()> {
        if self.is_proven(connection, target) {
            return Ok(());
        }
        let Some(reported) = ClusterId::from_headers(headers) else { return Ok(()) };
        if !target.is_for_own_cluster || self.own_cluster.learn(target, reported) {
            connection.cluster = Some(reported);
        } else if is_read_at_endpoint(request, target) {
            self.own_cluster.admit(target, Some(reported), Asking::OverHttp).await?;
        }
        Ok(())
    }

    /// Marks a channel with the id in its first response, which saves a check.
    pub fn learn_from_response(&self, channel: &Channel, target: &Target, message: &[u8]) {
        if channel.cluster.get().is_none()
            && let Some(reported) = self.own_cluster.query().in_response(message)
            && self.own_cluster.learn(target, reported)
        {
            channel.cluster.set(reported);
        }
    }

    /// Fetches the cluster id over HTTP/1.1, and fails if it is another cluster's.
    pub fn check_cluster_id<'a>(&'a self, target: &'a Target, budget: &'a Budget) -> BoxFuture<'a, Result<()>> {
        Box::pin(async move {
            let response = self.ask(self.own_cluster.query().http_request(), target, budget).await?;
            let mut reported = ClusterId::from_headers(&response.headers);
            if reported.is_none() && target.cluster.is_some() {
                // A server without the v2 API still serves `/version` and `/health`, but reports its id only over gRPC.
                reported = clock::timeout(ID_QUERY_TIMEOUT, self.fetch_cluster_id_by_grpc(target)).await.ok().flatten();
            }
            self.own_cluster.admit(target, reported, Asking::OverHttp).await
        })
    }

    /// Sends a request of the client's own without credentials, to whichever cluster is there.
    pub fn ask<'a>(
        &'a self,
        request: Request,
        target: &'a Target,
        budget: &'a Budget,
    ) -> BoxFuture<'a, Result<HttpResponse>> {
        Box::pin(async move {
            let target = target.anonymous().with_path(&request.path);
            let sent = self.send(&request, &target, budget, &Progress::default()).await;
            sent.map_err(|(Failure::NotSent(error) | Failure::Unknown(error))| error)
        })
    }

    /// Uses a new connection.
    async fn fetch_cluster_id_by_grpc(&self, target: &Target) -> Option<ClusterId> {
        let channel = self.connect_grpc(target, Sharing::OneTask).await.ok()?;
        self.own_cluster.query().send_grpc(channel).await.ok()?.id()
    }

    /// Like `check_cluster_id`, but over gRPC on `channel`, which remembers the result.
    pub async fn check_cluster_id_by_grpc(
        &self,
        channel: &Arc<Channel>,
        target: &Target,
        budget: &Budget,
        started: Instant,
    ) -> Result<()> {
        let result = within(budget.header_limit(started), self.own_cluster.query().send_grpc(channel.clone())).await;
        let result = result.map_err(|limit| timeout(target, limit, started, "waiting for the id of its cluster"))?;
        let reported = result.map_err(|error| self.explain_grpc_error(error, target, "before the answer"))?;
        self.own_cluster.admit(target, reported.id(), Asking::OverGrpc).await?;
        // A server that cannot tell yet takes no write either. It is asked again before the next request.
        if !matches!(reported, Reported::NotYet(_)) {
            channel.mark_checked(reported.id().or(self.own_cluster.expected_id(target)));
        }
        Ok(())
    }
}

/// Such a request changes nothing, and its response has the id.
fn is_read_at_endpoint(request: &Request, target: &Target) -> bool {
    target.cluster.is_none() && !request.effect.is_write()
}

/// How to ask a server for the id of its cluster. The requests belong to etcd's APIs, so the client supplies them.
pub trait ClusterIdQuery: Sync {
    /// A request whose response has the id in a header.
    fn http_request(&self) -> Request;

    /// The id in the header of any gRPC response.
    fn in_response(&self, message: &[u8]) -> Option<ClusterId>;

    fn send_grpc(&self, channel: Arc<Channel>) -> BoxFuture<'static, Result<Reported, ConnectionError>>;
}
