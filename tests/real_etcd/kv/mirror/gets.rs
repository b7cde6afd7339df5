//! What a get accepts and shows.

use std::sync::atomic::{AtomicBool, Ordering};
use std::thread;

use etcd_test_harness::{KvGet, Txn};

use super::{keys, loaded, reach};
use crate::kv::store::{Store, at_revision, config, invalid};

#[test]
fn keys_and_ranges_must_be_below_the_prefix() {
    let store = Store::with(&["m", "m/", "m/a", "m0"]);
    let mirror = loaded(&store.client, "m/");
    for (key, options) in [
        ("m", KvGet::default()),
        ("m0", KvGet::default()),
        ("m", KvGet::prefix()),
        ("", KvGet::prefix()),
        ("m/", KvGet::from_key()),
        ("m/", KvGet::until(b"m0\0")),
        ("m", KvGet::until(b"m/b")),
    ] {
        invalid(mirror.get_with(key, &options), "prefix of the mirror");
    }
    assert_eq!(mirror.get_with("m/", &KvGet::until(b"m0")).expect("the whole prefix").keys(), ["m/", "m/a"]);
    invalid(mirror.get(""), "is empty");
    invalid(mirror.get_with("m/a", &at_revision(store.base)), "_set_revision");
    invalid(mirror.get_with("m/a", &KvGet { limit: -1, ..KvGet::default() }), "_set_limit");
}

#[test]
fn a_prefix_without_an_end_covers_open_ranges() {
    let store = Store::with(&[&b"\0"[..], b"n/a", b"z", b"\xff\xff"]);
    let from =
        |client, prefix: &[u8]| loaded(client, prefix).get_with(prefix, &KvGet::from_key()).expect("keys").keys();
    assert_eq!(from(&store.client, b""), ["\\x00", "n/a", "z", "\\xff\\xff"]);
    assert_eq!(from(&store.client, b"\xff"), ["\\xff\\xff"]);
    assert_eq!(from(&store.in_namespace("n/"), b""), ["a"]);
}

#[test]
fn the_state_may_be_larger_than_a_response_from_etcd() {
    let store = Store::empty();
    for number in 0..30 {
        store.kv().put(format!("m/{number}"), [number; 10_000]).expect("a put");
    }
    let mirror = loaded(&config(&store.server).max_response_bytes(100_000).build(), "m/");
    assert_eq!(keys(&mirror).len(), 30);
    for number in [7, 7, 8] {
        assert_eq!(mirror.get(format!("m/{number}")).expect("a key").kv().value, [number; 10_000]);
    }
}

#[test]
fn readers_see_whole_revisions_in_order() {
    let store = Store::empty();
    let (mirror, is_done) = (loaded(&store.client, "m/"), AtomicBool::new(false));
    let read = || {
        while !is_done.load(Ordering::Relaxed) {
            let before = mirror.revision();
            let all = mirror.get_with("m/", &KvGet::prefix()).expect("a state");
            assert!((before..=mirror.revision()).contains(&all.revision));
            assert_eq!(all.kvs.len(), if all.revision == store.base { 0 } else { 100 });
            assert!(all.kvs.iter().all(|kv| kv.mod_revision == all.revision));
            thread::yield_now();
        }
    };
    let txn = (0..100).fold(Txn::new(), |txn, number| txn.put(format!("m/{number}"), ""));
    thread::scope(|scope| {
        scope.spawn(read);
        scope.spawn(read);
        let written = (0..40).try_for_each(|_| store.kv().commit(&txn).map(drop));
        is_done.store(true, Ordering::Relaxed);
        written.expect("commits");
    });
    reach(&mirror, store.base + 40);
}
