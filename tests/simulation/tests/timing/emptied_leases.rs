//! The leases that writes with a TTL leave behind, in both APIs, and what closing a client spends on them.

use etcd_test_harness::capi::keys::options::ETCD_PREV_EXIST;
use etcd_test_harness::{Client, KvPut, Set, Watch};
use etcd_test_simulation::etcd::Treatment::*;
use etcd_test_simulation::network::Condition;
use etcd_test_simulation::world::{World, sleep};

use crate::fixture::*;

const HOUR_MS: i64 = 3_600_000;

fn for_an_hour() -> Set<'static> {
    Set { ttl_ms: Some(HOUR_MS), ..Set::default() }
}

fn put(client: &Client, key: &str) {
    client.kv().put_with(key, "v", &KvPut { ttl_ms: Some(HOUR_MS), ..KvPut::default() }).expect("a put");
}

fn set(client: &Client) {
    client.set_with(None, "/d/a", "v", &for_an_hour()).expect("a set");
}

fn make_directory(client: &Client) {
    client.set_with(None, "/d", "", &Set { dir: true, ..for_an_hour() }).expect("a directory");
}

fn refresh(client: &Client, key: &str, ttl_ms: i64) {
    let options = Set { refresh: true, prev_exist: ETCD_PREV_EXIST, ttl_ms: Some(ttl_ms), ..Set::default() };
    client.set_with(None, key, "", &options).expect("a refresh");
}

fn lease_count(world: &World) -> usize {
    as_other_client(world, |client| client.lease_list(None).expect("the leases").len())
}

/// A program that ends in order.
fn run(world: &World, program: impl FnOnce(&Client)) {
    let client = client_of(world, &[0, 1, 2]);
    program(&client);
    client.close(5000).expect("closed");
}

#[test]
fn programs_that_close_their_client_leave_one_lease_for_a_key() {
    type Program = fn(&Client);
    let cases: [(&str, Program, Program); 5] = [
        ("a set", set, set),
        ("a heartbeat", set, |client| {
            for _ in 0..3 {
                set(client);
            }
        }),
        ("a refresh", set, |client| refresh(client, "/d/a", HOUR_MS)),
        ("a refresh of a directory", make_directory, |client| refresh(client, "/d", HOUR_MS)),
        ("puts that end without a TTL", set, |client| {
            put(client, "a");
            put(client, "a");
            client.kv().put("a", "for good").expect("a put");
        }),
    ];
    for (what, prepare, program) in cases {
        on_cluster(move |world| {
            run(world, prepare);
            let _far = Condition::Delay { host: CLIENT, each_way: ms(20) }.impose();
            for _ in 0..3 {
                run(world, program);
            }
            assert_eq!(lease_count(world), 1, "{what}");
        });
    }
}

#[test]
fn closing_spares_the_sign_of_a_delete() {
    type Program = fn(&Client);
    let programs: [Program; 3] = [
        |client| {
            set(client);
            client.delete("/d/a").expect("a delete");
        },
        |client| {
            set(client);
            client.delete("/d/a").expect("a delete");
            set(client);
            client.set("/d/a", "for good").expect("a set that empties the reused lease");
        },
        |client| {
            make_directory(client);
            client.set("/d/a", "v").expect("a set");
            client.delete("/d/a").expect("a delete");
            refresh(client, "/d", 2 * HOUR_MS);
        },
    ];
    for program in programs {
        on_cluster(move |world| {
            run(world, program);
            let client = client_of(world, &[0]);
            let watcher = client.watch("/d/a", &Watch { after_index: FIRST, ..Watch::default() }).expect("a watcher");
            let actions = [(); 2].map(|()| watcher.next_within(1000).expect("an event").action);
            assert_eq!(actions, ["create", "delete"]);
        });
    }
}

#[test]
fn closing_spares_the_former_lease_of_a_directory_in_which_another_client_has_deleted() {
    on_cluster(|world| {
        run(world, |client| {
            make_directory(client);
            client.set("/d/a", "v").expect("a set");
            client.delete("/d/a").expect("a delete");
        });
        run(world, |client| refresh(client, "/d", 2 * HOUR_MS));
        let client = client_of(world, &[0]);
        let watcher = client.watch("/d/a", &Watch { after_index: FIRST, ..Watch::default() }).expect("a watcher");
        let actions = [(); 2].map(|()| watcher.next_within(1000).expect("an event").action);
        assert_eq!(actions, ["create", "delete"]);
    });
}

#[test]
fn closing_spends_at_most_a_second_on_leases_and_freeing_none() {
    for (timeout_ms, expected) in [(Some(0), ms(1000)), (Some(400), ms(300)), (None, ms(0))] {
        on_cluster(move |world| {
            let client = client_of(world, &[0]);
            set(&client);
            set(&client);
            treat(world, |_, _| Ignore);
            let end = || match timeout_ms {
                Some(timeout_ms) => client.close(timeout_ms).expect("closed"),
                None => drop(client),
            };
            assert_eq!(timed(end).1, expected);
        });
    }
}

#[test]
fn closing_revokes_at_another_member_if_its_own_has_died() {
    on_cluster(|world| {
        let client = client_of(world, &[1, 2]);
        set(&client);
        set(&client);
        world.etcd.kill(1);
        sleep(ms(10));
        client.close(5000).expect("closed");
        assert_eq!(lease_count(world), 1);
    });
}

#[test]
fn puts_revoke_the_leases_of_earlier_ones_without_another_round_trip() {
    on_cluster(|world| {
        let client = client_of(world, &[0]);
        put(&client, "a");
        let _far = Condition::Delay { host: CLIENT, each_way: ms(200) }.impose();
        for _ in 0..20 {
            assert_eq!(timed(|| put(&client, "a")).1, ms(800));
            assert_eq!(lease_count(world), 2);
        }
        client.close(5000).expect("closed");
        assert_eq!(lease_count(world), 1);
        assert_eq!(as_other_client(world, |other| other.kv().get("a")).expect("a get").value(), "v");
    });
}

#[test]
fn a_key_that_is_attached_to_the_lease_of_an_earlier_put_stays() {
    for is_attached_late in [false, true] {
        on_cluster(move |world| {
            let client = client_of(world, &[0]);
            let _far = Condition::Delay { host: CLIENT, each_way: ms(5) }.impose();
            put(&client, "a");
            let on_lease = KvPut { lease: Some(client.kv().get("a").expect("a get").kv().lease), ..KvPut::default() };
            if is_attached_late {
                put(&client, "a");
            }
            client.kv().put_with("guest", "v", &on_lease).expect("a put");
            for _ in 0..3 {
                put(&client, "a");
            }
            client.close(5000).expect("closed");
            assert_eq!(as_other_client(world, |other| other.kv().get("guest")).expect("a get").value(), "v");
        });
    }
}

#[test]
fn a_server_that_tells_nothing_about_leases_hardly_delays_a_put() {
    on_cluster(|world| {
        let client = client_of(world, &[0]);
        put(&client, "a");
        put(&client, "a");
        world.etcd.intercept(|request| if &*request.method == "LeaseTimeToLive" { Ignore } else { Serve });
        assert_eq!(timed(|| put(&client, "a")).1, ms(100));
        assert!(times_of(world, Asked::Revoke).is_empty());
    });
}

#[test]
fn a_plain_key_was_deleted_unless_its_directory_went_with_it() {
    on_cluster(|world| {
        let client = client_of(world, &[0]);
        let brief = Set { dir: true, ttl_ms: Some(5000), ..Set::default() };
        client.set_with(None, "/jobs/one", "", &brief).expect("a directory");
        let after_index = index(client.set("/jobs/one/claim", "v"));
        client.delete("/jobs/one/claim").expect("a delete");
        let permanent = Set { dir: true, prev_exist: ETCD_PREV_EXIST, ..Set::default() };
        client.set_with(None, "/jobs/one", "", &permanent).expect("an update");
        sleep(ms(7000));
        for key in ["/", "/jobs", "/jobs/one"] {
            let watcher = client.watch(key, &Watch { after_index, recursive: true, ..Watch::default() });
            assert_eq!(watcher.expect("a watcher").next_within(1000).expect("an event").action, "delete", "{key}");
        }
    });
}
