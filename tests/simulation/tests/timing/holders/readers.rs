//! Readers: what they cost, whom a release wakes, and what they leave behind.

use etcd_test_harness::capi::recipes::lock::{ETCD_LOCK_NO_WAIT, ETCD_LOCK_SHARED};
use etcd_test_harness::capi::status::*;
use etcd_test_harness::{Future, KvPut};
use etcd_test_simulation::etcd::Treatment::*;
use etcd_test_simulation::etcd::{Refusal, Version};
use etcd_test_simulation::machine::now;
use etcd_test_simulation::network;
use etcd_test_simulation::world::{Setup, simulate, sleep};

use super::*;
use crate::fixture::Asked::*;
use crate::fixture::*;

fn enter(session: &Session, value: &str, flags: i32) -> Future {
    let waiter = session.acquire_with_async(None, "job", value, flags);
    sleep(ms(10));
    waiter
}

/// The requests and bytes with which readers wait behind a writer, hold the lock, and leave it to another writer.
fn cost(readers: usize, sessions: usize) -> [u64; 2] {
    simulate(Default::default(), move |world| {
        let client = client_of(world, &[0]);
        let held = client.lock(None, "job", "", HOUR_MS).expect("the lock");
        let sessions: Vec<_> = (0..sessions).map(|_| session(&client, HOUR_MS)).collect();
        let ask = |session: &Session| session.acquire_with_async(None, "job", "", ETCD_LOCK_SHARED);
        let waiters: Vec<_> = sessions.iter().cycle().take(readers).map(ask).collect();
        sleep(ms(500));
        let writer = client.lock_async("job");
        sleep(ms(500));
        held.release(None).expect("a release");
        let locks: Vec<_> = waiters.iter().map(|waiter| waiter.finish_lock().expect("the lock")).collect();
        // In this order the writer has to look again after each.
        locks.iter().rev().for_each(|lock| lock.release(None).expect("a release"));
        writer.finish_lock().expect("the lock");
        let traffic = network::traffic(CLIENT);
        [world.etcd.requests().len() as u64, traffic.bytes_sent + traffic.bytes_received]
    })
}

#[test]
fn ten_times_the_readers_cost_ten_times_the_requests_and_bytes() {
    for [few, many] in [[cost(100, 100), cost(1000, 1000)], [cost(100, 1), cost(1000, 1)]] {
        assert!(many[0] <= 11 * few[0] && many[1] <= 11 * few[1], "{few:?} and {many:?}");
    }
}

#[test]
fn a_reader_in_a_crowd_sends_little_but_its_two_writes_and_two_watches() {
    on_cluster(|world| {
        let client = client_of(world, &[0]);
        let (held, session) = (client.lock(None, "job", "", HOUR_MS).expect("the lock"), session(&client, HOUR_MS));
        let waiters: Vec<_> = (0..300).map(|_| session.acquire_with_async(None, "job", "", ETCD_LOCK_SHARED)).collect();
        sleep(ms(500));
        held.release(None).expect("a release");
        waiters.iter().for_each(|waiter| waiter.finish_lock().expect("the lock").release(None).expect("a release"));
        sleep(ms(10));
        let messages = asked(world).len();
        assert!(messages <= 6 * 300 + 50, "{messages}");
    });
}

#[test]
fn readers_that_share_a_read_each_learn_their_own_place() {
    // Four writers fill the response, so that it lacks the holder.
    for between in [1, 4] {
        on_cluster(move |world| {
            let client = client_of(world, &[0]);
            let (held, session) = (client.lock(None, "job", "", HOUR_MS).expect("the lock"), session(&client, HOUR_MS));
            let early = enter(&session, "", ETCD_LOCK_SHARED);
            let _writers: Vec<_> = (0..between).map(|_| client.lock_async("job")).collect();
            sleep(ms(10));
            let late = enter(&session, "", ETCD_LOCK_SHARED);
            sleep(seconds(2));
            network::reset_connections(CLIENT);
            assert_eq!([early.wait(2000), late.wait(0)], [ETCD_ERR_NOT_READY; 2]);
            held.release(None).expect("a release");
            assert_eq!([early.wait(10), late.wait(10)], [ETCD_OK, ETCD_ERR_NOT_READY]);
        });
    }
}

#[test]
fn readers_read_alone_where_a_transaction_is_refused_or_could_crash_etcd() {
    for (version, transactions) in [(Version::V3_7_4, 1), (Version::V3_5_5, 0)] {
        simulate(Setup { version, ..Setup::default() }, move |world| {
            let client = client_of(world, &[0]);
            let (held, session) = (client.lock(None, "job", "", HOUR_MS).expect("the lock"), session(&client, HOUR_MS));
            let waiters = [(); 3].map(|()| enter(&session, "", ETCD_LOCK_SHARED));
            sleep(ms(500));
            world.etcd.forget_requests();
            world.etcd.intercept(|request| match (&*request.method, Asked::of(request)) {
                ("Txn", Read) => Refuse(Refusal::PERMISSION_DENIED),
                _ => Serve,
            });
            held.release(None).expect("a release");
            let _locks = waiters.map(|waiter| waiter.finish_lock().expect("the lock"));
            assert_eq!(times_of(world, Read).len(), transactions + 3 * 2);
        });
    }
}

#[test]
fn a_release_wakes_only_those_who_can_go_on() {
    on_cluster(|world| {
        let client = client_of(world, &[0]);
        let held = client.lock(None, "job", "", HOUR_MS).expect("the lock");
        let flags = [ETCD_LOCK_SHARED, ETCD_LOCK_SHARED, 0, ETCD_LOCK_SHARED, 0];
        let sessions = flags.map(|_| session(&client, HOUR_MS));
        let waiters: Vec<_> = sessions.iter().zip(flags).map(|(session, flags)| enter(session, "", flags)).collect();
        let reads_after = |lock: etcd_test_harness::Lock| {
            let before = times_of(world, Read).len();
            lock.release(None).expect("a release");
            sleep(ms(10));
            times_of(world, Read).len() - before
        };
        // Readers share a read, a lone one reads the writers and its own entry, and a writer the queue.
        sleep(ms(500));
        assert_eq!(reads_after(held), 1);
        let reads = [0, 1, 2, 3].map(|number| reads_after(waiters[number].take_lock().expect("the lock")));
        assert_eq!(reads, [0, 1, 2, 1]);
    });
}

#[test]
fn a_reader_does_not_overtake_a_writer_of_its_session_that_has_no_entry_yet() {
    on_cluster(|world| {
        let session = session(&client_of(world, &[0]), HOUR_MS);
        let held = session.acquire(None, "job", "").expect("the lock");
        let (writer, reader) = (enter(&session, "writer", 0), enter(&session, "reader", ETCD_LOCK_SHARED));
        held.release(None).expect("a release");
        sleep(ms(10));
        assert_eq!(values(world, "job/"), ["writer", "reader"]);
        writer.take_lock().expect("the lock").release(None).expect("a release");
        reader.finish_lock().expect("the lock");
    });
}

#[test]
fn a_reader_waits_for_a_long_queue_of_writers_that_it_does_not_read() {
    on_cluster(|world| {
        let client = client_of(world, &[0]);
        let sessions: Vec<_> = (0..70).map(|_| session(&client, HOUR_MS)).collect();
        let writers: Vec<_> = sessions.iter().map(|session| enter(session, "", 0)).collect();
        as_other_client(world, |other| other.kv().put("job/~other", "").expect("an entry"));
        let reader = enter(&sessions[0], "", ETCD_LOCK_SHARED);
        writers.iter().for_each(|writer| writer.finish_lock().expect("the lock").release(None).expect("a release"));
        assert_eq!(reader.wait(1000), ETCD_ERR_NOT_READY);
        as_other_client(world, |other| other.kv().delete("job/~other").expect("a delete"));
        reader.finish_lock().expect("the lock");
    });
}

#[test]
fn a_late_delete_of_the_former_process_spares_an_entry_that_was_taken_over() {
    for flags in [0, ETCD_LOCK_SHARED] {
        on_cluster(move |world| {
            let client = client_of(world, &[0]);
            let (former, mut slow) = (session(&client, HOUR_MS), 0..1);
            let lock = former.acquire_with(None, "job", "same", flags).expect("the lock");
            treat(
                world,
                move |_, asked| if asked == Write && slow.next().is_some() { ServeAfter(ms(500)) } else { Serve },
            );
            drop(lock);
            sleep(ms(10));
            assert_eq!(former.detach(), ETCD_OK);
            let resumed = client_of(world, &[0]).resume_session(None, former.lease()).expect("a session");
            let lock = resumed.acquire_with(None, "job", "same", flags).expect("the lock");
            assert!(now() < ms(500));
            sleep(seconds(10));
            assert_eq!((lock.status(), values(world, "job/")), (ETCD_OK, vec!["same".to_owned()]));
        });
    }
}

#[test]
fn a_late_entry_of_a_reader_is_removed_also_after_minutes() {
    for (delay, removal) in [(seconds(1), ms(10)), (seconds(300), seconds(121))] {
        on_cluster(move |world| {
            let (session, mut lost) = (session(&client_of(world, &[0]), HOUR_MS), 0..1);
            let _other = session.acquire_with(None, "job", "other", ETCD_LOCK_SHARED).expect("the lock");
            treat(world, move |_, asked| if asked == Write && lost.next().is_some() { Ignore } else { Serve });
            let lock = session.acquire_with(None, "job", "", ETCD_LOCK_SHARED).expect("the second copy");
            lock.release(None).expect("a release");
            sleep(delay);
            let (key, options) = (lock.key(), KvPut { lease: Some(session.lease()), ..KvPut::default() });
            as_other_client(world, move |other| other.kv().put_with(key, "late", &options).expect("a put"));
            sleep(removal);
            assert_eq!(values(world, "job/"), ["other"]);
        });
    }
}

#[test]
fn a_try_of_a_reader_does_not_overtake_a_writer_of_its_session_that_has_no_entry_yet() {
    on_cluster(|world| {
        let session = session(&client_of(world, &[0]), HOUR_MS);
        let held = session.acquire(None, "job", "").expect("the lock");
        let _writer = enter(&session, "writer", 0);
        let mut writes = 0..;
        treat(
            world,
            move |_, asked| if asked == Write && writes.next() == Some(1) { ServeAfter(ms(100)) } else { Serve },
        );
        held.release(None).expect("a release");
        sleep(ms(10));
        let refused = session.acquire_with(None, "job", "", ETCD_LOCK_SHARED | ETCD_LOCK_NO_WAIT).expect_err("locked");
        assert_eq!(refused.kv.expect("the writer").value, b"writer");
    });
}

#[test]
fn a_resumed_session_does_not_wait_for_its_own_entry_of_the_other_kind() {
    for (former_flags, flags) in [(0, ETCD_LOCK_SHARED), (ETCD_LOCK_SHARED, 0)] {
        on_cluster(move |world| {
            let client = client_of(world, &[0]);
            let former = session(&client, HOUR_MS);
            let _lock = former.acquire_with(None, "job", "former", former_flags).expect("the lock");
            assert_eq!(former.detach(), ETCD_OK);
            let resumed = client.resume_session(None, former.lease()).expect("a session");
            let _lock = enter(&resumed, "new", flags).take_lock().expect("the lock");
            assert_eq!(values(world, "job/"), ["new"]);
        });
    }
}

#[test]
fn a_lock_that_was_changed_and_freed_is_removed_although_its_session_is_detached_next() {
    on_cluster(|world| {
        let session = session(&client_of(world, &[0]), HOUR_MS);
        let lock = session.acquire(None, "job", "").expect("the lock");
        lock.set_value(None, "changed").expect("held");
        drop(lock);
        assert_eq!(session.detach(), ETCD_OK);
        sleep(ms(10));
        assert_eq!(values(world, "job/"), [""; 0]);
    });
}

#[test]
fn so_is_one_whose_change_got_no_answer_unless_the_next_process_has_taken_it_over() {
    for is_taken_over in [false, true] {
        on_cluster(move |world| {
            let session = session(&client_of(world, &[0]), HOUR_MS);
            let (lock, lease) = (session.acquire(None, "job", "").expect("the lock"), session.lease());
            // With a successor, the change is lost, and the successor gives the entry the same value.
            let mut treatments = if is_taken_over { vec![ServeAfter(ms(500)), Ignore] } else { vec![] };
            world.etcd.intercept(move |request| match request.from == CLIENT && &*request.method == "Txn" {
                true => treatments.pop().unwrap_or(Serve),
                false => Serve,
            });
            let _far = network::Condition::Delay { host: CLIENT, each_way: ms(50) }.impose();
            lock.set_value(Some(&etcd_test_harness::Context::with_timeout_ms(75)), "changed").expect_err("no answer");
            drop(lock);
            assert_eq!(session.detach(), ETCD_OK);
            if is_taken_over {
                as_other_client(world, move |other| {
                    let session = other.resume_session(None, lease).expect("the session");
                    let lock = session.acquire(None, "job", "changed").expect("the lock");
                    sleep(ms(2000));
                    assert_eq!(lock.status(), ETCD_OK);
                });
            } else {
                sleep(ms(2000));
                assert_eq!(values(world, "job/"), [""; 0]);
            }
        });
    }
}
