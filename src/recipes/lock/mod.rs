//! Locks and leaders, on top of sessions and watches. `v3/lock_queue.rs` has their keys and requests. This file has the
//! lock that was acquired, and the calls of those who only look at its holder.
//!
//! Main types: `Acquisition` (a call that asks for a lock), `Lock` (one that was acquired) and `Entry` (its key in
//! etcd, which is removed when it is dropped).
//!
//! Start reading at `acquire.rs`, then `entry.rs`. `turn.rs` finds the key that an acquisition may use, and
//! `inherited.rs` the entries of a resumed session. `place.rs` reads where an entry stands, and `entry_watch.rs`
//! notices its loss. `requests.rs` sends and watches for all of them. `for_lease.rs` acquires a lock without a session
//! of the application.

mod acquire;
mod entry;
mod entry_watch;
mod for_lease;
mod inherited;
mod place;
mod requests;
mod turn;

use std::sync::Arc;

use tokio_util::sync::CancellationToken;

pub use self::acquire::{Acquisition, Owner};
use self::entry::{Entry, Stored};
use self::entry_watch::EntryWatch;
pub use self::for_lease::acquire_for_lease;
use self::requests::{Changes, read_until_answered, send, send_limited, wait};
use super::request::with_timeout;
use super::session::{EXPLANATION_TIMEOUT, Session};
use crate::client::call::Call;
use crate::cluster::call::unless_interrupted;
use crate::cluster::state_log::write_end;
use crate::common::error::{Error, Quoted, Result};
use crate::common::key_value::KeyValue;
use crate::common::memory;
use crate::common::mutex::Mutex;
use crate::common::status::Status;
use crate::rt;
use crate::rt::clock;
use crate::rt::future::BoxFuture;
use crate::rt::ownership::{End, Loss, Ownership};
use crate::types::kv::KvCall;
use crate::types::kv::operation::Relation;
use crate::types::kv::options::{WatchSettings, non_negative};
use crate::types::kv::range::KeyRange;
use crate::types::kv::response::KvResponse;
use crate::types::kv::txn::Fence;
use crate::types::value::{Kind, Output, Value};
use crate::v3::Api;
pub use crate::v3::lock_queue::{Access, Mode};
use crate::v3::lock_queue::{LockQueue, Section};
use crate::v3::lock_turns::LockKey;

pub struct Lock {
    session: Arc<Session>,
    owns_session: bool,
    lock_key: Arc<LockKey>,
    /// The create revision of the entry.
    revision: i64,
    /// Where an entry that this one had to wait for may have existed. A restore can bring that back.
    rivals: Vec<Section>,
    /// For a reader's fence: the last few writers that it waited for.
    awaited: Vec<KeyValue>,
    /// Ends with the session, or when the lock is freed. That interrupts the calls on the lock.
    handle: Ownership,
    /// Ends with `handle`, or when the lock is released or its entry deleted.
    ownership: Ownership,
    entry: Mutex<Option<Entry>>,
    /// Cancelled when `ownership` has ended and no more can be learned about the cause.
    explained: CancellationToken,
}

/// The application's reference. Dropping it releases the lock in the background.
pub struct OwnedLock(pub Arc<Lock>);

impl Output for OwnedLock {
    const KIND: Kind = Kind::Lock;
}

impl From<OwnedLock> for Value {
    fn from(lock: OwnedLock) -> Value {
        Value::Object(Box::new(lock))
    }
}

impl Drop for OwnedLock {
    fn drop(&mut self) {
        self.0.handle.end(End::Released);
        self.0.remove_in_background();
    }
}

impl Lock {
    /// Without the namespace. A NUL follows it.
    pub fn key(&self) -> &[u8] {
        self.lock_key.key.bytes()
    }

    pub fn revision(&self) -> i64 {
        self.revision
    }

    pub fn ownership(&self) -> &Ownership {
        &self.ownership
    }

    pub fn fence(&self) -> Result<Fence> {
        // The entry may belong to the process that has resumed the session, and etcd cannot tell the two apart.
        if self.session.ownership().ended() == Some(End::Detached) {
            return Err(End::Detached.error());
        }
        let (mut fence, namespace) = (Fence::default(), &self.session.client().cluster().config.namespace);
        fence.add(namespace, &KeyRange::single(self.key())?, Relation::Equal, self.revision)?;
        if self.rivals == [Section::Whole] {
            let queue = self.lock_key.key.queue.range(Section::Whole)?;
            fence.add(namespace, &queue, Relation::Greater, self.revision.saturating_sub(1))?;
        }
        // That comparison fails for a range without keys, so a reader names its writers. A copy of the store that has any
        // older writer also has the one that left last.
        for KeyValue { buffer, entry } in &self.awaited {
            fence.add(
                namespace,
                &KeyRange::single(entry.key.of(buffer))?,
                Relation::NotEqual,
                entry.create_revision,
            )?;
        }
        Ok(fence)
    }

    /// Gives the lock up at once. The call removes the entry; if it fails or never runs, the background thread does.
    pub fn release(self: Arc<Lock>) -> Result<Call<()>> {
        let mut entry = self.entry.lock();
        if let Some(end) = self.ownership.end(End::Released) {
            drop(entry);
            if end.loss().is_some() {
                self.remove_in_background();
            }
            return Err(end.error());
        }
        let release = Release { lock: self.clone(), entry: entry.take() };
        Ok(Call::write(|dispatcher| release.run(dispatcher.into_v3().with_shared_deadline())).native())
    }

    pub fn set_value(self: Arc<Lock>, value: &[u8]) -> Result<Call<()>> {
        self.ownership.check()?;
        let value = memory::copy_bytes(value, "a value")?;
        let call = Call::write(|dispatcher| async move {
            let call = dispatcher.into_v3().with_shared_deadline();
            let api = self.until_freed(&call);
            let mut result = entry::set_value(&api, &self.lock_key, self.revision, &value).await;
            // The context of another lock can end the call with the same status.
            let is_interrupted = api.caller.context.is_some_and(|context| context.status() == Status::LeaseLost);
            if result.as_ref().is_err_and(|error| error.status() == Status::LeaseLost) && !is_interrupted {
                self.lose(Loss::KeyGone);
                let loss = Box::pin(self.explained_loss(&call)).await;
                result = result.map_err(|error| lock_lost(loss).with_outcome(error.outcome()));
            }
            result.map_err(|error| self.explain(error))
        });
        Ok(call.native())
    }

    fn until_freed(&self, api: &Api) -> Api {
        api.with_context(Some(self.handle.context(api.caller.context.as_ref())))
    }

    /// For the error of a request under `until_freed`.
    fn explain(&self, error: Error) -> Error {
        if error.status() != Status::Canceled || matches!(self.handle.ended(), None | Some(End::Lost(_))) {
            return error;
        }
        let text = "the lock was freed, or its session closed or detached, during the call";
        Error::new(Status::Closed, text).with_outcome(error.outcome())
    }

    /// Ends the lock when the store says that it is lost, and passes on the turn when the session ends.
    fn watch_entry(self: &Arc<Lock>, api: &Api, deletion: EntryWatch) {
        api.config().log.debug(format_args!("lock {} is held", self.name()));
        let (lock, held) = (self.clone(), api.with_context(Some(self.ownership.kept_context(None))));
        spawn(
            api,
            Box::pin(async move {
                if let Ok(loss) = deletion.wait_for_loss(&held, &lock.lock_key.key, lock.revision, &lock.rivals).await {
                    lock.lose(loss);
                }
                if lock.session.ownership().ended().is_some() {
                    // Removing the entry now would take away the holder's time to stop its work.
                    lock.forget_entry();
                }
                Box::pin(lock.finish(&held.with_context(None))).await;
            }),
        );
    }

    fn name(&self) -> Quoted<'_> {
        Quoted(self.lock_key.key.queue.name())
    }

    /// Runs when the lock has ended, so that the holder does not wait for the cause of a loss before it stops.
    async fn finish(&self, api: &Api) {
        let _explained = self.explained.clone().drop_guard();
        let is_own_loss = matches!(self.ownership.loss(), Some(Loss::KeyGone | Loss::Displaced));
        let closing = (self.owns_session && is_own_loss).then(|| self.session.closing());
        if self.ownership.loss() == Some(Loss::KeyGone) {
            let loss = self.session.explain_missing_key(api, closing).await;
            self.ownership.explain_loss(loss);
            self.handle.explain_loss(loss);
        }
        let log = &api.config().log;
        write_end(log, format_args!("lock {}", self.name()), self.ownership.loss().map(Loss::cause));
    }

    /// The cause that `finish` has found, if the call has the time to wait for it.
    async fn explained_loss(&self, call: &Api) -> Loss {
        let explained = clock::timeout(EXPLANATION_TIMEOUT, self.explained.cancelled());
        _ = unless_interrupted(call.caller.context.as_ref(), &call.cluster().closed, explained).await;
        self.ownership.loss().unwrap_or(Loss::KeyGone)
    }

    fn lose(&self, loss: Loss) {
        if self.ownership.end(End::Lost(loss)).is_none() {
            if self.owns_session {
                // Calls in progress must report the loss, and not the closing of the session.
                self.handle.end(End::Lost(loss));
                // `finish` revokes the lease, because the answer tells whether that had ended before.
                self.session.ownership().end(End::Released);
            }
            match loss {
                Loss::Displaced => drop(self.entry.lock().take()),
                _ => self.forget_entry(),
            }
        }
    }

    fn remove_in_background(&self) {
        self.close_own_session();
        drop(self.entry.lock().take());
        // etcd may still have a lease that counts as lost here, for a whole TTL after an election.
        if !self.owns_session
            && self.session.ownership().loss().is_some()
            && let Ok(turn) = self.lock_key.turn.clone().try_acquire_owned()
        {
            let mut entry = Entry::new(self.session.clone(), false, self.lock_key.clone(), turn);
            entry.stored = Stored::CreatedAt(self.revision);
            entry.remove();
        }
    }

    fn close_own_session(&self) {
        if self.owns_session {
            drop(self.session.close());
        }
    }

    fn forget_entry(&self) {
        // Under the mutex, so that a thread that finds no entry also finds the turn passed on.
        self.entry.lock().take().into_iter().for_each(Entry::forget);
    }
}

struct Release {
    lock: Arc<Lock>,
    entry: Option<Entry>,
}

impl Release {
    async fn run(mut self, api: Api) -> Result<()> {
        let lock = &self.lock;
        let deleted =
            entry::delete(&lock.until_freed(&api), &lock.lock_key, lock.revision, lock.session.ownership()).await;
        let was_held = deleted.map_err(|error| lock.explain(error))?;
        self.entry.take().into_iter().for_each(Entry::forget);
        let closing = lock.owns_session.then(|| lock.session.close().ok()).flatten();
        if !was_held {
            return Err(lock_lost(Box::pin(lock.session.explain_missing_key(&api, closing)).await));
        }
        if let Some(closing) = closing {
            // The lock is free already, and a failed revocation continues in the background.
            _ = with_timeout(&api, |api| closing.revoke(api)).await;
        }
        Ok(())
    }
}

impl Drop for Release {
    fn drop(&mut self) {
        self.lock.close_own_session();
    }
}

/// Starts a task beside a call that runs on the background thread.
fn spawn(api: &Api, task: BoxFuture<'static, ()>) {
    rt::spawn(api.cluster().poison.guard(task));
}

#[cold]
fn lock_lost(loss: Loss) -> Error {
    // Only after a plain delete is the session known to be usable.
    let session = if loss == Loss::KeyDeleted { "" } else { " with a new session" };
    Error::new(Status::LeaseLost, format!("{}; acquire the lock again{session}", loss.cause()))
}

pub fn get_holder(name: &[u8]) -> Result<Call<Box<KvResponse>>> {
    let queue = LockQueue::new(name)?;
    let call = Call::read(|dispatcher| async move {
        send(&dispatcher.into_v3(), &KvCall::Single(queue.get_first(Section::Whole)?)).await
    });
    Ok(call.native())
}

pub fn observe_holder(name: &[u8], known_revision: i64) -> Result<Call<Box<KvResponse>>> {
    let (queue, known_revision) = (LockQueue::new(name)?, non_negative("known_revision", known_revision)?);
    Ok(Call::read(move |dispatcher| wait_for_change(dispatcher.into_v3(), queue, known_revision)).unlimited())
}

async fn wait_for_change(api: Api, queue: LockQueue, known_revision: i64) -> Result<Box<KvResponse>> {
    // After a restore, another holder or value can have the same revision.
    fn holder(response: &KvResponse) -> Option<(&[u8], &[u8], i64)> {
        let KvResponse { buffer, root, .. } = response;
        root.entries.first().map(|holder| (holder.key.of(buffer), holder.value.of(buffer), holder.mod_revision))
    }
    let (get, asked_at) = (KvCall::Single(queue.get_first(Section::Whole)?), clock::uptime());
    let first = send_limited(&api, &get).await?;
    if holder(&first).map_or(0, |(.., revision)| revision) != known_revision {
        return Ok(first);
    }
    // While there is a holder, waiters that come and go change nothing.
    let range = holder(&first).map_or_else(|| queue.range(Section::Whole), |(key, ..)| KeyRange::single(key))?;
    let mut changes = Changes::new(&api, range, WatchSettings::default())?.asked_at(asked_at);
    let mut seen = first.root.revision;
    loop {
        wait(&api, Box::pin(async { _ = changes.after(seen).await })).await?;
        let response = read_until_answered(&api, &get).await?;
        if holder(&response) != holder(&first) {
            return Ok(response);
        }
        seen = response.root.revision;
    }
}
