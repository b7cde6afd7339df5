//! When a write with a receipt is sent again, and what becomes of its receipts over time.

use etcd_client::{Client, Context, ErrorKind, Outcome};
use etcd_test_simulation::etcd::Treatment::*;
use etcd_test_simulation::etcd::{KeyRange, Refusal};
use etcd_test_simulation::machine::{self, now};
use etcd_test_simulation::world::{self, World};

use crate::fixture::Asked::*;
use crate::fixture::*;

/// It has its receipt already.
fn client(world: &World, members: &[usize]) -> Client {
    let client = client_with(world, members, |config| config.set("receipts", "r/"));
    client.kv().put("k", "first").wait().expect("a put");
    client
}

fn version(world: &World) -> i64 {
    world.etcd.store().get(b"k", i64::MAX).map_or(0, |found| found.version)
}

fn receipts(world: &World) -> usize {
    world.etcd.store().range(&KeyRange::prefix("r/"), i64::MAX).count()
}

#[test]
fn a_write_is_hedged_like_a_read_and_its_slow_copy_does_nothing() {
    on_cluster(|world| {
        let client = client(world, &[1, 2]);
        treat_at(world, &[1], Write, ServeAfter(ms(2000)));
        client.kv().put("k", "second").timeout(ms(3000)).wait().expect("the other member");
        assert_eq!(now(), ms(1000));
        world::sleep(ms(5000));
        assert_eq!(version(world), 2);
    });
}

#[test]
fn a_write_outlasts_an_election_but_not_a_cluster_that_is_down_from_the_start() {
    on_cluster(|world| {
        let client = client(world, &[1, 2]);
        world.etcd.kill(0);
        client.kv().put("k", "second").wait().expect("the next leader");
        assert_eq!(version(world), 2);

        let new = client_with(world, &[0], |config| config.set("receipts", "r/"));
        let (failure, took) = timed(|| new.kv().put("k", "third").wait().expect_err("down"));
        assert_eq!((failure.kind(), failure.outcome(), took), (ErrorKind::Cluster, Outcome::NotApplied, ms(0)));
    });
}

#[test]
fn a_write_outlasts_a_restart_of_its_only_endpoint() {
    on_cluster(|world| {
        let (client, etcd, mut copies) = (client(world, &[1]), world.etcd.clone(), 0);
        treat(world, move |_, asked| {
            copies += usize::from(asked == Write);
            if asked == Write && copies == 1 { Ignore } else { Serve }
        });
        machine::spawn(async move {
            machine::sleep(ms(100)).await;
            etcd.kill(1);
            machine::sleep(ms(1000)).await;
            etcd.start_again(1);
        });
        client.kv().put("k", "second").wait().expect("the member is back in time");
        assert_eq!(version(world), 2);
    });
}

#[test]
fn one_write_takes_over_from_a_grant_that_hangs_and_the_others_share_its_lease() {
    on_cluster(|world| {
        let (client, unlimited) = (client_with(world, &[1], |config| config.set("receipts", "r/")), Context::new());
        treat_at(world, &[1], Grant, Ignore);
        let stuck = client.kv().put("stuck", "v").context(&unlimited).start();
        world::sleep(ms(100));
        client.set_endpoints(&world.endpoints[2..]).expect("another endpoint");
        let puts = [(); 10].map(|()| client.kv().put("k", "v").start());
        succeed(puts.into_iter().chain([stuck]));
        assert_eq!((asked_for(world, Grant), now()), (vec![(ms(0), 1), (ms(1000), 2)], ms(1000)));
    });
}

#[test]
fn a_member_that_keeps_losing_the_write_gets_it_again_until_the_deadline() {
    on_cluster(|world| {
        let (client, mut copies) = (client(world, &[1]), 0);
        treat(world, move |_, asked| {
            copies += usize::from(asked == Write);
            if asked == Write && copies <= 3 { Ignore } else { Serve }
        });
        client.kv().put("k", "second").timeout(ms(60_000)).wait().expect("the fourth copy");
        assert!(version(world) == 2 && now() < ms(16_000), "{:?}", now());
    });
}

#[test]
fn a_refusal_after_a_copy_without_a_response_blocks_that_copy() {
    on_cluster(|world| {
        let (client, mut copies) = (client(world, &[1, 2]), 0);
        treat(world, move |_, asked| {
            copies += usize::from(asked == Write);
            match (asked, copies) {
                (Write, 1) => ServeAfter(ms(4000)),
                (Write, 2) => Refuse(Refusal::LEASE_NOT_FOUND),
                _ => Serve,
            }
        });
        let failure = client.kv().put("k", "second").wait().expect_err("refused");
        assert_eq!((failure.kind(), failure.outcome()), (ErrorKind::Api, Outcome::NotApplied), "{failure:?}");
        let receipt = world.etcd.store().range(&KeyRange::prefix("r/"), i64::MAX).next().cloned().expect("a receipt");
        assert_eq!((&*receipt.value, version(world)), (&b"2 -"[..], 1));
    });
}

#[test]
fn the_receipts_of_a_burst_expire_and_an_idle_client_has_none() {
    on_cluster(|world| {
        let client = client(world, &[1]);
        treat_at(world, &[1], Write, ServeAfter(ms(1)));
        let burst: Vec<_> = (0..50).map(|_| client.kv().put("k", "").start()).collect();
        succeed(burst);
        assert_eq!(receipts(world), 50);
        for _ in 0..70 {
            world::sleep(ms(1000));
            client.kv().put("k", "").wait().expect("a put");
        }
        assert_eq!((receipts(world), times_of(world, Grant).len(), version(world)), (1, 8, 121));

        let requests = asked(world).len();
        world::sleep(ms(61_000));
        assert_eq!((receipts(world), asked(world).len()), (0, requests));
        client.kv().put("k", "").wait().expect("a new receipt");
    });
}
