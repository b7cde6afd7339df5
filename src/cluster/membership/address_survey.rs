//! Asks every address of an endpoint whether it serves v2, before a client that may have met a stray member chooses v3. A
//! request reaches only one address, and none goes to another cluster. The last vote may be old, or have asked over gRPC.

use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use super::identity::Stage;
use super::v2_knowledge::ServerWithV2;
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

#[derive(Clone, Copy, PartialEq, Eq)]
enum Answer {
    ServesV2(ClusterId),
    RefusesV2,
}

/// A question to one address of an endpoint.
struct Question {
    /// None if that is unknown, as behind a proxy.
    address: Option<SocketAddr>,
    /// None while there is no clear one.
    answer: Option<Answer>,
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
            let is_advertised = endpoint.cluster().is_some();
            let may_hide_v2 = is_in_doubt && endpoint.address_count() > 1 && !is_advertised;
            if may_hide_v2 || with_v2.contains(endpoint.origin()) {
                endpoints.push(endpoint.clone());
            }
        }
        endpoints
    }

    /// Records what these endpoints answer within the `timeout`.
    pub(super) async fn survey_addresses(&self, endpoints: &[Arc<Endpoint>], timeout: Duration) {
        // New connections, because an old one may be silent, and no call could use these afterwards.
        let caller = Caller::new(self.cluster.clone(), Pool::separate(), None);
        let asking: Vec<_> = endpoints.iter().map(|endpoint| caller.survey_endpoint(endpoint, timeout)).collect();
        join_all(asking).await;
    }

    async fn survey_endpoint(&self, endpoint: &Endpoint, timeout: Duration) {
        let questions = Mutex::default();
        _ = clock::timeout(timeout, self.ask_every_address(endpoint, &questions)).await;
        let questions = questions.into_inner();
        self.cluster.identity.forget_v2_if(endpoint.origin(), |server| has_lost_v2(server, &questions));
    }

    async fn ask_every_address(&self, endpoint: &Endpoint, questions: &Mutex<Vec<Question>>) {
        let families = self.cluster.targets_by_family(&endpoint.request_target(String::new())).await;
        let mut asking = Vec::new();
        for (number, target) in families.iter().flatten().enumerate() {
            questions.lock().push(Question { address: target.address_in_use(), answer: None });
            asking.push(async move {
                let answer = self.ask_address(target).await;
                if let Some(Answer::ServesV2(id)) = answer {
                    self.record_v2_at(target, id);
                }
                if let Some(question) = questions.lock().get_mut(number) {
                    question.answer = answer;
                }
            });
        }
        join_all(asking).await;
    }

    fn record_v2_at(&self, target: &Target, id: ClusterId) {
        // An advertised address may lead to an unrelated cluster from here.
        if target.cluster.is_none_or(|advertised_by| advertised_by == id) {
            self.cluster.identity.on_id_at(&target.origin, id);
            self.cluster.identity.on_v2_served(target, id);
        }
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

/// Silence proves nothing, so every address at which the server can be now must say so.
fn has_lost_v2(server: &ServerWithV2, questions: &[Question]) -> bool {
    let denies = |question: &&Question| question.answer.is_some_and(|answer| answer != Answer::ServesV2(server.id));
    let candidates = questions_that_may_reach(server, questions);
    !candidates.is_empty() && candidates.iter().all(denies)
}

/// If its name no longer has its address, it may have got another one, as a pod does at a restart. It then keeps to its
/// family, since it need not listen on the other.
fn questions_that_may_reach<'a>(server: &ServerWithV2, questions: &'a [Question]) -> Vec<&'a Question> {
    if let Some(question) = questions.iter().find(|question| question.address == server.address) {
        return vec![question];
    }
    let family_of = |address: Option<SocketAddr>| address.as_ref().map(SocketAddr::is_ipv4);
    let in_family: Vec<_> =
        questions.iter().filter(|question| family_of(question.address) == family_of(server.address)).collect();
    if in_family.is_empty() { questions.iter().collect() } else { in_family }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::net::url::Url;

    const REFUSES: Option<Answer> = Some(Answer::RefusesV2);

    fn id(number: u64) -> ClusterId {
        ClusterId::new(number).expect("an id")
    }

    /// Whether these answers show it for a server of cluster 1, which has served v2 at 10.0.0.1.
    fn is_lost(answers: &[(&str, Option<Answer>)]) -> bool {
        let at = |host: &str| Some(SocketAddr::new(host.parse().expect("an address"), 2379));
        let endpoint = Url::parse("http://etcd.invalid:2379").expect("a URL").origin().clone();
        let server = ServerWithV2 { endpoint, address: at("10.0.0.1"), id: id(1) };
        let questions: Vec<_> = answers.iter().map(|&(host, answer)| Question { address: at(host), answer }).collect();
        has_lost_v2(&server, &questions)
    }

    #[test]
    fn only_the_address_that_has_served_v2_can_deny_it() {
        assert!(is_lost(&[("10.0.0.1", REFUSES), ("10.0.0.2", None), ("::1", None)]));
        assert!(is_lost(&[("10.0.0.1", Some(Answer::ServesV2(id(2))))]));
        assert!(!is_lost(&[("10.0.0.1", Some(Answer::ServesV2(id(1))))]));
        assert!(!is_lost(&[("10.0.0.1", None), ("10.0.0.2", REFUSES), ("::1", REFUSES)]));
    }

    #[test]
    fn a_server_whose_address_is_gone_may_be_at_any_other_of_its_family() {
        assert!(is_lost(&[("10.0.0.2", REFUSES), ("10.0.0.3", REFUSES), ("::1", None)]));
        assert!(is_lost(&[("::1", REFUSES)]));
        assert!(!is_lost(&[("10.0.0.2", REFUSES), ("10.0.0.3", None), ("::1", REFUSES)]));
        assert!(!is_lost(&[("10.0.0.2", REFUSES), ("10.0.0.3", Some(Answer::ServesV2(id(1))))]));
    }

    #[test]
    fn a_lookup_that_has_not_ended_proves_nothing() {
        assert!(!is_lost(&[]));
    }
}
