//! Watchers at servers that split, repeat, lag and refuse.

use std::pin::pin;
use std::task::{self, Waker};
use std::thread;
use std::time::{Duration, Instant};

use etcd_client::keys;
use etcd_client::kv::{Batch, WatchOptions, Watcher};
use etcd_client::testing::messages::watch_request::RequestUnion;
use etcd_client::testing::messages::*;
use etcd_client::{ApiCode, Client, Context, Error, ErrorKind};
use etcd_test_clients::{PATIENT, client, config, metric, ms};
use etcd_test_support::{GrpcReply, ScriptedGrpc, wait_until};
use prost::Message;

use super::server::{REVISION, answer, method, requests};
use crate::member::Protocol::V3;
use crate::watching::{after, fails, next};

/// Without checks of the member, which a stalled machine could fail.
pub(super) fn unchecked() -> WatchOptions {
    WatchOptions::new().idle_timeout(Duration::ZERO)
}

fn at(revision: i64) -> WatchResponse {
    let header = Some(ResponseHeader { revision, cluster_id: 1, ..ResponseHeader::default() });
    WatchResponse { header, ..WatchResponse::default() }
}

pub(super) fn created(revision: i64) -> WatchResponse {
    WatchResponse { created: true, ..at(revision) }
}

pub(super) fn cancelled() -> WatchResponse {
    WatchResponse { canceled: true, ..at(REVISION) }
}

pub(super) fn puts(revisions: &[i64]) -> WatchResponse {
    let kv = |mod_revision| Some(KeyValue { key: "k".into(), mod_revision, ..KeyValue::default() });
    let events = revisions.iter().map(|revision| Event { kv: kv(*revision), ..Event::default() }).collect();
    WatchResponse { events, ..at(REVISION) }
}

fn large(revision: i64) -> WatchResponse {
    let mut response = puts(&[revision]);
    response.events[0].kv.as_mut().expect("a key").value = vec![0; 1 << 20].into();
    response
}

fn fragment(revisions: &[i64]) -> WatchResponse {
    WatchResponse { fragment: true, ..puts(revisions) }
}

/// Gives each watch the next list of responses, and repeats the last one. It ignores progress requests.
pub(super) fn serving(mut script: Vec<Vec<WatchResponse>>) -> ScriptedGrpc {
    ScriptedGrpc::by(move |call| {
        if method(call) != "Watch" {
            return answer(call);
        }
        let request = WatchRequest::decode(call.message()).expect("a request").request_union;
        let Some(RequestUnion::CreateRequest(create)) = request else { return GrpcReply::silence() };
        let responses = match script.len() {
            _ if !create.progress_notify => vec![created(0)],
            1 => script[0].clone(),
            _ => script.remove(0),
        };
        let head = if call.earlier == 0 { GrpcReply::head() } else { GrpcReply::default() };
        let encode = |response| WatchResponse { watch_id: create.watch_id, ..response }.encode_to_vec();
        responses.into_iter().fold(head, |reply, response| reply.data(&encode(response)))
    })
}

pub(super) fn watch(server: &ScriptedGrpc, options: &WatchOptions) -> Watcher {
    let client = Client::new(config(&[server.endpoint()]).request_timeout(PATIENT)).expect("a client");
    client.kv().watch_with("k", options).expect("a watcher")
}

fn stream_requests(server: &ScriptedGrpc) -> impl Iterator<Item = RequestUnion> {
    requests::<WatchRequest>(server, "Watch").into_iter().filter_map(|request| request.request_union)
}

fn watches(server: &ScriptedGrpc) -> Vec<WatchCreateRequest> {
    let watch = |request| if let RequestUnion::CreateRequest(create) = request { Some(create) } else { None };
    stream_requests(server).filter_map(watch).filter(|create| create.progress_notify).collect()
}

fn start_revisions(server: &ScriptedGrpc) -> Vec<i64> {
    watches(server).iter().map(|create| create.start_revision).collect()
}

fn wait_for_cancel(server: &ScriptedGrpc) {
    let cancel = RequestUnion::CancelRequest(WatchCancelRequest { watch_id: watches(server)[0].watch_id });
    wait_until("the watch is cancelled", || stream_requests(server).any(|request| request == cancel));
}

/// The next result within a minute that is not an outage.
fn past_outages(watcher: &mut Watcher) -> Result<Batch, Error> {
    let context = Context::with_timeout(PATIENT);
    loop {
        match watcher.next().context(&context).wait() {
            Err(failure) if failure.kind() == ErrorKind::Cluster => {}
            result => return result,
        }
    }
}

fn revisions(watcher: &mut Watcher) -> Vec<i64> {
    let batch = past_outages(watcher).expect("a batch");
    batch.events.iter().map(|event| event.kv.mod_revision()).collect()
}

#[test]
fn fragments_are_joined_and_an_unfinished_revision_is_asked_for_again() {
    let server = serving(vec![
        vec![created(10), fragment(&[11, 12]), fragment(&[12]), fragment(&[12, 13]), at(20), cancelled()],
        vec![created(20), fragment(&[13]), puts(&[13, 14])],
    ]);
    let mut watcher = watch(&server, &unchecked());
    assert_eq!([(); 3].map(|()| revisions(&mut watcher)), [vec![11], vec![12, 12, 12], vec![13, 13, 14]]);
    assert_eq!(start_revisions(&server), [0, 13]);
}

/// A watcher of the keys API, at a client whose namespace must not apply to it.
pub(super) fn watch_tree(server: &ScriptedGrpc) -> keys::Watcher {
    let client =
        V3.client_with(&[server.endpoint()], |config| config.namespace("other").set("max_response_bytes", "1000"));
    client.keys().watch_with("/", &after(10).recursive(true).idle_timeout(Duration::ZERO)).expect("a watcher")
}

pub(super) fn in_tree(mut response: WatchResponse) -> WatchResponse {
    response.events.iter_mut().for_each(|event| event.kv.as_mut().expect("a key").key = "/k".into());
    response
}

#[test]
fn the_keys_api_also_gets_each_revision_whole_and_once() {
    // A grpc-proxy may name the cluster only with the events.
    let merged = WatchResponse { created: true, ..WatchResponse::default() };
    let script = [
        vec![merged, fragment(&[11, 12]), fragment(&[12]), fragment(&[12, 13]), cancelled()],
        vec![created(20), puts(&[12]), fragment(&[13]), puts(&[13, 14])],
    ];
    let server = serving(script.map(|responses| responses.into_iter().map(in_tree).collect()).into());
    let mut watcher = watch_tree(&server);
    let events = [(); 7].map(|()| next(&mut watcher));
    assert_eq!(events.each_ref().map(|event| event.index()), [11, 12, 12, 12, 13, 13, 14]);
    assert_eq!(events.each_ref().map(|event| event.more_follow()), [false, true, true, false, true, false, false]);
    assert!(events.iter().all(|event| event.cluster_id() == Some("1")));
    assert_eq!(start_revisions(&server), [11, 13]);
}

#[test]
fn the_keys_api_fails_at_a_response_of_too_many_bytes_or_events() {
    let long = WatchResponse { events: vec![large(11).events.remove(0); 9], ..at(11) };
    for oversized in [long, puts(&vec![11; 42_000])] {
        let server = serving(vec![vec![created(10), in_tree(oversized), in_tree(puts(&[12]))]]);
        let failure = fails(&mut watch_tree(&server));
        assert_eq!(failure.kind(), ErrorKind::TooLarge);
        assert!(failure.to_string().contains(&(8 << 20).to_string()), "{failure:?}");
    }
}

#[test]
fn a_member_that_lags_or_repeats_itself_brings_nothing_twice() {
    let server = serving(vec![
        vec![created(20), cancelled()],
        vec![created(5), puts(&[6]), at(7), puts(&[20, 21]), puts(&[21]), puts(&[21, 22])],
    ]);
    let mut watcher = watch(&server, &unchecked());
    assert_eq!([(); 2].map(|()| revisions(&mut watcher)), [[21], [22]]);
    assert_eq!(start_revisions(&server), [0, 21]);
    assert!(!requests::<RangeRequest>(&server, "Range")[0].serializable);
}

#[test]
fn progress_counts_only_after_the_batches_before_it_and_moves_the_resume_point() {
    let server = serving(vec![vec![created(20), puts(&[11]), at(25), cancelled()], vec![created(25)]]);
    let mut watcher = watch(&server, &unchecked().after_revision(10));
    assert_eq!((watcher.revision(), server.connections()), (Some(10), 0));
    watcher.ready().wait().expect("a watch");
    wait_until("the watch resumes", || start_revisions(&server) == [11, 26]);
    assert_eq!(watcher.revision(), Some(10));
    assert_eq!(past_outages(&mut watcher).expect("a batch").revision, 11);
    assert_eq!(watcher.revision(), Some(25));
    assert!(!watches(&server)[0].fragment, "etcd is slow at splitting many small events");
}

#[test]
fn another_cluster_is_a_lost_history_whatever_its_revision() {
    let mut other = created(100);
    other.header.as_mut().expect("a header").cluster_id = 2;
    let script = vec![vec![created(10), cancelled()], vec![other, puts(&[11])]];
    let [first, second] = [script.clone(), script].map(serving);
    let failure = past_outages(&mut watch(&first, &unchecked())).expect_err("an error");
    assert_eq!(failure.api_code(), Some(ApiCode::FUTURE_REVISION));
    let mut with_state = watch(&second, &unchecked().after_revision(10).state(true));
    assert!(past_outages(&mut with_state).expect("a batch").is_state);
}

#[test]
fn a_state_is_checked_against_the_history_if_its_watch_fails_to_begin() {
    let server = serving(vec![vec![WatchResponse { created: true, ..cancelled() }], vec![created(REVISION)]]);
    let watcher = watch(&server, &unchecked().state(true));
    wait_until("the watch is accepted", || watcher.ready().wait().is_ok());
    assert!(requests::<RangeRequest>(&server, "Range").iter().any(|read| read.revision == REVISION));
}

#[test]
fn an_observer_of_a_lock_reads_again_after_a_reconnect() {
    let mut watches = 0;
    let server = ScriptedGrpc::by(move |call| {
        let header = at(REVISION).header;
        if method(call) != "Watch" {
            let holder = (watches < 2).then(|| KeyValue { key: "n/1".into(), mod_revision: 2, ..KeyValue::default() });
            let found = RangeResponse { header, kvs: holder.into_iter().collect(), ..RangeResponse::default() };
            return GrpcReply::message(&found.encode_to_vec());
        }
        let request = WatchRequest::decode(call.message()).expect("a request").request_union;
        let Some(RequestUnion::CreateRequest(create)) = request else { return GrpcReply::silence() };
        watches += usize::from(create.progress_notify);
        let head = if call.earlier == 0 { GrpcReply::head() } else { GrpcReply::default() };
        let reply = head.data(&WatchResponse { watch_id: create.watch_id, ..created(REVISION) }.encode_to_vec());
        if watches < 3 && create.progress_notify { reply.close() } else { reply }
    });
    let found = client(&server.endpoint()).observe_lock("n", 2).timeout(ms(30_000)).wait();
    assert!(found.expect("the vacancy").kvs.is_empty());
}

#[test]
fn a_compacted_watch_is_cancelled_at_the_server() {
    let server = serving(vec![vec![created(20), WatchResponse { compact_revision: 15, ..cancelled() }]]);
    let mut watcher = watch(&server, &unchecked().after_revision(10));
    assert_eq!(past_outages(&mut watcher).expect_err("an error").api_index(), Some(14));
    wait_for_cancel(&server);
}

#[test]
fn a_watcher_that_nobody_reads_leaves_the_stream_and_resumes_after_what_it_kept() {
    let all: Vec<_> = (11..=20).collect();
    // Only the last response overflows the queue. If another one followed, the client might leave the stream without a cancel.
    let mut overflowing = large(18);
    overflowing.events[0].kv.as_mut().expect("a key").value = vec![0; 3 << 20].into();
    let first = [created(10)].into_iter().chain((11..=17).map(large)).chain([overflowing]).collect();
    let server = serving(vec![first, vec![created(20), puts(&all)]]);
    let mut watcher = watch(&server, &unchecked());
    watcher.ready().wait().expect("a watch");
    wait_for_cancel(&server);
    assert_eq!(start_revisions(&server), [0]);
    let mut received = Vec::new();
    while received.len() < all.len() {
        received.extend(revisions(&mut watcher));
    }
    assert_eq!(received, all);
    assert!(watches(&server)[1].fragment, "a history of large values comes in pieces");
}

#[test]
fn a_response_that_stays_too_large_is_an_error_or_a_state_and_never_a_gap() {
    let oversized = WatchResponse { events: vec![large(11).events.remove(0); 9], ..at(11) };
    for state in [false, true] {
        let mut script = vec![vec![created(10), oversized.clone(), puts(&[12])]; 4];
        script.push(vec![created(10)]);
        let server = serving(script);
        let client = Client::new(config(&[server.endpoint()]).set("max_response_bytes", "1000")).expect("a client");
        let mut watcher = client.kv().watch_with("k", &unchecked().state(state).after_revision(10)).expect("a watcher");
        let result = past_outages(&mut watcher).map(|batch| batch.is_state).map_err(|failure| failure.kind());
        assert_eq!(result, if state { Ok(true) } else { Err(ErrorKind::TooLarge) });
        assert!(watches(&server).iter().take(4).map(|create| create.fragment).eq([false, true, true, true]));
    }
}

#[test]
fn a_refused_watcher_pauses_and_continues() {
    let cancel_reason = "rpc error: code = PermissionDenied desc = etcdserver: permission denied".into();
    let mut script = vec![vec![WatchResponse { created: true, cancel_reason, ..cancelled() }]; 3];
    script.push(vec![created(10), puts(&[11])]);
    let server = serving(script);
    let (mut watcher, started) = (watch(&server, &unchecked()), Instant::now());
    for failure in [watcher.ready().wait().err(), past_outages(&mut watcher).err(), watcher.ready().wait().err()] {
        let failure = failure.expect("a refusal");
        assert_eq!((failure.kind(), failure.api_code()), (ErrorKind::Api, Some(ApiCode::PERMISSION_DENIED)));
        assert_eq!(failure.api_message(), Some("etcdserver: permission denied"));
    }
    assert_eq!(revisions(&mut watcher), [11]);
    assert!(started.elapsed() >= Duration::from_millis(150));
}

// A grpc-proxy chooses the ids, and confirms a cancel sooner than a create.
#[test]
fn a_server_that_is_slow_to_answer_the_first_probe_is_not_taken_for_kine() {
    let mut creates = 0;
    let server = ScriptedGrpc::by(move |call| {
        let request = WatchRequest::decode(call.message()).ok().filter(|_| method(call) == "Watch");
        let Some(request) = request else { return answer(call) };
        let of = |watch_id, mut response: WatchResponse| {
            response.header.get_or_insert_default().cluster_id = 7;
            WatchResponse { watch_id, ..response }.encode_to_vec()
        };
        creates += i64::from(matches!(request.request_union, Some(RequestUnion::CreateRequest(_))));
        match request.request_union {
            Some(RequestUnion::CreateRequest(_)) if creates == 2 => GrpcReply::head().data(&of(1, created(REVISION))),
            Some(RequestUnion::CancelRequest(cancel)) if cancel.watch_id == 1 => {
                GrpcReply::default().data(&of(1, cancelled())).data(&of(2, created(REVISION)))
            }
            Some(RequestUnion::CreateRequest(_)) if creates > 2 => {
                GrpcReply::default().data(&of(creates, created(REVISION))).data(&of(creates, puts(&[REVISION + 1])))
            }
            _ => GrpcReply::silence(),
        }
    });
    let client = Client::new(config(&[server.endpoint()]).request_timeout(PATIENT)).expect("a client");
    assert_eq!(revisions(&mut client.kv().watch_with("k", &unchecked()).expect("a watcher")), [REVISION + 1]);
    assert_eq!(metric(&client, "watch_reconnects_total"), 0.0);
}

#[test]
fn malformed_events_are_not_delivered() {
    let mut unknown_type = puts(&[11]);
    unknown_type.events[0].r#type = 2;
    for malformed in [puts(&[12, 11]), puts(&[0]), unknown_type] {
        let server = serving(vec![vec![created(10), malformed], vec![created(10), puts(&[15])]]);
        assert_eq!(revisions(&mut watch(&server, &unchecked())), [15]);
    }
}

#[test]
fn without_a_context_only_ready_has_a_timeout() {
    let server = serving(vec![vec![]]);
    let client = Client::new(config(&[server.endpoint()]).request_timeout(ms(20))).expect("a client");
    let mut watcher = client.kv().watch_with("k", &unchecked()).expect("a watcher");
    let future = watcher.next().start();
    assert_eq!(watcher.ready().wait().expect_err("no answer").kind(), ErrorKind::DeadlineExceeded);
    // Nothing but time can show that it goes on waiting.
    thread::sleep(ms(100));
    assert!(pin!(future).poll(&mut task::Context::from_waker(Waker::noop())).is_pending());
}

#[test]
fn a_waiting_call_excludes_others_and_ends_with_the_watcher_or_its_client() {
    let server = serving(vec![vec![created(10)]]);
    let (client, context) = (client(&server.endpoint()), Context::new());
    // With a revision, only a reader begins the watch.
    let options = unchecked().after_revision(10);
    let [mut blocking, mut started, mut closed] =
        [(); 3].map(|()| client.kv().watch_with("k", &options).expect("a watcher"));
    let first = blocking.next().context(&context);
    let late = blocking.next().context(&context);
    let waiting = thread::spawn(|| first.wait());
    wait_until("the call waits", || !watches(&server).is_empty());
    assert_eq!(blocking.next().wait().expect_err("a second call").kind(), ErrorKind::Busy);
    drop(blocking);
    assert_eq!(waiting.join().expect("no panic").expect_err("dropped").kind(), ErrorKind::Closed);

    let future = started.next().context(&context).start();
    assert_eq!(started.next().wait().expect_err("a second call").kind(), ErrorKind::Busy);
    drop(started);
    assert_eq!(future.wait().expect_err("dropped").kind(), ErrorKind::Closed);
    assert_eq!(late.wait().expect_err("dropped").kind(), ErrorKind::Closed);

    let future = closed.next().start();
    client.close(Duration::ZERO).expect("a close");
    assert_eq!(future.wait().expect_err("closed").kind(), ErrorKind::Closed);
}
