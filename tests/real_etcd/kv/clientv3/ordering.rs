//! Reads at a member that has fallen behind.
//!
//! Differs from Go: there is no wrapper that remembers the highest revision. Reads are linearizable by default, and a
//! serializable one shows its age in its revision.

use etcd_test_harness::capi::kv::arguments::*;
use etcd_test_harness::capi::refusal_codes::*;
use etcd_test_harness::capi::status::*;
use etcd_test_harness::{Client, Config, Kv, KvGet, Txn};
use etcd_test_support::Laboratory;

use crate::kv::store::{at_revision, refused, v3_only};

/// Runs `test` with a client that starts at a member which missed the put of `a=new`, and with that put's revision.
fn at_stale_member(knows_the_others: bool, test: impl FnOnce(Kv<'_>, i64) + Send) {
    let laboratory = Laboratory::start_with(3, v3_only().plain().without_auth());
    let (leader, stale) = (laboratory.cluster().leader(), laboratory.cluster().followers()[0]);
    laboratory.member(stale).oracle().v3().put("a", "old");
    let Ok(_cut) = laboratory.cut_off_from_peers(stale) else { return };
    let revision = laboratory.member(leader).oracle().v3().put("a", "new");
    let first = laboratory.member(stale).endpoint();
    let endpoints = if knows_the_others { laboratory.endpoints() } else { vec![first.clone()] };
    let config = || Config::new(&endpoints).request_timeout_ms(if knows_the_others { 30_000 } else { 2000 });
    laboratory.in_client_namespace(|| test(Client::starting_at_first(config, &first).kv(), revision));
}

fn serializable(revision: i64) -> KvGet<'static> {
    KvGet { serializable: true, ..at_revision(revision) }
}

#[test]
fn detect_kv_order_violation() {
    at_stale_member(false, |kv, newest| {
        let response = kv.get_with("a", &serializable(0)).expect("a get");
        assert_eq!((response.value(), response.revision), ("old", newest - 1));
        refused(kv.get_with("a", &serializable(newest)), ETCD_API_FUTURE_REVISION);
    });
}

#[test]
fn detect_txn_order_violation() {
    at_stale_member(false, |kv, newest| {
        let response = kv.commit(&Txn::new().get_with("a", &serializable(0))).expect("a commit");
        assert_eq!((response.parts[0].value(), response.revision), ("old", newest - 1));
    });
}

#[test]
fn endpoint_switch_resolves_violation() {
    at_stale_member(true, |kv, _| assert_eq!(kv.get("a").expect("another member answers").value(), "new"));
}

#[test]
fn unresolvable_order_violation() {
    at_stale_member(false, |kv, _| {
        // etcd takes a transaction without operations for serializable.
        let comparison = kv.commit_async(&Txn::new().if_value("a", ETCD_EQUAL, "old"));
        let txn = kv.commit_async(&Txn::new().get("a"));
        for result in [kv.get("a"), txn.finish_kv(), comparison.finish_kv()] {
            let failure = result.expect_err("no stale answer");
            assert!(matches!(failure.status, ETCD_ERR_CLUSTER | ETCD_ERR_DEADLINE_EXCEEDED), "{failure:?}");
        }
    });
}
