//! The calls of a batch, and the task that runs its request.
//!
//! The request has the latest deadline of its calls. Each of them can leave while it goes on, and it ends with the last.

use std::pin::pin;
use std::sync::{Arc, OnceLock};
use std::task::{self, Poll, Waker};
use std::time::Instant;

use bytes::Bytes;
use tokio::sync::Notify;

use super::load::Load;
use super::queue::{Batches, Candidate};
use super::transaction;
use crate::cluster::batch_progress::BatchProgress;
use crate::cluster::caller::Caller;
use crate::cluster::retry::may_be_starting;
use crate::common::error::{Error, Outcome};
use crate::common::mutex::Mutex;
use crate::common::simulation::{Branch, reach};
use crate::common::status::Status;
use crate::ffi::panics;
use crate::rt;
use crate::rt::clock;
use crate::rt::context::Context;
use crate::rt::future::{BoxFuture, first};
use crate::types::kv::range::Namespace;
use crate::v3::Api;
use crate::v3::kv::{BatchAnswer, Footprint, KeyCall, KvRequest};
use crate::v3::server_limits::Room;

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
    has_namespace: bool,
    state: Mutex<State>,
    /// The task polls it here, so that a call which leaves can take it back at once.
    request: Mutex<Option<BoxFuture<'static, Ending>>>,
    /// The position of each seat's operation in the request, from the moment that it is made.
    parts: OnceLock<Vec<Option<usize>>>,
    ending: OnceLock<Ending>,
    progress: Arc<BatchProgress>,
    /// Wakes the task.
    changed: Notify,
}

#[derive(Default)]
struct State {
    /// None after its call has left.
    seats: Vec<Option<Occupant>>,
    occupied: usize,
    /// Includes the calls that have left.
    load: Load,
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
pub struct Seat {
    batch: Arc<Batch>,
    number: usize,
    has_left: bool,
}

impl Batch {
    /// Makes an empty batch for calls like this one, and starts its task.
    pub fn start(batches: &Arc<Batches>, api: &Api, call: &Candidate<'_>, line: usize) -> Arc<Batch> {
        let batch = Arc::new(Batch {
            line,
            kind: call.kind,
            has_namespace: call.request.has_namespace,
            state: Mutex::default(),
            request: Mutex::default(),
            parts: OnceLock::new(),
            ending: OnceLock::new(),
            progress: Arc::new(BatchProgress::new(call.kind.is_write())),
            changed: Notify::new(),
        });
        let ended = batch.clone();
        rt::spawn(panics::then(batch.clone().run(batches.clone(), api.clone()), move |result| {
            if let Err(panic) = result {
                let outcome = if ended.kind.is_write() { Outcome::MaybeApplied } else { Outcome::NotApplied };
                ended.end(Ending::Failed(panic.with_outcome(outcome)));
            }
        }));
        batch
    }

    /// Also returns the load of the batch. Returns None if the call does not fit, or conflicts with another.
    pub fn join(self: &Arc<Batch>, call: &Candidate<'_>, room: &Room) -> Option<(Seat, Load)> {
        let claim = Claim::of(call);
        let load = call.load();
        let mut state = self.state.lock();
        let has_conflict =
            self.kind.is_write() && state.seats.iter().flatten().any(|other| claim.conflicts_with(&other.claim));
        if has_conflict || !state.load.has_room_for(load, room) {
            return None;
        }
        let message = call.request.message.clone();
        let context = call.context.cloned();
        let number = state.seats.len();
        state.occupied += 1;
        state.load = state.load.with(load);
        state.seats.push(Some(Occupant { message, claim, context, deadline: call.deadline, waker: None }));
        Some((Seat { batch: self.clone(), number, has_left: false }, state.load))
    }

    pub fn len(&self) -> usize {
        self.state.lock().occupied
    }

    /// Has the task look whether it is time to leave.
    pub fn wake(&self) {
        self.changed.notify_one();
    }

    async fn run(self: Arc<Batch>, batches: Arc<Batches>, api: Api) {
        while let Err(leaves_by) = batches.close_if_due(&self, clock::now()) {
            first(pin!(self.changed.notified()), pin!(clock::sleep_until(leaves_by))).await;
        }
        *self.request.lock() = Some(self.make_request(&batches, &api, clock::now()));
        let abandoned = async {
            while self.ending.get().is_none() {
                self.changed.notified().await;
            }
        };
        first(pin!(abandoned), pin!(std::future::poll_fn(|context| self.poll_request(context)))).await;
    }

    fn poll_request(&self, context: &mut task::Context<'_>) -> Poll<()> {
        let has_orphan = self.state.lock().has_orphan;
        if has_orphan && self.withdraw() {
            return Poll::Ready(());
        }
        let mut request = self.request.lock();
        let Some(running) = request.as_mut() else { return Poll::Ready(()) };
        running.as_mut().poll(context).map(|ending| {
            *request = None;
            self.end(ending);
        })
    }

    /// Makes the request from the calls that are still there.
    fn make_request(&self, batches: &Arc<Batches>, api: &Api, now: Instant) -> BoxFuture<'static, Ending> {
        let state = self.state.lock();
        let mut messages = Vec::with_capacity(state.occupied);
        let mut deadline = Some(now);
        let mut nested_put = None;
        let parts = state.seats.iter().map(|seat| {
            // Its call may not have noticed the end yet.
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
    fn withdraw(&self) -> bool {
        let is_unsent = self.progress.outcome() == Outcome::NotApplied;
        if is_unsent {
            self.abandon();
        }
        is_unsent
    }

    fn abandon(&self) {
        let request = self.request.lock().take();
        drop(request);
        self.end(Ending::Dissolved);
        self.wake();
    }

    fn end(&self, ending: Ending) {
        _ = self.ending.set(ending);
        for occupant in self.state.lock().seats.iter_mut().flatten() {
            if let Some(waker) = occupant.waker.take() {
                waker.wake();
            }
        }
    }
}

async fn send(batches: Arc<Batches>, api: Api, line: usize, contents: Contents) -> Ending {
    let Contents { kind, has_namespace, messages, nested_put, load } = contents;
    if messages.len() < 2 {
        return Ending::Dissolved;
    }
    reach(if kind.is_write() { Branch::WritesAreCombined } else { Branch::ReadsAreCombined });
    api.cluster().metrics.record_batch(messages.len());
    let limits = &api.state.server_limits;
    let sent_at = clock::now();
    let namespace = if has_namespace { &api.config().namespace } else { &Namespace::default() };
    let bound = transaction::Bound::Bytes(batches.max_response());
    let sending = async {
        let request = KvRequest::combined(kind, &messages, nested_put.as_deref(), namespace)?;
        transaction::send_combined(&api, request, bound).await
    };
    let error = match sending.await {
        Ok(answer) => {
            batches.on_answered_batch(line, messages.len(), &answer.response, sent_at);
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

impl Seat {
    /// Is ready when the batch has ended.
    pub fn poll(&mut self, context: &mut task::Context<'_>) -> Poll<()> {
        if self.batch.ending.get().is_some() {
            return Poll::Ready(());
        }
        if let Some(Some(occupant)) = self.batch.state.lock().seats.get_mut(self.number) {
            occupant.waker = Some(context.waker().clone());
        }
        Poll::Pending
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
        let is_last = state.occupied == 0;
        let is_orphan = self.part().is_some() && batch.kind.is_write();
        state.has_orphan |= is_orphan;
        drop((state, occupant));
        let is_withdrawn = is_orphan && batch.withdraw();
        let is_in_request = self.part().is_some() && !is_withdrawn;
        if is_in_request {
            reach(Branch::CallLeavesItsBatch);
        }
        if is_last && batch.parts.get().is_some() {
            batch.abandon();
        }
        Some(is_in_request)
    }

    fn part(&self) -> Option<usize> {
        *self.batch.parts.get()?.get(self.number)?
    }

    /// How the batch has ended, and the position of this call's operation if the request had it.
    pub fn ending(&self) -> Option<(&Ending, Option<usize>)> {
        Some((self.batch.ending.get()?, self.part()))
    }

    pub fn progress(&self) -> &BatchProgress {
        &self.batch.progress
    }
}

impl Drop for Seat {
    fn drop(&mut self) {
        self.leave();
    }
}
