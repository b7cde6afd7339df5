//! Gets, puts, deletes and compaction on a healthy server.

use etcd_test_harness::capi::kv::arguments::*;
use etcd_test_harness::capi::refusal_codes::*;
use etcd_test_harness::capi::status::*;
use etcd_test_harness::{Context, KeyValue, KvDelete, KvGet, KvPut};
use etcd_test_support::wait_for;

use crate::kv::store::{Store, at_revision, config, invalid, not_applied, puts, refused, v3_only, with_lease};

#[test]
fn kv_put_error() {
    let server = v3_only().extra_args(["--quota-backend-bytes=200000", "--max-request-bytes=50000"]).start();
    let client = config(&server).build();
    invalid(client.kv().put("", "1"), "key");
    refused(client.kv().put("a", [0; 50_100]), ETCD_API_REQUEST_TOO_LARGE);
    let full = wait_for("the quota is used up", || client.kv().put("a", [0; 49_900]).err());
    assert_eq!((full.status, full.api_code, full.outcome), (ETCD_ERR_API, ETCD_API_NO_SPACE, ETCD_MAYBE_APPLIED));
}

#[test]
fn kv_put_with_lease() {
    let store = Store::empty();
    let lease = store.oracle.grant();
    store.kv().put_with("a", "1", &with_lease(lease)).expect("a put");
    let response = store.kv().get("a").expect("a get");
    assert_eq!((response.value(), response.kv().lease), ("1", lease));
}

#[test]
fn kv_put_with_ignore_value() {
    let (store, options) = (Store::with(&["a"]), KvPut { ignore_value: true, ..KvPut::default() });
    refused(store.kv().put_with("missing", "", &options), ETCD_API_KEY_MISSING);
    refused(store.kv().put_with("a", "1", &options), ETCD_API_VALUE_PROVIDED);
    assert_eq!(store.kv().put_with("a", "", &options).expect("a put").revision, store.base + 2);
    assert_eq!(store.content(), "a=old");
}

#[test]
fn kv_put_with_ignore_lease() {
    let (store, options) = (Store::empty(), KvPut { ignore_lease: true, ..KvPut::default() });
    let lease = store.oracle.grant();
    refused(store.kv().put_with("a", "1", &options), ETCD_API_KEY_MISSING);
    store.kv().put_with("a", "1", &with_lease(lease)).expect("a put");
    refused(store.kv().put_with("a", "2", &KvPut { lease: Some(lease), ..options }), ETCD_API_LEASE_PROVIDED);
    store.kv().put_with("a", "2", &options).expect("a put");
    assert_eq!((store.content().as_str(), store.oracle.all()[0].lease), ("a=2", lease));
}

#[test]
fn kv_range() {
    let store = Store::with(&["b", "a", "a/1", "a", "a"]);
    let sorted = KvGet { sort: Some((ETCD_KV_KEY, false)), ..KvGet::from_key() };
    let response = store.kv().get_with("\0", &sorted).expect("a get");
    assert_eq!(response.keys(), ["a", "a/1", "b"]);
    let numbers = |kv: &KeyValue| (kv.version, kv.create_revision - store.base, kv.mod_revision - store.base);
    assert_eq!(response.kvs.iter().map(numbers).collect::<Vec<_>>(), [(3, 2, 5), (1, 3, 3), (1, 1, 1)]);
    assert_eq!(response.revision, store.base + 5);
}

#[test]
fn kv_get_err_conn_closed() {
    let store = Store::empty();
    store.kv().get("a").expect("a connection");
    store.client.close(30_000).expect("a close");
    not_applied(store.kv().get("a"), ETCD_ERR_CLOSED);
}

#[test]
fn kv_new_after_close() {
    let store = Store::empty();
    store.client.close(30_000).expect("a close");
    let kv = store.kv();
    for result in [kv.get("a"), kv.put("a", "1"), kv.delete("a"), kv.commit(&puts(1))] {
        not_applied(result, ETCD_ERR_CLOSED);
    }
    not_applied(kv.compact(1, false), ETCD_ERR_CLOSED);
}

#[test]
fn kv_delete_range() {
    let store = Store::with(&["a", "a/1", "b"]);
    assert_eq!(store.kv().delete_with("\0", &KvDelete::from_key()).expect("a delete").count, 3);
    assert_eq!(store.content(), "");
}

#[test]
fn kv_compact_error() {
    let store = Store::with(&["a", "a"]);
    store.kv().compact(store.base + 2, false).expect("a compaction");
    refused(store.kv().compact(store.base + 2, false), ETCD_API_COMPACTED);
    refused(store.kv().compact(store.base + 3, false), ETCD_API_FUTURE_REVISION);
}

#[test]
fn kv_compact() {
    for physical in [false, true] {
        let store = Store::with(&["a", "a", "a"]);
        store.kv().compact(store.base + 2, physical).expect("a compaction");
        refused(store.kv().get_with("a", &at_revision(store.base + 1)), ETCD_API_COMPACTED);
        assert_eq!(store.kv().get_with("a", &at_revision(store.base + 2)).expect("a get").kv().version, 2);
    }
}

#[test]
fn kv_get_stream_compacted_error() {
    let store = Store::with(&["a", "a"]);
    store.kv().compact(store.base + 2, false).expect("a compaction");
    let scan = store.kv().scan("a", &KvGet { revision: store.base + 1, ..KvGet::prefix() }, 10).expect("a scan");
    refused(scan.next_with(None), ETCD_API_COMPACTED);
}

#[test]
fn kv_get_keys_only_with_count_only() {
    let store = Store::with(&["a", "b", "b"]);
    let both = KvGet { keys_only: true, count_only: true, ..KvGet::from_key() };
    let response = store.kv().get_with("", &both).expect("a get");
    assert_eq!((response.count, response.kvs.len(), response.revision), (2, 0, store.base + 3));
}

#[test]
fn kv_get_cancel() {
    let (store, context) = (Store::with(&["a"]), Context::new());
    context.cancel();
    not_applied(store.client.kv_with(Some(&context)).get("a"), ETCD_ERR_CANCELED);
    not_applied(store.client.kv_with(Some(&context)).put("a", "new"), ETCD_ERR_CANCELED);
    assert_eq!(store.kv().get("a").expect("a get").value(), "old");
}

#[test]
fn kv_large_requests() {
    const LIMIT: usize = 6 << 20;
    let server = v3_only().extra_args([format!("--max-request-bytes={LIMIT}")]).start();
    let client = config(&server).build();
    // More than the 4 MiB that gRPC libraries accept by default.
    let value = vec![b'x'; 5 << 20];
    client.kv().put("a", &value).expect("a put");
    for len in [LIMIT, LIMIT + 5] {
        refused(client.kv().put("a", vec![0; len]), ETCD_API_REQUEST_TOO_LARGE);
    }
    assert!(client.kv().get("a").expect("a get").kv().value == value);
}

#[test]
fn convert() {
    let failure = refused(Store::empty().kv().put_with("a", "", &with_lease(7)), ETCD_API_LEASE_NOT_FOUND);
    assert_eq!((failure.grpc_code, failure.api_message.as_deref()), (5, Some("etcdserver: requested lease not found")));
}
