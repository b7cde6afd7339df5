//! The TTL of a node is true, or is marked as a guess. Its lookup fails no call, and it is never reported as none.

use etcd_test_harness::{Client, Context, Get, KvPut, Node, Set, Watch};
use etcd_test_simulation::etcd::Treatment::*;
use etcd_test_simulation::machine::{self, Process};
use etcd_test_simulation::network::{Condition, Host};
use etcd_test_simulation::world::{World, sleep};

use crate::fixture::*;
use crate::log::logging_client_of;

fn announce(client: &Client, key: &str) {
    client.set_with(None, key, "up", &Set { ttl_ms: Some(600_000), ..Set::default() }).expect("a set");
}

#[derive(Debug, PartialEq)]
enum Ttl {
    True(i64),
    Guessed(i64),
}

fn ttl(node: &Node) -> Ttl {
    if node.ttl_is_guessed { Ttl::Guessed(node.ttl) } else { Ttl::True(node.ttl) }
}

fn ttls(client: &Client) -> Vec<Ttl> {
    client.get("/services").expect("a listing").node.expect("a node").children.iter().map(ttl).collect()
}

fn count_true(ttls: &[Ttl]) -> usize {
    ttls.iter().filter(|ttl| matches!(ttl, Ttl::True(500..))).count()
}

#[test]
fn without_a_leader_one_get_waits_for_an_election_and_the_next_guesses_at_once() {
    on_cluster(|world| {
        let [writer, stranger] = [(); 2].map(|()| client_of(world, &[2]));
        announce(&writer, "/services/announced");
        writer.set("/services/fixed", "up").expect("a set");
        (0..2).for_each(|member| world.etcd.kill(member));
        sleep(ms(10_000));
        assert_eq!(timed(|| ttls(&writer)), (vec![Ttl::True(590), Ttl::True(0)], ms(0)));
        let (_, took) = timed(|| ttls(&stranger));
        assert!((ms(2000)..=ms(2500)).contains(&took), "{took:?}");
        sleep(ms(60_000));
        assert_eq!(timed(|| ttls(&stranger)), (vec![Ttl::Guessed(1), Ttl::True(0)], ms(0)));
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
fn a_get_at_a_member_that_is_cut_off_asks_another_for_the_ttl() {
    on_cluster(|world| {
        as_other_client(world, |other| announce(other, "/services/announced"));
        let client = familiar_client_of(world, &[2, 1]);
        let _cut = [0, 1].map(|member| Condition::OneWay { from: Host::Member(member), to: Host::Member(2) }.impose());
        sleep(ms(10_500));
        assert_eq!(timed(|| ttls(&client)), (vec![Ttl::True(590)], ms(0)));
    });
}

#[test]
fn a_lookup_without_an_answer_guesses_shortly_before_the_deadline_and_warns() {
    on_cluster(|world| {
        let (client, lines) = logging_client_of(world, &[0, 1, 2]);
        // Only the lease of a v3 program is asked about each time.
        client
            .kv()
            .put_with("/services/announced", "up", &KvPut { ttl_ms: Some(600_000), ..KvPut::default() })
            .expect("a put");
        assert_eq!(ttls(&client), [Ttl::True(600)]);
        world.etcd.intercept(|request| if &*request.method == "LeaseTimeToLive" { Ignore } else { Serve });
        assert_eq!(timed(|| ttls(&client)), (vec![Ttl::Guessed(596)], ms(4750)));
        assert!(lines().iter().any(|line| line.contains("a get of '/services' has guessed 1 of its TTLs")));
        let previous = client.set("/services/announced", "for good").expect("a set").prev_node;
        assert_eq!(ttl(&previous.expect("the former value")), Ttl::Guessed(595));

        as_other_client(world, |other| announce(other, "/services/announced"));
        let endless = client.get_with(Some(&Context::new()), "/services/announced", &Get::default());
        assert_eq!(ttl(&endless.expect("it returns without a deadline too").node.expect("a node")), Ttl::Guessed(1));
    });
}

#[test]
fn a_ttl_that_is_remembered_from_a_slow_answer_is_accurate_to_a_second() {
    for pause in (0..1000).step_by(200) {
        on_cluster(move |world| {
            let client = client_of(world, &[0]);
            client.get("/k").expect("a first call");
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
fn a_get_that_stalls_over_its_deadline_still_has_its_keys() {
    on_cluster(|world| {
        as_other_client(world, |other| announce(other, "/services/announced"));
        world.etcd.intercept(|request| if &*request.method == "LeaseTimeToLive" { Ignore } else { Serve });
        let process = Process::current();
        Process::WORLD.spawn(async move {
            machine::sleep(ms(4000)).await;
            process.stop();
            machine::sleep(ms(3000)).await;
            process.resume();
        });
        assert_eq!(ttls(&client_of(world, &[0])), [Ttl::Guessed(1)]);
    });
}

#[test]
fn a_get_whose_key_loses_its_lease_meanwhile_reads_again() {
    on_cluster(|world| {
        as_other_client(world, |other| announce(other, "/services/announced"));
        let client = client_of(world, &[0]);
        world.etcd.intercept(|request| if &*request.method == "LeaseTimeToLive" { ServeAfter(ms(100)) } else { Serve });
        let config = world.config_for(&world.endpoints[..1]);
        let neighbour = World::start_process(1).spawn_thread(move || {
            sleep(ms(50));
            let neighbour = config.build();
            announce(&neighbour, "/services/announced");
            sleep(ms(1));
            assert_eq!(neighbour.lease_list(None).expect("the leases").len(), 1);
        });
        assert_eq!(ttls(&client), [Ttl::True(600)]);
        neighbour.join();
    });
}

#[test]
fn a_distant_listing_has_true_ttls_soon_and_one_that_lacks_the_time_gets_further_when_repeated() {
    on_cluster(|world| {
        as_other_client(world, |other| (0..3000).for_each(|number| announce(other, &format!("/services/{number}"))));
        let _far = Condition::Delay { host: CLIENT, each_way: ms(25) }.impose();
        let (listing, took) =
            timed(|| client_of(world, &[0, 1, 2]).get_async("/services").finish().expect("a listing"));
        let all: Vec<_> = listing.node.expect("a node").children.iter().map(ttl).collect();
        assert_eq!(count_true(&all), 3000);
        assert!(took < ms(1000), "{took:?}");

        let hurried = client_with(world, &[0], |config| config.request_timeout_ms(550));
        let first = ttls(&hurried);
        let guesses = first.iter().filter(|ttl| **ttl == Ttl::Guessed(1)).count();
        assert!(guesses > 0);
        assert_eq!(count_true(&first) + guesses, 3000);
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
            client.get("/").expect("a first call");
            let _far = Condition::Delay { host: CLIENT, each_way }.impose();
            assert_eq!(count_true(&ttls(&client)), keys);
        });
    }
}

#[test]
fn an_event_has_the_ttls_of_its_key_and_of_the_previous_value() {
    on_cluster(|world| {
        let client = client_of(world, &[0]);
        let watcher = client.watch("/announced", &Watch { after_index: FIRST, ..Watch::default() }).expect("a watcher");
        let ttls = [(); 2].map(|()| {
            as_other_client(world, |other| announce(other, "/announced"));
            let event = watcher.next_within(1000).expect("an event");
            sleep(ms(5000));
            (ttl(&event.node.expect("a node")), event.prev_node.as_ref().map(ttl))
        });
        assert_eq!(ttls, [(Ttl::True(600), None), (Ttl::True(600), Some(Ttl::Guessed(595)))]);
    });
}

#[test]
fn the_watchers_of_a_client_share_the_lookup_for_an_event() {
    on_cluster(|world| {
        let (client, watch) = (client_of(world, &[0]), Watch { after_index: FIRST, ..Watch::default() });
        let watchers: Vec<_> = (0..50).map(|_| client.watch("/announced", &watch).expect("a watcher")).collect();
        watchers.iter().for_each(|watcher| drop(watcher.next_within(1).expect_err("no event yet")));
        as_other_client(world, |other| announce(other, "/announced"));
        for watcher in &watchers {
            assert_eq!(watcher.next_within(1000).expect("an event").node.expect("a node").ttl, 600);
        }
        assert_eq!(world.etcd.requests().iter().filter(|request| &*request.method == "LeaseTimeToLive").count(), 1);
    });
}
