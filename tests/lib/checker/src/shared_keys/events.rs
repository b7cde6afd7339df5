//! A watcher gets each new value once. A refresh that it gets shows as a value that nobody has written at that index.

use std::collections::{BTreeSet, HashMap};

use super::file::File;
use super::history::{Call, History, Outcome, Request};
use super::leadership::Leadership;
use super::violation;
use crate::Violation;
use crate::watch_events::{self, Write};

pub(super) fn check(history: &History, leadership: &Leadership) -> Vec<Violation> {
    // An append that has failed does not know its key.
    let nodes = history.calls.iter().flat_map(Call::all_nodes);
    let keys_of_values: HashMap<_, _> = nodes.map(|node| (node.value.as_str(), &node.key)).collect();
    let events = history.calls.iter().filter(|call| call.request == Request::Event).flat_map(|event| &event.nodes);
    let indexes_of_events: BTreeSet<_> = events.map(|node| (node.value.as_str(), node.modified_index)).collect();
    let mut writes = Vec::new();
    for call in &history.calls {
        if let Some(value) = call.request.value() {
            let key = keys_of_values.get(value).copied().unwrap_or(&call.key);
            // A write that meets an election moves its key to a new lease, and returns the index of that refresh.
            let moved_from =
                if leadership.can_have_moved(call) { last_event_of(call, &indexes_of_events) } else { None };
            writes.push(Write { key: key.clone(), value: Some(value.to_owned()), outcome: outcome(call, moved_from) });
        }
    }
    watch_events::check(&writes, &history.watchers).err().unwrap_or_default().0
}

/// A plain file expires only with its directory, and the watchers of the load get one event for that whole tree.
pub(super) fn check_removals(file: &File) -> Vec<Violation> {
    let can_go_alone =
        |write: &&Call| write.request.ttl().is_some() || (write.request == Request::Delete && write.key == file.key);
    if file.directory.is_none() || file.writes.iter().any(can_go_alone) {
        return Vec::new();
    }
    let removals = file.absences.iter().map(|(_, call)| *call);
    let own_events = removals.filter(|call| call.request == Request::Event && call.key == file.key);
    own_events.map(|event| violation(file.key, "it has gone without its directory", [event])).collect()
}

/// Up to the index that the write has returned.
fn last_event_of(write: &Call, indexes_of_events: &BTreeSet<(&str, u64)>) -> Option<u64> {
    let value = write.request.value()?;
    let (_, index) = indexes_of_events.range((value, 0)..=(value, write.index()?)).next_back()?;
    Some(*index)
}

fn outcome(call: &Call, moved_from: Option<u64>) -> watch_events::Outcome {
    match call.outcome {
        Outcome::Done { index } => watch_events::Outcome::Acknowledged { index: moved_from.unwrap_or(index) },
        Outcome::Failed { may_be_applied: true, .. } => watch_events::Outcome::Maybe,
        Outcome::Failed { .. } | Outcome::Refused => watch_events::Outcome::NotApplied,
    }
}
