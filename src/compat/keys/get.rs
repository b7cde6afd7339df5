//! Get: reads a file with one request, and a directory in pages at one revision.

use super::call::KeysCall;
use super::lifetimes::Lifetimes;
use super::listing::Listing;
use super::lookup::Found;
use super::nodes::Nodes;
use super::refused::StoreError;
use super::{lookup, outside};
use crate::net::grpc::status::{Code, Refusal};
use crate::types::response::Builder;
use crate::types::value::Value;
use crate::v3::endpoint_session::{Interrupted, Result};
use crate::v3::messages::request_op::Request;
use crate::v3::messages::{KeyValue, RangeRequest, RangeResponse, RequestOp, ResponseHeader, TxnRequest};
use crate::v3::method;
use crate::v3::txn::{Responses, read};

/// How often a listing is tried if its revision is compacted between pages.
const MAX_TRIES: u32 = 5;

pub struct ReadOptions {
    pub recursive: bool,
    /// Whether the member may respond without the quorum.
    pub serializable: bool,
    /// Whether the key has a trailing slash.
    pub is_directory: bool,
}

pub async fn get(call: KeysCall<'_>, options: &ReadOptions) -> Result<Value> {
    if !call.tree_key.is_root() && !options.is_directory {
        let request =
            RangeRequest { key: call.tree_key.file(), serializable: options.serializable, ..Default::default() };
        let response: RangeResponse = match call.session.send(method::RANGE, &request, call.effect).await {
            Err(Interrupted::Refused(refusal)) if refusal.code == Code::PERMISSION_DENIED => {
                return list_without_lookup(call, options, refusal, true).await;
            }
            response => response?,
        };
        if let Some(file) = response.kvs.first() {
            return file_response(call, &response.header.unwrap_or_default(), file).await;
        }
    }
    for _ in 1..MAX_TRIES {
        match get_with_lookup(call, options).await {
            Err(Interrupted::Refused(refusal)) if refusal.message.contains("required revision") => {}
            other => return other,
        }
    }
    get_with_lookup(call, options).await
}

async fn file_response(call: KeysCall<'_>, header: &ResponseHeader, file: &KeyValue) -> Result<Value> {
    let lifetimes = Lifetimes::fetch(call.session, std::iter::once(file)).await?;
    let mut builder = Builder::with_text_capacity(file.key.len().saturating_add(file.value.len()))?;
    let node = Nodes { root: call.root, lifetimes: &lifetimes }.add_file(&mut builder, call.tree_key.key(), file)?;
    builder.set_node(node);
    call.finish(builder, "get", header)
}

/// Reads the key together with its ancestors and children, when a plain read of a file is not enough.
async fn get_with_lookup(call: KeysCall<'_>, options: &ReadOptions) -> Result<Value> {
    call.refuse_too_deep().await?;
    let listing = Listing::new(call.tree_key, options.recursive);
    let mut requests = lookup::requests(call.tree_key, read(listing.next_page(0)));
    let lookup_count = requests.len();
    requests.extend(outside::requests(call));
    if options.serializable {
        requests.iter_mut().for_each(make_serializable);
    }
    let mut request = TxnRequest { success: requests, ..Default::default() };
    let mut result = call.send_txn(&request).await;
    if let Err(Interrupted::Refused(refusal)) = &result
        && request.success.len() > lookup_count
        && outside::is_forbidden(call, refusal)
    {
        request.success.truncate(lookup_count);
        result = call.send_txn(&request).await;
    }
    let (header, response) = match result {
        Err(Interrupted::Refused(refusal)) if refusal.code == Code::PERMISSION_DENIED => {
            return list_without_lookup(call, options, refusal, false).await;
        }
        response => response?,
    };
    let mut responses = Responses::new(response);
    let page = match lookup::found(call.tree_key, &mut responses)? {
        Found::Nothing(store_error) => return Err(outside::refuse(call, store_error, &header, &mut responses)),
        Found::File(file) => return file_response(call, &header, &file).await,
        Found::Directory(first_page) => first_page,
    };
    directory_response(call, options, &header, listing, page).await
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
    let mut page: RangeResponse = match call.session.send(method::RANGE, &request, call.effect).await {
        Err(Interrupted::Refused(_)) => return Err(Interrupted::Refused(refusal)),
        response => response?,
    };
    let header = page.header.take().unwrap_or_default();
    if page.kvs.is_empty() {
        return Err(if can_be_a_file {
            Interrupted::Refused(refusal)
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
        page = call.session.send(method::RANGE, &request, call.effect).await?;
    }
    let found = listing.finish(call.root);
    let lifetimes = Lifetimes::fetch(call.session, found.keys()).await?;
    let mut builder = Builder::with_text_limit(found.text_length(), call.session.api.config().max_body)?;
    let node = found.add(&mut builder, Nodes { root: call.root, lifetimes: &lifetimes }, call.tree_key)?;
    builder.set_node(node);
    call.finish(builder, "get", header)
}

fn make_serializable(request: &mut RequestOp) {
    if let Some(Request::RequestRange(range)) = &mut request.request {
        range.serializable = true;
    }
}
