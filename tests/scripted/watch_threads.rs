//! Which threads may read, stop and free a watcher, and what happens to it when its client is gone.

use std::ffi::{c_char, c_void};
use std::sync::atomic::{AtomicI32, AtomicPtr, Ordering};
use std::sync::{Mutex, PoisonError};
use std::thread;

use etcd_client::capi::client::log::{ETCD_LOG_DEBUG, etcd_config_set_log};
use etcd_client::capi::keys::watcher::etcd_watcher;
use etcd_client::capi::status::*;
use etcd_test_harness::{Failure, Watch};
use etcd_test_on_both_protocols::on_both_protocols;
use etcd_test_support::{Gate, wait_until};

use crate::member::Does::*;
use crate::member::Protocol::V2;
use crate::member::{Asked, Member, Protocol};
use crate::watch_interruptions::{bringing, raw_next};
use crate::watching::*;

/// The first event to every watch, and 32 when the gate is open.
fn bringing_more_behind(protocol: Protocol, gate: &Gate) -> Member {
    let gate = gate.clone();
    protocol.member_by(move |asked| match asked {
        Asked::Watch(_) => BringsLater(30, vec![31], gate.clone(), vec![32]),
        _ => Answers,
    })
}

#[on_both_protocols]
fn only_one_thread_waits_at_a_time(protocol: Protocol) {
    let gate = Gate::new();
    let held = gate.clone();
    let member = protocol.member_by(move |asked| match asked {
        Asked::Watch(_) => BringsLater(30, vec![], held.clone(), vec![31, 32]),
        _ => Answers,
    });
    // With an index, only the reader begins the watch.
    let watcher = watch(&protocol.client_of([&member]), &after(30));
    thread::scope(|scope| {
        let waiting = scope.spawn(|| watcher.next());
        wait_until("it waits", || !member.watched_from().is_empty());
        assert_eq!(watcher.next_within(1000).expect_err("busy").status, ETCD_ERR_BUSY);
        gate.open();
        assert_eq!(waiting.join().expect("no panic").expect("an event").index, 31);
    });
    assert_eq!(indexes(&watcher, 1), [32], "the refused call has taken nothing");
}

#[test]
fn stopping_is_for_ever_twice_is_fine_and_before_the_first_next_too() {
    let member = bringing(V2, vec![31]);
    let client = V2.client_of([&member]);
    let watcher = watch(&client, &after(30));
    for _ in 0..2 {
        assert_eq!(watcher.stop(0), ETCD_OK);
        assert_eq!(fails(&watcher).status, ETCD_ERR_CLOSED);
    }
    assert_eq!(watcher.stop(-1), ETCD_ERR_INVALID_ARGUMENT);
    assert_eq!(member.connections(), 0);
    let read = watch(&client, &Watch::default());
    assert_eq!(indexes(&read, 1), [31]);
    assert_eq!(read.stop(0), ETCD_OK);
    assert_eq!(fails(&read).status, ETCD_ERR_CLOSED);
    member.wait_for_ended(1);
}

#[on_both_protocols]
fn a_closed_client_refuses_new_watchers_and_a_freed_one_keeps_its_watchers_going(protocol: Protocol) {
    let gate = Gate::new();
    let member = bringing_more_behind(protocol, &gate);
    let client = protocol.client_of([&member]);
    let watcher = watch(&client, &Watch::default());
    let later = watch(&client, &after(30));
    assert_eq!(indexes(&watcher, 1), [31]);
    drop(client);
    gate.open();
    assert_eq!(indexes(&watcher, 1), [32]);
    assert_eq!(indexes(&later, 2), [31, 32], "also one that begins only now");
    drop((watcher, later));
    member.wait_for_ended(member.connections());

    let client = protocol.client_of([&member]);
    let watcher = watch(&client, &Watch::default());
    client.close(0).expect("closed");
    assert_eq!(fails(&watcher).status, ETCD_ERR_CLOSED);
    let refused = client.watch("/k", &Watch::default()).err().map(|failure: Failure| failure.status);
    assert_eq!(refused, Some(ETCD_ERR_CLOSED));
}

static WATCHER: AtomicPtr<etcd_watcher> = AtomicPtr::new(std::ptr::null_mut());
static INSIDE: AtomicI32 = AtomicI32::new(-1);

unsafe extern "C" fn next_inside(_user_data: *mut c_void, _level: i32, _message: *const c_char) {
    let watcher = WATCHER.load(Ordering::SeqCst);
    if !watcher.is_null() {
        INSIDE.store(raw_next(watcher), Ordering::SeqCst);
    }
}

#[on_both_protocols]
fn next_inside_a_callback_is_refused(protocol: Protocol) {
    // One place for both protocols.
    static ONE_AT_A_TIME: Mutex<()> = Mutex::new(());
    let _turn = ONE_AT_A_TIME.lock().unwrap_or_else(PoisonError::into_inner);
    let member = bringing(protocol, vec![31]);
    let client = protocol.client_with(&[member.endpoint()], |config| {
        // SAFETY: the configuration is alive; the callback needs no data.
        config.change(|config| unsafe {
            etcd_config_set_log(config, ETCD_LOG_DEBUG, Some(next_inside), std::ptr::null_mut(), None)
        })
    });
    let watcher = watch(&client, &after(30));
    WATCHER.store(watcher.raw(), Ordering::SeqCst);
    assert_eq!(indexes(&watcher, 1), [31]);
    WATCHER.store(std::ptr::null_mut(), Ordering::SeqCst);
    assert_eq!(INSIDE.swap(-1, Ordering::SeqCst), ETCD_ERR_WOULD_DEADLOCK);
}

#[on_both_protocols]
fn many_threads_make_read_stop_and_free_watchers_of_one_client_at_once(protocol: Protocol) {
    let member = bringing(protocol, vec![31, 32]);
    let client = protocol.client_of([&member]);
    thread::scope(|scope| {
        for thread in 0..8 {
            let client = &client;
            scope.spawn(move || {
                for round in 0..20 {
                    let watcher = watch(client, &Watch::default());
                    if (thread + round) % 3 > 0 {
                        assert_eq!(indexes(&watcher, 1), [31]);
                    }
                    if (thread + round) % 2 > 0 {
                        assert_eq!(watcher.stop(0), ETCD_OK);
                    }
                }
            });
        }
    });
    client.close(0).expect("closed");
}
