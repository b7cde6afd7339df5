//! Get: reads a file with one request, and a directory in pages at one revision.
//!
//! v3 has no directories, so a non-recursive listing also receives deeper keys. When a page ends inside a subdirectory,
//! the next one skips the remainder of it.
//!
//! A missing key gets a hint if it exists outside the tree, without a leading slash. `etcdctl put foo bar` creates such
//! a key, but a get of `foo` reads `/foo`.

use std::sync::atomic::Ordering;

use bytes::Bytes;

use super::call::{KeysCall, finish};
use super::lifetimes::Lifetimes;
use super::lookup;
use super::lookup::{Found, Lookup};
use super::nodes::{Nodes, Tree};
use super::refused::StoreError;
use super::tree_key::{TreeKey, node_key};
use crate::cluster::attempt::Failed;
use crate::common::error::Error;
use crate::common::memory;
use crate::compat::txn::{Responses, read, read_first, read_key};
use crate::net::grpc::status::{Code, Refusal};
use crate::types::response::Builder;
use crate::types::value::Value;
use crate::v3::endpoint_attempt::{AttemptError, Result};
use crate::v3::refusal_code::RefusalCode;
use crate::v3::wire::messages::request_op::Request;
use crate::v3::wire::messages::{KeyValue, RangeRequest, RangeResponse, RequestOp, ResponseHeader, TxnRequest};
use crate::v3::wire::method;

/// How often a listing is tried if its revision is compacted between pages.
const MAX_TRIES: u32 = 5;

pub struct ReadOptions {
    pub recursive: bool,
    /// Whether the member may respond without the quorum.
    pub serializable: bool,
    /// Whether the key has a trailing slash.
    pub is_directory: bool,
}

/// `batched` is the response to the read of the file, if a batch has brought that.
pub async fn get(call: KeysCall<'_>, options: &ReadOptions, batched: Option<&RangeResponse>) -> Result<Value> {
    if call.tree_key.is_root() || options.is_directory {
        return get_any(call, options).await;
    }
    let hint = &call.state.no_file_hint;
    if batched.is_none() && hint.is_likely() {
        match get_with_lookup(call, options).await {
            // The file alone may still be readable.
            Err(AttemptError::Refused(_)) => hint.record(false),
            // So may a small file be that has large keys below it.
            Err(AttemptError::Failed(Failed::Final(_))) => hint.record(false),
            Err(why) if why.is_method_barred() || why.is_of_learner() => hint.record(false),
            result => return result,
        }
    }
    let request = RangeRequest { key: call.tree_key.file(), serializable: options.serializable, ..Default::default() };
    let response = match batched {
        Some(response) => response.clone(),
        None => match call.attempt.send(method::RANGE, &request, call.effect).await {
            Err(AttemptError::Refused(refusal)) if refusal.code == Code::PERMISSION_DENIED => {
                return list_without_lookup(call, options, refusal, true).await;
            }
            response => response?,
        },
    };
    let mut header = response.header.unwrap_or_default();
    // grpc-proxy also caches the parts of a batch, which name no cluster.
    if header.cluster_id == 0 {
        header.cluster_id = call.attempt.api.cluster().identity.id().map_or(0, |id| id.number());
    }
    match response.kvs.first() {
        Some(file) => file_response(call, &header, file).await,
        None => get_any(call, options).await,
    }
}

/// Reads a key that is probably no file.
async fn get_any(call: KeysCall<'_>, options: &ReadOptions) -> Result<Value> {
    let mut tries = 0;
    loop {
        tries += 1;
        let result = match get_with_lookup(call, options).await {
            Err(AttemptError::Refused(refusal)) if refusal.code == Code::PERMISSION_DENIED => {
                list_without_lookup(call, options, refusal, false).await
            }
            result => result,
        };
        match result {
            Err(AttemptError::Refused(refusal))
                if tries < MAX_TRIES
                    && matches!(
                        RefusalCode::of(&refusal),
                        Some(RefusalCode::Compacted | RefusalCode::FutureRevision)
                    ) => {}
            result => return result,
        }
    }
}

async fn file_response(call: KeysCall<'_>, header: &ResponseHeader, file: &KeyValue) -> Result<Value> {
    call.state.no_file_hint.record(false);
    let lifetimes = Lifetimes::fetch(call, header, std::iter::once(file)).await?;
    Ok(build_file(call.tree_key, Nodes { root: call.root, lifetimes: &lifetimes }, header, file)?)
}

pub fn build_file(
    tree_key: &TreeKey,
    nodes: Nodes<'_>,
    header: &ResponseHeader,
    file: &KeyValue,
) -> std::result::Result<Value, Error> {
    let mut builder = Builder::with_text_capacity(file.key.len().saturating_add(file.value.len()))?;
    let node = nodes.add_file(&mut builder, tree_key.key(), file)?;
    builder.set_node(node);
    finish(tree_key, builder, "get", header)
}

/// Reads the key together with its ancestors and children, when a plain read of a file is not enough.
async fn get_with_lookup(call: KeysCall<'_>, options: &ReadOptions) -> Result<Value> {
    call.refuse_too_deep().await?;
    let (listing, mut marked) = (Listing::new(call.tree_key, options.recursive), call.tree_key.depth());
    let (header, lookup, mut responses) = loop {
        let requests = lookup::for_read(call.tree_key, marked, read(listing.next_page(0)));
        let (header, mut responses) = send_lookup(call, options, requests).await?;
        let lookup = Lookup::read(call.tree_key, &mut responses)?;
        if lookup.existing >= marked {
            break (header, lookup, responses);
        }
        marked = lookup.existing;
    };
    call.state.no_file_hint.record(lookup.file.is_none());
    // Like a plain read, this finds a file whatever is above it.
    let found = lookup.file.clone().filter(|_| !options.is_directory).map(Found::File);
    match found.unwrap_or_else(|| lookup.found(call.tree_key)) {
        Found::Nothing(store_error) => Err(refuse_with_outside_hint(call, store_error, &header, &mut responses)),
        Found::File(file) => file_response(call, &header, &file).await,
        Found::Directory(first_page) => directory_response(call, options, &header, listing, first_page).await,
    }
}

async fn send_lookup(
    call: KeysCall<'_>,
    options: &ReadOptions,
    mut requests: Vec<RequestOp>,
) -> Result<(ResponseHeader, Responses)> {
    let lookup_count = requests.len();
    requests.extend(outside_requests(call));
    if options.serializable {
        requests.iter_mut().for_each(make_serializable);
    }
    let mut request = TxnRequest { success: requests, ..Default::default() };
    let mut result = call.send_txn(&request).await;
    if let Err(AttemptError::Refused(refusal)) = &result
        && request.success.len() > lookup_count
        && is_outside_forbidden(call, refusal)
    {
        request.success.truncate(lookup_count);
        result = call.send_txn(&request).await;
    }
    result.map(|(header, response)| (header, Responses::new(response)))
}

/// Lists a directory for a user whose permissions end there. `refusal` is etcd's refusal of the wider read. If a file
/// of this name may exist that the user cannot read, an empty listing does not prove that the key is missing.
async fn list_without_lookup(
    call: KeysCall<'_>,
    options: &ReadOptions,
    refusal: Refusal,
    can_be_a_file: bool,
) -> Result<Value> {
    let listing = Listing::new(call.tree_key, options.recursive);
    let request = RangeRequest { serializable: options.serializable, ..listing.next_page(0) };
    let mut page: RangeResponse = match call.attempt.send(method::RANGE, &request, call.effect).await {
        Err(AttemptError::Refused(_)) => return Err(AttemptError::Refused(refusal)),
        response => response?,
    };
    let header = page.header.take().unwrap_or_default();
    if page.kvs.is_empty() {
        return Err(if can_be_a_file {
            AttemptError::Refused(refusal)
        } else {
            call.refuse(StoreError::not_found(call.tree_key), &header)
        });
    }
    directory_response(call, options, &header, listing, page).await
}

/// Fetches the pages after the first, `page`, at the same revision, and builds the response.
async fn directory_response(
    call: KeysCall<'_>,
    options: &ReadOptions,
    header: &ResponseHeader,
    mut listing: Listing,
    mut page: RangeResponse,
) -> Result<Value> {
    while listing.add(page)? {
        let request = RangeRequest { serializable: options.serializable, ..listing.next_page(header.revision) };
        page = call.attempt.send(method::RANGE, &request, call.effect).await?;
    }
    let found = listing.finish(call.root);
    let lifetimes = Lifetimes::fetch(call, header, found.keys()).await?;
    let mut builder = Builder::with_text_limit(found.text_length(), call.attempt.api.config().max_body)?;
    let node = found.add(&mut builder, Nodes { root: call.root, lifetimes: &lifetimes }, call.tree_key)?;
    builder.set_node(node);
    Ok(finish(call.tree_key, builder, "get", header)?)
}

fn make_serializable(request: &mut RequestOp) {
    if let Some(Request::RequestRange(range)) = &mut request.request {
        range.serializable = true;
    }
}

/// Page sizes, in keys. A page with few children is followed by a small one, which reads less of the next large
/// subdirectory.
const FIRST_PAGE: usize = 1024;
const MIN_PAGE: usize = 100;
const MAX_PAGE: usize = 10_000;

/// The intended maximum size of a page, estimated from the previous page.
const MAX_PAGE_BYTES: usize = 8 << 20;

pub struct Listing {
    /// The directory's prefix, such as `/a/`.
    directory: Bytes,
    end: Bytes,
    /// Where the next page begins.
    next: Bytes,
    is_recursive: bool,
    page: usize,
    /// The directory's own marker, or the first key in it.
    itself: Option<KeyValue>,
    /// Files and directory markers. Missing markers are synthesized.
    kept: Vec<KeyValue>,
}

impl Listing {
    pub fn new(tree_key: &TreeKey, is_recursive: bool) -> Listing {
        let (directory, end) = (tree_key.directory(), tree_key.end());
        let next = directory.clone();
        Listing { directory, end, next, is_recursive, page: FIRST_PAGE, itself: None, kept: Vec::new() }
    }

    /// Revision 0 means the latest. A recursive listing is read in one response, as in v2.
    pub fn next_page(&self, revision: i64) -> RangeRequest {
        let limit = if self.is_recursive { 0 } else { i64::try_from(self.page).unwrap_or(i64::MAX) };
        RangeRequest { key: self.next.clone(), range_end: self.end.clone(), limit, revision, ..Default::default() }
    }

    /// Adds a page. Returns whether there is more to read.
    pub fn add(&mut self, page: RangeResponse) -> std::result::Result<bool, Error> {
        let Some(last) = page.kvs.last().map(|last| last.key.clone()) else { return Ok(false) };
        let (count, before) = (page.kvs.len(), self.kept.len());
        memory::reserve(&mut self.kept, count, "the nodes of an answer")?;
        let mut bytes = 0_usize;
        for kv in page.kvs {
            bytes = bytes.saturating_add(kv.key.len()).saturating_add(kv.value.len());
            self.add_key(kv);
        }
        if !page.more {
            return Ok(false);
        }
        let kept = self.kept.len().saturating_sub(before);
        let fitting = MAX_PAGE_BYTES / (bytes / count.max(1)).max(1);
        self.page = kept.saturating_mul(8).min(fitting).clamp(MIN_PAGE, MAX_PAGE);
        self.next = self.next_start(&last);
        Ok(self.next < self.end)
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
            self.kept.push(child);
        }
    }

    /// The first key after `last` that can belong to another child.
    fn next_start(&self, last: &Bytes) -> Bytes {
        let below = last.get(self.directory.len()..).unwrap_or_default();
        match below.iter().position(|byte| *byte == b'/') {
            // `0` is the byte after the slash, so `/a/b/...` ends where `/a/b0` begins.
            Some(slash) => [&self.directory, below.get(..slash).unwrap_or_default(), b"0"].concat().into(),
            None => [last, &b"\0"[..]].concat().into(),
        }
    }

    /// Sorts the keys in v2's order and drops those that are not valid in its tree.
    pub fn finish(mut self, root: &str) -> Tree {
        self.kept.retain(|kv| node_key(root, &kv.key).is_some());
        Tree::new(self.itself.unwrap_or_default(), self.kept)
    }
}

/// Longer or deeper keys get no hint, because their lookup leaves no room in the transaction.
const MAX_KEY_LENGTH: usize = 256;

/// The reads for the hint. They are appended to the lookup's transaction.
fn outside_requests(call: KeysCall<'_>) -> Vec<RequestOp> {
    let key = call.tree_key.without_slash().filter(|key| key.len() <= MAX_KEY_LENGTH && key.matches('/').count() < 16);
    match key {
        Some(key) if !call.state.is_outside_forbidden.load(Ordering::Relaxed) => {
            vec![
                read_key(Bytes::copy_from_slice(key.as_bytes())),
                read_first(format!("{key}/").into(), format!("{key}0").into()),
            ]
        }
        _ => Vec::new(),
    }
}

/// Whether the transaction was refused for a missing permission. If so, the client omits these reads from now on.
pub fn is_outside_forbidden(call: KeysCall<'_>, refusal: &Refusal) -> bool {
    let is_forbidden = refusal.code == Code::PERMISSION_DENIED;
    if is_forbidden {
        call.state.is_outside_forbidden.store(true, Ordering::Relaxed);
    }
    is_forbidden
}

/// The error of a failed lookup, with a hint if the key exists without its leading slash.
fn refuse_with_outside_hint(
    call: KeysCall<'_>,
    store_error: StoreError,
    header: &ResponseHeader,
    responses: &mut Responses,
) -> AttemptError {
    let hint = if store_error.is_not_found() { hint(call.tree_key, responses) } else { None };
    match (call.refuse(store_error, header), hint) {
        (AttemptError::Answered(error), Some(hint)) => {
            AttemptError::Answered(error.with_message(format!("{}; {hint}", error.message())))
        }
        (attempt_error, _) => attempt_error,
    }
}

fn hint(tree_key: &TreeKey, responses: &mut Responses) -> Option<String> {
    let key = tree_key.without_slash()?;
    let (itself, below) = (responses.read_one().ok()?, responses.read_one().ok()?);
    let (what, command) = match (itself, below) {
        (Some(_), _) => (format!("a key '{key}'"), format!("etcdctl get {key}")),
        (None, Some(_)) => (format!("keys that begin with '{key}/'"), format!("etcdctl get --prefix {key}/")),
        (None, None) => return None,
    };
    Some(format!(
        "etcd has {what}, without a slash in front and so outside of this tree; '{command}' shows what is there"
    ))
}
