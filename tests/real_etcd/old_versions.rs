//! etcd 2.3 and 3.1 to 3.3: the keys API works over v2, and a call of the v3 API either works or names both versions.

use std::fmt::Debug;

use etcd_test_harness::capi::client::config::{ETCD_PROTOCOL_V2, ETCD_PROTOCOL_V3};
use etcd_test_harness::capi::kv::arguments::*;
use etcd_test_harness::capi::status::*;
use etcd_test_harness::{Client, Config, Failure, KvPut, KvWatch, Set, Txn, Watch};
use etcd_test_support::etcd_program::skips_without;
use etcd_test_support::{EtcdServer, wait_until};

const TTL_MS: i64 = 60_000;

/// Runs a test on each old version that is installed, with the number after the 3.
fn on_old_versions(test: impl Fn(u32, &Client)) {
    for minor in 1..=3 {
        let version = format!("3.{minor}");
        if !skips_without(&[&version]) {
            let server = EtcdServer::builder().plain().without_auth().version(&version).start();
            let client = Config::new(&[server.endpoint()]).patient().build();
            // It is healthy a moment before it has decided on its cluster's version.
            wait_until("etcd serves v3", || client.kv().get("a").is_ok());
            test(minor, &client);
        }
    }
}

/// The result of a call that needs etcd 3.`since`, or None after the refusal that an older one must cause.
#[track_caller]
fn since<T: Debug>(since: u32, minor: u32, client: &Client, call: impl FnOnce() -> Result<T, Failure>) -> Option<T> {
    let revision = || client.kv().get("a").expect("etcd is alive").revision;
    let (before, result) = (revision(), call());
    if minor >= since {
        return Some(result.expect("new enough"));
    }
    let failure = result.expect_err("too old");
    assert_eq!((failure.status, failure.outcome, revision()), (ETCD_ERR_UNSUPPORTED, ETCD_NOT_APPLIED, before));
    let names = |text: String| failure.message.contains(&text);
    assert!(names(format!("needs etcd 3.{since} or newer")) && names(format!("is etcd 3.{minor}.")), "{failure:?}");
    None
}

#[test]
fn a_put_keeps_value_and_lease_or_is_refused() {
    on_old_versions(|minor, client| {
        let kv = client.kv();
        kv.put_with("a", "1", &KvPut { ttl_ms: Some(TTL_MS), ..KvPut::default() }).expect("a put");
        since(2, minor, client, || kv.put_with("a", "1", &KvPut { ignore_lease: true, ..KvPut::default() }));
        assert_ne!(kv.get("a").expect("a get").kv().lease, 0);
        since(2, minor, client, || kv.put_with("a", "", &KvPut { ignore_value: true, ..KvPut::default() }));
        assert_eq!(kv.get("a").expect("a get").value(), "1");
    });
}

#[test]
fn a_transaction_compares_leases_and_ranges_and_nests_or_is_refused() {
    on_old_versions(|minor, client| {
        let kv = client.kv();
        kv.put("r/1", "1").expect("a put");
        let false_conditions = [
            Txn::new().if_field("r/1", ETCD_KV_LEASE, ETCD_EQUAL, 12345).put("a", "1"),
            Txn::new().if_prefix("r/", ETCD_KV_VERSION, ETCD_EQUAL, 0).put("a", "1"),
        ];
        for txn in false_conditions {
            assert!(since(3, minor, client, || kv.commit(&txn)).is_none_or(|response| !response.succeeded));
        }
        since(3, minor, client, || kv.commit(&Txn::new().txn(&Txn::new().put("a", "1"))));
    });
}

#[test]
fn locks_and_fences_work_or_are_refused() {
    on_old_versions(|minor, client| {
        let (kv, lock) = (client.kv(), client.lock(None, "job", "", TTL_MS).expect("a lock"));
        let tried = since(3, minor, client, || match client.try_lock(None, "job", "", TTL_MS) {
            Err(failure) if failure.status == ETCD_ERR_LOCKED => Ok(()),
            result => result.map(|_| panic!("two holders")),
        });
        assert_eq!(tried.is_some(), minor == 3);
        kv.commit(&Txn::new().put("f", "1").set_lock(&lock)).expect("nothing is nested");
        since(3, minor, client, || kv.commit(&Txn::new().if_value("f", ETCD_EQUAL, "1").put("f", "2").set_lock(&lock)));
        let create = KvPut { prev_revision: Some(0), ..KvPut::default() };
        since(3, minor, client, || kv.put_fenced("g", "1", &create, &lock));
        lock.release(None).expect("released");
    });
}

#[test]
fn only_a_call_that_needs_a_feature_asks_for_the_version_and_only_once() {
    let server = EtcdServer::start();
    let client = Config::new(&[server.endpoint()]).patient().build();
    let before = server.count_of_calls("Status");
    client.kv().put("a", "1").expect("a put");
    client.kv().commit(&Txn::new().if_value("a", ETCD_EQUAL, "1").get("a")).expect("a commit");
    assert_eq!(server.count_of_calls("Status"), before);
    for _ in 0..3 {
        client.kv().commit(&Txn::new().txn(&Txn::new().put("a", "2"))).expect("a commit");
    }
    assert_eq!(server.count_of_calls("Status"), before + 1);
}

#[test]
fn watchers_of_the_v3_api_get_their_events() {
    on_old_versions(|_, client| {
        let watcher = client.kv().watch("w/", &KvWatch::prefix()).expect("a watcher");
        watcher.ready().expect("ready");
        let revision = client.kv().put("w/a", "1").expect("a put").revision;
        assert_eq!(watcher.batch().revision, revision);
    });
}

#[test]
fn the_keys_api_over_v3_writes_or_is_refused() {
    on_old_versions(|minor, client| {
        let keys = Config::new(&client.endpoints()).patient().protocol(ETCD_PROTOCOL_V3).build();
        keys.create("/top", "1").expect("nothing is nested");
        let refresh = Set { refresh: true, ttl_ms: Some(TTL_MS), ..Set::default() };
        since(3, minor, client, || keys.set_with(None, "/top", "", &refresh));
        since(3, minor, client, || keys.set("/d/a", "1"));
        since(3, minor, client, || keys.create_in_order("/d/e", "2", None));
        assert_eq!(keys.get("/top").expect("a get").value(), "1");
    });
}

fn assert_keys_api_works_over_v2(client: &Client) {
    let created = client.create("/d/a", "1").expect("created").node.expect("a node").modified_index;
    assert_eq!(client.protocol(), ETCD_PROTOCOL_V2);
    let if_value = |value| Set { prev_value: Some(value), ..Set::default() };
    let refused = client.set_with(None, "/d/a", "2", &if_value("other")).expect_err("another value");
    assert_eq!(refused.api_code, ETCD_API_COMPARE_FAILED);
    client.set_with(None, "/d/a", "2", &if_value("1")).expect("swapped");
    client
        .set_with(None, "/d/a", "", &Set { refresh: true, ttl_ms: Some(TTL_MS), ..Set::default() })
        .expect("refreshed");
    assert_eq!(client.get("/d/a").expect("a get").value(), "2");
    client.create_in_order("/d", "3", None).expect("queued");
    client.delete("/d/a").expect("deleted");
    assert_eq!(client.get("/d").expect("a listing").node.expect("a node").children.len(), 1);
    let watcher = client.watch("/d/a", &Watch { after_index: created, ..Watch::default() }).expect("a watcher");
    assert_eq!(watcher.next().expect("an event").value(), "2");
    assert_eq!(client.members_list(None).expect("the members").len(), 1);
}

#[test]
fn the_keys_api_chooses_v2_and_works() {
    on_old_versions(|_, client| assert_keys_api_works_over_v2(client));
    for version in ["2.3", "3.5.5"].into_iter().filter(|version| !skips_without(&[version])) {
        let server = EtcdServer::builder().plain().without_auth().version(version).enable_v2(true).start();
        assert_keys_api_works_over_v2(&Config::new(&[server.endpoint()]).patient().build());
    }
}

#[test]
fn the_v3_api_is_not_served_by_etcd_2() {
    if !skips_without(&["2.3"]) {
        let server = EtcdServer::builder().plain().without_auth().version("2.3").start();
        let failure = Config::new(&[server.endpoint()]).patient().build().kv().put("a", "1").expect_err("no v3");
        assert_eq!((failure.status, failure.outcome), (ETCD_ERR_API_NOT_SERVED, ETCD_NOT_APPLIED), "{failure:?}");
    }
}
