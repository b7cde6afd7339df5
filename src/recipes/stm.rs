//! Read, change, write: a software transaction over several keys, like the STM of Go's client.
//!
//! The application's function reads and writes through an `Stm`. All reads see one revision, and the writes wait for
//! the commit, which applies them if nothing that was read has changed. After a conflict the function runs again. It is
//! the caller who runs it, so it can be a callback, a block or a coroutine.

use std::collections::BTreeMap;
use std::hash::{BuildHasher, BuildHasherDefault, DefaultHasher};
use std::sync::Arc;
use std::time::{Duration, Instant};

use bytes::Bytes;

use crate::client::Client;
use crate::client::call::Call;
use crate::client::dispatcher::Dispatcher;
use crate::client::turns::{Queue, Turn};
use crate::cluster::call::unless_interrupted;
use crate::cluster::retry::Retries;
use crate::common::error::{Error, Outcome, Result};
use crate::common::key_value::{Entry, KeyValue, Span};
use crate::common::mutex::Mutex;
use crate::common::simulation::{Branch, reach};
use crate::common::status::Status;
use crate::common::{memory, random};
use crate::rt::clock;
use crate::rt::context::{Context, within};
use crate::types::kv::KvCall;
use crate::types::kv::operation::{Action, Operand, Operation, Relation};
use crate::types::kv::options::{PutOptions, Query};
use crate::types::kv::range::KeyRange;
use crate::types::kv::response::{KvResponse, Part, PartKind, Responder};
use crate::types::kv::txn::{Fence, MAX_OPERATIONS, Txn};
use crate::v3::read_set::ReadSet;
use crate::v3::refusal_code::RefusalCode;
use crate::v3::watch::commits::Moment;
use crate::v3::wire::messages;
use crate::v3::{Api, kv};

/// After a conflict, the pause is up to this many times the duration of the failed commit. It doubles from 2.
const MAX_PAUSE_FACTOR: u32 = 32;
const MIN_COMMIT_TIME: Duration = Duration::from_millis(1);
const MAX_PAUSE: Duration = Duration::from_secs(1);

/// No run begins this many commits before the deadline, which would probably leave its own commit in doubt.
const MIN_COMMITS_LEFT: u32 = 3;

pub struct Stm {
    client: Arc<Client>,
    started: Instant,
    /// For calls without a context: the request timeout, from the start of the first run.
    default_deadline: Option<Instant>,
    fence: Option<Fence>,
    /// Held during a call, so that one of several concurrent reads chooses the revision.
    in_call: tokio::sync::Mutex<()>,
    run: Mutex<Run>,
}

/// One run of the application's function.
#[derive(Default)]
struct Run {
    conflicts: u32,
    /// Among the client's updates of the same key. It is kept from one run to the next.
    turn: Option<Turn>,
    /// The keys that the run before has read. The first read fetches them too.
    expected_keys: Vec<Vec<u8>>,
    /// 0 before the first read.
    revision: i64,
    read_at: Option<Moment>,
    responder: Responder,
    keys: BTreeMap<Vec<u8>, Key>,
    /// The reads that were asked for and have not begun. One that is cancelled in a queue never does.
    queued_reads: usize,
    is_committing: bool,
    /// Why this run cannot be committed.
    failure: Option<Error>,
}

#[derive(Default)]
struct Key {
    /// What the store had at the run's revision, if that is known.
    stored: Option<Option<KeyValue>>,
    /// Whether the commit depends on that.
    is_read: bool,
    change: Option<Change>,
}

enum Change {
    Put {
        key_value: KeyValue,
        /// None keeps the stored lease.
        options: Option<PutOptions>,
    },
    Delete,
}

impl Stm {
    /// Sends nothing.
    pub fn new(client: Arc<Client>, fence: Option<Fence>) -> Result<Arc<Stm>> {
        client.ensure_open()?;
        let started = clock::read();
        let default_deadline = client.cluster.config.request_timeout.and_then(|limit| started.checked_add(limit));
        let (in_call, run) = Default::default();
        Ok(Arc::new(Stm { client, started, default_deadline, fence, in_call, run }))
    }

    /// Keeps the first failure, so that a function that ignores one cannot commit.
    pub fn remember<T>(&self, result: Result<T>) -> Result<T> {
        result.inspect_err(|error| {
            let mut run = self.run.lock();
            run.failure.get_or_insert_with(|| error.clone());
            run.turn = None;
        })
    }

    pub fn failure(&self) -> Option<Error> {
        self.run.lock().failure.clone()
    }

    /// Runs the application's function and commits, until there is no conflict. The function returns its status, or
    /// None for a number that is none.
    pub fn repeat(&self, function: &dyn Fn() -> Result<Option<Status>>, commit: &dyn Fn() -> Result<()>) -> Result<()> {
        loop {
            let status = function()?;
            // The commit reports the failure of a read, and starts again if that was a conflict.
            if status != Some(Status::Ok) && self.failure().is_none() {
                let status = status.ok_or_else(|| Error::invalid_argument("fn", "has returned no status"))?;
                return Err(Error::new(status, "the function has given up, so nothing was written"));
            }
            match commit() {
                Err(conflict) if conflict.status() == Status::Condition => {}
                result => return result,
            }
        }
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
        self.change(&put.range.key, |earlier| {
            let options = match earlier {
                _ if options.lease != 0 || options.ttl_seconds.is_some() => Some(options),
                Some(Change::Put { options, .. }) => options,
                Some(Change::Delete) => Some(PutOptions::default()),
                None => None,
            };
            Change::Put { key_value, options }
        })
    }

    pub fn delete(&self, key: &[u8]) -> Result<()> {
        self.change(&KeyRange::single(key)?.key, |_| Change::Delete)
    }

    fn change(&self, key: &[u8], change: impl FnOnce(Option<Change>) -> Change) -> Result<()> {
        let (key, mut run) = (memory::copy_bytes(key, "a key")?, self.run.lock());
        run.check()?;
        if run.is_committing {
            return Err(Error::invalid_argument("stm", "is being committed; wait for that"));
        }
        let key = run.keys.entry(key).or_default();
        key.change = Some(change(key.change.take()));
        Ok(())
    }

    /// `has_context` is whether the application has given the call one.
    pub fn get(self: Arc<Stm>, key: &[u8], has_context: bool) -> Result<Call<Box<KvResponse>>> {
        let key = memory::copy_bytes(&KeyRange::single(key)?.key, "a key")?;
        self.run.lock().queued_reads += 1;
        let call = Call::read(move |dispatcher| async move {
            let api = self.api(dispatcher, has_context);
            let _entered = self.remember(self.enter(&api).await)?;
            self.run.lock().begin_read();
            self.remember(self.read(&api, key).await.map_err(|error| self.explain_deadline(error)))
        });
        Ok(call.native())
    }

    /// Fails with `Status::Condition` if the function has to run again. The pause for that is over by then.
    pub fn commit(self: Arc<Stm>, has_context: bool) -> Call<Box<KvResponse>> {
        let call = Call::write(move |dispatcher| async move {
            let api = self.api(dispatcher.clone(), has_context);
            let (dispatcher, turns) = (dispatcher.with_caller(api.caller.clone()), &self.client.state.update_turns);
            // The reads that were asked for earlier are admitted earlier.
            let mut admitted = self.remember(dispatcher.admit().await)?;
            let _entered = self.remember(self.enter(&api).await)?;
            let (key, mut has_waited) = (self.run.lock().key_to_queue_for(), false);
            if let Some(queue) = key.and_then(|key| turns.find(key)) {
                drop(admitted);
                has_waited = self.wait_for_turn(&api, queue).await?;
                admitted = self.remember(dispatcher.admit().await)?;
            }
            let (started, written) = (clock::read(), self.write(&api).await);
            let commit_time = clock::since(started);
            drop(admitted);
            let result = match written {
                Err(conflict)
                    if conflict.status() == Status::Condition && conflict.outcome() == Outcome::NotApplied =>
                {
                    let key = self.run.lock().key_to_queue_for();
                    if let Some(key) = key {
                        has_waited = self.wait_for_turn(&api, turns.find_or_add(key)).await?;
                    }
                    let paused = self.pause(&api, commit_time, has_waited).await;
                    self.remember(paused.map_err(|error| self.explain_deadline(error)))?;
                    return Err(conflict);
                }
                Err(doubt) if doubt.status() == Status::Condition => Err(Error::new(
                    Status::Io,
                    "the cluster was replaced during the commit; read the keys to find its outcome",
                )
                .with_outcome(doubt.outcome())),
                result => result.map_err(|error| self.explain_deadline(error)),
            };
            let ended = || Error::invalid_argument("stm", "has been committed; make a new one");
            *self.run.lock() =
                Run { failure: Some(result.as_ref().err().cloned().unwrap_or_else(ended)), ..Run::default() };
            result
        });
        call.admitted_later()
    }

    /// Returns whether it had to wait.
    async fn wait_for_turn(&self, api: &Api, queue: Arc<Queue>) -> Result<bool> {
        let context = api.caller.context.as_ref();
        let left = context
            .and_then(Context::deadline)
            .map_or(Duration::MAX, |end| end.saturating_duration_since(clock::read()));
        self.run.lock().is_committing = true;
        let turn = unless_interrupted(
            context,
            &api.cluster().closed,
            queue.wait((left / 4).clamp(MIN_COMMIT_TIME, MAX_PAUSE)),
        )
        .await;
        self.run.lock().conflicts += u32::from(turn.is_err());
        let turn = self.remember(turn.map_err(|error| self.explain_deadline(error)))?;
        Ok(self.run.lock().turn.insert(turn).has_waited)
    }

    /// Prepares the next run after a conflict. One that has waited for its turn needs no other pause.
    async fn pause(&self, api: &Api, commit_time: Duration, has_waited: bool) -> Result<()> {
        let (context, conflicts) = (api.caller.context.as_ref(), self.run.lock().start_again());
        let pause = if has_waited { Duration::ZERO } else { pause_length(conflicts, commit_time) };
        let next_commit = clock::read() + pause + commit_time.saturating_mul(MIN_COMMITS_LEFT).min(MAX_PAUSE);
        let is_too_late = context.and_then(Context::deadline).is_some_and(|deadline| deadline < next_commit);
        self.run.lock().turn.take_if(|_| is_too_late);
        let sleep = clock::sleep(if is_too_late { 3 * MAX_PAUSE } else { pause });
        let paused = unless_interrupted(context, &api.cluster().closed, sleep).await;
        self.run.lock().is_committing = false;
        paused
    }

    /// The error of the last request alone would blame etcd.
    fn explain_deadline(&self, error: Error) -> Error {
        let (conflicts, ms) = (self.run.lock().conflicts, clock::since(self.started).as_millis());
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

    async fn enter(&self, api: &Api) -> Result<tokio::sync::MutexGuard<'_, ()>> {
        unless_interrupted(api.caller.context.as_ref(), &api.cluster().closed, self.in_call.lock()).await
    }

    async fn read(&self, api: &Api, key: Vec<u8>) -> Result<Box<KvResponse>> {
        let wanted = {
            let mut run = self.run.lock();
            run.check()?;
            let is_known = run.keys.get(&key).is_some_and(|known| known.stored.is_some() || known.change.is_some());
            let mut wanted = if is_known { Vec::new() } else { std::mem::take(&mut run.expected_keys) };
            if !is_known && !wanted.contains(&key) {
                wanted.push(memory::copy_bytes(&key, "a key")?);
            }
            wanted
        };
        self.fetch(api, wanted).await?;
        let mut run = self.run.lock();
        let key = run.keys.entry(key).or_default();
        key.is_read |= key.change.is_none();
        let found = match &key.change {
            Some(Change::Put { key_value, .. }) => Some(key_value.clone()),
            Some(Change::Delete) => None,
            None => key.stored.clone().flatten(),
        };
        let (buffer, entries) = found.map(|found| (found.buffer, vec![found.entry])).unwrap_or_default();
        Ok(run.response(buffer, Part { count: entries.len() as i64, entries, ..Part::empty(PartKind::Get) }))
    }

    /// Reads keys at the run's revision. The first read is linearizable, and gives that revision.
    async fn fetch(&self, api: &Api, keys: Vec<Vec<u8>>) -> Result<()> {
        for keys in keys.chunks(MAX_OPERATIONS) {
            let (revision, mut gets) = (self.run.lock().revision, Txn::default());
            let get = |key| operation(key, Action::Get(Query { revision, ..Query::default() }), b"");
            let request = &match keys {
                [key] => self.client.kv_request(&KvCall::Single(get(key)?)),
                _ => keys
                    .iter()
                    .try_for_each(|key| gets.add(&get(key)?))
                    .and_then(|()| self.client.kv_request(&KvCall::Commit(&gets))),
            }?;
            let answered = api.run_with_retries(request, Some(&mut Retries::for_call())).await;
            let response: Box<KvResponse> = answered.map_err(as_conflict_if_revision_is_gone)?.response.try_into()?;
            let KvResponse { buffer, root, responder } = *response;
            let mut run = self.run.lock();
            run.read_at.get_or_insert_with(Moment::now);
            (run.revision, run.responder) = (if revision == 0 { root.revision } else { revision }, responder);
            let parts = if root.parts.is_empty() { std::slice::from_ref(&root) } else { &root.parts };
            for (key, part) in keys.iter().zip(parts) {
                let stored = part.entries.first().map(|&entry| KeyValue { buffer: buffer.clone(), entry });
                run.keys.entry(memory::copy_bytes(key, "a key")?).or_default().stored = Some(stored);
            }
        }
        Ok(())
    }

    async fn write(&self, api: &Api) -> Result<Box<KvResponse>> {
        self.run.lock().begin_commit()?;
        let unknown_leases = self.run.lock().keys_of_unknown_leases()?;
        self.fetch(api, unknown_leases).await?;
        let ignores_leases = api.prefers_ignore_lease();
        match self.send_commit(api, ignores_leases).await {
            Err(error) if error.status() == Status::Unsupported && ignores_leases => self.send_commit(api, false).await,
            result => result,
        }
    }

    async fn send_commit(&self, api: &Api, ignores_leases: bool) -> Result<Box<KvResponse>> {
        let Some(mut txn) = self.run.lock().transaction(ignores_leases)? else {
            // The reads were linearizable, and at one revision.
            return Ok(self.run.lock().response(Bytes::new(), Part { succeeded: true, ..Part::empty(PartKind::Txn) }));
        };
        txn.fence = self.fence.as_ref().map(Fence::try_clone).transpose()?;
        if let Some(key) = self.run.lock().only_key().filter(|_| txn.fence.is_none()) {
            // kine takes a comparison only in the form that Kubernetes gives it.
            txn.start_else()?;
            txn.add(&operation(key, Action::Get(Query { keys_only: true, ..Query::default() }), b"")?)?;
        }
        let mut request = self.client.request_with_receipt(&KvCall::Commit(&txn))?;
        request.read_set = self.run.lock().read_set(api)?;
        let response = kv::run(api, &request).await?;
        if !response.root.succeeded {
            reach(Branch::UpdateMeetsConflict);
            return Err(Error::new(Status::Condition, "a key has changed since it was read; run the function again"));
        }
        Ok(response)
    }
}

impl Run {
    fn check(&self) -> Result<()> {
        self.failure.clone().map_or(Ok(()), Err)
    }

    fn begin_read(&mut self) {
        self.queued_reads = self.queued_reads.saturating_sub(1);
    }

    fn begin_commit(&mut self) -> Result<()> {
        self.check()?;
        self.is_committing = true;
        match self.queued_reads {
            0 => Ok(()),
            _ => Err(Error::new(Status::Canceled, "a read was given up or is still waiting, so nothing was written")),
        }
    }

    /// Returns the number of conflicts so far.
    fn start_again(&mut self) -> u32 {
        let read = std::mem::take(&mut self.keys).into_iter().filter(|(_, key)| key.is_read);
        let expected_keys = read.map(|(name, _)| name).take(MAX_OPERATIONS - 1).collect();
        let conflicts = self.conflicts.saturating_add(1);
        *self = Run { conflicts, turn: self.turn.take(), expected_keys, is_committing: true, ..Run::default() };
        self.conflicts
    }

    /// The keys that a put must read to keep their lease. The commit then depends on them.
    fn keys_of_unknown_leases(&mut self) -> Result<Vec<Vec<u8>>> {
        let mut unknown = Vec::new();
        for (name, key) in &mut self.keys {
            key.is_read |= matches!(key.change, Some(Change::Put { options: None, .. }));
            if key.is_read && key.stored.is_none() {
                memory::reserve(&mut unknown, 1, "a transaction")?;
                unknown.push(memory::copy_bytes(name, "a key")?);
            }
        }
        Ok(unknown)
    }

    /// The hash of the first key that it reads and changes. None if it has its turn already.
    fn key_to_queue_for(&self) -> Option<u64> {
        let (name, _) = self.keys.iter().find(|(_, key)| key.is_read && key.change.is_some())?;
        (self.turn.is_none() && self.failure.is_none())
            .then(|| BuildHasherDefault::<DefaultHasher>::new().hash_one(name))
    }

    /// The key of a run that has read one key, and touches no other.
    fn only_key(&self) -> Option<&[u8]> {
        self.keys.iter().next().filter(|(_, key)| key.is_read && self.keys.len() == 1).map(|(name, _)| &**name)
    }

    /// None if no key that it has read exists.
    fn read_set(&self, api: &Api) -> Result<Option<Box<ReadSet>>> {
        let mut keys = Vec::new();
        for KeyValue { buffer, entry } in
            self.keys.values().filter(|key| key.is_read).filter_map(|key| key.stored.as_ref()?.as_ref())
        {
            let (key, _) = api.config().namespace.in_store(&KeyRange::single(entry.key.of(buffer))?)?;
            let (value, mod_revision, lease) =
                (buffer.slice_ref(entry.value.of(buffer)), entry.mod_revision, entry.lease);
            memory::reserve(&mut keys, 1, "a transaction")?;
            keys.push(messages::KeyValue { key: key.into(), value, mod_revision, lease, ..Default::default() });
        }
        Ok(self
            .read_at
            .filter(|_| !keys.is_empty())
            .map(|read_at| Box::new(ReadSet { keys, read_at, cluster_id: self.responder.cluster_id })))
    }

    /// None if the run changes nothing. For `ignores_leases`, see `Api::prefers_ignore_lease`.
    fn transaction(&self, ignores_leases: bool) -> Result<Option<Txn>> {
        let (mut txn, mut has_writes) = (Txn::default(), false);
        let stored = |key: &Key| key.stored.as_ref().and_then(|found| Some(found.as_ref()?.entry)).unwrap_or_default();
        for (name, key) in self.keys.iter().filter(|(_, key)| key.is_read) {
            let is_unchanged = Action::Compare(Relation::Equal, Operand::ModRevision(stored(key).mod_revision));
            txn.add(&operation(name, is_unchanged, b"")?)?;
        }
        for (name, key) in &self.keys {
            let (action, value) = match &key.change {
                None => continue,
                Some(Change::Delete) if key.is_read && stored(key).mod_revision == 0 => continue,
                Some(Change::Delete) => (Action::Delete { prev_kv: false, prev_revision: None }, &b""[..]),
                Some(Change::Put { key_value: KeyValue { buffer, entry }, options }) => {
                    let keeping_lease = match stored(key).lease {
                        lease if lease != 0 && ignores_leases => {
                            PutOptions { ignore_lease: true, ..PutOptions::default() }
                        }
                        lease => PutOptions { lease, ..PutOptions::default() },
                    };
                    (Action::Put(options.unwrap_or(keeping_lease)), entry.value.of(buffer))
                }
            };
            txn.add(&operation(name, action, value)?)?;
            has_writes = true;
        }
        Ok(has_writes.then_some(txn))
    }

    fn response(&self, buffer: Bytes, root: Part) -> Box<KvResponse> {
        Box::new(KvResponse { buffer, root: Part { revision: self.revision, ..root }, responder: self.responder })
    }
}

fn operation<'a>(key: &'a [u8], action: Action, value: &'a [u8]) -> Result<Operation<'a>> {
    Ok(Operation { action, range: KeyRange::single(key)?, value })
}

/// A put that waits for the commit, in the form in which a get returns it. It has no revisions yet.
fn pending(key: &[u8], value: &[u8]) -> Result<KeyValue> {
    let mut buffer = memory::vec_with_capacity(key.len() + value.len() + 2, "a value")?;
    let [key, value] = [key, value].map(|bytes| {
        let span = Span { start: buffer.len() as u32, len: bytes.len() as u32 };
        buffer.extend_from_slice(bytes);
        buffer.push(0);
        span
    });
    Ok(KeyValue { buffer: buffer.into(), entry: Entry { key, value, ..Entry::default() } })
}

fn as_conflict_if_revision_is_gone(error: Error) -> Error {
    match RefusalCode::Compacted.is_in(&error) || RefusalCode::FutureRevision.is_in(&error) {
        true => {
            Error::new(Status::Condition, "etcd no longer has the revision of the first read; run the function again")
        }
        false => error,
    }
}

/// Random, so that the losers of a conflict do not meet again. In units of a commit, so that it fits any network.
fn pause_length(conflicts: u32, commit_time: Duration) -> Duration {
    let factor = 2_u32.saturating_pow(conflicts).min(MAX_PAUSE_FACTOR);
    commit_time.max(MIN_COMMIT_TIME).saturating_mul(factor).min(MAX_PAUSE).mul_f64(random::generator().f64())
}
