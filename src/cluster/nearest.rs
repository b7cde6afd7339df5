//! Moves the pin to the endpoint that answers fastest.
//!
//! Now and then a call has a *race* beside it: each endpoint gets a request that needs no other member. Only the answers
//! that come before the call ends count, since a nearer endpoint's does. So the call never waits, and no thread is
//! needed. An endpoint takes the pin when it has clearly beaten the pinned one in several races in a row.

use std::sync::Arc;
use std::time::Instant;

use super::caller::Caller;
use super::endpoint::Endpoint;
use super::latency_ranking::Times;
use super::member_check;
use super::member_check::{ALIVE_TIMEOUT, Question};
use super::selection::Endpoints;
use crate::common::log::Level;
use crate::common::mutex::Mutex;
use crate::rt;
use crate::rt::clock;

pub struct Race {
    started: Instant,
    times: Arc<Mutex<Times>>,
}

impl Race {
    /// Starts a race if one is due.
    pub fn start(caller: &Caller, endpoints: &Endpoints) -> Option<Box<Race>> {
        let started = clock::now();
        if endpoints.list().len() < 2 || caller.is_background || !endpoints.ranking.lock().claim_race(started) {
            return None;
        }
        let times = Arc::new(Mutex::new(vec![None; endpoints.list().len()]));
        for (position, endpoint) in endpoints.preferred().iter().enumerate() {
            let (background, endpoint, times) = (caller.unbounded(), endpoint.clone(), times.clone());
            rt::spawn(caller.cluster.poison.guard(async move {
                // A member that is cut off from its cluster would answer too.
                if endpoint.health().is_healthy()
                    && member_check::check(&background, &endpoint, Question::Alive, ALIVE_TIMEOUT).await.is_ok()
                    && let Some(time) = times.lock().get_mut(position)
                {
                    *time = Some(clock::since(started));
                }
            }));
        }
        Some(Box::new(Race { started, times }))
    }

    /// Ends the race with its call. `answered` is the endpoint of the call, if that needed just one attempt.
    pub fn finish(self, caller: &Caller, endpoints: &Endpoints, answered: Option<&Arc<Endpoint>>) {
        let is_pinned =
            |endpoint: &&Arc<Endpoint>| endpoints.pinned().is_some_and(|pinned| Arc::ptr_eq(pinned, endpoint));
        let (times, now) = (self.times.lock().clone(), clock::now());
        let pinned_time = answered.filter(is_pinned).and_then(|pinned| endpoints.position_of(pinned)).map(|position| {
            times.get(position).copied().flatten().unwrap_or(now.saturating_duration_since(self.started))
        });
        let winner = endpoints.ranking.lock().record(&times, pinned_time, now);
        if let Some(winner) = winner.and_then(|position| endpoints.list().get(position)) {
            endpoints.pin_to(|endpoint| std::ptr::eq(endpoint, &**winner));
            caller.config().log.write(Level::Info, &format!("calls now start at {}, which is nearer", winner.url()));
        }
    }
}
