//! The options of a get, a put, a delete and a native watcher. `operation.rs` checks how they combine.

use std::time::Duration;

use super::range::{RangeEnd, UNBOUNDED};
use crate::common::error::{Error, Result};
use crate::common::memory;
use crate::common::status::Status;
use crate::types::keys::DEFAULT_IDLE_TIMEOUT;
use crate::types::lease::ttl_seconds;

/// The three ways to extend a key to a range. They exclude each other.
#[derive(Debug, Clone, Default)]
pub struct RangeOptions {
    pub prefix: bool,
    pub from_key: bool,
    end: Vec<u8>,
    end_is_prefix: bool,
}

impl RangeOptions {
    pub fn set_end(&mut self, end: RangeEnd<'_>) -> Result<()> {
        (self.end, self.end_is_prefix) = match end {
            RangeEnd::Prefix => (Vec::new(), true),
            RangeEnd::Key(key) => (memory::copy_bytes(key, "a key")?, false),
        };
        Ok(())
    }

    pub fn end(&self) -> Result<RangeEnd<'_>> {
        let end = if self.end_is_prefix { RangeEnd::Prefix } else { RangeEnd::Key(&self.end) };
        match (self.prefix, self.from_key, end) {
            (false, false, end) => Ok(end),
            (true, false, RangeEnd::Key([]) | RangeEnd::Prefix) => Ok(RangeEnd::Prefix),
            (false, true, RangeEnd::Key([] | UNBOUNDED)) => Ok(RangeEnd::Key(UNBOUNDED)),
            (true, true, _) => Err(conflict("«_set_prefix»", "«_set_from_key»")),
            (true, false, _) => Err(conflict("«_set_prefix»", "«_set_range_end»")),
            (false, true, _) => Err(conflict("«_set_from_key»", "«_set_range_end»")),
        }
    }
}

#[cold]
pub fn conflict(one: &str, other: &str) -> Error {
    Error::invalid_argument("options", format_args!("{one} and {other} exclude each other; use one of them"))
}

/// What a get sorts by. The numbers are those of etcd's `SortTarget`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum SortField {
    /// The key, in byte order.
    Key = 0,
    /// The number of puts since the key was created.
    Version = 1,
    /// The revision that created the key.
    CreateRevision = 2,
    /// The revision that last changed the key.
    ModRevision = 3,
    /// The value, in byte order.
    Value = 4,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Sort {
    pub field: SortField,
    pub descending: bool,
}

/// Inclusive bounds on a revision. 0 leaves a side open.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Revisions {
    pub min: i64,
    pub max: i64,
}

/// What a get asks about its range.
#[derive(Debug, Clone, Copy, Default)]
pub struct Query {
    pub limit: i64,
    pub revision: i64,
    pub sort: Option<Sort>,
    pub serializable: bool,
    pub keys_only: bool,
    pub count_only: bool,
    pub mod_revisions: Revisions,
    pub create_revisions: Revisions,
}

#[derive(Debug, Clone, Default)]
pub struct GetOptions {
    pub range: RangeOptions,
    /// Empty if it is not set.
    pub after_key: Vec<u8>,
    pub query: Query,
}

#[derive(Debug, Clone, Copy, Default)]
pub struct PutOptions {
    /// 0 if it is not set.
    pub lease: i64,
    /// The TTL of a new lease for this key.
    pub ttl_seconds: Option<i64>,
    pub prev_kv: bool,
    pub ignore_value: bool,
    pub ignore_lease: bool,
    pub prev_revision: Option<i64>,
}

impl PutOptions {
    pub fn set_lease(&mut self, lease: i64) -> Result<()> {
        if lease == 0 {
            return Err(Error::invalid_argument("lease", "is 0, which is not a lease; omit it for a permanent key"));
        }
        self.lease = lease;
        Ok(())
    }

    pub fn set_ttl_ms(&mut self, ms: i64) -> Result<()> {
        self.ttl_seconds = Some(ttl_seconds(ms)?);
        Ok(())
    }
}

#[derive(Debug, Clone, Default)]
pub struct DeleteOptions {
    pub range: RangeOptions,
    pub prev_kv: bool,
    pub prev_revision: Option<i64>,
}

/// Checks a revision or a limit. etcd would silently treat most negative ones as 0.
pub fn non_negative(argument: &str, number: i64) -> Result<i64> {
    if number < 0 {
        return Err(Error::invalid_argument(argument, format_args!("is {number}, but must not be negative")));
    }
    Ok(number)
}

#[derive(Debug, Clone, Default)]
pub struct WatcherOptions {
    pub range: RangeOptions,
    pub settings: WatchSettings,
}

#[derive(Debug, Clone, Copy)]
pub struct WatchSettings {
    /// 0 means from now on.
    pub after_revision: i64,
    /// The first revision to deliver, which the cluster need not have reached. 0 if it is not set.
    pub start_revision: i64,
    /// Whether the whole state is delivered when there is no history to continue from.
    pub state: bool,
    pub prev_kv: bool,
    pub skip_puts: bool,
    pub skip_deletes: bool,
    /// The time within which a stopped member must be noticed. None disables the checks.
    pub idle_timeout: Option<Duration>,
    pub reports: Reports,
    pub front: Front,
}

/// The API that a watcher serves. Both get the same batches, within different limits.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Front {
    /// Has no namespace. It limits each message and not a revision, since the delete of a directory of any size is one
    /// small event.
    Keys,
    /// Watchers of the v3 API, mirrors, locks and registrations.
    Kv,
}

/// What a watcher learns besides changes. Each level includes the one before, and costs more traffic.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Reports {
    Changes,
    /// The revision up to which nothing has changed.
    Progress,
    /// The time at which the watcher had all that the cluster had committed.
    Freshness,
}

impl Default for WatchSettings {
    fn default() -> WatchSettings {
        WatchSettings {
            after_revision: 0,
            start_revision: 0,
            state: false,
            prev_kv: false,
            skip_puts: false,
            skip_deletes: false,
            idle_timeout: Some(DEFAULT_IDLE_TIMEOUT),
            reports: Reports::Changes,
            front: Front::Kv,
        }
    }
}

impl WatchSettings {
    pub fn has_filter(&self) -> bool {
        self.skip_puts || self.skip_deletes
    }

    pub fn set_after_revision(&mut self, revision: i64) -> Result<()> {
        self.after_revision = positive(revision)?;
        Ok(())
    }

    pub fn set_start_revision(&mut self, revision: i64) -> Result<()> {
        self.start_revision = positive(revision)?;
        Ok(())
    }
}

fn positive(revision: i64) -> Result<i64> {
    if revision <= 0 {
        let text =
            format!("{revision} is not a revision; the first is 1, and without this option the watch starts now");
        return Err(Error::new(Status::InvalidArgument, text));
    }
    Ok(revision)
}
