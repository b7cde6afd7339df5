//! A call with an argument that it cannot honour names that argument and sends nothing.

use std::ptr::null;

use etcd_test_harness::capi::kv::arguments::*;
use etcd_test_harness::capi::kv::txn::etcd_kv_txn_txn;
use etcd_test_harness::capi::status::*;
use etcd_test_harness::{Client, Kv, KvDelete, KvGet, KvPut, KvResult, Txn};

use super::server::answering;

#[track_caller]
fn assert_refused(name: &str, call: impl FnOnce(Kv<'_>) -> KvResult) {
    let server = answering();
    let failure = call(Client::of(&server.endpoint()).kv()).expect_err(name);
    assert_eq!((failure.status, failure.outcome), (ETCD_ERR_INVALID_ARGUMENT, ETCD_NOT_APPLIED), "{failure:?}");
    assert!(failure.message.contains(name) && failure.message.len() < 500, "{name}: {}", failure.message);
    assert_eq!(server.connections(), 0, "{name}");
}

#[test]
fn a_get_refuses_failed_setters_and_contradictions() {
    for (name, options) in [
        ("etcd_kv_get_options_set_limit", KvGet { limit: -1, keys_only: true, ..KvGet::default() }),
        ("etcd_kv_get_options_set_revision", KvGet { revision: -1, ..KvGet::default() }),
        ("etcd_kv_get_options_set_sort", KvGet { sort: Some((ETCD_KV_LEASE, false)), ..KvGet::default() }),
        ("etcd_kv_get_options_set_mod_revisions", KvGet { mod_revisions: (0, -1), ..KvGet::default() }),
        ("_set_after_key", KvGet { after_key: Some(b"a"), ..KvGet::default() }),
        ("_set_prefix and _set_from_key", KvGet { from_key: true, ..KvGet::prefix() }),
        ("_set_prefix and _set_range_end", KvGet { prefix: true, ..KvGet::until(b"z") }),
    ] {
        assert_refused(name, |kv| kv.get_with("k", &options));
        assert_refused(name, |kv| kv.commit(&Txn::new().get_with("k", &options)));
    }
}

#[test]
fn a_put_refuses_failed_setters_and_contradictions() {
    let expiring = KvPut { ttl_ms: Some(5000), ..KvPut::default() };
    for (name, options) in [
        ("etcd_kv_put_options_set_lease", KvPut { lease: Some(0), ..KvPut::default() }),
        ("etcd_kv_put_options_set_ttl_ms", KvPut { ttl_ms: Some(0), ..KvPut::default() }),
        ("etcd_kv_put_options_set_prev_revision", KvPut { prev_revision: Some(-1), ..expiring }),
        ("_set_ttl_ms and _set_lease", KvPut { lease: Some(7), ..expiring }),
        ("_set_ttl_ms and _set_ignore_lease", KvPut { ignore_lease: true, ..expiring }),
    ] {
        assert_refused(name, |kv| kv.put_with("k", "v", &options));
        assert_refused(name, |kv| kv.put_async("k", "v", &options).finish_kv());
    }
}

#[test]
fn a_delete_refuses_the_empty_prefix_and_a_guarded_range() {
    assert_refused("key: is empty", |kv| kv.delete(""));
    assert_refused("_set_prefix", |kv| kv.delete_with("", &KvDelete::prefix()));
    assert_refused("_set_prev_revision", |kv| {
        kv.delete_with("k", &KvDelete { prev_revision: Some(1), ..KvDelete::prefix() })
    });
}

#[test]
fn a_commit_names_the_first_builder_call_that_failed() {
    let guarded = KvPut { prev_revision: Some(1), ..KvPut::default() };
    for (name, txn) in [
        ("etcd_kv_txn_if failed", Txn::new().if_field("k", ETCD_KV_VALUE, ETCD_EQUAL, 0).get("")),
        ("etcd_kv_txn_if_range", Txn::new().if_prefix("k", ETCD_KV_VERSION, 4, 0)),
        ("etcd_kv_txn_if_value", Txn::new().get("k").if_value("k", ETCD_EQUAL, "")),
        ("etcd_kv_txn_if_value", Txn::new().otherwise().if_value("k", ETCD_EQUAL, "")),
        ("etcd_kv_txn_else", Txn::new().otherwise().get("k").otherwise()),
        ("_set_prev_revision", Txn::new().put_with("k", "v", &guarded)),
        ("etcd_kv_txn_delete", Txn::new().txn(&Txn::new().delete(""))),
    ] {
        assert_refused(name, |kv| kv.commit(&txn.put("k", "v")));
    }
}

#[test]
fn nesting_ends_at_the_stated_depth() {
    let nested = |levels| (0..levels).fold(Txn::new(), |inner, _| Txn::new().txn(&inner));
    assert_eq!((nested(128).status(), nested(129).status()), (ETCD_OK, ETCD_ERR_INVALID_ARGUMENT));
    assert_refused("128 levels", |kv| kv.commit(&nested(5000)));
}

#[test]
fn a_transaction_can_nest_itself_but_not_null() {
    let (server, txn) = (answering(), Txn::new().get("k"));
    // SAFETY: the transaction is alive.
    assert_eq!(unsafe { etcd_kv_txn_txn(txn.raw(), txn.raw()) }, ETCD_OK);
    let response = Client::of(&server.endpoint()).kv().commit(&txn).expect("a commit");
    assert_eq!(response.parts[1].parts, response.parts[..1]);
    // SAFETY: as above.
    unsafe { etcd_kv_txn_txn(txn.raw(), null()) };
    assert_refused("nested: is NULL", |kv| kv.commit(&txn));
}
