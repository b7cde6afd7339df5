//! The application's side of a native watch. A task on the background thread fills an inbox with batches. One reader at
//! a time takes them: a thread, a future or a callback. `inbox.rs` decides what a call returns. Reconnects and states
//! are in `v3/watch/kv_watch.rs`.

use std::pin::pin;
use std::sync::Arc;
use std::time::Instant;

use tokio::sync::Notify;

use super::inbox::Inbox;
use super::lifecycle::Lifecycle;
use super::push;
use super::push::{Callback, Source};
use super::readers::Reader;
use crate::client::Client;
use crate::client::call::{Call, PendingCall};
use crate::common::error::{Error, Result};
use crate::common::metrics::Metrics;
use crate::common::mutex::{Mutex, MutexGuard};
use crate::common::status::Status;
use crate::rt::callback::target::CallbackTarget;
use crate::rt::context::{Context, within};
use crate::rt::future::{First, first};
use crate::rt::waiter::Waiter;
use crate::rt::{callback, clock};
use crate::types::kv::events::{EventsClaim, Receive};
use crate::types::kv::options::{Reports, WatchSettings, WatcherOptions, conflict};
use crate::types::kv::range::{KeyRange, UNBOUNDED};
use crate::types::value::Value;
use crate::v3::watch::kv_watch::{KvWatch, Update};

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
        self.shared.lock().readers.leave(self.call);
    }
}

impl KvWatcher {
    /// Sends nothing until the first call.
    pub fn new(client: Arc<Client>, key: &[u8], options: &WatcherOptions) -> Result<KvWatcher> {
        let range = KeyRange::new(key, options.range.end()?)?.try_to_owned()?;
        if !matches!(&*range.end, [] | UNBOUNDED) && range.end <= range.key {
            return Err(Error::invalid_argument(
                "options",
                "the range is empty: «_set_range_end» must sort after the key",
            ));
        }
        if options.settings.after_revision != 0 && options.settings.start_revision != 0 {
            return Err(conflict("«_set_after_revision»", "«_set_start_revision»"));
        }
        let settings = WatchSettings { reports: Reports::Progress, ..options.settings };
        let shared = Arc::new(SharedInbox::new(client.cluster.metrics.clone()));
        shared.lock().advance(settings.after_revision.max(settings.start_revision - 1));
        shared.lock().waits_for_ready = client.cluster.config.waits_for_ready;
        Ok(KvWatcher { lifecycle: Lifecycle::new(client)?, range, settings, shared })
    }

    /// Waits until etcd has the watch.
    pub fn ready(&self, context: Option<&Context>) -> Result<()> {
        let _entered = self.lifecycle.enter();
        let context = context.cloned().or_else(|| within(None, self.lifecycle.client.cluster.config.request_timeout));
        Waiter::block(|waiter| self.wait_until_created(waiter, context.as_ref()))
    }

    /// The asynchronous form of `ready`.
    pub fn ready_call(self: Arc<Self>) -> Call<()> {
        Call::wait(|context| async move { self.wait_until_created(Waiter::Task, context.as_ref()).await })
            .with_default_timeout()
    }

    async fn wait_until_created(&self, waiter: Waiter, context: Option<&Context>) -> Result<()> {
        let known_failures = self.shared.lock().known_failures();
        self.wait(waiter, context, &|inbox| inbox.poll_created(known_failures)).await
    }

    /// Waits for the next batch, and passes it to `receive`.
    pub fn next(&self, context: Option<&Context>, receive: Receive<'_>) -> Result<()> {
        // A call that may not block must not take the batch of a ready future.
        callback::check_may_block()?;
        let _entered = self.lifecycle.enter();
        let _reader = self.enter(Reader::Thread)?;
        Waiter::block(|waiter| self.wait(waiter, context, &Inbox::poll))?;
        self.take(receive)
    }

    /// Like `next`, but the result is a claim to the batch.
    pub fn start_next(self: Arc<Self>, context: Option<&Context>) -> Result<PendingCall> {
        let pending = PendingCall::new(Context::for_call(context, None), false);
        let _starting = pending.result.clone();
        let reader = self.enter(Reader::future(&pending))?;
        self.ensure_active(Some(&pending.context), clock::read())?;
        self.start_task()?;
        let client = self.lifecycle.client.clone();
        client.start(Call::wait(|context| self.claim(reader, context)), &pending)?;
        Ok(pending)
    }

    async fn claim(self: Arc<Self>, reader: ReadGuard, context: Option<Context>) -> Result<Value> {
        let call = reader.call;
        let poll =
            |inbox: &mut Inbox| Some(inbox.readers.is_latest(call).then(|| inbox.poll())??.map(|()| inbox.claim()));
        self.wait(Waiter::Task, context.as_ref(), &poll).await?;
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

    /// Starts the watch, and waits until `poll` has a result.
    async fn wait(&self, waiter: Waiter, context: Option<&Context>, poll: PollInbox<'_>) -> Result<()> {
        let started = clock::read();
        self.ensure_active(context, started)?;
        self.start_task()?;
        let (interrupted, polled) = (pin!(self.lifecycle.interrupted(context)), pin!(self.shared.wait(poll)));
        match waiter.until(first(interrupted, polled), context.and_then(Context::deadline)).await {
            Some(First::Right(result)) => result,
            Some(First::Left(())) | None => Err(self.interruption(context, started)),
        }
    }

    fn interruption(&self, context: Option<&Context>, started: Instant) -> Error {
        let error = self.ensure_active(context, started).err();
        error.unwrap_or_else(|| context_ended(Status::DeadlineExceeded, None, started))
    }

    /// The end of the watcher takes precedence over that of the context, and that over a waiting batch.
    fn ensure_active(&self, context: Option<&Context>, started: Instant) -> Result<()> {
        let status = context.map_or(Status::Ok, Context::status);
        self.ensure_open()?;
        if status == Status::Ok { Ok(()) } else { Err(context_ended(status, context, started)) }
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

fn context_ended(status: Status, context: Option<&Context>, started: Instant) -> Error {
    let loss = context.filter(|_| status == Status::LeaseLost).and_then(Context::loss);
    let cause = loss.map(|loss| format!("{}, so ", loss.cause())).unwrap_or_default();
    let what = match status {
        Status::DeadlineExceeded => "the deadline passed",
        Status::Canceled => "the context was cancelled",
        _ => "the lock or session of the context was lost",
    };
    Error::new(status, format!("{cause}{what} after {} ms of waiting for a watch", clock::since(started).as_millis()))
}

pub struct SharedInbox {
    inbox: Mutex<Inbox>,
    wakes_readers: Notify,
    wakes_task: Notify,
    metrics: Arc<Metrics>,
}

impl SharedInbox {
    pub fn new(metrics: Arc<Metrics>) -> SharedInbox {
        SharedInbox { inbox: Mutex::default(), wakes_readers: Notify::new(), wakes_task: Notify::new(), metrics }
    }

    pub fn lock(&self) -> MutexGuard<'_, Inbox> {
        self.inbox.lock()
    }

    /// Fills the inbox until the watch ends.
    pub async fn follow(self: Arc<Self>, follower: Result<Box<KvWatch>>) {
        let mut follower = match follower {
            Ok(follower) => follower,
            Err(error) => return self.add(Err(error), true),
        };
        while !follower.has_ended() {
            while !self.lock().wants_more() {
                self.wakes_task.notified().await;
            }
            let update = follower.next().await;
            self.add(update, follower.has_ended());
        }
    }

    pub fn add(&self, update: Result<Update>, is_final: bool) {
        match update {
            Ok(Update::Created(revision)) => self.lock().on_created(revision),
            Ok(Update::Events(events)) => self.lock().add(events),
            Ok(Update::Progress(revision)) => return self.lock().advance(revision),
            Ok(Update::Unconfirmed(_) | Update::Replaced | Update::Interrupted | Update::TooSlow) => return,
            Err(error) => self.lock().fail(error, is_final),
        }
        self.wakes_readers.notify_waiters();
    }

    /// Waits until `poll` has a result.
    pub async fn wait(&self, poll: &(dyn Fn(&mut Inbox) -> Option<Result<()>> + Sync)) -> Result<()> {
        loop {
            // Created first, so that it sees a change that follows the poll.
            let changed = self.wakes_readers.notified();
            if let Some(result) = poll(&mut self.lock()) {
                return result.inspect_err(|_| self.wakes_task.notify_one());
            }
            changed.await;
        }
    }

    /// Passes the oldest batch to `receive`. A future names its call as `claim`.
    pub fn take(&self, claim: Option<u64>, receive: Receive<'_>) -> Result<()> {
        let mut inbox = self.lock();
        if claim.is_some_and(|call| !inbox.end_claim(call)) {
            return Err(Error::new(Status::AlreadyTaken, "a later call on the watcher has taken these events"));
        }
        let had_room = inbox.wants_more();
        let added_at = inbox.take(receive).inspect_err(|_| self.wakes_readers.notify_waiters())?;
        self.metrics.watch_lag.observe(clock::since(added_at));
        if !had_room && inbox.wants_more() {
            self.wakes_task.notify_one();
        }
        Ok(())
    }
}

/// The result of a future. `call` is None once the claim is used.
pub struct Claim {
    pub shared: Arc<SharedInbox>,
    pub call: Option<u64>,
}

impl EventsClaim for Claim {
    fn take(mut self: Box<Self>, receive: Receive<'_>) -> Result<()> {
        self.shared.take(self.call.take(), receive)
    }
}

impl Drop for Claim {
    fn drop(&mut self) {
        if let Some(call) = self.call {
            self.shared.lock().end_claim(call);
            self.shared.wakes_readers.notify_waiters();
        }
    }
}
