//! Get: reads a file with one request, and finds out what else a key is with one more. `listing.rs` reads on in a directory.
//!
//! That *lookup* reads the key and its ancestors at one revision, and so determines v2's error code. etcd counts all keys of
//! a range, even for a limit of 1. So it assumes that the ancestors have markers, and is repeated if one is missing.
//!
//! A missing key gets a hint if it exists outside the tree, without a leading slash. `etcdctl put foo bar` creates such
//! a key, but a get of `foo` reads `/foo`.

use std::sync::atomic::Ordering;

use bytes::Bytes;

use super::call::{KeysCall, finish};
use super::lifetimes::Lifetimes;
use super::listing::{self, Listing, Paging, Unfinished};
use super::nodes::Nodes;
use super::refused::StoreError;
use super::tree_key::TreeKey;
use crate::cluster::attempt::Failed;
use crate::common::error::Error;
use crate::compat::txn::{Responses, read, read_first, read_key, read_one};
use crate::net::grpc::status::{Code, Refusal};
use crate::types::response::Builder;
use crate::types::value::Value;
use crate::v3::endpoint_attempt::{AttemptError, Result};
use crate::v3::scan::require_complete;
use crate::v3::wire::messages::request_op::Request;
use crate::v3::wire::messages::{KeyValue, RangeRequest, RangeResponse, RequestOp, ResponseHeader, TxnRequest};
use crate::v3::wire::method;

pub struct ReadOptions<'a> {
    pub recursive: bool,
    /// Whether the member may respond without the quorum.
    pub serializable: bool,
    /// Whether the key has a trailing slash.
    pub is_directory: bool,
    pub paging: &'a Paging,
}

/// `batched` is the response to the read of the file, if a batch has brought that.
pub async fn get(call: KeysCall<'_>, options: &ReadOptions<'_>, batched: Option<&RangeResponse>) -> Result<Value> {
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
    if batched.is_none() && !options.serializable {
        call.record_quorum(&header);
    }
    // grpc-proxy also caches the parts of a batch, which name no cluster.
    if header.cluster_id == 0 {
        header.cluster_id = call.attempt.api.cluster().membership.id().map_or(0, |id| id.number());
    }
    match response.kvs.first() {
        Some(file) => file_response(call, &header, file).await,
        None => get_any(call, options).await,
    }
}

/// Reads a key that is probably no file.
async fn get_any(call: KeysCall<'_>, options: &ReadOptions<'_>) -> Result<Value> {
    match get_with_lookup(call, options).await {
        Err(AttemptError::Refused(refusal)) if refusal.code == Code::PERMISSION_DENIED => {
            list_without_lookup(call, options, refusal, false).await
        }
        result => result,
    }
}

async fn file_response(call: KeysCall<'_>, header: &ResponseHeader, file: &KeyValue) -> Result<Value> {
    let lifetimes = &Lifetimes::fetch(call, header, std::iter::once(file)).await?;
    call.state.no_file_hint.record(false);
    Ok(build_file(call.tree_key, Nodes { root: call.root, lifetimes }, header, file)?)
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
async fn get_with_lookup(call: KeysCall<'_>, options: &ReadOptions<'_>) -> Result<Value> {
    call.refuse_too_deep().await?;
    let (listing, mut marked) = (Listing::new(call.tree_key, options.recursive), call.tree_key.depth());
    let Paging { sizer, transfer, .. } = options.paging;
    let (header, lookup, mut responses) = loop {
        let requests = Lookup::requests(call.tree_key, marked, read(listing.first_page(sizer.keys())));
        let sending = Box::pin(send_lookup(call, options, requests));
        let (header, mut responses) =
            transfer.follow((call.attempt.budget, call.attempt.progress), (sizer, sizer.keys()), sending).await?;
        let lookup = Lookup::read(call.tree_key, &mut responses)?;
        if lookup.existing >= marked {
            break (header, lookup, responses);
        }
        marked = lookup.existing;
    };
    call.state.no_file_hint.record(lookup.file.is_none());
    let tree_key = call.tree_key;
    let store_error = match (lookup.file, lookup.file_above) {
        // Like a plain read, this finds a file whatever is above it.
        (Some(file), above) if above.is_none() || !options.is_directory => {
            return file_response(call, &header, &file).await;
        }
        (_, Some(above)) => StoreError::not_a_directory(&above),
        // The root always exists.
        _ if !lookup.inside.kvs.is_empty() || tree_key.is_root() => {
            return directory_response(call, options, &header, listing, lookup.inside).await;
        }
        _ => StoreError::not_found(tree_key.ancestors().nth(lookup.existing).as_ref().unwrap_or(tree_key)),
    };
    Err(refuse_with_outside_hint(call, store_error, &header, &mut responses))
}

struct Lookup {
    file: Option<KeyValue>,
    inside: RangeResponse,
    /// The topmost ancestor that is a file.
    file_above: Option<TreeKey>,
    /// How many ancestors, from the top, are known to exist.
    existing: usize,
}

impl Lookup {
    /// Assumes that the upper `marked` ancestors have markers. `inside` reads the key as a directory.
    fn requests(tree_key: &TreeKey, marked: usize, inside: RequestOp) -> Vec<RequestOp> {
        let mut requests = Vec::new();
        for (level, above) in tree_key.ancestors().enumerate() {
            let marker = above.directory();
            requests.push(read_key(above.file()));
            requests.push(if level < marked { read_key(marker) } else { read_first(marker, above.end()) });
        }
        if !tree_key.is_root() {
            requests.push(read_one(tree_key.file()));
        }
        requests.push(inside);
        requests
    }

    fn read(tree_key: &TreeKey, responses: &mut Responses) -> Result<Lookup> {
        let mut file_above = None;
        let mut existing = 0;
        for (count, above) in (1..).zip(tree_key.ancestors()) {
            if responses.read_one()?.is_some() {
                file_above.get_or_insert(above);
            }
            if responses.read_one()?.is_some() {
                existing = count;
            }
        }
        let file = if tree_key.is_root() { None } else { responses.read_one()? };
        let inside = responses.read()?;
        // Any key proves the directories above it, and below a file they make no difference.
        if file.is_some() || !inside.kvs.is_empty() || file_above.is_some() {
            existing = tree_key.depth();
        }
        Ok(Lookup { file, inside, file_above, existing })
    }
}

async fn send_lookup(
    call: KeysCall<'_>,
    options: &ReadOptions<'_>,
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
    options: &ReadOptions<'_>,
    refusal: Refusal,
    can_be_a_file: bool,
) -> Result<Value> {
    let listing = Listing::new(call.tree_key, options.recursive);
    let Paging { sizer, transfer, .. } = options.paging;
    let request = RangeRequest { serializable: options.serializable, ..listing.first_page(sizer.keys()) };
    // grpc-proxy would answer a plain range from its cache, which the nested put of an in-order create does not clear.
    let mut request = TxnRequest { success: vec![read(request)], ..Default::default() };
    // The file was missing a moment ago, but the error has to hold at its own index.
    let reads_file = !can_be_a_file && !options.is_directory && !call.tree_key.is_root();
    if reads_file {
        let file = RangeRequest { key: call.tree_key.file(), serializable: options.serializable, ..Default::default() };
        request.success.push(read(file));
    }
    let sending = Box::pin(call.send_txn(&request));
    let (header, response) =
        match transfer.follow((call.attempt.budget, call.attempt.progress), (sizer, sizer.keys()), sending).await {
            Err(AttemptError::Refused(_)) => return Err(AttemptError::Refused(refusal)),
            response => response?,
        };
    let mut responses = Responses::new(response);
    let page = responses.read()?;
    if reads_file && let Some(file) = responses.read_one()? {
        return file_response(call, &header, &file).await;
    }
    if page.kvs.is_empty() {
        return Err(if can_be_a_file {
            AttemptError::Refused(refusal)
        } else {
            call.refuse(StoreError::not_found(call.tree_key), &header)
        });
    }
    directory_response(call, options, &header, listing, page).await
}

/// Returns nothing if the directory has more than this first page.
async fn directory_response(
    call: KeysCall<'_>,
    options: &ReadOptions<'_>,
    header: &ResponseHeader,
    mut listing: Listing,
    page: RangeResponse,
) -> Result<Value> {
    let count = u64::try_from(page.count).unwrap_or(0);
    if page.more && !page.kvs.is_empty() {
        let unfinished =
            Unfinished { header: *header, listing, first_page: page.kvs, count, serializable: options.serializable };
        *options.paging.unfinished.lock() = Some(Box::new(unfinished));
        return Ok(Value::Nothing);
    }
    require_complete(page.kvs.len() as u64, count)?;
    listing.add(page.kvs, usize::MAX)?;
    let tree = listing.finish(call.root);
    let lifetimes = &Lifetimes::fetch(call, header, tree.keys()).await?;
    Ok(listing::build(call.attempt.api, call.tree_key, Nodes { root: call.root, lifetimes }, header, &tree)?)
}

fn make_serializable(request: &mut RequestOp) {
    if let Some(Request::RequestRange(range)) = &mut request.request {
        range.serializable = true;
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
