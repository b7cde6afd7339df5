//! Finds the key under which an acquisition enters the queue, and takes that key's turn. The writers of a session share one
//! key, and wait for it. A reader takes any of the session's keys for readers that is free.

use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;

use tokio::sync::{OwnedSemaphorePermit, RwLockReadGuard};

use super::acquire::locked;
use super::entry::Remover;
use super::requests::{send_limited, wait};
use crate::client::dispatcher::Dispatcher;
use crate::common::error::Result;
use crate::common::key_value::KeyValue;
use crate::common::random;
use crate::recipes::session::Session;
use crate::rt::clock;
use crate::rt::future::{First, first};
use crate::types::kv::KvCall;
use crate::types::kv::response::KvResponse;
use crate::v3::lock_queue::{Access, EntryKey, LockQueue, Mode, Section};
use crate::v3::lock_turns::LockKey;

/// How often a try looks for a holder while another thread of its session is entering or leaving the queue.
const TRY_INTERVAL: Duration = Duration::from_millis(20);

pub type Turn = (Arc<LockKey>, OwnedSemaphorePermit);

/// A writer keeps this until it has an entry. See `LockKey::entering`.
pub type Entering<'a> = Option<RwLockReadGuard<'a, ()>>;

pub async fn take<'a>(
    dispatcher: &Dispatcher,
    session: &Session,
    writers_key: &'a Arc<LockKey>,
    access: Access,
    mode: Mode,
) -> Result<(Turn, Entering<'a>)> {
    let mut entering = None;
    if mode == Mode::Wait {
        let in_order = async {
            match access {
                Access::Exclusive => entering = Some(writers_key.entering.read().await),
                Access::Shared => drop(writers_key.entering.write().await),
            }
        };
        wait(dispatcher, Box::pin(in_order)).await?;
    }
    let turn = match access {
        Access::Exclusive => for_writer(dispatcher, writers_key, mode).await?,
        Access::Shared => for_reader(dispatcher, session, &writers_key.key.queue).await?,
    };
    Ok((turn, entering))
}

async fn for_writer(dispatcher: &Dispatcher, lock_key: &Arc<LockKey>, mode: Mode) -> Result<Turn> {
    let mut turn = lock_key.turn.clone().try_acquire_owned().ok();
    let mut next_turn = pin!(lock_key.turn.clone().acquire_owned());
    loop {
        if let Some(turn) = turn {
            return Ok((lock_key.clone(), turn));
        }
        if mode == Mode::Try && lock_key.is_in_use() {
            let KvResponse { buffer, root, .. } =
                *send_limited(dispatcher, &KvCall::Single(lock_key.key.queue.get_first(Section::Whole)?)).await?;
            if let Some(&entry) = root.entries.first() {
                return Err(locked(Access::Exclusive, Some(KeyValue { buffer, entry }), root.revision));
            }
        }
        let waiting = async {
            if mode == Mode::Wait {
                turn = next_turn.as_mut().await.ok();
            } else if let First::Left(permit) = first(next_turn.as_mut(), pin!(clock::sleep(TRY_INTERVAL))).await {
                turn = permit.ok();
            }
        };
        wait(dispatcher, Box::pin(waiting)).await?;
    }
}

async fn for_reader(dispatcher: &Dispatcher, session: &Session, queue: &LockQueue) -> Result<Turn> {
    if session.is_resumed()
        && let Some(turn) = Box::pin(inherited(dispatcher, session, queue)).await?
    {
        return Ok(turn);
    }
    // Numbers stay small and are used again, and yet a crowd of readers finds free ones in a few steps.
    let (mut random, mut highest) = (random::generator(), 0_u32);
    loop {
        if let Some(turn) =
            if_free(dispatcher, EntryKey::reader(queue.clone(), session.lease(), random.u32(..=highest)))
        {
            return Ok(turn);
        }
        highest = highest.saturating_mul(2).saturating_add(1);
    }
}

/// The oldest entry that a reader of the lease's former process has left, and that this one has not taken over yet.
async fn inherited(dispatcher: &Dispatcher, session: &Session, queue: &LockQueue) -> Result<Option<Turn>> {
    let get = queue.get_readers(session.lease(), session.inherited_until.get().copied().unwrap_or(0))?;
    let KvResponse { buffer, root, .. } = *send_limited(dispatcher, &KvCall::Single(get)).await?;
    _ = session.inherited_until.set(root.revision);
    let keys = root.entries.iter().filter_map(|entry| EntryKey::parse(entry.key.of(&buffer), session.lease()));
    let mut keys = keys.filter(|key| key.queue.name() == queue.name()).enumerate();
    while let Some((position, key)) = keys.next() {
        // Another thread may have taken it over and released it since the read.
        if let Some(turn) = if_free(dispatcher, key).filter(|turn| !session.former_keys().contains(turn.0.key.bytes()))
        {
            if position == 0 {
                remove_after(dispatcher, session, turn.0.clone(), keys.map(|(_, key)| key).collect());
            }
            return Ok(Some(turn));
        }
    }
    Ok(None)
}

/// This process may have fewer readers than the former one, whose other entries would then block the writers for ever.
fn remove_after(dispatcher: &Dispatcher, session: &Session, oldest: Arc<LockKey>, others: Vec<EntryKey>) {
    let hold = session.hold().clone();
    let background = session.client().background_dispatcher(dispatcher.caller.pool.clone());
    let background = background.with_context(Some(hold.kept_context(None)));
    let task = async move {
        if wait(&background, Box::pin(async { drop(oldest.turn.acquire().await) })).await.is_ok() {
            for key in others {
                Remover::new(background.state.locks.lock_key(key), hold.clone()).remove_when_unused(&background);
            }
        }
    };
    super::spawn(dispatcher, Box::pin(task));
}

fn if_free(dispatcher: &Dispatcher, key: EntryKey) -> Option<Turn> {
    let lock_key = dispatcher.state.locks.lock_key(key);
    let turn = lock_key.turn.clone().try_acquire_owned().ok()?;
    Some((lock_key, turn))
}
