//! The event loop of an open watch stream. It adds and removes watchers, dispatches responses, and runs the timers of
//! `checks.rs`, `progress.rs` and `inquiry.rs`.

use std::pin::pin;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::task::Poll;
use std::time::{Duration, Instant};

use super::checks::{Checks, response_timeout};
use super::inquiry::Inquiry;
use super::progress::{Finding, Reporting};
use super::refusals::{Cause, find_cause, oversized};
use super::requests::response_limit;
use super::stream::{Heard, Stream};
use super::subscription::{Subscription, SubscriptionEnd, shortest_idle_timeout};
use super::subscriptions::{Changes, Oversized};
use crate::common::error::Error;
use crate::common::simulation::{Branch, reach};
use crate::common::status::Status;
use crate::net::grpc::call::{CallResult, Next};
use crate::net::grpc::error::ConnectionError;
use crate::net::grpc::status::Refusal;
use crate::rt::clock;
use crate::rt::future::BoxFuture;
use crate::types::kv::options::Reports;
use crate::v3::{Api, refusal};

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
    /// The watches move to a new stream, although nothing has failed.
    Replaced,
    Broken(Error),
    /// The member failed a check or ended the stream with an error.
    Distrusted(Error),
    /// The member no longer accepts the login, and a stream cannot log in again.
    OutdatedLogin,
    /// The request of one watcher was too large for the member.
    Oversized(Oversized),
}

pub struct StreamLoop<'a> {
    api: &'a Api,
    stream: &'a mut Stream,
    oversized: Option<&'a Oversized>,
    pub checks: Checks,
    reporting: Reporting,
    inquiry: Inquiry,
    /// When the last watcher left.
    unneeded_since: Option<Instant>,
    bytes_since_yield: usize,
    has_delivered: bool,
    outdated: BoxFuture<'static, ()>,
}

enum Event {
    Received(Result<Next, ConnectionError>),
    /// Watchers were added or removed, or one waits for progress.
    Changed,
    Checked(CallResult),
    Reported(Result<Finding, ConnectionError>),
    Timer,
    Leave,
}

impl<'a> StreamLoop<'a> {
    pub fn new(
        api: &'a Api,
        stream: &'a mut Stream,
        silent_streams: u32,
        oversized: Option<&'a Oversized>,
    ) -> StreamLoop<'a> {
        StreamLoop {
            outdated: stream.open.grpc.until_outdated(api, true),
            api,
            stream,
            oversized,
            checks: Checks::new(silent_streams),
            reporting: Reporting::new(api.config().max_mirror_age),
            inquiry: Inquiry::default(),
            unneeded_since: None,
            bytes_since_yield: 0,
            has_delivered: false,
        }
    }

    /// Whether the stream has delivered events or lasted for `STABLE_AFTER`.
    pub fn has_progressed(&self) -> bool {
        self.has_delivered || clock::since(self.stream.opened_at) >= STABLE_AFTER
    }

    /// Whether the member has shown that it follows its cluster.
    pub fn was_trusted(&self) -> bool {
        self.has_delivered || self.checks.has_passed
    }

    /// Runs until the stream ends. `added` holds the initial watchers.
    pub async fn serve(&mut self, added: Vec<Arc<Subscription>>) -> StreamEnd {
        // Only an old server answers this on a stream without watches, which shows that its reports are not ordered.
        let mut sent = self.stream.request_progress();
        let mut changes = Changes { added, ..Changes::default() };
        loop {
            let event = match std::mem::replace(&mut sent, Ok(())).and(self.apply_changes(changes)) {
                Ok(()) if !self.stream.held_back.is_empty() && !self.stream.has_watchers() => Event::Leave,
                Ok(()) => self.next().await,
                Err(error) => Event::Received(Err(error)),
            };
            if let Err(ended) = self.handle(event) {
                return ended;
            }
            if self.stream.ambiguous().is_some() && Box::pin(self.is_login_outdated()).await {
                return StreamEnd::OutdatedLogin;
            }
            if self.bytes_since_yield >= YIELD_AFTER_BYTES {
                self.bytes_since_yield = 0;
                tokio::task::yield_now().await;
            }
            changes = self.api.state.watches.take();
        }
    }

    fn apply_changes(&mut self, mut changes: Changes) -> Result<(), ConnectionError> {
        changes.added.extend(self.stream.held_back.drain(..).filter(|subscription| !subscription.is_released()));
        if !changes.added.is_empty() && self.stream.open.grpc.has_former_user() {
            self.stream.held_back = std::mem::take(&mut changes.added);
        }
        self.oversized.into_iter().for_each(|oversized| oversized.turn_away(&mut changes.added));
        let idle_timeouts = [self.checks.idle_timeout(), shortest_idle_timeout(changes.added.iter())];
        self.checks.set_idle_timeout(idle_timeouts.into_iter().flatten().min(), self.stream);
        self.reporting.reports = changes
            .added
            .iter()
            .map(|subscription| subscription.settings.reports)
            .fold(self.reporting.reports, Ord::max);
        let awaited_revision = changes.awaited_revision;
        self.stream.apply_changes(changes)?;
        self.api.state.watches.has_ordered_reports.store(self.stream.has_ordered_reports(), Ordering::Relaxed);
        self.api.state.watches.registered.store(self.stream.registered_watches(), Ordering::Relaxed);
        if let Some(revision) = awaited_revision {
            self.inquiry.begin(revision, self.stream)?;
        }
        self.unneeded_since = match self.stream.has_watchers() {
            true => None,
            false => self.unneeded_since.or_else(|| Some(clock::now())),
        };
        Ok(())
    }

    /// Ends the watch whose refusal was ambiguous, unless a new login can help it.
    async fn is_login_outdated(&mut self) -> bool {
        let Some(subscription) = self.stream.ambiguous() else { return false };
        match find_cause(self.api, self.stream, subscription, response_timeout(self.checks.idle_timeout())).await {
            Ok(Cause::Login) => return true,
            Ok(Cause::Permission) => self.stream.end_ambiguous(None),
            Err(error) => self.stream.end_ambiguous(Some(SubscriptionEnd::Failed(Arc::new(error)))),
        }
        false
    }

    async fn next(&mut self) -> Event {
        let limit = response_limit(self.api.config());
        let mut timer = pin!(clock::sleep_until(self.next_timer()));
        let mut changed = pin!(self.api.state.watches.changed());
        // A member starts again on the next stream, so it first gets the time to prepare a batch of history.
        let has_had_time = self.has_delivered || clock::since(self.stream.opened_at) >= self.checks.max_silence();
        let outdated = &mut self.outdated;
        let (api, stream, checks, reporting) = (self.api, &mut *self.stream, &mut self.checks, &mut self.reporting);
        std::future::poll_fn(|context| {
            if outdated.as_mut().poll(context).is_ready() {
                return Poll::Ready(Event::Leave);
            }
            if let Poll::Ready(received) = pin!(stream.next(limit)).poll(context) {
                return Poll::Ready(Event::Received(received));
            }
            if stream.is_clogged() || stream.can_follow_client() {
                return Poll::Ready(Event::Leave);
            }
            if stream.can_leave() && (has_had_time || stream.is_synced()) {
                reach(Branch::StreamLeavesAtGoAway);
                return Poll::Ready(Event::Leave);
            }
            if let Poll::Ready(result) = checks.poll(context) {
                return Poll::Ready(Event::Checked(result));
            }
            if let Poll::Ready(finding) = reporting.poll(context, api, stream) {
                return Poll::Ready(Event::Reported(finding));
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
                match self.stream.dispatch(message, self.api.config()).map_err(|error| self.on_error(error))? {
                    Heard::Alive => {}
                    Heard::OutdatedLogin => return Err(StreamEnd::OutdatedLogin),
                    Heard::Events => {
                        self.has_delivered = true;
                        self.checks.on_events(self.stream).map_err(|error| self.on_error(error))?;
                    }
                }
            }
            Event::Received(Ok(Next::End(ended))) => return Err(self.on_end(ended)),
            Event::Received(Err(error)) | Event::Checked(Err(error)) | Event::Reported(Err(error)) => {
                return Err(self.on_error(error));
            }
            Event::Changed | Event::Reported(Ok(Finding::Nothing)) => {}
            Event::Reported(Ok(Finding::Quorum)) => self.checks.on_quorum(),
            Event::Reported(Ok(Finding::OlderHistory)) => {
                let text = format!("the revision of the cluster at {} has fallen", self.stream.endpoint.url());
                return Err(StreamEnd::Broken(Error::new(Status::InvalidResponse, text)));
            }
            Event::Checked(Ok(response)) => self.checks.on_response(response, self.stream)?,
            Event::Timer => self.on_timer()?,
            Event::Leave => return Err(StreamEnd::Replaced),
        }
        Ok(())
    }

    /// When the next timer expires.
    fn next_timer(&self) -> Instant {
        let linger_end = self.unneeded_since.map(|since| since + LINGER);
        let timers = [self.next_check(), self.next_report(), self.inquiry.next_request(self.stream), linger_end];
        timers.into_iter().flatten().min().unwrap_or_else(clock::now)
    }

    fn next_check(&self) -> Option<Instant> {
        self.checks.next_timer(self.stream, self.reporting.reports == Reports::Freshness)
    }

    /// A running check would mistake the bytes of reports for a download, and wait longer. So none is requested during
    /// a check, unless a watcher needs them.
    fn next_report(&self) -> Option<Instant> {
        let may_ask = !self.checks.is_running() || self.reporting.reports != Reports::Changes;
        may_ask.then(|| self.reporting.next_timer(self.stream, self.checks.max_silence()))
    }

    fn on_timer(&mut self) -> Result<(), StreamEnd> {
        let now = clock::now();
        if self.unneeded_since.is_some_and(|since| now >= since + LINGER) {
            return Err(StreamEnd::Unneeded);
        }
        self.checks.set_idle_timeout(shortest_idle_timeout(self.stream.watchers()), self.stream);
        self.reporting.reports =
            self.stream.watchers().map(|subscription| subscription.settings.reports).fold(Reports::Changes, Ord::max);
        if self.next_report().is_some_and(|at| now >= at) {
            let reported = self.reporting.on_timer(self.api, self.stream, self.checks.max_silence());
            reported.map_err(|error| self.on_error(error))?;
        }
        if self.inquiry.next_request(self.stream).is_some_and(|at| now >= at) {
            self.inquiry.request(self.stream).map_err(|error| self.on_error(error))?;
        }
        if self.next_check().is_some_and(|at| now >= at) {
            self.checks.on_timer(self.api, self.stream)?;
        }
        Ok(())
    }

    fn on_error(&self, error: ConnectionError) -> StreamEnd {
        StreamEnd::Broken(self.stream.open.grpc.explain(self.api, error))
    }

    /// A member ends the stream with a refusal when it loses its leader, shuts down, or gets too large a request.
    fn on_end(&self, ended: Result<(), Refusal>) -> StreamEnd {
        match ended {
            Ok(()) => self.on_error(std::io::Error::from(std::io::ErrorKind::UnexpectedEof).into()),
            Err(refused) => match oversized(&refused, self.stream) {
                Some(oversized) => StreamEnd::Oversized(oversized),
                None => StreamEnd::Distrusted(refusal::failure(refused, &self.stream.endpoint)),
            },
        }
    }
}
