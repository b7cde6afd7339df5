//! The state that all v2 watches of a client share.

use std::sync::Arc;

use tokio::sync::Semaphore;

use super::store_index::StoreIndex;

/// Enough to open a thousand in a second at a member that is 100 ms away.
const OPENING_WATCHES: usize = 256;

/// A look takes up to a second, and is no more than a precaution.
const LOOKS_INTO_HISTORY: usize = 64;

pub struct WatchState {
    /// Limits the watches that open at once. Opening takes ten times the memory of an open watch, and thousands at once
    /// would overload a member.
    pub opening_watches: Semaphore,
    /// Limits the quiet watches that check the history at once, each over its own connection.
    pub looks_into_history: Semaphore,
    pub store_index: Arc<StoreIndex>,
}

impl Default for WatchState {
    fn default() -> WatchState {
        WatchState {
            opening_watches: Semaphore::new(OPENING_WATCHES),
            looks_into_history: Semaphore::new(LOOKS_INTO_HISTORY),
            store_index: Arc::default(),
        }
    }
}
