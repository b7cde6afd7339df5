//! Registrations: one key that stays in etcd while the process lives.
//!
//! Main types: `Registration` (what the application's calls share with the background task) and `Writes` (tells the
//! registration's own writes from those of other programs; a revision is not enough for that, because a write whose
//! response was lost has an unknown one).
//!
//! Start reading at `task.rs`, which writes and watches the key. `client/admission.rs` spreads the requests of many
//! registrations.

mod task;

use std::hash::{BuildHasher, RandomState};
use std::mem;
use std::pin::pin;
use std::sync::Arc;

use bytes::Bytes;
use tokio::sync::Notify;

use self::task::Task;
use super::session::{HandleLife, Session};
use crate::client::Client;
use crate::client::call::Call;
use crate::cluster::caller::Boxed;
use crate::cluster::retry::ends_waits;
use crate::common::error::{Error, Outcome, Result, ServerError};
use crate::common::key_value::KeyValue;
use crate::common::memory;
use crate::common::mutex::Mutex;
use crate::common::status::Status;
use crate::rt::context::Context;
use crate::rt::future::first;
use crate::rt::ownership::End;
use crate::rt::waiter::Waiter;
use crate::types::kv::KvCall;
use crate::types::kv::operation::Operation;
use crate::types::kv::range::KeyRange;
use crate::types::kv::response::KvResponse;
use crate::types::lease::session_ttl_seconds;
use crate::v3::wire::decode::index;
use crate::v3::{Api, kv};

pub struct Registration {
    client: Arc<Client>,
    key: Vec<u8>,
    ttl_ms: i64,
    state: Mutex<State>,
    /// Wakes the task.
    asked: Notify,
    /// Wakes the calls that wait.
    answered: Notify,
    /// Cancelled when the registration ends.
    active: Context,
    handle_life: HandleLife,
}

#[derive(Default)]
struct State {
    value: Bytes,
    /// Counts the calls that have asked the task to look at the key.
    asked: u64,
    /// The latest of these calls after which the key was found in place.
    confirmed: u64,
    /// The latest failure since then, and the value of `asked` when its request began.
    failure: Option<(u64, Error)>,
    writes: Writes,
    /// The sessions whose leases may hold the key, the current one last. Dropping one revokes its lease.
    sessions: Vec<Arc<Session>>,
    /// The result of every call after the end.
    end: Option<Error>,
}

impl State {
    fn check_active(&self) -> Result<()> {
        self.end.clone().map_or(Ok(()), Err)
    }

    /// The result of a wait whose context has `status`, or None if it goes on.
    fn answer(&self, request: u64, status: Status) -> Option<Result<()>> {
        Some(match &self.failure {
            _ if self.end.is_some() || self.confirmed >= request => self.check_active(),
            Some((asked, error)) if *asked >= request && ends_waits(error) => Err(error.clone()),
            failure if status != Status::Ok => Err(interrupted(status, failure.as_ref().map(|last| &last.1))),
            _ => return None,
        })
    }
}

impl Registration {
    pub fn start(client: &Arc<Client>, key: &[u8], value: &[u8], ttl_ms: i64) -> Result<Arc<Registration>> {
        KeyRange::single(key)?;
        session_ttl_seconds(ttl_ms)?;
        let registration = Arc::new(Registration {
            client: client.clone(),
            key: memory::copy_bytes(key, "a key")?,
            ttl_ms,
            state: Mutex::new(State { value: memory::copy_bytes(value, "a value")?.into(), ..State::default() }),
            asked: Notify::new(),
            answered: Notify::new(),
            active: Context::new(None),
            handle_life: HandleLife::default(),
        });
        let running = client.enter_async()?;
        client.spawn(|pool| Task::new(registration.clone(), client.background_api(pool), running).run())?;
        Ok(registration)
    }

    pub fn set_value(&self, value: &[u8]) -> Result<()> {
        self.ask(Some(memory::copy_bytes(value, "a value")?.into())).map(drop)
    }

    /// Has the task look at the key. Returns the number of this request.
    fn ask(&self, value: Option<Bytes>) -> Result<u64> {
        self.client.ensure_open()?;
        let mut state = self.state.lock();
        state.check_active()?;
        if let Some(value) = value {
            state.value = value;
        }
        state.asked += 1;
        self.asked.notify_one();
        Ok(state.asked)
    }

    /// Waits until etcd has confirmed the key and its value, at some moment during this call.
    pub fn wait(&self, context: Option<&Context>) -> Result<()> {
        Waiter::block(|waiter| async move {
            let _running = self.client.enter()?;
            self.wait_for_answer(waiter, self.client.call_context(context)).await
        })
    }

    /// The asynchronous form of `wait`.
    pub fn wait_call(self: Arc<Registration>) -> Call<()> {
        let wait = |context: Option<Context>| async move {
            self.wait_for_answer(Waiter::Task, context.unwrap_or_else(|| self.client.call_context(None))).await
        };
        Call::wait(wait).with_default_timeout()
    }

    async fn wait_for_answer(&self, waiter: Waiter, context: Context) -> Result<()> {
        let request = self.ask(None)?;
        loop {
            let (answered, status) = (pin!(self.answered.notified()), context.status());
            if let Some(answer) = self.state.lock().answer(request, status) {
                return answer;
            }
            waiter.until(first(answered, pin!(context.cancelled())), context.deadline()).await;
        }
    }

    /// Ends the registration at once. The call waits until its key is deleted.
    pub fn close(self: Arc<Registration>) -> Result<Call<()>> {
        self.client.ensure_open()?;
        let (sessions, handle_life) = (self.end(closed())?, self.handle_life.clone());
        Ok(handle_life.limit(|api| self.remove(api, sessions)))
    }

    /// Revoking the leases deletes the key only if it is still attached, and stops a put that is still on its way.
    async fn remove(self: Arc<Registration>, api: Api, sessions: Vec<Arc<Session>>) -> Result<()> {
        // After a failure the leases are revoked in the background.
        let unfinished = |error: Error| error.with_outcome(Outcome::MaybeApplied);
        if sessions.is_empty() {
            return Ok(());
        }
        let found = match self.read(&api).await {
            Err(error) if error.status() == Status::Api => None,
            found => found.map_err(unfinished)?,
        };
        if let Some(foreign) = found.filter(|found| self.state.lock().writes.is_overwritten_by(found)) {
            let error = overwritten(foreign);
            leave_key(&sessions, &error);
            self.state.lock().end = Some(error.clone());
            return Err(error);
        }
        for session in &sessions {
            session.discard(&api).await.map_err(unfinished)?;
        }
        Ok(())
    }

    /// Ends the registration. Its key is deleted in the background.
    pub fn stop(&self) {
        drop(self.end(closed()));
    }

    /// Like `stop`, and also ends a `close` that is waiting, because the application frees the registration.
    pub fn end_calls(&self) {
        self.stop();
        self.handle_life.end();
    }

    /// Returns the sessions, or the reason of an earlier end.
    fn end(&self, reason: Error) -> Result<Vec<Arc<Session>>> {
        let mut state = self.state.lock();
        state.check_active()?;
        let sessions = mem::take(&mut state.sessions);
        leave_key(&sessions, &reason);
        state.end = Some(reason);
        drop(state);
        self.active.cancel();
        self.answered.notify_waiters();
        Ok(sessions)
    }

    async fn read(&self, api: &Api) -> Result<Option<KeyValue>> {
        let response = self.send(api, Operation::get(&self.key, None)?)?.await?;
        Ok(response.root.entries.first().map(|&entry| KeyValue { buffer: response.buffer.clone(), entry }))
    }

    fn send(&self, api: &Api, operation: Operation<'_>) -> Result<Boxed<Box<KvResponse>>> {
        let (api, request) = (api.clone(), self.client.kv_request(&KvCall::Single(operation))?);
        // A late copy of the first write, which has no condition, could overwrite a successor.
        let request = if self.state.lock().writes.revision == 0 { request } else { request.repeatable() };
        Ok(Box::pin(async move { kv::run(&api, &request).await }))
    }
}

/// If another program has written the key and kept our lease on it, that lease must not be revoked.
fn leave_key(sessions: &[Arc<Session>], reason: &Error) {
    let lease = reason.key_value().map(|found| found.entry.lease);
    for session in sessions.iter().filter(|session| Some(session.lease()) == lease) {
        session.keep_lease_on_drop();
        session.ownership().end(End::Detached);
    }
}

fn closed() -> Error {
    Error::new(Status::Closed, "the registration was closed or freed, or its client was closed")
}

fn overwritten(found: KeyValue) -> Error {
    let text =
        "another program has overwritten the key, which has ended the registration; «etcd_error_kv» has what it wrote";
    let server = ServerError { index: index(found.entry.mod_revision), ..ServerError::default() };
    Error::new(Status::Condition, text).with_server(server).with_key_value(Some(found))
}

fn interrupted(status: Status, failure: Option<&Error>) -> Error {
    let cause = failure.map_or(String::new(), |failure| format!(" (last failure: {})", failure.message()));
    let why = status.text().to_string_lossy();
    Error::new(status, format!("{why} before etcd confirmed the key{cause}; the registration keeps trying"))
        .with_list(failure.map_or(Vec::new(), |failure| failure.list().to_vec()))
}

/// How many different writes are remembered.
const MAX_WRITES: usize = 256;

#[derive(Default)]
pub struct Writes {
    /// The mod revision of the latest own write that etcd has confirmed, or 0.
    pub revision: i64,
    /// The hashes of lease and value of the writes that may have been applied, oldest first.
    hashes: Vec<u64>,
    hasher: RandomState,
}

impl Writes {
    /// Records a write before it is sent. Returns false if it was known.
    pub fn add(&mut self, lease: i64, value: &[u8]) -> bool {
        let (hash, count) = (self.hasher.hash_one((lease, value)), self.hashes.len());
        self.hashes.retain(|known| *known != hash);
        let is_new = self.hashes.len() == count;
        if self.hashes.len() == MAX_WRITES {
            self.hashes.remove(0);
        }
        self.hashes.push(hash);
        is_new
    }

    /// Forgets the latest write, which was not applied.
    pub fn remove_last(&mut self) {
        self.hashes.pop();
    }

    /// Whether another program has written the key after the registration. A key that is not newer than the last own
    /// write belongs to a cluster that was replaced, where an earlier run may have left it.
    pub fn is_overwritten_by(&self, KeyValue { buffer, entry }: &KeyValue) -> bool {
        let is_own = self.hashes.contains(&self.hasher.hash_one((entry.lease, entry.value.of(buffer))));
        self.revision != 0 && entry.mod_revision > self.revision && !is_own
    }
}
