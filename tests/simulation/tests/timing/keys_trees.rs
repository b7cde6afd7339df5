//! What one operation on a directory asks of etcd over v3.

use etcd_test_harness::{Client, Context, Delete, Get, Set, Watch};
use etcd_test_simulation::network::Condition;
use etcd_test_simulation::world::World;

use crate::fixture::*;

const RECURSIVE: Delete = Delete { prev_value: None, prev_index: 0, recursive: true, dir: false };

/// Another client fills `/d`, and returns the last index.
fn announce_many(world: &World, count: usize) -> u64 {
    as_other_client(world, move |client| {
        let options = Set { ttl_ms: Some(3_600_000), ..Set::default() };
        (0..count).map(|number| index(client.set_with(None, &format!("/d/{number}"), "v", &options))).max().unwrap()
    })
}

fn lookups(world: &World) -> usize {
    world.etcd.requests().iter().filter(|it| it.from == CLIENT && &*it.method == "LeaseTimeToLive").count()
}

fn lease_count(client: &Client) -> usize {
    client.lease_list(None).expect("the leases").len()
}

#[test]
fn a_get_without_ttls_asks_for_none_and_marks_the_keys_that_have_one() {
    on_cluster(|world| {
        announce_many(world, 1100);
        let client = client_of(world, &[0]);
        let get = |key| client.get_with(None, key, &Get { no_ttls: true, ..Get::default() }).expect("a get");
        let mut nodes = get("/d").node.expect("a node").children;
        nodes.extend(get("/d/0").node);
        assert_eq!(nodes.iter().filter(|node| node.ttl == 0 && node.ttl_is_guessed).count(), 1101);
        assert!(!get("/k").node.expect("a node").ttl_is_guessed);
        assert_eq!(lookups(world), 0);
    });
}

#[test]
fn a_watcher_asks_nothing_about_the_keys_that_go_with_their_directory() {
    on_cluster(|world| {
        let after_index = announce_many(world, 50);
        as_other_client(world, |other| other.delete_with(None, "/d", &RECURSIVE)).expect("a delete");
        let client = client_of(world, &[0]);
        let watcher = client.watch("/", &Watch { after_index, recursive: true, ..Watch::default() });
        assert_eq!(watcher.expect("a watcher").next_within(1000).expect("an event").action, "delete");
        assert_eq!(lookups(world), 0);
    });
}

#[test]
fn a_recursive_delete_that_lacks_the_time_for_its_leases_succeeds_and_leaves_them_to_the_closing() {
    on_cluster(|world| {
        announce_many(world, 1024 + 500);
        let client = client_of(world, &[0]);
        client.get("/k").expect("a first call");
        let far = Condition::Delay { host: CLIENT, each_way: ms(50) }.impose();
        let (result, took) = timed(|| client.delete_with(Some(&Context::with_timeout_ms(1400)), "/d", &RECURSIVE));
        assert!(result.is_ok() && took < ms(1400), "{result:?} after {took:?}");
        assert!((1025..1524).contains(&as_other_client(world, lease_count)));
        far.lift();
        client.close(5000).expect("closed");
        assert_eq!(as_other_client(world, lease_count), 1024);
    });
}
