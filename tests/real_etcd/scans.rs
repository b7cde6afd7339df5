//! A scan gives what one get would give, page by page.

use etcd_test_harness::capi::refusal_codes::*;
use etcd_test_harness::capi::status::*;
use etcd_test_harness::{Client, Config, KeyValue, KvDelete, KvGet, KvResponse, Txn};
use etcd_test_support::EtcdServer;

use crate::space::server;

/// A namespace on the shared server.
fn config(name: &str) -> Config {
    Config::new(&[server().endpoint()]).patient().namespace(format!("scans/{name}/"))
}

/// Writes 100 keys with each revision, and returns these revisions.
fn fill(client: &Client, prefix: &str, keys: usize, value_len: usize) -> Vec<i64> {
    let value = "v".repeat(value_len);
    let commit = |first: usize| {
        let put = |txn: Txn, number| txn.put(format!("{prefix}{number}"), &value);
        client.kv().commit(&(first..keys.min(first + 100)).fold(Txn::new(), put)).expect("written").revision
    };
    (0..keys).step_by(100).map(commit).collect()
}

fn joined(pages: Vec<KvResponse>) -> Vec<KeyValue> {
    pages.into_iter().flat_map(|page| page.kvs).collect()
}

#[test]
fn every_option_gives_the_keys_of_a_get() {
    let client = config("options").build();
    let revisions = fill(&client, "k", 250, 3);
    for key in [&b"\0"[..], b"k1", b"k1\0", b"k1\0\0", b"k\xff", b"l", b"\xff\xff"] {
        client.kv().put(key, key).expect("written");
    }
    config("options0").build().kv().put("k", "outside the namespace").expect("written");
    let prefix = KvGet::prefix();
    let cases = [
        ("", prefix),
        ("k1", KvGet::default()),
        ("missing", KvGet::default()),
        ("missing", prefix),
        ("k8", KvGet::from_key()),
        ("k1", KvGet::until(b"k11")),
        ("k2", KvGet::until(b"k1")),
        ("k", KvGet { after_key: Some(b"k7"), ..prefix }),
        ("k", KvGet { after_key: Some(b"z"), ..prefix }),
        ("k", KvGet { limit: 45, ..prefix }),
        ("k2", KvGet { limit: i64::MAX, keys_only: true, serializable: true, ..prefix }),
        ("k1", KvGet { revision: revisions[0], ..prefix }),
        ("k", KvGet { mod_revisions: (revisions[2], 0), ..prefix }),
        ("k", KvGet { mod_revisions: (0, 1), ..prefix }),
        ("k", KvGet { create_revisions: (revisions[0], revisions[0]), limit: 20, ..prefix }),
    ];
    for (key, options) in cases {
        let whole = client.kv().get_with(key, &options).expect("a response");
        for page_len in [0, 1, 7, 40, i64::MAX] {
            let scan = client.kv().scan(key, &options, page_len).expect("a scan");
            let (pages, what) = (scan.pages(), format!("{key} {options:?} in pages of {page_len}"));
            for page in &pages {
                assert!(page_len == 0 || page.kvs.len() as i64 <= page_len, "{what}");
                assert!(options.revision == 0 || page.revision == options.revision, "{what}");
                assert_eq!(page.count, whole.count, "{what}");
            }
            assert_eq!(joined(pages), whole.kvs, "{what}");
            assert_eq!(scan.next_with(None), Ok(None), "the end stays");
        }
    }
}

#[test]
fn pages_after_the_first_are_full() {
    let client = config("full").build();
    fill(&client, "k", 200, 3);
    let pages = client.kv().scan("k", &KvGet::prefix(), 100).expect("a scan").pages();
    let lengths: Vec<_> = pages.iter().map(|page| (page.kvs.len(), page.more)).collect();
    assert_eq!(lengths, [(32, true), (100, true), (68, false)]);
}

#[test]
fn a_large_range_shows_one_revision_until_that_is_compacted() {
    let server = EtcdServer::start();
    let client = Config::new(&[server.endpoint()]).patient().namespace("n").build();
    let (kv, prefix) = (client.kv(), KvGet::prefix());
    fill(&client, "k", 15_000, 1);
    let before = kv.get_with("k", &prefix).expect("a response");
    let [scan, slow] = [500, 1].map(|page_len| kv.scan("k", &prefix, page_len).expect("a scan"));
    let mut pages = vec![scan.page()];
    slow.page();

    kv.delete_with("k5", &KvDelete::prefix()).expect("deleted");
    let revision = kv.put("k7-new", "v").expect("written").revision;
    pages.extend(scan.pages());
    assert!(pages.iter().all(|page| (page.revision, page.count) == (before.revision, 15_000)));
    assert!(joined(pages) == before.kvs);

    kv.compact(revision, false).expect("compacted");
    for _ in 0..2 {
        let failure = slow.next_with(None).expect_err("its revision is gone");
        assert_eq!((failure.status, failure.api_code), (ETCD_ERR_API, ETCD_API_COMPACTED));
    }
    let early = kv.scan("k", &KvGet { revision: revision + 1, ..prefix }, 0).expect("a scan");
    assert_eq!(early.next_with(None).expect_err("not reached").api_code, ETCD_API_FUTURE_REVISION);
}

#[test]
fn pages_shrink_for_large_values_and_grow_after_them() {
    let client = config("sizes").build();
    for (prefix, keys, value_len) in [("a", 300, 1), ("b", 10, 40_000), ("c", 1000, 1)] {
        fill(&client, prefix, keys, value_len);
    }
    let scan = |limit| config("sizes").max_response_bytes(limit).build().kv().scan("", &KvGet::prefix(), 1000);
    let pages = scan(50_000).expect("a scan").pages();
    assert!(pages.len() < 50, "{} pages", pages.len());
    assert!(joined(pages) == client.kv().get_with("", &KvGet::prefix()).expect("a response").kvs);

    let stuck = scan(1000).expect("a scan");
    assert_eq!(joined(std::iter::from_fn(|| stuck.next_with(None).ok()?).collect()).len(), 300);
    assert_eq!(stuck.next_with(None).expect_err("one value is over the limit").status, ETCD_ERR_TOO_LARGE);
}
