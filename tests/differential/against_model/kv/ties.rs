//! etcd sorts with Go's `sort.Sort`, which is not stable: keys that tie can come in any order.

use etcd_client::kv::SortField;

use super::answer::{Entry, Response};
use super::operation::{Get, Operation};

/// Up to this length Go sorts by insertion, which is stable.
const STABLE_LENGTH: i64 = 12;

/// Puts ties into the order of their keys, and drops those that a limit may have cut through.
pub(super) fn settle(operation: &Operation, response: &mut Response) {
    match *operation {
        Operation::Get(Get { sort: Some(field), .. }) if field != SortField::Key && response.count > STABLE_LENGTH => {
            let is_tie = |one: &Entry, other: &Entry| match field {
                SortField::Version => one.version == other.version,
                SortField::CreateRevision => one.create_revision == other.create_revision,
                SortField::ModRevision => one.mod_revision == other.mod_revision,
                _ => one.value == other.value,
            };
            let entries = &mut response.entries;
            entries.chunk_by_mut(is_tie).for_each(|tie| tie.sort_by(|one, other| one.key.cmp(&other.key)));
            if response.more {
                entries.truncate(entries.len() - entries.chunk_by(is_tie).next_back().map_or(0, <[Entry]>::len));
            }
        }
        Operation::Txn(ref txn) => {
            let branch = if response.succeeded { &txn.then } else { &txn.otherwise };
            branch.iter().zip(&mut response.parts).for_each(|(operation, part)| settle(operation, part));
        }
        _ => {}
    }
}
