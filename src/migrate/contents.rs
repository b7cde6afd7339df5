//! All keys of a directory's copy, also the hidden ones and those of other writers, each with what its record says.

use std::collections::BTreeMap;

use bytes::Bytes;

use super::destination::RangePages;
use super::directory::Directory;
use super::error::Try;
use super::migration::Migration;
use super::record::{self, Record};
use crate::compat::keys::{format, tree_pages};
use crate::compat::txn::read;
use crate::types::kv::options::Query;
use crate::v3::wire::messages::{KeyValue, RangeRequest};

/// Directories with at most so many keys are read together. etcd holds all their values in memory meanwhile.
const MAX_SHARED_KEYS: usize = 32;
const MAX_SHARED_RECORDS: i64 = 64;

pub struct Contents {
    /// By their flat keys.
    pub members: BTreeMap<Bytes, Member>,
    /// The keys of the records that have no copy.
    pub orphans: Vec<Bytes>,
}

pub struct Member {
    pub key: Bytes,
    pub lease: i64,
    /// Set if it is a copy that nobody has changed.
    pub untouched: Option<Origin>,
}

/// What the record of a copy says.
pub struct Origin {
    /// That of the source.
    pub path: String,
    pub record_key: Bytes,
    pub record: Record,
    revision: i64,
}

impl Member {
    pub fn is_marker(&self) -> bool {
        format::is_marker(&self.key)
    }

    pub fn has_directory_lease(&self) -> bool {
        format::directory_of(&self.key, self.lease).is_some()
    }
}

impl Migration<'_> {
    /// Reads them at each directory's revision or later, and returns them in the same order.
    pub fn read_all_contents(&self, directories: &[&Directory]) -> Try<Vec<Contents>> {
        let is_small = |directory: &Directory| directory.key_count <= MAX_SHARED_KEYS;
        let mut groups = Vec::new();
        for directory in directories.iter().filter(|directory| is_small(directory)) {
            let records = RangeRequest {
                key: directory.records.clone(),
                range_end: format::end_of(&directory.records),
                limit: MAX_SHARED_RECORDS,
                ..Default::default()
            };
            let keys = tree_pages::with_leases(directory.marker_key.clone(), format::end_of(&directory.marker_key));
            groups.push([read(records), read(keys)]);
        }
        let mut readings = self.destination.read_groups(&groups)?.into_iter();
        let mut all = Vec::new();
        for directory in directories {
            let reading = if is_small(directory) { readings.next() } else { None };
            all.push(match reading.map(|reading| reading.ranges) {
                Some([records, keys]) if !records.more => self.join(records.kvs, keys.kvs)?,
                _ => self.read_contents(directory)?,
            });
        }
        Ok(all)
    }

    /// The same for one directory of any size.
    pub fn read_contents(&self, directory: &Directory) -> Try<Contents> {
        let mut pages =
            RangePages::new(directory.records.clone(), format::end_of(&directory.records), Query::default());
        let mut records = Vec::new();
        while let Some(page) = pages.next(self.destination)? {
            records.extend(page);
        }
        self.join(records, self.destination.read_tree(directory.marker_key.clone())?)
    }

    fn join(&self, records: Vec<KeyValue>, keys: Vec<KeyValue>) -> Try<Contents> {
        let mut orphans = Vec::new();
        let mut origins = BTreeMap::new();
        for stored in records {
            let record = Record::parse(&stored)?;
            let path = stored.key.get(self.layout.records.len()..).unwrap_or_default();
            let path = String::from_utf8_lossy(path).into_owned();
            let copy_key = self.layout.copy(&record.path_of_copy(&path));
            let origin = Origin { path, record_key: stored.key, record, revision: stored.mod_revision };
            orphans.extend(origins.insert(copy_key, origin).map(|replaced| replaced.record_key));
        }
        let mut members = BTreeMap::new();
        for stored in keys {
            let untouched = origins.remove(&stored.key).filter(|origin| record::is_untouched(&stored, origin.revision));
            members.insert(stored.key.clone(), Member { key: stored.key, lease: stored.lease, untouched });
        }
        orphans.extend(origins.into_values().map(|origin| origin.record_key));
        Ok(Contents { members, orphans })
    }
}
