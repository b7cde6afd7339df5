//! The options of a watcher.

use std::time::Duration;

/// After this much silence, the watcher checks whether the member is alive.
pub const DEFAULT_IDLE_TIMEOUT: Duration = Duration::from_secs(10);

#[derive(Debug, Clone)]
pub struct WatchOptions {
    /// 0 means from now on.
    pub after_index: u64,
    pub recursive: bool,
    /// Whether to deliver the full state when the history is lost.
    pub resync: bool,
    /// Whether to receive many events per response. Go receives one.
    pub stream: bool,
    /// How long a member may be silent before a liveness check. None disables the check, as in Go.
    pub idle_timeout: Option<Duration>,
}

impl Default for WatchOptions {
    fn default() -> WatchOptions {
        let idle_timeout = Some(DEFAULT_IDLE_TIMEOUT);
        WatchOptions { after_index: 0, recursive: false, resync: false, stream: true, idle_timeout }
    }
}
