//! Decides how far the watches of a stream have got while they receive no events.
//!
//! Before etcd 3.4.25 and 3.5.8, the response to a progress request can overtake events, and is sent even while a watch
//! still reads history. So a revision counts only one round of requests later, and only for watches that have caught up.

use super::events::Envelope;

/// etcd sends a watch at most this many revisions of history at once, so a smaller batch is the last.
const HISTORY_BATCH: u64 = 1000;

/// A member reads this many revisions of history in less than a round.
const SHORT_HISTORY: u64 = 100_000;

/// A member serves the history of 512 watches at a time, and of at least this many in a round.
const WATCHES_PER_ROUND: u64 = 1024;

/// After this many rounds without events, a member has no more history for a watch. That holds only for rounds that
/// begin with a probe, which waits while the member reads history.
const QUIET_ROUNDS: u64 = 8;

/// The rounds of one stream.
#[derive(Default)]
pub struct Rounds {
    /// The store's revision in an earlier round.
    candidate: u64,
    /// Whether events from before the candidate have arrived in this round, so that more may be on their way.
    has_late_events: bool,
    is_open: bool,
}

impl Rounds {
    pub fn begin(&mut self) {
        self.is_open = true;
    }

    pub fn on_events(&mut self, store_revision: u64) {
        self.has_late_events |= store_revision <= self.candidate;
    }

    /// Ends the round. Returns the revision up to which the events of all watches that have caught up have arrived.
    pub fn end(&mut self, store_revision: u64) -> Option<u64> {
        if !std::mem::take(&mut self.is_open) || std::mem::take(&mut self.has_late_events) {
            return None;
        }
        Some(std::mem::replace(&mut self.candidate, store_revision))
    }
}

/// Whether the member may still have history to send to one watch.
#[derive(Default)]
pub struct Backlog {
    /// The rounds that the member may need, whatever events arrive.
    rounds: u64,
    /// The rounds with a probe that it may need, unless a short batch arrives.
    quiet_rounds: u64,
    /// The number of events so far in a fragmented response.
    fragment_events: u64,
}

impl Backlog {
    /// For a watch that starts `history` revisions in the past, on a stream of this many watches.
    pub fn new(history: u64, is_filtered: bool, watches: usize) -> Backlog {
        // A filter can shorten or hide a batch, so allow a round for each.
        let batches = if is_filtered { history / HISTORY_BATCH } else { 0 };
        Backlog {
            rounds: if history == 0 { 0 } else { 1 + batches + watches as u64 / WATCHES_PER_ROUND },
            quiet_rounds: if history < SHORT_HISTORY { 0 } else { QUIET_ROUNDS },
            fragment_events: 0,
        }
    }

    /// `last_revision` is that of the message's last event.
    pub fn on_events(&mut self, envelope: &Envelope, last_revision: i64) {
        let count = self.fragment_events.saturating_add(envelope.event_count as u64);
        self.fragment_events = if envelope.is_fragment { count } else { 0 };
        self.quiet_rounds = if count < HISTORY_BATCH || last_revision == envelope.revision { 0 } else { QUIET_ROUNDS };
    }

    /// Whether a response has arrived only in part.
    pub fn is_between_fragments(&self) -> bool {
        self.fragment_events > 0
    }

    /// Counts a round. Returns whether the watch had caught up before it.
    pub fn on_round(&mut self, had_probe: bool) -> bool {
        let has_caught_up = self.rounds == 0 && self.quiet_rounds == 0 && !self.is_between_fragments();
        match self.rounds {
            0 => self.quiet_rounds = self.quiet_rounds.saturating_sub(had_probe.into()),
            _ => self.rounds -= 1,
        }
        has_caught_up
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn round(rounds: &mut Rounds, revision: u64) -> Option<u64> {
        rounds.begin();
        rounds.end(revision)
    }

    fn rounds_to_catch_up(backlog: &mut Backlog, had_probe: bool) -> Option<u64> {
        (0..100).find(|_| backlog.on_round(had_probe))
    }

    #[test]
    fn a_revision_counts_after_a_round_without_older_events() {
        let mut rounds = Rounds::default();
        assert_eq!(round(&mut rounds, 10), Some(0));
        assert_eq!(rounds.end(11), None, "a second response is no round");
        rounds.on_events(10);
        assert_eq!(round(&mut rounds, 20), None);
        rounds.on_events(11);
        assert_eq!([30, 40].map(|revision| round(&mut rounds, revision)), [Some(10), Some(30)]);
    }

    #[test]
    fn a_new_watch_waits_as_long_as_its_history_may_take() {
        for (history, is_filtered, watches, expected) in
            [(0, true, 5000, 0), (5000, false, 1, 1), (5000, true, 1, 6), (1, false, 5000, 5), (400_000, false, 1, 9)]
        {
            assert_eq!(rounds_to_catch_up(&mut Backlog::new(history, is_filtered, watches), true), Some(expected));
        }
    }

    #[test]
    fn a_full_batch_announces_more_unless_it_reaches_the_revision_of_the_store() {
        let mut backlog = Backlog::new(400_000, false, 1);
        assert_eq!(rounds_to_catch_up(&mut backlog, false), None);
        for (event_count, is_fragment, last, expected) in [
            (1000, false, 7, None),
            (900, true, 7, None),
            (100, false, 7, None),
            (999, false, 7, Some(0)),
            (5000, false, 9, Some(0)),
        ] {
            backlog.on_events(&Envelope { watch_id: 1, revision: 9, is_fragment, event_count }, last);
            assert_eq!(rounds_to_catch_up(&mut backlog, false), expected, "after {event_count} events");
        }
    }
}
