//! Where a watch over v2 resumes. No event is lost as long as every new request starts at `Position::wait_index`. Only
//! responses to the watch itself advance it: a store index seen on another connection does not show what a dead
//! connection has missed.

/// etcd v2 keeps 1000 events for the whole store. An idle watch that lags by more than this checks the history, which
/// advances its position.
const MAX_LAG: u64 = 250;

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Position {
    /// Every event before this index was delivered or does not concern the watch. For a watch that starts at the
    /// present, None until the store's index is known.
    next: Option<u64>,
    /// The lowest index that the current request may still deliver. A late event can be below `next` if a history check
    /// found nothing before it arrived.
    lowest: u64,
    /// The store's index when the current request was registered.
    registered: u64,
    /// Set if part of the history was discarded before it was checked. Checks continue from this index, to detect a
    /// dead connection.
    after_gap: Option<u64>,
    /// The highest index in any response to this watch. The store cannot go below it.
    highest: u64,
}

/// Where the server found an event.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum EventSource {
    /// In the history. A stream delivers nothing after such an event.
    History,
    /// It happened while the request waited.
    Live,
}

/// The server returned an event from before the requested position.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct StaleEvent {
    pub wanted: u64,
}

impl Position {
    /// The position after `index`. 0 starts at the present.
    pub fn after(index: u64) -> Position {
        let next = index.checked_add(1).filter(|_| index > 0);
        Position { next, lowest: next.unwrap_or(0), registered: 0, after_gap: None, highest: 0 }
    }

    /// The `waitIndex` of the next request. 0 starts at the present.
    pub fn wait_index(&self) -> u64 {
        self.next.unwrap_or(0)
    }

    /// Records that a request was registered at store index `index` (0 if the server reported none).
    pub fn on_registered(&mut self, index: u64) {
        self.highest = self.highest.max(index);
        self.registered = index;
        self.after_gap = None;
        // A watch that starts at the present skips the history, so it receives every event after this index.
        if self.next.is_none() && index > 0 {
            self.next = index.checked_add(1);
        }
        self.lowest = self.wait_index();
    }

    /// Whether `index` (0 if unknown) is below the highest one seen. For one member that can be a lag. For a quorum read
    /// that began later, it proves that the store was restored or recreated.
    pub fn is_ahead_of(&self, index: u64) -> bool {
        index > 0 && index < self.highest
    }

    /// Whether the event at `index` was already delivered, so that the current request must not return it.
    pub fn is_past(&self, index: u64) -> bool {
        index < self.lowest
    }

    /// Advances the position past the event at `index`.
    pub fn on_event(&mut self, index: u64) -> Result<EventSource, StaleEvent> {
        if self.is_past(index) {
            return Err(StaleEvent { wanted: self.lowest });
        }
        self.next = index.checked_add(1);
        self.lowest = index.saturating_add(1);
        self.highest = self.highest.max(index);
        // Events arrive in order, so the gap held none.
        self.after_gap = None;
        Ok(if index <= self.registered { EventSource::History } else { EventSource::Live })
    }

    /// The index after which the current request, or its parallel stream, delivers live events.
    pub fn live_after(&self) -> u64 {
        self.registered
    }

    /// Records that the watch has no undelivered event before `index`.
    pub fn skip_to(&mut self, index: u64) {
        self.next = self.next.max(Some(index));
    }

    /// Whether the known history may hold events after the position.
    pub fn has_history_to_read(&self) -> bool {
        self.next.is_some_and(|next| next <= self.registered)
    }

    /// The next indexes to read from the history, at most `limit` of them.
    pub fn history_to_read(&self, limit: u64) -> std::ops::RangeInclusive<u64> {
        let next = self.next.unwrap_or(u64::MAX);
        next..=self.registered.min(next.saturating_add(limit.saturating_sub(1)))
    }

    /// The index at which a history check starts, or 0 if it is not known yet.
    pub fn check_from(&self) -> u64 {
        self.after_gap.unwrap_or(self.wait_index())
    }

    /// Whether to check the history for a missed event, now that the store has reached `index`. `is_due` means that the
    /// last check was long ago.
    pub fn needs_history_check(&self, index: u64, is_due: bool) -> bool {
        let from = self.check_from();
        from > 0 && (is_due && index > self.registered && index >= from || index.saturating_sub(from) > MAX_LAG)
    }

    /// Records that the history has no event for the watch from `check_from` up to and including `index`.
    pub fn skip_through(&mut self, index: u64) {
        self.highest = self.highest.max(index);
        let next = index.saturating_add(1);
        match &mut self.after_gap {
            Some(from) => *from = next.max(*from),
            None => self.next = self.next.max(Some(next)),
        }
    }

    /// Records that the history at `check_from` was discarded and the store has reached `index`. Only the current
    /// request can still deliver the events in between.
    pub fn on_history_lost(&mut self, index: u64) {
        self.after_gap = Some(index.saturating_add(1).max(self.check_from()));
    }

    /// Whether the position is known, and at most a small part of the history behind the store's `index` (0 if unknown).
    pub fn is_near(&self, index: u64) -> bool {
        index > 0 && self.next.is_some_and(|next| index.saturating_sub(next) <= MAX_LAG)
    }

    /// Whether there may be events that only the current request can deliver.
    pub fn has_gap(&self) -> bool {
        self.after_gap.is_some()
    }

    /// Goes back to after `index`, for events that were discarded unread.
    pub fn go_back(&mut self, index: u64) {
        *self = Position { highest: self.highest, ..Position::after(index) };
    }

    /// Restarts the position after a snapshot at `index` has been delivered.
    pub fn on_snapshot(&mut self, index: u64) {
        let next = index.checked_add(1);
        *self = Position { next, lowest: self.lowest, registered: index, after_gap: None, highest: index };
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_watch_from_now_on_starts_behind_the_index_of_the_first_answer() {
        let mut position = Position::after(0);
        assert_eq!(position.wait_index(), 0);
        position.on_registered(41);
        assert_eq!((position.wait_index(), position.has_history_to_read()), (42, false));
        position.on_registered(50);
        assert_eq!(position.wait_index(), 42, "a second request must not skip 42 to 50");
    }

    #[test]
    fn a_watch_after_an_index_starts_behind_it_as_in_go() {
        assert_eq!(Position::after(19).wait_index(), 20);
    }

    #[test]
    fn an_event_from_the_history_is_told_from_a_live_one() {
        let mut position = Position::after(10);
        position.on_registered(20);
        assert_eq!(position.on_event(15), Ok(EventSource::History));
        assert!(position.has_history_to_read());
        assert_eq!(position.on_event(20), Ok(EventSource::History));
        assert!(!position.has_history_to_read());
        assert_eq!(position.on_event(21), Ok(EventSource::Live));
        assert_eq!(position.wait_index(), 22);
    }

    #[test]
    fn the_history_to_read_ends_where_the_store_was() {
        let mut position = Position::after(10);
        position.on_registered(20);
        assert_eq!(position.history_to_read(4), 11..=14);
        assert_eq!(position.history_to_read(400), 11..=20);
        position.on_event(20).expect("in front");
        assert!(position.history_to_read(4).is_empty() && Position::after(0).history_to_read(4).is_empty());
    }

    #[test]
    fn an_event_from_before_the_position_is_refused_and_the_position_stays() {
        let mut position = Position::after(10);
        assert_eq!(position.on_event(10), Err(StaleEvent { wanted: 11 }));
        assert_eq!(position.wait_index(), 11);
    }

    #[test]
    fn a_store_that_has_gone_back_is_noticed_and_what_the_caller_asked_for_is_no_proof_of_it() {
        let mut position = Position::after(1000);
        position.on_registered(50);
        assert!(!position.is_ahead_of(50), "the caller may wait for the future");
        position.on_event(1001).expect("in front");
        assert!(position.is_ahead_of(1000) && !position.is_ahead_of(1001) && !position.is_ahead_of(0));
        position.skip_through(1020);
        assert!(position.is_ahead_of(1019), "the watch would pass over what is written up to 1020");

        position.on_snapshot(7);
        assert!(!position.is_ahead_of(7), "a new beginning");
    }

    #[test]
    fn what_the_store_does_elsewhere_moves_nothing_but_a_look_into_the_history_does() {
        let mut position = Position::after(10);
        position.on_registered(20);
        assert!(!position.needs_history_check(20, true), "nothing has happened since then");
        assert!(position.needs_history_check(21, true) && !position.needs_history_check(21, false));
        assert!(position.needs_history_check(400, false), "or the history forgets the place");
        assert_eq!(position.wait_index(), 11);
        position.skip_through(400);
        assert_eq!((position.wait_index(), position.needs_history_check(400, true)), (401, false));
        position.skip_through(50);
        assert_eq!(position.wait_index(), 401, "a member that lags behind does not move it back");
    }

    #[test]
    fn a_late_event_from_the_history_is_still_taken() {
        let mut position = Position::after(10);
        position.on_registered(20);
        position.skip_through(20);
        assert_eq!(position.wait_index(), 21);
        assert_eq!(position.on_event(12), Ok(EventSource::History));
        assert_eq!((position.wait_index(), position.is_past(12), position.is_past(13)), (13, true, false));
    }

    #[test]
    fn where_the_history_was_forgotten_a_new_request_does_not_pass_over_it_and_an_event_closes_the_gap() {
        let mut position = Position::after(10);
        position.on_registered(20);
        position.on_history_lost(5000);
        position.skip_through(5500);
        assert_eq!((position.wait_index(), position.check_from(), position.has_gap()), (11, 5501, true));
        position.on_event(6000).expect("in front");
        assert_eq!((position.wait_index(), position.check_from(), position.has_gap()), (6001, 6001, false));
    }

    #[test]
    fn the_last_index_of_all_does_no_harm() {
        let mut position = Position::after(u64::MAX);
        position.on_registered(u64::MAX);
        position.skip_through(u64::MAX);
        position.on_history_lost(u64::MAX);
        assert!(position.on_event(u64::MAX).is_ok());
    }
}
