//! How far one watch is known to be, from its events and from the reports of progress on its stream.

use super::events::Envelope;
use crate::v3::wire::decode::index;

/// etcd sends a watch at most this many revisions of history at once, so a smaller batch is the last.
const HISTORY_BATCH: usize = 1000;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Report {
    /// Every watch that the server had has received all events up to this revision.
    Ordered(u64),
    /// The same, but only for the watches that are synced.
    Settled(u64),
}

/// How far one watch is known to be.
#[derive(Default)]
pub struct WatchPosition {
    /// All events up to this revision have arrived.
    complete: u64,
    is_synced: bool,
    is_filtered: bool,
    /// The store's revision when the watch was created, and the reports from before that which may still come.
    created_at: u64,
    earlier_reports: u32,
    /// The number of events so far in a fragmented response.
    fragment_events: usize,
    /// The reviews since the watch was created or last had events. None if that was after the previous review.
    quiet_reviews: Option<u32>,
}

impl WatchPosition {
    /// For a watch of the events after revision `after`.
    pub fn new(after: u64, created_at: u64, is_filtered: bool, earlier_reports: u32) -> WatchPosition {
        let is_synced = after >= created_at;
        let quiet_reviews = Some(0);
        WatchPosition {
            complete: after,
            is_synced,
            is_filtered,
            created_at,
            earlier_reports,
            fragment_events: 0,
            quiet_reviews,
        }
    }

    pub fn complete(&self) -> u64 {
        self.complete
    }

    pub fn is_synced(&self) -> bool {
        self.is_synced
    }

    /// Counts a review. Returns how many in a row have found the watch *stuck*: quiet, and not known to be synced.
    pub fn on_review(&mut self) -> u32 {
        let reviews = self.quiet_reviews.map_or(0, |reviews| reviews.saturating_add(1));
        self.quiet_reviews = Some(reviews);
        if self.is_synced { 0 } else { reviews }
    }

    /// `last_revision` is that of the message's last event.
    pub fn on_events(&mut self, envelope: &Envelope, last_revision: i64, is_congested: bool) {
        let count = self.fragment_events.saturating_add(envelope.event_count);
        // A filter can shorten a full batch.
        let is_last = last_revision == envelope.revision || (count < HISTORY_BATCH && !self.is_filtered);
        self.is_synced = is_last && !envelope.is_fragment && !is_congested;
        (self.earlier_reports, self.quiet_reviews) = (0, None);
        self.fragment_events = if envelope.is_fragment { count } else { 0 };
        if !envelope.is_fragment {
            self.complete = self.complete.max(index(last_revision));
        }
    }

    /// Returns the watch's new position, if the report gives it one.
    pub fn on_report(&mut self, report: Report) -> Option<u64> {
        match report {
            Report::Ordered(revision) if revision <= self.created_at && self.earlier_reports > 0 => {
                self.earlier_reports -= 1;
                None
            }
            Report::Ordered(revision) => self.on_notification(revision),
            Report::Settled(revision) if self.is_synced => self.advance(revision),
            Report::Settled(_) => None,
        }
    }

    /// The same for a notification to this one watch, which is ordered on every version.
    pub fn on_notification(&mut self, revision: u64) -> Option<u64> {
        if self.fragment_events > 0 {
            return None;
        }
        (self.is_synced, self.earlier_reports) = (true, 0);
        self.advance(revision)
    }

    fn advance(&mut self, revision: u64) -> Option<u64> {
        (revision > self.complete).then(|| {
            self.complete = revision;
            revision
        })
    }
}

#[cfg(test)]
mod tests {
    use super::Report::*;
    use super::*;

    #[test]
    fn a_report_that_may_be_older_than_a_watch_does_not_pass_its_history() {
        let mut position = WatchPosition::new(5, 10, false, 2);
        assert_eq!([10; 3].map(|revision| position.on_report(Ordered(revision))), [None, None, Some(10)]);
        assert_eq!(WatchPosition::new(5, 10, false, 2).on_report(Ordered(11)), Some(11));
    }

    #[test]
    fn a_full_batch_announces_more_unless_it_reaches_the_revision_of_the_store() {
        let mut position = WatchPosition::new(1, 9, false, 0);
        assert_eq!(position.on_report(Settled(9)), None);
        for (event_count, is_fragment, last, is_congested, is_synced) in [
            (1000, false, 7, false, false),
            (900, true, 7, false, false),
            (100, false, 7, false, false),
            (999, false, 7, false, true),
            (5000, false, 9, false, true),
            (1, false, 9, true, false),
        ] {
            let envelope = Envelope { revision: 9, is_fragment, event_count, ..Envelope::default() };
            position.on_events(&envelope, last, is_congested);
            assert_eq!(position.is_synced(), is_synced, "after {event_count} events");
        }
    }
}
