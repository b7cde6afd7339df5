//! What the client has found out about v2 at its endpoints: which of them serve it, and which it would crash. Each finding
//! holds for one cluster, so it is kept with the `Identity`. `protocol_choice.rs` and `health_guard.rs` act on it.

use std::net::SocketAddr;
use std::sync::Arc;

use super::identity::{Decision, Identity, Knowledge};
use crate::net::cluster_id::ClusterId;
use crate::net::message::Target;
use crate::net::url::Origin;

#[derive(Default)]
pub struct V2Knowledge {
    /// An endpoint of the client's cluster that v2 would crash.
    too_new_for_v2: Option<Arc<Origin>>,
    /// The latest that a vote has found, whether or not it is the client's.
    mixed: Option<MixedCluster>,
    /// The endpoints that have given no sign of v2, and so are not asked about it before a `/health`.
    without_v2: Vec<Arc<Origin>>,
    /// The servers that have told their id over v2, and are not known to have lost it since.
    with_v2: Vec<ServerWithV2>,
    /// The endpoints with v2 that the last vote has asked over gRPC in vain.
    silent_over_grpc: Vec<Arc<Origin>>,
}

#[derive(PartialEq, Eq)]
pub struct ServerWithV2 {
    pub endpoint: Arc<Origin>,
    /// Where it has answered. None if that is unknown, as behind a proxy.
    pub address: Option<SocketAddr>,
    pub id: ClusterId,
}

/// A cluster in which some members serve v2, and another would crash at it.
pub struct MixedCluster {
    pub id: ClusterId,
    pub too_new_for_v2: Arc<Origin>,
    /// All that have answered with that id.
    pub endpoints: Vec<Arc<Origin>>,
}

impl V2Knowledge {
    /// The mixed cluster may have been rebuilt at the same addresses.
    pub fn on_id_at(&mut self, endpoint: &Arc<Origin>, id: ClusterId) {
        if let Some(mixed) = &mut self.mixed
            && mixed.id != id
        {
            mixed.endpoints.retain(|other| other != endpoint);
        }
    }

    pub fn on_decision(&mut self, decision: &Decision, has_left_cluster: bool) {
        self.silent_over_grpc = decision.silent_over_grpc.clone();
        if self.too_new_for_v2.is_none() && decision.too_new_for_v2.is_some() {
            // From now on a mistake crashes a member, so an endpoint that was only silent is asked again.
            self.without_v2 = decision.without_v2.clone();
        }
        if has_left_cluster || decision.too_new_for_v2.is_some() {
            self.too_new_for_v2 = decision.too_new_for_v2.clone();
        }
    }
}

impl Identity {
    /// An endpoint of the client's cluster that v2 would crash. Any mixed cluster counts while the client has no id.
    pub(super) fn too_new_for_v2(&self) -> Option<Arc<Origin>> {
        let state = self.state.lock();
        if let Some(mixed) = &state.v2.mixed
            && self.id().is_none_or(|own| own == mixed.id)
        {
            return Some(mixed.too_new_for_v2.clone());
        }
        state.v2.too_new_for_v2.clone()
    }

    pub(super) fn mixed_cluster_of(&self, endpoint: &Arc<Origin>) -> Option<ClusterId> {
        let state = self.state.lock();
        let mixed = state.v2.mixed.as_ref()?;
        mixed.endpoints.contains(endpoint).then_some(mixed.id)
    }

    /// A vote tells this while it is still running, because a call with a near deadline does not wait for its end.
    pub(super) fn on_mixed_cluster(&self, vote: &Knowledge, mixed: MixedCluster) {
        let mut state = self.state.lock();
        if state.is_void(vote) {
            return;
        }
        if state.v2.mixed.is_none() {
            // From now on a mistake crashes a member, so an endpoint that was only silent is asked again.
            state.v2.without_v2.clear();
        }
        state.v2.mixed = Some(mixed);
    }

    pub(super) fn was_silent_over_grpc(&self, endpoint: &Arc<Origin>) -> bool {
        self.state.lock().v2.silent_over_grpc.contains(endpoint)
    }

    pub(super) fn is_without_v2(&self, endpoint: &Arc<Origin>) -> bool {
        self.state.lock().v2.without_v2.contains(endpoint)
    }

    pub(super) fn on_no_sign_of_v2(&self, endpoint: &Arc<Origin>) {
        let mut state = self.state.lock();
        if !state.v2.without_v2.contains(endpoint) {
            state.v2.without_v2.push(endpoint.clone());
        }
    }

    /// The endpoints whose v2 store may hold the application's keys. Until the choice is settled, the client can still move
    /// to any cluster. One with a member that is too new for v2 has no such keys.
    pub(super) fn endpoints_with_v2(&self) -> Vec<Arc<Origin>> {
        // Within one cluster, a refusal is newer than what a vote has heard.
        if !self.has_met_several_clusters() {
            return Vec::new();
        }
        let state = self.state.lock();
        let mut endpoints = Vec::new();
        for ServerWithV2 { endpoint, id, .. } in &state.v2.with_v2 {
            let is_own = self.id() == Some(*id);
            let is_mixed = state.v2.mixed.as_ref().is_some_and(|mixed| mixed.id == *id);
            let is_too_new = is_mixed || (is_own && state.v2.too_new_for_v2.is_some());
            if !is_too_new && (is_own || !self.is_settled()) {
                endpoints.push(endpoint.clone());
            }
        }
        endpoints
    }

    pub(super) fn on_v2_served(&self, target: &Target, id: ClusterId) {
        let server = ServerWithV2 { endpoint: target.origin.clone(), address: target.address_in_use(), id };
        let mut state = self.state.lock();
        if !state.v2.with_v2.contains(&server) {
            state.v2.with_v2.push(server);
        }
    }

    /// Forgets the servers at this endpoint that have lost v2.
    pub(super) fn forget_v2_if(&self, endpoint: &Arc<Origin>, has_lost_v2: impl Fn(&ServerWithV2) -> bool) {
        self.state.lock().v2.with_v2.retain(|server| server.endpoint != *endpoint || !has_lost_v2(server));
    }
}
