//! The writes of the keys API beside other clients, and the leases that they leave.

use std::cell::Cell;
use std::rc::Rc;

use etcd_test_harness::capi::status::*;
use etcd_test_harness::{Client, Delete, Set, Watch};
use etcd_test_simulation::etcd::Treatment::*;
use etcd_test_simulation::machine::{self, Process};
use etcd_test_simulation::network::{self, Condition};
use etcd_test_simulation::world::{Setup, World, simulate, sleep};

use crate::fixture::*;

const DAY_MS: i64 = 86_400_000;

fn for_a_day() -> Set<'static> {
    Set { ttl_ms: Some(DAY_MS), ..Set::default() }
}

fn refresh() -> Set<'static> {
    Set { refresh: true, ..for_a_day() }
}

fn leases(client: &Client) -> Vec<i64> {
    client.lease_list(None).expect("the leases")
}

/// Runs a test at a round trip of 30 ms, while a client beside the cluster does something 60 times a second.
fn beside_busy_neighbour(world: &World, act: fn(&Client), test: impl FnOnce()) {
    let is_over = Rc::new(Cell::new(false));
    let has_ended = is_over.clone();
    let config = world.config_for(&world.endpoints[..1]);
    let neighbour = World::start_process(1).spawn_thread(move || {
        let client = config.build();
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

fn append(client: &Client) {
    client.create_in_order("/jobs", "job", None).expect("an append");
}

#[test]
fn a_distant_producer_appends_to_a_busy_queue_in_a_few_tries() {
    on_cluster(|world| {
        let client = client_of(world, &[0]);
        append(&client);
        beside_busy_neighbour(world, append, || {
            for _ in 0..20 {
                let (response, took) = timed(|| client.create_in_order("/jobs", "far", None).expect("an append"));
                assert!(took <= ms(7 * 30 + 2 * 120), "four tries, three reads and two pauses: {took:?}");
                let node = response.node.expect("a node");
                assert_eq!(client.get(&node.key).expect("the name that etcd chose").node, Some(node));
            }
        });
        let entries = client.get("/jobs").expect("a listing").node.expect("a node").children;
        assert!(entries.is_sorted_by_key(|entry| entry.created_index));
    });
}

#[test]
fn a_producer_that_is_short_of_time_does_not_pause() {
    on_cluster(|world| {
        let client = client_with(world, &[0], |config| config.request_timeout_ms(500));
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
                let client = config.build();
                for _ in 0..50 {
                    client.create_in_order("/jobs", &"x".repeat(4000), None).expect("an append");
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
        let client = client_with(world, &[0], |config| config.request_timeout_ms(1000));
        // The marker moves ever faster, so it is never where a large value can be offered.
        let mut delay = ms(0);
        treat(world, move |_, _| {
            delay += ms(50);
            ServeAfter(delay)
        });
        beside_busy_neighbour(world, append, || {
            let failure = client.create_in_order("/jobs", &"x".repeat(200_000), None).expect_err("two offers fit");
            assert_eq!(failure.status, ETCD_ERR_DEADLINE_EXCEEDED);
            assert!(failure.message.contains("conflicts with other producers"), "{}", failure.message);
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
        client.create_in_order("/jobs", &"x".repeat(600_000), None).expect("an append");
        let requests = world.etcd.requests();
        let copies = requests.iter().filter(|it| &*it.method == "Txn").map(|it| it.message.len() / 600_000);
        assert_eq!(copies.collect::<Vec<_>>(), [1, 1]);
    });
}

#[test]
fn a_name_that_a_set_has_taken_is_not_overwritten() {
    on_cluster(|world| {
        let client = client_of(world, &[0]);
        client.set(&format!("/jobs/{:020}", FIRST + 2), "in the way").expect("a set");
        let failure = client.create_in_order("/jobs", "job", None).expect_err("a quiet store has no other name");
        assert!(failure.message.contains("has taken the next name"), "{}", failure.message);
        write(world, "elsewhere");
        append(&client);
        assert_eq!(client.get("/jobs").expect("a listing").node.expect("a node").children[0].value, "in the way");
    });
}

#[test]
fn a_distant_client_refreshes_a_busy_key_in_three_round_trips() {
    on_cluster(|world| {
        let client = client_of(world, &[0]);
        let refresh_key =
            |client: &Client| assert_eq!(client.set_with(None, "/k", "", &refresh()).expect("a refresh").value(), "v");
        refresh_key(&client);
        beside_busy_neighbour(world, refresh_key, || assert_eq!(timed(|| refresh_key(&client)).1, ms(90)));
    });
}

#[test]
fn a_directory_that_a_neighbour_makes_meanwhile_costs_no_further_try() {
    on_cluster(|world| {
        let client = client_of(world, &[0]);
        client.set("/other/a", "v").expect("a first call");
        let make_late = |neighbour: &Client| {
            sleep(ms(20));
            neighbour.set("/d/theirs", "v").expect("a set");
        };
        beside_busy_neighbour(world, make_late, || {
            assert_eq!(timed(|| client.set("/d/mine", "v").expect("a set")).1, ms(60))
        });
    });
}

#[test]
fn no_key_is_put_on_a_lease_that_a_former_leader_knows() {
    on_cluster(|world| {
        let client = client_of(world, &[1]);
        let write_all = || {
            client.set_with(None, "/set", "v", &for_a_day()).expect("a set");
            client.set_with(None, "/k", "", &refresh()).expect("a refresh");
            client.set_with(None, "/lock", "v", &for_a_day()).expect("a set");
        };
        write_all();
        write_all();
        client.delete("/lock").expect("a delete");
        let former = leases(&client);
        world.etcd.kill(0);
        sleep(ms(5000));
        for _ in 0..3 {
            write_all();
            for key in ["/set", "/k", "/lock"] {
                assert!(!former.contains(&client.kv().get(key).expect("a get").kv().lease), "{key}");
            }
        }
    });
}

#[test]
fn a_set_that_is_resent_takes_a_new_lease() {
    on_cluster(|world| {
        let client = client_of(world, &[0]);
        client.set("/other/a", "v").expect("a first call");
        let _far = Condition::Delay { host: CLIENT, each_way: ms(10) }.impose();
        let config = world.config_for(&world.endpoints[..1]);
        let neighbour = World::start_process(1).spawn_thread(move || {
            // The set has been applied, and its response is under way.
            sleep(ms(35));
            network::reset_connections(CLIENT);
            let neighbour = config.build();
            let first = neighbour.kv().get("/k").expect("a get").kv().lease;
            neighbour.kv().put("/k", "theirs").expect("a put");
            first
        });
        let resent = Set { resend: Some(true), ..for_a_day() };
        assert!(client.set_with(None, "/k", "mine", &resent).expect("a set").was_resent);
        client.lease_revoke(None, neighbour.join()).expect("the revoke with which the neighbour's set would end");
        assert_eq!(client.get("/k").expect("the key stays").value(), "mine");
    });
}

// The first copy could still arrive, and give the lease's next key more than its TTL.
#[test]
fn a_lease_whose_renewal_is_in_doubt_is_not_reused() {
    on_cluster(|world| {
        let client = client_of(world, &[0]);
        for _ in 0..2 {
            client.set_with(None, "/k", "v", &for_a_day()).expect("a set");
        }
        let former = leases(&client);
        let broken_at = machine::now() + ms(10);
        treat(world, move |_, _| if machine::now() < broken_at { Ignore } else { Serve });
        Process::WORLD.spawn(async move {
            machine::sleep_until(broken_at).await;
            network::reset_connections(CLIENT);
        });
        client.set_with(None, "/k", "v", &for_a_day()).expect("a set");
        assert!(!former.contains(&client.kv().get("/k").expect("a get").kv().lease));
    });
}

#[test]
fn a_write_whose_lease_has_ended_takes_another() {
    on_cluster(|world| {
        let client = client_with(world, &[0], |config| config.request_timeout_ms(60_000));
        let mut delay = ms(3000);
        treat(
            world,
            move |_, asked| if asked == Asked::Write { ServeAfter(std::mem::take(&mut delay)) } else { Serve },
        );
        client.create_in_order("/jobs", "job", Some(2000)).expect("an append");
        assert_eq!(times_of(world, Asked::Grant).len(), 2);
    });
}

#[test]
fn the_leases_of_finished_work_are_revoked_when_watchers_have_had_their_time() {
    for is_recursive in [false, true] {
        on_cluster(move |world| {
            let jobs: Vec<_> = as_other_client(world, |producer| {
                let append = |_| producer.create_in_order("/jobs", "job", Some(DAY_MS)).expect("an append");
                (0..1100).map(append).map(|response| response.node.expect("a node")).collect()
            });
            let consumer = client_of(world, &[0]);
            if is_recursive {
                consumer
                    .delete_with(None, "/jobs", &Delete { recursive: true, ..Delete::default() })
                    .expect("a delete");
            } else {
                for job in &jobs {
                    consumer.delete(&job.key).expect("a delete");
                }
            }
            for (pause, expected) in [(ms(59_000), if is_recursive { 1024 } else { 1100 }), (ms(1000), 1024)] {
                sleep(pause);
                for _ in 0..5 {
                    consumer.set("/k", "later").expect("a set");
                    sleep(ms(1));
                }
                assert_eq!(leases(&consumer).len(), expected);
            }
            let kept = &jobs[1000];
            let late = consumer.watch(&kept.key, &Watch { after_index: kept.modified_index, ..Watch::default() });
            assert_eq!(late.expect("a watcher").next_within(1000).expect("an event").action, "delete");
        });
    }
}

#[test]
fn sets_that_want_no_nodes_leave_no_leases_and_overwrite_a_value_of_any_size() {
    on_cluster(|world| {
        let client = client_with(world, &[0], |config| config.max_response_bytes(1000));
        for _ in 0..20 {
            client
                .set_with(None, "/k", &"x".repeat(2000), &Set { no_value_on_success: true, ..for_a_day() })
                .expect("a set");
        }
        assert_eq!(leases(&client).len(), 2);
    });
}
