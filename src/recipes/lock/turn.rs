//! Finds the key under which an acquisition enters the queue, and takes that key's turn. The writers of a session share one
//! key, and wait for it. A reader takes any of the session's keys for readers that is free.

use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;

use tokio::sync::{AcquireError, OwnedSemaphorePermit, RwLockReadGuard};

use super::acquire::locked;
use super::entry::Stored;
use super::inherited;
use super::requests::{send_limited, wait};
use crate::common::error::{Error, Result};
use crate::common::key_value::KeyValue;
use crate::common::random;
use crate::common::status::Status;
use crate::recipes::session::Session;
use crate::rt::clock;
use crate::rt::future::{First, first};
use crate::types::kv::KvCall;
use crate::types::kv::response::KvResponse;
use crate::v3::Api;
use crate::v3::lock_queue::{Access, EntryKey, Mode, Section};
use crate::v3::lock_turns::LockKey;

/// How often a try looks for a holder while another thread of its session is entering or leaving the queue.
const TRY_INTERVAL: Duration = Duration::from_millis(20);

pub struct Turn {
    pub lock_key: Arc<LockKey>,
    pub permit: OwnedSemaphorePermit,
    pub stored: Stored,
}

impl Turn {
    pub fn if_free(api: &Api, key: EntryKey, stored: Stored) -> Option<Turn> {
        let lock_key = api.state.locks.lock_key(key);
        let permit = lock_key.turn.clone().try_acquire_owned().ok()?;
        Some(Turn { lock_key, permit, stored })
    }
}

/// A writer keeps this until it has an entry. See `LockKey::entering`.
pub type Entering<'a> = Option<RwLockReadGuard<'a, ()>>;

pub async fn take<'a>(
    api: &Api,
    session: &Session,
    writers_key: &'a Arc<LockKey>,
    access: Access,
    mode: Mode,
) -> Result<(Turn, Entering<'a>)> {
    // Such an entry has its place already, and writers may be waiting for it.
    if session.is_resumed()
        && let Some(turn) = Box::pin(inherited::take(api, session, writers_key, access)).await?
    {
        return Ok((turn, None));
    }
    let behind_writers = BehindWriters { api, writers_key, access, mode };
    if access == Access::Shared {
        drop(behind_writers.wait(writers_key.entering.write()).await?);
        return Ok((for_reader(api, session, writers_key), None));
    }
    let entering = match mode {
        Mode::Wait => Some(behind_writers.wait(writers_key.entering.read()).await?),
        Mode::Try => None,
    };
    let permit = behind_writers.wait(writers_key.turn.clone().acquire_owned()).await?;
    let permit = permit.map_err(closed_turn)?;
    Ok((Turn { lock_key: writers_key.clone(), permit, stored: Stored::No }, entering))
}

pub fn closed_turn(_: AcquireError) -> Error {
    Error::new(Status::Internal, "the turn of a lock's key is closed")
}

/// Numbers stay small and are used again, and yet a crowd of readers finds free ones in a few steps.
fn for_reader(api: &Api, session: &Session, writers_key: &LockKey) -> Turn {
    let (mut random, mut highest) = (random::generator(), 0_u32);
    loop {
        let key = EntryKey::reader(writers_key.key.queue.clone(), session.lease(), random.u32(..=highest));
        if let Some(turn) = Turn::if_free(api, key, Stored::No) {
            return turn;
        }
        highest = highest.saturating_mul(2).saturating_add(1);
    }
}

/// A call that has to let the earlier writers of its session go first.
struct BehindWriters<'a> {
    api: &'a Api,
    writers_key: &'a LockKey,
    access: Access,
    mode: Mode,
}

impl BehindWriters<'_> {
    /// A try waits only while those are entering or leaving the queue, and fails as soon as it finds a rival there.
    async fn wait<T: Send>(&self, turn: impl Future<Output = T> + Send) -> Result<T> {
        let mut turn = pin!(turn);
        if let First::Left(taken) = first(turn.as_mut(), pin!(async {})).await {
            return Ok(taken);
        }
        loop {
            if self.mode == Mode::Try && self.writers_key.is_in_use() {
                self.fail_if_locked().await?;
            }
            let mut taken = None;
            let waiting = async {
                if self.mode == Mode::Wait {
                    taken = Some(turn.as_mut().await);
                } else if let First::Left(turn) = first(turn.as_mut(), pin!(clock::sleep(TRY_INTERVAL))).await {
                    taken = Some(turn);
                }
            };
            wait(self.api, Box::pin(waiting)).await?;
            if let Some(taken) = taken {
                return Ok(taken);
            }
        }
    }

    async fn fail_if_locked(&self) -> Result<()> {
        let section = if self.access == Access::Shared { Section::BeforeReaders } else { Section::Whole };
        let get = KvCall::Single(self.writers_key.key.queue.get_first(section)?);
        let KvResponse { buffer, root, .. } = *send_limited(self.api, &get).await?;
        let rival = root.entries.first().map(|&entry| KeyValue { buffer, entry });
        rival.map_or(Ok(()), |rival| Err(locked(self.access, Some(rival), root.revision)))
    }
}
