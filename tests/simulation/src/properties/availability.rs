//! Property "availability": the client works whenever its cluster does, also during a fault.
//!
//! A member *serves* a client while it has a quorum and the client can reach it. Once one member has served a client for
//! `SETTLING`, and for as long as it goes on, that client's calls must succeed, its sessions live and its watchers advance.
//! `schedule/extremes.rs` has the exception.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::time::Duration;

use crate::front::Front;
use crate::load::Shared;
use crate::machine;
use crate::network::{self, Host};
use crate::schedule::{Fault, Kind, Work};

const SETTLING: Duration = Duration::from_secs(5);
/// No fault is shorter, and a member changes its role only at these intervals.
const SAMPLE_INTERVAL: Duration = Duration::from_millis(100);

/// What the longest call needs on a new connection: a lease, a receipt, a login that is refused and another, and its write.
const ROUND_TRIPS: u32 = 12;
const FLUSHES: u32 = 6;
/// A response can have each of the small keys, with a large value.
const LARGE_VALUES: u64 = 8;

/// Since when each member has served each client.
#[derive(Default)]
pub struct Availability(RefCell<BTreeMap<(usize, usize), Duration>>);

impl Availability {
    /// It never ends.
    pub async fn observe(&self, shared: &Shared) {
        loop {
            self.sample(shared);
            machine::sleep(SAMPLE_INTERVAL).await;
        }
    }

    /// Overlapping faults can leave a client with other endpoints for less than `SAMPLE_INTERVAL`.
    pub fn sample(&self, shared: &Shared) {
        let mut served_since = self.0.borrow_mut();
        for client in shared.schedule.clients() {
            for member in 0..shared.schedule.setup.members {
                match serves(shared, member, client) {
                    true => _ = served_since.entry((client, member)).or_insert(machine::now()),
                    false => _ = served_since.remove(&(client, member)),
                }
            }
        }
    }

    /// Whether the client has had to work from `began` until now, at a task for which it has the time `limit`. Only what
    /// link and disk can serve in half of that time is judged.
    pub fn has_held(&self, shared: &Shared, client: usize, began: Duration, limit: Duration) -> bool {
        let since = began.saturating_sub(SETTLING);
        let is_recent = |fault: &&Fault| fault.meets(since, machine::now());
        let kinds = || shared.schedule.faults.iter().filter(is_recent).map(|fault| fault.kind);
        let has_served = |member| {
            self.0.borrow().get(&(client, member)).is_some_and(|from| *from <= since) && serves(shared, member, client)
        };
        (0..shared.schedule.setup.members).any(has_served)
            && !shared.schedule.has_two_extremes(client, since, machine::now())
            && !kinds().any(|kind| interrupts(shared, kind, client))
            && kinds().map(|kind| delay(shared, kind, client)).sum::<Duration>() <= limit / 2
    }
}

fn serves(shared: &Shared, member: usize, client: usize) -> bool {
    let (etcd, setup) = (&shared.world.etcd, shared.schedule.setup);
    let are_linked = |one, other| network::is_open(one, other) && network::is_open(other, one);
    let works_for = |host, member| etcd.can_serve(member) && are_linked(host, Host::Member(member));
    match setup.front {
        Front::Nothing | Front::Name => {
            works_for(Host::Client(client), member)
                && shared.only_members.borrow().get(&client).is_none_or(|only| *only == member)
        }
        // The front chooses the member, and passes over only one that refuses its connection.
        Front::Balancer | Front::Proxy | Front::RefusingProxy => {
            let refuses = |other| etcd.is_down(other) && are_linked(Host::Front, Host::Member(other));
            are_linked(Host::Client(client), Host::Front)
                && works_for(Host::Front, member)
                && (0..setup.members).all(|other| works_for(Host::Front, other) || refuses(other))
        }
    }
}

/// Whether a fault keeps the client from every member, although the members and the routes to them are well.
fn interrupts(shared: &Shared, kind: Kind, client: usize) -> bool {
    let setup = shared.schedule.setup;
    match kind {
        Kind::NewPassword => true,
        Kind::Pause(struck) | Kind::Suspend(struck) | Kind::Silence { client: struck, .. } => struck == client,
        Kind::Cuts { host: Host::Client(struck), .. } | Kind::Reset(Host::Client(struck)) => struck == client,
        Kind::Cuts { .. } => true,
        Kind::Reset(_) => setup.members == 1,
        _ => false,
    }
}

/// The most that a slow link or disk adds to one call.
fn delay(shared: &Shared, kind: Kind, client: usize) -> Duration {
    let loads = || shared.schedule.loads.iter();
    let largest =
        loads().map(|load| if let Work::Calls { large_bytes, .. } = load.work { large_bytes } else { 0 }).max();
    let bytes_of = |work: Work| match work {
        Work::Burst { calls } => calls as u64 * largest.unwrap_or(0) as u64,
        Work::Watcher(_) | Work::Mirror { .. } | Work::MirrorCrowd { .. } | Work::Scan { .. } => {
            shared.world.etcd.store().history_bytes()
        }
        _ => LARGE_VALUES * largest.unwrap_or(0) as u64,
    };
    match kind {
        Kind::SlowDisk { ms } => FLUSHES * Duration::from_millis(ms),
        Kind::Latency { client: slow, round_trip_ms } if slow == client => {
            ROUND_TRIPS * Duration::from_millis(round_trip_ms)
        }
        Kind::SlowLink { client: slow, bytes_per_second } | Kind::SharedLink { client: slow, bytes_per_second }
            if slow == client =>
        {
            let bytes: u64 = loads().filter(|load| load.client == client).map(|load| bytes_of(load.work)).sum();
            Duration::from_millis(1000 * bytes / bytes_per_second)
        }
        _ => Duration::ZERO,
    }
}
