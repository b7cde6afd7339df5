//! Asks etcd what leases have left. Only the leader knows. A get that requires its TTLs waits for an election here, and
//! turns to other members. Any other get asks its own member once.
//!
//! This does not go through the failover, which would read the keys again, and give up before the deadline.

use std::collections::{HashMap, HashSet};
use std::pin::pin;
use std::sync::atomic::Ordering;
use std::time::Duration;

use bytes::Bytes;

use super::call::KeysCall;
use super::known_leases::{Known, KnownLeases};
use crate::cluster::caller::Caller;
use crate::cluster::endpoint::Endpoint;
use crate::cluster::retry::{TRY_TIMEOUT, is_transient};
use crate::common::backoff::pauses;
use crate::common::error::{self, Error, Quoted};
use crate::common::memory;
use crate::common::mutex::Mutex;
use crate::common::status::Status;
use crate::net::deadline::{Budget, MAX_SHARE, MIN_RETRY_TIME};
use crate::net::grpc::status::Code;
use crate::rt::future::BoxFuture;
use crate::rt::{clock, future};
use crate::types::value::Value;
use crate::v3::endpoint_attempt::{AttemptError, EndpointAttempt, Result};
use crate::v3::procedure::{Procedure, ProcedureFuture};
use crate::v3::watch::commits::Moment;
use crate::v3::wire::messages::{LeaseTimeToLiveRequest, LeaseTimeToLiveResponse, ResponseHeader};
use crate::v3::wire::method;

/// etcd reports one lease per request. This many requests run concurrently, which the usual limits on streams allow.
pub const WINDOW: usize = 96;
/// Enough to fill a distant link. A follower needs a connection to the leader for each request, so only one query of a
/// client has this many at a time.
const WIDE_WINDOW: usize = 384;

/// The least silence after which a member is asked anew. A follower keeps waiting for a frozen leader after the election.
const MIN_PATIENCE: Duration = Duration::from_millis(500);

pub const LEASES: &str = "the leases of an answer";

/// What the queries of a client share.
#[derive(Default)]
pub struct Queries {
    wide_window: tokio::sync::Mutex<()>,
}

pub struct Question {
    pub lease: i64,
    /// The key that has to be on the lease still.
    pub expected_key: Option<Bytes>,
}

impl Question {
    pub fn about(lease: i64) -> Question {
        Question { lease, expected_key: None }
    }
}

/// The questions for some leases. It keeps the answers that it has when it fails or is cancelled.
pub struct LeaseQuery<'a> {
    /// One for each lease, in the order in which they are asked.
    questions: Vec<Question>,
    answers: Mutex<HashMap<i64, Known>>,
    known_leases: &'a KnownLeases,
    /// What the store had reached before the questions.
    header: ResponseHeader,
}

impl<'a> LeaseQuery<'a> {
    pub fn new(
        questions: impl Iterator<Item = Question>,
        known_leases: &'a KnownLeases,
        header: ResponseHeader,
    ) -> error::Result<LeaseQuery<'a>> {
        let mut questions = memory::collect(questions.filter(|question| question.lease != 0), LEASES)?;
        let mut seen = HashSet::new();
        let mut answers = HashMap::new();
        if seen.try_reserve(questions.len()).is_err() || answers.try_reserve(questions.len()).is_err() {
            return Err(memory::out_of_memory(questions.len().saturating_mul(size_of::<Known>()), LEASES));
        }
        questions.retain(|question| seen.insert(question.lease));
        Ok(LeaseQuery { questions, answers: Mutex::new(answers), known_leases, header })
    }

    pub fn open_count(&self) -> usize {
        self.questions.len() - self.answers.lock().len()
    }

    /// Each lease, with its answer if it has one.
    pub fn into_answers(self) -> impl Iterator<Item = (i64, Option<Known>)> {
        let answers = self.answers.into_inner();
        self.questions.into_iter().map(move |question| (question.lease, answers.get(&question.lease).copied()))
    }

    /// If the call `requires_ttls`, it ends with all answers or an error. Otherwise it never fails.
    pub async fn ask_for_get(&self, call: KeysCall<'_>) -> error::Result<()> {
        // The read of the keys has shown how long a round trip can take.
        let patience = (2 * clock::since(call.notes.started)).clamp(MIN_PATIENCE, MAX_SHARE);
        if !call.requires_ttls {
            // The call needs a moment for its response.
            let limit = call.time_left().map_or(Duration::MAX, |left| left - (left / 10).min(MIN_RETRY_TIME));
            drop(call.within(limit, self.ask_member(call, call.attempt, patience)).await);
            return Ok(());
        }
        call.notes.awaits_ttls.store(true, Ordering::Relaxed);
        let result = self.ask_in_rounds(call, patience).await;
        call.notes.awaits_ttls.store(false, Ordering::Relaxed);
        result.map_err(|error| {
            let key = Quoted(call.tree_key.key().as_bytes());
            let cause = error.message();
            error.with_message(format!("{cause}, so a TTL of {key} is unknown; a get without a quorum does without it"))
        })
    }

    /// A round asks the call's own member, and then the others. They go on until the call is interrupted, unless waiting
    /// cannot help or has no end. It then fails with the last error of the call's own member.
    async fn ask_in_rounds(&self, call: KeysCall<'_>, mut patience: Duration) -> error::Result<()> {
        let mut pauses = pauses::CALL;
        let mut answered_at = clock::now();
        loop {
            let open_before = self.open_count();
            let Err(error) = self.ask_member(call, call.attempt, patience).await else { return Ok(()) };
            let mut errors = vec![error.clone()];
            for endpoint in call.attempt.api.cluster().ring.current().round() {
                if endpoint.url() != call.attempt.endpoint.url() {
                    let Err(error) = self.ask_other_member(call, &endpoint, patience).await else { return Ok(()) };
                    errors.push(error);
                }
            }
            if self.open_count() < open_before {
                answered_at = clock::now();
            }
            if errors.iter().any(|error| error.status() == Status::Timeout) {
                patience = (2 * patience).min(MAX_SHARE);
            }
            let is_endless = call.time_left().is_none() && clock::since(answered_at) >= TRY_TIMEOUT;
            if is_endless || !errors.iter().any(is_transient) {
                return Err(error);
            }
            call.attempt.progress.set_due_at(clock::now() + 2 * pauses.longest());
            clock::sleep(pauses.next_pause()).await;
        }
    }

    async fn ask_other_member(&self, call: KeysCall<'_>, endpoint: &Endpoint, patience: Duration) -> error::Result<()> {
        let member = call.attempt.api.at_member(endpoint, Budget::for_one_member(patience));
        self.ask_member(call, member.attempt(), patience).await
    }

    /// Goes on for as long as answers keep coming.
    async fn ask_member(
        &self,
        call: KeysCall<'_>,
        attempt: EndpointAttempt<'_>,
        patience: Duration,
    ) -> error::Result<()> {
        let budget = &Budget { needs_leader: true, ..*attempt.budget };
        let mut asking = pin!(self.ask_widely(&call.state.lease_queries, EndpointAttempt { budget, ..attempt }));
        let url = attempt.endpoint.url();
        loop {
            let open_before = self.open_count();
            // The call has its data, so a second copy of it at another member would gain nothing.
            call.attempt.progress.set_due_at(clock::now() + 2 * patience);
            match clock::timeout(patience, asking.as_mut()).await {
                Ok(Err(why)) if why.is_of_learner() || why.is_method_barred() => {
                    return Err(Error::new(Status::Unsupported, format!("{url} does not tell what a lease has left")));
                }
                Ok(result) => return result.map_err(|why| why.into_error(attempt.endpoint)),
                Err(_) if self.open_count() < open_before => {}
                Err(_) => return Err(Error::new(Status::Timeout, format!("{url} has no answer from the leader"))),
            }
        }
    }

    async fn ask_widely(&self, queries: &Queries, attempt: EndpointAttempt<'_>) -> Result<()> {
        if self.open_count() > WINDOW
            && let Ok(_turn) = queries.wide_window.try_lock()
        {
            // The permits of asynchronous calls would narrow the window.
            let caller = &attempt.api.caller;
            let api = &attempt.api.with_caller(Caller { pool: caller.pool.unbounded(), ..caller.clone() });
            return self.ask(EndpointAttempt { api, ..attempt }, WIDE_WINDOW).await;
        }
        self.ask(attempt, WINDOW).await
    }

    #[inline(never)]
    fn ask<'b>(&'b self, attempt: EndpointAttempt<'b>, window: usize) -> BoxFuture<'b, Result<()>> {
        Box::pin(async move {
            let questions = (0..self.questions.len()).map(|position| self.ask_for(attempt, position));
            future::join_bounded(questions, window, Vec::new()).await.map(drop)
        })
    }

    async fn ask_for(&self, attempt: EndpointAttempt<'_>, position: usize) -> Result<()> {
        let Some(question) = self.questions.get(position) else { return Ok(()) };
        let id = question.lease;
        if self.answers.lock().contains_key(&id) {
            return Ok(());
        }
        let request = LeaseTimeToLiveRequest { id, keys: question.expected_key.is_some() };
        let asked_at = Moment::now();
        let response: LeaseTimeToLiveResponse = match attempt.send_auxiliary(method::LEASE_TIME_TO_LIVE, &request).await
        {
            // It has a key that this user may not read.
            Err(AttemptError::Refused(refusal)) if request.keys && refusal.code == Code::PERMISSION_DENIED => {
                self.answers.lock().insert(id, Known::new(0, asked_at).detached());
                return Ok(());
            }
            response => response?,
        };
        let mut known = self.known_leases.interpret(id, &response, asked_at).as_of(&self.header);
        if question.expected_key.as_ref().is_some_and(|key| !response.keys.contains(key)) {
            known = known.detached();
        }
        self.known_leases.remember(id, known);
        self.answers.lock().insert(id, known);
        Ok(())
    }
}

/// A watcher has no attempt to ask in, so its query is a call.
impl Procedure for LeaseQuery<'_> {
    fn has_v2_codes(&self) -> bool {
        true
    }

    fn run<'a>(&'a self, attempt: EndpointAttempt<'a>) -> ProcedureFuture<'a> {
        Box::pin(async move { self.ask(attempt, WINDOW).await.map(|()| Value::Nothing) })
    }
}
