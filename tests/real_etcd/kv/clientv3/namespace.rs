//! The prefix of a namespace.

use etcd_client::kv::GetOptions;
use etcd_test_clients::KeysText;

use super::watching::{assert_sees, watch_key, write};
use crate::kv::store::Store;

#[test]
fn namespace_put_get() {
    let store = Store::empty();
    let client = store.in_namespace("n/");
    client.kv().put("a", "1").wait().expect("a put");
    assert_eq!(client.kv().get("a").wait().expect("a get").kvs.keys_text(), ["a"]);
    assert_eq!(store.content(), "n/a=1");
}

#[test]
fn namespace_watch() {
    let store = Store::empty();
    let mut watcher = watch_key(&store.in_namespace("n/"), "a");
    write(&store, "a=1 n/a=2");
    assert_sees(&mut watcher, "a=2");
}

#[test]
fn prefix_interval() {
    let store = Store::with(&[&b"n/a"[..], b"n/b", b"n/c", b"n0", b"\xff\xffa", b"\xff\xff\xff"]);
    let keys = |namespace: &[u8], end: &[u8]| {
        store
            .in_namespace(namespace)
            .kv()
            .get_with("a", &GetOptions::new().range_end(end))
            .wait()
            .expect("a get")
            .kvs
            .keys_text()
    };
    assert_eq!(keys(b"n/", b""), ["a"]);
    assert_eq!(keys(b"n/", b"c"), ["a", "b"]);
    assert_eq!(keys(b"n/", b"\0"), ["a", "b", "c"]);
    assert_eq!(keys(b"\xff\xff", b"\0"), ["a", r"\xff"]);
}
