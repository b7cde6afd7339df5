//! The metrics of watches and sessions, and reachability.

use std::time::Instant;

use etcd_test_harness::{Config, KvWatch};
use etcd_test_support::waiting::CEILING;
use etcd_test_support::{wait_for, wait_until};

use super::{builder, config};

#[test]
fn the_lag_of_a_watch_is_the_time_until_a_batch_is_taken() {
    let (server, started) = (builder().start(), Instant::now());
    let client = config(&server).build();
    let watcher = client.kv().watch("a", &KvWatch::prefix().with_state()).expect("a watcher");
    // The state arrives before the watch is ready.
    wait_until("the watch is ready", || watcher.ready().is_ok());
    let arrived = Instant::now();
    client.kv().put("b", "other work").expect("a put");
    let waited = arrived.elapsed();
    assert!(watcher.batch().is_state);
    assert_eq!(client.metric("watch_lag_seconds_count"), 1.0);
    assert!((waited.as_secs_f64()..started.elapsed().as_secs_f64()).contains(&client.metric("watch_lag_seconds_sum")));
}

#[test]
fn a_lost_lease_is_counted_and_a_closed_one_is_not() {
    let server = builder().start();
    let client = config(&server).build();
    client.session(None, 600_000).and_then(|session| session.close(None)).expect("closed");
    assert_eq!(client.metric("lost_leases_total"), 0.0);
    let _session = wait_for("a session", || client.session(None, 2000).ok());
    server.kill();
    wait_until("the loss is counted", || client.metric("lost_leases_total") == 1.0);
}

#[test]
fn a_client_without_credentials_or_protocol_notices_an_outage_and_its_end() {
    let server = builder().auth("root", "toor").start();
    let client = Config::new(&[server.endpoint()]).build();
    let changes = client.on_reachability(None, None);
    server.kill();
    assert!(changes.recv_timeout(CEILING).expect("a change").is_some());
    server.restart();
    assert_eq!(changes.recv_timeout(CEILING), Ok(None));
}
