//! Threads raise one counter with `etcd_kv_update` and receipts while members are killed. No call fails, and the counter is
//! exact. ETCD_FAULT_COUNT is how far they count.

use std::sync::atomic::{AtomicU64, Ordering};
use std::thread;
use std::time::Instant;

use etcd_test_harness::{Config, Context};
use etcd_test_support::{EtcdCluster, EtcdServer, ProxyKind, ReverseProxy, wait_until};

use crate::settings;

const THREADS: u64 = 16;
const DEADLINE_MS: i64 = 60_000;

/// The updates between the return of a member and the death of the next.
const CALM_UPDATES: u64 = 200;

fn count(proxy: Option<ProxyKind>) {
    let cluster = EtcdCluster::start_with(3, EtcdServer::builder().enable_v2(false).plain());
    let proxy = proxy.map(|kind| ReverseProxy::builder(kind, &cluster.endpoints()).start());
    let endpoints = proxy.as_ref().map_or(cluster.endpoints(), |proxy| vec![proxy.endpoint()]);
    let client = Config::new(&endpoints).receipts("receipts/").build();
    let (total, started, done, began) = (settings::count(), AtomicU64::new(0), AtomicU64::new(0), Instant::now());
    let raise = |value: Option<String>| Some((value.map_or(0, |value| value.parse().unwrap_or(0_u64)) + 1).to_string());
    let work = || {
        while started.fetch_add(1, Ordering::Relaxed) < total {
            let context = Context::with_timeout_ms(DEADLINE_MS);
            client.kv_with(Some(&context)).update("counter", None, raise).expect("no call fails");
            done.fetch_add(1, Ordering::Relaxed);
        }
    };
    let kills = thread::scope(|scope| {
        let workers: Vec<_> = (0..THREADS).map(|_| scope.spawn(work)).collect();
        let goes_on = || {
            let goal = done.load(Ordering::Relaxed) + CALM_UPDATES;
            let have_ended = || workers.iter().all(|worker| worker.is_finished());
            wait_until("the counter rises", || done.load(Ordering::Relaxed) >= goal || have_ended());
            !have_ended()
        };
        let mut kills = 0;
        while goes_on() {
            // Every other victim leads. The others include the member that has the client's writes.
            let victim = &cluster[if kills % 2 == 0 { cluster.leader() } else { kills / 2 % 3 }];
            victim.kill();
            kills += 1;
            goes_on();
            victim.start_again();
            cluster.wait_healthy();
        }
        kills
    });
    let counter = Config::new(&cluster.endpoints()).patient().build().kv().get("counter").expect("a get");
    println!("{total} updates in {:.0?}, with {kills} kills", began.elapsed());
    assert_eq!((counter.value(), counter.kv().version), (total.to_string().as_str(), total as i64));
    assert!(kills > 0);
}

#[test]
fn updates_with_receipts_count_exactly_while_members_are_killed() {
    count(None);
}

mod long {
    use super::*;

    #[test]
    #[ignore = "long: make test-counter"]
    fn they_do_so_behind_haproxy_over_http2() {
        count(Some(ProxyKind::HaproxyHttp2));
    }

    #[test]
    #[ignore = "long: make test-counter"]
    fn they_do_so_behind_haproxy_over_tcp() {
        count(Some(ProxyKind::HaproxyTcp));
    }
}
