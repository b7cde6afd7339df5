//! The health of each endpoint. Calls, watches, renewals and checks all tell `Cluster::report` what they have seen, and
//! only that changes a state, logs the change, and makes a name leave an address that has failed. `selection.rs` orders
//! the endpoints by their states.
//!
//! The record is passive: nothing here sends a request or runs a timer.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

use super::Cluster;
use super::endpoint::{Endpoint, Server};
use super::last_quorum::LastQuorum;
use super::state_log::{StateLog, Trouble};
use crate::common::backoff::{Backoff, pauses};
use crate::common::error::Error;
use crate::common::log::Level;
use crate::common::mutex::Mutex;
use crate::common::silence::Silence;
use crate::common::status::Status;
use crate::rt::clock;

/// The shortest wait that counts against an endpoint. A shorter one only shows that the call had little time.
pub const MIN_SILENCE: Duration = Duration::from_millis(200);

/// How long calls must have been cancelled at an endpoint, without any response, until it counts as silent. A single
/// cancellation has many causes.
const MIN_SILENCE_OF_CANCELLED: Duration = Duration::from_secs(1);

/// The shortest wait after which a cancelled call counts towards `MIN_SILENCE_OF_CANCELLED`.
const MIN_WAIT_OF_CANCELLED: Duration = Duration::from_millis(10);

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum State {
    /// It has neither answered nor failed yet.
    Unknown,
    Up,
    Down(Symptom),
}

/// Why an endpoint is down.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Symptom {
    /// It fails immediately. Retrying is cheap, so ordinary calls detect its recovery.
    Refusing,
    /// It keeps calls waiting, so a separate check detects its recovery.
    Silent,
    /// It could not reach a quorum. Its data may be stale until a quorum request succeeds there.
    Isolated,
}

impl Symptom {
    /// Classifies a failure. A 5xx comes from a member that has lost its peers or a proxy that has lost its member.
    pub fn of(error: &Error, waited: Duration) -> Symptom {
        match error.http_status() {
            500.. => Symptom::Isolated,
            _ if waited >= MIN_SILENCE => Symptom::Silent,
            _ => Symptom::Refusing,
        }
    }

    /// Classifies the failure of a quorum read. After a timeout the member is down or cut off, and only a response to
    /// another such read rules out both.
    pub fn of_quorum_read(error: &Error, waited: Duration) -> Symptom {
        if error.status() == Status::Timeout { Symptom::Isolated } else { Symptom::of(error, waited) }
    }
}

/// What a response proves about the member that sent it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Proof {
    Alive,
    /// The response required a quorum.
    Quorum,
}

/// What a request has shown about its server.
#[derive(Clone, Copy)]
pub enum Evidence<'a> {
    Response(Proof),
    Failure(Symptom, &'a Error),
    /// The same, from a reporter that has tried every other endpoint. Their states alone do not show that the cluster
    /// is down, because nobody asks an endpoint that has failed while another one answers.
    LastFailure(Symptom, &'a Error),
    /// It has not failed for certain, but another address of its name is the better choice.
    Doubt,
    /// It is a proxy that has found no member for all the repeats of a request, or has found one again.
    Proxy {
        has_members: bool,
    },
}

impl<'a> Evidence<'a> {
    pub fn of_failure(symptom: Symptom, error: &'a Error, is_last: bool) -> Evidence<'a> {
        if is_last { Evidence::LastFailure(symptom, error) } else { Evidence::Failure(symptom, error) }
    }
}

#[derive(Debug, Default)]
pub struct Health {
    /// Lets the calls to an endpoint that is up skip the lock.
    is_up: AtomicBool,
    down: Mutex<Option<Down>>,
    of_cancelled_calls: Silence,
    state_log: StateLog,
    is_proxy_without_members: AtomicBool,
    pub last_quorum: LastQuorum,
}

#[derive(Debug)]
struct Down {
    symptom: Symptom,
    backoff: Backoff,
    /// When the next retry or check is due.
    retry_at: Instant,
}

impl Down {
    fn postpone_retry(&mut self, now: Instant) {
        self.retry_at = now.checked_add(self.backoff.next_pause()).unwrap_or(now);
    }
}

impl Health {
    pub fn state(&self) -> State {
        if self.is_up() {
            return State::Up;
        }
        self.down.lock().as_ref().map_or(State::Unknown, |down| State::Down(down.symptom))
    }

    fn is_up(&self) -> bool {
        self.is_up.load(Ordering::Relaxed)
    }

    /// See `Evidence::Proxy`.
    pub fn is_proxy_without_members(&self) -> bool {
        self.is_proxy_without_members.load(Ordering::Relaxed)
    }

    /// Whether a call should try it before those that are down.
    pub fn is_healthy(&self) -> bool {
        self.is_up() || self.is_worth_a_try(clock::now())
    }

    fn is_worth_a_try(&self, now: Instant) -> bool {
        self.down.lock().as_ref().is_none_or(|down| down.symptom == Symptom::Refusing && down.retry_at <= now)
    }

    /// Returns true if a check is due, and schedules the next one. The caller must then run the check.
    pub(super) fn claim_check(&self, now: Instant) -> bool {
        if self.is_up() {
            return false;
        }
        if let Some(down) = self.down.lock().as_mut()
            && down.symptom != Symptom::Refusing
            && down.retry_at <= now
        {
            down.postpone_retry(now);
            return true;
        }
        false
    }

    /// Counts a call that was cancelled after it had waited in vain since `started`. Returns whether such calls now
    /// show that the endpoint is silent.
    pub(super) fn count_cancelled(&self, started: Instant, now: Instant) -> bool {
        now.saturating_duration_since(started) >= MIN_WAIT_OF_CANCELLED
            && self.of_cancelled_calls.has_reached(MIN_SILENCE_OF_CANCELLED, started, now)
    }

    fn on_failure(&self, symptom: Symptom, now: Instant) {
        self.last_quorum.forget();
        let mut down = self.down.lock();
        let down = down.get_or_insert(Down { symptom, backoff: pauses::RECHECK, retry_at: now });
        let has_changed = down.symptom != symptom;
        down.symptom = symptom;
        if has_changed || down.retry_at <= now {
            down.postpone_retry(now);
        }
        self.is_up.store(false, Ordering::Relaxed);
    }

    /// Returns whether the endpoint is up now. A member that is cut off still answers plain reads.
    fn on_response(&self, proof: Proof) -> bool {
        self.of_cancelled_calls.end();
        if !self.is_up() {
            let mut down = self.down.lock();
            down.take_if(|down| down.symptom != Symptom::Isolated || proof == Proof::Quorum);
            self.is_up.store(down.is_none(), Ordering::Relaxed);
        }
        self.is_up()
    }
}

/// Connecting fails only after it has tried every address of a name.
pub(super) fn concerns_all_addresses(error: &Error) -> bool {
    matches!(error.status(), Status::Connect | Status::Dns | Status::Tls)
}

impl Cluster {
    #[inline]
    pub fn report<'a>(&self, server: impl Into<Server<'a>>, evidence: Evidence<'_>) {
        let Server { endpoint, route } = server.into();
        let health = endpoint.health();
        match evidence {
            Evidence::Response(proof) => {
                if health.on_response(proof) && (health.state_log.is_failing() || self.state_log.is_failing()) {
                    self.log_recovery(endpoint.url());
                }
            }
            Evidence::Failure(symptom, error) | Evidence::LastFailure(symptom, error) => {
                health.on_failure(symptom, clock::now());
                if let Some(route) = route
                    && !concerns_all_addresses(error)
                {
                    route.leave();
                }
                self.log_failure(endpoint.url(), error, matches!(evidence, Evidence::LastFailure(..)));
            }
            Evidence::Doubt => {
                if let Some(route) = route {
                    route.leave();
                }
            }
            Evidence::Proxy { has_members } => health.is_proxy_without_members.store(!has_members, Ordering::Relaxed),
        }
    }

    #[cold]
    fn log_failure(&self, url: &str, error: &Error, is_last: bool) {
        let log = &self.config.log;
        if !log.is_enabled(Level::Warn) {
            return;
        }
        let own = self.own_endpoint(url);
        let now = clock::now();
        let of_endpoint = own.as_ref().and_then(|own| own.health().state_log.count_failure(Trouble::of(error), now));
        let is_cluster_down = is_last
            && own.is_some()
            && self.ring.current().list().iter().all(|endpoint| endpoint.health().state_log.is_failing());
        let of_cluster = if is_cluster_down { self.state_log.count_failure(Trouble::Outage, now) } else { None };
        let cause = error.reason().unwrap_or(error.message());
        let line = match (of_endpoint, of_cluster) {
            (Some(repeats), None) => format!("endpoint {url} failed: {cause}{repeats}"),
            (Some(repeats), Some(_)) => {
                format!("endpoint {url} failed: {cause}{repeats}; no endpoint is left, so the cluster is unavailable")
            }
            (None, Some(repeats)) => {
                format!("the cluster is unavailable: every endpoint has failed, the last one with: {error}{repeats}")
            }
            (None, None) => return log.debug(format_args!("an attempt at {url} failed: {cause}")),
        };
        log.write(Level::Warn, &line);
    }

    #[cold]
    fn log_recovery(&self, url: &str) {
        let Some(own) = self.own_endpoint(url) else { return };
        let now = clock::now();
        let of_endpoint = own.health().state_log.count_recovery(now);
        let of_cluster = self.state_log.count_recovery(now);
        let line = match (of_endpoint, of_cluster) {
            (Some(repeats), None) => format!("endpoint {url} is good again{repeats}"),
            (Some(repeats), Some(_)) => format!("endpoint {url} is good again{repeats}, so the cluster is available"),
            (None, Some(repeats)) => format!("the cluster is available again, at {url}{repeats}"),
            (None, None) => return,
        };
        self.config.log.write(Level::Info, &line);
    }

    /// None for a server that only a single call has named, or that is no longer an endpoint.
    pub(super) fn own_endpoint(&self, url: &str) -> Option<Arc<Endpoint>> {
        self.ring.current().list().iter().find(|endpoint| endpoint.url() == url).cloned()
    }
}

#[cfg(test)]
impl Health {
    /// For the tests of the selection, which have no cluster to report to.
    pub(super) fn set_symptom(&self, symptom: Option<Symptom>) {
        match symptom {
            Some(symptom) => self.on_failure(symptom, clock::now()),
            None => _ = self.on_response(Proof::Quorum),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::Symptom::*;
    use super::*;

    const LONGEST_PAUSE: Duration = pauses::RECHECK.longest();

    fn down_with(symptom: Symptom) -> (Health, Instant) {
        let (health, now) = (Health::default(), clock::now());
        health.on_failure(symptom, now);
        (health, now)
    }

    #[test]
    fn a_new_endpoint_is_tried_and_not_checked() {
        let health = Health::default();
        assert_eq!(
            (health.state(), health.is_healthy(), health.claim_check(clock::now())),
            (State::Unknown, true, false)
        );
        health.on_response(Proof::Alive);
        assert_eq!((health.state(), health.is_healthy(), health.claim_check(clock::now())), (State::Up, true, false));
    }

    #[test]
    fn any_response_ends_a_failure_but_only_the_quorum_ends_an_isolation() {
        for (symptom, after_plain_read) in
            [(Refusing, State::Up), (Silent, State::Up), (Isolated, State::Down(Isolated))]
        {
            let (health, _) = down_with(symptom);
            health.on_response(Proof::Alive);
            assert_eq!(health.state(), after_plain_read);
            health.on_response(Proof::Quorum);
            assert_eq!(health.state(), State::Up);
        }
    }

    #[test]
    fn what_refuses_at_once_is_tried_again_after_a_pause_and_never_checked() {
        let (health, now) = down_with(Refusing);
        let later = now + LONGEST_PAUSE;
        assert!(!health.is_worth_a_try(now) && health.is_worth_a_try(later) && !health.claim_check(later));
        health.on_failure(Refusing, later);
        assert!(!health.is_worth_a_try(later), "another pause");
    }

    #[test]
    fn what_keeps_calls_waiting_is_checked_by_one_caller_and_never_tried() {
        let (health, now) = down_with(Silent);
        let later = now + LONGEST_PAUSE;
        assert!(!health.is_worth_a_try(later), "a pause proves nothing");
        assert_eq!([now, later, later].map(|at| health.claim_check(at)), [false, true, false]);
    }

    #[test]
    fn checks_become_rarer_until_a_response_and_further_failures_do_not_bring_them_closer() {
        let (health, mut now) = down_with(Silent);
        for _ in 0..10 {
            now += LONGEST_PAUSE;
            assert!(health.claim_check(now));
        }
        health.on_failure(Silent, now);
        assert!(!health.claim_check(now + Duration::from_secs(14)));
        health.on_response(Proof::Alive);
        health.on_failure(Silent, now);
        assert!(health.claim_check(now + Duration::from_secs(1)));
    }

    #[test]
    fn a_short_wait_does_not_show_silence() {
        let error = Error::new(Status::Timeout, "late");
        assert_eq!(Symptom::of(&error, Duration::from_millis(1)), Refusing);
        assert_eq!(Symptom::of(&error, Duration::from_secs(1)), Silent);
    }
}
