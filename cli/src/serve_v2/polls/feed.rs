//! A watcher that polls share. It has no task: one of the waiting polls reads it, so it is read only while somebody waits.

use std::sync::Mutex;
use std::time::Instant;

use etcd_client::keys::Watcher;
use etcd_client::{Error, ErrorKind, Result};
use tokio::sync::{Notify, OnceCell};
use tokio_util::sync::CancellationToken;

use super::history::{Event, History, Place};
use crate::serve_v2::lock;

/// The most revisions that a poll reads through for others, rather than start a watcher of its own.
const MAX_BACKLOG: u64 = 1000;

pub struct Feed {
    watcher: tokio::sync::Mutex<Watcher>,
    /// Set once the watcher has the first of the events that were due at its start, if there are any.
    ready: OnceCell<()>,
    state: Mutex<State>,
    changed: Notify,
    /// Cancelled when its events have been undone.
    era: CancellationToken,
}

struct State {
    history: History,
    /// Why the watcher has ended.
    failure: Option<Error>,
    /// Whether the watcher may have a backlog. It has none once a read has had to wait.
    is_behind: bool,
    /// When a poll last left it.
    used_at: Instant,
}

impl Feed {
    pub fn new(watcher: Watcher, after_index: u64, is_ready: bool, era: CancellationToken) -> Feed {
        Feed {
            era,
            watcher: tokio::sync::Mutex::new(watcher),
            ready: if is_ready { OnceCell::from(()) } else { OnceCell::new() },
            state: Mutex::new(State {
                history: History::after(after_index),
                failure: None,
                is_behind: !is_ready,
                used_at: Instant::now(),
            }),
            changed: Notify::new(),
        }
    }

    /// Whether a new poll may join it.
    pub fn is_usable(&self) -> bool {
        !self.era.is_cancelled() && lock(&self.state).failure.is_none()
    }

    /// Where its history begins, if a poll can be served from `place` on without reading a long backlog first.
    pub fn start_for(&self, place: Place) -> Option<Place> {
        let State { history, is_behind, .. } = &*lock(&self.state);
        let is_far = *is_behind && place.after_index.saturating_sub(history.end().after_index) > MAX_BACKLOG;
        if history.start() <= place && !is_far { Some(history.start()) } else { None }
    }

    pub fn used_at(&self) -> Instant {
        lock(&self.state).used_at
    }

    pub fn on_leave(&self) {
        lock(&self.state).used_at = Instant::now();
    }

    /// Fails only for an outage. Any other error ends the feed, and `next` tells of it.
    pub async fn ready(&self) -> Result<()> {
        let wait = || async {
            let result = self.watcher.lock().await.ready().await;
            self.unless_final(result)
        };
        self.ready.get_or_try_init(wait).await.copied()
    }

    /// Waits for the first event after the place. Returns None if only another watcher can tell it. Cancel-safe.
    pub async fn next(&self, place: Place) -> Result<Option<Event>> {
        self.ready().await?;
        loop {
            let changed = self.changed.notified();
            if let Some(result) = self.look_up(place) {
                return result;
            }
            tokio::select! {
                // A poll whose event another has read must not go on to read the next one.
                biased;
                () = changed => {}
                result = self.read() => result?,
            }
        }
    }

    fn look_up(&self, place: Place) -> Option<Result<Option<Event>>> {
        let State { history, failure, .. } = &*lock(&self.state);
        if place < history.start() {
            return Some(Ok(None));
        }
        if let Some(event) = history.first_after(place) {
            return Some(Ok(Some(event.clone())));
        }
        // The history may be compacted before this place, and not after it.
        let failure = failure.as_ref()?;
        Some(if history.end().after_index < place.after_index { Ok(None) } else { Err(failure.clone()) })
    }

    async fn read(&self) -> Result<()> {
        let mut watcher = self.watcher.lock().await;
        let next = watcher.next().start();
        lock(&self.state).is_behind = next.is_ready();
        let event = match next.await {
            Ok(event) => event,
            Err(error) => return self.unless_final(Err(error)),
        };
        match event.to_v2_json() {
            Ok(json) => lock(&self.state).history.add(event.index(), event.more_follow(), (json + "\n").into()),
            // The watcher is past the event.
            Err(error) => lock(&self.state).failure = Some(error),
        }
        self.changed.notify_waiters();
        Ok(())
    }

    /// Keeps an error that waiting cannot cure for all polls, and returns any other.
    fn unless_final(&self, result: Result<()>) -> Result<()> {
        match result {
            Err(error) if !is_passing(&error) => {
                lock(&self.state).failure = Some(error);
                self.changed.notify_waiters();
                Ok(())
            }
            result => result,
        }
    }
}

/// Whether the watcher goes on by itself, as after an outage. A lack of memory ends the feed, because it may have cost an event.
pub fn is_passing(error: &Error) -> bool {
    error.is_transient() && error.kind() != ErrorKind::NoMemory
}
