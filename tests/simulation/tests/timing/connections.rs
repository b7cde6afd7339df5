//! When a connection is given up, and how many a client opens.

use etcd_client::{Context, ErrorKind, Outcome};
use etcd_test_clients::kinds;
use etcd_test_simulation::etcd::Rules;
use etcd_test_simulation::etcd::Treatment::*;
use etcd_test_simulation::machine::{Process, now};
use etcd_test_simulation::network::{self, Condition, Direction, Host};
use etcd_test_simulation::world::{Setup, simulate, sleep};

use crate::fixture::Asked::*;
use crate::fixture::*;

#[test]
fn a_silent_connection_is_given_up_although_a_new_one_answers() {
    for direction in [Direction::Requests, Direction::Responses] {
        on_cluster(move |world| {
            let (client, unlimited) = (client_of(world, &[0]), Context::new());
            let get = || client.kv().get("k").context(&unlimited).wait();
            get().expect("a get");
            network::silence_connections(CLIENT, direction);
            let failure = client.kv().put("k", "v").context(&unlimited).wait().expect_err("no answer");
            assert_eq!(
                (now(), failure.kind(), failure.outcome()),
                (ms(12_500), ErrorKind::Timeout, Outcome::MaybeApplied)
            );
            assert!(failure.to_string().contains("10 s without a byte"), "{failure:?}");

            get().expect("a get on a new connection");
            network::silence_connections(CLIENT, direction);
            let (read, took) = timed(get);
            assert!(read.is_ok() && (ms(10_000)..=ms(12_500)).contains(&took), "{read:?} after {took:?}");
        });
    }
}

#[test]
fn a_write_outlasts_any_number_of_idle_connections_that_the_server_has_closed() {
    let rules = Rules { max_streams: Some(1), ..Rules::default() };
    simulate(Setup { rules, ..Setup::default() }, |world| {
        let client = client_of(world, &[0]);
        treat_at(world, &[0], Write, ServeAfter(ms(200)));
        let threads = [(); 60].map(|()| {
            let client = client.clone();
            Process::current().spawn_thread(move || client.kv().put("k", "v").wait())
        });
        threads.into_iter().for_each(|thread| drop(thread.join().expect("a put")));
        assert_eq!(open_connections(), 60);

        network::reset_connections(Host::Member(0));
        sleep(ms(1000));
        client.kv().put("k", "v").wait().expect("a put on a new connection");
    });
}

#[test]
fn a_write_outlasts_a_closed_connection_whose_only_call_was_cancelled() {
    on_cluster(|world| {
        let client = client_of(world, &[0]);
        let restart = || {
            world.etcd.kill(0);
            world.etcd.start_again(0);
        };
        client.kv().get("k").wait().expect("a get");
        restart();
        sleep(ms(5000));
        treat_at(world, &[0], Read, Ignore);
        client.kv().get("k").timeout(ms(10)).wait().expect_err("no response");
        assert_eq!(open_connections(), 1);

        restart();
        sleep(ms(100));
        client.kv().put("k", "v").wait().expect("a put on a new connection");
    });
}

#[test]
fn an_unused_connection_is_closed_a_minute_after_its_last_call() {
    on_cluster(|world| {
        let client = client_of(world, &[0]);
        client.kv().get("k").wait().expect("a get");
        sleep_until(ms(30_000));
        client.kv().get("k").wait().expect("a get");
        sleep_until(ms(89_900));
        assert_eq!((open_connections(), asked(world).len()), (1, 2));
        sleep_until(ms(90_600));
        assert_eq!(open_connections(), 0);
    });
}

#[test]
fn a_slow_upload_is_no_silence() {
    on_cluster(|world| {
        let _slow = Condition::Rate { host: CLIENT, bytes_per_second: 30 << 10 }.impose();
        let (client, patient) = (client_of(world, &[0]), Context::with_timeout(ms(60_000)));
        client.kv().put("k", vec![b'v'; 1 << 20]).context(&patient).wait().expect("a put");
        assert!(now() > ms(34_000), "{:?}", now());
    });
}

#[test]
fn a_member_that_answers_only_checks_is_given_up_after_two_minutes() {
    on_cluster(|world| {
        treat_at(world, &[0], Write, ServeAfter(ms(600_000)));
        let failure = update(&client_of(world, &[0]), &Context::new()).expect_err("no answer");
        assert_eq!(
            (now(), failure.kind(), failure.outcome()),
            (ms(122_500), ErrorKind::Timeout, Outcome::MaybeApplied)
        );
    });
}

#[test]
fn a_compaction_may_take_longer() {
    on_cluster(|world| {
        treat_at(world, &[0], Other, ServeAfter(ms(200_000)));
        client_of(world, &[0]).kv().compact_physically(1).context(&Context::new()).wait().expect("a compaction");
        assert_eq!(now(), ms(200_000));
    });
}

#[test]
fn a_member_that_hangs_gets_no_write_on_a_new_connection() {
    on_cluster(|world| {
        let client = familiar_client_of(world, &[1, 2]);
        Outage::Frozen.strike(world, 1);
        update(&client, &Context::with_timeout(ms(2000))).expect("the other member");
        // The read before the write has moved on after its share, which is a third.
        assert_eq!(asked(world), [(ms(2000) / 3, 2, QuorumCheck), (ms(2000) / 3, 2, Write)]);
    });
}

#[test]
fn a_write_whose_shares_are_too_short_to_connect_is_sent_once_where_it_connects_first() {
    on_cluster(|world| {
        let _far = Condition::Delay { host: CLIENT, each_way: ms(200) }.impose();
        let (client, short) = (client_of(world, &[0, 1, 2]), Context::with_timeout(ms(1900)));
        client.kv().put("k", "v").context(&short).wait().expect("a put");
        // The connection, the settings, the id of the cluster and the write take a round trip each.
        assert_eq!(now(), ms(1600));
        sleep_until(ms(10_000));
        assert_eq!(asked_for(world, Write), [(ms(1400), 0)]);
    });
}

#[test]
fn many_first_calls_on_a_long_link_open_few_connections() {
    on_cluster(|world| {
        // Connecting then takes as long as with TLS at 200 ms.
        let _far = Condition::Delay { host: CLIENT, each_way: ms(150) }.impose();
        let client = client_of(world, &[0]);
        let calls: Vec<_> = (0..200).map(|_| client.kv().get("k").start()).collect();
        succeed(calls);
        assert_eq!(network::traffic(CLIENT).connects, 3);
    });
}

#[test]
fn many_calls_share_the_failure_of_a_connect() {
    on_cluster(|world| {
        Outage::Down.strike(world, 1);
        let _far = Condition::Delay { host: CLIENT, each_way: ms(40) }.impose();
        let client = client_of(world, &[1]);
        let calls: Vec<_> = (0..200).map(|_| client.kv().get("k").start()).collect();
        for call in calls {
            assert_eq!(kinds(&call.wait().expect_err("down")), [ErrorKind::Connect]);
        }
        assert_eq!((network::traffic(CLIENT).connects, now()), (2, ms(160)));
    });
}

#[test]
fn a_call_that_is_connecting_takes_the_old_connection_when_that_answers() {
    on_cluster(|world| {
        let client = client_of(world, &[0]);
        client.kv().get("k").wait().expect("a connection");
        let _far = Condition::Delay { host: CLIENT, each_way: ms(200) }.impose();
        let _slow = client.kv().get("k").start();
        sleep_until(ms(350));
        client.kv().get("k").wait().expect("a get");
        assert_eq!((network::traffic(CLIENT).connects, now()), (2, ms(850)));
    });
}
