//! Which threads may read and drop a watcher, and what happens to it when its client is gone.

use std::sync::{Arc, Mutex, mpsc};
use std::thread;
use std::time::Duration;

use etcd_client::keys::{Response, WatchOptions};
use etcd_client::{Call, ErrorKind, LogLevel};
use etcd_test_clients::ms;
use etcd_test_on_both_protocols::on_both_protocols;
use etcd_test_support::{Gate, wait_until};

use crate::member::Does::*;
use crate::member::Protocol::V2;
use crate::member::{Asked, Member, Protocol};
use crate::watch_interruptions::bringing;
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
    let mut watcher = watch(&protocol.client_of([&member]), &after(30));
    let first = watcher.next();
    thread::scope(|scope| {
        let waiting = scope.spawn(|| first.wait());
        wait_until("it waits", || !member.watched_from().is_empty());
        assert_eq!(watcher.next().timeout(ms(1000)).wait().expect_err("busy").kind(), ErrorKind::Busy);
        gate.open();
        assert_eq!(waiting.join().expect("no panic").expect("an event").index(), 31);
    });
    assert_eq!(indexes(&mut watcher, 1), [32], "the refused call has taken nothing");
}

#[test]
fn dropping_is_for_ever_and_before_the_first_next_too() {
    let member = bringing(V2, vec![31]);
    let client = V2.client_of([&member]);
    let mut watcher = watch(&client, &after(30));
    let calls = [(); 2].map(|()| watcher.next().timeout(PATIENCE));
    drop(watcher);
    for call in calls {
        assert_eq!(call.wait().expect_err("dropped").kind(), ErrorKind::Closed);
    }
    assert_eq!(member.connections(), 0);
    let mut read = watch(&client, &WatchOptions::new());
    assert_eq!(indexes(&mut read, 1), [31]);
    let late = read.next().timeout(PATIENCE);
    drop(read);
    assert_eq!(late.wait().expect_err("dropped").kind(), ErrorKind::Closed);
    member.wait_for_ended(1);
}

#[on_both_protocols]
fn a_closed_client_refuses_new_watchers_and_a_dropped_one_keeps_its_watchers_going(protocol: Protocol) {
    let gate = Gate::new();
    let member = bringing_more_behind(protocol, &gate);
    let client = protocol.client_of([&member]);
    let mut watcher = watch(&client, &WatchOptions::new());
    let mut later = watch(&client, &after(30));
    assert_eq!(indexes(&mut watcher, 1), [31]);
    drop(client);
    gate.open();
    assert_eq!(indexes(&mut watcher, 1), [32]);
    assert_eq!(indexes(&mut later, 2), [31, 32], "also one that begins only now");
    drop((watcher, later));
    member.wait_for_ended(member.connections());

    let client = protocol.client_of([&member]);
    let mut watcher = watch(&client, &WatchOptions::new());
    client.close(Duration::ZERO).expect("closed");
    assert_eq!(fails(&mut watcher).kind(), ErrorKind::Closed);
    assert_eq!(client.keys().watch("/k").expect_err("closed").kind(), ErrorKind::Closed);
}

#[on_both_protocols]
fn next_inside_a_callback_is_refused(protocol: Protocol) {
    let member = bringing(protocol, vec![31]);
    let inner_call: Arc<Mutex<Option<Call<Response>>>> = Arc::default();
    let (sender, results) = mpsc::channel();
    let log = {
        let inner_call = inner_call.clone();
        move |_, _: &str| {
            let call = inner_call.lock().expect("no panic").take();
            if let Some(call) = call {
                sender.send(call.wait()).expect("a receiver");
            }
        }
    };
    let client = protocol.client_with(&[member.endpoint()], |config| config.log(LogLevel::Debug, log.clone()));
    let mut watcher = watch(&client, &after(30));
    *inner_call.lock().expect("no panic") = Some(watcher.next());
    assert_eq!(indexes(&mut watcher, 1), [31]);
    let inside = results.recv_timeout(PATIENCE).expect("a line of the log");
    assert_eq!(inside.expect_err("refused").kind(), ErrorKind::WouldDeadlock);
}

#[on_both_protocols]
fn many_threads_make_read_and_drop_watchers_of_one_client_at_once(protocol: Protocol) {
    let member = bringing(protocol, vec![31, 32]);
    let client = protocol.client_of([&member]);
    thread::scope(|scope| {
        for thread in 0..8 {
            let client = &client;
            scope.spawn(move || {
                for round in 0..20 {
                    let mut watcher = watch(client, &WatchOptions::new());
                    if (thread + round) % 3 > 0 {
                        assert_eq!(indexes(&mut watcher, 1), [31]);
                    }
                }
            });
        }
    });
    client.close(Duration::ZERO).expect("closed");
}
