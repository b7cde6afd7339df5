//! When one idle watch needs its next check. The first comes soon after the watch opens, and the others at a rate that
//! follows the store's.

use std::pin::pin;
use std::time::{Duration, Instant};

use tokio::sync::watch::Receiver;

use super::position::Position;
use super::silence::{HISTORY_WAIT, SILENCE_SHARE};
use super::turns::{Need, Turn};
use crate::cluster::move_signal::MoveSignal;
use crate::rt::clock;
use crate::rt::future::{BoxFuture, First, first};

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

/// What an idle watch has to do next.
pub enum Due {
    /// Check the member.
    Member,
    /// Queue a history check, because the store has reached this index.
    FarBehind(u64),
    /// Check the history up to `index`.
    History { index: u64, turn: Turn },
}

/// A history check that waits for its turn. It keeps its place while the watch checks its member.
struct QueuedCheck {
    index: u64,
    need: Need,
    turn: BoxFuture<'static, Turn>,
}

pub struct CheckSchedule {
    pub move_signal: MoveSignal,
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
    queued: Option<QueuedCheck>,
}

impl CheckSchedule {
    /// `index` is the current store index.
    pub fn new(index: u64) -> CheckSchedule {
        let now = clock::now();
        CheckSchedule {
            move_signal: MoveSignal::default(),
            opened_at: now,
            events: 0,
            last_index: (now, index),
            time_for_events: None,
            checked_at: None,
            unverified_since: now,
            max_interval: HISTORY_WAIT,
            has_passed_check: false,
            store: None,
            queued: None,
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

    /// Waits until something is due. The member is checked once in each `interval`.
    pub async fn wait(&mut self, interval: Duration, position: &Position) -> Due {
        let sleeping = pin!(clock::sleep(interval.saturating_sub(self.since_last_check())));
        let falling_behind = pin!(wait_until_far_behind(&mut self.store, position));
        let queueing = pin!(async {
            let Some(queued) = &mut self.queued else { return std::future::pending().await };
            let due = Due::History { index: queued.index, turn: queued.turn.as_mut().await };
            self.queued = None;
            due
        });
        match first(queueing, pin!(first(sleeping, falling_behind))).await {
            First::Left(due) => due,
            First::Right(First::Left(())) => Due::Member,
            First::Right(First::Right(index)) => Due::FarBehind(index),
        }
    }

    /// Queues a check of the history up to `index`. One that is queued already stays, unless the need has grown.
    pub fn queue_history_check(&mut self, index: u64, need: Need, turn: impl Future<Output = Turn> + Send + 'static) {
        match &mut self.queued {
            Some(queued) if queued.need >= need => queued.index = queued.index.max(index),
            _ => self.queued = Some(QueuedCheck { index, need, turn: Box::pin(turn) }),
        }
    }

    /// True if the store has reached `index` in a burst that no member check has seen yet.
    pub fn has_store_run_away(&self, index: u64) -> bool {
        index > self.last_index.1
    }

    /// The store index in a member check of the last moments, or else 0.
    pub fn recent_index(&self) -> u64 {
        let max_age = self.time_for_events.map_or(MIN_INTERVAL, |time| time.min(MIN_INTERVAL));
        if self.checked_at.is_some_and(|at| clock::since(at) <= max_age) { self.last_index.1 } else { 0 }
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
        // The watch may now wait for its reader, and must not hold up the queue meanwhile.
        self.queued = None;
        self.unverified_since = clock::now();
    }

    pub fn record_history_check(&mut self) {
        self.unverified_since = clock::now();
    }

    /// True if the connection may have died since it was last verified. The threshold is half the longest interval, so
    /// that a check after a full one always exceeds it.
    pub fn is_history_check_due(&self, idle_timeout: Duration) -> bool {
        clock::since(self.unverified_since) >= idle_timeout.mul_f64(SILENCE_SHARE / 2.0)
    }

    fn since_last_check(&self) -> Duration {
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

    /// How long a watch that has fallen behind can safely wait for its check.
    pub fn time_left_in_history(&self) -> Duration {
        self.time_for_events.unwrap_or_default()
    }

    /// True if the store advances so fast that events soon drop out of its history.
    pub fn is_store_busy(&self) -> bool {
        self.time_for_events.is_some_and(|time| time < HISTORY_WAIT.saturating_mul(3))
    }

    /// Records that a member check sent at `asked_at`, possibly by another watch, returned `index`.
    pub fn record_member_check(&mut self, asked_at: Instant, index: u64) {
        self.has_passed_check = true;
        self.checked_at = Some(asked_at);
        self.record_index(clock::now(), index);
    }

    fn record_index(&mut self, now: Instant, index: u64) {
        let (at, before) = std::mem::replace(&mut self.last_index, (now, index));
        let elapsed = now.saturating_duration_since(at);
        self.max_interval = elapsed.saturating_mul(2);
        if before > 0 {
            let events = u32::try_from(index.saturating_sub(before)).unwrap_or(u32::MAX);
            self.time_for_events = elapsed.checked_div(events).and_then(|each| each.checked_mul(EVENTS_BETWEEN_CHECKS));
        }
    }

    pub fn interval(&self, limit: Duration) -> Duration {
        if let Some(remaining) = HISTORY_WAIT.checked_sub(clock::since(self.opened_at)) {
            return remaining;
        }
        // A watch follows its client after a check, for which its events may leave little time.
        let grown = if self.move_signal.should_move() { MIN_INTERVAL } else { self.max_interval.max(MIN_INTERVAL) };
        let limit = limit.mul_f64(SILENCE_SHARE).min(grown);
        self.time_for_events.map_or(limit, |time| limit.min(time.max(MIN_BUSY_INTERVAL)))
    }
}

/// Waits until the store is so far ahead that the position may soon drop out of the history. Returns the store index.
async fn wait_until_far_behind(subscription: &mut Option<Receiver<u64>>, position: &Position) -> u64 {
    if let Some(store) = subscription {
        // Waits for a change first, so that an inconclusive check is not repeated immediately.
        while store.changed().await.is_ok() {
            let index = *store.borrow_and_update();
            if position.needs_history_check(index, false) {
                return index;
            }
        }
        *subscription = None;
    }
    std::future::pending().await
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
            schedule.record_index(since + limit, 1000 + events);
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
