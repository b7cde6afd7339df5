//! Format 1 of receipts, which release 0.3.0 stores, as plain keys and bytes: later releases understand it and store the
//! same, so that processes of both can share a prefix.

use etcd_client::Client;
use etcd_client::kv::{Compare, DeleteOptions, OpResponse, Relation, Txn, TxnResponse};
use etcd_test_support::oracle::Stored;

use crate::kv::store::{Store, config};

/// The namespace, the application's prefix, and the folder. A receipt's name follows: 16 lower-case hexadecimal digits.
const FOLDER: &str = "team/app/etcd-receipt/";

fn with_receipts(store: &Store) -> Client {
    Client::new(config(&store.server).namespace("team/").set("receipts", "app/")).expect("a client")
}

/// Every state that a receipt has had, in order.
fn history(store: &Store) -> Vec<Stored> {
    store.oracle.changes_after(store.base).into_iter().filter(|kv| kv.key != b"team/a").collect()
}

fn values(history: &[Stored]) -> Vec<String> {
    history.iter().map(|kv| kv.value.escape_ascii().to_string()).collect()
}

/// A transaction whose comparison holds or fails.
fn branching(holds: bool) -> Txn {
    Txn::new().when(Compare::value("a", if holds { Relation::NotEqual } else { Relation::Equal }, "never"))
}

fn put_either_way(holds: bool) -> Txn {
    branching(holds).put("a", "then").otherwise().put("a", "else")
}

fn nested(outer_holds: bool, inner_holds: bool) -> Txn {
    let inner = put_either_way(inner_holds);
    branching(outer_holds).nested(&inner).otherwise().nested(&inner)
}

/// Commits a client's tenth write, which finds `value` in its receipt as if an earlier copy had stored it.
fn commit_after(store: &Store, value: &str, txn: &Txn) -> (TxnResponse, i64) {
    let client = with_receipts(store);
    for _ in 1..10 {
        client.kv().put("a", "old").wait().expect("a put");
    }
    let revision = store.oracle.put(&history(store)[0].key, value);
    (client.kv().commit(txn).wait().expect("a commit"), revision)
}

#[test]
fn a_receipt_stores_the_number_of_the_write_and_its_branches() {
    let store = Store::empty();
    let client = with_receipts(&store);
    client.kv().put("a", "new").wait().expect("a put");
    for txn in [put_either_way(true), put_either_way(false), nested(true, false), nested(false, true)] {
        client.kv().commit(&txn).wait().expect("a commit");
    }
    client.kv().delete("a").wait().expect("a delete");

    let history = history(&store);
    assert_eq!(values(&history), ["0 -", "1 t", "2 t", "3 e", "4 te", "5 et", "6 t"]);
    let key = str::from_utf8(&history[0].key).expect("text");
    let name = key.strip_prefix(FOLDER).expect("the folder");
    assert!(name.len() == 16 && name.chars().all(|digit| "0123456789abcdef".contains(digit)), "{key}");
    for receipt in &history {
        assert_eq!((&receipt.key[..], store.oracle.granted_ttl(receipt.lease)), (key.as_bytes(), 60));
    }
}

#[test]
fn a_stored_receipt_says_which_branches_have_run() {
    for (value, outer, inner) in
        [("10 tt", true, true), ("10 te", true, false), ("10 et", false, true), ("10 ee", false, false)]
    {
        let store = Store::empty();
        // The comparisons say the opposite, so only the receipt can give this response.
        let (response, revision) = commit_after(&store, value, &nested(!outer, !inner));
        let OpResponse::Txn(part) = &response.responses[0] else { panic!("{response:?}") };
        assert_eq!((response.succeeded, part.succeeded), (outer, inner), "{value}");
        assert_eq!(response.header.revision, revision, "{value}");
        assert_eq!(store.oracle.all()[0].value, b"old", "{value}");
    }
}

#[test]
fn a_stored_receipt_says_that_the_write_has_not_run() {
    for value in ["10 -", "9 t"] {
        let store = Store::empty();
        commit_after(&store, value, &put_either_way(true));
        assert_eq!(values(&history(&store)[10..12]), [value, "11 t"]);
        assert_eq!(store.oracle.all()[0].value, b"then", "{value}");
    }
}

#[test]
fn a_delete_spares_the_stored_receipt_of_another_process() {
    let store = Store::with(&["team/app/etcd-receipt", "team/app/etcd-receipt0"]);
    let key = "team/app/etcd-receipt/00ab9b57a0c1e2f3";
    store.oracle.put(key, "17 te");

    let client = with_receipts(&store);
    client.kv().delete_with("app/", &DeleteOptions::new().prefix(true)).wait().expect("a delete");
    let (spared, own): (Vec<_>, Vec<_>) = store.oracle.all().into_iter().partition(|kv| kv.key == key.as_bytes());
    assert_eq!(values(&spared), ["17 te"]);
    assert_eq!(values(&own), ["1 t"]);
}
