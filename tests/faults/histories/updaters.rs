//! Threads that raise and read one counter, and the check of what they were told.

use etcd_client::Context;
use etcd_client::kv::Kv;
use etcd_test_checker::Clock;
use etcd_test_checker::counters::{self, Call, History};
use etcd_test_load::counter_calls::{self, CounterResult, Form};
use etcd_test_support::oracle::Stored;

pub(crate) const COUNTER: &str = "counter";

/// The record of one thread.
pub(crate) struct Updater {
    clock: Clock,
    thread: usize,
    names: u64,
    pub(crate) calls: Vec<Call>,
}

impl Updater {
    pub(crate) fn new(clock: Clock, thread: usize) -> Updater {
        Updater { clock, thread, names: 0, calls: Vec::new() }
    }

    pub(crate) fn call(&mut self, kv: Kv<'_>, context: Option<&Context>, form: Form) -> CounterResult {
        let (start, mut runs) = (self.clock.now(), Vec::new());
        let result = form.call(kv, context, COUNTER, &mut runs, || {
            self.names += 1;
            format!("{}-{}", self.thread, self.names)
        });
        self.calls.push(Call { start, end: self.clock.now(), runs, outcome: counter_calls::outcome(&result) });
        result
    }
}

/// `changes` are those of the whole store. Returns how many commits were saved by combining.
pub(crate) fn assert_exact(calls: Vec<Call>, changes: &[Stored], namespace: &str, combines_updates: bool) -> usize {
    let key = format!("{namespace}{COUNTER}");
    let changes = changes.iter().filter(|change| change.key == key.as_bytes());
    let changes = changes.map(|change| (change.mod_revision, String::from_utf8_lossy(&change.value).into())).collect();
    let history = History { calls, changes, combines_updates };
    let combined = counters::check(&history).unwrap_or_else(|violation| panic!("{violation}")).len();
    println!("{} updates in {} commits", history.changes.len() + combined, history.changes.len());
    combined
}
