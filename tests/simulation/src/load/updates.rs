//! Counters that `etcd_kv_update` and `etcd_kv_transact` raise. A value is the count, and the name of the run that has
//! written it.

use super::program::Program;
use crate::etcd::KeyRange;
use crate::properties::Check;
use crate::schedule::Limits;

const PREFIX: &str = "counters/";
const SINGLE: &str = "counters/single";
const PAIR: [&str; 2] = ["counters/left", "counters/right"];

pub(super) fn run(program: &Program, pause_ms: u64, limits: Limits) {
    while program.pause_writes(pause_ms) {
        let (mut values, mut is_torn) = (Vec::new(), false);
        let mut next = |value: &Option<String>| {
            values.push(format!("{} {}", count(value.as_deref().unwrap_or_default()) + 1, program.new_name()));
            values[values.len() - 1].clone()
        };
        let (limit, cluster) = (program.limit(limits), program.etcd().current());
        let result = match program.below(2) {
            0 => program.write("update", limit, |context| {
                program.client.kv_with(context).update(SINGLE, None, |value| Some(next(&value)))
            }),
            _ => program.write("transact", limit, |context| {
                program.client.kv_with(context).transact(None, |stm| {
                    let (left, right) = (stm.get(PAIR[0])?, stm.get(PAIR[1])?);
                    let [left_count, right_count] =
                        [&left, &right].map(|value| count(value.as_deref().unwrap_or_default()));
                    is_torn |= left_count != right_count;
                    stm.put(PAIR[0], &next(&left));
                    stm.put(PAIR[1], &(right_count + 1).to_string());
                    Ok(())
                })
            }),
        };
        // Each run reads and commits.
        program.shared.effort.borrow_mut().calls += 3 * values.len() as u64;
        if let Some(last) = values.pop() {
            program.shared.calls.add_kv_write(&last, &result, program.has_receipts());
        }
        values.iter().for_each(|value| program.shared.calls.add_unwritten(value, program.has_receipts()));
        if is_torn && program.etcd().current() == cluster {
            program.report(Check::Content, "the reads of one run have seen two revisions");
        }
    }

    let (store, counters) = (program.etcd().store(), KeyRange::prefix(PREFIX));
    let mut changes = store.all_changes().iter().filter(|change| counters.contains(&change.key));
    if let Some(wrong) = changes.find(|change| count(&String::from_utf8_lossy(&change.value)) != change.version) {
        program.report(Check::LostUpdate, format_args!("{wrong:?}"));
    }
}

fn count(value: &str) -> i64 {
    value.split(' ').next().and_then(|count| count.parse().ok()).unwrap_or(0)
}
