//! Waits on an idle watch for as long as its member is healthy and the history holds no event that the watch missed.
//! The first check comes soon after the watch opens, and the others at a rate that follows the store's.

use std::pin::pin;
use std::time::{Duration, Instant};

use tokio::sync::watch::Receiver;

use super::event;
use super::event::DocumentSplitter;
use super::opening::WatchedKey;
use super::state::WatchState;
use crate::cluster::caller::Caller;
use crate::cluster::endpoint::{Check, Endpoint};
use crate::cluster::member_check;
use crate::cluster::watch::{Position, check_timeout};
use crate::common::error::{Effect, Error, Result};
use crate::common::memory::over_limit_message;
use crate::common::status::Status;
use crate::net::body::StreamingResponse;
use crate::net::message::{HttpResponse, Target};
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
const SILENCE_SHARE: f64 = 0.65;

/// A stream that etcd may have dropped is reopened after this much silence. That is cheap once per 100 events, and
/// during a burst the next event soon drops out of the history.
const DROPPED_STREAM_WAIT: Duration = Duration::from_millis(10);

/// How many timeouts end a history check. Several members may share one address.
const MAX_TIMEOUTS: usize = 2;

/// How many events one history check may skip because the watch cannot see them.
const MAX_SKIPPED_EVENTS: usize = 100;

/// The result of waiting for the next document of a watch.
pub enum WaitResult {
    /// The next document, or None at the clean end of the body.
    Document(Option<bytes::Bytes>),
    Broken(Error),
    /// The member does not respond, or has no quorum.
    Unhealthy(Error),
    /// etcd may have dropped the stream, so the watch must be reopened at its position.
    MaybeDropped,
    /// The connection has died, or a proxy is buffering the response.
    Missed(Box<Missed>),
}

/// An event in the history that the watch should have received.
pub struct Missed {
    pub event: Response,
    pub index: u64,
    /// The head of the response that contained the event.
    pub head: HttpResponse,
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
                    Err(_) => WaitResult::MaybeDropped,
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
                First::Right(Ok(None)) => {}
            }
        }
    }

    /// Waits until the next check is due and runs it. Fails if the member is unhealthy, and returns a missed event if
    /// there is one.
    pub async fn next_check(
        &self,
        endpoint: &Endpoint,
        position: &mut Position,
        schedule: &mut CheckSchedule,
    ) -> Result<Option<Box<Missed>>> {
        let Some(idle_timeout) = self.idle_timeout else { return std::future::pending().await };
        let interval = schedule.interval(idle_timeout);
        let remaining = interval.saturating_sub(schedule.since_last_check());
        let waited = {
            let (mut sleeping, mut falling_behind) =
                (pin!(clock::sleep(remaining)), pin!(schedule.wait_until_far_behind(position)));
            first(sleeping.as_mut(), falling_behind.as_mut()).await
        };
        if let First::Right(index) = waited {
            return Ok(self.check_history(endpoint, position, schedule, index, BUSY_HISTORY_WAIT).await);
        }
        let check = self.check(endpoint, schedule.max_check_age(interval)).await;
        let index = check.result?;
        schedule.record_member_check(check.started_at, index);
        if schedule.should_subscribe() {
            schedule.set_subscription(self.state.store_index.subscribe(self.caller, index));
        }
        if !position.needs_history_check(index, schedule.is_history_check_due(idle_timeout)) {
            return Ok(None);
        }
        let body_timeout = if schedule.is_store_busy() { BUSY_HISTORY_WAIT } else { HISTORY_WAIT };
        Ok(self.check_history(endpoint, position, schedule, index, body_timeout).await)
    }

    /// Waits for a permit, then searches the history for a missed event.
    async fn check_history(
        &self,
        endpoint: &Endpoint,
        position: &mut Position,
        schedule: &mut CheckSchedule,
        index: u64,
        body_timeout: Duration,
    ) -> Option<Box<Missed>> {
        // Without a permit in time, the watch returns to checking the member and tries again later.
        let _permit = clock::timeout(HISTORY_WAIT, self.state.history_checks.acquire()).await.ok()?.ok()?;
        let missed = Box::pin(self.search_in_time(endpoint, position, schedule, index, body_timeout)).await;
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
        schedule: &CheckSchedule,
        index: u64,
        mut body_timeout: Duration,
    ) -> Option<Box<Missed>> {
        loop {
            let store = schedule.subscription().filter(|_| body_timeout > BUSY_HISTORY_WAIT);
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
        let (mut timeouts, mut skipped) = (0, 0);
        while timeouts < MAX_TIMEOUTS && skipped < MAX_SKIPPED_EVENTS {
            let from = position.check_from();
            let request = self.watched.request(from, false);
            let reply = call::send_watch(self.caller, endpoint, &request, HISTORY_WAIT, body_timeout).await;
            let response = match reply {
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
                return Some(Box::new(Missed { event, index: found, head: response }));
            }
            position.skip_through(found);
            skipped += 1;
        }
        None
    }

    /// Checks the member and fetches the store index. May reuse a result that is at most `max_age` old.
    pub async fn check(&self, endpoint: &Endpoint, max_age: Duration) -> Check {
        let timeout = check_timeout(self.idle_timeout, SILENCE_SHARE);
        let mut check = member_check::check(self.caller, endpoint, max_age, timeout).await;
        check.result = check.result.map_err(|error| {
            let text =
                format!("{} has been silent and cannot speak for its cluster: {}", endpoint.url(), error.message());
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

/// The smallest value of the growing interval. A short idle timeout or a busy store can still shorten it.
const MIN_INTERVAL: Duration = Duration::from_secs(1);

/// On a busy store an idle watch is checked more often, so that its position stays within the history of 1000 events.
const EVENTS_BETWEEN_CHECKS: u32 = 300;
const MIN_BUSY_INTERVAL: Duration = Duration::from_millis(200);

/// A watch that has been open this long may stay idle for hours, so it subscribes to the store index.
const SUBSCRIBE_AFTER: Duration = Duration::from_secs(3);

/// etcd drops a stream with 100 queued events but leaves the connection open: the queued events arrive, and then
/// nothing more. A stream that has delivered this many may have been dropped.
const SERVER_QUEUE_EVENTS: u32 = 100;

pub struct CheckSchedule {
    opened_at: Instant,
    /// Events received since it was last certain that none was missing.
    events: u32,
    /// The last store index seen, and when.
    last_index: (Instant, u64),
    time_for_events: Option<Duration>,
    /// When the member was last found alive. None if an event has arrived since.
    checked_at: Option<Instant>,
    /// The time of the last event or history check.
    unverified_since: Instant,
    /// Grows gradually, because an idle store can become busy.
    max_interval: Duration,
    has_passed_check: bool,
    /// Signals when the store has advanced by hundreds of events.
    store: Option<Receiver<u64>>,
}

impl CheckSchedule {
    /// `index` is the current store index.
    pub fn new(index: u64) -> CheckSchedule {
        let now = clock::read();
        CheckSchedule {
            opened_at: now,
            events: 0,
            last_index: (now, index),
            time_for_events: None,
            checked_at: None,
            unverified_since: now,
            max_interval: HISTORY_WAIT,
            has_passed_check: false,
            store: None,
        }
    }

    /// True if the watch should now subscribe to the store index.
    pub fn should_subscribe(&self) -> bool {
        self.store.is_none() && clock::since(self.opened_at) >= SUBSCRIBE_AFTER
    }

    pub fn subscription(&self) -> Option<Receiver<u64>> {
        self.store.clone()
    }

    pub fn set_subscription(&mut self, store: Option<Receiver<u64>>) {
        self.store = store;
    }

    /// Waits until the store is so far ahead that the position may soon drop out of the history. Returns the store
    /// index.
    pub async fn wait_until_far_behind(&mut self, position: &Position) -> u64 {
        if let Some(store) = &mut self.store {
            // Waits for a change first, so that an inconclusive check is not repeated immediately.
            while store.changed().await.is_ok() {
                let index = *store.borrow_and_update();
                if position.needs_history_check(index, false) {
                    return index;
                }
            }
            self.store = None;
        }
        std::future::pending().await
    }

    /// True if the member has passed a check after a silence.
    pub fn has_passed_check(&self) -> bool {
        self.has_passed_check
    }

    /// True if the watch has been open long enough to have received any event from the history.
    pub fn is_established(&self) -> bool {
        clock::since(self.opened_at) >= HISTORY_WAIT
    }

    pub fn record_event(&mut self) {
        self.events = self.events.saturating_add(1);
        self.checked_at = None;
        self.unverified_since = clock::read();
    }

    pub fn record_history_check(&mut self) {
        self.unverified_since = clock::read();
    }

    /// True if the connection may have died since it was last verified. The threshold is half the longest interval, so
    /// that a check after a full one always exceeds it.
    pub fn is_history_check_due(&self, idle_timeout: Duration) -> bool {
        clock::since(self.unverified_since) >= idle_timeout.mul_f64(SILENCE_SHARE / 2.0)
    }

    pub fn since_last_check(&self) -> Duration {
        self.checked_at.map_or(Duration::ZERO, clock::since)
    }

    /// The maximum age at which another watch's member check can be reused.
    pub fn max_check_age(&self, interval: Duration) -> Duration {
        // After the first check only liveness matters, which another watch's check also shows. Before it, earlier
        // events need time to arrive.
        if self.checked_at.is_some() { interval } else { interval / 2 }
    }

    pub fn may_be_dropped(&self) -> bool {
        self.events >= SERVER_QUEUE_EVENTS
    }

    /// True if the store advances so fast that events soon drop out of its history.
    pub fn is_store_busy(&self) -> bool {
        self.time_for_events.is_some_and(|time| time < HISTORY_WAIT.saturating_mul(3))
    }

    /// Records that a member check sent at `asked_at`, possibly by another watch, returned `index`.
    pub fn record_member_check(&mut self, asked_at: Instant, index: u64) {
        self.has_passed_check = true;
        self.checked_at = Some(asked_at);
        let (at, before) = std::mem::replace(&mut self.last_index, (clock::read(), index));
        self.max_interval = clock::since(at).saturating_mul(2);
        if before > 0 {
            let events = u32::try_from(index.saturating_sub(before)).unwrap_or(u32::MAX);
            self.time_for_events =
                clock::since(at).checked_div(events).and_then(|each| each.checked_mul(EVENTS_BETWEEN_CHECKS));
        }
    }

    pub fn interval(&self, limit: Duration) -> Duration {
        if let Some(remaining) = HISTORY_WAIT.checked_sub(clock::since(self.opened_at)) {
            return remaining;
        }
        let limit = limit.mul_f64(SILENCE_SHARE).min(self.max_interval.max(MIN_INTERVAL));
        self.time_for_events.map_or(limit, |time| limit.min(time.max(MIN_BUSY_INTERVAL)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_quiet_store_is_looked_at_once_per_silence_and_a_busy_one_more_often() {
        let limit = Duration::from_secs(10);
        let since = Instant::now().checked_sub(limit).expect("a past");
        let after_ten_seconds_with = |events: u64| {
            let mut schedule = CheckSchedule {
                opened_at: since,
                last_index: (since, 1000),
                max_interval: limit,
                ..CheckSchedule::new(1000)
            };
            schedule.record_member_check(Instant::now(), 1000 + events);
            schedule.interval(limit)
        };
        let interval = limit.mul_f64(SILENCE_SHARE);
        assert_eq!(after_ten_seconds_with(0), interval);
        assert_eq!(after_ten_seconds_with(100), interval);
        assert_eq!(after_ten_seconds_with(2000).as_millis(), 1500);
        assert_eq!(after_ten_seconds_with(1_000_000), MIN_BUSY_INTERVAL);
    }

    #[test]
    fn the_first_look_is_when_the_history_must_have_come() {
        let schedule = CheckSchedule::new(7);
        let interval = schedule.interval(Duration::from_secs(10));
        assert!(interval <= HISTORY_WAIT && interval > HISTORY_WAIT / 2, "{interval:?}");
        assert!(!schedule.is_established());
    }
}
