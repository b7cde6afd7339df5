//! Opens the watch stream at one endpoint.

use std::pin::pin;
use std::sync::{Arc, OnceLock};
use std::task::Poll;
use std::time::Duration;

use bytes::Bytes;

use super::requests;
use super::requests::MIN_RESPONSE_LIMIT;
use super::serving::{STABLE_AFTER, response_timeout};
use super::unanswered::{FIRST_ID, NO_WATCH_ID};
use crate::cluster::attempt::{Attempt, Failed};
use crate::cluster::endpoint::Endpoint;
use crate::common::error::Error;
use crate::common::status::Status;
use crate::net::deadline::Budget;
use crate::net::grpc::call::Call;
use crate::net::grpc::error::ConnectionError;
use crate::net::grpc::status::{Code, Refusal};
use crate::net::grpc::streaming::Next;
use crate::net::progress::Progress;
use crate::rt::clock;
use crate::v3::endpoint_session::{EndpointSession, Interrupted};
use crate::v3::login::{Login, held_refusal};
use crate::v3::messages::{WatchRequest, WatchResponse};
use crate::v3::stream::{Purpose, Stream};
use crate::v3::{Api, decode, method, one_member, refusal};

/// A stream on which the member has responded.
pub struct OpenStream {
    pub grpc: Stream,
    /// A key for probes. The user may watch it, unless the user may watch nothing.
    pub key: Bytes,
    /// Whether the server gave a watch the requested id.
    pub uses_requested_ids: bool,
}

impl OpenStream {
    pub fn send(&mut self, request: &WatchRequest) -> Result<(), ConnectionError> {
        self.grpc.send(request)
    }

    /// Queues a quorum read on the stream's own connection, so that the result applies to it and its server.
    pub fn start_quorum_read(&self) -> Result<Call, Error> {
        let request = one_member::probe_request(false, self.grpc.login.as_deref())?;
        Ok(self.grpc.start_call(request, MIN_RESPONSE_LIMIT))
    }
}

pub struct StreamAttempt<'a> {
    pub api: &'a Api,
    /// The shortest idle timeout of the waiting watchers.
    pub idle_timeout: Option<Duration>,
    /// The key of one of the waiting watchers.
    pub key: &'a Bytes,
    /// A login that a member has just rejected.
    pub outdated: Option<&'a Arc<Login>>,
    /// Set if etcd refuses the login.
    pub login_refusal: &'a OnceLock<Refusal>,
}

impl Attempt for StreamAttempt<'_> {
    type Response = OpenStream;

    async fn run(&self, endpoint: &Endpoint, budget: &Budget, progress: &Progress) -> Result<OpenStream, Failed> {
        let credentials = self.api.config().credentials_at(endpoint);
        let session = EndpointSession { api: self.api, endpoint, credentials, budget, progress };
        let max_response = self.api.config().max_body.max(MIN_RESPONSE_LIMIT);
        let purpose =
            Purpose { method: method::WATCH, needs_leader: true, max_response, phase: "in the middle of a watch" };
        let mut outdated = self.outdated.cloned();
        loop {
            let opened = Stream::open(&session, purpose, outdated.as_ref()).await;
            let stream = opened.map_err(|interrupted| self.not_opened(interrupted, endpoint))?;
            let login = stream.login.clone();
            let mut starting = pin!(self.start_stream(stream, endpoint));
            let mut timer = pin!(self.response_timer());
            let opened = std::future::poll_fn(|context| match starting.as_mut().poll(context) {
                Poll::Pending => timer.as_mut().poll(context).map(|waited| Err(self.timed_out(endpoint, waited))),
                ready => ready,
            });
            match opened.await? {
                Some(open) => return Ok(open),
                None => outdated = login,
            }
        }
    }
}

impl StreamAttempt<'_> {
    /// Completes when a reachable member should have responded, and returns the time allowed. That is as long as on v2,
    /// where a watch checks its member after a short delay. A watcher added meanwhile may shorten it.
    async fn response_timer(&self) -> Duration {
        let started = clock::read();
        loop {
            let shortest =
                [self.idle_timeout, self.api.state.watches.shortest_idle_timeout()].into_iter().flatten().min();
            let time_limit = response_timeout(shortest).saturating_add(STABLE_AFTER);
            let left = time_limit.saturating_sub(clock::since(clock::wait_start(started)));
            if clock::timeout(left, self.api.state.watches.changed()).await.is_err() {
                return time_limit;
            }
        }
    }

    /// A login that one endpoint refuses is not tried at another.
    fn not_opened(&self, interrupted: Interrupted, endpoint: &Endpoint) -> Failed {
        match interrupted {
            Interrupted::Failed(failed) => failed,
            Interrupted::Answered(error) => Failed::Final(error),
            Interrupted::Refused(refused) | Interrupted::MaybeApplied(refused) => {
                let refused = self.login_refusal.get_or_init(|| refused).clone();
                Failed::Final(refusal::refused(refused, endpoint, Status::Api))
            }
        }
    }

    fn timed_out(&self, endpoint: &Endpoint, waited: Duration) -> Failed {
        let text = format!("{}: no answer to a watch after {} ms", endpoint.url(), waited.as_millis());
        Failed::Unknown(Error::new(Status::Timeout, text).at(endpoint.url()))
    }

    /// Starts the stream with a probe watch, because etcd sends nothing until it has a response. Returns None if the
    /// member no longer accepts the login.
    async fn start_stream(&self, mut stream: Stream, endpoint: &Endpoint) -> Result<Option<OpenStream>, Failed> {
        let broken = |stream: &Stream, error| Failed::Unknown(stream.explain(self.api, error));
        let malformed = |stream: &Stream, what: &str| broken(stream, ConnectionError::Malformed(what.to_owned()));
        stream.send(&requests::probe(FIRST_ID, self.key.clone())).map_err(|error| broken(&stream, error))?;
        let message = match stream.next().await.map_err(|error| broken(&stream, error))? {
            Next::Message(message) => message,
            Next::End(Err(refused)) if refused == held_refusal() => return Ok(None),
            Next::End(Err(refused)) => return Err(Failed::NotSent(refusal::failure(refused, endpoint))),
            Next::End(Ok(())) => return Err(malformed(&stream, "a watch that ends at once")),
        };
        let created =
            decode::read::<WatchResponse>(message, MIN_RESPONSE_LIMIT).ok().filter(|response| response.created);
        let created = created.ok_or_else(|| malformed(&stream, "a watch that was not created"))?;
        if !created.canceled {
            stream.send(&requests::cancel(created.watch_id)).map_err(|error| broken(&stream, error))?;
        } else if let Some(login) = &stream.login
            && !self.accepts_login(login, &created, endpoint).await
        {
            return Ok(None);
        }
        Ok(Some(OpenStream { grpc: stream, key: self.key.clone(), uses_requested_ids: created.watch_id == FIRST_ID }))
    }

    async fn accepts_login(&self, login: &Login, refused: &WatchResponse, endpoint: &Endpoint) -> bool {
        if login.is_outdated(&parse_refusal(&refused.cancel_reason)) {
            return false;
        }
        let time_limit = response_timeout(self.idle_timeout);
        !is_ambiguous(refused.watch_id, login) || accepts_login(self.api, endpoint, login, time_limit).await
    }
}

/// Whether a refusal could mean either an outdated login or a missing permission. That holds up to etcd 3.4.21 and
/// 3.5.5, whose refusals carry the requested watch id.
pub fn is_ambiguous(watch_id: i64, login: &Login) -> bool {
    watch_id != NO_WATCH_ID && login.token().is_some()
}

/// Whether the member still accepts the login after refusing a watch. If the check fails, the refusal stands.
pub async fn accepts_login(api: &Api, endpoint: &Endpoint, login: &Login, time_limit: Duration) -> bool {
    Box::pin(one_member::accepts_login(api, endpoint, login, time_limit)).await.unwrap_or(true)
}

/// Derives the gRPC code from the text, which is all that etcd sends when it refuses a watch.
pub fn parse_refusal(reason: &str) -> Refusal {
    let codes = [
        ("permission denied", Code::PERMISSION_DENIED),
        ("user name is empty", Code::INVALID_ARGUMENT),
        ("revision of auth store is old", Code::INVALID_ARGUMENT),
        ("invalid auth token", Code::UNAUTHENTICATED),
    ];
    let code = codes.iter().find(|(text, _)| reason.contains(text)).map_or(Code::UNKNOWN, |(_, code)| *code);
    Refusal::new(code, reason)
}
