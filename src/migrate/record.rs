//! What a migration stores beside its copies. Later runs and later releases read this, so the format must not change.
//!
//! | the key, after the prefix of the records | what it is |
//! |---|---|
//! | the source's path | a `Record` |
//! | `:ttl` and a directory's path | a `TtlRecord` |
//! | `:named` and a file's path | empty: a run has named this key, so it may be a stage of its own |
//! | nothing | empty: it is put only to use up a revision |
//!
//! A value is a few hexadecimal numbers, with spaces between them.

use std::hash::Hasher;

use bytes::Bytes;
use fnv::FnvHasher;

use super::error::{Setback, Try};
use super::path;
use crate::compat::keys::format;
use crate::compat::txn::{delete_all, put, rights_for};
use crate::types::kv::range::prefix_end;
use crate::v3::wire::messages::{KeyValue, PutRequest, RequestOp};

/// The places of the copies and their records among the flat keys.
pub struct Layout {
    pub root: String,
    pub records: String,
}

impl Layout {
    pub fn new(root: &str, source_cluster_id: &str) -> Layout {
        // The keys API sees neither form, and a user who is limited to the root may write the second.
        let separator = if root.is_empty() { "" } else { "//" };
        Layout { root: root.to_owned(), records: format!("{root}{separator}etcdc-migrate/{source_cluster_id}") }
    }

    pub fn copy(&self, path: &str) -> Bytes {
        format!("{}{path}", self.root).into()
    }

    pub fn record(&self, path: &str) -> Bytes {
        format!("{}{path}", self.records).into()
    }

    pub fn ttl_record(&self, path: &str) -> String {
        format!("{}:ttl{path}", self.records)
    }

    pub fn named_key(&self, path: &str) -> String {
        format!("{}:named{path}", self.records)
    }

    pub fn use_up_revision(&self) -> RequestOp {
        put(PutRequest { key: self.record(""), ..Default::default() })
    }

    /// For an envelope.
    pub fn rights_for_records(&self) -> Try<RequestOp> {
        Ok(rights_for(self.record(""), prefix_end(self.records.as_bytes())?.into()))
    }
}

/// One transaction writes a copy and its record, so a copy is untouched exactly as long as the two have the same revision.
/// A record without its copy shows that a program has deleted the key over v3, or that it has expired.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Record {
    /// Of the source's key.
    pub modified_index: u64,
    pub value_hash: u64,
    /// The copy's in-order name, or 0 for the name of the source.
    pub name: u64,
    /// The copy does not expire before this Unix time. 0 if it has no TTL.
    pub lasts_until: u64,
    /// Whether the copy was made with `directory_ttls`, or has been put on the lease of a directory.
    pub may_share_lease: bool,
}

impl Record {
    pub fn parse(stored: &KeyValue) -> Try<Record> {
        let (modified_index, value_hash, name, lasts_until, sharing) = match *numbers_of(stored)? {
            [index, hash, name, until] => (index, hash, name, until, 0),
            [index, hash, name, until, sharing] => (index, hash, name, until, sharing),
            _ => return Err(invalid(stored)),
        };
        Ok(Record { modified_index, value_hash, name, lasts_until, may_share_lease: sharing != 0 })
    }

    pub fn put(&self, key: Bytes) -> RequestOp {
        put(PutRequest { key, value: self.text().into(), ..Default::default() })
    }

    pub fn text(&self) -> String {
        let mut numbers = vec![self.modified_index, self.value_hash, self.name, self.lasts_until];
        if self.may_share_lease {
            numbers.push(1);
        }
        text_of(&numbers)
    }

    pub fn path_of_copy(&self, source_path: &str) -> String {
        match self.name {
            0 => source_path.to_owned(),
            name => format!("{}{}", path::parent(source_path), format::in_order_name(name)),
        }
    }
}

/// Whether nobody has changed the copy since the revision of its record.
pub fn is_untouched(copy: &KeyValue, record_revision: i64) -> bool {
    // Each in-order create puts the marker again, which does not change the directory.
    record_revision == if format::is_marker(&copy.key) { copy.create_revision } else { copy.mod_revision }
}

/// Tells whether a program has changed the TTL that a migration has given to a directory. It is a key of its own, because a
/// marker counts as untouched only while its first record is not written again.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct TtlRecord {
    pub lease: i64,
    /// That of the source, in milliseconds by its clock.
    pub expiration: u64,
    /// The lease does not expire before this Unix time.
    pub lasts_until: u64,
}

impl TtlRecord {
    pub fn parse(stored: &KeyValue) -> Try<TtlRecord> {
        let [lease, expiration, lasts_until] = *numbers_of(stored)? else { return Err(invalid(stored)) };
        Ok(TtlRecord { lease: lease.cast_signed(), expiration, lasts_until })
    }

    /// Puts the record, or deletes it if it has no lease.
    pub fn write(&self, key: Bytes) -> RequestOp {
        if self.lease == 0 {
            return delete_all(key, Bytes::new());
        }
        let value = text_of(&[self.lease.cast_unsigned(), self.expiration, self.lasts_until]).into();
        put(PutRequest { key, value, ..Default::default() })
    }
}

/// FNV-1a with 64 bits.
pub fn hash_of(value: &[u8]) -> u64 {
    let mut hasher = FnvHasher::default();
    hasher.write(value);
    hasher.finish()
}

fn text_of(numbers: &[u64]) -> String {
    numbers.iter().map(|number| format!("{number:x}")).collect::<Vec<_>>().join(" ")
}

/// Takes only what `text_of` writes.
fn numbers_of(stored: &KeyValue) -> Try<Vec<u64>> {
    let text = str::from_utf8(&stored.value).map_err(|_| invalid(stored))?;
    let numbers: Result<Vec<u64>, _> = text.split(' ').map(|number| u64::from_str_radix(number, 16)).collect();
    numbers.ok().filter(|numbers| text_of(numbers) == text).ok_or_else(|| invalid(stored))
}

fn invalid(stored: &KeyValue) -> Setback {
    Setback::InvalidRecord(stored.key.to_vec())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parse(text: &'static str) -> Try<Record> {
        Record::parse(&KeyValue { value: text.into(), ..KeyValue::default() })
    }

    #[test]
    fn both_lengths_of_a_record_are_read_and_written_as_they_were() {
        for text in ["1f 46dc5e18e28e2409 3 0", "1f 46dc5e18e28e2409 0 6b3d2a00 1"] {
            let record = parse(text).expect("a record");
            assert_eq!(record.modified_index, 31);
            assert_eq!(record.value_hash, hash_of(b"shop"));
            assert_eq!(record.text(), text);
        }
    }

    #[test]
    fn any_other_value_is_no_record() {
        for text in ["", "1 2 3", "1 2 3 4 1 6", "1 2 3 4 ", "01 2 3 4", "+1 2 3 4", "A 2 3 4", "1 2 3 x"] {
            assert!(matches!(parse(text), Err(Setback::InvalidRecord(_))), "{text:?}");
        }
    }
}
