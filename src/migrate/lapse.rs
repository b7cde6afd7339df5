//! The copy of a directory can expire while its source is refreshed, during an outage or between two runs. Its records then
//! say that a program has deleted every key, so they have to go before the directory can be copied again.

use std::collections::BTreeSet;

use bytes::Bytes;

use super::destination::unix_time_in;
use super::directory::Directory;
use super::entry::Entry;
use super::error::{Result, Side, Try};
use super::migration::Migration;
use super::record::TtlRecord;
use super::rewrite::Rewrite;
use crate::compat::txn::delete_all;

/// The keys of this many records fit into a request, unless they have more than 10 KB each.
const RECORDS_PER_PART: usize = 128;

/// Whether the copy is gone because its lease has ended before the TTL of the entry.
pub fn has_lapsed(directory: &Directory, entry: &Entry) -> bool {
    let record = &directory.record;
    let has_ended = directory.marker.is_none() && record.lease != 0 && unix_time_in(0) >= record.lasts_until;
    has_ended && record.expiration != entry.expiration
}

impl Migration<'_> {
    /// Deletes the records of those directories whose copies have lapsed, and returns their paths.
    pub fn forget_lapsed(&mut self, entries: &[&Entry]) -> Result<BTreeSet<String>> {
        // A try that fails may still have deleted some, which the next one then does not find.
        let mut paths = BTreeSet::new();
        self.persist(Side::Destination, |migration| {
            let directories = migration.read_directories(entries.iter().map(|entry| entry.path.as_str()))?;
            let mut lapsed = Vec::new();
            for (directory, entry) in directories.iter().zip(entries) {
                if has_lapsed(directory, entry) {
                    paths.insert(entry.path.clone());
                    lapsed.push(directory);
                }
            }
            migration.delete_records(&lapsed)
        })?;
        Ok(paths)
    }

    /// The record of a TTL goes last, so that a kill leaves the lapse to be found again.
    fn delete_records(&self, directories: &[&Directory]) -> Try<()> {
        let deletes = |keys: &[Bytes]| Vec::from_iter(keys.iter().map(|key| delete_all(key.clone(), Bytes::new())));
        let mut last_parts = Vec::new();
        for (directory, contents) in directories.iter().zip(self.read_all_contents(directories)?) {
            let mut parts = contents.orphans.chunks(RECORDS_PER_PART);
            let mut last_part = deletes(parts.next_back().unwrap_or_default());
            for part in parts {
                self.commit_rewrite(&Rewrite::of_tree(directory, deletes(part)))?;
            }
            last_part.push(TtlRecord::default().write(directory.ttl_record_key.clone()));
            last_parts.push(Rewrite::of_tree(directory, last_part));
        }
        self.commit_all(&last_parts).into_iter().collect()
    }
}
