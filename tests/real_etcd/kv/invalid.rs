//! Calls that the library refuses itself: the error names the cause, and nothing is sent.

use etcd_test_harness::capi::kv::arguments::*;
use etcd_test_harness::capi::status::*;
use etcd_test_harness::{Kv, KvDelete, KvGet, KvPut, Txn};

use crate::kv::store::{Store, if_revision, invalid, with_lease, with_ttl_ms};

fn assert_sends_nothing(calls: impl FnOnce(Kv<'_>)) {
    let store = Store::empty();
    let received =
        || ["Range", "Put", "DeleteRange", "Txn", "LeaseGrant"].map(|name| store.server.count_of_calls(name));
    let before = received();
    calls(store.kv());
    assert_eq!(received(), before);
}

#[test]
fn an_empty_key_is_refused() {
    assert_sends_nothing(|kv| {
        invalid(kv.get(""), "key");
        invalid(kv.get_with("", &KvGet::until(b"")), "key");
        invalid(kv.put("", "1"), "key");
        invalid(kv.delete(""), "key");
    });
}

#[test]
fn a_failed_setter_fails_the_call() {
    assert_sends_nothing(|kv| {
        invalid(kv.put_with("a", "1", &KvPut { prev_kv: true, ..with_lease(0) }), "set_lease");
        invalid(kv.put_with("a", "1", &with_ttl_ms(0)), "set_ttl_ms");
        invalid(kv.put_with("a", "1", &with_ttl_ms(-1)), "set_ttl_ms");
        invalid(kv.put_with("a", "1", &if_revision(-1)), "set_prev_revision");
        invalid(kv.delete_with("a", &KvDelete { prev_revision: Some(-1), ..KvDelete::default() }), "set_prev_revision");
        invalid(kv.get_with("a", &KvGet { limit: -1, ..KvGet::prefix() }), "set_limit");
        invalid(kv.get_with("a", &KvGet { sort: Some((ETCD_KV_LEASE, false)), ..KvGet::prefix() }), "set_sort");
        invalid(kv.commit(&Txn::new().put_with("a", "1", &with_lease(0))), "set_lease");
    });
}

#[test]
fn an_option_that_cannot_be_honoured_is_named() {
    assert_sends_nothing(|kv| {
        invalid(kv.get_with("a", &KvGet { after_key: Some(b"a"), ..KvGet::default() }), "after_key");
        invalid(kv.get_with("a", &KvGet { from_key: true, ..KvGet::prefix() }), "from_key");
        invalid(kv.delete_with("a", &KvDelete { prefix: true, ..KvDelete::until(b"b") }), "range_end");
        invalid(kv.delete_with("a", &KvDelete { prev_revision: Some(1), ..KvDelete::prefix() }), "prev_revision");
        invalid(kv.put_with("a", "1", &KvPut { ttl_ms: Some(1000), ..with_lease(7) }), "ttl_ms");
        invalid(kv.put_with("a", "1", &KvPut { ignore_lease: true, ..with_ttl_ms(1000) }), "ignore_lease");
        invalid(kv.commit(&Txn::new().put_with("a", "1", &if_revision(0))), "prev_revision");
        let guarded = KvDelete { prev_revision: Some(1), ..KvDelete::default() };
        invalid(kv.commit(&Txn::new().delete_with("a", &guarded)), "prev_revision");
    });
}

#[test]
fn a_transaction_remembers_a_failed_builder_call() {
    assert_sends_nothing(|kv| {
        for (txn, call) in [
            (Txn::new().if_field("", ETCD_KV_VERSION, ETCD_EQUAL, 0), "etcd_kv_txn_if"),
            (Txn::new().if_field("a", ETCD_KV_KEY, ETCD_EQUAL, 0), "etcd_kv_txn_if"),
            (Txn::new().if_field("a", ETCD_KV_VALUE, ETCD_EQUAL, 0), "etcd_kv_txn_if"),
            (Txn::new().if_value("a", 4, ""), "etcd_kv_txn_if_value"),
            (Txn::new().if_prefix("a", 6, ETCD_EQUAL, 0), "etcd_kv_txn_if_range"),
            (Txn::new().get(""), "etcd_kv_txn_get"),
            (Txn::new().put("", ""), "etcd_kv_txn_put"),
            (Txn::new().delete(""), "etcd_kv_txn_delete"),
            (Txn::new().txn(&Txn::new().get("")), "etcd_kv_txn_get"),
        ] {
            assert_eq!(txn.status(), ETCD_ERR_INVALID_ARGUMENT, "{call}");
            invalid(kv.commit(&txn.put_with("b", "1", &with_ttl_ms(1000))), call);
        }
    });
}
