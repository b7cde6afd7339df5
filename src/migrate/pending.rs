//! The entries that wait to be applied, and those that have to be read again.
//!
//! The keys of a directory inherit its lease, so its TTL has to be there before them. For many directories to share their
//! requests, the entries are sorted into *waves*, of which every second has only directories with a TTL. A directory may
//! overtake the entries that are neither above nor below it. Files and removals keep their order.

use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};

use super::entry::Entry;
use super::path;
use crate::rt::clock;

pub const MAX_PENDING: usize = 1024;
const MAX_PENDING_BYTES: usize = 4 << 20;

/// A refresh sends no event, so a follower reads each TTL again this long before it ends.
const REREAD_LEAD: Duration = Duration::from_secs(3);
const REREAD_INTERVAL: Duration = Duration::from_secs(1);

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Kind {
    Plain,
    /// A directory that has a TTL on either side, or may have.
    ExpiringDirectory,
}

impl Kind {
    fn of_wave(wave: usize) -> Kind {
        if wave.is_multiple_of(2) { Kind::Plain } else { Kind::ExpiringDirectory }
    }
}

#[derive(Default)]
pub struct Pending {
    waves: BTreeMap<usize, Vec<Entry>>,
    count: usize,
    bytes: usize,
    /// For each name, the last wave with an entry of that name.
    last_at: BTreeMap<String, usize>,
    /// For each name, the last wave with an entry below it.
    last_below: BTreeMap<String, usize>,
    last_in_order: usize,
    expiring_directories: BTreeSet<String>,
}

impl Pending {
    pub fn push(&mut self, entry: Entry, kind: Kind) {
        let name = path::name_of(&entry.path);
        let names_above = || path::ancestors(name).map(path::name_of);
        let related = names_above().chain([name]).map(|name| self.last_at.get(name));
        let last_related = related.chain([self.last_below.get(name)]).flatten().max().copied();
        let mut wave = match kind {
            Kind::Plain => last_related.unwrap_or(0),
            Kind::ExpiringDirectory => last_related.map_or(0, |wave| wave + 1),
        };
        if Kind::of_wave(wave) != kind {
            wave += 1;
        }
        if kind == Kind::ExpiringDirectory {
            self.expiring_directories.insert(entry.path.clone());
        } else if !entry.is_directory() || !entry.exists() {
            wave = wave.max(self.last_in_order);
            self.last_in_order = wave;
        }
        for above in names_above() {
            let last = self.last_below.entry(above.to_owned()).or_default();
            *last = wave.max(*last);
        }
        self.last_at.insert(name.to_owned(), wave);
        self.count += 1;
        self.bytes += entry.value.len();
        self.waves.entry(wave).or_default().push(entry);
    }

    pub fn is_full(&self) -> bool {
        self.count >= MAX_PENDING || self.bytes > MAX_PENDING_BYTES
    }

    pub fn has_expiring_directory(&self, path: &str) -> bool {
        self.expiring_directories.contains(path)
    }

    pub fn into_waves(self) -> impl Iterator<Item = (Kind, Vec<Entry>)> {
        self.waves.into_iter().map(|(wave, entries)| (Kind::of_wave(wave), entries))
    }
}

/// When a follower reads each path with a TTL again.
#[derive(Default)]
pub struct Rereads {
    due_at: BTreeMap<String, Instant>,
    last_round: Option<Instant>,
}

impl Rereads {
    /// For an entry that has been applied, or has turned out to be gone.
    pub fn schedule(&mut self, entry: &Entry) {
        match entry.ttl {
            Some(ttl) => self.due_at.insert(entry.path.clone(), ttl.before_end(REREAD_LEAD)),
            None => self.due_at.remove(&entry.path),
        };
    }

    pub fn schedule_at_once(&mut self, path: &str) {
        self.due_at.insert(path.to_owned(), clock::now());
    }

    /// Returns None if the last round has only just ended.
    pub fn begin_round(&self) -> Option<Vec<Entry>> {
        let now = clock::now();
        if self.last_round.is_some_and(|ended_at| now < ended_at + REREAD_INTERVAL) {
            return None;
        }
        Some(self.due_at.iter().filter(|(_, due_at)| **due_at <= now).map(|(path, _)| Entry::unread(path)).collect())
    }

    pub fn end_round(&mut self) {
        self.last_round = Some(clock::now());
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A `+` before a path marks a directory with a TTL, and a `-` a removal.
    fn waves_of(entries: &str) -> Vec<String> {
        let mut pending = Pending::default();
        for text in entries.split(' ') {
            let path = text.trim_start_matches(['+', '-']);
            let present = Entry { path: path.to_owned(), ..Entry::default() };
            let entry = if text.starts_with('-') { Entry::gone(path, 0, None) } else { present };
            pending.push(entry, if text.starts_with('+') { Kind::ExpiringDirectory } else { Kind::Plain });
        }
        let paths = |entries: Vec<Entry>| Vec::from_iter(entries.into_iter().map(|entry| entry.path)).join(" ");
        pending.into_waves().map(|(_, entries)| paths(entries)).collect()
    }

    #[test]
    fn the_directories_of_a_registry_share_a_wave() {
        let waves = waves_of("/a/ +/a/1/ /a/1/host /b/ +/b/1/ /b/1/host");
        assert_eq!(waves, ["/a/ /b/", "/a/1/ /b/1/", "/a/1/host /b/1/host"]);
    }

    #[test]
    fn no_entry_overtakes_one_above_it_below_it_or_with_its_name() {
        assert_eq!(waves_of("+/a/ +/a/b/ +/a/"), ["/a/", "/a/b/", "/a/"]);
        assert_eq!(waves_of("+/x/ /x/key -/a +/a/ /a/b/"), ["/x/", "/x/key /a", "/a/", "/a/b/"]);
        assert_eq!(waves_of("+/x/ /x/key /a/key +/a/"), ["/x/", "/x/key /a/key", "/a/"]);
    }

    #[test]
    fn files_and_removals_keep_their_order() {
        assert_eq!(waves_of("/first +/a/ /a/key /b -/c/"), ["/first", "/a/", "/a/key /b /c/"]);
    }
}
