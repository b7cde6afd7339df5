//! Gets, puts, deletes and compaction on a healthy server.

use std::time::Duration;

use etcd_client::kv::{DeleteOptions, GetOptions, KeyValue, PutOptions, SortField};
use etcd_client::{ApiCode, Context, ErrorKind, Outcome};
use etcd_test_clients::{KeysText, ValueText};
use etcd_test_support::wait_for;

use crate::kv::store::{Store, at_revision, client_of, invalid, not_applied, puts, refused, v3_only, with_lease};

#[test]
fn kv_put_error() {
    let server = v3_only().extra_args(["--quota-backend-bytes=200000", "--max-request-bytes=50000"]).start();
    let client = client_of(&server);
    invalid(client.kv().put("", "1").wait(), "key");
    refused(client.kv().put("a", [0; 50_100]).wait(), ApiCode::REQUEST_TOO_LARGE);
    let full = wait_for("the quota is used up", || client.kv().put("a", [0; 49_900]).wait().err());
    assert_eq!(
        (full.kind(), full.api_code(), full.outcome()),
        (ErrorKind::Api, Some(ApiCode::NO_SPACE), Outcome::MaybeApplied)
    );
}

#[test]
fn kv_put_with_lease() {
    let store = Store::empty();
    let lease = store.oracle.grant();
    store.kv().put_with("a", "1", &with_lease(lease)).wait().expect("a put");
    let response = store.kv().get("a").wait().expect("a get");
    assert_eq!((response.value_text(), response.kvs[0].lease()), ("1", Some(lease)));
}

#[test]
fn kv_put_with_ignore_value() {
    let (store, options) = (Store::with(&["a"]), PutOptions::new().ignore_value(true));
    refused(store.kv().put_with("missing", "", &options).wait(), ApiCode::KEY_MISSING);
    refused(store.kv().put_with("a", "1", &options).wait(), ApiCode::VALUE_PROVIDED);
    assert_eq!(store.kv().put_with("a", "", &options).wait().expect("a put").header.revision, store.base + 2);
    assert_eq!(store.content(), "a=old");
}

#[test]
fn kv_put_with_ignore_lease() {
    let (store, options) = (Store::empty(), PutOptions::new().ignore_lease(true));
    let lease = store.oracle.grant();
    refused(store.kv().put_with("a", "1", &options).wait(), ApiCode::KEY_MISSING);
    store.kv().put_with("a", "1", &with_lease(lease)).wait().expect("a put");
    refused(store.kv().put_with("a", "2", &options.clone().lease(lease)).wait(), ApiCode::LEASE_PROVIDED);
    store.kv().put_with("a", "2", &options).wait().expect("a put");
    assert_eq!((store.content().as_str(), store.oracle.all()[0].lease), ("a=2", lease));
}

#[test]
fn kv_range() {
    let store = Store::with(&["b", "a", "a/1", "a", "a"]);
    let sorted = GetOptions::new().from_key(true).sort(SortField::Key);
    let response = store.kv().get_with("\0", &sorted).wait().expect("a get");
    assert_eq!(response.kvs.keys_text(), ["a", "a/1", "b"]);
    let numbers = |kv: &KeyValue| (kv.version(), kv.create_revision() - store.base, kv.mod_revision() - store.base);
    assert_eq!(response.kvs.iter().map(numbers).collect::<Vec<_>>(), [(3, 2, 5), (1, 3, 3), (1, 1, 1)]);
    assert_eq!(response.header.revision, store.base + 5);
}

#[test]
fn kv_get_err_conn_closed() {
    let store = Store::empty();
    store.kv().get("a").wait().expect("a connection");
    store.client.close(Duration::from_secs(30)).expect("a close");
    not_applied(store.kv().get("a").wait(), ErrorKind::Closed);
}

#[test]
fn kv_new_after_close() {
    let store = Store::empty();
    store.client.close(Duration::from_secs(30)).expect("a close");
    let kv = store.kv();
    not_applied(kv.get("a").wait(), ErrorKind::Closed);
    not_applied(kv.put("a", "1").wait(), ErrorKind::Closed);
    not_applied(kv.delete("a").wait(), ErrorKind::Closed);
    not_applied(kv.commit(&puts(1)).wait(), ErrorKind::Closed);
    not_applied(kv.compact(1).wait(), ErrorKind::Closed);
}

#[test]
fn kv_delete_range() {
    let store = Store::with(&["a", "a/1", "b"]);
    assert_eq!(store.kv().delete_with("\0", &DeleteOptions::new().from_key(true)).wait().expect("a delete").deleted, 3);
    assert_eq!(store.content(), "");
}

#[test]
fn kv_compact_error() {
    let store = Store::with(&["a", "a"]);
    store.kv().compact(store.base + 2).wait().expect("a compaction");
    refused(store.kv().compact(store.base + 2).wait(), ApiCode::COMPACTED);
    refused(store.kv().compact(store.base + 3).wait(), ApiCode::FUTURE_REVISION);
}

#[test]
fn kv_compact() {
    for physical in [false, true] {
        let store = Store::with(&["a", "a", "a"]);
        let kv = store.kv();
        let compaction = if physical { kv.compact_physically(store.base + 2) } else { kv.compact(store.base + 2) };
        compaction.wait().expect("a compaction");
        refused(store.kv().get_with("a", &at_revision(store.base + 1)).wait(), ApiCode::COMPACTED);
        assert_eq!(store.kv().get_with("a", &at_revision(store.base + 2)).wait().expect("a get").kvs[0].version(), 2);
    }
}

#[test]
fn kv_get_stream_compacted_error() {
    let store = Store::with(&["a", "a"]);
    store.kv().compact(store.base + 2).wait().expect("a compaction");
    let mut scan =
        store.kv().scan_in_pages("a", &GetOptions::new().prefix(true).revision(store.base + 1), 10).expect("a scan");
    refused(scan.next().wait(), ApiCode::COMPACTED);
}

#[test]
fn kv_get_keys_only_with_count_only() {
    let store = Store::with(&["a", "b", "b"]);
    let both = GetOptions::new().from_key(true).keys_only(true).count_only(true);
    let response = store.kv().get_with("", &both).wait().expect("a get");
    assert_eq!((response.count, response.kvs.len(), response.header.revision), (2, 0, store.base + 3));
}

#[test]
fn kv_get_cancel() {
    let (store, context) = (Store::with(&["a"]), Context::new());
    context.cancel();
    not_applied(store.client.kv().get("a").context(&context).wait(), ErrorKind::Canceled);
    not_applied(store.client.kv().put("a", "new").context(&context).wait(), ErrorKind::Canceled);
    assert_eq!(store.kv().get("a").wait().expect("a get").value_text(), "old");
}

#[test]
fn kv_large_requests() {
    const LIMIT: usize = 6 << 20;
    let server = v3_only().extra_args([format!("--max-request-bytes={LIMIT}")]).start();
    let client = client_of(&server);
    // More than the 4 MiB that gRPC libraries accept by default.
    let value = vec![b'x'; 5 << 20];
    client.kv().put("a", &value).wait().expect("a put");
    for len in [LIMIT, LIMIT + 5] {
        refused(client.kv().put("a", vec![0; len]).wait(), ApiCode::REQUEST_TOO_LARGE);
    }
    assert!(client.kv().get("a").wait().expect("a get").kvs[0].value() == value);
}

#[test]
fn convert() {
    let failure = refused(Store::empty().kv().put_with("a", "", &with_lease(7)).wait(), ApiCode::LEASE_NOT_FOUND);
    assert_eq!((failure.grpc_code(), failure.api_message()), (Some(5), Some("etcdserver: requested lease not found")));
}
