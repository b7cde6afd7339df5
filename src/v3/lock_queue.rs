//! The keys of a lock's queue, and the requests on them. No request leaves the prefix `NAME/`.
//!
//! As in Go's `concurrency` package, a writer's entry is the key `NAME/LEASE`, with the lease in hexadecimal, and it waits
//! for every entry with a lower create revision. A reader's is `NAME/shared-LEASE-NUMBER`. It waits only for those outside
//! the prefix `NAME/shared-`, so its requests cost the same however many readers there are.

use crate::common::error::{Error, Result};
use crate::common::memory;
use crate::types::kv::operation::{Action, Operand, Operation, Relation};
use crate::types::kv::options::{PutOptions, Query, Revisions, Sort, SortField};
use crate::types::kv::range::{KeyRange, RangeEnd};
use crate::types::kv::txn::Txn;

/// Keeps the copies of a key small enough for infallible allocation.
const MAX_NAME_LEN: usize = memory::LARGE;

/// The range of the readers' keys, after `NAME/`.
const READERS: &[u8] = b"shared-";
const READERS_END: &[u8] = b"shared.";

/// How many of the writers before it a reader reads, for its fence.
pub const MAX_WRITERS_READ: usize = 4;

/// Whether a call waits for a lock that is held.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Mode {
    Wait,
    Try,
}

/// Whether a call asks for the lock as a writer or as a reader.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Access {
    Exclusive,
    Shared,
}

/// A range of the keys of a queue.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Section {
    Whole,
    BeforeReaders,
    AfterReaders,
}

/// The sections in which writers have their entries.
pub const WRITERS: [Section; 2] = [Section::BeforeReaders, Section::AfterReaders];

#[derive(Clone)]
pub struct LockQueue {
    prefix: Vec<u8>,
}

impl LockQueue {
    pub fn new(name: &[u8]) -> Result<LockQueue> {
        match name {
            [] => Err(Error::invalid_argument("name", "is empty")),
            [.., b'/'] => {
                Err(Error::invalid_argument("name", "ends in a slash; omit it, because the library adds one"))
            }
            _ => LockQueue::with_any_name(name),
        }
    }

    /// Also takes the names that are most likely mistakes, as etcd's own services do.
    pub fn with_any_name(name: &[u8]) -> Result<LockQueue> {
        if name.len() > MAX_NAME_LEN {
            return Err(Error::invalid_argument("name", format_args!("is longer than {MAX_NAME_LEN} bytes")));
        }
        Ok(LockQueue { prefix: [name, b"/"].concat() })
    }

    pub fn name(&self) -> &[u8] {
        self.prefix.strip_suffix(b"/").unwrap_or(&self.prefix)
    }

    pub fn range(&self, section: Section) -> Result<KeyRange<'_>> {
        let whole = KeyRange::new(&self.prefix, RangeEnd::Prefix)?;
        Ok(match section {
            Section::Whole => whole,
            Section::BeforeReaders => KeyRange { end: [&self.prefix, READERS].concat().into(), ..whole },
            Section::AfterReaders => KeyRange { key: [&self.prefix, READERS_END].concat().into(), ..whole },
        })
    }

    /// Whether `key` would count as an entry.
    pub fn contains(&self, key: &[u8]) -> bool {
        key.starts_with(&self.prefix)
    }

    pub fn get_first(&self, section: Section) -> Result<Operation<'_>> {
        Ok(get_sorted(self.range(section)?, false, Query { limit: 1, ..Query::default() }))
    }

    /// Reads the keys of the last entries up to the create revision `max`, the newest first; 0 means the last of all. A
    /// `revision` other than 0 reads the past.
    pub fn get_last(&self, section: Section, max: i64, revision: i64) -> Result<Operation<'_>> {
        // A writer finds itself and its predecessor.
        let limit = if section == Section::Whole { 2 } else { MAX_WRITERS_READ };
        let limit = i64::try_from(limit).unwrap_or_default();
        Ok(get_sorted(self.range(section)?, true, Query { limit, revision, ..keys_up_to(max) }))
    }

    /// Reads the keys of the readers of one lease, the oldest first.
    pub fn get_readers(&self, lease: i64) -> Result<Operation<'static>> {
        let range = KeyRange::new(&self.readers_prefix(lease), RangeEnd::Prefix)?.try_to_owned()?;
        Ok(get_sorted(range, false, keys_up_to(0)))
    }

    fn readers_prefix(&self, lease: i64) -> Vec<u8> {
        [&self.prefix, READERS, hexadecimal(lease).as_bytes(), b"-"].concat()
    }
}

fn keys_up_to(max: i64) -> Query {
    Query { keys_only: true, create_revisions: Revisions { min: 0, max }, ..Query::default() }
}

fn get_sorted(range: KeyRange<'_>, descending: bool, query: Query) -> Operation<'_> {
    let sort = Some(Sort { field: SortField::CreateRevision, descending });
    Operation { action: Action::Get(Query { sort, ..query }), range, value: b"" }
}

/// A key of one lease in a queue. Successive entries share it, so requests name an entry by its create revision.
#[derive(Clone)]
pub struct EntryKey {
    pub queue: LockQueue,
    pub access: Access,
    lease: i64,
    key_with_nul: Vec<u8>,
}

impl EntryKey {
    pub fn writer(queue: LockQueue, lease: i64) -> EntryKey {
        let key_with_nul = [&queue.prefix, hexadecimal(lease).as_bytes(), b"\0"].concat();
        EntryKey { queue, access: Access::Exclusive, lease, key_with_nul }
    }

    /// `number` tells the readers of one lease apart.
    pub fn reader(queue: LockQueue, lease: i64, number: u32) -> EntryKey {
        let key_with_nul = [&queue.readers_prefix(lease), number.to_string().as_bytes(), b"\0"].concat();
        EntryKey { queue, access: Access::Shared, lease, key_with_nul }
    }

    /// The reverse of `bytes`.
    pub fn parse(key: &[u8], lease: i64) -> Option<EntryKey> {
        let queue = LockQueue::new(key.get(..key.iter().rposition(|byte| *byte == b'/')?)?).ok()?;
        let parsed = match key.strip_prefix(queue.readers_prefix(lease).as_slice()) {
            Some(number) => EntryKey::reader(queue, lease, str::from_utf8(number).ok()?.parse().ok()?),
            None => EntryKey::writer(queue, lease),
        };
        (parsed.bytes() == key).then_some(parsed)
    }

    /// A NUL follows it.
    pub fn bytes(&self) -> &[u8] {
        self.key_with_nul.split_last().map_or(&[], |(_, key)| key)
    }

    /// The sections whose older entries this one waits for.
    pub fn rivals(&self) -> &'static [Section] {
        match self.access {
            Access::Exclusive => &[Section::Whole],
            Access::Shared => &WRITERS,
        }
    }

    /// Creates the entry unless it exists; `Try` also needs a queue without rivals. The response has a part for each section
    /// of `rivals`, with its last entries (`Wait`) or its first (`Try`) from before, or else one part with the entry `behind`.
    /// The last part has this entry, if it existed.
    pub fn enqueue(&self, mode: Mode, value: &[u8], behind: Option<&EntryKey>) -> Result<Txn> {
        let (mut txn, mut get_others) = (Txn::default(), Vec::new());
        // A writer's own key is among those of its rivals.
        if mode == Mode::Wait || self.access == Access::Shared {
            txn.add(&is_created_at(KeyRange::single(self.bytes())?, 0))?;
        }
        for &section in self.rivals() {
            match (mode, behind) {
                (Mode::Wait, Some(other)) => get_others = vec![other.get_key()?],
                (Mode::Wait, None) => get_others.push(self.queue.get_last(section, 0, 0)?),
                (Mode::Try, _) => {
                    txn.add(&is_created_at(self.queue.range(section)?, 0))?;
                    get_others.push(self.queue.get_first(section)?);
                }
            }
        }
        get_others.iter().try_for_each(|get| txn.add(get))?;
        txn.add(&self.put(value)?)?;
        txn.start_else()?;
        get_others.iter().try_for_each(|get| txn.add(get))?;
        txn.add(&self.get()?)?;
        Ok(txn)
    }

    pub fn get(&self) -> Result<Operation<'_>> {
        Operation::get(self.bytes(), None)
    }

    pub fn get_key(&self) -> Result<Operation<'_>> {
        Ok(Operation { action: Action::Get(Query { keys_only: true, ..Query::default() }), ..self.get()? })
    }

    /// Changes the entry of this create revision if it was last changed at `mod_revision`, and otherwise reads the key. So a
    /// late copy cannot undo a later value.
    pub fn set_value(&self, revision: i64, mod_revision: i64, value: &[u8]) -> Result<Txn> {
        self.if_unchanged(revision, mod_revision, &self.put(value)?, &self.get()?)
    }

    /// Like `set_value`. A late copy strikes neither a later entry, nor this one after another process has taken it over.
    pub fn delete(&self, revision: i64, mod_revision: i64) -> Result<Txn> {
        self.if_unchanged(revision, mod_revision, &Operation::delete(self.bytes(), None)?, &self.get_key()?)
    }

    fn if_unchanged(
        &self,
        revision: i64,
        mod_revision: i64,
        write: &Operation<'_>,
        read: &Operation<'_>,
    ) -> Result<Txn> {
        let mut txn = Txn::default();
        // Each comparison costs etcd a read. For an entry that was never changed, the mod revision implies this one.
        if mod_revision != revision {
            txn.add(&is_created_at(KeyRange::single(self.bytes())?, revision))?;
        }
        txn.add(&write.on_same_key(Action::Compare(Relation::Equal, Operand::ModRevision(mod_revision))))?;
        txn.add(write)?;
        txn.start_else()?;
        txn.add(read)?;
        Ok(txn)
    }

    fn put<'a>(&'a self, value: &'a [u8]) -> Result<Operation<'a>> {
        Operation::put(self.bytes(), value, Some(&PutOptions { lease: self.lease, ..PutOptions::default() }))
    }
}

/// Go writes a negative number with a sign, not in two's complement.
fn hexadecimal(lease: i64) -> String {
    format!("{}{:x}", if lease < 0 { "-" } else { "" }, lease.unsigned_abs())
}

fn is_created_at(range: KeyRange<'_>, revision: i64) -> Operation<'_> {
    Operation { action: Action::Compare(Relation::Equal, Operand::CreateRevision(revision)), range, value: b"" }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_keys_that_a_lease_would_write_are_parsed() {
        let parse = |key: &str, lease| EntryKey::parse(key.as_bytes(), lease).map(|key| key.access == Access::Shared);
        assert_eq!([parse("a/b/1f", 31), parse("a/-1f", -31)], [Some(false); 2]);
        assert_eq!([parse("a/b/shared-1f-0", 31), parse("a/shared--1f-12", -31)], [Some(true); 2]);
        for other in ["1f", "/1f", "a//1f", "a/2f", "a/shared-2f-0", "a/shared-1f-", "a/shared-1f-01", "a/shared-1f-+1"]
        {
            assert_eq!(parse(other, 31), None, "{other}");
        }
    }
}
