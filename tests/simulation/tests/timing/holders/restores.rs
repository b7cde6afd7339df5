//! After a restore, what a holder knew may be gone, and what it knew to be gone may be back.

use std::iter;

use etcd_test_harness::capi::recipes::lock::ETCD_LOCK_SHARED;
use etcd_test_harness::capi::status::*;
use etcd_test_harness::{KvPut, Txn};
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
        let registration = client_of(world, &[1]).register("service", "old", HOUR_MS).expect("a registration");
        let copied_at = copy();
        assert_eq!(registration.set_value("new"), ETCD_OK);
        restore(world, copied_at, || assert_eq!(values(world, "service"), ["old"]));
        assert_eq!(values(world, "service"), ["new"]);
    });
}

#[test]
fn a_session_removes_the_restored_entries_of_locks_that_it_has_released() {
    on_cluster(|world| {
        let client = client_of(world, &[1]);
        let session = session(&client, HOUR_MS);
        let acquire = |name: &str| session.acquire(None, format!("job/{name}"), name).expect("the lock");
        let [released, freed, again, kept] = ["released", "freed", "again", "kept"].map(acquire);
        let leased = KvPut { lease: Some(session.lease()), ..KvPut::default() };
        client.kv().put_with(format!("job/data/{:x}", session.lease()), "data", &leased).expect("a put");
        let copied_at = copy();
        released.release(None).expect("released");
        drop((freed, again));
        let again = acquire("again");
        restore(world, copied_at, || assert_eq!(values(world, "job/").len(), 5));
        assert_eq!(values(world, "job/"), ["kept", "data"]);
        assert_eq!([again.status(), kept.status()], [ETCD_ERR_LEASE_LOST, ETCD_OK]);
    });
}

#[test]
fn a_lock_behind_a_restored_entry_is_lost_and_its_fence_fails_before_the_holder_knows() {
    on_cluster(|world| {
        let client = client_of(world, &[1]);
        let first = client.lock(None, "job", "first", HOUR_MS).expect("the lock");
        let session = session(&client, HOUR_MS);
        let waiter = session.acquire_async(None, "job", "second");
        let copied_at = copy();
        first.release(None).expect("released");
        let second = waiter.finish_lock().expect("the lock");
        let fenced = Txn::new().put("result", "stale").set_lock(&second);
        restore(world, copied_at, || {
            let result = as_other_client(world, move |client| client.kv().commit(&fenced));
            assert_eq!((result.err().map(|error| error.status), second.status()), (Some(ETCD_ERR_LEASE_LOST), ETCD_OK));
        });
        assert_eq!((second.status(), values(world, "job/")), (ETCD_ERR_LEASE_LOST, vec!["first".to_owned()]));
    });
}

#[test]
fn a_restore_displaces_a_reader_only_by_a_writer() {
    for (flags, status) in [(0, ETCD_ERR_LEASE_LOST), (ETCD_LOCK_SHARED, ETCD_OK)] {
        on_cluster(move |world| {
            let client = client_of(world, &[1]);
            let earliest = client.lock(None, "job", "", HOUR_MS).expect("the lock");
            let sessions = [(); 2].map(|()| session(&client, HOUR_MS));
            let first = sessions[0].acquire_with_async(None, "job", "first", flags);
            sleep(ms(10));
            let second = sessions[1].acquire_with_async(None, "job", "second", ETCD_LOCK_SHARED);
            sleep(ms(10));
            earliest.release(None).expect("released");
            let copied_at = copy();
            first.finish_lock().expect("the lock").release(None).expect("released");
            // Its session would otherwise remove the restored entry.
            assert_eq!(sessions[0].detach(), ETCD_OK);
            let second = second.finish_lock().expect("the lock");
            let fenced = Txn::new().put("result", "written").set_lock(&second);
            restore(world, copied_at, || {
                let result = as_other_client(world, move |client| client.kv().commit(&fenced));
                assert_eq!(result.err().map_or(ETCD_OK, |error| error.status), status);
            });
            assert_eq!(second.status(), status);
        });
    }
}

#[test]
fn the_fence_of_a_reader_fails_for_a_restored_writer_that_it_did_not_watch_or_that_its_former_process_did() {
    for is_resumed in [false, true] {
        on_cluster(move |world| {
            let client = client_of(world, &[1]);
            let writer = client.lock(None, "job", "", HOUR_MS).expect("the lock");
            let leaving: Vec<_> = (0..if is_resumed { 0 } else { 6 }).map(|_| client.lock_async("job")).collect();
            sleep(ms(10));
            let former = session(&client, HOUR_MS);
            let reader = former.acquire_with_async(None, "job", "", ETCD_LOCK_SHARED);
            sleep(ms(10));
            drop(leaving);
            let copied_at = copy();
            writer.release(None).expect("released");
            let mut lock = reader.finish_lock().expect("the lock");
            if is_resumed {
                assert_eq!(former.detach(), ETCD_OK);
                let resumed = client.resume_session(None, former.lease()).expect("a session");
                lock = resumed.acquire_with(None, "job", "", ETCD_LOCK_SHARED).expect("the lock");
            }
            let fenced = Txn::new().put("result", "stale").set_lock(&lock);
            client.kv().commit(&fenced).expect("it is held");
            restore(world, copied_at, || {
                let result = as_other_client(world, move |client| client.kv().commit(&fenced));
                assert_eq!(result.err().map(|error| error.status), Some(ETCD_ERR_LEASE_LOST));
            });
        });
    }
}
