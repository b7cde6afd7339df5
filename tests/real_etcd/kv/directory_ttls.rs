//! The TTL of a directory over v3: which keys are on its lease, and what is refused. To revoke that lease is what its expiry
//! does. The simulation has the tests of time.

use std::sync::atomic::{AtomicBool, Ordering::Relaxed};
use std::thread;

use etcd_test_harness::capi::keys::options::{ETCD_PREV_EXIST, ETCD_PREV_NO_EXIST};
use etcd_test_harness::capi::status::*;
use etcd_test_harness::{Client, Delete, Failure, Get, KvGet, Node, Response, Set, Txn, Watch, Watcher};
use etcd_test_support::wait_until;

use crate::kv::store::{Store, assert_names, config, not_applied, refused, with_lease};

fn ttl(seconds: i64) -> Set<'static> {
    Set { ttl_ms: Some(1000 * seconds), ..Set::default() }
}

fn make(client: &Client, key: &str, seconds: i64) -> Result<Response, Failure> {
    client.set_with(None, key, "", &Set { dir: true, ..ttl(seconds) })
}

fn update(client: &Client, key: &str, seconds: Option<i64>) -> Result<Response, Failure> {
    let options = seconds.map_or(Set::default(), ttl);
    client.set_with(None, key, "", &Set { dir: true, prev_exist: ETCD_PREV_EXIST, ..options })
}

fn node(result: Result<Response, Failure>) -> Node {
    result.expect("a response").node.expect("a node")
}

fn lease_of(store: &Store, flat: &str) -> i64 {
    store.kv().get(flat).expect("a get").kv().lease
}

fn keys_on(store: &Store, lease: i64) -> Vec<String> {
    let attached = store.oracle.all().into_iter().filter(|kv| kv.lease == lease);
    attached.map(|kv| kv.key.escape_ascii().to_string()).collect()
}

fn watch(store: &Store, key: &str) -> Watcher {
    let after_index = store.oracle.revision().unsigned_abs();
    store.client.watch(key, &Watch { recursive: true, after_index, ..Watch::default() }).expect("a watcher")
}

fn next(watcher: &Watcher) -> String {
    let event = watcher.next_within(30_000).expect("an event");
    format!("{} {}", event.action, event.node.expect("a node").key)
}

/// The keys that show a TTL in a recursive listing.
fn expiring(node: &Node) -> Vec<&str> {
    let own = node.expiration.map(|_| node.key.as_str());
    own.into_iter().chain(node.children.iter().flat_map(expiring)).collect()
}

#[test]
fn every_kind_of_write_leaves_its_key_on_the_lease_of_the_directory() {
    let store = Store::empty();
    let client = &store.client;
    assert_eq!(node(make(client, "/up/d", 600)).ttl, 600);
    // A series of overwrites takes a shorter way.
    for _ in 0..10 {
        assert_eq!(node(client.set("/up/d/set", "v")).expiration, None);
    }
    for key in ["/up/d/_hidden", "/up/d/a/created", "/up/d/b/c/d/deep", "/up/d/swapped", "/up/d/updated"] {
        client.create(key, "v").expect("a create");
    }
    client.update("/up/d/updated", "w").expect("an update");
    client.set_with(None, "/up/d/swapped", "w", &Set { prev_value: Some("v"), ..Set::default() }).expect("a swap");
    client.set_with(None, "/up/d/empty", "", &Set { dir: true, ..Set::default() }).expect("a directory");
    update(client, "/up/d/empty", None).expect("an update of that");
    client.set_with(None, "/up/d/no-longer", "v", &ttl(60)).expect("a TTL of its own");
    client.set("/up/d/no-longer", "v").expect("and none");
    client.set_with(None, "/up/d/own/file", "v", &ttl(60)).expect("a TTL of its own");
    // Each producer finds that the other has appended, and offers several names.
    let other = config(&store.server).build();
    client.create_in_order("/elsewhere", "v", None).expect("an append");
    for producer in [client, &other, client, &other] {
        producer.create_in_order("/up/d/jobs", "v", None).expect("an append");
        producer.create_in_order("/up/d", "v", None).expect("an append");
        producer.create_in_order("/elsewhere", "v", None).expect("an append");
    }
    let rooted = config(&store.server).v3_root("/up/d").build();
    for key in ["/rooted", "/x/rooted", "/y/z/rooted"] {
        rooted.set(key, "v").expect("a set below a root");
    }

    let listing = node(client.get_with(None, "/up", &Get { recursive: true, ..Get::default() }));
    assert_eq!(expiring(&listing), ["/up/d", "/up/d/own/file"]);
    assert_eq!(node(client.get("/up/d/set")).expiration, None);
    assert_eq!(node(client.get("/up/d/empty")).expiration, None);

    let watchers = ["/up", "/up/d/set"].map(|key| watch(&store, key));
    store.oracle.revoke(lease_of(&store, "/up/d/"));
    client.set("/up/end", "v").expect("a set");
    assert_eq!([next(&watchers[0]), next(&watchers[0])], ["expire /up/d", "create /up/end"]);
    assert_eq!(next(&watchers[1]), "expire /up/d/set");
    assert_eq!(store.kv().get_with("/up/d", &KvGet::prefix()).expect("a get").keys(), ["/up/d/own/file"]);
}

#[test]
fn a_ttl_is_added_changed_and_removed_for_the_whole_tree() {
    let store = Store::with(&["/d/without/markers"]);
    let client = &store.client;
    client.set_with(None, "/d/own", "v", &ttl(60)).expect("a set");
    client.set("/d/plain", "v").expect("a set");
    let plain = ["/d/", "/d/plain", "/d/without/", "/d/without/markers"];
    let watcher = watch(&store, "/d");
    let of_child = watch(&store, "/d/plain");
    let mut leases = Vec::new();
    for (before, after) in [(0, Some(600)), (600, Some(900)), (900, Some(300)), (300, None)] {
        let response = update(client, "/d", after).expect("an update");
        assert_eq!(response.action, "update");
        assert!((before - 30..=before).contains(&response.prev_node.expect("a node").ttl), "{before}");
        assert_eq!(response.node.expect("a node").ttl, after.unwrap_or(0));
        let lease = lease_of(&store, "/d/");
        assert_eq!(keys_on(&store, lease), plain);
        assert!(!leases.contains(&lease) && (lease == 0) == after.is_none());
        leases.push(lease);
        assert_eq!(next(&watcher), "update /d");
    }
    client.delete("/d/plain").expect("a delete");
    assert_eq!([next(&watcher), next(&of_child)], ["delete /d/plain"; 2]);
    assert_eq!(store.content(), "/d/= /d/own=v /d/without/= /d/without/markers=old");
}

#[test]
fn the_same_ttl_again_moves_nothing_and_only_an_update_is_an_event() {
    let store = Store::empty();
    let client = &store.client;
    make(client, "/d", 600).expect("a directory");
    let child = node(client.set("/d/a", "v"));
    let lease = lease_of(&store, "/d/");
    let watcher = watch(&store, "/d");
    let refresh = Set { refresh: true, prev_exist: ETCD_PREV_EXIST, ..ttl(600) };
    for options in [refresh, Set { dir: true, ..refresh }] {
        assert_eq!(node(client.set_with(None, "/d", "", &options)).ttl, 600);
    }
    let updated = node(update(client, "/d", Some(600)));
    let event = watcher.next_within(30_000).expect("an event");
    assert_eq!(event.action, "update");
    let event = event.node.expect("a node");
    assert_eq!((event.key.as_str(), event.modified_index), ("/d", updated.modified_index));
    assert!(event.ttl > 570, "{event:?}");
    assert_eq!((lease_of(&store, "/d/"), node(client.get("/d/a"))), (lease, child));

    // As in v2, only an update can be about an existing directory.
    refused(make(client, "/d", 600), ETCD_API_NOT_FILE);
    refused(client.set_with(None, "/d", "", &Set { refresh: true, ..ttl(600) }), ETCD_API_NOT_FILE);
    let create = Set { dir: true, prev_exist: ETCD_PREV_NO_EXIST, ..ttl(600) };
    refused(client.set_with(None, "/d", "", &create), ETCD_API_NODE_EXIST);
    refused(update(client, "/", Some(600)), ETCD_API_ROOT_READ_ONLY);
    refused(update(client, "/missing", Some(600)), ETCD_API_KEY_NOT_FOUND);
}

#[test]
fn deletes_in_such_a_directory_are_no_expiries_and_leave_its_lease_alone() {
    let store = Store::empty();
    let client = &store.client;
    make(client, "/d", 600).expect("a directory");
    for key in ["/d/file", "/d/sub/file", "/d/stays"] {
        client.set(key, "v").expect("a set");
    }
    let watcher = watch(&store, "/d");
    let recursive = Delete { recursive: true, ..Delete::default() };
    for key in ["/d/file", "/d/sub", "/d"] {
        assert_eq!(client.get("/d/stays").expect("its neighbour").value(), "v");
        let previous = client.delete_with(None, key, &recursive).expect("a delete").prev_node.expect("a node");
        assert_eq!(previous.ttl > 570, key == "/d", "{previous:?}");
        assert_eq!(next(&watcher), format!("delete {key}"));
    }
}

#[test]
fn what_cannot_be_done_is_refused_with_its_reason_and_changes_nothing() {
    let store = Store::empty();
    let client = &store.client;
    make(client, "/up/d", 600).expect("a directory");
    client.set_with(None, "/up/d/sub/own", "v", &ttl(300)).expect("a set");
    client.set("/shared/plain", "v").expect("a set");
    store.kv().put_with("/shared/theirs", "v", &with_lease(store.oracle.grant())).expect("a put");
    let revision = store.oracle.revision();
    let leases = store.oracle.leases().len();

    let refresh = Set { refresh: true, ..ttl(601) };
    let longer = ["longer TTL than its directory", "'/up/d' has 600 s"];
    let inside = ["inside another", "'/up/d' has"];
    for (result, reason) in [
        (client.set_with(None, "/up/d/new", "v", &ttl(601)), longer),
        (client.set_with(None, "/up/d/sub/own", "", &refresh), longer),
        (client.create_in_order("/up/d/sub", "v", Some(601_000)), longer),
        (client.create_in_order("/up/d/new/queue", "v", Some(601_000)), longer),
        (update(client, "/up/d", Some(299)), ["shorter TTL than a key", "'/up/d/sub/own' has 300 s"]),
        (make(client, "/up/d/new", 60), inside),
        (make(client, "/up/d/a/b/c/new", 60), inside),
        (update(client, "/up/d/sub", Some(400)), inside),
        (update(client, "/up", Some(900)), ["around another", "remove the TTL of '/up/d'"]),
        (update(client, "/shared", Some(900)), ["lease of a v3 program", "'/shared/theirs'"]),
    ] {
        assert_names(&not_applied(result, ETCD_ERR_UNSUPPORTED), &reason);
    }
    assert_eq!(store.oracle.revision(), revision);
    wait_until("the refused calls have left no lease", || {
        client.get("/up").expect("a call, during which a blocking client works");
        store.oracle.leases().len() == leases
    });
}

#[test]
fn a_thousand_keys_move_and_more_can_still_be_refreshed() {
    let store = Store::empty();
    let client = &store.client;
    for hundred in 0..10 {
        let puts = (0..100).fold(Txn::new(), |txn, number| txn.put(format!("/d/{hundred}-{number}"), "v"));
        store.kv().commit(&puts).expect("a commit");
    }
    update(client, "/d", Some(600)).expect("a move");
    let lease = lease_of(&store, "/d/");
    assert_eq!(keys_on(&store, lease).len(), 1001);
    client.set("/d/one-more", "v").expect("a set");
    for seconds in [Some(900), None] {
        assert_names(&not_applied(update(client, "/d", seconds), ETCD_ERR_UNSUPPORTED), &["more than 1000"]);
    }
    update(client, "/d", Some(600)).expect("the same TTL");
    assert_eq!(keys_on(&store, lease).len(), 1002);
}

#[test]
fn a_tree_moves_that_is_larger_than_the_limit_of_a_response() {
    let store = Store::empty();
    for number in 0..30 {
        store.client.set(&format!("/d/{number}"), &"x".repeat(5000)).expect("a set");
    }
    update(&config(&store.server).max_response_bytes(20_000).build(), "/d", Some(600)).expect("a move");
    assert_eq!(keys_on(&store, lease_of(&store, "/d/")).len(), 31);
}

#[test]
fn a_directory_does_not_replace_a_file_that_hides_keys() {
    let store = Store::with(&["/d", "/d/hidden", "/without/marker"]);
    refused(make(&store.client, "/d", 600), ETCD_API_NOT_FILE);
    make(&store.client, "/without/marker", 600).expect("a file that hides nothing");
}

#[test]
fn changes_beside_a_writer_leave_all_keys_on_one_lease() {
    let store = Store::empty();
    let client = &store.client;
    make(client, "/d", 600).expect("a directory");
    let is_over = AtomicBool::new(false);
    thread::scope(|scope| {
        let writer = config(&store.server).build();
        let is_over = &is_over;
        scope.spawn(move || {
            for round in (0..).take_while(|_| !is_over.load(Relaxed)) {
                writer.set(&format!("/d/{}/{round}", round % 3), "v").expect("a set");
                writer.create_in_order("/d/jobs", "v", None).expect("an append");
                writer.delete_with(None, "/d/0", &Delete { recursive: true, ..Delete::default() }).ok();
            }
        });
        let results: Vec<_> =
            (0..6).map(|round| update(client, "/d", (round % 3 != 1).then_some(601 + round))).collect();
        is_over.store(true, Relaxed);
        for result in results.into_iter().filter(Result::is_err) {
            assert_names(&not_applied(result, ETCD_ERR_TIMEOUT), &["others have written"]);
        }
    });
    assert_eq!(keys_on(&store, lease_of(&store, "/d/")).len(), store.oracle.all().len());
}
