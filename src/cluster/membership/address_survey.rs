//! Asks every address of an endpoint whether it serves v2, before a client that may have met a stray member chooses v3. A
//! request reaches only one address, and none goes to another cluster. The last vote may be old, or have asked over gRPC.

use std::sync::Arc;
use std::time::Duration;

use super::identity::Stage;
use crate::cluster::caller::Caller;
use crate::cluster::endpoint::Endpoint;
use crate::cluster::probe::{may_lack_v2, suggests_no_v2};
use crate::common::error::Error;
use crate::common::mutex::Mutex;
use crate::common::status::Status;
use crate::net::cluster_id::ClusterId;
use crate::net::deadline::Budget;
use crate::net::message::Target;
use crate::net::pool::Pool;
use crate::rt::clock;
use crate::rt::future::join_all;
use crate::rt::resources::Resources;

enum Answer {
    ServesV2(ClusterId),
    RefusesV2,
}

/// The answers of one endpoint's addresses.
#[derive(Default)]
struct Survey {
    /// The clusters of those that serve v2.
    serving_v2: Vec<ClusterId>,
    /// For each family of addresses, how many of the servers have not answered there.
    missing_answers: Vec<usize>,
}

impl Caller {
    /// Those that rule out v3, since they may have lost v2. If a vote has found no majority, also the names that may hide
    /// a server with v2.
    pub(super) fn endpoints_to_survey(&self) -> Vec<Arc<Endpoint>> {
        let identity = &self.cluster.identity;
        let with_v2 = identity.endpoints_with_v2();
        let is_in_doubt = identity.stage() > Stage::New && !identity.is_settled();
        let mut endpoints = Vec::new();
        for endpoint in self.cluster.ring.current().list() {
            let may_hide_v2 = is_in_doubt && endpoint.address_count() > 1 && !is_advertised(endpoint);
            if may_hide_v2 || with_v2.contains(endpoint.origin()) {
                endpoints.push(endpoint.clone());
            }
        }
        endpoints
    }

    /// Records what these endpoints answer within the `timeout`.
    pub(super) async fn survey_addresses(&self, endpoints: &[Arc<Endpoint>], timeout: Duration) {
        // New connections, because an old one may be silent, and no call could use these afterwards.
        let caller = Caller::new(self.cluster.clone(), Arc::new(Pool::for_lane(Arc::default())), None);
        let asking: Vec<_> = endpoints.iter().map(|endpoint| caller.survey_endpoint(endpoint, timeout)).collect();
        join_all(asking).await;
    }

    async fn survey_endpoint(&self, endpoint: &Endpoint, timeout: Duration) {
        let survey = Mutex::default();
        _ = clock::timeout(timeout, self.ask_every_address(endpoint, &survey)).await;
        let survey = survey.into_inner();
        let identity = &self.cluster.identity;
        // A server that is silent or down may be the one with v2.
        if survey.missing_answers.contains(&0) {
            identity.on_v2_served_only_by(endpoint.origin(), &survey.serving_v2);
        }
        if is_advertised(endpoint) {
            return;
        }
        for id in survey.serving_v2 {
            identity.on_id_at(endpoint.origin(), id);
            identity.on_v2_served(endpoint.origin(), id);
        }
    }

    async fn ask_every_address(&self, endpoint: &Endpoint, survey: &Mutex<Survey>) {
        let families = self.cluster.targets_by_family(&endpoint.request_target(String::new())).await;
        let servers = families.iter().map(Vec::len).max().unwrap_or(1);
        survey.lock().missing_answers = vec![servers; families.len()];
        let mut asking = Vec::new();
        for (number, family) in families.iter().enumerate() {
            for target in family {
                asking.push(async move {
                    if let Some(answer) = self.ask_address(target).await {
                        survey.lock().add(number, &answer);
                    }
                });
            }
        }
        join_all(asking).await;
    }

    /// Returns None without a clear answer.
    async fn ask_address(&self, target: &Target) -> Option<Answer> {
        match self.sender().ask_for_cluster_id(target, &Budget::default()).await {
            Ok(response) if suggests_no_v2(&response) => Some(Answer::RefusesV2),
            Ok(response) => ClusterId::from_headers(&response.headers).map(Answer::ServesV2),
            Err(error) if self.serves_only_grpc(target, &error).await => Some(Answer::RefusesV2),
            Err(_) => None,
        }
    }

    /// `error` is that of a request over HTTP/1.1.
    async fn serves_only_grpc(&self, target: &Target, error: &Error) -> bool {
        if error.status() == Status::ApiNotServed {
            return true;
        }
        may_lack_v2(error) && self.cluster.connector.speaks_only_http2(&target.origin, target.addresses.as_ref()).await
    }
}

impl Survey {
    fn add(&mut self, family: usize, answer: &Answer) {
        if let Answer::ServesV2(id) = answer {
            self.serving_v2.push(*id);
        }
        if let Some(missing) = self.missing_answers.get_mut(family) {
            *missing = missing.saturating_sub(1);
        }
    }
}

/// An address that a member has advertised may lead to an unrelated cluster from here.
fn is_advertised(endpoint: &Endpoint) -> bool {
    endpoint.cluster().is_some()
}
