//! What the tasks of v2 and v3 watches share: how events and errors reach the reader. The reconnect loops are in
//! `v2/watch/follower.rs` and `v3/watch/keeper.rs`.
//!
//! Main types: `Inbox` (what a watcher of either API has received).
//!
//! Start reading at `inbox.rs`. `readers.rs` admits one reader at a time. `start.rs` keeps a new watch from missing the
//! next write of its client. `pause.rs` stops a watch that nobody reads, and `place.rs` says where it resumes.

pub mod inbox;
pub mod pause;
pub mod place;
pub mod readers;
pub mod start;

use std::pin::pin;
use std::time::Duration;

use self::inbox::{Contents, Inbox};
use super::member_check::MIN_CHECK_TIMEOUT;
use super::unavailable::timeout_as_outage;
use crate::common::backoff::Backoff;
use crate::common::error::Error;
use crate::common::status::Status;
use crate::rt::clock;
use crate::rt::future::first;
use crate::types::keys::DEFAULT_IDLE_TIMEOUT;
use crate::types::response::Response;

/// The inbox of a watcher of the keys API.
pub type Events = Inbox<Response>;

/// An inbox is full once it has reached either limit, so it accepts one event of any weight.
const MAX_EVENTS: usize = 1024;
const MAX_WEIGHT: usize = 8 << 20;

/// Adds the event, and waits for room for the next. A slow reader thus makes the task stop reading from the server.
/// In this order, a pause cannot come between the watch's step past the event and its arrival in the inbox.
pub async fn deliver(events: &Events, event: Response) {
    let weight = event.weight();
    events.fill(|contents| {
        contents.add(event, weight);
        contents.on_created();
    });
    events.until_room(has_room).await;
}

fn has_room<T>(contents: &Contents<T>) -> bool {
    contents.len() < MAX_EVENTS && contents.weight() < MAX_WEIGHT
}

/// A reader that returns during an outage cuts the backoff to this length.
const SHORTENED_PAUSE: Duration = Duration::from_millis(200);

/// Reports the error if the reader needs it, then waits until the watch may retry. Returns whether it was reported.
pub async fn report(events: &Events, backoff: &mut Backoff, error: Error) -> bool {
    let error = timeout_as_outage(error);
    // An outage is not reported while no reader waits, because the cluster may recover before the next read.
    if error.status() == Status::Cluster && !events.lock().is_awaited() {
        let pause = backoff.next_pause();
        // Always sleep a little, so that a polling reader cannot cause a busy loop.
        clock::sleep(pause.min(SHORTENED_PAUSE)).await;
        let mut pause = pin!(clock::sleep(pause.saturating_sub(SHORTENED_PAUSE)));
        first(pause.as_mut(), pin!(events.until(Contents::is_awaited))).await;
        return false;
    }
    events.fill(|contents| contents.fail(error, false));
    events.until(|contents| contents.unreported_failure().is_none()).await;
    clock::sleep(backoff.next_pause()).await;
    true
}

/// The part of the idle timeout that remains after the watch has been silent for `silent_part` of it.
pub fn check_timeout(idle_timeout: Option<Duration>, silent_part: f64) -> Duration {
    idle_timeout.unwrap_or(DEFAULT_IDLE_TIMEOUT).mul_f64(1.0 - silent_part).max(MIN_CHECK_TIMEOUT)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn events_that_fit(weight: usize) -> usize {
        let inbox = Inbox::new(false);
        let mut contents = inbox.lock();
        while has_room(&contents) {
            contents.add((), weight);
        }
        contents.len()
    }

    #[test]
    fn unread_events_are_bounded_in_number_and_in_weight() {
        assert_eq!([1, 1 << 20, usize::MAX].map(events_that_fit), [1024, 8, 1]);
    }
}
