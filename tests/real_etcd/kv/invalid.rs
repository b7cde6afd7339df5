//! Calls that the library refuses itself: the error names the cause, and nothing is sent.

use std::time::Duration;

use etcd_client::kv::{Compare, DeleteOptions, GetOptions, Kv, Relation, Txn};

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
        invalid(kv.get("").wait(), "key");
        invalid(kv.get_with("", &GetOptions::new().range_end(b"")).wait(), "key");
        invalid(kv.put("", "1").wait(), "key");
        invalid(kv.delete("").wait(), "key");
    });
}

#[test]
fn a_failed_setter_fails_the_call() {
    assert_sends_nothing(|kv| {
        invalid(kv.put_with("a", "1", &with_lease(0).prev_kv(true)).wait(), "lease");
        invalid(kv.put_with("a", "1", &with_ttl_ms(0)).wait(), "ttl");
        invalid(kv.put_with("a", "1", &if_revision(-1)).wait(), "prev_revision");
        invalid(kv.delete_with("a", &DeleteOptions::new().prev_revision(-1)).wait(), "prev_revision");
        invalid(kv.commit(&Txn::new().put_with("a", "1", &with_lease(0))).wait(), "lease");
    });
}

#[test]
fn an_option_that_cannot_be_honoured_is_named() {
    assert_sends_nothing(|kv| {
        invalid(kv.get_with("a", &GetOptions::new().after_key(b"a")).wait(), "after_key");
        invalid(kv.get_with("a", &GetOptions::new().prefix(true).from_key(true)).wait(), "from_key");
        invalid(kv.delete_with("a", &DeleteOptions::new().range_end(b"b").prefix(true)).wait(), "range_end");
        invalid(kv.delete_with("a", &DeleteOptions::new().prefix(true).prev_revision(1)).wait(), "prev_revision");
        invalid(kv.put_with("a", "1", &with_lease(7).ttl(Duration::from_secs(1))).wait(), "ttl()");
        invalid(kv.put_with("a", "1", &with_ttl_ms(1000).ignore_lease(true)).wait(), "ignore_lease");
        invalid(kv.commit(&Txn::new().put_with("a", "1", &if_revision(0))).wait(), "prev_revision");
        let guarded = DeleteOptions::new().prev_revision(1);
        invalid(kv.commit(&Txn::new().delete_with("a", &guarded)).wait(), "prev_revision");
    });
}

#[test]
fn a_transaction_remembers_a_failed_builder_call() {
    assert_sends_nothing(|kv| {
        for (txn, call) in [
            (Txn::new().when(Compare::version("", Relation::Equal, 0)), "Txn::when"),
            (Txn::new().get(""), "Txn::get"),
            (Txn::new().put("", ""), "Txn::put"),
            (Txn::new().delete(""), "Txn::delete"),
            (Txn::new().nested(&Txn::new().get("")), "Txn::get"),
        ] {
            invalid(kv.commit(&txn.put_with("b", "1", &with_ttl_ms(1000))).wait(), call);
        }
    });
}
