//! One keep-alive stream, and the renewals that wait on it for their answer and its proof. The proof is a question for
//! the current term on the same connection, whose answer serves all renewals before it.

use std::collections::VecDeque;
use std::pin::{Pin, pin};
use std::sync::Arc;
use std::task::{Context, Poll, ready};
use std::time::Duration;

use super::call::ttl;
use super::proof;
use super::proof::{MAX_RESPONSE, Reply, TermQuery};
use super::registry::Lease;
use crate::cluster::endpoint::Endpoint;
use crate::common::error::Error;
use crate::common::status::Status;
use crate::net::deadline::Budget;
use crate::net::grpc::call::{Call, CallResult, Next};
use crate::net::grpc::error::ConnectionError;
use crate::net::grpc::request::GrpcRequest;
use crate::net::grpc::status::Refusal;
use crate::net::progress::Progress;
use crate::rt::clock;
use crate::rt::clock::Sleep;
use crate::types::lease::Term;
use crate::v3::endpoint_attempt::{AttemptError, EndpointAttempt, Result};
use crate::v3::login::Login;
use crate::v3::stream::{Purpose, Stream};
use crate::v3::wire::messages::{LeaseKeepAliveRequest, LeaseKeepAliveResponse, ResponseHeader};
use crate::v3::wire::{decode, method};
use crate::v3::{Api, refusal};

/// etcd's response has fewer than a hundred bytes.
const MAX_RENEWAL_RESPONSE: usize = 64 << 10;

const PURPOSE: Purpose = Purpose {
    method: method::LEASE_KEEP_ALIVE,
    needs_leader: true,
    max_response: MAX_RENEWAL_RESPONSE,
    phase: "while renewing leases",
};

pub struct Renewals {
    pub grpc: Stream,
    /// How many renewals were sent.
    sent: u64,
    /// Oldest first.
    unanswered: VecDeque<Renewal>,
    /// In the order of their answers, each with its TTL and header.
    unproven: VecDeque<(Renewal, Duration, ResponseHeader)>,
    confirmer: Confirmer,
    /// Why the member has ended the stream. The renewals that it has answered before can still be proven.
    refusal: Option<Refusal>,
}

struct Renewal {
    lease: Arc<Lease>,
    number: u64,
    sent_at: Duration,
}

impl Renewal {
    fn into_term(self, ttl: Duration) -> (Arc<Lease>, Term) {
        let term = Term { id: self.lease.id, ttl, sent_at: self.sent_at };
        (self.lease, term)
    }
}

impl Renewals {
    /// `outdated` is a login that a member has just rejected.
    pub async fn open(api: Api, endpoint: Arc<Endpoint>, outdated: Option<Arc<Login>>) -> Result<Renewals> {
        let (credentials, connect_timeout) = (api.cluster().credentials_at(&endpoint), api.config().connect_timeout);
        let credentials = credentials.as_ref();
        let budget = Budget { connect_timeout, may_resend: true, ..Budget::default() };
        let progress = Progress::default();
        let attempt =
            EndpointAttempt { api: &api, endpoint: &endpoint, credentials, budget: &budget, progress: &progress };
        let grpc = Stream::open(&attempt, PURPOSE, outdated.as_ref()).await?;
        let (unanswered, unproven, confirmer) = Default::default();
        Ok(Renewals { grpc, sent: 0, unanswered, unproven, confirmer, refusal: None })
    }

    /// Queues a renewal, which the next `poll_answer` sends. Returns false if the stream has ended or memory is short.
    pub fn send(&mut self, lease: &Arc<Lease>) -> bool {
        let is_queued = self.refusal.is_none() && self.grpc.send(&LeaseKeepAliveRequest { id: lease.id }).is_ok();
        if is_queued {
            self.sent += 1;
            self.unanswered.push_back(Renewal { lease: lease.clone(), number: self.sent, sent_at: clock::uptime() });
        }
        is_queued
    }

    /// The lease that the member is working on.
    pub fn oldest_unanswered(&self) -> Option<&Arc<Lease>> {
        self.unanswered.front().map(|renewal| &renewal.lease)
    }

    /// The uptime since which the connection has owed something and sent no bytes.
    pub fn silent_since(&self) -> Option<Duration> {
        let oldest = self.unproven.front().map(|(renewal, ..)| renewal).or(self.unanswered.front())?;
        Some(oldest.sent_at.max(clock::uptime().saturating_sub(clock::since(self.grpc.heard_at()))))
    }

    /// Waits for a renewal that is answered and proven. A TTL of zero means that the lease is gone.
    pub fn poll_answer(&mut self, api: &Api, context: &mut Context<'_>) -> Poll<Result<(Arc<Lease>, Term)>> {
        loop {
            if let Some(current) = self.unproven.front().and_then(|first| self.confirmer.term_after(first.0.number))
                && let Some((renewal, ttl, header)) = self.unproven.pop_front()
            {
                return Poll::Ready(match proof::is_proven(&header, current) {
                    true => Ok(renewal.into_term(ttl)),
                    false => Err(proof::unproven(&self.grpc.target.url())),
                });
            }
            if let Some(refusal) = self.refusal.take_if(|_| self.unproven.is_empty()) {
                return Poll::Ready(Err(AttemptError::Refused(refusal)));
            }
            let next = if self.refusal.is_none() { pin!(self.grpc.next()).poll(context) } else { Poll::Pending };
            let Poll::Ready(next) = next else {
                let patience = self.unproven.front().map(|(_, ttl, _)| *ttl / 15);
                ready!(self.confirmer.poll(api, &self.grpc, self.sent, patience, context))?;
                continue;
            };
            let response = match self.response(api, next) {
                Err(AttemptError::Refused(refusal)) => {
                    self.refusal = Some(refusal);
                    continue;
                }
                response => response?,
            };
            // etcd answers in order, but its grpc-proxy does not.
            let position = self.unanswered.iter().position(|renewal| renewal.lease.id == response.id);
            match position.and_then(|position| self.unanswered.remove(position)) {
                Some(renewal) if response.ttl <= 0 => return Poll::Ready(Ok(renewal.into_term(Duration::ZERO))),
                Some(renewal) => {
                    self.unproven.push_back((renewal, ttl(response.ttl), response.header.unwrap_or_default()));
                }
                // An answer without a request does not say from when its TTL counts.
                None => {
                    context.waker().wake_by_ref();
                    return Poll::Pending;
                }
            }
        }
    }

    fn response(&self, api: &Api, next: std::result::Result<Next, ConnectionError>) -> Result<LeaseKeepAliveResponse> {
        let broken = |error| self.grpc.explain(api, error);
        let message = match next.map_err(broken)? {
            Next::Message(message) => message,
            Next::End(Err(refused)) => return Err(AttemptError::Refused(refusal::restore_code(refused))),
            Next::End(Ok(())) => {
                return Err(Error::new(Status::Io, format!("{} has ended the stream", self.grpc.target.url())).into());
            }
        };
        let response = decode::read::<LeaseKeepAliveResponse>(message, MAX_RENEWAL_RESPONSE)
            .map_err(|_| broken(ConnectionError::Malformed("a renewal that cannot be decoded".to_owned())))?;
        Ok(response)
    }
}

/// A proxy may have given a query to a member that has stopped, so another follows after at most this time.
const MAX_PATIENCE: Duration = Duration::from_secs(1);

const MAX_QUERIES: usize = 4;

#[derive(Default)]
pub struct Confirmer {
    query: TermQuery,
    /// Oldest first.
    running: Vec<Running>,
    /// How many renewals of the stream the latest answer serves, and its header.
    answer: (u64, ResponseHeader),
    next_query: Option<Sleep>,
}

struct Running {
    call: Call,
    query: TermQuery,
    /// How many renewals had been sent before it.
    renewals: u64,
}

impl Confirmer {
    /// The current term at some time after the renewal with this number was sent. They count from 1.
    pub fn term_after(&self, renewal: u64) -> Option<&ResponseHeader> {
        (renewal <= self.answer.0).then_some(&self.answer.1)
    }

    /// Is ready when `term_after` knows more. `sent` counts the renewals. `patience` is set while an answered renewal
    /// waits, and says how long it can.
    pub fn poll(
        &mut self,
        api: &Api,
        stream: &Stream,
        sent: u64,
        patience: Option<Duration>,
        context: &mut Context<'_>,
    ) -> Poll<Result<()>> {
        loop {
            if sent > self.answer.0 && (self.running.is_empty() || self.is_overdue(patience, context)) {
                self.start(stream, sent)?;
                continue;
            }
            let mut running = self.running.iter_mut().enumerate();
            let ended = running.find_map(|(position, running)| match running.call.poll_response(context) {
                Poll::Ready(result) => Some((position, running.query, running.renewals, result)),
                Poll::Pending => None,
            });
            let Some((position, query, renewals, result)) = ended else { return Poll::Pending };
            self.running.drain(..=position);
            self.next_query = None;
            match reply(api, stream, query, result)? {
                Reply::Ask(next) => self.query = next,
                Reply::Current(header) => {
                    self.answer = (renewals, header);
                    return Poll::Ready(Ok(()));
                }
            }
        }
    }

    fn is_overdue(&mut self, patience: Option<Duration>, context: &mut Context<'_>) -> bool {
        let Some(patience) = patience else { return false };
        let timer = || clock::sleep_until(clock::read() + patience.min(MAX_PATIENCE));
        Pin::new(self.next_query.get_or_insert_with(timer)).poll(context).is_ready()
    }

    fn start(&mut self, stream: &Stream, renewals: u64) -> Result<()> {
        if self.running.len() == MAX_QUERIES {
            // The oldest stays, because it is answered first if the cluster is slow.
            self.running.remove(1);
        }
        let (method, message) = self.query.request()?;
        let token = stream.login.as_ref().and_then(|login| login.token()).cloned();
        let request = GrpcRequest { needs_leader: true, ..GrpcRequest::read(method, message, token) };
        self.running.push(Running { call: stream.start_call(request, MAX_RESPONSE), query: self.query, renewals });
        self.next_query = None;
        Ok(())
    }
}

fn reply(api: &Api, stream: &Stream, query: TermQuery, result: CallResult) -> Result<Reply> {
    // A proxy may let only some of etcd's services through.
    if let (Err(ConnectionError::HttpOnly | ConnectionError::HttpStatus(403)), Some(next)) = (&result, query.next()) {
        return Ok(Reply::Ask(next));
    }
    match result.map_err(|error| stream.explain(api, error))?.map_err(refusal::restore_code) {
        Ok(response) => query.on_response(&stream.target.url(), response),
        Err(refused) if stream.login.as_ref().is_some_and(|login| login.is_outdated(&refused)) => {
            Err(AttemptError::Refused(refused))
        }
        Err(refused) => query.on_refusal(refused),
    }
}
