//! The reads of a native watcher: its state, and the checks that etcd still has the history after its position.

use std::pin::pin;
use std::time::Duration;

use super::reads::{permit, read_timeout, with_timeout};
use crate::cluster::unavailable::timeout_as_outage;
use crate::common::error::{Error, Result};
use crate::common::memory;
use crate::common::simulation::{Branch, reach};
use crate::rt::clock;
use crate::rt::future::{BoxFuture, First, first};
use crate::types::kv::KvCall;
use crate::types::kv::events::{Chunk, EVENTS, Event, Events};
use crate::types::kv::operation::{Action, Operation};
use crate::types::kv::options::{Query, Revisions};
use crate::types::kv::range::KeyRange;
use crate::types::kv::response::KvResponse;
use crate::types::version::ServerVersion;
use crate::v3::kv::KvRequest;
use crate::v3::refusal_code::RefusalCode;
use crate::v3::scan::Cursor;
use crate::v3::{Api, kv, maintenance, scan};

/// What broke the stream may have silenced the connection for reads too. A second read takes a new one.
const RESEND_AFTER: Duration = Duration::from_millis(500);

/// A state is kept whole, so small pages would save no memory, and only cost etcd time.
const STATE_PAGE_KEYS: i64 = 1 << 16;

/// A put that a watcher has delivered. A cluster that lacks it has another history, whatever its id and revision.
pub struct KnownPut {
    key: Vec<u8>,
    value_start: Vec<u8>,
    mod_revision: i64,
    /// A revision at which the key had this value.
    seen_at: i64,
}

impl KnownPut {
    /// The newest put of a batch.
    pub fn of(events: &Events) -> Option<KnownPut> {
        const COMPARED_LEN: usize = 64;
        let put: Event<'_> = events.iter().filter(|put| !put.is_delete).max_by_key(|put| put.entry.mod_revision)?;
        let (value, mod_revision) = (put.value(), put.entry.mod_revision);
        Some(KnownPut {
            key: memory::copy_bytes(put.key(), "a key").ok()?,
            value_start: value.get(..COMPARED_LEN).unwrap_or(value).to_vec(),
            mod_revision,
            seen_at: if events.is_state { events.revision } else { mod_revision },
        })
    }
}

/// Reads only watched keys, because the user may have rights on no others.
pub struct History {
    pub api: Api,
    pub range: KeyRange<'static>,
}

impl History {
    pub async fn read_state(&self) -> Result<Events> {
        let get = operation(&self.range.key, &self.range.end, Query::default());
        let (mut cursor, mut chunks) = (Cursor::new(&get, STATE_PAGE_KEYS, self.api.config().max_body)?, Vec::new());
        let _permit = permit(&self.api).await;
        let mut timeout = read_timeout(&self.api);
        while let Some(KvResponse { buffer, root }) =
            Box::pin(scan::next_page_patiently(&self.api, &mut cursor, &mut timeout))
                .await
                .map_err(timeout_as_outage)?
        {
            memory::reserve(&mut chunks, 1, EVENTS)?;
            chunks.push(Chunk { buffer, entries: root.entries, ..Chunk::default() });
        }
        Ok(Events { is_state: true, revision: cursor.revision(), chunks })
    }

    /// The cluster's revision, by a linearizable read.
    pub async fn current_revision(&self) -> Result<i64> {
        Ok(self.get(&self.range.key, b"", Query { count_only: true, ..Query::default() }).await?.root.revision)
    }

    /// Returns false if the history is too short to tell.
    pub async fn lacks(&self, put: &KnownPut) -> Result<bool> {
        let found = self.get(&put.key, b"", Query { revision: put.seen_at, ..Query::default() }).await;
        let Some(found) = unless_compacted(found)?.filter(|found| found.root.revision >= put.seen_at) else {
            return Ok(false);
        };
        Ok(!found.root.entries.iter().any(|entry| {
            entry.mod_revision == put.mod_revision && entry.value.of(&found.buffer).starts_with(&put.value_start)
        }))
    }

    /// Whether a watch from `revision` may miss deletes without an error. Older servers erase the deletes of the very
    /// revision at which they compact. With `trusts_puts`, a revision that put a watched key is taken to have no deletes.
    pub async fn may_have_erased_deletes(&self, revision: i64, trusts_puts: bool) -> Result<bool> {
        let before = Query { revision: revision - 1, count_only: true, ..Query::default() };
        if unless_compacted(self.get(&self.range.key, b"", before).await)?.is_some() {
            return Ok(false);
        }
        let version = Box::pin(with_timeout(&self.api).run(&maintenance::Version)).await.map_err(timeout_as_outage)?;
        if !erases_deletes(&ServerVersion::try_from(version)?.server) {
            return Ok(false);
        }
        reach(Branch::WatchFindsErasedDeletes);
        let mod_revisions = Revisions { min: revision, max: revision };
        let puts = Query { revision, mod_revisions, limit: 1, keys_only: true, ..Query::default() };
        let end: &[u8] = if trusts_puts { &self.range.end } else { b"" };
        // The watch itself reports a later compaction.
        let puts = unless_compacted(self.get(&self.range.key, end, puts).await)?;
        Ok(puts.is_some_and(|puts| !trusts_puts || puts.root.entries.is_empty()))
    }

    fn get<'a>(&'a self, key: &'a [u8], end: &'a [u8], query: Query) -> BoxFuture<'a, Result<Box<KvResponse>>> {
        Box::pin(async move {
            let _permit = permit(&self.api).await;
            let request = KvRequest::new(&KvCall::Single(operation(key, end, query)), &self.api.config().namespace)?;
            let api = with_timeout(&self.api);
            let send = || -> BoxFuture<'_, _> { Box::pin(kv::run(&api, &request)) };
            let resend = async {
                clock::sleep(RESEND_AFTER).await;
                send().await
            };
            let (First::Left(result) | First::Right(result)) = first(pin!(send()), pin!(resend)).await;
            result.map_err(timeout_as_outage)
        })
    }
}

fn operation<'a>(key: &'a [u8], end: &'a [u8], query: Query) -> Operation<'a> {
    Operation { action: Action::Get(query), range: KeyRange { key: key.into(), end: end.into() }, value: b"" }
}

pub fn has_code(error: &Error, code: RefusalCode) -> bool {
    error.server().is_some_and(|server| server.code == code.number())
}

fn unless_compacted(result: Result<Box<KvResponse>>) -> Result<Option<Box<KvResponse>>> {
    match result {
        Err(error) if has_code(&error, RefusalCode::Compacted) => Ok(None),
        result => result.map(Some),
    }
}

/// etcd's issues 18089 and 19179.
fn erases_deletes(version: &str) -> bool {
    let mut numbers = version.split('.').map(|number| number.parse::<u32>().ok());
    matches!(
        [(); 3].map(|()| numbers.next().flatten()),
        [Some(3), Some(..=4), Some(..36)] | [Some(3), Some(5), Some(..18)]
    )
}
