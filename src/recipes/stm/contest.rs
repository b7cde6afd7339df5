//! Handles the conflicts of an STM: whether it waits for its turn, joins a chain or pauses, and what its next run begins with.

use std::convert::Infallible;
use std::sync::Arc;
use std::time::{Duration, Instant};

use bytes::Bytes;
use tokio::sync::oneshot;

use super::pauses::{Pauses, is_too_late_to_commit, is_too_late_to_run, patience};
use super::requests::{self, conflict, is_conflict};
use super::{Stm, chain, wait};
use crate::client::chains::{ChainId, Offer, Proposal, Verdict};
use crate::client::turns::{KnownKeys, Queue, Turn};
use crate::common::error::{Error, Result};
use crate::common::memory;
use crate::common::status::Status;
use crate::rt::clock;
use crate::types::kv::response::{KvResponse, Part, PartKind};
use crate::v3::Api;

/// How an update stands among the others of its key. It is kept from one run to the next.
#[derive(Default)]
pub struct Contest {
    conflicts: u32,
    pauses: Pauses,
    turn: Option<Turn>,
    /// Set while a chain waits for the result of this run.
    reply: Option<oneshot::Sender<Proposal>>,
    /// Whether a chain could not take one of its runs.
    goes_alone: bool,
    /// Whether it has waited for a chain, perhaps in vain.
    has_met_chain: bool,
    /// The quickest request that it knows of. The others may have included connecting, or a failover.
    round_trip: Option<Duration>,
}

impl Contest {
    pub fn pass_turn(&mut self) {
        self.turn = None;
    }

    /// Lets both the next in turn and a chain go on without this run.
    pub fn withdraw(&mut self) {
        (self.turn, self.reply) = (None, None);
    }

    pub fn avoid_chains(&mut self) {
        self.goes_alone = true;
    }

    pub fn on_request(&mut self, took: Duration) {
        self.round_trip = Some(took.min(self.round_trip.unwrap_or(took)));
    }

    /// For an update whose deadline has passed. A run that has spent its time waiting for its turn is lost too.
    fn lost_runs(&self) -> u32 {
        self.conflicts.max(self.turn.as_ref().is_some_and(|turn| turn.has_waited).into())
    }
}

impl Stm {
    /// Does nothing unless this is the run's first key, and that has a chain.
    pub(super) async fn read_from_chain(&self, api: &Api, key: &[u8]) -> Result<()> {
        // The chain would wait for the turn.
        let may_join = self.contest.lock().turn.is_none();
        let Some(id) = self.chain_id(api, key).filter(|_| may_join && self.run.lock().is_empty()) else {
            return Ok(());
        };
        let Some(offered) = self.client.state.update_chains.join(&id, deadline(api)) else { return Ok(()) };
        self.contest.lock().has_met_chain = true;
        let explain = |error: Error| error.with_message(format!("{error}, behind other updates of the same key"));
        if let Ok(Offer { value, revision, responder, endpoint, reply }) = wait(api, offered).await.map_err(explain)? {
            self.contest.lock().reply = Some(reply);
            let mut run = self.run.lock();
            (run.is_tentative, run.known, run.revision, run.responder) = (true, None, revision, responder);
            run.shared_endpoint = endpoint;
            run.set_stored(id.key, value);
        }
        Ok(())
    }

    pub(super) async fn commit_or_start_again(&self, api: &Api) -> Result<Box<KvResponse>> {
        let reply = self.contest.lock().reply.take();
        let begun = self.run.lock().begin_commit();
        match (begun, reply) {
            (Ok(()), Some(reply)) => self.commit_in_chain(api, reply).await,
            (Ok(()), None) => self.commit_alone(api).await,
            (Err(error), _) if is_conflict(&error) => {
                let pause = self.contest.lock().pauses.next(Duration::ZERO, deadline(api));
                self.pause(api, pause, Duration::ZERO, None).await.and(Err(error))
            }
            (Err(error), _) => Err(error),
        }
    }

    async fn commit_in_chain(&self, api: &Api, reply: oneshot::Sender<Proposal>) -> Result<Box<KvResponse>> {
        let link = self.run.lock().as_link().map(|(_, value)| (reply, value));
        let has_put = matches!(link, Some((_, Some(_))));
        let verdict = match link {
            Some((reply, value)) => chain::propose(api, reply, value).await,
            None => Verdict::RunAlone,
        };
        match verdict {
            Verdict::Committed { revision, responder } => {
                let parts = Vec::from_iter(has_put.then(|| Part { revision, ..Part::empty(PartKind::Put) }));
                let root = Part { revision, succeeded: true, parts, ..Part::empty(PartKind::Txn) };
                return Ok(Box::new(KvResponse { buffer: Bytes::new(), root, responder }));
            }
            Verdict::Failed(error) => return Err(error),
            Verdict::RunAgain => {}
            Verdict::RunAlone => {
                self.contest.lock().avoid_chains();
                self.take_turn(api, |name| Some(self.client.state.update_turns.find_or_add(name))).await?;
            }
        }
        self.start_again(None);
        Err(conflict())
    }

    async fn commit_alone(&self, api: &Api) -> Result<Box<KvResponse>> {
        // This is decided before the commit, which reads a key that the function has only put.
        let (turns, chain) = (&self.client.state.update_turns, self.chain_for_write(api));
        if self.move_to(chain.as_ref().filter(|id| self.client.state.update_chains.contains(id))) {
            return Err(conflict());
        }
        let last_commit = self.take_turn(api, |name| turns.find(name)).await?;
        if let Some(known) = last_commit.filter(|known| self.run.lock().is_outdated_by(known)) {
            if !self.move_to(chain.as_ref()) {
                self.pause(api, None, known.commit_time, self.handed_over(known)).await?;
            }
            return Err(conflict());
        }

        let admitted = self.client.admit(api.caller.context.as_ref()).await?;
        if self.holds_back_commit(api)? {
            drop(admitted);
            return Err(self.wait_for_deadline(api).await);
        }
        let started = clock::now();
        let result = Box::pin(requests::commit(api, &self.run, self.fence.as_deref())).await;
        let commit_time = clock::since(started);
        self.contest.lock().on_request(commit_time);
        drop(admitted);
        match &result {
            Ok(response) if !response.root.parts.is_empty() => {
                let turn = self.contest.lock().turn.take();
                turn.into_iter()
                    .for_each(|turn| turn.on_commit(self.run.lock().after_commit(api, response, commit_time)));
            }
            Err(error) if is_conflict(error) && !self.move_to(chain.as_ref()) => {
                self.after_refused_commit(api, commit_time).await?
            }
            _ => {}
        }
        result
    }

    /// An update that has neither lost to another nor waited for a chain gets its one commit, however little time its
    /// caller has allowed.
    fn holds_back_commit(&self, api: &Api) -> Result<bool> {
        let Contest { conflicts, has_met_chain, round_trip: Some(round_trip), .. } = *self.contest.lock() else {
            return Ok(false);
        };
        Ok((has_met_chain || conflicts > 0)
            && self.run.lock().has_writes()
            && is_too_late_to_commit(deadline(api), round_trip, requests::count_for_commit(api, &self.run)?))
    }

    async fn after_refused_commit(&self, api: &Api, commit_time: Duration) -> Result<()> {
        self.contest.lock().turn.iter().for_each(Turn::on_conflict);
        let last_commit = self.take_turn(api, |name| Some(self.client.state.update_turns.find_or_add(name))).await?;
        let pause = self.contest.lock().pauses.next(commit_time, deadline(api));
        let own = self.run.lock().known.take();
        let is_newer = |last: &Arc<KnownKeys>| {
            self.run.lock().precedes(last) && own.as_ref().is_none_or(|own| own.revision < last.revision)
        };
        let known = match last_commit.filter(is_newer) {
            Some(last) => self.handed_over(last),
            None => own,
        };
        self.pause(api, pause, commit_time, known).await
    }

    /// Waits in the queue that `find` returns, unless it has its turn already. Returns what the commit before it has left.
    async fn take_turn(
        &self,
        api: &Api,
        find: impl FnOnce(u64) -> Option<Arc<Queue>>,
    ) -> Result<Option<Arc<KnownKeys>>> {
        let name = self.run.lock().key_to_queue_for().map(Queue::name);
        let Some(queue) = name.filter(|_| self.contest.lock().turn.is_none()).and_then(find) else { return Ok(None) };
        let turn = wait(api, queue.wait(patience(deadline(api)))).await.inspect_err(|_| self.count_conflict())?;
        let mut contest = self.contest.lock();
        Ok(contest.turn.insert(turn).last_commit().inspect(|last| contest.on_request(last.commit_time)))
    }

    fn handed_over(&self, last_commit: Arc<KnownKeys>) -> Option<Arc<KnownKeys>> {
        self.contest.lock().turn.as_ref()?.may_skip_read().then_some(last_commit)
    }

    /// Prepares the next run. After a pause, `known` would probably be outdated.
    async fn pause(
        &self,
        api: &Api,
        pause: Option<Duration>,
        commit_time: Duration,
        known: Option<Arc<KnownKeys>>,
    ) -> Result<()> {
        if is_too_late_to_run(deadline(api), pause.unwrap_or_default(), commit_time) {
            return Err(self.wait_for_deadline(api).await);
        }
        if let Some(pause) = pause {
            wait(api, clock::sleep(pause)).await.inspect_err(|_| self.count_conflict())?;
        }
        self.start_again(known.filter(|_| pause.is_none()));
        Ok(())
    }

    /// Gives the run up with nothing in doubt. No call may report a deadline that has not passed.
    async fn wait_for_deadline(&self, api: &Api) -> Error {
        self.contest.lock().pass_turn();
        self.count_conflict();
        let Err(error) = wait(api, std::future::pending::<Infallible>()).await;
        error
    }

    fn start_again(&self, known: Option<Arc<KnownKeys>>) {
        self.count_conflict();
        self.run.lock().start_again(known);
    }

    fn count_conflict(&self) {
        let mut contest = self.contest.lock();
        contest.conflicts = contest.conflicts.saturating_add(1);
    }

    /// Returns whether the next run can be part of a chain, and prepares it if so.
    fn move_to(&self, chain: Option<&ChainId>) -> bool {
        let has_chain = chain.is_some_and(|id| chain::start(&self.client, id.clone()).is_ok());
        if has_chain {
            self.contest.lock().pass_turn();
            self.start_again(None);
        }
        has_chain
    }

    /// None unless the run has a write that a chain could take.
    fn chain_for_write(&self, api: &Api) -> Option<ChainId> {
        self.run.lock().as_link().and_then(|(key, value)| value.and(self.chain_id(api, key)))
    }

    /// None if this update joins no chain.
    fn chain_id(&self, api: &Api, key: &[u8]) -> Option<ChainId> {
        if !self.client.cluster.config.combines_updates || self.contest.lock().goes_alone {
            return None;
        }
        let deadline_bucket = deadline(api)
            .filter(|_| api.cluster().receipt_range.is_some())
            .map(|end| end.saturating_duration_since(self.started).as_millis().max(1).ilog2());
        Some(ChainId { key: memory::copy_bytes(key, "a key").ok()?, fence: self.fence.clone(), deadline_bucket })
    }

    /// The error of the last request alone would blame etcd.
    pub(super) fn explain_deadline(&self, error: Error) -> Error {
        let (conflicts, ms) = (self.contest.lock().lost_runs(), clock::since(self.started).as_millis());
        if error.status() != Status::DeadlineExceeded || conflicts == 0 {
            return error;
        }
        error.with_message(format!(
            "no commit in {ms} ms, with {conflicts} lost to conflicts; allow more time, or have the writers take a lock \
             (last step: {error})"
        ))
    }
}

fn deadline(api: &Api) -> Option<Instant> {
    api.caller.context.as_ref()?.deadline()
}
