//! Asks every address of a name whether it serves v2, before a client that may be with a stray member chooses v3. A
//! request reaches only one of them, and the last vote may have asked over gRPC, or while the others were down.

use std::sync::Arc;
use std::time::Duration;

use super::identity::Stage;
use crate::cluster::caller::Caller;
use crate::cluster::endpoint::Endpoint;
use crate::net::cluster_id::ClusterId;
use crate::net::deadline::Budget;
use crate::net::dns::addresses::Addresses;
use crate::net::message::Target;
use crate::rt::clock;
use crate::rt::future::join_all;

impl Caller {
    /// Whether a vote has found no majority, and there is such a name.
    pub(super) fn may_have_missed_address_with_v2(&self) -> bool {
        let identity = &self.cluster.identity;
        let is_in_doubt = identity.stage() > Stage::New && !identity.is_settled();
        is_in_doubt && self.cluster.ring.current().list().iter().any(is_name_of_several_servers)
    }

    /// Records the servers that answer over v2 within the `timeout`.
    pub(super) async fn ask_addresses_for_v2(&self, timeout: Duration) {
        let endpoints = self.cluster.ring.current();
        let names = endpoints.list().iter().filter(|endpoint| is_name_of_several_servers(endpoint));
        let asking: Vec<_> = names.map(|endpoint| self.ask_addresses_of(endpoint)).collect();
        _ = clock::timeout(timeout, join_all(asking)).await;
        // No call can use these connections.
        self.pool.close_idle_http1();
    }

    async fn ask_addresses_of(&self, endpoint: &Endpoint) {
        let target = endpoint.request_target(String::new());
        let addresses = self.cluster.connector.addresses_of(&target.origin).await.unwrap_or_default();
        let mut asking = Vec::new();
        for address in addresses {
            asking.push(self.ask_address(Target { addresses: Some(Addresses::only(address)), ..target.clone() }));
        }
        join_all(asking).await;
    }

    async fn ask_address(&self, target: Target) {
        if let Ok(response) = self.sender().ask_for_cluster_id(&target, &Budget::default()).await
            && let Some(id) = ClusterId::from_headers(&response.headers)
        {
            self.cluster.identity.on_id_at(&target.origin, id);
            self.cluster.identity.on_v2_served(&target.origin, id);
        }
    }
}

/// A name that a member has advertised does not count, because it may lead to an unrelated cluster from here.
fn is_name_of_several_servers(endpoint: &Arc<Endpoint>) -> bool {
    endpoint.address_count() > 1 && endpoint.cluster().is_none()
}
