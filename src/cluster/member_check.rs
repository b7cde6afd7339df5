//! Asks one member a `Question`. Callers can share a result, so a thousand idle watches cost no more than one.
//!
//! Silent and isolated endpoints are checked again beside the calls, so that these do not spend their own time to
//! detect a recovery. That needs no thread, because the result matters only while the program makes calls.

use std::sync::Arc;
use std::time::{Duration, Instant};

use tokio::sync::Mutex;

use super::attempt::Failed;
use super::caller::Caller;
use super::endpoint::{Endpoint, Server};
use super::health::{Evidence, Proof, Symptom};
use super::selection::Endpoints;
use crate::common::error::Error;
use crate::common::faults;
use crate::common::faults::Site;
use crate::common::status::Status;
use crate::net::deadline::{Budget, MAX_SHARE};
use crate::rt;
use crate::rt::clock;

/// The usual timeout of a question that needs no other member.
pub const ALIVE_TIMEOUT: Duration = Duration::from_secs(2);

/// The usual timeout of a question that needs the quorum. It is longer than an election with etcd's default timers.
pub const QUORUM_TIMEOUT: Duration = Duration::from_secs(3);

/// The shortest timeout of a check. It is enough for a round trip to a distant member plus its quorum read.
pub const MIN_CHECK_TIMEOUT: Duration = Duration::from_millis(500);

/// How long after a successful check a member's plain reads are trusted.
const MAX_PROOF_AGE: Duration = Duration::from_secs(3);

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Question {
    /// Does it run, whatever its store does?
    Running,
    /// Does it answer a request that needs no other member?
    Alive,
    /// Does it belong to the majority? Only this answer changes the endpoint's health, and has the store's index.
    Quorum,
    /// The same without a password or token, so that it costs etcd little. Over v3, a client with a certificate does
    /// send its token and may log in, because etcd would otherwise take it for the certificate's user.
    Well,
    /// Does it serve the APIs that the client uses, and accept its login?
    Login,
}

/// When a check started, and either the member's store index (0 if not reported) or the error.
#[derive(Debug, Clone)]
pub struct Check {
    pub started_at: Instant,
    ended_at: Instant,
    pub result: Result<u64, Error>,
}

impl Check {
    /// A check that has just ended.
    fn new(started_at: Instant, result: Result<u64, Error>) -> Check {
        Check { started_at, ended_at: clock::now(), result }
    }

    pub fn is_younger_than(&self, age: Duration) -> bool {
        clock::since(self.started_at) < age
    }

    pub fn has_passed_since(&self, moment: Instant) -> bool {
        self.result.is_ok() && self.ended_at > moment
    }
}

/// Each is locked during a check, so that concurrent callers share its result.
#[derive(Debug, Default)]
pub(super) struct LastChecks {
    quorum: Mutex<Option<Check>>,
}

impl LastChecks {
    fn of(&self, question: Question) -> Option<&Mutex<Option<Check>>> {
        match question {
            Question::Quorum => Some(&self.quorum),
            Question::Running | Question::Alive | Question::Well | Question::Login => None,
        }
    }
}

/// The time for a request that only improves a message.
const DIAGNOSIS_TIMEOUT: Duration = Duration::from_millis(500);

/// A server that speaks HTTP and no gRPC is most often etcd's peer port, which can name the right one.
pub async fn explain_missing_grpc(caller: &Caller, endpoint: &Endpoint, budget: &Budget, failed: Failed) -> Failed {
    let Failed::NotSent(error) = &failed else { return failed };
    if error.status() != Status::ApiNotServed || error.grpc_code() != 0 {
        return failed;
    }
    let left = budget.share_end.or(budget.deadline).map(|end| end.saturating_duration_since(clock::now()) / 2);
    let timeout = left.map_or(DIAGNOSIS_TIMEOUT, |left| left.min(DIAGNOSIS_TIMEOUT));
    match clock::timeout(timeout, caller.cluster.probe.find_peer_port(&caller.unbounded(), endpoint)).await {
        Ok(Some(found)) => Failed::NotSent(error.with_message(found.message().to_owned())),
        _ => failed,
    }
}

/// Runs a new check. It takes no lock meanwhile, so it may be a task that stands still between calls.
pub async fn check(caller: &Caller, endpoint: &Endpoint, question: Question, timeout: Duration) -> Result<u64, Error> {
    let check = Box::pin(ask(caller, endpoint, question, timeout)).await;
    if let Some(Ok(mut last)) = endpoint.last_checks().of(question).map(Mutex::try_lock)
        && last.as_ref().is_none_or(|last| last.started_at < check.started_at)
    {
        *last = Some(check.clone());
    }
    check.result
}

/// Waits for the check of another caller, and returns the last one if that `is_usable`. Otherwise runs a new one.
pub async fn shared_check(
    caller: &Caller,
    endpoint: &Endpoint,
    question: Question,
    is_usable: impl FnOnce(&Check) -> bool,
    timeout: Duration,
) -> Check {
    let asked_at = clock::now();
    let unshared = Mutex::default();
    let last_check = endpoint.last_checks().of(question).unwrap_or(&unshared);
    // The other caller may have a longer timeout.
    let Ok(mut last) = clock::timeout(timeout, last_check.lock()).await else {
        let text = format!("no answer to a check that was already running after {} ms", timeout.as_millis());
        return Check::new(asked_at, Err(Error::new(Status::Timeout, text).at(endpoint.url())));
    };
    if let Some(check) = &*last
        && is_usable(check)
    {
        return check.clone();
    }
    // Boxed, because one task runs the probe while thousands may wait.
    last.insert(Box::pin(ask(caller, endpoint, question, timeout)).await).clone()
}

async fn ask(caller: &Caller, endpoint: &Endpoint, question: Question, timeout: Duration) -> Check {
    let cluster = &caller.cluster;
    let started_at = clock::now();
    let route = endpoint.route();
    // A check must not wait for a permit that the endpoint's unanswered requests may hold.
    let result = cluster.probe.ask(&caller.unbounded(), endpoint, question, timeout).await;
    if question == Question::Quorum {
        cluster.report(Server { endpoint, route }, evidence_of_quorum_read(started_at, result.as_ref().err()));
    }
    Check::new(started_at, result)
}

pub fn no_answer(endpoint: &Endpoint, timeout: Duration) -> Error {
    let text = format!("{} did not answer within {} ms", endpoint.url(), timeout.as_millis());
    Error::new(Status::Timeout, text).at(endpoint.url())
}

/// `error` is None if the read has succeeded.
pub fn evidence_of_quorum_read(started_at: Instant, error: Option<&Error>) -> Evidence<'_> {
    match error {
        None => Evidence::Response(Proof::Quorum),
        Some(error) => Evidence::Failure(Symptom::of_quorum_read(error, clock::since(started_at)), error),
    }
}

/// Fails unless the member recently belonged to the majority. This limits how stale its plain reads can be.
pub async fn require_majority(caller: &Caller, endpoint: &Endpoint, budget: &Budget) -> Result<(), Error> {
    // Finishes within the share, so that a cluster without a majority yields this error and not an expired deadline.
    let share = budget.share_end.and_then(|end| end.checked_duration_since(clock::now()));
    let timeout = share.unwrap_or(MAX_SHARE).mul_f64(0.8);
    let is_recent = |check: &Check| check.is_younger_than(MAX_PROOF_AGE);
    let check = shared_check(caller, endpoint, Question::Quorum, is_recent, timeout).await;
    check.result.map(|_| ()).map_err(|error| {
        let url = endpoint.url();
        let why = error.message();
        let text = format!(
            "{url} cannot show that it belongs to the majority of its cluster, so what it knows may be old: {why}"
        );
        Error::new(Status::NoLeader, text).at(url).with_http_status(error.http_status())
    })
}

/// Starts a check of every endpoint that is due for one.
pub fn start_due_checks(caller: &Caller, endpoints: &Endpoints) {
    for endpoint in endpoints.list() {
        if endpoint.health().claim_check(clock::now()) {
            rt::spawn(caller.cluster.poison.guard(recheck(caller.unbounded(), endpoint.clone())));
        }
    }
}

/// Checks the endpoint and updates its health.
async fn recheck(caller: Caller, endpoint: Arc<Endpoint>) {
    faults::here(Site::Look, endpoint.url().as_bytes());
    drop(check(&caller, &endpoint, Question::Quorum, QUORUM_TIMEOUT).await);
}
