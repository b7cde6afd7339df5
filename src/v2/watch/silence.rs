//! Waits on an idle watch for as long as its member is healthy and the history holds no event that the watch missed.

use std::pin::pin;
use std::time::Duration;

use tokio::sync::watch::Receiver;

use super::event;
use super::event::DocumentSplitter;
use super::opening::WatchedKey;
use super::position::Position;
use super::schedule::{CheckSchedule, Due};
use super::state::WatchState;
use super::turns::Need;
use crate::cluster::caller::Caller;
use crate::cluster::endpoint::Endpoint;
use crate::cluster::member_check;
use crate::cluster::member_check::{Check, Question};
use crate::cluster::watch::check_timeout;
use crate::common::error::{Effect, Error, Result};
use crate::common::memory::over_limit_message;
use crate::common::status::Status;
use crate::net::body::StreamingResponse;
use crate::net::message::{HttpResponse, Request, Target};
use crate::rt::clock;
use crate::rt::future::{First, first};
use crate::types::response::Response;
use crate::v2::call::WatchReply;
use crate::v2::failure::is_history_cleared;
use crate::v2::{call, failure, keys};

/// etcd sends an event from its history right after the response head. If none arrives within this time, there is none.
pub const HISTORY_WAIT: Duration = Duration::from_secs(1);

/// Replaces `HISTORY_WAIT` on a store whose history turns over quickly.
const BUSY_HISTORY_WAIT: Duration = Duration::from_millis(200);

/// The share of the idle timeout that is spent waiting. The remainder is for checking the member and the history.
pub const SILENCE_SHARE: f64 = 0.65;

/// A stream that etcd may have dropped is reopened after this much silence. That is cheap once per 100 events, and
/// during a burst the next event soon drops out of the history.
const DROPPED_STREAM_WAIT: Duration = Duration::from_millis(10);

/// etcd hashes the password for each new request, while the history moves on.
const MAX_MOVES_WITH_PASSWORD: usize = 8;

/// How many timeouts end a history check. Several members may share one address.
const MAX_TIMEOUTS: usize = 2;

/// The result of waiting for the next document of a watch.
pub enum WaitResult {
    /// The next document, or None at the clean end of the body.
    Document(Option<bytes::Bytes>),
    Broken(Error),
    /// The member does not respond, or has no quorum.
    Unhealthy(Error),
    /// The watch must be reopened at its position: etcd may have dropped the stream, or the client has moved.
    Reopen,
    /// The connection has died, or a proxy is buffering the response.
    Missed(Box<Missed>),
}

/// What a check has found, of which the watch's own connection has said nothing.
pub enum Missed {
    /// An event in the history that the watch should have received.
    Event {
        event: Box<Response>,
        index: u64,
        /// The head of the response that contained the event.
        head: HttpResponse,
    },
    /// The store has gone back to this index.
    Restore(u64),
}

/// Checks the member and the history while a watch receives nothing.
pub struct SilenceMonitor<'a> {
    pub caller: &'a Caller,
    pub state: &'a WatchState,
    pub watched: &'a WatchedKey,
    /// None disables the checks.
    pub idle_timeout: Option<Duration>,
}

impl SilenceMonitor<'_> {
    /// Waits for the next document. Bytes that complete no document do not prove liveness: a proxy may send them
    /// although the member has stopped.
    pub async fn next_document(
        &self,
        body: &mut StreamingResponse,
        target: &Target,
        documents: &mut DocumentSplitter,
        endpoint: &Endpoint,
        position: &mut Position,
        schedule: &mut CheckSchedule,
    ) -> WaitResult {
        let mut document = pin!(read_document(body, target, documents, self.caller.config().max_body));
        loop {
            if schedule.may_be_dropped() {
                return match clock::timeout(DROPPED_STREAM_WAIT, document.as_mut()).await {
                    Ok(Ok(document)) => WaitResult::Document(document),
                    Ok(Err(error)) => WaitResult::Broken(error),
                    Err(_) => WaitResult::Reopen,
                };
            }
            let waited = {
                let mut checking = pin!(self.next_check(endpoint, position, schedule));
                first(document.as_mut(), checking.as_mut()).await
            };
            match waited {
                First::Left(Ok(document)) => return WaitResult::Document(document),
                First::Left(Err(error)) => return WaitResult::Broken(error),
                First::Right(Err(error)) => return WaitResult::Unhealthy(error),
                First::Right(Ok(Some(missed))) => return WaitResult::Missed(missed),
                First::Right(Ok(None)) if self.can_follow_client(endpoint, position, schedule) => {
                    return WaitResult::Reopen;
                }
                First::Right(Ok(None)) => {}
            }
        }
    }

    /// Whether a balanced client has moved, and a new request there would find the position in the history.
    fn can_follow_client(&self, endpoint: &Endpoint, position: &Position, schedule: &CheckSchedule) -> bool {
        schedule.move_signal.should_move()
            && position.is_near(schedule.recent_index())
            && (self.caller.cluster.credentials_at(endpoint).is_none()
                || self.state.opening() < MAX_MOVES_WITH_PASSWORD)
    }

    /// Waits until the next check is due and runs it. Fails if the member is unhealthy, and returns what the watch
    /// has missed, if anything.
    pub async fn next_check(
        &self,
        endpoint: &Endpoint,
        position: &mut Position,
        schedule: &mut CheckSchedule,
    ) -> Result<Option<Box<Missed>>> {
        let Some(idle_timeout) = self.idle_timeout else { return std::future::pending().await };
        let interval = schedule.interval(idle_timeout);
        let (index, is_due) = match schedule.wait(interval, position).await {
            Due::History { index, turn: _turn } => {
                let is_hurried = schedule.has_store_run_away(index) || schedule.is_store_busy();
                let body_timeout = if is_hurried { BUSY_HISTORY_WAIT } else { HISTORY_WAIT };
                return Ok(self.check_history(endpoint, position, schedule, index, body_timeout).await);
            }
            Due::FarBehind(index) => (index, false),
            Due::Member => {
                let index = self.check_member(endpoint, schedule, interval).await?;
                if let Some(index) = self.find_restore(endpoint, position, index).await? {
                    return Ok(Some(Box::new(Missed::Restore(index))));
                }
                (index, schedule.is_history_check_due(idle_timeout))
            }
        };
        if position.needs_history_check(index, is_due) {
            let need = if position.needs_history_check(index, false) { Need::Urgent } else { Need::Routine };
            let has_password = self.caller.cluster.credentials_at(endpoint).is_some();
            // With this limit, a client's only watch is never held up for longer than its usual interval.
            let max_pause = if has_password { idle_timeout.mul_f64(SILENCE_SHARE) } else { Duration::ZERO };
            let (turns, time_left) = (self.state.history_checks.clone(), schedule.time_left_in_history());
            let (log, queued_at) = (self.caller.config().log.clone(), clock::now());
            let turn = async move {
                let turn = turns.clone().wait(need, max_pause, time_left).await;
                if has_password && clock::since(queued_at) > idle_timeout / 2 {
                    turns.warn_of_delay(&log, clock::since(queued_at));
                }
                turn
            };
            schedule.queue_history_check(index, need, turn);
        }
        Ok(None)
    }

    /// Runs the regular check of the member, and returns the store index.
    async fn check_member(&self, endpoint: &Endpoint, schedule: &mut CheckSchedule, interval: Duration) -> Result<u64> {
        let (asked_at, max_age) = (clock::now(), schedule.max_check_age(interval));
        // A slow check is already old when it ends. If it did not count, each waiting watch would send its own.
        let is_usable = |check: &Check| check.is_younger_than(max_age) || check.has_passed_since(asked_at);
        let check = self.check_unless(endpoint, is_usable).await;
        let index = check.result?;
        schedule.record_member_check(check.started_at, index);
        if schedule.should_subscribe() {
            schedule.set_subscription(self.state.store_index.subscribe(self.caller, index));
        }
        Ok(index)
    }

    /// Returns the store's index if that has gone back. `seen` may be from a member that lags or from an earlier check,
    /// so a quorum read that begins from now on decides. The watches of a client share it.
    pub async fn find_restore(&self, endpoint: &Endpoint, position: &Position, seen: u64) -> Result<Option<u64>> {
        if !position.is_ahead_of(seen) {
            return Ok(None);
        }
        let asked_at = clock::now();
        let index = Box::pin(self.check_unless(endpoint, |check| check.started_at > asked_at)).await.result?;
        Ok(Some(index).filter(|index| position.is_ahead_of(*index)))
    }

    /// Searches the history for a missed event.
    async fn check_history(
        &self,
        endpoint: &Endpoint,
        position: &mut Position,
        schedule: &mut CheckSchedule,
        index: u64,
        body_timeout: Duration,
    ) -> Option<Box<Missed>> {
        let store = schedule.subscription();
        let missed = Box::pin(self.search_in_time(endpoint, position, store, index, body_timeout)).await;
        if missed.is_some() && position.has_gap() {
            // Only the open connection can still deliver the events in the gap, so give it time in case it is just
            // slow.
            clock::sleep(HISTORY_WAIT).await;
        }
        schedule.record_history_check();
        missed
    }

    /// Runs `find_missed_event`, and starts again with the short wait if the store becomes busy. During the long wait,
    /// a burst could push the position out of the history.
    async fn search_in_time(
        &self,
        endpoint: &Endpoint,
        position: &mut Position,
        store: Option<Receiver<u64>>,
        index: u64,
        mut body_timeout: Duration,
    ) -> Option<Box<Missed>> {
        loop {
            let store = store.clone().filter(|_| body_timeout > BUSY_HISTORY_WAIT);
            let becoming_busy = pin!(async {
                let Some(mut store) = store else { return std::future::pending().await };
                drop(store.wait_for(|reached| *reached > index).await);
            });
            let searching = pin!(self.find_missed_event(endpoint, position, index, body_timeout));
            match first(searching, becoming_busy).await {
                First::Left(missed) => return missed,
                First::Right(()) => body_timeout = BUSY_HISTORY_WAIT,
            }
        }
    }

    /// Searches the history up to the store index `index` for an event that the watch should have received. The request
    /// does not stream and uses another connection, so it works even if the watch's connection has died, its member has
    /// stopped, or a proxy buffers streams. Finding nothing advances the position of an idle watch.
    async fn find_missed_event(
        &self,
        endpoint: &Endpoint,
        position: &mut Position,
        index: u64,
        body_timeout: Duration,
    ) -> Option<Box<Missed>> {
        let mut timeouts = 0;
        while timeouts < MAX_TIMEOUTS {
            let from = position.check_from();
            let request = self.watched.request(from, false);
            let response = match self.send_timed(endpoint, &request, body_timeout).await {
                Ok(WatchReply::Complete(response)) => response,
                Ok(WatchReply::Pending(mut waiting)) => {
                    position.skip_through(keys::response::index_of(&waiting.0.take_head()).unwrap_or(0));
                    return None;
                }
                // If several members share the address, the next connection may reach another one.
                Err(error) if error.status() == Status::Timeout => {
                    timeouts += 1;
                    continue;
                }
                Err(_) => return None,
            };
            if response.http_status != 200 {
                let refusal = failure::refusal(&response, endpoint.url(), Effect::Read);
                if is_history_cleared(&refusal) {
                    position.on_history_lost(refusal.server().map_or(index, |server| server.index.max(index)));
                }
                return None;
            }
            let (event, found) = event::decode(response.body.clone(), &response, endpoint.url()).ok()?;
            if found < from {
                return None;
            }
            if found > index {
                // The event has just happened and may still be in transit.
                position.skip_through(found.saturating_sub(1));
                return None;
            }
            if event::is_visible_to(self.watched, &event) {
                return Some(Box::new(Missed::Event { event: Box::new(event), index: found, head: response }));
            }
            // The history also has hidden keys. A check that stopped before `index` would fall behind busy ones.
            position.skip_through(found);
        }
        None
    }

    /// Sends a request of a history check. A slow response gives the next request more time, and a longer pause.
    async fn send_timed(&self, endpoint: &Endpoint, request: &Request, body_timeout: Duration) -> Result<WatchReply> {
        let (turns, limit) = (&self.state.history_checks, check_timeout(self.idle_timeout, SILENCE_SHARE));
        let timeout = turns.response_time().saturating_mul(2).min(limit).max(HISTORY_WAIT);
        let started = clock::now();
        let reply = call::send_watch(self.caller, endpoint, request, timeout, body_timeout).await;
        let after_head = if matches!(reply, Ok(WatchReply::Pending(_))) { body_timeout } else { Duration::ZERO };
        turns.record_response_time(clock::since(started).saturating_sub(after_head));
        reply
    }

    /// Checks the member and fetches the store index. May reuse a result that is at most `max_age` old.
    pub async fn check(&self, endpoint: &Endpoint, max_age: Duration) -> Check {
        self.check_unless(endpoint, |check| check.is_younger_than(max_age)).await
    }

    async fn check_unless(&self, endpoint: &Endpoint, is_usable: impl FnOnce(&Check) -> bool) -> Check {
        self.caller.cluster.probe.offer_key(self.watched.path());
        let timeout = check_timeout(self.idle_timeout, SILENCE_SHARE);
        let mut check = member_check::shared_check(self.caller, endpoint, Question::Quorum, is_usable, timeout).await;
        check.result = check.result.map_err(|error| {
            let text = format!(
                "{} has been silent, and has failed a check of its quorum: {}",
                endpoint.url(),
                error.message()
            );
            Error::new(Status::Timeout, text).at(endpoint.url()).with_http_status(error.http_status())
        });
        check
    }
}

/// The next document; None at the clean end of the body.
async fn read_document(
    body: &mut StreamingResponse,
    target: &Target,
    documents: &mut DocumentSplitter,
    max_body: usize,
) -> Result<Option<bytes::Bytes>> {
    loop {
        let Some(piece) = body.next_piece(target).await? else { return Ok(None) };
        documents.add(&piece).map_err(|error| error.at(&target.origin.to_string()))?;
        let document = documents.take();
        let bytes = document.as_ref().map_or(documents.unfinished_bytes(), bytes::Bytes::len);
        if bytes > max_body {
            let origin = target.origin.to_string();
            let text = format!("an event of {origin} is {}", over_limit_message(max_body));
            return Err(Error::new(Status::TooLarge, text).at(&origin));
        }
        if document.is_some() {
            return Ok(document);
        }
    }
}
