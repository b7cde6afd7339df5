//! The metrics of watches and sessions, and reachability.

use std::sync::mpsc;
use std::time::Instant;

use etcd_client::kv::WatchOptions;
use etcd_client::{Client, Context};
use etcd_test_clients::{metric, ms};
use etcd_test_support::waiting::CEILING;
use etcd_test_support::{wait_for, wait_until};

use super::{builder, config};

#[test]
fn the_lag_of_a_watch_is_the_time_until_a_batch_is_taken() {
    let (server, started) = (builder().start(), Instant::now());
    let client = Client::new(config(&server)).expect("a client");
    let mut watcher = client.kv().watch_with("a", &WatchOptions::new().prefix(true).state(true)).expect("a watcher");
    // The state arrives before the watch is ready.
    wait_until("the watch is ready", || watcher.ready().wait().is_ok());
    let arrived = Instant::now();
    client.kv().put("b", "other work").wait().expect("a put");
    let waited = arrived.elapsed();
    assert!(watcher.next().timeout(CEILING).wait().expect("a batch").is_state);
    assert_eq!(metric(&client, "watch_lag_seconds_count"), 1.0);
    assert!(
        (waited.as_secs_f64()..started.elapsed().as_secs_f64()).contains(&metric(&client, "watch_lag_seconds_sum"))
    );
}

#[test]
fn a_lost_lease_is_counted_and_a_closed_one_is_not() {
    let server = builder().start();
    let client = Client::new(config(&server)).expect("a client");
    client.session(ms(600_000)).wait().and_then(|session| session.close().wait()).expect("closed");
    assert_eq!(metric(&client, "lost_leases_total"), 0.0);
    let _session = wait_for("a session", || client.session(ms(2000)).wait().ok());
    server.kill();
    wait_until("the loss is counted", || metric(&client, "lost_leases_total") == 1.0);
}

#[test]
fn a_client_without_credentials_or_protocol_notices_an_outage_and_its_end() {
    let server = builder().auth("root", "toor").start();
    let client = Client::new(etcd_test_clients::config(&[server.endpoint()])).expect("a client");
    let (sender, changes) = mpsc::channel();
    client.on_reachability(&Context::new(), ms(20), move |change| _ = sender.send(change)).expect("a monitor");
    server.kill();
    assert!(changes.recv_timeout(CEILING).expect("a change").is_some());
    server.restart();
    let change = changes.recv_timeout(CEILING).expect("a change");
    assert!(change.is_none(), "{change:?}");
}
