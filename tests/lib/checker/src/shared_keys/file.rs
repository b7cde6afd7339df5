//! Sorts a history by key, and finds the write behind each version that was seen.

use std::collections::{BTreeMap, HashMap};

use super::directories::{Directories, Directory, paths_to};
use super::history::{Call, History, Node, Request};
use super::leadership::Leadership;

#[derive(Default)]
pub(super) struct File<'a> {
    pub(super) key: &'a str,
    /// The directory above it that can have a TTL.
    pub(super) directory: Option<&'a Directory<'a>>,
    /// The writes that have or may have changed it, with the deletes of its directories.
    pub(super) writes: Vec<&'a Call>,
    /// Those that were acknowledged, by their index.
    pub(super) acknowledged: BTreeMap<u64, &'a Call>,
    /// By their modified index.
    pub(super) versions: BTreeMap<u64, Version<'a>>,
    /// The calls that found it missing, each with the index at which it was.
    pub(super) absences: Vec<(u64, &'a Call)>,
}

#[derive(Default)]
pub(super) struct Version<'a> {
    /// One of these has written it.
    pub(super) writers: Vec<&'a Call>,
    pub(super) sightings: Vec<(&'a Call, &'a Node)>,
    /// When the first client knew of it.
    pub(super) known_at: u64,
}

pub(super) fn collect<'a>(
    history: &'a History,
    directories: &'a Directories,
    leadership: &Leadership,
) -> Vec<File<'a>> {
    let mut files = BTreeMap::<&str, File>::new();
    let mut keys_of_values = HashMap::<&str, &str>::new();
    for call in &history.calls {
        if matches!(call.request, Request::Set { .. }) {
            files.entry(&call.key).or_default();
        }
        for node in call.all_nodes() {
            let file = files.entry(&node.key).or_default();
            file.versions.entry(node.modified_index).or_default().sightings.push((call, node));
            keys_of_values.insert(&node.value, &node.key);
        }
    }
    let mut calls_of_keys = HashMap::<&str, Vec<&Call>>::new();
    for call in &history.calls {
        let key = match &call.request {
            Request::Append { value, .. } => keys_of_values.get(value.as_str()).copied(),
            Request::Directory { .. } => None,
            _ => Some(call.key.as_str()),
        };
        if let Some(key) = key {
            calls_of_keys.entry(key).or_default().push(call);
        }
    }
    for (key, file) in &mut files {
        file.key = key;
        file.directory = directories.around(key);
        for call in paths_to(key).filter_map(|path| calls_of_keys.get(path)).flatten() {
            file.add(call);
        }
        file.find_writers(leadership);
    }
    files.into_values().collect()
}

impl<'a> File<'a> {
    fn add(&mut self, call: &'a Call) {
        if let Some(index) = call.listed_at
            && !call.nodes.iter().any(|node| node.modified_index <= index && node.key == self.key)
        {
            self.absences.push((index, call));
        }
        if !call.may_have_written() {
            return;
        }
        self.writes.push(call);
        if let Some(index) = call.index() {
            self.acknowledged.insert(index, call);
            if call.request != Request::Delete {
                self.versions.entry(index).or_default().writers.push(call);
            }
        }
    }

    fn find_writers(&mut self, leadership: &Leadership) {
        for (index, version) in &mut self.versions {
            let witnesses = version.sightings.iter().map(|(call, _)| call).chain(&version.writers);
            version.known_at = witnesses.map(|call| call.end).min().expect("a version was seen or acknowledged");
            if !version.writers.is_empty() {
                continue;
            }
            let (_, node) = version.sightings[0];
            let written_after = self.acknowledged.range(..index).next_back().map_or(0, |(_, earlier)| earlier.start);
            for write in &self.writes {
                let fits =
                    matches!(write.request, Request::Refresh { .. }) || write.request.value() == Some(&node.value);
                // A write that meets an election moves its key to a new lease.
                let may_have_moved = leadership.can_have_moved(write) && written_after <= write.end;
                let may_have_moved_with_tree =
                    write.request.ttl().is_none() && self.directory.is_some_and(|it| it.can_have_moved(*index));
                let may_be_repeated = write.is_in_doubt() || may_have_moved || may_have_moved_with_tree;
                if fits && may_be_repeated && write.start <= version.known_at {
                    version.writers.push(write);
                }
            }
        }
    }
}
