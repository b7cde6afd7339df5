//! When a quiet watch is looked after next: soon after its start, then as often as the store moves.

use std::time::{Duration, Instant};

use tokio::sync::watch::Receiver;

use super::silence::{AMPLE, SILENT_PART};
use crate::cluster::watch::position::Position;

/// Whatever the limit is, a member is not asked more often than this because of it.
const SHORTEST_SILENCE: Duration = Duration::from_secs(1);

/// On a busy store a quiet watch is looked after more often, so that it does not fall out of the history, of 1000 events.
const EVENTS_BETWEEN_LOOKS: u32 = 300;
const SHORTEST_ON_A_BUSY_STORE: Duration = Duration::from_millis(200);

/// A watch that has been open for so long may be quiet for hours.
const LONG: Duration = Duration::from_secs(3);

/// etcd drops a stream for which 100 events wait, and leaves it open: what waits still comes, and then nothing, for ever.
/// A stream that has brought as many may be such a one.
const EVENTS_BEFORE_DEAFNESS: u32 = 100;

pub struct CheckSchedule {
    opened_at: Instant,
    /// Since it was last known that none was missing.
    events: u32,
    /// The store's index, and when it was seen.
    last: (Instant, u64),
    time_for_events: Option<Duration>,
    /// When the member was last found alive, if nothing has come since then.
    looked_at: Option<Instant>,
    /// Since when nothing has come, and nobody has looked into the history.
    unproven_since: Instant,
    /// A quiet store can become busy, so the pauses grow slowly.
    longest: Duration,
    was_trusted: bool,
    /// Tells when the store has gone on by hundreds of events.
    store: Option<Receiver<u64>>,
}

impl CheckSchedule {
    /// The store had `index` just now.
    pub fn from(index: u64) -> CheckSchedule {
        let now = Instant::now();
        CheckSchedule {
            opened_at: now,
            events: 0,
            last: (now, index),
            time_for_events: None,
            looked_at: None,
            unproven_since: now,
            longest: AMPLE,
            was_trusted: false,
            store: None,
        }
    }

    /// Whether the watch is to be told from now on how far the store has got.
    pub fn wants_to_listen(&self) -> bool {
        self.store.is_none() && self.opened_at.elapsed() >= LONG
    }

    pub fn listens(&mut self, store: Option<Receiver<u64>>) {
        self.store = store;
    }

    /// Ends when the store has left the position so far behind that its history may forget it soon; gives the store's index.
    pub async fn store_leaves(&mut self, position: &Position) -> u64 {
        if let Some(store) = &mut self.store {
            // Each time that it goes on, so that a look which has led nowhere is not repeated at once.
            while store.changed().await.is_ok() {
                let index = *store.borrow_and_update();
                if position.needs_a_look(index, false) {
                    return index;
                }
            }
            self.store = None;
        }
        std::future::pending().await
    }

    /// Whether the member has answered when it was asked, which was after a silence.
    pub fn was_trusted(&self) -> bool {
        self.was_trusted
    }

    /// Whether the watch has been open long enough to have brought what it found in the history.
    pub fn has_lasted(&self) -> bool {
        self.opened_at.elapsed() >= AMPLE
    }

    /// An event has come.
    pub fn event(&mut self) {
        self.events = self.events.saturating_add(1);
        self.looked_at = None;
        self.unproven_since = Instant::now();
    }

    /// Somebody has looked into the history.
    pub fn proven(&mut self) {
        self.unproven_since = Instant::now();
    }

    /// Whether the connection may have died since it was last known to be well. Half a silence, so that every look after a
    /// whole one finds it so.
    pub fn is_unproven(&self, limit: Duration) -> bool {
        self.unproven_since.elapsed() >= limit.mul_f64(SILENT_PART / 2.0)
    }

    pub fn since_the_last_look(&self) -> Duration {
        self.looked_at.map_or(Duration::ZERO, |looked_at| looked_at.elapsed())
    }

    /// How old the answer to another watch's question may be.
    pub fn fresh(&self, silence: Duration) -> Duration {
        // After a look nothing but liveness is in question, and another watch's look shows that as well. What came before
        // the first look must be given time to come.
        if self.looked_at.is_some() { silence } else { silence / 2 }
    }

    pub fn may_be_deaf(&self) -> bool {
        self.events >= EVENTS_BEFORE_DEAFNESS
    }

    /// Whether the store moves so fast that its history has little time for anybody.
    pub fn is_hurried(&self) -> bool {
        self.time_for_events.is_some_and(|time| time < AMPLE.saturating_mul(3))
    }

    /// The member was asked at `asked_at`, perhaps by another watch, and told its index.
    pub fn seen(&mut self, asked_at: Instant, index: u64) {
        self.was_trusted = true;
        self.looked_at = Some(asked_at);
        let (at, before) = std::mem::replace(&mut self.last, (Instant::now(), index));
        self.longest = at.elapsed().saturating_mul(2);
        if before > 0 {
            let events = u32::try_from(index.saturating_sub(before)).unwrap_or(u32::MAX);
            self.time_for_events =
                at.elapsed().checked_div(events).and_then(|each| each.checked_mul(EVENTS_BETWEEN_LOOKS));
        }
    }

    pub fn silence(&self, limit: Duration) -> Duration {
        if let Some(rest) = AMPLE.checked_sub(self.opened_at.elapsed()) {
            return rest;
        }
        let limit = limit.mul_f64(SILENT_PART).min(self.longest.max(SHORTEST_SILENCE));
        self.time_for_events.map_or(limit, |time| limit.min(time.max(SHORTEST_ON_A_BUSY_STORE)))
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
            let mut pace =
                CheckSchedule { opened_at: since, last: (since, 1000), longest: limit, ..CheckSchedule::from(1000) };
            pace.seen(Instant::now(), 1000 + events);
            pace.silence(limit)
        };
        let silence = limit.mul_f64(SILENT_PART);
        assert_eq!(after_ten_seconds_with(0), silence);
        assert_eq!(after_ten_seconds_with(100), silence);
        assert_eq!(after_ten_seconds_with(2000).as_millis(), 1500);
        assert_eq!(after_ten_seconds_with(1_000_000), SHORTEST_ON_A_BUSY_STORE);
    }

    #[test]
    fn the_first_look_is_when_the_history_must_have_come() {
        let pace = CheckSchedule::from(7);
        let silence = pace.silence(Duration::from_secs(10));
        assert!(silence <= AMPLE && silence > AMPLE / 2, "{silence:?}");
        assert!(!pace.has_lasted());
    }
}
