//! The keys API over v3.

use std::collections::BTreeMap;
use std::time::Duration;

use etcd_client::keys::{Action, Response, SetOptions, WatchOptions, Watcher};
use etcd_client::{ApiCode, Context, ErrorKind, Result};
use etcd_test_checker::{Answer, Call, Operation, Seeded};
use etcd_test_clients::text;
use etcd_test_load::keys_calls;

use super::program::{Limit, Program, blocking};
use crate::etcd::messages::KeyValue;
use crate::etcd::{KeyRange, Store};
use crate::properties::watches::{lacks_event, stored_summary};
use crate::properties::{Check, Exception, calls, fits_any_history};
use crate::schedule::{Fault, Kind, LOAD_ENDS_AT, Limits};
use crate::{machine, world};

/// The directory of the keys whose history is checked, and which the watchers follow.
pub const DIRECTORY: &str = "/keys";

/// What the header asks for at `etcd_keys_keep_alive`, which is `Keys::keep_alive` in C.
const MIN_ROUND_TRIPS_IN_TTL: u64 = 30;

pub(super) fn run(program: &Program, pause_ms: u64, limits: Limits) {
    let mut random = Seeded::new(program.below(u64::MAX));
    while program.pause_writes(pause_ms) {
        let (name, keys) = (program.new_name(), program.client.keys());
        let result = match program.below(10) {
            0 => program.call("create in order", Limit::Default, blocking(keys.create_in_order("/queue", &name))),
            1 => {
                let options = SetOptions::new().ttl(Duration::from_secs(3)).resend(false);
                program.call(
                    "set with a TTL",
                    program.limit(limits),
                    blocking(keys.set_with("/brief", &name, &options)),
                )
            }
            _ => {
                let key = format!("{DIRECTORY}/{}", program.below(3));
                keys_calls::make_random(&mut random, name, |call| record(program, &key, call, limits));
                continue;
            }
        };
        program.shared.calls.add_write(&name, &result);
    }
}

fn record(program: &Program, key: &str, call: Call, limits: Limits) -> Answer {
    let (start, limit) = (calls::now(), program.limit(limits));
    let carry_out = |context: Option<&Context>| keys_calls::carry_out(&program.client, context, key, &call);
    let result = if call == Call::Get {
        program.read("keys get", limit, carry_out)
    } else {
        program.call("keys write", limit, carry_out)
    };
    let answer = keys_calls::answer(&call, &result);
    let (thread, end) = (program.load.seed as usize, calls::now());
    let operation = Operation { thread, start, end, call, answer: answer.clone() };
    program.shared.calls.keys.borrow_mut().push((key.to_owned(), operation));
    answer
}

pub(super) fn keep_alive(program: &Program, ttl_s: i64) {
    let (key, keys) = (format!("/alive/{}", program.load.seed), program.client.keys());
    let ttl = Duration::from_secs(ttl_s.unsigned_abs());
    let options = SetOptions::new().ttl(ttl);
    program.shared.effort.borrow_mut().long_lived += 1;
    while program.pause_writes(500) {
        if program.call("set with a TTL", Limit::Default, blocking(keys.set_with(&key, "here", &options))).is_ok() {
            let keep = blocking(keys.keep_alive(&key, "here", ttl));
            let calm = program.calm();
            let ending = program
                .call("keys keep_alive", Limit::until_load_ends(), keep)
                .expect_err("it only ends with an error");
            if ending.kind() != ErrorKind::Canceled && program.has_stayed(calm) {
                match 1000 * ttl_s.unsigned_abs() < MIN_ROUND_TRIPS_IN_TTL * program.lasting_round_trip_ms() {
                    true => program.judge().except(Exception::TtlIsTooShortForLink),
                    false => program.report(Check::NeedlessLoss, format_args!("{key}: {ending}")),
                }
            }
        }
    }
}

/// The changes of the watched keys after a revision, up to the end of the load.
fn due(program: &Program, after: i64) -> Vec<KeyValue> {
    let cluster = program.etcd().cluster();
    let changes = cluster.state.store.changes(after, cluster.revision_at(LOAD_ENDS_AT)).iter();
    let is_watched = |change: &&KeyValue| change.key.starts_with(DIRECTORY.as_bytes()) && !change.key.ends_with(b"/");
    changes.filter(is_watched).take(8).cloned().collect()
}

pub(super) fn watch(program: &Program) {
    let replaces = |fault: &Fault| matches!(fault.kind, Kind::Restore { .. } | Kind::Rebuild { .. });
    match program.load.seed % 2 == 1 && program.shared.schedule.faults.iter().any(replaces) {
        true => keep_a_copy(program),
        false => follow_events(program),
    }
}

/// A watcher with `resync` must end up with the keys of the store, whatever has replaced its cluster.
fn keep_a_copy(program: &Program) {
    let options = WatchOptions::new().after_index(1).recursive(true).resync(true);
    let mut watcher = program.client.keys().watch_with(DIRECTORY, &options).expect("a watcher");
    let mut copy = BTreeMap::new();
    program.shared.effort.borrow_mut().long_lived += 1;
    while program.is_running() || copy != stored_files(program) {
        if program.has_run_out(LOAD_ENDS_AT) {
            let why = format!("a watcher of the keys API has {copy:?}, and etcd {:?}", stored_files(program));
            return program.report_late(Check::State, &why);
        }
        let Some(Ok(event)) = next_event(program, &mut watcher) else { continue };
        match event.node() {
            node if event.action() == Action::Resync => {
                let files = node.into_iter().flat_map(|node| node.children());
                copy = files.map(|file| (text(file.key()), text(file.value()))).collect();
            }
            Some(node) if is_delete(&event) => _ = copy.remove(&text(node.key())),
            node => copy.extend(node.map(|node| (text(node.key()), text(node.value())))),
        }
    }
}

fn is_delete(event: &Response) -> bool {
    matches!(event.action(), Action::Delete | Action::CompareAndDelete)
}

fn stored_files(program: &Program) -> BTreeMap<String, String> {
    let (store, range) = (program.etcd().store(), KeyRange::prefix(&format!("{DIRECTORY}/")));
    let files = store.range(&range, store.revision).filter(|stored| !stored.key.ends_with(b"/"));
    files.map(|file| (text(&file.key), text(&file.value))).collect()
}

/// None if nothing comes for a second.
fn next_event(program: &Program, watcher: &mut Watcher) -> Option<Result<Response>> {
    let (calls, limit) = (&program.shared.open_calls, Duration::from_secs(1));
    let next =
        calls.watch(program.judge(), &program.load, "keys next", Some(limit), || watcher.next().timeout(limit).wait());
    Some(next).filter(|next| !next.as_ref().is_err_and(|failure| failure.kind() == ErrorKind::DeadlineExceeded))
}

fn follow_events(program: &Program) {
    let open = |after: i64| {
        let options = WatchOptions::new().after_index(after as u64).recursive(true);
        program.client.keys().watch_with(DIRECTORY, &options).expect("a watcher")
    };
    let (mut position, mut cluster, mut watcher) = (1, 0, open(1));
    let mut last_event = None;
    program.shared.effort.borrow_mut().long_lived += 1;
    while program.is_running() || !due(program, position).is_empty() {
        if program.has_run_out(LOAD_ENDS_AT) {
            return program.report_late(Check::WatcherBehind, &format!("a watcher of the keys API is at {position}"));
        }
        let asked_at = machine::now();
        let next = next_event(program, &mut watcher);
        let is_replaced = cluster != program.etcd().current();
        let must_notice = is_replaced && lacks_event(&program.etcd().store(), last_event.as_ref());
        match next {
            None if must_notice => {}
            Some(Err(failure)) if must_notice && failure.is_transient() => {}
            Some(Ok(event)) if must_notice => {
                let change = Some(as_change(&event));
                let has_both = |store: &Store| ![&last_event, &change].iter().any(|it| lacks_event(store, it.as_ref()));
                if !fits_any_history(program.etcd(), has_both) {
                    program.report(Check::Events, format_args!("the keys API has gone on in another history"));
                }
            }
            // Without `resync`, the keys API has no way to continue in another history.
            _ if is_replaced => {
                if !must_notice {
                    program.judge().except(Exception::RevisionOfReplacedCluster);
                }
                (position, cluster) = (program.etcd().store().revision, program.etcd().current());
                watcher = open(position);
                last_event = None;
            }
            None => {}
            Some(Ok(event)) => {
                position = check_event(program, position, &event);
                last_event = Some(as_change(&event));
            }
            Some(Err(failure)) if failure.api_code() == Some(ApiCode::EVENT_INDEX_CLEARED) => {
                if program.etcd().store().compacted <= position {
                    program.report(Check::FalseLoss, format_args!("at {position}: {failure}"));
                }
                position = failure.api_index().unwrap_or(0) as i64;
                watcher = open(position);
                last_event = None;
                world::sleep(Duration::from_millis(100));
            }
            Some(Err(failure)) => program.check_failure("a watcher of the keys API", &failure, asked_at, 0),
        }
    }
}

fn as_change(event: &Response) -> KeyValue {
    let node = event.node().expect("a node");
    KeyValue {
        key: node.key().to_vec().into(),
        value: node.value().to_vec().into(),
        mod_revision: node.modified_index() as i64,
        ..KeyValue::default()
    }
}

/// Returns the event's index.
fn check_event(program: &Program, position: i64, event: &Response) -> i64 {
    let (node, due) = (event.node().expect("a node"), due(program, position));
    let index = node.modified_index() as i64;
    let is_it = |change: &KeyValue| {
        (&change.key[..], change.mod_revision, &change.value[..], change.version == 0)
            == (node.key(), index, node.value(), is_delete(event))
    };
    program.judge().count("events", 1);
    if !due.first().is_some_and(is_it) && index <= program.etcd().cluster().revision_at(LOAD_ENDS_AT) {
        let (told, stored) = (format!("{} {}@{index}", event.action_name(), text(node.key())), stored_summary(&due));
        program.report(Check::Events, format_args!("after {position} the keys API has {told}, and etcd {stored}"));
    }
    index
}
