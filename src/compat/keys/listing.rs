//! Lists a directory. Its first keys come with the lookup, and a scan at the same revision brings the rest.
//!
//! v3 has no directories, so a listing that is not recursive also receives deeper keys. When a page ends inside a
//! subdirectory, the next one skips the remainder of it.

use std::sync::atomic::Ordering;
use std::time::Instant;

use bytes::Bytes;

use super::call::finish;
use super::format::{self, node_key};
use super::lifetimes::Lifetimes;
use super::nodes::{Nodes, Tree, stored};
use super::tree_key::TreeKey;
use super::{KeysProcedure, explain_deadline};
use crate::common::error::{Error, Result};
use crate::common::memory;
use crate::common::mutex::Mutex;
use crate::common::status::Status;
use crate::rt::clock;
use crate::rt::context::Context;
use crate::types::kv::options::Query;
use crate::types::kv::range::KeyRange;
use crate::types::response::Builder;
use crate::types::value::Value;
use crate::v3::endpoint_attempt::EndpointAttempt;
use crate::v3::procedure::{Procedure, ProcedureFuture};
use crate::v3::scan::Cursor;
use crate::v3::sizer::{Sizer, Transfer};
use crate::v3::wire::messages::{KeyValue, RangeRequest, ResponseHeader};
use crate::v3::{Api, scan};

/// How often a listing is tried if a later page is refused, as it is when its revision has been compacted.
const MAX_TRIES: u32 = 5;

/// How often a get is repeated because a key has lost its lease meanwhile. Busy neighbours could cause that for ever.
const MAX_REREADS: u32 = 2;

/// What the attempts of a get share with the rest of its listing.
pub struct Paging {
    pub sizer: Sizer,
    /// Of the first page.
    pub transfer: Transfer,
    /// Set by an attempt that has returned nothing, because its page was not the last.
    pub unfinished: Mutex<Option<Box<Unfinished>>>,
}

pub struct Unfinished {
    pub header: ResponseHeader,
    pub listing: Listing,
    pub first_page: Vec<KeyValue>,
    /// The server's count of all keys below the directory.
    pub count: u64,
    pub serializable: bool,
}

impl Paging {
    pub fn new(sizer: Sizer) -> Paging {
        Paging { sizer, transfer: Transfer::default(), unfinished: Mutex::default() }
    }
}

/// Runs a get, with all pages if it finds a directory.
pub(super) async fn run(api: &Api, procedure: &mut KeysProcedure<'_>) -> Result<Value> {
    let started = clock::now();
    let value = match read_pages(api, procedure, started).await {
        Err(error) if procedure.notes.awaits_ttls.load(Ordering::Relaxed) => {
            let cause =
                "the keys were read, but the leader has not told all their TTLs; repeat the get, or allow more time";
            return Err(explain_deadline(error, cause));
        }
        result => result?,
    };
    if procedure.notes.has_outdated_key.load(Ordering::Relaxed) {
        return Box::pin(read_again(&with_one_deadline(api, started), procedure, value)).await;
    }
    Ok(value)
}

/// Nobody can tell the TTL of a value whose lease is gone. But its key has changed, and the new state serves as well. All
/// keys are read again, because a listing shows one revision. What stays unknown in the end is marked as a guess.
async fn read_again(api: &Api, procedure: &mut KeysProcedure<'_>, mut value: Value) -> Result<Value> {
    procedure.batched = None;
    for _ in 0..MAX_REREADS {
        if !procedure.notes.has_outdated_key.swap(false, Ordering::Relaxed) {
            break;
        }
        procedure.paging.transfer = Transfer::default();
        match read_pages(api, procedure, clock::now()).await {
            Ok(newer) => value = newer,
            Err(error) if error.is_key_not_found() => return Err(error),
            Err(_) => break,
        }
    }
    Ok(value)
}

fn with_one_deadline(api: &Api, started: Instant) -> Api {
    let context = api.caller.context.clone().unwrap_or_else(|| Context::since(started, api.caller.deadline(started)));
    api.with_context(Some(context))
}

async fn read_pages(api: &Api, procedure: &mut KeysProcedure<'_>, started: Instant) -> Result<Value> {
    match api.run(procedure).await {
        result @ (Ok(Value::Nothing) | Err(_)) if procedure.paging.transfer.keys() > 0 => {
            Box::pin(go_on(api, procedure, result, started)).await
        }
        result => result,
    }
}

async fn go_on(
    api: &Api,
    procedure: &mut KeysProcedure<'_>,
    mut result: Result<Value>,
    started: Instant,
) -> Result<Value> {
    let api = &with_one_deadline(api, started);
    let mut tries = 1;
    loop {
        let Paging { sizer, transfer, unfinished } = &mut procedure.paging;
        let unfinished = unfinished.lock().take();
        match (result, unfinished) {
            (Err(error), _) if sizer.on_failed_read(&error, transfer, clock::since(started)) => {}
            (Ok(Value::Nothing), Some(unfinished)) => match read_rest(api, procedure, *unfinished).await {
                // The lookup of the next try says why, with the codes of v2.
                Err(error) if error.server().is_some() && tries < MAX_TRIES => tries += 1,
                Err(error) if error.server().is_some() => return Err(error.with_api_code(0)),
                // A restore between two pages explains missing keys once.
                Err(error) if error.status() == Status::InvalidResponse && tries == 1 => tries += 1,
                result => return result,
            },
            (result, _) => return result,
        }
        procedure.paging.transfer = Transfer::default();
        result = api.run(procedure).await;
    }
}

async fn read_rest(api: &Api, procedure: &KeysProcedure<'_>, unfinished: Unfinished) -> Result<Value> {
    let Unfinished { header, mut listing, first_page: mut page, count, serializable } = unfinished;
    let mut range = KeyRange { key: listing.directory.to_vec().into(), end: listing.end.to_vec().into() };
    page.last().map_or(Ok(()), |last| range.start_after(&last.key))?;
    let query = Query { revision: header.revision, serializable, ..Query::default() };
    let mut cursor = Cursor::with_sizer(range, query, procedure.paging.sizer);
    cursor.cluster_id = header.cluster_id;
    cursor.expected = Some(count.saturating_sub(page.len() as u64));
    cursor.sizer.record(page.len() as u64, page.iter().map(size_of).sum());
    loop {
        let next = page.last().and_then(|last| listing.end_of_subdirectory(&last.key));
        let keys = page.len() as u64;
        let kept_before = listing.kept.len();
        listing.add(page, api.config().max_body)?;
        if let Some(next) = next {
            cursor.skip_to(next);
            cursor.sizer.record_skip((listing.kept.len() - kept_before) as u64, keys, count);
        }
        let Some(response) = scan::next_keys_of_listing(api, &mut cursor).await? else { break };
        page = memory::collect(response.root.entries.iter().map(|entry| stored(entry, &response.buffer)), NODES)?;
    }
    let tree = listing.finish(&procedure.root);
    if procedure.operation.wants_ttls() && tree.keys().any(|key| format::own_lease(&key.key, key.lease) != 0) {
        return api.run(&WithLifetimes { procedure, header, tree }).await;
    }
    let nodes = Nodes { root: &procedure.root, lifetimes: &Lifetimes::default() };
    build(api, &procedure.tree_key, nodes, &header, &tree)
}

/// Asks for the TTLs of a listing that took several pages.
struct WithLifetimes<'a> {
    procedure: &'a KeysProcedure<'a>,
    header: ResponseHeader,
    tree: Tree,
}

impl Procedure for WithLifetimes<'_> {
    fn has_v2_codes(&self) -> bool {
        true
    }

    fn run<'a>(&'a self, attempt: EndpointAttempt<'a>) -> ProcedureFuture<'a> {
        Box::pin(async move {
            let call = self.procedure.at(attempt);
            let lifetimes = &Lifetimes::fetch(call, &self.header, self.tree.keys()).await?;
            Ok(build(attempt.api, call.tree_key, Nodes { root: call.root, lifetimes }, &self.header, &self.tree)?)
        })
    }
}

pub fn build(api: &Api, tree_key: &TreeKey, nodes: Nodes<'_>, header: &ResponseHeader, tree: &Tree) -> Result<Value> {
    let mut builder = Builder::with_text_limit(tree.text_length(), api.config().max_body)?;
    let node = tree.add(&mut builder, nodes, tree_key)?;
    builder.set_node(node);
    finish(tree_key, builder, "get", header)
}

const NODES: &str = "the nodes of an answer";

fn size_of(kv: &KeyValue) -> usize {
    kv.key.len().saturating_add(kv.value.len())
}

/// The keys that a listing shows.
pub struct Listing {
    /// The directory's prefix, such as `/a/`.
    directory: Bytes,
    end: Bytes,
    is_recursive: bool,
    /// The directory's own marker, or the first key in it.
    itself: Option<KeyValue>,
    /// Files and directory markers. Missing markers are synthesized.
    kept: Vec<KeyValue>,
    /// Of their keys and values.
    bytes: usize,
}

impl Listing {
    pub fn new(tree_key: &TreeKey, is_recursive: bool) -> Listing {
        let (directory, end) = (tree_key.directory(), tree_key.end());
        Listing { directory, end, is_recursive, itself: None, kept: Vec::new(), bytes: 0 }
    }

    pub fn first_page(&self, keys: u64) -> RangeRequest {
        let limit = i64::try_from(keys).unwrap_or(i64::MAX);
        RangeRequest { key: self.directory.clone(), range_end: self.end.clone(), limit, ..Default::default() }
    }

    /// Fails if the listing has grown beyond `max_bytes`, as one response of v2 would.
    pub fn add(&mut self, page: Vec<KeyValue>, max_bytes: usize) -> Result<()> {
        memory::reserve(&mut self.kept, page.len(), NODES)?;
        page.into_iter().for_each(|kv| self.add_key(kv));
        if self.bytes > max_bytes {
            return Err(Error::new(
                Status::TooLarge,
                format!("the listing is {}", memory::over_limit_message(max_bytes)),
            ));
        }
        Ok(())
    }

    fn add_key(&mut self, kv: KeyValue) {
        let below = kv.key.get(self.directory.len()..).unwrap_or_default();
        let is_itself = below.is_empty();
        let is_hidden = below.split(|byte| *byte == b'/').any(|name| name.starts_with(b"_"));
        let child_ends = below.iter().position(|byte| *byte == b'/').map(|slash| self.directory.len() + slash + 1);
        if self.itself.is_none() {
            self.itself = Some(kv.clone());
        }
        let child = match child_ends {
            _ if is_itself || is_hidden => return,
            Some(end) if !self.is_recursive && end < kv.key.len() => {
                KeyValue { key: kv.key.slice(..end), value: Bytes::new(), lease: 0, ..kv }
            }
            _ => kv,
        };
        // The first key in a subdirectory represents it.
        if self.kept.last().is_none_or(|last| last.key != child.key) {
            self.bytes = self.bytes.saturating_add(size_of(&child));
            self.kept.push(child);
        }
    }

    /// The first key after the subdirectory that `key` lies in. None unless the rest of that can be skipped.
    fn end_of_subdirectory(&self, key: &[u8]) -> Option<Vec<u8>> {
        let below = key.get(self.directory.len()..).filter(|_| !self.is_recursive)?;
        let (name, rest) = below.split_at_checked(below.iter().position(|byte| *byte == b'/')?)?;
        // A hidden key does not show its subdirectory, but a later one may.
        let is_undecided = !name.starts_with(b"_") && rest.windows(2).any(|pair| pair == b"/_");
        // `0` is the byte after the slash, so `/a/b/...` ends where `/a/b0` begins.
        (!is_undecided).then(|| [&self.directory, name, b"0"].concat())
    }

    /// Sorts the keys in v2's order and drops those that are not valid in its tree.
    pub fn finish(mut self, root: &str) -> Tree {
        self.kept.retain(|kv| node_key(root, &kv.key).is_some());
        Tree::new(self.itself.unwrap_or_default(), self.kept)
    }
}
