//! Timers by `clock::uptime`. Ordinary timers stop during a suspend, so one of the waiting tasks looks out for a suspend
//! and wakes the others.

use std::pin::pin;
use std::time::{Duration, Instant};

use tokio::sync::{Mutex, Notify};

use super::clock;
use super::future::first;
use super::hold::CHECK_INTERVAL;

/// The two clocks differ by less without a suspend.
const MIN_SUSPEND: Duration = Duration::from_millis(50);

#[derive(Default)]
pub struct UptimeTimers {
    /// Both clocks after the last suspend. The task that has the lock is the one that looks out.
    clocks: Mutex<Option<(Instant, Duration)>>,
    resumed: Notify,
}

impl UptimeTimers {
    /// Must run on the background thread.
    pub async fn sleep_until(&self, uptime: Duration) {
        loop {
            let resumed = pin!(self.resumed.notified());
            let left = uptime.saturating_sub(clock::uptime());
            if left.is_zero() {
                return;
            }
            first(pin!(clock::sleep(left)), pin!(first(resumed, pin!(self.look_out())))).await;
        }
    }

    async fn look_out(&self) {
        let mut clocks = self.clocks.lock().await;
        loop {
            let (now, uptime) = (clock::read(), clock::uptime());
            let (then, uptime_then) = *clocks.get_or_insert((now, uptime));
            if uptime.saturating_sub(uptime_then) > now.saturating_duration_since(then) + MIN_SUSPEND {
                *clocks = Some((now, uptime));
                return self.resumed.notify_waiters();
            }
            clock::sleep(CHECK_INTERVAL).await;
        }
    }
}
