//! What each request owes to the choice of the cluster. Both protocols call `before_request`, send, and call
//! `after_response`.
//!
//! A first write waits for the vote. A first read runs beside it, and only its response waits. If the client has read
//! from a cluster that it then leaves, its first write fails once, because the application may have derived it from
//! that read.

use super::first_vote::half_until;
use super::identity::Stage;
use crate::cluster::attempt::Failed;
use crate::cluster::caller::Caller;
use crate::cluster::config::Protocol;
use crate::cluster::endpoint::Endpoint;
use crate::common::error::{Error, Finding, Result};
use crate::common::status::Status;
use crate::net::cluster_check::{Asking, OwnCluster};
use crate::net::cluster_id::ClusterId;
use crate::net::deadline::Budget;
use crate::net::message::Target;
use crate::net::progress::Progress;
use crate::rt::clock;
use crate::rt::future::boxed_cold;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum RequestKind {
    /// The client's own check of one member. It has little time, so it does not wait for the first vote.
    Check,
    /// A check over v2 that passes through Raft's log. It waits for the first vote, which may find a member that it would crash.
    LoggedCheck,
    /// A read that returns none of the application's keys, such as the list of members.
    Inquiry,
    /// The application's `/health`. At a member that serves v2, it passes through Raft's log.
    Health,
    Read,
    /// A read over v2 that passes through Raft's log, so that every member applies it.
    LoggedRead,
    /// It keeps or ends a lease, or changes the members over v2. It cannot have been derived from a read of keys.
    Upkeep,
    Write,
    /// A write that checks its reads itself. After a change of cluster it has a conflict, and need not fail.
    CheckedWrite,
}

impl RequestKind {
    /// Whether only its response has to wait for the vote. Where `/health` could do harm, `health_guard.rs` holds it back.
    fn is_plain_read(self) -> bool {
        matches!(self, RequestKind::Inquiry | RequestKind::Health | RequestKind::Read)
    }

    fn is_check(self) -> bool {
        matches!(self, RequestKind::Check | RequestKind::LoggedCheck)
    }

    fn is_applied_by_every_member(self) -> bool {
        matches!(self, RequestKind::LoggedCheck | RequestKind::LoggedRead | RequestKind::Write)
    }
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
    pub(super) fn target(&self) -> Target {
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
            boxed_cold(|| self.vote_if_due(request)).await.map_err(Failed::NotSent)?;
            awaits_vote = request.kind.is_plain_read() && self.cluster.needs_first_vote(&request.target(), Stage::Read);
        }
        if request.kind == RequestKind::CheckedWrite {
            identity.end_guard();
        }
        if read_from.is_some() && read_from != identity.id() {
            identity.end_guard();
            return Err(Failed::Final(read_from_stray_member(request.endpoint)));
        }
        if request.asking == Asking::OverHttp && request.kind.is_applied_by_every_member() {
            self.require_log_is_safe(request).await?;
        }
        if request.kind == RequestKind::Health {
            boxed_cold(|| self.require_health_is_safe(request)).await?;
            self.require_no_other_mixed_cluster(request.endpoint)?;
        }
        let reads_keys = matches!(request.kind, RequestKind::Read | RequestKind::LoggedRead) && !self.prepares_write;
        let may_read_from_stray = reads_keys && !identity.is_settled();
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
        let would_choose_v2 = request.asking == Asking::OverHttp && cluster.protocol.get() == Protocol::Auto;
        if would_choose_v2 && request.kind.is_plain_read() && reported().is_some() {
            self.cluster.require_v2_is_safe(request.endpoint.origin()).map_err(Failed::Final)?;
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

    /// Starts a vote that is due, and waits for it if the request must not go ahead.
    async fn vote_if_due(&self, request: NextRequest<'_>) -> Result<()> {
        let cluster = &self.cluster;
        let target = request.target();
        if request.asking == Asking::OverHttp && request.kind != RequestKind::Check {
            self.settle_if_alone(&target, request.budget).await?;
        }
        if request.kind == RequestKind::LoggedCheck
            && cluster.needs_first_vote(&target, Stage::Read)
            && !cluster.knows_no_other_server(&target)
        {
            self.vote_beside_check(request, &target).await?;
        }
        let is_binding = !request.kind.is_check() && !request.kind.is_plain_read();
        // Connecting can lead the client to another cluster, which a first write has to know before it leaves.
        let is_guarded = request.kind != RequestKind::LoggedRead
            && target.is_for_own_cluster
            && cluster.identity.cluster_of_first_write().is_some();
        // After the application's own get, its first write still gets a vote if there was no majority.
        let is_get = request.kind == RequestKind::LoggedRead && !self.prepares_write;
        let stage = if is_get { Stage::Read } else { Stage::Bound };
        if is_binding && (is_guarded || cluster.needs_first_vote(&target, stage)) {
            match request.asking {
                _ if cluster.has_surely_one_server(&target) => {}
                Asking::OverGrpc => self.vote_beside_channel(request, &target).await?,
                Asking::OverHttp => self.vote_beside_http_query(request, &target, stage).await?,
            }
            request.progress.mark_prepared(clock::now());
        }
        if cluster.start_review(&target, request.asking) && cluster.identity.has_former() {
            // The client may be with a stray member.
            _ = clock::timeout(half_until(request.budget.share_end), cluster.vote(None, request.asking)).await;
        }
        Ok(())
    }
}

fn read_from_stray_member(endpoint: &Endpoint) -> Error {
    let text = "the client has read from another cluster than that of most endpoints, probably from a member that has lost \
                its data; nothing was written, so read again and repeat the call";
    Error::new(Status::InvalidResponse, text).at(endpoint.url()).with_finding(Some(Finding::ReadFromStrayMember))
}
