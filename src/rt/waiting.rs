//! Waits on a condition variable with an optional deadline.

use std::sync::PoisonError;
use std::time::Instant;

use super::clock;
use super::sync::{Condvar, Mutex, MutexGuard};
use crate::common::simulation;

/// Waits while `condition` holds, but not past `until`. `None` waits indefinitely. The caller checks the returned state
/// to find out whether the wait timed out. `state` is the guard of `mutex`.
pub fn wait_while<'a, T>(
    changed: &Condvar,
    mutex: &'a Mutex<T>,
    mut state: MutexGuard<'a, T>,
    until: Option<Instant>,
    mut condition: impl FnMut(&mut T) -> bool,
) -> MutexGuard<'a, T> {
    if let Some(simulation) = simulation::current() {
        let lock = || mutex.lock();
        drop(state);
        simulation.wait_while(&mut || condition(&mut lock()), until);
        return lock();
    }
    while condition(&mut state) {
        let Some(until) = until else {
            state = changed.wait(state).unwrap_or_else(PoisonError::into_inner);
            continue;
        };
        let remaining = until.saturating_duration_since(clock::now());
        if remaining.is_zero() {
            break;
        }
        state = changed.wait_timeout(state, remaining).unwrap_or_else(PoisonError::into_inner).0;
    }
    state
}
