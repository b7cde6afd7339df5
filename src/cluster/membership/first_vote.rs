//! The first vote of a client, which runs beside the connection of its first request so that it costs at most one round
//! trip. `requests.rs` says which requests wait for it.

use std::sync::Arc;
use std::time::{Duration, Instant};

use super::identity::Stage;
use super::requests::NextRequest;
use crate::cluster::Cluster;
use crate::cluster::caller::Caller;
use crate::cluster::config::Protocol;
use crate::cluster::endpoint::Endpoint;
use crate::cluster::probe::suggests_no_v2;
use crate::common::error::Result;
use crate::net::cluster_check::{Asking, ID_QUERY_TIMEOUT, OwnCluster};
use crate::net::cluster_id::ClusterId;
use crate::net::deadline::{Budget, MAX_SHARE, MIN_RETRY_TIME};
use crate::net::exchange::{timeout, within};
use crate::net::message::{HttpResponse, Target};
use crate::rt;
use crate::rt::clock;

impl Caller {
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
                sender.learn_from_query(&channel, &target, || !caller.cluster.knows_no_other_server(&target)).await;
            }
        };
        rt::spawn(self.cluster.poison.guard(async move { _ = clock::timeout(MAX_SHARE, connecting).await }));
    }

    /// Finds out whether the only endpoint is a name with several servers. Over gRPC, opening the channel shows that, but
    /// HTTP/1.1 connects only as it sends.
    pub(super) async fn settle_if_alone(&self, target: &Target, budget: &Budget) -> Result<()> {
        let cluster = &self.cluster;
        let Some(addresses) = &target.addresses else { return Ok(()) };
        let is_only_endpoint = || cluster.knows_no_other_server(target) && cluster.has_endpoint(&target.origin);
        if !target.is_for_own_cluster || !is_only_endpoint() || addresses.count() > 0 {
            return Ok(());
        }
        let started = clock::now();
        let counting =
            within(budget.connect_limit(started, started), cluster.connector.count_servers(&target.origin, addresses));
        if counting.await.map_err(|limit| timeout(target, limit, started, "connecting"))?? == 1 {
            // The application may have replaced the endpoints during the lookup.
            cluster.identity.settle_if(is_only_endpoint);
        }
        Ok(())
    }

    /// Lets the endpoints vote while the request's own connection is checked, so that it takes one round trip more.
    pub(super) async fn vote_beside_http_query(
        &self,
        request: NextRequest<'_>,
        target: &Target,
        stage: Stage,
    ) -> Result<()> {
        let cluster = &self.cluster;
        cluster.begin_first_vote(target, stage, request.asking);
        let response = self.ask_own_server(request, target, patience_for_id(request)).await?;
        if cluster.protocol.get() == Protocol::Auto && response.as_ref().is_some_and(suggests_no_v2) {
            // The server will probably refuse the request, so the vote goes on beside the choice of v3.
            self.connect_ahead(request.endpoint, *request.budget);
            return Ok(());
        }
        cluster.hold_request_for_vote(request, stage, half_until(request.budget.deadline)).await;
        cluster.identity.reach(stage);
        Ok(())
    }

    /// The same for a check. That has little time, so later requests still wait for a vote that has not ended.
    pub(super) async fn vote_beside_check(&self, request: NextRequest<'_>, target: &Target) -> Result<()> {
        let cluster = &self.cluster;
        cluster.begin_first_vote(target, Stage::Read, request.asking);
        let response = self.ask_own_server(request, target, patience_for_id(request)).await?;
        let serves_v2 = response.is_some_and(|response| ClusterId::from_headers(&response.headers).is_some());
        if serves_v2 && cluster.needs_first_vote(target, Stage::Read) {
            _ = clock::timeout(half_until(request.budget.share_end), cluster.vote(None, request.asking)).await;
        }
        Ok(())
    }

    /// Asks for the cluster's id on the connection that the request will take.
    pub(super) async fn ask_own_server(
        &self,
        request: NextRequest<'_>,
        target: &Target,
        patience: Duration,
    ) -> Result<Option<HttpResponse>> {
        let progress = request.progress.start_auxiliary();
        self.sender().learn_from_http_query(target, request.budget, &progress, patience).await
    }

    /// Lets the endpoints vote while it prepares a gRPC connection, so that a first write takes one round trip more.
    pub(super) async fn vote_beside_channel(&self, request: NextRequest<'_>, target: &Target) -> Result<()> {
        let cluster = &self.cluster;
        let sender = self.sender();
        cluster.begin_first_vote(target, Stage::Bound, request.asking);
        let channel = sender.channel(false, target, request.budget, clock::now()).await?;
        // Only now may a name have turned out to have several addresses.
        cluster.begin_first_vote(target, Stage::Bound, request.asking);
        let learning = sender.learn_from_query(&channel, target, || {
            cluster.needs_first_vote(target, Stage::Bound) && !cluster.knows_no_other_server(target)
        });
        // The write does not overtake the question: if the connection breaks meanwhile, it is still unsent.
        let patience = ID_QUERY_TIMEOUT.min(half_until(request.budget.share_end)) + channel.round_trip();
        request.progress.set_due_at(clock::now() + patience);
        if clock::timeout(patience, learning).await.is_ok() {
            cluster.hold_request_for_vote(request, Stage::Bound, half_until(request.budget.deadline)).await;
        }
        // The write needs neither further connections nor an answer to this question.
        cluster.identity.reach(Stage::Bound);
        Ok(())
    }
}

impl Cluster {
    /// Whether the endpoints have yet to vote for the requests of this stage.
    pub(super) fn needs_first_vote(&self, target: &Target, stage: Stage) -> bool {
        target.is_for_own_cluster && self.identity.stage() < stage
    }

    /// Starts that vote, so that it runs while a connection is opened.
    pub(super) fn begin_first_vote(self: &Arc<Self>, target: &Target, stage: Stage, asking: Asking) {
        if self.needs_first_vote(target, stage) && !self.knows_no_other_server(target) && self.identity.is_vote_due() {
            self.start_vote(None, asking);
        }
    }

    /// Waits for that vote. Call this when a connection to `target` is open, so that the addresses of its name are known.
    pub(super) async fn finish_first_vote(self: &Arc<Self>, target: &Target, stage: Stage, asking: Asking) {
        if self.needs_first_vote(target, stage) && !self.knows_no_other_server(target) {
            self.vote(None, asking).await;
            self.identity.reach(stage);
        }
    }

    /// Like `finish_first_vote`, for at most `patience`. The server has answered, so the wait
    /// for the others does not count against it.
    async fn hold_request_for_vote(self: &Arc<Self>, request: NextRequest<'_>, stage: Stage, patience: Duration) {
        request.progress.set_due_at(clock::now() + patience.min(MAX_SHARE));
        _ = clock::timeout(patience, self.finish_first_vote(&request.target(), stage, request.asking)).await;
        request.progress.set_due_at(clock::now());
    }

    /// Holds back the response to a first read until the vote has ended, and fails if it comes from another cluster.
    pub(super) async fn confirm_first_read(
        self: &Arc<Self>,
        request: NextRequest<'_>,
        reported: ClusterId,
    ) -> Result<()> {
        let patience = half_until(request.budget.deadline).min(MAX_SHARE);
        self.hold_request_for_vote(request, Stage::Read, patience).await;
        if request.endpoint.cluster().is_some() {
            // The connection to an advertised address has had a check of its own.
            return Ok(());
        }
        self.require_own_id(request.endpoint.origin(), reported)
    }
}

pub(super) fn patience_for_id(request: NextRequest<'_>) -> Duration {
    ID_QUERY_TIMEOUT.min(half_until(request.budget.share_end)).max(MIN_RETRY_TIME)
}

pub(super) fn half_until(end: Option<Instant>) -> Duration {
    end.map_or(Duration::MAX, |end| end.saturating_duration_since(clock::now()) / 2)
}
