//! Random calls. Keys are few, so that they collide, and numbers come from earlier answers, so that comparisons go both ways.

use std::collections::BTreeSet;

use etcd_client::kv::{Relation, SortField};
use fastrand::Rng;

use super::answer::{Answer, Entry};
use super::operation::{Bytes, Call, Compare, Delete, Field, Get, LEASES, Operation, Put, Range, Txn};
use super::{MAX_REQUEST_BYTES, MAX_TXN_OPS};

/// They overlap with each other and with the keys.
const NAMESPACES: [&[u8]; 7] = [b"", b"", b"a", b"a/", b"\0", b"\xff", b"n\xff"];
const KEY_BYTES: [u8; 6] = *b"ab/\0\x80\xff";
const SORT_FIELDS: [SortField; 5] =
    [SortField::Key, SortField::Version, SortField::CreateRevision, SortField::ModRevision, SortField::Value];
const FIELDS: [Field; 5] = [Field::Version, Field::CreateRevision, Field::ModRevision, Field::Value, Field::Lease];
const RELATIONS: [Relation; 4] = [Relation::Equal, Relation::Greater, Relation::Less, Relation::NotEqual];
/// etcd's limit is a signed number.
const MAX_LIMIT: usize = isize::MAX.cast_unsigned();
const MISSING_LEASE: i64 = 2;
const MAX_NESTING: usize = 3;
/// No lease expires during a run.
const DAY_MS: u64 = 86_400_000;

pub(super) struct Generator {
    rng: Rng,
    namespace: Bytes,
    revision: i64,
    /// A key-value of a recent answer.
    known: Entry,
    /// A call has either deletes of ranges or puts that need their key. etcd misses their overlap if the range has no end,
    /// and it panics if an operation fails after a write.
    deletes_ranges: bool,
    /// Whether the last call can put a key that it has deleted, because of that missed overlap.
    may_put_deleted_key: bool,
    /// The revisions that such calls wrote. A compaction at one of them can lose a put, and etcd then exits at a read of the key.
    unsafe_to_compact: BTreeSet<i64>,
}

impl Generator {
    pub(super) fn new(seed: u64) -> Generator {
        let known = Entry { key: "a".into(), ..Entry::default() };
        Generator {
            rng: Rng::with_seed(seed),
            namespace: Bytes::default(),
            revision: 1,
            known,
            deletes_ranges: false,
            may_put_deleted_key: false,
            unsafe_to_compact: BTreeSet::new(),
        }
    }

    pub(super) fn learn(&mut self, answer: &Answer) {
        if let Answer::Response(response) = answer {
            if self.may_put_deleted_key && response.revision > self.revision {
                self.unsafe_to_compact.insert(response.revision);
            }
            self.revision = response.revision;
            if let Some(entry) = self.rng.choice(&response.entries) {
                self.known = entry.clone();
            }
        }
    }

    pub(super) fn lease_to_replace(&mut self) -> Option<i64> {
        self.one_in(100).then(|| self.pick(LEASES))
    }

    pub(super) fn call(&mut self) -> Call {
        if self.one_in(40) {
            self.namespace = self.pick(NAMESPACES).into();
        }
        self.deletes_ranges = self.one_in(4);
        let mut operation = match self.rng.u8(..100) {
            0..30 => Operation::Get(self.get()),
            30..53 => Operation::Put(self.put()),
            53..57 => Operation::Delete(self.delete()),
            57..65 => self.compare_and_swap(),
            65..96 => Operation::Txn(self.txn(0)),
            96..98 => Operation::Compact { revision: self.revision_to_compact(), physical: self.rng.bool() },
            _ => self.near_a_limit(),
        };
        avoid_replacement(&mut operation);
        self.may_put_deleted_key = self.deletes_ranges && matches!(operation, Operation::Txn(_));
        Call { namespace: self.namespace.clone(), operation, as_future: self.one_in(4) }
    }

    fn get(&mut self) -> Get {
        let mut range = if self.one_in(4) { Range::single(self.key()) } else { self.range() };
        range.prefix |= range.end.is_some() && self.one_in(100);
        Get {
            after_key: (!range.is_single() && self.one_in(5)).then(|| self.key()),
            range,
            limit: self.pick([0, 0, 0, 0, 1, 2, 5, MAX_LIMIT]),
            revision: if self.one_in(300) { -1 } else { self.revision_or_0() },
            sort: self.rng.bool().then(|| self.pick(SORT_FIELDS)),
            descending: self.rng.bool(),
            serializable: self.one_in(4),
            keys_only: self.one_in(6),
            count_only: self.one_in(10),
            mod_revisions: (self.revision_or_0(), self.revision_or_0()),
            create_revisions: (self.revision_or_0(), self.revision_or_0()),
        }
    }

    fn put(&mut self) -> Put {
        let mut put = Put { key: self.key(), value: self.value(), prev_kv: self.rng.bool(), ..Put::default() };
        match self.rng.u8(..200) {
            0..40 => put.lease = Some(self.pick(LEASES)),
            40..44 => put.lease = Some(MISSING_LEASE),
            44 => put.lease = Some(0),
            45..60 => put.ttl_ms = Some(DAY_MS + self.pick([0, 1, 999, 1000, 1001])),
            _ => {}
        }
        if !self.deletes_ranges {
            put.ignore_lease = put.ttl_ms.is_none() && self.one_in(14);
            put.ignore_value = self.one_in(14);
        }
        if put.ignore_value && !self.one_in(4) {
            put.value.0.clear();
        }
        put
    }

    fn delete(&mut self) -> Delete {
        let range = if self.deletes_ranges { self.range() } else { Range::single(self.key()) };
        Delete { range, prev_kv: self.rng.bool(), prev_revision: None }
    }

    fn compare_and_swap(&mut self) -> Operation {
        let key = if self.one_in(3) { self.key() } else { self.known.key.clone() };
        let prev_revision =
            Some(self.pick([0, self.known.mod_revision, self.known.mod_revision, self.known.create_revision]));
        match self.one_in(3) {
            true => Operation::Delete(Delete { range: Range::single(key), prev_revision, ..self.delete() }),
            false => Operation::Put(Put { key, prev_revision, ..self.put() }),
        }
    }

    fn txn(&mut self, nesting: usize) -> Txn {
        let comparisons = (0..self.pick([0, 1, 1, 1, 2, 3])).map(|_| Operation::Compare(self.compare())).collect();
        Txn { comparisons, then: self.branch(nesting), otherwise: self.branch(nesting) }
    }

    fn branch(&mut self, nesting: usize) -> Vec<Operation> {
        let length = self.rng.u8(..4);
        let operation = |_| match self.rng.u8(..10) {
            0..2 if nesting < MAX_NESTING => Operation::Txn(self.txn(nesting + 1)),
            0..6 => Operation::Get(self.get()),
            6..9 => Operation::Put(self.put()),
            _ => Operation::Delete(self.delete()),
        };
        (0..length).map(operation).collect()
    }

    fn compare(&mut self) -> Compare {
        let field = self.pick(FIELDS);
        let range = match self.rng.u8(..4) {
            0 if field != Field::Value => self.range(),
            1 => Range::single(self.key()),
            _ => Range::single(self.known.key.clone()),
        };
        let likely = match field {
            Field::Version => self.known.version,
            Field::CreateRevision => self.known.create_revision,
            Field::ModRevision => self.known.mod_revision,
            _ => self.pick(LEASES),
        };
        let number = self.pick([likely, likely, likely, likely - 1, likely + 1, 0, 0, i64::MIN, i64::MAX]);
        let value = if self.rng.bool() { self.known.value.clone() } else { self.value() };
        Compare { range, field, relation: self.pick(RELATIONS), number, value }
    }

    fn near_a_limit(&mut self) -> Operation {
        if self.one_in(3) {
            // etcd refuses the first size, and its gRPC layer the second.
            let value = vec![b'v'; self.pick([1, 1, 6]) * MAX_REQUEST_BYTES].into();
            return Operation::Put(Put { key: self.key(), value, ..Put::default() });
        }
        let count = MAX_TXN_OPS + usize::from(self.rng.bool());
        Operation::Txn(match self.rng.bool() {
            true => Txn { comparisons: vec![Operation::Compare(self.compare()); count], ..Txn::default() },
            false => Txn { then: vec![Operation::Get(self.get()); count], ..Txn::default() },
        })
    }

    fn range(&mut self) -> Range {
        let length = self.pick([0, 1, 1, 1, 2]);
        let start = Range::single(self.key_of(length));
        match self.rng.u8(..4) {
            0 => Range { from_key: true, ..start },
            1 => Range { end: Some(self.key_of(length.max(1))), ..start },
            _ => Range { prefix: true, ..start },
        }
    }

    fn key(&mut self) -> Bytes {
        let length = match self.rng.u16(..400) {
            0 => 0,
            1..5 => self.rng.usize(120..130),
            _ => self.pick([1, 2, 2]),
        };
        self.key_of(length)
    }

    fn key_of(&mut self, length: usize) -> Bytes {
        Bytes((0..length).map(|_| self.pick(KEY_BYTES)).collect())
    }

    fn value(&mut self) -> Bytes {
        // The length of a protobuf field gains a byte at 128 and at 16384, where an HTTP/2 frame is also full.
        let length = match self.rng.u8(..200) {
            0 => self.rng.usize(16_360..16_390),
            1..20 => self.rng.usize(110..130),
            _ => self.rng.usize(..4),
        };
        Bytes((0..length).map(|_| self.rng.u8(..)).collect())
    }

    /// Mostly a recent one, sometimes a compacted or a future one.
    fn revision(&mut self) -> i64 {
        (self.revision - self.pick([-1, 0, 1, 2, 3, 5, 10, 20, 40, 200])).max(0)
    }

    fn revision_to_compact(&mut self) -> i64 {
        (0..=self.revision()).rev().find(|revision| !self.unsafe_to_compact.contains(revision)).unwrap_or(0)
    }

    fn revision_or_0(&mut self) -> i64 {
        if self.one_in(8) { self.revision() } else { 0 }
    }

    fn one_in(&mut self, count: u32) -> bool {
        self.rng.u32(..count) == 0
    }

    fn pick<T: Copy, const N: usize>(&mut self, choices: [T; N]) -> T {
        choices[self.rng.usize(..N)]
    }
}

/// Turns the puts that follow a delete without an end into gets. The library splits the delete around such a put, so that the
/// key keeps its version, unlike with Go. `real_etcd::kv::replacements` tests that.
fn avoid_replacement(txn: &mut Operation) {
    let mut has_delete_without_end = false;
    txn.visit(&mut |operation| match operation {
        Operation::Delete(Delete { range, .. }) => {
            let is_last_prefix = range.prefix && range.key.0.iter().all(|byte| *byte == 0xff);
            let ends_at_zero = range.end.as_ref().is_some_and(|end| end.0 == b"\0");
            has_delete_without_end |= range.from_key || is_last_prefix || ends_at_zero;
        }
        Operation::Put(put) if has_delete_without_end => {
            *operation = Operation::Get(Get { range: Range::single(put.key.clone()), ..Get::default() });
        }
        _ => {}
    });
}
