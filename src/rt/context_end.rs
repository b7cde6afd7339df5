//! Tells the application that a context has ended: by a blocking wait, or by a callback. A context belongs to no
//! client, so one thread serves the deadlines of the whole process. It runs only while an alarm is set.

use std::collections::BTreeMap;
use std::sync::{Arc, Condvar, PoisonError};
use std::task::{Wake, Waker};
use std::time::Instant;
use std::{fmt, mem, task};

use super::callback::queue::{Job, PollTimeout};
use super::callback::target::{CallbackTarget, HostQueue};
use super::callback::task::Executor;
use super::callback::thread::{CallbackThread, Reservation};
use super::context::Context;
use super::{callback, clock, park, thread};
use crate::common::error::{Error, Result};
use crate::common::mutex::Mutex;
use crate::common::status::Status;
use crate::ffi::process::PerProcess;

/// Contexts belong to no client, so all of them share one callback thread.
static CALLBACKS: PerProcess<SharedThread> = PerProcess::new();

struct SharedThread(Arc<CallbackThread>);

impl Default for SharedThread {
    fn default() -> SharedThread {
        SharedThread(CallbackThread::transient())
    }
}

/// The callbacks that were registered on one context while it was active.
#[derive(Default)]
pub struct Listeners(Mutex<Vec<Arc<Listener>>>);

/// One callback, until it is queued or discarded.
#[derive(Default)]
struct Listener(Mutex<Option<Delivery>>);

struct Delivery {
    job: Job,
    target: CallbackTarget,
    _thread: Option<Reservation>,
}

/// Returns when the context has ended, or `NotReady` after the timeout.
pub fn wait(context: &Context, timeout: PollTimeout) -> Result<()> {
    if !has_ended(context)? && !matches!(timeout, PollTimeout::Zero) {
        callback::check_may_block()?;
        let until = if let PollTimeout::Until(until) = timeout { Some(until) } else { None };
        while !has_ended(context)? && until.is_none_or(|until| clock::now() < until) {
            let next_check = context.check_ownerships().map(|pause| clock::now() + pause);
            park::wait_until(context.cancelled(), [until, context.deadline(), next_check].into_iter().flatten().min());
        }
    }
    if has_ended(context)? { Ok(()) } else { Err(Error::new(Status::NotReady, "the context has not ended")) }
}

/// Calls `callback` with the reason when the context ends: on `queue`, or else on the shared thread.
pub fn listen(context: &Context, queue: Option<Arc<HostQueue>>, callback: Box<dyn FnOnce(Error) + Send>) -> Result<()> {
    let is_active = !has_ended(context)?;
    let target = CallbackTarget::new(queue, CALLBACKS.get().0.clone());
    let thread = target.reserve()?;

    let listener = Arc::<Listener>::default();
    let waker = Waker::from(listener.clone());
    let deadline = context.deadline().filter(|_| is_active);
    let alarm = deadline.map(|deadline| Alarm::set(deadline, waker.clone())).transpose()?;
    let (watched, ended) = (context.clone(), context.clone());
    let mut cancelled = Box::pin(async move { watched.cancelled().await });
    // One poll registers the waker.
    let _ = cancelled.as_mut().poll(&mut task::Context::from_waker(&waker));

    let job = Box::new(move || {
        drop((cancelled, alarm));
        callback(reason(ended.status()));
    });
    *listener.0.lock() = Some(Delivery { job, target, _thread: thread });
    // A wakeup before this point found nothing to deliver.
    match context.status() {
        Status::Ok => context.listeners_or_default().0.lock().push(listener),
        _ => listener.wake(),
    }
    Ok(())
}

/// Drops the callbacks of a context that the application frees, unless it has ended.
pub fn discard_listeners(context: &Context) {
    let Some(listeners) = context.listeners().filter(|_| context.status() == Status::Ok) else { return };
    let listeners = mem::take(&mut *listeners.0.lock());
    // Take all of them first, because dropping one runs application code, which may cancel a parent.
    let deliveries: Vec<Delivery> = listeners.iter().filter_map(|listener| listener.take()).collect();
    drop(deliveries);
}

impl Listener {
    fn take(&self) -> Option<Delivery> {
        self.0.lock().take()
    }
}

/// A cancellation wakes while it holds locks of the context tree. So only the job may read or drop a context.
impl Wake for Listener {
    fn wake(self: Arc<Self>) {
        if let Some(delivery) = self.take() {
            delivery.target.push(delivery.job);
        }
    }
}

impl fmt::Debug for Listeners {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str("Listeners")
    }
}

fn has_ended(context: &Context) -> Result<bool> {
    match context.status() {
        Status::Forked => Err(reason(Status::Forked)),
        status => Ok(status != Status::Ok),
    }
}

fn reason(status: Status) -> Error {
    Error::new(status, status.text().to_string_lossy())
}

static ALARMS: PerProcess<Alarms> = PerProcess::new();

/// The time of an alarm, and a number that tells alarms of the same time apart.
type Key = (Instant, u64);

#[derive(Default)]
struct Alarms {
    state: Mutex<State>,
    changed: Condvar,
}

#[derive(Default)]
struct State {
    wakers: BTreeMap<Key, Waker>,
    last_number: u64,
    has_thread: bool,
}

/// Wakes a waker at a given time, unless it is dropped first.
pub struct Alarm(Key);

impl Alarm {
    pub fn set(at: Instant, waker: Waker) -> Result<Alarm> {
        let alarms = ALARMS.get();
        let mut state = alarms.state.lock();
        if !state.has_thread {
            thread::spawn("etcd-deadlines", || alarms.run()).map_err(|error| {
                Error::new(Status::Internal, format!("cannot start the thread that waits for deadlines: {error}"))
            })?;
            state.has_thread = true;
        }
        state.last_number += 1;
        let key = (at, state.last_number);
        state.wakers.insert(key, waker);
        if state.earliest() == Some(key) {
            alarms.changed.notify_one();
        }
        Ok(Alarm(key))
    }
}

impl Drop for Alarm {
    fn drop(&mut self) {
        let alarms = ALARMS.get();
        let mut state = alarms.state.lock();
        if state.wakers.remove(&self.0).is_some() && state.wakers.is_empty() {
            alarms.changed.notify_one();
        }
    }
}

impl Alarms {
    fn run(&self) {
        let mut state = self.state.lock();
        while let Some(key) = state.earliest() {
            let remaining = key.0.saturating_duration_since(clock::now());
            if !remaining.is_zero() {
                state = self.changed.wait_timeout(state, remaining).unwrap_or_else(PoisonError::into_inner).0;
            } else if let Some(waker) = state.wakers.remove(&key) {
                drop(state);
                waker.wake();
                state = self.state.lock();
            }
        }
        state.has_thread = false;
    }
}

impl State {
    fn earliest(&self) -> Option<Key> {
        self.wakers.first_key_value().map(|(key, _)| *key)
    }
}
