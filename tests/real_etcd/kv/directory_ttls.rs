//! The TTL of a directory over v3: which keys are on its lease, and what is refused. To revoke that lease is what its expiry
//! does. The simulation has the tests of time.

use std::sync::atomic::{AtomicBool, Ordering::Relaxed};
use std::thread;
use std::time::{Duration, SystemTime};

use etcd_client::keys::{self, CreateInOrderOptions, Node, PrevExist, Response, SetOptions};
use etcd_client::kv::{GetOptions, Txn};
use etcd_client::{ApiCode, Client, ErrorKind, Result};
use etcd_test_clients::{KeysText, ValueText, text};
use etcd_test_support::wait_until;

use crate::kv::store::{Store, assert_names, client_of, config, not_applied, refused, with_lease};

fn ttl(seconds: u64) -> SetOptions {
    SetOptions::new().ttl(Duration::from_secs(seconds))
}

fn make(client: &Client, key: &str, seconds: u64) -> Result<Response> {
    client.keys().set_with(key, "", &ttl(seconds).dir(true)).wait()
}

fn update(client: &Client, key: &str, seconds: Option<u64>) -> Result<Response> {
    let options = seconds.map_or_else(SetOptions::new, ttl);
    client.keys().set_with(key, "", &options.dir(true).prev_exist(PrevExist::Exist)).wait()
}

fn node(response: &Response) -> Node<'_> {
    response.node().expect("a node")
}

fn ttl_of(result: Result<Response>) -> Option<i64> {
    node(&result.expect("a response")).ttl_seconds()
}

fn expiration_of(result: Result<Response>) -> Option<SystemTime> {
    node(&result.expect("a response")).expiration()
}

/// All that a response tells about its file.
fn file_of(result: Result<Response>) -> serde_json::Value {
    let json = result.expect("a response").to_json().expect("JSON");
    let file = serde_json::from_str::<serde_json::Value>(&json).expect("JSON")["node"].take();
    assert!(file["value"].is_string(), "{json}");
    file
}

/// It is 0 for a permanent key, as in the oracle.
fn lease_of(store: &Store, flat: &str) -> i64 {
    store.kv().get(flat).wait().expect("a get").kvs[0].lease().unwrap_or(0)
}

fn keys_on(store: &Store, lease: i64) -> Vec<String> {
    let attached = store.oracle.all().into_iter().filter(|kv| kv.lease == lease);
    attached.map(|kv| kv.key.escape_ascii().to_string()).collect()
}

fn watch(store: &Store, key: &str) -> keys::Watcher {
    let after_index = store.oracle.revision().unsigned_abs();
    store
        .client
        .keys()
        .watch_with(key, &keys::WatchOptions::new().recursive(true).after_index(after_index))
        .expect("a watcher")
}

fn next(watcher: &mut keys::Watcher) -> String {
    let event = watcher.next().timeout(Duration::from_secs(30)).wait().expect("an event");
    format!("{} {}", event.action_name(), text(node(&event).key()))
}

/// The keys that show a TTL in a recursive listing.
fn expiring(node: Node<'_>) -> Vec<String> {
    let own = node.expiration().map(|_| text(node.key()));
    own.into_iter().chain(node.children().flat_map(expiring)).collect()
}

#[test]
fn every_kind_of_write_leaves_its_key_on_the_lease_of_the_directory() {
    let store = Store::empty();
    let client = &store.client;
    assert_eq!(ttl_of(make(client, "/up/d", 600)), Some(600));
    // A series of overwrites takes a shorter way.
    for _ in 0..10 {
        assert_eq!(expiration_of(client.keys().set("/up/d/set", "v").wait()), None);
    }
    for key in ["/up/d/_hidden", "/up/d/a/created", "/up/d/b/c/d/deep", "/up/d/swapped", "/up/d/updated"] {
        client.keys().create(key, "v").wait().expect("a create");
    }
    client.keys().update("/up/d/updated", "w").wait().expect("an update");
    client.keys().set_with("/up/d/swapped", "w", &SetOptions::new().prev_value("v")).wait().expect("a swap");
    client.keys().set_with("/up/d/empty", "", &SetOptions::new().dir(true)).wait().expect("a directory");
    update(client, "/up/d/empty", None).expect("an update of that");
    client.keys().set_with("/up/d/no-longer", "v", &ttl(60)).wait().expect("a TTL of its own");
    client.keys().set("/up/d/no-longer", "v").wait().expect("and none");
    client.keys().set_with("/up/d/own/file", "v", &ttl(60)).wait().expect("a TTL of its own");
    // Each producer finds that the other has appended, and offers several names.
    let other = client_of(&store.server);
    client.keys().create_in_order("/elsewhere", "v").wait().expect("an append");
    for producer in [client, &other, client, &other] {
        producer.keys().create_in_order("/up/d/jobs", "v").wait().expect("an append");
        producer.keys().create_in_order("/up/d", "v").wait().expect("an append");
        producer.keys().create_in_order("/elsewhere", "v").wait().expect("an append");
    }
    let rooted = Client::new(config(&store.server).set("v3_root", "/up/d")).expect("a client");
    for key in ["/rooted", "/x/rooted", "/y/z/rooted"] {
        rooted.keys().set(key, "v").wait().expect("a set below a root");
    }

    let listing = client.keys().get_with("/up", &keys::GetOptions::new().recursive(true)).wait().expect("a listing");
    assert_eq!(expiring(node(&listing)), ["/up/d", "/up/d/own/file"]);
    assert_eq!(expiration_of(client.keys().get("/up/d/set").wait()), None);
    assert_eq!(expiration_of(client.keys().get("/up/d/empty").wait()), None);

    let mut watchers = ["/up", "/up/d/set"].map(|key| watch(&store, key));
    store.oracle.revoke(lease_of(&store, "/up/d/"));
    client.keys().set("/up/end", "v").wait().expect("a set");
    assert_eq!([next(&mut watchers[0]), next(&mut watchers[0])], ["expire /up/d", "create /up/end"]);
    assert_eq!(next(&mut watchers[1]), "expire /up/d/set");
    assert_eq!(
        store.kv().get_with("/up/d", &GetOptions::new().prefix(true)).wait().expect("a get").kvs.keys_text(),
        ["/up/d/own/file"]
    );
}

#[test]
fn a_ttl_is_added_changed_and_removed_for_the_whole_tree() {
    let store = Store::with(&["/d/without/markers"]);
    let client = &store.client;
    client.keys().set_with("/d/own", "v", &ttl(60)).wait().expect("a set");
    client.keys().set("/d/plain", "v").wait().expect("a set");
    let plain = ["/d/", "/d/plain", "/d/without/", "/d/without/markers"];
    let mut watcher = watch(&store, "/d");
    let mut of_child = watch(&store, "/d/plain");
    let mut leases = Vec::new();
    for (before, after) in [(0, Some(600)), (600, Some(900)), (900, Some(300)), (300, None)] {
        let response = update(client, "/d", after).expect("an update");
        assert_eq!(response.action_name(), "update");
        let previous = response.prev_node().expect("a node").ttl_seconds().unwrap_or(0);
        assert!((before - 30..=before).contains(&previous), "{before}");
        assert_eq!(node(&response).ttl_seconds(), after.map(u64::cast_signed));
        let lease = lease_of(&store, "/d/");
        assert_eq!(keys_on(&store, lease), plain);
        assert!(!leases.contains(&lease) && (lease == 0) == after.is_none());
        leases.push(lease);
        assert_eq!(next(&mut watcher), "update /d");
    }
    client.keys().delete("/d/plain").wait().expect("a delete");
    assert_eq!([next(&mut watcher), next(&mut of_child)], ["delete /d/plain"; 2]);
    assert_eq!(store.content(), "/d/= /d/own=v /d/without/= /d/without/markers=old");
}

#[test]
fn the_same_ttl_again_moves_nothing_and_only_an_update_is_an_event() {
    let store = Store::empty();
    let client = &store.client;
    make(client, "/d", 600).expect("a directory");
    let child = file_of(client.keys().set("/d/a", "v").wait());
    let lease = lease_of(&store, "/d/");
    let mut watcher = watch(&store, "/d");
    let refresh = ttl(600).refresh(true).prev_exist(PrevExist::Exist);
    for options in [refresh.clone(), refresh.dir(true)] {
        assert_eq!(ttl_of(client.keys().set_with("/d", "", &options).wait()), Some(600));
    }
    let updated = update(client, "/d", Some(600)).expect("an update");
    let event = watcher.next().timeout(Duration::from_secs(30)).wait().expect("an event");
    assert_eq!(event.action_name(), "update");
    let event = node(&event);
    assert_eq!(text(event.key()), "/d");
    assert_eq!(event.modified_index(), node(&updated).modified_index());
    assert!(event.ttl_seconds() > Some(570), "{event:?}");
    assert_eq!((lease_of(&store, "/d/"), file_of(client.keys().get("/d/a").wait())), (lease, child));

    // As in v2, only an update can be about an existing directory.
    refused(make(client, "/d", 600), ApiCode::NOT_FILE);
    refused(client.keys().set_with("/d", "", &ttl(600).refresh(true)).wait(), ApiCode::NOT_FILE);
    let create = ttl(600).dir(true).prev_exist(PrevExist::NoExist);
    refused(client.keys().set_with("/d", "", &create).wait(), ApiCode::NODE_EXIST);
    refused(update(client, "/", Some(600)), ApiCode::ROOT_READ_ONLY);
    refused(update(client, "/missing", Some(600)), ApiCode::KEY_NOT_FOUND);
}

#[test]
fn deletes_in_such_a_directory_are_no_expiries_and_leave_its_lease_alone() {
    let store = Store::empty();
    let client = &store.client;
    make(client, "/d", 600).expect("a directory");
    for key in ["/d/file", "/d/sub/file", "/d/stays"] {
        client.keys().set(key, "v").wait().expect("a set");
    }
    let mut watcher = watch(&store, "/d");
    let recursive = keys::DeleteOptions::new().recursive(true);
    for key in ["/d/file", "/d/sub", "/d"] {
        assert_eq!(client.keys().get("/d/stays").wait().expect("its neighbour").value_text(), "v");
        let response = client.keys().delete_with(key, &recursive).wait().expect("a delete");
        let previous = response.prev_node().expect("a node");
        assert_eq!(previous.ttl_seconds() > Some(570), key == "/d", "{previous:?}");
        assert_eq!(next(&mut watcher), format!("delete {key}"));
    }
}

#[test]
fn what_cannot_be_done_is_refused_with_its_reason_and_changes_nothing() {
    let store = Store::empty();
    let client = &store.client;
    make(client, "/up/d", 600).expect("a directory");
    client.keys().set_with("/up/d/sub/own", "v", &ttl(300)).wait().expect("a set");
    client.keys().set("/shared/plain", "v").wait().expect("a set");
    store.kv().put_with("/shared/theirs", "v", &with_lease(store.oracle.grant())).wait().expect("a put");
    let revision = store.oracle.revision();
    let leases = store.oracle.leases().len();

    let refresh = ttl(601).refresh(true);
    let in_order = CreateInOrderOptions::new().ttl(Duration::from_secs(601));
    let longer = ["longer TTL than its directory", "'/up/d' has 600 s"];
    let inside = ["inside another", "'/up/d' has"];
    for (result, reason) in [
        (client.keys().set_with("/up/d/new", "v", &ttl(601)).wait(), longer),
        (client.keys().set_with("/up/d/sub/own", "", &refresh).wait(), longer),
        (client.keys().create_in_order_with("/up/d/sub", "v", &in_order).wait(), longer),
        (client.keys().create_in_order_with("/up/d/new/queue", "v", &in_order).wait(), longer),
        (update(client, "/up/d", Some(299)), ["shorter TTL than a key", "'/up/d/sub/own' has 300 s"]),
        (make(client, "/up/d/new", 60), inside),
        (make(client, "/up/d/a/b/c/new", 60), inside),
        (update(client, "/up/d/sub", Some(400)), inside),
        (update(client, "/up", Some(900)), ["around another", "remove the TTL of '/up/d'"]),
        (update(client, "/shared", Some(900)), ["lease of a v3 program", "'/shared/theirs'"]),
    ] {
        assert_names(&not_applied(result, ErrorKind::Unsupported), &reason);
    }
    assert_eq!(store.oracle.revision(), revision);
    wait_until("the refused calls have left no lease", || {
        client.keys().get("/up").wait().expect("a call, during which a blocking client works");
        store.oracle.leases().len() == leases
    });
}

#[test]
fn a_thousand_keys_move_and_more_can_still_be_refreshed() {
    let store = Store::empty();
    let client = &store.client;
    for hundred in 0..10 {
        let puts = (0..100).fold(Txn::new(), |txn, number| txn.put(format!("/d/{hundred}-{number}"), "v"));
        store.kv().commit(&puts).wait().expect("a commit");
    }
    update(client, "/d", Some(600)).expect("a move");
    let lease = lease_of(&store, "/d/");
    assert_eq!(keys_on(&store, lease).len(), 1001);
    client.keys().set("/d/one-more", "v").wait().expect("a set");
    for seconds in [Some(900), None] {
        assert_names(&not_applied(update(client, "/d", seconds), ErrorKind::Unsupported), &["more than 1000"]);
    }
    update(client, "/d", Some(600)).expect("the same TTL");
    assert_eq!(keys_on(&store, lease).len(), 1002);
}

#[test]
fn a_tree_moves_that_is_larger_than_the_limit_of_a_response() {
    let store = Store::empty();
    for number in 0..30 {
        store.client.keys().set(&format!("/d/{number}"), "x".repeat(5000)).wait().expect("a set");
    }
    let strict = Client::new(config(&store.server).set("max_response_bytes", "20000")).expect("a client");
    update(&strict, "/d", Some(600)).expect("a move");
    assert_eq!(keys_on(&store, lease_of(&store, "/d/")).len(), 31);
}

#[test]
fn a_directory_does_not_replace_a_file_that_hides_keys() {
    let store = Store::with(&["/d", "/d/hidden", "/without/marker"]);
    refused(make(&store.client, "/d", 600), ApiCode::NOT_FILE);
    make(&store.client, "/without/marker", 600).expect("a file that hides nothing");
}

#[test]
fn changes_beside_a_writer_leave_all_keys_on_one_lease() {
    let store = Store::empty();
    let client = &store.client;
    make(client, "/d", 600).expect("a directory");
    let is_over = AtomicBool::new(false);
    thread::scope(|scope| {
        let writer = client_of(&store.server);
        let is_over = &is_over;
        scope.spawn(move || {
            for round in (0..).take_while(|_| !is_over.load(Relaxed)) {
                writer.keys().set(&format!("/d/{}/{round}", round % 3), "v").wait().expect("a set");
                writer.keys().create_in_order("/d/jobs", "v").wait().expect("an append");
                writer.keys().delete_with("/d/0", &keys::DeleteOptions::new().recursive(true)).wait().ok();
            }
        });
        let results: Vec<_> =
            (0..6).map(|round| update(client, "/d", (round % 3 != 1).then_some(601 + round))).collect();
        is_over.store(true, Relaxed);
        for result in results.into_iter().filter(Result::is_err) {
            assert_names(&not_applied(result, ErrorKind::Timeout), &["others have written"]);
        }
    });
    assert_eq!(keys_on(&store, lease_of(&store, "/d/")).len(), store.oracle.all().len());
}
