//! What becomes of a lock, a page or an event whose future is freed, or never taken.

use etcd_client::capi::status::*;
use etcd_test_support::wait_until;

use crate::fixture::{Etcd, NAME, PATIENCE_MS, fails};
use crate::harness::{KvGet, Watch};

#[test]
fn a_waiter_whose_future_is_freed_goes_on_and_releases_what_it_wins() {
    let etcd = Etcd::empty();
    let (holder, abandoned, last) = (etcd.hold("holder"), etcd.session(), etcd.session());
    drop(etcd.enqueue(&abandoned, "abandoned"));
    let waiter = etcd.enqueue(&last, "last");
    assert_eq!(etcd.values(), ["holder", "abandoned", "last"]);
    drop(holder);
    let _lock = waiter.finish_lock().expect("the lock");
    assert_eq!(etcd.values(), ["last"]);
}

#[test]
fn an_untaken_lock_is_released_with_its_future_or_its_client() {
    let etcd = Etcd::empty();
    let session = etcd.session();
    let untaken = || {
        let future = session.acquire_async(None, NAME, "untaken");
        assert_eq!(future.wait(PATIENCE_MS), ETCD_OK);
        assert_eq!(etcd.values(), ["untaken"]);
        future
    };
    drop(untaken());
    etcd.wait_for_values(&[]);
    let _future = untaken();
    etcd.client.close(PATIENCE_MS).expect("closed");
    assert!(etcd.values().is_empty());
}

#[test]
fn the_page_of_a_freed_future_comes_with_the_next_call() {
    let etcd = Etcd::empty();
    etcd.oracle.put("a", "");
    etcd.oracle.put("b", "");
    let scan = etcd.client.kv().scan("", &KvGet::prefix(), 1).expect("a scan");
    drop(scan.next_async(None));
    assert_eq!(scan.page().keys(), ["a"]);
    let untaken = scan.next_async(None);
    wait_until("the page arrives", || untaken.is_ready());
    drop(untaken);
    assert_eq!(scan.page().keys(), ["b"]);
}

#[test]
fn a_blocking_call_gets_the_event_of_an_untaken_future() {
    let etcd = Etcd::empty();
    let after_index = etcd.client.set("/k", "old").expect("a set").index;
    let watcher = etcd.client.watch("/k", &Watch { after_index, ..Watch::default() }).expect("a watcher");
    let future = watcher.next_async();
    etcd.client.set("/k", "new").expect("a set");
    assert_eq!(future.wait(PATIENCE_MS), ETCD_OK);
    assert_eq!(watcher.next_within(PATIENCE_MS).expect("an event").value(), "new");
    fails(future.take(), ETCD_ERR_ALREADY_TAKEN);
}
