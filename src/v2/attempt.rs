//! One attempt at one endpoint: sends the request, follows redirects and classifies the result.

use std::sync::atomic::Ordering;
use std::time::Duration;

use super::curl::curl;
use super::{failure, health, keys, not_served, peer_port, redirect, served_elsewhere, version};
use crate::cluster::attempt::{Attempt, Failed};
use crate::cluster::caller::Caller;
use crate::cluster::endpoint::Endpoint;
use crate::cluster::health::Proof;
use crate::cluster::member_check;
use crate::cluster::protocol::Protocol;
use crate::cluster::ring::Endpoints;
use crate::common::credentials::Credentials;
use crate::common::error::Error;
use crate::common::log::{Level, Log};
use crate::common::status::Status;
use crate::net::body::StreamingResponse;
use crate::net::cluster_id::ClusterId;
use crate::net::deadline::Budget;
use crate::net::exchange::Session;
use crate::net::message::{Failure, HttpResponse, Request, Target};
use crate::net::progress::Progress;
use crate::net::url::Origin;
use crate::net::{http_errors, tls};
use crate::rt::clock;
use crate::rt::future::boxed_cold;

/// Timeout of a request that only diagnoses a failure that is already known.
const DIAGNOSTIC_TIMEOUT: Duration = Duration::from_secs(1);

/// An attempt over HTTP/1.1, the transport of the v2 API.
pub struct HttpAttempt<'a> {
    caller: &'a Caller,
    session: Session<'a>,
    request: &'a Request,
    credentials: Option<&'a Credentials>,
    /// The configured endpoints: a redirect to one of them may carry credentials.
    endpoints: &'a Endpoints,
    log: &'a Log,
}

impl Attempt for HttpAttempt<'_> {
    type Response = HttpResponse;

    async fn run(&self, endpoint: &Endpoint, budget: &Budget, progress: &Progress) -> Result<HttpResponse, Failed> {
        if self.caller.config().refuse_isolated && self.request.is_plain_read() {
            boxed_cold(|| member_check::require_majority(self.caller, endpoint, budget))
                .await
                .map_err(Failed::NotSent)?;
        }
        if keys::refresh::is_refresh(self.request) && !self.caller.cluster.supports_refresh.load(Ordering::Relaxed) {
            boxed_cold(|| self.require_refresh_support(endpoint, budget)).await?;
        }
        let (streaming, target) = self.send_streaming(endpoint, budget, progress).await?;
        self.read_body(streaming, &target, endpoint, budget, progress).await
    }

    /// A write or a quorum read proves that there is a quorum if the response carries the store index.
    fn proof(&self, response: &HttpResponse) -> Proof {
        let needs_quorum = self.request.effect.is_write() || self.request.is_quorum_read();
        let has_index = keys::response::index_of(response).is_ok_and(|index| index > 0);
        if needs_quorum && has_index { Proof::Quorum } else { Proof::Alive }
    }

    async fn is_alive(&self, endpoint: &Endpoint, timeout: Duration) -> Result<(), Error> {
        member_check::is_alive(self.caller, endpoint, timeout).await
    }
}

impl<'a> HttpAttempt<'a> {
    pub fn new(caller: &'a Caller, request: &'a Request, endpoints: &'a Endpoints) -> HttpAttempt<'a> {
        let config = caller.config();
        HttpAttempt {
            caller,
            session: caller.session(),
            request,
            credentials: config.credentials.as_ref(),
            endpoints,
            log: &config.log,
        }
    }

    /// Does not send the client's user name and password.
    pub fn without_credentials(self) -> HttpAttempt<'a> {
        HttpAttempt { credentials: None, ..self }
    }

    /// Marks the body of a successful response as an open-ended stream of events.
    pub fn with_streaming_body(self) -> HttpAttempt<'a> {
        HttpAttempt { session: Session { long_lived_body: true, ..self.session }, ..self }
    }

    /// Sends the request and follows redirects. Returns once the head of the final response has arrived.
    pub async fn send_streaming(
        &self,
        endpoint: &Endpoint,
        budget: &Budget,
        progress: &Progress,
    ) -> Result<(StreamingResponse, Target), Failed> {
        let mut target = self.first_target(endpoint);
        let mut followed = 0;
        loop {
            if self.log.is_enabled(Level::Debug) {
                self.log.write(Level::Debug, &curl(self.request, &target, self.session.connector));
            }
            let sent = self.session.send_streaming(self.request, &target, budget, progress).await;
            let streaming = match sent {
                Ok(streaming) => streaming,
                Err(failure) => {
                    let explained =
                        boxed_cold(|| self.session.connector.explain_failure(failure, &target.origin)).await;
                    return Err(boxed_cold(|| self.classify_send_failure(explained, &target, endpoint, budget)).await);
                }
            };
            if !redirect::is_redirect(streaming.http_status) {
                return Ok((streaming, target));
            }
            let completed = self.session.read_body(streaming, &target, progress).await;
            let response = completed.map_err(|failure| Failed::classify(failure, self.request.effect))?;
            // A redirect means that this server did not act on the request.
            let next =
                redirect::next_target(&target, &response, followed, self.caller.config().max_redirects, |origin| {
                    self.credentials_for(origin)
                });
            let next = next.map_err(Failed::NotSent)?;
            target = Target { cluster: self.expected_cluster(&next.origin, &target, &response), ..next };
            followed += 1;
        }
    }

    /// Reads the whole body. Fails if the response shows that the member cannot serve the request.
    pub async fn read_body(
        &self,
        streaming: StreamingResponse,
        target: &Target,
        endpoint: &Endpoint,
        budget: &Budget,
        progress: &Progress,
    ) -> Result<HttpResponse, Failed> {
        let completed = self.session.read_body(streaming, target, progress).await;
        let response = completed.map_err(|failure| Failed::classify(failure, self.request.effect))?;
        if response.http_status < 400 {
            return Ok(response);
        }
        self.classify_error_response(response, endpoint, target, budget).await
    }

    fn first_target(&self, endpoint: &Endpoint) -> Target {
        let target = endpoint.request_target(endpoint.path_and_query(&self.request.path, &self.request.query));
        Target { credentials: self.credentials_of(endpoint), ..target }
    }

    fn credentials_of(&self, endpoint: &Endpoint) -> Option<Credentials> {
        self.credentials.or(endpoint.own_credentials()).cloned()
    }

    fn credentials_for(&self, origin: &Origin) -> Option<Credentials> {
        let known = self.endpoints.list().iter().find(|endpoint| **endpoint.origin() == *origin)?;
        self.credentials_of(known)
    }

    /// The cluster that a redirect's destination must belong to. For an unknown origin it is that of the redirecting
    /// server.
    fn expected_cluster(&self, origin: &Origin, from: &Target, redirect: &HttpResponse) -> Option<ClusterId> {
        match self.endpoints.list().iter().find(|endpoint| **endpoint.origin() == *origin) {
            Some(known) => known.cluster(),
            None => from.cluster.or_else(|| ClusterId::from_headers(&redirect.headers)),
        }
    }

    /// Finds out what kind of server lacks the v2 API, for the error message.
    async fn diagnose_missing_v2(&self, endpoint: &Endpoint, target: &Target, budget: &Budget) -> Failed {
        let members = self.send_diagnostic(peer_port::request(), endpoint, target, budget).await;
        if let Some(error) = members.and_then(|response| peer_port::error(target, &response)) {
            return Failed::NotSent(error);
        }
        let response = self.send_diagnostic(version::request(), endpoint, target, budget).await;
        let version = response.and_then(|response| version::decode(&response, "").ok()).map(|version| version.server);
        self.not_served(not_served::error(target, version.as_deref()), endpoint, budget).await
    }

    /// Checks the server version before a client's first refresh. Later refreshes repeat the check until a server
    /// responds.
    async fn require_refresh_support(&self, endpoint: &Endpoint, budget: &Budget) -> Result<(), Failed> {
        let target = self.first_target(endpoint);
        let target = Target { path_and_query: endpoint.path_and_query(version::PATH, ""), ..target };
        let request = version::request();
        if self.log.is_enabled(Level::Debug) {
            self.log.write(Level::Debug, &curl(&request, &target, self.session.connector));
        }
        // Separate progress: the refresh itself is unsent, whatever happens to this request.
        let progress = Progress::default();
        match self.session.send(&request, &target, budget, &progress).await {
            Ok(response) => match keys::refresh::unsupported_error(&response, endpoint) {
                Some(error) => Err(Failed::Final(error)),
                None => {
                    self.caller.cluster.supports_refresh.store(response.http_status < 500, Ordering::Relaxed);
                    Ok(())
                }
            },
            Err(Failure::NotSent(error) | Failure::Unknown(error)) if error.status() == Status::Timeout => {
                Err(Failed::NotSent(error))
            }
            // The refresh will hit the same failure and explain it.
            Err(_) => Ok(()),
        }
    }

    async fn send_diagnostic(
        &self,
        request: Request,
        endpoint: &Endpoint,
        target: &Target,
        budget: &Budget,
    ) -> Option<HttpResponse> {
        let is_endpoint = target.origin == *endpoint.origin();
        let path = if is_endpoint { endpoint.path_and_query(&request.path, "") } else { request.path.to_string() };
        let target = Target { path_and_query: path, ..target.clone() };
        if self.log.is_enabled(Level::Debug) {
            self.log.write(Level::Debug, &curl(&request, &target, self.session.connector));
        }
        // Separate progress: the call's own request has its response even if this one is interrupted.
        let progress = Progress::default();
        let sending = self.session.send(&request, &target, budget, &progress);
        clock::timeout(DIAGNOSTIC_TIMEOUT, sending).await.ok()?.ok()
    }

    /// Distinguishes a failing member (`Err`) from a refusal (`Ok`).
    async fn classify_error_response(
        &self,
        response: HttpResponse,
        endpoint: &Endpoint,
        target: &Target,
        budget: &Budget,
    ) -> Result<HttpResponse, Failed> {
        if health::is_report(&self.request.path, &response) {
            return Ok(response);
        }
        if response.http_status >= 500 {
            let error = failure::server_failure(&response, target);
            let pending = error.server().is_some_and(|server| server.code == failure::RAFT_INTERNAL);
            return Err(if pending { Failed::Pending(error) } else { Failed::Unknown(error) });
        }
        if tls::advice::is_plaintext_rejected(&response) {
            return Err(Failed::NotSent(
                tls::advice::tls_required(&target.origin).with_http_status(response.http_status),
            ));
        }
        if not_served::is_grpc_only(&response) {
            return Err(boxed_cold(|| self.not_served(not_served::grpc_only_error(target), endpoint, budget)).await);
        }
        if self.request.path != version::PATH && not_served::is_not_served(&response) {
            return Err(boxed_cold(|| self.diagnose_missing_v2(endpoint, target, budget)).await);
        }
        Ok(response)
    }

    async fn classify_send_failure(
        &self,
        failure: Failure,
        target: &Target,
        endpoint: &Endpoint,
        budget: &Budget,
    ) -> Failed {
        let (Failure::NotSent(error) | Failure::Unknown(error)) = &failure;
        let is_cut_off = error.status() == Status::Io || tls::advice::is_alpn_rejected(error);
        let may_be_grpc = is_cut_off && self.caller.cluster.protocol.get() == Protocol::Auto;
        if may_be_grpc && self.session.connector.speaks_only_http2(&target.origin).await {
            return self.not_served(http_errors::grpc_only_error(target), endpoint, budget).await;
        }
        match Failed::classify(failure, self.request.effect) {
            Failed::NotSent(error) if error.status() == Status::ApiNotServed => {
                self.not_served(error, endpoint, budget).await
            }
            failed => failed,
        }
    }

    /// Decides whether to fail over, since another member may serve the API. While the protocol is undecided, all other
    /// endpoints are checked at once: if none serves v2, failover would only wait for the unresponsive ones.
    async fn not_served(&self, error: Error, endpoint: &Endpoint, budget: &Budget) -> Failed {
        let protocol = self.caller.cluster.protocol.get();
        if protocol == Protocol::V2 && self.caller.config().protocol == Protocol::Auto {
            return Failed::NotSent(not_served::no_longer_served(&error));
        }
        let others =
            || self.endpoints.list().iter().filter(|other| !other.is_same_endpoint(endpoint)).cloned().collect();
        match protocol == Protocol::Auto && !served_elsewhere::is_served(self.session, others(), budget.deadline).await
        {
            true => Failed::Final(error),
            false => Failed::NotSent(error),
        }
    }
}
