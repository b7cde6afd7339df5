//! Watchers whose history is compacted or replaced.

use etcd_client::kv::{EventKind, WatchOptions};
use etcd_client::{ApiCode, Client};
use etcd_test_clients::PATIENT;
use etcd_test_support::{EtcdServer, Relay, refused_endpoint, wait_until};

use super::{assert_state, next_batch, next_result, ready, text};
use crate::kv::store::{Store, client_of, config_at, refused, v3_only};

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
        let client = Client::new(config_at(proxy.endpoint())).expect("a client");
        Proxied { client, direct: client_of(&server), proxy, server }
    }

    fn put(&self, key: &str, value: &str) -> i64 {
        self.server.oracle().v3().put(key, value)
    }

    fn while_disconnected(&self, body: impl FnOnce()) {
        let nowhere = refused_endpoint();
        self.client.set_endpoints([nowhere.endpoint()]).expect("an endpoint");
        self.proxy.cut();
        body();
        self.client.set_endpoints([self.proxy.endpoint()]).expect("an endpoint");
    }
}

#[test]
fn a_lost_history_is_a_final_error_or_a_state() {
    let store = Store::with(&["a", "b", "c"]);
    store.kv().compact_physically(store.base + 3).wait().expect("a compaction");
    for (revision, code, index) in [
        (store.base + 1, ApiCode::COMPACTED, Some(store.base.cast_unsigned() + 2)),
        (store.base + 4, ApiCode::FUTURE_REVISION, None),
        (i64::MAX, ApiCode::FUTURE_REVISION, None),
    ] {
        let watch = || {
            store.kv().watch_with("", &WatchOptions::new().prefix(true).after_revision(revision)).expect("a watcher")
        };
        let mut watcher = watch();
        assert_eq!(refused(next_result(&mut watcher), code).api_index(), index);
        refused(next_result(&mut watcher), code);
        refused(watcher.ready().wait(), code);

        // The iterator ends after the error. An outage has no code.
        let codes = watch().into_iter().filter_map(|result| result.expect_err("an error").api_code());
        assert_eq!(codes.collect::<Vec<_>>(), [code]);

        assert_state(
            &mut ready(&store.client, "", WatchOptions::new().prefix(true).after_revision(revision).state(true)),
            "a=old b=old c=old",
        );
    }
    for options in [WatchOptions::new().prefix(true), WatchOptions::new().prefix(true).state(true)] {
        assert_eq!(
            text(&next_batch(&mut ready(&store.client, "", options.after_revision(store.base + 2))).events),
            "c=old"
        );
    }
}

// The compacted watch, and the one that starts after the store's revision, make etcd ignore progress requests.
#[test]
fn a_quiet_watcher_follows_the_revision_of_the_store_and_so_survives_a_compaction() {
    let etcd = Proxied::start();
    etcd.put("k", "old");
    let mut watcher = ready(&etcd.client, "k", WatchOptions::new());
    let [.., revision] = ["1", "2", "3"].map(|value| etcd.put("other", value));
    etcd.direct.kv().compact_physically(revision).wait().expect("a compaction");
    refused(next_result(&mut ready(&etcd.client, "k", WatchOptions::new().after_revision(1))), ApiCode::COMPACTED);
    let _ahead = ready(&etcd.client, "k", WatchOptions::new().after_revision(revision));
    wait_until("the revision rises", || watcher.revision() == Some(revision));
    etcd.while_disconnected(|| _ = etcd.put("k", "new"));
    assert_eq!(text(&next_batch(&mut watcher).events), "k=new");
}

// Older servers erase the delete, and accept the watch all the same.
#[test]
fn a_delete_at_the_revision_of_a_compaction_is_not_missed_in_silence() {
    let etcd = Proxied::start();
    etcd.put("k", "old");
    let [plain, mut with_state] = [false, true].map(|state| ready(&etcd.client, "k", WatchOptions::new().state(state)));
    assert_state(&mut with_state, "k=old");
    etcd.while_disconnected(|| {
        let revision = etcd.direct.kv().delete("k").wait().expect("a delete").header.revision;
        etcd.direct.kv().compact_physically(revision).wait().expect("a compaction");
        etcd.put("k", "new");
    });
    for mut watcher in [plain, with_state] {
        match next_result(&mut watcher) {
            Ok(batch) => assert!(batch.is_state || batch.events[0].kind == EventKind::Delete, "{batch:?}"),
            Err(failure) => assert_eq!(failure.api_code(), Some(ApiCode::COMPACTED)),
        }
    }
}

#[test]
fn a_watcher_that_starts_at_a_compacted_delete_gets_it_or_learns_where_to_go_on() {
    let store = Store::with(&["jobs/a"]);
    let deleted = store.kv().delete("jobs/a").wait().expect("a delete").header.revision;
    store.kv().compact_physically(deleted).wait().expect("a compaction");
    store.oracle.put("jobs/b", "new");
    let watch = |revision| {
        store.kv().watch_with("jobs/", &WatchOptions::new().prefix(true).after_revision(revision)).expect("a watcher")
    };
    match next_result(&mut watch(deleted - 1)) {
        Ok(batch) => assert!(batch.events[0].kind == EventKind::Delete, "{batch:?}"),
        Err(failure) => assert_eq!(
            (failure.api_code(), failure.api_index()),
            (Some(ApiCode::COMPACTED), Some(deleted.cast_unsigned()))
        ),
    }
    assert_eq!(text(&next_batch(&mut watch(deleted)).events), "jobs/b=new");
}

#[test]
fn a_mirror_of_an_empty_prefix_finds_the_keys_of_a_recreated_cluster_below_its_revision() {
    let etcd = Proxied::start();
    _ = ["1", "2"].map(|value| etcd.put("other", value));
    let mirror = etcd.client.mirror("m/").expect("a mirror");
    mirror.sync().timeout(PATIENT).wait().expect("a state");
    etcd.while_disconnected(|| {
        etcd.server.start_anew();
        _ = ["m/a", "other", "other"].map(|key| etcd.put(key, "new"));
    });
    wait_until("the mirror has the key", || mirror.get("m/a").expect("a get").is_some());
    assert_eq!(mirror.replacements(), 1);
}

#[test]
fn a_cluster_that_is_recreated_with_the_same_id_brings_a_new_state() {
    let etcd = Proxied::start();
    etcd.put("a", "old");
    let revision = etcd.put("b", "old");
    let [mut plain, mut with_state] =
        [false, true].map(|state| ready(&etcd.client, "", WatchOptions::new().prefix(true).state(state)));
    assert_state(&mut with_state, "a=old b=old");
    etcd.while_disconnected(|| {
        etcd.server.start_anew();
        etcd.put("a", "younger");
    });
    refused(next_result(&mut plain), ApiCode::FUTURE_REVISION);
    assert_state(&mut with_state, "a=younger");
    assert_eq!(with_state.revision(), Some(revision - 1));
    etcd.put("b", "younger");
    assert_eq!(text(&next_batch(&mut with_state).events), "b=younger");

    etcd.while_disconnected(|| {
        etcd.server.start_anew();
        _ = ["a", "b", "c"].map(|key| etcd.put(key, "ahead"));
    });
    assert_state(&mut with_state, "a=ahead b=ahead c=ahead");
}
