//! After a restore, what a holder knew may be gone, and what it knew to be gone may be back.

use std::iter;

use etcd_client::ErrorKind;
use etcd_client::kv::{PutOptions, Txn};
use etcd_test_simulation::machine::now;
use etcd_test_simulation::network::{Condition, Host};
use etcd_test_simulation::world::sleep;

use super::*;
use crate::fixture::*;

/// Returns a time at which a copy has all that was written so far, and nothing that follows.
fn copy() -> Duration {
    sleep(ms(500));
    let copied_at = now();
    sleep(ms(500));
    copied_at
}

/// Restores the copy. Before the client reaches it, its revision passes the old one, and `meanwhile` runs.
fn restore(world: &World, copied_at: Duration, meanwhile: impl FnOnce()) {
    sleep(ms(500));
    (0..3).for_each(|member| world.etcd.kill(member));
    let cut_off = Condition::OneWay { from: CLIENT, to: Host::Member(1) }.impose();
    world.etcd.restore(copied_at, iter::empty());
    (0..3).for_each(|member| world.etcd.start_again(member));
    sleep(seconds(3));
    (0..20).for_each(|_| _ = write(world, "later"));
    meanwhile();
    cut_off.lift();
    sleep(seconds(8));
}

#[test]
fn a_registration_replaces_a_restored_value() {
    on_cluster(|world| {
        let registration = client_of(world, &[1]).register("service", "old", HOUR).expect("a registration");
        let copied_at = copy();
        registration.set_value("new").expect("a new value");
        restore(world, copied_at, || assert_eq!(values(world, "service"), ["old"]));
        assert_eq!(values(world, "service"), ["new"]);
    });
}

#[test]
fn a_session_removes_the_restored_entries_of_locks_that_it_has_released() {
    on_cluster(|world| {
        let client = client_of(world, &[1]);
        let session = session(&client, HOUR);
        let acquire = |name: &str| {
            session.lock_with(format!("job/{name}"), &LockOptions::new().value(name)).wait().expect("the lock")
        };
        let [released, dropped, again, kept] = ["released", "dropped", "again", "kept"].map(acquire);
        let leased = PutOptions::new().lease(session.lease());
        client.kv().put_with(format!("job/data/{:x}", session.lease()), "data", &leased).wait().expect("a put");
        let copied_at = copy();
        released.release().wait().expect("released");
        drop((dropped, again));
        let again = acquire("again");
        restore(world, copied_at, || assert_eq!(values(world, "job/").len(), 5));
        assert_eq!(values(world, "job/"), ["kept", "data"]);
        assert_eq!([error_kind(again.check()), error_kind(kept.check())], [Some(ErrorKind::LeaseLost), None]);
    });
}

#[test]
fn a_lock_behind_a_restored_entry_is_lost_and_its_fence_fails_before_the_holder_knows() {
    on_cluster(|world| {
        let client = client_of(world, &[1]);
        let first = client.lock_with("job", &lasting(HOUR).value("first")).wait().expect("the lock");
        let session = session(&client, HOUR);
        let waiter = session.lock_with("job", &LockOptions::new().value("second")).start();
        let copied_at = copy();
        first.release().wait().expect("released");
        let second = waiter.wait().expect("the lock");
        let fenced = Txn::new().put("result", "stale").lock(&second);
        restore(world, copied_at, || {
            let result = as_other_client(world, move |client| client.kv().commit(&fenced).wait());
            assert_eq!((error_kind(result), error_kind(second.check())), (Some(ErrorKind::LeaseLost), None));
        });
        assert_eq!(
            (error_kind(second.check()), values(world, "job/")),
            (Some(ErrorKind::LeaseLost), vec!["first".to_owned()])
        );
    });
}

#[test]
fn a_restore_displaces_a_reader_only_by_a_writer() {
    for (is_shared, expected) in [(false, Some(ErrorKind::LeaseLost)), (true, None)] {
        on_cluster(move |world| {
            let client = client_of(world, &[1]);
            let earliest = client.lock_with("job", &lasting(HOUR)).wait().expect("the lock");
            let [first_session, second_session] = [(); 2].map(|()| session(&client, HOUR));
            let first = first_session.lock_with("job", &LockOptions::new().shared(is_shared).value("first")).start();
            sleep(ms(10));
            let second = second_session.lock_with("job", &as_reader().value("second")).start();
            sleep(ms(10));
            earliest.release().wait().expect("released");
            let copied_at = copy();
            first.wait().expect("the lock").release().wait().expect("released");
            // Its session would otherwise remove the restored entry.
            first_session.detach().expect("detached");
            let second = second.wait().expect("the lock");
            let fenced = Txn::new().put("result", "written").lock(&second);
            restore(world, copied_at, || {
                let result = as_other_client(world, move |client| client.kv().commit(&fenced).wait());
                assert_eq!(error_kind(result), expected);
            });
            assert_eq!(error_kind(second.check()), expected);
        });
    }
}

#[test]
fn the_fence_of_a_reader_fails_for_a_restored_writer_that_it_did_not_watch_or_that_its_former_process_did() {
    for is_resumed in [false, true] {
        on_cluster(move |world| {
            let client = client_of(world, &[1]);
            let writer = client.lock_with("job", &lasting(HOUR)).wait().expect("the lock");
            let leaving: Vec<_> = (0..if is_resumed { 0 } else { 6 }).map(|_| client.lock("job").start()).collect();
            sleep(ms(10));
            let former = session(&client, HOUR);
            let reader = former.lock_with("job", &as_reader()).start();
            sleep(ms(10));
            let copied_at = copy();
            writer.release().wait().expect("released");
            // Each of these writers gets the lock, and drops it at once.
            succeed(leaving);
            let mut lock = reader.wait().expect("the lock");
            if is_resumed {
                let lease = former.lease();
                former.detach().expect("detached");
                let resumed = client.resume_session(lease).wait().expect("a session");
                lock = resumed.lock_with("job", &as_reader()).wait().expect("the lock");
            }
            let fenced = Txn::new().put("result", "stale").lock(&lock);
            client.kv().commit(&fenced).wait().expect("it is held");
            restore(world, copied_at, || {
                let result = as_other_client(world, move |client| client.kv().commit(&fenced).wait());
                assert_eq!(error_kind(result), Some(ErrorKind::LeaseLost));
            });
        });
    }
}
