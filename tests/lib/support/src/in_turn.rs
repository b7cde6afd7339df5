//! Gives a script its requests in the order in which a test sees them arrive.

use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Condvar, Mutex, PoisonError};

/// A script that the threads of several connections ask, one at a time.
pub(crate) struct InTurn<S> {
    tickets: AtomicUsize,
    /// The ticket whose turn it is, and the script.
    state: Mutex<(usize, S)>,
    turn_has_changed: Condvar,
}

impl<S> InTurn<S> {
    pub(crate) fn new(script: S) -> Self {
        Self { tickets: AtomicUsize::new(0), state: Mutex::new((0, script)), turn_has_changed: Condvar::new() }
    }

    /// Records a request at once, and asks the script in its turn. A test may send the next request as soon as it sees the
    /// record, and that one must not get this one's reply.
    pub(crate) fn ask<T>(&self, record: impl FnOnce(), ask: impl FnOnce(&mut S) -> T) -> T {
        let ticket = self.tickets.fetch_add(1, Ordering::SeqCst);
        record();
        let mut state = self.state.lock().unwrap_or_else(PoisonError::into_inner);
        while state.0 != ticket {
            state = self.turn_has_changed.wait(state).unwrap_or_else(PoisonError::into_inner);
        }
        state.0 += 1;
        self.turn_has_changed.notify_all();
        ask(&mut state.1)
    }
}
