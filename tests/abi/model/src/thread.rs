//! Replaces `src/rt/thread.rs` with loom's threads.

use std::sync::Arc;
use std::time::Instant;

use crate::rt::wait_group::WaitGroup;

pub struct JoinableThread(Arc<WaitGroup>);

impl JoinableThread {
    pub fn start(_name: &str, body: impl FnOnce() + Send + 'static) -> std::io::Result<Arc<JoinableThread>> {
        let alive = Arc::<WaitGroup>::default();
        let running = alive.enter_owned();
        loom::thread::spawn(move || {
            body();
            drop(running);
        });
        Ok(Arc::new(JoinableThread(alive)))
    }

    pub fn join_until(&self, until: Option<Instant>) -> bool {
        self.0.wait_for_zero(until) == 0
    }
}
