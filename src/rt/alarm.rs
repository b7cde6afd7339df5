//! Timers for work that belongs to no client. One thread serves the whole process, and runs only while an alarm is set.

use std::collections::BTreeMap;
use std::sync::{Condvar, PoisonError};
use std::task::Waker;
use std::time::Instant;

use super::{clock, thread};
use crate::common::error::{Error, Result};
use crate::common::mutex::Mutex;
use crate::common::status::Status;
use crate::ffi::per_process::PerProcess;

static ALARMS: PerProcess<Alarms> = PerProcess::new();

/// The time of an alarm, and a number that tells alarms of the same time apart.
type Key = (Instant, u64);

#[derive(Default)]
struct Alarms {
    state: Mutex<State>,
    changed: Condvar,
}

#[derive(Default)]
struct State {
    wakers: BTreeMap<Key, Waker>,
    last_number: u64,
    has_thread: bool,
}

/// Wakes a waker at a given time, unless it is dropped first.
pub struct Alarm(Key);

impl Alarm {
    pub fn set(at: Instant, waker: Waker) -> Result<Alarm> {
        let alarms = ALARMS.get();
        let mut state = alarms.state.lock();
        if !state.has_thread {
            thread::spawn("etcd-deadlines", || alarms.run()).map_err(|error| {
                Error::new(Status::Internal, format!("cannot start the thread that waits for deadlines: {error}"))
            })?;
            state.has_thread = true;
        }
        state.last_number += 1;
        let key = (at, state.last_number);
        state.wakers.insert(key, waker);
        if state.earliest() == Some(key) {
            alarms.changed.notify_one();
        }
        Ok(Alarm(key))
    }
}

impl Drop for Alarm {
    fn drop(&mut self) {
        let alarms = ALARMS.get();
        let mut state = alarms.state.lock();
        if state.wakers.remove(&self.0).is_some() && state.wakers.is_empty() {
            alarms.changed.notify_one();
        }
    }
}

impl Alarms {
    fn run(&self) {
        let mut state = self.state.lock();
        while let Some(key) = state.earliest() {
            let remaining = key.0.saturating_duration_since(clock::read());
            if !remaining.is_zero() {
                state = self.changed.wait_timeout(state, remaining).unwrap_or_else(PoisonError::into_inner).0;
            } else if let Some(waker) = state.wakers.remove(&key) {
                drop(state);
                waker.wake();
                state = self.state.lock();
            }
        }
        state.has_thread = false;
    }
}

impl State {
    fn earliest(&self) -> Option<Key> {
        self.wakers.first_key_value().map(|(key, _)| *key)
    }
}
