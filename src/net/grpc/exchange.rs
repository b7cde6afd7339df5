//! One gRPC request and its response. As in HTTP/1.1, the point of failure decides whether it may be sent again. A
//! request that finds no channel ready gets one from `opening.rs`.

use std::sync::atomic::Ordering;
use std::time::Duration;

use bytes::Bytes;

use super::call::{Call, CallResult};
use super::channel::Availability;
use super::channels::Found;
use super::error::{ConnectionError, is_closed_at_once};
use super::request::GrpcRequest;
use super::status::{Code, Refusal};
use super::stream::{MAX_SMALL_REQUEST, Stream};
use crate::common::backoff::pauses;
use crate::common::error::{Effect, Error};
use crate::common::memory::over_limit_message;
use crate::common::simulation::{Branch, reach};
use crate::common::status::Status;
use crate::net::deadline::Budget;
use crate::net::exchange::{Sender, failure, suspend_if_expired, timeout, within};
use crate::net::message::{Failure, Target, means_later_or_elsewhere};
use crate::net::progress::Progress;
use crate::rt::clock;
use crate::rt::future::boxed_cold;

/// A server that ends this many connections under one request has failed, even if each looked merely stale.
const MAX_STALE_CONNECTIONS: usize = 10;
/// How many of them it may end with an error.
const MAX_COMPLAINTS: u32 = 2;
/// How many new connections may refuse a request during an outage.
const MAX_REFUSALS_IN_OUTAGE: usize = 2;

/// How often a read is sent again to a proxy that has found its member unavailable. With one member of three down, a
/// proxy that chooses at random fails one read in a million.
pub const MAX_PROXY_REPEATS: u32 = 12;

/// The pause before a repeat is this much longer than the one before. The first has none.
const PROXY_PAUSE_STEP: Duration = Duration::from_millis(2);

/// How many connections a request tries in all. Other calls may take a connection's last stream first, which is no
/// fault of the server, so this limit is generous.
pub(super) const MAX_TRIES: usize = 100;

impl Sender<'_> {
    /// Takes the result of every request, to learn whether repeats help. In an outage they would only multiply the load.
    fn is_worth_repeating(&self, result: &CallResult, may_repeat: bool, repeats: u32) -> bool {
        let (is_unavailable, is_outage) = (is_unavailable_at_proxy(result), &self.connector.is_proxy_without_members);
        if is_outage.load(Ordering::Relaxed) {
            is_outage.store(is_unavailable || result.is_err(), Ordering::Relaxed);
            return is_unavailable && may_repeat && repeats == 0;
        }
        if is_unavailable && repeats == MAX_PROXY_REPEATS {
            is_outage.store(true, Ordering::Relaxed);
        }
        is_unavailable && may_repeat && repeats < MAX_PROXY_REPEATS
    }

    /// Whether a request may try another connection after so many new ones have refused it. Dead connections of the pool
    /// do not count, because they say nothing about an outage.
    fn is_worth_reconnecting(&self, refusals: usize) -> bool {
        let is_outage = &self.connector.is_proxy_without_members;
        if refusals >= MAX_STALE_CONNECTIONS {
            is_outage.store(true, Ordering::Relaxed);
        }
        refusals < MAX_REFUSALS_IN_OUTAGE || !is_outage.load(Ordering::Relaxed)
    }

    /// Sends a request and reads its single response message.
    pub async fn send_grpc(
        &self,
        request: &GrpcRequest,
        target: &Target,
        budget: &Budget,
        progress: &Progress,
    ) -> Result<Result<Bytes, Refusal>, Failure> {
        let started = clock::now();
        let is_upload = request.message.len() > MAX_SMALL_REQUEST;
        let (is_large, expects_large_response) =
            (is_upload || budget.expects_large_response, budget.expects_large_response);
        let failed = |error| failure(error, progress);
        progress.next_request();
        let mut _permit = None;
        if self.pool.is_bounded() {
            _permit = self.permit(&target.origin, target, budget, started).await.map_err(failed)?;
        }
        let (mut tries, mut stale_connections, mut proxy_repeats, mut overtakings) = (0, 0, 0, 0);
        let (mut complaints, mut refusals, mut pauses) = (0, 0, pauses::WAITER);
        let mut unchecked: Option<Box<Target>> = None;
        loop {
            let checked = unchecked.as_deref().unwrap_or(target);
            let channel = match self.pool.channels().find(&checked.origin, is_large) {
                Found::Channel(channel) if self.is_verified(&channel, checked) => channel,
                found => {
                    let opening = || self.verified_channel(found, is_large, checked, budget, started);
                    boxed_cold(opening).await.map_err(failed)?
                }
            };
            if budget.opened_by.is_some_and(|latest| channel.opened_at > latest) {
                return Ok(Err(new_connection_refusal()));
            }
            suspend_if_expired(budget.deadline).await;
            let (now, round_trip) = (clock::now(), channel.round_trip());
            progress.start_queued(now + round_trip + round_trip / 4);
            let time_left = budget.deadline.map(|deadline| deadline.saturating_duration_since(now));
            let uploaded_before = is_upload.then(|| channel.uploaded());
            let call = Call::start(
                channel,
                GrpcRequest { time_left, expects_large_response, ..request.clone() },
                self.max_body,
            );
            let mut tracked = TrackedCall { call, progress, has_head: false, received: 0, uploaded_before };
            if let Some(limit) = budget.header_limit(started)
                && within(Some(limit), tracked.wait(Until::Head)).await.is_err()
            {
                drop(tracked);
                return Err(failed(timeout(target, limit, started, "waiting for the answer")));
            }
            let result = tracked.response(request.is_streaming, self.max_body).await;
            self.pool.channels().on_call_ended();
            let may_repeat = request.effect == Effect::Read && !budget.has_next_endpoint;
            if self.is_worth_repeating(&result, may_repeat, proxy_repeats) {
                reach(Branch::ReadIsResentToProxy);
                drop(tracked);
                boxed_cold(|| clock::sleep(PROXY_PAUSE_STEP * proxy_repeats)).await;
                proxy_repeats += 1;
                continue;
            }
            let cause = match result {
                Ok(response) => {
                    match &response {
                        Ok(message) => self.learn_from_response(tracked.call.channel(), target, message),
                        // The member may be cut off from its cluster, and a balancer may give a new connection another one.
                        Err(refusal) if refusal.message.contains("request timed out") => {
                            tracked.call.channel().retire()
                        }
                        Err(_) => {}
                    }
                    // Any complete response ends this request. Later failures do not concern it.
                    progress.next_request();
                    return Ok(response);
                }
                Err(cause) => cause,
            };
            if cause.is_http_response() {
                // A new connection may reach another proxy.
                tracked.call.channel().retire();
            }
            // The only endpoint may be a balancer, whose next connection leads to another member.
            let is_cut = matches!(cause, ConnectionError::Socket(_)) && self.own_cluster.endpoint_count() == 1;
            if is_cut && may_repeat && stale_connections == 0 {
                stale_connections += 1;
                continue;
            }
            if tracked.has_head {
                if matches!(cause, ConnectionError::Socket(_)) {
                    // The response had begun, even if none of its frames was complete.
                    progress.set_received(tracked.received.max(1));
                }
                return Err(Failure::Unknown(self.explain_grpc_error(cause, target, "in the middle of the answer")));
            }
            let availability = tracked.call.channel().availability(is_large, clock::now());
            // A server may close each connection after a few requests. It works, and other calls were quicker.
            let was_overtaken = tracked.call.was_overtaken(&cause);
            overtakings += u32::from(was_overtaken);
            if was_overtaken
                && overtakings == 2
                && target.address_count() == 1
                && !self.own_cluster.identity().is_named()
            {
                // It may take only one, which would always be the check of its cluster. It has just passed that.
                unchecked = Some(Box::new(target.for_any_cluster()));
            }
            let is_stale = availability == Availability::Retired && !was_overtaken;
            stale_connections += usize::from(is_stale);
            refusals += usize::from(is_stale && tracked.call.is_first());
            tries += 1;
            // A server that names an error, such as ENHANCE_YOUR_CALM, is not helped by more connections.
            let has_complaint = tracked.call.with_connection(|connection, _| connection.has_complaint());
            complaints += u32::from(has_complaint);
            if !tracked.prepare_retry(request, &cause)
                || complaints > MAX_COMPLAINTS
                || !self.is_worth_reconnecting(refusals)
                || stale_connections >= MAX_STALE_CONNECTIONS
                || tries >= MAX_TRIES
            {
                return Err(failed(self.explain_grpc_error(cause, target, "before the answer")));
            }
            if has_complaint {
                boxed_cold(|| clock::sleep(pauses.next_pause())).await;
            }
        }
    }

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
                    error(Status::Io, format!("{origin}: the connection broke {phase}: {cause}{other}"))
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
            ConnectionError::HttpOnly => error(
                Status::ApiNotServed,
                format!(
                    "{origin} speaks HTTP and no gRPC, which etcd v3 is: give the endpoints of etcd's --listen-client-urls, \
                     and not those of --listen-client-http-urls"
                ),
            ),
            ConnectionError::Malformed(what) => error(
                Status::InvalidResponse,
                format!("{origin} does not answer in gRPC ({what}); is it an etcd client port?"),
            ),
            ConnectionError::HttpStatus(http_status) => {
                let advice = match http_status {
                    413 => "the request is too large for a proxy before etcd (client_max_body_size in nginx)",
                    _ => "is a proxy before etcd?",
                };
                let text = format!("{origin} answered HTTP {http_status} in place of gRPC; {advice}");
                let status =
                    if means_later_or_elsewhere(http_status) { Status::HttpStatus } else { Status::InvalidResponse };
                error(status, text).with_http_status(http_status)
            }
            ConnectionError::TooLarge => error(
                Status::TooLarge,
                format!("the answer of {} is {}", target.url(), over_limit_message(self.max_body)),
            ),
            ConnectionError::Failed(failed) => failed.at(&origin),
        }
    }
}

/// The result of a request that was not sent because of `Budget::opened_by`.
pub fn new_connection_refusal() -> Refusal {
    Refusal::new(Code::FAILED_PRECONDITION, "the request was not sent, because its connection is new")
}

/// Whether something before etcd has said "unavailable". It may send the next request to another member.
pub fn is_unavailable_at_proxy(result: &CallResult) -> bool {
    match result {
        Ok(Ok(_)) => false,
        Ok(Err(refusal)) => refusal.code == Code::UNAVAILABLE && !refusal.message.contains("etcdserver: "),
        // gRPC maps all but the first two to UNAVAILABLE.
        Err(error) => matches!(error, ConnectionError::HttpStatus(408 | 421 | 429 | 502..=504)),
    }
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
    has_head: bool,
    /// The bytes of the response so far.
    received: usize,
    /// `Channel::uploaded` before a large request.
    uploaded_before: Option<u64>,
}

impl TrackedCall<'_> {
    fn wait(&mut self, until: Until) -> impl Future<Output = ()> {
        std::future::poll_fn(move |context| {
            let polled = self.call.poll_until(context, &mut |stream: &Stream| {
                (self.has_head, self.received) = (stream.has_head, stream.body.len());
                stream.has_head && until == Until::Head
            });
            if self.has_head && polled.is_pending() {
                self.progress.set_received(self.received);
            } else if let Some(before) = self.uploaded_before {
                self.progress.set_uploaded(self.call.channel().uploaded().saturating_sub(before));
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

    /// Returns whether the request goes to the same server again, on another connection. A stale connection says
    /// nothing about the server's health. A request that may have been processed is sent again only if that is harmless.
    fn prepare_retry(mut self, request: &GrpcRequest, cause: &ConnectionError) -> bool {
        if !self.call.may_be_stale(cause) {
            return false;
        }
        if !self.call.close() {
            reach(Branch::UntakenRequestIsResent);
            return true;
        }
        let may_resend = request.effect.may_resend() && !self.progress.was_sent_before();
        let is_resent = may_resend && matches!(cause, ConnectionError::Socket(_) | ConnectionError::Silent(_));
        if is_resent {
            self.progress.start_resend();
        }
        is_resent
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
