//! Watchers as calls, streams and iterators.

use std::future::poll_fn;
use std::pin::Pin;
use std::task::{Context, Poll, Waker};
use std::time::Duration;

use etcd_client::keys::Action;
use etcd_client::kv::{EventKind, WatchOptions};
use etcd_client::{ApiCode, ErrorKind};
use etcd_test_support::{EtcdServer, wait_until};
use futures_core::Stream;

use crate::{PATIENCE, block_on, client_of};

fn next_of<S: Stream + Unpin>(stream: &mut S) -> Option<S::Item> {
    block_on(poll_fn(|context| Pin::new(&mut *stream).poll_next(context)))
}

#[test]
fn a_dropped_next_loses_no_batch() {
    let server = EtcdServer::start();
    let client = client_of(&server);
    let mut watcher = client.kv().watch("key").unwrap();
    watcher.ready().wait().unwrap();
    for round in 0..20 {
        let value = round.to_string();
        drop(watcher.next());
        drop(watcher.next().start());
        let waiting = watcher.next().start();
        client.kv().put("key", &value).wait().unwrap();
        // In the other rounds, the drop races with the event.
        if round % 2 == 0 {
            wait_until("the call has its batch", || waiting.is_ready());
        }
        drop(waiting);
        let batch = watcher.next().timeout(PATIENCE).wait().unwrap();
        assert_eq!(batch.events.iter().map(|event| event.kv.value()).collect::<Vec<_>>(), [value.as_bytes()]);
        assert!(watcher.revision() >= Some(batch.revision));
    }
    let error = watcher.next().timeout(Duration::from_millis(50)).wait().unwrap_err();
    assert_eq!(error.kind(), ErrorKind::DeadlineExceeded);
}

#[test]
fn a_poll_that_is_given_up_loses_no_event_of_the_keys_api() {
    let server = EtcdServer::start();
    let client = client_of(&server);
    let mut watcher = client.keys().watch("/key").unwrap();
    watcher.ready().wait().unwrap();
    assert!(matches!(Pin::new(&mut watcher).poll_next(&mut Context::from_waker(Waker::noop())), Poll::Pending));
    client.keys().set("/key", "first").wait().unwrap();
    client.keys().set("/key", "second").wait().unwrap();
    client.keys().delete("/key").wait().unwrap();
    assert_eq!(watcher.next().timeout(PATIENCE).wait().unwrap().node().unwrap().value(), b"first");
    assert_eq!(next_of(&mut watcher).unwrap().unwrap().node().unwrap().value(), b"second");
    assert_eq!(watcher.into_iter().next().unwrap().unwrap().action(), Action::Delete);
}

#[test]
fn a_stream_runs_on_a_foreign_executor_and_ends_with_its_client() {
    let server = EtcdServer::start();
    let client = client_of(&server);
    client.kv().put("jobs/1", "new").wait().unwrap();
    let mut watcher =
        client.kv().watch_with("jobs/", &WatchOptions::new().prefix(true).state(true).prev_kv(true)).unwrap();
    let state = next_of(&mut watcher).unwrap().unwrap();
    assert!(state.is_state && state.events.len() == 1);

    let delete = client.kv().delete("jobs/1").start();
    let event = next_of(&mut watcher).unwrap().unwrap().events.remove(0);
    assert_eq!(event.kind, EventKind::Delete);
    assert_eq!(event.prev_kv.unwrap().value(), b"new");
    delete.wait().unwrap();

    client.close(PATIENCE).unwrap();
    assert_eq!(next_of(&mut watcher).unwrap().unwrap_err().kind(), ErrorKind::Closed);
    assert!(next_of(&mut watcher).is_none());
}

#[test]
fn a_loop_goes_on_through_an_outage_and_ends_after_a_lost_history() {
    let server = EtcdServer::start();
    let client = client_of(&server);
    let watcher = client.kv().watch("key").unwrap();
    watcher.ready().wait().unwrap();
    let mut batches = watcher.into_iter();
    server.kill();
    assert!(batches.next().unwrap().unwrap_err().is_transient());
    server.start_again();
    server.wait_healthy();
    let client = client_of(&server);
    client.kv().put("key", "first").wait().unwrap();
    assert_eq!(batches.find_map(Result::ok).unwrap().events[0].kv.value(), b"first");

    let revision = client.kv().put("key", "second").wait().unwrap().header.revision;
    client.kv().compact(revision).wait().unwrap();
    let late = client.kv().watch_with("key", &WatchOptions::new().start_revision(1)).unwrap();
    let codes: Vec<_> = late.into_iter().map(|batch| batch.unwrap_err().api_code()).collect();
    assert_eq!(codes, [Some(ApiCode::COMPACTED)]);
}
