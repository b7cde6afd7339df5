//! Reads who holds a lock, and waits for that to change.

use super::changes::Changes;
use super::requests::{read_until_answered, send, send_limited, wait};
use crate::client::call::Call;
use crate::client::dispatcher::Dispatcher;
use crate::common::error::Result;
use crate::types::kv::KvCall;
use crate::types::kv::options::non_negative;
use crate::types::kv::range::KeyRange;
use crate::types::kv::response::KvResponse;
use crate::types::kv::watch::WatchSettings;
use crate::v3::lock_queue::LockQueue;

pub fn get(name: &[u8]) -> Result<Call<Box<KvResponse>>> {
    let queue = LockQueue::new(name)?;
    Ok(Call::read(|dispatcher| async move { send(&dispatcher, &KvCall::Single(queue.get_holder()?)).await }).native())
}

pub fn observe(name: &[u8], known_revision: i64) -> Result<Call<Box<KvResponse>>> {
    let (queue, known_revision) = (LockQueue::new(name)?, non_negative("known_revision", known_revision)?);
    Ok(Call::read(move |dispatcher| wait_for_change(dispatcher, queue, known_revision)).unlimited())
}

async fn wait_for_change(dispatcher: Dispatcher, queue: LockQueue, known_revision: i64) -> Result<Box<KvResponse>> {
    let is_known =
        |response: &KvResponse| response.root.entries.first().map_or(0, |holder| holder.mod_revision) == known_revision;
    let get = KvCall::Single(queue.get_holder()?);
    let mut response = send_limited(&dispatcher, &get).await?;
    if is_known(&response) {
        // While there is a holder, waiters that come and go change nothing.
        let range = match response.root.entries.first() {
            Some(holder) => KeyRange::single(holder.key.of(&response.buffer))?,
            None => queue.range()?,
        };
        let mut changes = Changes::new(&dispatcher, range, WatchSettings::default())?;
        while is_known(&response) {
            wait(&dispatcher, Box::pin(async { _ = changes.after(response.root.revision).await })).await?;
            response = read_until_answered(&dispatcher, &get).await?;
        }
    }
    Ok(response)
}
