//! What the tests of watches share: a scripted server that plays an etcd, piece by piece.

use std::time::{Duration, Instant};

use etcd_client::keys::{Response, WatchOptions, Watcher};
use etcd_client::{Client, Error, Output, Pending};
use etcd_test_clients::config_over_v2;
use etcd_test_support::{Reply, Request, wait_until};

pub(crate) const PATIENCE: Duration = Duration::from_secs(20);

/// The key that a member is asked for when it has been silent.
const ABSENT_KEY: &str = "/v2/keys/_etcd_client_is_this_member_alive";

/// The line of an event.
pub(crate) fn event(index: u64) -> String {
    event_of("/k", &format!("v{index}"), index)
}

pub(crate) fn event_of(key: &str, value: &str, index: u64) -> String {
    format!(
        "{{\"action\":\"set\",\"node\":{{\"key\":\"{key}\",\"value\":\"{value}\",\"modifiedIndex\":{index},\"createdIndex\":{index}}}}}\n"
    )
}

/// A stream that begins when the store has `index`, brings these events and stays open.
pub(crate) fn stream(index: u64, events: &[String]) -> Reply {
    head(index).unfinished_chunks(events.to_vec())
}

/// The head of the answer to a watch.
pub(crate) fn head(index: u64) -> Reply {
    Reply::etcd(200, index, "")
}

/// One event in an answer of its own.
pub(crate) fn one(index: u64) -> Reply {
    head(index).chunks([event(index)])
}

pub(crate) fn refusal(status: u16, code: i32, index: u64) -> Reply {
    let body = format!("{{\"errorCode\":{code},\"message\":\"no\",\"cause\":\"why\",\"index\":{index}}}\n");
    Reply::etcd(status, index, &body)
}

pub(crate) fn is_watch(request: &Request) -> bool {
    request.query().contains("wait=true")
}

pub(crate) fn is_stream(request: &Request) -> bool {
    request.query().contains("stream=true")
}

pub(crate) fn is_check(request: &Request) -> bool {
    request.path() == ABSENT_KEY
}

/// Whether the client wants to be told when the store has gone on, whatever the key.
pub(crate) fn is_of_the_store(request: &Request) -> bool {
    is_watch(request) && request.path() == "/v2/keys/"
}

/// What a living member of a store at `index` says when it is asked whether it is alive.
pub(crate) fn alive(index: u64) -> Reply {
    refusal(404, 100, index)
}

/// The index that a watch asks for.
pub(crate) fn wait_index(request: &Request) -> u64 {
    let pairs = request.query_pairs();
    let (_, index) = pairs.iter().find(|(name, _)| name == "waitIndex").expect("a waitIndex");
    index.parse().expect("a number")
}

pub(crate) fn wait_indexes(requests: &[Request]) -> Vec<u64> {
    requests.iter().filter(|request| is_watch(request)).map(wait_index).collect()
}

pub(crate) fn after(index: u64) -> WatchOptions {
    WatchOptions::new().after_index(index)
}

pub(crate) fn watch(client: &Client, options: &WatchOptions) -> Watcher {
    client.keys().watch_with("/k", options).expect("a watcher")
}

pub(crate) fn next(watcher: &mut Watcher) -> Response {
    watcher.next().timeout(PATIENCE).wait().expect("an event")
}

pub(crate) fn fails(watcher: &mut Watcher) -> Error {
    watcher.next().timeout(PATIENCE).wait().expect_err("a failure")
}

/// The indexes of the next events.
pub(crate) fn indexes(watcher: &mut Watcher, count: usize) -> Vec<u64> {
    (0..count).map(|_| next(watcher).node().expect("a node").modified_index()).collect()
}

/// A client that starts at the first of these.
pub(crate) fn starting_at_first(endpoints: &[String]) -> Client {
    etcd_test_clients::starting_at_first(&config_over_v2(endpoints), &endpoints[0])
}

/// Calls `next` again and again for so long, and gives the failures.
pub(crate) fn failures_for(watcher: &mut Watcher, time: Duration, each: Duration) -> Vec<Error> {
    let until = Instant::now() + time;
    let mut failures = Vec::new();
    while Instant::now() < until {
        failures.push(watcher.next().timeout(each).wait().expect_err("no event"));
    }
    failures
}

/// Waits until a call has ended, and leaves its result untaken.
pub(crate) fn ready<T: Output>(pending: Pending<T>) -> Pending<T> {
    wait_until("the call has ended", || pending.is_ready());
    pending
}
