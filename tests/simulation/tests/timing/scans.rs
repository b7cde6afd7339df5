//! The parts of scans, states, listings and lists of keys follow the speed of the link and the size of the values.

use etcd_client::ErrorKind;
use etcd_client::keys::GetOptions;
use etcd_client::kv::{GetResponse, PutOptions, Scan, Txn};
use etcd_test_simulation::etcd::Treatment::*;
use etcd_test_simulation::etcd::messages::{RangeRequest, TxnRequest};
use etcd_test_simulation::network::{self, Condition, Direction};
use etcd_test_simulation::world::{Setup, World, simulate};
use prost::Message;

use crate::fixture::*;

/// Returns the bytes of the values.
fn fill(world: &World, prefix: &'static str, keys: usize, value_len: usize) -> u64 {
    as_other_client(world, move |client| {
        let per_commit = (1_000_000 / value_len).clamp(1, 100);
        for first in (0..keys).step_by(per_commit) {
            let put = |txn: Txn, number| txn.put(format!("{prefix}{number:05}"), vec![b'v'; value_len]);
            client.kv().commit(&(first..keys.min(first + per_commit)).fold(Txn::new(), put)).wait().expect("written");
        }
    });
    (keys * value_len) as u64
}

/// The next page, which must exist.
#[track_caller]
pub fn next_page(scan: &mut Scan) -> GetResponse {
    let page = scan.next().wait().expect("no error").expect("a page");
    assert!(!page.kvs.is_empty(), "an empty page");
    page
}

/// All remaining pages.
#[track_caller]
fn pages_of(scan: Scan) -> Vec<GetResponse> {
    let pages: Vec<_> = scan.into_iter().collect::<Result<_, _>>().expect("no error");
    assert!(pages.iter().all(|page| !page.kvs.is_empty()), "an empty page");
    pages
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
            let pages = pages_of(client_of(world, &[0]).kv().scan("s/", &by_prefix()).expect("a scan"));
            assert_eq!(pages.iter().map(|page| page.kvs.len()).sum::<usize>(), keys);
            assert_received_at_most(bytes + surplus);
        });
    }
}

#[test]
fn a_link_that_becomes_slow_costs_a_scan_one_deadline() {
    on_cluster(|world| {
        fill(world, "s/", 4000, 2000);
        let mut scan = client_of(world, &[0]).kv().scan("s/", &by_prefix()).expect("a scan");
        let before = next_page(&mut scan).kvs.len() + next_page(&mut scan).kvs.len();
        slow_down(100_000);
        assert_eq!(scan.next().wait().expect_err("a large page").kind(), ErrorKind::DeadlineExceeded);
        assert_eq!(before + pages_of(scan).iter().map(|page| page.kvs.len()).sum::<usize>(), 4000);
    });
}

#[test]
fn a_scan_passes_a_link_that_breaks_under_large_pages() {
    // A cut after 8000 bytes comes before the first frame of the page is complete.
    for every_bytes in [8000, 20_000] {
        on_cluster(move |world| {
            fill(world, "s/", 300, 200);
            cut_responses(every_bytes);
            let pages = pages_of(client_of(world, &[0, 1, 2]).kv().scan("s/", &by_prefix()).expect("a scan"));
            assert_eq!(pages.iter().map(|page| page.kvs.len()).sum::<usize>(), 300);
        });
    }
}

#[test]
fn a_scan_passes_such_a_link_also_if_its_client_waits_for_the_cluster() {
    on_cluster(|world| {
        fill(world, "s/", 1000, 1000);
        cut_responses(200_000);
        let client = client_with(world, &[0], |config| config.wait_for_ready(true));
        let pages = pages_of(client.kv().scan("s/", &by_prefix()).expect("a scan"));
        assert_eq!(pages.iter().map(|page| page.kvs.len()).sum::<usize>(), 1000);
    });
}

#[test]
fn a_state_passes_a_link_that_breaks_under_large_pages() {
    on_cluster(|world| {
        fill(world, "s/", 300, 200);
        cut_responses(20_000);
        let mut watcher = client_of(world, &[0, 1, 2]).kv().watch_with("s/", &prefix_with_state()).expect("a watcher");
        assert_eq!(next_result(&mut watcher).expect("the state, and no error before it").events.len(), 300);
    });
}

#[test]
fn an_outage_does_not_shorten_the_next_page() {
    on_cluster(|world| {
        fill(world, "s/", 30, 20);
        let mut scan = client_of(world, &[1]).kv().scan_in_pages("s/", &by_prefix(), 10).expect("a scan");
        next_page(&mut scan);
        world.etcd.kill(1);
        assert_eq!(scan.next().wait().expect_err("an outage").kind(), ErrorKind::Cluster);
        world.etcd.start_again(1);
        assert_eq!(next_page(&mut scan).kvs.len(), 10);
    });
}

#[test]
fn no_key_is_read_twice() {
    on_cluster(|world| {
        let bytes = fill(world, "s/", 40, 5000);
        pages_of(client_of(world, &[0]).kv().scan("s/", &by_prefix()).expect("a scan"));
        assert_received_at_most(bytes + 5000);
    });
}

#[test]
fn large_values_after_small_ones_come_in_pages_near_the_intended_size() {
    on_cluster(|world| {
        let bytes = fill(world, "s/a", 100, 20) + fill(world, "s/b", 200, 100_000);
        let pages = pages_of(client_of(world, &[0]).kv().scan("s/", &by_prefix()).expect("a scan"));
        let sizes: Vec<usize> = pages.iter().map(|page| page.kvs.iter().map(|kv| kv.value().len()).sum()).collect();
        assert!(sizes.iter().all(|size| *size <= 8 << 20), "{sizes:?}");
        assert_eq!(sizes.iter().sum::<usize>() as u64, bytes);
        assert_received_at_most(bytes + 400_000);
    });
}

#[test]
fn a_scan_does_not_hold_a_response_of_many_times_the_intended_size() {
    on_cluster(|world| {
        fill(world, "s/a", 70, 16);
        fill(world, "s/b", 450, 150_000);
        let mut scan = client_of(world, &[0]).kv().scan("s/", &by_prefix()).expect("a scan");
        let mut keys = 0;
        while keys < 520 {
            let before = network::traffic(CLIENT).bytes_received;
            keys += next_page(&mut scan).kvs.len();
            let received = network::traffic(CLIENT).bytes_received - before;
            assert!(received <= 32 << 20, "{received} bytes for one page");
        }
    });
}

#[test]
fn a_state_arrives_although_one_value_takes_longer_than_the_timeout() {
    on_cluster(|world| {
        let bytes = fill(world, "s/", 5, 800_000);
        slow_down(100_000);
        let mut watcher = client_of(world, &[0]).kv().watch_with("s/", &prefix_with_state()).expect("a watcher");
        watcher.next().timeout(ms(60_000)).wait().expect("the state, and no error before it");
        assert_received_at_most(bytes + 1_200_000);
    });
}

fn names(prefix: &str, count: usize) -> Vec<String> {
    (0..count).map(|number| format!("{prefix}{number:05}")).collect()
}

/// Tiny, usual, huge and mixed values, as numbers of keys and lengths.
const MIXTURES: [&[(usize, usize)]; 4] = [&[(3000, 1)], &[(128, 15_000)], &[(12, 150_000)], &[(600, 1), (8, 150_000)]];

fn fill_mixture(world: &World, runs: &[(usize, usize)]) -> Vec<String> {
    let fill_run = |(&(keys, len), prefix)| (fill(world, prefix, keys, len), names(prefix, keys)).1;
    runs.iter().zip(["/s/a", "/s/b"]).flat_map(fill_run).collect()
}

#[test]
fn every_read_in_parts_passes_a_slow_link_and_one_that_breaks() {
    for (runs, is_slow) in MIXTURES.into_iter().flat_map(|runs| [(runs, true), (runs, false)]) {
        on_cluster(move |world| {
            let keys = fill_mixture(world, runs);
            if is_slow {
                slow_down(250_000)
            } else {
                cut_responses(200_000)
            }
            let client = || client_of(world, &[0]);
            let pages = pages_of(client().kv().scan("/s/", &by_prefix()).expect("a scan"));
            assert_eq!(pages.iter().map(|page| page.kvs.len()).sum::<usize>(), keys.len());
            let found = client().kv().get_many(&keys).wait().expect("a list").kvs;
            assert_eq!(found.iter().flatten().count(), keys.len());
            for recursive in [false, true] {
                let listing =
                    client().keys().get_with("/s", &GetOptions::new().recursive(recursive)).timeout(ms(60_000)).wait();
                assert_eq!(listing.expect("a listing").node().expect("a node").children().len(), keys.len());
            }
            let mut watcher = client().kv().watch_with("/s/", &prefix_with_state()).expect("a watcher");
            assert_eq!(watcher.next().timeout(ms(60_000)).wait().expect("a state").events.len(), keys.len());
        });
    }
}

#[test]
fn a_list_on_a_slow_link_is_read_once() {
    on_cluster(|world| {
        let bytes = fill(world, "s/", 128, 15_000);
        slow_down(250_000);
        client_of(world, &[0]).kv().get_many(names("s/", 128)).wait().expect("a list");
        assert_received_at_most(bytes + 20_000);
    });
}

#[test]
fn every_list_begins_with_few_keys_whatever_the_last_one_has_found() {
    for earlier in ["missing/", "small/"] {
        on_cluster(move |world| {
            fill(world, "small/", 10, 1);
            fill(world, "large/", 128, 10_000);
            let client = client_of(world, &[0]);
            client.kv().get_many(names(earlier, 10)).wait().expect("a list");
            world.etcd.forget_requests();
            client.kv().get_many(names("large/", 128)).wait().expect("another list");
            let requests = world.etcd.requests();
            let reads = requests.iter().filter(|request| &*request.method == "Txn");
            let most_keys = reads.map(|request| decode::<TxnRequest>(request).success.len()).max();
            assert_eq!(most_keys, Some(32), "after {earlier}");
        });
    }
}

#[test]
fn a_list_shrinks_after_a_timeout() {
    on_cluster(|world| {
        fill(world, "s/", 200, 2000);
        let (client, keys) = (client_of(world, &[0]), names("s/", 200));
        client.kv().get_many(&keys).wait().expect("a list");
        slow_down(20_000);
        client.kv().get_many(&keys).wait().expect("the same list");
    });
}

#[test]
fn a_list_is_written_over_a_slow_link() {
    on_cluster(|world| {
        slow_down(20_000);
        let pairs = names("s/", 100).into_iter().map(|key| (key, [b'v'; 5000]));
        client_of(world, &[0]).kv().put_many(pairs).wait().expect("all puts");
    });
}

#[test]
fn puts_on_a_lease_that_etcd_takes_long_to_check_go_in_short_requests() {
    simulate(Setup { has_users: true, ..Setup::default() }, |world| {
        let client = client_of(world, &[0]);
        let lease = client.session(ms(3_600_000)).wait().expect("a session");
        let puts = |request: &_| decode::<TxnRequest>(request).success.len() as u64;
        world.etcd.intercept(move |request| match &*request.method {
            "Txn" => ServeAfter(ms(20 * puts(request))),
            "Put" => ServeAfter(ms(20)),
            _ => Serve,
        });
        let options = PutOptions::new().lease(lease.lease());
        let pairs = names("s/", 300).into_iter().map(|key| (key, ""));
        client.kv().put_many_with(pairs, &options).wait().expect("all puts");
        let longest = world.etcd.requests().iter().filter(|it| &*it.method == "Txn").map(puts).max();
        assert!(matches!(longest, Some(4..=10)), "{longest:?}");
    });
}

#[test]
fn a_scan_fails_if_the_server_has_left_keys_out() {
    on_cluster(|world| {
        fill(world, "s/", 100, 1);
        let mut scan = client_of(world, &[0]).kv().scan("s/", &by_prefix()).expect("a scan");
        next_page(&mut scan);
        world.etcd.intercept(|request| {
            ServeInstead(RangeRequest { key: "s/00050".into(), ..decode(request) }.encode_to_vec().into())
        });
        let failure = scan.next().wait().expect_err("a gap");
        assert_eq!(failure.kind(), ErrorKind::Api);
        assert!(failure.to_string().contains("counted 100 keys in a range, but has sent only 82"), "{failure:?}");
    });
}

#[test]
fn a_listing_skips_large_subdirectories_and_has_the_ttls_of_all_its_pages() {
    on_cluster(|world| {
        let bytes = ["/s/a/", "/s/b/", "/s/c/"].map(|prefix| fill(world, prefix, 3000, 100)).iter().sum::<u64>();
        let with_ttl = PutOptions::new().ttl(ms(60_000));
        as_other_client(world, move |other| other.kv().put_with("/s/d", "v", &with_ttl).wait()).expect("a put");
        let listing = client_of(world, &[0]).keys().get("/s").wait().expect("a listing");
        let children: Vec<_> = listing.node().expect("a node").children().collect();
        let shown: Vec<_> =
            children.iter().map(|node| (str::from_utf8(node.key()).expect("UTF-8"), node.ttl_seconds())).collect();
        assert_eq!(shown, [("/s/a", None), ("/s/b", None), ("/s/c", None), ("/s/d", Some(60))]);
        assert_received_at_most(bytes / 5);
    });
}

#[test]
fn a_page_that_ends_at_a_hidden_key_does_not_hide_its_directory() {
    on_cluster(|world| {
        for (prefix, keys) in [("/s/a", 1023), ("/s/b/_", 1), ("/s/b/c", 1)] {
            fill(world, prefix, keys, 1);
        }
        let listing = client_of(world, &[0]).keys().get("/s").wait().expect("a listing");
        let children: Vec<_> = listing.node().expect("a node").children().collect();
        assert_eq!((children.len(), children[1023].key()), (1024, &b"/s/b"[..]));
    });
}
