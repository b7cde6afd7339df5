//! An endpoint: a URL, and what calls and watches have shown about the health of the server there. An unhealthy
//! endpoint is tried after all healthy ones until it recovers.

use std::net::IpAddr;
use std::ops::Deref;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

use super::state_log::StateLog;
use crate::common::backoff::{Backoff, pauses};
use crate::common::error::Error;
use crate::common::mutex::Mutex;
use crate::common::silence::Silence;
use crate::net::cluster_id::ClusterId;
use crate::net::dns::addresses::{Addresses, Route};
use crate::net::message::Target;
use crate::net::url::{Address, Origin, Url};
use crate::rt::clock;

/// An origin, and which of the addresses of its name.
pub type Server = (Arc<Origin>, u64);

/// Clones share their addresses, their health and their last check.
#[derive(Debug, Clone)]
pub struct Endpoint {
    url: Url,
    cluster: Option<ClusterId>,
    is_for_own_cluster: bool,
    /// None unless its host is a name.
    addresses: Option<Arc<Addresses>>,
    health: Arc<Health>,
    last_check: Arc<LastCheck>,
}

impl Endpoint {
    /// An endpoint about which nothing is known yet.
    pub fn new(url: Url) -> Endpoint {
        let is_name = matches!(&url.origin().address, Address::Tcp { host, .. } if host.parse::<IpAddr>().is_err());
        let (addresses, health, last_check) = (is_name.then(Arc::default), Arc::default(), Arc::default());
        Endpoint { url, cluster: None, is_for_own_cluster: true, addresses, health, last_check }
    }

    /// For a call that names its server, and wants its answer whichever cluster it belongs to.
    pub fn for_any_cluster(&self) -> Endpoint {
        Endpoint { is_for_own_cluster: false, ..self.clone() }
    }

    /// The address of its name that is in use now.
    pub fn route(&self) -> Option<Route> {
        self.addresses.as_ref().map(Addresses::route)
    }

    /// The server that it leads to now.
    pub fn server(&self) -> Server {
        (self.origin().clone(), self.addresses.as_ref().map_or(0, |addresses| addresses.position()))
    }

    /// How many addresses its name had at the last lookup.
    pub fn address_count(&self) -> usize {
        self.addresses.as_ref().map_or(1, |addresses| addresses.count())
    }

    /// Marks an endpoint that a member has advertised: requests go there only if the server belongs to `cluster`.
    pub fn with_cluster(self, cluster: Option<ClusterId>) -> Endpoint {
        Endpoint { cluster, ..self }
    }

    pub fn cluster(&self) -> Option<ClusterId> {
        self.cluster
    }

    pub fn health(&self) -> &Health {
        &self.health
    }

    pub(super) fn state_log(&self) -> &StateLog {
        &self.health.state_log
    }

    pub fn last_check(&self) -> &LastCheck {
        &self.last_check
    }

    /// The target of a request to this endpoint, without credentials.
    pub fn request_target(&self, path_and_query: String) -> Target {
        Target {
            origin: self.origin().clone(),
            host_header: self.host_header().clone(),
            path_and_query,
            credentials: None,
            cluster: self.cluster,
            is_for_own_cluster: self.is_for_own_cluster,
            addresses: self.addresses.clone(),
            traceparent: None,
        }
    }
}

impl Deref for Endpoint {
    type Target = Url;

    fn deref(&self) -> &Url {
        &self.url
    }
}

/// A member check: when it started, and either the member's store index (0 if not reported) or the error.
#[derive(Debug, Clone)]
pub struct Check {
    pub started_at: Instant,
    ended_at: Instant,
    pub result: Result<u64, Error>,
}

impl Check {
    /// A check that has just ended.
    pub fn new(started_at: Instant, result: Result<u64, Error>) -> Check {
        Check { started_at, ended_at: clock::read(), result }
    }

    pub fn is_younger_than(&self, age: Duration) -> bool {
        clock::since(self.started_at) < age
    }

    pub fn has_passed_since(&self, moment: Instant) -> bool {
        self.result.is_ok() && self.ended_at > moment
    }
}

/// Locked during a check, so that concurrent callers share its result.
pub type LastCheck = tokio::sync::Mutex<Option<Check>>;

/// The shortest wait that counts against an endpoint. A shorter one only shows that the call had little time.
const MIN_SILENCE: Duration = Duration::from_millis(200);

/// A cancellation has many causes, so an endpoint is silent only when calls have been cancelled there for this long
/// without any response.
const MIN_SILENCE_OF_CANCELLED: Duration = Duration::from_secs(1);

/// A call that is cancelled sooner does not count towards that.
const MIN_WAIT_OF_CANCELLED: Duration = Duration::from_millis(10);

/// Why an endpoint is unhealthy.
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

    /// Classifies a wait without a response. Returns None if the wait was too short to count.
    pub fn from_silence(waited: Duration) -> Option<Symptom> {
        (waited >= MIN_SILENCE).then_some(Symptom::Silent)
    }
}

/// What a response proves about the member that sent it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Proof {
    Alive,
    /// The response required a quorum.
    Quorum,
}

#[derive(Debug, Default)]
pub struct Health {
    /// Lets calls to a healthy endpoint skip the lock.
    is_unhealthy: AtomicBool,
    unhealthy: Mutex<Option<Unhealthy>>,
    of_cancelled_calls: Silence,
    state_log: StateLog,
}

#[derive(Debug)]
struct Unhealthy {
    symptom: Symptom,
    backoff: Backoff,
    /// When the next retry or check is due.
    retry_at: Instant,
}

impl Health {
    pub fn is_healthy(&self) -> bool {
        !self.has_failed() || self.may_be_tried()
    }

    /// Whether a failure is recorded. Unlike `is_healthy`, this does not change when a retry becomes due.
    pub fn has_failed(&self) -> bool {
        self.is_unhealthy.load(Ordering::Relaxed)
    }

    fn may_be_tried(&self) -> bool {
        let is_retry_due =
            |unhealthy: &Unhealthy| unhealthy.symptom == Symptom::Refusing && unhealthy.retry_at <= clock::read();
        self.unhealthy.lock().as_ref().is_none_or(is_retry_due)
    }

    pub fn record_failure(&self, symptom: Symptom) {
        let mut unhealthy = self.unhealthy.lock();
        match &mut *unhealthy {
            Some(unhealthy) if unhealthy.symptom == symptom && unhealthy.retry_at > clock::read() => {}
            Some(unhealthy) => {
                (unhealthy.symptom, unhealthy.retry_at) = (symptom, from_now(unhealthy.backoff.next_pause()))
            }
            None => {
                let mut backoff = pauses::RECHECK;
                let retry_at = from_now(backoff.next_pause());
                *unhealthy = Some(Unhealthy { symptom, backoff, retry_at });
            }
        }
        self.is_unhealthy.store(true, Ordering::Relaxed);
    }

    /// Records a call that was cancelled after it had waited in vain since `started`. Returns whether the endpoint is
    /// silent.
    pub fn record_cancel(&self, started: Instant, now: Instant) -> bool {
        let is_silent = now.saturating_duration_since(started) >= MIN_WAIT_OF_CANCELLED
            && self.of_cancelled_calls.has_reached(MIN_SILENCE_OF_CANCELLED, started, now);
        if is_silent {
            self.record_failure(Symptom::Silent);
        }
        is_silent
    }

    pub fn record_response(&self, proof: Proof) {
        self.of_cancelled_calls.end();
        if self.has_failed() {
            self.recover(proof);
        }
    }

    fn recover(&self, proof: Proof) {
        let mut unhealthy = self.unhealthy.lock();
        let stays = |unhealthy: &Unhealthy| unhealthy.symptom == Symptom::Isolated && proof != Proof::Quorum;
        if !unhealthy.as_ref().is_some_and(stays) {
            *unhealthy = None;
            self.is_unhealthy.store(false, Ordering::Relaxed);
        }
    }

    /// Returns true if a check is due, and schedules the next one. The caller must then run the check.
    pub fn claim_check(&self) -> bool {
        if !self.has_failed() {
            return false;
        }
        match &mut *self.unhealthy.lock() {
            Some(unhealthy) if unhealthy.symptom != Symptom::Refusing && unhealthy.retry_at <= clock::read() => {
                unhealthy.retry_at = from_now(unhealthy.backoff.next_pause());
                true
            }
            _ => false,
        }
    }
}

fn from_now(pause: Duration) -> Instant {
    let now = clock::read();
    now.checked_add(pause).unwrap_or(now)
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use super::Endpoint;
    use super::*;
    use crate::cluster::attempt::run_attempts;
    use crate::cluster::attempt::{Attempt, Failed};
    use crate::cluster::call_log::CallLog;
    use crate::cluster::failover::Limits;
    use crate::cluster::ring::Endpoints;
    use crate::common::error::Effect;
    use crate::net::deadline::Budget;
    use crate::net::progress::Progress;
    use crate::net::url::Url;

    impl Health {
        /// Makes the current delay expire.
        fn end_pause(&self) {
            if let Some(unhealthy) = &mut *self.unhealthy.lock() {
                unhealthy.retry_at = Instant::now();
            }
        }

        fn pause(&self) -> Option<Duration> {
            self.unhealthy.lock().as_ref().map(|unhealthy| unhealthy.retry_at.saturating_duration_since(Instant::now()))
        }
    }

    #[test]
    fn an_answer_of_any_kind_shows_that_it_can_be_reached() {
        let health = Health::default();
        assert!(health.is_healthy());
        health.record_failure(Symptom::Silent);
        health.end_pause();
        assert!(!health.is_healthy(), "a pause proves nothing");
        health.record_response(Proof::Alive);
        assert!(health.is_healthy());
    }

    #[test]
    fn only_the_quorum_shows_that_it_is_not_isolated() {
        let health = Health::default();
        health.record_failure(Symptom::Isolated);
        health.record_response(Proof::Alive);
        assert!(!health.is_healthy());
        health.record_response(Proof::Quorum);
        assert!(health.is_healthy());
    }

    #[test]
    fn what_refuses_at_once_is_tried_again_after_a_pause_and_never_looked_at() {
        let health = Health::default();
        health.record_failure(Symptom::Refusing);
        assert!(!health.is_healthy());
        health.end_pause();
        assert!(health.is_healthy() && !health.claim_check());
        health.record_failure(Symptom::Refusing);
        assert!(!health.is_healthy(), "another pause");
    }

    #[test]
    fn one_caller_looks_when_it_is_time() {
        let health = Health::default();
        assert!(!health.claim_check(), "nobody looks at a good one");
        health.record_failure(Symptom::Silent);
        assert!(!health.claim_check(), "not before the pause is over");
        health.end_pause();
        assert!(health.claim_check() && !health.claim_check());
    }

    #[test]
    fn looks_become_rarer_and_further_failures_do_not_bring_them_closer() {
        let health = Health::default();
        health.record_failure(Symptom::Silent);
        for _ in 0..10 {
            health.end_pause();
            assert!(health.claim_check());
        }
        health.record_failure(Symptom::Silent);
        assert!(health.pause().is_some_and(|pause| pause > Duration::from_secs(14)), "{:?}", health.pause());
    }

    #[test]
    fn a_short_wait_tells_nothing_about_who_is_waited_for() {
        let error = Error::new(crate::common::status::Status::Timeout, "late");
        assert_eq!(Symptom::of(&error, Duration::from_millis(1)), Symptom::Refusing);
        assert_eq!(Symptom::of(&error, Duration::from_secs(1)), Symptom::Silent);
        assert_eq!(Symptom::from_silence(Duration::from_millis(1)), None);
    }

    #[test]
    fn a_successful_retry_resets_the_backoff() {
        struct Succeeds;
        impl Attempt for Succeeds {
            type Response = ();
            async fn run(&self, _: &Endpoint, _: &Budget, _: &Progress) -> Result<(), Failed> {
                Ok(())
            }
        }
        let endpoint = Arc::new(Endpoint::new(Url::parse("http://h:1").expect("valid")));
        endpoint.health().record_failure(Symptom::Refusing);
        endpoint.health().end_pause();
        let endpoints = Endpoints::in_order(vec![endpoint.clone()], Vec::new());
        let limits = Limits { deadline: None, header_timeout: None, connect_timeout: None, max_share: None };
        let runtime = tokio::runtime::Builder::new_current_thread().enable_time().build().expect("a runtime");
        let (mut round, mut call_log) = (endpoints.round(), CallLog::new(Effect::Read));
        runtime.block_on(run_attempts(&Succeeds, &mut round, &limits, &mut call_log, None)).expect("a response");
        assert_eq!(endpoint.health().pause(), None);
    }
}
