//! The application's side of a watch. A task on the background thread follows the key and queues events. One reader
//! takes them, either by calling `next` or through a callback.
//!
//! Main types: `Watcher` (the handle that reads and stops a watch) and `WatchTask` (the task that fills its queue).
//!
//! Start reading at `mod.rs`, with `Watcher::next` and `Watcher::stop`. `push.rs` delivers events to a callback, and
//! `follow.rs` chooses the protocol. Reconnects are in `v2/watch/follower.rs` and `v3/watch/keeper.rs`.

mod follow;
mod push;

use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant};

use tokio_util::sync::CancellationToken;

use self::follow::WatchTask;
use super::Client;
use crate::cluster::watch::Events;
use crate::common::error::{Error, Result};
use crate::common::status::Status;
use crate::rt::context::Context;
use crate::rt::future::{First, first};
use crate::rt::wait_group::WaitGroup;
use crate::rt::{callback, park};
use crate::types::response::Response;
use crate::types::watch::WatchOptions;
use crate::v2::watch::request::WatchedKey;

pub struct Watcher {
    client: Arc<Client>,
    key: String,
    watched: WatchedKey,
    options: WatchOptions,
    events: Arc<Events>,
    /// Cancelled when the watcher is stopped or freed, or the client is closed.
    stopped: CancellationToken,
    has_started: Mutex<bool>,
    /// Set if the application ended this watcher itself, rather than by closing the client.
    is_ended: AtomicBool,
    is_being_read: AtomicBool,
    /// The calls and callbacks that `stop` waits for.
    reading: WaitGroup,
    /// The thread that is inside a callback of this watcher.
    callback_thread: Mutex<Option<usize>>,
}

/// Closes the queue when the task ends for any reason, which wakes the reader.
struct CloseOnDrop(Arc<Events>);

impl Drop for CloseOnDrop {
    fn drop(&mut self) {
        self.0.close();
    }
}

impl Watcher {
    /// Creates a watcher. Sends nothing until the first `next` or `start`.
    pub fn new(client: Arc<Client>, key: &str, options: WatchOptions) -> Result<Watcher> {
        client.ensure_open()?;
        let cluster = client.cluster();
        let watched = WatchedKey::new(&cluster.config.keys.prefix, key, options.recursive)?;
        let stopped = cluster.closed.token().child_token();
        Ok(Watcher {
            client,
            key: key.to_owned(),
            watched,
            options,
            events: Arc::default(),
            stopped,
            has_started: Mutex::default(),
            is_ended: AtomicBool::new(false),
            is_being_read: AtomicBool::new(false),
            reading: WaitGroup::default(),
            callback_thread: Mutex::default(),
        })
    }

    /// Waits for the next event. An error ends only this call; the next call resumes at the same position.
    pub fn next(&self, context: Option<&Context>) -> Result<Response> {
        callback::check_may_block()?;
        let _reading = self.reading.enter();
        let _running = self.client.running().enter();
        let started = Instant::now();
        self.ensure_active(context, started)?;
        let _reader = ReadGuard::enter(&self.is_being_read)?;
        self.start_task()?;
        let deadline = context.and_then(Context::deadline);
        match park::wait_until(self.wait(context), deadline) {
            Some(Some(event)) => event,
            None | Some(None) => {
                self.ensure_active(context, started)?;
                self.client.poison().check()?;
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
        let interrupted = async {
            let mut stopped = std::pin::pin!(self.stopped.cancelled());
            match context {
                Some(context) => {
                    let mut cancelled = std::pin::pin!(context.cancelled());
                    first(stopped.as_mut(), cancelled.as_mut()).await;
                }
                None => stopped.await,
            }
        };
        let mut interrupted = std::pin::pin!(interrupted);
        let mut event = std::pin::pin!(self.events.take());
        match first(event.as_mut(), interrupted.as_mut()).await {
            First::Left(event) => event,
            First::Right(()) => None,
        }
    }

    /// Fails if the context, the client or the watcher has ended. A context error takes precedence, even over a queued
    /// event, which remains for the next call.
    fn ensure_active(&self, context: Option<&Context>, started: Instant) -> Result<()> {
        let waited = format!("after {} ms of waiting for an event of {}", started.elapsed().as_millis(), self.key);
        match context.map_or(Status::Ok, Context::status) {
            Status::Ok => {}
            Status::DeadlineExceeded => {
                return Err(Error::new(Status::DeadlineExceeded, format!("the deadline passed {waited}")));
            }
            status => return Err(Error::new(status, format!("the context was cancelled {waited}"))),
        }
        self.client.ensure_open()?;
        match self.stopped.is_cancelled() {
            true => Err(Error::new(Status::Closed, format!("the watcher of {} was stopped", self.key))),
            false => Ok(()),
        }
    }

    /// Starts the task on the first read. If that fails, the next read tries again.
    fn start_task(&self) -> Result<()> {
        let mut has_started = self.has_started.lock().unwrap_or_else(PoisonError::into_inner);
        if *has_started {
            return Ok(());
        }
        let events = self.events.clone();
        let (key, watched, options) = (self.key.clone(), self.watched.clone(), self.options.clone());
        let stopped = self.stopped.clone();
        self.client.spawn(move |pool| {
            let closing = CloseOnDrop(events.clone());
            let poison = self.client.shared_poison();
            let dispatcher = self.client.dispatcher(pool.unbounded(), None);
            let task = WatchTask { dispatcher, key, watched, options, events };
            async move {
                // Dropped after a panic is recorded, so that the woken reader sees the panic.
                let _closing = closing;
                // Pinned in place, because a future that is moved into another takes up its space twice.
                let mut stopped = std::pin::pin!(stopped.cancelled());
                first(stopped.as_mut(), std::pin::pin!(poison.guard(task.run()))).await;
            }
        })?;
        *has_started = true;
        Ok(())
    }

    /// Ends the watch without waiting for anything.
    pub fn end(&self) {
        self.is_ended.store(true, Ordering::Release);
        self.stopped.cancel();
    }

    /// Ends the watch and wakes a blocked `next`. Waits until that call or a running callback has returned, unless it
    /// is called from that callback.
    pub fn stop(&self, timeout: Option<Duration>) -> Result<()> {
        self.end();
        if self.callback_thread() == Some(callback::thread_id()) {
            return Ok(());
        }
        let now = Instant::now();
        let until =
            if callback::is_inside() { Some(now) } else { timeout.and_then(|timeout| now.checked_add(timeout)) };
        match self.reading.wait_for_zero(until) {
            0 => Ok(()),
            _ if callback::is_inside() => {
                let text = "the watcher is stopped, but to wait for a call to it inside a callback could take for ever";
                Err(Error::new(Status::WouldDeadlock, text))
            }
            _ => Err(Error::new(Status::DeadlineExceeded, "the watcher is stopped, but a call to it had not returned")),
        }
    }

    fn callback_thread(&self) -> Option<usize> {
        *self.callback_thread.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Marks this thread as inside the watcher's callback until the guard is dropped.
    fn enter_callback(&self) -> CallbackGuard<'_> {
        self.set_callback_thread(Some(callback::thread_id()));
        CallbackGuard(self)
    }

    fn set_callback_thread(&self, thread: Option<usize>) {
        *self.callback_thread.lock().unwrap_or_else(PoisonError::into_inner) = thread;
    }
}

struct CallbackGuard<'a>(&'a Watcher);

impl Drop for CallbackGuard<'_> {
    fn drop(&mut self) {
        self.0.set_callback_thread(None);
    }
}

impl Drop for Watcher {
    fn drop(&mut self) {
        self.end();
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
