//! The lease that a put gives its key.

use std::collections::BTreeSet;
use std::time::Duration;

use etcd_client::kv::{Compare, Relation, Txn};
use etcd_client::{ApiCode, ErrorKind, Outcome};
use etcd_test_support::relay::Fault;
use etcd_test_support::transport::skips_over_tls;
use etcd_test_support::{Relay, wait_until};

use crate::kv::store::{Store, not_applied, refused, with_lease, with_ttl_ms};

/// Longer than any wait, so that a lease which is gone was revoked.
const HOUR_MS: u64 = 3_600_000;

#[test]
fn a_ttl_gives_each_key_its_own_lease_in_whole_seconds() {
    let store = Store::empty();
    for (key, ms) in [("a", 100_000), ("b", 100_000), ("c", 100_001)] {
        store.kv().put_with(key, "1", &with_ttl_ms(ms)).wait().expect("a put");
    }
    let seconds: Vec<_> = store.oracle.all().iter().map(|kv| store.oracle.granted_ttl(kv.lease)).collect();
    assert_eq!((seconds, store.oracle.leases().len()), (vec![100, 100, 101], 3));
    refused(store.kv().put_with("d", "1", &with_ttl_ms(u64::MAX)).wait(), ApiCode::LEASE_TTL_TOO_LARGE);
}

#[test]
fn a_plain_put_makes_a_key_permanent() {
    let store = Store::empty();
    let lease = store.oracle.grant();
    for key in ["a", "b"] {
        store.kv().put_with(key, "1", &with_lease(lease)).wait().expect("a put");
    }
    store.kv().put("a", "2").wait().expect("a put");
    store.oracle.revoke(lease);
    refused(store.kv().put_with("a", "3", &with_lease(lease)).wait(), ApiCode::LEASE_NOT_FOUND);
    assert_eq!(store.content(), "a=2");
}

#[test]
fn the_lease_of_a_put_that_did_not_happen_is_revoked() {
    let store = Store::with(&["a"]);
    let ttl = with_ttl_ms(HOUR_MS);
    not_applied(store.kv().put_with("a", "1", &ttl.clone().prev_revision(0)).wait(), ErrorKind::Condition);
    refused(store.kv().put_with("b", "", &ttl.clone().ignore_value(true)).wait(), ApiCode::KEY_MISSING);
    refused(store.kv().put_with("b", vec![0; 3 << 20], &ttl).wait(), ApiCode::REQUEST_TOO_LARGE);
    refused(store.kv().commit(&Txn::new().put_with("b", "", &ttl).put("b", "")).wait(), ApiCode::DUPLICATE_KEY);
    wait_until("no lease is left", || store.oracle.leases().is_empty());
}

#[test]
fn the_lease_of_a_put_that_may_have_happened_stays() {
    if skips_over_tls("the proxy reads the request") {
        return;
    }
    let store = Store::empty();
    let proxy = Relay::to(store.server.endpoint());
    let client = etcd_test_clients::client(&proxy.endpoint());
    proxy.break_next("unanswered", Fault::LoseResponses);
    let put = client.kv().put_with("a", "unanswered", &with_ttl_ms(HOUR_MS)).start();
    wait_until("the put is applied", || store.oracle.revision() > store.base);
    proxy.cut();
    assert_eq!(put.wait().expect_err("no answer").outcome(), Outcome::MaybeApplied);
    client.close(Duration::from_secs(30)).expect("nothing runs any more");
    assert_eq!(store.content(), "a=unanswered");
}

#[test]
fn each_commit_takes_new_leases_and_revokes_those_of_branches_that_did_not_run() {
    let store = Store::empty();
    let ttl = with_ttl_ms(HOUR_MS);
    let nested = Txn::new()
        .when(Compare::value("a", Relation::Equal, "never"))
        .put_with("c", "", &ttl)
        .otherwise()
        .put_with("b", "", &ttl);
    let txn = Txn::new().put_with("a", "", &ttl).nested(&nested).otherwise().put_with("d", "", &ttl);
    let mut used = BTreeSet::new();
    for _ in 0..2 {
        store.kv().commit(&txn).wait().expect("a commit");
        used.extend(store.oracle.all().iter().map(|kv| kv.lease));
    }
    wait_until("only the used leases are left", || BTreeSet::from_iter(store.oracle.leases()) == used);
    assert_eq!((used.len(), store.content().as_str()), (4, "a= b="));
}
