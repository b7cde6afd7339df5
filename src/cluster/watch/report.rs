//! Reports a watch's errors to its reader and backs off before the retry.

use std::pin::pin;
use std::time::Duration;

use super::Events;
use crate::cluster::unavailable::timeout_as_outage;
use crate::common::backoff::Backoff;
use crate::common::error::Error;
use crate::common::status::Status;
use crate::rt::clock;
use crate::rt::future::first;

/// The delay between failed requests.
pub const RETRY_BACKOFF: Backoff = Backoff::between(Duration::from_millis(50), Duration::from_secs(3));

/// A reader that returns during an outage cuts the backoff to this length.
const SHORTENED_PAUSE: Duration = Duration::from_millis(200);

/// Reports the error if the reader needs it, then waits until the watch may retry. Returns whether it was reported.
pub async fn report(events: &Events, backoff: &mut Backoff, error: Error) -> bool {
    let error = timeout_as_outage(error);
    // An outage is not reported while no reader waits, because the cluster may recover before the next read.
    if error.status() == Status::Cluster && !events.is_awaited() {
        let pause = backoff.next_pause();
        // Always sleep a little, so that a polling reader cannot cause a busy loop.
        clock::sleep(pause.min(SHORTENED_PAUSE)).await;
        let mut pause = pin!(clock::sleep(pause.saturating_sub(SHORTENED_PAUSE)));
        first(pause.as_mut(), pin!(events.awaited())).await;
        return false;
    }
    events.add(Err(error), 0).await;
    // Retry only after the reader has taken the error and asked for the next event.
    events.emptied().await;
    clock::sleep(backoff.next_pause()).await;
    true
}
