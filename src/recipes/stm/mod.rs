//! Read, change, write: a software transaction over several keys, like the STM of Go's client.
//!
//! The application's function reads and writes through an `Stm`. All reads see one revision, and the writes wait for
//! the commit, which applies them if nothing that was read has changed. After a conflict the function runs again. It is
//! the caller who runs it, so it can be a callback, a block or a coroutine.
//!
//! Main types: `Stm` (all runs of one function) and `Run` (the reads and writes of one).
//!
//! Start reading at `Stm::commit`. `requests.rs` sends the reads and the commit. Contended updates wait for each other in
//! `client/turns.rs`, and for other clients as `pauses.rs` says. `chain.rs` lets them share a commit.

mod chain;
mod pauses;
mod requests;
mod run;

use std::sync::Arc;
use std::time::{Duration, Instant};

use bytes::Bytes;
use tokio::sync::oneshot;

use self::pauses::{MAX_PAUSE, Pauses, is_too_late, patience};
use self::requests::{conflict, is_conflict};
use self::run::{Run, pending};
use crate::client::Client;
use crate::client::call::Call;
use crate::client::chains::{ChainId, Offer, Proposal, Verdict};
use crate::client::dispatcher::Dispatcher;
use crate::client::turns::{KnownKeys, Queue, Turn};
use crate::cluster::call::unless_interrupted;
use crate::common::error::{Error, Result};
use crate::common::memory;
use crate::common::mutex::Mutex;
use crate::common::status::Status;
use crate::rt::clock;
use crate::rt::context::{Context, within};
use crate::types::kv::operation::{Action, Operation};
use crate::types::kv::options::PutOptions;
use crate::types::kv::range::KeyRange;
use crate::types::kv::response::{KvResponse, Part, PartKind};
use crate::types::kv::txn::Fence;
use crate::v3::Api;

pub struct Stm {
    client: Arc<Client>,
    started: Instant,
    /// For calls without a context: the request timeout, from the start of the first run.
    default_deadline: Option<Instant>,
    fence: Option<Arc<Fence>>,
    /// Held during a call, so that one of several concurrent reads chooses the revision.
    in_call: tokio::sync::Mutex<()>,
    run: Mutex<Run>,
    /// Whoever needs both locks takes this one last.
    contest: Mutex<Contest>,
}

/// How an update stands among the others of its key. It is kept from one run to the next.
#[derive(Default)]
struct Contest {
    conflicts: u32,
    pauses: Pauses,
    turn: Option<Turn>,
    /// Set while a chain waits for the result of this run.
    reply: Option<oneshot::Sender<Proposal>>,
    /// Whether a chain could not take one of its runs.
    goes_alone: bool,
}

impl Stm {
    /// Sends nothing.
    pub fn new(client: Arc<Client>, fence: Option<Fence>) -> Result<Arc<Stm>> {
        client.ensure_open()?;
        let started = clock::read();
        let default_deadline = client.cluster.config.request_timeout.and_then(|limit| started.checked_add(limit));
        let (in_call, run, contest) = Default::default();
        Ok(Arc::new(Stm { client, started, default_deadline, fence: fence.map(Arc::new), in_call, run, contest }))
    }

    /// Keeps the first failure, so that a function that ignores one cannot commit.
    pub fn remember<T>(&self, result: Result<T>) -> Result<T> {
        result.inspect_err(|error| {
            self.run.lock().failure.get_or_insert_with(|| error.clone());
            let mut contest = self.contest.lock();
            (contest.turn, contest.reply) = (None, None);
        })
    }

    pub fn failure(&self) -> Option<Error> {
        self.run.lock().failure.clone()
    }

    /// Runs the application's function and commits, until there is no conflict. The function returns its status, or
    /// None for a number that is none.
    pub fn repeat(
        &self,
        function: &dyn Fn() -> Result<Option<Status>>,
        commit: &dyn Fn() -> Result<Box<KvResponse>>,
    ) -> Result<Box<KvResponse>> {
        loop {
            let result = match function()? {
                Some(Status::Ok) => commit(),
                // The commit reports the failure of a read, and starts again if that was a conflict.
                _ if self.failure().is_some() => commit(),
                None => return Err(Error::invalid_argument("fn", "has returned no status")),
                Some(status) => match self.discard().then(commit) {
                    Some(Err(unconfirmed)) => Err(unconfirmed),
                    _ => return Err(Error::new(status, "the function has given up, so nothing was written")),
                },
            };
            if !result.as_ref().is_err_and(is_conflict) {
                return result;
            }
        }
    }

    /// Forgets the writes of this run. Returns whether a commit has yet to confirm what it has read.
    pub fn discard(&self) -> bool {
        let mut run = self.run.lock();
        if run.is_committing {
            return false;
        }
        run.discard_writes();
        self.contest.lock().turn = None;
        run.is_tentative
    }

    /// Without a lease in `options`, the key keeps the one that it has.
    pub fn put(&self, put: &Operation<'_>) -> Result<()> {
        let Action::Put(options @ PutOptions { prev_kv: false, ignore_value: false, prev_revision: None, .. }) =
            put.action
        else {
            let why = "only «_set_lease», «_set_ttl_ms» and «_set_ignore_lease» work here; read the key for the rest";
            return Err(Error::invalid_argument("options", why));
        };
        let key_value = pending(&put.range.key, put.value)?;
        let options = (options.lease != 0 || options.ttl_seconds.is_some()).then_some(options);
        self.change(&put.range.key, |run, key| run.put(key, key_value, options))
    }

    pub fn delete(&self, key: &[u8]) -> Result<()> {
        self.change(&KeyRange::single(key)?.key, Run::delete)
    }

    fn change(&self, key: &[u8], change: impl FnOnce(&mut Run, Vec<u8>)) -> Result<()> {
        let (key, mut run) = (memory::copy_bytes(key, "a key")?, self.run.lock());
        run.check()?;
        if run.is_committing {
            return Err(Error::invalid_argument("stm", "is being committed; wait for that"));
        }
        change(&mut run, key);
        Ok(())
    }

    /// `has_context` is whether the application has given the call one.
    pub fn get(self: Arc<Stm>, key: &[u8], has_context: bool) -> Result<Call<Box<KvResponse>>> {
        let key = memory::copy_bytes(&KeyRange::single(key)?.key, "a key")?;
        self.run.lock().queued_reads += 1;
        let call = Call::read(move |dispatcher| async move {
            let api = self.api(dispatcher, has_context);
            let _entered = self.remember(wait(&api, self.in_call.lock()).await)?;
            self.run.lock().begin_read();
            self.remember(self.read(&api, key).await.map_err(|error| self.explain_deadline(error)))
        });
        Ok(call.admitted_later())
    }

    async fn read(&self, api: &Api, key: Vec<u8>) -> Result<Box<KvResponse>> {
        self.run.lock().check()?;
        self.read_from_chain(api, &key).await?;
        let wanted = self.run.lock().keys_to_fetch(&key)?;
        if !wanted.is_empty() {
            if self.run.lock().is_tentative {
                self.contest.lock().goes_alone = true;
                return Err(Error::new(
                    Status::Condition,
                    "only updates of one key are combined; run the function again",
                ));
            }
            let _admitted = self.client.admit(api.caller.context.as_ref()).await?;
            // Boxed, so that calls are small while they wait.
            Box::pin(requests::fetch(api, &self.run, wanted)).await?;
        }
        let mut run = self.run.lock();
        if let Some((trace, endpoint)) = api.caller.trace.as_ref().zip(run.shared_endpoint.take()) {
            trace.record(1, Some(&endpoint));
        }
        let (buffer, entries) = run.read(key).map(|found| (found.buffer, vec![found.entry])).unwrap_or_default();
        Ok(run.response(buffer, Part { count: entries.len() as i64, entries, ..Part::empty(PartKind::Get) }))
    }

    /// Does nothing unless this is the run's first key, and that has a chain.
    async fn read_from_chain(&self, api: &Api, key: &[u8]) -> Result<()> {
        // The chain would wait for the turn.
        let may_join = self.contest.lock().turn.is_none();
        let Some(id) = self.chain_id(key).filter(|_| may_join && self.run.lock().is_empty()) else { return Ok(()) };
        let Some(offered) = self.client.state.update_chains.join(&id, deadline(api)) else { return Ok(()) };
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

    /// Fails with `Status::Condition` if the function has to run again. Any pause for that is over by then.
    pub fn commit(self: Arc<Stm>, has_context: bool) -> Call<Box<KvResponse>> {
        let call = Call::write(move |dispatcher| async move {
            let api = self.api(dispatcher, has_context);
            let _entered = self.remember(wait(&api, self.in_call.lock()).await)?;
            let reply = self.contest.lock().reply.take();
            let begun = self.run.lock().begin_commit();
            let result = match (begun, reply) {
                (Ok(()), Some(reply)) => self.commit_in_chain(&api, reply).await,
                (Ok(()), None) => self.commit_alone(&api).await,
                (Err(error), _) if is_conflict(&error) => {
                    let pause = self.contest.lock().pauses.next(Duration::ZERO, deadline(&api));
                    self.pause(&api, pause, Duration::ZERO, None).await.and(Err(error))
                }
                (Err(error), _) => Err(error),
            };
            let result = result.map_err(|error| self.explain_deadline(error));
            if !result.as_ref().is_err_and(is_conflict) {
                let ended = || Error::invalid_argument("stm", "has been committed; make a new one");
                self.run.lock().end(result.as_ref().err().cloned().unwrap_or_else(ended));
                *self.contest.lock() = Contest::default();
            }
            result
        });
        call.admitted_later()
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
                self.contest.lock().goes_alone = true;
                self.take_turn(api, |name| Some(self.client.state.update_turns.find_or_add(name))).await?;
            }
        }
        self.start_again(None);
        Err(conflict())
    }

    async fn commit_alone(&self, api: &Api) -> Result<Box<KvResponse>> {
        // This is decided before the commit, which reads a key that the function has only put.
        let (turns, chain) = (&self.client.state.update_turns, self.chain_for_write());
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
        let started = clock::read();
        let result = Box::pin(requests::commit(api, &self.run, self.fence.as_deref())).await;
        let commit_time = clock::since(started);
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
        Ok(self.contest.lock().turn.insert(turn).last_commit())
    }

    fn handed_over(&self, last_commit: Arc<KnownKeys>) -> Option<Arc<KnownKeys>> {
        self.contest.lock().turn.as_ref()?.may_skip_read().then_some(last_commit)
    }

    /// Prepares the next run. After a pause, `known` would probably be outdated.
    async fn pause(
        &self,
        api: &Api,
        mut pause: Option<Duration>,
        commit_time: Duration,
        known: Option<Arc<KnownKeys>>,
    ) -> Result<()> {
        if is_too_late(deadline(api), pause.unwrap_or_default(), commit_time) {
            (self.contest.lock().turn, pause) = (None, Some(3 * MAX_PAUSE));
        }
        if let Some(pause) = pause {
            wait(api, clock::sleep(pause)).await.inspect_err(|_| self.count_conflict())?;
        }
        self.start_again(known.filter(|_| pause.is_none()));
        Ok(())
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
            self.contest.lock().turn = None;
            self.start_again(None);
        }
        has_chain
    }

    /// None unless the run has a write that a chain could take.
    fn chain_for_write(&self) -> Option<ChainId> {
        self.run.lock().as_link().and_then(|(key, value)| value.and(self.chain_id(key)))
    }

    /// None if this update joins no chain.
    fn chain_id(&self, key: &[u8]) -> Option<ChainId> {
        if !self.client.cluster.config.combines_updates || self.contest.lock().goes_alone {
            return None;
        }
        Some(ChainId { key: memory::copy_bytes(key, "a key").ok()?, fence: self.fence.clone() })
    }

    /// The error of the last request alone would blame etcd.
    fn explain_deadline(&self, error: Error) -> Error {
        let (conflicts, ms) = (self.contest.lock().conflicts, clock::since(self.started).as_millis());
        if error.status() != Status::DeadlineExceeded || conflicts == 0 {
            return error;
        }
        error.with_message(format!(
            "no commit in {ms} ms, with {conflicts} lost to conflicts; allow more time, or have the writers take a lock \
             (last step: {error})"
        ))
    }

    fn api(&self, dispatcher: Dispatcher, has_context: bool) -> Api {
        let left =
            self.default_deadline.filter(|_| !has_context).map(|end| end.saturating_duration_since(clock::read()));
        let context: Option<Context> = within(dispatcher.caller.context.as_ref(), left);
        dispatcher.with_context(context).into_native()
    }
}

async fn wait<T>(api: &Api, future: impl Future<Output = T>) -> Result<T> {
    unless_interrupted(api.caller.context.as_ref(), &api.cluster().closed, future).await
}

fn deadline(api: &Api) -> Option<Instant> {
    api.caller.context.as_ref()?.deadline()
}
