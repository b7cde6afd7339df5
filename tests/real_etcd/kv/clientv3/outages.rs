//! Stopped servers, lost leaders and cut connections.
//!
//! Differs from Go: a call fails when every endpoint has failed, and does not wait for one to come back.

use std::thread;
use std::time::Duration;

use etcd_client::kv::{Compare, GetOptions, Kv, Relation, Txn};
use etcd_client::{Client, ErrorKind, Outcome, Result};
use etcd_test_clients::{ValueText, ms, starting_at_first};
use etcd_test_support::relay::Fault;
use etcd_test_support::transport::skips_over_tls;
use etcd_test_support::{EtcdCluster, EtcdServer, Relay, wait_until};

use crate::kv::store::{Store, client_of, config, if_revision, not_applied, puts, v3_only, with_ttl_ms};

/// A server that was killed after the client had put `a`.
fn stopped() -> (EtcdServer, Client) {
    let server = v3_only().start();
    let client = client_of(&server);
    client.kv().put("a", "old").wait().expect("a put");
    server.kill();
    // Once the client has seen the end of its connection, it knows that a write was not sent.
    not_applied(client.kv().get("a").wait(), ErrorKind::Cluster);
    (server, client)
}

/// Cuts the connection after the server has run a request with the key `cut`. The client has a second way to that server.
fn with_lost_answer<T: Send>(store: &Store, method: &str, call: impl FnOnce(Kv<'_>) -> T + Send) -> T {
    let proxy = Relay::to(store.server.endpoint());
    let both = config(&store.server).endpoints([store.server.endpoint(), proxy.endpoint()]);
    let client = starting_at_first(&both, &proxy.endpoint());
    let before = store.server.count_of_calls(method);
    proxy.break_next("cut", Fault::LoseResponses);
    thread::scope(|scope| {
        let calling = scope.spawn(|| call(client.kv()));
        wait_until("the server has the request", || store.server.count_of_calls(method) > before);
        proxy.cut();
        calling.join().expect("no panic")
    })
}

fn skips() -> bool {
    skips_over_tls("the proxy reads the request")
}

// Differs from Go: there is no such option. As by default in Go, the put waits for an election until its deadline.
#[test]
fn kv_put_with_require_leader() {
    let cluster = EtcdCluster::start_with(2, v3_only().plain().without_auth());
    cluster[1].kill();
    let has_no_leader = || cluster[0].oracle().get("/metrics").text().contains("etcd_server_has_leader 0");
    wait_until("the member has no leader", has_no_leader);
    let client = client_of(&cluster[0]);
    client.kv().get_with("a", &GetOptions::new().serializable(true)).wait().expect("it needs no leader");
    wait_until("a put is sent before its deadline", || {
        let failure = client.kv().put("a", "1").timeout(ms(500)).wait().expect_err("no leader");
        assert_eq!(failure.kind(), ErrorKind::DeadlineExceeded, "{failure:?}");
        failure.outcome() == Outcome::MaybeApplied
    });
}

#[test]
fn kv_get_retry() {
    if skips() {
        return;
    }
    assert_eq!(
        with_lost_answer(&Store::with(&["cut"]), "Range", |kv| kv.get("cut").wait()).expect("a get").value_text(),
        "old"
    );
}

#[test]
fn kv_put_fail_get_retry() {
    let (server, client) = stopped();
    not_applied(client.kv().put("a", "new").wait(), ErrorKind::Cluster);
    server.restart();
    assert_eq!(client.kv().get("a").wait().expect("a get").value_text(), "old");
}

#[test]
fn kv_get_stopped_server_and_close() {
    let (_server, client) = stopped();
    client.close(Duration::from_secs(30)).expect("a close");
}

#[test]
fn kv_put_stopped_server_and_close() {
    let (_server, client) = stopped();
    not_applied(client.kv().put_with("a", "new", &with_ttl_ms(100_000)).wait(), ErrorKind::Cluster);
    client.close(Duration::from_secs(30)).expect("a close");
}

#[test]
fn kv_put_at_most_once() {
    if skips() {
        return;
    }
    let store = Store::empty();
    let assert_sent_once = |method, write: fn(Kv<'_>) -> Result<()>| {
        let before = store.server.count_of_calls(method);
        let failure = with_lost_answer(&store, method, write).expect_err("no answer");
        assert_eq!((failure.outcome(), store.server.count_of_calls(method)), (Outcome::MaybeApplied, before + 1));
    };
    assert_sent_once("Put", |kv| kv.put("cut", "1").wait().map(drop));
    assert_sent_once("Txn", |kv| kv.put_with("cut", "2", &if_revision(0)).wait().map(drop));
    assert_sent_once("Txn", |kv| kv.commit(&Txn::new().get("cut").otherwise().nested(&puts(1))).wait().map(drop));
    assert_sent_once("DeleteRange", |kv| kv.delete("cut").wait().map(drop));
}

#[test]
fn txn_write_fail() {
    let (server, client) = stopped();
    not_applied(client.kv().commit(&Txn::new().put("a", "new")).wait(), ErrorKind::Cluster);
    server.restart();
    assert_eq!(client.kv().get("a").wait().expect("a get").value_text(), "old");
}

#[test]
fn txn_read_retry() {
    if skips() {
        return;
    }
    let (store, get) = (Store::with(&["cut"]), Txn::new().get("cut"));
    for txn in [Txn::new().nested(&get), Txn::new().when(Compare::value("cut", Relation::Equal, "old")), get] {
        assert!(with_lost_answer(&store, "Txn", |kv| kv.commit(&txn).wait()).expect("a commit").succeeded);
    }
}
