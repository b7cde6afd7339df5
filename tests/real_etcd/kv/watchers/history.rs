//! Watchers whose history is compacted or replaced.

use std::sync::mpsc;

use etcd_test_harness::capi::refusal_codes::*;
use etcd_test_harness::{Client, Config, Context, KvWatch};
use etcd_test_support::{EtcdServer, Relay, refused_endpoint, wait_until};

use super::{assert_state, ready, text};
use crate::kv::store::{Store, config, refused, v3_only};

/// A server with a client that reaches it through a proxy, and one that reaches it directly.
struct Proxied {
    client: Client,
    direct: Client,
    proxy: Relay,
    server: EtcdServer,
}

impl Proxied {
    fn start() -> Proxied {
        let server = v3_only().plain().without_auth().start();
        let proxy = Relay::to(server.endpoint());
        let client = Config::new(&[proxy.endpoint()]).patient().build();
        Proxied { client, direct: config(&server).build(), proxy, server }
    }

    fn put(&self, key: &str, value: &str) -> i64 {
        self.server.oracle().v3().put(key, value)
    }

    fn while_disconnected(&self, body: impl FnOnce()) {
        let nowhere = refused_endpoint();
        self.client.set_endpoints(&[nowhere.endpoint()]).expect("an endpoint");
        self.proxy.cut();
        body();
        self.client.set_endpoints(&[self.proxy.endpoint()]).expect("an endpoint");
    }
}

#[test]
fn a_lost_history_is_a_final_error_or_a_state() {
    let store = Store::with(&["a", "b", "c"]);
    store.kv().compact(store.base + 3, true).expect("a compaction");
    for (revision, code, index) in [
        (store.base + 1, ETCD_API_COMPACTED, store.base + 2),
        (store.base + 4, ETCD_API_FUTURE_REVISION, 0),
        (i64::MAX, ETCD_API_FUTURE_REVISION, 0),
    ] {
        let watch = || store.kv().watch("", &KvWatch::prefix().after(revision)).expect("a watcher");
        let watcher = watch();
        assert_eq!(refused(watcher.result(), code).api_index, index as u64);
        refused(watcher.result(), code);
        refused(watcher.ready(), code);
        refused(watcher.start(None, drop).0, code);

        let (watcher, (sender, received)) = (watch(), mpsc::channel());
        watcher.start(None, move |result| sender.send(result).expect("a receiver")).0.expect("a start");
        let codes = received.iter().map(|result| result.expect_err("an error").api_code);
        assert_eq!(codes.filter(|code| *code != 0).collect::<Vec<_>>(), [code]);

        assert_state(&ready(&store.client, "", KvWatch::prefix().after(revision).with_state()), "a=old b=old c=old");
    }
    for options in [KvWatch::prefix(), KvWatch::prefix().with_state()] {
        assert_eq!(text(&ready(&store.client, "", options.after(store.base + 2)).batch().events), "c=old");
    }
}

// The compacted watch, and the one that starts after the store's revision, make etcd ignore progress requests.
#[test]
fn a_quiet_watcher_follows_the_revision_of_the_store_and_so_survives_a_compaction() {
    let etcd = Proxied::start();
    etcd.put("k", "old");
    let watcher = ready(&etcd.client, "k", KvWatch::default());
    let [.., revision] = ["1", "2", "3"].map(|value| etcd.put("other", value));
    etcd.direct.kv().compact(revision, true).expect("a compaction");
    refused(ready(&etcd.client, "k", KvWatch::default().after(1)).result(), ETCD_API_COMPACTED);
    let _ahead = ready(&etcd.client, "k", KvWatch::default().after(revision));
    wait_until("the revision rises", || watcher.revision() == revision);
    etcd.while_disconnected(|| _ = etcd.put("k", "new"));
    assert_eq!(text(&watcher.batch().events), "k=new");
}

// Older servers erase the delete, and accept the watch all the same.
#[test]
fn a_delete_at_the_revision_of_a_compaction_is_not_missed_in_silence() {
    let etcd = Proxied::start();
    etcd.put("k", "old");
    let [plain, with_state] =
        [false, true].map(|state| ready(&etcd.client, "k", KvWatch { state, ..KvWatch::default() }));
    assert_state(&with_state, "k=old");
    etcd.while_disconnected(|| {
        let revision = etcd.direct.kv().delete("k").expect("a delete").revision;
        etcd.direct.kv().compact(revision, true).expect("a compaction");
        etcd.put("k", "new");
    });
    for watcher in [plain, with_state] {
        match watcher.result() {
            Ok(batch) => assert!(batch.is_state || batch.events[0].is_delete, "{batch:?}"),
            Err(failure) => assert_eq!(failure.api_code, ETCD_API_COMPACTED),
        }
    }
}

#[test]
fn a_watcher_that_starts_at_a_compacted_delete_gets_it_or_learns_where_to_go_on() {
    let store = Store::with(&["jobs/a"]);
    let deleted = store.kv().delete("jobs/a").expect("a delete").revision;
    store.kv().compact(deleted, true).expect("a compaction");
    store.oracle.put("jobs/b", "new");
    let watch = |revision| store.kv().watch("jobs/", &KvWatch::prefix().after(revision)).expect("a watcher");
    match watch(deleted - 1).result() {
        Ok(batch) => assert!(batch.events[0].is_delete, "{batch:?}"),
        Err(failure) => assert_eq!((failure.api_code, failure.api_index), (ETCD_API_COMPACTED, deleted as u64)),
    }
    assert_eq!(text(&watch(deleted).batch().events), "jobs/b=new");
}

#[test]
fn a_mirror_of_an_empty_prefix_finds_the_keys_of_a_recreated_cluster_below_its_revision() {
    let etcd = Proxied::start();
    _ = ["1", "2"].map(|value| etcd.put("other", value));
    let mirror = etcd.client.kv().mirror("m/").expect("a mirror");
    mirror.wait(Some(&Context::with_timeout_ms(60_000)), -1).expect("a state");
    etcd.while_disconnected(|| {
        etcd.server.start_anew();
        _ = ["m/a", "other", "other"].map(|key| etcd.put(key, "new"));
    });
    wait_until("the mirror has the key", || !mirror.get("m/a").expect("a get").kvs.is_empty());
    assert_eq!(mirror.replacements(), 1);
}

#[test]
fn a_cluster_that_is_recreated_with_the_same_id_brings_a_new_state() {
    let etcd = Proxied::start();
    etcd.put("a", "old");
    let revision = etcd.put("b", "old");
    let [plain, with_state] =
        [false, true].map(|state| ready(&etcd.client, "", KvWatch { state, ..KvWatch::prefix() }));
    assert_state(&with_state, "a=old b=old");
    etcd.while_disconnected(|| {
        etcd.server.start_anew();
        etcd.put("a", "younger");
    });
    refused(plain.result(), ETCD_API_FUTURE_REVISION);
    assert_state(&with_state, "a=younger");
    assert_eq!(with_state.revision(), revision - 1);
    etcd.put("b", "younger");
    assert_eq!(text(&with_state.batch().events), "b=younger");

    etcd.while_disconnected(|| {
        etcd.server.start_anew();
        _ = ["a", "b", "c"].map(|key| etcd.put(key, "ahead"));
    });
    assert_state(&with_state, "a=ahead b=ahead c=ahead");
}
