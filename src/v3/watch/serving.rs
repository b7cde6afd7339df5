//! The event loop of an open watch stream. It adds and removes watchers, dispatches responses, and checks whether a
//! silent member still has a quorum.

use std::pin::pin;
use std::sync::Arc;
use std::task::Poll;
use std::time::{Duration, Instant};

use bytes::Bytes;

use super::connect::accepts_login;
use super::reporting::Reporting;
use super::requests::MIN_RESPONSE_LIMIT;
use super::slot::{WatchSlot, shortest_idle_timeout};
use super::slots::Changes;
use super::stream::{Evidence, Stream};
use crate::cluster::member_check;
use crate::cluster::watch::check_timeout::{MIN_CHECK_TIMEOUT, check_timeout};
use crate::common::error::Error;
use crate::common::simulation::{Branch, reach};
use crate::common::status::Status;
use crate::net::grpc::call::Call;
use crate::net::grpc::error::ConnectionError;
use crate::net::grpc::status::Refusal;
use crate::net::grpc::streaming::Next;
use crate::rt::clock;
use crate::types::kv::watch::Reports;
use crate::types::watch::DEFAULT_IDLE_TIMEOUT;
use crate::v3::elections::Elections;
use crate::v3::refusal::RefusalKind;
use crate::v3::{Api, refusal};

/// The fraction of the idle timeout for which a member may be silent. The remainder is for checking it.
const SILENCE_FRACTION: f64 = 0.7;

/// A check is resent after this fraction of its timeout, because a request held by a dying leader never gets a
/// response.
const RESEND_FRACTION: f64 = 0.5;

/// A stream that lasts this long counts as progress.
pub const STABLE_AFTER: Duration = Duration::from_secs(1);

/// How long an unused stream stays open, so that a program that creates a watcher per event can reuse it.
const LINGER: Duration = Duration::from_secs(1);

/// The loop yields to the watchers after this many bytes, so that one that keeps reading does not appear too slow. Each
/// response counts as at least `MIN_RESPONSE_WEIGHT`.
const YIELD_AFTER_BYTES: usize = 256 << 10;
const MIN_RESPONSE_WEIGHT: usize = 4 << 10;

/// Why a stream ended.
pub enum StreamEnd {
    /// No watchers are left.
    Unneeded,
    Broken(Error),
    /// The member failed a check or ended the stream with an error.
    Distrusted(Error),
    /// The member no longer accepts the login, and a stream cannot log in again.
    OutdatedLogin,
}

pub struct StreamLoop<'a> {
    api: &'a Api,
    stream: &'a mut Stream,
    opened_at: Instant,
    /// When the member last proved that it follows its cluster.
    proved_at: Instant,
    /// The silence allowed before a check. It is short after an event and doubles with each check that passes.
    trusted_for: Duration,
    reporting: Reporting,
    /// The number of streams in a row that went silent at a member that passed its checks.
    silent_streams: &'a mut u32,
    /// The shortest idle timeout of all watchers. None disables the checks.
    idle_timeout: Option<Duration>,
    /// When the last watcher left.
    unneeded_since: Option<Instant>,
    /// The check in progress.
    check: Option<QuorumCheck>,
    bytes_since_yield: usize,
    has_delivered: bool,
    was_trusted: bool,
}

/// A check that the member has a quorum. It uses the stream's connection: through a load balancer, another connection
/// could reach another member while this one is dead.
struct QuorumCheck {
    request: Call,
    began_at: Instant,
    /// When the request is resent or the check fails.
    next: Instant,
    elections: Elections,
}

enum Event {
    Received(Result<Next, ConnectionError>),
    /// Watchers were added or removed, or a request was queued.
    Changed,
    Checked(Result<Result<Bytes, Refusal>, ConnectionError>),
    Timer,
}

impl<'a> StreamLoop<'a> {
    pub fn new(api: &'a Api, stream: &'a mut Stream, silent_streams: &'a mut u32) -> StreamLoop<'a> {
        let now = clock::read();
        StreamLoop {
            api,
            stream,
            opened_at: now,
            proved_at: now,
            trusted_for: STABLE_AFTER,
            reporting: Reporting::new(),
            silent_streams,
            idle_timeout: None,
            unneeded_since: None,
            check: None,
            bytes_since_yield: 0,
            has_delivered: false,
            was_trusted: false,
        }
    }

    /// Whether the stream has delivered events or lasted for `STABLE_AFTER`.
    pub fn has_progressed(&self) -> bool {
        self.has_delivered || clock::since(self.opened_at) >= STABLE_AFTER
    }

    /// Whether the member has shown that it follows its cluster.
    pub fn was_trusted(&self) -> bool {
        self.has_delivered || self.was_trusted
    }

    /// Runs until the stream ends. `added` holds the initial watchers.
    pub async fn serve(&mut self, added: Vec<Arc<WatchSlot>>) -> StreamEnd {
        let mut changes = Changes { added, removed: Vec::new() };
        loop {
            let event = match self.apply_changes(changes) {
                Ok(()) => self.next().await,
                Err(error) => Event::Received(Err(error)),
            };
            if let Err(ended) = self.handle(event) {
                return ended;
            }
            if self.stream.needs_login_check() {
                if !self.accepts_login().await {
                    return StreamEnd::OutdatedLogin;
                }
                self.stream.confirm_refusal();
            }
            if self.bytes_since_yield >= YIELD_AFTER_BYTES {
                self.bytes_since_yield = 0;
                tokio::task::yield_now().await;
            }
            changes = self.api.state.watches.take();
        }
    }

    fn apply_changes(&mut self, changes: Changes) -> Result<(), ConnectionError> {
        let idle_timeout = [self.idle_timeout, shortest_idle_timeout(changes.added.iter())].into_iter().flatten().min();
        if idle_timeout != self.idle_timeout && self.check.is_some() {
            // A new watcher has a shorter timeout than the running check allows for, so restart the check.
            self.check = None;
            self.stream.probed_at = self.stream.probed_at.map(|_| clock::read());
        }
        self.idle_timeout = idle_timeout;
        self.reporting.reports = changes.added.iter().map(|slot| slot.reports).fold(self.reporting.reports, Ord::max);
        self.stream.apply_changes(changes)?;
        self.unneeded_since = match self.stream.has_watchers() {
            true => None,
            false => self.unneeded_since.or_else(|| Some(clock::read())),
        };
        Ok(())
    }

    async fn accepts_login(&self) -> bool {
        let (stream, timeout) = (&*self.stream, response_timeout(self.idle_timeout));
        let Some(login) = &stream.open.grpc.login else { return true };
        accepts_login(self.api, &stream.endpoint, login, timeout).await
    }

    async fn next(&mut self) -> Event {
        let limit = self.api.config().max_body.max(MIN_RESPONSE_LIMIT);
        let mut timer = pin!(clock::sleep_until(self.next_timer()));
        let mut changed = pin!(self.api.state.watches.changed());
        let (stream, check, reporting) = (&mut *self.stream, &mut self.check, &mut self.reporting);
        std::future::poll_fn(|context| {
            if let Poll::Ready(received) = pin!(stream.next(limit)).poll(context) {
                return Poll::Ready(Event::Received(received));
            }
            if let Some(Poll::Ready(result)) = check.as_mut().map(|check| check.request.poll_response(context)) {
                return Poll::Ready(Event::Checked(result));
            }
            if let Poll::Ready(sent) = reporting.poll(context, stream) {
                return Poll::Ready(sent.map_or_else(|error| Event::Received(Err(error)), |()| Event::Changed));
            }
            if changed.as_mut().poll(context).is_ready() {
                return Poll::Ready(Event::Changed);
            }
            timer.as_mut().poll(context).map(|()| Event::Timer)
        })
        .await
    }

    fn handle(&mut self, event: Event) -> Result<(), StreamEnd> {
        match event {
            Event::Received(Ok(Next::Message(message))) => {
                self.bytes_since_yield = self.bytes_since_yield.saturating_add(message.len().max(MIN_RESPONSE_WEIGHT));
                match self.stream.dispatch(message, self.api.config()) {
                    Ok(Evidence::Alive) => Ok(()),
                    Ok(Evidence::OutdatedLogin) => Err(StreamEnd::OutdatedLogin),
                    Ok(Evidence::Events) => {
                        self.has_delivered = true;
                        self.trusted_for = STABLE_AFTER;
                        self.record_proof();
                        self.stream.probed_at = self.stream.probed_at.map(|_| self.proved_at);
                        Ok(())
                    }
                    Err(error) => Err(self.on_error(error)),
                }
            }
            Event::Received(Ok(Next::End(ended))) => Err(self.on_end(ended)),
            Event::Received(Err(error)) => Err(self.on_error(error)),
            Event::Changed => Ok(()),
            Event::Checked(Ok(response)) => self.on_check_response(response),
            Event::Checked(Err(error)) => Err(self.on_error(error)),
            Event::Timer => self.on_timer(),
        }
    }

    fn on_check_response(&mut self, response: Result<Bytes, Refusal>) -> Result<(), StreamEnd> {
        if let (Err(refusal), Some(check)) = (&response, &mut self.check)
            && check.elections.allow_resend(refusal)
        {
            check.request = self.stream.open.start_quorum_read().map_err(StreamEnd::Broken)?;
            return Ok(());
        }
        let endpoint = &self.stream.endpoint;
        // etcd checks permissions after the read, so such a refusal also proves the quorum.
        let failure = response.err().filter(|refusal| refusal::classify(refusal) != RefusalKind::Refused);
        let failure = failure.map(|refusal| refusal::failure(refusal, endpoint));
        self.record_check(failure.as_ref());
        if let Some(error) = failure {
            return Err(self.distrust(&error));
        }
        self.was_trusted = true;
        self.trusted_for = self.trusted_for.saturating_mul(2);
        self.record_proof();
        Ok(())
    }

    fn record_check(&self, failure: Option<&Error>) {
        if let Some(check) = &self.check {
            member_check::record_result(&self.stream.endpoint, check.began_at, failure);
        }
    }

    fn record_proof(&mut self) {
        self.proved_at = clock::read();
        self.check = None;
    }

    /// When the next timer expires.
    fn next_timer(&self) -> Instant {
        let next_check = match &self.check {
            Some(check) => Some(check.next),
            None => self.idle_timeout.map(|limit| self.next_check(limit)),
        };
        let linger_end = self.unneeded_since.map(|since| since + LINGER);
        [next_check, linger_end].into_iter().flatten().fold(self.next_round(), Instant::min)
    }

    fn next_round(&self) -> Instant {
        self.reporting.next_round(self.stream, self.progress_interval())
    }

    /// A probe without a response brings the check forward.
    fn next_check(&self, idle_timeout: Duration) -> Instant {
        let regular = self.proved_at + silence(idle_timeout).min(self.trusted_for);
        self.stream.probed_at.map_or(regular, |at| regular.min(at.max(self.proved_at) + STABLE_AFTER))
    }

    fn progress_interval(&self) -> Duration {
        silence(self.idle_timeout.unwrap_or(DEFAULT_IDLE_TIMEOUT))
    }

    fn on_timer(&mut self) -> Result<(), StreamEnd> {
        let now = clock::read();
        if self.unneeded_since.is_some_and(|since| now >= since + LINGER) {
            return Err(StreamEnd::Unneeded);
        }
        self.idle_timeout = shortest_idle_timeout(self.stream.watchers());
        self.reporting.reports = self.stream.watchers().map(|slot| slot.reports).fold(Reports::Changes, Ord::max);
        let is_silent = self.idle_timeout.is_some_and(|limit| now >= self.next_check(limit));
        if self.check.as_ref().is_some_and(|check| now >= check.next) {
            self.resend_or_fail_check(now)
        } else if is_silent && self.check.is_none() {
            self.start_check()
        } else if now >= self.next_round() {
            self.reporting.begin_round(self.stream).map_err(|error| self.on_error(error))
        } else {
            Ok(())
        }
    }

    /// Starts a quorum check, and probes the stream itself.
    fn start_check(&mut self) -> Result<(), StreamEnd> {
        let now = clock::read();
        // A member that prepares one huge response is silent too, and starts again on the next stream.
        let patience = self.progress_interval().saturating_mul(1 << (*self.silent_streams).min(4));
        if self.stream.probed_at.is_some_and(|at| now.duration_since(clock::wait_start(at)) >= patience) {
            reach(Branch::WatchStreamIsSilent);
            *self.silent_streams = self.silent_streams.saturating_add(1);
            let text = format!("{} answers, but no longer on its watch stream", self.stream.endpoint.url());
            return Err(StreamEnd::Distrusted(Error::new(Status::Timeout, text)));
        }
        if self.stream.probed_at.is_none() && clock::since(self.opened_at) > patience {
            *self.silent_streams = 0;
        }
        self.stream.send_probe().map_err(|error| self.on_error(error))?;
        if self.reporting.reports == Reports::Changes && clock::since(self.stream.last_round_at()) >= STABLE_AFTER {
            self.stream.request_progress().map_err(|error| self.on_error(error))?;
        }
        let (request, next) = (self.check_request()?, now + self.quorum_check_timeout().mul_f64(RESEND_FRACTION));
        self.check = Some(QuorumCheck { request, began_at: now, next, elections: Elections::default() });
        Ok(())
    }

    /// Leaves time to reconnect, so that the watches resume within their idle timeout.
    fn quorum_check_timeout(&self) -> Duration {
        response_timeout(self.idle_timeout).mul_f64(0.8).max(MIN_CHECK_TIMEOUT)
    }

    fn check_request(&self) -> Result<Call, StreamEnd> {
        self.stream.open.start_quorum_read().map_err(StreamEnd::Broken)
    }

    fn resend_or_fail_check(&mut self, now: Instant) -> Result<(), StreamEnd> {
        let (request, timeout) = (self.check_request()?, self.quorum_check_timeout());
        if let Some(check) = &mut self.check {
            // A stall of this process does not count against the member.
            let until = clock::wait_start(check.began_at) + timeout;
            if now < until {
                (check.request, check.next) = (request, until);
                return Ok(());
            }
        }
        let url = self.stream.endpoint.url();
        let text = format!("it did not answer within {} ms", timeout.as_millis());
        let error = Error::new(Status::Timeout, text).at(url);
        self.record_check(Some(&error));
        Err(self.distrust(&error))
    }

    fn distrust(&self, error: &Error) -> StreamEnd {
        reach(Branch::WatchMemberIsDistrusted);
        let url = self.stream.endpoint.url();
        let text = format!("{url} has been silent and cannot speak for its cluster: {}", error.message());
        StreamEnd::Distrusted(Error::new(Status::Timeout, text).at(url).with_http_status(error.http_status()))
    }

    fn on_error(&self, error: ConnectionError) -> StreamEnd {
        StreamEnd::Broken(self.stream.open.grpc.explain(self.api, error))
    }

    /// A member ends the stream with a refusal when it loses its leader or shuts down.
    fn on_end(&self, ended: Result<(), Refusal>) -> StreamEnd {
        match ended {
            Ok(()) => self.on_error(std::io::Error::from(std::io::ErrorKind::UnexpectedEof).into()),
            Err(refused) => StreamEnd::Distrusted(refusal::failure(refused, &self.stream.endpoint)),
        }
    }
}

fn silence(idle_timeout: Duration) -> Duration {
    idle_timeout.mul_f64(SILENCE_FRACTION)
}

/// How long a member may take to respond.
pub fn response_timeout(idle_timeout: Option<Duration>) -> Duration {
    check_timeout(idle_timeout, SILENCE_FRACTION)
}
