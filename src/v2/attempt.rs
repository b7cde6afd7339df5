//! One attempt at one endpoint: sends the request, follows redirects and classifies the result. The debug log shows the
//! request as a cURL command.

use std::sync::atomic::Ordering;
use std::time::Duration;

use super::{failure, keys, monitoring, not_served, redirect, watch};
use crate::cluster::attempt::{Attempt, Failed};
use crate::cluster::caller::Caller;
use crate::cluster::config::Protocol;
use crate::cluster::endpoint::Endpoint;
use crate::cluster::health::Proof;
use crate::cluster::member_check;
use crate::cluster::member_check::Question;
use crate::cluster::membership::state::Need;
use crate::cluster::policy::{Policy, Source};
use crate::cluster::probe::may_be_grpc_only;
use crate::cluster::selection::Endpoints;
use crate::common::error::Error;
use crate::common::log::Level;
use crate::common::secrets::Credentials;
use crate::common::status::Status;
use crate::net::body::StreamingResponse;
use crate::net::cluster_id::ClusterId;
use crate::net::connector::Connector;
use crate::net::deadline::Budget;
use crate::net::exchange::Sender;
use crate::net::message::{Failure, HttpResponse, Request, Target, means_later_or_elsewhere};
use crate::net::progress::Progress;
use crate::net::tls;
use crate::net::url::{Address, Origin};
use crate::rt::clock;
use crate::rt::future::boxed_cold;
use crate::types::api_code::RAFT_INTERNAL;
use crate::v2;

/// Timeout of a request that only diagnoses a failure that is already known.
const DIAGNOSTIC_TIMEOUT: Duration = Duration::from_secs(1);

/// An attempt over HTTP/1.1, the transport of the v2 API.
pub struct HttpAttempt<'a> {
    caller: &'a Caller,
    sender: Sender<'a>,
    request: &'a Request,
    credentials: Option<Credentials>,
    /// The configured endpoints: a redirect to one of them may carry credentials.
    endpoints: &'a Endpoints,
}

impl Attempt for HttpAttempt<'_> {
    type Response = HttpResponse;

    const NEED: Need = Need::Protocol;

    fn policy(&self) -> Policy<'_> {
        let usual = Policy { subject: self.request.path.as_bytes(), ..Policy::of(self.request.effect) };
        match self.request {
            request if request.is_plain_read() => Policy { source: Source::LocalKeys, ..usual },
            request if request.is_quorum_read() => Policy { source: Source::Quorum, ..usual },
            _ => usual,
        }
    }

    async fn run(&self, endpoint: &Endpoint, budget: &Budget, progress: &Progress) -> Result<HttpResponse, Failed> {
        if self.caller.config().refuse_isolated && self.policy().source == Source::LocalKeys {
            self.caller.cluster.probe.offer_key(self.request.path.as_str().into());
            boxed_cold(|| member_check::require_majority(self.caller, endpoint, budget))
                .await
                .map_err(Failed::NotSent)?;
        }
        if keys::request::is_refresh(self.request) && !self.caller.cluster.supports_refresh.load(Ordering::Relaxed) {
            boxed_cold(|| self.require_refresh_support(endpoint, budget)).await?;
        }
        if self.request.effect.is_write() && self.caller.cluster.starts_over_v2.has_any() {
            watch::start::fix_before(self.caller, self.request, endpoint).await.map_err(Failed::NotSent)?;
        }
        let (streaming, target) = self.send_streaming(endpoint, budget, progress).await?;
        let arrived_at = clock::now();
        let response = self.read_body(streaming, &target, endpoint, budget, progress).await?;
        if self.proof(&response) == Proof::Quorum {
            endpoint.health().last_quorum.record(arrived_at, 0);
        }
        Ok(response)
    }

    /// A write or a quorum read proves that there is a quorum if the response carries the store index.
    fn proof(&self, response: &HttpResponse) -> Proof {
        let has_index = keys::response::index_of(response).is_ok_and(|index| index > 0);
        if self.policy().source == Source::Quorum && has_index { Proof::Quorum } else { Proof::Alive }
    }

    /// Only calls that concern no keys fall back to gRPC.
    fn has_fallback(&self, error: &Error) -> bool {
        self.caller.cluster.membership.protocol() != Protocol::V2
            && !self.request.path.starts_with(&*self.caller.config().keys.prefix)
            && may_be_grpc_only(error)
    }

    async fn is_alive(&self, endpoint: &Endpoint, timeout: Duration) -> Result<(), Error> {
        member_check::check(self.caller, endpoint, Question::Alive, timeout).await.map(drop)
    }
}

impl<'a> HttpAttempt<'a> {
    pub fn new(caller: &'a Caller, request: &'a Request, endpoints: &'a Endpoints) -> HttpAttempt<'a> {
        let credentials = caller.cluster.credentials();
        HttpAttempt { caller, sender: caller.sender(), request, credentials, endpoints }
    }

    /// Does not send the client's user name and password.
    pub fn without_credentials(self) -> HttpAttempt<'a> {
        HttpAttempt { credentials: None, ..self }
    }

    /// Sends the request and follows redirects. Returns once the head of the final response has arrived.
    pub async fn send_streaming(
        &self,
        endpoint: &Endpoint,
        budget: &Budget,
        progress: &Progress,
    ) -> Result<(StreamingResponse, Target), Failed> {
        let mut target = self.first_target(endpoint);
        let mut redirects_followed = 0;
        loop {
            self.log_request(self.request, &target);
            let streaming = match self.sender.send_streaming(self.request, &target, budget, progress).await {
                Ok(streaming) => streaming,
                Err(failure) => return Err(boxed_cold(|| self.failed(failure, &target)).await),
            };
            if !redirect::is_redirect(streaming.http_status) {
                return Ok((streaming, target));
            }
            let completed = self.sender.read_body(streaming, &target, progress).await;
            let response = completed.map_err(|failure| Failed::classify(failure, self.request.effect))?;
            let max_redirects = self.caller.config().max_redirects;
            let credentials_for = |origin: &Origin| self.credentials_for_redirect(origin);
            let next = redirect::next_target(&target, &response, redirects_followed, max_redirects, credentials_for);
            // A redirect means that this server did not act on the request.
            let next = next.map_err(Failed::NotSent)?;
            let cluster = self.expected_cluster(&next.origin, &target, &response);
            target = Target { cluster, traceparent: target.traceparent, ..next };
            redirects_followed += 1;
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
        let completed = self.sender.read_body(streaming, target, progress).await;
        let response = completed.map_err(|failure| Failed::classify(failure, self.request.effect))?;
        if response.http_status < 400 {
            return Ok(response);
        }
        self.classify_error_response(response, endpoint, target, budget).await
    }

    fn log_request(&self, request: &Request, target: &Target) {
        let log = &self.caller.config().log;
        if log.is_enabled(Level::Debug) {
            log.write(Level::Debug, &curl(request, target, self.sender.connector));
        }
    }

    fn first_target(&self, endpoint: &Endpoint) -> Target {
        let target = endpoint.request_target(endpoint.path_and_query(&self.request.path, &self.request.query));
        Target { credentials: self.credentials_of(endpoint), traceparent: self.caller.traceparent(), ..target }
    }

    fn credentials_of(&self, endpoint: &Endpoint) -> Option<Credentials> {
        self.credentials.as_ref().or(endpoint.own_credentials()).cloned()
    }

    fn credentials_for_redirect(&self, origin: &Origin) -> Option<Credentials> {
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
    async fn diagnose_missing_v2(&self, endpoint: &Endpoint, target: &Target, budget: &Budget) -> Error {
        let members = self.send_diagnostic(not_served::peer_port_request(), endpoint, target, budget).await;
        if let Some(error) = members.and_then(|response| not_served::peer_port_error(target, &response)) {
            return error;
        }
        let response = self.send_diagnostic(monitoring::version_request(), endpoint, target, budget).await;
        let version =
            response.and_then(|response| monitoring::decode_version(&response, "").ok()).map(|version| version.server);
        not_served::error(target, version.as_deref())
    }

    /// Checks the server version before a client's first refresh. Later refreshes repeat the check until a server
    /// responds.
    async fn require_refresh_support(&self, endpoint: &Endpoint, budget: &Budget) -> Result<(), Failed> {
        let target = self.first_target(endpoint);
        let target = Target { path_and_query: endpoint.path_and_query(monitoring::VERSION_PATH, ""), ..target };
        let request = monitoring::version_request();
        self.log_request(&request, &target);
        // Separate progress: the refresh itself is unsent, whatever happens to this request.
        let progress = Progress::default();
        match self.sender.send(&request, &target, budget, &progress).await {
            Ok(response) => match keys::request::refresh_unsupported(&response, endpoint) {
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
        self.log_request(&request, &target);
        // Separate progress: the call's own request has its response even if this one is interrupted.
        let progress = Progress::default();
        let sending = self.sender.send(&request, &target, budget, &progress);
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
        if monitoring::is_health_report(&self.request.path, &response) {
            return Ok(response);
        }
        if means_later_or_elsewhere(response.http_status) {
            let error = failure::server_failure(&response, target);
            let is_pending = error.server().is_some_and(|server| server.code == RAFT_INTERNAL);
            return Err(if is_pending { Failed::Pending(error) } else { Failed::Unknown(error) });
        }
        if tls::advice::is_plaintext_rejected(&response) {
            return Err(Failed::NotSent(
                tls::advice::tls_required(&target.origin).with_http_status(response.http_status),
            ));
        }
        if not_served::is_grpc_only(&response) {
            return Err(self.not_served(not_served::grpc_only_error(target)));
        }
        if self.request.path != monitoring::VERSION_PATH && not_served::is_not_served(&response) {
            return Err(self.not_served(boxed_cold(|| self.diagnose_missing_v2(endpoint, target, budget)).await));
        }
        Ok(response)
    }

    /// Explains and classifies a request that got no response.
    async fn failed(&self, failure: Failure, target: &Target) -> Failed {
        let failure = self.sender.connector.explain_failure(failure, &target.origin).await;
        match Failed::classify(failure, self.request.effect) {
            Failed::NotSent(error) => self.not_served(error),
            failed => failed,
        }
    }

    /// The call moves on, because another endpoint may serve v2.
    fn not_served(&self, error: Error) -> Failed {
        let cluster = &self.caller.cluster;
        let has_chosen_v2 = cluster.membership.protocol() == Protocol::V2 && cluster.config.protocol == Protocol::Auto;
        if !has_chosen_v2 || error.status() != Status::ApiNotServed {
            return Failed::NotSent(error);
        }
        Failed::NotSent(error.with_message(format!(
            "{}. This client began with v2 and keeps to it, since what is stored there is not to be found over v3: take over the \
             data, and then make a new client",
            error.message()
        )))
    }
}

/// The request as a cURL command that can be pasted into a shell. Credentials are left out: add `-u`.
fn curl(request: &Request, target: &Target, connector: &Connector) -> String {
    let mut line = format!("curl -X {}", request.method);
    match &target.origin.address {
        Address::Tcp { .. } => line.push_str(&format!(" {}", quoted(&target.url()))),
        Address::Unix { path } => {
            let scheme = if target.origin.scheme.is_encrypted() { "https" } else { "http" };
            line.push_str(&format!(
                " --unix-socket {} {}",
                quoted(path),
                quoted(&format!("{scheme}://localhost{}", target.path_and_query))
            ));
        }
    }
    line.push_str(&connector.curl_options(&target.origin, quoted));
    if let Some(content_type) = request.content_type {
        line.push_str(&format!(" -H {}", quoted(&format!("Content-Type: {content_type}"))));
    }
    if !request.body.is_empty() {
        line.push_str(&format!(" --data-binary {}", quoted(&shown_body(request))));
    }
    line
}

/// The start of the body, with a user's password redacted.
fn shown_body(request: &Request) -> String {
    const MAX_BYTES: usize = 8 << 10;
    let start = request.body.get(..MAX_BYTES).unwrap_or(&request.body);
    let body = String::from_utf8_lossy(start);
    let shown = if request.path.starts_with(v2::auth::USERS) { without_password(&body) } else { body.into_owned() };
    match request.body.len() {
        bytes if bytes > MAX_BYTES => format!("{shown}... ({bytes} bytes)"),
        _ => shown,
    }
}

/// Quotes inside JSON strings are escaped, so a user name cannot be mistaken for the field.
fn without_password(json: &str) -> String {
    const FIELD: &str = r#""password":""#;
    let Some((before, after)) = json.split_once(FIELD) else { return json.to_owned() };
    let mut is_escaped = false;
    let end = after.find(|character| {
        let ends = character == '"' && !is_escaped;
        is_escaped = character == '\\' && !is_escaped;
        ends
    });
    let rest = end.and_then(|end| after.get(end..)).unwrap_or_default();
    format!("{before}{FIELD}PASSWORD{rest}")
}

/// Single-quotes the text so that a shell takes it literally.
fn quoted(text: &str) -> String {
    format!("'{}'", text.replace('\'', r"'\''"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn quoting_survives_a_quote() {
        assert_eq!(quoted("it's"), r"'it'\''s'");
    }

    #[test]
    fn a_password_is_not_shown_however_it_is_written() {
        for password in ["secret", r#"se\"cret"#, r"secret\\", ""] {
            let body = format!(r#"{{"user":"\"password\":\"bob","password":"{password}","roles":null}}"#);
            let shown = r#"{"user":"\"password\":\"bob","password":"PASSWORD","roles":null}"#;
            assert_eq!(without_password(&body), shown, "{password}");
        }
        assert_eq!(without_password(r#"{"role":"r"}"#), r#"{"role":"r"}"#);
    }
}
