//! The arguments of the calls that read or write a list of keys.

use super::options::{GetOptions, PutOptions, Query, Revisions};
use super::range::RangeEnd;
use super::txn::{Fence, Fenced};
use crate::common::error::{Error, Result};
use crate::common::memory;

const WHAT: &str = "a list of keys";

/// Keys or values, in one buffer.
#[derive(Default)]
pub struct KeyList {
    bytes: Vec<u8>,
    ends: Vec<usize>,
}

impl KeyList {
    pub fn push(&mut self, key: &[u8]) -> Result<()> {
        memory::reserve(&mut self.bytes, key.len(), WHAT)?;
        memory::reserve(&mut self.ends, 1, WHAT)?;
        self.bytes.extend_from_slice(key);
        self.ends.push(self.bytes.len());
        Ok(())
    }

    pub fn len(&self) -> usize {
        self.ends.len()
    }

    /// Empty past the end.
    pub fn get(&self, number: usize) -> &[u8] {
        let start = number.checked_sub(1).and_then(|before| self.ends.get(before)).copied().unwrap_or(0);
        self.ends.get(number).and_then(|end| self.bytes.get(start..*end)).unwrap_or_default()
    }

    fn check_keys(&self) -> Result<()> {
        match (0..self.len()).find(|number| self.get(*number).is_empty()) {
            Some(number) => Err(Error::invalid_argument("keys", format_args!("the key at index {number} is empty"))),
            None => Ok(()),
        }
    }
}

pub struct ManyGets {
    pub keys: KeyList,
    pub query: Query,
}

impl ManyGets {
    pub fn new(keys: KeyList, options: Option<&GetOptions>) -> Result<ManyGets> {
        keys.check_keys()?;
        let Some(GetOptions { range, after_key, query }) = options else {
            return Ok(ManyGets { keys, query: Query::default() });
        };
        let Query { limit, sort, count_only, mod_revisions, create_revisions, .. } = *query;
        refuse_any([
            (range.prefix, "«_set_prefix»"),
            (range.from_key, "«_set_from_key»"),
            (!matches!(range.end()?, RangeEnd::Key([])), "«_set_range_end»"),
            (!after_key.is_empty(), "«_set_after_key»"),
            (limit != 0, "«_set_limit»"),
            (sort.is_some(), "«_set_sort»"),
            (count_only, "«_set_count_only»"),
            (mod_revisions != Revisions::default(), "«_set_mod_revisions»"),
            (create_revisions != Revisions::default(), "«_set_create_revisions»"),
        ])?;
        Ok(ManyGets { keys, query: *query })
    }
}

pub struct ManyPuts {
    pub keys: KeyList,
    pub values: KeyList,
    pub options: PutOptions,
    pub fence: Option<Fence>,
}

impl ManyPuts {
    pub fn new(keys: KeyList, values: KeyList, options: Option<&Fenced<PutOptions>>) -> Result<ManyPuts> {
        keys.check_keys()?;
        let fence = options.and_then(|fenced| fenced.fence.as_ref()).map(Fence::try_clone).transpose()?;
        let options = options.map(|fenced| fenced.options).unwrap_or_default();
        refuse_any([
            (options.ttl_seconds.is_some(), "«_set_ttl_ms»"),
            (options.prev_kv, "«_set_prev_kv»"),
            (options.ignore_value, "«_set_ignore_value»"),
            (options.ignore_lease, "«_set_ignore_lease»"),
            (options.prev_revision.is_some(), "«_set_prev_revision»"),
        ])?;
        Ok(ManyPuts { keys, values, options, fence })
    }
}

fn refuse_any<const N: usize>(options: [(bool, &str); N]) -> Result<()> {
    match options.iter().find(|(is_set, _)| *is_set) {
        Some((_, name)) => Err(Error::invalid_argument(
            "options",
            format_args!("{name} does not work with a list of keys; leave it out"),
        )),
        None => Ok(()),
    }
}
