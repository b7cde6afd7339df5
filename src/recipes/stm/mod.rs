//! Read, change, write: a software transaction over several keys, like the STM of Go's client.
//!
//! The application's function reads and writes through an `Stm`. All reads see one revision, and the writes wait for
//! the commit, which applies them if nothing that was read has changed. After a conflict the function runs again. It is
//! the caller who runs it, so it can be a callback, a block or a coroutine.
//!
//! Main types: `Stm` (all runs of one function) and `Run` (the reads and writes of one).
//!
//! Start reading at `Stm::commit`. `requests.rs` sends the reads and the commit, and `contest.rs` handles conflicts.
//! Contended updates wait for each other in `client/turns.rs`, and for other clients as `pauses.rs` says. `chain.rs` lets
//! them share a commit.

mod chain;
mod contest;
mod pauses;
mod requests;
mod run;

use std::sync::Arc;
use std::time::Instant;

use self::contest::Contest;
use self::requests::is_conflict;
use self::run::{Run, pending};
use crate::client::Client;
use crate::client::call::Call;
use crate::client::dispatcher::Dispatcher;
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

impl Stm {
    /// Sends nothing.
    pub fn new(client: Arc<Client>, fence: Option<Fence>) -> Result<Arc<Stm>> {
        client.ensure_open()?;
        let started = clock::now();
        let default_deadline = client.cluster.config.request_timeout.and_then(|limit| started.checked_add(limit));
        let (in_call, run, contest) = Default::default();
        Ok(Arc::new(Stm { client, started, default_deadline, fence: fence.map(Arc::new), in_call, run, contest }))
    }

    /// Keeps the first failure, so that a function that ignores one cannot commit.
    pub fn remember<T>(&self, result: Result<T>) -> Result<T> {
        result.inspect_err(|error| {
            self.run.lock().failure.get_or_insert_with(|| error.clone());
            self.contest.lock().withdraw();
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
        self.contest.lock().pass_turn();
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
            let _entered = self.enter(&api).await?;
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
                self.contest.lock().avoid_chains();
                return Err(Error::new(
                    Status::Condition,
                    "only updates of one key are combined; run the function again",
                ));
            }
            let _admitted = self.client.admit(api.caller.context.as_ref()).await?;
            let started = clock::now();
            // Boxed, so that calls are small while they wait.
            Box::pin(requests::fetch(api, &self.run, wanted)).await?;
            self.contest.lock().on_request(clock::since(started));
        }
        let mut run = self.run.lock();
        if let Some((trace, endpoint)) = api.caller.trace.as_ref().zip(run.shared_endpoint.take()) {
            trace.record(1, Some(&endpoint));
        }
        let (buffer, entries) = run.read(key).map(|found| (found.buffer, vec![found.entry])).unwrap_or_default();
        Ok(run.response(buffer, Part { count: entries.len() as i64, entries, ..Part::empty(PartKind::Get) }))
    }

    /// Fails with `Status::Condition` if the function has to run again. Any pause for that is over by then.
    pub fn commit(self: Arc<Stm>, has_context: bool) -> Call<Box<KvResponse>> {
        let call = Call::write(move |dispatcher| async move {
            let api = self.api(dispatcher, has_context);
            let _entered = self.enter(&api).await?;
            let result = self.commit_or_start_again(&api).await.map_err(|error| self.explain_deadline(error));
            if !result.as_ref().is_err_and(is_conflict) {
                let ended = || Error::invalid_argument("stm", "has been committed; make a new one");
                self.run.lock().end(result.as_ref().err().cloned().unwrap_or_else(ended));
                *self.contest.lock() = Contest::default();
            }
            result
        });
        call.admitted_later()
    }

    /// Waits for the other calls of this STM. The deadline may have passed since the last of them.
    async fn enter(&self, api: &Api) -> Result<tokio::sync::MutexGuard<'_, ()>> {
        self.remember(wait(api, self.in_call.lock()).await.map_err(|error| self.explain_deadline(error)))
    }

    fn api(&self, dispatcher: Dispatcher, has_context: bool) -> Api {
        let left =
            self.default_deadline.filter(|_| !has_context).map(|end| end.saturating_duration_since(clock::now()));
        let context: Option<Context> = within(dispatcher.caller.context.as_ref(), left);
        dispatcher.with_context(context).into_native()
    }
}

async fn wait<T>(api: &Api, future: impl Future<Output = T>) -> Result<T> {
    unless_interrupted(api.caller.context.as_ref(), &api.cluster().closed, future).await
}
