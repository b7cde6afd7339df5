//! Tells the application that a context has ended: by a blocking wait, or by a callback.

use std::sync::Arc;
use std::task::{Wake, Waker};
use std::{fmt, mem, task};

use super::alarm::Alarm;
use super::callback::queue::{Job, PollTimeout};
use super::callback::target::{CallbackTarget, HostQueue};
use super::callback::task::Executor;
use super::callback::thread::{CallbackThread, Reservation};
use super::context::Context;
use super::{callback, clock, park};
use crate::common::error::{Error, Result};
use crate::common::mutex::{Mutex, MutexGuard};
use crate::common::status::Status;
use crate::ffi::per_process::PerProcess;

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
        while !has_ended(context)? && until.is_none_or(|until| clock::read() < until) {
            let next_check = context.check_holds().map(|pause| clock::read() + pause);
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
    *lock(&listener.0) = Some(Delivery { job, target, _thread: thread });
    // A wakeup before this point found nothing to deliver.
    match context.status() {
        Status::Ok => lock(&context.listeners_or_default().0).push(listener),
        _ => listener.wake(),
    }
    Ok(())
}

/// Drops the callbacks of a context that the application frees, unless it has ended.
pub fn discard_listeners(context: &Context) {
    let Some(listeners) = context.listeners().filter(|_| context.status() == Status::Ok) else { return };
    let listeners = mem::take(&mut *lock(&listeners.0));
    // Take all of them first, because dropping one runs application code, which may cancel a parent.
    let deliveries: Vec<Delivery> = listeners.iter().filter_map(|listener| listener.take()).collect();
    drop(deliveries);
}

impl Listener {
    fn take(&self) -> Option<Delivery> {
        lock(&self.0).take()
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

fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock()
}
