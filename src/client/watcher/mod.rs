//! The application's side of a watch. A task on the background thread follows the key and queues events. One reader
//! takes them, either by calling `next` or through a callback.
//!
//! Main types: `Watcher` (the handle that reads and stops a watch) and `WatchTask` (the task that fills its queue).
//!
//! Start reading at `mod.rs`, with `Watcher::next` and `Lifecycle::stop`. `push.rs` delivers events to a callback, and
//! `follow.rs` chooses the protocol. Reconnects are in `v2/watch/follower.rs` and `v3/watch/keeper.rs`.
//! Native watchers share `lifecycle.rs` and `push.rs`.

mod follow;
pub(super) mod lifecycle;
pub(super) mod push;

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Instant;

use self::follow::WatchTask;
use self::lifecycle::Lifecycle;
use self::push::{Callback, Source};
use super::Client;
use crate::cluster::watch::Events;
use crate::common::error::{Error, Result};
use crate::common::status::Status;
use crate::rt::callback::target::CallbackTarget;
use crate::rt::clock;
use crate::rt::context::Context;
use crate::rt::future::{First, first};
use crate::rt::{callback, park};
use crate::types::response::Response;
use crate::types::watch::WatchOptions;
use crate::v2::watch::request::WatchedKey;

pub struct Watcher {
    pub lifecycle: Lifecycle,
    key: String,
    watched: WatchedKey,
    options: WatchOptions,
    events: Arc<Events>,
    is_being_read: AtomicBool,
}

impl Watcher {
    /// Creates a watcher. Sends nothing until the first `next` or `start`.
    pub fn new(client: Arc<Client>, key: &str, options: WatchOptions) -> Result<Watcher> {
        let lifecycle = Lifecycle::new(client)?;
        let watched = WatchedKey::new(&lifecycle.client.cluster().config.keys.prefix, key, options.recursive)?;
        let (events, is_being_read) = Default::default();
        Ok(Watcher { lifecycle, key: key.to_owned(), watched, options, events, is_being_read })
    }

    /// Waits for the next event. An error ends only this call; the next call resumes at the same position.
    pub fn next(&self, context: Option<&Context>) -> Result<Response> {
        callback::check_may_block()?;
        let _entered = self.lifecycle.enter();
        let started = clock::read();
        self.ensure_active(context, started)?;
        let _reader = ReadGuard::enter(&self.is_being_read)?;
        // The wait begins before the task starts, because the task reports an outage only to a waiting reader.
        let mut waiting = std::pin::pin!(self.wait(context));
        let queued = park::poll_once(waiting.as_mut());
        self.start_task()?;
        match queued.or_else(|| park::wait_until(waiting.as_mut(), context.and_then(Context::deadline))) {
            Some(Some(event)) => event,
            None | Some(None) => {
                self.ensure_active(context, started)?;
                self.lifecycle.client.poison().check()?;
                Err(Error::new(Status::Internal, format!("the watch of {} has ended by itself", self.key)))
            }
        }
    }

    /// Puts back an event that the caller had no memory for. The next call returns it again.
    pub fn put_back(&self, event: Response) {
        let weight = event.weight();
        self.events.put_back(Ok(event), weight);
    }

    /// Returns None if the wait is interrupted or the queue is closed.
    async fn wait(&self, context: Option<&Context>) -> Option<Result<Response>> {
        let mut interrupted = std::pin::pin!(self.lifecycle.interrupted(context));
        let mut event = std::pin::pin!(self.events.take());
        match first(event.as_mut(), interrupted.as_mut()).await {
            First::Left(event) => event,
            First::Right(()) => None,
        }
    }

    /// Fails if the context, the client or the watcher has ended. A context error takes precedence, even over a queued
    /// event, which remains for the next call.
    fn ensure_active(&self, context: Option<&Context>, started: Instant) -> Result<()> {
        let waited = format!("after {} ms of waiting for an event of {}", clock::since(started).as_millis(), self.key);
        match context.map_or(Status::Ok, Context::status) {
            Status::Ok => {}
            Status::DeadlineExceeded => {
                return Err(Error::new(Status::DeadlineExceeded, format!("the deadline passed {waited}")));
            }
            status => return Err(Error::new(status, format!("the context was cancelled {waited}"))),
        }
        self.lifecycle.client.ensure_open()?;
        match self.lifecycle.is_stopped() {
            true => Err(Error::new(Status::Closed, format!("the watcher of {} was stopped", self.key))),
            false => Ok(()),
        }
    }

    fn start_task(&self) -> Result<()> {
        self.lifecycle.start_task(&|dispatcher| {
            let (key, watched, options) = (self.key.clone(), self.watched.clone(), self.options.clone());
            let events = self.events.clone();
            let task = WatchTask { dispatcher, key, watched, options, events: events.clone() };
            (Box::pin(task.run()), Box::new(move || events.close()))
        })
    }

    /// Starts delivering events to `callback`. `next` can no longer be used afterwards.
    pub fn start(
        self: &Arc<Watcher>,
        target: CallbackTarget,
        callback: impl Callback<Response> + 'static,
    ) -> Result<()> {
        // Either `close` waits for this call, or the call sees the close.
        let _running = self.lifecycle.client.enter()?;
        self.ensure_active(None, clock::read())?;
        let reader = ReadGuard::enter(&self.is_being_read)?;
        let reserved = target.reserve()?;
        self.start_task()?;
        reader.hold_forever();
        push::begin(self.clone(), target, reserved, callback);
        Ok(())
    }
}

impl Source for Watcher {
    type Event = Response;

    fn lifecycle(&self) -> &Lifecycle {
        &self.lifecycle
    }

    fn next_event(&self) -> impl Future<Output = Option<Result<Response>>> {
        self.events.take()
    }

    fn after_callback(&self, returned: Option<Response>) -> bool {
        returned.into_iter().for_each(|event| self.put_back(event));
        true
    }
}

/// Allows one reader at a time.
struct ReadGuard<'a>(&'a AtomicBool);

impl ReadGuard<'_> {
    fn enter(is_being_read: &AtomicBool) -> Result<ReadGuard<'_>> {
        match is_being_read.swap(true, Ordering::Acquire) {
            false => Ok(ReadGuard(is_being_read)),
            true => Err(Error::new(
                Status::Busy,
                "another thread waits for the next event of this watcher, or a callback gets them",
            )),
        }
    }

    /// Excludes other readers permanently.
    fn hold_forever(self) {
        std::mem::forget(self);
    }
}

impl Drop for ReadGuard<'_> {
    fn drop(&mut self) {
        self.0.store(false, Ordering::Release);
    }
}
