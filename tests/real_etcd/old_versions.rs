//! etcd 2.3 and 3.1 to 3.3: the keys API works over v2, and a call of the v3 API either works or names both versions.

use std::fmt::Debug;
use std::time::Duration;

use etcd_client::coordination::LockOptions;
use etcd_client::keys::{SetOptions, WatchOptions};
use etcd_client::kv::{Compare, PutOptions, Relation, Txn};
use etcd_client::{ApiCode, Client, Error, ErrorKind, Outcome, Protocol, kv};
use etcd_test_clients::{PATIENT, ValueText, config};
use etcd_test_support::etcd_program::skips_without;
use etcd_test_support::{EtcdServer, wait_until};

const TTL: Duration = Duration::from_secs(60);

/// Runs a test on each old version that is installed, with the number after the 3.
fn on_old_versions(test: impl Fn(u32, &Client)) {
    for minor in 1..=3 {
        let version = format!("3.{minor}");
        if !skips_without(&[&version]) {
            let server = EtcdServer::builder().plain().without_auth().version(&version).start();
            let client = Client::new(config(&[server.endpoint()]).request_timeout(PATIENT)).expect("a client");
            // It is healthy a moment before it has decided on its cluster's version.
            wait_until("etcd serves v3", || client.kv().get("a").wait().is_ok());
            test(minor, &client);
        }
    }
}

/// The result of a call that needs etcd 3.`since`, or None after the refusal that an older one must cause.
#[track_caller]
fn since<T: Debug>(since: u32, minor: u32, client: &Client, call: impl FnOnce() -> Result<T, Error>) -> Option<T> {
    let revision = || client.kv().get("a").wait().expect("etcd is alive").header.revision;
    let (before, result) = (revision(), call());
    if minor >= since {
        return Some(result.expect("new enough"));
    }
    let failure = result.expect_err("too old");
    assert_eq!((failure.kind(), failure.outcome(), revision()), (ErrorKind::Unsupported, Outcome::NotApplied, before));
    let names = |text: String| failure.to_string().contains(&text);
    assert!(names(format!("needs etcd 3.{since} or newer")) && names(format!("is etcd 3.{minor}.")), "{failure:?}");
    None
}

#[test]
fn a_put_keeps_value_and_lease_or_is_refused() {
    on_old_versions(|minor, client| {
        let kv = client.kv();
        kv.put_with("a", "1", &PutOptions::new().ttl(TTL)).wait().expect("a put");
        since(2, minor, client, || kv.put_with("a", "1", &PutOptions::new().ignore_lease(true)).wait());
        assert_ne!(kv.get("a").wait().expect("a get").kvs[0].lease(), None);
        since(2, minor, client, || kv.put_with("a", "", &PutOptions::new().ignore_value(true)).wait());
        assert_eq!(kv.get("a").wait().expect("a get").value_text(), "1");
    });
}

#[test]
fn a_transaction_compares_leases_and_ranges_and_nests_or_is_refused() {
    on_old_versions(|minor, client| {
        let kv = client.kv();
        kv.put("r/1", "1").wait().expect("a put");
        let false_conditions = [
            Txn::new().when(Compare::lease("r/1", Relation::Equal, 12345)).put("a", "1"),
            Txn::new().when(Compare::version("r/", Relation::Equal, 0).prefix()).put("a", "1"),
        ];
        for txn in false_conditions {
            assert!(since(3, minor, client, || kv.commit(&txn).wait()).is_none_or(|response| !response.succeeded));
        }
        since(3, minor, client, || kv.commit(&Txn::new().nested(&Txn::new().put("a", "1"))).wait());
    });
}

#[test]
fn locks_and_fences_work_or_are_refused() {
    on_old_versions(|minor, client| {
        let (kv, lock) = (client.kv(), client.lock_with("job", &LockOptions::new().ttl(TTL)).wait().expect("a lock"));
        let tried = since(3, minor, client, || {
            match client.lock_with("job", &LockOptions::new().ttl(TTL).no_wait(true)).wait() {
                Err(failure) if failure.kind() == ErrorKind::Locked => Ok(()),
                result => result.map(|_| panic!("two holders")),
            }
        });
        assert_eq!(tried.is_some(), minor == 3);
        kv.commit(&Txn::new().put("f", "1").lock(&lock)).wait().expect("nothing is nested");
        since(3, minor, client, || {
            kv.commit(&Txn::new().when(Compare::value("f", Relation::Equal, "1")).put("f", "2").lock(&lock)).wait()
        });
        let create = PutOptions::new().prev_revision(0);
        since(3, minor, client, || kv.put_with("g", "1", &create.lock(&lock)).wait());
        lock.release().wait().expect("released");
    });
}

#[test]
fn only_a_call_that_needs_a_feature_asks_for_the_version_and_only_once() {
    let server = EtcdServer::start();
    let client = Client::new(config(&[server.endpoint()]).request_timeout(PATIENT)).expect("a client");
    let before = server.count_of_calls("Status");
    client.kv().put("a", "1").wait().expect("a put");
    client.kv().commit(&Txn::new().when(Compare::value("a", Relation::Equal, "1")).get("a")).wait().expect("a commit");
    assert_eq!(server.count_of_calls("Status"), before);
    for _ in 0..3 {
        client.kv().commit(&Txn::new().nested(&Txn::new().put("a", "2"))).wait().expect("a commit");
    }
    assert_eq!(server.count_of_calls("Status"), before + 1);
}

#[test]
fn watchers_of_the_v3_api_get_their_events() {
    on_old_versions(|_, client| {
        let mut watcher = client.kv().watch_with("w/", &kv::WatchOptions::new().prefix(true)).expect("a watcher");
        watcher.ready().wait().expect("ready");
        let revision = client.kv().put("w/a", "1").wait().expect("a put").header.revision;
        assert_eq!(watcher.next().timeout(PATIENT).wait().expect("a batch").revision, revision);
    });
}

#[test]
fn the_keys_api_over_v3_writes_or_is_refused() {
    on_old_versions(|minor, client| {
        let config = config(&client.endpoints().expect("the endpoints")).request_timeout(PATIENT);
        let over_v3 = Client::new(config.protocol(Protocol::V3)).expect("a client");
        let keys = over_v3.keys();
        keys.create("/top", "1").wait().expect("nothing is nested");
        let refresh = SetOptions::new().refresh(true).ttl(TTL);
        since(3, minor, client, || keys.set_with("/top", "", &refresh).wait());
        since(3, minor, client, || keys.set("/d/a", "1").wait());
        since(3, minor, client, || keys.create_in_order("/d/e", "2").wait());
        assert_eq!(keys.get("/top").wait().expect("a get").value_text(), "1");
    });
}

fn assert_keys_api_works_over_v2(client: &Client) {
    let created = client.keys().create("/d/a", "1").wait().expect("created").node().expect("a node").modified_index();
    assert_eq!(client.protocol(), Protocol::V2);
    let if_value = |value| SetOptions::new().prev_value(value);
    let refused = client.keys().set_with("/d/a", "2", &if_value("other")).wait().expect_err("another value");
    assert_eq!(refused.api_code(), Some(ApiCode::COMPARE_FAILED));
    client.keys().set_with("/d/a", "2", &if_value("1")).wait().expect("swapped");
    client.keys().set_with("/d/a", "", &SetOptions::new().refresh(true).ttl(TTL)).wait().expect("refreshed");
    assert_eq!(client.keys().get("/d/a").wait().expect("a get").value_text(), "2");
    client.keys().create_in_order("/d", "3").wait().expect("queued");
    client.keys().delete("/d/a").wait().expect("deleted");
    assert_eq!(client.keys().get("/d").wait().expect("a listing").node().expect("a node").children().len(), 1);
    let mut watcher = client.keys().watch_with("/d/a", &WatchOptions::new().after_index(created)).expect("a watcher");
    assert_eq!(watcher.next().wait().expect("an event").value_text(), "2");
    assert_eq!(client.members().list().wait().expect("the members").len(), 1);
}

#[test]
fn the_keys_api_chooses_v2_and_works() {
    on_old_versions(|_, client| assert_keys_api_works_over_v2(client));
    for version in ["2.3", "3.5.5"].into_iter().filter(|version| !skips_without(&[version])) {
        let server = EtcdServer::builder().plain().without_auth().version(version).enable_v2(true).start();
        assert_keys_api_works_over_v2(
            &Client::new(config(&[server.endpoint()]).request_timeout(PATIENT)).expect("a client"),
        );
    }
}

#[test]
fn the_v3_api_is_not_served_by_etcd_2() {
    if !skips_without(&["2.3"]) {
        let server = EtcdServer::builder().plain().without_auth().version("2.3").start();
        let client = Client::new(config(&[server.endpoint()]).request_timeout(PATIENT)).expect("a client");
        let failure = client.kv().put("a", "1").wait().expect_err("no v3");
        assert_eq!((failure.kind(), failure.outcome()), (ErrorKind::ApiNotServed, Outcome::NotApplied), "{failure:?}");
    }
}
