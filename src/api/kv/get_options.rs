//! The options of a get.

use crate::api::values::{Refusal, to_i64};
use crate::common::error::Result;
use crate::common::memory;
use crate::types::kv::operation::Operation;
use crate::types::kv::options::{self, Revisions, Sort, SortField, non_negative};
use crate::types::kv::range::RangeEnd;

/// The options of a get or a scan. The call that gets them reports the first value that was refused.
#[derive(Debug, Clone, Default)]
#[must_use]
pub struct GetOptions {
    pub(crate) raw: options::GetOptions,
    refusal: Refusal,
}

impl GetOptions {
    /// The defaults.
    pub fn new() -> Self {
        Self::default()
    }

    /// Reads all keys that begin with the key. An empty key then means all keys.
    pub fn prefix(mut self, on: bool) -> Self {
        self.raw.range.prefix = on;
        self
    }

    /// Reads the key and all greater keys, in byte order. An empty key then means all keys.
    pub fn from_key(mut self, on: bool) -> Self {
        self.raw.range.from_key = on;
        self
    }

    /// Reads the keys from the key up to but excluding `end`. It excludes `prefix` and `from_key`.
    pub fn range_end(self, end: impl AsRef<[u8]>) -> Self {
        self.change("«etcd_kv_get_options_set_range_end»", |options| {
            options.set_range_end(RangeEnd::Key(end.as_ref()))
        })
    }

    /// Reads only the keys of the range that are greater than `key`, such as the last one of a response.
    pub fn after_key(self, key: impl AsRef<[u8]>) -> Self {
        self.change("«etcd_kv_get_options_set_after_key»", |options| options.set_after_key(key.as_ref()))
    }

    /// Returns at most `limit` keys. 0, the default, means no limit.
    pub fn limit(self, limit: usize) -> Self {
        self.change("«etcd_kv_get_options_set_limit»", |options| options.set_limit(to_i64(limit)))
    }

    /// Reads the store as it was at `revision`. 0, the default, means the newest revision.
    pub fn revision(self, revision: i64) -> Self {
        self.change("«etcd_kv_get_options_set_revision»", |options| options.set_revision(revision))
    }

    /// Sorts the keys by `field` before the limit applies. For any order but that of keys, etcd reads the whole range.
    pub fn sort(mut self, field: SortField) -> Self {
        self.set_sort(field, false);
        self
    }

    /// Like [`sort`](Self::sort), with the greatest first.
    pub fn sort_descending(mut self, field: SortField) -> Self {
        self.set_sort(field, true);
        self
    }

    /// Lets one member answer alone. That is faster and needs no quorum, but the result may be old.
    pub fn serializable(mut self, on: bool) -> Self {
        self.raw.query.serializable = on;
        self
    }

    /// Returns the keys with empty values.
    pub fn keys_only(mut self, on: bool) -> Self {
        self.raw.query.keys_only = on;
        self
    }

    /// Returns no keys, only their number.
    pub fn count_only(mut self, on: bool) -> Self {
        self.raw.query.count_only = on;
        self
    }

    /// Returns only keys whose mod revision is from `min` to `max`, both included. 0 leaves a side open.
    pub fn mod_revisions(self, min: i64, max: i64) -> Self {
        self.change("«etcd_kv_get_options_set_mod_revisions»", |options| options.set_mod_revisions(min, max))
    }

    /// Returns only keys whose create revision is from `min` to `max`, both included. 0 leaves a side open.
    pub fn create_revisions(self, min: i64, max: i64) -> Self {
        self.change("«etcd_kv_get_options_set_create_revisions»", |options| options.set_create_revisions(min, max))
    }
}

impl GetOptions {
    pub(crate) fn set_range_end(&mut self, end: RangeEnd<'_>) -> Result<()> {
        self.raw.range.set_end(end)
    }

    pub(crate) fn set_after_key(&mut self, key: &[u8]) -> Result<()> {
        self.raw.after_key = memory::copy_bytes(key, "a key")?;
        Ok(())
    }

    pub(crate) fn set_limit(&mut self, limit: i64) -> Result<()> {
        self.raw.query.limit = non_negative("limit", limit)?;
        Ok(())
    }

    pub(crate) fn set_revision(&mut self, revision: i64) -> Result<()> {
        self.raw.query.revision = non_negative("revision", revision)?;
        Ok(())
    }

    pub(crate) fn set_sort(&mut self, field: SortField, descending: bool) {
        self.raw.query.sort = Some(Sort { field, descending });
    }

    pub(crate) fn set_mod_revisions(&mut self, min: i64, max: i64) -> Result<()> {
        self.raw.query.mod_revisions = revisions(min, max)?;
        Ok(())
    }

    pub(crate) fn set_create_revisions(&mut self, min: i64, max: i64) -> Result<()> {
        self.raw.query.create_revisions = revisions(min, max)?;
        Ok(())
    }

    pub(crate) fn get<'a>(&'a self, key: &'a [u8]) -> Result<Operation<'a>> {
        Operation::get(key, Some(self.checked()?))
    }

    pub(crate) fn checked(&self) -> Result<&options::GetOptions> {
        self.refusal.check()?;
        Ok(&self.raw)
    }

    pub(crate) fn change(mut self, method: &str, change: impl FnOnce(&mut Self) -> Result<()>) -> Self {
        let result = change(&mut self);
        self.refusal.note_step(method, result);
        self
    }
}

fn revisions(min: i64, max: i64) -> Result<Revisions> {
    Ok(Revisions { min: non_negative("min", min)?, max: non_negative("max", max)? })
}
