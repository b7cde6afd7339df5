//! The histories of calls, watches and locks, from clients that know only the proxy's address.

use std::time::Duration;

use etcd_test_support::ProxyKind::{self, *};
use etcd_test_support::relay::Mode;
use etcd_test_support::{EtcdServer, Laboratory, Relay, ReverseProxy};

use crate::faults::in_time;
use crate::kv_watch::Scenario::{Election, Follower, Leader};
use crate::locks::Step::{CutOffHolder, KillHolder, StopHolder};
use crate::schedule::Kind::{self, *};
use crate::schedule::{Fault, Lasts, Step, Victim, schedule};
use crate::settings::Seed;
use crate::{kv, kv_watch, linearizable, locks};

/// The faults that a proxy turns into something else than a client would see by itself.
const KINDS: &[Kind] = &[Kill, Freeze, CutOff, Isolate, LoseRequests, LoseAnswers, Unplug, RollingRestart, HandOver];

/// The link between the clients and the proxy.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Link {
    Fast,
    Slow,
}

const SLOW: Mode = Mode::Slow { delay: Duration::from_millis(40), bytes_per_second: 250_000 };

/// Runs a check with the only endpoint of a new cluster.
fn through(kind: ProxyKind, link: Link, check: impl FnOnce(&Laboratory, &[String])) {
    println!("{kind:?}, {link:?}");
    let laboratory = Laboratory::start_with(3, EtcdServer::builder().enable_v2(false).plain());
    let proxy = ReverseProxy::builder(kind, &laboratory.endpoints()).start_in(&laboratory);
    let relay = (link == Link::Slow).then(|| laboratory.in_client_namespace(|| Relay::to(proxy.endpoint())));
    relay.iter().for_each(|relay| relay.set_mode(SLOW));
    check(&laboratory, &[relay.as_ref().map_or(proxy.endpoint(), Relay::endpoint)]);
}

/// Each kind at least once. A proxy without health checks keeps sending requests to a broken member, so that a number of
/// writes would take too long.
fn random_steps() -> impl Iterator<Item = Step> + Send {
    in_time(schedule(Seed::choose("faults"), KINDS), KINDS.len()).map(|Step { fault, lasts }| {
        let victim = if fault.victim == Victim::Pinned { Victim::Leader } else { fault.victim };
        let lasts = if let Lasts::Writes(_) = lasts { Lasts::RunningCalls } else { lasts };
        Step { fault: Fault { victim, ..fault }, lasts }
    })
}

fn short_form(kind: ProxyKind, link: Link) {
    through(kind, link, |laboratory, endpoints| {
        let kill = Step { fault: Fault { kind: Kill, victim: Victim::Leader }, lasts: Lasts::Writes(20) };
        // The contest needs a new store.
        locks::check_at(laboratory, endpoints, [StopHolder].into_iter());
        kv::check_at(laboratory, endpoints, [kill].into_iter());
        kv_watch::check_at(laboratory, endpoints, Election);
    });
}

#[test]
fn the_promises_hold_behind_nginx() {
    short_form(Nginx, Link::Fast);
}

#[test]
fn the_promises_hold_behind_haproxy_for_http2() {
    short_form(HaproxyHttp2, Link::Fast);
}

#[test]
fn the_promises_hold_behind_haproxy_for_tcp_over_a_slow_link() {
    short_form(HaproxyTcp, Link::Slow);
}

/// Repeats `items` for as long as a load runs, and at least once.
fn repeated<T: Clone>(items: Vec<T>) -> impl Iterator<Item = T> {
    let count = items.len();
    in_time(items.into_iter().cycle(), count)
}

fn transactions(laboratory: &Laboratory, endpoints: &[String]) {
    kv::check_at(laboratory, endpoints, random_steps());
}

fn keys(laboratory: &Laboratory, endpoints: &[String]) {
    linearizable::check_at(laboratory, endpoints, random_steps());
}

fn watches(laboratory: &Laboratory, endpoints: &[String]) {
    let scenarios = [Kill, Freeze, CutOff, Isolate].into_iter().flat_map(|kind| [Follower(kind), Leader(kind)]);
    repeated(scenarios.collect()).for_each(|scenario| kv_watch::check_at(laboratory, endpoints, scenario));
}

fn locks(laboratory: &Laboratory, endpoints: &[String]) {
    let of_members = [Kill, Freeze, Isolate].map(|kind| [locks::Step::Follower(kind), locks::Step::Leader(kind)]);
    let steps = [&[CutOffHolder, KillHolder, StopHolder], of_members.as_flattened()].concat();
    locks::check_at(laboratory, endpoints, repeated(steps));
}

/// A module for each route, with a test for each history.
macro_rules! long_forms {
    ($($route:ident: $kind:expr, $link:expr;)*) => {
        $(mod $route {
            use super::*;
            long_forms!($kind, $link => transactions keys watches locks);
        })*
    };
    ($kind:expr, $link:expr => $($history:ident)*) => {
        $(#[test]
        #[ignore = "long: make test-proxies"]
        fn $history() {
            through($kind, $link, super::$history);
        })*
    };
}

mod long {
    use super::*;

    long_forms! {
        nginx: Nginx, Link::Fast;
        nginx_slow: Nginx, Link::Slow;
        haproxy_http2: HaproxyHttp2, Link::Fast;
        haproxy_http2_slow: HaproxyHttp2, Link::Slow;
        haproxy_tcp: HaproxyTcp, Link::Fast;
        haproxy_tcp_slow: HaproxyTcp, Link::Slow;
    }
}
