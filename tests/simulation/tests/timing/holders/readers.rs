//! Readers: what they cost, whom a release wakes, and what they leave behind.

use etcd_client::Pending;
use etcd_client::coordination::Lock;
use etcd_client::kv::PutOptions;
use etcd_test_simulation::etcd::Treatment::*;
use etcd_test_simulation::etcd::{Refusal, Version};
use etcd_test_simulation::machine::now;
use etcd_test_simulation::network;
use etcd_test_simulation::world::{Setup, simulate, sleep};

use super::*;
use crate::fixture::Asked::*;
use crate::fixture::*;

#[derive(Clone, Copy, PartialEq)]
enum Role {
    Reader,
    Writer,
}

use Role::{Reader, Writer};

fn options_of(role: Role) -> LockOptions {
    LockOptions::new().shared(role == Reader)
}

fn enter(session: &Session, value: &str, role: Role) -> Pending<Lock> {
    let waiter = session.lock_with("job", &options_of(role).value(value)).start();
    sleep(ms(10));
    waiter
}

/// The requests and bytes with which readers wait behind a writer, hold the lock, and leave it to another writer.
fn cost(readers: usize, sessions: usize) -> [u64; 2] {
    simulate(Default::default(), move |world| {
        let client = client_of(world, &[0]);
        let held = client.lock_with("job", &lasting(HOUR)).wait().expect("the lock");
        let sessions: Vec<_> = (0..sessions).map(|_| session(&client, HOUR)).collect();
        let ask = |session: &Session| session.lock_with("job", &as_reader()).start();
        let waiters: Vec<_> = sessions.iter().cycle().take(readers).map(ask).collect();
        sleep(ms(500));
        let writer = client.lock("job").start();
        sleep(ms(500));
        held.release().wait().expect("a release");
        let locks: Vec<_> = waiters.into_iter().map(|waiter| waiter.wait().expect("the lock")).collect();
        // In this order the writer has to look again after each.
        for lock in locks.into_iter().rev() {
            lock.release().wait().expect("a release");
        }
        drop(writer.wait().expect("the lock"));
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
        let held = client.lock_with("job", &lasting(HOUR)).wait().expect("the lock");
        let session = session(&client, HOUR);
        let waiters: Vec<_> = (0..300).map(|_| session.lock_with("job", &as_reader()).start()).collect();
        sleep(ms(500));
        held.release().wait().expect("a release");
        for waiter in waiters {
            waiter.wait().expect("the lock").release().wait().expect("a release");
        }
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
            let held = client.lock_with("job", &lasting(HOUR)).wait().expect("the lock");
            let session = session(&client, HOUR);
            let mut early = enter(&session, "", Reader);
            let _writers: Vec<_> = (0..between).map(|_| client.lock("job").start()).collect();
            sleep(ms(10));
            let mut late = enter(&session, "", Reader);
            sleep(seconds(2));
            network::reset_connections(CLIENT);
            assert!(result_within(&mut early, ms(2000)).is_none());
            assert!(result_within(&mut late, Duration::ZERO).is_none());
            held.release().wait().expect("a release");
            let _early = result_within(&mut early, ms(10)).expect("its turn").expect("the lock");
            assert!(result_within(&mut late, ms(10)).is_none());
        });
    }
}

#[test]
fn readers_read_alone_where_a_transaction_is_refused_or_could_crash_etcd() {
    for (version, transactions) in [(Version::V3_7_4, 1), (Version::V3_5_5, 0)] {
        simulate(Setup { version, ..Setup::default() }, move |world| {
            let client = client_of(world, &[0]);
            let held = client.lock_with("job", &lasting(HOUR)).wait().expect("the lock");
            let session = session(&client, HOUR);
            let waiters = [(); 3].map(|()| enter(&session, "", Reader));
            sleep(ms(500));
            world.etcd.forget_requests();
            world.etcd.intercept(|request| match (&*request.method, Asked::of(request)) {
                ("Txn", Read) => Refuse(Refusal::PERMISSION_DENIED),
                _ => Serve,
            });
            held.release().wait().expect("a release");
            let _locks = waiters.map(|waiter| waiter.wait().expect("the lock"));
            assert_eq!(times_of(world, Read).len(), transactions + 3 * 2);
        });
    }
}

#[test]
fn a_release_wakes_only_those_who_can_go_on() {
    on_cluster(|world| {
        let client = client_of(world, &[0]);
        let held = client.lock_with("job", &lasting(HOUR)).wait().expect("the lock");
        let roles = [Reader, Reader, Writer, Reader, Writer];
        let sessions = roles.map(|_| session(&client, HOUR));
        let mut waiters: Vec<_> = sessions.iter().zip(roles).map(|(session, role)| enter(session, "", role)).collect();
        let reads_after = |lock: Lock| {
            let before = times_of(world, Read).len();
            lock.release().wait().expect("a release");
            sleep(ms(10));
            times_of(world, Read).len() - before
        };
        // Readers share a read, a lone one reads the writers and its own entry, and a writer the queue.
        sleep(ms(500));
        assert_eq!(reads_after(held), 1);
        let reads = [0, 1, 2, 3].map(|number| reads_after(result_now(&mut waiters[number]).expect("the lock")));
        assert_eq!(reads, [0, 1, 2, 1]);
    });
}

#[test]
fn a_reader_does_not_overtake_a_writer_of_its_session_that_has_no_entry_yet() {
    on_cluster(|world| {
        let session = session(&client_of(world, &[0]), HOUR);
        let held = session.lock("job").wait().expect("the lock");
        let mut writer = enter(&session, "writer", Writer);
        let reader = enter(&session, "reader", Reader);
        held.release().wait().expect("a release");
        sleep(ms(10));
        assert_eq!(values(world, "job/"), ["writer", "reader"]);
        result_now(&mut writer).expect("the lock").release().wait().expect("a release");
        drop(reader.wait().expect("the lock"));
    });
}

#[test]
fn a_reader_waits_for_a_long_queue_of_writers_that_it_does_not_read() {
    on_cluster(|world| {
        let client = client_of(world, &[0]);
        let sessions: Vec<_> = (0..70).map(|_| session(&client, HOUR)).collect();
        let writers: Vec<_> = sessions.iter().map(|session| enter(session, "", Writer)).collect();
        as_other_client(world, |other| other.kv().put("job/~other", "").wait().expect("an entry"));
        let mut reader = enter(&sessions[0], "", Reader);
        for writer in writers {
            writer.wait().expect("the lock").release().wait().expect("a release");
        }
        assert!(result_within(&mut reader, ms(1000)).is_none());
        as_other_client(world, |other| other.kv().delete("job/~other").wait().expect("a delete"));
        drop(reader.wait().expect("the lock"));
    });
}

#[test]
fn a_late_delete_of_the_former_process_spares_an_entry_that_was_taken_over() {
    for role in [Writer, Reader] {
        on_cluster(move |world| {
            let client = client_of(world, &[0]);
            let (former, mut slow) = (session(&client, HOUR), 0..1);
            let lock = former.lock_with("job", &options_of(role).value("same")).wait().expect("the lock");
            treat(
                world,
                move |_, asked| if asked == Write && slow.next().is_some() { ServeAfter(ms(500)) } else { Serve },
            );
            drop(lock);
            sleep(ms(10));
            let lease = former.lease();
            former.detach().expect("detached");
            let resumed = client_of(world, &[0]).resume_session(lease).wait().expect("a session");
            let lock = resumed.lock_with("job", &options_of(role).value("same")).wait().expect("the lock");
            assert!(now() < ms(500));
            sleep(seconds(10));
            assert_eq!((error_kind(lock.check()), values(world, "job/")), (None, vec!["same".to_owned()]));
        });
    }
}

#[test]
fn a_late_entry_of_a_reader_is_removed_also_after_minutes() {
    for (delay, removal) in [(seconds(1), ms(10)), (seconds(300), seconds(121))] {
        on_cluster(move |world| {
            let (session, mut lost) = (session(&client_of(world, &[0]), HOUR), 0..1);
            let _other = session.lock_with("job", &as_reader().value("other")).wait().expect("the lock");
            treat(world, move |_, asked| if asked == Write && lost.next().is_some() { Ignore } else { Serve });
            let lock = session.lock_with("job", &as_reader()).wait().expect("the second copy");
            let key = lock.key().to_vec();
            lock.release().wait().expect("a release");
            sleep(delay);
            let options = PutOptions::new().lease(session.lease());
            as_other_client(world, move |other| other.kv().put_with(key, "late", &options).wait().expect("a put"));
            sleep(removal);
            assert_eq!(values(world, "job/"), ["other"]);
        });
    }
}

#[test]
fn a_try_of_a_reader_does_not_overtake_a_writer_of_its_session_that_has_no_entry_yet() {
    on_cluster(|world| {
        let session = session(&client_of(world, &[0]), HOUR);
        let held = session.lock("job").wait().expect("the lock");
        let _writer = enter(&session, "writer", Writer);
        let mut writes = 0..;
        treat(
            world,
            move |_, asked| if asked == Write && writes.next() == Some(1) { ServeAfter(ms(100)) } else { Serve },
        );
        held.release().wait().expect("a release");
        sleep(ms(10));
        let refused = session.lock_with("job", &as_reader().no_wait(true)).wait().expect_err("locked");
        assert_eq!(refused.kv().expect("the writer").value(), b"writer");
    });
}

#[test]
fn a_resumed_session_does_not_wait_for_its_own_entry_of_the_other_kind() {
    for (former_role, role) in [(Writer, Reader), (Reader, Writer)] {
        on_cluster(move |world| {
            let client = client_of(world, &[0]);
            let former = session(&client, HOUR);
            let _lock = former.lock_with("job", &options_of(former_role).value("former")).wait().expect("the lock");
            let lease = former.lease();
            former.detach().expect("detached");
            let resumed = client.resume_session(lease).wait().expect("a session");
            let _lock = result_now(&mut enter(&resumed, "new", role)).expect("the lock");
            assert_eq!(values(world, "job/"), ["new"]);
        });
    }
}

#[test]
fn a_lock_that_was_changed_and_dropped_is_removed_although_its_session_is_detached_next() {
    on_cluster(|world| {
        let session = session(&client_of(world, &[0]), HOUR);
        let lock = session.lock("job").wait().expect("the lock");
        lock.set_value("changed").wait().expect("held");
        drop(lock);
        session.detach().expect("detached");
        sleep(ms(10));
        assert_eq!(values(world, "job/"), [""; 0]);
    });
}

#[test]
fn so_is_one_whose_change_got_no_answer_unless_the_next_process_has_taken_it_over() {
    for is_taken_over in [false, true] {
        on_cluster(move |world| {
            let session = session(&client_of(world, &[0]), HOUR);
            let (lock, lease) = (session.lock("job").wait().expect("the lock"), session.lease());
            // With a successor, the change is lost, and the successor gives the entry the same value.
            let mut treatments = if is_taken_over { vec![ServeAfter(ms(500)), Ignore] } else { vec![] };
            world.etcd.intercept(move |request| match request.from == CLIENT && &*request.method == "Txn" {
                true => treatments.pop().unwrap_or(Serve),
                false => Serve,
            });
            let _far = network::Condition::Delay { host: CLIENT, each_way: ms(50) }.impose();
            lock.set_value("changed").timeout(ms(75)).wait().expect_err("no answer");
            drop(lock);
            session.detach().expect("detached");
            if is_taken_over {
                as_other_client(world, move |other| {
                    let session = other.resume_session(lease).wait().expect("the session");
                    let lock = session.lock_with("job", &LockOptions::new().value("changed")).wait().expect("the lock");
                    sleep(ms(2000));
                    lock.check().expect("it is held");
                });
            } else {
                sleep(ms(2000));
                assert_eq!(values(world, "job/"), [""; 0]);
            }
        });
    }
}
