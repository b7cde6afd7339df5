//! Asks for the current term on behalf of the renewals of one connection. One answer serves all renewals before it.

use std::pin::Pin;
use std::task::{Context, Poll};
use std::time::Duration;

use super::proof::{MAX_RESPONSE, Reply, TermQuery, term_of_sole_member};
use crate::net::grpc::call::CallResult;
use crate::net::grpc::error::ConnectionError;
use crate::net::grpc::request::GrpcRequest;
use crate::rt::clock;
use crate::rt::clock::Sleep;
use crate::rt::future::BoxFuture;
use crate::v3::endpoint_attempt::{AttemptError, Result};
use crate::v3::stream::Stream;
use crate::v3::wire::messages::ResponseHeader;
use crate::v3::{Api, refusal};

/// A proxy may have given a query to a member that has stopped, so another follows after at most this time.
const MAX_PATIENCE: Duration = Duration::from_secs(1);

pub const MAX_QUERIES: usize = 4;

#[derive(Default)]
pub struct Confirmer {
    query: TermQuery,
    /// Oldest first.
    running: Vec<Running>,
    /// How many renewals of the stream the latest answer serves, and its header.
    answer: (u64, ResponseHeader),
    next_query: Option<Sleep>,
    /// Whether `TermQuery::SoleMember` was sent, and has proven nothing.
    may_have_peers: bool,
}

struct Running {
    call: BoxFuture<'static, CallResult>,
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
                if !self.running.is_empty() && !std::mem::replace(&mut self.may_have_peers, true) {
                    self.start(stream, TermQuery::SoleMember, sent)?;
                }
                self.start(stream, self.query, sent)?;
                continue;
            }
            let mut running = self.running.iter_mut().enumerate();
            let ended = running.find_map(|(position, running)| match running.call.as_mut().poll(context) {
                Poll::Ready(result) => Some((position, running.query, running.renewals, result)),
                Poll::Pending => None,
            });
            let Some((position, query, renewals, result)) = ended else { return Poll::Pending };
            let Some(reply) = reply(api, stream, query, result)? else {
                self.running.remove(position);
                continue;
            };
            self.running.drain(..=position);
            self.next_query = None;
            self.may_have_peers &= query != TermQuery::SoleMember;
            match reply {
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
        let timer = || clock::sleep_until(clock::now() + patience.min(MAX_PATIENCE));
        Pin::new(self.next_query.get_or_insert_with(timer)).poll(context).is_ready()
    }

    fn start(&mut self, stream: &Stream, query: TermQuery, renewals: u64) -> Result<()> {
        if self.running.len() == MAX_QUERIES {
            // The oldest stays, because it is answered first if the cluster is slow.
            self.running.remove(1);
        }
        let (method, message) = query.request()?;
        let token = stream.login.as_ref().and_then(|login| login.token()).cloned();
        let request = GrpcRequest { needs_leader: true, ..GrpcRequest::read(method, message, token) };
        self.running.push(Running { call: stream.ask(request, MAX_RESPONSE), query, renewals });
        self.next_query = None;
        Ok(())
    }
}

/// Returns None if the result says nothing.
fn reply(api: &Api, stream: &Stream, query: TermQuery, result: CallResult) -> Result<Option<Reply>> {
    if query == TermQuery::SoleMember {
        return Ok(result.ok().and_then(|response| term_of_sole_member(response.ok()?)).map(Reply::Current));
    }
    // A proxy may let only some of etcd's services through.
    if let (Err(ConnectionError::HttpOnly { .. } | ConnectionError::HttpStatus(403)), Some(next)) =
        (&result, query.next())
    {
        return Ok(Some(Reply::Ask(next)));
    }
    match result.map_err(|error| stream.explain(api, error))?.map_err(refusal::restore_code) {
        Ok(response) => query.on_response(&stream.target.url(), response).map(Some),
        Err(refused) if stream.login.as_ref().is_some_and(|login| login.is_outdated(&refused)) => {
            Err(AttemptError::Refused(refused))
        }
        Err(refused) => query.on_refusal(refused).map(Some),
    }
}
