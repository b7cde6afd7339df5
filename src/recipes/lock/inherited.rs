//! The entries that the former process of a resumed session has left in a queue. The session renews them, so each must be
//! taken over or removed, or it would block the lock for ever.
//!
//! A writer takes over its entry by using its key. Each reader takes over one of the readers' entries, and the rest are
//! removed when the oldest is given up. The first call on a name removes those of the other kind, which it would wait for.

use std::sync::Arc;

use super::entry::{Remover, Stored, remember};
use super::requests::{send_limited, wait};
use super::turn::Turn;
use crate::cluster::call::unless_interrupted;
use crate::common::error::Result;
use crate::recipes::session::Session;
use crate::types::kv::KvCall;
use crate::v3::Api;
use crate::v3::lock_queue::{Access, EntryKey};
use crate::v3::lock_turns::LockKey;

/// Returns the turn for the oldest entry of a reader that is left, if the caller is a reader.
pub async fn take(api: &Api, session: &Session, writers_key: &Arc<LockKey>, access: Access) -> Result<Option<Turn>> {
    let (context, closed) = (api.caller.context.as_ref(), &api.cluster().closed);
    let mut left = unless_interrupted(context, closed, writers_key.inherited.lock()).await?;
    let queue = &writers_key.key.queue;
    let is_first = !session.searched_names.contains(queue.name());
    let background = session.client().background_api(api.caller.pool.clone());
    let background = background.with_context(Some(session.ownership().kept_context(None)));
    if is_first {
        let response = send_limited(api, &KvCall::Single(queue.get_readers(session.lease())?)).await?;
        let keys = response.root.entries.iter().map(|entry| entry.key.of(&response.buffer));
        let keys = keys.filter_map(|key| EntryKey::parse(key, session.lease()));
        let readers = keys.filter(|key| key.queue.name() == queue.name());
        session.searched_names.add(queue.name());
        let remove = |lock_key: Arc<LockKey>| {
            remember(session, lock_key.key.bytes());
            Remover::new(lock_key, session.ownership().clone()).remove_when_unused(&background);
        };
        match access {
            Access::Exclusive => readers.for_each(|key| remove(api.state.locks.lock_key(key))),
            Access::Shared => {
                *left = readers.collect();
                remove(writers_key.clone());
            }
        }
    }
    if access == Access::Exclusive {
        return Ok(None);
    }
    let turn = std::iter::from_fn(|| left.pop_front()).find_map(|key| Turn::if_free(api, key, Stored::Maybe));
    if let Some(oldest) = turn.as_ref().filter(|_| is_first) {
        remove_rest_after(background, session, writers_key.clone(), oldest.lock_key.clone());
    }
    Ok(turn)
}

/// The task holds no `Session`, which would keep the lease renewed.
fn remove_rest_after(background: Api, session: &Session, writers_key: Arc<LockKey>, oldest: Arc<LockKey>) {
    let (ownership, former_keys, api) =
        (session.ownership().clone(), session.former_keys().clone(), background.clone());
    let removal = async move {
        drop(oldest.turn.acquire().await);
        for key in writers_key.inherited.lock().await.drain(..) {
            former_keys.add(key.bytes());
            Remover::new(api.state.locks.lock_key(key), ownership.clone()).remove_when_unused(&api);
        }
    };
    super::spawn(&background.clone(), Box::pin(async move { _ = wait(&background, Box::pin(removal)).await }));
}
