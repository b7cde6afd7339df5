//! Reduces a schedule that fails to the loads and faults that matter.

use crate::etcd::Version;
use crate::front::Front;
use crate::properties::Check;
use crate::schedule::{Events, Limits, Reader, Schedule, Work};
use crate::trace::Lines;

/// Returns a schedule that violates the same check, and no longer does after any single step of `simpler`.
pub fn shrink(schedule: &Schedule, check: Check) -> Schedule {
    let fails =
        |schedule: &Schedule| schedule.run(Lines::Skip).verdict.violations.iter().any(|found| found.check == check);
    if !fails(schedule) {
        return schedule.clone();
    }
    let (mut smallest, mut step, mut has_shrunk) = (schedule.clone(), 0, false);
    loop {
        match simpler(&smallest).into_iter().nth(step) {
            Some(candidate) if fails(&candidate) => (smallest, has_shrunk) = (candidate, true),
            Some(_) => step += 1,
            None if has_shrunk => (step, has_shrunk) = (0, false),
            None => return smallest,
        }
    }
}

/// Each differs in one thing. Loads go first, because the runs get shorter without them.
fn simpler(schedule: &Schedule) -> Vec<Schedule> {
    let mut candidates = Vec::new();
    let mut add = |change: &dyn Fn(&mut Schedule)| {
        let mut candidate = schedule.clone();
        change(&mut candidate);
        candidates.extend((candidate != *schedule).then_some(candidate));
    };
    (0..schedule.loads.len()).rev().for_each(|load| add(&|schedule| _ = schedule.loads.remove(load)));
    (0..schedule.faults.len()).rev().for_each(|fault| add(&|schedule| _ = schedule.faults.remove(fault)));
    add(&|schedule| schedule.setup.front = Front::Nothing);
    add(&|schedule| schedule.setup.version = Version::V3_7_4);
    add(&|schedule| schedule.setup.has_users = false);
    add(&|schedule| schedule.setup.rules.has_narrow_rights = false);
    add(&|schedule| schedule.setup.rules.max_streams = None);
    add(&|schedule| schedule.setup.rules.max_age_ms = None);
    add(&|schedule| schedule.settings.receipts = false);
    add(&|schedule| schedule.settings.wait_for_ready = false);
    add(&|schedule| schedule.settings.nearest = false);
    add(&|schedule| schedule.settings.balanced = false);
    add(&|schedule| schedule.settings.batch_transactions = false);
    add(&|schedule| schedule.settings.combine_updates = false);
    (0..schedule.loads.len()).for_each(|load| add(&|schedule| make_plain(&mut schedule.loads[load].work)));
    for fault in 0..schedule.faults.len() {
        add(&|schedule| {
            schedule.faults[fault].for_ms.iter_mut().filter(|ms| **ms > 1000).for_each(|ms| *ms = *ms / 200 * 100)
        });
    }
    candidates
}

fn make_plain(work: &mut Work) {
    match work {
        Work::Calls { large_bytes, limits, .. } => (*large_bytes, *limits) = (0, Limits::Default),
        Work::Lock { limits, .. }
        | Work::KeysCalls { limits, .. }
        | Work::Updates { limits, .. }
        | Work::TransactionCrowd { limits, .. }
        | Work::UpdateCrowd { limits, .. }
        | Work::MirrorCrowd { limits, .. } => *limits = Limits::Default,
        Work::Watcher(watching) => {
            (watching.events, watching.reader, watching.resumes_ms) = (Events::All, Reader::Blocking, None)
        }
        Work::Mirror { renews_ms, .. } => *renews_ms = None,
        _ => {}
    }
}
