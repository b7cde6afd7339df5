//! Property "return": no call waits without limit, with or without a deadline.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::time::Duration;

use super::{Check, Judge};
use crate::machine::{self, Process};
use crate::schedule::Load;

/// A call that gives up on a lock waits 250 ms for the removal of its entry, even past its deadline.
const REMOVAL_WAIT: Duration = Duration::from_millis(250);
/// Timers are rounded up to this.
const TICK: Duration = Duration::from_millis(1);

/// The call in progress of each load, with its name and start.
#[derive(Default)]
pub struct OpenCalls(RefCell<BTreeMap<u64, (usize, &'static str, Duration)>>);

impl OpenCalls {
    /// Runs a call that has to end after `limit`. The time for which its process is stopped does not count.
    pub fn watch<T>(
        &self,
        judge: &Judge,
        load: &Load,
        name: &'static str,
        limit: Option<Duration>,
        call: impl FnOnce() -> T,
    ) -> T {
        let began = Process::current().running_time();
        self.0.borrow_mut().insert(load.seed, (load.client, name, machine::now()));
        let result = call();
        self.0.borrow_mut().remove(&load.seed);
        let took = Process::current().running_time() - began;
        let grace = if matches!(name, "acquire" | "try" | "lock" | "try_lock") { REMOVAL_WAIT + TICK } else { TICK };
        if let Some(limit) = limit.filter(|limit| took > *limit + grace) {
            judge.report(
                Check::PastDeadline,
                format_args!("{name} of client {} took {took:?} of {limit:?}", load.client),
            );
        }
        result
    }

    /// Call this when every load has had the time to end.
    pub fn check_none_is_left(&self, judge: &Judge) {
        let open = self.0.borrow();
        let open = open
            .values()
            .map(|(client, name, since)| format!("{name} of client {client} since {:.3}", since.as_secs_f64()));
        let open: Vec<_> = open.collect();
        if !open.is_empty() {
            judge.report(Check::NeverReturns, open.join(", "));
        }
    }
}
