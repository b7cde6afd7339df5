//! Acquires a lock: takes a key's turn, creates an entry, and waits until no older rival is left. A writer's rivals are all
//! entries, and a reader's are those of writers.

use std::pin::pin;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use tokio_util::sync::CancellationToken;

use super::entry::{Entry, Stored, set_value};
use super::entry_watch::EntryWatch;
use super::place::{Place, read_alone, read_place};
use super::requests::{Change, Changes, found, permit, send_traced, wait};
use super::turn::{self, Entering, Turn};
use super::{Lock, OwnedLock, lock_lost};
use crate::client::Client;
use crate::client::call::Call;
use crate::cluster::Cluster;
use crate::common::error::{Error, Outcome, Quoted, Result, ServerError, one_line};
use crate::common::key_value::KeyValue;
use crate::common::log::Level;
use crate::common::memory;
use crate::common::mutex::Mutex;
use crate::common::simulation::{Branch, reach};
use crate::common::status::Status;
use crate::recipes::request::with_timeout;
use crate::recipes::session::{Session, Source};
use crate::rt::clock;
use crate::rt::context::within;
use crate::rt::future::first;
use crate::rt::ownership::{End, Loss};
use crate::types::kv::KvCall;
use crate::types::kv::range::is_receipt;
use crate::v3::Api;
use crate::v3::lock_queue::{Access, EntryKey, LockQueue, Mode, Section};
use crate::v3::lock_turns::{LockKey, Waiting};
use crate::v3::refusal_code::RefusalCode;
use crate::v3::wire::decode::index;

/// How long a call that gives up waits for the removal of its entry, even past its deadline.
const REMOVAL_WAIT: Duration = Duration::from_millis(250);

const RECEIPT_ADVICE: &str = "every key below the name of a lock counts as its entry, so choose another name or prefix";

/// The session of a lock.
pub enum Owner {
    Shared(Arc<Session>),
    /// A new session, which ends with the lock.
    Private {
        client: Arc<Client>,
        ttl_ms: i64,
    },
}

pub struct Acquisition {
    owner: Owner,
    access: Access,
    mode: Mode,
    queue: LockQueue,
    value: Vec<u8>,
}

impl Acquisition {
    pub fn prepare(owner: Owner, access: Access, mode: Mode, name: &[u8], value: &[u8]) -> Result<Call<OwnedLock>> {
        let queue = LockQueue::new(name)?;
        if let Owner::Shared(session) = &owner {
            session.ownership().check()?;
        }
        let acquisition = Acquisition { owner, access, mode, queue, value: memory::copy_bytes(value, "a value")? };
        let call = Call::write(|dispatcher| acquisition.run(dispatcher.into_v3()));
        Ok(if mode == Mode::Wait { call.unlimited() } else { call.on_background_thread() })
    }

    async fn run(self, api: Api) -> Result<OwnedLock> {
        let Acquisition { owner, access, mode, queue, value } = self;
        warn_of_receipts(api.cluster(), &queue);
        let (session, owns_session) = match owner {
            Owner::Shared(session) => (session, false),
            Owner::Private { client, ttl_ms } => {
                // Thousands of grants at once would make etcd refuse requests.
                let _permit = permit(&api).await?;
                // Boxed, as is the clean-up, so that a waiter is small.
                let open = |api| Box::pin(Session::open(client, api, Source::Grant { ttl_ms }));
                (with_timeout(&api, open).await?, true)
            }
        };
        let context = session.handle_ownership().kept_context(api.caller.context.as_ref());
        let api = api.with_context(Some(context));
        let writers_key = api.state.locks.lock_key(EntryKey::writer(queue, session.lease()));
        let taking = Box::pin(turn::take(&api, &session, &writers_key, access, mode));
        let (Turn { lock_key, permit, stored }, entering) = taking.await.map_err(|error| explain(&session, error))?;
        let mut entry = Entry::new(session.clone(), owns_session, lock_key.clone(), permit);
        entry.stored = stored;
        let handle = session.ownership().child();
        let ownership = handle.child();
        lock_key.set_user(&ownership);

        let candidate = Candidate { api: &api, session: &session, lock_key: &lock_key, mode };
        match candidate.win(&mut entry, &value, entering).await {
            Ok(Win { revision, rivals, awaited, deletion, .. }) => {
                let entry = Mutex::new(Some(entry));
                let lock = Arc::new(Lock {
                    session,
                    owns_session,
                    lock_key,
                    revision,
                    rivals,
                    awaited,
                    handle,
                    ownership,
                    entry,
                    explained: CancellationToken::new(),
                });
                lock.watch_entry(&api, deletion);
                Ok(OwnedLock(lock))
            }
            Err(error) => {
                handle.end(End::Released);
                let error = explain(&session, error);
                Box::pin(give_up(&api, entry, owns_session.then_some(&session))).await;
                Err(error)
            }
        }
    }
}

pub(super) struct Candidate<'a> {
    pub api: &'a Api,
    pub session: &'a Session,
    pub lock_key: &'a Arc<LockKey>,
    pub mode: Mode,
}

pub(super) struct Win {
    /// The create revision of the entry.
    pub revision: i64,
    /// A revision of the store at which the entry had no rival.
    pub seen: i64,
    rivals: Vec<Section>,
    awaited: Vec<KeyValue>,
    deletion: EntryWatch,
}

struct Enqueued {
    /// The create revision of the entry.
    revision: i64,
    /// The sections that may have an older entry.
    rivals: Vec<Section>,
    place: Place,
    /// Whether the predecessor is just some older entry, at the end of a long queue.
    is_far_back: bool,
}

impl Candidate<'_> {
    pub async fn win(&self, entry: &mut Entry, value: &[u8], entering: Entering<'_>) -> Result<Win> {
        let mut asked_at = clock::uptime();
        let Enqueued { revision, rivals, mut place, mut is_far_back } = self.enqueue(entry, value).await?;
        drop(entering);
        let is_writer = self.lock_key.key.access == Access::Exclusive;
        let _waiting = (is_writer && !place.ahead.is_empty()).then(|| Waiting::new(self.lock_key, revision));
        let mut deletion = EntryWatch::new(self.api, &self.lock_key.key, place.seen, asked_at)?;
        let mut awaited = Vec::new();
        // Each waiter watches only its predecessor, so that a release wakes one writer, or the readers behind it.
        while let Some(KeyValue { buffer, entry: predecessor }) = place.ahead.first().cloned() {
            let key = predecessor.key.of(&buffer);
            // Far back, the delay of a watch from the past does not matter, while a second read of the queue would.
            let after_revision = if std::mem::take(&mut is_far_back) { place.seen } else { 0 };
            let mut departure = Changes::deletions(self.api, key, after_revision)?.asked_at(asked_at);
            while place.ahead.first().is_some_and(|found| found.entry.key.of(&found.buffer) == key) {
                let seen = place.seen;
                // Both watches report a reconnect, and one read of the queue is enough.
                let deleted = async { while deletion.after(seen).await == Change::Reconnected {} };
                let either = async { _ = first(pin!(deleted), pin!(departure.after(seen))).await };
                wait(self.api, Box::pin(either)).await.map_err(|error| while_waiting(&error, key))?;
                asked_at = clock::uptime();
                awaited = place.ahead;
                place = self.read_place(revision, &rivals).await?;
            }
        }
        if is_writer {
            awaited = Vec::new();
        } else if awaited.is_empty() && !rivals.is_empty() {
            awaited = Box::pin(self.writers_at_creation(revision, &rivals)).await?;
        }
        // The answer may be older than the end of the session.
        self.session.handle_ownership().check()?;
        Ok(Win { revision, seen: place.seen, rivals, awaited, deletion })
    }

    /// Creates the entry or takes it over.
    async fn enqueue(&self, entry: &mut Entry, value: &[u8]) -> Result<Enqueued> {
        let (api, key) = (self.api, &self.lock_key.key);
        let permit = permit(api).await?;
        let behind = api.state.locks.end_of_long_queue(&key.queue).filter(|_| self.mode == Mode::Wait);
        let txn = key.enqueue(self.mode, value, behind.as_ref().map(|waiter| &waiter.key))?;
        let result = send_traced(api, &KvCall::Commit(&txn)).await;
        if result
            .as_ref()
            .map_or_else(|error| error.outcome() != Outcome::NotApplied, |(_, has_other_copy)| *has_other_copy)
        {
            entry.expect_late_arrival(api);
        }
        let (response, _) = result?;
        let own_part = response.root.parts.len().saturating_sub(1);
        let parts = response.root.parts.get(..own_part).unwrap_or_default();
        let mut rivals = key.rivals().to_vec();
        let revision = if response.root.succeeded {
            let revision = response.root.revision;
            self.lock_key.mod_revision.store(revision, Ordering::Relaxed);
            entry.stored = Stored::CreatedAt(revision);
            let mut place = Place::at(revision);
            parts.iter().flat_map(|part| &part.entries).for_each(|other| place.add(&response, *other));
            if behind.is_none() {
                let mut parts = parts.iter();
                rivals.retain(|_| parts.next().is_some_and(|part| !part.entries.is_empty()));
            }
            if behind.is_none() || !place.ahead.is_empty() {
                return Ok(Enqueued { revision, rivals, place, is_far_back: behind.is_some() });
            }
            // That waiter has left meanwhile, which says nothing about the others.
            revision
        } else {
            let first =
                (0..own_part).filter_map(|part| found(&response, part)).min_by_key(|other| other.entry.create_revision);
            let Some(existing) = found(&response, own_part) else {
                return Err(locked(key.access, first, response.root.revision));
            };
            reach(Branch::LockEntryIsTakenOver);
            let revision = existing.entry.create_revision;
            self.lock_key.mod_revision.store(existing.entry.mod_revision, Ordering::Relaxed);
            entry.stored = Stored::CreatedAt(revision);
            if self.mode == Mode::Try && first.as_ref().is_some_and(|first| first.entry.create_revision < revision) {
                return Err(locked(key.access, first, response.root.revision));
            }
            // Even the same value is a change, after which a late delete of the former process fails. That process could take a
            // single change for its own, if its last one had no answer.
            if self.session.is_resumed() {
                set_value(api, self.lock_key, revision, value).await?;
            }
            if self.session.is_resumed()
                || existing.entry.value.of(&existing.buffer) != value
                || existing.entry.lease != self.session.lease()
            {
                set_value(api, self.lock_key, revision, value).await?;
            }
            revision
        };
        drop(permit);
        Ok(Enqueued { revision, place: self.read_place(revision, &rivals).await?, rivals, is_far_back: false })
    }

    /// For the fence of a reader whose entry was taken over, and may have waited earlier.
    async fn writers_at_creation(&self, revision: i64, rivals: &[Section]) -> Result<Vec<KeyValue>> {
        match read_alone(self.api, &self.lock_key.key, revision, rivals, revision).await {
            Err(error) if RefusalCode::Compacted.is_in(&error) => Ok(Vec::new()),
            place => Ok(place?.map(|place| place.ahead).unwrap_or_default()),
        }
    }

    /// This also proves that the own entry still exists, and with it the lease.
    async fn read_place(&self, revision: i64, rivals: &[Section]) -> Result<Place> {
        match read_place(self.api, &self.lock_key.key, revision, rivals).await? {
            Some(place) => Ok(place),
            None => Err(lock_lost(Box::pin(self.session.explain_missing_key(self.api, None)).await)),
        }
    }
}

/// Removes the entry, or revokes the lock's own session. What takes too long continues in the background.
pub(super) async fn give_up(api: &Api, entry: Entry, own_session: Option<&Arc<Session>>) {
    let api = api.with_context(within(None, Some(REMOVAL_WAIT)));
    let closing = own_session.and_then(|session| session.close().ok());
    let removed = entry.remove();
    _ = match closing {
        Some(closing) => closing.revoke(api).await,
        None => wait(&api, Box::pin(removed.cancelled())).await,
    };
}

fn explain(session: &Session, error: Error) -> Error {
    if RefusalCode::LeaseNotFound.is_in(&error) {
        session.ownership().end(End::Lost(Loss::LeaseGone));
    }
    match session.handle_ownership().ended() {
        None => error,
        Some(End::Lost(loss)) => lock_lost(loss).with_outcome(error.outcome()),
        Some(_) => Error::new(Status::Closed, "the session was freed, closed or detached during the call")
            .with_outcome(error.outcome()),
    }
}

pub(super) fn warn_of_receipts(cluster: &Cluster, queue: &LockQueue) {
    let receipts =
        cluster.receipt_range.as_ref().and_then(|range| range.start.strip_prefix(cluster.config.namespace.prefix()));
    if let Some(prefix) = receipts.filter(|prefix| queue.contains(prefix)) {
        let prefix = one_line(&String::from_utf8_lossy(prefix));
        cluster
            .config
            .log
            .write(Level::Warn, &format!("the receipts below '{prefix}' can block a lock; {RECEIPT_ADVICE}"));
    }
}

/// It names the key, because any key below the lock's name is an entry, also one that was put for another purpose.
fn while_waiting(error: &Error, awaited: &[u8]) -> Error {
    let key = Quoted(awaited);
    error.with_message(format!(
        "{error}, while somebody else held the lock and {key} was ahead; «etcd_lock_holder» tells who"
    ))
}

#[cold]
pub(super) fn locked(access: Access, holder: Option<KeyValue>, revision: i64) -> Error {
    let key = holder.as_ref().map(|holder| holder.entry.key.of(&holder.buffer));
    let with_key = key.map(|key| format!(" with the key {}", Quoted(key))).unwrap_or_default();
    let text = match key.filter(|key| is_receipt(key)) {
        Some(key) => {
            format!("the receipt '{}' holds the lock; {RECEIPT_ADVICE}", one_line(&String::from_utf8_lossy(key)))
        }
        None if access == Access::Shared => {
            format!("a writer holds the lock or waits for it{with_key}; wait for the lock, or try again later")
        }
        None => format!(
            "somebody else holds the lock{with_key}; «etcd_error_kv» has the holder's key, and «etcd_lock_acquire» waits for it"
        ),
    };
    let server = ServerError { index: index(revision), ..ServerError::default() };
    Error::new(Status::Locked, text).with_server(server).with_key_value(holder)
}
