//! Where a watch stands in the history of the store. No event is lost as long as every new request starts at
//! `wait_index`, which moves only by what the watch itself was told: the index of the store, seen over another connection, says
//! nothing of one that has died.

/// etcd keeps 1000 events for the whole store. A quiet watch whose position is so far behind looks into the history, which moves
/// it forward.
const FAR_BEHIND: u64 = 250;

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Position {
    /// Everything before this index was delivered, or is known not to concern the watch; None until the store's index is known
    /// to a watch from now on.
    next: Option<u64>,
    /// The lowest index that the present request may still bring. An event that is late comes in front of `next`, when
    /// the history was found empty before it came.
    lowest: u64,
    /// The index of the store when the present request was registered there.
    registered: u64,
    /// The history was forgotten before anybody had looked into it: from here on it is looked into all the same, to notice a
    /// connection that has died.
    behind_the_gap: Option<u64>,
    /// The highest index that any answer to this watch has told: the store cannot go below it.
    highest: u64,
}

/// Where the server found an event.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum EventSource {
    /// In its history: a stream delivers no more after it.
    History,
    /// It happened while the request waited.
    Live,
}

/// The server gave an event from before the position that it was asked for.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Past {
    pub wanted: u64,
}

impl Position {
    /// 0 means from now on.
    pub fn after(index: u64) -> Position {
        let next = index.checked_add(1).filter(|_| index > 0);
        Position { next, lowest: next.unwrap_or(0), registered: 0, behind_the_gap: None, highest: 0 }
    }

    /// The `waitIndex` to ask for; 0 means from now on.
    pub fn wait_index(&self) -> u64 {
        self.next.unwrap_or(0)
    }

    /// A request was registered when the store had `index` (0 = the server did not say).
    pub fn registered(&mut self, index: u64) {
        self.highest = self.highest.max(index);
        self.registered = index;
        self.behind_the_gap = None;
        // A watch from now on is registered without a look at the history, so everything after this index will come.
        if self.next.is_none() && index > 0 {
            self.next = index.checked_add(1);
        }
        self.lowest = self.wait_index();
    }

    /// Whether a store that is at `index` (0 = nobody knows) has not got as far as it was: its member lags behind, or it has
    /// been set up anew.
    pub fn is_ahead_of(&self, index: u64) -> bool {
        // A store that was set up anew begins at the bottom; a member that lags is never so far behind.
        index > 0 && index < self.highest / 2
    }

    /// The same for the index that the whole cluster has agreed on: no store that it knew is below it.
    pub fn is_ahead_of_all(&self, index: u64) -> bool {
        index > 0 && index < self.highest
    }

    /// Whether the present request cannot bring the event of `index`: it was delivered already.
    pub fn is_past(&self, index: u64) -> bool {
        index < self.lowest
    }

    /// An event has come; its index is the position from now on.
    pub fn event(&mut self, index: u64) -> Result<EventSource, Past> {
        if self.is_past(index) {
            return Err(Past { wanted: self.lowest });
        }
        self.next = index.checked_add(1);
        self.lowest = index.saturating_add(1);
        self.highest = self.highest.max(index);
        // Whatever happened before it would have come before it.
        self.behind_the_gap = None;
        Ok(if index <= self.registered { EventSource::History } else { EventSource::Live })
    }

    /// The index of the last event that the present request, or the stream beside it, does not bring.
    pub fn live_from(&self) -> u64 {
        self.registered
    }

    /// The first event after the position is known to be that of `index`.
    pub fn nothing_before(&mut self, index: u64) {
        self.next = self.next.max(Some(index));
    }

    /// Whether the history, as far as it is known, may hold events after the position.
    pub fn has_history_to_read(&self) -> bool {
        self.next.is_some_and(|next| next <= self.registered)
    }

    /// The next indexes of which the history may hold events, at most `most` of them.
    pub fn history_to_read(&self, most: u64) -> std::ops::RangeInclusive<u64> {
        let next = self.next.unwrap_or(u64::MAX);
        next..=self.registered.min(next.saturating_add(most.saturating_sub(1)))
    }

    /// Where a look into the history begins; 0 as long as nobody knows.
    pub fn look_from(&self) -> u64 {
        self.behind_the_gap.unwrap_or(self.wait_index())
    }

    /// Whether the history may hold an event that should have come, now that the store has reached `index`. `is_due`: the last
    /// look was long ago.
    pub fn needs_a_look(&self, index: u64, is_due: bool) -> bool {
        let from = self.look_from();
        from > 0 && (is_due && index > self.registered && index >= from || index.saturating_sub(from) > FAR_BEHIND)
    }

    /// The history has nothing for the watch from `look_from` up to `index`.
    pub fn nothing_until(&mut self, index: u64) {
        let next = index.saturating_add(1);
        match &mut self.behind_the_gap {
            Some(from) => *from = next.max(*from),
            None => self.next = self.next.max(Some(next)),
        }
    }

    /// The history from `look_from` on is gone; the store has reached `index`. Only the present request can bring what it held.
    pub fn forgotten(&mut self, index: u64) {
        self.behind_the_gap = Some(index.saturating_add(1).max(self.look_from()));
    }

    /// Whether something may have happened that nobody but the present request can bring.
    pub fn has_gap(&self) -> bool {
        self.behind_the_gap.is_some()
    }

    /// The whole state at `index` has been handed over.
    pub fn state_at(&mut self, index: u64) {
        let next = index.checked_add(1);
        *self = Position { next, lowest: self.lowest, registered: index, behind_the_gap: None, highest: index };
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_watch_from_now_on_starts_behind_the_index_of_the_first_answer() {
        let mut position = Position::after(0);
        assert_eq!(position.wait_index(), 0);
        position.registered(41);
        assert_eq!((position.wait_index(), position.has_history_to_read()), (42, false));
        position.registered(50);
        assert_eq!(position.wait_index(), 42, "a second request must not skip 42 to 50");
    }

    #[test]
    fn a_watch_after_an_index_starts_behind_it_as_in_go() {
        assert_eq!(Position::after(19).wait_index(), 20);
    }

    #[test]
    fn an_event_from_the_history_is_told_from_a_live_one() {
        let mut position = Position::after(10);
        position.registered(20);
        assert_eq!(position.event(15), Ok(EventSource::History));
        assert!(position.has_history_to_read());
        assert_eq!(position.event(20), Ok(EventSource::History));
        assert!(!position.has_history_to_read());
        assert_eq!(position.event(21), Ok(EventSource::Live));
        assert_eq!(position.wait_index(), 22);
    }

    #[test]
    fn the_history_to_read_ends_where_the_store_was() {
        let mut position = Position::after(10);
        position.registered(20);
        assert_eq!(position.history_to_read(4), 11..=14);
        assert_eq!(position.history_to_read(400), 11..=20);
        position.event(20).expect("in front");
        assert!(position.history_to_read(4).is_empty() && Position::after(0).history_to_read(4).is_empty());
    }

    #[test]
    fn an_event_from_before_the_position_is_refused_and_the_position_stays() {
        let mut position = Position::after(10);
        assert_eq!(position.event(10), Err(Past { wanted: 11 }));
        assert_eq!(position.wait_index(), 11);
    }

    #[test]
    fn a_store_that_has_gone_back_is_noticed_and_what_the_caller_asked_for_is_no_proof_of_it() {
        let mut position = Position::after(1000);
        position.registered(50);
        assert!(!position.is_ahead_of(50), "the caller may wait for the future");
        position.event(1001).expect("in front");
        assert!(position.is_ahead_of(499) && !position.is_ahead_of(1000) && !position.is_ahead_of(0));
        assert!(position.is_ahead_of_all(1000) && !position.is_ahead_of_all(1001) && !position.is_ahead_of_all(0));
        position.state_at(7);
        assert!(!position.is_ahead_of(7), "a new beginning");
    }

    #[test]
    fn what_the_store_does_elsewhere_moves_nothing_but_a_look_into_the_history_does() {
        let mut position = Position::after(10);
        position.registered(20);
        assert!(!position.needs_a_look(20, true), "nothing has happened since then");
        assert!(position.needs_a_look(21, true) && !position.needs_a_look(21, false));
        assert!(position.needs_a_look(400, false), "or the history forgets the place");
        assert_eq!(position.wait_index(), 11);
        position.nothing_until(400);
        assert_eq!((position.wait_index(), position.needs_a_look(400, true)), (401, false));
        position.nothing_until(50);
        assert_eq!(position.wait_index(), 401, "a member that lags behind does not move it back");
    }

    #[test]
    fn a_late_event_from_the_history_is_still_taken() {
        let mut position = Position::after(10);
        position.registered(20);
        position.nothing_until(20);
        assert_eq!(position.wait_index(), 21);
        assert_eq!(position.event(12), Ok(EventSource::History));
        assert_eq!((position.wait_index(), position.is_past(12), position.is_past(13)), (13, true, false));
    }

    #[test]
    fn where_the_history_was_forgotten_a_new_request_does_not_pass_over_it_and_an_event_closes_the_gap() {
        let mut position = Position::after(10);
        position.registered(20);
        position.forgotten(5000);
        position.nothing_until(5500);
        assert_eq!((position.wait_index(), position.look_from(), position.has_gap()), (11, 5501, true));
        position.event(6000).expect("in front");
        assert_eq!((position.wait_index(), position.look_from(), position.has_gap()), (6001, 6001, false));
    }

    #[test]
    fn the_last_index_of_all_does_no_harm() {
        let mut position = Position::after(u64::MAX);
        position.registered(u64::MAX);
        position.nothing_until(u64::MAX);
        position.forgotten(u64::MAX);
        assert!(position.event(u64::MAX).is_ok());
    }
}
