//! What one operation on a directory asks of etcd over v3.

use etcd_client::keys::{DeleteOptions, GetOptions, Response, SetOptions, WatchOptions};
use etcd_client::{Call, Client};
use etcd_test_simulation::network::Condition;
use etcd_test_simulation::world::World;

use crate::fixture::*;

fn delete_tree(client: &Client) -> Call<Response> {
    client.keys().delete_with("/d", &DeleteOptions::new().recursive(true))
}

/// Another client fills `/d`, and returns the last index.
fn announce_many(world: &World, count: usize) -> u64 {
    as_other_client(world, move |client| {
        let options = SetOptions::new().ttl(ms(3_600_000));
        (0..count)
            .map(|number| index(client.keys().set_with(&format!("/d/{number}"), "v", &options).wait()))
            .max()
            .unwrap()
    })
}

fn lookups(world: &World) -> usize {
    world.etcd.requests().iter().filter(|it| it.from == CLIENT && &*it.method == "LeaseTimeToLive").count()
}

fn lease_count(client: &Client) -> usize {
    client.leases().list().wait().expect("the leases").len()
}

#[test]
fn a_get_without_ttls_asks_for_none_and_marks_the_keys_that_have_one() {
    on_cluster(|world| {
        announce_many(world, 1100);
        let client = client_of(world, &[0]);
        let get = |key| client.keys().get_with(key, &GetOptions::new().no_ttls(true)).wait().expect("a get");
        let [listing, single] = ["/d", "/d/0"].map(get);
        let nodes = listing.node().expect("a node").children().chain(single.node());
        assert_eq!(nodes.filter(|node| node.ttl_seconds().is_none() && node.is_ttl_guessed()).count(), 1101);
        assert!(!get("/k").node().expect("a node").is_ttl_guessed());
        assert_eq!(lookups(world), 0);
    });
}

#[test]
fn a_watcher_asks_nothing_about_the_keys_that_go_with_their_directory() {
    on_cluster(|world| {
        let after_index = announce_many(world, 50);
        as_other_client(world, |other| delete_tree(other).wait()).expect("a delete");
        let client = client_of(world, &[0]);
        let watcher = client.keys().watch_with("/", &WatchOptions::new().after_index(after_index).recursive(true));
        assert_eq!(
            watcher.expect("a watcher").next().timeout(ms(1000)).wait().expect("an event").action_name(),
            "delete"
        );
        assert_eq!(lookups(world), 0);
    });
}

#[test]
fn a_recursive_delete_that_lacks_the_time_for_its_leases_succeeds_and_leaves_them_to_the_closing() {
    on_cluster(|world| {
        announce_many(world, 1024 + 500);
        let client = client_of(world, &[0]);
        client.keys().get("/k").wait().expect("a first call");
        let far = Condition::Delay { host: CLIENT, each_way: ms(50) }.impose();
        let (result, took) = timed(|| delete_tree(&client).timeout(ms(1400)).wait());
        assert!(result.is_ok() && took < ms(1400), "{result:?} after {took:?}");
        assert!((1025..1524).contains(&as_other_client(world, lease_count)));
        far.lift();
        client.close(ms(5000)).expect("closed");
        assert_eq!(as_other_client(world, lease_count), 1024);
    });
}
