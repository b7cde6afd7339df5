//! Scans with members that fail, lag or answer wrongly, and with calls that are cancelled or never taken.

use std::time::Duration;

use etcd_client::kv::GetResponse;
use etcd_client::kv::{GetOptions, Scan, SortField};
use etcd_client::testing::messages::{
    KeyValue, RangeRequest, RangeResponse, ResponseHeader, ResponseOp, TxnRequest, TxnResponse, response_op,
};
use etcd_client::{ApiCode, Context, ErrorKind, Pending};
use etcd_test_clients::{KeysText, ms};
use etcd_test_support::{Gate, GrpcCall, GrpcReply, ScriptedGrpc};
use prost::Message;

use crate::member::Protocol::V3;
use crate::watching::ready;

const KEYS: [&str; 5] = ["k1", "k2", "k3", "k4", "k5"];
const REVISION: i64 = 7;

/// Without the question for the cluster id.
fn pages_asked_of(server: &ScriptedGrpc) -> Vec<RangeRequest> {
    server.calls().iter().filter(|call| call.method.ends_with("/Range")).map(request).collect()
}

fn request(call: &GrpcCall) -> RangeRequest {
    RangeRequest::decode(call.message()).expect("a range request")
}

fn encoded(keys: &[&'static str], more: bool) -> Vec<u8> {
    let header = Some(ResponseHeader { revision: REVISION, ..Default::default() });
    let kvs = keys.iter().map(|key| KeyValue { key: (*key).into(), ..Default::default() }).collect();
    RangeResponse { header, kvs, more, count: KEYS.len() as i64 }.encode_to_vec()
}

/// The first of `KEYS` that the request asks for.
fn next_key(call: &GrpcCall) -> Vec<u8> {
    let position = KEYS.partition_point(|key| *key.as_bytes() < *request(call).key);
    encoded(&KEYS[position..=position], position + 1 < KEYS.len())
}

fn answer(call: &GrpcCall) -> GrpcReply {
    GrpcReply::message(&next_key(call))
}

fn behind() -> GrpcReply {
    GrpcReply::refusal(11, "etcdserver: mvcc: required revision is a future revision")
}

fn held_by(gate: &Gate) -> ScriptedGrpc {
    let gate = gate.clone();
    ScriptedGrpc::by(move |call| GrpcReply::head().wait(&gate).data(&next_key(call)).status(0, ""))
}

/// A serializable scan in pages of one key. Its client is dropped at once.
fn scan_of(servers: &[&ScriptedGrpc]) -> Scan {
    let client = V3.client(&servers.iter().map(|server| server.endpoint()).collect::<Vec<_>>());
    client.kv().scan_in_pages("k", &GetOptions::new().prefix(true).serializable(true), 1).expect("a scan")
}

fn remaining_keys(scan: Scan) -> Vec<String> {
    scan.into_iter().flat_map(|page| page.expect("no error").kvs.keys_text()).collect()
}

/// The keys of the next page, which must exist.
fn next_keys(scan: &mut Scan) -> Vec<String> {
    scan.next().wait().expect("no error").expect("a page").kvs.keys_text()
}

fn keys_of(future: Pending<Option<GetResponse>>) -> Vec<String> {
    future.wait().expect("no error").map_or(Vec::new(), |page| page.kvs.keys_text())
}

#[test]
fn refused_arguments_are_named_and_nothing_is_sent() {
    let server = ScriptedGrpc::by(answer);
    let (client, prefix) = (V3.client(&[server.endpoint()]), GetOptions::new().prefix(true));
    for (options, name) in [
        (prefix.clone().sort(SortField::Key), "sort()"),
        (prefix.clone().count_only(true), "count_only()"),
        (GetOptions::new(), "key"),
    ] {
        let failure = client.kv().scan("", &options).expect_err(name);
        assert!(failure.kind() == ErrorKind::InvalidArgument && failure.to_string().contains(name), "{failure:?}");
    }
    let mut scan = client.kv().scan("", &prefix).expect("a scan");
    client.close(Duration::ZERO).expect("closed");
    assert_eq!(scan.next().wait().expect_err("closed").kind(), ErrorKind::Closed);
    assert_eq!(client.kv().scan("", &prefix).expect_err("closed").kind(), ErrorKind::Closed);
    assert_eq!(server.connections(), 0);
}

#[test]
fn after_an_error_the_same_page_is_asked_for() {
    let mut calls = 0;
    let server = ScriptedGrpc::by(move |call| {
        calls += 1;
        if calls == 2 { GrpcReply::refusal(7, "etcdserver: permission denied") } else { answer(call) }
    });
    let mut scan = scan_of(&[&server]);
    next_keys(&mut scan);
    assert_eq!(scan.next().wait().expect_err("refused").kind(), ErrorKind::Api);
    assert_eq!(remaining_keys(scan), KEYS[1..]);
    let calls = server.calls();
    assert_eq!(request(&calls[1]), request(&calls[2]));
}

#[test]
fn a_member_that_lags_is_passed_over() {
    let stopped = GrpcReply::refusal(14, "etcdserver: server stopped");
    let first = ScriptedGrpc::by(move |call| if request(call).revision == 0 { answer(call) } else { stopped.clone() });
    let (lagging, current) = (ScriptedGrpc::always(behind()), ScriptedGrpc::by(answer));
    assert_eq!(remaining_keys(scan_of(&[&first, &lagging, &current])), KEYS);
    assert!(!pages_asked_of(&lagging).is_empty());
    assert!(pages_asked_of(&current).iter().all(|request| request.revision == REVISION && request.serializable));
}

#[test]
fn the_only_member_is_made_to_catch_up() {
    let server = ScriptedGrpc::by(|call| match request(call) {
        RangeRequest { revision: REVISION, serializable: true, .. } => behind(),
        _ => answer(call),
    });
    assert_eq!(remaining_keys(scan_of(&[&server])), KEYS);
}

#[test]
fn a_member_that_lags_is_made_to_catch_up_by_a_get_of_many_keys_too() {
    let server = ScriptedGrpc::by(|call| match call.method.ends_with("/Range").then(|| request(call)) {
        None => GrpcReply::refusal(3, "etcdserver: too many operations in txn request"),
        Some(RangeRequest { revision: REVISION, serializable: true, .. }) => behind(),
        Some(_) => answer(call),
    });
    let options = GetOptions::new().serializable(true);
    let found = V3.client(&[server.endpoint()]).kv().get_many_with(&KEYS[3..], &options).wait().expect("both keys");
    assert_eq!((found.header.revision, found.kvs.iter().flatten().count()), (REVISION, 2));
}

#[test]
fn a_response_that_does_not_advance_the_scan_is_invalid() {
    for keys in [&[][..], &["k1"], &["k3", "k2"], &["k2", "k2"], &["k2", "l"]] {
        let replies = [&["k1"], keys, &["k2"]].map(|keys| GrpcReply::message(&encoded(keys, true)));
        let server = ScriptedGrpc::sequence(replies.into());
        let mut scan = scan_of(&[&server]);
        next_keys(&mut scan);
        assert_eq!(scan.next().wait().expect_err("invalid").kind(), ErrorKind::InvalidResponse, "{keys:?}");
        assert_eq!(next_keys(&mut scan), ["k2"]);
    }
}

#[test]
fn a_page_that_nobody_takes_comes_with_the_next_call() {
    let gate = Gate::new();
    let server = held_by(&gate);
    let mut scan = scan_of(&[&server]);
    let _running = scan.next().start();
    server.wait_for_calls(1);
    let failure = scan.next().timeout(ms(10)).wait().expect_err("the first call still runs");
    assert_eq!(failure.kind(), ErrorKind::DeadlineExceeded);
    gate.open();
    assert_eq!(next_keys(&mut scan), ["k1"]);
    let _untaken = ready(scan.next().start());
    assert_eq!(remaining_keys(scan), KEYS[1..]);
    assert_eq!(server.calls().len(), KEYS.len());
}

#[test]
fn a_cancelled_call_loses_no_page() {
    let gate = Gate::new();
    let server = held_by(&gate);
    let mut scan = scan_of(&[&server]);
    let context = Context::new();
    let future = scan.next().context(&context).start();
    server.wait_for_calls(1);
    context.cancel();
    assert_eq!(future.wait().expect_err("cancelled").kind(), ErrorKind::Canceled);
    gate.open();
    assert_eq!(remaining_keys(scan), KEYS);
}

#[test]
fn futures_outlive_their_scan_and_give_each_page_once() {
    let gate = Gate::new();
    let server = held_by(&gate);
    let mut scan = scan_of(&[&server]);
    let futures: Vec<_> = (0..KEYS.len() + 2).map(|_| scan.next().start()).collect();
    drop(scan);
    gate.open();
    assert_eq!(futures.into_iter().rev().flat_map(keys_of).collect::<Vec<_>>(), KEYS);
}

fn page(keys: &[&'static str], more: bool, count: i64) -> RangeResponse {
    let page = RangeResponse::decode(&*encoded(keys, more)).expect("a page");
    RangeResponse { count, ..page }
}

/// Refuses the lookup of the keys API, so that the first page of a listing comes alone in its transaction.
fn serving(pages: Vec<RangeResponse>) -> ScriptedGrpc {
    let mut pages = pages.into_iter().cycle();
    ScriptedGrpc::by(move |call| {
        if call.method.ends_with("/Range") {
            return GrpcReply::message(&pages.next().expect("a page").encode_to_vec());
        }
        if !call.method.ends_with("/Txn") || TxnRequest::decode(call.message()).expect("a request").success.len() > 1 {
            return GrpcReply::refusal(7, "etcdserver: permission denied");
        }
        let page = pages.next().expect("a page");
        let header = page.header;
        let responses = vec![ResponseOp { response: Some(response_op::Response::ResponseRange(page)) }];
        GrpcReply::message(&TxnResponse { header, succeeded: true, responses }.encode_to_vec())
    })
}

#[test]
fn a_scan_that_lacks_keys_tells_the_program_to_start_again() {
    let server = serving(vec![page(&["k1"], true, 3), page(&["k3"], false, 1)]);
    let mut scan = scan_of(&[&server]);
    next_keys(&mut scan);
    let failure = scan.next().wait().expect_err("a gap");
    assert_eq!((failure.kind(), failure.api_code()), (ErrorKind::Api, Some(ApiCode::FUTURE_REVISION)));
    assert!(failure.to_string().contains("counted 3 keys in a range, but has sent only 2"), "{failure:?}");
}

#[test]
fn a_listing_that_lacks_keys_is_read_once_more() {
    let after_the_first_page = vec![page(&["/d/a"], true, 3), page(&["/d/c"], false, 1)];
    let after_a_skip = vec![page(&["/d/a/1"], true, 9), page(&["/d/b"], true, 2), page(&[], false, 0)];
    let complete = vec![page(&["/d/a/1"], true, 9), page(&["/d/b", "/d/c"], false, 2)];
    for lacking in [after_the_first_page, after_a_skip] {
        let (always, once) = (serving(lacking.clone()), serving([lacking, complete.clone()].concat()));
        let list = |server: &ScriptedGrpc| V3.client(&[server.endpoint()]).keys().get("/d/").wait();
        assert_eq!(list(&always).expect_err("a gap").kind(), ErrorKind::InvalidResponse);
        assert_eq!(list(&once).expect("a listing").node().expect("a node").children().len(), 3);
    }
}
