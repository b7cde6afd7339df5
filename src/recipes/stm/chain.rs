//! Combines the updates of one key, for the setting `combine_updates`.
//!
//! A chain is a task that lives while its key is contended. Each of its rounds is an update like any other: it takes the key's
//! turn, reads, and commits. In between, it passes the value through the functions of the waiting updates, which are its
//! *group*. The commit belongs to none of them, so each can leave at any time.

use std::future::poll_fn;
use std::pin::pin;
use std::sync::{Arc, OnceLock};
use std::task::Poll;
use std::time::{Duration, Instant};

use tokio::sync::oneshot;

use super::pauses::{MAX_PAUSE, Pauses, is_too_late_to_run, patience};
use super::requests::{self, is_conflict};
use super::run::Run;
use crate::client::Client;
use crate::client::chains::{ChainId, Offer, Proposal, Verdict, Waiter, Waiters};
use crate::client::turns::{KnownKeys, Queue};
use crate::cluster::batch_progress::BatchProgress;
use crate::cluster::call::unless_interrupted;
use crate::cluster::caller::Caller;
use crate::cluster::trace::Trace;
use crate::common::error::{Outcome, Result};
use crate::common::key_value::KeyValue;
use crate::common::mutex::Mutex;
use crate::common::simulation::{Branch, reach};
use crate::common::status::Status;
use crate::rt::clock;
use crate::rt::context::{Context, within};
use crate::rt::future::{First, first};
use crate::types::kv::response::KvResponse;
use crate::v3::Api;

/// How long a chain waits for the application: for one function, for more functions in a group, and for the next update.
const MAX_WAIT: Duration = Duration::from_millis(100);

/// Does nothing if the chain is running.
pub fn start(client: &Client, id: ChainId) -> Result<()> {
    let Some(waiters) = client.state.update_chains.add(id.clone()) else { return Ok(()) };
    let turns = client.state.update_turns.find_or_add(Queue::name(&id.key));
    client.spawn(|pool| {
        let trace = Some(Arc::new(Trace::new(c"kv_stm_get")));
        // Updates that wait for their cluster do that alone.
        let caller = Caller { is_retried: true, trace, ..Caller::new(client.cluster.clone(), pool.unbounded(), None) };
        let api = Api { state: client.state.v3.clone(), caller };
        Chain {
            api,
            id,
            turns,
            pauses: Pauses::default(),
            max_group: usize::MAX,
            known: None,
            last_commit_time: Some(Duration::ZERO),
        }
        .run(waiters)
    })
}

/// Hands the result of a function to the chain that has offered its value, and waits for the commit.
pub async fn propose(api: &Api, reply: oneshot::Sender<Proposal>, value: Option<KeyValue>) -> Verdict {
    let (context, started, is_write) = (api.caller.context.as_ref(), clock::now(), value.is_some());
    let (commit, (verdict, decided)) = (Arc::new(OnceLock::new()), oneshot::channel());
    if reply.send(Proposal { value, context: context.cloned(), commit: commit.clone(), verdict }).is_err() {
        return Verdict::RunAlone;
    }
    let decided = unless_interrupted(context, &api.cluster().closed, decided).await;
    let Some(progress) = commit.get_or_init(|| None) else {
        return decided.map_or_else(Verdict::Failed, |_| Verdict::RunAgain);
    };
    let verdict = match decided {
        Ok(Ok(Verdict::Failed(_))) if !is_write => Verdict::RunAlone,
        Ok(Ok(verdict)) => verdict,
        Ok(Err(_)) => {
            let why = "the library has panicked in a commit that this update shared with others";
            Verdict::Failed(progress.interrupted(Status::Panic, why.to_owned(), is_write))
        }
        Err(error) => Verdict::Failed(progress.interrupted(error.status(), error.to_string(), is_write)),
    };
    progress.record_call(&api.caller, started, matches!(verdict, Verdict::Failed(_)));
    verdict
}

struct Chain {
    api: Api,
    id: ChainId,
    turns: Arc<Queue>,
    pauses: Pauses,
    /// It halves at a conflict, because another client gets between the read and the commit of a large group more easily.
    max_group: usize,
    /// What a refused commit has read, if the next round begins at once.
    known: Option<Arc<KnownKeys>>,
    /// None if the last round had nothing to commit.
    last_commit_time: Option<Duration>,
}

impl Chain {
    async fn run(mut self, waiters: Waiters) {
        let mut next = Some(waiters);
        while let Some(waiters) = next {
            next = self.round(waiters).await;
        }
    }

    /// Returns None if the chain ends. Its waiters then go on as they would without the setting.
    async fn round(&mut self, mut waiters: Waiters) -> Option<Waiters> {
        let oldest = clock::timeout(MAX_WAIT, waiters.queue.recv()).await.ok()??;
        let deadline = oldest.deadline;
        let turn = self.turns.clone().wait(patience(deadline)).await;

        // The chain knows what it has written. But the read gives the last group time to return, and other clients a gap.
        let (run, started) = (Mutex::new(Run::default()), clock::now());
        run.lock().known = self.known.take().filter(|_| !turn.has_waited);
        let wanted = run.lock().keys_to_fetch(&self.id.key).ok()?;
        requests::fetch(&self.api.with_context(within(None, Some(MAX_PAUSE))), &run, wanted).await.ok()?;

        let last_commit_time = self.last_commit_time.take();
        let expected_time = clock::since(started).max(last_commit_time.unwrap_or_default());
        let (mut group, earliest_deadline) = self.gather(&run, oldest, &mut waiters, expected_time).await;
        let progress = seal(&mut group);
        let Some(value) = group.iter().rev().find_map(|proposal| proposal.value.clone()) else {
            // No commit would confirm what these have read. If that happens twice in a row, the chain is of no use.
            announce(group, &Verdict::RunAlone);
            return last_commit_time.and(Some(waiters));
        };
        run.lock().put(self.id.key.clone(), value, None);

        let (mut waiters, size, started) = (Some(waiters), group.len(), clock::now());
        if size > 1 {
            reach(Branch::UpdatesAreCombined);
            self.api.cluster().metrics.record_batch(size);
        }
        let mut readers = Vec::from_iter(group.extract_if(.., |proposal| proposal.value.is_none()));
        let result = {
            let mut committing = pin!(self.commit(&run, &mut group, progress));
            match clock::timeout(patience(earliest_deadline).max(MAX_WAIT), committing.as_mut()).await {
                Ok(result) => result,
                // The commit may hang at a frozen member, which all but its writers can go around.
                Err(_) => {
                    waiters = None;
                    announce(std::mem::take(&mut readers), &Verdict::RunAlone);
                    committing.await
                }
            }
        };
        group.append(&mut readers);
        let commit_time = clock::since(started);
        self.last_commit_time = Some(commit_time);
        match result {
            Some(Ok(response)) => {
                turn.on_commit(run.lock().after_commit(&self.api, &response, commit_time));
                (self.pauses, self.max_group) = (Pauses::default(), self.max_group.saturating_mul(2));
                // A lone update is faster without a chain.
                waiters.take_if(|waiters| size == 1 && waiters.queue.is_empty());
                announce(
                    group,
                    &Verdict::Committed { revision: response.root.revision, responder: response.responder },
                );
            }
            Some(Err(error)) if is_conflict(&error) => {
                drop(turn);
                announce(group, &Verdict::RunAgain);
                self.max_group = size.div_ceil(2);
                match self.pauses.next(commit_time, deadline) {
                    Some(pause) => clock::sleep(pause).await,
                    None => self.known = run.lock().known.take(),
                }
            }
            Some(Err(error)) if error.outcome() == Outcome::NotApplied => announce(group, &Verdict::RunAlone),
            Some(Err(error)) => announce(group, &Verdict::Failed(error)),
            None => announce(group, &Verdict::RunAgain),
        }
        waiters
    }

    /// Lets the waiting updates run their functions, each on the result of the one before. Also returns their earliest deadline.
    async fn gather(
        &self,
        run: &Mutex<Run>,
        oldest: Waiter,
        waiters: &mut Waiters,
        commit_time: Duration,
    ) -> (Vec<Proposal>, Option<Instant>) {
        let (mut value, revision, responder) = {
            let mut run = run.lock();
            (run.read(self.id.key.clone()), run.revision, run.responder)
        };
        let lease = value.as_ref().map_or(0, |stored| stored.entry.lease);
        let (mut oldest, mut group, started) = (Some(oldest), Vec::new(), clock::now());
        let (mut earliest_deadline, mut max_wait) = (None, MAX_WAIT);
        while group.len() < self.max_group
            && clock::since(started) < max_wait
            && let Some(waiter) = oldest.take().or_else(|| waiters.queue.try_recv().ok())
        {
            if is_too_late_to_run(waiter.deadline, Duration::ZERO, commit_time) {
                continue;
            }
            let (reply, replied) = oneshot::channel();
            let endpoint = self.api.caller.traced_endpoint();
            _ = waiter.offer.send(Offer { value: value.clone(), revision, responder, endpoint, reply });
            let Ok(Ok(proposal)) = clock::timeout(max_wait, replied).await else { continue };
            if let Some(new) = &proposal.value {
                value.insert(new.clone()).entry.lease = lease;
            }
            group.push(proposal);
            // An update that expired meanwhile would take all later ones out of the commit.
            earliest_deadline = earliest_deadline.into_iter().chain(waiter.deadline).min();
            max_wait = max_wait.min(patience(waiter.deadline));
        }
        (group, earliest_deadline)
    }

    /// Returns None if the commit was given up: all its writers have left, or one has before any server can have got it.
    async fn commit(
        &self,
        run: &Mutex<Run>,
        writers: &mut [Proposal],
        progress: Arc<BatchProgress>,
    ) -> Option<Result<Box<KvResponse>>> {
        let context = Some(Context::since(clock::now(), latest_deadline(writers)));
        let api =
            self.api.with_caller(Caller { context, batch_progress: Some(progress.clone()), ..self.api.caller.clone() });
        let given_up = poll_fn(|waker| {
            let (mut any_left, mut all_left) = (false, true);
            for writer in writers.iter_mut() {
                // Only the first writer that is still there has to wake this task.
                all_left = all_left && writer.verdict.poll_closed(waker).is_ready();
                any_left |= writer.verdict.is_closed();
            }
            if all_left || (any_left && progress.outcome() == Outcome::NotApplied) {
                Poll::Ready(())
            } else {
                Poll::Pending
            }
        });
        match first(pin!(given_up), pin!(requests::commit(&api, run, self.id.fence.as_deref()))).await {
            First::Left(()) => None,
            First::Right(result) => Some(result),
        }
    }
}

/// Binds the updates to a commit. If one has left with its write, those that have built on it are dropped, and run again.
fn seal(group: &mut Vec<Proposal>) -> Arc<BatchProgress> {
    let progress = Arc::new(BatchProgress::new(true));
    let stays = |proposal: &Proposal| {
        // Its thread may not have noticed the end yet.
        let is_waiting = proposal.context.as_ref().is_none_or(|context| context.status() == Status::Ok);
        is_waiting && proposal.commit.set(Some(progress.clone())).is_ok()
    };
    if let Some(position) = group.iter().position(|proposal| !stays(proposal) && proposal.value.is_some()) {
        group.truncate(position);
    }
    progress
}

fn latest_deadline(group: &[Proposal]) -> Option<Instant> {
    group.iter().try_fold(clock::now(), |latest, proposal| Some(latest.max(proposal.context.as_ref()?.deadline()?)))
}

fn announce(group: Vec<Proposal>, verdict: &Verdict) {
    group.into_iter().for_each(|proposal| _ = proposal.verdict.send(verdict.clone()));
}
