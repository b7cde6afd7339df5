//! The watchers of both APIs answer their readers alike.

use etcd_client::testing::messages::WatchResponse;
use etcd_client::{Context, Error, ErrorKind};

use super::watchers::{cancelled, created, in_tree, puts, serving, unchecked, watch, watch_tree};
use crate::member::Protocol::V3;
use crate::watching::{PATIENCE, ready};

fn status<T>(result: Result<T, Error>) -> Result<(), ErrorKind> {
    result.map(drop).map_err(|failure| failure.kind())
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
fn the_keys_api_tells_an_ended_context_before_a_second_reader_or_a_drop() {
    let server = serving(vec![vec![created(10)]]);
    let (mut watcher, context) = (watch_tree(&server), ended_context());
    let _waiting = watcher.next().start();
    assert_eq!(status(watcher.next().context(&context).wait()), Err(ErrorKind::Canceled));
    let late = watcher.next().context(&context);
    drop(watcher);
    assert_eq!(status(late.wait()), Err(ErrorKind::Canceled));
}

#[test]
fn the_native_api_tells_an_ended_context_before_a_second_reader_or_a_drop() {
    let server = serving(vec![vec![created(10)]]);
    let (mut watcher, context) = (watch(&server, &unchecked()), ended_context());
    let _waiting = watcher.next().start();
    assert_eq!(status(watcher.next().context(&context).wait()), Err(ErrorKind::Canceled));
    let late = watcher.next().context(&context);
    drop(watcher);
    assert_eq!(status(late.wait()), Err(ErrorKind::Canceled));
}

#[test]
fn in_the_keys_api_an_untaken_future_keeps_its_event() {
    let server = serving(vec![vec![created(10), in_tree(puts(&[11])), in_tree(puts(&[12]))]]);
    let mut watcher = watch_tree(&server);
    let futures = [(); 2].map(|()| ready(watcher.next().start()));
    assert_eq!(futures.map(|future| future.wait().expect("an event").index()), [11, 12]);
}

#[test]
fn in_the_native_api_an_untaken_future_keeps_its_batch() {
    let server = serving(vec![vec![created(10), puts(&[11]), puts(&[12])]]);
    let mut watcher = watch(&server, &unchecked());
    let futures = [(); 2].map(|()| ready(watcher.next().start()));
    assert_eq!(futures.map(|future| future.wait().expect("a batch").events[0].kv.mod_revision()), [11, 12]);
}

#[test]
fn in_the_keys_api_an_untaken_future_keeps_its_error() {
    let server = serving(vec![vec![refused()], vec![created(10), in_tree(puts(&[11]))]]);
    let mut watcher = watch_tree(&server);
    let futures = [(); 2].map(|()| ready(watcher.next().start()));
    assert_eq!(futures.map(|future| status(future.wait())), [Err(ErrorKind::Api), Ok(())]);
}

#[test]
fn in_the_keys_api_a_ready_future_keeps_its_error_when_the_watch_ends() {
    let server = serving(vec![vec![refused()]]);
    let client = V3.client(&[server.endpoint()]);
    let mut watcher = client.keys().watch("/k").expect("a watcher");
    let future = ready(watcher.next().start());
    client.close(PATIENCE).expect("closed");
    assert_eq!(status(future.wait()), Err(ErrorKind::Api));
}

#[test]
fn in_the_native_api_an_untaken_future_keeps_its_error() {
    let server = serving(vec![vec![refused()], vec![created(10), puts(&[11])]]);
    let mut watcher = watch(&server, &unchecked());
    let futures = [(); 2].map(|()| ready(watcher.next().start()));
    assert_eq!(futures.map(|future| status(future.wait())), [Err(ErrorKind::Api), Ok(())]);
}
