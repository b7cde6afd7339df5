//! Blocks the calling thread on a future without a runtime. Only for futures that need nothing but a waker, such as a
//! cancellation or an event from another thread.

use std::pin::{Pin, pin};
use std::sync::Arc;
use std::task::{Context, Poll, Wake, Waker};
use std::time::Instant;

use super::sync::{Condvar, Mutex};
use super::waiting::wait_while;
use crate::common::simulation;

/// Replaces `std::thread::park`, whose state is already destroyed in an exit handler or the destructor of a C++ global.
struct Parker {
    is_woken: Mutex<bool>,
    woken: Condvar,
}

impl Wake for Parker {
    fn wake(self: Arc<Self>) {
        *self.is_woken.lock() = true;
        self.woken.notify_one();
    }
}

impl Parker {
    /// Waits for a wakeup. Returns false if `until` is reached first.
    fn wait(&self, until: Option<Instant>) -> bool {
        let is_woken = self.is_woken.lock();
        let mut is_woken = wait_while(&self.woken, &self.is_woken, is_woken, until, |is_woken| !*is_woken);
        std::mem::take(&mut *is_woken)
    }
}

/// Returns the future's output, or `None` if `until` is reached first. Without `until`, waits indefinitely.
pub fn wait_until<F: Future>(future: F, until: Option<Instant>) -> Option<F::Output> {
    let mut future = pin!(future);
    if let Some(simulation) = simulation::current() {
        let mut output = None;
        simulation.block(&mut |context| future.as_mut().poll(context).map(|result| output = Some(result)), until);
        return output;
    }
    let parker = Arc::new(Parker { is_woken: Mutex::new(true), woken: Condvar::new() });
    let waker = Waker::from(parker.clone());
    while parker.wait(until) {
        if let Poll::Ready(result) = future.as_mut().poll(&mut Context::from_waker(&waker)) {
            return Some(result);
        }
    }
    None
}

/// Returns the future's output if it is ready. Unlike `wait_until`, it allocates nothing.
pub fn poll_once<F: Future>(future: Pin<&mut F>) -> Option<F::Output> {
    match future.poll(&mut Context::from_waker(Waker::noop())) {
        Poll::Ready(output) => Some(output),
        Poll::Pending => None,
    }
}

#[cfg(test)]
mod tests {
    use std::thread;
    use std::time::Duration;

    use super::*;

    #[test]
    fn a_result_that_is_there_needs_no_time() {
        assert_eq!(wait_until(std::future::ready(7), Some(Instant::now())), Some(7));
    }

    #[test]
    fn another_thread_wakes_it() {
        let (sender, receiver) = tokio::sync::oneshot::channel();
        let other = thread::spawn(move || sender.send(7));
        assert_eq!(wait_until(receiver, None), Some(Ok(7)));
        assert_eq!(other.join().expect("no panic"), Ok(()));
    }

    #[test]
    fn the_time_ends_it() {
        let until = Instant::now() + Duration::from_millis(5);
        assert_eq!(wait_until(std::future::pending::<()>(), Some(until)), None);
        assert!(Instant::now() >= until);
    }
}
