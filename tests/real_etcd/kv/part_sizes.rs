//! What reading and writing in parts costs etcd, as it counts that itself.

use etcd_test_harness::{Client, Config, Get, KvGet, KvPut, KvWatch, Scan};
use etcd_test_support::{EtcdServer, GrpcProxy, Relay};

use crate::kv::auth;
use crate::kv::store::{config, v3_only, with_lease};

/// Each run has a number of keys and the length of their values. Returns the keys, and the bytes of keys and values.
fn fill(client: &Client, directory: &str, runs: &[(usize, usize)]) -> (Vec<String>, u64) {
    let values: Vec<_> = runs.iter().flat_map(|(count, len)| vec![vec![b'v'; *len]; *count]).collect();
    let keys: Vec<_> = (0..values.len()).map(|number| format!("{directory}/{number:06}")).collect();
    client.kv().put_many(&keys, &values, &KvPut::default()).expect("all puts");
    let bytes = keys.iter().zip(&values).map(|(key, value)| (key.len() + value.len()) as u64).sum();
    (keys, bytes)
}

fn keys_of(scan: &Scan) -> impl Iterator<Item = String> {
    let pages = std::iter::from_fn(|| scan.next_with(None).expect("a page"));
    pages.flat_map(|page| page.kvs).map(|kv| String::from_utf8(kv.key).expect("text"))
}

fn bytes_built(server: &EtcdServer, read: &dyn Fn()) -> u64 {
    let before = server.metric("etcd_network_client_grpc_sent_bytes_total");
    read();
    server.metric("etcd_network_client_grpc_sent_bytes_total") - before
}

#[test]
fn etcd_builds_little_more_than_the_caller_gets_whatever_the_sizes() {
    let server = v3_only().plain().version("3.7").start();
    let new_client = || config(&server).request_timeout_ms(60_000).build();
    let mixtures: [&[_]; 3] =
        [&[(12_000, 0), (3000, 6000)], &[(20, 1_000_000)], &[(300, 10), (5, 1_000_000)].repeat(3)];
    for (number, runs) in mixtures.into_iter().enumerate() {
        let directory = format!("/{number}");
        let (keys, bytes) = fill(&new_client(), &directory, runs);
        let scan =
            || assert!(keys_of(&new_client().kv().scan(&directory, &KvGet::prefix(), 0).unwrap()).eq(keys.clone()));
        let list = || assert_eq!(new_client().kv().get_many(&keys, &KvGet::default()).unwrap().1.len(), keys.len());
        let state = || {
            let watcher = new_client().kv().watch(&directory, &KvWatch::prefix().with_state()).unwrap();
            assert_eq!(watcher.batch().events.len(), keys.len());
        };
        let listing = |recursive| {
            let response = new_client().get_with(None, &directory, &Get { recursive, ..Get::default() });
            assert!(response.unwrap().node.unwrap().children.iter().map(|node| &node.key).eq(&keys));
        };
        let reads: [&dyn Fn(); 5] = [&scan, &list, &state, &|| listing(false), &|| listing(true)];
        for (read, built) in reads.into_iter().map(|read| bytes_built(&server, read)).enumerate() {
            assert!((bytes..bytes * 13 / 10).contains(&built), "read {read} of {runs:?}: {built} bytes for {bytes}");
        }
    }
}

#[test]
fn a_large_scan_outlasts_its_connection_and_passes_a_proxy() {
    let server = v3_only().plain().version("3.7").start();
    let (keys, _) = fill(&config(&server).namespace("n/").build(), "k", &[(30_000, 100)]);
    let (relay, proxy) = (Relay::to(server.endpoint()), GrpcProxy::of(&server));
    for (endpoint, trouble) in [
        (relay.endpoint(), Relay::cut as fn(&Relay)),
        (relay.endpoint(), Relay::forget_connections),
        (proxy.endpoint(), |_| {}),
    ] {
        let client = Config::new(&[endpoint]).request_timeout_ms(9000).namespace("n/").build();
        let scan = client.kv().scan("k/", &KvGet::prefix(), 0).expect("a scan");
        let mut read = keys_of(&scan);
        assert!(read.by_ref().take(10_000).eq(keys[..10_000].iter().cloned()));
        trouble(&relay);
        assert!(read.eq(keys[10_000..].iter().cloned()));
    }
}

#[test]
fn the_puts_of_a_user_on_one_lease_all_arrive() {
    let (server, root) = auth::start();
    let bob = config(&server).credentials("bob", auth::PASSWORD).patient().build();
    let lease = bob.kv().put_with("/own/first", "", &KvPut { ttl_ms: Some(600_000), ..KvPut::default() });
    let lease = lease.and_then(|_| bob.kv().get("/own/first")).expect("a key with a lease").kv().lease;
    let keys: Vec<_> = (0..600).map(|number| format!("/own/{number}")).collect();
    bob.kv().put_many(&keys, &keys, &with_lease(lease)).expect("all puts");
    let stored = root.kv().get_with("/own/", &KvGet::prefix()).expect("a get").kvs;
    assert_eq!(stored.iter().filter(|kv| kv.lease == lease).count(), 601);
}
