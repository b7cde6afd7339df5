//! How the calls and callbacks of native watchers and mirrors end. `c/watcher.c` and `pushed` show it for the keys API.

use std::ptr::{null, null_mut};
use std::sync::atomic::AtomicPtr;
use std::sync::{Arc, mpsc};
use std::thread;

use etcd_client::capi::kv::watcher::etcd_kv_watcher_next;
use etcd_client::capi::recipes::mirror::{etcd_mirror_changed, etcd_mirror_wait};
use etcd_client::capi::refusal_codes::ETCD_API_FUTURE_REVISION;
use etcd_client::capi::status::*;
use etcd_test_support::{GrpcReply, ScriptedGrpc, wait_until};

use crate::fixture::{Etcd, PATIENCE_MS, blocked, fails};
use crate::harness::{Client, KvWatch, KvWatcher, Queue, Watch};

/// With a revision, only a reader begins the watch. So a connection to the server shows that a call waits.
fn unread_watcher() -> (ScriptedGrpc, KvWatcher) {
    let server = ScriptedGrpc::always(GrpcReply::silence());
    let watcher = Client::of(&server.endpoint()).kv().watch("k", &KvWatch::default().after(10)).expect("a watcher");
    (server, watcher)
}

#[test]
fn a_stop_in_another_thread_wakes_the_reader() {
    let (server, watcher) = unread_watcher();
    thread::scope(|scope| {
        let reader = scope.spawn(|| watcher.next_with(None));
        wait_until("the call waits", || server.connections() > 0);
        assert_eq!(watcher.stop(PATIENCE_MS), ETCD_OK);
        fails(reader.join().expect("no panic"), ETCD_ERR_CLOSED);
    });
    fails(watcher.next_with(None), ETCD_ERR_CLOSED);
}

#[test]
fn a_free_in_another_thread_wakes_the_reader() {
    let (server, watcher) = unread_watcher();
    let raw = AtomicPtr::new(watcher.raw());
    thread::scope(|scope| {
        // SAFETY: the header allows a free while this call waits.
        let reader = scope.spawn(|| unsafe { etcd_kv_watcher_next(raw.into_inner(), null(), null_mut(), null_mut()) });
        wait_until("the call waits", || server.connections() > 0);
        drop(watcher);
        assert_eq!(reader.join().expect("no panic"), ETCD_ERR_CLOSED);
    });
}

#[test]
fn freeing_a_mirror_in_another_thread_ends_all_waits() {
    let etcd = Etcd::empty();
    let mirror = etcd.client.kv().mirror("m/").expect("a mirror");
    mirror.wait(None, 0).expect("a state");
    let [first, second] = [mirror.raw(); 2].map(AtomicPtr::new);
    thread::scope(|scope| {
        // SAFETY: the header allows a free while these calls wait.
        let calls = unsafe {
            [
                blocked(scope, || etcd_mirror_wait(first.into_inner(), null(), i64::MAX, null_mut())),
                blocked(scope, || etcd_mirror_changed(second.into_inner(), null(), i64::MAX, null_mut(), null_mut())),
            ]
        };
        drop(mirror);
        assert_eq!(calls.map(|call| call.join().expect("no panic")), [ETCD_ERR_CLOSED; 2]);
    });
}

#[test]
fn a_watcher_of_either_api_can_be_stopped_unread_and_twice_but_not_with_a_negative_timeout() {
    let (server, native) = unread_watcher();
    let client = Client::over_v2(&server.endpoint());
    let of_keys = client.watch("/k", &Watch { after_index: 10, ..Watch::default() }).expect("a watcher");
    for (timeout_ms, status) in [(-1, ETCD_ERR_INVALID_ARGUMENT), (0, ETCD_OK), (0, ETCD_OK)] {
        assert_eq!([native.stop(timeout_ms), of_keys.stop(timeout_ms)], [status; 2]);
    }
    fails(native.next_with(None), ETCD_ERR_CLOSED);
    fails(of_keys.next_with(None), ETCD_ERR_CLOSED);
    assert_eq!(server.connections(), 0);
}

#[test]
fn a_callback_on_a_queue_is_the_only_reader_until_the_stop() {
    let etcd = Etcd::empty();
    let written = etcd.oracle.put("k", "old");
    let watcher = Arc::new(etcd.client.kv().watch("k", &KvWatch::default().with_state()).expect("a watcher"));
    let (queue, (sender, received), inner) = (Queue::default(), mpsc::channel(), watcher.clone());
    let (started, told) = watcher.start(Some(&queue), move |batch| {
        // Other threads see the batch's revision only after its callback has returned.
        let elsewhere = thread::scope(|scope| scope.spawn(|| inner.revision()).join().expect("no panic"));
        sender.send((batch, [elsewhere, inner.revision()], inner.ready())).expect("a receiver");
    });
    started.expect("a start");
    watcher.ready().expect("this call is no reader");
    fails(watcher.next_with(None), ETCD_ERR_BUSY);
    fails(watcher.start(None, drop).0, ETCD_ERR_BUSY);
    wait_until("the state arrives", || queue.poll(0, 0) >= 0 && told.called() > 0);
    let (batch, revisions, blocking) = received.recv().expect("a callback");
    assert_eq!(batch.expect("a state").events[0].kv.value, b"old");
    assert_eq!(revisions, [0, written]);
    fails(blocking, ETCD_ERR_WOULD_DEADLOCK);

    etcd.oracle.put("k", "unseen");
    assert_eq!(watcher.stop(0), ETCD_OK);
    wait_until("the callback is dropped", || queue.poll(0, 0) >= 0 && told.dropped() == 1);
    assert_eq!((told.called(), watcher.revision()), (1, written));
}

#[test]
fn a_callback_gets_a_final_error_once_and_none_can_start_after_it() {
    let etcd = Etcd::empty();
    let watcher = || etcd.client.kv().watch("k", &KvWatch::default().after(i64::MAX)).expect("a watcher");
    let (started, (sender, received)) = (watcher(), mpsc::channel());
    started.start(None, move |result| sender.send(result).expect("a receiver")).0.expect("a start");
    let codes: Vec<_> = received.iter().map(|result| result.expect_err("an error").api_code).collect();
    assert_eq!(codes, [ETCD_API_FUTURE_REVISION]);

    let failed = watcher();
    fails(failed.next_with(None), ETCD_ERR_API);
    assert_eq!(fails(failed.start(None, drop).0, ETCD_ERR_API).api_code, ETCD_API_FUTURE_REVISION);
}

#[test]
fn a_callback_learns_of_the_close_of_its_client() {
    let etcd = Etcd::empty();
    let watcher = etcd.client.kv().watch("k", &KvWatch::default()).expect("a watcher");
    let (sender, received) = mpsc::channel();
    watcher.start(None, move |result| sender.send(result).expect("a receiver")).0.expect("a start");
    etcd.client.close(PATIENCE_MS).expect("closed");
    let statuses: Vec<_> = received.iter().map(|result| result.expect_err("closed").status).collect();
    assert_eq!(statuses, [ETCD_ERR_CLOSED]);
}
