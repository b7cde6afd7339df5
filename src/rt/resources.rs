//! The state that a lane or the background thread keeps from call to call.

use std::sync::Arc;
use std::time::Instant;

use super::caretaker::Caretaker;

/// Resources that belong to one runtime. The connection pool implements this.
pub trait Resources: Send + Sync + 'static {
    /// What all lanes of a client share. It is dropped with the last of them.
    type Shared: Send + Sync;

    fn for_all_lanes(caretaker: &Arc<Caretaker>) -> Arc<Self::Shared>;

    /// For a lane, which runs one call at a time and is suspended between calls.
    fn for_lane(shared: Arc<Self::Shared>) -> Self;

    /// For the background thread, which always runs, with any number of calls at once.
    fn for_background(caretaker: &Arc<Caretaker>) -> Self;

    /// Closes what has been idle for too long. A lane calls this itself, because the caretaker may not run.
    fn close_expired(&self, now: Instant);
}

#[cfg(test)]
impl Resources for () {
    type Shared = ();

    fn for_all_lanes(_: &Arc<Caretaker>) -> Arc<()> {
        Arc::default()
    }

    fn for_lane(_: Arc<()>) {}
    fn for_background(_: &Arc<Caretaker>) {}
    fn close_expired(&self, _: Instant) {}
}
