//! What a get accepts and shows.

use std::sync::atomic::{AtomicBool, Ordering};
use std::thread;

use etcd_client::Client;
use etcd_client::kv::{GetOptions, Txn};
use etcd_test_clients::KeysText;

use super::{keys, loaded, reach};
use crate::kv::store::{Store, at_revision, config, invalid};

#[test]
fn keys_and_ranges_must_be_below_the_prefix() {
    let store = Store::with(&["m", "m/", "m/a", "m0"]);
    let mirror = loaded(&store.client, "m/");
    for (key, options) in [
        ("m", GetOptions::new()),
        ("m0", GetOptions::new()),
        ("m", GetOptions::new().prefix(true)),
        ("", GetOptions::new().prefix(true)),
        ("m/", GetOptions::new().from_key(true)),
        ("m/", GetOptions::new().range_end(b"m0\0")),
        ("m", GetOptions::new().range_end(b"m/b")),
    ] {
        invalid(mirror.get_with(key, &options), "prefix of the mirror");
    }
    assert_eq!(
        mirror.get_with("m/", &GetOptions::new().range_end(b"m0")).expect("the whole prefix").kvs.keys_text(),
        ["m/", "m/a"]
    );
    invalid(mirror.get(""), "is empty");
    invalid(mirror.get_with("m/a", &at_revision(store.base)), "revision()");
}

#[test]
fn a_prefix_without_an_end_covers_open_ranges() {
    let store = Store::with(&[&b"\0"[..], b"n/a", b"z", b"\xff\xff"]);
    let from = |client, prefix: &[u8]| {
        loaded(client, prefix).get_with(prefix, &GetOptions::new().from_key(true)).expect("keys").kvs.keys_text()
    };
    assert_eq!(from(&store.client, b""), ["\\x00", "n/a", "z", "\\xff\\xff"]);
    assert_eq!(from(&store.client, b"\xff"), ["\\xff\\xff"]);
    assert_eq!(from(&store.in_namespace("n/"), b""), ["a"]);
}

#[test]
fn the_state_may_be_larger_than_a_response_from_etcd() {
    let store = Store::empty();
    for number in 0..30 {
        store.kv().put(format!("m/{number}"), [number; 10_000]).wait().expect("a put");
    }
    let mirror =
        loaded(&Client::new(config(&store.server).set("max_response_bytes", "100000")).expect("a client"), "m/");
    assert_eq!(keys(&mirror).len(), 30);
    for number in [7, 7, 8] {
        assert_eq!(mirror.get(format!("m/{number}")).expect("a get").expect("a key").value(), [number; 10_000]);
    }
}

#[test]
fn readers_see_whole_revisions_in_order() {
    let store = Store::empty();
    let (mirror, is_done) = (loaded(&store.client, "m/"), AtomicBool::new(false));
    let read = || {
        while !is_done.load(Ordering::Relaxed) {
            let before = mirror.revision().expect("a state");
            let all = mirror.get_with("m/", &GetOptions::new().prefix(true)).expect("a state");
            assert!((before..=mirror.revision().expect("a state")).contains(&all.header.revision));
            assert_eq!(all.kvs.len(), if all.header.revision == store.base { 0 } else { 100 });
            assert!(all.kvs.iter().all(|kv| kv.mod_revision() == all.header.revision));
            thread::yield_now();
        }
    };
    let txn = (0..100).fold(Txn::new(), |txn, number| txn.put(format!("m/{number}"), ""));
    thread::scope(|scope| {
        scope.spawn(read);
        scope.spawn(read);
        let written = (0..40).try_for_each(|_| store.kv().commit(&txn).wait().map(drop));
        is_done.store(true, Ordering::Relaxed);
        written.expect("commits");
    });
    reach(&mirror, store.base + 40);
}
