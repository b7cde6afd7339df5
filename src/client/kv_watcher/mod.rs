//! The application's side of a native watch. A task on the background thread fills an inbox with batches. One reader at
//! a time takes them: a thread, a future or a callback.
//!
//! Main types: `KvWatcher` (the handle that reads and stops a watch) and `Inbox` (its batches, errors and revision).
//!
//! Start reading at `mod.rs`, with `KvWatcher::next`. `inbox.rs` decides what a call returns, and `shared.rs` has the
//! task and the waiting. Reconnects and states are in `v3/watch/kv_watch.rs`.

mod inbox;
mod shared;

use std::pin::pin;
use std::sync::Arc;
use std::time::Instant;

use self::inbox::{Inbox, Reader};
use self::shared::{Claim, SharedInbox};
use super::Client;
use super::call::{Call, PendingCall};
use super::watcher::lifecycle::Lifecycle;
use super::watcher::push;
use super::watcher::push::{Callback, Source};
use crate::common::error::{Error, Result};
use crate::common::status::Status;
use crate::rt::callback::target::CallbackTarget;
use crate::rt::context::{Context, within};
use crate::rt::future::{First, first};
use crate::rt::{callback, clock, park};
use crate::types::kv::events::Receive;
use crate::types::kv::range::{KeyRange, UNBOUNDED};
use crate::types::kv::watch::{Reports, WatchSettings, WatcherOptions};
use crate::types::value::Value;
use crate::v3::watch::kv_watch::KvWatch;

type PollInbox<'a> = &'a (dyn Fn(&mut Inbox) -> Option<Result<()>> + Sync);

pub struct KvWatcher {
    pub lifecycle: Lifecycle,
    range: KeyRange<'static>,
    settings: WatchSettings,
    shared: Arc<SharedInbox>,
}

/// Lets the next reader in when it is dropped.
struct ReadGuard {
    shared: Arc<SharedInbox>,
    call: u64,
}

impl Drop for ReadGuard {
    fn drop(&mut self) {
        self.shared.lock().leave(self.call);
    }
}

impl KvWatcher {
    /// Sends nothing until the first call.
    pub fn new(client: Arc<Client>, key: &[u8], options: &WatcherOptions) -> Result<KvWatcher> {
        let range = KeyRange::new(key, options.range.end()?)?.try_to_owned()?;
        if !matches!(&*range.end, [] | UNBOUNDED) && range.end <= range.key {
            return Err(Error::invalid_argument(
                "options",
                "the range is empty: _set_range_end must sort after the key",
            ));
        }
        let settings = WatchSettings { reports: Reports::Progress, ..options.settings };
        let shared = Arc::new(SharedInbox::new(client.cluster.metrics.clone()));
        shared.lock().advance(settings.after_revision);
        Ok(KvWatcher { lifecycle: Lifecycle::new(client)?, range, settings, shared })
    }

    /// Waits until etcd has the watch.
    pub fn ready(&self, context: Option<&Context>) -> Result<()> {
        callback::check_may_block()?;
        let _entered = self.lifecycle.enter();
        let context = context.cloned().or_else(|| within(None, self.lifecycle.client.cluster.config.request_timeout));
        let known_failures = self.shared.lock().known_failures();
        self.block(context.as_ref(), &|inbox| inbox.poll_created(known_failures))
    }

    /// Waits for the next batch, and passes it to `receive`.
    pub fn next(&self, context: Option<&Context>, receive: Receive<'_>) -> Result<()> {
        callback::check_may_block()?;
        let _entered = self.lifecycle.enter();
        let _reader = self.enter(Reader::Thread)?;
        self.block(context, &Inbox::poll)?;
        self.take(receive)
    }

    /// Like `next`, but the result is a claim to the batch.
    pub fn start_next(self: Arc<Self>, context: Option<&Context>) -> Result<PendingCall> {
        let pending = PendingCall::new(Context::for_call(context, None), false);
        // Until the task has its reference, another call would take a single one for a future that was freed.
        let (_starting, context) = (pending.result.clone(), pending.context.clone());
        let reader =
            self.enter(Reader::Future { cancel: context.clone(), pending: Arc::downgrade(&pending.result) })?;
        self.ensure_active(Some(&context), clock::read())?;
        self.start_task()?;
        let client = self.lifecycle.client.clone();
        client.start(Call::read(|_| self.claim(reader, context)).unlimited(), &pending)?;
        Ok(pending)
    }

    async fn claim(self: Arc<Self>, reader: ReadGuard, context: Context) -> Result<Value> {
        let (started, call) = (clock::read(), reader.call);
        let poll = |inbox: &mut Inbox| Some(inbox.is_reader(call).then(|| inbox.poll())??.map(|()| inbox.claim()));
        let waiting = pin!(self.wait(Some(&context), &poll));
        let result = match context.deadline() {
            None => waiting.await,
            Some(deadline) => match first(waiting, pin!(clock::sleep_until(deadline))).await {
                First::Left(result) => result,
                First::Right(()) => None,
            },
        };
        result.unwrap_or_else(|| Err(self.interruption(Some(&context), started)))?;
        Ok(Value::Events(Box::new(Claim { shared: self.shared.clone(), call: Some(call) })))
    }

    /// Starts calling `callback` for each error, and with Ok for each batch, which it gets from `take`.
    pub fn start(self: &Arc<Self>, target: CallbackTarget, callback: impl Callback<()> + 'static) -> Result<()> {
        // Either `close` waits for this call, or the call sees the close.
        let _running = self.lifecycle.client.enter()?;
        let mut reader = self.enter(Reader::Callback)?;
        let reserved = target.reserve()?;
        self.start_task()?;
        // No call has this number, so the callback stays the reader.
        reader.call = 0;
        push::begin(self.clone(), target, reserved, callback);
        Ok(())
    }

    pub fn take(&self, receive: Receive<'_>) -> Result<()> {
        self.shared.take(None, receive)
    }

    /// Other threads do not count the batch of a running callback, because they may save the result.
    pub fn revision(&self) -> i64 {
        let is_in_callback = self.lifecycle.is_in_callback();
        let inbox = self.shared.lock();
        inbox.before_callback.filter(|_| !is_in_callback).unwrap_or(inbox.delivered)
    }

    fn enter(&self, reader: Reader) -> Result<ReadGuard> {
        self.ensure_open()?;
        let call = self.shared.lock().enter(reader)?;
        Ok(ReadGuard { shared: self.shared.clone(), call })
    }

    fn block(&self, context: Option<&Context>, poll: PollInbox<'_>) -> Result<()> {
        let started = clock::read();
        self.ensure_active(context, started)?;
        self.start_task()?;
        let result = park::wait_until(self.wait(context, poll), context.and_then(Context::deadline));
        result.flatten().unwrap_or_else(|| Err(self.interruption(context, started)))
    }

    /// Returns None if the wait is interrupted.
    async fn wait(&self, context: Option<&Context>, poll: PollInbox<'_>) -> Option<Result<()>> {
        match first(pin!(self.lifecycle.interrupted(context)), pin!(self.shared.wait(poll))).await {
            First::Left(()) => None,
            First::Right(result) => Some(result),
        }
    }

    fn interruption(&self, context: Option<&Context>, started: Instant) -> Error {
        let error = self.ensure_active(context, started).err();
        error.unwrap_or_else(|| context_ended(Status::DeadlineExceeded, started))
    }

    /// The end of the watcher takes precedence over that of the context, and that over a waiting batch.
    fn ensure_active(&self, context: Option<&Context>, started: Instant) -> Result<()> {
        let status = context.map_or(Status::Ok, Context::status);
        self.ensure_open()?;
        if status == Status::Ok { Ok(()) } else { Err(context_ended(status, started)) }
    }

    fn ensure_open(&self) -> Result<()> {
        if let Some(error) = self.shared.lock().final_error() {
            return Err(error.clone());
        }
        self.lifecycle.client.ensure_open()?;
        if self.lifecycle.is_stopped() { Err(stopped()) } else { Ok(()) }
    }

    fn start_task(&self) -> Result<()> {
        self.lifecycle.start_task(&|dispatcher| {
            let follower = KvWatch::new(&dispatcher.into_v3(), &self.range, self.settings).map(Box::new);
            let (shared, poison) = (self.shared.clone(), self.lifecycle.client.shared_poison());
            let on_end = move || shared.add(Err(poison.check().err().unwrap_or_else(stopped)), true);
            (Box::pin(self.shared.clone().follow(follower)), Box::new(on_end))
        })
    }
}

impl Source for KvWatcher {
    /// A batch stays in the inbox until the callback takes it.
    type Event = ();

    fn lifecycle(&self) -> &Lifecycle {
        &self.lifecycle
    }

    async fn next_event(&self) -> Option<Result<()>> {
        Some(self.shared.wait(&Inbox::poll).await)
    }

    fn after_callback(&self, _: Option<()>) -> bool {
        let mut inbox = self.shared.lock();
        inbox.before_callback = None;
        inbox.final_error().is_none()
    }
}

fn stopped() -> Error {
    Error::new(Status::Closed, "the watcher was stopped")
}

fn context_ended(status: Status, started: Instant) -> Error {
    let what = match status {
        Status::DeadlineExceeded => "the deadline passed",
        Status::Canceled => "the context was cancelled",
        _ => "the lock or session of the context was lost",
    };
    Error::new(status, format!("{what} after {} ms of waiting for a watch", clock::since(started).as_millis()))
}
