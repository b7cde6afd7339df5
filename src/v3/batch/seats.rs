//! Lets the calls of a batch run its request, without a thread or task of its own.
//!
//! The request is a future that belongs to the batch, and has the latest deadline of its calls. One of them, the *leader*,
//! polls it. When the leader gives up, or its thread is stuck, another call goes on with the same future.

use std::pin::Pin;
use std::sync::{Arc, OnceLock};
use std::task::{self, Poll, Waker};
use std::time::{Duration, Instant};

use bytes::Bytes;

use super::load::Load;
use super::queue::{Batches, Candidate, Runners};
use super::transaction;
use crate::cluster::batch_progress::BatchProgress;
use crate::cluster::caller::Caller;
use crate::cluster::retry::may_be_starting;
use crate::common::error::{Error, Outcome};
use crate::common::mutex::Mutex;
use crate::common::simulation::{Branch, reach};
use crate::common::status::Status;
use crate::ffi::thread::Blocked;
use crate::rt::clock::Sleep;
use crate::rt::completion::Guard;
use crate::rt::context::Context;
use crate::rt::future::BoxFuture;
use crate::rt::{clock, lane};
use crate::types::kv::range::Namespace;
use crate::v3::Api;
use crate::v3::kv::{BatchAnswer, Footprint, KeyCall, KvRequest};
use crate::v3::server_limits::Room;

/// A thread replaces a leader that has not run for this long.
const TAKEOVER_INTERVAL: Duration = Duration::from_millis(50);

pub enum Ending {
    Answered(BatchAnswer),
    /// Each call would have failed in this way, or its write may have been applied.
    Failed(Error),
    /// Nothing was applied, and each call goes alone.
    Dissolved,
}

pub struct Batch {
    pub line: usize,
    kind: KeyCall,
    runners: Runners,
    has_namespace: bool,
    state: Mutex<State>,
    /// Locked while it is made or polled, so that it cannot be sent under a call that leaves. Nobody waits for this lock.
    request: Mutex<Option<BoxFuture<'static, Ending>>>,
    /// The position of each seat's operation in the request, from the moment that it is made.
    parts: OnceLock<Vec<Option<usize>>>,
    ending: OnceLock<Ending>,
    progress: Arc<BatchProgress>,
    /// The futures of its calls share this until their results are taken.
    until_taken: OnceLock<Option<Guard>>,
}

#[derive(Default)]
struct State {
    /// None after its call has left.
    seats: Vec<Option<Occupant>>,
    occupied: usize,
    /// Includes the calls that have left.
    load: Load,
    /// Its seat, and when it last ran.
    leader: Option<(usize, Instant)>,
    /// Whether the request has a write whose call has returned.
    has_orphan: bool,
}

struct Occupant {
    message: Bytes,
    claim: Claim,
    context: Option<Context>,
    deadline: Option<Instant>,
    waker: Option<Waker>,
}

/// The keys that a call keeps the others of its batch from.
enum Claim {
    Nothing,
    /// The hash of the key of a put or a delete. etcd would refuse a second write of it.
    Key(u64),
    Transaction(Arc<Footprint>),
}

/// What the request of a batch is made from.
struct Contents {
    kind: KeyCall,
    has_namespace: bool,
    messages: Vec<Bytes>,
    /// See `KvRequest::combined`.
    nested_put: Option<Bytes>,
    load: Load,
}

/// A call's place in a batch. Dropping it leaves the batch.
pub struct Seat<'a> {
    batches: &'a Arc<Batches>,
    api: &'a Api,
    batch: Arc<Batch>,
    number: usize,
    has_left: bool,
    departure: Option<Sleep>,
}

impl Batch {
    pub fn new(call: &Candidate<'_>, line: usize) -> Arc<Batch> {
        let (state, request, parts, ending) = Default::default();
        let progress = Arc::new(BatchProgress::new(call.kind.is_write()));
        Arc::new(Batch {
            line,
            kind: call.kind,
            runners: call.runners,
            has_namespace: call.request.has_namespace,
            state,
            request,
            parts,
            ending,
            progress,
            until_taken: OnceLock::new(),
        })
    }

    /// Also returns the load of the batch. Returns None if the call does not fit, or conflicts with another.
    pub fn join<'a>(
        self: &Arc<Batch>,
        batches: &'a Arc<Batches>,
        api: &'a Api,
        call: &Candidate<'_>,
        room: &Room,
    ) -> Option<(Seat<'a>, Load)> {
        let (claim, load) = (Claim::of(call), call.load());
        let mut state = self.state.lock();
        let has_conflict =
            self.kind.is_write() && state.seats.iter().flatten().any(|other| claim.conflicts_with(&other.claim));
        if has_conflict || !state.load.has_room_for(load, room) {
            return None;
        }
        let (message, context, number) = (call.request.message.clone(), call.context.cloned(), state.seats.len());
        state.occupied += 1;
        state.load = state.load.with(load);
        state.seats.push(Some(Occupant { message, claim, context, deadline: call.deadline, waker: None }));
        Some((Seat { batches, api, batch: self.clone(), number, has_left: false, departure: None }, state.load))
    }

    pub fn len(&self) -> usize {
        self.state.lock().occupied
    }

    /// Wakes the call that has to look at the batch next.
    pub fn leader(&self) -> Option<Waker> {
        self.state.lock().leader_waker()
    }

    /// Makes the request from the calls that are still there.
    fn start(&self, batches: &Arc<Batches>, api: &Api, now: Instant) -> BoxFuture<'static, Ending> {
        let state = self.state.lock();
        let (mut messages, mut deadline, mut nested_put) = (Vec::with_capacity(state.occupied), Some(now), None);
        let parts = state.seats.iter().map(|seat| {
            // Its thread may not have noticed the end yet.
            let occupant = seat.as_ref().filter(|occupant| occupant.is_waiting(now))?;
            deadline = deadline.zip(occupant.deadline).map(|(latest, own)| latest.max(own));
            if let (None, Claim::Transaction(footprint)) = (&nested_put, &occupant.claim) {
                nested_put = footprint.first_put().cloned();
            }
            messages.push(occupant.message.clone());
            Some(messages.len() - 1)
        });
        _ = self.parts.set(parts.collect());
        let contents =
            Contents { kind: self.kind, has_namespace: self.has_namespace, messages, nested_put, load: state.load };
        drop(state);
        let caller = Caller {
            // Calls that wait for their cluster do that alone.
            is_retried: true,
            batch_progress: Some(self.progress.clone()),
            ..Caller::new(api.caller.cluster.clone(), api.caller.pool.clone(), Some(Context::since(now, deadline)))
        };
        Box::pin(send(batches.clone(), api.with_caller(caller), self.line, contents))
    }

    /// Takes back a request that no server can have got, so that a write is not sent after its call has returned.
    fn withdraw(&self, request: &mut Option<BoxFuture<'static, Ending>>) -> bool {
        let is_withdrawn = request.take_if(|_| self.progress.outcome() == Outcome::NotApplied).is_some();
        if is_withdrawn {
            self.end(Ending::Dissolved);
        }
        is_withdrawn
    }

    fn end(&self, ending: Ending) {
        _ = self.ending.set(ending);
        let mut state = self.state.lock();
        let wakers = state.seats.iter_mut().flatten().filter_map(|occupant| occupant.waker.take()).collect();
        drop(state);
        lane::wake_together(wakers);
    }
}

async fn send(batches: Arc<Batches>, api: Api, line: usize, contents: Contents) -> Ending {
    let Contents { kind, has_namespace, messages, nested_put, load } = contents;
    if messages.len() < 2 {
        return Ending::Dissolved;
    }
    reach(if kind.is_write() { Branch::WritesAreCombined } else { Branch::ReadsAreCombined });
    api.cluster().metrics.record_batch(messages.len());
    let (limits, sent_at) = (&api.state.server_limits, clock::now());
    let namespace = if has_namespace { &api.config().namespace } else { &Namespace::default() };
    let bound = transaction::Bound::Bytes(batches.max_response());
    let sending = async {
        let request = KvRequest::combined(kind, &messages, nested_put.as_deref(), namespace)?;
        transaction::send_combined(&api, request, bound).await
    };
    let error = match sending.await {
        Ok(answer) => {
            batches.on_answered_batch(line, &answer.response, sent_at);
            return Ending::Answered(answer);
        }
        Err(error)
            if api.config().waits_for_ready && may_be_starting(&error) && transaction::would_fail_alone(&error) =>
        {
            return Ending::Dissolved;
        }
        Err(error) if transaction::would_fail_alone(&error) => return Ending::Failed(error),
        Err(error) => error,
    };
    if !limits.learn(&error, kind.is_write(), &messages, load.nested) {
        batches.on_failed_batch(messages.len());
    }
    if error.outcome() != Outcome::NotApplied {
        return Ending::Failed(error);
    }
    reach(Branch::BatchIsDissolved);
    api.config().log.debug(format_args!("{} calls go alone, because their batch has failed: {error}", messages.len()));
    Ending::Dissolved
}

impl State {
    fn leader_waker(&self) -> Option<Waker> {
        let occupant = match self.leader {
            Some((number, _)) => self.seats.get(number)?.as_ref(),
            None => self.seats.iter().flatten().next(),
        };
        occupant?.waker.clone()
    }
}

impl Claim {
    fn of(call: &Candidate<'_>) -> Claim {
        match &call.footprint {
            Some(footprint) => Claim::Transaction(footprint.clone()),
            None if call.kind.is_write() => Claim::Key(call.key_hash()),
            None => Claim::Nothing,
        }
    }

    /// The calls of a batch are all of one kind.
    fn conflicts_with(&self, other: &Claim) -> bool {
        match (self, other) {
            (Claim::Key(own), Claim::Key(other)) => own == other,
            (Claim::Transaction(own), Claim::Transaction(other)) => own.conflicts_with(other),
            _ => false,
        }
    }
}

impl Occupant {
    fn is_waiting(&self, now: Instant) -> bool {
        self.deadline.is_none_or(|deadline| now < deadline)
            && self.context.as_ref().is_none_or(|context| context.status() == Status::Ok)
    }
}

impl Seat<'_> {
    /// Makes this call the leader at its next poll.
    pub fn take_lead(&self) {
        self.batch.state.lock().leader = None;
    }

    /// Is ready when the batch has ended.
    pub fn poll(&mut self, context: &mut task::Context<'_>) -> Poll<()> {
        if self.batch.ending.get().is_none() {
            let now = clock::now();
            if self.should_lead(context.waker(), now) {
                self.lead(context, now);
            }
            if self.batch.runners == Runners::Threads {
                // On a lane, one poll sets the timer for the next wait.
                _ = Pin::new(&mut clock::sleep_until(now + TAKEOVER_INTERVAL)).poll(context);
            }
        }
        if self.batch.ending.get().is_some() { Poll::Ready(()) } else { Poll::Pending }
    }

    fn should_lead(&self, waker: &Waker, now: Instant) -> bool {
        let mut state = self.batch.state.lock();
        if let Some(Some(occupant)) = state.seats.get_mut(self.number) {
            occupant.waker.get_or_insert_with(|| waker.clone()).clone_from(waker);
        }
        state.leader.is_none_or(|(leader, ran_at)| leader == self.number || now >= ran_at + TAKEOVER_INTERVAL)
    }

    fn lead(&mut self, context: &mut task::Context<'_>, now: Instant) {
        let batch = &self.batch;
        let Some(mut request) = batch.request.try_lock() else { return };
        let mut state = batch.state.lock();
        state.leader = Some((self.number, now));
        let has_orphan = state.has_orphan;
        drop(state);
        if has_orphan && batch.withdraw(&mut request) {
            return;
        }
        if batch.parts.get().is_none() {
            if let Err(at) = self.batches.close_if_due(batch, now) {
                let departure = self.departure.take().filter(|timer| timer.at() == at);
                let timer = self.departure.insert(departure.unwrap_or_else(|| clock::sleep_until(at)));
                drop(request);
                // A call that has closed the batch meanwhile has found the request locked.
                if Pin::new(timer).poll(context).is_ready() || batch.state.lock().leader.is_none() {
                    context.waker().wake_by_ref();
                }
                return;
            }
            *request = Some(batch.start(self.batches, self.api, now));
        }
        // A signal handler can take any time, and nobody could go on with the request meanwhile.
        let _signals = (batch.runners == Runners::Threads).then(Blocked::asynchronous);
        let ending = match request.take() {
            Some(mut running) => match running.as_mut().poll(context) {
                Poll::Ready(ending) => ending,
                Poll::Pending => {
                    *request = Some(running);
                    return drop(request);
                }
            },
            None => Ending::Failed(
                Error::new(Status::Panic, "the library has panicked in a call that shared its request with this one")
                    .with_outcome(if batch.kind.is_write() { Outcome::MaybeApplied } else { Outcome::NotApplied }),
            ),
        };
        batch.end(ending);
    }

    /// Gives up the seat. Returns whether the request that goes on has this call's operation, or None if the batch has ended.
    pub fn leave(&mut self) -> Option<bool> {
        let batch = &self.batch;
        if batch.ending.get().is_some() || std::mem::replace(&mut self.has_left, true) {
            return None;
        }
        let mut state = batch.state.lock();
        let occupant = state.seats.get_mut(self.number).and_then(Option::take);
        state.occupied -= 1;
        state.leader.take_if(|(leader, _)| *leader == self.number);
        let is_orphan = self.part().is_some() && batch.kind.is_write();
        state.has_orphan |= is_orphan;
        drop((state, occupant));
        let is_withdrawn =
            is_orphan && batch.request.try_lock().is_some_and(|mut request| batch.withdraw(&mut request));
        let is_in_request = self.part().is_some() && !is_withdrawn;
        if is_in_request {
            reach(Branch::CallLeavesItsBatch);
        }
        // The leader may be gone, or may have found the request locked.
        batch.leader().into_iter().for_each(Waker::wake);
        Some(is_in_request)
    }

    fn part(&self) -> Option<usize> {
        *self.batch.parts.get()?.get(self.number)?
    }

    /// How the batch has ended, and the position of this call's operation if the request had it.
    pub fn ending(&self) -> Option<(&Ending, Option<usize>)> {
        Some((self.batch.ending.get()?, self.part()))
    }

    /// See `Batches::count_until_taken`.
    pub fn until_taken(&self) -> Option<Guard> {
        self.batch.until_taken.get_or_init(|| self.batches.count_until_taken(self.batch.line)).clone()
    }

    pub fn progress(&self) -> &BatchProgress {
        &self.batch.progress
    }
}

impl Drop for Seat<'_> {
    fn drop(&mut self) {
        self.leave();
    }
}
