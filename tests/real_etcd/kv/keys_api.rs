//! What `etcd_keys_*` and `etcd_kv_*` see of each other's keys.

use etcd_test_harness::capi::client::config::{ETCD_PROTOCOL_AUTO, ETCD_PROTOCOL_V2};
use etcd_test_harness::capi::status::*;
use etcd_test_harness::{Client, Delete, Get, KvGet, KvPut, Set, Txn, Watch};
use etcd_test_support::Api;

use crate::kv::store::{Store, config, if_revision, not_applied, refused, v3_only, with_ttl_ms};

fn tree(client: &Client) -> Vec<String> {
    let listing = client.get_with(None, "/", &Get { recursive: true, ..Get::default() }).expect("a listing");
    listing.node.expect("the root").keys().split_off(1)
}

fn all_keys(client: &Client) -> Vec<String> {
    client.kv().get_with("", &KvGet::prefix()).expect("a get").keys()
}

#[test]
fn a_file_is_a_key_and_a_directory_is_an_empty_key_with_a_final_slash() {
    let store = Store::empty();
    store.client.set("app/db/host", "1").expect("a set");
    let entry = store.client.create_in_order("/queue", "2", None).expect("a create").node.expect("a node");
    assert_eq!(all_keys(&store.client), ["/app/", "/app/db/", "/app/db/host", "/queue/", &entry.key]);
    assert_eq!(store.kv().get("/app/db/host").expect("a get").value(), "1");
    assert_eq!(store.kv().get("/app/").expect("a get").value(), "");
}

#[test]
fn only_keys_that_are_paths_are_files_but_a_recursive_delete_takes_all() {
    let store = Store::empty();
    for key in ["/app/db/host", "/app//empty", "/app/_hidden", "no/slash"] {
        store.kv().put(key, "1").expect("a put");
    }
    assert_eq!(tree(&store.client), ["/app", "/app/db", "/app/db/host"]);
    assert_eq!(store.client.get("/app/_hidden").expect("by its name").value(), "1");
    refused(store.client.get("no/slash"), ETCD_API_KEY_NOT_FOUND);
    store.client.delete_with(None, "/app", &Delete { recursive: true, ..Delete::default() }).expect("a delete");
    assert_eq!(all_keys(&store.client), ["no/slash"]);
}

#[test]
fn a_directory_without_a_marker_ends_with_its_last_key() {
    let store = Store::empty();
    store.client.set("/marked/a", "1").expect("a set");
    store.kv().put("/unmarked/a", "1").expect("a put");
    store.kv().commit(&Txn::new().delete("/marked/a").delete("/unmarked/a")).expect("a commit");
    assert_eq!(tree(&store.client), ["/marked"]);
}

#[test]
fn an_error_names_the_first_missing_directory_whichever_have_markers() {
    let store = Store::with(&["/a/b/", "/a/b/c/file"]);
    let refresh = Set { refresh: true, ttl_ms: Some(60_000), ..Set::default() };
    for missing in ["/x", "/a/x", "/a/b/x", "/a/b/c/x"] {
        for key in [missing.to_owned(), format!("{missing}/y/z")] {
            let client = &store.client;
            for result in [client.get(&key), client.delete(&key), client.set_with(None, &key, "", &refresh)] {
                assert_eq!(refused(result, ETCD_API_KEY_NOT_FOUND).api_cause.as_deref(), Some(missing));
            }
        }
    }
}

#[test]
fn a_name_in_order_is_not_taken_from_the_former_cluster() {
    let [former, next] = [(); 2].map(|()| v3_only().plain().start());
    config(&next).build().create_in_order("/q", "job", None).expect("a create");
    let client = config(&former).build();
    (0..10).for_each(|_| drop(client.create_in_order("/q", "job", None).expect("a create")));
    client.set_endpoints(&[next.endpoint()]).expect("set");
    let node = client.create_in_order("/q", "job", None).expect("a create").node.expect("a node");
    assert_eq!(node.key, format!("/q/{:020}", node.created_index));
}

// Its events exceed the 2 MiB above which etcd would split them, which takes it minutes.
#[test]
fn a_watcher_gets_the_removal_of_a_large_directory() {
    let store = Store::with(&["/dir/"]);
    // etcd 3.4 needs as long to find the previous values, for any client.
    let count = if store.client.version().expect("a version").0.starts_with("3.4.") { 500 } else { 50_000 };
    let keys: Vec<_> = (0..count).map(|number| format!("/dir/{number}")).collect();
    let filled = store.kv().put_many(&keys, &vec!["v".repeat(50); keys.len()], &KvPut::default()).expect("all puts");
    let watch = Watch { recursive: true, after_index: filled.revision as u64, ..Watch::default() };
    let watcher = store.client.watch("/dir", &watch).expect("a watcher");
    store.client.delete_with(None, "/dir", &Delete { recursive: true, ..Delete::default() }).expect("a delete");
    let event = watcher.next_within(60_000).expect("an event");
    assert_eq!((event.action.as_str(), event.node.expect("a node").key.as_str()), ("delete", "/dir"));
}

#[test]
fn a_modified_index_is_a_mod_revision() {
    let store = Store::empty();
    let index = store.client.set("/a", "1").expect("a set").node.expect("a node").modified_index;
    let revision = store.kv().put_with("/a", "2", &if_revision(index as i64)).expect("a swap").revision;
    let swap = |prev_index| store.client.set_with(None, "/a", "3", &Set { prev_index, ..Set::default() });
    refused(swap(index), ETCD_API_COMPARE_FAILED);
    swap(revision as u64).expect("a swap");
}

#[test]
fn a_ttl_is_a_lease() {
    let store = Store::empty();
    let ttl = || store.client.get("/a").expect("a get").node.expect("a node").ttl;
    store.client.set_with(None, "/a", "1", &Set { ttl_ms: Some(100_000), ..Set::default() }).expect("a set");
    assert_eq!(store.oracle.granted_ttl(store.kv().get("/a").expect("a get").kv().lease), 100);
    store.kv().put("/a", "2").expect("a put");
    assert_eq!(ttl(), 0);
    store.kv().put_with("/a", "3", &with_ttl_ms(1_000_000)).expect("a put");
    assert!((900..=1000).contains(&ttl()));
}

#[test]
fn a_watcher_gets_an_event_for_each_key_of_a_transaction() {
    let store = Store::with(&["/a"]);
    let watch = Watch { recursive: true, after_index: store.base as u64 + 1, ..Watch::default() };
    let watcher = store.client.watch("/", &watch).expect("a watcher");
    let revision = store.kv().commit(&Txn::new().delete("/a").put("/b", "1")).expect("a commit").revision as u64;
    for expected in [("delete", "/a", revision), ("create", "/b", revision)] {
        let event = watcher.next_within(30_000).expect("an event");
        let node = event.node.expect("a node");
        assert_eq!((event.action.as_str(), node.key.as_str(), node.modified_index), expected);
    }
}

#[test]
fn the_namespace_and_the_root_each_apply_to_one_api() {
    let store = Store::empty();
    let client = config(&store.server).namespace("/namespace").v3_root("/root").build();
    client.kv().put("/a", "kv").expect("a put");
    client.set("/a", "keys").expect("a set");
    assert_eq!(store.content(), "/namespace/a=kv /root/a=keys");
}

#[test]
fn a_client_whose_keys_api_speaks_v2_has_two_stores() {
    // The server of the other tests, which has v2 unless this run is without it.
    let server = crate::space::server();
    for protocol in [ETCD_PROTOCOL_AUTO, ETCD_PROTOCOL_V2] {
        let (client, key) = (config(server).protocol(protocol).build(), format!("/two-stores-{protocol}"));
        client.kv().put(&key, "v3").expect("a put");
        if Api::of_this_run() == Api::V2 {
            client.create(&key, "v2").expect("the v2 store has no such key");
            assert_eq!((client.protocol(), server.oracle().value(&key).as_deref()), (ETCD_PROTOCOL_V2, Some("v2")));
        } else if protocol == ETCD_PROTOCOL_V2 {
            not_applied(client.create(&key, "v2"), ETCD_ERR_API_NOT_SERVED);
        }
        assert_eq!(client.kv().get(&key).expect("a get").value(), "v3");
    }
}
