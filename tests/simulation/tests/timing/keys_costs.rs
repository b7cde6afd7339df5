//! What the calls of the keys API ask of etcd over v3, and that they stay right where they rely on earlier calls.

use etcd_client::keys::SetOptions;
use etcd_client::kv::PutOptions;
use etcd_client::{ApiCode, Client, Context, ErrorKind, Outcome};
use etcd_test_clients::{ValueText, text};
use etcd_test_simulation::etcd::Refusal;
use etcd_test_simulation::etcd::Treatment::*;
use etcd_test_simulation::etcd::messages::TxnRequest;
use etcd_test_simulation::etcd::messages::request_op::Request;
use etcd_test_simulation::machine::{self, Process};
use etcd_test_simulation::network::Condition;
use etcd_test_simulation::world::{World, sleep};

use crate::fixture::*;

fn for_a_minute() -> SetOptions {
    SetOptions::new().ttl(ms(60_000))
}

fn announce(client: &Client, key: &str) -> i64 {
    client.keys().set_with(key, "up", &for_a_minute()).wait().expect("a set");
    lease_of(client, key)
}

/// The methods that the client calls during `act`, sorted.
fn methods<T>(world: &World, act: impl FnOnce() -> T) -> Vec<String> {
    world.etcd.forget_requests();
    act();
    sleep(ms(50));
    let requests = world.etcd.requests();
    let mut methods: Vec<_> = requests.iter().filter(|it| it.from == CLIENT).map(|it| it.method.to_string()).collect();
    methods.sort();
    methods
}

fn ttls(client: &Client) -> Vec<i64> {
    let listing = client.keys().get("/d").wait().expect("a listing");
    listing.node().expect("a node").children().map(|node| node.ttl_seconds().expect("a TTL")).collect()
}

fn enqueue(client: &Client, directory: &str) -> u64 {
    let response = client.keys().create_in_order(directory, "job").wait().expect("a create");
    let node = response.node().expect("a node");
    let name = text(node.key()).rsplit('/').next().expect("a name").parse().expect("a number");
    assert!(name <= node.created_index(), "{node:?}");
    name
}

/// Whether a transaction can read the range of a directory.
fn may_count(txn: &TxnRequest, marker: &str) -> bool {
    txn.success.iter().chain(&txn.failure).any(|operation| match &operation.request {
        Some(Request::RequestRange(range)) => range.key == marker && !range.range_end.is_empty(),
        Some(Request::RequestTxn(nested)) => may_count(nested, marker),
        _ => false,
    })
}

#[test]
fn no_call_on_one_key_makes_etcd_count_a_directory_that_has_a_marker() {
    on_cluster(|world| {
        let (client, refresh) = (client_of(world, &[0]), for_a_minute().refresh(true));
        announce(&client, "/d/e/a");
        world.etcd.forget_requests();
        for key in ["/d/e/a", "/d/e/b", "/d/f/g/a"] {
            drop(client.keys().get(key).wait());
            drop(client.keys().set_with(key, "", &refresh).wait());
            drop(client.keys().set_with(key, "v", &SetOptions::new().prev_index(1)).wait());
            drop(client.keys().create(key, "v").wait());
            drop(client.keys().delete(key).wait());
            drop(client.keys().create_in_order(key, "v").wait());
        }
        client.keys().set_with("/d/e", "", &SetOptions::new().dir(true)).wait().expect_err("it exists");
        client.keys().create_in_order("/d/e", "v").wait().expect("an append");
        let requests = world.etcd.requests();
        let txns: Vec<TxnRequest> = requests.iter().filter(|it| &*it.method == "Txn").map(decode).collect();
        assert!(txns.len() > 16);
        assert!(!txns.iter().any(|txn| may_count(txn, "/d/") || may_count(txn, "/d/e/")));
    });
}

#[test]
fn a_write_takes_one_transaction_and_at_most_three_more_round_trips_for_missing_directories() {
    on_cluster(|world| {
        as_other_client(world, |other| announce(other, "/d/a"));
        let client = client_of(world, &[0]);
        client.keys().get("/k").wait().expect("a first call");
        assert_eq!(methods(world, || client.keys().delete("/d/b").wait().expect_err("missing")), ["Txn"]);
        assert_eq!(methods(world, || client.keys().set("/d/b", "v").wait().expect("a set")), ["Range", "Txn"]);
        assert_eq!(
            methods(world, || client.keys().set("/d/e/a", "v").wait().expect("a set")),
            ["Range", "Status", "Txn", "Txn"]
        );
        let _far = Condition::Delay { host: CLIENT, each_way: ms(200) }.impose();
        let deep = format!("/d{}", "/f".repeat(30));
        assert_eq!(
            timed(|| client.keys().delete(&deep).wait().expect_err("missing")).1,
            ms(400 + 1600),
            "after a pause"
        );
        assert_eq!(timed(|| client.keys().create(&deep, "v").wait().expect("a create")).1, ms(1600));
        assert_eq!(client.kv().get_with("/d/f/", &by_prefix()).wait().expect("a get").kvs.len(), 30);
    });
}

#[test]
fn a_set_after_a_pause_takes_one_more_round_trip_and_a_busy_one_only_for_a_new_key() {
    on_cluster(|world| {
        let client = client_of(world, &[0]);
        client.keys().set("/d/a", "v").wait().expect("a set");
        let _far = Condition::Delay { host: CLIENT, each_way: ms(5) }.impose();
        let set_after = |pause_ms, key| {
            sleep(ms(pause_ms));
            timed(|| client.keys().set(key, "v").wait().expect("a set")).1
        };
        assert_eq!(set_after(50, "/d/a"), ms(20));
        assert_eq!(set_after(50, "/d/new"), ms(20));
        assert_eq!(set_after(49, "/d/a"), ms(10));
        assert_eq!(set_after(49, "/d/newer"), ms(20));
    });
}

#[test]
fn a_long_run_of_new_keys_goes_without_guards_until_a_set_overwrites() {
    on_cluster(|world| {
        let client = client_of(world, &[0]);
        client.keys().set("/d/old", "").wait().expect("a set");
        let _far = Condition::Delay { host: CLIENT, each_way: ms(5) }.impose();
        let round_trips = |key: String| timed(|| client.keys().set(&key, "").wait().expect("a set")).1.as_millis() / 10;
        let set_new_keys = |first: u32| (first..first + 100).map(|n| round_trips(format!("/d/{n}"))).sum::<u128>();
        assert_eq!([0, 100].map(set_new_keys), [199, 100], "the first key was new too");
        assert_eq!(round_trips("/d/old".into()), 1);
        assert_eq!(round_trips("/d/new".into()), 2);
    });
}

#[test]
fn after_a_series_of_overwrites_a_directory_is_no_file_and_keeps_its_marker() {
    on_cluster(|world| {
        let client = client_of(world, &[0]);
        for _ in 0..9 {
            client.keys().set("/d/a", "v").wait().expect("a set");
        }
        assert_eq!(client.keys().set("/d", "v").wait().expect_err("a directory").api_code(), Some(ApiCode::NOT_FILE));
        assert_eq!(methods(world, || client.keys().set("/d/b", "v").wait().expect("a set")), ["Txn"; 2]);
        assert_eq!(methods(world, || client.keys().set("/d/c", "v").wait().expect("a set")), ["Range", "Txn"]);
        assert_eq!(client.kv().get("/d/").wait().expect("the marker").kvs[0].version(), 1);
    });
}

#[test]
fn a_refresh_takes_two_round_trips_and_one_proposal() {
    on_cluster(|world| {
        let client = client_of(world, &[0]);
        announce(&client, "/d/a");
        let _far = Condition::Delay { host: CLIENT, each_way: ms(5) }.impose();
        let refresh = |ttl_ms| {
            let options = SetOptions::new().refresh(true).ttl(ms(ttl_ms));
            timed(|| client.keys().set_with("/d/a", "", &options).wait().expect("a refresh")).1
        };
        assert_eq!([60_000; 3].map(refresh), [ms(20); 3]);
        assert_eq!(methods(world, || refresh(60_000)), ["LeaseKeepAlive", "LeaseTimeToLive", "Txn"]);
        assert_eq!(refresh(90_000), ms(10 + 20), "after a pause");
    });
}

#[test]
fn a_write_does_without_the_release_if_the_server_does_not_tell_it() {
    on_cluster(|world| {
        let client = client_of(world, &[0]);
        treat_at(world, &[0], Asked::Status, Refuse(Refusal::TOO_MANY_REQUESTS));
        client.keys().delete("/missing").wait().expect_err("no such key");
        client.keys().delete("/k").wait().expect("a delete");
    });
}

#[test]
fn a_heartbeat_by_sets_takes_one_proposal_and_always_changes_the_lease() {
    on_cluster(|world| {
        let client = client_of(world, &[0]);
        let [first, second, third, fourth] = [(); 4].map(|()| announce(&client, "/d/a"));
        assert!(first != second && [third, fourth] == [first, second]);
        sleep(ms(20_000));
        let _far = Condition::Delay { host: CLIENT, each_way: ms(5) }.impose();
        let sent = methods(world, || {
            let (response, took) =
                timed(|| client.keys().set_with("/d/a", "up", &for_a_minute()).wait().expect("a set"));
            assert_eq!(
                (response.prev_node().expect("a node").ttl_seconds(), took),
                (Some(40), ms(10 + 20)),
                "after a pause"
            );
        });
        assert_eq!(sent, ["LeaseKeepAlive", "LeaseTimeToLive", "Range", "Txn"]);
        sleep(ms(59_000));
        client.keys().get("/d/a").wait().expect("it has its whole TTL");
    });
}

#[test]
fn a_lease_that_another_program_has_a_key_on_is_not_used_again() {
    on_cluster(|world| {
        let client = client_of(world, &[0]);
        let lease = announce(&client, "/d/a");
        client.kv().put_with("guest", "v", &PutOptions::new().lease(lease)).wait().expect("a put");
        assert!((0..4).all(|_| announce(&client, "/d/a") != lease));
        assert_eq!(client.kv().get("guest").wait().expect("a get").value_text(), "v");
    });
}

#[test]
fn a_ttl_is_counted_from_its_grant_however_long_the_write_takes() {
    on_cluster(|world| {
        let client = client_of(world, &[0]);
        client.keys().set("/d/a", "up").wait().expect("a first call");
        let far = Condition::Delay { host: CLIENT, each_way: ms(500) }.impose();
        client.keys().set_with("/d/a", "up", &for_a_minute()).wait().expect("a set");
        far.lift();
        assert_eq!(ttls(&client), [59]);
    });
}

#[test]
fn a_series_of_missing_keys_does_not_keep_a_get_from_a_learner() {
    on_cluster(|world| {
        let client = client_of(world, &[0]);
        (0..8).for_each(|_| drop(client.keys().get("/missing").wait()));
        world
            .etcd
            .intercept(move |request| if &*request.method == "Txn" { Refuse(Refusal::NOT_FOR_LEARNER) } else { Serve });
        assert_eq!(client.keys().get("/k").wait().expect("a plain read").value_text(), "v");
    });
}

#[test]
fn nor_from_a_small_file_that_has_large_keys_below_it() {
    on_cluster(|world| {
        let client = client_with(world, &[0], |config| config.set("max_response_bytes", "1000"));
        client.kv().put("/k/large", [b'v'; 2000]).wait().expect("a put");
        (0..8).for_each(|_| drop(client.keys().get("/missing").wait()));
        assert_eq!(client.keys().get("/k").wait().expect("a plain read").value_text(), "v");
    });
}

// A grpc-proxy does that.
#[test]
fn a_server_that_holds_renewals_back_delays_only_one_set() {
    on_cluster(|world| {
        let client = client_of(world, &[0]);
        treat_at(world, &[0], Asked::Renew, Ignore);
        assert_eq!(timed(|| [(); 10].map(|()| announce(&client, "/d/a"))).1, ms(100));
    });
}

#[test]
fn a_set_does_not_wait_for_the_keys_of_a_used_lease_where_a_grant_would_do() {
    on_cluster(|world| {
        let client = client_of(world, &[0]);
        let used = [(); 2].map(|()| announce(&client, "/d/a"));
        world.etcd.intercept(|request| if &*request.method == "LeaseTimeToLive" { Ignore } else { Serve });
        let (lease, took) = timed(|| announce(&client, "/d/b"));
        assert_eq!((used.contains(&lease), took), (false, ms(100)));
    });
}

#[test]
fn a_key_moves_to_a_new_lease_if_the_leader_changes_before_the_write() {
    for is_confirmed in [true, false] {
        on_cluster(move |world| {
            let client = client_of(world, &[1]);
            let former = [(); 2].map(|()| announce(&client, "/d/a"));
            let mut delay = ms(3000);
            treat(world, move |_, asked| match asked {
                Asked::Write => ServeAfter(std::mem::take(&mut delay)),
                Asked::Grant if !is_confirmed => Ignore,
                _ => Serve,
            });
            world.etcd.forget_requests();
            let context = Context::with_timeout(ms(30_000));
            let etcd = world.etcd.clone();
            Process::WORLD.spawn(async move {
                machine::sleep(ms(10)).await;
                etcd.kill(0);
            });
            let result = client.keys().set_with("/d/a", "new", &for_a_minute()).context(&context).wait();
            let stored = client.kv().get("/d/a").wait().expect("a get");
            assert_eq!(stored.value_text(), "new");
            if is_confirmed {
                assert!(!former.contains(&stored.kvs[0].lease().expect("a lease")));
                assert_eq!(index(result), stored.kvs[0].mod_revision().unsigned_abs());
            } else {
                let failure = result.expect_err("the key may expire early");
                assert_eq!((failure.kind(), failure.outcome()), (ErrorKind::Timeout, Outcome::Applied));
            }
        });
    }
}

#[test]
fn a_known_ttl_runs_on_while_the_machine_is_suspended() {
    on_cluster(|world| {
        let (client, process) = (client_of(world, &[0]), Process::current());
        announce(&client, "/d/a");
        Process::WORLD.spawn(async move {
            process.suspend();
            machine::sleep(ms(40_000)).await;
            process.wake_up();
        });
        sleep(ms(1000));
        assert!(ttls(&client)[0] <= 20);
    });
}

#[test]
fn a_repeated_listing_asks_only_about_leases_that_may_have_changed() {
    on_cluster(|world| {
        as_other_client(world, |other| {
            ["/d/a", "/d/b"].into_iter().for_each(|key| _ = announce(other, key));
            other.kv().put_with("/d/c", "v", &PutOptions::new().ttl(ms(60_000))).wait().expect("a put");
        });
        let client = client_of(world, &[1]);
        let lookups = |expected: [i64; 3]| {
            methods(world, || assert_eq!(ttls(&client), expected)).iter().filter(|it| *it == "LeaseTimeToLive").count()
        };
        assert_eq!(lookups([60, 60, 60]), 3);
        sleep(ms(20_000));
        // The lease of a v3 program can be renewed without a trace.
        assert_eq!(lookups([40, 40, 40]), 1);
        let refresh = for_a_minute().refresh(true);
        as_other_client(world, move |other| other.keys().set_with("/d/b", "", &refresh).wait()).expect("a refresh");
        assert_eq!(lookups([40, 60, 40]), 2);
        world.etcd.kill(0);
        sleep(ms(5000));
        assert!(ttls(&client)[0] > 50, "a new leader restarts every TTL");
    });
}

#[test]
fn an_uncontended_create_in_order_takes_one_request() {
    on_cluster(|world| {
        let client = client_of(world, &[0]);
        let mut names = vec![enqueue(&client, "/a"), enqueue(&client, "/b")];
        write(world, "elsewhere");
        assert_eq!(methods(world, || names.extend(["/a", "/b", "/b"].map(|it| enqueue(&client, it)))), ["Txn"; 3]);
        write(world, "elsewhere");
        names.extend([as_other_client(world, |other| enqueue(other, "/a")), enqueue(&client, "/a")]);
        assert!(names.is_sorted_by(|left, right| left < right), "{names:?}");
        let latest = write(world, "elsewhere");
        sleep(ms(1000));
        assert!(enqueue(&client, "/a") > latest, "after a pause, a name follows the store's index");
    });
}

#[test]
fn after_a_series_of_missing_keys_a_get_takes_one_request_and_finds_the_same() {
    on_cluster(|world| {
        let client = client_of(world, &[0]);
        client.keys().set("/d/a", "/d/a").wait().expect("a set");
        client.kv().put("/k/below-a-file", "/k/below-a-file").wait().expect("a put");
        for key in ["/d/a", "/k/below-a-file"] {
            let miss = || {
                assert_eq!(
                    client.keys().get("/d/b").wait().expect_err("missing").api_code(),
                    Some(ApiCode::KEY_NOT_FOUND)
                )
            };
            (0..8).for_each(|_| miss());
            assert_eq!(methods(world, miss), ["Txn"]);
            assert_eq!(client.keys().get(key).wait().expect("a get").value_text(), key);
            assert_eq!(methods(world, || client.keys().get(key).wait()), ["Range"]);
        }
    });
}

#[test]
fn concurrent_gets_share_requests_and_each_has_its_own_result() {
    for is_batched in [true, false] {
        on_cluster(move |world| {
            as_other_client(world, |other| announce(other, "/d/a"));
            let client =
                client_with(world, &[0], |config| config.namespace("other").set("batch_reads", is_batched.to_string()));
            client.kv().put("/k", "native").wait().expect("a put");
            client.keys().get("/k").wait().expect("a first call");
            let _far = Condition::Delay { host: CLIENT, each_way: ms(1) }.impose();
            let sent = methods(world, || {
                let files: Vec<_> = (0..60).map(|_| client.keys().get("/k").start()).collect();
                let [leased, directory, missing] = ["/d/a", "/d", "/d/b/c"].map(|key| client.keys().get(key).start());
                files.into_iter().for_each(|file| assert_eq!(file.wait().expect("a file").value_text(), "v"));
                assert_eq!(leased.wait().expect("a file").node().expect("a node").ttl_seconds(), Some(60));
                assert_eq!(directory.wait().expect("a directory").node().expect("a node").children().len(), 1);
                assert_eq!(missing.wait().expect_err("missing").api_cause(), Some("/d/b"));
            });
            assert!(if is_batched { sent.len() < 20 } else { sent.len() > 63 }, "{sent:?}");
        });
    }
}
