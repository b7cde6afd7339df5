//! One keep-alive stream, on a connection of its own so that large calls do not delay a renewal.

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
use crate::net::cluster_id::ClusterId;
use crate::net::deadline::Budget;
use crate::net::exchange::within;
use crate::net::grpc::call::Call;
use crate::net::grpc::channel::{Channel, Sharing};
use crate::net::grpc::error::ConnectionError;
use crate::net::grpc::message::{MessageBuffer, encode};
use crate::net::grpc::request::GrpcRequest;
use crate::net::grpc::streaming::Next;
use crate::net::http_errors::timeout;
use crate::net::message::Target;
use crate::net::progress::Progress;
use crate::rt::clock;
use crate::types::lease::Term;
use crate::v3::endpoint_session::{EndpointSession, Interrupted, Result, grpc_target};
use crate::v3::login::Login;
use crate::v3::messages::{LeaseKeepAliveRequest, LeaseKeepAliveResponse};
use crate::v3::{Api, decode, method, refusal};

/// etcd's response has fewer than a hundred bytes.
const MAX_RESPONSE: usize = 64 << 10;

pub struct Stream {
    channel: Arc<Channel>,
    target: Target,
    /// The login is fixed for the life of the stream.
    pub login: Option<Arc<Login>>,
    /// Starts with the first renewal.
    call: Option<Call>,
    incoming: MessageBuffer,
    /// The renewals with the times at which they were sent, oldest first.
    unanswered: VecDeque<(Arc<Lease>, Duration)>,
}

impl Stream {
    /// `outdated` is a login that a member has just rejected.
    pub async fn open(api: Api, endpoint: Arc<Endpoint>, outdated: Option<Arc<Login>>) -> Result<Stream> {
        let (credentials, connect_timeout) = (api.config().credentials_at(&endpoint), api.config().connect_timeout);
        let budget =
            Budget { deadline: None, share_end: None, header_timeout: None, connect_timeout, may_resend: true };
        let progress = Progress::default();
        let session =
            EndpointSession { api: &api, endpoint: &endpoint, credentials, budget: &budget, progress: &progress };
        let login = session.login(outdated.as_ref()).await?;

        let (target, started) = (grpc_target(&endpoint, method::LEASE_KEEP_ALIVE), clock::read());
        let limit = budget.connect_limit(started, started);
        let connecting =
            Box::pin(api.cluster().connector.connect_grpc(&target, limit.map(|limit| limit.at), Sharing::OneTask));
        let channel =
            within(limit, connecting).await.map_err(|limit| timeout(&target, limit, started, "connecting"))??;
        Ok(Stream {
            channel,
            target,
            login,
            call: None,
            incoming: MessageBuffer::default(),
            unanswered: VecDeque::new(),
        })
    }

    /// Queues a renewal, which the next `poll_answer` sends. Returns false if there is no memory for it.
    pub fn send(&mut self, lease: &Arc<Lease>) -> bool {
        let Ok(message) = encode(&LeaseKeepAliveRequest { id: lease.id }) else { return false };
        self.unanswered.push_back((lease.clone(), clock::uptime()));
        match &self.call {
            Some(call) => call.send_message(message),
            None => {
                let token = self.login.as_ref().and_then(|login| login.token()).cloned();
                let request = GrpcRequest::read(method::LEASE_KEEP_ALIVE, message, token);
                let request = GrpcRequest { is_streaming: true, needs_leader: true, ..request };
                self.call = Some(Call::start(self.channel.clone(), request, MAX_RESPONSE));
            }
        }
        true
    }

    /// The lease that the member is working on.
    pub fn oldest_unanswered(&self) -> Option<&Arc<Lease>> {
        self.unanswered.front().map(|(lease, _)| lease)
    }

    /// Waits for the answer to a renewal. A TTL of zero means that the lease is gone.
    pub fn poll_answer(&mut self, api: &Api, context: &mut Context<'_>) -> Poll<Result<(Arc<Lease>, Term)>> {
        let Some(call) = &mut self.call else { return Poll::Pending };
        let next = ready!(pin!(call.next(&mut self.incoming, MAX_RESPONSE)).poll(context));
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
        let broken = |error| api.caller.session().explain_grpc_error(error, &self.target, "while renewing leases");
        let message = match next.map_err(broken)? {
            Next::Message(message) => message,
            Next::End(Err(refused)) => return Err(Interrupted::Refused(refusal::restore_code(refused))),
            Next::End(Ok(())) => {
                return Err(Error::new(Status::Io, format!("{} has ended the stream", self.target.url())).into());
            }
        };
        let response = decode::read::<LeaseKeepAliveResponse>(message, MAX_RESPONSE)
            .map_err(|_| broken(ConnectionError::Malformed("a renewal that cannot be decoded".to_owned())))?;
        if let Some(cluster) = self.target.cluster {
            cluster
                .verify(response.header.and_then(|header| ClusterId::new(header.cluster_id)), &self.target.origin)?;
        }
        Ok(response)
    }
}
