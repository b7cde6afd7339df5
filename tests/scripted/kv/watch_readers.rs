//! The watchers of both APIs answer their readers alike.

use etcd_client::testing::messages::WatchResponse;
use etcd_test_harness::capi::status::*;
use etcd_test_harness::{Context, Failure, Future};

use super::watchers::{cancelled, created, in_tree, puts, serving, unchecked, watch, watch_tree};
use crate::member::Protocol::V3;
use crate::watching::{PATIENCE_MS, next};

fn ready(future: Future) -> Future {
    assert_eq!(future.wait(PATIENCE_MS), ETCD_OK);
    future
}

fn status<T>(result: Result<T, Failure>) -> i32 {
    result.err().map_or(ETCD_OK, |failure| failure.status)
}

fn ended_context() -> Context {
    let context = Context::new();
    context.cancel();
    context
}

fn refused() -> WatchResponse {
    let cancel_reason = "etcdserver: no such thing".into();
    WatchResponse { created: true, cancel_reason, ..cancelled() }
}

#[test]
fn the_keys_api_tells_an_ended_context_before_a_second_reader_or_a_stop() {
    let server = serving(vec![vec![created(10)]]);
    let (watcher, context) = (watch_tree(&server), ended_context());
    let _waiting = watcher.next_async();
    assert_eq!(status(watcher.next_with(Some(&context))), ETCD_ERR_CANCELED);
    assert_eq!(watcher.stop(PATIENCE_MS), ETCD_OK);
    assert_eq!(status(watcher.next_with(Some(&context))), ETCD_ERR_CANCELED);
}

#[test]
fn the_native_api_tells_an_ended_context_before_a_second_reader_or_a_stop() {
    let server = serving(vec![vec![created(10)]]);
    let (watcher, context) = (watch(&server, unchecked()), ended_context());
    let _waiting = watcher.next_async(None);
    assert_eq!(status(watcher.next_with(Some(&context))), ETCD_ERR_CANCELED);
    assert_eq!(watcher.stop(PATIENCE_MS), ETCD_OK);
    assert_eq!(status(watcher.next_with(Some(&context))), ETCD_ERR_CANCELED);
}

#[test]
fn in_the_keys_api_an_untaken_future_keeps_its_event() {
    let server = serving(vec![vec![created(10), in_tree(puts(&[11])), in_tree(puts(&[12]))]]);
    let watcher = watch_tree(&server);
    let futures = [(); 2].map(|()| ready(watcher.next_async()));
    assert_eq!(futures.map(|future| future.take().expect("an event").index), [11, 12]);
}

#[test]
fn a_blocking_call_gets_the_event_of_an_untaken_future() {
    let server = serving(vec![vec![created(10), in_tree(puts(&[11]))]]);
    let watcher = watch_tree(&server);
    let future = ready(watcher.next_async());
    assert_eq!(next(&watcher).index, 11);
    assert_eq!(status(future.take()), ETCD_ERR_ALREADY_TAKEN);
}

#[test]
fn in_the_native_api_an_untaken_future_keeps_its_batch() {
    let server = serving(vec![vec![created(10), puts(&[11]), puts(&[12])]]);
    let watcher = watch(&server, unchecked());
    let futures = [(); 2].map(|()| ready(watcher.next_async(None)));
    assert_eq!(futures.map(|future| future.finish_events().expect("a batch").events[0].kv.mod_revision), [11, 12]);
}

#[test]
fn in_the_keys_api_an_untaken_future_keeps_its_error() {
    let server = serving(vec![vec![refused()], vec![created(10), in_tree(puts(&[11]))]]);
    let watcher = watch_tree(&server);
    let futures = [(); 2].map(|()| ready(watcher.next_async()));
    assert_eq!(futures.map(|future| status(future.take())), [ETCD_ERR_API, ETCD_OK]);
}

#[test]
fn in_the_keys_api_a_ready_future_keeps_its_error_when_the_watch_ends() {
    let server = serving(vec![vec![refused()]]);
    let client = V3.client(&[server.endpoint()]);
    let watcher = client.watch_key("/k");
    let future = ready(watcher.next_async());
    client.close(PATIENCE_MS).expect("closed");
    assert_eq!(status(future.take()), ETCD_ERR_API);
}

#[test]
fn in_the_native_api_an_untaken_future_keeps_its_error() {
    let server = serving(vec![vec![refused()], vec![created(10), puts(&[11])]]);
    let watcher = watch(&server, unchecked());
    let futures = [(); 2].map(|()| ready(watcher.next_async(None)));
    assert_eq!(futures.map(|future| status(future.finish_events())), [ETCD_ERR_API, ETCD_OK]);
}
