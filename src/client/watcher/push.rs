//! Delivers a watcher's events to a callback, one at a time, on the application's queue or the callback thread. An
//! event stays queued until it is delivered, so a slow callback applies backpressure to the watch.

use std::future::poll_fn;
use std::pin::pin;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::task::Poll;
use std::time::{Duration, Instant};

use tokio::sync::oneshot;

use super::{ReadGuard, Watcher};
use crate::common::error::{Error, Result};
use crate::common::status::Status;
use crate::rt::callback::target::CallbackTarget;
use crate::rt::callback::task::{CallbackTask, next_step};
use crate::rt::callback::thread::Reservation;
use crate::rt::clock;
use crate::types::response::Response;

/// Returns the event if there was no memory for it. The event is then delivered again.
pub trait Callback: FnMut(Result<Response>) -> Option<Response> + Send {}

impl<F: FnMut(Result<Response>) -> Option<Response> + Send> Callback for F {}

impl Watcher {
    /// Starts delivering events to `callback`. `next` can no longer be used afterwards.
    pub fn start(self: &Arc<Watcher>, target: CallbackTarget, callback: impl Callback + 'static) -> Result<()> {
        // Either `close` waits for this call, or the call sees the close.
        let _running = self.client.enter()?;
        self.ensure_active(None, Instant::now())?;
        let reader = ReadGuard::enter(&self.is_being_read)?;
        let reserved = target.reserve()?;
        self.start_task()?;
        reader.hold_forever();
        let delivery = deliver(self.clone(), target.clone(), reserved, callback);
        // Not wrapped in an async block, which would store the future twice.
        CallbackTask::begin(target, self.client.shared_poison().guard(delivery));
        Ok(())
    }

    /// The error that explains why the watch has ended. None if the application ended it.
    fn final_error(&self) -> Option<Result<Response>> {
        if self.is_ended.load(Ordering::Acquire) {
            return None;
        }
        let unexpected_end = || Error::new(Status::Internal, format!("the watch of {} has ended by itself", self.key));
        let reason = self.client.ensure_open().and_then(|()| self.client.poison().check());
        Some(Err(reason.err().unwrap_or_else(unexpected_end)))
    }

    fn run_callback(&self, event: Option<Result<Response>>, callback: &mut impl Callback) -> AfterCallback {
        // Entered before the check, so that `stop` either waits for this callback or prevents it.
        let _reading = self.reading.enter();
        let is_last = event.is_none() || self.stopped.is_cancelled();
        let event = if is_last { self.final_error() } else { event };
        let mut returned = None;
        if let Some(event) = event {
            let _calling = self.enter_callback();
            returned = callback(event);
        }
        match returned {
            _ if is_last => AfterCallback::Stop,
            None => AfterCallback::Next,
            Some(event) => {
                self.put_back(event);
                AfterCallback::Retry
            }
        }
    }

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

async fn deliver(
    watcher: Arc<Watcher>,
    target: CallbackTarget,
    _reserved: Option<Reservation>,
    mut callback: impl Callback,
) {
    let _guard = StopOnDrop(watcher.clone());
    loop {
        let event = {
            // Polled side by side, because nested futures are larger and thousands of idle watches wait here.
            let mut event = pin!(watcher.events.take());
            let (mut stopped, mut gone) = (pin!(watcher.stopped.cancelled()), pin!(target.queue_freed()));
            poll_fn(|waker| match event.as_mut().poll(waker) {
                Poll::Ready(event) => Poll::Ready(event),
                Poll::Pending if stopped.as_mut().poll(waker).is_ready() => Poll::Ready(None),
                // A target that is gone cannot run further steps.
                Poll::Pending => gone.as_mut().poll(waker).map(|()| None),
            })
            .await
        };
        match watcher.run_callback(event, &mut callback) {
            AfterCallback::Next => next_step().await,
            // Boxed, so that this rare path does not enlarge the task.
            AfterCallback::Retry => Box::pin(watcher.pause()).await,
            AfterCallback::Stop => return,
        }
    }
}

/// Stops the watch when delivery ends, even if the task is dropped early.
struct StopOnDrop(Arc<Watcher>);

impl Drop for StopOnDrop {
    fn drop(&mut self) {
        self.0.stopped.cancel();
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
