//! The copy of a directory and its TTL, as the destination has them.

use bytes::Bytes;

use super::destination::{LeaseTimes, Reading, unix_time_in};
use super::error::{Result, Side, Try};
use super::migration::Migration;
use super::record::TtlRecord;
use super::rewrite::Rewrite;
use crate::compat::keys::format;
use crate::compat::txn::{has_lease, read, read_one, was_changed_at, was_created_at};
use crate::v3::refusal_code::RefusalCode;
use crate::v3::wire::messages::{Compare, KeyValue, RangeRequest};

/// Times are in whole seconds, and a request takes a moment.
const ROUNDING_SECONDS: u64 = 2;

pub struct Directory {
    pub path: String,
    pub marker_key: Bytes,
    pub ttl_record_key: Bytes,
    /// The prefix of its own record, and of all below it.
    pub records: Bytes,

    /// At which it was read.
    pub revision: i64,
    pub marker: Option<KeyValue>,
    pub record: TtlRecord,
    record_revision: i64,
    /// The keys below the marker.
    pub key_count: usize,
    /// 0 unless it has a TTL of its own, from the keys API or from a migration.
    pub lease: i64,
    /// Those of that lease, after `with_lease_times`.
    pub times: LeaseTimes,
}

impl Directory {
    /// Any lease of the marker that is not inherited, or 0.
    pub fn own_lease(&self) -> i64 {
        self.marker.as_ref().map_or(0, |marker| format::own_lease(&marker.key, marker.lease))
    }

    pub fn inherits_lease(&self) -> bool {
        self.marker.as_ref().is_some_and(|marker| marker.lease != self.own_lease())
    }

    /// Whether a program has given it a TTL, another one or none.
    pub fn has_foreign_ttl(&self) -> bool {
        self.marker.is_some() && self.own_lease() != self.record.lease
    }

    /// Whether its lease lasts longer than a migration has made it. A new leader has that effect too.
    pub fn was_renewed_by_others(&self) -> bool {
        self.lease != 0
            && unix_time_in(self.times.seconds_left) > self.record.lasts_until.saturating_add(ROUNDING_SECONDS)
    }

    /// They hold if neither the marker's lease nor the record of the TTL has changed since they were read.
    pub fn conditions(&self) -> Vec<Compare> {
        let marker = self.marker.as_ref();
        vec![
            was_created_at(self.marker_key.clone(), marker.map_or(0, |marker| marker.create_revision)),
            has_lease(self.marker_key.clone(), marker.map_or(0, |marker| marker.lease)),
            was_changed_at(self.ttl_record_key.clone(), self.record_revision),
        ]
    }
}

impl Migration<'_> {
    /// Returns them in the order of the paths, without the times of their leases.
    pub fn read_directories<'p>(&self, paths: impl Iterator<Item = &'p str> + Clone) -> Try<Vec<Directory>> {
        let reads_of = |path| {
            let marker = self.layout.copy(path);
            let range_end = format::end_of(&marker);
            let count = RangeRequest { key: marker.clone(), range_end, count_only: true, ..Default::default() };
            [read_one(marker), read_one(self.layout.ttl_record(path).into()), read(count)]
        };
        let readings = self.destination.read_groups(&Vec::from_iter(paths.clone().map(reads_of)))?;
        paths.zip(readings).map(|(path, reading)| self.directory_of(path, reading)).collect()
    }

    fn directory_of(&self, path: &str, reading: Reading<3>) -> Try<Directory> {
        let [mut marker, mut record, tree] = reading.ranges;
        let marker = marker.kvs.pop();
        let record = record.kvs.pop();
        let is_own = |marker: &&KeyValue| format::directory_of(&marker.key, marker.lease) == Some(&marker.key[..]);
        Ok(Directory {
            path: path.to_owned(),
            marker_key: self.layout.copy(path),
            ttl_record_key: self.layout.ttl_record(path).into(),
            records: self.layout.record(path),
            revision: reading.revision,
            record: record.as_ref().map(TtlRecord::parse).transpose()?.unwrap_or_default(),
            record_revision: record.map_or(0, |record| record.mod_revision),
            key_count: usize::try_from(tree.count - i64::from(marker.is_some())).unwrap_or(0),
            lease: marker.as_ref().filter(is_own).map_or(0, |marker| marker.lease),
            times: LeaseTimes::default(),
            marker,
        })
    }

    /// Asks for their leases side by side. Each result stands alone, because any of them may have just expired.
    pub fn with_lease_times(&self, directories: Vec<Directory>) -> Vec<Try<Directory>> {
        let leases = directories.iter().map(|directory| directory.lease).filter(|lease| *lease != 0);
        let mut answers = self.destination.lease_times(leases).into_iter();
        let with_times = |mut directory: Directory| {
            if directory.lease != 0
                && let Some(times) = answers.next()
            {
                directory.times = times?;
            }
            Ok(directory)
        };
        directories.into_iter().map(with_times).collect()
    }

    /// Renews their leases in place, and records that for those which are a migration's.
    pub fn renew_directories(&self, directories: &[&Directory]) -> Vec<Try<()>> {
        let started_at = unix_time_in(0);
        let mut results = self.destination.renew(directories.iter().map(|directory| directory.lease));
        let mut rewrites = Vec::new();
        let mut recorded = Vec::new();
        for (directory, result) in directories.iter().zip(&mut results) {
            if result.is_ok() && directory.record.lease == directory.lease {
                let lasts_until = started_at.saturating_add_signed(directory.times.granted_seconds);
                rewrites.push(Rewrite::of_ttl_record(directory, TtlRecord { lasts_until, ..directory.record }));
                recorded.push(result);
            }
        }
        for (result, saved) in recorded.into_iter().zip(self.commit_all(&rewrites)) {
            *result = saved;
        }
        results
    }

    /// Whether the copy of the directory has a TTL over v3, or is inside one that has.
    pub fn has_expiring_marker(&mut self, directory: &str) -> Result<bool> {
        self.persist(Side::Destination, |migration| match migration.destination.get(migration.layout.copy(directory)) {
            // A user who is limited to a directory below the root may not read the root's marker. Each copy needs all others
            // above it.
            Err(setback) if setback.is(RefusalCode::PermissionDenied) => Ok(false),
            result => Ok(result?.is_some_and(|marker| format::directory_of(&marker.key, marker.lease).is_some())),
        })
    }
}
