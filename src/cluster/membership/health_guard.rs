//! Keeps the application's `/health` from crashing a member on 3.6. At a member that serves v2, it is a quorum read over
//! v2. At any other it is harmless, so the server is first asked which kind it is.

use std::time::Duration;

use super::first_vote::half_until;
use super::identity::Stage;
use super::requests::NextRequest;
use crate::cluster::attempt::Failed;
use crate::cluster::caller::Caller;
use crate::cluster::probe::suggests_no_v2;
use crate::net::cluster_check::{ID_QUERY_TIMEOUT, OwnCluster};
use crate::net::cluster_id::ClusterId;
use crate::net::deadline::MAX_SHARE;
use crate::net::message::Target;
use crate::rt::clock;

/// For an attempt whose share of the time has passed. It goes on beside the next one.
const MIN_PATIENCE: Duration = Duration::from_millis(50);

impl Caller {
    /// Fails if the server serves the v2 API of the client's cluster, and that has an endpoint which is too new for it.
    pub(super) async fn require_health_is_safe(&self, request: NextRequest<'_>) -> Result<(), Failed> {
        let cluster = &self.cluster;
        let identity = &cluster.identity;
        let server = request.endpoint.origin();
        if identity.is_without_v2(server) {
            return Ok(());
        }
        // A URL that the application has passed may lead to any cluster, but the endpoints vote if it is one of them.
        let voter = Target { is_for_own_cluster: cluster.has_endpoint(server), ..request.target() };
        let needs_vote = || cluster.needs_first_vote(&voter, Stage::Read) && !cluster.knows_no_other_server(&voter);
        if needs_vote() {
            cluster.begin_first_vote(&voter, Stage::Read, request.asking);
        } else if identity.too_new_for_v2().is_none() {
            return Ok(());
        }
        let Some(served_cluster) = self.ask_for_v2_cluster(request).await? else { return Ok(()) };
        if needs_vote() {
            // A slow handshake may have used up the attempt's share.
            let patience = half_until(request.budget.deadline).min(MAX_SHARE);
            _ = clock::timeout(patience, cluster.vote(None, request.asking)).await;
        }
        if identity.id().is_some_and(|own| own != served_cluster) {
            return Ok(());
        }
        self.cluster.require_v2_is_safe(request.endpoint.origin()).map_err(Failed::Final)
    }

    /// The cluster whose v2 API the server serves. A proxy may drop this question and pass on `/health`, so silence
    /// counts as none.
    async fn ask_for_v2_cluster(&self, request: NextRequest<'_>) -> Result<Option<ClusterId>, Failed> {
        let target = request.target();
        // On a fast link the wait lasts twice the patience, which leaves `/health` half of the time.
        let patience = (half_until(request.budget.share_end) / 2).clamp(MIN_PATIENCE, ID_QUERY_TIMEOUT);
        let response = self.ask_own_server(request, &target, patience).await.map_err(Failed::NotSent)?;
        if let Some(id) = response.as_ref().and_then(|response| ClusterId::from_headers(&response.headers)) {
            return Ok(Some(id));
        }
        let identity = &self.cluster.identity;
        let needs_no_second_look = response.as_ref().is_some_and(suggests_no_v2) || identity.too_new_for_v2().is_none();
        // No vote has looked at another URL, which may lead to a different member each time.
        if needs_no_second_look && self.cluster.has_endpoint(&target.origin) {
            identity.on_no_sign_of_v2(&target.origin);
        }
        Ok(None)
    }
}
