//! The writes of the keys API beside other clients, and the leases that they leave.

use std::cell::Cell;
use std::rc::Rc;
use std::time::Duration;

use etcd_client::keys::{CreateInOrderOptions, DeleteOptions, Response, SetOptions, WatchOptions};
use etcd_client::{Client, ErrorKind};
use etcd_test_clients::ValueText;
use etcd_test_simulation::etcd::Treatment::*;
use etcd_test_simulation::machine::{self, Process};
use etcd_test_simulation::network::{self, Condition};
use etcd_test_simulation::world::{Setup, World, simulate, sleep};

use crate::fixture::*;

const DAY: Duration = Duration::from_hours(24);

fn for_a_day() -> SetOptions {
    SetOptions::new().ttl(DAY)
}

fn refresh() -> SetOptions {
    for_a_day().refresh(true)
}

fn leases(client: &Client) -> Vec<i64> {
    client.leases().list().wait().expect("the leases")
}

/// Runs a test at a round trip of 30 ms, while a client beside the cluster does something 60 times a second.
fn beside_busy_neighbour(world: &World, act: fn(&Client), test: impl FnOnce()) {
    let is_over = Rc::new(Cell::new(false));
    let has_ended = is_over.clone();
    let config = world.config_for(&world.endpoints[..1]);
    let neighbour = World::start_process(1).spawn_thread(move || {
        let client = Client::new(config).expect("a client");
        while !has_ended.get() {
            act(&client);
            sleep(ms(16));
        }
    });
    let _far = Condition::Delay { host: CLIENT, each_way: ms(15) }.impose();
    test();
    is_over.set(true);
    neighbour.join();
}

/// All that the response says about its node.
fn fields(response: &Response) -> impl PartialEq + std::fmt::Debug {
    let node = response.node().expect("a node");
    let content = (node.key(), node.value(), node.is_dir(), node.children().len());
    let lifetime = (node.ttl_seconds(), node.is_ttl_guessed(), node.expiration());
    (content, node.created_index(), node.modified_index(), lifetime)
}

fn append(client: &Client) {
    client.keys().create_in_order("/jobs", "job").wait().expect("an append");
}

#[test]
fn a_distant_producer_appends_to_a_busy_queue_in_a_few_tries() {
    on_cluster(|world| {
        let client = client_of(world, &[0]);
        append(&client);
        beside_busy_neighbour(world, append, || {
            for _ in 0..20 {
                let (response, took) =
                    timed(|| client.keys().create_in_order("/jobs", "far").wait().expect("an append"));
                assert!(took <= ms(7 * 30 + 2 * 120), "four tries, three reads and two pauses: {took:?}");
                let stored = client.keys().get(&key_of(&response)).wait().expect("the name that etcd chose");
                assert_eq!(fields(&stored), fields(&response));
            }
        });
        let listing = client.keys().get("/jobs").wait().expect("a listing");
        assert!(listing.node().expect("a node").children().is_sorted_by_key(|entry| entry.created_index()));
    });
}

#[test]
fn a_producer_that_is_short_of_time_does_not_pause() {
    on_cluster(|world| {
        let client = client_with(world, &[0], |config| config.request_timeout(ms(500)));
        append(&client);
        beside_busy_neighbour(world, append, || assert_eq!(timed(|| append(&client)).1, ms(60)));
    });
}

#[test]
fn producers_beside_each_other_send_each_job_only_a_few_times() {
    simulate(Setup { latency_us: 200, ..Setup::default() }, |world| {
        let start_producer = |number| {
            let config = world.config_for(&world.endpoints[..1]);
            World::start_process(number).spawn_thread(move || {
                let client = Client::new(config).expect("a client");
                for _ in 0..50 {
                    client.keys().create_in_order("/jobs", "x".repeat(4000)).wait().expect("an append");
                }
            })
        };
        let producers: Vec<_> = (1..=8).map(start_producer).collect();
        for producer in producers {
            producer.join();
        }
        let sent: usize = world.etcd.requests().iter().map(|request| request.message.len()).sum();
        assert!(sent < 6 * 8 * 50 * 4000, "{sent} bytes");
    });
}

#[test]
fn a_deadline_that_conflicts_have_used_up_says_so() {
    on_cluster(|world| {
        let client = client_with(world, &[0], |config| config.request_timeout(ms(1000)));
        // The marker moves ever faster, so it is never where a large value can be offered.
        let mut delay = ms(0);
        treat(world, move |_, _| {
            delay += ms(50);
            ServeAfter(delay)
        });
        beside_busy_neighbour(world, append, || {
            let failure =
                client.keys().create_in_order("/jobs", "x".repeat(200_000)).wait().expect_err("two offers fit");
            assert_eq!(failure.kind(), ErrorKind::DeadlineExceeded);
            assert!(failure.to_string().contains("conflicts with other producers"), "{failure}");
        });
    });
}

#[test]
fn a_large_value_is_sent_once_in_each_try() {
    on_cluster(|world| {
        let client = client_of(world, &[0]);
        append(&client);
        as_other_client(world, append);
        world.etcd.forget_requests();
        client.keys().create_in_order("/jobs", "x".repeat(600_000)).wait().expect("an append");
        let requests = world.etcd.requests();
        let copies = requests.iter().filter(|it| &*it.method == "Txn").map(|it| it.message.len() / 600_000);
        assert_eq!(copies.collect::<Vec<_>>(), [1, 1]);
    });
}

#[test]
fn a_name_that_a_set_has_taken_is_not_overwritten() {
    on_cluster(|world| {
        let client = client_of(world, &[0]);
        client.keys().set(&format!("/jobs/{:020}", FIRST + 2), "in the way").wait().expect("a set");
        let failure =
            client.keys().create_in_order("/jobs", "job").wait().expect_err("a quiet store has no other name");
        assert!(failure.to_string().contains("has taken the next name"), "{failure}");
        write(world, "elsewhere");
        append(&client);
        let listing = client.keys().get("/jobs").wait().expect("a listing");
        assert_eq!(listing.node().expect("a node").children().next().expect("a job").value(), b"in the way");
    });
}

#[test]
fn a_distant_client_refreshes_a_busy_key_in_three_round_trips() {
    on_cluster(|world| {
        let client = client_of(world, &[0]);
        let refresh_key = |client: &Client| {
            assert_eq!(client.keys().set_with("/k", "", &refresh()).wait().expect("a refresh").value_text(), "v")
        };
        refresh_key(&client);
        beside_busy_neighbour(world, refresh_key, || assert_eq!(timed(|| refresh_key(&client)).1, ms(90)));
    });
}

#[test]
fn a_directory_that_a_neighbour_makes_meanwhile_costs_no_further_try() {
    on_cluster(|world| {
        let client = client_of(world, &[0]);
        client.keys().set("/other/a", "v").wait().expect("a first call");
        let make_late = |neighbour: &Client| {
            sleep(ms(20));
            neighbour.keys().set("/d/theirs", "v").wait().expect("a set");
        };
        beside_busy_neighbour(world, make_late, || {
            assert_eq!(timed(|| client.keys().set("/d/mine", "v").wait().expect("a set")).1, ms(60))
        });
    });
}

#[test]
fn no_key_is_put_on_a_lease_that_a_former_leader_knows() {
    on_cluster(|world| {
        let client = client_of(world, &[1]);
        let write_all = || {
            client.keys().set_with("/set", "v", &for_a_day()).wait().expect("a set");
            client.keys().set_with("/k", "", &refresh()).wait().expect("a refresh");
            client.keys().set_with("/lock", "v", &for_a_day()).wait().expect("a set");
        };
        write_all();
        write_all();
        client.keys().delete("/lock").wait().expect("a delete");
        let former = leases(&client);
        world.etcd.kill(0);
        sleep(ms(5000));
        for _ in 0..3 {
            write_all();
            for key in ["/set", "/k", "/lock"] {
                assert!(!former.contains(&lease_of(&client, key)), "{key}");
            }
        }
    });
}

#[test]
fn a_set_that_is_resent_takes_a_new_lease() {
    on_cluster(|world| {
        let client = client_of(world, &[0]);
        client.keys().set("/other/a", "v").wait().expect("a first call");
        let _far = Condition::Delay { host: CLIENT, each_way: ms(10) }.impose();
        let config = world.config_for(&world.endpoints[..1]);
        let neighbour = World::start_process(1).spawn_thread(move || {
            // The set has been applied, and its response is under way.
            sleep(ms(35));
            network::reset_connections(CLIENT);
            let neighbour = Client::new(config).expect("a client");
            let first = lease_of(&neighbour, "/k");
            neighbour.kv().put("/k", "theirs").wait().expect("a put");
            first
        });
        let resent = for_a_day().resend(true);
        assert!(client.keys().set_with("/k", "mine", &resent).wait().expect("a set").was_resent());
        client.leases().revoke(neighbour.join()).wait().expect("the revoke with which the neighbour's set would end");
        assert_eq!(client.keys().get("/k").wait().expect("the key stays").value_text(), "mine");
    });
}

// The first copy could still arrive, and give the lease's next key more than its TTL.
#[test]
fn a_lease_whose_renewal_is_in_doubt_is_not_reused() {
    on_cluster(|world| {
        let client = client_of(world, &[0]);
        for _ in 0..2 {
            client.keys().set_with("/k", "v", &for_a_day()).wait().expect("a set");
        }
        let former = leases(&client);
        let broken_at = machine::now() + ms(10);
        treat(world, move |_, _| if machine::now() < broken_at { Ignore } else { Serve });
        Process::WORLD.spawn(async move {
            machine::sleep_until(broken_at).await;
            network::reset_connections(CLIENT);
        });
        client.keys().set_with("/k", "v", &for_a_day()).wait().expect("a set");
        assert!(!former.contains(&lease_of(&client, "/k")));
    });
}

#[test]
fn a_write_whose_lease_has_ended_takes_another() {
    on_cluster(|world| {
        let client = client_with(world, &[0], |config| config.request_timeout(ms(60_000)));
        let mut delay = ms(3000);
        treat(
            world,
            move |_, asked| if asked == Asked::Write { ServeAfter(std::mem::take(&mut delay)) } else { Serve },
        );
        client
            .keys()
            .create_in_order_with("/jobs", "job", &CreateInOrderOptions::new().ttl(ms(2000)))
            .wait()
            .expect("an append");
        assert_eq!(times_of(world, Asked::Grant).len(), 2);
    });
}

#[test]
fn the_leases_of_finished_work_are_revoked_when_watchers_have_had_their_time() {
    for is_recursive in [false, true] {
        on_cluster(move |world| {
            let jobs: Vec<_> = as_other_client(world, |producer| {
                let options = CreateInOrderOptions::new().ttl(DAY);
                let append =
                    |_| producer.keys().create_in_order_with("/jobs", "job", &options).wait().expect("an append");
                (0..1100).map(append).collect()
            });
            let consumer = client_of(world, &[0]);
            if is_recursive {
                consumer.keys().delete_with("/jobs", &DeleteOptions::new().recursive(true)).wait().expect("a delete");
            } else {
                for job in &jobs {
                    consumer.keys().delete(&key_of(job)).wait().expect("a delete");
                }
            }
            for (pause, expected) in [(ms(59_000), if is_recursive { 1024 } else { 1100 }), (ms(1000), 1024)] {
                sleep(pause);
                for _ in 0..5 {
                    consumer.keys().set("/k", "later").wait().expect("a set");
                    sleep(ms(1));
                }
                assert_eq!(leases(&consumer).len(), expected);
            }
            let kept = &jobs[1000];
            let options = WatchOptions::new().after_index(kept.node().expect("a node").modified_index());
            let late = consumer.keys().watch_with(&key_of(kept), &options);
            assert_eq!(
                late.expect("a watcher").next().timeout(ms(1000)).wait().expect("an event").action_name(),
                "delete"
            );
        });
    }
}

#[test]
fn sets_that_want_no_nodes_leave_no_leases_and_overwrite_a_value_of_any_size() {
    on_cluster(|world| {
        let client = client_with(world, &[0], |config| config.set("max_response_bytes", "1000"));
        for _ in 0..20 {
            client
                .keys()
                .set_with("/k", "x".repeat(2000), &for_a_day().no_value_on_success(true))
                .wait()
                .expect("a set");
        }
        assert_eq!(leases(&client).len(), 2);
    });
}
