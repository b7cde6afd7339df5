//! The latest events of a watcher, for the polls that come after them.

use std::collections::VecDeque;

use bytes::Bytes;

const MAX_REVISIONS: usize = 1000;
const MAX_BYTES: usize = 1 << 20;

/// A place between two events. An index alone cannot name one inside a revision.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Place {
    /// All events up to this index lie before the place.
    pub after_index: u64,
    /// So do this many events of the next index.
    skip: u64,
}

impl Place {
    pub fn after(index: u64) -> Place {
        Place { after_index: index, skip: 0 }
    }
}

#[derive(Debug, Clone)]
pub struct Event {
    /// The place just before it.
    pub before: Place,
    /// Whether its revision has further events.
    pub more_follow: bool,
    /// Its JSON and a newline.
    pub line: Bytes,
}

impl Event {
    pub fn index(&self) -> u64 {
        self.before.after_index + 1
    }

    /// The place just after it.
    pub fn past(&self) -> Place {
        if self.more_follow { Place { skip: self.before.skip + 1, ..self.before } } else { Place::after(self.index()) }
    }
}

pub struct History {
    /// No event after this place has been dropped.
    start: Place,
    events: VecDeque<Event>,
    revisions: usize,
    bytes: usize,
}

impl History {
    pub fn after(index: u64) -> History {
        History { start: Place::after(index), events: VecDeque::new(), revisions: 0, bytes: 0 }
    }

    pub fn start(&self) -> Place {
        self.start
    }

    pub fn end(&self) -> Place {
        self.events.back().map_or(self.start, Event::past)
    }

    /// The newest event stays, however large it is.
    pub fn add(&mut self, index: u64, more_follow: bool, line: Bytes) {
        let before = self.end().max(Place::after(index.saturating_sub(1)));
        self.revisions += usize::from(!more_follow);
        self.bytes += line.len();
        self.events.push_back(Event { before, more_follow, line });
        while self.events.len() > 1
            && (self.revisions > MAX_REVISIONS || self.bytes > MAX_BYTES)
            && let Some(oldest) = self.events.pop_front()
        {
            self.start = oldest.past();
            self.revisions -= usize::from(!oldest.more_follow);
            self.bytes -= oldest.line.len();
        }
    }

    /// The first event after a place that is not before the start.
    pub fn first_after(&self, place: Place) -> Option<&Event> {
        self.events.get(self.events.partition_point(|event| event.before < place))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_place_inside_a_revision_leads_to_its_next_event() {
        let mut history = History::after(3);
        for (index, more_follow, line) in [(5, true, "a"), (5, false, "b"), (9, false, "c")] {
            history.add(index, more_follow, line.into());
        }
        let mut place = Place::after(4);
        for line in ["a", "b", "c"] {
            let event = history.first_after(place).unwrap();
            assert_eq!(event.line, line);
            place = event.past();
        }
        assert!(history.first_after(place).is_none());
        assert_eq!(history.first_after(Place::after(5)).unwrap().line, "c");
    }

    #[test]
    fn the_start_passes_whatever_is_dropped() {
        let mut history = History::after(1);
        for index in 2..=1002 {
            history.add(index, false, "small".into());
        }
        assert_eq!(history.start(), Place::after(2));
        history.add(2000, true, vec![0; MAX_BYTES].into());
        assert_eq!(history.start(), Place::after(1002));
        history.add(2000, false, "small".into());
        assert!(history.start() > Place::after(1999), "a poll for the whole revision needs another watcher");
    }
}
