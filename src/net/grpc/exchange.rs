//! One gRPC request at one server. An `Exchange` sends a copy of it and says how that has ended; `v3/resends.rs`
//! decides whether another follows. A request that finds no channel ready gets one from `opening.rs`.

use std::time::Instant;

use bytes::Bytes;

use super::call::{Call, CallResult};
use super::channel::Availability;
use super::error::{ConnectionError, is_closed_at_once};
use super::request::GrpcRequest;
use super::status::{Code, Refusal};
use super::upload::MAX_SMALL_REQUEST;
use crate::common::error::Error;
use crate::common::memory::over_limit_message;
use crate::common::status::Status;
use crate::net::cluster_id::ClusterId;
use crate::net::deadline::Budget;
use crate::net::exchange::{Sender, failure, suspend_if_expired, timeout, within};
use crate::net::message::{Failure, Target, means_later_or_elsewhere};
use crate::net::permits::Permit;
use crate::net::progress::Progress;
use crate::rt::clock;
use crate::rt::future::boxed_cold;

/// A call that was overtaken this often takes its server for one that allows one request on each connection.
const MAX_OVERTAKINGS: u32 = 2;

/// The server's response or refusal, or why there is neither.
pub type Reply = Result<Result<Bytes, Refusal>, Failure>;

pub struct Exchange<'a> {
    pub sender: Sender<'a>,
    pub request: GrpcRequest,
    target: &'a Target,
    pub budget: &'a Budget,
    pub progress: &'a Progress,
    /// The cluster that has given the request's token, if the caller can get another.
    pub token_cluster: Option<ClusterId>,
    /// The latest copy, once it has ended.
    copy: Option<TrackedCall<'a>>,
    /// None before the first copy, and again after `restart`.
    started: Option<Instant>,
    permit: Option<Permit>,
    overtakings: u32,
    /// The target, if its cluster is no longer checked.
    unchecked: Option<Box<Target>>,
}

/// A break that may be due to the connection's age or load, and so says nothing about the server.
#[derive(Debug, Clone, Copy)]
pub struct Stale {
    pub kind: StaleKind,
    pub may_be_processed: bool,
    /// Whether the server has named an error, such as ENHANCE_YOUR_CALM.
    pub has_complaint: bool,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum StaleKind {
    /// The connection works, or did for other calls that were quicker.
    Contended,
    /// It is older than the request, and was closed. A restart of the server leaves a whole pool of these.
    Pooled,
    /// It has ended in any other way after earlier calls.
    Ended,
    /// It was new, and has ended without taking a call.
    Refusing,
}

impl<'a> Exchange<'a> {
    pub fn new(
        sender: Sender<'a>,
        request: GrpcRequest,
        target: &'a Target,
        budget: &'a Budget,
        progress: &'a Progress,
    ) -> Exchange<'a> {
        let (copy, started, permit, overtakings, unchecked) = Default::default();
        Exchange {
            sender,
            request,
            target,
            budget,
            progress,
            token_cluster: None,
            copy,
            started,
            permit,
            overtakings,
            unchecked,
        }
    }

    /// Sends a copy and reads its single response message. Err is the reply if the copy got no connection, or no response in time.
    pub async fn send_copy(&mut self) -> Result<CallResult, Reply> {
        let (sender, target, budget, progress) = (&self.sender, self.target, self.budget, self.progress);
        let failed = |error| Err(failure(error, progress));
        sender.require_privacy(target, self.request.has_password || self.request.token.is_some()).map_err(failed)?;
        let started = self.started.unwrap_or_else(clock::now);
        if self.started.replace(started).is_none() {
            progress.next_request();
            if sender.pool.is_bounded() {
                self.permit = sender.permit(&target.origin, target, budget, started).await.map_err(failed)?;
            }
        }
        let checked = self.unchecked.as_deref().unwrap_or(target);
        // A call may otherwise lose every race for the one request that a server takes on each connection.
        let goes_alone = self.is_large() || self.overtakings >= MAX_OVERTAKINGS;
        let channel = match sender.pool.channels().find(&checked.origin, goes_alone) {
            Some(channel) if sender.is_verified(&channel, checked) => channel,
            found => {
                let opening = || sender.verified_channel(found, goes_alone, checked, budget, started);
                boxed_cold(opening).await.map_err(failed)?
            }
        };
        if budget.opened_by.is_some_and(|latest| channel.opened_at > latest) {
            return Err(Ok(Err(new_connection_refusal())));
        }
        // The new cluster would hold the request until its log is as long as the former one's, instead of saying this.
        if let Some(former) = self.token_cluster
            && sender.own_cluster.expected_id(target).is_some_and(|own| own != former)
        {
            return Ok(Ok(Err(Refusal::new(Code::UNAUTHENTICATED, "etcdserver: invalid auth token"))));
        }
        suspend_if_expired(budget.deadline).await;
        let (now, round_trip) = (clock::now(), channel.round_trip());
        progress.start_queued(now + round_trip + round_trip / 4, channel.route.as_ref());
        let time_left = budget.deadline.map(|deadline| deadline.saturating_duration_since(now));
        let request =
            GrpcRequest { time_left, expects_large_response: budget.expects_large_response, ..self.request.clone() };
        let call = Call::start(channel, request, sender.max_body);
        let mut tracked = TrackedCall { call, progress, is_upload: self.is_upload() };
        if let Some(limit) = budget.header_limit(started)
            && within(Some(limit), tracked.wait(Until::Head)).await.is_err()
        {
            drop(tracked);
            return Err(failed(timeout(target, limit, started, "waiting for the answer")));
        }
        let result = tracked.response(self.request.is_streaming, sender.max_body).await;
        sender.pool.channels().on_call_ended();
        self.copy = Some(tracked);
        Ok(result)
    }

    fn is_upload(&self) -> bool {
        self.request.message.len() > MAX_SMALL_REQUEST
    }

    fn is_large(&self) -> bool {
        self.is_upload() || self.budget.expects_large_response
    }

    /// Call this once for a copy that has broken. Returns None if the server is at fault.
    pub fn examine_break(&mut self, cause: &ConnectionError) -> Option<Stale> {
        let is_large = self.is_large();
        let call = &mut self.copy.as_mut().filter(|copy| !copy.call.has_head())?.call;
        let is_pooled = matches!(cause, ConnectionError::Socket(_))
            && self.started.is_some_and(|started| call.channel().opened_at < started);
        if !is_pooled && !call.may_be_stale(cause) {
            return None;
        }
        // A server may close each connection after a few requests.
        let was_overtaken = call.was_overtaken(cause);
        self.overtakings += u32::from(was_overtaken);
        if was_overtaken
            && self.overtakings == MAX_OVERTAKINGS
            && self.target.address_count() == 1
            && !self.sender.own_cluster.is_named()
        {
            // Do not spend the one request on the check of the cluster's id, which the server has just passed.
            self.unchecked = Some(Box::new(self.target.for_any_cluster()));
        }
        let kind = match call.channel().availability(is_large, clock::now()) {
            Availability::Retired if is_pooled => StaleKind::Pooled,
            Availability::Retired if !was_overtaken && call.is_first() => StaleKind::Refusing,
            Availability::Retired if !was_overtaken => StaleKind::Ended,
            _ => StaleKind::Contended,
        };
        let has_complaint = call.channel().has_complaint();
        Some(Stale { kind, may_be_processed: call.close(), has_complaint })
    }

    pub fn has_response_begun(&self) -> bool {
        self.copy.as_ref().is_some_and(|copy| copy.call.has_head())
    }

    /// Call this before another copy follows one whose result is ignored.
    pub fn discard_copy(&mut self) {
        self.copy = None;
    }

    /// Makes the next copy a new request, with its own time and permit.
    pub fn restart(&mut self) {
        (self.started, self.permit, self.overtakings, self.unchecked) = Default::default();
    }

    /// Draws the conclusions from the last copy, and restarts.
    pub fn finish(&mut self, result: CallResult) -> Reply {
        let reply = self.conclude(result);
        self.restart();
        reply
    }

    fn conclude(&mut self, result: CallResult) -> Reply {
        let copy = self.copy.take();
        if let Some(channel) = copy.as_ref().map(|copy| copy.call.channel()) {
            match &result {
                Ok(Ok(message)) => self.sender.learn_from_response(channel, self.target, message),
                // The member may be cut off from its cluster, and a balancer may give a new connection another one.
                Ok(Err(refusal)) if refusal.message.contains("request timed out") => channel.retire(),
                // A new connection may reach another proxy.
                Err(cause) if cause.is_http_response() => channel.retire(),
                _ => {}
            }
        }
        let cause = match result {
            Ok(response) => {
                // Any complete response ends this request. Later failures do not concern it.
                self.progress.next_request();
                return Ok(response);
            }
            Err(cause) => cause,
        };
        let Some(copy) = copy.filter(|copy| copy.call.has_head()) else {
            return Err(failure(
                self.sender.explain_grpc_error(cause, self.target, "before the answer"),
                self.progress,
            ));
        };
        if matches!(cause, ConnectionError::Socket(_)) {
            // The response had begun, even if none of its frames was complete.
            self.progress.set_received(copy.call.body().received().max(1), 0);
        }
        Err(Failure::Unknown(self.sender.explain_grpc_error(cause, self.target, "in the middle of the answer")))
    }
}

impl Sender<'_> {
    pub fn explain_grpc_error(&self, cause: ConnectionError, target: &Target, phase: &str) -> Error {
        let origin = target.origin.to_string();
        let error = |status: Status, text: String| Error::new(status, text).at(&origin);
        match cause {
            ConnectionError::NotTaken(why) => error(Status::Io, format!("{origin}: {why}")),
            ConnectionError::Socket(cause) => {
                let tls_error = self.connector.tls_failure(&target.origin, &cause);
                tls_error.unwrap_or_else(|| {
                    // etcd checks its list of revoked certificates after the handshake, and then sends no alert.
                    let may_be_revoked = is_closed_at_once(&cause) && self.connector.offers_certificate(&target.origin);
                    let other =
                        if may_be_revoked { "; or it has refused the client certificate as revoked" } else { "" };
                    let reason = format!("the connection broke {phase}: {cause}{other}");
                    error(Status::Io, format!("{origin}: {reason}")).with_reason(&reason).caused_by(&cause)
                })
            }
            ConnectionError::Silent(limit) => error(
                Status::Timeout,
                format!(
                    "{origin}: the connection was given up {phase}, after {} s without a byte; the server hangs, or \
                     the network has lost the connection",
                    limit.as_secs()
                ),
            ),
            ConnectionError::Reset(why) => {
                error(Status::Io, format!("{origin}: the server ended the call {phase}: {why}"))
            }
            ConnectionError::HttpOnly { is_not_found } => {
                let mut text = format!(
                    "{origin} speaks HTTP and no gRPC, which etcd v3 is: give the endpoints of etcd's --listen-client-urls, \
                     and not those of --listen-client-http-urls"
                );
                if is_not_found {
                    text += "; it answered HTTP 404, as a proxy also does that routes by another host: give that as the header host";
                }
                error(Status::ApiNotServed, text)
            }
            ConnectionError::Malformed(what) => error(
                Status::InvalidResponse,
                format!("{origin} does not answer in gRPC ({what}); is it an etcd client port?"),
            ),
            ConnectionError::HttpStatus(http_status) => {
                let advice = match http_status {
                    413 => "the request is too large for a proxy before etcd (client_max_body_size in nginx)",
                    _ => "is a proxy before etcd?",
                };
                let answered = format!("answered HTTP {http_status} in place of gRPC; {advice}");
                let status =
                    if means_later_or_elsewhere(http_status) { Status::HttpStatus } else { Status::InvalidResponse };
                error(status, format!("{origin} {answered}"))
                    .with_reason(&format!("it {answered}"))
                    .with_http_status(http_status)
            }
            ConnectionError::TooLarge(head) => error(
                Status::TooLarge,
                format!("the answer of {} is {}", target.url(), over_limit_message(self.max_body)),
            )
            .with_response_head(head),
            ConnectionError::Failed(failed) => failed.at(&origin),
        }
    }
}

/// The result of a request that was not sent because of `Budget::opened_by`.
pub fn new_connection_refusal() -> Refusal {
    Refusal::new(Code::FAILED_PRECONDITION, "the request was not sent, because its connection is new")
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Until {
    Head,
    End,
}

/// A call that keeps its attempt's `Progress` up to date, even when it is dropped.
struct TrackedCall<'a> {
    call: Call,
    progress: &'a Progress,
    is_upload: bool,
}

impl TrackedCall<'_> {
    fn wait(&mut self, until: Until) -> impl Future<Output = ()> {
        std::future::poll_fn(move |context| {
            let call = &mut self.call;
            let polled = if until == Until::Head { call.poll_head(context) } else { call.poll_end(context) };
            if call.has_head() && polled.is_pending() {
                self.progress.set_received(call.body().received(), call.body().announced());
            } else if self.is_upload {
                self.progress.set_uploaded(call.uploaded());
            }
            polled
        })
    }

    async fn response(&mut self, is_streaming: bool, max_size: usize) -> CallResult {
        if is_streaming {
            self.wait(Until::Head).await;
            return boxed_cold(|| self.call.first_message(max_size)).await;
        }
        self.wait(Until::End).await;
        self.call.take_response()
    }
}

impl Drop for TrackedCall<'_> {
    fn drop(&mut self) {
        if !self.call.close() {
            // This copy had no effect, though an earlier one may have had.
            self.progress.next_request();
        }
    }
}
