//! One HTTP/1.1 request and its response, or the error for its failure. The point of failure decides whether the
//! request may be sent again. The messages are in `http/error.rs`, and for TLS in `tls/advice.rs`.

use std::pin::pin;
use std::sync::Arc;
use std::time::{Duration, Instant};

use super::body::StreamingResponse;
use super::cluster_check::OwnCluster;
use super::connector::{Connector, PROTOCOL_PROBE_TIMEOUT};
use super::deadline::{Budget, Limit, Reason};
use super::extra_headers::ExtraHeaders;
use super::http::carrier;
use super::http::carrier::Carrier;
use super::http::connection::Connection;
use super::http::error::ConnectionError;
use super::http::outgoing::Outgoing;
use super::message::{Failure, HttpResponse, Request, Target};
use super::permits::Permit;
use super::pool::Pool;
use super::progress::Progress;
use super::url::Origin;
use crate::common::error::{Error, Finding};
use crate::common::status::Status;
use crate::rt::clock;
use crate::rt::future::{BoxFuture, First, boxed_cold, first};

/// How often one request has a server checked. After a stale connection, the next may lead to another server. One that
/// closes them all would be checked for ever.
const MAX_CLUSTER_CHECKS: u8 = 2;

/// How a request gets its connection.
#[derive(Clone, Copy)]
struct Way<'a> {
    /// The target's origin, or that of the proxy which forwards its requests.
    peer: &'a Arc<Origin>,
    target: &'a Target,
    carrier: Carrier,
    budget: &'a Budget,
    /// When the request began.
    started: Instant,
}

/// A connection that sends nothing for this long, until its request is given up, has proved silent.
const MIN_SILENCE: Duration = Duration::from_millis(200);

/// The wait for the head of a response. A firewall that has forgotten its connection has forgotten the idle ones too, and
/// each of them would cost another call.
struct Wait<'a> {
    pool: &'a Pool,
    target: &'a Target,
    progress: &'a Progress,
    sent_at: Instant,
}

impl Drop for Wait<'_> {
    fn drop(&mut self) {
        if self.progress.received() == 0 && clock::since(self.sent_at) >= MIN_SILENCE {
            self.pool.close_unproven(&self.target.origin, self.sent_at);
        }
    }
}

/// The resources and limits that all attempts of a call share.
#[derive(Clone, Copy)]
pub struct Sender<'a> {
    pub connector: &'a Connector,
    pub pool: &'a Pool,
    pub own_cluster: &'a dyn OwnCluster,
    pub max_body: usize,
    /// Whether reqwest or hyper carries the HTTP/1.1 requests that either could.
    pub carrier: Carrier,
}

impl Sender<'_> {
    /// Like credentials, the application's headers go only to its endpoints, and not wherever a redirect leads.
    fn headers_for(&self, target: &Target) -> ExtraHeaders {
        let headers = self.connector.headers.get();
        if headers.is_empty() || self.own_cluster.has_endpoint(&target.origin) {
            headers
        } else {
            ExtraHeaders::default()
        }
    }

    /// Fails if a proxy from the environment would read a secret: one of the request, or a header of the application.
    pub fn require_privacy(&self, target: &Target, has_secret: bool) -> Result<(), Error> {
        let Some(proxy) = self.connector.proxies.eavesdropper(&target.origin) else { return Ok(()) };
        if !has_secret && self.headers_for(target).secret().next().is_none() {
            return Ok(());
        }
        let origin = target.origin.to_string();
        let text = format!(
            "{origin} has no TLS, so the proxy {} of HTTP_PROXY or ALL_PROXY would read a password, token or header; add the \
             host to NO_PROXY, use https, or give that proxy as the setting proxy if you trust it",
            proxy.origin
        );
        Err(Error::new(Status::Unsupported, text).at(&origin))
    }

    /// Sends a request and reads the whole response.
    pub async fn send(
        &self,
        request: &Request,
        target: &Target,
        budget: &Budget,
        progress: &Progress,
    ) -> Result<HttpResponse, Failure> {
        let streaming = self.send_streaming(request, target, budget, progress).await?;
        self.read_body(streaming, target, progress).await
    }

    /// Sends a request and returns when the head of the response has arrived.
    #[inline(never)]
    pub fn send_streaming<'a>(
        &'a self,
        request: &'a Request,
        target: &'a Target,
        budget: &'a Budget,
        progress: &'a Progress,
    ) -> BoxFuture<'a, Result<StreamingResponse, Failure>> {
        Box::pin(async move {
            let started = clock::now();
            let via = self.connector.via(&target.origin).map_err(Failure::NotSent)?;
            let has_secret = request.has_password || target.authorization().is_some();
            self.require_privacy(target, has_secret).map_err(Failure::NotSent)?;
            let peer = via.as_ref().map_or(&target.origin, |via| &via.origin);
            let outgoing = Outgoing { request, target, via: via.as_ref(), extra_headers: &self.headers_for(target) };
            let carrier = carrier::choose(self.carrier, self.connector.is_direct(&target.origin), request, target);
            let way = Way { peer, target, carrier, budget, started };
            let mut checks_left = MAX_CLUSTER_CHECKS;
            loop {
                let mut connection = self.connection(way).await.map_err(|error| failure(error, progress))?;
                if self.needs_cluster_check(&connection, request, target) {
                    let verifying = boxed_cold(|| self.verified_connection(connection, way, &mut checks_left));
                    connection = verifying.await.map_err(|error| failure(error, progress))?;
                }
                let written_before = connection.byte_counts().written();
                let read_before = connection.byte_counts().read();
                progress.start_sending(connection.byte_counts(), connection.route());
                let wait = Wait { pool: self.pool, target, progress, sent_at: clock::now() };
                let sending = within(budget.header_limit(started), connection.send(&outgoing, budget.may_resend));
                let timed_out = |limit| failure(timeout(target, limit, started, "waiting for the answer"), progress);
                let result = sending.await.map_err(timed_out)?;
                drop(wait);
                let is_stale = connection.is_reused()
                    && match &result {
                        // A server says this as it closes an idle connection, and it has crossed the request.
                        Ok(head) => head.http_status == 408,
                        Err(ConnectionError::Socket(_)) => connection.byte_counts().read() == read_before,
                        Err(_) => false,
                    };
                // A stale pooled connection says nothing about the server's health, so try another one. Once a byte has
                // been written, that is safe only for a request that may be sent twice.
                let is_unsent = result.is_err() && connection.byte_counts().written() <= written_before;
                if is_stale && (is_unsent || (request.effect.may_resend() && !progress.was_sent_before())) {
                    progress.start_resend();
                    continue;
                }
                return match result {
                    Ok(head) => {
                        progress.start_reading();
                        let learning = self.learn_from_head(&mut connection, &head.headers, request, target);
                        learning.await.map_err(Failure::NotSent)?;
                        Ok(StreamingResponse::new(head, connection))
                    }
                    Err(cause) => {
                        let explaining: BoxFuture<'_, _> =
                            boxed_cold(|| self.explain(cause, connection, outgoing, started));
                        Err(failure(explaining.await, progress))
                    }
                };
            }
        })
    }

    /// Reads the response to its end and keeps the connection for the next request.
    pub async fn read_body(
        &self,
        streaming: StreamingResponse,
        target: &Target,
        progress: &Progress,
    ) -> Result<HttpResponse, Failure> {
        let response = streaming.complete(self.pool, target, self.max_body).await.map_err(Failure::Unknown)?;
        // Any complete response ends this request. Later failures do not concern it.
        progress.next_request();
        Ok(response)
    }

    /// Returns a connection to a server of the expected cluster, in exchange for one that has not been checked.
    async fn verified_connection(
        &self,
        mut connection: Box<Connection>,
        way: Way<'_>,
        checks_left: &mut u8,
    ) -> Result<Box<Connection>, Error> {
        if *checks_left > 0 {
            *checks_left -= 1;
            // The pool is a stack, so the check takes this connection and then leaves it for the request.
            self.pool.put(&way.target.origin, connection);
            Sender { carrier: way.carrier, ..*self }.check_cluster_id(way.target, way.budget).await?;
            connection = self.connection(way).await?;
        }
        connection.cluster = self.own_cluster.expected_id(way.target);
        connection.is_checked = true;
        Ok(connection)
    }

    /// Takes an idle connection or opens a new one. In a bounded pool, waits for a permit first.
    async fn connection(&self, way: Way<'_>) -> Result<Box<Connection>, Error> {
        let Way { peer, target, carrier, budget, started } = way;
        let connect_started = clock::now();
        let mut permit = None;
        if self.pool.is_bounded() {
            permit = self.permit(peer, target, budget, started).await?;
        }
        suspend_if_expired(budget.deadline).await;
        if let Some(mut connection) = self.pool.take(target, carrier) {
            connection.hold_permit(permit);
            return Ok(connection);
        }
        let limit = budget.connect_limit(connect_started, started);
        self.pool.count_connect();
        let connecting = within(limit, boxed_cold(|| self.new_connection(way)));
        let mut connection = connecting.await.map_err(|limit| timeout(target, limit, started, "connecting"))??;
        suspend_if_expired(budget.deadline).await;
        connection.hold_permit(permit);
        Ok(connection)
    }

    /// Opens a connection, unless one that an earlier call has left is ready first.
    async fn new_connection(&self, Way { target, carrier, budget, .. }: Way<'_>) -> Result<Box<Connection>, Error> {
        fn open<'a>(sender: Sender<'a>, target: &'a Target) -> BoxFuture<'a, Result<Box<Connection>, Error>> {
            sender.connector.connect(target, sender.carrier)
        }
        let sender = Sender { carrier, ..*self };
        let opening = pin!(sender.open_in_task(target, budget, open, Pool::adopt));
        match first(opening, pin!(self.pool.take_adopted(target, carrier))).await {
            First::Left(opened) => opened,
            First::Right(adopted) => Ok(adopted),
        }
    }

    /// Waits for a permit in a bounded pool.
    pub async fn permit(
        &self,
        peer: &Arc<Origin>,
        target: &Target,
        budget: &Budget,
        started: Instant,
    ) -> Result<Option<Permit>, Error> {
        let waiting = within(budget.connect_limit(clock::now(), started), self.pool.permit(peer)).await;
        waiting.map_err(|limit| timeout(target, limit, started, "waiting for requests before it"))
    }

    /// The error for a failure before the response head was complete.
    async fn explain(
        &self,
        mut cause: ConnectionError,
        connection: Box<Connection>,
        outgoing: Outgoing<'_>,
        started: Instant,
    ) -> Error {
        let may_hide_refusal = connection.may_hide_refusal();
        let byte_counts = connection.byte_counts().clone();
        drop(connection);
        // The second connection needs as many round trips as the first.
        let patience = clock::since(started).saturating_add(PROTOCOL_PROBE_TIMEOUT);
        if may_hide_refusal
            && cause.suggests_refusal()
            && let Ok(Some(refusal)) = clock::timeout(patience, self.find_refusal(outgoing)).await
            && cause.agrees_with(&refusal)
        {
            byte_counts.mark_unsent();
            cause = refusal;
        }
        let tls_error = match &cause {
            ConnectionError::Socket(error) => self.connector.tls_failure(&outgoing.target.origin, error),
            _ => None,
        };
        tls_error.unwrap_or_else(|| cause.explain(outgoing.target, "before the answer"))
    }

    /// Sends a harmless request on a socket of ours. Returns its failure if that proves that the server reads no requests.
    async fn find_refusal(&self, outgoing: Outgoing<'_>) -> Option<ConnectionError> {
        let request = &self.own_cluster.query().http_request();
        let target = &Target { path_and_query: request.path.clone(), ..outgoing.target.anonymous() };
        let mut connection = self.connector.connect(target, Carrier::Hyper).await.ok()?;
        let cause = connection.send(&Outgoing { request, target, ..outgoing }, true).await.err()?;
        let is_refusal = match &cause {
            ConnectionError::Socket(error) => self.connector.tls_failure(&target.origin, error).is_some(),
            other => matches!(other, ConnectionError::Http2),
        };
        if is_refusal && connection.byte_counts().written() == 0 { Some(cause) } else { None }
    }
}

/// Classifies an error. If any copy of the request may have been sent, the outcome is unknown, even if the last was
/// not.
pub fn failure(error: Error, progress: &Progress) -> Failure {
    if progress.is_sent() { Failure::Unknown(error) } else { Failure::NotSent(error) }
}

/// Never completes if the deadline has passed, so that an expired call neither connects nor sends. The code that set
/// the deadline then ends the call.
pub async fn suspend_if_expired(deadline: Option<Instant>) {
    if deadline.is_some_and(|deadline| deadline <= clock::now()) {
        std::future::pending().await
    }
}

/// Runs `future` until `limit`. Returns the limit as the error if it expires.
pub async fn within<T>(limit: Option<Limit>, future: impl Future<Output = T>) -> Result<T, Limit> {
    match limit {
        Some(limit) => {
            let left = limit.at.saturating_duration_since(clock::now());
            clock::timeout(left, future).await.map_err(|_| limit)
        }
        None => Ok(future.await),
    }
}

pub fn timeout(target: &Target, limit: Limit, started: Instant, activity: &str) -> Error {
    let waited = limit.at.saturating_duration_since(started).as_millis();
    let (status, finding, why) = match limit.reason {
        Reason::ConnectTimeout => (Status::Connect, None, "the connect timeout passed"),
        Reason::HeaderTimeout => (Status::Timeout, Some(Finding::HeaderTimeout), "the header timeout passed"),
    };
    let origin = target.origin.to_string();
    Error::new(status, format!("{origin}: {why} after {waited} ms while {activity}")).at(&origin).with_finding(finding)
}
