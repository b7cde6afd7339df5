//! The options of the keys calls.

use std::fmt;
use std::time::Duration;

use crate::api::values::{Refusal, to_ms};
use crate::common::error::{Error, Result};
use crate::common::memory;
use crate::types::keys::{self, PREV_VALUE_LABEL, PrevExist, Ttl};

/// The options of a get.
#[derive(Debug, Clone, Default)]
#[must_use]
pub struct GetOptions {
    pub(crate) raw: keys::GetOptions,
}

impl GetOptions {
    /// The defaults.
    pub fn new() -> Self {
        Self::default()
    }

    /// Returns the whole tree below a directory, and not only its children.
    pub fn recursive(mut self, on: bool) -> Self {
        self.raw.recursive = on;
        self
    }

    /// Sorts the children of every directory by key.
    pub fn sort(mut self, on: bool) -> Self {
        self.raw.sort = on;
        self
    }

    /// Overrides the setting `quorum_reads`. Without a quorum, a member answers from its own copy, which can be old.
    pub fn quorum(mut self, on: bool) -> Self {
        self.raw.quorum = Some(on);
        self
    }

    /// Does without the TTLs, which over v3 take a request for each key that has one.
    pub fn no_ttls(mut self, on: bool) -> Self {
        self.raw.no_ttls = on;
        self
    }
}

/// The options of a set. The call that gets them reports the first value that was refused.
#[derive(Clone, Default)]
#[must_use]
pub struct SetOptions {
    pub(crate) raw: keys::SetOptions,
    refusal: Refusal,
}

impl SetOptions {
    /// The defaults.
    pub fn new() -> Self {
        Self::default()
    }

    /// Sets the key only if it has this value, which must not be empty.
    pub fn prev_value(self, value: impl AsRef<[u8]>) -> Self {
        self.change("prev_value()", |options| options.set_prev_value(value.as_ref()))
    }

    /// Sets the key only if it was last modified at this index. 0 means no comparison.
    pub fn prev_index(mut self, index: u64) -> Self {
        self.raw.prev_index = index;
        self
    }

    /// Says whether the key must exist.
    pub fn prev_exist(mut self, prev_exist: PrevExist) -> Self {
        self.raw.prev_exist = prev_exist;
        self
    }

    /// Renews the TTL of a key, keeps its value and tells no watcher. The set must have an empty value and a TTL.
    pub fn refresh(mut self, on: bool) -> Self {
        self.raw.refresh = on;
        self
    }

    /// Creates a directory.
    pub fn dir(mut self, on: bool) -> Self {
        self.raw.dir = on;
        self
    }

    /// Leaves the nodes out of the response.
    pub fn no_value_on_success(mut self, on: bool) -> Self {
        self.raw.no_value_on_success = on;
        self
    }

    /// Overrides the setting `resend_sets`: a plain set that gets no answer is sent again, and may be applied twice.
    pub fn resend(mut self, on: bool) -> Self {
        self.raw.resend = Some(on);
        self
    }

    /// Makes the key expire after `ttl`, rounded up to seconds.
    pub fn ttl(self, ttl: Duration) -> Self {
        self.change("ttl()", |options| options.set_ttl_ms(to_ms(ttl)))
    }

    pub(crate) fn set_ttl_ms(&mut self, ms: i64) -> Result<()> {
        self.raw.ttl = Some(Ttl::from_ms(ms)?);
        Ok(())
    }

    pub(crate) fn set_prev_value(&mut self, value: &[u8]) -> Result<()> {
        self.raw.prev_value = Some(prev_value(value)?);
        Ok(())
    }

    pub(super) fn checked(&self) -> Result<&keys::SetOptions> {
        self.refusal.check()?;
        Ok(&self.raw)
    }

    fn change(mut self, method: &str, change: impl FnOnce(&mut Self) -> Result<()>) -> Self {
        let result = change(&mut self);
        self.refusal.note_step(method, result);
        self
    }
}

/// Omits the value to compare with, which may be a secret.
impl fmt::Debug for SetOptions {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.debug_struct("SetOptions").finish_non_exhaustive()
    }
}

/// The options of a delete. The call that gets them reports the first value that was refused.
#[derive(Clone, Default)]
#[must_use]
pub struct DeleteOptions {
    pub(crate) raw: keys::DeleteOptions,
    refusal: Refusal,
}

impl DeleteOptions {
    /// The defaults.
    pub fn new() -> Self {
        Self::default()
    }

    /// Deletes the key only if it has this value, which must not be empty.
    pub fn prev_value(self, value: impl AsRef<[u8]>) -> Self {
        self.change("prev_value()", |options| options.set_prev_value(value.as_ref()))
    }

    /// Deletes the key only if it was last modified at this index. 0 means no comparison.
    pub fn prev_index(mut self, index: u64) -> Self {
        self.raw.prev_index = index;
        self
    }

    /// Deletes a directory and everything below it.
    pub fn recursive(mut self, on: bool) -> Self {
        self.raw.recursive = on;
        self
    }

    /// Deletes an empty directory.
    pub fn dir(mut self, on: bool) -> Self {
        self.raw.dir = on;
        self
    }

    pub(crate) fn set_prev_value(&mut self, value: &[u8]) -> Result<()> {
        self.raw.prev_value = Some(prev_value(value)?);
        Ok(())
    }

    pub(super) fn checked(&self) -> Result<&keys::DeleteOptions> {
        self.refusal.check()?;
        Ok(&self.raw)
    }

    fn change(mut self, method: &str, change: impl FnOnce(&mut Self) -> Result<()>) -> Self {
        let result = change(&mut self);
        self.refusal.note_step(method, result);
        self
    }
}

/// Omits the value to compare with, which may be a secret.
impl fmt::Debug for DeleteOptions {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.debug_struct("DeleteOptions").finish_non_exhaustive()
    }
}

/// The options of an in-order key. The call that gets them reports the first value that was refused.
#[derive(Debug, Clone, Default)]
#[must_use]
pub struct CreateInOrderOptions {
    pub(crate) raw: keys::CreateInOrderOptions,
    refusal: Refusal,
}

impl CreateInOrderOptions {
    /// The defaults.
    pub fn new() -> Self {
        Self::default()
    }

    /// Creates a directory, and ignores the value.
    pub fn dir(mut self, on: bool) -> Self {
        self.raw.dir = on;
        self
    }

    /// Makes the key expire after `ttl`, rounded up to seconds.
    pub fn ttl(self, ttl: Duration) -> Self {
        self.change("ttl()", |options| options.set_ttl_ms(to_ms(ttl)))
    }

    pub(crate) fn set_ttl_ms(&mut self, ms: i64) -> Result<()> {
        self.raw.ttl = Some(Ttl::from_ms(ms)?);
        Ok(())
    }

    pub(super) fn checked(&self) -> Result<&keys::CreateInOrderOptions> {
        self.refusal.check()?;
        Ok(&self.raw)
    }

    fn change(mut self, method: &str, change: impl FnOnce(&mut Self) -> Result<()>) -> Self {
        let result = change(&mut self);
        self.refusal.note_step(method, result);
        self
    }
}

fn prev_value(value: &[u8]) -> Result<Vec<u8>> {
    if value.is_empty() {
        let why = "is empty, and etcd cannot compare with an empty value; compare with prev_index instead";
        return Err(Error::invalid_argument("value", why));
    }
    memory::copy_bytes(value, PREV_VALUE_LABEL)
}
