//! A request over one of etcd's limits is refused with the limit and its flag, and harms nothing else.

use std::thread;

use etcd_client::kv::{Compare, Kv, Relation, Txn};
use etcd_client::{ApiCode, Client, ErrorKind, Outcome};
use etcd_test_clients::ValueText;

use crate::kv::store::{Store, assert_names, client_of, config, if_revision, puts, refused, v3_only, with_ttl_ms};

const MAX_REQUEST_BYTES: usize = 3 << 19;
const MAX_TXN_OPS: usize = 128;

/// Runs `work` while other threads write through the same client. Each of their puts succeeds, and nothing else is written.
fn beside_other_calls(work: impl FnOnce(Kv<'_>) + Send) {
    let store = Store::with(&["a"]);
    let kv = store.kv();
    let puts: i64 = thread::scope(|scope| {
        let worker = scope.spawn(move || work(kv));
        let write = || {
            let mut puts = 0;
            while puts == 0 || !worker.is_finished() {
                let future = kv.put("other", "").start();
                kv.put("other", "").wait().and(future.wait()).expect("the calls of another thread");
                puts += 2;
            }
            puts
        };
        thread::scope(|scope| {
            [(); 3].map(|()| scope.spawn(write)).map(|writer| writer.join().expect("no panic")).iter().sum()
        })
    });
    assert_eq!((store.content().as_str(), store.oracle.revision()), ("a=old other=", store.base + 1 + puts));
}

fn assert_too_large(len: usize, limit: &str) {
    beside_other_calls(|kv| {
        let large = vec![b'x'; len];
        let txn = Txn::new().delete("a").put("b", &large[..len / 2]).put("c", &large[len / 2..]);
        let future = kv.put("a", &large).start();
        for result in [
            kv.put("a", &large).wait().map(drop),
            kv.delete(&large).wait().map(drop),
            kv.commit(&txn).wait().map(drop),
            future.wait().map(drop),
        ] {
            let failure = refused(result, ApiCode::REQUEST_TOO_LARGE);
            assert!(failure.to_string().len() < 2000, "the message repeats the request");
            assert_names(&failure, &["--max-request-bytes", limit]);
        }
    });
}

#[test]
fn a_request_just_over_the_size_limit_is_refused() {
    assert_too_large(MAX_REQUEST_BYTES + 1, "1.5 MiB");
}

// gRPC refuses this one while the client is still sending it.
#[test]
fn a_request_far_over_the_size_limit_is_refused() {
    assert_too_large(16 * MAX_REQUEST_BYTES, &MAX_REQUEST_BYTES.to_string());
}

#[test]
fn too_many_operations_or_comparisons_are_refused() {
    beside_other_calls(|kv| {
        let comparisons =
            (0..=MAX_TXN_OPS).fold(Txn::new(), |txn, _| txn.when(Compare::value("a", Relation::Equal, "old")));
        for txn in [puts(MAX_TXN_OPS + 1), puts(5000), comparisons.delete("a"), Txn::new().nested(&puts(MAX_TXN_OPS))] {
            assert_names(&refused(kv.commit(&txn).wait(), ApiCode::TOO_MANY_OPS), &["--max-txn-ops", "128"]);
        }
    });
}

#[test]
fn requests_just_within_the_limits_succeed() {
    let store = Store::empty();
    let value: Vec<u8> = (0..=250).cycle().take(MAX_REQUEST_BYTES - 100).collect();
    store.kv().put("a", &value).wait().expect("a put");
    assert!(store.kv().get("a").wait().expect("a get").kvs[0].value() == value);
    assert_eq!(store.kv().commit(&puts(MAX_TXN_OPS)).wait().expect("a commit").responses.len(), MAX_TXN_OPS);
}

#[test]
fn the_limits_are_those_of_the_server() {
    let server = v3_only().extra_args(["--max-txn-ops=1000", "--max-request-bytes=100000"]).start();
    let client = client_of(&server);
    client.kv().commit(&puts(1000)).wait().expect("a commit");
    assert_names(&refused(client.kv().put("a", vec![0; 1 << 20]).wait(), ApiCode::REQUEST_TOO_LARGE), &["100000"]);
}

#[test]
fn a_write_whose_response_is_too_large_is_not_reported_as_not_applied() {
    let store = Store::empty();
    store.oracle.put("a", [0; 20_000]);
    let client = Client::new(config(&store.server).set("max_response_bytes", "10000")).expect("a client");
    assert_eq!(client.kv().get("a").wait().expect_err("too large").kind(), ErrorKind::TooLarge);
    let swap = client.kv().put_with("a", "1", &if_revision(0)).wait().expect_err("a conflict");
    assert_ne!(swap.outcome(), Outcome::Applied, "{swap:?}");
    let put = client.kv().put_with("a", "2", &with_ttl_ms(100_000).prev_kv(true)).wait().expect_err("too large");
    assert!(put.kind() == ErrorKind::TooLarge && put.outcome() != Outcome::NotApplied, "{put:?}");
    assert_eq!(client.kv().get("a").wait().expect("a get").value_text(), "2");
}
