//! One call reads or writes any number of keys.

use std::iter::zip;

use etcd_client::kv::{GetOptions, PutOptions};
use etcd_client::{ApiCode, Client, ErrorKind, Outcome};
use etcd_test_clients::metric;

use crate::kv::auth;
use crate::kv::store::{
    Store, assert_names, at_revision, client_as, client_of, config, invalid, not_applied, refused, v3_only, with_lease,
    with_ttl_ms,
};

fn keys(count: usize) -> Vec<String> {
    (0..count).map(|number| format!("/own/{number}")).collect()
}

fn values_of(client: &Client, keys: &[impl AsRef<[u8]>], options: &GetOptions) -> Vec<Option<Vec<u8>>> {
    let found = client.kv().get_many_with(keys, options).wait().expect("all gets").kvs;
    assert!(found.iter().zip(keys).all(|(entry, key)| entry.as_ref().is_none_or(|entry| entry.key() == key.as_ref())));
    found.into_iter().map(|entry| entry.map(|entry| entry.value().to_vec())).collect()
}

fn assert_round_trip(client: &Client, count: usize, value_len: usize) {
    let (keys, values) = (keys(count), (0..count).map(|number| vec![number as u8; value_len]).collect::<Vec<_>>());
    client.kv().put_many(zip(&keys, &values)).wait().expect("all puts");
    assert!(values_of(client, &keys, &GetOptions::new()).into_iter().eq(values.into_iter().map(Some)));
}

#[test]
fn each_key_has_its_entry_in_order_and_a_later_value_wins() {
    let store = Store::empty();
    let client = store.in_namespace("n/");
    let last = client.kv().put_many([("b", "1"), ("a\0", ""), ("b", "3")]).wait().expect("all puts").revision;
    assert_eq!((store.content().as_str(), last), ("n/a\\x00= n/b=3", store.base + 2));
    let value = |text: &str| Some(text.as_bytes().to_vec());
    let asked = ["b", "none", "a\0", "b"];
    assert_eq!(values_of(&client, &asked, &GetOptions::new()), [value("3"), None, value(""), value("3")]);
    assert_eq!(values_of(&client, &asked, &at_revision(last - 1))[0], value("1"));
    assert_eq!(values_of(&client, &asked, &GetOptions::new().keys_only(true).serializable(true))[0], value(""));
    client.kv().compact(last).wait().expect("a compaction");
    refused(client.kv().get_many_with(asked, &at_revision(last - 1)).wait(), ApiCode::COMPACTED);
}

/// It counts no revisions, because the time that a user's puts on a lease take decides how many share a request.
#[test]
fn every_key_gets_the_lease() {
    let store = Store::empty();
    let lease = store.oracle.grant();
    store.kv().put_many_with([("a", "1"), ("b", "2"), ("c", "3")], &with_lease(lease)).wait().expect("all puts");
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
    assert_round_trip(
        &Client::new(config(&store.server).set("max_response_bytes", "3000")).expect("a client"),
        300,
        1000,
    );
    assert_round_trip(&Client::new(config(&store.server).set("receipts", "r/")).expect("a client"), 300, 10);
    let strict = Client::new(config(&store.server).set("max_response_bytes", "50")).expect("a client");
    not_applied(strict.kv().get_many(keys(300)).wait(), ErrorKind::TooLarge);
}

#[test]
fn lowered_limits_are_found() {
    for (flag, most_requests) in
        [("--max-txn-ops=10", 150), ("--max-txn-ops=1", 1030), ("--max-request-bytes=5000", 150)]
    {
        let server = v3_only().extra_args([flag]).start();
        assert_round_trip(&client_of(&server), 500, 200);
        let requests: u64 = ["Txn", "Put", "Range"].map(|method| server.count_of_calls(method)).iter().sum();
        assert!(requests < most_requests, "{flag}: {requests}");
    }
}

#[test]
fn an_error_tells_how_far_the_keys_were_written() {
    let (server, root) = auth::start();
    let (bob, mut keys) = (client_as(&server, "bob", auth::PASSWORD), keys(400));
    keys[200] = "/denied".to_owned();
    let failure = bob.kv().put_many(zip(&keys, &keys)).wait().expect_err("denied");
    assert_eq!((failure.api_code(), failure.outcome()), (Some(ApiCode::PERMISSION_DENIED), Outcome::MaybeApplied));
    assert_eq!((failure.written_count(), failure.maybe_written_count()), (200, 0));
    assert_names(&failure, &["'/denied'", "the first 200 were written"]);
    let values = values_of(&root, &keys, &GetOptions::new());
    assert!(values.iter().enumerate().all(|(number, value)| value.is_some() == (number < 200)));
    assert_names(&refused(bob.kv().get_many(&keys).wait(), ApiCode::PERMISSION_DENIED), &["'/denied'"]);
}

#[test]
fn a_lock_fences_every_request() {
    let store = Store::empty();
    for client in
        [client_of(&store.server), Client::new(config(&store.server).set("receipts", "r/")).expect("a client")]
    {
        let (lock, keys) = (client.lock("job").wait().expect("the lock"), keys(300));
        let put = |value| {
            let pairs = keys.iter().map(|key| (key, value));
            client.kv().put_many_with(pairs, &PutOptions::new().lock(&lock)).wait()
        };
        put("held").expect("all puts");
        store.kv().delete(lock.key()).wait().expect("a delete");
        let failure = not_applied(put("lost"), ErrorKind::LeaseLost);
        assert_eq!((failure.written_count(), failure.maybe_written_count()), (0, 0));
        assert!(values_of(&client, &keys, &GetOptions::new()).iter().all(|value| value.as_deref() == Some(b"held")));
    }
}

#[test]
fn an_empty_list_needs_no_server_and_bad_arguments_send_nothing() {
    let (store, none) = (Store::empty(), [""; 0]);
    let nothing = store.kv().get_many(none).wait().expect("nothing");
    assert_eq!((nothing.header.revision, nothing.kvs.len()), (0, 0));
    assert_eq!(store.kv().put_many(zip(none, none)).wait().expect("nothing").revision, 0);
    invalid(store.kv().put_many([("a", ""), ("", "")]).wait(), "index 1");
    invalid(store.kv().put_many_with([("a", "")], &with_ttl_ms(1000)).wait(), "ttl()");
    invalid(store.kv().get_many_with(["a"], &GetOptions::new().prefix(true)).wait(), "prefix()");
    assert_eq!((store.content().as_str(), metric(&store.client, "calls_total")), ("", 0.0));
}
