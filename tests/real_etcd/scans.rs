//! A scan gives what one get would give, page by page.

use etcd_client::kv::{DeleteOptions, GetOptions, GetResponse, Scan, Txn};
use etcd_client::{ApiCode, Client, Config, ErrorKind};
use etcd_test_clients::PATIENT;
use etcd_test_support::EtcdServer;
use etcd_test_support::oracle::Stored;

use crate::space::{plain_kvs, server};

/// A namespace on the shared server.
fn config(name: &str) -> Config {
    etcd_test_clients::config(&[server().endpoint()]).request_timeout(PATIENT).namespace(format!("scans/{name}/"))
}

/// Writes 100 keys with each revision, and returns these revisions.
fn fill(client: &Client, prefix: &str, keys: usize, value_len: usize) -> Vec<i64> {
    let value = "v".repeat(value_len);
    let commit = |first: usize| {
        let put = |txn: Txn, number| txn.put(format!("{prefix}{number}"), &value);
        let txn = (first..keys.min(first + 100)).fold(Txn::new(), put);
        client.kv().commit(&txn).wait().expect("written").header.revision
    };
    (0..keys).step_by(100).map(commit).collect()
}

/// Reads all remaining pages.
fn pages_of(scan: &mut Scan) -> Vec<GetResponse> {
    std::iter::from_fn(|| scan.next().wait().expect("no error")).collect()
}

fn joined(pages: &[GetResponse]) -> Vec<Stored> {
    assert!(pages.iter().all(|page| !page.kvs.is_empty()), "no page is empty");
    plain_kvs(pages.iter().flat_map(|page| &page.kvs))
}

#[test]
fn every_option_gives_the_keys_of_a_get() {
    let client = Client::new(config("options")).expect("a client");
    let revisions = fill(&client, "k", 250, 3);
    for key in [&b"\0"[..], b"k1", b"k1\0", b"k1\0\0", b"k\xff", b"l", b"\xff\xff"] {
        client.kv().put(key, key).wait().expect("written");
    }
    Client::new(config("options0")).expect("a client").kv().put("k", "outside the namespace").wait().expect("written");
    let prefix = || GetOptions::new().prefix(true);
    let cases = [
        ("", prefix()),
        ("k1", GetOptions::new()),
        ("missing", GetOptions::new()),
        ("missing", prefix()),
        ("k8", GetOptions::new().from_key(true)),
        ("k1", GetOptions::new().range_end(b"k11")),
        ("k2", GetOptions::new().range_end(b"k1")),
        ("k", prefix().after_key(b"k7")),
        ("k", prefix().after_key(b"z")),
        ("k", prefix().limit(45)),
        ("k2", prefix().limit(usize::MAX).keys_only(true).serializable(true)),
        ("k", prefix().mod_revisions(revisions[2], 0)),
        ("k", prefix().mod_revisions(0, 1)),
        ("k", prefix().create_revisions(revisions[0], revisions[0]).limit(20)),
    ];
    let assert_like_a_get = |key: &str, options: &GetOptions, revision: Option<i64>| {
        let whole = client.kv().get_with(key, options).wait().expect("a response");
        for page_len in [0, 1, 7, 40, usize::MAX] {
            let mut scan = client.kv().scan_in_pages(key, options, page_len).expect("a scan");
            let pages = pages_of(&mut scan);
            let what = format!("{key} {options:?} in pages of {page_len}");
            for page in &pages {
                assert!(page_len == 0 || page.kvs.len() <= page_len, "{what}");
                assert!(revision.is_none_or(|revision| page.header.revision == revision), "{what}");
                assert_eq!(page.count, whole.count, "{what}");
            }
            assert_eq!(joined(&pages), plain_kvs(&whole.kvs), "{what}");
            assert!(scan.next().wait().expect("no error").is_none(), "the end stays");
        }
    };
    for (key, options) in cases {
        assert_like_a_get(key, &options, None);
    }
    assert_like_a_get("k1", &prefix().revision(revisions[0]), Some(revisions[0]));
}

#[test]
fn pages_after_the_first_are_full() {
    let client = Client::new(config("full")).expect("a client");
    fill(&client, "k", 200, 3);
    let mut scan = client.kv().scan_in_pages("k", &GetOptions::new().prefix(true), 100).expect("a scan");
    let pages = pages_of(&mut scan);
    let lengths: Vec<_> = pages.iter().map(|page| (page.kvs.len(), page.more)).collect();
    assert_eq!(lengths, [(32, true), (100, true), (68, false)]);
}

#[test]
fn a_large_range_shows_one_revision_until_that_is_compacted() {
    let server = EtcdServer::start();
    let client = Client::new(etcd_test_clients::config(&[server.endpoint()]).request_timeout(PATIENT).namespace("n"))
        .expect("a client");
    let (kv, prefix) = (client.kv(), GetOptions::new().prefix(true));
    fill(&client, "k", 15_000, 1);
    let before = kv.get_with("k", &prefix).wait().expect("a response");
    let [mut scan, mut slow] = [500, 1].map(|page_len| kv.scan_in_pages("k", &prefix, page_len).expect("a scan"));
    let mut pages = vec![scan.next().wait().expect("no error").expect("a page")];
    slow.next().wait().expect("no error").expect("a page");

    kv.delete_with("k5", &DeleteOptions::new().prefix(true)).wait().expect("deleted");
    let revision = kv.put("k7-new", "v").wait().expect("written").header.revision;
    pages.extend(pages_of(&mut scan));
    assert!(pages.iter().all(|page| (page.header.revision, page.count) == (before.header.revision, 15_000)));
    assert!(joined(&pages) == plain_kvs(&before.kvs));

    kv.compact(revision).wait().expect("compacted");
    for _ in 0..2 {
        let failure = slow.next().wait().expect_err("its revision is gone");
        assert_eq!((failure.kind(), failure.api_code()), (ErrorKind::Api, Some(ApiCode::COMPACTED)));
    }
    let mut early = kv.scan("k", &prefix.revision(revision + 1)).expect("a scan");
    assert_eq!(early.next().wait().expect_err("not reached").api_code(), Some(ApiCode::FUTURE_REVISION));
}

#[test]
fn pages_shrink_for_large_values_and_grow_after_them() {
    let client = Client::new(config("sizes")).expect("a client");
    for (prefix, keys, value_len) in [("a", 300, 1), ("b", 10, 40_000), ("c", 1000, 1)] {
        fill(&client, prefix, keys, value_len);
    }
    let everything = GetOptions::new().prefix(true);
    let scan = |limit: &str| {
        let limited = Client::new(config("sizes").set("max_response_bytes", limit)).expect("a client");
        limited.kv().scan_in_pages("", &everything, 1000).expect("a scan")
    };
    let pages = pages_of(&mut scan("50000"));
    assert!(pages.len() < 50, "{} pages", pages.len());
    assert!(joined(&pages) == plain_kvs(&client.kv().get_with("", &everything).wait().expect("a response").kvs));

    let mut stuck = scan("1000");
    let pages: Vec<_> = std::iter::from_fn(|| stuck.next().wait().ok()?).collect();
    assert_eq!(joined(&pages).len(), 300);
    assert_eq!(stuck.next().wait().expect_err("one value is over the limit").kind(), ErrorKind::TooLarge);
}
