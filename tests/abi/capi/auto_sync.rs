//! The blocking `etcd_client_auto_sync`, which ends with the first failure, as Go's does.

use std::thread;
use std::time::{Duration, Instant};

use etcd_client::capi::status::*;
use etcd_test_support::{Gate, Place, Reply, ScriptedServer};

use crate::harness::{Client, Config, Context};

const HOUR_MS: i64 = 3_600_000;

/// Advertises itself until `broken` opens, and then fails.
fn member(broken: &Gate) -> ScriptedServer {
    let broken = broken.clone();
    ScriptedServer::by(move |request| {
        if broken.is_open() {
            return Reply::new(502);
        }
        let host = request.header("host").expect("a host");
        let member = format!(r#"{{"id":"1","name":"a","peerURLs":[],"clientURLs":["http://{host}"]}}"#);
        Reply::json(200, &format!(r#"{{"members":[{member}]}}"#))
    })
}

/// Interrupts an auto-sync that has begun, and then checks that a new one ends in the same way.
fn assert_interrupted(status: i32, interrupt: impl FnOnce(&Client, &Context)) {
    let server = member(&Gate::new());
    let (client, context) = (Client::over_v2(&server.endpoint()), Context::new());
    thread::scope(|scope| {
        let syncing = scope.spawn(|| client.auto_sync(Some(&context), HOUR_MS));
        server.wait_for_requests(1);
        interrupt(&client, &context);
        assert_eq!(syncing.join().expect("no panic").status, status);
    });
    assert_eq!(client.auto_sync(Some(&context), HOUR_MS).status, status);
}

// Go: TestHTTPClusterClientAutoSyncCancelContext.
#[test]
fn a_cancellation_ends_it() {
    assert_interrupted(ETCD_ERR_CANCELED, |_, context| context.cancel());
}

#[test]
fn a_close_ends_it() {
    assert_interrupted(ETCD_ERR_CLOSED, |client, _| client.close(0).expect("closed"));
}

// Go: TestHTTPClusterClientAutoSyncFail.
#[test]
fn it_returns_the_first_failure() {
    let broken = Gate::new();
    let server = member(&broken);
    let client = Client::over_v2(&server.endpoint());
    thread::scope(|scope| {
        let syncing = scope.spawn(|| client.auto_sync(None, 5));
        server.wait_for_requests(5);
        broken.open();
        let failure = syncing.join().expect("no panic");
        assert_eq!((failure.status, failure.statuses()), (ETCD_ERR_CLUSTER, vec![ETCD_ERR_HTTP_STATUS]));
    });
    assert_eq!(client.auto_sync(None, HOUR_MS).status, ETCD_ERR_CLUSTER, "the first sync is made at once");
}

#[test]
fn it_ends_by_the_deadline_of_its_context_and_not_by_the_request_timeout() {
    let server = member(&Gate::new());
    let client = Config::over_v2(&[server.endpoint()]).request_timeout_ms(150).build();
    for interval_ms in [20, HOUR_MS] {
        let started = Instant::now();
        let failure = client.auto_sync(Some(&Context::with_timeout_ms(500)), interval_ms);
        assert_eq!(failure.status, ETCD_ERR_DEADLINE_EXCEEDED);
        assert!(started.elapsed() >= Duration::from_millis(490), "{:?}", started.elapsed());
    }
}

#[test]
fn without_a_deadline_one_sync_has_the_request_timeout() {
    let server = ScriptedServer::always(Reply::new(200).stall_at(Place::Start));
    let client = Config::over_v2(&[server.endpoint()]).request_timeout_ms(200).build();
    for context in [None, Some(&Context::new())] {
        assert_eq!(client.auto_sync(context, HOUR_MS).status, ETCD_ERR_DEADLINE_EXCEEDED);
    }
}
