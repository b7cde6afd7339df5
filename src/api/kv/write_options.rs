//! The options of a put and a delete. Their fence comes from a lock, so `coordination` sets it.

use std::time::Duration;

use crate::api::values::{Refusal, to_ms};
use crate::common::error::Result;
use crate::types::kv::KvCall;
use crate::types::kv::operation::Operation;
use crate::types::kv::options::{self, non_negative};
use crate::types::kv::range::RangeEnd;
use crate::types::kv::txn::{Fence, Fenced};

/// The options of a put. The call that gets them reports the first value that was refused.
#[derive(Debug, Clone, Default)]
#[must_use]
pub struct PutOptions {
    pub(crate) raw: Fenced<options::PutOptions>,
    refusal: Refusal,
}

impl PutOptions {
    /// The defaults.
    pub fn new() -> Self {
        Self::default()
    }

    /// Attaches the key to the lease with this id. etcd deletes the key when the lease ends.
    pub fn lease(self, lease: i64) -> Self {
        self.change("«etcd_kv_put_options_set_lease»", |options| options.set_lease(lease))
    }

    /// Makes the key expire after `ttl`, rounded up to seconds and to etcd's minimum. Each put takes a new lease for
    /// this key alone, so it excludes `lease` and `ignore_lease`.
    pub fn ttl(self, ttl: Duration) -> Self {
        self.change("«etcd_kv_put_options_set_ttl_ms»", |options| options.set_ttl_ms(to_ms(ttl)))
    }

    /// Returns the key-value that the put replaces.
    pub fn prev_kv(mut self, on: bool) -> Self {
        self.raw.options.prev_kv = on;
        self
    }

    /// Keeps the value of the key, which must exist. The value of the put must be empty.
    pub fn ignore_value(mut self, on: bool) -> Self {
        self.raw.options.ignore_value = on;
        self
    }

    /// Keeps the lease of the key, which must exist.
    pub fn ignore_lease(mut self, on: bool) -> Self {
        self.raw.options.ignore_lease = on;
        self
    }

    /// Lets the put happen only if the key's mod revision is `revision`; 0 means that the key must not exist. Otherwise
    /// the call fails with [`ErrorKind::Condition`](crate::ErrorKind::Condition). A transaction refuses this option.
    pub fn prev_revision(self, revision: i64) -> Self {
        self.change("«etcd_kv_put_options_set_prev_revision»", |options| options.set_prev_revision(revision))
    }
}

impl PutOptions {
    pub(crate) fn set_lease(&mut self, lease: i64) -> Result<()> {
        self.raw.options.set_lease(lease)
    }

    pub(crate) fn set_ttl_ms(&mut self, ms: i64) -> Result<()> {
        self.raw.options.set_ttl_ms(ms)
    }

    pub(crate) fn set_prev_revision(&mut self, revision: i64) -> Result<()> {
        self.raw.options.prev_revision = Some(non_negative("revision", revision)?);
        Ok(())
    }

    pub(crate) fn put<'a>(&'a self, key: &'a [u8], value: &'a [u8]) -> Result<KvCall<'a>> {
        let Fenced { options, fence } = self.checked()?;
        Ok(write(Operation::put(key, value, Some(options))?, fence.as_ref()))
    }

    pub(crate) fn checked(&self) -> Result<&Fenced<options::PutOptions>> {
        self.refusal.check()?;
        Ok(&self.raw)
    }

    pub(crate) fn change(mut self, method: &str, change: impl FnOnce(&mut Self) -> Result<()>) -> Self {
        let result = change(&mut self);
        self.refusal.note_step(method, result);
        self
    }
}

/// The options of a delete. The call that gets them reports the first value that was refused.
#[derive(Debug, Clone, Default)]
#[must_use]
pub struct DeleteOptions {
    pub(crate) raw: Fenced<options::DeleteOptions>,
    refusal: Refusal,
}

impl DeleteOptions {
    /// The defaults.
    pub fn new() -> Self {
        Self::default()
    }

    /// Deletes all keys that begin with the key. An empty key is refused, because it would empty the store.
    pub fn prefix(mut self, on: bool) -> Self {
        self.raw.options.range.prefix = on;
        self
    }

    /// Deletes the key and all greater keys, in byte order. An empty key then means all keys.
    pub fn from_key(mut self, on: bool) -> Self {
        self.raw.options.range.from_key = on;
        self
    }

    /// Deletes the keys from the key up to but excluding `end`. It excludes `prefix` and `from_key`.
    pub fn range_end(self, end: impl AsRef<[u8]>) -> Self {
        self.change("«etcd_kv_delete_options_set_range_end»", |options| {
            options.set_range_end(RangeEnd::Key(end.as_ref()))
        })
    }

    /// Returns the deleted key-values.
    pub fn prev_kv(mut self, on: bool) -> Self {
        self.raw.options.prev_kv = on;
        self
    }

    /// Lets the delete happen only if the key's mod revision is `revision`; 0 means that the key must not exist. Otherwise
    /// the call fails with [`ErrorKind::Condition`](crate::ErrorKind::Condition). A transaction refuses this option.
    pub fn prev_revision(self, revision: i64) -> Self {
        self.change("«etcd_kv_delete_options_set_prev_revision»", |options| options.set_prev_revision(revision))
    }
}

impl DeleteOptions {
    pub(crate) fn set_range_end(&mut self, end: RangeEnd<'_>) -> Result<()> {
        self.raw.options.range.set_end(end)
    }

    pub(crate) fn set_prev_revision(&mut self, revision: i64) -> Result<()> {
        self.raw.options.prev_revision = Some(non_negative("revision", revision)?);
        Ok(())
    }

    pub(crate) fn delete<'a>(&'a self, key: &'a [u8]) -> Result<KvCall<'a>> {
        let Fenced { options, fence } = self.checked()?;
        Ok(write(Operation::delete(key, Some(options))?, fence.as_ref()))
    }

    pub(crate) fn checked(&self) -> Result<&Fenced<options::DeleteOptions>> {
        self.refusal.check()?;
        Ok(&self.raw)
    }

    pub(crate) fn change(mut self, method: &str, change: impl FnOnce(&mut Self) -> Result<()>) -> Self {
        let result = change(&mut self);
        self.refusal.note_step(method, result);
        self
    }
}

fn write<'a>(operation: Operation<'a>, fence: Option<&'a Fence>) -> KvCall<'a> {
    match fence {
        Some(fence) => KvCall::Fenced(operation, fence),
        None => KvCall::Single(operation),
    }
}
