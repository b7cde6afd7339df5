//! Many writers on the same paths: what they leave is a tree all the same.

use std::collections::BTreeSet;
use std::thread;

use etcd_client::keys::{DeleteOptions, Response, SetOptions};
use etcd_client::{Client, Error, ErrorKind, Protocol};
use etcd_test_clients::text;
use etcd_test_support::EtcdServer;
use fastrand::Rng;

use crate::native;
use crate::stores::client;

const THREADS: u64 = 6;
const WRITES: usize = 250;

#[test]
fn however_writers_race_there_is_no_file_with_children_and_no_child_without_its_directories() {
    let server = EtcdServer::builder().plain().without_auth().start();
    let client = client(&server.endpoint(), Protocol::V3);
    thread::scope(|scope| {
        for thread in 0..THREADS {
            let client = &client;
            scope.spawn(move || {
                let mut random = Rng::with_seed(thread);
                for _ in 0..WRITES {
                    if let Err(error) = write(client, &mut random) {
                        assert_eq!(error.kind(), ErrorKind::Api, "{error}");
                    }
                }
            });
        }
    });
    let keys: BTreeSet<String> = native::pairs(&server.endpoint()).into_iter().map(|pair| pair.key).collect();
    assert!(keys.len() > 3, "the writers have left nothing to look at: {keys:?}");
    for key in &keys {
        let slashes = key.match_indices('/').map(|(slash, _)| slash).filter(|slash| *slash > 0);
        for slash in slashes {
            assert!(!keys.contains(&key[..slash]), "{key} lies in a file");
            assert!(keys.contains(&key[..=slash]), "{key} lies in a directory without a marker");
        }
    }
}

fn write(client: &Client, random: &mut Rng) -> Result<Response, Error> {
    let names = (0..random.usize(1..5)).map(|_| *random.choice(&["a", "b", "a-b"]).expect("a name"));
    let key = format!("/{}", names.collect::<Vec<_>>().join("/"));
    let directory = SetOptions::new().dir(true);
    match random.u8(..10) {
        0..4 => client.keys().set(&key, "value").wait(),
        4 => client.keys().create(&key, "value").wait(),
        5 => client.keys().set_with(&key, "", &directory).wait(),
        6 => client.keys().delete_with(&key, &DeleteOptions::new().recursive(true)).wait(),
        7 => client.keys().delete_with(&key, &DeleteOptions::new().dir(true)).wait(),
        8 => client.keys().create_in_order(&key, "value").wait(),
        _ => client.keys().delete(&key).wait(),
    }
}

#[test]
fn names_of_creates_in_order_are_unique_and_rise_as_they_are_created_also_where_others_are_deleted() {
    let server = EtcdServer::builder().plain().without_auth().start();
    let client = client(&server.endpoint(), Protocol::V3);
    let create = |thread: u64| {
        let mut random = Rng::with_seed(thread);
        let mut created = Vec::new();
        for _ in 0..60 {
            let response = client.keys().create_in_order("/queue", "entry").wait().expect("created");
            let node = response.node().expect("a node");
            let key = text(node.key());
            if random.bool() {
                client.keys().delete(&key).wait().expect("deleted");
            }
            created.push((node.created_index(), key));
        }
        created
    };
    let mut created: Vec<(u64, String)> = thread::scope(|scope| {
        let threads: Vec<_> = (0..4).map(|thread| scope.spawn(move || create(thread))).collect();
        threads.into_iter().flat_map(|thread| thread.join().expect("no panic")).collect()
    });
    created.sort();
    assert_eq!(created.len(), 240);
    for pair in created.windows(2) {
        assert!(pair[0].0 < pair[1].0 && pair[0].1 < pair[1].1, "{pair:?}");
    }
}
