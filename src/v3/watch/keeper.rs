//! The task that keeps a client's watch stream open while there are watchers. It reconnects when the stream ends, at
//! another endpoint if necessary. `StreamAttempt` opens the stream at one endpoint.
//!
//! The keeper does not restore the watches. Each watcher subscribes again from its own position.

use std::pin::pin;
use std::sync::atomic::Ordering;
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use bytes::Bytes;

use super::checks::response_timeout;
use super::refusals::parse_refusal;
use super::requests;
use super::requests::{FIRST_ID, MIN_RESPONSE_LIMIT, response_limit};
use super::stream::Stream;
use super::stream_loop::{STABLE_AFTER, StreamEnd, StreamLoop};
use super::subscription::{Subscription, SubscriptionEnd, shortest_idle_timeout};
use super::subscriptions::ReconnectState;
use crate::cluster::attempt::{Attempt, Failed};
use crate::cluster::endpoint::Endpoint;
use crate::cluster::health::Evidence;
use crate::cluster::member_check::explain_missing_grpc;
use crate::cluster::reconnector;
use crate::common::backoff::pauses;
use crate::common::error::Error;
use crate::common::simulation::{Branch, reach};
use crate::common::status::Status;
use crate::net::deadline::Budget;
use crate::net::grpc::call::Next;
use crate::net::grpc::error::ConnectionError;
use crate::net::grpc::status::Refusal;
use crate::net::progress::Progress;
use crate::rt;
use crate::rt::clock;
use crate::rt::future::{First, first, hedge};
use crate::v3::endpoint_attempt::{AttemptError, EndpointAttempt};
use crate::v3::logins::stale_token_refusal;
use crate::v3::probes::ABSENT_KEY;
use crate::v3::resends::MAX_RENEWALS;
use crate::v3::stream::{Purpose, Stream as GrpcStream, is_undelivered};
use crate::v3::wire::messages::{WatchRequest, WatchResponse};
use crate::v3::wire::{decode, method};
use crate::v3::{Api, refusal};

/// How long a `ReconnectState` is kept for the next keeper: longer than a watcher pauses after an error.
const STATE_LASTS: Duration = Duration::from_secs(5);
const _: () = assert!(pauses::BACKGROUND.longest().as_millis() < STATE_LASTS.as_millis());

/// The probe that opens a stream uses a watched key. A longer one might be too large for the member, and so fail the
/// other watchers too.
const MAX_PROBE_KEY_LEN: usize = 64 << 10;

/// The limit of new logins in a row without progress on a stream. One is enough unless users or roles are being
/// changed.
const MAX_LOGINS_IN_A_ROW: u32 = 3;

/// kine 0.13 passes over a watch whose id the client has chosen. After this time, a server that could be one gets a probe
/// without an id.
const WAIT_FOR_CHOSEN_ID: Duration = Duration::from_millis(500);

/// How often a stream is opened again at a proxy that has chosen a dead member. Each time costs a connection.
const MAX_UNDELIVERED: u32 = 4;

/// By this time, a second stream is opened: at the next endpoint, or else at the only one. A proxy that takes its members
/// in turn could otherwise give each new stream to the same silent one.
const HEDGE_AFTER: Duration = Duration::from_secs(2);

pub struct Keeper {
    api: Api,
    /// The subscriptions that are not on a stream yet.
    waiting: Vec<Arc<Subscription>>,
    reconnects: ReconnectState,
    /// Set if the last stream could not be opened because etcd refused the login.
    login_refusal: OnceLock<Refusal>,
    /// Set on a normal exit, after which another keeper may be running.
    has_ended: bool,
}

/// Adds a subscription to the stream, and starts a keeper if none is running.
pub fn register(api: &Api, subscription: Arc<Subscription>) {
    if api.state.watches.add(subscription) {
        rt::spawn(api.cluster().poison.guard(Keeper::new(api.clone()).run()));
    }
}

/// If the task ends early, no watcher is left waiting for it.
impl Drop for Keeper {
    fn drop(&mut self) {
        if !self.has_ended {
            self.waiting.extend(self.api.state.watches.abandon().added);
            self.waiting.iter().for_each(|subscription| subscription.end(SubscriptionEnd::Closed));
        }
    }
}

impl Keeper {
    fn new(api: Api) -> Keeper {
        let is_recent =
            |reconnects: &ReconnectState| reconnects.left_at.is_some_and(|at| clock::since(at) < STATE_LASTS);
        let reconnects = api.state.watches.replace_reconnect_state(None).filter(is_recent).unwrap_or_default();
        Keeper { api, waiting: Vec::new(), reconnects, login_refusal: OnceLock::new(), has_ended: false }
    }

    async fn run(mut self) {
        loop {
            self.waiting.extend(self.api.state.watches.take().added);
            self.waiting.retain(|subscription| !subscription.is_released());
            self.reconnects.oversized.iter().for_each(|oversized| oversized.turn_away(&mut self.waiting));
            if self.waiting.is_empty() {
                self.has_ended = self.api.state.watches.try_stop_keeper();
                if self.has_ended {
                    let reconnects =
                        ReconnectState { left_at: Some(clock::now()), ..std::mem::take(&mut self.reconnects) };
                    self.api.state.watches.replace_reconnect_state(Some(reconnects));
                    return;
                }
                continue;
            }
            let ending = match self.stream_once().await {
                Ok(true) => continue,
                Ok(false) => None,
                Err(error) => Some(match self.login_refusal.take() {
                    Some(refusal) => SubscriptionEnd::Refused(Arc::new((refusal, error))),
                    None => SubscriptionEnd::Failed(Arc::new(error)),
                }),
            };
            if let Some(ending) = ending {
                self.reconnects.reconnector.forget_failures();
                self.waiting.drain(..).for_each(|waiting| waiting.end(ending.clone()));
            }
            clock::sleep(self.reconnects.reconnector.pauses.next_pause()).await;
        }
    }

    /// Opens one stream and serves it until it ends. Returns whether the next may be opened at once, or an error if
    /// every endpoint has failed.
    async fn stream_once(&mut self) -> Result<bool, Error> {
        let (open, endpoint) = Box::pin(self.open()).await?;
        // Opening consumed the notification for the subscriptions added meanwhile, so take them now.
        self.waiting.extend(self.api.state.watches.take().added);
        let mut stream = Stream::new(open, endpoint, self.reconnects.renewals < MAX_LOGINS_IN_A_ROW);
        let (ended, progressed, was_trusted) = {
            let ReconnectState { silent_streams, oversized, .. } = &mut self.reconnects;
            let mut stream_loop = StreamLoop::new(&self.api, &mut stream, *silent_streams, oversized.as_ref());
            self.api.state.watches.has_stream.store(true, Ordering::Relaxed);
            let ended = stream_loop.serve(std::mem::take(&mut self.waiting)).await;
            self.api.state.watches.has_stream.store(false, Ordering::Relaxed);
            *silent_streams = stream_loop.checks.silent_streams;
            (ended, stream_loop.has_progressed(), stream_loop.was_trusted())
        };
        if was_trusted {
            self.reconnects.reconnector.forget_failures();
        }
        if progressed {
            self.reconnects.reconnector.pauses.reset();
            self.reconnects.renewals = 0;
        }
        if matches!(ended, StreamEnd::Broken(_) | StreamEnd::Distrusted(_)) {
            self.api.cluster().metrics.watch_reconnects.add(1);
            // The next member may have another limit.
            self.reconnects.oversized = None;
        }
        if matches!(ended, StreamEnd::Distrusted(_)) {
            // A NAT that has forgotten this connection has probably also forgotten the one for logins and reads.
            self.api.caller.pool.channels().forget(&stream.open.grpc.target.origin);
        }
        if matches!(ended, StreamEnd::Distrusted(_)) || (matches!(ended, StreamEnd::Broken(_)) && !progressed) {
            stream.open.grpc.report(Evidence::Doubt);
        }
        let endpoint = stream.endpoint.clone();
        let failed = match ended {
            StreamEnd::Unneeded => return Ok(true),
            StreamEnd::Replaced => Ok(()),
            StreamEnd::OutdatedLogin => {
                reach(Branch::WatchLoginIsOutdated);
                stream.open.grpc.login.iter().for_each(|login| login.set_rejected());
                self.reconnects.renewals += 1;
                Ok(())
            }
            StreamEnd::Oversized(oversized) => {
                self.reconnects.oversized = Some(oversized);
                Ok(())
            }
            StreamEnd::Broken(error) if progressed => {
                self.log(&error);
                self.reconnects.reconnector.forget_failures();
                Ok(())
            }
            // A single endpoint may lead to several members, so the next connection may reach another one.
            StreamEnd::Distrusted(error) if was_trusted && self.api.cluster().ring.current().list().len() == 1 => {
                self.log(&error);
                Ok(())
            }
            StreamEnd::Broken(error) | StreamEnd::Distrusted(error) => {
                self.reconnects.reconnector.fail_over(self.api.cluster(), error, &endpoint)
            }
        };
        stream.end(&match &failed {
            Ok(()) => SubscriptionEnd::Interrupted,
            Err(error) => SubscriptionEnd::Failed(Arc::new(error.clone())),
        });
        failed.map(|()| progressed)
    }

    async fn open(&mut self) -> Result<(OpenStream, Arc<Endpoint>), Error> {
        let idle_timeout = shortest_idle_timeout(self.waiting.iter());
        let mut keys = self.waiting.iter().map(|waiting| &waiting.keys.start);
        let key = keys.find(|key| key.len() <= MAX_PROBE_KEY_LEN).cloned().unwrap_or(ABSENT_KEY.into());
        let (api, login_refusal) = (&self.api, &self.login_refusal);
        let attempt = StreamAttempt { api, idle_timeout, key: &key, login_refusal };
        let (open, endpoint, errors) =
            reconnector::open(&api.caller, &attempt, idle_timeout, Some(HEDGE_AFTER)).await?;
        errors.into_iter().for_each(|error| self.reconnects.reconnector.record(error));
        Ok((open, endpoint))
    }

    /// The next stream shows whether the endpoint has failed.
    fn log(&self, error: &Error) {
        self.api.config().log.debug(format_args!("watch stream: {error}"));
    }
}

enum Start {
    Open(Box<OpenStream>),
    /// The member no longer accepts the login.
    OutdatedLogin(Refusal),
    /// A proxy could not pass the stream on.
    Undelivered(Failed),
}

/// A stream on which the member has responded.
pub struct OpenStream {
    pub grpc: GrpcStream,
    /// A key for probes. The user may watch it, unless the user may watch nothing.
    pub key: Bytes,
    /// 0 if the server does not tell.
    pub cluster_id: u64,
    /// Whether the server gave a watch the requested id.
    pub uses_requested_ids: bool,
    /// Whether it passes over a request that names one.
    pub refuses_ids: bool,
}

impl OpenStream {
    pub fn send(&mut self, request: &WatchRequest) -> Result<(), ConnectionError> {
        self.grpc.send(request)
    }
}

/// Opens the stream at one endpoint.
struct StreamAttempt<'a> {
    api: &'a Api,
    /// The shortest idle timeout of the waiting watchers.
    idle_timeout: Option<Duration>,
    /// The key of one of the waiting watchers.
    key: &'a Bytes,
    /// Set if etcd refuses the login.
    login_refusal: &'a OnceLock<Refusal>,
}

impl Attempt for StreamAttempt<'_> {
    type Response = OpenStream;

    async fn run(&self, endpoint: &Endpoint, budget: &Budget, progress: &Progress) -> Result<OpenStream, Failed> {
        let is_only_server = self.api.cluster().ring.current().list().len() == 1 && endpoint.address_count() <= 1;
        let patience = if is_only_server { HEDGE_AFTER.min(self.time_limit() / 2) } else { Duration::MAX };
        // Its failure is discarded, and so must its refusal be.
        let second = StreamAttempt { login_refusal: &OnceLock::new(), ..*self };
        let again = async { Box::pin(second.open(endpoint, budget, &Progress::default())).await };
        match hedge(self.open(endpoint, budget, progress), patience, again).await {
            Err(failed) => Err(Box::pin(explain_missing_grpc(&self.api.caller, endpoint, budget, failed)).await),
            opened => opened,
        }
    }
}

impl StreamAttempt<'_> {
    async fn open(&self, endpoint: &Endpoint, budget: &Budget, progress: &Progress) -> Result<OpenStream, Failed> {
        let credentials = self.api.cluster().credentials_at(endpoint);
        let attempt = EndpointAttempt { api: self.api, endpoint, credentials: credentials.as_ref(), budget, progress };
        let max_response = response_limit(self.api.config());
        let purpose =
            Purpose { method: method::WATCH, needs_leader: true, max_response, phase: "in the middle of a watch" };
        let (mut renewals, mut undelivered) = (0, 0);
        loop {
            let not_opened = |attempt_error| self.not_opened(attempt_error, endpoint);
            // A login has its own time limit.
            attempt.replace_rejected_login().await.map_err(not_opened)?;
            let stream = self.in_time(endpoint, GrpcStream::open(&attempt, purpose)).await?.map_err(not_opened)?;
            let login = stream.login.clone();
            match self.in_time(endpoint, self.start_stream(stream, endpoint)).await?? {
                Start::Open(open) => return Ok(*open),
                Start::OutdatedLogin(_) if renewals < MAX_RENEWALS => {
                    login.iter().for_each(|login| login.set_rejected());
                    renewals += 1;
                }
                Start::OutdatedLogin(refused) if budget.has_next_endpoint => {
                    return Err(Failed::NotSent(refusal::failure(refused, endpoint)));
                }
                Start::OutdatedLogin(refused) => return Err(self.not_opened(AttemptError::Refused(refused), endpoint)),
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

    async fn in_time<T>(&self, endpoint: &Endpoint, step: impl Future<Output = T>) -> Result<T, Failed> {
        match first(pin!(step), pin!(self.response_timer())).await {
            First::Left(result) => Ok(result),
            First::Right(waited) => Err(self.timed_out(endpoint, waited)),
        }
    }

    /// Completes after the time limit, and returns it. A watcher added meanwhile may shorten it.
    async fn response_timer(&self) -> Duration {
        let started = clock::now();
        loop {
            let time_limit = self.time_limit();
            let left = time_limit.saturating_sub(clock::since(clock::wait_start(started)));
            if clock::timeout(left, self.api.state.watches.changed()).await.is_err() {
                return time_limit;
            }
        }
    }

    /// A login that one endpoint refuses is not tried at another.
    fn not_opened(&self, attempt_error: AttemptError, endpoint: &Endpoint) -> Failed {
        match attempt_error {
            AttemptError::Failed(failed) => failed,
            AttemptError::Answered(error) => Failed::Final(error),
            AttemptError::Refused(refused) | AttemptError::MaybeApplied(refused) => {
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
    async fn start_stream(&self, mut stream: GrpcStream, endpoint: &Endpoint) -> Result<Start, Failed> {
        let broken = |stream: &GrpcStream, error| Failed::Unknown(stream.explain(self.api, error));
        let malformed = |stream: &GrpcStream, what: &str| broken(stream, ConnectionError::Malformed(what.to_owned()));
        stream.send(&requests::probe(FIRST_ID, self.key.clone())).map_err(|error| broken(&stream, error))?;
        let (mut next, mut has_second_probe) = (None, false);
        // kine tells no cluster id.
        if self.api.cluster().membership.id().is_none() {
            next = clock::timeout(WAIT_FOR_CHOSEN_ID + stream.channel().round_trip(), stream.next()).await.ok();
            has_second_probe = next.is_none() && stream.send(&requests::probe(0, self.key.clone())).is_ok();
        }
        let response = match if let Some(next) = next { next } else { stream.next().await } {
            Ok(Next::Message(message)) => Ok(Ok(message)),
            Ok(Next::End(Err(refused))) => Ok(Err(refused)),
            Ok(Next::End(Ok(()))) => return Err(malformed(&stream, "a watch that ends at once")),
            Err(error) => Err(error),
        };
        let is_undelivered = is_undelivered(&response);
        let fail = |failed| if is_undelivered { Ok(Start::Undelivered(failed)) } else { Err(failed) };
        let message = match response {
            Ok(Ok(message)) => message,
            Ok(Err(refused)) if refused == stale_token_refusal() => return Ok(Start::OutdatedLogin(refused)),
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
        let refuses_ids = has_second_probe && cluster_id == 0 && !created.canceled && created.watch_id != FIRST_ID;
        if has_second_probe && !refuses_ids {
            // The server was only slow. Its second response would be taken for that of the next watch.
            let second = loop {
                let Next::Message(message) = stream.next().await.map_err(|error| broken(&stream, error))? else {
                    return Err(broken(&stream, ConnectionError::Reset("it ended at its start".into())));
                };
                // grpc-proxy may confirm the cancel of the first probe before it has created the second.
                match decode::read::<WatchResponse>(message, MIN_RESPONSE_LIMIT) {
                    Ok(response) if response.created => break response,
                    Ok(_) => {}
                    Err(_) => return Err(malformed(&stream, "a watch that was not created")),
                }
            };
            if !second.canceled {
                stream.send(&requests::cancel(second.watch_id)).map_err(|error| broken(&stream, error))?;
            }
        }
        let uses_requested_ids = created.watch_id == FIRST_ID;
        Ok(Start::Open(Box::new(OpenStream { grpc: stream, key, cluster_id, uses_requested_ids, refuses_ids })))
    }
}
