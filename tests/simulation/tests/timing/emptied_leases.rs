//! The leases that writes with a TTL leave behind, in both APIs, and what closing a client spends on them.

use std::time::Duration;

use etcd_client::Client;
use etcd_client::keys::{Action, PrevExist, SetOptions, WatchOptions};
use etcd_client::kv::PutOptions;
use etcd_test_clients::ValueText;
use etcd_test_simulation::etcd::Treatment::*;
use etcd_test_simulation::network::Condition;
use etcd_test_simulation::world::{World, sleep};

use crate::fixture::*;

const HOUR: Duration = Duration::from_hours(1);

fn for_an_hour() -> SetOptions {
    SetOptions::new().ttl(HOUR)
}

fn put(client: &Client, key: &str) {
    client.kv().put_with(key, "v", &PutOptions::new().ttl(HOUR)).wait().expect("a put");
}

fn set(client: &Client) {
    client.keys().set_with("/d/a", "v", &for_an_hour()).wait().expect("a set");
}

fn make_directory(client: &Client) {
    client.keys().set_with("/d", "", &for_an_hour().dir(true)).wait().expect("a directory");
}

fn refresh(client: &Client, key: &str, ttl: Duration) {
    let options = SetOptions::new().refresh(true).prev_exist(PrevExist::Exist).ttl(ttl);
    client.keys().set_with(key, "", &options).wait().expect("a refresh");
}

fn lease_count(world: &World) -> usize {
    as_other_client(world, |client| client.leases().list().wait().expect("the leases").len())
}

/// A program that ends in order.
fn run(world: &World, program: impl FnOnce(&Client)) {
    let client = client_of(world, &[0, 1, 2]);
    program(&client);
    client.close(ms(5000)).expect("closed");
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
        ("a refresh", set, |client| refresh(client, "/d/a", HOUR)),
        ("a refresh of a directory", make_directory, |client| refresh(client, "/d", HOUR)),
        ("puts that end without a TTL", set, |client| {
            put(client, "a");
            put(client, "a");
            client.kv().put("a", "for good").wait().expect("a put");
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
            client.keys().delete("/d/a").wait().expect("a delete");
        },
        |client| {
            set(client);
            client.keys().delete("/d/a").wait().expect("a delete");
            set(client);
            client.keys().set("/d/a", "for good").wait().expect("a set that empties the reused lease");
        },
        |client| {
            make_directory(client);
            client.keys().set("/d/a", "v").wait().expect("a set");
            client.keys().delete("/d/a").wait().expect("a delete");
            refresh(client, "/d", 2 * HOUR);
        },
    ];
    for program in programs {
        on_cluster(move |world| {
            run(world, program);
            let client = client_of(world, &[0]);
            let mut watcher =
                client.keys().watch_with("/d/a", &WatchOptions::new().after_index(FIRST)).expect("a watcher");
            let actions = [(); 2].map(|()| watcher.next().timeout(ms(1000)).wait().expect("an event").action());
            assert_eq!(actions, [Action::Create, Action::Delete]);
        });
    }
}

#[test]
fn closing_spares_the_former_lease_of_a_directory_in_which_another_client_has_deleted() {
    on_cluster(|world| {
        run(world, |client| {
            make_directory(client);
            client.keys().set("/d/a", "v").wait().expect("a set");
            client.keys().delete("/d/a").wait().expect("a delete");
        });
        run(world, |client| refresh(client, "/d", 2 * HOUR));
        let client = client_of(world, &[0]);
        let mut watcher = client.keys().watch_with("/d/a", &WatchOptions::new().after_index(FIRST)).expect("a watcher");
        let actions = [(); 2].map(|()| watcher.next().timeout(ms(1000)).wait().expect("an event").action());
        assert_eq!(actions, [Action::Create, Action::Delete]);
    });
}

#[test]
fn closing_spends_at_most_a_second_on_leases_and_dropping_none() {
    for (timeout_ms, expected) in [(Some(0), ms(1000)), (Some(400), ms(300)), (None, ms(0))] {
        on_cluster(move |world| {
            let client = client_of(world, &[0]);
            set(&client);
            set(&client);
            treat(world, |_, _| Ignore);
            let end = || match timeout_ms {
                Some(timeout_ms) => client.close(ms(timeout_ms)).expect("closed"),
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
        client.close(ms(5000)).expect("closed");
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
        client.close(ms(5000)).expect("closed");
        assert_eq!(lease_count(world), 1);
        assert_eq!(as_other_client(world, |other| other.kv().get("a").wait()).expect("a get").value_text(), "v");
    });
}

#[test]
fn a_key_that_is_attached_to_the_lease_of_an_earlier_put_stays() {
    for is_attached_late in [false, true] {
        on_cluster(move |world| {
            let client = client_of(world, &[0]);
            let _far = Condition::Delay { host: CLIENT, each_way: ms(5) }.impose();
            put(&client, "a");
            let on_lease = PutOptions::new().lease(lease_of(&client, "a"));
            if is_attached_late {
                put(&client, "a");
            }
            client.kv().put_with("guest", "v", &on_lease).wait().expect("a put");
            for _ in 0..3 {
                put(&client, "a");
            }
            client.close(ms(5000)).expect("closed");
            assert_eq!(
                as_other_client(world, |other| other.kv().get("guest").wait()).expect("a get").value_text(),
                "v"
            );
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
        let brief = SetOptions::new().dir(true).ttl(ms(5000));
        client.keys().set_with("/jobs/one", "", &brief).wait().expect("a directory");
        let after_index = index(client.keys().set("/jobs/one/claim", "v").wait());
        client.keys().delete("/jobs/one/claim").wait().expect("a delete");
        let permanent = SetOptions::new().dir(true).prev_exist(PrevExist::Exist);
        client.keys().set_with("/jobs/one", "", &permanent).wait().expect("an update");
        sleep(ms(7000));
        for key in ["/", "/jobs", "/jobs/one"] {
            let watcher = client.keys().watch_with(key, &WatchOptions::new().after_index(after_index).recursive(true));
            assert_eq!(
                watcher.expect("a watcher").next().timeout(ms(1000)).wait().expect("an event").action_name(),
                "delete",
                "{key}"
            );
        }
    });
}
