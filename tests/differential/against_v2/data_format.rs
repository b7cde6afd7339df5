//! What release 0.1.0 has stored in etcd v3, put there as plain keys, values and leases: later releases find it whole.

use etcd_test_harness::capi::keys::options::ETCD_PREV_EXIST;
use etcd_test_harness::{Client, Delete, Get, Set, Watch};
use etcd_test_support::EtcdServer;

use crate::inexact::{node, start, with_ttl};
use crate::native;

/// The first bytes of the ids of leases: "v2k". The lease of a refresh has the highest of the 40 bits below them.
const LEASE: i64 = 0x0076_326b << 40 | 0x12_3456;
const LEASE_OF_A_REFRESH: i64 = 0x0076_326b << 40 | 1 << 39 | 0x65_4321;
/// Since 0.6.0, the lease of a directory: "v2d", and then its number of levels from the top of the store.
const LEASE_OF_A_DIRECTORY: i64 = 0x0076_3264 << 40 | 3 << 32 | 0x12_3456;

const SECONDS: u32 = 1000;

/// A file is its key; a directory is a marker with a slash at its end and without a value. The names in a queue are revisions in 20 digits.
const KEYS: &[(&str, &str)] = &[
    ("/app/", ""),
    ("/app/config", "a=b\nc=\u{e9}"),
    ("/app/empty/", ""),
    ("/app/deep/", ""),
    ("/app/deep/er/", ""),
    ("/app/deep/er/file", ""),
    ("/app/_hidden", "hush"),
    ("/queue/", ""),
    ("/queue/00000000000000000007", "first"),
    ("/queue/00000000000000000009", "second"),
    ("/team/app/dir/", ""),
    ("/team/app/dir/file", "below a root"),
];

fn stored() -> (EtcdServer, Client) {
    let (server, client) = start();
    let endpoint = server.endpoint();
    for (key, value) in KEYS {
        native::put(&endpoint, key, value.as_bytes());
    }
    for (lease, key) in [(LEASE, "/app/host"), (LEASE_OF_A_REFRESH, "/app/worker")] {
        native::grant(&endpoint, lease, SECONDS);
        native::put_with_lease(&endpoint, key, b"10.0.0.7", lease);
    }
    (server, client)
}

#[test]
fn it_is_read_and_listed() {
    let (server, client) = stored();
    let recursive = Get { recursive: true, ..Get::default() };
    let all = node(client.get_with(None, "/app", &recursive).expect("a listing"));
    let files =
        ["/app/config", "/app/deep", "/app/deep/er", "/app/deep/er/file", "/app/empty", "/app/host", "/app/worker"];
    assert_eq!(all.keys(), [&["/app"][..], &files].concat());
    assert_eq!(client.get("/app/config").expect("a file").value(), "a=b\nc=\u{e9}");
    assert_eq!(client.get("/app/_hidden").expect("by its name").value(), "hush");
    assert!(node(client.get("/app/empty").expect("a directory")).is_dir);
    for key in ["/app/host", "/app/worker"] {
        let ttl = node(client.get(key).expect("a file with a TTL")).ttl;
        assert!((1..=i64::from(SECONDS)).contains(&ttl), "{key}: {ttl}");
    }
    let queue = node(client.get("/queue").expect("a queue"));
    assert_eq!(queue.keys(), ["/queue", "/queue/00000000000000000007", "/queue/00000000000000000009"]);
    let team = etcd_test_harness::Config::new(&[server.endpoint()]).protocol(3).v3_root("/team/app").build();
    assert_eq!(team.get("/dir/file").expect("below its root").value(), "below a root");
}

#[test]
fn it_is_changed_and_a_watch_tells_it_as_before() {
    let (server, client) = stored();
    let index = client.get("/").expect("the root").index;
    let watcher =
        client.watch("/", &Watch { recursive: true, after_index: index, ..Watch::default() }).expect("a watcher");
    let told = || {
        let event = watcher.next_within(30_000).expect("an event");
        (event.action.clone(), node(event).key)
    };
    let expect = |action: &str, key: &str| assert_eq!(told(), (action.to_owned(), key.to_owned()));

    client.set("/app/config", "new").expect("set");
    expect("set", "/app/config");
    // No event, for both kinds of leases, and with another TTL too.
    for (key, seconds) in [("/app/host", SECONDS), ("/app/worker", SECONDS), ("/app/worker", 2 * SECONDS)] {
        let refresh = Set { refresh: true, prev_exist: ETCD_PREV_EXIST, ..with_ttl(i64::from(seconds) * 1000) };
        let refreshed = node(client.set_with(None, key, "", &refresh).expect("refreshed"));
        assert_eq!((refreshed.value.as_str(), refreshed.ttl), ("10.0.0.7", i64::from(seconds)));
    }
    client.delete("/app/host").expect("deleted");
    expect("delete", "/app/host");
    let created = node(client.create_in_order("/queue", "third", None).expect("created")).key;
    assert!(*created > *"/queue/00000000000000000009" && created.len() == "/queue/".len() + 20, "{created}");
    expect("create", &created);
    client.delete_with(None, "/app/empty", &Delete { dir: true, ..Delete::default() }).expect("an empty directory");
    expect("delete", "/app/empty");
    client.delete_with(None, "/app", &Delete { recursive: true, ..Delete::default() }).expect("with all that is in it");
    expect("delete", "/app");
    let left: Vec<String> = native::pairs(&server.endpoint()).into_iter().map(|pair| pair.key).collect();
    assert!(left.iter().all(|key| key.starts_with("/queue/") || key.starts_with("/team/")), "{left:?}");
}

/// And what is stored today is stored as it was then.
#[test]
fn it_is_written_in_the_same_way() {
    let (server, client) = start();
    client.set("/app/deep/file", "x").expect("set");
    client.set_with(None, "/app/empty", "", &Set { dir: true, ..Set::default() }).expect("a directory");
    client.set_with(None, "/app/host", "x", &with_ttl(i64::from(SECONDS) * 1000)).expect("with a TTL");
    let entry = node(client.create_in_order("/queue", "x", None).expect("created"));
    assert_eq!(entry.key, format!("/queue/{:020}", entry.created_index));
    let pairs = native::pairs(&server.endpoint());
    let keys: Vec<&str> = pairs.iter().map(|pair| pair.key.as_str()).collect();
    let app = ["/app/", "/app/deep/", "/app/deep/file", "/app/empty/", "/app/host"];
    assert_eq!(keys, [&app[..], &["/queue/", &entry.key]].concat());
    let leases: Vec<i64> = pairs.iter().map(|pair| pair.lease >> 40).filter(|lease| *lease != 0).collect();
    assert_eq!(leases, [LEASE >> 40]);
}

const EXPIRING_KEYS: [&str; 4] =
    ["/team/app/one/", "/team/app/one/deep/", "/team/app/one/deep/file", "/team/app/one/file"];

fn below_root(server: &EtcdServer) -> Client {
    etcd_test_harness::Config::new(&[server.endpoint()]).protocol(3).v3_root("/team/app").build()
}

#[test]
fn a_directory_with_a_ttl_is_read_and_keeps_its_lease() {
    let (server, _) = start();
    native::grant(&server.endpoint(), LEASE_OF_A_DIRECTORY, SECONDS);
    for key in EXPIRING_KEYS {
        native::put_with_lease(&server.endpoint(), key, b"", LEASE_OF_A_DIRECTORY);
    }
    let team = below_root(&server);
    let directory = node(team.get("/one").expect("a listing"));
    assert!(directory.ttl > 0 && directory.children.iter().map(|child| child.ttl).eq([0, 0]), "{directory:?}");
    team.set("/one/deep/new", "x").expect("a set");
    let refresh = Set { refresh: true, prev_exist: ETCD_PREV_EXIST, ..with_ttl(i64::from(SECONDS) * 1000) };
    team.set_with(None, "/one", "", &refresh).expect("a refresh");
    assert!(native::pairs(&server.endpoint()).iter().map(|pair| pair.lease).eq([LEASE_OF_A_DIRECTORY; 5]));
}

#[test]
fn a_directory_with_a_ttl_is_written_in_the_same_way() {
    let (server, _) = start();
    let team = below_root(&server);
    team.set_with(None, "/one", "", &Set { dir: true, ..with_ttl(1_000_000) }).expect("a directory");
    team.set("/one/file", "x").expect("a set");
    team.set("/one/deep/file", "x").expect("a set");
    let pairs = native::pairs(&server.endpoint());
    assert!(pairs.iter().map(|pair| &pair.key).eq(EXPIRING_KEYS), "{pairs:?}");
    assert!(pairs.iter().all(|pair| pair.lease == pairs[0].lease && pair.lease >> 32 == LEASE_OF_A_DIRECTORY >> 32));
}
