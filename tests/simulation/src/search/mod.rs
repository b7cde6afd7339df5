//! Runs many seeds, and explains those that fail.
//!
//! Start reading at `search`. `summary.rs` adds up what the runs have reached, and `shrink.rs` makes a failure small.

mod shrink;
mod summary;

use std::collections::BTreeMap;
use std::fmt::Write;
use std::sync::mpsc::{self, RecvTimeoutError};
use std::sync::{Arc, Mutex};
use std::thread;
use std::time::{Duration, Instant};

pub use self::shrink::shrink;
pub use self::summary::Summary;
use crate::properties::Check;
use crate::schedule::Schedule;
use crate::trace::{Level, Lines};

/// How many failed calls and warnings a timeline shows after the first fault, and before the violation.
const NOTICES: usize = 6;
/// Of real time. A run takes less than a second, or a few in a debug build.
const MAX_RUN_TIME: Duration = Duration::from_secs(120);
const MAX_LINE_CHARS: usize = 240;

/// Runs the seeds on all processors, and calls `on_progress` after each. Panics if a run does not end.
pub fn search(seeds: impl Iterator<Item = u64> + Send + 'static, mut on_progress: impl FnMut(&Summary)) -> Summary {
    let (seeds, running) = (Arc::new(Mutex::new(seeds)), Arc::new(Mutex::new(BTreeMap::new())));
    let (sender, reports) = mpsc::channel();
    for sender in vec![sender; thread::available_parallelism().map_or(1, usize::from)] {
        let (seeds, running) = (seeds.clone(), running.clone());
        let next_seed = move || seeds.lock().expect("no panic").next();
        thread::spawn(move || {
            while let Some(schedule) = next_seed().map(Schedule::from_seed) {
                running.lock().expect("no panic").insert(schedule.seed, Instant::now());
                let report = schedule.run(Lines::Skip);
                _ = sender.send((schedule, report));
            }
        });
    }
    let mut summary = Summary::default();
    loop {
        let ended = reports.recv_timeout(Duration::from_secs(1));
        let mut running = running.lock().expect("no panic");
        match ended {
            Ok((schedule, report)) => {
                running.remove(&schedule.seed);
                summary.add(&schedule, &report);
                on_progress(&summary);
            }
            Err(RecvTimeoutError::Timeout) => {}
            Err(RecvTimeoutError::Disconnected) if running.is_empty() => return summary,
            Err(RecvTimeoutError::Disconnected) => panic!("the simulation has crashed in seeds {:?}", running.keys()),
        }
        for (seed, began) in running.iter() {
            assert!(
                began.elapsed() < MAX_RUN_TIME,
                "seed {seed} does not end; repeat it: make simulate SEED={seed} TRACE=1"
            );
        }
    }
}

/// The violation, the smallest schedule that has it, and what happens in that.
pub fn describe(schedule: &Schedule, check: Check) -> String {
    let small = shrink(schedule, check);
    let report = small.run(Lines::Keep);
    let violation = report.verdict.violations.iter().find(|violation| violation.check == check);
    let (at, detail) = violation.map_or((Duration::MAX, "it did not happen again"), |found| (found.at, &found.detail));
    let mut text = format!("{check}\n{detail}\n\nThe smallest schedule that has it:\n{small}\n");
    let lines: Vec<_> = report.trace.lines.iter().filter(|line| line.at <= at).collect();
    let is_notice = |number: &usize| lines[*number].level == Level::Notice;
    let first_event = lines.iter().position(|line| line.level == Level::Event).unwrap_or(0);
    let notices: Vec<usize> = (first_event..lines.len()).filter(is_notice).collect();
    let left_out = notices.get(NOTICES..notices.len().saturating_sub(NOTICES)).unwrap_or_default();
    for (number, line) in lines.iter().enumerate().skip(first_event).filter(|(_, line)| line.level != Level::Detail) {
        match left_out.binary_search(&number) {
            Ok(0) => _ = writeln!(text, "{:10}({} more failures and warnings)", "", left_out.len()),
            Ok(_) => {}
            Err(_) => _ = writeln!(text, "{:.MAX_LINE_CHARS$}", line.to_string()),
        }
    }
    text
}
