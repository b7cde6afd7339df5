//! Get: reads a file with one request, and finds out what else a key is with one more. `listing.rs` reads on in a directory.
//!
//! A missing key gets a hint if it exists outside the tree, without a leading slash. `etcdctl put foo bar` creates such
//! a key, but a get of `foo` reads `/foo`.

use std::sync::atomic::Ordering;

use bytes::Bytes;

use super::call::{KeysCall, finish};
use super::lifetimes::Lifetimes;
use super::listing::{Listing, Paging, Unfinished};
use super::lookup::{Found, Lookup};
use super::nodes::Nodes;
use super::refused::StoreError;
use super::tree_key::TreeKey;
use super::{listing, lookup};
use crate::cluster::attempt::Failed;
use crate::common::error::Error;
use crate::compat::txn::{Responses, read, read_first, read_key};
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
async fn get_any(call: KeysCall<'_>, options: &ReadOptions<'_>) -> Result<Value> {
    match get_with_lookup(call, options).await {
        Err(AttemptError::Refused(refusal)) if refusal.code == Code::PERMISSION_DENIED => {
            list_without_lookup(call, options, refusal, false).await
        }
        result => result,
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
async fn get_with_lookup(call: KeysCall<'_>, options: &ReadOptions<'_>) -> Result<Value> {
    call.refuse_too_deep().await?;
    let (listing, mut marked) = (Listing::new(call.tree_key, options.recursive), call.tree_key.depth());
    let Paging { sizer, transfer, .. } = options.paging;
    let (header, lookup, mut responses) = loop {
        let requests = lookup::for_read(call.tree_key, marked, read(listing.first_page(sizer.keys())));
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
    let sending = Box::pin(call.attempt.send(method::RANGE, &request, call.effect));
    let mut page: RangeResponse =
        match transfer.follow((call.attempt.budget, call.attempt.progress), (sizer, sizer.keys()), sending).await {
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
