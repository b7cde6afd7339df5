//! Pauses a watch of the keys API that nobody reads. `client/idle_watches.rs` decides when.
//!
//! A paused watch has no request at etcd, and drops the unread events that it can get again. Its task stays, with all that it knows of the history. So the
//! next read resumes it as after a broken connection, and gets either every event or the error for a gap.

use std::future::poll_fn;
use std::pin::Pin;
use std::task::Poll;

use super::Events;
use super::inbox::Contents;
use super::place::Place;
use crate::rt::clock;
use crate::types::response::{Action, Response};

/// Runs beside the watch, which the caller drops when this completes. Returns where the watch has to go back to, if its
/// unread events were discarded.
pub async fn begin(events: &Events) -> Option<Place> {
    let mut timer = None;
    poll_fn(|context| {
        let mut contents = events.lock();
        // The timer comes first, so that a time which passes just now is not missed by both.
        timer = contents.await_pause(context.waker()).map(|at| Box::new(clock::sleep_until(at)));
        if let Some(timer) = &mut timer {
            _ = Pin::new(timer).poll(context);
        }
        // A watch from now on would not know where to resume before etcd has accepted it.
        if contents.is_pause_due() && (contents.is_created || contents.place.is_known()) {
            contents.is_created = false;
            return Poll::Ready(discard_events(&mut contents));
        }
        Poll::Pending
    })
    .await
}

/// Waits for the next reader.
pub async fn end(events: &Events) {
    events.until(|contents| !contents.is_pause_due()).await;
}

fn discard_events(contents: &mut Contents<Response>) -> Option<Place> {
    let place = contents.place.before(contents.items().next()?);
    // The watch could not go back to before a resync, and a failure has to stay behind the events that came before it.
    let has_resync = contents.items().any(|event| event.action() == Action::Resync);
    if has_resync || contents.failure().is_some() || !place.is_known() {
        return None;
    }
    contents.discard_items();
    Some(place)
}
