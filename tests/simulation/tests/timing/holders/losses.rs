//! When a holder starts to watch its entry, and how soon it then learns that somebody has deleted it.

use etcd_client::ErrorKind;
use etcd_client::coordination::Lock;
use etcd_test_simulation::etcd::Refusal;
use etcd_test_simulation::etcd::Treatment::*;
use etcd_test_simulation::world::sleep;

use super::*;
use crate::fixture::Asked::*;
use crate::fixture::*;

fn delete(world: &World, lock: &Lock) {
    let key = lock.key().to_vec();
    as_other_client(world, move |other| other.kv().delete(key).wait().expect("a delete"));
}

#[test]
fn a_lock_that_is_held_briefly_costs_two_messages() {
    for is_shared in [false, true] {
        on_cluster(move |world| {
            let session = session(&client_of(world, &[0]), HOUR);
            sleep(ms(10));
            world.etcd.forget_requests();
            let lock = session.lock_with("job", &LockOptions::new().shared(is_shared)).wait().expect("the lock");
            sleep(ms(49));
            lock.release().wait().expect("a release");
            sleep(ms(500));
            assert_eq!(asked(world).into_iter().map(|(.., asked)| asked).collect::<Vec<_>>(), [Write, Write]);
        });
    }
}

#[test]
fn a_holder_learns_of_an_early_deletion_after_50_ms_and_of_a_later_one_at_once() {
    for (deleted_at, is_compacted) in [(0, false), (0, true), (49, false), (51, false), (51, true), (500, false)] {
        on_cluster(move |world| {
            // With a newer revision, a watch from the past would wait for etcd's timer.
            let lock = client_of(world, &[0]).lock_with("job", &lasting(HOUR)).wait().expect("the lock");
            write(world, "before");
            sleep_until(ms(deleted_at));
            lock.check().expect("it is held");
            delete(world, &lock);
            if is_compacted {
                let revision = write(world, "after").cast_signed();
                as_other_client(world, move |other| other.kv().compact(revision).wait().expect("a compaction"));
            }
            sleep_until(ms(deleted_at.max(50) + 1));
            assert_eq!(error_kind(lock.check()), Some(ErrorKind::LeaseLost), "deleted at {deleted_at} ms");
        });
    }
}

#[test]
fn a_holder_learns_of_a_deletion_although_its_read_is_refused_or_hangs() {
    for (treatment, deleted_at, known_at) in
        [(Refuse(Refusal::PERMISSION_DENIED), 0, 151), (Ignore, 60, 61), (Ignore, 0, 151)]
    {
        on_cluster(move |world| {
            let lock = client_of(world, &[0]).lock_with("job", &lasting(HOUR)).wait().expect("the lock");
            treat_at(world, &[0], Read, treatment);
            write(world, "elsewhere");
            sleep_until(ms(deleted_at));
            delete(world, &lock);
            sleep_until(ms(known_at));
            assert_eq!(error_kind(lock.check()), Some(ErrorKind::LeaseLost), "deleted at {deleted_at} ms");
        });
    }
}

#[test]
fn of_the_readers_that_share_a_read_only_the_deleted_one_loses_its_lock() {
    on_cluster(|world| {
        let session = session(&client_of(world, &[0]), HOUR);
        let locks = [(); 3].map(|()| session.lock_with("job", &as_reader()).wait().expect("the lock"));
        delete(world, &locks[1]);
        sleep(ms(51));
        assert_eq!(locks.each_ref().map(|lock| error_kind(lock.check())), [None, Some(ErrorKind::LeaseLost), None]);
        assert_eq!(times_of(world, Read).len(), 1);
    });
}
