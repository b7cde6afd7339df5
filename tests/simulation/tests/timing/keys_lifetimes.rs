//! A get with a quorum has true TTLs, or fails. Any other node that lacks its TTL is marked, and shows the whole TTL or none.

use etcd_client::keys::{GetOptions, Node, SetOptions, WatchOptions};
use etcd_client::kv::PutOptions;
use etcd_client::{Client, Context, ErrorKind};
use etcd_test_simulation::etcd::Refusal;
use etcd_test_simulation::etcd::Treatment::{self, *};
use etcd_test_simulation::machine::{self, Process};
use etcd_test_simulation::network::{Condition, Host};
use etcd_test_simulation::world::{World, sleep};

use crate::fixture::*;

fn announce(client: &Client, key: &str) {
    client.keys().set_with(key, "up", &SetOptions::new().ttl(ms(600_000))).wait().expect("a set");
}

#[derive(Debug, PartialEq)]
enum Ttl {
    True(i64),
    Guessed(i64),
}

/// A node without a TTL has 0.
fn ttl(node: Node<'_>) -> Ttl {
    let seconds = node.ttl_seconds().unwrap_or(0);
    assert_eq!(node.expiration().is_some(), seconds != 0, "{node:?}");
    if node.is_ttl_guessed() { Ttl::Guessed(seconds) } else { Ttl::True(seconds) }
}

fn ttls(client: &Client) -> Vec<Ttl> {
    client.keys().get("/services").wait().expect("a listing").node().expect("a node").children().map(ttl).collect()
}

fn local_ttls(client: &Client) -> Vec<Ttl> {
    let listing = client.keys().get_with("/services", &GetOptions::new().quorum(false)).wait().expect("a listing");
    listing.node().expect("a node").children().map(ttl).collect()
}

fn treat_lookups(world: &World, treatment: Treatment) {
    world.etcd.intercept(move |request| match (request.from, &*request.method) {
        (CLIENT, "LeaseTimeToLive") => treatment.clone(),
        _ => Serve,
    });
}

fn count_true(ttls: &[Ttl]) -> usize {
    ttls.iter().filter(|ttl| matches!(ttl, Ttl::True(500..))).count()
}

#[test]
fn without_a_leader_a_local_get_marks_at_once_what_it_does_not_know() {
    on_cluster(|world| {
        let [writer, stranger] = [(); 2].map(|()| client_of(world, &[2]));
        announce(&writer, "/services/announced");
        writer.keys().set("/services/fixed", "up").wait().expect("a set");
        (0..2).for_each(|member| world.etcd.kill(member));
        sleep(ms(10_000));
        assert_eq!(timed(|| local_ttls(&writer)), (vec![Ttl::True(590), Ttl::True(0)], ms(0)));
        assert_eq!(timed(|| local_ttls(&stranger)), (vec![Ttl::Guessed(0), Ttl::True(0)], ms(0)));
    });
}

#[test]
fn a_get_has_the_true_ttl_through_an_election() {
    for outage in [Outage::Down, Outage::Frozen] {
        for members in [&[1][..], &[1, 0, 2]] {
            on_cluster(move |world| {
                as_other_client(world, |other| announce(other, "/services/announced"));
                let client = familiar_client_of(world, members);
                outage.strike(world, 0);
                assert_eq!(count_true(&ttls(&client)), 1);
            });
        }
    }
}

#[test]
fn a_get_whose_member_loses_its_leader_asks_another_for_the_ttl() {
    on_cluster(|world| {
        as_other_client(world, |other| announce(other, "/services/announced"));
        let client = familiar_client_of(world, &[2, 1]);
        world.etcd.intercept(|request| match (request.member, &*request.method) {
            (2, "LeaseTimeToLive") => Refuse(Refusal::NO_LEADER),
            _ => Serve,
        });
        assert_eq!(timed(|| ttls(&client)), (vec![Ttl::True(600)], ms(0)));
    });
}

#[test]
fn a_get_that_cannot_learn_a_ttl_fails_at_its_deadline() {
    for treatment in [Ignore, Refuse(Refusal::NO_LEADER)] {
        for key in ["/services", "/services/announced"] {
            let treatment = treatment.clone();
            on_cluster(move |world| {
                as_other_client(world, |other| announce(other, "/services/announced"));
                let client = client_of(world, &[0, 1, 2]);
                treat_lookups(world, treatment);
                let (failure, took) = timed(|| client.keys().get(key).wait().expect_err("no TTL"));
                assert_eq!((failure.kind(), took), (ErrorKind::DeadlineExceeded, ms(5000)));
                assert!(failure.to_string().contains("has not told all their TTLs"), "{failure:?}");

                let endless = client.keys().get(key).context(&Context::new()).wait();
                assert!(endless.expect_err("it returns without a deadline too").is_transient());
            });
        }
    }
}

#[test]
fn a_get_fails_at_once_if_no_server_tells_of_leases() {
    on_cluster(|world| {
        as_other_client(world, |other| announce(other, "/services/announced"));
        let client = client_of(world, &[0, 1, 2]);
        treat_lookups(world, Refuse(Refusal::UNKNOWN_METHOD));
        let (failure, took) = timed(|| client.keys().get("/services").wait().expect_err("no TTL"));
        assert_eq!((failure.kind(), took), (ErrorKind::Unsupported, ms(0)));
        assert_eq!(local_ttls(&client), [Ttl::Guessed(0)]);
    });
}

#[test]
fn without_an_answer_a_local_get_and_a_write_show_the_whole_ttl_or_none() {
    on_cluster(|world| {
        let client = client_of(world, &[0, 1, 2]);
        // Only the lease of a v3 program is asked about each time.
        let leased = PutOptions::new().ttl(ms(600_000));
        client.kv().put_with("/services/known", "up", &leased).wait().expect("a put");
        assert_eq!(ttls(&client), [Ttl::True(600)]);
        as_other_client(world, |other| announce(other, "/services/unknown"));
        sleep(ms(100_000));
        treat_lookups(world, Ignore);
        assert_eq!(timed(|| local_ttls(&client)), (vec![Ttl::Guessed(600), Ttl::Guessed(0)], ms(500)));
        for (key, expected) in [("/services/known", 600), ("/services/unknown", 0)] {
            let response = client.keys().set(key, "for good").wait().expect("a set");
            assert_eq!(ttl(response.prev_node().expect("the former value")), Ttl::Guessed(expected));
        }
    });
}

#[test]
fn an_overwrite_that_finds_its_copy_shows_no_short_ttl_for_the_previous_value() {
    on_cluster(|world| {
        as_other_client(world, |other| announce(other, "/services/announced"));
        let client = familiar_client_of(world, &[1, 2]);
        let mut is_first = true;
        world.etcd.intercept(move |request| {
            if &*request.method == "Txn" && std::mem::take(&mut is_first) {
                Process::WORLD.spawn(async {
                    machine::sleep(ms(5)).await;
                    _ = Condition::OneWay { from: Host::Member(1), to: CLIENT }.impose();
                });
                return ServeAfter(ms(10));
            }
            Serve
        });
        let response = client.keys().set("/services/announced", "for good").wait().expect("a set");
        assert_eq!(ttl(response.prev_node().expect("the former value")), Ttl::Guessed(0));
    });
}

#[test]
fn a_ttl_that_is_remembered_from_a_slow_answer_is_accurate_to_a_second() {
    for pause in (0..1000).step_by(200) {
        on_cluster(move |world| {
            let client = client_of(world, &[0]);
            client.keys().get("/k").wait().expect("a first call");
            as_other_client(world, |other| announce(other, "/services/announced"));
            let ends_at = machine::now() + ms(600_000);
            sleep(ms(pause));
            let far = Condition::Delay { host: CLIENT, each_way: ms(450) }.impose();
            ttls(&client);
            far.lift();
            for _ in 0..10 {
                sleep(ms(100));
                let left = (ends_at - machine::now()).as_millis().div_ceil(1000) as i64;
                let shown = ttls(&client);
                assert!(matches!(shown[..], [Ttl::True(ttl)] if ttl.abs_diff(left) <= 1), "{shown:?} for {left}");
            }
        });
    }
}

#[test]
fn a_local_get_that_stalls_over_its_deadline_still_has_its_keys() {
    on_cluster(|world| {
        as_other_client(world, |other| announce(other, "/services/announced"));
        treat_lookups(world, Ignore);
        let process = Process::current();
        Process::WORLD.spawn(async move {
            machine::sleep(ms(200)).await;
            process.stop();
            machine::sleep(ms(7000)).await;
            process.resume();
        });
        assert_eq!(local_ttls(&client_of(world, &[0])), [Ttl::Guessed(0)]);
    });
}

#[test]
fn a_get_whose_key_loses_its_lease_meanwhile_reads_again() {
    // The larger listing takes several pages.
    for count in [1, 1500] {
        on_cluster(move |world| {
            as_other_client(world, move |other| {
                (0..count).for_each(|number| announce(other, &format!("/services/{number}")))
            });
            let client = client_of(world, &[0]);
            treat_lookups(world, ServeAfter(ms(100)));
            let config = world.config_for(&world.endpoints[..1]);
            let neighbour = World::start_process(1).spawn_thread(move || {
                sleep(ms(50));
                let neighbour = Client::new(config).expect("a client");
                announce(&neighbour, "/services/0");
                sleep(ms(1));
                assert_eq!(neighbour.leases().list().wait().expect("the leases").len(), count);
            });
            assert_eq!(count_true(&ttls(&client)), count);
            neighbour.join();
        });
    }
}

#[test]
fn a_neighbour_that_keeps_taking_the_lease_away_fails_no_get() {
    on_cluster(|world| {
        as_other_client(world, |other| announce(other, "/services/announced"));
        let client = client_of(world, &[0]);
        treat_lookups(world, ServeAfter(ms(100)));
        // A client that has not granted the former lease revokes it at once.
        let configs: Vec<_> = (0..200).map(|_| world.config_for(&world.endpoints[..1])).collect();
        let neighbour = World::start_process(1).spawn_thread(move || {
            for config in configs {
                let neighbour = Client::new(config).expect("a client");
                announce(&neighbour, "/services/announced");
                sleep(ms(30));
            }
        });
        let (shown, took) = timed(|| ttls(&client));
        assert_eq!((shown, took), (vec![Ttl::Guessed(0)], ms(300)));
        neighbour.join();
    });
}

#[test]
fn a_local_get_at_a_lagging_member_marks_a_ttl_that_was_refreshed_since() {
    on_cluster(|world| {
        as_other_client(world, |other| announce(other, "/services/announced"));
        sleep(ms(590_000));
        world.etcd.change_lag(2, |_| ms(3000));
        let refresh = SetOptions::new().ttl(ms(600_000)).refresh(true);
        as_other_client(world, move |other| other.keys().set_with("/services/announced", "", &refresh).wait())
            .expect("a refresh");
        assert_eq!(timed(|| local_ttls(&client_of(world, &[2]))), (vec![Ttl::Guessed(600)], ms(0)));
    });
}

#[test]
fn a_distant_listing_has_true_ttls_soon_and_one_that_lacks_the_time_gets_further_when_repeated() {
    on_cluster(|world| {
        as_other_client(world, |other| (0..3000).for_each(|number| announce(other, &format!("/services/{number}"))));
        let _far = Condition::Delay { host: CLIENT, each_way: ms(25) }.impose();
        let (listing, took) =
            timed(|| client_of(world, &[0, 1, 2]).keys().get("/services").start().wait().expect("a listing"));
        let all: Vec<_> = listing.node().expect("a node").children().map(ttl).collect();
        assert_eq!(count_true(&all), 3000);
        assert!(took < ms(1000), "{took:?}");

        let hurried = client_with(world, &[0], |config| config.request_timeout(ms(550)));
        assert_eq!(
            hurried.keys().get("/services").wait().expect_err("too little time").kind(),
            ErrorKind::DeadlineExceeded
        );
        assert_eq!(count_true(&ttls(&hurried)), 3000);
    });
}

#[test]
fn a_listing_that_needs_most_of_its_time_has_true_ttls() {
    for (keys, each_way) in [(3000, ms(180)), (1, ms(600))] {
        on_cluster(move |world| {
            as_other_client(world, move |other| {
                (0..keys).for_each(|number| announce(other, &format!("/services/{number}")))
            });
            let client = client_of(world, &[0]);
            client.keys().get("/").wait().expect("a first call");
            let _far = Condition::Delay { host: CLIENT, each_way }.impose();
            assert_eq!(count_true(&ttls(&client)), keys);
        });
    }
}

#[test]
fn an_event_has_the_ttls_of_its_key_and_of_the_previous_value() {
    on_cluster(|world| {
        let client = client_of(world, &[0]);
        let mut watcher =
            client.keys().watch_with("/announced", &WatchOptions::new().after_index(FIRST)).expect("a watcher");
        let ttls = [(); 2].map(|()| {
            as_other_client(world, |other| announce(other, "/announced"));
            let event = watcher.next().timeout(ms(1000)).wait().expect("an event");
            sleep(ms(5000));
            (ttl(event.node().expect("a node")), event.prev_node().map(ttl))
        });
        assert_eq!(ttls, [(Ttl::True(600), None), (Ttl::True(600), Some(Ttl::Guessed(600)))]);
    });
}

#[test]
fn a_past_event_whose_lease_is_gone_shows_no_ttl() {
    on_cluster(|world| {
        as_other_client(world, |other| {
            announce(other, "/announced");
            other.keys().set("/announced", "for good").wait().expect("a set");
            sleep(ms(100));
        });
        let watch = WatchOptions::new().after_index(FIRST);
        let event = client_of(world, &[0])
            .keys()
            .watch_with("/announced", &watch)
            .expect("a watcher")
            .next()
            .timeout(ms(1000))
            .wait();
        assert_eq!(ttl(event.expect("an event").node().expect("a node")), Ttl::Guessed(0));
    });
}

#[test]
fn a_resync_does_not_fail_for_a_ttl() {
    on_cluster(|world| {
        as_other_client(world, |other| {
            announce(other, "/services/announced");
            let revision = other.kv().put("other", "v").wait().expect("a put").header.revision;
            other.kv().compact_physically(revision).wait().expect("a compaction");
        });
        treat_lookups(world, Ignore);
        let watch = WatchOptions::new().after_index(1).recursive(true).resync(true);
        let state = client_of(world, &[0])
            .keys()
            .watch_with("/services", &watch)
            .expect("a watcher")
            .next()
            .timeout(ms(20_000))
            .wait();
        let state = state.expect("the state");
        assert_eq!(ttl(state.node().expect("a node").children().next().expect("a child")), Ttl::Guessed(0));
    });
}

#[test]
fn the_watchers_of_a_client_share_the_lookup_for_an_event() {
    on_cluster(|world| {
        let (client, watch) = (client_of(world, &[0]), WatchOptions::new().after_index(FIRST));
        let mut watchers: Vec<_> =
            (0..30).map(|_| client.keys().watch_with("/announced", &watch).expect("a watcher")).collect();
        for watcher in &mut watchers {
            watcher.next().timeout(ms(1)).wait().expect_err("no event yet");
        }
        as_other_client(world, |other| announce(other, "/announced"));
        for watcher in &mut watchers {
            let event = watcher.next().timeout(ms(1000)).wait().expect("an event");
            assert_eq!(event.node().expect("a node").ttl_seconds(), Some(600));
        }
        assert_eq!(world.etcd.requests().iter().filter(|request| &*request.method == "LeaseTimeToLive").count(), 1);
    });
}
