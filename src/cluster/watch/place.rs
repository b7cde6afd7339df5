//! A place between two events of the keys API. An index alone cannot name one inside a transaction of v3.

use crate::types::keys::WatchOptions;
use crate::types::response::{Action, Response};

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Place {
    /// All events up to this index lie before the place. 0 if that is unknown, as for a new watch from now on.
    pub after_index: u64,
    /// So do this many events of the next index.
    pub skip: u64,
}

impl Place {
    pub fn after(index: u64) -> Place {
        Place { after_index: index, skip: 0 }
    }

    pub fn at_start(options: &WatchOptions) -> Place {
        Place { after_index: options.after_index, skip: options.skip }
    }

    pub fn is_known(self) -> bool {
        self.after_index != 0
    }

    /// The place after all events up to `index`, unless this one is already there or inside the next index.
    pub fn moved_to(self, index: u64) -> Place {
        if self.after_index == index { self } else { Place::after(index) }
    }

    /// The place just before the change that comes next from here.
    pub fn before(self, event: &Response) -> Place {
        self.moved_to(index_of(event).saturating_sub(1))
    }

    /// The place just after the event that comes next from here.
    pub fn past(self, event: &Response) -> Place {
        if !event.more_follow() {
            return Place::after(index_of(event));
        }
        let before = self.before(event);
        Place { skip: before.skip.saturating_add(1), ..before }
    }
}

fn index_of(event: &Response) -> u64 {
    match event.node() {
        Some(node) if event.action() != Action::Resync => node.modified_index,
        _ => event.index(),
    }
}
