//! A watcher of the v3 API, whose program saves its revision and resumes as the guide says.

use std::time::Duration;

use etcd_client::kv::{Batch, WatchOptions, Watcher};
use etcd_client::{ApiCode, Error, ErrorKind, Result};
use futures_lite::StreamExt;

use super::program::{Limit, Program, REQUEST_TIMEOUT, blocking};
use crate::machine;
use crate::properties::Check;
use crate::properties::watches::WatcherCheck;
use crate::schedule::{Events, Fault, Kind, LOAD_ENDS_AT, Reader, Start, Watching};
use crate::trace::{self, Level};
use crate::world;

/// How often a waiting program looks at its watcher's revision.
const WAIT: Duration = Duration::from_millis(700);
/// The idle timeout, within which a watcher leaves a silent member, and the time of a call.
const MAX_STANDSTILL: Duration = Duration::from_secs(15);

pub(super) fn run(program: &Program, watching: Watching) {
    let mut check = WatcherCheck::new(program.etcd(), program.judge(), watching);
    let mut last_failure = String::new();
    program.shared.effort.borrow_mut().long_lived += 1;
    // Some start late, so that they have history to read.
    if program.below(2) == 0 {
        program.pause(20_000);
    }
    while !is_done(program, &check, &last_failure) {
        let Some(mut watcher) = open(program, watching, &mut check) else { continue };
        let resumes_at = watching.resumes_ms.map(|ms| machine::now() + Duration::from_millis(program.below(2 * ms)));
        let (opened_at, mut has_heard) = (check.position, false);
        let (mut advanced_at, mut emptied_at) = (machine::now(), machine::now());
        while !is_done(program, &check, &last_failure) {
            let next = next_batch(program, &mut watcher, watching.reader);
            // Until it has heard of a cluster, a watcher knows no more than a saved revision does.
            if check.is_of_former_cluster() && !has_heard {
                break;
            }
            has_heard |= watcher.revision().unwrap_or(0) != opened_at;
            match next {
                None => {
                    emptied_at = machine::now();
                    check.on_progress(watcher.revision().unwrap_or(0));
                    check_advance(program, &check, advanced_at);
                }
                Some(Ok(batch)) => {
                    program.add_bytes(batch.events.iter().flat_map(|event| event.prev_kv.iter().chain([&event.kv])));
                    check.on_batch(batch);
                    advanced_at = machine::now();
                }
                Some(Err(failure)) => {
                    trace::write(Level::Notice, format_args!("{}: a watcher reports: {failure}", program.host()));
                    program.check_failure("a watcher", &failure, emptied_at, 0);
                    last_failure = failure.to_string();
                    if has_lost_history(&mut check, &failure) {
                        break;
                    }
                    // A stream ends after an error that waiting cannot cure, such as a refused password.
                    if watching.reader == Reader::Stream && !failure.is_transient() {
                        check.on_progress(watcher.revision().unwrap_or(0));
                        drop(watcher);
                        world::sleep(WAIT);
                        break;
                    }
                }
            }
            if program.is_running() && resumes_at.is_some_and(|at| at <= machine::now()) {
                check.on_progress(watcher.revision().unwrap_or(0));
                drop(watcher);
                program.pause(500);
                break;
            }
        }
    }
}

fn check_advance(program: &Program, check: &WatcherCheck<'_>, advanced_at: Duration) {
    let Some(since) = machine::now().checked_sub(MAX_STANDSTILL).filter(|since| advanced_at <= *since) else { return };
    // etcd itself holds back the history of a watch while it is busy with that of others.
    let is_held_back = |fault: &Fault| fault.kind == Kind::BusyHistory && fault.meets(since, machine::now());
    if !check.has_reached(program.etcd().cluster().revision_at(since))
        && program.was_served(since, REQUEST_TIMEOUT)
        && !program.shared.schedule.faults.iter().any(is_held_back)
    {
        program.report(Check::WatcherStalls, format_args!("it is still at {}", check.position));
    }
}

fn has_lost_history(check: &mut WatcherCheck<'_>, failure: &Error) -> bool {
    match failure.api_code() {
        Some(ApiCode::COMPACTED) => check.on_compacted(failure.api_index().unwrap_or(0) as i64),
        Some(ApiCode::FUTURE_REVISION) => check.on_future_revision(),
        _ => return false,
    }
    true
}

/// After the load it has to get all that was written until then.
fn is_done(program: &Program, check: &WatcherCheck<'_>, last_failure: &str) -> bool {
    if program.is_running() || program.shared.is_over.get() {
        return program.shared.is_over.get();
    }
    let wanted = program.etcd().cluster().revision_at(LOAD_ENDS_AT);
    let has_reached = check.has_reached(wanted);
    if has_reached && check.has_current_content() {
        return true;
    }
    let has_run_out = program.has_run_out(LOAD_ENDS_AT);
    if has_run_out && has_reached {
        program.report_late(Check::State, "the keys that it has collected are not those of the store");
    } else if has_run_out {
        let why = format!("it is at {} of {wanted}; its last error: {last_failure}", check.position);
        program.report_late(Check::WatcherBehind, &why);
    }
    has_run_out
}

fn open(program: &Program, watching: Watching, check: &mut WatcherCheck<'_>) -> Option<Watcher> {
    check.start_over_if_replaced();
    check.opened_at = check.position;
    let mut options = WatchOptions::new()
        .prefix(true)
        .state(watching.start == Start::State)
        .prev_kv(watching.events == Events::WithPrevious)
        .skip_puts(watching.events == Events::Deletes)
        .skip_deletes(watching.events == Events::Puts);
    if check.position > 0 {
        options = options.after_revision(check.position);
    }
    program.shared.effort.borrow_mut().calls += 1;
    let watcher = program.client.kv().watch_with(watching.keys.prefix(), &options).expect("a watcher");
    if check.position == 0 && watching.start != Start::State {
        if program.call("ready", Limit::Default, blocking(watcher.ready())).is_err() {
            world::sleep(Duration::from_millis(300));
            return None;
        }
        check.position = watcher.revision().unwrap_or(0);
    }
    Some(watcher)
}

/// None if nothing comes for a while.
fn next_batch(program: &Program, watcher: &mut Watcher, reader: Reader) -> Option<Result<Batch>> {
    if reader == Reader::Slow && program.below(40) == 0 {
        program.pause(5000);
    }
    let result = program.shared.open_calls.watch(program.judge(), &program.load, "next", Some(WAIT), || match reader {
        Reader::Blocking | Reader::Slow => Some(watcher.next().timeout(WAIT).wait()),
        Reader::Future => Some(machine::block_on(watcher.next().timeout(WAIT).into_future())),
        Reader::Stream => {
            let item = machine::block_on(machine::timeout(WAIT, StreamExt::next(watcher)))?;
            Some(item.expect("a stream that has not ended"))
        }
    });
    result.filter(|result| !result.as_ref().is_err_and(|failure| failure.kind() == ErrorKind::DeadlineExceeded))
}
