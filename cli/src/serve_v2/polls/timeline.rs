//! Notices that the store's index has gone back, as after a restore. A watcher notices that too, but its polls come back with
//! their old indexes, and an idle one would still hand out events that have been undone.

use std::sync::Mutex;

use etcd_client::{Call, Result};
use tokio_util::sync::CancellationToken;

use crate::serve_v2::lock;

#[derive(Default)]
pub struct Timeline(Mutex<State>);

#[derive(Default)]
struct State {
    /// The highest index that a caller has been told in this era.
    highest: u64,
    /// The same for all former eras.
    highest_undone: u64,
    era: CancellationToken,
}

impl Timeline {
    /// Cancelled when the index is found to have gone back.
    pub fn era(&self) -> CancellationToken {
        lock(&self.0).era.clone()
    }

    pub fn on_index(&self, index: u64) {
        let mut state = lock(&self.0);
        state.highest = state.highest.max(index);
    }

    /// Runs a quorum read of the store's index, which cannot be lower than one that was seen before it began.
    pub async fn check(&self, read: Call<u64>) -> Result<u64> {
        let era = self.era();
        let seen = lock(&self.0).highest;
        let index = read.await?;
        if index < seen && !era.is_cancelled() {
            let mut state = lock(&self.0);
            *state = State { highest_undone: state.highest_undone.max(state.highest), ..State::default() };
            era.cancel();
        }
        self.on_index(index);
        Ok(index)
    }

    /// Whether a caller's index can only be from a former era, because the store has yet to reach it again.
    pub fn is_undone(&self, index: u64, store_index: u64) -> bool {
        index > store_index && index <= lock(&self.0).highest_undone
    }
}
