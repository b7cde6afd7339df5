//! The options of a native watcher.

use std::time::Duration;

use super::options::RangeOptions;
use crate::common::error::{Error, Result};
use crate::types::watch::DEFAULT_IDLE_TIMEOUT;

#[derive(Debug, Default)]
pub struct WatcherOptions {
    pub range: RangeOptions,
    pub settings: WatchSettings,
}

#[derive(Debug, Clone, Copy)]
pub struct WatchSettings {
    /// 0 means from now on.
    pub after_revision: i64,
    /// Whether the whole state is delivered when there is no history to continue from.
    pub state: bool,
    pub prev_kv: bool,
    pub skip_puts: bool,
    pub skip_deletes: bool,
    /// The time within which a stopped member must be noticed. None disables the checks.
    pub idle_timeout: Option<Duration>,
    pub reports: Reports,
}

/// What a watcher learns besides changes. Each level includes the one before, and costs more traffic.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Reports {
    Changes,
    /// The revision up to which nothing has changed.
    Progress,
    /// The time at which the watcher had all that the cluster had committed.
    Currency,
}

impl Default for WatchSettings {
    fn default() -> WatchSettings {
        WatchSettings {
            after_revision: 0,
            state: false,
            prev_kv: false,
            skip_puts: false,
            skip_deletes: false,
            idle_timeout: Some(DEFAULT_IDLE_TIMEOUT),
            reports: Reports::Changes,
        }
    }
}

impl WatchSettings {
    pub fn set_after_revision(&mut self, revision: i64) -> Result<()> {
        if revision <= 0 {
            let why = format_args!("is {revision}, but must be positive; omit it to watch from now on");
            return Err(Error::invalid_argument("revision", why));
        }
        self.after_revision = revision;
        Ok(())
    }
}
