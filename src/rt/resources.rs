//! The state that a lane or the background thread keeps from call to call.

use std::sync::Arc;
use std::time::Instant;

use super::poison::Poison;

/// Resources that belong to one runtime. The connection pool implements this.
pub trait Resources: Send + Sync + 'static {
    /// What all lanes of a client share. It is dropped with the last of them.
    type Shared: Default + Send + Sync;

    /// For a lane, which runs one call at a time and is suspended between calls.
    fn for_lane(shared: Arc<Self::Shared>) -> Self;

    /// For the background thread, which always runs, with any number of calls at once.
    fn for_background(poison: Arc<Poison>) -> Self;

    /// Closes what has been idle for too long.
    fn close_idle(&self, now: Instant);
}

#[cfg(test)]
impl Resources for () {
    type Shared = ();

    fn for_lane(_: Arc<()>) {}
    fn for_background(_: Arc<Poison>) {}
    fn close_idle(&self, _: Instant) {}
}
