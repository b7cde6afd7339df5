//! How far the request of a batch has got. Each of its calls can be interrupted while the request goes on, and must then
//! report what a request of its own would.

use std::sync::Arc;
use std::time::Instant;

use super::call::interruption_error;
use super::call_log::CallLog;
use super::caller::Caller;
use super::endpoint::Endpoint;
use crate::common::error::{Effect, Error, Outcome};
use crate::common::metrics::CallRecord;
use crate::common::mutex::Mutex;
use crate::common::status::Status;
use crate::rt::clock;

pub struct BatchProgress(Mutex<State>);

#[derive(Default)]
struct State {
    /// Of the round that is running, or else of the last one.
    round: Option<CallLog>,
    /// Whether a round that has ended may have applied the writes.
    may_be_applied: bool,
    has_writes: bool,
    /// Of the last round that has ended, so that the requests which prepare a batch do not count.
    attempts: u32,
    failovers: u64,
    endpoint: Option<Arc<str>>,
}

impl BatchProgress {
    pub fn new(has_writes: bool) -> BatchProgress {
        BatchProgress(Mutex::new(State { has_writes, ..State::default() }))
    }

    /// Call this whenever an attempt has begun or ended.
    pub(super) fn show(&self, round: CallLog) {
        self.0.lock().round = Some(round);
    }

    pub(super) fn end_round(&self, call_log: &CallLog, answered: Option<&Arc<Endpoint>>, outcome: Outcome) {
        let mut state = self.0.lock();
        state.may_be_applied |= outcome != Outcome::NotApplied || (answered.is_some() && call_log.effect().is_write());
        (state.attempts, state.failovers) = (call_log.attempts(), call_log.failovers());
        state.endpoint = answered.or(call_log.last_tried()).map(|endpoint| endpoint.shared_url().clone());
    }

    /// It stays true only while nobody polls the request.
    pub fn outcome(&self) -> Outcome {
        let state = self.0.lock();
        let running = state.round.as_ref().map_or(Outcome::NotApplied, CallLog::outcome);
        if state.may_be_applied { Outcome::MaybeApplied } else { running }
    }

    /// The error of a call that has left its batch. `is_in_request` is whether the request goes on with its operation.
    pub fn interrupted(&self, status: Status, why: String, is_in_request: bool) -> Error {
        let state = self.0.lock();
        let mut call_log = state.round.clone().unwrap_or(CallLog::new(Effect::Read));
        let error = interruption_error(status, why, &mut call_log);
        if is_in_request && state.has_writes { error.with_outcome(Outcome::MaybeApplied) } else { error.not_applied() }
    }

    /// Adds a call that began at `started` to the metrics and to its trace.
    pub fn record_call(&self, caller: &Caller, started: Instant, has_failed: bool) {
        let state = self.0.lock();
        let running = state.round.as_ref().filter(|_| state.attempts == 0);
        let (attempts, endpoint) = match running {
            Some(round) => (round.attempts(), round.last_tried().map(|endpoint| endpoint.shared_url())),
            None => (state.attempts, state.endpoint.as_ref()),
        };
        caller.trace.iter().for_each(|trace| trace.record(attempts, endpoint));
        if attempts > 0 {
            let duration = clock::now().saturating_duration_since(started);
            let call = CallRecord { duration, attempts: attempts.into(), failovers: state.failovers, has_failed };
            caller.cluster.metrics.record_call(caller.trace.as_ref().map(|trace| trace.operation), &call);
        }
    }
}
