//! How long a member may take to answer when a silent watch checks it.

use std::time::Duration;

use crate::types::watch::DEFAULT_IDLE_TIMEOUT;

/// Enough for a round trip to a distant member plus its quorum read.
pub const MIN_CHECK_TIMEOUT: Duration = Duration::from_millis(500);

/// The part of the idle timeout that remains after the watch has been silent for `silent_part` of it.
pub fn check_timeout(idle_timeout: Option<Duration>, silent_part: f64) -> Duration {
    idle_timeout.unwrap_or(DEFAULT_IDLE_TIMEOUT).mul_f64(1.0 - silent_part).max(MIN_CHECK_TIMEOUT)
}
