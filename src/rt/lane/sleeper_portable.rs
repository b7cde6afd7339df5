//! `sleeper.rs` for systems without Linux's futex: each lane sleeps on its own condition variable.

use std::time::Duration;

use crate::rt::clock;
use crate::rt::sync::{Condvar, Mutex};
use crate::rt::waiting::wait_while;

#[derive(Default)]
pub struct Sleeper {
    lock: Mutex<()>,
    woken: Condvar,
}

impl Sleeper {
    /// Sleeps until `is_woken` or the timeout. Make `is_woken` true before calling `wake`.
    pub fn sleep(&self, timeout: Option<Duration>, is_woken: impl Fn() -> bool) {
        let until = timeout.and_then(|timeout| clock::read().checked_add(timeout));
        let guard = self.lock.lock();
        drop(wait_while(&self.woken, &self.lock, guard, until, |()| !is_woken()));
    }

    pub fn wake(&self) {
        drop(self.lock.lock());
        self.woken.notify_one();
    }
}

pub fn together(wake_each: impl FnOnce()) {
    wake_each();
}
