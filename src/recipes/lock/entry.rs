//! An acquisition's entry in the queue, and its removal. The session would renew a forgotten entry for ever, and nobody
//! else would get that lock. That also holds for an entry that was given up, and that a restore of the cluster has
//! brought back.

use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use tokio::sync::{OwnedSemaphorePermit, SemaphorePermit};
use tokio_util::sync::CancellationToken;

use super::requests::{Changes, found, permit, send, send_once, send_traced, wait};
use crate::cluster::caller::Boxed;
use crate::cluster::retry::Retries;
use crate::common::error::{Outcome, Result};
use crate::common::log::Level;
use crate::common::simulation::{Branch, reach};
use crate::common::status::Status;
use crate::recipes::request;
use crate::recipes::session::{FormerKeys, Session};
use crate::rt::clock;
use crate::rt::ownership::{End, Loss, Ownership};
use crate::types::kv::KvCall;
use crate::types::kv::operation::{Action, Operation};
use crate::types::kv::options::{Query, WatchSettings};
use crate::types::kv::range::KeyRange;
use crate::types::lease::{LeaseCall, LeaseInfo};
use crate::types::value::Value;
use crate::v3::Api;
use crate::v3::lock_queue::EntryKey;
use crate::v3::lock_turns::LockKey;
use crate::v3::refusal_code::RefusalCode;

/// How long the key of an entry that may arrive late is watched, and how often it is looked for after that. A watch for each
/// name would add up in a session that lives long.
const LATE_ENTRY_INTERVAL: Duration = Duration::from_secs(120);

/// What is known about the entry in etcd.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Stored {
    No,
    Maybe,
    CreatedAt(i64),
}

/// Has the key's turn. Dropping it removes the entry in the background, and passes the turn on after that.
pub struct Entry {
    pub stored: Stored,
    session: Arc<Session>,
    /// Whether the session ends with the entry.
    owns_session: bool,
    lock_key: Arc<LockKey>,
    turn: Option<OwnedSemaphorePermit>,
    removed: CancellationToken,
}

impl Entry {
    pub fn new(session: Arc<Session>, owns_session: bool, lock_key: Arc<LockKey>, turn: OwnedSemaphorePermit) -> Entry {
        Entry {
            stored: Stored::No,
            session,
            owns_session,
            lock_key,
            turn: Some(turn),
            removed: CancellationToken::new(),
        }
    }

    /// Starts the removal. The token is cancelled when that has ended.
    pub fn remove(self) -> CancellationToken {
        self.removed.clone()
    }

    /// For an entry that is gone already, or is to stay.
    pub fn forget(mut self) {
        self.remember_key();
        self.stored = Stored::No;
    }

    /// Records that a request to create the entry got no answer. etcd has no way to withdraw it, and it can arrive
    /// after the removal. So a task watches the key for a while, and from then on `Search` looks for it.
    pub fn expect_late_arrival(&mut self, api: &Api) {
        reach(Branch::LockEntryMayArriveLate);
        self.stored = Stored::Maybe;
        self.session.former_keys().has_late_copies.store(true, Ordering::Relaxed);
        if let Some(ownership) = self.lock_key.claim_late_watch(self.session.ownership()) {
            let (remover, background) = (self.remover(), api.with_context(None));

            let while_needed = api.with_context(Some(ownership.kept_context(None)));
            let task = async move {
                _ = remover.remove_late_entries(background).await;
                ownership.end(End::Released);
            };
            super::spawn(api, Box::pin(async move { _ = wait(&while_needed, Box::pin(task)).await }));
        }
    }

    fn remover(&self) -> Remover {
        Remover::new(self.lock_key.clone(), self.session.ownership().clone())
    }

    fn remember_key(&self) {
        if self.stored != Stored::No && !self.owns_session {
            remember(&self.session, self.lock_key.key.bytes());
        }
    }
}

impl Drop for Entry {
    fn drop(&mut self) {
        self.remember_key();
        let until_removed = (self.turn.take(), self.removed.clone().drop_guard());
        // The entry of a closed session goes with its lease, and that of a detached one stays for its next process.
        if self.stored != Stored::No && matches!(self.session.ownership().ended(), None | Some(End::Lost(_))) {
            let (remover, stored) = (self.remover(), self.stored);
            self.session.clean_up(Box::new(move |api| {
                let _captured = &until_removed;
                remover.clone().remove(api, stored)
            }));
        }
    }
}

/// Holds no `Session`, which would keep the lease renewed.
#[derive(Clone)]
pub struct Remover {
    lock_key: Arc<LockKey>,
    session: Ownership,
}

impl Remover {
    pub fn new(lock_key: Arc<LockKey>, session: Ownership) -> Remover {
        Remover { lock_key, session }
    }

    /// One try. The caller keeps the key's turn until a try has succeeded.
    fn remove(self, api: Api, stored: Stored) -> Boxed<()> {
        Box::pin(async move {
            let api = api.with_shared_deadline();
            let revision = match stored {
                Stored::No => return Ok(()),
                Stored::CreatedAt(revision) => revision,
                Stored::Maybe => match create_revision(&api, &self.lock_key).await? {
                    // After a detach, the entry may be that of the process that resumed the session.
                    Some(revision) if self.session.ended() != Some(End::Detached) => revision,
                    _ => return Ok(()),
                },
            };
            delete(&api, &self.lock_key, revision, &self.session).await.map(drop)
        })
    }

    /// Removes whatever entry there is, however often that fails. The caller has the key's turn.
    async fn remove_any(&self, api: &Api) -> Result<()> {
        let remove = |caller| self.clone().remove(api.with_caller(caller), Stored::Maybe);
        Box::pin(Retries::until_done().run(&api.caller, &remove)).await.map(drop)
    }

    async fn remove_late_entries(self, api: Api) -> Result<()> {
        let settings = WatchSettings { skip_deletes: true, ..WatchSettings::default() };
        let mut puts = Changes::new(&api, KeyRange::single(self.lock_key.key.bytes())?, settings)?;
        let until = clock::now() + LATE_ENTRY_INTERVAL;
        // A removal has no time limit: a delete that arrived after the turn had passed on would strike the next holder.
        while let Some(left) = until.checked_duration_since(clock::now())
            && let Ok(_turn) = clock::timeout(left, self.turn_after(&mut puts)).await
        {
            self.remove_any(&api).await?;
        }
        Ok(())
    }

    async fn turn_after(&self, puts: &mut Changes) -> Option<SemaphorePermit<'_>> {
        puts.after(0).await;
        self.lock_key.turn.acquire().await.ok()
    }

    /// Removes the entry once no acquisition of the session uses its key. That is a task of its own, because the session may
    /// hold the lock under that key.
    pub fn remove_when_unused(self, api: &Api) {
        let own = api.clone();
        super::spawn(api, Box::pin(async move { drop(self.remove_unused(&own).await) }));
    }

    async fn remove_unused(&self, api: &Api) -> Result<()> {
        let Ok(only_one) = self.lock_key.restore_check.try_acquire() else { return Ok(()) };
        let removal = async {
            let _turn = self.lock_key.turn.acquire().await;
            drop(only_one);
            reach(Branch::LockEntryIsRestored);
            let _permit = api.state.locks.requests.acquire().await;
            drop(self.remove_any(api).await);
        };
        wait(api, Box::pin(removal)).await
    }
}

/// The caller has the key's turn.
async fn create_revision(api: &Api, lock_key: &LockKey) -> Result<Option<i64>> {
    let entry = send(api, &KvCall::Single(lock_key.key.get_key()?)).await?.root.entries.first().copied();
    entry.iter().for_each(|entry| lock_key.mod_revision.store(entry.mod_revision, Ordering::Relaxed));
    Ok(entry.map(|entry| entry.create_revision))
}

/// Sets the value of the entry of this create revision.
pub async fn set_value(api: &Api, lock_key: &LockKey, revision: i64, value: &[u8]) -> Result<()> {
    let (mut outcome, mut mod_revision) = (Outcome::NotApplied, lock_key.mod_revision.load(Ordering::Relaxed));
    let changed_at = loop {
        let txn = lock_key.key.set_value(revision, mod_revision, value)?;
        lock_key.add_doubt(value);
        let (response, has_other_copy) =
            send_traced(api, &KvCall::Commit(&txn)).await.map_err(|error| error.with_outcome(outcome))?;
        outcome = if has_other_copy { Outcome::MaybeApplied } else { outcome };
        match found(&response, 0).filter(|found| found.entry.create_revision == revision) {
            _ if response.root.succeeded => break response.root.revision,
            Some(found) if has_other_copy && found.entry.value.of(&found.buffer) == value => {
                break found.entry.mod_revision;
            }
            Some(found) if found.entry.mod_revision != mod_revision => {
                mod_revision = found.entry.mod_revision;
                lock_key.on_change(mod_revision);
            }
            _ => return Err(super::lock_lost(Loss::KeyGone).with_outcome(outcome)),
        }
    };
    lock_key.on_change(changed_at);
    Ok(())
}

/// Deletes the entry of this create revision. Returns false if it was gone before. The caller has the key's turn.
pub async fn delete(api: &Api, lock_key: &LockKey, revision: i64, session: &Ownership) -> Result<bool> {
    let (key, mut mod_revision) = (&lock_key.key, lock_key.mod_revision.load(Ordering::Relaxed));
    loop {
        let (response, has_other_copy) =
            match send_traced(api, &KvCall::Commit(&key.delete(revision, mod_revision)?)).await {
                // When their store is full, older servers refuse every transaction, and may have applied it all the same.
                Err(error) if RefusalCode::NoSpace.is_in(&error) => break,
                result => result?,
            };
        let entry = found(&response, 0).map(|found| found.entry).filter(|entry| entry.create_revision == revision);
        let Some(changed_at) = entry.map(|entry| entry.mod_revision).filter(|at| *at != mod_revision) else {
            return Ok(response.root.succeeded || has_other_copy);
        };
        // After a detach, the change may be that of the process that has taken the entry over.
        if session.ended() == Some(End::Detached) && !is_own_change(api, lock_key, mod_revision, changed_at).await? {
            return Ok(has_other_copy);
        }
        mod_revision = changed_at;
    }
    if create_revision(api, lock_key).await? == Some(revision) {
        let plain_delete = KvCall::Single(Operation::delete(key.bytes(), None)?);
        let mut unanswered = LoseOnDrop(Some(session));
        let result = send_once(api, &plain_delete).await;
        unanswered.0.take_if(|_| result.as_ref().err().is_none_or(|error| error.outcome() == Outcome::NotApplied));
        result?;
    }
    Ok(true)
}

/// Whether a `set_value` without an answer explains how the entry got from one mod revision to the other. It makes one
/// change, whereas a process that takes the entry over makes two before it holds the lock.
async fn is_own_change(api: &Api, lock_key: &LockKey, before: i64, after: i64) -> Result<bool> {
    if !lock_key.has_doubt(None) {
        return Ok(false);
    }
    let mut states = Vec::new();
    for revision in [after - 1, after] {
        let get = Operation { action: Action::Get(Query { revision, ..Query::default() }), ..lock_key.key.get()? };
        match send(api, &KvCall::Single(get)).await {
            Err(error) if error.status() == Status::Api => return Ok(false),
            response => states.push(response?),
        }
    }
    let entry = |number: usize| states.get(number).and_then(|state| Some((state.root.entries.first()?, &state.buffer)));
    Ok(entry(0).is_some_and(|(entry, _)| entry.mod_revision == before)
        && entry(1).is_some_and(|(entry, buffer)| lock_key.has_doubt(Some(entry.value.of(buffer)))))
}

/// A plain delete that has no answer can still arrive and remove the session's next entry, so there must be none.
struct LoseOnDrop<'a>(Option<&'a Ownership>);

impl Drop for LoseOnDrop<'_> {
    fn drop(&mut self) {
        if let Some(session) = self.0 {
            session.end(End::Lost(Loss::UnansweredDelete));
        }
    }
}

/// A session that ends with its lock needs no watch. Nothing is missed, because the first start counts as a reconnect.
const START_DELAY: Duration = Duration::from_secs(1);

/// Records that a session gives up an entry. From the first one on, a task looks for them after each reconnect.
pub fn remember(session: &Session, key: &[u8]) {
    if session.ownership().ended().is_some() || !session.former_keys().add(key) {
        return;
    }
    let (client, ownership) = (session.client(), session.ownership());
    // Without a background thread nothing renews the session either.
    _ = client.spawn(|pool| {
        let api = client.background_api(pool).with_context(Some(ownership.kept_context(None)));
        let search =
            Search { api, lease: session.lease(), ownership: ownership.clone(), keys: session.former_keys().clone() };
        let watched = key.to_vec();
        async move { drop(search.run(&watched).await) }
    });
}

/// Holds no `Session`, which would keep the lease renewed.
struct Search {
    api: Api,
    lease: i64,
    ownership: Ownership,
    keys: Arc<FormerKeys>,
}

impl Search {
    /// Only the starts of the watch matter, so any key serves that the user may read.
    async fn run(&self, watched: &[u8]) -> Result<()> {
        let api = &self.api;
        let settings = WatchSettings { skip_puts: true, skip_deletes: true, ..WatchSettings::default() };
        wait(api, Box::pin(clock::sleep(START_DELAY))).await?;
        let mut starts = Changes::new(api, KeyRange::single(watched)?, settings)?;
        loop {
            let is_due = async {
                while clock::timeout(LATE_ENTRY_INTERVAL, starts.after(0)).await.is_err()
                    && !self.keys.has_late_copies.load(Ordering::Relaxed)
                {}
            };
            wait(api, Box::pin(is_due)).await?;
            match Retries::until_answered().run(&api.caller, &|_| Box::pin(self.read_lease())).await {
                Ok((info, _)) => {
                    let LeaseInfo { keys, .. } = info.into_object()?;
                    let keys =
                        keys.iter().filter_map(|key| key.strip_suffix(b"\0")).filter(|key| self.keys.contains(key));
                    keys.filter_map(|key| EntryKey::parse(key, self.lease)).for_each(|key| self.remove(key));
                }
                Err(error) if RefusalCode::PermissionDenied.is_in(&error) => {
                    let text =
                        format!("a session cannot look for lock entries that a restore has brought back: {error}");
                    api.config().log.write(Level::Warn, &text);
                }
                Err(_) => {}
            }
        }
    }

    async fn read_lease(&self) -> Result<Value> {
        let _permit = permit(&self.api).await?;
        let get = LeaseCall::Get { id: self.lease, with_keys: true };
        request::with_timeout(&self.api, |api| api.lease(get)).await
    }

    fn remove(&self, key: EntryKey) {
        Remover::new(self.api.state.locks.lock_key(key), self.ownership.clone()).remove_when_unused(&self.api);
    }
}
