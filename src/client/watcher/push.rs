//! Delivers a watcher's events to a callback, one at a time, on the application's queue or the callback thread. An
//! event stays queued until it is delivered, so a slow callback applies backpressure to the watch.

use std::future::poll_fn;
use std::pin::pin;
use std::sync::Arc;
use std::task::Poll;
use std::time::Duration;

use tokio::sync::oneshot;

use super::lifecycle::Lifecycle;
use super::{Source, Watcher};
use crate::cluster::watch::inbox::Contents;
use crate::common::error::Result;
use crate::common::status::Status;
use crate::rt::callback::target::CallbackTarget;
use crate::rt::callback::task::{CallbackTask, next_step};
use crate::rt::callback::thread::Reservation;
use crate::rt::clock;

/// Returns the status of the error, if it has failed to take an item. A panic ends the watch. After any other failure
/// the item is delivered again.
pub trait Callback: FnMut(Result<()>) -> Option<Status> + Send {}

impl<F: FnMut(Result<()>) -> Option<Status> + Send> Callback for F {}

/// Starts delivering the watcher's events to `callback`.
pub fn begin<S: Source>(
    watcher: Arc<Watcher<S>>,
    target: CallbackTarget,
    reserved: Option<Reservation>,
    callback: impl Callback + 'static,
) {
    let poison = watcher.lifecycle.client.shared_poison();
    let delivery = deliver(StopOnDrop(watcher), target.clone(), reserved, callback);
    // Not wrapped in an async block, which would store the future twice.
    CallbackTask::begin(target, poison.guard(delivery));
}

fn run_callback<S: Source>(
    watcher: &Watcher<S>,
    event: Option<Result<()>>,
    callback: &mut impl Callback,
) -> AfterCallback {
    let lifecycle = &watcher.lifecycle;
    // Entered before the check, so that `stop` either waits for this callback or prevents it.
    let _reading = lifecycle.reading.enter();
    let is_last = event.is_none() || lifecycle.is_stopped();
    let event = if is_last { lifecycle.final_error().map(Err) } else { event };
    let failure = event.and_then(|event| {
        let _calling = lifecycle.enter_callback();
        callback(event)
    });
    watcher.source.after_callback();
    if is_last || failure == Some(Status::Panic) || watcher.inbox().lock().final_error().is_some() {
        return AfterCallback::Stop;
    }
    if failure.is_some() { AfterCallback::Retry } else { AfterCallback::Next }
}

impl Lifecycle {
    /// Waits before a retry. The timer runs on the background thread, because the application's thread must not block.
    async fn pause(&self) {
        let (sender, receiver) = oneshot::channel::<()>();
        let spawned = self.client.spawn(|_| async move {
            clock::sleep(NO_MEMORY_DELAY).await;
            drop(sender);
        });
        if spawned.is_ok() {
            let _ = receiver.await;
        }
    }
}

/// What to do after a callback has returned.
enum AfterCallback {
    Next,
    /// There was no memory for the event.
    Retry,
    Stop,
}

/// The delay after an allocation failure. An immediate retry would fail too.
const NO_MEMORY_DELAY: Duration = Duration::from_secs(1);

async fn deliver<S: Source>(
    stop_on_drop: StopOnDrop<S>,
    target: CallbackTarget,
    _reserved: Option<Reservation>,
    mut callback: impl Callback,
) {
    // A local is dropped before the callback, so the watch has ended when the application hears of that.
    let guard = stop_on_drop;
    let watcher = &*guard.0;
    loop {
        let event = {
            // Polled side by side, because nested futures are larger and thousands of idle watches wait here.
            let mut event = pin!(watcher.inbox().wait(&Contents::poll));
            let (mut stopped, mut gone) = (pin!(watcher.lifecycle.stopped.cancelled()), pin!(target.queue_freed()));
            poll_fn(|waker| match event.as_mut().poll(waker) {
                Poll::Ready(event) => Poll::Ready(Some(event)),
                Poll::Pending if stopped.as_mut().poll(waker).is_ready() => Poll::Ready(None),
                // A target that is gone cannot run further steps.
                Poll::Pending => gone.as_mut().poll(waker).map(|()| None),
            })
            .await
        };
        match run_callback(watcher, event, &mut callback) {
            AfterCallback::Next => next_step().await,
            // Boxed, so that this rare path does not enlarge the task.
            AfterCallback::Retry => Box::pin(watcher.lifecycle.pause()).await,
            AfterCallback::Stop => return,
        }
    }
}

/// Stops the watch when delivery ends, even if the task is dropped early.
struct StopOnDrop<S: Source>(Arc<Watcher<S>>);

impl<S: Source> Drop for StopOnDrop<S> {
    fn drop(&mut self) {
        self.0.lifecycle.interrupt();
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::client::Client;
    use crate::cluster::config::Config;

    #[test]
    fn a_second_close_waits_for_the_callback_too() {
        let client = Arc::new(Client::new(Config::default()).expect("a client"));
        let (sender, receiver) = std::sync::mpsc::channel::<()>();
        client.callbacks().push(Box::new(move || receiver.recv().unwrap_or_default()));
        assert!(client.close(Some(std::time::Duration::from_millis(100))).is_err());
        assert!(client.close(Some(std::time::Duration::from_millis(100))).is_err(), "the callback still runs");
        drop(sender);
    }
}
