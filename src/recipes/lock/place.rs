//! Reads where an entry stands in its queue. A writer's release wakes all readers behind it, so the readers of one client
//! share a transaction for that. A reader never joins one that has been sent, and reads alone if it fails.

use std::sync::Arc;

use tokio::sync::oneshot;

use super::requests::{permit, read_until_answered};
use crate::cluster::call::unless_interrupted;
use crate::cluster::retry::TRY_TIMEOUT;
use crate::common::error::Result;
use crate::common::key_value::{Entry, KeyValue};
use crate::rt::context::within;
use crate::rt::future::join_bounded;
use crate::types::kv::KvCall;
use crate::types::kv::response::KvResponse;
use crate::v3::Api;
use crate::v3::batch::transaction::{self, Bound};
use crate::v3::kv::{KeyCall, KvRequest};
use crate::v3::lock_queue::{Access, EntryKey, LockQueue, MAX_WRITERS_READ, Section, WRITERS};
use crate::v3::lock_turns::PlaceRead;

/// Where an entry stands in its queue.
pub struct Place {
    /// The store's revision at the first read.
    pub seen: i64,
    /// The last few of the older entries that it has to wait for, the newest first.
    pub ahead: Vec<KeyValue>,
}

impl Place {
    pub fn at(seen: i64) -> Place {
        Place { seen, ahead: Vec::new() }
    }

    /// For the reader of this create revision, from `read_together`. Returns None if the writers before a newer reader
    /// have crowded its own out of the response.
    fn among_writers(response: &KvResponse, revision: i64) -> Option<Place> {
        let (mut place, is_older) =
            (Place::at(response.root.revision), |writer: &Entry| writer.create_revision < revision);
        for writers in response.root.parts.get(..WRITERS.len())? {
            if writers.entries.len() >= MAX_WRITERS_READ && !writers.entries.iter().all(is_older) {
                return None;
            }
            writers.entries.iter().copied().filter(is_older).for_each(|writer| place.add(response, writer));
        }
        Some(place)
    }

    pub fn add(&mut self, response: &KvResponse, entry: Entry) {
        let position = self.ahead.partition_point(|known| known.entry.create_revision > entry.create_revision);
        self.ahead.insert(position, KeyValue { buffer: response.buffer.clone(), entry });
        self.ahead.truncate(MAX_WRITERS_READ);
    }
}

/// Looks in `rivals` for the entries before the one of this create revision. Returns None if that entry is gone.
pub async fn read_place(api: &Api, key: &EntryKey, revision: i64, rivals: &[Section]) -> Result<Option<Place>> {
    if key.access == Access::Shared && api.config().batches_reads {
        let (reply, replied) = oneshot::channel();
        if api.state.locks.add_read(PlaceRead { key: key.clone(), revision, reply }) {
            super::spawn(api, Box::pin(read_for_group(api.with_context(None), key.queue.clone())));
        }
        let replied = Box::pin(unless_interrupted(api.caller.context.as_ref(), &api.cluster().closed, replied)).await?;
        if let Ok((response, own_part)) = replied
            && let Some(place) = Place::among_writers(&response, revision)
        {
            let own = response.root.parts.get(own_part).and_then(|part| part.entries.first());
            return Ok(own.is_some_and(|own| own.create_revision == revision).then_some(place));
        }
    }
    read_alone(api, key, revision, rivals, 0).await
}

/// Like `read_place`, in the store as it is now (0) or was `at` a revision. These are plain gets: older servers refuse
/// every transaction when their store is full, and a cancelled one can crash some.
pub async fn read_alone(
    api: &Api,
    key: &EntryKey,
    revision: i64,
    rivals: &[Section],
    at: i64,
) -> Result<Option<Place>> {
    let mut responses = Box::pin(read_sections(api, &key.queue, revision, rivals, at)).await?;
    // The own entry is read last, so that it has outlasted the rivals that were not found.
    if rivals != [Section::Whole] {
        responses.push(*read_until_answered(api, &KvCall::Single(key.get_key()?)).await?);
    }
    let (mut place, mut exists) = (Place::at(i64::MAX), false);
    for response in responses {
        place.seen = place.seen.min(response.root.revision);
        for &entry in &response.root.entries {
            match entry.key.of(&response.buffer) == key.bytes() {
                true => exists = entry.create_revision == revision,
                false => place.add(&response, entry),
            }
        }
    }
    Ok(exists.then_some(place))
}

/// No older entry can appear any more, so the sections can be read side by side.
async fn read_sections(
    api: &Api,
    queue: &LockQueue,
    revision: i64,
    sections: &[Section],
    at: i64,
) -> Result<Vec<KvResponse>> {
    let mut reads = Vec::new();
    for &section in sections {
        let get = KvCall::Single(queue.get_last(section, revision, at)?);
        reads.push(async move { read_until_answered(api, &get).await.map(|response| *response) });
    }
    join_bounded(reads.into_iter(), WRITERS.len(), Vec::new()).await
}

/// This is a task of its own, so that a reader that gives up does not take the answer from the others.
async fn read_for_group(api: Api, queue: LockQueue) {
    // The other readers that the same event has woken run first.
    tokio::task::yield_now().await;
    let _permit = permit(&api).await;
    let group = api.state.locks.take_reads(&queue);
    if group.len() > 1
        && let Ok(response) = read_together(&api, &queue, &group).await
    {
        for (own_part, read) in (WRITERS.len()..).zip(group) {
            _ = read.reply.send((response.clone(), own_part));
        }
    }
}

/// The response has a part for each section of `WRITERS`, and then one for each reader.
async fn read_together(api: &Api, queue: &LockQueue, group: &[PlaceRead]) -> Result<Arc<KvResponse>> {
    let (namespace, newest) = (&api.config().namespace, group.iter().map(|read| read.revision).fold(0, i64::max));
    let writers = WRITERS.iter().map(|section| queue.get_last(*section, newest, 0));
    let gets = writers
        .chain(group.iter().map(|read| read.key.get_key()))
        .map(|get| Ok(KvRequest::new(&KvCall::Single(get?), namespace)?.message))
        .collect::<Result<Vec<_>>>()?;
    let api = api.with_context(within(None, api.config().request_timeout.or(Some(TRY_TIMEOUT))));
    transaction::send(&api, KeyCall::Get, &gets, namespace, Bound::Bytes(usize::MAX)).await.map(Arc::new)
}
