//! With default settings, a write outlasts a dead member or leader, and is applied at most once. `kv/guarded_writes.rs` has
//! the writes over v3 that are in flight at that moment.

use std::thread;
use std::time::Duration;

use etcd_client::keys::{Response, SetOptions};
use etcd_client::kv::PutOptions;
use etcd_client::{Client, Error, ErrorKind, Outcome, Protocol};
use etcd_test_clients::{PATIENT, ValueText, client, config, config_over_v2, ms, starting_at_first, text};
use etcd_test_support::relay::{Fault, Mode};
use etcd_test_support::{EtcdCluster, EtcdServer, Gate, Relay, wait_until};

use super::faults::cluster;
use crate::without_v2::is_v3;

/// Lets the last proof of a quorum grow old. It is time itself that matters.
pub(crate) fn pause() {
    thread::sleep(Duration::from_millis(60));
}

fn protocols() -> Vec<Protocol> {
    if is_v3() { vec![Protocol::V3] } else { vec![Protocol::V2, Protocol::V3] }
}

fn client_from(cluster: &EtcdCluster, first: usize, protocol: Protocol) -> Client {
    starting_at_first(&config(&cluster.endpoints()).protocol(protocol), &cluster[first].endpoint())
}

type Write = fn(&Client, &str) -> Result<Response, Error>;

/// Each finds the file `DIR/old`.
const WRITES: [Write; 5] = [
    |client, dir| client.keys().set(&format!("{dir}/old"), "new").wait(),
    |client, dir| client.keys().set_with(&format!("{dir}/new"), "new", &SetOptions::new().ttl(ms(600_000))).wait(),
    |client, dir| client.keys().set_with(&format!("{dir}/old"), "new", &SetOptions::new().prev_value("old")).wait(),
    |client, dir| client.keys().create_in_order(dir, "job").wait(),
    |client, dir| client.keys().delete(&format!("{dir}/old")).wait(),
];

/// Each kind of write begins at each member, over each protocol, just after the fault.
fn every_write_succeeds_once_after(name: &str, fault: impl Fn(&EtcdCluster) -> usize) {
    let guard = cluster();
    let cluster = guard.as_ref().expect("a cluster");
    let mut writers = Vec::new();
    for protocol in protocols() {
        for first in 0..3 {
            for (number, write) in WRITES.into_iter().enumerate() {
                let client = client_from(cluster, first, protocol);
                let dir = format!("/{name}/{protocol:?}-{first}-{number}");
                client.keys().set(&format!("{dir}/old"), "old").wait().expect("before the fault");
                writers.push((client, dir, write));
            }
        }
    }
    let struck = fault(cluster);
    pause();
    let listings: Vec<_> = thread::scope(|scope| {
        let writing = writers.iter().map(|(client, dir, write)| {
            scope.spawn(move || {
                write(client, dir).unwrap_or_else(|failure| panic!("{dir}: {failure:?}"));
                client.keys().set(&format!("{dir}/old"), "last").wait().expect("a later write");
                listing(client, dir)
            })
        });
        writing.collect::<Vec<_>>().into_iter().map(|thread| thread.join().expect("no panic")).collect()
    });
    if cluster[struck].pid().is_none() {
        cluster[struck].start_again();
    }
    cluster[struck].continue_process();
    cluster.wait_healthy();
    for ((client, dir, _), before) in writers.iter().zip(listings) {
        // This passes behind whatever that member has held back.
        let returned = client_from(cluster, struck, client.protocol());
        returned.keys().set(&format!("/{name}/back"), "").wait().expect("it is back");
        assert!(before.len() <= 2, "{dir}: {before:?}");
        assert_eq!(listing(client, dir), before, "{dir} has got a late copy");
    }
}

fn listing(client: &Client, dir: &str) -> Vec<(String, u64)> {
    let response = client.keys().get(dir).wait().expect("a listing");
    let children = response.node().expect("a node").children();
    let mut listing: Vec<_> = children.map(|child| (text(child.key()), child.modified_index())).collect();
    listing.sort();
    listing
}

#[test]
fn every_write_succeeds_once_after_the_leader_is_killed() {
    every_write_succeeds_once_after("killed-leader", |cluster| {
        let leader = cluster.leader();
        cluster[leader].kill();
        leader
    });
}

#[test]
fn every_write_succeeds_once_after_the_leader_is_frozen() {
    every_write_succeeds_once_after("frozen-leader", |cluster| {
        let leader = cluster.leader();
        cluster[leader].stop_process();
        leader
    });
}

#[test]
fn every_write_succeeds_once_after_a_follower_is_frozen() {
    every_write_succeeds_once_after("frozen-follower", |cluster| {
        let follower = cluster.followers()[0];
        cluster[follower].stop_process();
        follower
    });
}

#[test]
fn grants_revokes_and_guarded_puts_outlast_an_election() {
    let guard = cluster();
    let cluster = guard.as_ref().expect("a cluster");
    let leader = cluster.leader();
    let client = &client(&cluster[cluster.followers()[0]].endpoint());
    let old_lease = client.leases().grant(ms(600_000)).wait().expect("a lease").id;
    let revision = client.kv().put("guarded", "old").wait().expect("a put").header.revision;
    let leases_before = client.leases().list().wait().expect("the leases").len();
    cluster[leader].kill();
    let new_lease = thread::scope(|scope| {
        scope.spawn(|| client.leases().revoke(old_lease).wait().expect("a revoke"));
        let swap = PutOptions::new().prev_revision(revision);
        scope.spawn(move || client.kv().put_with("guarded", "new", &swap).wait().expect("a swap"));
        client.leases().grant(ms(600_000)).wait().expect("a grant").id
    });
    assert_eq!(client.kv().get("guarded").wait().expect("a get").kvs[0].version(), 2);
    let leases = client.leases().list().wait().expect("the leases");
    assert!(leases.contains(&new_lease) && !leases.contains(&old_lease) && leases.len() <= leases_before, "{leases:?}");
}

/// The message with its prefix. The name of its method is compressed.
const REVOKE_OF_42: &str = "\0\0\0\0\x02\x08\x2a";

#[test]
fn a_late_copy_of_a_revoke_finds_no_new_lease_with_its_id() {
    let server = EtcdServer::builder().plain().start();
    let relay = Relay::to(server.endpoint());
    let client = client(&relay.endpoint());
    client.leases().grant_with_id(ms(600_000), 42).wait().expect("a lease");
    relay.break_next(REVOKE_OF_42, Fault::Delay(Gate::new()));
    client.leases().revoke(42).wait().expect("the second copy");
    assert!(relay.has_struck());
    let failure =
        client.leases().grant_with_id(ms(600_000), 42).wait().expect_err("the first copy would end that lease");
    assert_eq!((failure.kind(), failure.outcome()), (ErrorKind::InvalidArgument, Outcome::NotApplied), "{failure:?}");
    assert!(client.leases().list().wait().expect("the leases").is_empty());

    client.leases().grant_with_id(ms(600_000), 43).wait().expect("another id");
    client.leases().revoke(43).wait().expect("a revoke");
    client.leases().grant_with_id(ms(600_000), 43).wait().expect("no copy is under way");
}

#[test]
fn a_revoke_that_has_timed_out_finds_no_new_lease_with_its_id() {
    let server = EtcdServer::builder().plain().start();
    let relay = Relay::to(server.endpoint());
    let client = client(&relay.endpoint());
    client.leases().grant_with_id(ms(600_000), 42).wait().expect("a lease");
    relay.break_next(REVOKE_OF_42, Fault::Hold(Gate::new()));
    let failure = client.leases().revoke(42).timeout(ms(200)).wait().expect_err("no time for a second copy");
    assert_eq!(failure.outcome(), Outcome::MaybeApplied, "{failure:?}");
    etcd_test_clients::client(&server.endpoint()).leases().revoke(42).wait().expect("a revoke");
    let failure =
        client.leases().grant_with_id(ms(600_000), 42).wait().expect_err("the first revoke would end that lease");
    assert_eq!((failure.kind(), failure.outcome()), (ErrorKind::InvalidArgument, Outcome::NotApplied), "{failure:?}");

    client.leases().revoke(43).wait().expect_err("no such lease");
    client.leases().grant_with_id(ms(600_000), 43).wait().expect("no revoke is under way");
}

#[test]
fn a_write_in_doubt_leaves_a_rival_alone_and_its_message_says_that_it_may_have_happened() {
    let server = EtcdServer::builder().plain().start();
    for protocol in protocols() {
        let relay = Relay::to(server.endpoint());
        let client =
            Client::new(config(&[relay.endpoint()]).protocol(protocol).request_timeout(PATIENT)).expect("a client");
        let rival = Client::new(config(&[server.endpoint()]).protocol(protocol)).expect("a client");
        relay.break_next("mine", Fault::LoseResponses);
        let failure = thread::scope(|scope| {
            // Over v3, a plain set would find out.
            let writing = scope.spawn(|| {
                if protocol == Protocol::V2 {
                    client.keys().set("/k", "mine").wait()
                } else {
                    client.keys().create("/k", "mine").wait()
                }
            });
            wait_until("it has run", || rival.keys().get("/k").wait().is_ok());
            rival.keys().set("/k", "theirs").wait().expect("a set");
            relay.cut();
            writing.join().expect("no panic").expect_err("no response")
        });
        assert_eq!(failure.outcome(), Outcome::MaybeApplied);
        assert!(failure.to_string().ends_with("; the write may have been applied"), "{failure:?}");
        assert_eq!(rival.keys().get("/k").wait().expect("a get").value_text(), "theirs");
    }
}

#[test]
fn a_distant_cluster_applies_a_first_set_once() {
    let server = EtcdServer::builder().plain().enable_v2(false).auth("root", "secret").start();
    let near = Client::new(config(&[server.endpoint()]).credentials("root", "secret")).expect("a client");
    near.keys().set("/k", "old").wait().expect("a set");
    let relays = [(); 3].map(|()| Relay::to(server.endpoint()));
    for relay in &relays {
        relay.set_mode(Mode::Slow { delay: Duration::from_millis(120), bytes_per_second: 10_000_000 });
    }
    let distant = config(&relays.each_ref().map(Relay::endpoint)).protocol(Protocol::V3).credentials("root", "secret");
    let distant = Client::new(distant).expect("a client");
    distant.keys().set("/k", "new").wait().expect("a set");
    distant.keys().set("/other", "").wait().expect("a later write");
    assert_eq!(near.kv().get("/k").wait().expect("a get").kvs[0].version(), 2);
}

#[test]
fn a_user_of_one_directory_writes_over_v2_and_is_refused_the_read_only_once() {
    if crate::without_v2::GUESTS.skips() {
        return;
    }
    let server = EtcdServer::builder().plain().auth("root", "secret").start();
    server.add_narrow_v2_user("bob", "secret");
    let relay = Relay::to(server.endpoint());
    let bob = Client::new(config_over_v2(&[relay.endpoint()]).credentials("bob", "secret")).expect("a client");
    for value in ["1", "2", "3"] {
        pause();
        bob.keys().set("/bob/k", value).wait().expect("a set");
    }
    let methods: Vec<_> = relay.take_requests().into_iter().map(|request| request.method).collect();
    assert_eq!(methods, ["GET", "PUT", "PUT", "PUT"]);
}
