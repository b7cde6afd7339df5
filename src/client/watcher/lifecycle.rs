//! Starts the task of a watcher, and stops the watcher while calls or callbacks may be running.

use std::pin::pin;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use tokio_util::sync::{CancellationToken, DropGuard};

use crate::client::Client;
use crate::client::dispatcher::Dispatcher;
use crate::common::error::{Error, Result};
use crate::common::mutex::Mutex;
use crate::common::status::Status;
use crate::rt::context::Context;
use crate::rt::future::{BoxFuture, first};
use crate::rt::wait_group::{WaitGroup, WaitGuard};
use crate::rt::{callback, clock};

pub struct Lifecycle {
    pub client: Arc<Client>,
    /// Cancelled when the watcher is stopped or freed, or the client is closed.
    pub(super) stopped: CancellationToken,
    /// Ends the task when it is dropped. None before the watch begins, and after the end.
    pub(super) task: Mutex<Option<DropGuard>>,
    /// Set if the application ended this watcher itself, rather than by closing the client.
    is_ended: AtomicBool,
    /// The calls and callbacks that `stop` waits for.
    pub(super) reading: WaitGroup,
    /// The thread that is inside a callback of this watcher.
    callback_thread: Mutex<Option<usize>>,
}

/// Gives the reader the reason for which the task has ended, unless it was stopped: the reader sees that by itself.
type OnEnd = Box<dyn Fn(Error) + Send>;

struct RunOnDrop<F: Fn()>(F);

impl<F: Fn()> Drop for RunOnDrop<F> {
    fn drop(&mut self) {
        self.0();
    }
}

fn ended_by_itself() -> Error {
    Error::new(Status::Internal, "the watch has ended by itself")
}

impl Lifecycle {
    pub fn new(client: Arc<Client>) -> Result<Lifecycle> {
        client.ensure_open()?;
        Ok(Lifecycle {
            stopped: client.cluster().closed.token().child_token(),
            client,
            task: Mutex::default(),
            is_ended: AtomicBool::new(false),
            reading: WaitGroup::default(),
            callback_thread: Mutex::default(),
        })
    }

    /// Registers a blocking call, for which `stop` and the client's `close` wait.
    pub fn enter(&self) -> [WaitGuard<'_>; 2] {
        [self.client.running().enter(), self.reading.enter()]
    }

    pub fn is_stopped(&self) -> bool {
        self.stopped.is_cancelled()
    }

    /// Completes when the watcher is stopped or the context is cancelled.
    pub async fn interrupted(&self, context: Option<&Context>) {
        let stopped = pin!(self.stopped.cancelled());
        match context {
            Some(context) => _ = first(stopped, pin!(context.cancelled())).await,
            None => stopped.await,
        }
    }

    /// Starts the task, unless it runs. If that fails, the next read tries again.
    pub fn start_task(&self, make_task: &dyn Fn(Dispatcher) -> (BoxFuture<'static, ()>, OnEnd)) -> Result<()> {
        let mut running = self.task.lock();
        if running.is_some() || self.is_stopped() {
            return Ok(());
        }
        let task_token = self.client.cluster().closed.token().child_token();
        self.client.spawn(|pool| {
            let (task, on_end) = make_task(self.client.background_dispatcher(pool));
            let (token, poison) = (task_token.clone(), self.client.shared_poison());
            let on_end = RunOnDrop(move || {
                if !token.is_cancelled() {
                    on_end(poison.check().err().unwrap_or_else(ended_by_itself));
                }
            });
            let (stopped, poison) = (task_token.clone(), self.client.shared_poison());
            async move {
                // Dropped after a panic is recorded, so that the woken reader sees the panic.
                let _on_end = on_end;
                first(pin!(stopped.cancelled()), pin!(poison.guard(task))).await;
            }
        })?;
        *running = Some(task_token.drop_guard());
        Ok(())
    }

    /// The error that explains why the watch has ended. None if the application ended it.
    pub(super) fn final_error(&self) -> Option<Error> {
        if self.is_ended.load(Ordering::Acquire) {
            return None;
        }
        let reason = self.client.ensure_open().and_then(|()| self.client.poison().check());
        Some(reason.err().unwrap_or_else(ended_by_itself))
    }

    /// Ends the watcher for the application, and wakes its reader. The task ends when the result is dropped.
    pub(super) fn end(&self) -> Option<DropGuard> {
        self.is_ended.store(true, Ordering::Release);
        self.interrupt()
    }

    /// Like `end`, where the application has not asked for it.
    pub(super) fn interrupt(&self) -> Option<DropGuard> {
        self.stopped.cancel();
        self.task.lock().take()
    }

    /// Waits until a blocked `next` or a running callback has returned, unless it is called from that callback.
    pub(super) fn wait_for_readers(&self, timeout: Option<Duration>) -> Result<()> {
        if self.is_in_callback() {
            return Ok(());
        }
        let now = clock::now();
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

    /// Whether this thread is inside the watcher's callback.
    pub fn is_in_callback(&self) -> bool {
        *self.callback_thread.lock() == Some(callback::thread_id())
    }

    /// Marks this thread as inside the watcher's callback until the guard is dropped.
    pub(super) fn enter_callback(&self) -> CallbackGuard<'_> {
        self.set_callback_thread(Some(callback::thread_id()));
        CallbackGuard(self)
    }

    fn set_callback_thread(&self, thread: Option<usize>) {
        *self.callback_thread.lock() = thread;
    }
}

pub(super) struct CallbackGuard<'a>(&'a Lifecycle);

impl Drop for CallbackGuard<'_> {
    fn drop(&mut self) {
        self.0.set_callback_thread(None);
    }
}

impl Drop for Lifecycle {
    fn drop(&mut self) {
        self.end();
    }
}
