//! Tells from the starts of a watch when its cluster may have been restored or rebuilt. etcd sends no event for the keys
//! that went or came back then, so they must be read again.

use std::time::Duration;

use crate::rt::clock;

/// No cluster is replaced faster.
const MIN_RESTORE_TIME: Duration = Duration::from_millis(500);

pub struct Reconnects {
    /// Until the first start: the uptime before the request from which the watch continues.
    asked_at: Option<Duration>,
}

impl Reconnects {
    pub fn since(asked_at: Duration) -> Reconnects {
        Reconnects { asked_at: Some(asked_at) }
    }

    /// Call this when etcd has created the watch. Returns whether history may have gone back before.
    pub fn on_created(&mut self) -> bool {
        self.asked_at.take().is_none_or(|asked_at| clock::uptime() >= asked_at + MIN_RESTORE_TIME)
    }
}
