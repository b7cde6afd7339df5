//! Property "cost": bytes, requests, logins and connections stay within a small multiple of the work.

use super::trouble::Trouble;
use super::{Check, Judge};
use crate::etcd::Etcd;
use crate::front::Front;
use crate::machine;
use crate::network::{self, Host};
use crate::schedule::{Fault, Kind, Schedule, Work};

/// docs/contributing/design.md: to each of three endpoints, four silent connections, four that are being opened, and one that
/// looks for the client's cluster; one for watches, and four for renewals.
const MAX_SOCKETS: u64 = 3 * (4 + 4 + 1) + 1 + 4;

/// What the programs of all clients have asked for and got.
#[derive(Debug, Clone, Copy, Default)]
pub struct Effort {
    pub calls: u64,
    pub failed_calls: u64,
    /// The keys and values that programs have sent or received, and those that a mirror had to follow.
    pub bytes: u64,
    /// Watchers, mirrors, sessions and registrations: each has a cost in time, too.
    pub long_lived: u64,
    pub new_clients: u64,
    /// Each is another client on the host of a load, for the whole run.
    pub tenants: u64,
    /// Those that programs were shown. Each can cost a request.
    pub ttls: u64,
}

pub fn check(etcd: &Etcd, judge: &Judge, schedule: &Schedule, effort: Effort, trouble: &Trouble) {
    let clients = schedule.clients();
    let traffic: Vec<_> = clients.iter().map(|client| network::traffic(Host::Client(*client))).collect();
    let (requests, clients) = (etcd.requests(), clients.len() as u64 + effort.tenants);
    let (seconds, faults) = (machine::now().as_secs(), trouble.faults());
    // In seconds. Recovering from a fault takes about one more.
    let trouble = trouble.duration().as_secs() + faults;
    let logins = requests.iter().filter(|request| &*request.method == "Authenticate").count() as u64;
    let bytes = traffic.iter().map(|traffic| traffic.bytes_sent + traffic.bytes_received).sum();
    let stored = etcd.clusters().iter().map(|cluster| cluster.state.store.history_bytes()).max().unwrap_or(0);
    // Up to four connections for calls, four for renewals and one for watches are opened at once, each at every address.
    let racing = if schedule.setup.front == Front::Name { 9 * (schedule.setup.members as u64 - 1) } else { 0 };
    // A contender also makes asynchronous calls, for which the background thread opens its own connections.
    let has_contender = schedule.loads.iter().any(|load| matches!(load.work, Work::Lock { .. }));
    let background = if has_contender { 3 * 4 } else { 0 };
    // A server that takes few streams on a connection needs a connection for every few calls.
    let at_once = schedule.loads.iter().map(|load| match load.work {
        Work::Burst { calls } => calls as u64,
        Work::Crowd { threads, .. } | Work::TransactionCrowd { threads, .. } | Work::UpdateCrowd { threads, .. } => {
            threads
        }
        _ => 1,
    });
    // While no member answers, each gets two copies of a read, on at most 64 connections. The first copies can be on
    // another 64, which the server has closed to new calls because of their age.
    let per_member = if schedule.setup.rules.max_age_ms.is_some() { 2 * 64 } else { 64 };
    let at_once: u64 = at_once.sum();
    let (copies, members) = (2 * at_once, schedule.setup.members.max(2) as u64);
    let crowded =
        schedule.setup.rules.max_streams.map_or(0, |max| members * copies.div_ceil(max.into()).min(per_member));
    // A call that waits through an outage keeps its connection open, although that has aged and takes no other call.
    // With a limit on streams, `crowded` has counted those.
    let max_age_ms = schedule.setup.rules.max_age_ms.filter(|_| schedule.setup.rules.max_streams.is_none());
    let held = max_age_ms.map_or(0, |ms| at_once.min(members * trouble * 1000 / ms));
    // Calls, watches and renewals each replace a connection that has aged.
    let aged = schedule.setup.rules.max_age_ms.map_or(0, |ms| 3 * clients * seconds * 1000 / ms);
    // A balanced client checks up to two better members, each on a connection of its own, in a hurry four times a second.
    let trials = if schedule.settings.balanced { 2 } else { 0 };
    let newcomers = schedule.loads.iter().filter(|load| load.work == Work::Newcomers).count() as u64;
    let most_sockets = traffic.iter().map(|traffic| traffic.most_sockets).max().unwrap_or(0);
    let sockets = (1 + effort.tenants) * (MAX_SOCKETS + racing) + background + crowded + 9 * newcomers + trials;
    judge.count("aged connections that calls have held", most_sockets.saturating_sub(sockets).min(held) as usize);
    // A request that a proxy refuses never reaches etcd. Calls that wait for it share five of those in a second.
    let refused = effort.failed_calls + if schedule.settings.wait_for_ready { 5 * clients * trouble } else { 0 };
    // The key and the header of a call are also sent when it shares a request.
    let batched = effort.calls.saturating_sub(requests.len() as u64);
    let costs = [
        (Check::OpenConnections, most_sockets, sockets + held),
        (
            Check::Connects,
            traffic.iter().map(|traffic| traffic.connects).sum(),
            3 * effort.calls + 10 * clients + aged + (clients + effort.long_lived) * 10 * trouble,
        ),
        (
            Check::Requests,
            requests.len() as u64,
            4 * effort.calls + effort.ttls + (clients + effort.long_lived) * (4 * seconds + 10 * trouble),
        ),
        (Check::Logins, logins, 2 * (effort.failed_calls + effort.new_clients) + clients * (4 + 2 * trouble)),
        (
            Check::Bytes,
            bytes,
            3 * effort.bytes
                + 400 * (requests.len() as u64 + refused)
                + 100 * batched
                + stored * effort.long_lived * faults
                + resent_bytes(schedule),
        ),
    ];
    for (check, cost, limit) in costs {
        if cost > limit {
            judge.report(
                check,
                format_args!("{cost}, where {limit} would be enough for {effort:?} and {trouble} s of faults"),
            );
        }
    }
    judge.count("requests", requests.len());
    judge.count("bytes", bytes as usize);
}

/// A write with a receipt is sent until etcd takes it. So a link that cuts it, or a cluster that is overloaded, costs a
/// copy for each endpoint in each round, of which there are five in a second.
fn resent_bytes(schedule: &Schedule) -> u64 {
    let rejecting_ms = |client: usize| -> u64 {
        let rejects = |fault: &&Fault| match fault.kind {
            Kind::Cuts { host: Host::Client(other), .. } => other == client,
            kind => matches!(kind, Kind::Cuts { .. } | Kind::Overload(_)),
        };
        schedule.faults.iter().filter(rejects).filter_map(|fault| fault.for_ms).sum()
    };
    let copies = |client: usize| schedule.setup.members as u64 * 5 * rejecting_ms(client).div_ceil(1000);
    let bytes = schedule.loads.iter().map(|load| match load.work {
        Work::Calls { large_bytes, .. } if schedule.settings.has_receipts(load.client) => {
            large_bytes as u64 * copies(load.client)
        }
        _ => 0,
    });
    bytes.sum()
}
