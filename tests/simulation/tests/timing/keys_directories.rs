//! When a directory with a TTL ends, and what its TTL costs.

use std::cell::Cell;
use std::rc::Rc;
use std::time::Duration;

use etcd_client::keys::{CreateInOrderOptions, PrevExist, Response, SetOptions};
use etcd_client::{ApiCode, Client, Context, Error, ErrorKind, Outcome};
use etcd_test_clients::ValueText;
use etcd_test_simulation::etcd::Treatment::*;
use etcd_test_simulation::machine::{Process, now};
use etcd_test_simulation::network::Condition;
use etcd_test_simulation::world::{World, sleep};

use crate::fixture::*;

fn ttl(seconds: u64) -> SetOptions {
    SetOptions::new().ttl(Duration::from_secs(seconds))
}

/// Makes `/d` with a plain child.
fn register(client: &Client, seconds: u64) {
    client.keys().set_with("/d", "", &ttl(seconds).dir(true)).wait().expect("a directory");
    client.keys().set("/d/host", "v").wait().expect("a set");
}

fn refresh(client: &Client, seconds: u64) -> Result<Response, Error> {
    client.keys().set_with("/d", "", &ttl(seconds).refresh(true).prev_exist(PrevExist::Exist)).wait()
}

fn keys(world: &World) -> usize {
    as_other_client(world, |other| other.kv().get_with("/d/", &by_prefix()).wait().expect("a get").kvs.len())
}

/// The whole tree is there shortly before this time from now, and nothing of it shortly after.
#[track_caller]
fn assert_ends_in(world: &World, seconds: u64) {
    let count = keys(world);
    sleep(ms(1000 * seconds - 1));
    assert!(count > 0 && keys(world) == count);
    sleep(ms(501));
    assert_eq!(keys(world), 0);
}

#[test]
fn the_tree_goes_with_no_client_running() {
    on_cluster(|world| {
        as_other_client(world, |other| register(other, 10));
        assert_ends_in(world, 10);
    });
}

#[test]
fn refreshes_keep_it_and_write_nothing() {
    // etcd raises the shorter TTL to 2 s.
    for (requested, granted) in [(10, 10), (1, 2)] {
        on_cluster(move |world| {
            let client = client_of(world, &[0]);
            register(&client, requested);
            let revision = world.etcd.store().revision;
            for _ in 0..6 {
                sleep(ms(500 * granted));
                let response = refresh(&client, requested).expect("a refresh");
                assert_eq!(response.node().expect("a node").ttl_seconds().expect("a TTL").unsigned_abs(), granted);
                assert!(
                    response.prev_node().expect("a node").ttl_seconds().expect("a TTL").unsigned_abs()
                        <= granted / 2 + 1
                );
            }
            assert_eq!(world.etcd.store().revision, revision);
            assert_ends_in(world, granted);
        });
    }
}

#[test]
fn a_child_renews_its_directory_only_if_it_would_outlast_it() {
    for (child_seconds, ends_in) in [(3, 4), (5, 10)] {
        for is_append in [false, true] {
            on_cluster(move |world| {
                let client = client_of(world, &[0]);
                register(&client, 10);
                sleep(ms(6000));
                let written = match is_append {
                    true => client
                        .keys()
                        .create_in_order_with("/d", "v", &CreateInOrderOptions::new().ttl(ms(1000 * child_seconds)))
                        .wait(),
                    false => client.keys().set_with("/d/own", "v", &ttl(child_seconds)).wait(),
                };
                let key = key_of(&written.expect("a write"));
                client.keys().delete(&key).wait().expect("a delete");
                assert_ends_in(world, ends_in);
            });
        }
    }
}

#[test]
fn a_child_whose_ttl_etcd_has_raised_to_its_minimum_renews_by_that() {
    on_cluster(|world| {
        let client = client_of(world, &[0]);
        register(&client, 10);
        sleep(ms(8900));
        client.keys().set_with("/d/own", "v", &ttl(1)).wait().expect("a set");
        client.keys().delete("/d/own").wait().expect("a delete");
        assert_ends_in(world, 10);
    });
}

#[test]
fn a_refused_call_renews_nothing() {
    on_cluster(|world| {
        let client = client_of(world, &[0]);
        register(&client, 10);
        client.keys().set_with("/d/own", "v", &ttl(8)).wait().expect("a set");
        sleep(ms(6000));
        let swap = ttl(10).prev_value("other");
        assert_eq!(client.keys().set_with("/d/host", "v", &swap).wait().expect_err("no match").kind(), ErrorKind::Api);
        assert_eq!(
            client.keys().set_with("/d/new", "v", &ttl(11)).wait().expect_err("too long").kind(),
            ErrorKind::Unsupported
        );
        assert_eq!(refresh(&client, 7).expect_err("too short").kind(), ErrorKind::Unsupported);
        client.keys().delete("/d/own").wait().expect("a delete");
        assert_ends_in(world, 4);
    });
}

#[test]
fn refreshes_of_its_directory_keep_no_child_beyond_its_own_ttl() {
    on_cluster(|world| {
        let client = client_of(world, &[0]);
        register(&client, 6);
        client.keys().set_with("/d/dead", "v", &ttl(6)).wait().expect("a set");
        let revision = world.etcd.store().revision;
        for key in ["/d/new", "/d/host", "/d/dead"] {
            let failure = client.keys().set_with(key, "w", &ttl(7)).wait().expect_err("too long");
            assert_eq!((failure.kind(), failure.outcome()), (ErrorKind::Unsupported, Outcome::NotApplied));
        }
        assert_eq!(world.etcd.store().revision, revision);
        for _ in 0..7 {
            sleep(ms(1000));
            refresh(&client, 6).expect("a refresh");
        }
        assert_eq!(
            client.keys().get("/d/dead").wait().expect_err("it has expired").api_code(),
            Some(ApiCode::KEY_NOT_FOUND)
        );
        assert_eq!(client.keys().get("/d/host").wait().expect("it lasts").value_text(), "v");
    });
}

#[test]
fn a_write_inside_takes_one_more_round_trip_and_one_beside_it_none() {
    on_cluster(|world| {
        let client = client_of(world, &[0]);
        register(&client, 60);
        client.keys().set("/plain/a", "v").wait().expect("a set");
        let _far = Condition::Delay { host: CLIENT, each_way: ms(5) }.impose();
        for (directory, expected) in [("/plain", ms(10)), ("/d", ms(20)), ("/plain", ms(10))] {
            let key = format!("{directory}/key");
            assert_eq!(timed(|| client.keys().create(&key, "v").wait().expect("a create")).1, expected);
            assert_eq!(timed(|| client.keys().set(&key, "v").wait().expect("a set")).1, expected);
            assert_eq!(timed(|| client.keys().update(&key, "v").wait().expect("an update")).1, expected);
            assert_eq!(timed(|| client.keys().get(&key).wait().expect("a get")).1, ms(10));
            assert_eq!(timed(|| client.keys().delete(&key).wait().expect("a delete")).1, ms(10));
        }
    });
}

#[test]
fn a_heartbeat_lasts_through_an_election_and_then_the_tree_goes() {
    on_cluster(|world| {
        let client = client_of(world, &[1, 2]);
        register(&client, 5);
        for second in 0..20 {
            if second == 3 {
                world.etcd.kill(0);
            }
            sleep(ms(1000));
            if let Err(failure) = refresh(&client, 5) {
                assert!(second == 3 && failure.kind() != ErrorKind::Api, "{failure:?}");
            }
        }
        sleep(ms(4999));
        client.keys().get("/d/host").wait().expect("its whole TTL");
        sleep(ms(501));
        assert_eq!(client.keys().get("/d").wait().expect_err("expired").api_code(), Some(ApiCode::KEY_NOT_FOUND));
    });
}

#[test]
fn a_refresh_whose_renewal_is_unanswered_may_have_been_applied() {
    on_cluster(|world| {
        let client = client_of(world, &[0]);
        register(&client, 60);
        let etcd = world.etcd.clone();
        treat(world, move |member, asked| {
            if asked == Asked::Renew {
                let etcd = etcd.clone();
                Process::WORLD.spawn(async move { etcd.kill(member) });
                return Ignore;
            }
            Serve
        });
        assert_eq!(refresh(&client, 60).expect_err("its member has died").outcome(), Outcome::MaybeApplied);
    });
}

#[test]
fn a_change_that_keeps_losing_to_writers_is_not_applied() {
    for has_deadline in [true, false] {
        on_cluster(move |world| {
            let client = client_of(world, &[0]);
            register(&client, 600);
            let is_over = Rc::new(Cell::new(false));
            let has_ended = is_over.clone();
            let config = world.config_for(&world.endpoints[..1]);
            let writer = World::start_process(1).spawn_thread(move || {
                let writer = Client::new(config).expect("a client");
                while !has_ended.get() {
                    writer.keys().set("/d/host", "v").wait().expect("a set");
                    sleep(ms(10));
                }
            });
            let _far = Condition::Delay { host: CLIENT, each_way: ms(15) }.impose();
            let began = now();
            let context = if has_deadline { Context::with_timeout(ms(2000)) } else { Context::new() };
            let update = ttl(900).prev_exist(PrevExist::Exist);
            let failure =
                client.keys().set_with("/d", "", &update).context(&context).wait().expect_err("a busy directory");
            assert_eq!((failure.kind(), failure.outcome()), (ErrorKind::Timeout, Outcome::NotApplied), "{failure:?}");
            assert!(now() - began > ms(1500));
            is_over.set(true);
            writer.join();
            assert!(
                client.keys().get("/d").wait().expect("a get").node().expect("a node").ttl_seconds().expect("a TTL")
                    <= 600
            );
            // At half of a deadline the call makes a second attempt, and the leases of the loser are left to expire.
            if !has_deadline {
                assert_eq!(client.leases().list().wait().expect("the leases").len(), 1);
            }
        });
    }
}
