//! Chooses between v2 and v3 for a client that was not told.
//!
//! The first call goes straight to v2, which a server without it refuses without changing anything. If an endpoint
//! serves both, v2 is chosen, because an operator enables it for the data stored there. If none serves v2 and one
//! serves v3, that is chosen, unless another member holds a v2 store. It is also chosen if an endpoint is too new for v2.
//!
//! If the endpoints belong to several clusters, a refusal may come from another one than the client ends up with. Then
//! all endpoints are asked again, and v3 is not chosen while one is known to serve a v2 store that may be the client's.

use std::sync::Arc;
use std::time::{Duration, Instant};

use super::first_vote::patience_for_id;
use super::protocol::FIRST_WITHOUT_V2;
use super::requests::NextRequest;
use crate::cluster::attempt::Failed;
use crate::cluster::call::unless_interrupted;
use crate::cluster::caller::Caller;
use crate::cluster::config::Protocol;
use crate::cluster::endpoint::Endpoint;
use crate::cluster::health::{Evidence, Proof};
use crate::cluster::retry::Cause;
use crate::cluster::selection::Endpoints;
use crate::common::error::{Effect, Error, Finding, Outcome, Result};
use crate::common::log::Level;
use crate::common::status::Status;
use crate::net::cluster_check::OwnCluster;
use crate::net::deadline::Budget;
use crate::net::url::Origin;
use crate::rt::clock;
use crate::rt::future::{boxed_cold, first_success, join};

/// How long a silent endpoint gets to say that it serves v2.
const MAX_WAIT_FOR_ENDPOINT: Duration = Duration::from_secs(1);

impl Caller {
    /// Decides whether a v2 request moves on from an `endpoint` that does not serve v2, since another may. `diagnosis`
    /// makes the error.
    ///
    /// While the protocol is undecided, all other endpoints are asked at once: if none serves v2, failover would only
    /// wait for the silent ones. The connection for v3 is opened beside that, so that the round trips do not add up.
    pub async fn on_v2_not_served(
        &self,
        diagnosis: impl Future<Output = Error>,
        endpoint: &Endpoint,
        endpoints: &Endpoints,
        budget: &Budget,
    ) -> Failed {
        if self.cluster.protocol.get() != Protocol::Auto {
            let error = diagnosis.await;
            let has_chosen_v2 = self.cluster.protocol.get() == Protocol::V2 && self.config().protocol == Protocol::Auto;
            if has_chosen_v2 && error.status() == Status::ApiNotServed {
                return Failed::NotSent(no_longer_served(&error));
            }
            return Failed::NotSent(error);
        }
        self.connect_ahead(endpoint, *budget);
        let others = endpoints.list().iter().filter(|other| !other.is_same_endpoint(endpoint));
        let (error, other_with_v2) = join(diagnosis, self.ask_for_v2(others, budget.deadline)).await;
        if error.status() != Status::ApiNotServed {
            return Failed::NotSent(error);
        }
        self.record_refusal_of_v2(endpoint);
        if other_with_v2.is_some() || self.has_own_endpoint_with_v2(budget.deadline).await {
            return Failed::NotSent(error);
        }
        Failed::Final(error)
    }

    /// At a name with several addresses, the member that has refused does not speak for the others. `address_survey.rs`
    /// asks them all.
    fn record_refusal_of_v2(&self, endpoint: &Endpoint) {
        if endpoint.address_count() <= 1 {
            self.cluster.identity.forget_v2_if(endpoint.origin(), |_| true);
        }
    }

    /// Whether a server of the client's cluster has served v2, and does not refuse it now.
    async fn has_own_endpoint_with_v2(&self, deadline: Option<Instant>) -> bool {
        // Until the choice is settled, such an endpoint may be another cluster's, which gets no requests.
        if !self.cluster.identity.is_settled() || self.known_endpoint_with_v2().is_none() {
            return false;
        }
        let mut names = self.endpoints_to_survey();
        // The call itself finds out about an endpoint with one address.
        names.retain(|endpoint| endpoint.address_count() > 1);
        Box::pin(self.survey_addresses(&names, patience_for_known_endpoint(deadline))).await;
        self.known_endpoint_with_v2().is_some()
    }

    /// An endpoint that a sync has removed does not count.
    fn known_endpoint_with_v2(&self) -> Option<Arc<Origin>> {
        self.cluster.identity.endpoints_with_v2().into_iter().find(|endpoint| self.cluster.has_endpoint(endpoint))
    }

    /// Fails if a request that every member applies would crash one of the client's cluster, or of the endpoint's.
    pub(super) async fn require_log_is_safe(&self, request: NextRequest<'_>) -> Result<(), Failed> {
        let cluster = &self.cluster;
        if cluster.protocol.get() == Protocol::V2 && cluster.identity.too_new_for_v2().is_some() {
            // The cluster may have been rebuilt, and a client whose calls are all refused would never hear its new id.
            let target = request.target();
            let asking = boxed_cold(|| self.ask_own_server(request, &target, patience_for_id(request)));
            asking.await.map_err(Failed::NotSent)?;
        }
        self.require_no_other_mixed_cluster(request.endpoint)?;
        cluster.require_v2_is_safe(request.endpoint.origin()).map_err(Failed::Final)
    }

    /// Keeps a request from crashing a member of another cluster. The connection's check would not, because `/health`
    /// skips it, and so does any request of a client that has no id yet.
    pub(super) fn require_no_other_mixed_cluster(&self, endpoint: &Endpoint) -> Result<(), Failed> {
        let Some(id) = self.cluster.identity.mixed_cluster_of(endpoint.origin()) else { return Ok(()) };
        self.cluster.require_own_id(endpoint.origin(), id).map_err(Failed::NotSent)
    }

    /// Returns the first of these endpoints that answers over v2, and records the refusals until then.
    async fn ask_for_v2(
        &self,
        endpoints: impl Iterator<Item = &Arc<Endpoint>>,
        deadline: Option<Instant>,
    ) -> Option<Arc<Origin>> {
        let timeout = patience_for_endpoint(deadline);
        let mut asking = Vec::new();
        for endpoint in endpoints {
            asking.push(async move {
                match self.cluster.probe.serves_v2(self, endpoint, timeout).await {
                    Some(true) => return Ok(endpoint.origin().clone()),
                    Some(false) => self.record_refusal_of_v2(endpoint),
                    None => {}
                }
                Err(())
            });
        }
        clock::timeout(timeout, first_success(asking)).await.ok()?.ok()
    }

    /// Decides the protocol from the result of a first call over v2, whose `error` is None after a success. Returns
    /// `Auto` if the error says nothing about the protocol.
    pub async fn choose_protocol(&self, error: Option<&Error>, effect: Effect) -> Result<Protocol> {
        let Some(error) = error else { return Ok(self.cluster.protocol.on_v2_answer()) };
        if is_v2_refusal(error) {
            return Ok(self.cluster.protocol.on_v2_answer());
        }
        // A request that another member may have applied over v2 is retried over v3 only if it is safe to resend.
        let may_retry = effect.may_resend() || error.outcome() == Outcome::NotApplied;
        if error.status() == Status::ApiNotServed && may_retry {
            return self.choose_v3(error, effect).await;
        }
        if may_be_grpc_only(error) {
            return Err(with_protocol_advice(error));
        }
        Ok(Protocol::Auto)
    }

    /// `not_served` is the error of the call over v2.
    async fn choose_v3(&self, not_served: &Error, effect: Effect) -> Result<Protocol> {
        let protocol = &self.cluster.protocol;
        // Each of many first calls would otherwise leave a connection at every endpoint.
        self.pool.close_idle_http1();
        if protocol.get() != Protocol::Auto {
            return Ok(protocol.get());
        }
        let was_v2_removed = not_served.finding() == Some(Finding::V2WasRemoved);
        let needs_release = effect.is_write() || !was_v2_removed;
        let began = clock::now();
        if let Err(error) = self.cluster.probe.require_v3(self, needs_release).await
            && !is_v3_refusal(&error)
        {
            return Err(neither_api_served(not_served, error));
        }
        let round_trip = clock::since(began);
        self.restore_health(not_served);
        self.survey_before_v3().await?;
        self.refuse_known_endpoint_with_v2(not_served)?;
        if self.is_own_cluster_too_new_for_v2(was_v2_removed) {
            return Ok(self.take_v3(not_served));
        }
        let asking = async {
            if self.cluster.identity.has_met_several_clusters() {
                self.refuse_late_endpoint_with_v2(not_served).await?;
            }
            let mut seen = protocol.second_store.lock().await;
            if protocol.get() == Protocol::Auto {
                self.refuse_second_store(&mut seen, not_served, round_trip).await?;
                // The vote may have heard of one meanwhile.
                self.refuse_known_endpoint_with_v2(not_served)?;
            }
            Ok(self.take_v3(not_served))
        };
        unless_interrupted(self.context.as_ref(), &self.cluster.closed, Box::pin(asking)).await?
    }

    async fn survey_before_v3(&self) -> Result<()> {
        let endpoints = self.endpoints_to_survey();
        if endpoints.is_empty() {
            return Ok(());
        }
        let deadline = self.deadline(clock::now());
        let timeout = match self.known_endpoint_with_v2() {
            Some(_) => patience_for_known_endpoint(deadline),
            None => patience_for_endpoint(deadline),
        };
        let surveying = Box::pin(self.survey_addresses(&endpoints, timeout));
        unless_interrupted(self.context.as_ref(), &self.cluster.closed, surveying).await
    }

    fn refuse_known_endpoint_with_v2(&self, not_served: &Error) -> Result<()> {
        let Some(endpoint) = self.known_endpoint_with_v2() else { return Ok(()) };
        if self.cluster.identity.is_settled() {
            return Err(v2_in_own_cluster(not_served, &endpoint));
        }
        Err(v2_in_another_cluster(not_served, &endpoint))
    }

    /// The server that has just answered over v3 may have been silent when it was asked for v2.
    async fn refuse_late_endpoint_with_v2(&self, not_served: &Error) -> Result<()> {
        let endpoints = self.cluster.ring.current();
        match self.ask_for_v2(endpoints.list().iter(), self.deadline(clock::now())).await {
            Some(endpoint) => Err(v2_in_own_cluster(not_served, &endpoint)),
            None => Ok(()),
        }
    }

    /// Such a cluster has no v2 keys. `was_v2_removed` is what the server that refused v2 has said about itself.
    fn is_own_cluster_too_new_for_v2(&self, was_v2_removed: bool) -> bool {
        let identity = &self.cluster.identity;
        if identity.has_met_several_clusters() {
            // Only a vote tells to which of them a server belongs.
            return identity.too_new_for_v2().is_some();
        }
        was_v2_removed || self.has_endpoint_that_cannot_serve_v2()
    }

    /// The releases of former endpoints do not count, because those may belong to another cluster.
    fn has_endpoint_that_cannot_serve_v2(&self) -> bool {
        let release_of = |endpoint: &Endpoint| self.cluster.releases.of(endpoint.origin()).flatten();
        self.cluster.ring.current().list().iter().any(|endpoint| release_of(endpoint) >= Some(FIRST_WITHOUT_V2))
    }

    fn take_v3(&self, not_served: &Error) -> Protocol {
        if self.cluster.protocol.get() == Protocol::Auto {
            let text = format!(
                "this client speaks etcd v3 from now on, where the keys API shares its keys with every v3 program: {}",
                not_served.message()
            );
            self.config().log.write(Level::Info, &text);
        }
        self.cluster.protocol.decide(Protocol::V3)
    }

    /// Marks the endpoints that only refused v2 as healthy, so that calls can start there immediately.
    fn restore_health(&self, error: &Error) {
        let errors = if error.list().is_empty() { std::slice::from_ref(error) } else { error.list() };
        let refused = errors.iter().filter(|error| error.status() == Status::ApiNotServed);
        let origins: Vec<&str> = refused.filter_map(Error::endpoint).collect();
        for endpoint in self.cluster.ring.current().list() {
            if origins.contains(&&*endpoint.origin().to_string()) {
                self.cluster.report(endpoint.as_ref(), Evidence::Response(Proof::Alive));
            }
        }
    }
}

fn patience_for_endpoint(deadline: Option<Instant>) -> Duration {
    MAX_WAIT_FOR_ENDPOINT.min(quarter_until(deadline))
}

/// Unless an endpoint that has served v2 answers, the call fails. So it gets most of the time.
fn patience_for_known_endpoint(deadline: Option<Instant>) -> Duration {
    MAX_WAIT_FOR_ENDPOINT.min(quarter_until(deadline).saturating_mul(3))
}

fn quarter_until(deadline: Option<Instant>) -> Duration {
    deadline.map_or(Duration::MAX, |deadline| deadline.saturating_duration_since(clock::now()) / 4)
}

/// Such a cluster has no v2 keys, so this error lets an undecided client choose v3.
pub(super) fn would_crash(url: &str, member: &Origin) -> Error {
    let text = format!(
        "the v2 API of {url} is not used, because a write or a quorum read there would crash {member}, which is etcd 3.6 or \
         newer; let the client speak v3 («etcd_config_set_protocol»), and start every member without --enable-v2"
    );
    Error::new(Status::ApiNotServed, text).at(url).with_finding(Some(Finding::V2WasRemoved))
}

/// Whether a proxy for gRPC could be the cause: some close the connection, and some make a 502 of etcd's refusal. A proxy
/// whose member is down does the same, so this is no proof that v2 is not served.
pub fn may_be_grpc_only(error: &Error) -> bool {
    let is_typical = |error: &Error| matches!((error.status(), error.http_status()), (Status::Io, 0) | (_, 502));
    !error.status().is_interruption() && (is_typical(error) || error.list().iter().any(is_typical))
}

/// Whether the error is a refusal by etcd's v2 API, which proves that the API is served.
fn is_v2_refusal(error: &Error) -> bool {
    matches!(error.status(), Status::Api | Status::Auth | Status::Members) && error.server().is_some()
}

/// Whether the error is a refusal by etcd's v3 API, such as an authentication failure.
fn is_v3_refusal(error: &Error) -> bool {
    matches!(error.status(), Status::Api | Status::Auth)
}

fn with_protocol_advice(error: &Error) -> Error {
    error.with_message(format!(
        "{}. This request used etcd's v2 API; behind a proxy that serves only gRPC, choose v3 with «etcd_config_set_protocol»",
        error.message()
    ))
}

fn v2_in_another_cluster(not_served: &Error, endpoint: &Origin) -> Error {
    let text = format!(
        "{}; but {endpoint} serves v2, and the endpoints belong to different clusters, of which none has most of them; remove \
         the wrong ones, or choose the API with «etcd_config_set_protocol»",
        not_served.message()
    );
    not_served.with_message(text).with_finding(Some(Finding::SecondStore))
}

fn v2_in_own_cluster(not_served: &Error, endpoint: &Origin) -> Error {
    let text = format!(
        "{}; but {endpoint} has answered over v2, and v3 has other keys; repeat the call, remove the endpoints that are no \
         members any more, or choose the API with «etcd_config_set_protocol»",
        not_served.message()
    );
    not_served.with_message(text).with_finding(Some(Finding::SecondStore))
}

fn no_longer_served(error: &Error) -> Error {
    error.with_message(format!(
        "{}. This client began with v2 and keeps to it, since what is stored there is not to be found over v3: take over the data, \
         and then make a new client",
        error.message()
    ))
}

/// Passes an interruption or an outage through. Otherwise reports the missing v2 API first, as the more useful fact.
fn neither_api_served(not_served: &Error, error: Error) -> Error {
    // A server that breaks off every request of both APIs has given no sign of being etcd.
    let is_only_broken = not_served.http_status() == 0 && error.list().iter().all(|error| error.status() == Status::Io);
    if error.status().is_interruption() || (Cause::of(&error) <= Cause::Unreachable && !is_only_broken) {
        return error;
    }
    let text = format!("{}; and v3 cannot be reached either: {}", not_served.message(), error.message());
    not_served.with_message(text)
}
