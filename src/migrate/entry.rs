//! The state of a key or a directory in the source.

use std::time::{Duration, Instant};

use bytes::Bytes;

use super::path;
use crate::rt::clock;

/// etcd's limit for a lease. It also keeps the sums of times from overflowing.
pub const MAX_TTL_SECONDS: i64 = 9_000_000_000;

/// A refresh since a key was read can have added no more than that age to its TTL. Reading it again costs the source a
/// proposal, and perhaps a check of the password. So it is worth that only above this age, and a tenth of what is left.
const HARMLESS_AGE: Duration = Duration::from_secs(1);

#[derive(Debug, Clone, Default)]
pub struct Entry {
    pub path: String,
    pub state: State,
    pub value: Bytes,
    pub is_in_order: bool,
    /// Whether it is from a pass.
    pub is_listed: bool,
    pub created_index: u64,
    pub modified_index: u64,
    /// The store had this state at that index.
    pub as_of_index: u64,
    /// None also for a directory, unless the run carries the TTLs of those.
    pub ttl: Option<Ttl>,
    /// In milliseconds by the source's clock, or 0 without a TTL. The update of a directory changes nothing else.
    pub expiration: u64,
    /// A directory's whole TTL in seconds, which only an event shows.
    pub full_ttl: Option<i64>,
    /// The keys below a directory, if it is from a pass.
    pub key_count: usize,
    pub guard: Option<Guard>,
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum State {
    #[default]
    Present,
    Gone,
    /// Only the path is known.
    Unread,
}

/// What was left of a TTL when it was read. Unlike the expiration, that does not depend on this machine's clock.
#[derive(Debug, Clone, Copy)]
pub struct Ttl {
    read_at: Instant,
    left_then: Duration,
}

/// What keeps a copy whose source has gone: see `removals.rs`.
#[derive(Debug, Clone)]
pub struct Guard {
    /// What has vanished as a whole.
    pub top: String,
    /// The copy stays if its source was last written before this index.
    pub before_index: u64,
}

impl Guard {
    pub fn for_all_of(top: &str) -> Guard {
        Guard { top: top.to_owned(), before_index: u64::MAX }
    }
}

impl Entry {
    pub fn unread(path: &str) -> Entry {
        Entry { path: path.to_owned(), state: State::Unread, ..Entry::default() }
    }

    pub fn gone(path: &str, as_of_index: u64, guard: Option<Guard>) -> Entry {
        Entry { path: path.to_owned(), state: State::Gone, as_of_index, guard, ..Entry::default() }
    }

    pub fn exists(&self) -> bool {
        self.state == State::Present
    }

    pub fn is_directory(&self) -> bool {
        path::is_directory(&self.path)
    }

    pub fn is_file_with_ttl(&self) -> bool {
        self.ttl.is_some() && !self.is_directory()
    }

    /// Whether it is unread, or its TTL may have been refreshed since it was read.
    pub fn is_stale(&self) -> bool {
        let is_old = |ttl: Ttl| clock::since(ttl.read_at) > HARMLESS_AGE.max(ttl.left() / 10);
        self.state == State::Unread || self.ttl.is_some_and(is_old)
    }
}

impl Ttl {
    pub fn new(seconds: i64, read_at: Instant) -> Ttl {
        Ttl { read_at, left_then: Duration::from_secs(seconds.clamp(0, MAX_TTL_SECONDS).unsigned_abs()) }
    }

    pub fn left(self) -> Duration {
        self.left_then.saturating_sub(clock::since(self.read_at))
    }

    /// The time that is `lead` before its end, or else that of the read.
    pub fn before_end(self, lead: Duration) -> Instant {
        self.read_at + self.left_then.saturating_sub(lead)
    }
}
