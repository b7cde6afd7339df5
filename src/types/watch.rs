//! The options of a watcher.

use std::time::Duration;

/// A member that says nothing for so long is asked whether it is alive.
pub const DEFAULT_IDLE_TIMEOUT: Duration = Duration::from_secs(10);

#[derive(Debug, Clone)]
pub struct WatchOptions {
    /// 0 means from now on.
    pub after_index: u64,
    pub recursive: bool,
    /// Hand over the whole state where the history is gone.
    pub resync: bool,
    /// Many events in one answer, instead of one as in Go.
    pub stream: bool,
    /// How long a member may be silent before it is asked whether it is alive; None never asks, as in Go.
    pub idle_timeout: Option<Duration>,
}

impl Default for WatchOptions {
    fn default() -> WatchOptions {
        let idle_timeout = Some(DEFAULT_IDLE_TIMEOUT);
        WatchOptions { after_index: 0, recursive: false, resync: false, stream: true, idle_timeout }
    }
}
