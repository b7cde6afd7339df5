//! One keep-alive stream, and the renewals that wait for an answer on it.

use std::collections::VecDeque;
use std::pin::pin;
use std::sync::Arc;
use std::task::{Context, Poll, ready};
use std::time::Duration;

use super::call::ttl;
use super::registry::Lease;
use crate::cluster::endpoint::Endpoint;
use crate::common::error::Error;
use crate::common::status::Status;
use crate::net::deadline::Budget;
use crate::net::grpc::error::ConnectionError;
use crate::net::grpc::streaming::Next;
use crate::net::progress::Progress;
use crate::rt::clock;
use crate::types::lease::Term;
use crate::v3::endpoint_session::{EndpointSession, Interrupted, Result};
use crate::v3::login::Login;
use crate::v3::messages::{LeaseKeepAliveRequest, LeaseKeepAliveResponse};
use crate::v3::stream::{Purpose, Stream};
use crate::v3::{Api, decode, method, refusal};

/// etcd's response has fewer than a hundred bytes.
const MAX_RESPONSE: usize = 64 << 10;

const PURPOSE: Purpose = Purpose {
    method: method::LEASE_KEEP_ALIVE,
    needs_leader: true,
    max_response: MAX_RESPONSE,
    phase: "while renewing leases",
};

pub struct Renewals {
    pub grpc: Stream,
    /// The renewals with the times at which they were sent, oldest first.
    unanswered: VecDeque<(Arc<Lease>, Duration)>,
}

impl Renewals {
    /// `outdated` is a login that a member has just rejected.
    pub async fn open(api: Api, endpoint: Arc<Endpoint>, outdated: Option<Arc<Login>>) -> Result<Renewals> {
        let (credentials, connect_timeout) = (api.config().credentials_at(&endpoint), api.config().connect_timeout);
        let budget = Budget { connect_timeout, may_resend: true, ..Budget::default() };
        let progress = Progress::default();
        let session =
            EndpointSession { api: &api, endpoint: &endpoint, credentials, budget: &budget, progress: &progress };
        let grpc = Stream::open(&session, PURPOSE, outdated.as_ref()).await?;
        Ok(Renewals { grpc, unanswered: VecDeque::new() })
    }

    /// Queues a renewal, which the next `poll_answer` sends. Returns false if there is no memory for it.
    pub fn send(&mut self, lease: &Arc<Lease>) -> bool {
        let is_queued = self.grpc.send(&LeaseKeepAliveRequest { id: lease.id }).is_ok();
        if is_queued {
            self.unanswered.push_back((lease.clone(), clock::uptime()));
        }
        is_queued
    }

    /// The lease that the member is working on.
    pub fn oldest_unanswered(&self) -> Option<&Arc<Lease>> {
        self.unanswered.front().map(|(lease, _)| lease)
    }

    /// Waits for the answer to a renewal. A TTL of zero means that the lease is gone.
    pub fn poll_answer(&mut self, api: &Api, context: &mut Context<'_>) -> Poll<Result<(Arc<Lease>, Term)>> {
        let next = ready!(pin!(self.grpc.next()).poll(context));
        let response = self.response(api, next)?;
        // etcd answers in order, but its grpc-proxy does not.
        let position = self.unanswered.iter().position(|(lease, _)| lease.id == response.id);
        match position.and_then(|position| self.unanswered.remove(position)) {
            Some((lease, sent_at)) => {
                Poll::Ready(Ok((lease, Term { id: response.id, ttl: ttl(response.ttl), sent_at })))
            }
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
            Next::End(Err(refused)) => return Err(Interrupted::Refused(refusal::restore_code(refused))),
            Next::End(Ok(())) => {
                return Err(Error::new(Status::Io, format!("{} has ended the stream", self.grpc.target.url())).into());
            }
        };
        let response = decode::read::<LeaseKeepAliveResponse>(message, MAX_RESPONSE)
            .map_err(|_| broken(ConnectionError::Malformed("a renewal that cannot be decoded".to_owned())))?;
        Ok(response)
    }
}
