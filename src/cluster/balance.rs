//! Leads a balanced client back to its first choice.
//!
//! The ring of such a client keeps its random order, and earlier endpoints are *better*. While the pin or a stream is not
//! at the first, each better one is on *trial*: it must pass every check for a while, on one connection. The first that
//! has done so gets the pin, and the streams behind it move when that is safe for them.

use std::sync::Arc;
use std::time::{Duration, Instant};

use super::Cluster;
use super::caller::Caller;
use super::endpoint::Endpoint;
use super::health::{Evidence, Proof};
use super::member_check::{QUORUM_TIMEOUT, Question, check};
use crate::common::backoff::pauses;
use crate::common::log::Level;
use crate::common::simulation::{Branch, reach};
use crate::common::{random, simulation};
use crate::net::pool::Pool;
use crate::rt::clock;

/// Each client's trials last between once and twice this time, so that clients return one by one.
const SHORTEST_TRIAL: Duration = Duration::from_secs(40);

/// A member that needs longer for a check has been stopped, overloaded or without a leader, unless the link or the
/// whole cluster is that slow.
const SLOW_CHECK: Duration = Duration::from_secs(1);
/// A return that lasts less than this is a *relapse*. One can be the next rolling restart, and each further one doubles the
/// length of a trial.
const RELAPSE_WITHIN: Duration = Duration::from_secs(600);
const MAX_DOUBLINGS: u32 = 4;

struct Trial {
    endpoint: Endpoint,
    /// It has a pool of its own. A restart between two checks shows only in that it needs a new connection.
    caller: Caller,
    /// It uses the client's own pool, to compare with the endpoint in use.
    client: Caller,
    well_since: Instant,
}

impl Trial {
    fn new(caller: &Caller, endpoint: &Endpoint) -> Trial {
        let pool = Pool::separate();
        // A server of another cluster then only fails, and does not make the client ask which cluster is its own.
        let endpoint = endpoint.clone().with_cluster(caller.cluster.membership.id().or(endpoint.cluster()));
        Trial {
            endpoint,
            caller: Caller { pool, ..caller.clone() }.unbounded(),
            client: caller.clone(),
            well_since: clock::now(),
        }
    }

    /// Returns for how long the member has been well, or None if it fails.
    async fn check(&mut self) -> Option<Duration> {
        let (started, connects) = (clock::now(), self.caller.pool.connects());
        check(&self.caller, &self.endpoint, Question::Well, QUORUM_TIMEOUT).await.ok()?;
        if self.caller.pool.connects() != connects || self.is_slow(clock::since(started)).await {
            self.well_since = clock::now();
            return Some(Duration::ZERO);
        }
        Some(clock::since(self.well_since))
    }

    async fn is_slow(&self, took: Duration) -> bool {
        let endpoints = self.caller.cluster.ring.current();
        let Some(in_use) = endpoints.pinned().filter(|_| took > SLOW_CHECK) else { return false };
        // In the trial's pool, its connection would count as a restart.
        check(&self.client, in_use, Question::Well, took / 2).await.is_ok()
    }

    /// Open streams outlast their login, and a restarted member has forgotten some tokens, so a move could end what works.
    async fn is_safe(&self) -> bool {
        check(&self.caller, &self.endpoint, Question::Login, QUORUM_TIMEOUT).await.is_ok()
    }
}

/// Runs until the client is closed.
pub async fn run(caller: Caller) {
    let (cluster, hurry) = (&caller.cluster, simulation::current().map_or(1, |simulation| simulation.hurry()));
    let length = SHORTEST_TRIAL.mul_f64(1.0 + random::generator().f64()) / hurry;
    let (mut trials, mut pauses) = (Vec::<Trial>::new(), pauses::TRIAL);
    let (mut last_move, mut relapses) = (None::<(Endpoint, Instant)>, 0_u32);
    while !cluster.closed.is_closed() {
        clock::sleep(pauses.next_pause() / hurry).await;
        let (better, mut former) = (better_endpoints(cluster), std::mem::take(&mut trials));
        let was_left = |(target, _): &mut (Endpoint, _)| better.iter().any(|better| better.is_same_endpoint(target));
        if let Some((_, moved_at)) = last_move.take_if(was_left) {
            relapses = if clock::since(moved_at) < RELAPSE_WITHIN / hurry { relapses.saturating_add(1) } else { 0 };
        }
        let needed = length * (1 << relapses.saturating_sub(1).min(MAX_DOUBLINGS));
        let mut is_promising = better.is_empty();
        for endpoint in better {
            let running = former.iter().position(|trial| trial.endpoint.is_same_endpoint(&endpoint));
            let mut trial = running.map_or_else(|| Trial::new(&caller, &endpoint), |index| former.remove(index));
            let Some(well_for) = Box::pin(trial.check()).await else { continue };
            is_promising |= !well_for.is_zero();
            if well_for < needed {
                trials.push(trial);
            } else if Box::pin(trial.is_safe()).await {
                move_to(cluster, &trial.endpoint);
                last_move = Some((trial.endpoint, clock::now()));
                break;
            }
        }
        if is_promising {
            pauses.reset();
        }
    }
}

/// The preferred endpoints before the last one that the pin or a stream is at.
fn better_endpoints(cluster: &Cluster) -> Vec<Arc<Endpoint>> {
    let endpoints = cluster.ring.current();
    let is_used = |endpoint: &Arc<Endpoint>| {
        endpoints.pinned().is_some_and(|pinned| Arc::ptr_eq(pinned, endpoint)) || cluster.streams.are_at(endpoint)
    };
    let last_used = endpoints.list().iter().rposition(is_used).unwrap_or(0);
    endpoints.preferred().iter().take(last_used).cloned().collect()
}

/// The pin moves even if it is at a better endpoint, because streams reopen there, and that one has not proved itself.
fn move_to(cluster: &Cluster, target: &Endpoint) {
    let endpoints = cluster.ring.current();
    let mut from_target = endpoints.list().iter().skip_while(|endpoint| !endpoint.is_same_endpoint(target));
    let Some(target) = from_target.next() else { return };
    reach(Branch::ClientReturnsToFirstChoice);
    cluster.report(target.as_ref(), Evidence::Response(Proof::Quorum));
    endpoints.pin_to(|endpoint| endpoint.is_same_endpoint(target));
    from_target.for_each(|worse| cluster.streams.move_from(worse));
    cluster.config.log.write(Level::Info, &format!("the client moves to {}, which balances the load", target.url()));
}
