//! What a mirror's task and its readers share. A get is answered as etcd does it: count the range, filter, sort, and
//! then apply the limit.

use std::cmp::Ordering;
use std::ops::Range;
use std::pin::pin;

use super::demand::Demand;
use super::follow;
use super::snapshot::{Snapshot, Snapshots, View};
use super::tree::{Record, Tree};
use crate::cluster::state_log::StateLog;
use crate::common::error::{Error, Quoted, Result};
use crate::common::key_value::{Entry, KeyValue, Span};
use crate::common::memory;
use crate::common::status::Status;
use crate::rt::future::first;
use crate::types::kv::operation::Operation;
use crate::types::kv::options::{GetOptions, Query, Revisions, Sort, SortField};
use crate::types::kv::range::{KeyRange, RangeEnd, UNBOUNDED};
use crate::types::kv::response::{KvResponse, Part, PartKind};
use crate::v3::Api;

/// The result of a get from a mirror.
pub enum LocalResponse {
    /// The common case, which needs no tables.
    Key {
        revision: i64,
        found: Option<KeyValue>,
    },
    Range(KvResponse),
    /// All keys in their order. The response shares them with the mirror, because a copy would take most of the time.
    Whole {
        revision: i64,
        tree: Tree,
    },
}

pub struct Replica {
    prefix: Vec<u8>,
    /// The end of the prefix's range.
    end: Vec<u8>,
    pub snapshots: Snapshots,
    pub demand: Demand,
    pub state_log: StateLog,
}

impl Replica {
    pub fn new(prefix: &[u8]) -> Result<Replica> {
        Ok(Replica {
            prefix: memory::copy_bytes(prefix, "a key")?,
            end: KeyRange::new(prefix, RangeEnd::Prefix)?.end.into_owned(),
            snapshots: Snapshots::default(),
            demand: Demand::default(),
            state_log: StateLog::default(),
        })
    }

    pub fn name(&self) -> Quoted<'_> {
        Quoted(&self.prefix)
    }

    pub fn range(&self) -> KeyRange<'_> {
        let key = if self.prefix.is_empty() { UNBOUNDED } else { &self.prefix };
        KeyRange { key: key.into(), end: self.end.as_slice().into() }
    }

    /// Keeps the copy current. Runs on the background thread, until it is dropped or the client is closed.
    pub async fn run(&self, api: &Api) {
        first(pin!(follow::run(self, api)), pin!(follow::confirm_on_demand(self, api))).await;
    }

    pub fn get(&self, key: &[u8], options: Option<&GetOptions>) -> Result<LocalResponse> {
        let range = match options {
            None => KeyRange::single(key)?,
            Some(options) if options.query.revision != 0 => {
                let why = "«_set_revision» needs the history, which a mirror does not keep; use «etcd_kv_get»";
                return Err(Error::invalid_argument("options", why));
            }
            Some(_) => Operation::get(key, options)?.range,
        };
        self.check_covers(key, &range)?;
        self.snapshots.read(|View { snapshot, buffers, .. }| {
            let (tree, revision) = (tree_of(snapshot)?, snapshot.revision);
            if let Some(GetOptions { query, .. }) = options
                && (!range.is_single() || query.keys_only || query.count_only || has_filters(query))
            {
                return run_query(tree, revision, &range, query);
            }
            let found = tree.get(key).map(|record| KeyValue { buffer: buffers.of(record), entry: record.entry() });
            Ok(LocalResponse::Key { revision, found })
        })
    }

    pub fn read_value<T>(&self, key: &[u8], read: impl FnOnce(&[u8]) -> T) -> Result<Option<T>> {
        self.check_covers(key, &KeyRange::single(key)?)?;
        self.snapshots.read(|view| Ok(tree_of(&view.snapshot)?.get(key).map(|record| read(record.value()))))
    }

    fn check_covers(&self, key: &[u8], range: &KeyRange<'_>) -> Result<()> {
        if !self.covers(key, range) {
            let why = "the key or its range is not completely below the prefix of the mirror; pass the whole key, \
                       including the prefix, or use «etcd_kv_get»";
            return Err(Error::invalid_argument("key", why));
        }
        Ok(())
    }

    /// `key` is the start of `range` before `_set_after_key` moved it, perhaps into the prefix or past its end.
    fn covers(&self, key: &[u8], range: &KeyRange<'_>) -> bool {
        (key.starts_with(&self.prefix) || range.key.starts_with(&self.prefix))
            && (range.is_single() || self.end == UNBOUNDED || (range.end != UNBOUNDED && *range.end <= *self.end))
    }
}

fn tree_of(snapshot: &Snapshot) -> Result<&Tree> {
    if snapshot.revision == 0 {
        return Err(Error::new(Status::NotReady, "the mirror has no state yet; call «etcd_mirror_wait» first"));
    }
    Ok(&snapshot.tree)
}

const WHAT: &str = "an answer";

fn run_query(tree: &Tree, revision: i64, range: &KeyRange<'_>, query: &Query) -> Result<LocalResponse> {
    let ranks = ranks(tree, range);
    let is_plain = matches!(query, Query { limit: 0, sort: None, keys_only: false, count_only: false, .. });
    if is_plain && !has_filters(query) && ranks.len() == tree.len() {
        return Ok(LocalResponse::Whole { revision, tree: tree.clone() });
    }
    let count = ranks.len() as i64;
    let (records, more) = if query.count_only { (Vec::new(), false) } else { select(tree, ranks, query)? };
    let (buffer, entries) = copy(&records, query.keys_only)?;
    let root = Part { revision, count, more, entries, ..Part::empty(PartKind::Get) };
    Ok(LocalResponse::Range(KvResponse { buffer: buffer.into(), root, responder: Default::default() }))
}

fn has_filters(query: &Query) -> bool {
    [query.mod_revisions, query.create_revisions] != [Revisions::default(); 2]
}

fn ranks(tree: &Tree, range: &KeyRange<'_>) -> Range<usize> {
    let start = tree.rank(&range.key);
    match &*range.end {
        [] => start..start + usize::from(tree.get(&range.key).is_some()),
        UNBOUNDED => start..tree.len(),
        end => start..tree.rank(end).max(start),
    }
}

/// Returns the records of the response, and whether the limit left out any.
fn select<'a>(tree: &'a Tree, mut ranks: Range<usize>, query: &Query) -> Result<(Vec<&'a Record>, bool)> {
    let limit = usize::try_from(query.limit).ok().filter(|limit| *limit > 0).unwrap_or(usize::MAX);
    let sort = query.sort.unwrap_or(Sort { field: SortField::Key, descending: false });
    if sort.field == SortField::Key && !has_filters(query) && ranks.len() > limit {
        // One record beyond the limit shows that there are more.
        ranks = if sort.descending { ranks.end - limit - 1..ranks.end } else { ranks.start..ranks.start + limit + 1 };
    }
    let mut selected = memory::vec_with_capacity(ranks.len(), WHAT)?;
    tree.visit(ranks, &mut |records| selected.extend(records.iter().filter(|record| passes(record, query))));
    let (more, mut order) = (selected.len() > limit, |left: &&Record, right: &&Record| compare(left, right, sort));
    if more && query.sort.is_some() {
        // Only the records within the limit need an order.
        selected.select_nth_unstable_by(limit, &mut order);
    }
    selected.truncate(limit);
    if query.sort.is_some() {
        selected.sort_unstable_by(order);
    }
    Ok((selected, more))
}

fn passes(record: &Record, query: &Query) -> bool {
    let is_within = |revision, Revisions { min, max }| (min == 0 || revision >= min) && (max == 0 || revision <= max);
    let entry = record.entry();
    is_within(entry.mod_revision, query.mod_revisions) && is_within(entry.create_revision, query.create_revisions)
}

/// Ties ascend by key, as etcd leaves them in short lists.
fn compare(left: &Record, right: &Record, sort: Sort) -> Ordering {
    let (first, second) = if sort.descending { (right, left) } else { (left, right) };
    let order = match sort.field {
        SortField::Key => first.key().cmp(second.key()),
        SortField::Value => first.value().cmp(second.value()),
        SortField::Version => first.entry().version.cmp(&second.entry().version),
        SortField::CreateRevision => first.entry().create_revision.cmp(&second.entry().create_revision),
        SortField::ModRevision => first.entry().mod_revision.cmp(&second.entry().mod_revision),
    };
    order.then_with(|| left.key().cmp(right.key()))
}

fn copy<'a>(records: &[&'a Record], keys_only: bool) -> Result<(Vec<u8>, Vec<Entry>)> {
    let value = |record: &'a Record| if keys_only { b"".as_slice() } else { record.value() };
    let size: usize = records.iter().map(|record| record.key().len() + value(record).len() + 2).sum();
    if u32::try_from(size).is_err() {
        let text =
            "the response would have 4 GiB or more; read the range in parts, with «_set_limit» and «_set_after_key»";
        return Err(Error::new(Status::TooLarge, text));
    }
    let mut buffer = memory::vec_with_capacity(size, WHAT)?;
    let mut entries = memory::vec_with_capacity(records.len(), WHAT)?;
    let mut append = |bytes: &[u8]| {
        let span = Span { start: buffer.len() as u32, len: bytes.len() as u32 };
        buffer.extend_from_slice(bytes);
        buffer.push(0);
        span
    };
    for record in records {
        entries.push(Entry { key: append(record.key()), value: append(value(record)), ..record.entry() });
    }
    Ok((buffer, entries))
}
