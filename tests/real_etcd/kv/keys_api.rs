//! What the keys API and the v3 API see of each other's keys.

use std::time::Duration;

use etcd_client::keys::{self, SetOptions};
use etcd_client::kv::{GetOptions, Txn};
use etcd_client::{ApiCode, Client, ErrorKind, Protocol};
use etcd_test_clients::{KeysText, ValueText, text};
use etcd_test_support::Api;

use crate::kv::store::{Store, client_of, config, if_revision, not_applied, refused, v3_only, with_ttl_ms};

fn tree(client: &Client) -> Vec<String> {
    let listing = client.keys().get_with("/", &keys::GetOptions::new().recursive(true)).wait().expect("a listing");
    listing.node().expect("the root").keys_text().split_off(1)
}

fn all_keys(client: &Client) -> Vec<String> {
    client.kv().get_with("", &GetOptions::new().prefix(true)).wait().expect("a get").kvs.keys_text()
}

#[test]
fn a_file_is_a_key_and_a_directory_is_an_empty_key_with_a_final_slash() {
    let store = Store::empty();
    store.client.keys().set("app/db/host", "1").wait().expect("a set");
    let entry = store.client.keys().create_in_order("/queue", "2").wait().expect("a create");
    let name = text(entry.node().expect("a node").key());
    assert_eq!(all_keys(&store.client), ["/app/", "/app/db/", "/app/db/host", "/queue/", &name]);
    assert_eq!(store.kv().get("/app/db/host").wait().expect("a get").value_text(), "1");
    assert_eq!(store.kv().get("/app/").wait().expect("a get").value_text(), "");
}

#[test]
fn only_keys_that_are_paths_are_files_but_a_recursive_delete_takes_all() {
    let store = Store::empty();
    for key in ["/app/db/host", "/app//empty", "/app/_hidden", "no/slash"] {
        store.kv().put(key, "1").wait().expect("a put");
    }
    assert_eq!(tree(&store.client), ["/app", "/app/db", "/app/db/host"]);
    assert_eq!(store.client.keys().get("/app/_hidden").wait().expect("by its name").value_text(), "1");
    refused(store.client.keys().get("no/slash").wait(), ApiCode::KEY_NOT_FOUND);
    store.client.keys().delete_with("/app", &keys::DeleteOptions::new().recursive(true)).wait().expect("a delete");
    assert_eq!(all_keys(&store.client), ["no/slash"]);
}

#[test]
fn a_directory_without_a_marker_ends_with_its_last_key() {
    let store = Store::empty();
    store.client.keys().set("/marked/a", "1").wait().expect("a set");
    store.kv().put("/unmarked/a", "1").wait().expect("a put");
    store.kv().commit(&Txn::new().delete("/marked/a").delete("/unmarked/a")).wait().expect("a commit");
    assert_eq!(tree(&store.client), ["/marked"]);
}

#[test]
fn an_error_names_the_first_missing_directory_whichever_have_markers() {
    let store = Store::with(&["/a/b/", "/a/b/c/file"]);
    let refresh = SetOptions::new().refresh(true).ttl(Duration::from_secs(60));
    for missing in ["/x", "/a/x", "/a/b/x", "/a/b/c/x"] {
        for key in [missing.to_owned(), format!("{missing}/y/z")] {
            let client = &store.client;
            for result in [
                client.keys().get(&key).wait(),
                client.keys().delete(&key).wait(),
                client.keys().set_with(&key, "", &refresh).wait(),
            ] {
                assert_eq!(refused(result, ApiCode::KEY_NOT_FOUND).api_cause(), Some(missing));
            }
        }
    }
}

#[test]
fn a_name_in_order_is_not_taken_from_the_former_cluster() {
    let [former, next] = [(); 2].map(|()| v3_only().plain().start());
    client_of(&next).keys().create_in_order("/q", "job").wait().expect("a create");
    let client = client_of(&former);
    (0..10).for_each(|_| drop(client.keys().create_in_order("/q", "job").wait().expect("a create")));
    client.set_endpoints([next.endpoint()]).expect("set");
    let response = client.keys().create_in_order("/q", "job").wait().expect("a create");
    let node = response.node().expect("a node");
    assert_eq!(text(node.key()), format!("/q/{:020}", node.created_index()));
}

// Its events exceed the 2 MiB above which etcd would split them, which takes it minutes.
#[test]
fn a_watcher_gets_the_removal_of_a_large_directory() {
    let store = Store::with(&["/dir/"]);
    // etcd 3.4 needs as long to find the previous values, for any client.
    let count = if store.client.version().wait().expect("a version").server.starts_with("3.4.") { 500 } else { 50_000 };
    let pairs = (0..count).map(|number| (format!("/dir/{number}"), "v".repeat(50)));
    let filled = store.kv().put_many(pairs).wait().expect("all puts");
    let watch = keys::WatchOptions::new().recursive(true).after_index(filled.revision as u64);
    let mut watcher = store.client.keys().watch_with("/dir", &watch).expect("a watcher");
    store.client.keys().delete_with("/dir", &keys::DeleteOptions::new().recursive(true)).wait().expect("a delete");
    let event = watcher.next().timeout(Duration::from_secs(60)).wait().expect("an event");
    assert_eq!((event.action_name(), text(event.node().expect("a node").key()).as_str()), ("delete", "/dir"));
}

#[test]
fn a_modified_index_is_a_mod_revision() {
    let store = Store::empty();
    let index = store.client.keys().set("/a", "1").wait().expect("a set").node().expect("a node").modified_index();
    let revision = store.kv().put_with("/a", "2", &if_revision(index as i64)).wait().expect("a swap").header.revision;
    let swap = |prev_index| store.client.keys().set_with("/a", "3", &SetOptions::new().prev_index(prev_index)).wait();
    refused(swap(index), ApiCode::COMPARE_FAILED);
    swap(revision as u64).expect("a swap");
}

#[test]
fn a_ttl_is_a_lease() {
    let store = Store::empty();
    let ttl = || store.client.keys().get("/a").wait().expect("a get").node().expect("a node").ttl_seconds();
    store.client.keys().set_with("/a", "1", &SetOptions::new().ttl(Duration::from_secs(100))).wait().expect("a set");
    assert_eq!(
        store.oracle.granted_ttl(store.kv().get("/a").wait().expect("a get").kvs[0].lease().expect("a lease")),
        100
    );
    store.kv().put("/a", "2").wait().expect("a put");
    assert_eq!(ttl(), None);
    store.kv().put_with("/a", "3", &with_ttl_ms(1_000_000)).wait().expect("a put");
    assert!((900..=1000).contains(&ttl().expect("a TTL")));
}

#[test]
fn a_watcher_gets_an_event_for_each_key_of_a_transaction() {
    let store = Store::with(&["/a"]);
    let watch = keys::WatchOptions::new().recursive(true).after_index(store.base as u64 + 1);
    let mut watcher = store.client.keys().watch_with("/", &watch).expect("a watcher");
    let revision =
        store.kv().commit(&Txn::new().delete("/a").put("/b", "1")).wait().expect("a commit").header.revision as u64;
    for expected in [("delete", "/a", revision), ("create", "/b", revision)] {
        let event = watcher.next().timeout(Duration::from_secs(30)).wait().expect("an event");
        let node = event.node().expect("a node");
        assert_eq!((event.action_name(), text(node.key()).as_str(), node.modified_index()), expected);
    }
}

#[test]
fn the_namespace_and_the_root_each_apply_to_one_api() {
    let store = Store::empty();
    let client = Client::new(config(&store.server).namespace("/namespace").set("v3_root", "/root")).expect("a client");
    client.kv().put("/a", "kv").wait().expect("a put");
    client.keys().set("/a", "keys").wait().expect("a set");
    assert_eq!(store.content(), "/namespace/a=kv /root/a=keys");
}

#[test]
fn a_client_whose_keys_api_speaks_v2_has_two_stores() {
    // The server of the other tests, which has v2 unless this run is without it.
    let server = crate::space::server();
    for protocol in [Protocol::Auto, Protocol::V2] {
        let client = Client::new(config(server).protocol(protocol)).expect("a client");
        let key = format!("/two-stores-{protocol:?}");
        client.kv().put(&key, "v3").wait().expect("a put");
        if Api::of_this_run() == Api::V2 {
            client.keys().create(&key, "v2").wait().expect("the v2 store has no such key");
            assert_eq!((client.protocol(), server.oracle().value(&key).as_deref()), (Protocol::V2, Some("v2")));
        } else if protocol == Protocol::V2 {
            not_applied(client.keys().create(&key, "v2").wait(), ErrorKind::ApiNotServed);
        }
        assert_eq!(client.kv().get(&key).wait().expect("a get").value_text(), "v3");
    }
}
