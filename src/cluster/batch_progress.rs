//! How far the request of a batch has got. Each of its calls can be interrupted while the request goes on, and must then
//! report what a request of its own would.

use std::time::Instant;

use super::call::{interruption_error, record};
use super::call_log::CallLog;
use super::caller::Caller;
use crate::common::error::{Effect, Error, Outcome};
use crate::common::mutex::Mutex;
use crate::common::status::Status;

pub struct BatchProgress(Mutex<State>);

#[derive(Default)]
struct State {
    /// Of the request that is running, or else of the last one.
    latest: Option<CallLog>,
    /// Whether a request that has ended may have applied the writes.
    may_be_applied: bool,
    has_writes: bool,
    /// Of the last request that has ended, so that those which prepare a batch do not count.
    ended: Option<CallLog>,
}

impl BatchProgress {
    pub fn new(has_writes: bool) -> BatchProgress {
        BatchProgress(Mutex::new(State { has_writes, ..State::default() }))
    }

    /// Call this whenever an attempt has begun or ended.
    pub(super) fn show(&self, latest: CallLog) {
        self.0.lock().latest = Some(latest);
    }

    pub(super) fn end_request(&self, call_log: &CallLog, outcome: Outcome) {
        let mut state = self.0.lock();
        state.may_be_applied |= outcome != Outcome::NotApplied;
        state.ended = Some(call_log.clone());
    }

    /// It stays true only while nobody polls the request.
    pub fn outcome(&self) -> Outcome {
        let state = self.0.lock();
        let running = state.latest.as_ref().map_or(Outcome::NotApplied, CallLog::outcome);
        if state.may_be_applied { Outcome::MaybeApplied } else { running }
    }

    /// The error of a call that has left its batch. `is_in_request` is whether the request goes on with its operation.
    pub fn interrupted(&self, status: Status, why: String, is_in_request: bool) -> Error {
        let state = self.0.lock();
        let mut call_log = state.latest.clone().unwrap_or(CallLog::new(Effect::Read));
        let error = interruption_error(status, why, &mut call_log);
        if is_in_request && state.has_writes { error.with_outcome(Outcome::MaybeApplied) } else { error.not_applied() }
    }

    /// Adds a call that began at `started` to the metrics and to its trace.
    pub fn record_call(&self, caller: &Caller, started: Instant, has_failed: bool) {
        let state = self.0.lock();
        if let Some(call_log) = state.ended.as_ref().or(state.latest.as_ref()) {
            record(caller, call_log, started, has_failed);
        }
    }
}
