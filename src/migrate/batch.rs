//! The paths that one transaction deals with. Each has a *slot*, and so has each directory above it.

use super::destination::LeaseTimes;
use super::entry::Entry;
use super::path;
use super::record::{self, Record};
use super::report::Finding;
use crate::compat::keys::format;
use crate::v3::wire::messages::KeyValue;

/// The deepest key fits with its directories.
pub const MAX_SLOTS: usize = path::MAX_DEPTH;
const MAX_BYTES: usize = 512 << 10;

#[derive(Default)]
pub struct Batch {
    pub slots: Vec<Slot>,
    /// At which the destination was read.
    pub revision: i64,
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum Step {
    #[default]
    Leave,
    Put,
    Delete,
    PutRecord,
    DeleteRecord,
}

#[derive(Default)]
pub struct Slot {
    pub entry: Entry,
    /// Whether it is a directory that is here only for the entries in it.
    pub is_implied: bool,
    /// The position of its directory's slot.
    pub parent: Option<usize>,
    /// The latest index at which an entry of the batch has shown that a directory exists.
    pub needed_at: u64,

    pub copy: Option<KeyValue>,
    /// 0 if there is no record.
    pub record_revision: i64,
    pub record: Record,
    /// Whether a key of the other kind has the same name. For a directory that is to be deleted, whether it has keys.
    pub has_obstacle: bool,
    pub inheritance: Inheritance,

    /// Whether the copy is of a later state than the entry.
    pub is_outdated: bool,
    pub step: Step,
    pub finding: Option<Finding>,
    /// How many entries of this queue get a name.
    pub new_names: i64,
    /// That of a file with a TTL of its own, or 0.
    pub new_lease: i64,
}

/// The directory with a TTL over v3 that holds a slot's key, or that is that key.
#[derive(Default)]
pub struct Inheritance {
    /// 0 if there is none.
    pub lease: i64,
    pub directory: String,
    /// They are read only for files with a TTL.
    pub times: Option<LeaseTimes>,
}

impl Slot {
    pub fn has_record(&self) -> bool {
        self.record_revision != 0
    }

    /// Whether it is an in-order key without a copy so far.
    pub fn needs_name(&self) -> bool {
        self.entry.exists() && self.entry.is_in_order && !self.has_record()
    }

    pub fn has_same_value(&self) -> bool {
        self.copy.as_ref().is_some_and(|copy| copy.value == self.entry.value)
    }

    /// Whether the copy is one of a migration that nobody has changed since.
    pub fn is_untouched(&self) -> bool {
        self.has_record() && self.copy.as_ref().is_some_and(|copy| record::is_untouched(copy, self.record_revision))
    }

    /// Whether the entry's guard keeps the copy.
    pub fn is_guarded(&self) -> bool {
        let is_covered = self.entry.guard.as_ref().is_some_and(|guard| self.record.modified_index < guard.before_index);
        is_covered && self.copy.is_some() && self.has_record()
    }

    /// That of the copy, or 0.
    pub fn lease(&self) -> i64 {
        self.copy.as_ref().map_or(0, |copy| copy.lease)
    }

    /// The lease that gives the copy a TTL of its own, or 0.
    pub fn own_lease(&self) -> i64 {
        self.copy.as_ref().map_or(0, |copy| format::own_lease(&copy.key, copy.lease))
    }

    pub fn agrees_on_ttl(&self) -> bool {
        self.entry.ttl.is_some() == (self.own_lease() != 0)
    }

    pub fn path_of_copy(&self) -> String {
        self.record.path_of_copy(&self.entry.path)
    }

    pub fn writes_copy(&self) -> bool {
        matches!(self.step, Step::Put | Step::Delete) || self.new_names > 0
    }
}

impl Batch {
    /// Takes as many of the first entries as fit, at least one, and returns their number.
    pub fn of_first<'e>(entries: impl Iterator<Item = &'e Entry>) -> (Batch, usize) {
        let mut batch = Batch::default();
        let mut taken = 0;
        for entry in entries {
            if taken > 0 && !batch.has_room_for(entry) {
                break;
            }
            batch.add(entry);
            taken += 1;
        }
        (batch, taken)
    }

    pub fn parent_of(&self, slot: &Slot) -> Option<&Slot> {
        self.slots.get(slot.parent?)
    }

    /// From the parent upwards.
    pub fn above(&self, slot: &Slot) -> impl Iterator<Item = &Slot> {
        std::iter::successors(self.parent_of(slot), |above| self.parent_of(above))
    }

    fn position_of(&self, path: &str) -> Option<usize> {
        self.slots.iter().position(|slot| slot.entry.path == path)
    }

    fn has_room_for(&self, entry: &Entry) -> bool {
        let others = || self.slots.iter().map(|slot| &slot.entry);
        if others().any(|other| excludes(other, entry) || excludes(entry, other)) {
            return false;
        }
        let bytes = entry.value.len() + others().map(|other| other.value.len()).sum::<usize>();
        let new_directories = directories_of(entry).filter(|above| self.position_of(above).is_none()).count();
        self.slots.len() + new_directories < MAX_SLOTS && bytes <= MAX_BYTES
    }

    fn add(&mut self, entry: &Entry) {
        let mut parent = None;
        for above in directories_of(entry) {
            parent = Some(self.slot_for(above, parent, entry.as_of_index));
        }
        let position = self.slot_for(&entry.path, parent, entry.as_of_index);
        let Some(slot) = self.slots.get_mut(position) else { return };
        let is_in_order = slot.entry.is_in_order || (entry.exists() && entry.is_in_order);
        // Of several changes of one key, only the latest is written.
        if entry.as_of_index >= slot.entry.as_of_index {
            slot.entry = entry.clone();
        }
        slot.entry.is_in_order = is_in_order;
        slot.is_implied = false;
    }

    fn slot_for(&mut self, path: &str, parent: Option<usize>, needed_at: u64) -> usize {
        let position = self.position_of(path).unwrap_or(self.slots.len());
        if let Some(slot) = self.slots.get_mut(position) {
            slot.parent = parent.or(slot.parent);
            slot.needed_at = slot.needed_at.max(needed_at);
        } else {
            let entry = Entry { path: path.to_owned(), ..Entry::default() };
            self.slots.push(Slot { entry, is_implied: true, parent, needed_at, ..Slot::default() });
        }
        position
    }
}

/// The directories that need a slot, from the top. The root has a marker only as a queue.
fn directories_of(entry: &Entry) -> impl Iterator<Item = &str> {
    let is_root_a_queue = entry.is_in_order && path::depth(&entry.path) == 1;
    path::ancestors(&entry.path).filter(move |above| entry.exists() && (*above != "/" || is_root_a_queue))
}

/// Whether what is decided for one of the two depends on the other having been written.
fn excludes(upper: &Entry, lower: &Entry) -> bool {
    if upper.is_directory() && !upper.exists() {
        return path::is_within(path::name_of(&upper.path), &lower.path);
    }
    lower.path.strip_prefix(&upper.path).is_some_and(|below| below.starts_with('/'))
}
