//! The application's side of a watch of either API. A task on the background thread follows the keys and fills an inbox.
//! One reader at a time takes from it: a thread, a future or a callback.
//!
//! Main types: `Watcher` (the handle that reads and stops a watch) and `Source` (what differs between the two APIs).
//!
//! Start reading at `Watcher::next`. `keys.rs` and `kv.rs` have the tasks, and `cluster/watch/inbox.rs` decides what a
//! call returns. A watcher starts and stops through `lifecycle.rs`, and `push.rs` delivers its events to a callback.
//! `client/idle_watches.rs` lets a watch outlive its watcher, and pauses those that nobody reads.
//! Reconnects are in `v2/watch/follower.rs` and `v3/watch/keeper.rs`.

pub mod keys;
pub mod kv;
mod lifecycle;
mod push;

use std::pin::pin;
use std::sync::{Arc, OnceLock};
use std::time::{Duration, Instant};

use tokio_util::sync::DropGuard;

use self::lifecycle::Lifecycle;
use super::Client;
use super::call::{Call, PendingCall};
use super::dispatcher::Dispatcher;
use crate::cluster::watch::inbox::{Contents, Inbox, PollContents};
use crate::cluster::watch::readers::Reader;
use crate::common::error::{Error, Result};
use crate::common::status::Status;
use crate::rt::callback::target::CallbackTarget;
use crate::rt::context::{Context, within};
use crate::rt::future::{BoxFuture, First, first};
use crate::rt::waiter::Waiter;
use crate::rt::{callback, clock};
use crate::types::value::{Claim, Receive, Value};

pub trait Source: Send + Sync + 'static {
    /// What one read returns: an event, or a batch of them.
    type Item: Send;

    /// The key that errors name.
    fn key(&self) -> Option<&str>;

    /// Whether the application has named no position, so that the watch must not wait for the first read.
    fn is_from_now(&self) -> bool;

    /// The inbox and task of a former watcher that this one continues.
    fn take_over(&self, _client: &Client) -> Option<(Arc<Inbox<Self::Item>>, DropGuard)> {
        None
    }

    /// Makes the task that fills the inbox.
    fn task(&self, dispatcher: Dispatcher, inbox: Arc<Inbox<Self::Item>>) -> BoxFuture<'static, ()>;

    fn into_value(claim: Claim<Self::Item>) -> Value;

    /// Calls `Contents::take`, and records how far the application has read.
    fn take(&self, contents: &mut Contents<Self::Item>, receive: Receive<'_, Self::Item>) -> Result<()>;

    /// A reader has come or gone, or the watch has begun without one.
    fn on_reader_change(&self, _lifecycle: &Lifecycle, _inbox: &Arc<Inbox<Self::Item>>) {}

    /// The application has ended the watcher. Its task runs until `_task` is dropped.
    fn on_end(&self, _client: &Client, _inbox: &Arc<Inbox<Self::Item>>, _task: DropGuard) {}

    fn after_callback(&self) {}
}

pub struct Watcher<S: Source> {
    lifecycle: Lifecycle,
    source: S,
    /// Set when the watch begins.
    inbox: OnceLock<Arc<Inbox<S::Item>>>,
}

impl<S: Source> Watcher<S> {
    fn of(lifecycle: Lifecycle, source: S) -> Watcher<S> {
        let watcher = Watcher { lifecycle, source, inbox: OnceLock::new() };
        if watcher.source.is_from_now() {
            // The first read tries again, and reports why no thread can start.
            drop(watcher.start_task());
            watcher.on_reader_change();
        }
        watcher
    }

    fn inbox(&self) -> &Arc<Inbox<S::Item>> {
        self.inbox.get_or_init(|| {
            let (client, mut running) = (&self.lifecycle.client, self.lifecycle.task.lock());
            let taken = if self.lifecycle.is_stopped() { None } else { self.source.take_over(client) };
            let Some((inbox, task)) = taken else { return Arc::new(Inbox::new(client.cluster.config.waits_for_ready)) };
            *running = Some(task);
            inbox
        })
    }

    /// Waits for the next item, and passes it to `receive`. After an error that is not final, the next call resumes at
    /// the same position.
    pub fn next(self: &Arc<Self>, context: Option<&Context>, receive: Receive<'_, S::Item>) -> Result<()> {
        // A call that may not block must not take the item of a ready future.
        callback::check_may_block()?;
        let _entered = self.lifecycle.enter();
        let _reader = self.enter(Reader::Thread, context)?;
        Waiter::block(|waiter| self.wait(waiter, context, &Contents::poll))?;
        self.take(receive)
    }

    /// Like `next` if an item is there. Otherwise it fails at once, and leaves a failure of the watch to `next`.
    pub fn try_next(self: &Arc<Self>, context: Option<&Context>, receive: Receive<'_, S::Item>) -> Result<()> {
        let _entered = self.lifecycle.enter();
        let _reader = self.enter(Reader::Thread, context)?;
        self.start_task()?;
        if self.inbox().lock().is_empty() {
            return Err(Error::new(Status::NotReady, "the watcher has no event yet"));
        }
        self.take(receive)
    }

    /// Like `next`, but the result is a claim: the item stays in the inbox until the result is taken.
    pub fn start_next(self: Arc<Self>, context: Option<&Context>) -> Result<PendingCall> {
        let pending = PendingCall::new(Context::for_call(context, None), false);
        let _starting = pending.result.clone();
        let reader = self.enter(Reader::future(&pending.context, &pending.result), Some(&pending.context))?;
        let call = reader.call;
        let claim = move |contents: &mut Contents<S::Item>| contents.claim(call);
        // Otherwise each item of a backlog would cost two switches between threads.
        if let Some(result) = self.begin_wait(Some(&pending.context), &claim)? {
            drop(reader);
            pending.result.complete(result.map(|()| self.claimed(call)));
            return Ok(pending);
        }
        let client = self.lifecycle.client.clone();
        let wait = move |context: Option<Context>| async move {
            let _reader = reader;
            self.wait(Waiter::Task, context.as_ref(), &claim).await?;
            Ok(self.claimed(call))
        };
        client.start(Call::wait(wait), &pending)?;
        Ok(pending)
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
        let known_failures = self.inbox().lock().known_failures();
        let _counted = ReadyGuard::new(self);
        self.wait(waiter, context, &|contents| contents.poll_created(known_failures)).await
    }

    /// Starts calling `callback` for each error, and with Ok for each item, which it gets from `take`. No other reader
    /// is admitted afterwards.
    pub fn start(self: &Arc<Self>, target: CallbackTarget, callback: impl push::Callback + 'static) -> Result<()> {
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

    /// Passes the oldest item to `receive`. If that fails, the next read gets the item again.
    pub fn take(&self, receive: Receive<'_, S::Item>) -> Result<()> {
        self.inbox().read(|contents| self.source.take(contents, receive))
    }

    /// Ends the watcher without waiting for anything.
    pub fn end(&self) {
        if let Some(task) = self.lifecycle.end() {
            self.source.on_end(&self.lifecycle.client, self.inbox(), task);
        }
    }

    /// Ends the watcher, and waits for its reader.
    pub fn stop(&self, timeout: Option<Duration>) -> Result<()> {
        self.end();
        self.lifecycle.wait_for_readers(timeout)
    }

    fn claimed(self: Arc<Self>, call: u64) -> Value {
        let claim = ClaimGuard { watcher: self, call: Some(call) };
        S::into_value(Box::new(move |receive| claim.take(receive)))
    }

    fn enter(self: &Arc<Self>, reader: Reader, context: Option<&Context>) -> Result<ReadGuard<S>> {
        self.ensure_active(context, None)?;
        // Checked again under the lock, because the inbox of a stopped watcher may be its successor's.
        let call = self.inbox().read(|contents| self.ensure_running().and_then(|()| contents.enter(reader)))?;
        self.on_reader_change();
        Ok(ReadGuard { watcher: self.clone(), call })
    }

    fn on_reader_change(&self) {
        self.source.on_reader_change(&self.lifecycle, self.inbox());
    }

    /// Starts the watch, and waits until `poll` has a result.
    async fn wait(&self, waiter: Waiter, context: Option<&Context>, poll: PollContents<'_, S::Item>) -> Result<()> {
        if let Some(result) = self.begin_wait(context, poll)? {
            return result;
        }
        let started = Some(clock::now());
        let (interrupted, polled) = (pin!(self.lifecycle.interrupted(context)), pin!(self.inbox().wait(poll)));
        match waiter.until(first(interrupted, polled), context.and_then(Context::deadline)).await {
            Some(First::Right(result)) => result,
            Some(First::Left(())) | None => {
                self.ensure_active(context, started)?;
                Err(self.context_error(Status::DeadlineExceeded, None, started))
            }
        }
    }

    /// Starts the watch, and polls once. An ended context takes precedence over an item, which stays for the next call.
    fn begin_wait(&self, context: Option<&Context>, poll: PollContents<'_, S::Item>) -> Result<Option<Result<()>>> {
        self.ensure_active(context, None)?;
        self.start_task()?;
        Ok(self.inbox().read(poll))
    }

    /// Fails if the context, the client or the watcher has ended.
    fn ensure_active(&self, context: Option<&Context>, waiting_since: Option<Instant>) -> Result<()> {
        match context.map_or(Status::Ok, Context::status) {
            Status::Ok => self.ensure_open(),
            status => Err(self.context_error(status, context, waiting_since)),
        }
    }

    fn ensure_open(&self) -> Result<()> {
        if let Some(error) = self.inbox().lock().final_error() {
            return Err(error.clone());
        }
        self.ensure_running()
    }

    fn ensure_running(&self) -> Result<()> {
        self.lifecycle.client.ensure_open()?;
        if self.lifecycle.is_stopped() {
            let of_key = self.source.key().map(|key| format!(" of {key}")).unwrap_or_default();
            return Err(Error::new(Status::Closed, format!("the watcher{of_key} was stopped")));
        }
        Ok(())
    }

    fn context_error(&self, status: Status, context: Option<&Context>, waiting_since: Option<Instant>) -> Error {
        let loss = context.filter(|_| status == Status::LeaseLost).and_then(Context::loss);
        let cause = loss.map(|loss| format!("{}, so ", loss.cause())).unwrap_or_default();
        let what = match status {
            Status::DeadlineExceeded => "the deadline passed",
            Status::Canceled => "the context was cancelled",
            _ => "the lock or session of the context was lost",
        };
        let ms = waiting_since.map_or(0, |since| clock::since(since).as_millis());
        let awaited = self.source.key().map_or_else(|| "a watch".to_owned(), |key| format!("an event of {key}"));
        Error::new(status, format!("{cause}{what} after {ms} ms of waiting for {awaited}"))
    }

    fn start_task(&self) -> Result<()> {
        let inbox = self.inbox();
        self.lifecycle.start_task(&|dispatcher| {
            let (task, inbox) = (self.source.task(dispatcher, inbox.clone()), inbox.clone());
            (task, Box::new(move |error| inbox.fill(|contents| contents.fail(error, true))))
        })
    }
}

/// Lets the next reader in when it is dropped.
struct ReadGuard<S: Source> {
    watcher: Arc<Watcher<S>>,
    call: u64,
}

impl<S: Source> Drop for ReadGuard<S> {
    fn drop(&mut self) {
        self.watcher.inbox().lock().leave(self.call);
        self.watcher.on_reader_change();
    }
}

/// Counts a call of `ready` while it lasts, so that the task reports an outage to it.
struct ReadyGuard<'a, S: Source>(&'a Watcher<S>);

impl<S: Source> ReadyGuard<'_, S> {
    fn new(watcher: &Watcher<S>) -> ReadyGuard<'_, S> {
        watcher.inbox().read(|contents| {
            contents.ready_calls += 1;
            contents.resume();
        });
        ReadyGuard(watcher)
    }
}

impl<S: Source> Drop for ReadyGuard<'_, S> {
    fn drop(&mut self) {
        self.0.inbox().lock().ready_calls -= 1;
        self.0.on_reader_change();
    }
}

/// Leaves the item to the next call when it is dropped. `call` is None once the claim is used.
struct ClaimGuard<S: Source> {
    watcher: Arc<Watcher<S>>,
    call: Option<u64>,
}

impl<S: Source> ClaimGuard<S> {
    fn take(mut self, receive: Receive<'_, S::Item>) -> Result<()> {
        self.watcher.inbox().read(|contents| match self.call.take().is_some_and(|call| contents.end_claim(call)) {
            true => self.watcher.source.take(contents, receive),
            false => Err(Error::new(Status::AlreadyTaken, "a later call on the watcher gets the result of this one")),
        })
    }
}

impl<S: Source> Drop for ClaimGuard<S> {
    /// Wakes the readers also after a `take`, which leaves the item if it fails.
    fn drop(&mut self) {
        self.watcher.inbox().fill(|contents| _ = self.call.map(|call| contents.end_claim(call)));
    }
}
