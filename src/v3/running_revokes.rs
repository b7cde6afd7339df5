//! Counts the revokes that go on after their call has returned, so that closing the client can wait for them.

use tokio::sync::watch;

#[derive(Default)]
pub struct RunningRevokes(watch::Sender<()>);

impl RunningRevokes {
    /// The revoke counts until the result is dropped.
    pub fn enter(&self) -> watch::Receiver<()> {
        self.0.subscribe()
    }

    pub fn has_any(&self) -> bool {
        !self.0.is_closed()
    }

    /// Completes when none is left.
    pub async fn ended(&self) {
        self.0.closed().await;
    }
}
