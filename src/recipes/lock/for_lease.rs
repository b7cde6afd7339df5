//! Acquires a lock for a lease that the application renews, as etcd's own Lock and Election services do. Nothing in this
//! process holds the lock afterwards: the entry belongs to the lease, until somebody deletes it.

use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use bytes::Bytes;

use super::acquire::{Candidate, give_up, warn_of_receipts};
use super::entry::{Entry, set_value};
use super::place::read_place;
use super::requests::send_limited;
use super::turn::closed_turn;
use crate::client::Client;
use crate::client::call::Call;
use crate::cluster::Cluster;
use crate::cluster::call::unless_interrupted;
use crate::common::error::{Error, Result};
use crate::common::key_value::{self, Span};
use crate::common::memory;
use crate::common::status::Status;
use crate::recipes::session::Session;
use crate::rt::ownership::End;
use crate::types::kv::KvCall;
use crate::types::kv::response::{KvResponse, Part, PartKind, Responder};
use crate::v3::Api;
use crate::v3::lock_queue::{EntryKey, LockQueue, Mode};
use crate::v3::lock_turns::LockKey;

/// How long a call that has failed tries to remove its entry, also while the client closes.
const CLEANUP_TIME: Duration = Duration::from_secs(3);

/// Without a `value`, an entry that exists keeps its own.
pub fn acquire_for_lease(
    client: Arc<Client>,
    name: &[u8],
    lease: i64,
    value: Option<&[u8]>,
) -> Result<Call<Box<KvResponse>>> {
    if lease == 0 {
        return Err(Error::invalid_argument("lease", "is 0, so the lock would outlast a crash; grant a lease"));
    }
    let key = EntryKey::writer(LockQueue::with_any_name(name)?, lease);
    let value = value.map(|value| memory::copy_bytes(value, "a value")).transpose()?;
    let call = Call::write(move |dispatcher| async move {
        let api = dispatcher.into_v3();
        let interruptions_before = interruptions(api.cluster());
        let result = acquire(&api, Session::borrow(client, lease), key, value.as_deref()).await;
        match result {
            Err(error) if is_entry_gone(&api, &error) && interruptions(api.cluster()) != interruptions_before => {
                let text = "the waiter's entry was lost while etcd was out of reach; check the lease, and ask again";
                Err(Error::new(Status::Cluster, text).with_outcome(error.outcome()))
            }
            result => result,
        }
    });
    Ok(call.unlimited())
}

/// An outage breaks the waiter's watch, or keeps it from beginning.
fn interruptions(cluster: &Cluster) -> u64 {
    cluster.metrics.watch_reconnects.get() + cluster.ring.current().outage.failed_rounds()
}

/// The context of a session or of another lock can end the call with the same status.
fn is_entry_gone(api: &Api, error: &Error) -> bool {
    error.status() == Status::LeaseLost
        && api.caller.context.as_ref().is_none_or(|context| context.status() != Status::LeaseLost)
}

async fn acquire(api: &Api, session: Arc<Session>, key: EntryKey, value: Option<&[u8]>) -> Result<Box<KvResponse>> {
    warn_of_receipts(api.cluster(), &key.queue);
    let lock_key = api.state.locks.lock_key(key);
    let turn = lock_key.turn.clone().acquire_owned();
    let turn = unless_interrupted(api.caller.context.as_ref(), &api.cluster().closed, turn).await?;
    let mut entry = Entry::new(session.clone(), true, lock_key.clone(), turn.map_err(closed_turn)?);

    // An entry from before may hold the lock, so no failure may remove it until it is known to be waiting.
    let before = send_limited(api, &KvCall::Single(lock_key.key.get()?)).await?;
    let existing = before.root.entries.first();
    let value = value.or(existing.map(|existing| existing.value.of(&before.buffer))).unwrap_or_default();
    if let Some(existing) = existing
        && let Some(seen) = Box::pin(take_over(api, &lock_key, existing, value)).await?
    {
        return Ok(response(&lock_key, session.lease(), existing.create_revision, seen, before.responder));
    }

    let candidate = Candidate { api, session: &session, lock_key: &lock_key, mode: Mode::Wait };
    match candidate.win(&mut entry, value, None).await {
        Ok(win) => {
            // The entry of a detached session stays.
            session.ownership().end(End::Detached);
            Ok(response(&lock_key, session.lease(), win.revision, win.seen, before.responder))
        }
        Err(error) => {
            session.assume_time_to_live(CLEANUP_TIME);
            // The session must end with `entry`, or its watch for late entries could remove that of the next call.
            drop(session);
            Box::pin(give_up(api, entry, None)).await;
            Err(error)
        }
    }
}

/// Returns the store's revision if the entry holds the lock.
async fn take_over(api: &Api, lock_key: &LockKey, existing: &key_value::Entry, value: &[u8]) -> Result<Option<i64>> {
    lock_key.mod_revision.store(existing.mod_revision, Ordering::Relaxed);
    // Even the same value is a change, after which the late delete of this client's failed call does nothing.
    match set_value(api, lock_key, existing.create_revision, value).await {
        Err(error) if is_entry_gone(api, &error) => return Ok(None),
        result => result?,
    }
    let place = read_place(api, &lock_key.key, existing.create_revision, lock_key.key.rivals()).await?;
    Ok(place.filter(|place| place.ahead.is_empty()).map(|place| place.seen))
}

/// Describes the entry from what is known of it, because another read would delay each handover.
fn response(lock_key: &LockKey, lease: i64, create_revision: i64, seen: i64, responder: Responder) -> Box<KvResponse> {
    let key = lock_key.key.bytes();
    let len = u32::try_from(key.len()).unwrap_or_default();
    let entry = key_value::Entry {
        key: Span { start: 0, len },
        value: Span { start: len, len: 0 },
        create_revision,
        lease,
        ..key_value::Entry::default()
    };
    let root = Part { revision: seen, count: 1, entries: vec![entry], ..Part::empty(PartKind::Get) };
    Box::new(KvResponse { buffer: Bytes::from([key, b"\0"].concat()), root, responder })
}
