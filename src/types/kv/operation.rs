//! A get, put, delete or comparison whose arguments and options have been checked against each other.

use super::options::{DeleteOptions, GetOptions, PutOptions, Query, conflict};
use super::range::{KeyRange, RangeEnd};
use crate::common::error::{Error, Result};

/// How a field in the store must relate to the operand of a comparison. The numbers are those of etcd's `CompareResult`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub enum Relation {
    /// The field equals the operand.
    Equal = 0,
    /// The field is greater.
    Greater = 1,
    /// The field is less.
    Less = 2,
    /// The field differs.
    NotEqual = 3,
}

/// The field that a comparison reads, and the number to compare it with.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Operand {
    Version(i64),
    CreateRevision(i64),
    ModRevision(i64),
    /// Compared with the operation's value.
    Value,
    Lease(i64),
    /// The create revision of a lock's key or queue, which has its namespace already.
    Fence(i64),
}

#[derive(Debug, Clone, Copy)]
pub enum Action {
    Get(Query),
    Put(PutOptions),
    Delete { prev_kv: bool, prev_revision: Option<i64> },
    Compare(Relation, Operand),
}

impl Action {
    pub fn is_write(&self) -> bool {
        matches!(self, Action::Put(_) | Action::Delete { .. })
    }

    /// The mod revision that a compare-and-swap expects.
    pub fn prev_revision(&self) -> Option<i64> {
        match self {
            Action::Put(PutOptions { prev_revision, .. }) | Action::Delete { prev_revision, .. } => *prev_revision,
            Action::Get(_) | Action::Compare(..) => None,
        }
    }
}

#[derive(Debug)]
pub struct Operation<'a> {
    pub action: Action,
    pub range: KeyRange<'a>,
    /// Empty, except in a put and in a comparison of values.
    pub value: &'a [u8],
}

impl<'a> Operation<'a> {
    pub fn get(key: &'a [u8], options: Option<&'a GetOptions>) -> Result<Operation<'a>> {
        let Some(options) = options else {
            return Ok(Operation { action: Action::Get(Query::default()), range: KeyRange::single(key)?, value: b"" });
        };
        let mut range = KeyRange::new(key, options.range.end()?)?;
        if !options.after_key.is_empty() {
            if range.is_single() {
                let why = "«_set_after_key» needs a range; add «_set_prefix», «_set_from_key» or «_set_range_end»";
                return Err(Error::invalid_argument("options", why));
            }
            range.start_after(&options.after_key)?;
        }
        Ok(Operation { action: Action::Get(options.query), range, value: b"" })
    }

    pub fn put(key: &'a [u8], value: &'a [u8], options: Option<&PutOptions>) -> Result<Operation<'a>> {
        let options = options.copied().unwrap_or_default();
        match options.ttl_seconds {
            Some(_) if options.lease != 0 => Err(conflict("«_set_ttl_ms»", "«_set_lease»")),
            Some(_) if options.ignore_lease => Err(conflict("«_set_ttl_ms»", "«_set_ignore_lease»")),
            _ => Ok(Operation { action: Action::Put(options), range: KeyRange::single(key)?, value }),
        }
    }

    pub fn delete(key: &'a [u8], options: Option<&'a DeleteOptions>) -> Result<Operation<'a>> {
        let (end, prev_kv, prev_revision) = match options {
            Some(options) => (options.range.end()?, options.prev_kv, options.prev_revision),
            None => (RangeEnd::Key(b""), false, None),
        };
        if key.is_empty() && matches!(end, RangeEnd::Prefix) {
            let why = "is empty, so «_set_prefix» would delete every key; if that is intended, use «_set_from_key»";
            return Err(Error::invalid_argument("key", why));
        }
        let range = KeyRange::new(key, end)?;
        if prev_revision.is_some() && !range.is_single() {
            let why = "«_set_prev_revision» guards one key, so it excludes «_set_prefix», «_set_from_key» and «_set_range_end»; \
                       use «etcd_kv_txn_if_range»";
            return Err(Error::invalid_argument("options", why));
        }
        Ok(Operation { action: Action::Delete { prev_kv, prev_revision }, range, value: b"" })
    }

    /// Another action on the first key of this operation's range.
    pub fn on_same_key(&self, action: Action) -> Operation<'_> {
        Operation { action, range: KeyRange { key: (&*self.range.key).into(), end: b"".into() }, value: b"" }
    }
}
