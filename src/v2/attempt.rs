//! One attempt at one endpoint: its exchanges, its redirects, and how it ended.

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
use crate::net::{explain, tls};
use crate::rt::clock;
use crate::rt::future::boxed_cold;

/// How long the version for an error's message is waited for; the error itself is known already.
const ASIDE: Duration = Duration::from_secs(1);

/// An attempt in HTTP/1.1, as the v2 API speaks it.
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
    type Answer = HttpResponse;

    async fn run(&self, endpoint: &Endpoint, budget: &Budget, progress: &Progress) -> Result<HttpResponse, Failed> {
        if self.caller.config().refuse_isolated && self.request.is_plain_read() {
            boxed_cold(|| member_check::require_majority(self.caller, endpoint, budget))
                .await
                .map_err(Failed::NotSent)?;
        }
        if keys::refresh::is_one(self.request) && !self.caller.cluster.knows_refreshes.load(Ordering::Relaxed) {
            boxed_cold(|| self.refuse_a_server_without_refreshes(endpoint, budget)).await?;
        }
        let (open, hop) = self.send_streaming(endpoint, budget, progress).await?;
        self.read_body(open, &hop, endpoint, budget, progress).await
    }

    /// The quorum had to agree on a write and on a read that asks for it, when the answer has the store's index.
    fn proof(&self, answer: &HttpResponse) -> Proof {
        let asks_the_quorum = self.request.effect.is_write() || self.request.is_quorum_read();
        let has_index = keys::response::index_of(answer).is_ok_and(|index| index > 0);
        if asks_the_quorum && has_index { Proof::Quorum } else { Proof::Alive }
    }

    async fn is_alive(&self, endpoint: &Endpoint, patience: Duration) -> Result<(), Error> {
        member_check::is_alive(self.caller, endpoint, patience).await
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

    /// The client's user name and password stay here.
    pub fn without_credentials(self) -> HttpAttempt<'a> {
        HttpAttempt { credentials: None, ..self }
    }

    /// The body of a successful answer goes on for as long as there is news.
    pub fn whose_body_lasts(self) -> HttpAttempt<'a> {
        HttpAttempt { session: Session { body_lasts: true, ..self.session }, ..self }
    }

    /// Follows redirects to an answer that is none, and stops at its head.
    pub async fn send_streaming(
        &self,
        endpoint: &Endpoint,
        budget: &Budget,
        progress: &Progress,
    ) -> Result<(StreamingResponse, Target), Failed> {
        let mut hop = self.first_hop(endpoint);
        let mut followed = 0;
        loop {
            if self.log.is_enabled(Level::Debug) {
                self.log.write(Level::Debug, &curl(self.request, &hop, self.session.connector));
            }
            let opened = self.session.send_streaming(self.request, &hop, budget, progress).await;
            let open = match opened {
                Ok(open) => open,
                Err(failure) => {
                    let explained = boxed_cold(|| self.session.connector.explained(failure, &hop.origin)).await;
                    return Err(boxed_cold(|| self.failed_before_an_answer(explained, &hop, endpoint, budget)).await);
                }
            };
            if !redirect::is_redirect(open.http_status) {
                return Ok((open, hop));
            }
            let completed = self.session.read_body(open, &hop, progress).await;
            let answer = completed.map_err(|failure| Failed::of(failure, self.request.effect))?;
            // A redirect is an answer which says that this server did not act on the request.
            let next = redirect::next_hop(&hop, &answer, followed, self.caller.config().max_redirects, |origin| {
                self.credentials_for(origin)
            });
            let next = next.map_err(Failed::NotSent)?;
            hop = Target { cluster: self.cluster_at(&next.origin, &hop, &answer), ..next };
            followed += 1;
        }
    }

    /// Reads the answer to its end and judges the member by it.
    pub async fn read_body(
        &self,
        open: StreamingResponse,
        hop: &Target,
        endpoint: &Endpoint,
        budget: &Budget,
        progress: &Progress,
    ) -> Result<HttpResponse, Failed> {
        let completed = self.session.read_body(open, hop, progress).await;
        let answer = completed.map_err(|failure| Failed::of(failure, self.request.effect))?;
        if answer.http_status < 400 {
            return Ok(answer);
        }
        self.judge(answer, endpoint, hop, budget).await
    }

    fn first_hop(&self, endpoint: &Endpoint) -> Target {
        let hop = endpoint.request_target(endpoint.path_and_query(&self.request.path, &self.request.query));
        Target { credentials: self.credentials_of(endpoint), ..hop }
    }

    fn credentials_of(&self, endpoint: &Endpoint) -> Option<Credentials> {
        self.credentials.or(endpoint.own_credentials()).cloned()
    }

    fn credentials_for(&self, origin: &Origin) -> Option<Credentials> {
        let known = self.endpoints.list().iter().find(|endpoint| **endpoint.origin() == *origin)?;
        self.credentials_of(known)
    }

    /// The cluster to which the server has to belong that is reached by this redirect: that of whoever redirects.
    fn cluster_at(&self, origin: &Origin, from: &Target, redirect: &HttpResponse) -> Option<ClusterId> {
        match self.endpoints.list().iter().find(|endpoint| **endpoint.origin() == *origin) {
            Some(known) => known.cluster(),
            None => from.cluster.or_else(|| ClusterId::of(&redirect.headers)),
        }
    }

    /// What kind of server does not serve the API, for the message that says so.
    async fn without_v2(&self, endpoint: &Endpoint, hop: &Target, budget: &Budget) -> Failed {
        let members = self.ask_aside(peer_port::request(), endpoint, hop, budget).await;
        if let Some(error) = members.and_then(|answer| peer_port::error(hop, &answer)) {
            return Failed::NotSent(error);
        }
        let answer = self.ask_aside(version::request(), endpoint, hop, budget).await;
        let version = answer.and_then(|answer| version::decode(&answer, "").ok()).map(|version| version.server);
        self.not_served(not_served::error(hop, version.as_deref()), endpoint, budget).await
    }

    /// Asked before the first refresh of a client, and again only where nobody has told a version.
    async fn refuse_a_server_without_refreshes(&self, endpoint: &Endpoint, budget: &Budget) -> Result<(), Failed> {
        let hop = self.first_hop(endpoint);
        let hop = Target { path_and_query: endpoint.path_and_query(version::PATH, ""), ..hop };
        let question = version::request();
        if self.log.is_enabled(Level::Debug) {
            self.log.write(Level::Debug, &curl(&question, &hop, self.session.connector));
        }
        // Nothing of the refresh itself has gone out, whatever becomes of this.
        let progress = Progress::default();
        match self.session.send(&question, &hop, budget, &progress).await {
            Ok(answer) => match keys::refresh::refusal(&answer, endpoint) {
                Some(error) => Err(Failed::Final(error)),
                None => {
                    self.caller.cluster.knows_refreshes.store(answer.http_status < 500, Ordering::Relaxed);
                    Ok(())
                }
            },
            Err(Failure::NotSent(error) | Failure::Unknown(error)) if error.status() == Status::Timeout => {
                Err(Failed::NotSent(error))
            }
            // The refresh meets the same, and explains it.
            Err(_) => Ok(()),
        }
    }

    async fn ask_aside(
        &self,
        request: Request,
        endpoint: &Endpoint,
        hop: &Target,
        budget: &Budget,
    ) -> Option<HttpResponse> {
        let is_endpoint = hop.origin == *endpoint.origin();
        let target = if is_endpoint { endpoint.path_and_query(&request.path, "") } else { request.path.to_string() };
        let hop = Target { path_and_query: target, ..hop.clone() };
        if self.log.is_enabled(Level::Debug) {
            self.log.write(Level::Debug, &curl(&request, &hop, self.session.connector));
        }
        // Its progress is not the call's: when it is cut off, the call's own request was answered all the same.
        let progress = Progress::default();
        let asking = self.session.send(&request, &hop, budget, &progress);
        clock::timeout(ASIDE, asking).await.ok()?.ok()
    }

    /// Tells a failing member from a member that refuses.
    async fn judge(
        &self,
        answer: HttpResponse,
        endpoint: &Endpoint,
        hop: &Target,
        budget: &Budget,
    ) -> Result<HttpResponse, Failed> {
        if health::is_report(&self.request.path, &answer) {
            return Ok(answer);
        }
        if answer.http_status >= 500 {
            let error = failure::server_failure(&answer, hop);
            let pending = error.server().is_some_and(|server| server.code == failure::RAFT_INTERNAL);
            return Err(if pending { Failed::Pending(error) } else { Failed::Unknown(error) });
        }
        if tls::alerts::is_refusal_of_plain_text(&answer) {
            return Err(Failed::NotSent(tls::alerts::wants_tls(&hop.origin).with_http_status(answer.http_status)));
        }
        if self.request.path != version::PATH && not_served::is_not_served(&answer) {
            return Err(boxed_cold(|| self.without_v2(endpoint, hop, budget)).await);
        }
        Ok(answer)
    }

    async fn failed_before_an_answer(
        &self,
        failure: Failure,
        hop: &Target,
        endpoint: &Endpoint,
        budget: &Budget,
    ) -> Failed {
        let (Failure::NotSent(error) | Failure::Unknown(error)) = &failure;
        let is_cut_off = error.status() == Status::Io || tls::alerts::refuses_the_protocol(error);
        let may_be_grpc = is_cut_off && self.caller.cluster.protocol.now() == Protocol::Auto;
        if may_be_grpc && self.session.connector.speaks_http2_alone(&hop.origin).await {
            return self.not_served(explain::by_grpc(hop), endpoint, budget).await;
        }
        match Failed::of(failure, self.request.effect) {
            Failed::NotSent(error) if error.status() == Status::ApiNotServed => {
                self.not_served(error, endpoint, budget).await
            }
            failed => failed,
        }
    }

    /// Another member may still serve the API. While it is open which one the client speaks, that is found out at once: where
    /// nobody does, the call would wait for the silent in vain.
    async fn not_served(&self, error: Error, endpoint: &Endpoint, budget: &Budget) -> Failed {
        let protocol = self.caller.cluster.protocol.now();
        if protocol == Protocol::V2 && self.caller.config().protocol == Protocol::Auto {
            return Failed::NotSent(not_served::any_more(&error));
        }
        let others = || self.endpoints.list().iter().filter(|other| !other.is_same_place(endpoint)).cloned().collect();
        match protocol == Protocol::Auto && !served_elsewhere::is_served(self.session, others(), budget.deadline).await
        {
            true => Failed::Final(error),
            false => Failed::NotSent(error),
        }
    }
}
