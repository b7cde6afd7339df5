//! The arguments and results of calls about leases.

use std::time::Duration;

use crate::common::error::{Error, Result};

/// The TTL of a session or registration for which the application gives 0.
const DEFAULT_TTL_SECONDS: i64 = 60;

/// Rounds a TTL up to etcd's seconds.
pub fn ttl_seconds(ms: i64) -> Result<i64> {
    if ms <= 0 {
        return Err(Error::invalid_argument("ttl_ms", format_args!("is {ms}, but must be positive")));
    }
    Ok((ms - 1) / 1000 + 1)
}

/// Like `ttl_seconds`, where 0 selects the default.
pub fn session_ttl_seconds(ms: i64) -> Result<i64> {
    if ms == 0 { Ok(DEFAULT_TTL_SECONDS) } else { ttl_seconds(ms) }
}

pub fn to_ms(time: Duration) -> i64 {
    i64::try_from(time.as_millis()).unwrap_or(i64::MAX)
}

/// A call about a lease.
#[derive(Clone, Copy)]
pub enum LeaseCall {
    /// Gives a `Term`. The id is the application's, so a second copy could not tell its own lease from another client's.
    Grant { id: i64, ttl_seconds: i64 },
    /// Like `Grant`, with a random id that nobody else knows. So the request can be repeated.
    GrantRandom { id: i64, ttl_seconds: i64 },
    /// Like `GrantRandom`, for a session. It counts as a read, because the session takes care of a lease that is in doubt.
    GrantOwn { id: i64, ttl_seconds: i64 },
    /// It can be repeated, because a second copy finds nothing to do.
    Revoke(i64),
    /// Gives a `Term`.
    KeepAlive(i64),
    /// Gives a `LeaseInfo`.
    Get { id: i64, with_keys: bool },
    /// Gives a `Vec<i64>`.
    List,
}

/// What a grant or a renewal promises: unless it is revoked, the lease lasts for at least `ttl` from `sent_at`.
#[derive(Clone, Copy)]
pub struct Term {
    pub id: i64,
    pub ttl: Duration,
    /// The machine's uptime just before the request was sent.
    pub sent_at: Duration,
}

impl Term {
    /// The earliest time at which etcd lets the lease expire.
    pub fn expires_at(&self) -> Duration {
        self.sent_at + self.ttl
    }

    /// When a session counts as lost. The margin gives the holder time to stop, and allows for clocks that drift.
    pub fn lost_at(&self) -> Duration {
        let margin = (self.ttl / 10).min(Duration::from_secs(2)).max(self.ttl / 100);
        self.expires_at().saturating_sub(margin)
    }
}

pub struct LeaseInfo {
    pub ttl: Duration,
    pub granted_ttl: Duration,
    /// Without the namespace. A NUL follows each key.
    pub keys: Vec<Vec<u8>>,
}
