//! How the reader of a watch is told what went wrong.

use std::pin::pin;
use std::time::Duration;

use super::Events;
use crate::common::backoff::Backoff;
use crate::common::error::Error;
use crate::common::status::Status;
use crate::rt::clock;
use crate::rt::future::first;

/// Between requests that lead nowhere.
pub const PAUSES: Backoff = Backoff::between(Duration::from_millis(50), Duration::from_secs(3));

/// A reader who comes back to a cluster that was down need not sit out the whole back-off.
const SHORTENED_PAUSE: Duration = Duration::from_millis(200);

/// Tells the reader, if he has to know, and waits until the watch may go on. Gives whether he was told.
pub async fn report(events: &Events, pauses: &mut Backoff, error: Error) -> bool {
    // Nobody needs to know of a cluster that was down while nobody waited: it may be back when somebody does.
    if error.status() == Status::Cluster && !events.is_awaited() {
        let pause = pauses.next_pause();
        // One who comes back all the time must not make it spin.
        clock::sleep(pause.min(SHORTENED_PAUSE)).await;
        let mut pause = pin!(clock::sleep(pause.saturating_sub(SHORTENED_PAUSE)));
        first(pause.as_mut(), pin!(events.awaited())).await;
        return false;
    }
    events.add(Err(error), 0).await;
    // Nothing is tried again before the reader knows of it, and comes back for more.
    events.emptied().await;
    clock::sleep(pauses.next_pause()).await;
    true
}
