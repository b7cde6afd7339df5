//! Threads raise one counter with updates and receipts while members are killed. No call fails, and the counter is
//! exact. ETCD_FAULT_COUNT is how far they count.

use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::thread;
use std::time::Instant;

use etcd_client::{Client, Context};
use etcd_test_checker::{Clock, counters};
use etcd_test_clients::{PATIENT, ValueText, config};
use etcd_test_load::counter_calls::Form;
use etcd_test_support::{EtcdCluster, EtcdServer, ProxyKind, ReverseProxy, wait_until};

use crate::faults::StopWhenDropped;
use crate::settings::{self, Seed};
use crate::updaters::{self, COUNTER, Updater};

const THREADS: usize = 16;

/// The updates between the return of a member and the death of the next.
const CALM_UPDATES: u64 = 200;

/// The threads go on until then, however quickly they count.
const MIN_KILLS: usize = 2;

#[derive(Clone, Copy, PartialEq, Eq)]
enum Updates {
    Separate,
    /// By two clients, so that the commit of a group can meet a conflict.
    Combined,
}

fn count(proxy: Option<ProxyKind>, updates: Updates) {
    let cluster = EtcdCluster::start_with(3, EtcdServer::builder().enable_v2(false).plain());
    let proxy = proxy.map(|kind| ReverseProxy::builder(kind, &cluster.endpoints()).start());
    let endpoints = proxy.as_ref().map_or(cluster.endpoints(), |proxy| vec![proxy.endpoint()]);
    let with_receipts = config(&endpoints).set("receipts", "receipts/");
    let client = |config| Client::new(config).expect("a client");
    let clients = match updates {
        Updates::Separate => vec![client(with_receipts)],
        Updates::Combined => (0..2).map(|_| client(with_receipts.clone().set("combine_updates", "true"))).collect(),
    };
    let (total, done, may_end, began) = (settings::count(), AtomicU64::new(0), AtomicBool::new(false), Instant::now());
    let (seed, clock) = (Seed::choose("counter"), Clock::start());
    let work = &|thread: usize| {
        let (mut updater, mut random) = (Updater::new(clock, thread), seed.sequence(thread as u64));
        while done.load(Ordering::Relaxed) < total || !may_end.load(Ordering::Relaxed) {
            let (context, form) = (Context::with_timeout(PATIENT), Form::choose(|limit| random.below(limit)));
            updater.call(clients[thread % clients.len()].kv(), Some(&context), form).expect("no call fails");
            done.fetch_add(form.raises().into(), Ordering::Relaxed);
        }
        updater.calls
    };
    let mut kills = 0;
    let calls = thread::scope(|scope| {
        let _ending = StopWhenDropped(&may_end);
        let workers: Vec<_> = (0..THREADS).map(|thread| scope.spawn(move || work(thread))).collect();
        let goes_on = || {
            let goal = done.load(Ordering::Relaxed) + CALM_UPDATES;
            let have_ended = || workers.iter().all(|worker| worker.is_finished());
            wait_until("the counter rises", || done.load(Ordering::Relaxed) >= goal || have_ended());
            !have_ended()
        };
        while goes_on() {
            // Every other victim leads. The others include the member that has the client's writes.
            let victim = &cluster[if kills % 2 == 0 { cluster.leader() } else { kills / 2 % 3 }];
            victim.kill();
            kills += 1;
            may_end.store(kills >= MIN_KILLS, Ordering::Relaxed);
            goes_on();
            victim.start_again();
            cluster.wait_healthy();
        }
        workers.into_iter().flat_map(|worker| worker.join().expect("no panic")).collect()
    });
    println!("{done:?} updates in {:.0?}, with {kills} kills", began.elapsed());
    let (changes, combines) = (cluster[0].oracle().v3().changes_after(1), updates == Updates::Combined);
    assert_eq!(updaters::assert_exact(calls, &changes, "", combines) > 0, combines, "whether commits were shared");
    let counter = client(config(&cluster.endpoints())).kv().get(COUNTER).timeout(PATIENT).wait().expect("a get");
    assert_eq!(counters::count(counter.value_text()), done.into_inner() as i64);
}

#[test]
fn updates_with_receipts_count_exactly_while_members_are_killed() {
    count(None, Updates::Separate);
}

#[test]
fn combined_updates_do_so_too() {
    count(None, Updates::Combined);
}

mod long {
    use super::*;

    #[test]
    #[ignore = "long: make test-counter"]
    fn they_do_so_behind_haproxy_over_http2() {
        count(Some(ProxyKind::HaproxyHttp2), Updates::Separate);
        count(Some(ProxyKind::HaproxyHttp2), Updates::Combined);
    }

    #[test]
    #[ignore = "long: make test-counter"]
    fn they_do_so_behind_haproxy_over_tcp() {
        count(Some(ProxyKind::HaproxyTcp), Updates::Separate);
        count(Some(ProxyKind::HaproxyTcp), Updates::Combined);
    }
}
