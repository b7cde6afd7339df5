//! The result of an asynchronous call. It is set once and taken once. Any number of threads can wait for it, and one
//! callback can be notified.

use std::sync::Arc;
use std::task::Wake;
use std::time::Instant;

use super::callback::deferred;
use super::sync::{Condvar, Mutex};
use super::waiting::wait_while;

/// Schedules the application's callback. Called with no lock held.
pub type Notifier = Box<dyn FnOnce() + Send>;

pub struct Completion<T> {
    state: Mutex<CompletionState<T>>,
    completed: Condvar,
}

struct CompletionState<T> {
    result: ResultState<T>,
    notifier: NotifierState,
    /// The number of waiting threads. Notifying when there are none would cost a system call per call.
    waiting: usize,
}

enum ResultState<T> {
    Pending,
    Ready(T),
    Taken,
}

enum NotifierState {
    None,
    Registered(Notifier),
    Fired,
}

#[derive(Debug, PartialEq, Eq)]
pub enum Taken<T> {
    Result(T),
    NotReady,
    Already,
}

/// The error for a second callback on the same completion.
#[derive(Debug, PartialEq, Eq)]
pub struct AlreadyRegistered;

impl<T> Default for Completion<T> {
    fn default() -> Completion<T> {
        let state = CompletionState { result: ResultState::Pending, notifier: NotifierState::None, waiting: 0 };
        Completion { state: Mutex::new(state), completed: Condvar::new() }
    }
}

/// Wakes the threads that wait.
impl<T> Wake for Completion<T> {
    fn wake(self: Arc<Self>) {
        self.completed.notify_all();
    }
}

impl<T: Send + 'static> Completion<T> {
    /// Stores the first result. A later one is returned to the caller.
    pub fn complete(self: &Arc<Self>, result: T) -> Option<T> {
        let mut state = self.state.lock();
        if !matches!(state.result, ResultState::Pending) {
            return Some(result);
        }
        state.result = ResultState::Ready(result);
        let notifier = state.take_notifier();
        let has_waiters = state.waiting > 0;
        drop(state);
        if has_waiters {
            deferred::wake_after_ready_tasks(self.clone().into());
        }
        if let Some(notifier) = notifier {
            notifier();
        }
        None
    }

    /// Calls `notifier` once: when the result is set, or immediately if it was set before, even if it has been taken.
    pub fn on_ready(&self, notifier: Notifier) -> Result<(), AlreadyRegistered> {
        let mut state = self.state.lock();
        if !matches!(state.notifier, NotifierState::None) {
            // Drop it outside the lock, because that may run application code.
            drop(state);
            drop(notifier);
            return Err(AlreadyRegistered);
        }
        state.notifier = NotifierState::Registered(notifier);
        let due = if state.is_pending() { None } else { state.take_notifier() };
        drop(state);
        if let Some(notifier) = due {
            notifier();
        }
        Ok(())
    }

    pub fn is_ready(&self) -> bool {
        !self.state.lock().is_pending()
    }

    /// Returns whether the result was set by `until`. `None` waits indefinitely.
    pub fn wait(&self, until: Option<Instant>) -> bool {
        let mut state = self.state.lock();
        state.waiting += 1;
        state = wait_while(&self.completed, &self.state, state, until, |state| state.is_pending());
        state.waiting -= 1;
        !state.is_pending()
    }

    /// Reads a result that is set and not yet taken. `read` runs under the lock.
    pub fn peek<R>(&self, read: impl FnOnce(&T) -> R) -> Option<R> {
        match &self.state.lock().result {
            ResultState::Ready(result) => Some(read(result)),
            ResultState::Pending | ResultState::Taken => None,
        }
    }

    pub fn take(&self) -> Taken<T> {
        let mut state = self.state.lock();
        match std::mem::replace(&mut state.result, ResultState::Taken) {
            ResultState::Ready(result) => Taken::Result(result),
            ResultState::Taken => Taken::Already,
            ResultState::Pending => {
                state.result = ResultState::Pending;
                Taken::NotReady
            }
        }
    }
}

impl<T> CompletionState<T> {
    fn is_pending(&self) -> bool {
        matches!(self.result, ResultState::Pending)
    }

    fn take_notifier(&mut self) -> Option<Notifier> {
        match std::mem::replace(&mut self.notifier, NotifierState::Fired) {
            NotifierState::Registered(notifier) => Some(notifier),
            other => {
                self.notifier = other;
                None
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;
    use std::sync::atomic::{AtomicU32, Ordering};
    use std::time::Duration;

    use super::*;

    fn counting() -> (Arc<AtomicU32>, Notifier) {
        let count = Arc::new(AtomicU32::new(0));
        let counted = count.clone();
        let notifier = move || {
            counted.fetch_add(1, Ordering::Relaxed);
        };
        (count, Box::new(notifier))
    }

    #[test]
    fn the_first_result_counts_and_is_taken_once() {
        let completion = Arc::new(Completion::default());
        assert_eq!(completion.take(), Taken::NotReady);
        assert!(!completion.is_ready());
        assert_eq!(completion.complete(1), None);
        assert_eq!(completion.complete(2), Some(2));
        assert!(completion.is_ready() && completion.wait(None));
        assert_eq!(completion.take(), Taken::Result(1));
        assert_eq!(completion.take(), Taken::Already);
        assert!(completion.is_ready() && completion.wait(None), "what was taken is no secret");
    }

    #[test]
    fn one_callback_is_told_once_before_or_after() {
        let before = Arc::new(Completion::default());
        let (count, notifier) = counting();
        assert_eq!(before.on_ready(notifier), Ok(()));
        assert_eq!(count.load(Ordering::Relaxed), 0);
        before.complete(1);
        assert_eq!(count.load(Ordering::Relaxed), 1);
        let (other, notifier) = counting();
        assert_eq!(before.on_ready(notifier), Err(AlreadyRegistered));
        assert_eq!(other.load(Ordering::Relaxed), 0);

        let after = Arc::new(Completion::default());
        after.complete(1);
        let (count, notifier) = counting();
        assert_eq!(after.on_ready(notifier), Ok(()));
        assert_eq!(count.load(Ordering::Relaxed), 1);
    }

    #[test]
    fn a_wait_ends_with_the_result_or_with_the_time() {
        let completion = Arc::new(Completion::default());
        assert!(!completion.wait(Some(Instant::now() + Duration::from_millis(5))));
        let waiting = completion.clone();
        let waiter = std::thread::spawn(move || waiting.wait(None));
        completion.complete(());
        assert!(waiter.join().expect("no panic"));
    }
}
