//! The application's side of a watch. A task on the background thread follows the keys and queues events. One reader
//! takes them, by a call, a future or a callback. This file has the watcher of the keys API, which also chooses the
//! protocol.
//!
//! Main types: `Watcher` (the handle that reads and stops a watch), `WatchTask` (the task that fills its queue) and
//! `KvWatcher` (the handle of a native watch).
//!
//! Start reading at `Watcher::next`, then `kv_watcher.rs`. Both start and stop through `lifecycle.rs`, and `push.rs`
//! delivers their events to a callback. Reconnects are in `v2/watch/follower.rs` and `v3/watch/keeper.rs`.

mod inbox;
pub mod kv_watcher;
pub(super) mod lifecycle;
pub(super) mod push;
mod readers;

use std::pin::pin;
use std::sync::Arc;
use std::time::Instant;

use self::lifecycle::Lifecycle;
use self::push::{Callback, Source};
use self::readers::{Reader, Readers};
use super::Client;
use super::call::{Call, PendingCall};
use super::dispatcher::Dispatcher;
use crate::cluster::config::Protocol;
use crate::cluster::retry::may_be_starting;
use crate::cluster::watch::{Events, report};
use crate::common::backoff::pauses;
use crate::common::error::{Effect, Error, Result};
use crate::common::mutex::Mutex;
use crate::common::status::Status;
use crate::compat;
use crate::rt::callback::target::CallbackTarget;
use crate::rt::context::Context;
use crate::rt::future::{First, first};
use crate::rt::waiter::Waiter;
use crate::rt::{callback, clock, park};
use crate::types::keys::WatchOptions;
use crate::types::response::Response;
use crate::types::value::{ReceiveEvent, Value};
use crate::v2::watch::follower::HttpWatch;
use crate::v2::watch::opening::WatchedKey;

pub struct Watcher {
    pub lifecycle: Lifecycle,
    key: String,
    watched: WatchedKey,
    options: WatchOptions,
    events: Arc<Events>,
    readers: Arc<Mutex<Readers>>,
}

impl Watcher {
    /// Creates a watcher. Sends nothing until the first `next` or `start`.
    pub fn new(client: Arc<Client>, key: &str, options: WatchOptions) -> Result<Watcher> {
        let lifecycle = Lifecycle::new(client)?;
        let watched = WatchedKey::new(&lifecycle.client.cluster().config.keys.prefix, key, options.recursive)?;
        let (events, readers) = Default::default();
        Ok(Watcher { lifecycle, key: key.to_owned(), watched, options, events, readers })
    }

    /// Waits for the next event, and passes it to `receive`. An error ends only this call; the next call resumes at the
    /// same position.
    pub fn next(&self, context: Option<&Context>, receive: ReceiveEvent<'_>) -> Result<()> {
        // A call that may not block must not take the event of a ready future.
        callback::check_may_block()?;
        let _entered = self.lifecycle.enter();
        let reader = self.enter(Reader::Thread, context)?;
        Waiter::block(|waiter| self.wait(waiter, context))?;
        self.take(reader.call, receive)
    }

    /// Like `next`, but the event stays in the queue until the result is taken.
    pub fn start_next(self: Arc<Self>, context: Option<&Context>) -> Result<PendingCall> {
        let pending = PendingCall::new(Context::for_call(context, None), false);
        let _starting = pending.result.clone();
        let reader = self.enter(Reader::future(&pending), Some(&pending.context))?;
        // Otherwise each event of a backlog would cost two switches between threads.
        if self.events.skip(|event| self.is_skipped(event)) {
            pending.result.complete(Ok(self.claim(reader)));
            return Ok(pending);
        }
        let client = self.lifecycle.client.clone();
        let wait = |context: Option<Context>| async move {
            self.wait(Waiter::Task, context.as_ref()).await?;
            Ok(self.claim(reader))
        };
        client.start(Call::wait(wait), &pending)?;
        Ok(pending)
    }

    fn claim(self: Arc<Self>, reader: ReadGuard) -> Value {
        let call = reader.call;
        Value::Event(Box::new(move |receive| self.take(call, receive)))
    }

    /// Whether a call waits through this outage.
    fn is_skipped(&self, event: &Result<Response>) -> bool {
        self.lifecycle.client.cluster.config.waits_for_ready && event.as_ref().is_err_and(may_be_starting)
    }

    fn enter(&self, reader: Reader, context: Option<&Context>) -> Result<ReadGuard> {
        self.ensure_active(context, clock::read())?;
        let call = self.readers.lock().enter(reader)?;
        // The cluster may have recovered since an outage that was reported to a future which nobody took.
        self.events.skip(|event| event.as_ref().is_err_and(|error| error.status() == Status::Cluster));
        Ok(ReadGuard { readers: self.readers.clone(), call })
    }

    /// Starts the watch, and waits until the queue begins with an event or an error for the reader.
    async fn wait(&self, waiter: Waiter, context: Option<&Context>) -> Result<()> {
        let started = clock::read();
        let mut filled = pin!(self.events.filled(|event| self.is_skipped(event)));
        // The wait begins before the task starts, because the task reports an outage only to a waiting reader.
        let mut has_event = park::poll_once(filled.as_mut());
        self.start_task()?;
        if has_event.is_none() {
            let interrupted = pin!(self.lifecycle.interrupted(context));
            let ended = waiter.until(first(filled, interrupted), context.and_then(Context::deadline)).await;
            has_event = Some(ended == Some(First::Left(true)));
        }
        if has_event == Some(true) {
            return Ok(());
        }
        self.ensure_active(context, started)?;
        self.lifecycle.client.poison().check()?;
        Err(Error::new(Status::Internal, format!("the watch of {} has ended by itself", self.key)))
    }

    /// Passes the first event of the queue to `receive`, or returns its first error.
    fn take(&self, call: u64, receive: ReceiveEvent<'_>) -> Result<()> {
        // Held to the end, so that no later call passes an event that is put back.
        let readers = self.readers.lock();
        let Some(event) = readers.is_latest(call).then(|| self.events.pop()).flatten() else {
            return Err(Error::new(Status::AlreadyTaken, "a later call on the watcher gets this event"));
        };
        receive(event?).map_err(|(error, event)| {
            self.put_back(event);
            error
        })
    }

    /// Puts back an event that the caller had no memory for. The next call returns it again.
    fn put_back(&self, event: Response) {
        let weight = event.weight();
        self.events.put_back(Ok(event), weight);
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
        let mut reader = self.enter(Reader::Callback, None)?;
        let reserved = target.reserve()?;
        self.start_task()?;
        // No call has this number, so the callback stays the reader.
        reader.call = 0;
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

/// Lets the next reader in when it is dropped.
struct ReadGuard {
    readers: Arc<Mutex<Readers>>,
    call: u64,
}

impl Drop for ReadGuard {
    fn drop(&mut self) {
        self.readers.lock().leave(self.call);
    }
}

pub struct WatchTask {
    pub dispatcher: Dispatcher,
    pub key: String,
    pub watched: WatchedKey,
    pub options: WatchOptions,
    pub events: Arc<Events>,
}

impl WatchTask {
    /// Runs until it is dropped, or until the keeper of the v3 stream is gone. Each API's future is boxed separately, so
    /// that a watch allocates only what it needs.
    pub async fn run(self) {
        let WatchTask { dispatcher, key, watched, options, events } = self;
        if dispatcher.cluster().protocol.get() != Protocol::V3 {
            let (caller, state) = (dispatcher.caller.clone(), dispatcher.state.v2_watches.clone());
            let mut follower = HttpWatch::new(caller, state, &key, watched, options.clone(), events.clone());
            let dispatcher = &dispatcher;
            Box::pin(async move {
                while let Some(error) = follower.run_until_error().await {
                    if let Some(error) = Box::pin(detect_protocol(dispatcher, error)).await {
                        follower.report(error).await;
                    }
                }
            })
            .await;
        }
        let state = dispatcher.state.compat.clone();
        match compat::watch::CompatWatch::new(dispatcher.into_v3(), state, key, options, events.clone()) {
            Ok(mut follower) => Box::pin(async move { follower.run().await }).await,
            // The keys prefix is valid only on v2.
            Err(error) => {
                let mut pauses = pauses::BACKGROUND;
                loop {
                    report(&events, &mut pauses, error.clone()).await;
                }
            }
        }
    }
}

/// Learns from the error of a v2 watch which API the cluster serves. Returns None if the watch continues on v3.
async fn detect_protocol(dispatcher: &Dispatcher, error: Error) -> Option<Error> {
    match dispatcher.cluster().protocol.get() {
        Protocol::Auto => {}
        // Another call or watch has detected v3 meanwhile.
        Protocol::V3 if error.status() == Status::ApiNotServed => {}
        Protocol::V2 | Protocol::V3 => return Some(error),
    }
    let dispatcher =
        Dispatcher { caller: dispatcher.caller.bounded().with_shared_deadline(), state: dispatcher.state.clone() };
    match dispatcher.detect_protocol(Some(&error), Effect::Read).await {
        Ok(Protocol::V3) => None,
        Ok(_) => Some(error),
        Err(error) => Some(error),
    }
}
