//! The tokio runtime of a lane whose calls use reqwest. The lane works as without it, except that the runtime does the
//! waiting, and runs reqwest's tasks meanwhile. So a first call can begin on reqwest, and go on over a gRPC connection
//! that all lanes share.

use std::os::fd::{AsRawFd, RawFd};
use std::pin::Pin;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::task::{Context, Poll};
use std::time::Instant;

use socket2::Socket;
use tokio::io::Interest;
use tokio::io::unix::AsyncFd;
use tokio::runtime::Builder;
use tokio::time::Sleep;

use super::admission::SLOW_AFTER;
use super::wakeup::Wakeup;
use crate::ffi::{poll, sigpipe};
use crate::rt::poll_set::RuntimeUsers;
use crate::rt::turn::turn;
use crate::rt::{clock, poll_set};

pub struct Runtime {
    wait: Wait,
    pub users: Arc<RuntimeUsers>,
    /// None only while it is dropped.
    tokio: Option<tokio::runtime::Runtime>,
}

/// What the lane itself waits for.
pub struct Wait {
    wakeup: AsyncFd<Arc<Wakeup>>,
    /// It is kept, because moving a timer to a later time costs no system call.
    timer: Pin<Box<Sleep>>,
    sockets: Vec<AsyncFd<Arc<Socket>>>,
}

impl Runtime {
    /// Returns None if the process is out of descriptors.
    #[cold]
    #[expect(clippy::disallowed_methods, reason = "the timers of `rt::clock` rest on this one")]
    pub fn new(wakeup: Arc<Wakeup>, now: Instant) -> Option<Box<Runtime>> {
        let tokio = Builder::new_current_thread().enable_io().enable_time().max_io_events_per_tick(64).build().ok()?;
        let entered = tokio.enter();
        let wakeup = poll::register(wakeup, Interest::READABLE)?;
        let wait = Wait { wakeup, timer: Box::pin(tokio::time::sleep_until(now.into())), sockets: Vec::new() };
        drop(entered);
        Some(Box::new(Runtime { wait, users: Arc::default(), tokio: Some(tokio) }))
    }

    pub fn has_connections(&self) -> bool {
        Arc::strong_count(&self.users) > 1
    }

    /// Runs iterations of the lane until one is ready.
    pub fn block_on(&mut self, iterate: &mut dyn FnMut(&mut Context<'_>, &mut Wait) -> Poll<()>) {
        let Runtime { wait, users, tokio: Some(tokio) } = self else { return };
        let running = async {
            if poll_set::with(|set| !set.tasks.is_empty()).unwrap_or(false) {
                // A response that has arrived for a suspended task must win over its timeout.
                turn().await;
            }
            std::future::poll_fn(|context| iterate(context, wait)).await;
            if users.was_any_dropped.swap(false, Ordering::Relaxed) {
                // It is reqwest's task that closes the socket, and the next call may be long in coming.
                turn().await;
            }
        };
        sigpipe::suppressed(|| tokio.block_on(running));
    }
}

impl Drop for Runtime {
    /// Unlike a plain drop, this does not panic inside another runtime.
    fn drop(&mut self) {
        self.tokio.take().into_iter().for_each(tokio::runtime::Runtime::shutdown_background);
    }
}

impl Wait {
    /// Has the runtime wake `context` at `until`, at a wakeup of the lane, or when one of its sockets is ready.
    pub fn begin(&mut self, context: &mut Context<'_>, mut until: Option<Instant>) {
        let mut is_ready = !self.wakeup.get_ref().begin_wait();
        if let Poll::Ready(Ok(mut raised)) = self.wakeup.poll_read_ready(context) {
            raised.clear_ready();
            self.wakeup.get_ref().end_wait(true);
            is_ready = true;
        }
        for (socket, interest) in poll_set::take_sockets() {
            let Some(socket) = poll::register(socket, interest) else {
                // The kernel has no room for it, so the lane looks at intervals.
                until = until.into_iter().chain([clock::now() + SLOW_AFTER]).min();
                continue;
            };
            is_ready |= interest.is_readable() && socket.poll_read_ready(context).is_ready();
            is_ready |= interest.is_writable() && socket.poll_write_ready(context).is_ready();
            self.sockets.push(socket);
        }
        if let Some(until) = until {
            self.timer.as_mut().reset(until.into());
            is_ready |= self.timer.as_mut().poll(context).is_ready();
        }
        if is_ready {
            context.waker().wake_by_ref();
        }
    }

    pub fn end(&mut self) {
        self.wakeup.get_ref().end_wait(false);
        self.sockets.clear();
    }
}

impl AsRawFd for Wakeup {
    fn as_raw_fd(&self) -> RawFd {
        self.descriptor()
    }
}
