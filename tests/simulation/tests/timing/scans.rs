//! The pages of scans and states follow the speed of the link and the size of the values.

use etcd_test_harness::capi::status::*;
use etcd_test_harness::{Context, KvGet, KvWatch, Txn};
use etcd_test_simulation::network::{self, Condition, Direction};
use etcd_test_simulation::world::World;

use crate::fixture::*;

/// Returns the bytes of the values.
fn fill(world: &World, prefix: &'static str, keys: usize, value_len: usize) -> u64 {
    as_other_client(world, move |client| {
        let per_commit = (1_000_000 / value_len).clamp(1, 100);
        for first in (0..keys).step_by(per_commit) {
            let put = |txn: Txn, number| txn.put(format!("{prefix}{number:05}"), vec![b'v'; value_len]);
            client.kv().commit(&(first..keys.min(first + per_commit)).fold(Txn::new(), put)).expect("written");
        }
    });
    (keys * value_len) as u64
}

fn slow_down(bytes_per_second: u64) {
    _ = Condition::Rate { host: CLIENT, bytes_per_second }.impose();
}

fn cut_responses(every_bytes: usize) {
    _ = Condition::Cuts { host: CLIENT, direction: Direction::Responses, every_bytes, passed: 0 }.impose();
}

#[track_caller]
fn assert_received_at_most(bytes: u64) {
    let received = network::traffic(CLIENT).bytes_received;
    assert!(received <= bytes, "{received} bytes, where {bytes} are enough");
}

#[test]
fn a_scan_on_a_slow_link_meets_no_deadline() {
    // A response that is too large costs what its first window allows.
    for (keys, value_len, surplus) in [(3000, 2000, 200_000), (60, 100_000, 300_000)] {
        on_cluster(move |world| {
            let bytes = fill(world, "s/", keys, value_len);
            slow_down(500_000);
            let pages = client_of(world, &[0]).kv().scan("s/", &KvGet::prefix(), 0).expect("a scan").pages();
            assert_eq!(pages.iter().map(|page| page.kvs.len()).sum::<usize>(), keys);
            assert_received_at_most(bytes + surplus);
        });
    }
}

#[test]
fn a_link_that_becomes_slow_costs_a_scan_one_deadline() {
    on_cluster(|world| {
        fill(world, "s/", 4000, 2000);
        let scan = client_of(world, &[0]).kv().scan("s/", &KvGet::prefix(), 0).expect("a scan");
        let before = scan.page().kvs.len() + scan.page().kvs.len();
        slow_down(100_000);
        assert_eq!(scan.next_with(None).expect_err("a large page").status, ETCD_ERR_DEADLINE_EXCEEDED);
        assert_eq!(before + scan.pages().iter().map(|page| page.kvs.len()).sum::<usize>(), 4000);
    });
}

#[test]
fn a_scan_passes_a_link_that_breaks_under_large_pages() {
    // A cut after 8000 bytes comes before the first frame of the page is complete.
    for every_bytes in [8000, 20_000] {
        on_cluster(move |world| {
            fill(world, "s/", 300, 200);
            cut_responses(every_bytes);
            let pages = client_of(world, &[0, 1, 2]).kv().scan("s/", &KvGet::prefix(), 0).expect("a scan").pages();
            assert_eq!(pages.iter().map(|page| page.kvs.len()).sum::<usize>(), 300);
        });
    }
}

#[test]
fn a_scan_passes_such_a_link_also_if_its_client_waits_for_the_cluster() {
    on_cluster(|world| {
        fill(world, "s/", 1000, 1000);
        cut_responses(200_000);
        let client = client_with(world, &[0], |config| config.wait_for_ready());
        let pages = client.kv().scan("s/", &KvGet::prefix(), 0).expect("a scan").pages();
        assert_eq!(pages.iter().map(|page| page.kvs.len()).sum::<usize>(), 1000);
    });
}

#[test]
fn a_state_passes_a_link_that_breaks_under_large_pages() {
    on_cluster(|world| {
        fill(world, "s/", 300, 200);
        cut_responses(20_000);
        let watcher =
            client_of(world, &[0, 1, 2]).kv().watch("s/", &KvWatch::prefix().with_state()).expect("a watcher");
        assert_eq!(watcher.result().expect("the state, and no error before it").events.len(), 300);
    });
}

#[test]
fn an_outage_does_not_shorten_the_next_page() {
    on_cluster(|world| {
        fill(world, "s/", 30, 20);
        let scan = client_of(world, &[1]).kv().scan("s/", &KvGet::prefix(), 10).expect("a scan");
        scan.page();
        world.etcd.kill(1);
        assert_eq!(scan.next_with(None).expect_err("an outage").status, ETCD_ERR_CLUSTER);
        world.etcd.start_again(1);
        assert_eq!(scan.page().kvs.len(), 10);
    });
}

#[test]
fn no_key_is_read_twice() {
    on_cluster(|world| {
        let bytes = fill(world, "s/", 40, 5000);
        client_of(world, &[0]).kv().scan("s/", &KvGet::prefix(), 0).expect("a scan").pages();
        assert_received_at_most(bytes + 5000);
    });
}

#[test]
fn large_values_after_small_ones_come_in_pages_near_the_intended_size() {
    on_cluster(|world| {
        let bytes = fill(world, "s/a", 100, 20) + fill(world, "s/b", 200, 100_000);
        let pages = client_of(world, &[0]).kv().scan("s/", &KvGet::prefix(), 0).expect("a scan").pages();
        let sizes: Vec<usize> = pages.iter().map(|page| page.kvs.iter().map(|kv| kv.value.len()).sum()).collect();
        assert!(sizes.iter().all(|size| *size <= 8 << 20), "{sizes:?}");
        assert_eq!(sizes.iter().sum::<usize>() as u64, bytes);
        assert_received_at_most(bytes + 400_000);
    });
}

#[test]
fn a_state_arrives_although_one_value_takes_longer_than_the_timeout() {
    on_cluster(|world| {
        let bytes = fill(world, "s/", 5, 800_000);
        slow_down(100_000);
        let watcher = client_of(world, &[0]).kv().watch("s/", &KvWatch::prefix().with_state()).expect("a watcher");
        watcher.next_with(Some(&Context::with_timeout_ms(60_000))).expect("the state, and no error before it");
        assert_received_at_most(bytes + 1_200_000);
    });
}
