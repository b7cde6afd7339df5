//! The renewals on one connection, which wait for their answer and then for its proof.
//!
//! A member handles the renewals of one stream one at a time, and a follower needs a round trip to its leader for each. So
//! a stream gets only a few at once, and further streams are opened when the others wait too long.

use std::collections::VecDeque;
use std::pin::pin;
use std::sync::Arc;
use std::task::{Context, Poll, ready};
use std::time::Duration;

use super::call::ttl;
use super::confirmer::{Confirmer, MAX_QUERIES};
use super::proof;
use super::registry::Lease;
use crate::cluster::endpoint::Endpoint;
use crate::common::error::Error;
use crate::common::status::Status;
use crate::net::deadline::Budget;
use crate::net::grpc::call::Next;
use crate::net::grpc::error::ConnectionError;
use crate::net::grpc::status::Refusal;
use crate::rt::clock;
use crate::rt::future::BoxFuture;
use crate::types::lease::Term;
use crate::v3::endpoint_attempt::{AttemptError, Result};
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

/// How many renewals a stream gets at once, while further streams can be had.
const MAX_UNANSWERED: usize = 16;
/// With 20 ms from a follower to its leader and back, so many streams renew 3,200 leases a second.
const MAX_STREAMS: usize = 64;

type Renewed = (Arc<Lease>, Term);

pub struct Renewals {
    first: KeepAliveStream,
    more: Vec<KeepAliveStream>,
    outdated: BoxFuture<'static, ()>,
    /// How many renewals were queued.
    sent: u64,
    /// Those that wait for room on a stream, oldest first.
    queued: VecDeque<Renewal>,
    /// In the order of their answers, each with its TTL and header.
    unproven: VecDeque<(Renewal, Duration, ResponseHeader)>,
    confirmer: Confirmer,
    /// Why the member has ended the stream. The renewals that it has answered before can still be proven.
    refusal: Option<Refusal>,
    /// The lease that the member was working on then.
    pub refused: Option<Arc<Lease>>,
}

struct KeepAliveStream {
    grpc: Stream,
    /// Oldest first.
    unanswered: VecDeque<Renewal>,
}

struct Renewal {
    lease: Arc<Lease>,
    number: u64,
    /// When it was queued, from which its TTL counts.
    sent_at: Duration,
    is_repeat: bool,
}

impl Renewal {
    fn into_term(self, ttl: Duration) -> Renewed {
        let term = Term { id: self.lease.id, ttl, sent_at: self.sent_at };
        (self.lease, term)
    }
}

impl Renewals {
    /// `outdated` is a login with which a member has just refused renewals.
    pub async fn open(api: Api, endpoint: Arc<Endpoint>, outdated: Option<Arc<Login>>) -> Result<Renewals> {
        let budget = Budget { connect_timeout: api.config().connect_timeout, may_resend: true, ..Budget::default() };
        let member = api.at_member(&endpoint, budget);
        let attempt = member.attempt();
        attempt.login(outdated.as_ref()).await?;
        let grpc = Stream::open(&attempt, PURPOSE).await?;
        // Renewals reveal nothing, so a former user keeps making them until etcd refuses one.
        let outdated = grpc.until_outdated(&api, false);
        let (unanswered, more, queued, unproven, confirmer) = Default::default();
        Ok(Renewals {
            first: KeepAliveStream { grpc, unanswered },
            more,
            outdated,
            sent: 0,
            queued,
            unproven,
            confirmer,
            refusal: None,
            refused: None,
        })
    }

    pub fn grpc(&self) -> &Stream {
        &self.first.grpc
    }

    /// Queues a renewal, which the next `poll_answer` sends. Returns false if the stream has ended.
    pub fn send(&mut self, lease: &Arc<Lease>) -> bool {
        self.refusal.is_none().then(|| self.queue(lease.clone(), false)).is_some()
    }

    fn queue(&mut self, lease: Arc<Lease>, is_repeat: bool) {
        self.sent += 1;
        self.queued.push_back(Renewal { lease, number: self.sent, sent_at: clock::uptime(), is_repeat });
    }

    pub fn has_renewed(&self) -> bool {
        self.confirmer.term_after(1).is_some()
    }

    /// When the oldest renewal was queued that still waits.
    pub fn waiting_since(&self) -> Option<Duration> {
        let unanswered = self.more.iter().chain([&self.first]).map(|stream| stream.unanswered.front());
        let others = [self.queued.front(), self.unproven.front().map(|(renewal, ..)| renewal)];
        unanswered.chain(others).flatten().map(|renewal| renewal.sent_at).min()
    }

    /// The uptime since which the connection has owed something and sent no bytes.
    pub fn silent_since(&self) -> Option<Duration> {
        Some(self.waiting_since()?.max(clock::uptime().saturating_sub(clock::since(self.grpc().heard_at()))))
    }

    /// Waits for a renewal that is answered and proven. A TTL of zero means that the lease is gone. Returns None when the
    /// renewals have to move to another connection, although nothing has failed.
    pub fn poll_answer(&mut self, api: &Api, context: &mut Context<'_>) -> Poll<Result<Option<Renewed>>> {
        if self.outdated.as_mut().poll(context).is_ready() {
            return Poll::Ready(Ok(None));
        }
        loop {
            if let Some(proven) = self.take_proven()? {
                return Poll::Ready(Ok(Some(proven)));
            }
            if let Some(refusal) = self.refusal.take_if(|_| self.unproven.is_empty()) {
                return Poll::Ready(Err(AttemptError::Refused(refusal)));
            }
            self.fill_streams().map_err(|error| self.grpc().explain(api, error))?;
            match self.poll_streams(api, context) {
                Poll::Ready(Ok((renewal, response))) if response.ttl <= 0 => {
                    return Poll::Ready(Ok(Some(renewal.into_term(Duration::ZERO))));
                }
                Poll::Ready(Ok((renewal, response))) => {
                    let ttl = ttl(response.ttl);
                    if !self.queued.is_empty() && clock::uptime() > renewal.sent_at + ttl / 100 && self.can_add_stream()
                    {
                        self.more.push(KeepAliveStream { grpc: self.grpc().sibling(), unanswered: VecDeque::new() });
                    }
                    self.unproven.push_back((renewal, ttl, response.header.unwrap_or_default()));
                }
                Poll::Ready(Err(AttemptError::Refused(refusal))) => {
                    self.refusal = Some(refusal);
                    self.more.iter_mut().chain([&mut self.first]).for_each(|stream| stream.grpc.close());
                }
                Poll::Ready(Err(failure)) => return Poll::Ready(Err(failure)),
                Poll::Pending
                    if (self.grpc().channel().is_going_away() || self.grpc().should_move())
                        && self.waiting_since().is_none() =>
                {
                    return Poll::Ready(Ok(None));
                }
                Poll::Pending => {
                    let patience = self.unproven.front().map(|(_, ttl, _)| *ttl / 15);
                    ready!(self.confirmer.poll(api, &self.first.grpc, self.sent, patience, context))?;
                }
            }
        }
    }

    fn take_proven(&mut self) -> Result<Option<Renewed>> {
        while let Some(current) = self.unproven.front().and_then(|first| self.confirmer.term_after(first.0.number))
            && let Some((renewal, ttl, header)) = self.unproven.pop_front()
        {
            match proof::is_proven(&header, current) {
                true => return Ok(Some(renewal.into_term(ttl))),
                // An election can come between a renewal and its proof, which says nothing against the member.
                false if !renewal.is_repeat => self.queue(renewal.lease, true),
                false => return Err(proof::unproven(&self.grpc().target.url())),
            }
        }
        Ok(None)
    }

    fn can_add_stream(&self) -> bool {
        self.more.len() + 1 < MAX_STREAMS && self.grpc().channel().free_streams() > MAX_QUERIES
    }

    fn fill_streams(&mut self) -> std::result::Result<(), ConnectionError> {
        let room = if self.can_add_stream() { MAX_UNANSWERED } else { usize::MAX };
        while let Some(stream) =
            [&mut self.first].into_iter().chain(&mut self.more).min_by_key(|stream| stream.unanswered.len())
            && stream.unanswered.len() < room
            && let Some(renewal) = self.queued.pop_front()
        {
            stream.grpc.send(&LeaseKeepAliveRequest { id: renewal.lease.id })?;
            stream.unanswered.push_back(renewal);
        }
        Ok(())
    }

    fn poll_streams(
        &mut self,
        api: &Api,
        context: &mut Context<'_>,
    ) -> Poll<Result<(Renewal, LeaseKeepAliveResponse)>> {
        for stream in [&mut self.first].into_iter().chain(&mut self.more).filter(|_| self.refusal.is_none()) {
            if let Poll::Ready(answer) = stream.poll(api, context) {
                self.refused =
                    stream.unanswered.front().filter(|_| answer.is_err()).map(|renewal| renewal.lease.clone());
                return Poll::Ready(answer);
            }
        }
        Poll::Pending
    }
}

impl KeepAliveStream {
    fn poll(&mut self, api: &Api, context: &mut Context<'_>) -> Poll<Result<(Renewal, LeaseKeepAliveResponse)>> {
        let next = ready!(pin!(self.grpc.next()).poll(context));
        let response = self.response(api, next)?;
        // etcd answers in order, but its grpc-proxy does not.
        let position = self.unanswered.iter().position(|renewal| renewal.lease.id == response.id);
        match position.and_then(|position| self.unanswered.remove(position)) {
            Some(renewal) => Poll::Ready(Ok((renewal, response))),
            // An answer without a request does not say from when its TTL counts.
            None => {
                context.waker().wake_by_ref();
                Poll::Pending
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
