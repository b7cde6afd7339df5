//! Reads at a member that has fallen behind.
//!
//! Differs from Go: there is no wrapper that remembers the highest revision. Reads are linearizable by default, and a
//! serializable one shows its age in its revision.

use etcd_client::kv::{Compare, GetOptions, Kv, OpResponse, Relation, Txn};
use etcd_client::{ApiCode, ErrorKind};
use etcd_test_clients::{ValueText, ms, starting_at_first};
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
    let config =
        etcd_test_clients::config(&endpoints).request_timeout(ms(if knows_the_others { 30_000 } else { 2000 }));
    laboratory.in_client_namespace(|| test(starting_at_first(&config, &first).kv(), revision));
}

fn serializable(revision: i64) -> GetOptions {
    at_revision(revision).serializable(true)
}

#[test]
fn detect_kv_order_violation() {
    at_stale_member(false, |kv, newest| {
        let response = kv.get_with("a", &serializable(0)).wait().expect("a get");
        assert_eq!((response.value_text(), response.header.revision), ("old", newest - 1));
        refused(kv.get_with("a", &serializable(newest)).wait(), ApiCode::FUTURE_REVISION);
    });
}

#[test]
fn detect_txn_order_violation() {
    at_stale_member(false, |kv, newest| {
        let response = kv.commit(&Txn::new().get_with("a", &serializable(0))).wait().expect("a commit");
        let OpResponse::Get(get) = &response.responses[0] else { panic!("{response:?}") };
        assert_eq!((get.value_text(), response.header.revision), ("old", newest - 1));
    });
}

#[test]
fn endpoint_switch_resolves_violation() {
    at_stale_member(true, |kv, _| assert_eq!(kv.get("a").wait().expect("another member answers").value_text(), "new"));
}

#[test]
fn unresolvable_order_violation() {
    at_stale_member(false, |kv, _| {
        // etcd takes a transaction without operations for serializable.
        let comparison = kv.commit(&Txn::new().when(Compare::value("a", Relation::Equal, "old"))).start();
        let txn = kv.commit(&Txn::new().get("a")).start();
        for result in [kv.get("a").wait().map(drop), txn.wait().map(drop), comparison.wait().map(drop)] {
            let failure = result.expect_err("no stale answer");
            assert!(matches!(failure.kind(), ErrorKind::Cluster | ErrorKind::DeadlineExceeded), "{failure:?}");
        }
    });
}
