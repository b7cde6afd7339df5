//! A local copy of the keys below a prefix. One task keeps it current, and any number of threads read it.
//!
//! Main types: `Replica` (what the task and the readers share), `Snapshot` (its state at one moment) and `Tree`.
//!
//! Start reading at `Replica::get` and `snapshot.rs`. `follow.rs` applies the events of the watch, and `confirm.rs`
//! proves that nothing has changed when a caller cannot wait for the watch to say so.

mod confirm;
mod follow;
mod query;
mod record;
pub mod snapshot;
mod tree;

use std::pin::pin;

use self::confirm::Demand;
use self::snapshot::{Snapshots, View};
use super::Api;
use crate::common::error::{Error, Result};
use crate::common::key_value::KeyValue;
use crate::common::memory;
use crate::common::status::Status;
use crate::rt::future::first;
use crate::types::kv::operation::Operation;
use crate::types::kv::options::GetOptions;
use crate::types::kv::range::{KeyRange, RangeEnd, UNBOUNDED};
use crate::types::kv::response::LocalResponse;

pub struct Replica {
    prefix: Vec<u8>,
    /// The end of the prefix's range.
    end: Vec<u8>,
    pub snapshots: Snapshots,
    pub demand: Demand,
}

impl Replica {
    pub fn new(prefix: &[u8]) -> Result<Replica> {
        Ok(Replica {
            prefix: memory::copy_bytes(prefix, "a key")?,
            end: KeyRange::new(prefix, RangeEnd::Prefix)?.end.into_owned(),
            snapshots: Snapshots::default(),
            demand: Demand::default(),
        })
    }

    fn range(&self) -> KeyRange<'_> {
        let key = if self.prefix.is_empty() { UNBOUNDED } else { &self.prefix };
        KeyRange { key: key.into(), end: self.end.as_slice().into() }
    }

    /// Keeps the copy current. Runs on the background thread, until it is dropped or the client is closed.
    pub async fn run(&self, api: &Api) {
        first(pin!(follow::run(self, api)), pin!(confirm::run(self, api))).await;
    }

    pub fn get(&self, key: &[u8], options: Option<&GetOptions>) -> Result<LocalResponse> {
        let range = match options {
            None => KeyRange::single(key)?,
            Some(options) if options.query.revision != 0 => {
                let why = "_set_revision needs the history, which a mirror does not keep; use etcd_kv_get";
                return Err(Error::invalid_argument("options", why));
            }
            Some(_) => Operation::get(key, options)?.range,
        };
        if !self.covers(key, &range) {
            let why = "the key or its range is not completely below the prefix of the mirror; pass the whole key, \
                       including the prefix, or use etcd_kv_get";
            return Err(Error::invalid_argument("key", why));
        }
        self.snapshots.read(|View { snapshot, buffers, .. }| {
            let (tree, revision) = (&snapshot.tree, snapshot.revision);
            if revision == 0 {
                return Err(Error::new(Status::NotReady, "the mirror has no state yet; call etcd_mirror_wait first"));
            }
            if let Some(GetOptions { query, .. }) = options
                && (!range.is_single() || query.keys_only || query.count_only || query::has_filters(query))
            {
                return query::run(tree, revision, &range, query).map(LocalResponse::Range);
            }
            let found = tree.get(key).map(|record| KeyValue { buffer: buffers.of(record), entry: record.entry() });
            Ok(LocalResponse::Key { revision, found })
        })
    }

    /// `key` is the start of `range` before `_set_after_key` moved it, perhaps into the prefix or past its end.
    fn covers(&self, key: &[u8], range: &KeyRange<'_>) -> bool {
        (key.starts_with(&self.prefix) || range.key.starts_with(&self.prefix))
            && (range.is_single() || self.end == UNBOUNDED || (range.end != UNBOUNDED && *range.end <= *self.end))
    }
}
