//! Asks etcd what leases have left. Only the leader knows, so a read that any member can serve may have to wait for an
//! election here, or turn to another member. It never fails for that: in the end it guesses.
//!
//! This does not go through the failover, because a member that cannot reach the leader still serves the client's reads.

use std::collections::{HashMap, HashSet};
use std::pin::pin;
use std::time::{Duration, Instant};

use bytes::Bytes;

use super::call::KeysCall;
use super::known_leases::{Known, KnownLeases};
use crate::cluster::caller::Caller;
use crate::cluster::endpoint::Endpoint;
use crate::cluster::retry::{Cause, TRY_TIMEOUT};
use crate::cluster::state_log::{StateLog, Trouble};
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

/// With etcd's defaults, a member that has lost an election begins the next one within this time.
const ELECTION_TIME: Duration = Duration::from_secs(2);

pub const LEASES: &str = "the leases of an answer";

/// What the queries of a client share.
#[derive(Default)]
pub struct Queries {
    wide_window: tokio::sync::Mutex<()>,
    leaderless: Mutex<Option<Leaderless>>,
    log: StateLog,
}

/// A time in which no member has answered, and one has said that it has no leader.
#[derive(Clone, Copy)]
struct Leaderless {
    term: u64,
    since: Instant,
    /// When all members were last asked.
    confirmed_at: Instant,
}

impl Queries {
    fn on_leaderless_round(&self, term: u64) {
        let now = clock::read();
        let mut leaderless = self.leaderless.lock();
        let since = match *leaderless {
            Some(earlier) if earlier.term == term => earlier.since,
            _ => now,
        };
        *leaderless = Some(Leaderless { term, since, confirmed_at: now });
    }

    /// Whether the cluster has had no leader for longer than an election, as all members have lately shown.
    fn is_outage(&self, term: u64) -> bool {
        self.leaderless.lock().is_some_and(|time| {
            time.term == term
                && time.since + ELECTION_TIME <= time.confirmed_at
                && clock::since(time.confirmed_at) < MAX_SHARE
        })
    }
}

/// The questions for some leases. It keeps the answers that it has when it fails or is cancelled.
pub struct LeaseQuery<'a> {
    /// In the order in which they are asked for.
    leases: Vec<i64>,
    answers: Mutex<HashMap<i64, Known>>,
    known_leases: &'a KnownLeases,
    /// What the store had reached before the questions.
    header: ResponseHeader,
    /// The key that has to be on the lease still.
    expected_key: Option<Bytes>,
}

impl<'a> LeaseQuery<'a> {
    pub fn new(
        leases: impl Iterator<Item = i64>,
        known_leases: &'a KnownLeases,
        header: ResponseHeader,
    ) -> error::Result<LeaseQuery<'a>> {
        let mut leases = memory::collect(leases.filter(|lease| *lease != 0), LEASES)?;
        let mut seen = HashSet::new();
        let mut answers = HashMap::new();
        let has_room = seen.try_reserve(leases.len()).and_then(|()| answers.try_reserve(leases.len())).is_ok();
        leases.retain(|lease| has_room && seen.insert(*lease));
        Ok(LeaseQuery { leases, answers: Mutex::new(answers), known_leases, header, expected_key: None })
    }

    pub fn expect_key(&mut self, key: Bytes) {
        self.expected_key = Some(key);
    }

    pub fn open_count(&self) -> usize {
        self.leases.len() - self.answers.lock().len()
    }

    /// Each lease, with its answer if it has one.
    pub fn into_answers(self) -> impl Iterator<Item = (i64, Option<Known>)> {
        let answers = self.answers.into_inner();
        self.leases.into_iter().map(move |lease| (lease, answers.get(&lease).copied()))
    }

    /// Asks until it has all answers, no member can give them, or the call has just enough time left for its response.
    pub async fn ask_until_known(&self, call: KeysCall<'_>) {
        let asking = self.ask_in_rounds(call);
        let result = match call.time_left() {
            Some(left) => {
                let result = call.within(left - (left / 10).min(MIN_RETRY_TIME), asking).await;
                result.unwrap_or_else(|| Err(Error::new(Status::Timeout, "the call's deadline was near")))
            }
            None => asking.await,
        };
        let queries = &call.state.lease_queries;
        let log = &call.attempt.api.config().log;
        match result {
            Ok(()) => {
                *queries.leaderless.lock() = None;
                queries.log.recover(log, format_args!("reads have true TTLs again"));
            }
            Err(error) => {
                let key = Quoted(call.tree_key.key().as_bytes());
                let count = self.open_count();
                queries.log.fail(
                    log,
                    Trouble::of(&error),
                    format_args!(
                        "a get of {key} has guessed {count} of its TTLs: {error}; read again for the true ones"
                    ),
                );
            }
        }
    }

    /// A round asks the call's own member, and then the others. Fails with the last error of the former.
    async fn ask_in_rounds(&self, call: KeysCall<'_>) -> error::Result<()> {
        let queries = &call.state.lease_queries;
        let term = self.header.raft_term;
        // The read of the keys has shown how long a round trip can take.
        let mut patience = (2 * clock::since(call.notes.started)).clamp(MIN_PATIENCE, MAX_SHARE);
        let mut pauses = pauses::CALL;
        let mut answered_at = clock::read();
        loop {
            let open_before = self.open_count();
            let Err(error) = self.ask_member(call, call.attempt, patience).await else { return Ok(()) };
            if error.status() == Status::NoLeader && queries.is_outage(term) {
                return Err(error);
            }
            let mut errors = vec![error.clone()];
            for endpoint in call.attempt.api.cluster().ring.current().round() {
                if endpoint.url() != call.attempt.endpoint.url() {
                    let Err(error) = self.ask_other_member(call, &endpoint, patience).await else { return Ok(()) };
                    errors.push(error);
                }
            }
            let has_status = |status| errors.iter().any(|error| error.status() == status);
            if self.open_count() < open_before {
                answered_at = clock::read();
            } else if has_status(Status::NoLeader) {
                queries.on_leaderless_round(term);
            }
            if has_status(Status::Timeout) {
                patience = (2 * patience).min(MAX_SHARE);
            }
            let may_pass = errors.iter().any(|error| Cause::of(error) == Cause::Unavailable);
            let is_endless = call.time_left().is_none() && clock::since(answered_at) >= TRY_TIMEOUT;
            if !may_pass || is_endless || queries.is_outage(term) {
                return Err(error);
            }
            call.attempt.progress.set_due_at(clock::read() + 2 * pauses.longest());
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
            call.attempt.progress.set_due_at(clock::read() + 2 * patience);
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
            let questions = (0..self.leases.len()).map(|position| self.ask_for(attempt, position));
            future::join_bounded(questions, window, Vec::new()).await.map(drop)
        })
    }

    async fn ask_for(&self, attempt: EndpointAttempt<'_>, position: usize) -> Result<()> {
        let Some(&id) = self.leases.get(position) else { return Ok(()) };
        if self.answers.lock().contains_key(&id) {
            return Ok(());
        }
        let request = LeaseTimeToLiveRequest { id, keys: self.expected_key.is_some() };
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
        if self.expected_key.as_ref().is_some_and(|key| !response.keys.contains(key)) {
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
