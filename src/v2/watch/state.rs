//! The state that all v2 watches of a client share.

use std::sync::Arc;

use tokio::sync::Semaphore;

use super::store_index::StoreIndex;

/// Enough to open a thousand watches per second at a member that is 100 ms away.
const MAX_OPENING_WATCHES: usize = 256;

/// A history check takes up to a second and is only a precaution.
const MAX_HISTORY_CHECKS: usize = 64;

pub struct WatchState {
    /// Limits the watches that open at once. Opening takes ten times the memory of an open watch, and thousands at once
    /// would overload a member.
    pub opening_watches: Semaphore,
    /// Limits the idle watches that check the history at once, each over its own connection.
    pub history_checks: Semaphore,
    pub store_index: Arc<StoreIndex>,
}

impl Default for WatchState {
    fn default() -> WatchState {
        WatchState {
            opening_watches: Semaphore::new(MAX_OPENING_WATCHES),
            history_checks: Semaphore::new(MAX_HISTORY_CHECKS),
            store_index: Arc::default(),
        }
    }
}
