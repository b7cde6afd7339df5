//! The reads that watchers make beside their stream: the cluster's revision, a state, and the checks that etcd still
//! has the history after a position.

use std::borrow::Cow;
use std::time::Duration;

use tokio::sync::SemaphorePermit;

use super::requests::response_limit;
use crate::cluster::unavailable::timeout_as_outage;
use crate::common::error::{Error, Result};
use crate::common::memory;
use crate::common::simulation::{Branch, reach};
use crate::v3::wire::describe;

use crate::rt::context::within;
use crate::rt::future::{BoxFuture, hedge};
use crate::types::kv::KvCall;
use crate::types::kv::events::{Chunk, EVENTS, Events};
use crate::types::kv::operation::{Action, Operation};
use crate::types::kv::options::{Front, Query, Revisions};
use crate::types::kv::range::{KeyRange, Namespace};
use crate::types::kv::response::KvResponse;
use crate::types::kv::txn::Txn;
use crate::v3::kv::KvRequest;
use crate::v3::probes::MayEraseDeletes;
use crate::v3::refusal_code::RefusalCode;
use crate::v3::scan::Cursor;
use crate::v3::{Api, scan};

/// A watcher has no deadline, so a short request timeout does not apply to its reads.
const MIN_READ_TIMEOUT: Duration = Duration::from_secs(5);

/// What broke the stream may have silenced the connection for reads too. A second read takes a new one.
const RESEND_AFTER: Duration = Duration::from_millis(500);

/// A state is kept whole, so small pages would save no memory, and only cost etcd time.
const STATE_PAGE_KEYS: i64 = 1 << 16;

/// etcd allows 128 operations in a transaction, unless it is configured otherwise.
pub const MAX_COMPARED_REVISIONS: i64 = 128;

/// The most keys that etcd should have to count for one proof.
const MAX_COUNTED_KEYS: i64 = 100_000;

pub async fn permit(api: &Api) -> Option<SemaphorePermit<'_>> {
    api.state.watch_reads.0.acquire().await.ok()
}

fn read_timeout(api: &Api) -> Duration {
    api.config().request_timeout.unwrap_or_default().max(MIN_READ_TIMEOUT)
}

fn with_timeout(api: &Api) -> Api {
    api.with_context(within(None, Some(read_timeout(api))))
}

/// What has become of any deletes in a revision. Older servers erase those of the very revision at which they compact,
/// and a watch from there misses them without an error.
#[derive(Default)]
pub enum Deletes {
    #[default]
    Kept,
    Erased,
    /// Such a server has compacted a later revision, which hides the answer.
    Unknown,
}

/// Reads only watched keys, because the user may have rights on no others.
pub struct History {
    pub api: Api,
    pub range: KeyRange<'static>,
    pub front: Front,
}

impl History {
    pub fn namespace(&self) -> Cow<'_, Namespace> {
        match self.front {
            Front::Keys => Cow::default(),
            Front::Kv => Cow::Borrowed(&self.api.config().namespace),
        }
    }

    pub fn explain_denial(&self, error: Error) -> Error {
        let Ok((key, end)) = self.namespace().in_store(&self.range) else { return error };
        self.api.cluster().explain_denial(error, &|| format!("watch {}", describe::keys(&key, &end)))
    }

    /// Also returns the id of its cluster, or 0 if the server tells none.
    pub async fn read_state(&self) -> Result<(Events, u64)> {
        let get = operation(&self.range.key, &self.range.end, Query::default());
        let new_cursor = || Cursor::new(&get, STATE_PAGE_KEYS, self.api.config().max_body);
        let (_permit, mut cursor) = (permit(&self.api).await, new_cursor()?);
        match self.read_pages(&mut cursor).await {
            // A restore between two pages explains that once.
            Err(_) if cursor.is_incomplete => self.read_pages(&mut new_cursor()?).await,
            result => result,
        }
    }

    async fn read_pages(&self, cursor: &mut Cursor) -> Result<(Events, u64)> {
        let (mut chunks, mut timeout) = (Vec::new(), read_timeout(&self.api));
        while let Some(KvResponse { buffer, root, .. }) =
            Box::pin(scan::next_keys_patiently(&self.api, cursor, &mut timeout)).await.map_err(timeout_as_outage)?
        {
            memory::reserve(&mut chunks, 1, EVENTS)?;
            chunks.push(Chunk { buffer, entries: root.entries, ..Chunk::default() });
        }
        Ok((Events { is_state: true, revision: cursor.revision(), chunks }, cursor.cluster_id))
    }

    /// The cluster's revision, by a linearizable read.
    pub async fn current_revision(&self) -> Result<i64> {
        Ok(self.get(&self.range.key, b"", Query { count_only: true, ..Query::default() }).await?.root.revision)
    }

    /// Reads all watched keys. Returns None if the query's revision has been compacted.
    pub async fn get_range(&self, query: Query) -> Result<Option<Box<KvResponse>>> {
        unless_compacted(self.get(&self.range.key, &self.range.end, query).await)
    }

    /// The same for one of them.
    pub async fn get_key(&self, key: &[u8], query: Query) -> Result<Option<Box<KvResponse>>> {
        unless_compacted(self.get(key, b"", query).await)
    }

    /// Returns true only if no watched key has changed after revision `after` and up to `through`. If the keys at the
    /// end are all older, they were there all the time, and any other key shows in the count of some revision.
    pub async fn is_unchanged(&self, after: i64, through: i64) -> Result<bool> {
        let revisions = through.saturating_sub(after);
        if !(1..=MAX_COMPARED_REVISIONS).contains(&revisions) {
            return Ok(revisions == 0);
        }
        let is_cheap = |count: &i64| count.saturating_mul(revisions) <= MAX_COUNTED_KEYS;
        let count_at = |revision| Query { revision, count_only: true, ..Query::default() };
        let Some(count) = self.get_range(count_at(through)).await?.map(|found| found.root.count).filter(is_cheap)
        else {
            return Ok(false);
        };
        if self.get_range(newer_than(after, through)).await?.is_none_or(|newer| !newer.root.entries.is_empty()) {
            return Ok(false);
        }
        let mut txn = Txn::default();
        (after..through)
            .try_for_each(|revision| txn.add(&operation(&self.range.key, &self.range.end, count_at(revision))))?;
        let request = KvRequest::new(&KvCall::Commit(&txn), &self.namespace())?;
        Ok(unless_compacted(self.send(request).await)?.is_some_and(|found| {
            found.root.parts.iter().filter(|part| part.count == count).count() as i64 == revisions
        }))
    }

    /// Returns true only if a watched key has changed after revision `after` and up to `through`, or if that history has
    /// been compacted. It finds any change of the first revision, but later not a key that has come and gone.
    pub async fn is_due(&self, after: i64, through: i64) -> Result<bool> {
        let is_without_puts = |found: &KvResponse| found.root.entries.is_empty();
        let Some(last) = self.get_range(newer_than(after, through)).await?.filter(|last| is_without_puts(last)) else {
            return Ok(true);
        };
        let Some(first) = self.get_range(newer_than(after, after + 1)).await?.filter(|first| is_without_puts(first))
        else {
            return Ok(true);
        };
        let before = self.get_range(Query { revision: after, count_only: true, ..Query::default() }).await?;
        Ok(before.map_or(first.root.count, |before| before.root.count) != last.root.count)
    }

    /// Finds out whether a watch from `revision` gets the deletes of that revision. With `trusts_puts`, a revision that
    /// put a watched key is taken to have none.
    pub async fn deletes_at(&self, revision: i64, trusts_puts: bool) -> Result<Deletes> {
        let before = Query { revision: revision - 1, count_only: true, ..Query::default() };
        if self.get_key(&self.range.key, before).await?.is_some() {
            return Ok(Deletes::Kept);
        }
        let may_erase = Box::pin(with_timeout(&self.api).run(&MayEraseDeletes)).await.map_err(timeout_as_outage)?;
        if !bool::try_from(may_erase)? {
            return Ok(Deletes::Kept);
        }
        reach(Branch::WatchFindsErasedDeletes);
        let mod_revisions = Revisions { min: revision, max: revision };
        let puts = Query { revision, mod_revisions, limit: 1, keys_only: true, ..Query::default() };
        let end: &[u8] = if trusts_puts { &self.range.end } else { b"" };
        Ok(match unless_compacted(self.get(&self.range.key, end, puts).await)? {
            Some(puts) if trusts_puts && !puts.root.entries.is_empty() => Deletes::Kept,
            Some(_) => Deletes::Erased,
            None => Deletes::Unknown,
        })
    }

    fn get<'a>(&'a self, key: &'a [u8], end: &'a [u8], query: Query) -> BoxFuture<'a, Result<Box<KvResponse>>> {
        let request = KvRequest::new(&KvCall::Single(operation(key, end, query)), &self.namespace());
        Box::pin(async move { self.send(request?).await })
    }

    fn send(&self, mut request: KvRequest) -> BoxFuture<'_, Result<Box<KvResponse>>> {
        // A check reads a value again that the stream has brought.
        request.max_response = Some(response_limit(self.api.config()));
        Box::pin(async move {
            let _permit = permit(&self.api).await;
            let api = with_timeout(&self.api);
            let send = || -> BoxFuture<'_, _> { Box::pin(async { api.run(&request).await?.try_into() }) };
            hedge(send(), RESEND_AFTER, async { send().await }).await.map_err(timeout_as_outage)
        })
    }
}

/// Asks for one of the keys at `revision` that were put after `newest`. etcd counts the keys before it filters them.
pub fn newer_than(newest: i64, revision: i64) -> Query {
    let mod_revisions = Revisions { min: newest.saturating_add(1), max: 0 };
    Query { revision, mod_revisions, limit: 1, keys_only: true, ..Query::default() }
}

fn operation<'a>(key: &'a [u8], end: &'a [u8], query: Query) -> Operation<'a> {
    Operation { action: Action::Get(query), range: KeyRange { key: key.into(), end: end.into() }, value: b"" }
}

fn unless_compacted(result: Result<Box<KvResponse>>) -> Result<Option<Box<KvResponse>>> {
    match result {
        Err(error) if RefusalCode::Compacted.is_in(&error) => Ok(None),
        result => result.map(Some),
    }
}
