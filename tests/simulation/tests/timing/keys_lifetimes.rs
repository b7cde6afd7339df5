//! The remaining TTL of a node decorates a response, so its lookup fails no call, and it is never reported as none.

use etcd_test_harness::{Client, KvPut, Set, Watch};
use etcd_test_simulation::etcd::Treatment::*;
use etcd_test_simulation::network::Condition;
use etcd_test_simulation::world::sleep;

use crate::fixture::*;

fn announce(client: &Client, key: &str) {
    client.set_with(None, key, "up", &Set { ttl_ms: Some(600_000), ..Set::default() }).expect("a set");
}

fn ttls(client: &Client) -> Vec<i64> {
    client.get("/services").expect("a listing").node.expect("a node").children.iter().map(|node| node.ttl).collect()
}

#[test]
fn without_a_leader_a_get_has_the_last_known_remainder_or_one_second() {
    on_cluster(|world| {
        let [writer, stranger] = [(); 2].map(|()| client_of(world, &[2]));
        announce(&writer, "/services/announced");
        writer.set("/services/fixed", "up").expect("a set");
        (0..2).for_each(|member| world.etcd.kill(member));
        sleep(ms(10_000));
        assert_eq!(timed(|| [ttls(&writer), ttls(&stranger)]), ([vec![590, 0], vec![1, 0]], ms(0)));
        assert_eq!(writer.get("/services/announced").expect("stale data").node.expect("a node").ttl, 590);
    });
}

#[test]
fn a_lookup_without_an_answer_costs_half_of_the_time() {
    on_cluster(|world| {
        let client = client_of(world, &[0, 1, 2]);
        // Only the lease of a v3 program is asked about each time.
        client
            .kv()
            .put_with("/services/announced", "up", &KvPut { ttl_ms: Some(600_000), ..KvPut::default() })
            .expect("a put");
        assert_eq!(ttls(&client), [600]);
        world.etcd.intercept(|request| if &*request.method == "LeaseTimeToLive" { Ignore } else { Serve });
        assert_eq!(timed(|| ttls(&client)), (vec![598], ms(2500)));
        let previous = client.set("/services/announced", "for good").expect("a set").prev_node;
        assert_eq!(previous.expect("the former value").ttl, 597);
    });
}

#[test]
fn three_thousand_keys_are_listed_with_their_ttls_at_a_round_trip_of_30_ms() {
    on_cluster(|world| {
        as_other_client(world, |other| (0..3000).for_each(|number| announce(other, &format!("/services/{number}"))));
        let _far = Condition::Delay { host: CLIENT, each_way: ms(15) }.impose();
        let (ttls, took) = timed(|| ttls(&client_of(world, &[0, 1, 2])));
        assert_eq!(ttls.iter().filter(|ttl| **ttl > 590).count(), 3000);
        assert!(took < ms(2000), "{took:?}");
    });
}

#[test]
fn a_listing_that_needs_most_of_its_time_has_true_ttls() {
    for (keys, each_way) in [(3000, ms(35)), (1, ms(600))] {
        on_cluster(move |world| {
            as_other_client(world, move |other| {
                (0..keys).for_each(|number| announce(other, &format!("/services/{number}")))
            });
            let client = client_of(world, &[0]);
            client.get("/").expect("a first call");
            let _far = Condition::Delay { host: CLIENT, each_way }.impose();
            assert_eq!(ttls(&client).iter().filter(|ttl| **ttl > 500).count(), keys);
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
            (event.node.expect("a node").ttl, event.prev_node.map(|previous| previous.ttl))
        });
        assert_eq!(ttls, [(600, None), (600, Some(595))]);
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
