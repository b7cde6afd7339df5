//! A call that takes several steps, each with a failover of its own, such as a write and the read before it. The steps
//! share one deadline, and the hook and the metrics see one call.

use std::sync::Arc;
use std::time::Instant;

use super::caller::Caller;
use crate::common::error::Error;
use crate::common::metrics::CallRecord;
use crate::common::mutex::Mutex;
use crate::rt::clock;

/// The steps so far, as the record of one call.
#[derive(Default)]
pub struct Tally(Mutex<Option<CallRecord>>);

impl Tally {
    /// Returns how many attempts the step adds to the call. The first one of a later step is no retry, and does not count.
    pub(super) fn add(&self, step: CallRecord) -> u64 {
        let mut tally = self.0.lock();
        let Some(call) = tally.as_mut() else { return tally.insert(step).attempts };
        let retries = step.attempts.saturating_sub(1);
        call.attempts += retries;
        call.failovers += step.failovers;
        call.has_failed = step.has_failed;
        retries
    }
}

/// Records the call when it is dropped.
pub struct Steps {
    pub caller: Caller,
    started: Instant,
}

impl Steps {
    pub fn begin(caller: Caller) -> Steps {
        let caller = Caller { tally: Some(Arc::default()), ..caller.with_shared_deadline() };
        Steps { caller, started: clock::now() }
    }
}

/// The list of a call's errors, from those of two steps. The later error of an endpoint replaces the earlier one.
pub fn join_errors(mut earlier: Vec<Error>, later: &[Error]) -> Vec<Error> {
    earlier.retain(|error| later.iter().all(|other| other.endpoint() != error.endpoint()));
    earlier.extend_from_slice(later);
    earlier
}

/// Adds the errors of an earlier step to the list of the error that ends the call.
pub fn with_earlier(error: Error, earlier: Vec<Error>) -> Error {
    let list = join_errors(earlier, error.list());
    error.with_list(list)
}

impl Drop for Steps {
    fn drop(&mut self) {
        if let Some(call) = self.caller.tally.as_ref().and_then(|tally| tally.0.lock().take()) {
            let duration = clock::now().saturating_duration_since(self.started);
            self.caller.cluster.metrics.record_call(self.caller.operation(), &CallRecord { duration, ..call });
        }
    }
}
