//! A watcher that polls share. It has no task: one of the waiting polls reads it, so it is read only while somebody waits.

use std::sync::Mutex;
use std::time::Instant;

use etcd_client::keys::Watcher;
use etcd_client::{Error, ErrorKind, Result};
use tokio::sync::{Notify, OnceCell};

use super::history::{Event, History, Place};
use crate::serve_v2::lock;

pub struct Feed {
    watcher: tokio::sync::Mutex<Watcher>,
    /// Set once the watcher has the first of the events that were due at its start, if there are any.
    ready: OnceCell<()>,
    state: Mutex<State>,
    changed: Notify,
}

struct State {
    history: History,
    /// Why the watcher has ended.
    failure: Option<Error>,
    /// When a poll last left it.
    used_at: Instant,
}

impl Feed {
    pub fn new(watcher: Watcher, after_index: u64, is_ready: bool) -> Feed {
        Feed {
            watcher: tokio::sync::Mutex::new(watcher),
            ready: if is_ready { OnceCell::from(()) } else { OnceCell::new() },
            state: Mutex::new(State { history: History::after(after_index), failure: None, used_at: Instant::now() }),
            changed: Notify::new(),
        }
    }

    /// The earliest place that a new poll can have here. None if the watcher has ended.
    pub fn start(&self) -> Option<Place> {
        let state = lock(&self.state);
        if state.failure.is_none() { Some(state.history.start()) } else { None }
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
        let event = match watcher.next().await {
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
