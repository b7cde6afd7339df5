//! Opens the watch stream at one endpoint.

use std::pin::pin;
use std::sync::{Arc, OnceLock};
use std::task::Poll;
use std::time::Duration;

use bytes::Bytes;

use super::checks::response_timeout;
use super::refusals::parse_refusal;
use super::requests;
use super::requests::{MIN_RESPONSE_LIMIT, response_limit};
use super::side_read::is_undelivered;
use super::stream_loop::STABLE_AFTER;
use super::unanswered::FIRST_ID;
use crate::cluster::attempt::{Attempt, Failed};
use crate::cluster::endpoint::Endpoint;
use crate::common::error::Error;
use crate::common::status::Status;
use crate::net::deadline::Budget;
use crate::net::grpc::error::ConnectionError;
use crate::net::grpc::status::Refusal;
use crate::net::grpc::streaming::Next;
use crate::net::progress::Progress;
use crate::rt::clock;
use crate::rt::future::{First, first};
use crate::v3::endpoint_session::{EndpointSession, Interrupted, MAX_RENEWALS};
use crate::v3::login::{Login, held_refusal};
use crate::v3::messages::{WatchRequest, WatchResponse};
use crate::v3::stream::{Purpose, Stream};
use crate::v3::{Api, decode, method, refusal};

/// How often a stream is opened again at a proxy that has chosen a dead member. Each time costs a connection.
const MAX_UNDELIVERED: u32 = 4;

/// By this time, a client with one endpoint opens a second stream. A proxy that takes its members in turn could
/// otherwise give each new stream to the same silent one.
const HEDGE_AFTER: Duration = Duration::from_secs(2);

enum Start {
    Open(Box<OpenStream>),
    /// The member no longer accepts the login.
    OutdatedLogin(Refusal),
    /// A proxy could not pass the stream on.
    Undelivered(Failed),
}

/// A stream on which the member has responded.
pub struct OpenStream {
    pub grpc: Stream,
    /// A key for probes. The user may watch it, unless the user may watch nothing.
    pub key: Bytes,
    /// 0 if the server does not tell.
    pub cluster_id: u64,
    /// Whether the server gave a watch the requested id.
    pub uses_requested_ids: bool,
}

impl OpenStream {
    pub fn send(&mut self, request: &WatchRequest) -> Result<(), ConnectionError> {
        self.grpc.send(request)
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
        let hedge = async {
            if self.api.cluster().ring.current().list().len() == 1 {
                clock::sleep(HEDGE_AFTER.min(self.time_limit() / 2)).await;
                // Its failure is discarded, and so must its refusal be.
                let second = StreamAttempt { login_refusal: &OnceLock::new(), ..*self };
                if let Ok(open) = Box::pin(second.open(endpoint, budget, &Progress::default())).await {
                    return Ok(open);
                }
            }
            std::future::pending().await
        };
        let (First::Left(opened) | First::Right(opened)) =
            first(pin!(self.open(endpoint, budget, progress)), pin!(hedge)).await;
        opened
    }
}

impl StreamAttempt<'_> {
    async fn open(&self, endpoint: &Endpoint, budget: &Budget, progress: &Progress) -> Result<OpenStream, Failed> {
        let credentials = self.api.config().credentials_at(endpoint);
        let session = EndpointSession { api: self.api, endpoint, credentials, budget, progress };
        let max_response = response_limit(self.api.config());
        let purpose =
            Purpose { method: method::WATCH, needs_leader: true, max_response, phase: "in the middle of a watch" };
        let (mut outdated, mut renewals, mut undelivered) = (self.outdated.cloned(), 0, 0);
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
                Start::Open(open) => return Ok(*open),
                Start::OutdatedLogin(_) if renewals < MAX_RENEWALS => (outdated, renewals) = (login, renewals + 1),
                Start::OutdatedLogin(refused) => return Err(self.not_opened(Interrupted::Refused(refused), endpoint)),
                Start::Undelivered(_) if undelivered < MAX_UNDELIVERED && !budget.has_next_endpoint => undelivered += 1,
                Start::Undelivered(failed) => return Err(failed),
            }
        }
    }

    /// How soon a reachable member should respond. That is as on v2, where a watch checks its member after a short delay.
    fn time_limit(&self) -> Duration {
        let shortest = [self.idle_timeout, self.api.state.watches.shortest_idle_timeout()].into_iter().flatten().min();
        response_timeout(shortest).saturating_add(STABLE_AFTER)
    }

    /// Completes after the time limit, and returns it. A watcher added meanwhile may shorten it.
    async fn response_timer(&self) -> Duration {
        let started = clock::read();
        loop {
            let time_limit = self.time_limit();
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

    /// Starts the stream with a probe watch, because etcd sends nothing until it has a response.
    async fn start_stream(&self, mut stream: Stream, endpoint: &Endpoint) -> Result<Start, Failed> {
        let broken = |stream: &Stream, error| Failed::Unknown(stream.explain(self.api, error));
        let malformed = |stream: &Stream, what: &str| broken(stream, ConnectionError::Malformed(what.to_owned()));
        stream.send(&requests::probe(FIRST_ID, self.key.clone())).map_err(|error| broken(&stream, error))?;
        let response = match stream.next().await {
            Ok(Next::Message(message)) => Ok(Ok(message)),
            Ok(Next::End(Err(refused))) => Ok(Err(refused)),
            Ok(Next::End(Ok(()))) => return Err(malformed(&stream, "a watch that ends at once")),
            Err(error) => Err(error),
        };
        let is_undelivered = is_undelivered(&response);
        let fail = |failed| if is_undelivered { Ok(Start::Undelivered(failed)) } else { Err(failed) };
        let message = match response {
            Ok(Ok(message)) => message,
            Ok(Err(refused)) if refused == held_refusal() => return Ok(Start::OutdatedLogin(refused)),
            Ok(Err(refused)) => return fail(Failed::NotSent(refusal::failure(refused, endpoint))),
            Err(error) => return fail(broken(&stream, error)),
        };
        let created =
            decode::read::<WatchResponse>(message, MIN_RESPONSE_LIMIT).ok().filter(|response| response.created);
        let created = created.ok_or_else(|| malformed(&stream, "a watch that was not created"))?;
        let refused = parse_refusal(&created.cancel_reason);
        if !created.canceled {
            stream.send(&requests::cancel(created.watch_id)).map_err(|error| broken(&stream, error))?;
        } else if stream.login.as_ref().is_some_and(|login| login.is_outdated(&refused)) {
            return Ok(Start::OutdatedLogin(refused));
        }
        let (key, cluster_id) = (self.key.clone(), created.header.map_or(0, |header| header.cluster_id));
        let uses_requested_ids = created.watch_id == FIRST_ID;
        Ok(Start::Open(Box::new(OpenStream { grpc: stream, key, cluster_id, uses_requested_ids })))
    }
}
