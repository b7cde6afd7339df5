//! What each request owes to the choice of the cluster. Both protocols call `before_request`, send, and call
//! `after_response`.
//!
//! A first write waits for the vote. A first read runs beside it, and only its response waits. If the client has read
//! from a cluster that it then leaves, its first write fails once, because the application may have derived it from
//! that read.

use std::sync::Arc;
use std::time::{Duration, Instant};

use super::identity::Stage;
use crate::cluster::Cluster;
use crate::cluster::attempt::Failed;
use crate::cluster::caller::Caller;
use crate::cluster::config::Protocol;
use crate::cluster::endpoint::Endpoint;
use crate::cluster::probe::suggests_no_v2;
use crate::common::error::{Error, Finding, Result};
use crate::common::status::Status;
use crate::net::cluster_check::{Asking, ID_QUERY_TIMEOUT, OwnCluster};
use crate::net::cluster_id::ClusterId;
use crate::net::deadline::{Budget, MAX_SHARE, MIN_RETRY_TIME};
use crate::net::exchange::{timeout, within};
use crate::net::message::Target;
use crate::net::progress::Progress;
use crate::rt;
use crate::rt::clock;
use crate::rt::future::boxed_cold;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum RequestKind {
    /// The client's own check of one member. It has little time, so it does not wait for the first vote.
    Check,
    /// A read that returns none of the application's keys, such as the list of members.
    Inquiry,
    Read,
    /// It keeps or ends a lease, and cannot have been derived from a read.
    Lease,
    Write,
    /// A write that checks its reads itself. After a change of cluster it has a conflict, and need not fail.
    CheckedWrite,
}

/// A request that is about to be sent.
#[derive(Clone, Copy)]
pub struct NextRequest<'a> {
    pub kind: RequestKind,
    pub asking: Asking,
    pub endpoint: &'a Endpoint,
    pub budget: &'a Budget,
    pub progress: &'a Progress,
}

/// What is left to do when the response has come.
pub struct Ticket<'a> {
    request: NextRequest<'a>,
    awaits_vote: bool,
    may_read_from_stray: bool,
}

impl NextRequest<'_> {
    fn target(&self) -> Target {
        self.endpoint.request_target(String::new())
    }
}

impl Caller {
    /// Lets the endpoints vote on the client's cluster, if that is due. Fails with `Failed::NotSent` if the endpoint
    /// cannot be used, and the protocol then explains that error as it would its own.
    pub async fn before_request<'a>(&self, request: NextRequest<'a>) -> Result<Ticket<'a>, Failed> {
        let identity = &self.cluster.identity;
        let read_from = if request.kind == RequestKind::Write { identity.cluster_of_first_write() } else { None };
        let mut awaits_vote = false;
        if !identity.is_settled() {
            awaits_vote = boxed_cold(|| self.choose_cluster(request)).await.map_err(Failed::NotSent)?;
        }
        if request.kind == RequestKind::CheckedWrite {
            identity.end_guard();
        }
        if read_from.is_some() && read_from != identity.id() {
            identity.end_guard();
            return Err(Failed::Final(read_from_stray_member(request.endpoint)));
        }
        let may_read_from_stray = request.kind == RequestKind::Read && !identity.is_settled();
        Ok(Ticket { request, awaits_vote, may_read_from_stray })
    }

    /// Fails if the response to a first read has come from another cluster than the vote chooses. `reported` finds the
    /// id in the response, which the usual request does not need.
    pub async fn after_response(
        &self,
        ticket: Ticket<'_>,
        reported: impl Fn() -> Option<ClusterId>,
    ) -> Result<(), Failed> {
        let request = ticket.request;
        let cluster = &self.cluster;
        if ticket.awaits_vote
            && let Some(id) = reported()
        {
            boxed_cold(|| cluster.confirm_first_read(request, id)).await.map_err(Failed::NotSent)?;
        }
        if request.kind == RequestKind::Write {
            cluster.identity.end_guard();
        }
        if ticket.may_read_from_stray
            // The application may have replaced the endpoints meanwhile.
            && cluster.has_endpoint(request.endpoint.origin())
            && let Some(id) = reported()
        {
            cluster.identity.on_read(id);
        }
        Ok(())
    }

    /// Lets the endpoints vote while `connecting` opens the connection of a stream.
    pub async fn before_stream<T>(&self, target: &Target, connecting: impl Future<Output = Result<T>>) -> Result<T> {
        self.cluster.begin_first_vote(target, Stage::Bound, Asking::OverGrpc);
        let connection = connecting.await?;
        self.cluster.finish_first_vote(target, Stage::Bound, Asking::OverGrpc).await;
        Ok(connection)
    }

    /// Opens a gRPC connection and starts the vote beside the current call, which will probably need them. It sends no
    /// credentials.
    pub(super) fn connect_ahead(&self, endpoint: &Endpoint, budget: Budget) {
        let caller = self.unbounded();
        let target = endpoint.request_target(String::new());
        self.cluster.begin_first_vote(&target, Stage::Read, Asking::OverGrpc);
        let connecting = async move {
            let sender = caller.sender();
            if let Ok(channel) = sender.channel(false, &target, &budget, clock::now()).await {
                // Once the vote has ended, a request would have to wait for this question.
                sender.learn_from_query(&channel, &target, || !caller.cluster.must_follow(&target)).await;
            }
        };
        rt::spawn(self.cluster.poison.guard(async move { _ = clock::timeout(MAX_SHARE, connecting).await }));
    }

    /// Returns whether the response must wait for the vote.
    async fn choose_cluster(&self, request: NextRequest<'_>) -> Result<bool> {
        let cluster = &self.cluster;
        let target = request.target();
        if request.asking == Asking::OverHttp && request.kind != RequestKind::Check {
            self.settle_if_alone(&target, request.budget).await?;
        }
        let is_binding = matches!(request.kind, RequestKind::Lease | RequestKind::Write | RequestKind::CheckedWrite);
        // Connecting can lead the client to another cluster, which a first write has to know before it leaves.
        let is_guarded = target.is_for_own_cluster && cluster.identity.cluster_of_first_write().is_some();
        if is_binding && (is_guarded || cluster.needs_first_vote(&target, Stage::Bound)) {
            match request.asking {
                _ if cluster.has_one_server(&target) => {}
                Asking::OverGrpc => self.vote_beside_channel(request, &target).await?,
                Asking::OverHttp => self.vote_beside_http_query(request, &target).await?,
            }
            request.progress.mark_prepared(clock::now());
        }
        if cluster.start_review(&target, request.asking) && cluster.identity.has_former() {
            // The client may be with a stray member.
            _ = clock::timeout(half_until(request.budget.share_end), cluster.vote(None, request.asking)).await;
        }
        let is_answer_used = matches!(request.kind, RequestKind::Inquiry | RequestKind::Read);
        Ok(is_answer_used && cluster.needs_first_vote(&target, Stage::Read))
    }

    /// Finds out whether the only endpoint is a name with several servers. Over gRPC, opening the channel shows that, but
    /// HTTP/1.1 connects only as it sends.
    async fn settle_if_alone(&self, target: &Target, budget: &Budget) -> Result<()> {
        let cluster = &self.cluster;
        let Some(addresses) = &target.addresses else { return Ok(()) };
        let is_only_endpoint = cluster.must_follow(target) && cluster.has_endpoint(&target.origin);
        if !target.is_for_own_cluster || !is_only_endpoint || addresses.count() > 0 {
            return Ok(());
        }
        let started = clock::now();
        let counting =
            within(budget.connect_limit(started, started), cluster.connector.count_servers(&target.origin, addresses));
        if counting.await.map_err(|limit| timeout(target, limit, started, "connecting"))?? == 1 {
            cluster.identity.settle();
        }
        Ok(())
    }

    /// Lets the endpoints vote while the write's own connection is checked, so that it takes one round trip more.
    async fn vote_beside_http_query(&self, request: NextRequest<'_>, target: &Target) -> Result<()> {
        let cluster = &self.cluster;
        cluster.begin_first_vote(target, Stage::Bound, request.asking);
        let patience = ID_QUERY_TIMEOUT.min(half_until(request.budget.share_end)).max(MIN_RETRY_TIME);
        let progress = request.progress.start_auxiliary();
        let response = self.sender().learn_from_http_query(target, request.budget, &progress, patience).await?;
        if cluster.protocol.get() == Protocol::Auto && response.as_ref().is_some_and(suggests_no_v2) {
            // The server will probably refuse the write, so the vote goes on beside the choice of v3.
            self.connect_ahead(request.endpoint, *request.budget);
            return Ok(());
        }
        cluster.await_first_vote(request, Stage::Bound, half_until(request.budget.deadline)).await;
        cluster.identity.reach(Stage::Bound);
        Ok(())
    }

    /// Lets the endpoints vote while it prepares a gRPC connection, so that a first write takes one round trip more.
    async fn vote_beside_channel(&self, request: NextRequest<'_>, target: &Target) -> Result<()> {
        let cluster = &self.cluster;
        let sender = self.sender();
        cluster.begin_first_vote(target, Stage::Bound, request.asking);
        let channel = sender.channel(false, target, request.budget, clock::now()).await?;
        // Only now may a name have turned out to have several addresses.
        cluster.begin_first_vote(target, Stage::Bound, request.asking);
        let learning = sender.learn_from_query(&channel, target, || {
            cluster.needs_first_vote(target, Stage::Bound) && !cluster.must_follow(target)
        });
        // The write does not overtake the question: if the connection breaks meanwhile, it is still unsent.
        let patience = ID_QUERY_TIMEOUT.min(half_until(request.budget.share_end)) + channel.round_trip();
        request.progress.set_due_at(clock::now() + patience);
        if clock::timeout(patience, learning).await.is_ok() {
            cluster.await_first_vote(request, Stage::Bound, half_until(request.budget.deadline)).await;
        }
        // The write needs neither further connections nor an answer to this question.
        cluster.identity.reach(Stage::Bound);
        Ok(())
    }
}

impl Cluster {
    /// Whether the endpoints have yet to vote for the requests of this stage.
    fn needs_first_vote(&self, target: &Target, stage: Stage) -> bool {
        target.is_for_own_cluster && self.identity.stage() < stage
    }

    /// Starts that vote, so that it runs while a connection is opened.
    fn begin_first_vote(self: &Arc<Self>, target: &Target, stage: Stage, asking: Asking) {
        if self.needs_first_vote(target, stage) && !self.must_follow(target) && self.identity.is_vote_due() {
            self.start_vote(None, asking);
        }
    }

    /// Call this when a connection to `target` is open, so that the addresses of its name are known.
    async fn finish_first_vote(self: &Arc<Self>, target: &Target, stage: Stage, asking: Asking) {
        if self.needs_first_vote(target, stage) && !self.must_follow(target) {
            self.vote(None, asking).await;
            self.identity.reach(stage);
        }
    }

    /// The server has answered, so the wait for the others does not count against it.
    async fn await_first_vote(self: &Arc<Self>, request: NextRequest<'_>, stage: Stage, patience: Duration) {
        request.progress.set_due_at(clock::now() + patience.min(MAX_SHARE));
        _ = clock::timeout(patience, self.finish_first_vote(&request.target(), stage, request.asking)).await;
        request.progress.set_due_at(clock::now());
    }

    /// Holds back the response to a first read until the vote has ended, and fails if it comes from another cluster.
    async fn confirm_first_read(self: &Arc<Self>, request: NextRequest<'_>, reported: ClusterId) -> Result<()> {
        let patience = half_until(request.budget.deadline).min(MAX_SHARE);
        self.await_first_vote(request, Stage::Read, patience).await;
        if request.endpoint.cluster().is_some() {
            // The connection to an advertised address has had a check of its own.
            return Ok(());
        }
        self.require_own_id(request.endpoint.origin(), reported)
    }
}

fn read_from_stray_member(endpoint: &Endpoint) -> Error {
    let text = "the client has read from another cluster than that of most endpoints, probably from a member that has lost \
                its data; nothing was written, so read again and repeat the call";
    Error::new(Status::InvalidResponse, text).at(endpoint.url()).with_finding(Some(Finding::ReadFromStrayMember))
}

pub(super) fn half_until(end: Option<Instant>) -> Duration {
    end.map_or(Duration::MAX, |end| end.saturating_duration_since(clock::now()) / 2)
}
