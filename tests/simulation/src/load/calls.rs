//! Gets, puts, deletes, transactions and scans of the v3 API.

use std::time::Duration;

use bytes::Bytes;
use etcd_client::kv::{GetOptions, GetResponse, OpResponse};
use etcd_client::{ApiCode, Error, Result};
use etcd_test_checker::Seeded;
use etcd_test_checker::transactions::{Call, Outcome, Request};
use etcd_test_load::kv_calls::{self, KvCalls};
use etcd_test_load::kv_requests::Requests;

use super::crowd;
use super::program::{Limit, Program, blocking};
use crate::etcd::{Command, KeyRange};
use crate::properties::watches::{is_state, told_summary};
use crate::properties::{Check, Exception, calls, fits_any_history, was_replaced};
use crate::schedule::{Keys, LOAD_ENDS_AT, Limits};
use crate::{machine, world};

const CALLS: KvCalls = KvCalls(Keys::Small.prefix());

pub(super) fn run(program: &Program, pause_ms: u64, large_bytes: usize, limits: Limits) {
    let random = Seeded::new(program.below(u64::MAX));
    let mut requests = Requests::new(random, program.load.seed as usize).with_large_values(large_bytes);
    while program.pause_writes(pause_ms) {
        if program.below(16) == 0 {
            get_serializable(program, program.limit(limits));
        }
        let outcome = make_call(program, requests.choose(), limits);
        program.shared.effort.borrow_mut().bytes += large_bytes as u64 / 10;
        if let Outcome::Answered { revision, reply } = outcome {
            requests.note(revision, &reply);
        }
    }
}

fn make_call(program: &Program, request: Request, limits: Limits) -> Outcome {
    let (limit, start, is_asynchronous) = (program.limit(limits), calls::now(), program.below(4) == 0);
    let call = |context: Option<&_>| match program.client.kv() {
        kv if is_asynchronous => CALLS.start(kv, context, &request).wait(),
        kv => CALLS.run(kv, context, &request),
    };
    let result = match request {
        Request::Get { .. } => program.read("get", limit, call),
        Request::Put { .. } | Request::PlainPut { .. } => program.write("put", limit, call),
        Request::Delete { .. } | Request::PlainDelete { .. } => program.write("delete", limit, call),
        Request::Txn { .. } => program.write("commit", limit, call),
    };
    record(program, request, start, result)
}

pub(super) fn plain_in_rounds(program: &Program, limits: Limits) {
    let mut requests = Requests::new(Seeded::new(program.below(u64::MAX)), program.load.seed as usize);
    crowd::in_rounds(program, |step| {
        make_call(program, requests.choose_plain(step + program.load.client as u64), limits);
    });
}

pub(super) fn transactions_in_rounds(program: &Program, limits: Limits) {
    let mut requests = Requests::new(Seeded::new(program.below(u64::MAX)), program.load.seed as usize);
    crowd::in_rounds(program, |_| {
        if let Outcome::Answered { revision, reply } = make_call(program, requests.choose_small(), limits) {
            requests.note(revision, &reply);
        }
    });
}

/// It may be old, but it is the store at its revision.
fn get_serializable(program: &Program, limit: Limit) {
    let prefix = Keys::Small.prefix();
    let get = program.client.kv().get_with(prefix, &GetOptions::new().prefix(true).serializable(true));
    let Ok(GetResponse { header, kvs, .. }) = program.read("serializable get", limit, blocking(get)) else { return };
    let revision = header.revision;
    program.add_bytes(&kvs);
    if !fits_any_history(program.etcd(), |store| is_state(store, &KeyRange::prefix(prefix), revision, &kvs, false)) {
        program.report(Check::Content, format_args!("a get at {revision} has {}", told_summary(&kvs)));
    }
}

fn add_bytes(program: &Program, response: &OpResponse) {
    match response {
        OpResponse::Get(get) => program.add_bytes(&get.kvs),
        OpResponse::Put(put) => program.add_bytes(&put.prev_kv),
        OpResponse::Delete(delete) => program.add_bytes(&delete.prev_kvs),
        OpResponse::Txn(txn) => txn.responses.iter().for_each(|part| add_bytes(program, part)),
        other => panic!("an unknown response: {other:?}"),
    }
}

fn record(program: &Program, request: Request, start: u64, result: Result<OpResponse>) -> Outcome {
    match &result {
        Ok(response) => add_bytes(program, response),
        Err(failure) => program.add_bytes(&failure.kv()),
    }
    let outcome = kv_calls::outcome(result).unwrap_or_else(|failure| {
        check_lost_history(program, &failure);
        if failure.outcome() == etcd_client::Outcome::NotApplied { Outcome::NotApplied } else { Outcome::Maybe }
    });
    program.shared.calls.kv.borrow_mut().push(Call { start, end: calls::now(), request, outcome: outcome.clone() });
    outcome
}

/// Returns whether the revision of a read is gone.
fn check_lost_history(program: &Program, failure: &Error) -> bool {
    let is_possible = match failure.api_code() {
        Some(ApiCode::COMPACTED) => program.etcd().clusters().iter().any(|cluster| cluster.state.store.compacted > 0),
        Some(ApiCode::FUTURE_REVISION) => was_replaced(program.etcd()),
        _ => return false,
    };
    if !is_possible {
        program.report(Check::UnexplainedError, failure);
    }
    true
}

pub(super) fn burst(program: &Program, count: usize) {
    while program.pause(8000) {
        let (request, start) = (Request::Get { keys: 0..1, revision: 0 }, calls::now());
        let running: Vec<_> = (0..count).map(|_| CALLS.start(program.client.kv(), None, &request)).collect();
        for get in running {
            record(program, request.clone(), start, program.call("get", Limit::Default, |_| get.wait()));
        }
    }
}

pub(super) fn fill(program: &Program, at_ms: u64, keys: usize, bytes: usize) {
    world::sleep(Duration::from_millis(at_ms));
    let value = Bytes::from(vec![b'x'; bytes]);
    for key in (0..keys).map(|number| format!("{}{number:04}", Keys::Large.prefix())) {
        machine::block_on(program.etcd().commit(|_| Command::put(key, value.clone())));
    }
}

pub(super) fn scan(program: &Program, page_len: usize) {
    let (range, etcd) = (KeyRange::prefix(Keys::Large.prefix()), program.etcd());
    while program.pause(8000) {
        let (cluster, revision_before) = (etcd.current(), etcd.store().revision);
        let Some(pages) = scan_once(program, page_len) else { continue };
        // Keys are only added, so an empty range was empty before.
        let revision = pages.first().map_or(revision_before, |page| page.header.revision);
        let kvs = || pages.iter().flat_map(|page| &page.kvs);
        let is_current = revision >= revision_before && pages.iter().all(|page| page.header.revision == revision);
        program.judge().count("scans", 1);
        match is_current && is_state(&etcd.store(), &range, revision, kvs(), false) {
            true => {}
            false if etcd.current() != cluster => program.judge().except(Exception::ScanOfReplacedCluster),
            false => program.report(Check::Content, format_args!("a scan at {revision} has {}", told_summary(kvs()))),
        }
    }
}

/// None if its revision is gone before the last page, or has other keys by then.
fn scan_once(program: &Program, page_len: usize) -> Option<Vec<GetResponse>> {
    let options = GetOptions::new().prefix(true);
    let mut scan = program.client.kv().scan_in_pages(Keys::Large.prefix(), &options, page_len).ok()?;
    let mut pages = Vec::new();
    loop {
        match program.call("scan", Limit::Default, blocking(scan.next())) {
            Ok(None) => return Some(pages),
            Ok(Some(page)) => {
                program.add_bytes(&page.kvs);
                pages.push(page);
            }
            Err(failure) if check_lost_history(program, &failure) => return None,
            Err(failure) if program.has_run_out(LOAD_ENDS_AT) => {
                program.report_late(Check::ScanStuck, &failure.to_string());
                return None;
            }
            Err(_) => world::sleep(Duration::from_millis(300)),
        }
    }
}
