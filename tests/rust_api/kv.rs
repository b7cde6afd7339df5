//! What Rust adds to the key-value calls: builders, typed responses and streams.

use std::future::poll_fn;
use std::pin::Pin;
use std::time::Duration;

use etcd_client::kv::{Compare, DeleteOptions, GetOptions, OpResponse, PutOptions, Relation, SortField, Txn};
use etcd_client::{Client, Config, ErrorKind};
use etcd_test_support::EtcdServer;
use futures_core::Stream;

use crate::{block_on, client_of};

#[test]
fn a_refused_value_fails_the_call_in_the_words_of_rust() {
    let server = EtcdServer::start();
    let client = client_of(&server);
    let guarded = PutOptions::new().prev_revision(-1).prev_kv(true);
    let error = client.kv().put_with("key", "value", &guarded).wait().unwrap_err();
    assert_eq!(error.to_string(), "prev_revision() failed: revision: is -1, but must not be negative");
    let nested = Txn::new().nested(&Txn::new().put_with("key", "value", &guarded)).get("key");
    assert_eq!(block_on(client.kv().commit(&nested)).unwrap_err().kind(), ErrorKind::InvalidArgument);

    let error = client.kv().get_with("key", &GetOptions::new().prefix(true).from_key(true)).wait().unwrap_err();
    assert_eq!(error.to_string(), "options: prefix() and from_key() exclude each other; use one of them");
    assert_eq!(client.kv().get("key").wait().unwrap().count, 0);
}

#[test]
fn each_operation_of_a_transaction_has_its_response() {
    let server = EtcdServer::start();
    let client = Client::new(Config::new().endpoints([server.endpoint()]).namespace("app/")).unwrap();
    client.kv().put_many([("a/1", "x"), ("a/2", "x"), ("b", "old")]).wait().unwrap();
    let txn = Txn::new()
        .when(Compare::value("a/", Relation::Equal, "x").prefix())
        .get_with("a/", &GetOptions::new().prefix(true).sort_descending(SortField::Key).limit(1))
        .put_with("b", "new", &PutOptions::new().prev_kv(true).ttl(Duration::from_secs(60)))
        .delete_with("a/", &DeleteOptions::new().prefix(true).prev_kv(true))
        .nested(&Txn::new().when(Compare::version("c", Relation::Greater, 0)));
    let response = client.kv().commit(&txn).wait().unwrap();
    let [OpResponse::Get(get), OpResponse::Put(put), OpResponse::Delete(delete), OpResponse::Txn(nested)] =
        &response.responses[..]
    else {
        panic!("{response:?}");
    };
    assert_eq!((get.kvs[0].key(), get.count, get.more), (&b"a/2"[..], 2, true));
    assert_eq!(put.prev_kv.as_ref().unwrap().value(), b"old");
    assert_eq!((delete.deleted, delete.prev_kvs.len()), (2, 2));
    assert!(response.succeeded && !nested.succeeded);
    assert!(client_of(&server).kv().get("app/b").wait().unwrap().kvs[0].lease().is_some());
}

#[test]
fn a_scan_is_a_stream_and_a_dropped_call_loses_no_page() {
    let server = EtcdServer::start();
    let client = client_of(&server);
    let keys: Vec<_> = (10..30).map(|number| format!("key/{number}").into_bytes()).collect();
    client.kv().put_many(keys.iter().map(|key| (key, ""))).wait().unwrap();
    let mut scan = client.kv().scan_in_pages("key/", &GetOptions::new().prefix(true), 3).unwrap();
    let mut found = Vec::new();
    while let Some(page) = block_on(poll_fn(|context| Pin::new(&mut scan).poll_next(context))) {
        found.extend(page.unwrap().kvs.iter().map(|kv| kv.key().to_vec()));
        let dropped = scan.next().start();
        // Gives that call the time to get its page.
        client.kv().get("other").wait().unwrap();
        drop(dropped);
    }
    assert_eq!(found, keys);
}

#[test]
fn the_pages_of_a_scan_end_after_an_error() {
    let server = EtcdServer::start();
    let scan = client_of(&server).kv().scan("key/", &GetOptions::new().prefix(true).revision(1000)).unwrap();
    let kinds: Vec<_> = scan.into_iter().take(2).map(|page| page.unwrap_err().kind()).collect();
    assert_eq!(kinds, [ErrorKind::Api]);
}
