//! Counters that an `Stm` raises. A value is the count, and the name of the run that has written it.

use std::mem;

use etcd_client::Result;
use etcd_client::coordination::StmOptions;
use etcd_test_checker::counters::{Call, count};
use etcd_test_clients::ValueText;
use etcd_test_load::counter_calls::{self, Form};

use super::crowd;
use super::program::{Limit, Program};
use crate::machine;
use crate::properties::{Check, calls};
use crate::schedule::Limits;

const PAIR: [&str; 2] = ["counters/left", "counters/right"];

pub(super) fn run(program: &Program, pause_ms: u64, limits: Limits) {
    while program.pause_writes(pause_ms) {
        let limit = program.limit(limits);
        match program.below(2) {
            0 => call_single(program, Form::Update, limit, false),
            _ => raise_pair(program, limit),
        }
    }

    let store = program.etcd().store();
    let mut changes = store.all_changes().iter().filter(|change| PAIR.iter().any(|key| change.key == *key));
    if let Some(wrong) = changes.find(|change| count(&String::from_utf8_lossy(&change.value)) != change.version) {
        program.report(Check::LostUpdate, format_args!("{wrong:?}"));
    }
}

pub(super) fn run_in_rounds(program: &Program, limits: Limits) {
    crowd::in_rounds(program, |_| {
        let (form, limit) = (Form::choose(|limit| program.below(limit)), program.limit(limits));
        // A call cannot keep a deadline while its own function sleeps.
        call_single(program, form, limit, limit == Limit::NoDeadline && program.below(4) == 0);
    });
}

/// With `is_slow`, the first run of the function takes a while.
fn call_single(program: &Program, form: Form, limit: Limit, mut is_slow: bool) {
    let (start, mut runs) = (calls::now(), Vec::new());
    let new_name = || {
        if mem::take(&mut is_slow) {
            crowd::straggle(program);
        }
        program.last_run_at.set(machine::now());
        program.new_name()
    };
    let call = |context: Option<&_>| form.call(program.client.kv(), context, calls::COUNTER, &mut runs, new_name);
    let result =
        if form == Form::Get { program.read("get", limit, call) } else { program.write("update", limit, call) };
    record_writes(program, runs.iter().filter_map(|run| run.written.clone()).collect(), &result);
    let outcome = counter_calls::outcome(&result);
    program.shared.calls.counter.borrow_mut().push(Call { start, end: calls::now(), runs, outcome });
}

fn raise_pair(program: &Program, limit: Limit) {
    let (mut values, mut is_torn, cluster) = (Vec::new(), false, program.etcd().current());
    let result = program.write("transact", limit, |context| {
        let options = context.map_or_else(StmOptions::new, |context| StmOptions::new().context(context));
        program.client.kv().stm(&options)?.transact(|stm| {
            let found = [stm.get(PAIR[0]).wait()?, stm.get(PAIR[1]).wait()?];
            let [left, right] = found.map(|found| found.map_or(0, |counter| count(counter.value_text())));
            is_torn |= left != right;
            let value = format!("{} {}", left + 1, program.new_name());
            values.push(value.clone());
            program.last_run_at.set(machine::now());
            stm.put(PAIR[0], value)?;
            stm.put(PAIR[1], (right + 1).to_string())
        })
    });
    record_writes(program, values, &result);
    if is_torn && program.etcd().current() == cluster {
        program.report(Check::Content, "the reads of one run have seen two revisions");
    }
}

/// `values` has what each run of one call has put.
fn record_writes<T>(program: &Program, mut values: Vec<String>, result: &Result<T>) {
    // Each run reads and commits.
    program.shared.effort.borrow_mut().calls += 3 * values.len() as u64;
    if let Some(last) = values.pop() {
        program.shared.calls.add_kv_write(&last, result, program.has_receipts());
    }
    values.iter().for_each(|value| program.shared.calls.add_unwritten(value, program.has_receipts()));
}
