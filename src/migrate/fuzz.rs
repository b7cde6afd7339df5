//! The fuzz target for the records of a migration.

use super::record::{Record, TtlRecord};
use crate::common::fuzz::{FuzzTarget, texts};
use crate::v3::wire::messages::KeyValue;

pub const TARGETS: &[FuzzTarget] = &[FuzzTarget { name: "migrate_record", seeds: || texts(RECORDS), check }];

const RECORDS: &[&str] = &["1f 46dc5e18e28e2409 3 0", "1f 46dc5e18e28e2409 0 6b3d2a00 1", "694d 19b2 6b3d2a00"];

/// A value is one kind of record at most, and a record that is written again keeps its meaning.
fn check(input: &[u8]) -> bool {
    let stored = |value: &[u8]| KeyValue { value: value.to_vec().into(), ..KeyValue::default() };
    let is_ttl_record = TtlRecord::parse(&stored(input)).is_ok();
    let Ok(record) = Record::parse(&stored(input)) else { return is_ttl_record };
    assert!(!is_ttl_record);
    assert_eq!(Record::parse(&stored(record.text().as_bytes())).ok(), Some(record));
    true
}
