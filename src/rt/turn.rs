//! Lets the current tokio runtime run its other tasks and look at its sockets.

use std::pin::pin;
use std::sync::Arc;
use std::task::{Context, Wake, Waker};

use tokio::sync::Notify;

struct Turned(Notify);

impl Wake for Turned {
    fn wake(self: Arc<Self>) {
        self.0.notify_one();
    }
}

/// `yield_now` alone ends at its second poll, whatever has caused that. This waits for its wakeup.
pub async fn turn() {
    let turned = Arc::new(Turned(Notify::new()));
    let mut yielding = pin!(tokio::task::yield_now());
    if yielding.as_mut().poll(&mut Context::from_waker(&Waker::from(turned.clone()))).is_pending() {
        turned.0.notified().await;
    }
}

/// For a poll function that returns `Pending` only to let the other tasks run.
pub fn wake_after_turn(context: &mut Context<'_>) {
    _ = pin!(tokio::task::yield_now()).poll(context);
}
