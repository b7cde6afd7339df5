//! With default settings, a write outlasts a dead member or leader, and is applied at most once. `kv/guarded_writes.rs` has
//! the writes over v3 that are in flight at that moment.

use std::thread;
use std::time::Duration;

use etcd_test_harness::capi::client::config::{ETCD_PROTOCOL_V2, ETCD_PROTOCOL_V3};
use etcd_test_harness::capi::status::*;
use etcd_test_harness::{Client, Config, Context, Failure, KvPut, Response, Set};
use etcd_test_support::relay::{Fault, Mode};
use etcd_test_support::{EtcdCluster, EtcdServer, Gate, Relay, wait_until};

use super::faults::cluster;
use crate::without_v2::is_v3;

/// Lets the last proof of a quorum grow old. It is time itself that matters.
pub(crate) fn pause() {
    thread::sleep(Duration::from_millis(60));
}

fn protocols() -> Vec<i32> {
    if is_v3() { vec![ETCD_PROTOCOL_V3] } else { vec![ETCD_PROTOCOL_V2, ETCD_PROTOCOL_V3] }
}

fn client_from(cluster: &EtcdCluster, first: usize, protocol: i32) -> Client {
    Client::starting_at_first(|| Config::new(&cluster.endpoints()).protocol(protocol), &cluster[first].endpoint())
}

type Write = fn(&Client, &str) -> Result<Response, Failure>;

/// Each finds the file `DIR/old`.
const WRITES: [Write; 5] = [
    |client, dir| client.set(&format!("{dir}/old"), "new"),
    |client, dir| client.set_with(None, &format!("{dir}/new"), "new", &Set { ttl_ms: Some(600_000), ..Set::default() }),
    |client, dir| {
        client.set_with(None, &format!("{dir}/old"), "new", &Set { prev_value: Some("old"), ..Set::default() })
    },
    |client, dir| client.create_in_order(dir, "job", None),
    |client, dir| client.delete(&format!("{dir}/old")),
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
                let dir = format!("/{name}/{protocol}-{first}-{number}");
                client.set(&format!("{dir}/old"), "old").expect("before the fault");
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
                client.set(&format!("{dir}/old"), "last").expect("a later write");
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
        client_from(cluster, struck, client.protocol()).set(&format!("/{name}/back"), "").expect("it is back");
        assert!(before.len() <= 2, "{dir}: {before:?}");
        assert_eq!(listing(client, dir), before, "{dir} has got a late copy");
    }
}

fn listing(client: &Client, dir: &str) -> Vec<(String, u64)> {
    let children = client.get(dir).expect("a listing").node.expect("a node").children;
    let mut listing: Vec<_> = children.into_iter().map(|child| (child.key, child.modified_index)).collect();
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
    let client = &Client::of(&cluster[cluster.followers()[0]].endpoint());
    let old_lease = client.lease_grant(None, 600_000, 0).expect("a lease").id;
    let revision = client.kv().put("guarded", "old").expect("a put").revision;
    let leases_before = client.lease_list(None).expect("the leases").len();
    cluster[leader].kill();
    let new_lease = thread::scope(|scope| {
        scope.spawn(|| client.lease_revoke(None, old_lease).expect("a revoke"));
        let swap = KvPut { prev_revision: Some(revision), ..KvPut::default() };
        scope.spawn(move || client.kv().put_with("guarded", "new", &swap).expect("a swap"));
        client.lease_grant(None, 600_000, 0).expect("a grant").id
    });
    assert_eq!(client.kv().get("guarded").expect("a get").kvs[0].version, 2);
    let leases = client.lease_list(None).expect("the leases");
    assert!(leases.contains(&new_lease) && !leases.contains(&old_lease) && leases.len() <= leases_before, "{leases:?}");
}

/// The message with its prefix. The name of its method is compressed.
const REVOKE_OF_42: &str = "\0\0\0\0\x02\x08\x2a";

#[test]
fn a_late_copy_of_a_revoke_finds_no_new_lease_with_its_id() {
    let server = EtcdServer::builder().plain().start();
    let relay = Relay::to(server.endpoint());
    let client = Client::of(&relay.endpoint());
    client.lease_grant(None, 600_000, 42).expect("a lease");
    relay.break_next(REVOKE_OF_42, Fault::Delay(Gate::new()));
    client.lease_revoke(None, 42).expect("the second copy");
    assert!(relay.has_struck());
    let failure = client.lease_grant(None, 600_000, 42).expect_err("the first copy would end that lease");
    assert_eq!((failure.status, failure.outcome), (ETCD_ERR_INVALID_ARGUMENT, ETCD_NOT_APPLIED), "{failure:?}");
    assert!(client.lease_list(None).expect("the leases").is_empty());

    client.lease_grant(None, 600_000, 43).expect("another id");
    client.lease_revoke(None, 43).expect("a revoke");
    client.lease_grant(None, 600_000, 43).expect("no copy is under way");
}

#[test]
fn a_revoke_that_has_timed_out_finds_no_new_lease_with_its_id() {
    let server = EtcdServer::builder().plain().start();
    let relay = Relay::to(server.endpoint());
    let client = Client::of(&relay.endpoint());
    client.lease_grant(None, 600_000, 42).expect("a lease");
    relay.break_next(REVOKE_OF_42, Fault::Hold(Gate::new()));
    let failure = client.lease_revoke(Some(&Context::with_timeout_ms(200)), 42).expect_err("no time for a second copy");
    assert_eq!(failure.outcome, ETCD_MAYBE_APPLIED, "{failure:?}");
    Client::of(&server.endpoint()).lease_revoke(None, 42).expect("a revoke");
    let failure = client.lease_grant(None, 600_000, 42).expect_err("the first revoke would end that lease");
    assert_eq!((failure.status, failure.outcome), (ETCD_ERR_INVALID_ARGUMENT, ETCD_NOT_APPLIED), "{failure:?}");

    client.lease_revoke(None, 43).expect_err("no such lease");
    client.lease_grant(None, 600_000, 43).expect("no revoke is under way");
}

#[test]
fn a_write_in_doubt_leaves_a_rival_alone_and_its_message_says_that_it_may_have_happened() {
    let server = EtcdServer::builder().plain().start();
    for protocol in protocols() {
        let relay = Relay::to(server.endpoint());
        let client = Config::new(&[relay.endpoint()]).protocol(protocol).patient().build();
        let rival = Config::new(&[server.endpoint()]).protocol(protocol).build();
        relay.break_next("mine", Fault::LoseResponses);
        let failure = thread::scope(|scope| {
            // Over v3, a plain set would find out.
            let writing = scope.spawn(|| {
                if protocol == ETCD_PROTOCOL_V2 { client.set("/k", "mine") } else { client.create("/k", "mine") }
            });
            wait_until("it has run", || rival.get("/k").is_ok());
            rival.set("/k", "theirs").expect("a set");
            relay.cut();
            writing.join().expect("no panic").expect_err("no response")
        });
        assert_eq!(failure.outcome, ETCD_MAYBE_APPLIED);
        assert!(failure.message.ends_with("; the write may have been applied"), "{failure:?}");
        assert_eq!(rival.get("/k").expect("a get").value(), "theirs");
    }
}

#[test]
fn a_distant_cluster_applies_a_first_set_once() {
    let server = EtcdServer::builder().plain().enable_v2(false).auth("root", "secret").start();
    let near = Config::new(&[server.endpoint()]).credentials("root", "secret").build();
    near.set("/k", "old").expect("a set");
    let relays = [(); 3].map(|()| Relay::to(server.endpoint()));
    for relay in &relays {
        relay.set_mode(Mode::Slow { delay: Duration::from_millis(120), bytes_per_second: 10_000_000 });
    }
    let distant = Config::new(&relays.each_ref().map(Relay::endpoint))
        .protocol(ETCD_PROTOCOL_V3)
        .credentials("root", "secret")
        .build();
    distant.set("/k", "new").expect("a set");
    distant.set("/other", "").expect("a later write");
    assert_eq!(near.kv().get("/k").expect("a get").kvs[0].version, 2);
}

#[test]
fn a_user_of_one_directory_writes_over_v2_and_is_refused_the_read_only_once() {
    if crate::without_v2::GUESTS.skips() {
        return;
    }
    let server = EtcdServer::builder().plain().auth("root", "secret").start();
    server.add_narrow_v2_user("bob", "secret");
    let relay = Relay::to(server.endpoint());
    let bob = Config::over_v2(&[relay.endpoint()]).credentials("bob", "secret").build();
    for value in ["1", "2", "3"] {
        pause();
        bob.set("/bob/k", value).expect("a set");
    }
    let methods: Vec<_> = relay.take_requests().into_iter().map(|request| request.method).collect();
    assert_eq!(methods, ["GET", "PUT", "PUT", "PUT"]);
}
