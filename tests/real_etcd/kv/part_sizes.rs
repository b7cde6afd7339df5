//! What reading and writing in parts costs etcd, as it counts that itself.

use std::iter::zip;
use std::time::Duration;

use etcd_client::kv::{GetOptions, PutOptions, Scan, WatchOptions};
use etcd_client::{Client, keys};
use etcd_test_clients::KeysText;
use etcd_test_support::{EtcdServer, GrpcProxy, Relay};

use crate::kv::auth;
use crate::kv::store::{client_as, client_of, config, config_at, v3_only, with_lease};
use crate::kv::watchers::next_batch;

/// Each run has a number of keys and the length of their values. Returns the keys, and the bytes of keys and values.
fn fill(client: &Client, directory: &str, runs: &[(usize, usize)]) -> (Vec<String>, u64) {
    let values: Vec<_> = runs.iter().flat_map(|(count, len)| vec![vec![b'v'; *len]; *count]).collect();
    let keys: Vec<_> = (0..values.len()).map(|number| format!("{directory}/{number:06}")).collect();
    client.kv().put_many(zip(&keys, &values)).wait().expect("all puts");
    let bytes = keys.iter().zip(&values).map(|(key, value)| (key.len() + value.len()) as u64).sum();
    (keys, bytes)
}

fn keys_of(scan: Scan) -> impl Iterator<Item = String> {
    scan.into_iter().flat_map(|page| page.expect("a page").kvs.keys_text())
}

fn bytes_built(server: &EtcdServer, read: &dyn Fn()) -> u64 {
    let before = server.metric("etcd_network_client_grpc_sent_bytes_total");
    read();
    server.metric("etcd_network_client_grpc_sent_bytes_total") - before
}

#[test]
fn etcd_builds_little_more_than_the_caller_gets_whatever_the_sizes() {
    let server = v3_only().plain().version("3.7").start();
    let new_client = || client_of(&server);
    let mixtures: [&[_]; 3] =
        [&[(12_000, 0), (3000, 6000)], &[(20, 1_000_000)], &[(300, 10), (5, 1_000_000)].repeat(3)];
    for (number, runs) in mixtures.into_iter().enumerate() {
        let directory = format!("/{number}");
        let (keys, bytes) = fill(&new_client(), &directory, runs);
        let scan = || {
            assert!(
                keys_of(new_client().kv().scan(&directory, &GetOptions::new().prefix(true)).unwrap()).eq(keys.clone())
            )
        };
        let list = || assert_eq!(new_client().kv().get_many(&keys).wait().unwrap().kvs.len(), keys.len());
        let state = || {
            let mut watcher =
                new_client().kv().watch_with(&directory, &WatchOptions::new().prefix(true).state(true)).unwrap();
            assert_eq!(next_batch(&mut watcher).events.len(), keys.len());
        };
        let listing = |recursive| {
            let response =
                new_client().keys().get_with(&directory, &keys::GetOptions::new().recursive(recursive)).wait();
            assert!(
                response
                    .unwrap()
                    .node()
                    .unwrap()
                    .children()
                    .map(|node| node.key())
                    .eq(keys.iter().map(String::as_bytes))
            );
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
    let (keys, _) = fill(&Client::new(config(&server).namespace("n/")).expect("a client"), "k", &[(30_000, 100)]);
    let (relay, proxy) = (Relay::to(server.endpoint()), GrpcProxy::of(&server));
    for (endpoint, trouble) in [
        (relay.endpoint(), Relay::cut as fn(&Relay)),
        (relay.endpoint(), Relay::forget_connections),
        (proxy.endpoint(), |_| {}),
    ] {
        let client =
            Client::new(config_at(endpoint).request_timeout(Duration::from_secs(9)).namespace("n/")).expect("a client");
        let scan = client.kv().scan("k/", &GetOptions::new().prefix(true)).expect("a scan");
        let mut read = keys_of(scan);
        assert!(read.by_ref().take(10_000).eq(keys[..10_000].iter().cloned()));
        trouble(&relay);
        assert!(read.eq(keys[10_000..].iter().cloned()));
    }
}

#[test]
fn the_puts_of_a_user_on_one_lease_all_arrive() {
    let (server, root) = auth::start();
    let bob = client_as(&server, "bob", auth::PASSWORD);
    let lease = bob.kv().put_with("/own/first", "", &PutOptions::new().ttl(Duration::from_secs(600))).wait();
    let lease = lease.and_then(|_| bob.kv().get("/own/first").wait()).expect("a key with a lease").kvs[0]
        .lease()
        .expect("a lease");
    let keys: Vec<_> = (0..600).map(|number| format!("/own/{number}")).collect();
    bob.kv().put_many_with(zip(&keys, &keys), &with_lease(lease)).wait().expect("all puts");
    let stored = root.kv().get_with("/own/", &GetOptions::new().prefix(true)).wait().expect("a get").kvs;
    assert_eq!(stored.iter().filter(|kv| kv.lease() == Some(lease)).count(), 601);
}
