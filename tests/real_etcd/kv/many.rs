//! One call reads or writes any number of keys.

use etcd_test_harness::capi::refusal_codes::*;
use etcd_test_harness::capi::status::*;
use etcd_test_harness::{Client, KvGet, KvPut};

use crate::kv::auth;
use crate::kv::store::{Store, at_revision, config, invalid, not_applied, refused, v3_only, with_lease, with_ttl_ms};

fn keys(count: usize) -> Vec<String> {
    (0..count).map(|number| format!("/own/{number}")).collect()
}

fn values_of(client: &Client, keys: &[impl AsRef<[u8]>], options: &KvGet<'_>) -> Vec<Option<Vec<u8>>> {
    let (_, found) = client.kv().get_many(keys, options).expect("all gets");
    assert!(found.iter().zip(keys).all(|(entry, key)| entry.as_ref().is_none_or(|entry| entry.key == key.as_ref())));
    found.into_iter().map(|entry| entry.map(|entry| entry.value)).collect()
}

fn assert_round_trip(client: &Client, count: usize, value_len: usize) {
    let (keys, values) = (keys(count), (0..count).map(|number| vec![number as u8; value_len]).collect::<Vec<_>>());
    client.kv().put_many(&keys, &values, &KvPut::default()).expect("all puts");
    assert!(values_of(client, &keys, &KvGet::default()).into_iter().eq(values.into_iter().map(Some)));
}

#[test]
fn each_key_has_its_entry_in_order_and_a_later_value_wins() {
    let store = Store::empty();
    let client = store.in_namespace("n/");
    let last = client.kv().put_many(&["b", "a\0", "b"], &["1", "", "3"], &KvPut::default()).expect("all puts").revision;
    assert_eq!((store.content().as_str(), last), ("n/a\\x00= n/b=3", store.base + 2));
    let value = |text: &str| Some(text.as_bytes().to_vec());
    let asked = ["b", "none", "a\0", "b"];
    assert_eq!(values_of(&client, &asked, &KvGet::default()), [value("3"), None, value(""), value("3")]);
    assert_eq!(values_of(&client, &asked, &at_revision(last - 1))[0], value("1"));
    assert_eq!(
        values_of(&client, &asked, &KvGet { keys_only: true, serializable: true, ..KvGet::default() })[0],
        value("")
    );
    client.kv().compact(last, false).expect("a compaction");
    refused(client.kv().get_many(&asked, &at_revision(last - 1)), ETCD_API_COMPACTED);
}

/// It counts no revisions, because the time that a user's puts on a lease take decides how many share a request.
#[test]
fn every_key_gets_the_lease() {
    let store = Store::empty();
    let lease = store.oracle.grant();
    store.kv().put_many(&["a", "b", "c"], &["1", "2", "3"], &with_lease(lease)).expect("all puts");
    assert_eq!(store.oracle.all().iter().map(|kv| kv.lease).collect::<Vec<_>>(), [lease; 3]);
}

#[test]
fn the_keys_share_requests_within_the_limits() {
    let store = Store::empty();
    let before = store.server.count_of_calls("Txn");
    assert_round_trip(&store.client, 1280, 10);
    assert_eq!(store.server.count_of_calls("Txn") - before, 1 + 2 * 10 + 1, "the first read is a small one");
    assert_round_trip(&store.client, 130, 100_000);
    assert_round_trip(&store.client, 3, 1_500_000);
    assert_round_trip(&config(&store.server).max_response_bytes(3000).build(), 300, 1000);
    assert_round_trip(&config(&store.server).receipts("r/").build(), 300, 10);
    let strict = config(&store.server).max_response_bytes(50).build();
    not_applied(strict.kv().get_many(&keys(300), &KvGet::default()), ETCD_ERR_TOO_LARGE);
}

#[test]
fn lowered_limits_are_found() {
    for (flag, most_requests) in
        [("--max-txn-ops=10", 150), ("--max-txn-ops=1", 1030), ("--max-request-bytes=5000", 150)]
    {
        let server = v3_only().extra_args([flag]).start();
        assert_round_trip(&config(&server).build(), 500, 200);
        let requests: u64 = ["Txn", "Put", "Range"].map(|method| server.count_of_calls(method)).iter().sum();
        assert!(requests < most_requests, "{flag}: {requests}");
    }
}

#[test]
fn an_error_tells_how_far_the_keys_were_written() {
    let (server, root) = auth::start();
    let (bob, mut keys) = (config(&server).credentials("bob", auth::PASSWORD).build(), keys(400));
    keys[200] = "/denied".to_owned();
    let failure = bob.kv().put_many(&keys, &keys, &KvPut::default()).expect_err("denied");
    assert_eq!(
        (failure.api_code, failure.outcome, failure.written),
        (ETCD_API_PERMISSION_DENIED, ETCD_MAYBE_APPLIED, (200, 0))
    );
    assert!(
        failure.message.contains("'/denied'") && failure.message.contains("the first 200 were written"),
        "{failure:?}"
    );
    assert!(
        values_of(&root, &keys, &KvGet::default())
            .iter()
            .enumerate()
            .all(|(number, value)| value.is_some() == (number < 200))
    );
    assert!(
        refused(bob.kv().get_many(&keys, &KvGet::default()), ETCD_API_PERMISSION_DENIED).message.contains("'/denied'")
    );
}

#[test]
fn a_lock_fences_every_request() {
    let store = Store::empty();
    for client in [config(&store.server).build(), config(&store.server).receipts("r/").build()] {
        let (lock, keys) = (client.lock(None, "job", "", 60_000).expect("the lock"), keys(300));
        let put = |value| client.kv().put_many_fenced(&keys, &[value; 300], &KvPut::default(), Some(&lock));
        put("held").expect("all puts");
        store.kv().delete(lock.key()).expect("a delete");
        let failure = put("lost").expect_err("fenced");
        assert_eq!((failure.status, failure.outcome, failure.written), (ETCD_ERR_LEASE_LOST, ETCD_NOT_APPLIED, (0, 0)));
        assert!(values_of(&client, &keys, &KvGet::default()).iter().all(|value| value.as_deref() == Some(b"held")));
    }
}

#[test]
fn an_empty_list_needs_no_server_and_bad_arguments_send_nothing() {
    let (store, none) = (Store::empty(), [""; 0]);
    assert_eq!(store.kv().get_many(&none, &KvGet::default()).expect("nothing"), (0, vec![]));
    assert_eq!(store.kv().put_many(&none, &none, &KvPut::default()).expect("nothing").revision, 0);
    invalid(store.kv().put_many(&["a", ""], &["", ""], &KvPut::default()), "index 1");
    invalid(store.kv().put_many(&["a"], &[""], &with_ttl_ms(1000)), "_set_ttl_ms");
    invalid(store.kv().get_many(&["a"], &KvGet::prefix()), "_set_prefix");
    assert_eq!((store.content().as_str(), store.client.metric("calls_total")), ("", 0.0));
}
