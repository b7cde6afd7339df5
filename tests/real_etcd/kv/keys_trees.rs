//! What listing, moving and deleting a tree of the keys API costs etcd, as it counts that itself.

use std::time::Duration;

use etcd_client::Client;
use etcd_client::keys::{DeleteOptions, GetOptions, PrevExist, SetOptions};
use etcd_test_support::EtcdServer;

use crate::kv::store::{client_of, v3_only};

fn start() -> (EtcdServer, Client) {
    let server = v3_only().plain().version("3.7").start();
    let client = client_of(&server);
    (server, client)
}

fn fill(client: &Client, keys: &[String], value_length: usize) {
    let value = vec![b'v'; value_length];
    client.kv().put_many(keys.iter().map(|key| (key, &value))).wait().expect("all puts");
}

/// Returns the ranges that etcd has read, and the bytes that it has sent.
fn cost(server: &EtcdServer, act: impl FnOnce()) -> [u64; 2] {
    let count = || ["etcd_mvcc_range_total", "etcd_network_client_grpc_sent_bytes_total"].map(|it| server.metric(it));
    let before = count();
    act();
    let after = count();
    [after[0] - before[0], after[1] - before[1]]
}

/// Returns the costs of the children and of the whole tree.
fn list(subdirectories: usize, keys_in_each: usize) -> [[u64; 2]; 2] {
    let (server, client) = start();
    let name = |number| format!("/d/{:04}/{:05}", number / keys_in_each, number % keys_in_each);
    fill(&client, &(0..subdirectories * keys_in_each).map(name).collect::<Vec<_>>(), 100);
    [false, true].map(|recursive| {
        cost(&server, || {
            let response =
                client.keys().get_with("/d/", &GetOptions::new().recursive(recursive)).wait().expect("a listing");
            assert_eq!(response.node().expect("a node").children().len(), subdirectories);
        })
    })
}

mod slow {
    use etcd_test_support::etcd_program::skips_without;

    use super::*;

    #[test]
    fn many_small_subdirectories_take_no_more_requests_than_the_whole_tree() {
        if skips_without(&["3.7"]) {
            return;
        }
        let [[children, _], [tree, _]] = list(300, 100);
        assert!(children <= tree, "{children} ranges against {tree}");
    }

    #[test]
    fn most_of_a_few_large_subdirectories_is_skipped() {
        if skips_without(&["3.7"]) {
            return;
        }
        let [[_, children], [_, tree]] = list(3, 15_000);
        assert!(children * 10 < tree, "{children} bytes against {tree}");
    }

    #[test]
    fn giving_a_tree_a_ttl_and_deleting_it_fetch_no_values_and_find_every_lease() {
        if skips_without(&["3.7"]) {
            return;
        }
        let (server, client) = start();
        let for_an_hour = SetOptions::new().ttl(Duration::from_secs(3600));
        client.keys().set_with("/d", "", &SetOptions::new().dir(true)).wait().expect("a directory");
        fill(&client, &(0..900).map(|number| format!("/d/a{number}")).collect::<Vec<_>>(), 5000);
        // Their values sort before the others, and against the order of their keys.
        let keys: Vec<_> = (0..1100).map(|number| format!("/d/b{number:04}")).collect();
        std::thread::scope(|scope| {
            for part in keys.chunks(50) {
                scope.spawn(|| {
                    for (key, number) in part.iter().zip((0..50).rev()) {
                        client.keys().set_with(key, format!("{number:05000}"), &for_an_hour).wait().expect("a set");
                    }
                });
            }
        });
        let update = for_an_hour.dir(true).prev_exist(PrevExist::Exist);
        let [_, moved] = cost(&server, || drop(client.keys().set_with("/d", "", &update).wait().expect("an update")));
        assert_ne!(client.kv().get("/d/a0").wait().expect("a get").kvs[0].lease(), None);
        let recursive = DeleteOptions::new().recursive(true);
        let [_, deleted] =
            cost(&server, || drop(client.keys().delete_with("/d", &recursive).wait().expect("a delete")));
        assert!(moved.max(deleted) < 500_000, "{moved} and {deleted} bytes for values of 10 MB");
        client.close(Duration::from_secs(30)).expect("closed");
        assert_eq!(client_of(&server).leases().list().wait().expect("the leases").len(), 1024 + 1);
    }
}
