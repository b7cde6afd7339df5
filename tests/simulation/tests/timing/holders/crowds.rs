//! Many locks, registrations and keep-alives of one client share their timers, their pauses and a few requests.

use etcd_test_harness::capi::status::*;
use etcd_test_simulation::etcd::Treatment::*;
use etcd_test_simulation::etcd::messages::RangeRequest;
use etcd_test_simulation::machine::{now, timers_set};
use etcd_test_simulation::network;
use etcd_test_simulation::world::sleep;

use super::*;
use crate::fixture::Asked::*;
use crate::fixture::*;

/// How many timers are set in ten idle seconds, by the client and the cluster.
fn idle_timers(count: usize) -> u64 {
    etcd_test_simulation::world::simulate(Default::default(), move |world| {
        write(world, "v");
        let client = client_of(world, &[0]);
        let (holder, waiter) = (session(&client, HOUR_MS), session(&client, HOUR_MS));
        let start = |number: usize| {
            let name = format!("job{number}");
            let lock = holder.acquire(None, &name, "").expect("the lock");
            let registration = client.register(format!("service{number}"), "", HOUR_MS).expect("a registration");
            let keep_alive = client.keep_key_alive_async(None, "/k", "", HOUR_MS);
            sleep(ms(1));
            (lock, waiter.acquire_async(None, &name, ""), registration, keep_alive)
        };
        let _all: Vec<_> = (0..count).map(start).collect();
        sleep_until(seconds(5));
        let before = timers_set();
        sleep_until(seconds(15));
        timers_set() - before
    })
}

#[test]
fn idle_holders_and_waiters_have_no_timers_of_their_own() {
    let [few, many] = [1, 100].map(idle_timers);
    assert!(many < few + 100, "{few} and {many}");
}

#[test]
fn a_waiter_reads_the_queue_once_after_a_reconnect() {
    on_cluster(|world| {
        let client = client_of(world, &[0]);
        let _held = client.lock(None, "job", "", HOUR_MS).expect("the lock");
        let sessions: Vec<_> = (0..50).map(|_| session(&client, HOUR_MS)).collect();
        let _waiters: Vec<_> = sessions.iter().map(|session| session.acquire_async(None, "job", "")).collect();
        sleep_until(seconds(5));
        network::reset_connections(CLIENT);
        sleep_until(seconds(10));
        let reads_queue = |request: &&etcd_test_simulation::etcd::Request| match &*request.method {
            "Range" => decode::<RangeRequest>(request).range_end == "job0",
            method => method == "Txn",
        };
        let requests = world.etcd.requests();
        assert_eq!(requests.iter().filter(|request| request.at >= seconds(5)).filter(reads_queue).count(), 50);
    });
}

#[test]
fn the_waiters_of_a_long_queue_enter_without_reading_it_and_keep_their_order() {
    on_cluster(|world| {
        // Nobody needs the value of another waiter.
        let (client, value) = (client_with(world, &[0], |config| config.max_response_bytes(4096)), [b'v'; 5000]);
        let held = client.lock(None, "job", "", HOUR_MS).expect("the lock");
        let sessions: Vec<_> = (0..200).map(|_| session(&client, HOUR_MS)).collect();
        let enter = |session: &Session| {
            sleep(ms(1));
            session.acquire_async(None, "job", value)
        };
        let mut waiters: Vec<_> = sessions[..150].iter().map(enter).collect();
        sleep(ms(1));
        let other = as_other_client(world, |other| other.kv().put("job/other", "").expect("an entry").revision);
        waiters.extend(sessions[150..].iter().map(enter));
        sleep(seconds(1));
        let names_queue = |message: &[u8]| message.windows(4).any(|part| part == b"job0");
        assert!(world.etcd.requests().iter().filter(|request| names_queue(&request.message)).count() < 150);

        held.release(None).expect("a release");
        for (number, waiter) in waiters.iter().enumerate() {
            if number == 150 {
                assert_eq!(waiter.wait(1000), ETCD_ERR_NOT_READY, "the entry of revision {other} is older");
                as_other_client(world, |other| other.kv().delete("job/other").expect("a delete"));
            }
            let lock = waiter.completed().take_lock().expect("the lock");
            assert!(waiters.get(number + 1).is_none_or(|next| next.wait(10) == ETCD_ERR_NOT_READY));
            lock.release(None).expect("a release");
        }
    });
}

#[test]
fn registrations_send_a_few_requests_at_a_time() {
    on_cluster(|world| {
        treat_at(world, &[0], Grant, ServeAfter(ms(100)));
        let client = client_of(world, &[0]);
        let _all: Vec<_> = (0..200).map(|number| client.register(format!("service{number}"), "", TTL_MS)).collect();
        sleep(ms(50));
        assert_eq!(times_of(world, Grant).len(), 64);
        sleep(ms(400));
        assert_eq!(values(world, "service").len(), 200);
    });
}

#[test]
fn registrations_share_one_growing_pause_in_an_outage() {
    on_cluster(|world| {
        world.etcd.kill(1);
        let client = client_of(world, &[1]);
        let _all: Vec<_> = (0..200).map(|number| client.register(format!("service{number}"), "", TTL_MS)).collect();
        sleep_until(seconds(20));
        let before = network::traffic(CLIENT).connects;
        sleep_until(seconds(60));
        let tries = network::traffic(CLIENT).connects - before;
        assert!(tries <= 40, "{tries}");
        world.etcd.start_again(1);
        sleep_until(seconds(65));
        assert_eq!(values(world, "service").len(), 200);
    });
}

#[test]
fn the_pauses_of_renewals_grow_in_an_outage_and_shrink_before_the_loss() {
    on_cluster(|world| {
        let session = session(&client_of(world, &[1]), 300_000);
        world.etcd.kill(1);
        sleep_until(seconds(120));
        let before = network::traffic(CLIENT).connects;
        sleep_until(seconds(220));
        let tries = network::traffic(CLIENT).connects - before;
        assert!(tries <= 20, "{tries}");
        sleep(ms(session.left_ms().unsigned_abs() - 1200));
        world.etcd.start_again(1);
        sleep(seconds(2));
        assert_eq!((session.status(), now() > seconds(297)), (ETCD_OK, true));
    });
}
