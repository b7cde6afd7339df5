//! What release 0.1.0 has stored in etcd v3, put there as plain keys, values and leases: later releases find it whole.

use etcd_client::keys::{DeleteOptions, GetOptions, PrevExist, SetOptions, WatchOptions};
use etcd_client::{Client, Protocol};
use etcd_test_clients::{KeysText, ValueText, config, ms, text};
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
    let recursive = GetOptions::new().recursive(true);
    let all = client.keys().get_with("/app", &recursive).wait().expect("a listing");
    let all = node(&all);
    let files =
        ["/app/config", "/app/deep", "/app/deep/er", "/app/deep/er/file", "/app/empty", "/app/host", "/app/worker"];
    assert_eq!(all.keys_text(), [&["/app"][..], &files].concat());
    assert_eq!(client.keys().get("/app/config").wait().expect("a file").value_text(), "a=b\nc=\u{e9}");
    assert_eq!(client.keys().get("/app/_hidden").wait().expect("by its name").value_text(), "hush");
    assert!(node(&client.keys().get("/app/empty").wait().expect("a directory")).is_dir());
    for key in ["/app/host", "/app/worker"] {
        let ttl = node(&client.keys().get(key).wait().expect("a file with a TTL")).ttl_seconds().expect("a TTL");
        assert!((1..=i64::from(SECONDS)).contains(&ttl), "{key}: {ttl}");
    }
    let queue = client.keys().get("/queue").wait().expect("a queue");
    let queue = node(&queue);
    assert_eq!(queue.keys_text(), ["/queue", "/queue/00000000000000000007", "/queue/00000000000000000009"]);
    let team = below_root(&server);
    assert_eq!(team.keys().get("/dir/file").wait().expect("below its root").value_text(), "below a root");
}

#[test]
fn it_is_changed_and_a_watch_tells_it_as_before() {
    let (server, client) = stored();
    let index = client.keys().get("/").wait().expect("the root").index();
    let mut watcher =
        client.keys().watch_with("/", &WatchOptions::new().recursive(true).after_index(index)).expect("a watcher");
    let mut told = || {
        let event = watcher.next().timeout(ms(30_000)).wait().expect("an event");
        (event.action_name().to_owned(), text(node(&event).key()))
    };
    let mut expect = |action: &str, key: &str| assert_eq!(told(), (action.to_owned(), key.to_owned()));

    client.keys().set("/app/config", "new").wait().expect("set");
    expect("set", "/app/config");
    // No event, for both kinds of leases, and with another TTL too.
    for (key, seconds) in [("/app/host", SECONDS), ("/app/worker", SECONDS), ("/app/worker", 2 * SECONDS)] {
        let refresh = with_ttl(u64::from(seconds) * 1000).refresh(true).prev_exist(PrevExist::Exist);
        let refreshed = client.keys().set_with(key, "", &refresh).wait().expect("refreshed");
        let refreshed = node(&refreshed);
        assert_eq!((text(refreshed.value()), refreshed.ttl_seconds()), ("10.0.0.7".into(), Some(i64::from(seconds))));
    }
    client.keys().delete("/app/host").wait().expect("deleted");
    expect("delete", "/app/host");
    let created = client.keys().create_in_order("/queue", "third").wait().expect("created");
    let created = text(node(&created).key());
    assert!(*created > *"/queue/00000000000000000009" && created.len() == "/queue/".len() + 20, "{created}");
    expect("create", &created);
    client.keys().delete_with("/app/empty", &DeleteOptions::new().dir(true)).wait().expect("an empty directory");
    expect("delete", "/app/empty");
    client.keys().delete_with("/app", &DeleteOptions::new().recursive(true)).wait().expect("with all that is in it");
    expect("delete", "/app");
    let left: Vec<String> = native::pairs(&server.endpoint()).into_iter().map(|pair| pair.key).collect();
    assert!(left.iter().all(|key| key.starts_with("/queue/") || key.starts_with("/team/")), "{left:?}");
}

/// And what is stored today is stored as it was then.
#[test]
fn it_is_written_in_the_same_way() {
    let (server, client) = start();
    client.keys().set("/app/deep/file", "x").wait().expect("set");
    client.keys().set_with("/app/empty", "", &SetOptions::new().dir(true)).wait().expect("a directory");
    client.keys().set_with("/app/host", "x", &with_ttl(u64::from(SECONDS) * 1000)).wait().expect("with a TTL");
    let entry = client.keys().create_in_order("/queue", "x").wait().expect("created");
    let entry = node(&entry);
    assert_eq!(text(entry.key()), format!("/queue/{:020}", entry.created_index()));
    let pairs = native::pairs(&server.endpoint());
    let keys: Vec<&str> = pairs.iter().map(|pair| pair.key.as_str()).collect();
    let app = ["/app/", "/app/deep/", "/app/deep/file", "/app/empty/", "/app/host"];
    assert_eq!(keys, [&app[..], &["/queue/", &text(entry.key())]].concat());
    let leases: Vec<i64> = pairs.iter().map(|pair| pair.lease >> 40).filter(|lease| *lease != 0).collect();
    assert_eq!(leases, [LEASE >> 40]);
}

const EXPIRING_KEYS: [&str; 4] =
    ["/team/app/one/", "/team/app/one/deep/", "/team/app/one/deep/file", "/team/app/one/file"];

fn below_root(server: &EtcdServer) -> Client {
    Client::new(config(&[server.endpoint()]).protocol(Protocol::V3).set("v3_root", "/team/app")).expect("a client")
}

#[test]
fn a_directory_with_a_ttl_is_read_and_keeps_its_lease() {
    let (server, _) = start();
    native::grant(&server.endpoint(), LEASE_OF_A_DIRECTORY, SECONDS);
    for key in EXPIRING_KEYS {
        native::put_with_lease(&server.endpoint(), key, b"", LEASE_OF_A_DIRECTORY);
    }
    let team = below_root(&server);
    let directory = team.keys().get("/one").wait().expect("a listing");
    let directory = node(&directory);
    assert!(matches!(directory.ttl_seconds(), Some(1..)), "{:?}", directory.ttl_seconds());
    assert_eq!(directory.children().map(|child| child.ttl_seconds()).collect::<Vec<_>>(), [None, None]);
    team.keys().set("/one/deep/new", "x").wait().expect("a set");
    let refresh = with_ttl(u64::from(SECONDS) * 1000).refresh(true).prev_exist(PrevExist::Exist);
    team.keys().set_with("/one", "", &refresh).wait().expect("a refresh");
    assert!(native::pairs(&server.endpoint()).iter().map(|pair| pair.lease).eq([LEASE_OF_A_DIRECTORY; 5]));
}

#[test]
fn a_directory_with_a_ttl_is_written_in_the_same_way() {
    let (server, _) = start();
    let team = below_root(&server);
    team.keys().set_with("/one", "", &with_ttl(1_000_000).dir(true)).wait().expect("a directory");
    team.keys().set("/one/file", "x").wait().expect("a set");
    team.keys().set("/one/deep/file", "x").wait().expect("a set");
    let pairs = native::pairs(&server.endpoint());
    assert!(pairs.iter().map(|pair| &pair.key).eq(EXPIRING_KEYS), "{pairs:?}");
    assert!(pairs.iter().all(|pair| pair.lease == pairs[0].lease && pair.lease >> 32 == LEASE_OF_A_DIRECTORY >> 32));
}
