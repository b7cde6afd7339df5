//! Many locks, registrations and keep-alives of one client share their timers, their pauses and a few requests.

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
        let (holder, waiter) = (session(&client, HOUR), session(&client, HOUR));
        let start = |number: usize| {
            let name = format!("job{number}");
            let lock = holder.lock(&name).wait().expect("the lock");
            let registration = client.register(format!("service{number}"), "", HOUR).expect("a registration");
            let keep_alive = client.keys().keep_alive("/k", "", HOUR).start();
            sleep(ms(1));
            (lock, waiter.lock(&name).start(), registration, keep_alive)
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
        let _held = client.lock_with("job", &lasting(HOUR)).wait().expect("the lock");
        let sessions: Vec<_> = (0..50).map(|_| session(&client, HOUR)).collect();
        let _waiters: Vec<_> = sessions.iter().map(|session| session.lock("job").start()).collect();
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
        let (client, value) =
            (client_with(world, &[0], |config| config.set("max_response_bytes", "4096")), [b'v'; 5000]);
        let held = client.lock_with("job", &lasting(HOUR)).wait().expect("the lock");
        let sessions: Vec<_> = (0..200).map(|_| session(&client, HOUR)).collect();
        let enter = |session: &Session| {
            sleep(ms(1));
            session.lock_with("job", &LockOptions::new().value(value)).start()
        };
        let mut waiters: Vec<_> = sessions[..150].iter().map(enter).collect();
        sleep(ms(1));
        let other =
            as_other_client(world, |other| other.kv().put("job/other", "").wait().expect("an entry").header.revision);
        waiters.extend(sessions[150..].iter().map(enter));
        sleep(seconds(1));
        let names_queue = |message: &[u8]| message.windows(4).any(|part| part == b"job0");
        assert!(world.etcd.requests().iter().filter(|request| names_queue(&request.message)).count() < 150);

        held.release().wait().expect("a release");
        for number in 0..waiters.len() {
            if number == 150 {
                assert!(result_within(&mut waiters[0], ms(1000)).is_none(), "the entry of revision {other} is older");
                as_other_client(world, |other| other.kv().delete("job/other").wait().expect("a delete"));
            }
            let lock = waiters.remove(0).wait().expect("the lock");
            assert!(waiters.first_mut().is_none_or(|next| result_within(next, ms(10)).is_none()));
            lock.release().wait().expect("a release");
        }
    });
}

#[test]
fn registrations_send_a_few_requests_at_a_time() {
    on_cluster(|world| {
        treat_at(world, &[0], Grant, ServeAfter(ms(100)));
        let client = client_of(world, &[0]);
        let _all: Vec<_> = (0..200).map(|number| client.register(format!("service{number}"), "", TTL)).collect();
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
        let _all: Vec<_> = (0..200).map(|number| client.register(format!("service{number}"), "", TTL)).collect();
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
        let session = session(&client_of(world, &[1]), seconds(300));
        world.etcd.kill(1);
        sleep_until(seconds(120));
        let before = network::traffic(CLIENT).connects;
        sleep_until(seconds(220));
        let tries = network::traffic(CLIENT).connects - before;
        assert!(tries <= 20, "{tries}");
        sleep(session.time_left() - ms(1200));
        world.etcd.start_again(1);
        sleep(seconds(2));
        assert_eq!((error_kind(session.check()), now() > seconds(297)), (None, true));
    });
}
