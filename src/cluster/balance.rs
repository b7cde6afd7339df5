//! Leads a balanced client back to its first choice.
//!
//! The ring of such a client keeps its random order, and earlier endpoints are *better*. While the pin or a stream is not
//! at the first, each better one is on *trial*: it must pass every check for a while, on one connection. The first that
//! has done so gets the pin, and the streams behind it move when that is safe for them.

use std::sync::Arc;
use std::time::{Duration, Instant};

use super::caller::Caller;
use super::endpoint::Endpoint;
use super::member_check::{RECHECK_TIMEOUT, check_without_lock};
use super::ring::Endpoints;
use crate::common::backoff::pauses;
use crate::common::log::Level;
use crate::common::simulation::{Branch, reach};
use crate::common::{random, simulation};
use crate::net::pool::Pool;
use crate::rt::clock;
use crate::rt::resources::Resources;

/// Each client's trials last between once and twice this time, so that clients return one by one.
const SHORTEST_TRIAL: Duration = Duration::from_secs(40);

/// A member that needs longer for a check has been stopped, overloaded or without a leader.
const SLOW_CHECK: Duration = Duration::from_secs(1);

struct Trial {
    endpoint: Arc<Endpoint>,
    /// It has a pool of its own. A restart between two checks shows only in that it needs a new connection.
    caller: Caller,
    well_since: Instant,
}

impl Trial {
    fn new(caller: &Caller, endpoint: &Arc<Endpoint>) -> Trial {
        let pool = Arc::new(Pool::for_background(caller.cluster.poison.clone()));
        let caller = Caller { pool, ..caller.clone() }.unbounded();
        Trial { endpoint: endpoint.clone(), caller, well_since: clock::read() }
    }

    /// Returns for how long the member has been well, or None if it fails.
    async fn check(&mut self) -> Option<Duration> {
        let (started, connects) = (clock::read(), self.caller.pool.connects());
        let has_failed = self.endpoint.health().has_failed();
        check_without_lock(&self.caller, &self.endpoint, RECHECK_TIMEOUT).await.ok()?;
        if has_failed || self.caller.pool.connects() != connects || clock::since(started) > SLOW_CHECK {
            self.well_since = clock::read();
        }
        Some(clock::since(self.well_since))
    }
}

/// Runs until the client is closed.
pub async fn run(caller: Caller) {
    let hurry = simulation::current().map_or(1, |simulation| simulation.hurry());
    let length = SHORTEST_TRIAL.mul_f64(1.0 + random::generator().f64()) / hurry;
    let (mut trials, mut pauses) = (Vec::<Trial>::new(), pauses::TRIAL);
    while !caller.cluster.closed.is_closed() {
        clock::sleep(pauses.next_pause() / hurry).await;
        let (endpoints, mut former) = (caller.cluster.ring.current(), std::mem::take(&mut trials));
        let better = better_endpoints(&caller, &endpoints);
        for (position, endpoint) in better.iter().enumerate() {
            let running = former.iter().position(|trial| Arc::ptr_eq(&trial.endpoint, endpoint));
            let mut trial = running.map_or_else(|| Trial::new(&caller, endpoint), |index| former.remove(index));
            match Box::pin(trial.check()).await {
                Some(well_for) if well_for >= length => {
                    move_to(&caller, &endpoints, position);
                    break;
                }
                Some(_) => trials.push(trial),
                None => {}
            }
        }
        if better.is_empty() || !trials.is_empty() {
            pauses.reset();
        }
    }
}

/// The preferred endpoints before the last one that the pin or a stream is at.
fn better_endpoints<'a>(caller: &Caller, endpoints: &'a Endpoints) -> &'a [Arc<Endpoint>] {
    let is_used = |endpoint: &Arc<Endpoint>| {
        endpoints.pinned().is_some_and(|pinned| Arc::ptr_eq(pinned, endpoint))
            || caller.cluster.streams.are_at(endpoint)
    };
    let last_used = endpoints.list().iter().rposition(is_used).unwrap_or(0);
    endpoints.preferred().get(..last_used).unwrap_or(endpoints.preferred())
}

fn move_to(caller: &Caller, endpoints: &Endpoints, position: usize) {
    let (cluster, Some([target, worse @ ..])) = (&caller.cluster, endpoints.list().get(position..)) else { return };
    reach(Branch::ClientReturnsToFirstChoice);
    endpoints.pin_to(|endpoint| std::ptr::eq(endpoint, &**target));
    worse.iter().for_each(|endpoint| cluster.streams.move_from(endpoint));
    cluster.config.log.write(Level::Info, &format!("the client moves to {}, which balances the load", target.url()));
}
